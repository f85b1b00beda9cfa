package io.murmuration.agent.node;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigIncludeContext;
import com.typesafe.config.ConfigIncluder;
import com.typesafe.config.ConfigIncluderFile;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigOriginFactory;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigResolveOptions;
import com.typesafe.config.ConfigSyntax;
import com.typesafe.config.ConfigValue;
import io.murmuration.security.text.SavedText;
import java.io.File;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Reads a settings file and the files that it includes, in each encoding of {@link SavedText}. */
final class SettingsFile {

    private static final List<String> ENDINGS = List.of(".conf", ".json", ".properties");

    private static final String ROOT = "murmuration";
    private static final int MAX_BYTES = 4 << 20;

    private SettingsFile() {}

    /** @throws ConfigException with the file, and the line if there is one */
    static Config read(Path file) {
        Config config = parse(file);
        refuseUnknown(config);
        return config;
    }

    /** Checks the first two levels of keys. The modules check those below. */
    private static void refuseUnknown(Config config) {
        ConfigObject whole = config.resolve(ConfigResolveOptions.defaults().setAllowUnresolved(true))
                .root();
        for (Map.Entry<String, ConfigValue> entry : whole.entrySet()) {
            if (entry.getKey().equals(ROOT)) {
                refuseUnknownModules(entry.getValue());
            } else if (entry.getKey().toLowerCase(Locale.ROOT).startsWith(ROOT.substring(0, 4))) {
                throw unknown(entry.getValue(), entry.getKey(), ROOT);
            }
        }
    }

    private static void refuseUnknownModules(ConfigValue settings) {
        if (settings instanceof ConfigObject modules) {
            Set<String> known = new TreeSet<>(
                    ConfigFactory.defaultReference().getObject(ROOT).keySet());
            try {
                for (Map.Entry<String, ConfigValue> entry : modules.entrySet()) {
                    // A node without --etcd lacks that module, and may share the file.
                    if (!known.contains(entry.getKey()) && !EtcdEndpoint.ROOT.equals(ROOT + "." + entry.getKey())) {
                        String all = ROOT + "." + String.join(" or " + ROOT + ".", known);
                        throw unknown(entry.getValue(), ROOT + "." + entry.getKey(), all);
                    }
                }
            } catch (ConfigException.NotResolved later) {
                // It refers to values of other files, so errors show when the files are merged.
            }
        }
    }

    private static ConfigException unknown(ConfigValue value, String key, String meant) {
        return new ConfigException.BadValue(
                value.origin(), key, "there is no such setting; did you mean " + meant + "?");
    }

    private static Config parse(Path file) {
        return ConfigFactory.parseReader(
                new StringReader(text(file)),
                ConfigParseOptions.defaults()
                        .setOriginDescription(file.toString())
                        .setSyntax(syntax(file))
                        .setIncluder(new Included(file, null)));
    }

    private static String text(Path file) {
        try {
            return SavedText.read(file, MAX_BYTES);
        } catch (NoSuchFileException e) {
            throw unreadable(file, "there is no such file", e);
        } catch (IOException e) {
            throw unreadable(file, String.valueOf(e.getMessage()).replace(file + ": ", ""), e);
        }
    }

    private static ConfigException unreadable(Path file, String why, Exception cause) {
        return new ConfigException.IO(ConfigOriginFactory.newSimple(file.toString()), why, cause);
    }

    private static ConfigSyntax syntax(Path file) {
        String name = file.toString();
        if (name.endsWith(".json")) {
            return ConfigSyntax.JSON;
        }
        return name.toLowerCase(Locale.ROOT).endsWith(".properties") ? ConfigSyntax.PROPERTIES : ConfigSyntax.CONF;
    }

    /**
     * Finds included files relative to the file that includes them. The library handles resources
     * and URLs.
     *
     * @param from the file that includes them
     */
    private record Included(Path from, @Nullable ConfigIncluder others) implements ConfigIncluder, ConfigIncluderFile {

        @Override
        public ConfigIncluder withFallback(ConfigIncluder fallback) {
            return new Included(from, others == null ? fallback : others.withFallback(fallback));
        }

        @Override
        public ConfigObject include(ConfigIncludeContext context, String what) {
            Optional<Config> found = find(from.resolveSibling(what).toString());
            return found.isEmpty() && others != null
                    ? others.include(context, what)
                    : found.orElse(ConfigFactory.empty()).root();
        }

        @Override
        public ConfigObject includeFile(ConfigIncludeContext context, File what) {
            Optional<Config> found = find(what.toString());
            return found.isEmpty() && others instanceof ConfigIncluderFile files
                    ? files.includeFile(context, what)
                    : found.orElse(ConfigFactory.empty()).root();
        }

        /** Reads the files of this name with a known extension, or else the file of this name. */
        private static Optional<Config> find(String name) {
            List<String> names = ENDINGS.stream().anyMatch(name::endsWith)
                    ? List.of(name)
                    : ENDINGS.stream().map(ending -> name + ending).toList();
            return names.stream()
                    .map(Path::of)
                    .filter(Files::exists)
                    .map(SettingsFile::read)
                    .reduce(Config::withFallback)
                    .or(() -> Optional.of(Path.of(name))
                            .filter(Files::isRegularFile)
                            .map(SettingsFile::read));
        }
    }
}
