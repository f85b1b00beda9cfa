package io.murmuration.membership;

import akka.annotation.InternalApi;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import com.typesafe.config.ConfigValueType;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the settings below one path. No other class reads the value of a setting. No number is cut
 * to fit: an invalid value causes an {@link IllegalArgumentException} that names the key, its value
 * and what is allowed.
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
            "etcd",
            "zookeeper",
            "consul",
            "management",
            "lease",
            "akka-lease",
            "cluster-formation");
    private static final SortedSet<String> PLAIN = keys("host", "insecure");
    private static final int MISSPELT = 2;
    private static final String ALONE = "value";

    /** A dot before exactly three digits, which much of the world writes between thousands. */
    private static final Pattern THOUSANDS = Pattern.compile("[1-9]\\d{0,2}\\.\\d{3}\\s*(\\p{L}*)");

    private static final String WITHOUT_DOT = "written without a dot between thousands";

    /** A number and its unit. */
    private static final Pattern AMOUNT = Pattern.compile("(\\d{1,18}(?:\\.\\d{1,18})?)\\s*(\\p{L}+)\\s*");

    /** Units of time that people write, with their names in HOCON. */
    private static final Map<String, String> TIME_UNITS =
            Map.of("sec", "s", "secs", "s", "min", "m", "mins", "m", "hr", "h", "hrs", "h");

    private final String root;
    private final Config config;

    /** Reads {@code config}. Error messages put {@code root} before its keys. */
    public SettingsReader(String root, Config config) {
        this.root = root;
        this.config = config;
    }

    /** Returns a reader whose keys are whole paths, such as those of Akka. */
    @InternalApi
    public static SettingsReader of(Config application) {
        return new SettingsReader("", application);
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
            throw problem.startsWith(root) ? e : new IllegalArgumentException(path(problem), e);
        }
    }

    /** Reads a text. */
    public String text(String key) {
        return read(key, "a text", config::getString);
    }

    /** Reads the name of a choice, in small letters and without blanks around it. */
    @InternalApi
    public String word(String key) {
        return text(key).strip().toLowerCase(Locale.ROOT);
    }

    /** Returns whether the key is set, and to this {@link #word}. */
    @InternalApi
    public boolean is(String key, String word) {
        return config.hasPath(key) && word(key).equals(word);
    }

    /** Returns whether the key is set, and to {@code on}. */
    @InternalApi
    public boolean isOn(String key) {
        return config.hasPath(key) && onOff(key);
    }

    /** Returns whether the key has one text, and no list or block. */
    @InternalApi
    public boolean isText(String key) {
        return config.hasPath(key) && config.getValue(key).valueType() == ConfigValueType.STRING;
    }

    /**
     * Reads a list of texts, which may be one text with commas, as in a file of properties. The
     * elements of a list are taken whole.
     */
    public List<String> texts(String key) {
        if (!isText(key)) {
            return read(key, "a list of texts, such as [\"a\", \"b\"]", config::getStringList);
        } else if (text(key).matches("(?s)\\s*[\\[\"].*")) {
            throw bad(key, "a list of texts, or one text with commas and without brackets and quotes in it");
        }
        return Stream.of(text(key).split(",", -1))
                .map(String::strip)
                .filter(each -> !each.isEmpty())
                .toList();
    }

    /**
     * Reads a list of addresses, which may be one text, as environment variables contain it.
     * Commas, semicolons, blanks and line ends separate them.
     */
    public List<String> textsOrOne(String key) {
        String rule = "a list of texts, such as [\"10.0.0.1:7100\", \"10.0.0.2:7100\"]";
        List<String> written = isText(key) ? List.of(text(key)) : read(key, rule, config::getStringList);
        return written.stream()
                .flatMap(each -> Stream.of(each.split("[,;\\s]+", -1)))
                .filter(each -> !each.isEmpty())
                .toList();
    }

    /** Reads {@code on} or {@code off}, or another usual word for them, in any case. */
    public boolean onOff(String key) {
        return converted(key, "on or off", text -> switch (text.toLowerCase(Locale.ROOT)) {
            case "on", "true", "yes", "1" -> true;
            case "off", "false", "no", "0" -> false;
            default -> throw new IllegalArgumentException(text);
        });
    }

    /** Reads a whole number. It refuses {@code 10.000}, which may mean ten or ten thousand. */
    public int wholeNumber(String key) {
        int number = converted(key, "a whole number", text -> new BigDecimal(text).intValueExact());
        if (THOUSANDS.matcher(text(key).strip()).matches()) {
            throw bad(key, "a whole number, " + WITHOUT_DOT);
        }
        return number;
    }

    /** Reads a number. */
    public double number(String key) {
        return read(key, "a number", config::getDouble);
    }

    /** Reads an amount of bytes. The case of the unit does not matter. */
    public long bytes(String key) {
        long bytes = converted(key, "an amount of bytes, such as 64 MiB", SettingsReader::bytesOf);
        checkDot(key, "|b|bytes?");
        return bytes;
    }

    private static long bytesOf(String text) {
        Matcher amount = AMOUNT.matcher(text);
        if (!amount.matches()) {
            return text.matches("[\\d.]+")
                    ? new BigDecimal(text).longValueExact()
                    : alone(text).getBytes(ALONE);
        }
        String unit = amount.group(2).toLowerCase(Locale.ROOT);
        String spelt = unit.equals("kb")
                ? "kB"
                : unit.length() <= 3 ? unit.toUpperCase(Locale.ROOT).replace('I', 'i') : unit;
        return alone(amount.group(1) + spelt).getBytes(ALONE);
    }

    /**
     * Reads a duration, such as {@code 90 s}, {@code 1m30s} or {@code PT90S}. Warns about a number
     * without a unit, which is read as milliseconds.
     */
    public Duration duration(String key) {
        Duration duration =
                converted(key, "a duration with its unit, such as 250 ms or 2 s", SettingsReader::durationOf);
        checkDot(key, "|[mun]s|(milli|micro|nano).*");
        if (!duration.isZero() && word(key).matches("[\\d.]+")) {
            LOG.warn(
                    "duration without a unit is read as milliseconds: write {} = {} ms, or another unit",
                    path(key),
                    word(key));
        }
        return duration;
    }

    private static Duration durationOf(String text) {
        if (text.matches("[pP].*")) {
            return Duration.ofNanos(Duration.parse(text).toNanos());
        }
        Duration sum = Duration.ZERO;
        Matcher part = AMOUNT.matcher(text);
        while (part.lookingAt()) {
            // M may mean months.
            String unit = part.group(2).equals("M") ? "M" : part.group(2).toLowerCase(Locale.ROOT);
            sum = sum.plus(
                    alone(part.group(1) + TIME_UNITS.getOrDefault(unit, unit)).getDuration(ALONE));
            if (part.end() == text.length()) {
                return Duration.ofNanos(sum.toNanos());
            }
            part.region(part.end(), text.length());
        }
        return alone(text).getDuration(ALONE);
    }

    /** Nobody means a fraction of a small unit by {@code 2.000}; of a large one, some do. */
    private void checkDot(String key, String smallUnits) {
        Matcher amount = THOUSANDS.matcher(word(key));
        if (amount.matches() && amount.group(1).matches(smallUnits)) {
            throw bad(key, WITHOUT_DOT);
        } else if (amount.matches()) {
            LOG.warn("the dot is read as a decimal point, not as a mark of thousands: {} = {}", path(key), text(key));
        }
    }

    /** Lets the library convert a text. */
    private static Config alone(String text) {
        return ConfigValueFactory.fromAnyRef(text).atKey(ALONE);
    }

    /** Converts the text as it is written, which the library keeps for numbers, too. */
    private <T> T converted(String key, String rule, Function<String, T> convert) {
        String text = read(key, rule, config::getString).strip();
        try {
            return convert.apply(text);
        } catch (IllegalArgumentException | ArithmeticException | DateTimeException | ConfigException e) {
            throw bad(key, THOUSANDS.matcher(text).lookingAt() ? rule + ", " + WITHOUT_DOT : rule);
        }
    }

    /** Reads a block of texts. Numbers stay as they are written; null is left out. */
    public SortedMap<String, String> textsByKey(String key) {
        SortedMap<String, String> texts = new TreeMap<>();
        ConfigObject object = read(key, "a block of key = text", config::getObject);
        for (Map.Entry<String, ConfigValue> entry : object.entrySet()) {
            ConfigValueType type = entry.getValue().valueType();
            if (type == ConfigValueType.OBJECT || type == ConfigValueType.LIST) {
                throw bad(key + "." + entry.getKey(), "a text; a dot in a key needs quotes around it");
            }
            if (type != ConfigValueType.NULL) {
                texts.put(entry.getKey(), entry.getValue().atKey(ALONE).getString(ALONE));
            }
        }
        return texts;
    }

    /**
     * Reads a text and converts it with {@code parse}, which throws an IllegalArgumentException if
     * the text is invalid. It then gets a second try, in small letters and without outer blanks.
     */
    public <T> T parsed(String key, String rule, Function<String, T> parse) {
        String text = text(key);
        try {
            return parse.apply(text);
        } catch (IllegalArgumentException asWritten) {
            return converted(key, rule, stripped -> parse.apply(stripped.toLowerCase(Locale.ROOT)));
        }
    }

    /**
     * Returns an exception that says that the value of {@code key} must be as {@code rule} says.
     */
    public IllegalArgumentException bad(String key, String rule) {
        String value = "nothing";
        if (config.hasPath(key)) {
            ConfigValue set = config.getValue(key);
            value = set.valueType() == ConfigValueType.NUMBER
                    ? config.getString(key)
                    : set.render(ConfigRenderOptions.concise());
        }
        return new IllegalArgumentException(path(key) + " = " + value + ": must be " + rule);
    }

    private String path(String key) {
        return root.isEmpty() ? key : root + "." + key;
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
