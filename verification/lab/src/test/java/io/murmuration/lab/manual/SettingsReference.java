package io.murmuration.lab.manual;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** Makes the tables of settings from the defaults and comments in all {@code reference.conf}. */
final class SettingsReference {

    private static final String PROFILES = "murmuration.membership.profiles";
    private static final String LAN = "membership.profiles.lan.";

    /** Begins the keys of a block that users name, which a comment shows with their defaults. */
    private static final String NAMED = " NAME {";

    private static final String SECTIONS = """
            The address: host|insecure
            Threads: .*dispatcher|mailbox
            Keys: security.*
            Records: record.*
            The node: membership\\.(?!profiles).*
            The gossip protocol: membership\\.profiles\\.lan\\..*
            Profiles: membership\\.profiles.*
            Consensus: consensus\\.(?!raft|heap|store|client|autopilot|arbiter|backup|locks|config|shutdown).*
            Raft and the size of the store: consensus\\.(raft|heap|store).*
            Requests and sessions: consensus\\.client.*
            Voters, backups, locks and shutdown: consensus.*
            Config: config.*
            Services: services.*
            Sites: sites.*
            etcd: etcd.*
            ZooKeeper: zookeeper.*
            Consul: consul.*
            Management: management.*
            Akka Cluster: (lease|akka-lease|cluster-formation).*
            """;

    /** @param usual the default; empty for a block */
    private record Setting(String key, String usual, String meaning) {}

    private final List<Setting> settings = new ArrayList<>();
    private Config all = ConfigFactory.empty();

    private SettingsReference() {}

    static String of(Documents documents) throws IOException {
        SettingsReference reference = new SettingsReference();
        for (String module : documents.modules()) {
            Path file = documents.top().resolve(module + "/src/main/resources/reference.conf");
            if (Files.exists(file)) {
                Config own = ConfigFactory.parseFile(file.toFile());
                reference.add("", own.getObject("murmuration"));
                reference.all = reference.all.withFallback(own.resolve());
            }
        }
        return reference.tables();
    }

    private void add(String prefix, ConfigObject block) {
        block.entrySet().stream()
                .sorted(Comparator.comparingInt((Map.Entry<String, ConfigValue> entry) ->
                                entry.getValue().origin().lineNumber())
                        .thenComparing(Map.Entry::getKey))
                .forEach(entry -> add(prefix + entry.getKey(), entry.getValue()));
    }

    private void add(String key, ConfigValue value) {
        String comment = String.join("\n", value.origin().comments());
        int named = comment.indexOf(NAMED);
        if (named >= 0) {
            settings.add(new Setting(key, "{}", comment.substring(0, named)));
            add(key + ".", ConfigFactory.parseString(comment.substring(named)).root());
        } else if (key.matches(".*dispatcher|mailbox")) {
            // Akka explains the keys of these blocks.
            settings.add(new Setting(key, "", comment));
        } else if (value instanceof ConfigObject block && !block.isEmpty()) {
            if (!comment.isEmpty()) {
                settings.add(new Setting(key, "", comment));
            }
            add(key + ".", block);
        } else {
            settings.add(new Setting(key, written(value), comment));
        }
    }

    /** Returns a value as a user would write it; empty for a copy of another block. */
    private static String written(ConfigValue value) {
        Config alone = value.atKey("it");
        if (!alone.isResolved()) {
            return "";
        } else if (value instanceof ConfigObject || value instanceof ConfigList) {
            return value.render(ConfigRenderOptions.concise());
        }
        String text = alone.getString("it");
        return text.matches("[\\w .-]+") ? text : '"' + text + '"';
    }

    private String tables() {
        Markdown page = new Markdown();
        Markdown.sorted(SECTIONS, settings, Setting::key).forEach((heading, own) -> {
            page.heading(2, heading);
            if (own.get(0).key().startsWith(LAN)) {
                page.paragraph("The profile has the defaults of these keys. A key that you set overrides it.");
                page.table(
                        List.of("key", "lan", "fast", "wan", "meaning"),
                        own.stream().map(this::rowOfProfiles).toList());
            } else {
                page.table(
                        List.of("key", "default", "meaning"),
                        own.stream().map(SettingsReference::row).toList());
            }
        });
        return page.toString();
    }

    private static List<String> row(Setting setting) {
        return List.of(Markdown.code(setting.key()), Markdown.code(setting.usual()), Markdown.text(setting.meaning()));
    }

    private List<String> rowOfProfiles(Setting setting) {
        String key = setting.key().substring(LAN.length());
        List<String> row = new ArrayList<>(List.of(Markdown.code("membership." + key)));
        for (String profile : List.of("lan", "fast", "wan")) {
            ConfigValue value = all.getConfig(PROFILES).getValue(profile + "." + key);
            row.add(setting.usual().isEmpty() ? "" : Markdown.code(written(value)));
        }
        row.add(Markdown.text(setting.meaning()));
        return row;
    }
}
