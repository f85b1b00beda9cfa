package io.murmuration.services;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import io.murmuration.membership.SettingsReader;
import io.murmuration.services.api.Check;
import io.murmuration.services.api.ServiceDefinition;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** Reads the instances that the settings of a node define. */
final class DefinedInstances {

    private static final Config DEFAULTS =
            ConfigFactory.parseString("id = \"\", address = \"\", metadata {}, tags = [], checks = []");
    private static final Config CHECK_DEFAULTS = ConfigFactory.parseString(
            "every = 10 s, timeout = 5 s, up = 2, down = 3, ca = \"\", name = \"\", verify = on");
    private static final SortedSet<String> KEYS =
            SettingsReader.keys("id", "address", "port", "metadata", "tags", "checks");
    private static final SortedSet<String> CHECK_KEYS = SettingsReader.keys(
            "http", "https", "ca", "name", "verify", "tcp", "script", "alias", "every", "timeout", "up", "down");

    private DefinedInstances() {}

    /** @param block has an instance under the name of each service */
    static List<ServiceDefinition> read(String root, Config block) {
        List<ServiceDefinition> definitions = new ArrayList<>();
        for (String service : new TreeSet<>(block.root().keySet())) {
            String path = root + "." + service;
            try {
                Config own = block.getConfig(ConfigUtil.quoteString(service)).withFallback(DEFAULTS);
                SettingsReader read = new SettingsReader(path, own);
                read.refuseUnknown(KEYS);
                List<Check> checks = new ArrayList<>();
                for (Config check : own.getConfigList("checks")) {
                    checks.add(check(path + ".checks", check.withFallback(CHECK_DEFAULTS)));
                }
                definitions.add(new ServiceDefinition(
                        service,
                        read.text("id"),
                        read.text("address"),
                        read.wholeNumber("port"),
                        read.textsByKey("metadata"),
                        checks,
                        read.texts("tags")));
            } catch (ConfigException e) {
                throw new IllegalArgumentException(
                        path + " must be a block such as { port = 8080, checks = [{ http = \"/health\" }] }", e);
            } catch (IllegalArgumentException e) {
                String problem = String.valueOf(e.getMessage());
                throw problem.startsWith(root) ? e : new IllegalArgumentException(path + ": " + problem, e);
            }
        }
        return definitions;
    }

    private static Check check(String path, Config own) {
        SettingsReader read = new SettingsReader(path, own);
        read.refuseUnknown(CHECK_KEYS);
        List<Check> kinds = new ArrayList<>();
        if (own.hasPath("http")) {
            kinds.add(Check.http(read.text("http")));
        }
        Check.Tls tls = new Check.Tls(read.text("ca"), read.text("name"), read.onOff("verify"));
        if (own.hasPath("https")) {
            kinds.add(Check.http(read.text("https")).accepting(tls));
        } else if (!tls.equals(new Check.Tls("", "", true))) {
            throw new IllegalArgumentException(path + ": ca, name and verify need https = \"/path\"");
        }
        if (own.hasPath("tcp") && read.onOff("tcp")) {
            kinds.add(Check.tcp());
        }
        if (own.hasPath("script")) {
            kinds.add(Check.script(read.text("script")));
        }
        if (own.hasPath("alias")) {
            kinds.add(Check.alias(read.text("alias")));
        }
        if (kinds.size() != 1) {
            throw new IllegalArgumentException(
                    path + ": each check has one of http = \"/path\", https = \"/path\", tcp = on, script = name, "
                            + "alias = service");
        }
        return kinds.get(0)
                .every(read.duration("every"))
                .within(read.duration("timeout"))
                .after(read.wholeNumber("up"), read.wholeNumber("down"));
    }
}
