package io.murmuration.membership;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the settings below one path. All modules with settings use it. Invalid values cause an
 * {@link IllegalArgumentException} that names the key, its value and what is allowed.
 */
public final class SettingsReader {

    private static final Logger LOG = LoggerFactory.getLogger(SettingsReader.class);

    private static final SortedSet<String> BLOCKS = keys(
            "membership",
            "security",
            "record",
            "consensus",
            "config",
            "services",
            "sites",
            "consul",
            "management",
            "lease",
            "akka-lease",
            "cluster-formation");
    private static final SortedSet<String> PLAIN = keys("host", "insecure");
    private static final int MISSPELT = 2;

    private final String root;
    private final Config config;

    /** Reads {@code config}. Error messages put {@code root} before its keys. */
    public SettingsReader(String root, Config config) {
        this.root = root;
        this.config = config;
    }

    /** Returns the keys, sorted, for {@link #refuseUnknown}. */
    public static SortedSet<String> keys(String... keys) {
        SortedSet<String> sorted = new TreeSet<>();
        Collections.addAll(sorted, keys);
        return Collections.unmodifiableSortedSet(sorted);
    }

    /** Returns the block at {@code root} of an application's configuration. */
    public static Config block(Config application, String root) {
        try {
            return application.getConfig(root);
        } catch (ConfigException e) {
            throw new IllegalArgumentException(
                    root + " is not in the configuration, or is not a block { … }: load the configuration with "
                            + "ConfigFactory.load, which reads reference.conf",
                    e);
        }
    }

    /**
     * Logs blocks beside {@code murmuration.membership} that have no effect: they are misspelt, or
     * their library is missing.
     */
    static void warnOfUnusedBlocks(Config application) {
        Set<String> used =
                ConfigFactory.defaultReference().getConfig("murmuration").root().keySet();
        for (String name : application.getConfig("murmuration").root().keySet()) {
            String known = nearest(name, BLOCKS);
            if (!used.contains(name) && known.equals(name)) {
                String library = name.equals("lease") || name.equals("cluster-formation") ? "akka-lease" : name;
                LOG.warn(
                        "settings without effect: key=murmuration.{} missing=the library murmuration-{}",
                        name,
                        library);
            } else if (!used.contains(name) && distance(name, known) <= MISSPELT) {
                LOG.warn("settings without effect: key=murmuration.{} advice=write murmuration.{}", name, known);
            } else if (!used.contains(name)) {
                similar(name, PLAIN)
                        .ifPresent(meant -> LOG.warn(
                                "settings without effect: key=murmuration.{} advice=write murmuration.{}",
                                name,
                                meant));
            }
        }
    }

    /** Returns the result of {@code maker}. Puts the root before the keys that its errors name. */
    public <T> T made(Supplier<T> maker) {
        try {
            return maker.get();
        } catch (IllegalArgumentException e) {
            String problem = String.valueOf(e.getMessage());
            throw problem.startsWith(root) ? e : new IllegalArgumentException(root + "." + problem, e);
        }
    }

    /** Reads a text. */
    public String text(String key) {
        return read(key, "a text", config::getString);
    }

    /** Reads a list of texts. */
    public List<String> texts(String key) {
        return read(key, "a list of texts, such as [\"10.0.0.1:7100\", \"10.0.0.2:7100\"]", config::getStringList);
    }

    /**
     * Reads a list of addresses, which may be one text, as environment variables contain it.
     * Commas, semicolons, blanks and line ends separate them.
     */
    public List<String> textsOrOne(String key) {
        boolean one = config.hasPath(key) && config.getValue(key).valueType() == ConfigValueType.STRING;
        return (one ? List.of(text(key)) : texts(key))
                .stream()
                        .flatMap(each -> Stream.of(each.split("[,;\\s]+", -1)))
                        .filter(each -> !each.isEmpty())
                        .toList();
    }

    /** Reads {@code on} or {@code off}. */
    public boolean onOff(String key) {
        return read(key, "on or off", config::getBoolean);
    }

    /** Reads a whole number. */
    public int wholeNumber(String key) {
        return read(key, "a whole number", config::getInt);
    }

    /** Reads a number. */
    public double number(String key) {
        return read(key, "a number", config::getDouble);
    }

    /** Reads an amount of bytes. */
    public long bytes(String key) {
        return read(key, "an amount of bytes, such as 64 MiB", config::getBytes);
    }

