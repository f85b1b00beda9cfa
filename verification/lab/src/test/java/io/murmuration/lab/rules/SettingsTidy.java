package io.murmuration.lab.rules;

import com.sun.source.tree.LiteralTree;
import com.sun.source.util.TreeScanner;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Rules for a {@code reference.conf}. */
final class SettingsTidy {

    /**
     * Keys that a library may set for Akka: the extensions that start with an actor system, the
     * phase for code that ends with a node, its serializers, and the modules of Jackson that come
     * along.
     */
    private static final List<String> OF_AKKA = List.of(
            "akka.actor.typed.library-extensions",
            "akka.library-extensions",
            "akka.actor.serializers",
            "akka.actor.no-serialization-verification-needed-class-prefix",
            "akka.actor.serialization-bindings",
            "akka.coordinated-shutdown.phases.murmuration-workers-stop",
            "akka.coordinated-shutdown.phases.murmuration-store-stop",
            "akka.serialization.jackson");

    private final String path;
    private final Set<String> literals;
    private final Config resolved;
    private final List<Breach> breaches = new ArrayList<>();

    private SettingsTidy(String path, Set<String> literals, Config resolved) {
        this.path = path;
        this.literals = literals;
        this.resolved = resolved;
    }

    /** Checks one file against the string literals of the main sources. */
    static List<Breach> check(String path, String text, Set<String> literals) {
        Config config = withoutAkka(
                ConfigFactory.parseString(text, ConfigParseOptions.defaults().setOriginDescription(path)));
        SettingsTidy tidy = new SettingsTidy(path, literals, config.resolve());
        config.root().forEach((key, value) -> {
            if (!key.equals("murmuration")) {
                tidy.add(value, "key \"" + key + "\" is not ours: a library sets defaults under murmuration only");
            }
        });
        tidy.walk(List.of(), config.root());
        return List.copyOf(tidy.breaches);
    }

    private static Config withoutAkka(Config config) {
        Config others = config;
        for (String key : OF_AKKA) {
            others = others.withoutPath(key);
            for (int dot = key.lastIndexOf('.'); dot > 0; dot = key.lastIndexOf('.', dot - 1)) {
                String block = key.substring(0, dot);
                if (others.hasPath(block) && others.getConfig(block).isEmpty()) {
                    others = others.withoutPath(block);
                }
            }
        }
        return others;
    }

    /** Each string that stands in the sources. */
    static Set<String> literalsOf(Stream<SourceFile> files) {
        Set<String> literals = new TreeSet<>();
        TreeScanner<@Nullable Void, @Nullable Void> reader = new TreeScanner<>() {
            @Override
            public @Nullable Void visitLiteral(LiteralTree literal, @Nullable Void none) {
                if (literal.getValue() instanceof String text) {
                    literals.add(text);
                }
                return null;
            }
        };
        files.forEach(file -> reader.scan(file.tree(), null));
        return literals;
    }

    /** The keys of a dispatcher or a mailbox are Akka's: it explains and reads them. */
    private void walk(List<String> above, ConfigObject object) {
        for (Map.Entry<String, ConfigValue> entry : object.entrySet()) {
            List<String> keys = new ArrayList<>(above);
            keys.add(entry.getKey());
            boolean akkas =
                    entry.getKey().endsWith("dispatcher") || entry.getKey().equals("mailbox");
            if (entry.getValue() instanceof ConfigObject inner && !inner.isEmpty() && !akkas) {
                walk(keys, inner);
            } else {
                checkKey(ConfigUtil.joinPath(keys), entry.getKey(), entry.getValue());
            }
        }
    }

    private void checkKey(String key, String last, ConfigValue value) {
        if (value.origin().comments().isEmpty()) {
            add(
                    value,
                    "key \"" + key + "\" has no comment directly above it: say unit, formula, effect of more and less");
        }
        // Akka reads the settings of its lease.
        if (isVariation(key, value) || key.startsWith("murmuration.akka-lease.")) {
            return;
        }
        boolean read = literals.stream().anyMatch(text -> text.equals(last) || text.endsWith("." + last));
        if (!read) {
            add(value, "key \"" + key + "\" is read nowhere: no string in the main sources ends in \"" + last + "\"");
        }
    }

    /** Tells a block made from another, whose keys are explained and read there. */
    private boolean isVariation(String key, ConfigValue value) {
        return !value.atKey("it").isResolved() && resolved.getValue(key) instanceof ConfigObject;
    }

    private void add(ConfigValue value, String advice) {
        breaches.add(new Breach(path, value.origin().lineNumber(), advice));
    }
}