    /** Reads a duration. Warns about a number without a unit, which is read as milliseconds. */
    public Duration duration(String key) {
        if (config.hasPath(key)
                && String.valueOf(config.getValue(key).unwrapped()).matches("\\s*[1-9][0-9]*\\s*")) {
            LOG.warn(
                    "duration without a unit is read as milliseconds: write {}.{} = {} ms, or another unit",
                    root,
                    key,
                    config.getValue(key).unwrapped());
        }
        return read(key, "a duration with its unit, such as 250 ms or 2 s", config::getDuration);
    }

    /** Reads a block of texts. */
    public SortedMap<String, String> textsByKey(String key) {
        SortedMap<String, String> texts = new TreeMap<>();
        ConfigObject object = read(key, "a block of key = text", config::getObject);
        for (Map.Entry<String, ConfigValue> entry : object.entrySet()) {
            ConfigValueType type = entry.getValue().valueType();
            if (type == ConfigValueType.OBJECT || type == ConfigValueType.LIST) {
                throw bad(key + "." + entry.getKey(), "a text; a dot in a key needs quotes around it");
            }
            texts.put(entry.getKey(), String.valueOf(entry.getValue().unwrapped()));
        }
        return texts;
    }

    /**
     * Reads a text and converts it with {@code parse}, which throws an IllegalArgumentException if
     * the text is invalid.
     */
    public <T> T parsed(String key, String rule, Function<String, T> parse) {
        String text = text(key);
        try {
            return parse.apply(text);
        } catch (IllegalArgumentException e) {
            throw bad(key, rule);
        }
    }

    /**
     * Returns an exception that says that the value of {@code key} must be as {@code rule} says.
     */
    public IllegalArgumentException bad(String key, String rule) {
        String value = config.hasPathOrNull(key) && !config.getIsNull(key)
                ? config.getValue(key).render(ConfigRenderOptions.concise())
                : "nothing";
        return new IllegalArgumentException(root + "." + key + " = " + value + ": must be " + rule);
    }

    /**
     * Refuses keys that are not in {@code known}. The error names the known key with the most
     * similar name.
     */
    public void refuseUnknown(SortedSet<String> known) {
        refuseUnknown("", config.root(), known);
    }

    private void refuseUnknown(String prefix, ConfigObject object, SortedSet<String> known) {
        for (String name : new TreeSet<>(object.keySet())) {
            String key = prefix + name;
            ConfigValue value = object.get(name);
            boolean block = !known.tailSet(key + ".").isEmpty()
                    && known.tailSet(key + ".").first().startsWith(key + ".");
            if (known.contains(key)) {
                continue;
            }
            if (!block) {
                throw new IllegalArgumentException(
                        root + "." + key + " is not a setting; did you mean " + root + "." + nearest(key, known) + "?");
            }
            if (!(value instanceof ConfigObject nested)) {
                throw bad(key, "a block { … } with settings such as " + nearest(key, known));
            }
            refuseUnknown(key + ".", nested, known);
        }
    }

    /** Returns the known name that was probably meant, if one differs in one or two letters. */
    public static Optional<String> similar(String typed, Collection<String> known) {
        return known.stream()
                .filter(name -> distance(typed, name) <= Math.min(MISSPELT, typed.length() - 1))
                .min(Comparator.comparingInt((String name) -> distance(typed, name)));
    }

    private static String nearest(String key, SortedSet<String> known) {
        String nearest = known.first();
        int least = Integer.MAX_VALUE;
        for (String candidate : known) {
            int distance = distance(key, candidate);
            if (distance < least) {
                least = distance;
                nearest = candidate;
            }
        }
        return nearest;
    }

    /** Returns the Levenshtein distance: the number of letters to insert, delete or change. */
    private static int distance(String one, String other) {
        int[] row = new int[other.length() + 1];
        for (int j = 0; j <= other.length(); j++) {
            row[j] = j;
        }
        for (int i = 1; i <= one.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= other.length(); j++) {
                int change = diagonal + (one.charAt(i - 1) == other.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(change, Math.min(row[j], row[j - 1]) + 1);
            }
        }
        return row[other.length()];
    }

    private <T> T read(String key, String rule, Function<String, T> getter) {
        try {
            return getter.apply(key);
        } catch (ConfigException e) {
            throw bad(key, rule);
        }
    }
}
