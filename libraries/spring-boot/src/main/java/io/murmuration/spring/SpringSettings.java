package io.murmuration.spring;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import com.typesafe.config.ConfigValueType;
import io.murmuration.membership.SettingsReader;
import io.murmuration.membership.internal.variant.Variant;
import io.murmuration.security.text.SavedText;
import java.io.IOException;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.boot.origin.Origin;
import org.springframework.boot.origin.OriginProvider;
import org.springframework.boot.origin.PropertySourceOrigin;
import org.springframework.boot.origin.TextResourceOrigin;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.io.Resource;

/**
 * The properties {@code murmuration.*} of a Spring application as settings of the libraries. The
 * keys are those of {@code reference.conf} and of {@link NamedSettings}, with Spring's relaxed
 * names. Other properties are passed on as they are, and the libraries refuse them. Other
 * environment variables are ignored, as Kubernetes sets some for each service.
 *
 * <p>The properties {@code akka.*} are passed on in the same way. Akka refuses no unknown keys.
 */
final class SpringSettings {

    static final String ROOT = "murmuration";

    /** Settings of this module. */
    static final String OWN = ROOT + ".spring";

    static final String ENABLED = "enabled";
    static final String AWAIT_CLUSTER = "await-cluster";
    static final String AWAIT_IMPORT = "await-import";
    static final String USUAL_AWAIT_IMPORT = "10s";

    private static final String AKKA = Variant.NAME;

    /** Blocks of Akka whose keys are names of classes. */
    private static final Set<String> BY_CLASS = Set.of("serialization-bindings", "serialization-identifiers");

    private static final String[] OWN_KEYS = {ENABLED, AWAIT_CLUSTER, AWAIT_IMPORT};

    /** An element of a name: what stands in brackets, or between dots. */
    private static final Pattern ELEMENT = Pattern.compile("\\[([^]]*)]|[^.\\[]+");

    private static final Pattern DECIMAL = Pattern.compile("\\d+(\\.\\d+)?(?![\\w.:])");

    private static final String PROFILE = "membership.profiles.lan.";

    private final Environment environment;
    private final Iterable<ConfigurationPropertySource> sources;
    private final Map<String, ConfigValue> known;
    private final Set<ConfigurationPropertyName> settings = new HashSet<>();
    private final Set<ConfigurationPropertyName> blocks = new HashSet<>();
    private final Map<String, String> origins = new TreeMap<>();

    SpringSettings(Environment environment) {
        this.environment = environment;
        sources = ConfigurationPropertySources.get(environment);
        known = known(ConfigFactory.defaultReference(SpringSettings.class.getClassLoader())
                .getConfig(ROOT)
                .root());
        known.forEach((key, value) -> (value.valueType() == ConfigValueType.OBJECT ? blocks : settings)
                .add(ConfigurationPropertyName.of(ROOT + "." + key)));
    }

    /** Returns a duration among the settings of this module. */
    static Duration own(Environment environment, String key, String usual) {
        return duration(environment, OWN + "." + key, usual);
    }

    static Duration duration(Environment environment, String key, String usual) {
        return DurationStyle.detectAndParse(environment.getProperty(key, usual));
    }

    /** Returns all settings with their defaults, by their keys; open blocks are empty objects. */
    static Map<String, ConfigValue> known(ConfigObject reference) {
        Map<String, ConfigValue> keys = new TreeMap<>();
        collect("", reference, keys);
        // A setting of a profile can be set beside the profiles, too.
        Map<String, ConfigValue> direct = new TreeMap<>();
        keys.forEach((key, value) -> {
            if (key.startsWith(PROFILE)) {
                direct.put("membership." + key.substring(PROFILE.length()), value);
            }
        });
        keys.putAll(direct);
        return keys;
    }

    private static void collect(String prefix, ConfigObject object, Map<String, ConfigValue> keys) {
        object.forEach((name, value) -> {
            if (value instanceof ConfigObject block && !block.isEmpty()) {
                collect(prefix + name + ".", block, keys);
            } else {
                keys.put(prefix + name, value);
            }
        });
    }

    /** Returns the settings that the application has. */
    Config read() {
        refuseUnknownOwn();
        Config settings = ConfigFactory.parseMap(others(), "properties of the application");
        for (Map.Entry<String, ConfigValue> setting : known.entrySet()) {
            ConfigValue value = value(ROOT + "." + setting.getKey(), setting.getValue());
            if (value != null) {
                settings = settings.withValue(ROOT + "." + setting.getKey(), value);
            }
        }
        return settings.withFallback(akka());
    }

    /** Returns the properties {@code akka.*}: known ones by relaxed names, others as written. */
    private Config akka() {
        Config reference = ConfigFactory.defaultReference(SpringSettings.class.getClassLoader())
                .withOnlyPath(AKKA);
        Set<ConfigurationPropertyName> found = new HashSet<>();
        Config akka = ConfigFactory.empty();
        for (Map.Entry<String, ConfigValue> usual : reference.entrySet()) {
            String key = usual.getKey();
            ConfigValue value = ConfigurationPropertyName.isValid(key) ? value(key, usual.getValue()) : null;
            if (value != null) {
                found.add(ConfigurationPropertyName.of(key));
                akka = akka.withValue(key, asWritten(value, usual.getValue()));
            }
        }
        for (ConfigurationPropertySource source : sources) {
            if (!isOfEnvironment(source) && source.getUnderlyingSource() instanceof EnumerablePropertySource<?> file) {
                akka = akka.withFallback(unknownOfAkka(file, found, reference));
            }
        }
        return akka;
    }

    /** YAML reads {@code off} as false, but some settings of Akka take only the word. */
    private static ConfigValue asWritten(ConfigValue value, ConfigValue usual) {
        return value.unwrapped() instanceof Boolean on && usual.valueType() == ConfigValueType.STRING
                ? ConfigValueFactory.fromAnyRef(on ? "on" : "off")
                : value;
    }

    /** Returns what has no default, such as bindings of serializers and own dispatchers. */
    private Config unknownOfAkka(
            EnumerablePropertySource<?> source, Set<ConfigurationPropertyName> found, Config reference) {
        Config unknown = ConfigFactory.empty();
        for (String written : source.getPropertyNames()) {
            Object value = written.startsWith(AKKA + ".") ? source.getProperty(written) : null;
            if (value == null) {
                continue;
            }
            ConfigurationPropertyName name = ConfigurationPropertyName.adapt(written, '.');
            String path = akkaPath(written);
            // An empty block of YAML arrives as an empty text.
            boolean emptyBlock = value.toString().isEmpty() && reference.hasPath(path);
            if (!found.contains(name) && !found.contains(name.getParent()) && !emptyBlock) {
                ConfigurationProperty property =
                        new ConfigurationProperty(name, value, PropertySourceOrigin.get(source, written));
                unknown = unknown.withValue(path, ConfigValueFactory.fromAnyRef(plain(written, property)));
            }
        }
        return unknown;
    }

    private static String akkaPath(String written) {
        List<String> elements = elements(written);
        if (elements.size() > 3 && BY_CLASS.contains(elements.get(2))) {
            String type = String.join(".", elements.subList(3, elements.size()));
            return ConfigUtil.joinPath(AKKA, elements.get(1), elements.get(2), type);
        }
        return ConfigUtil.joinPath(elements);
    }

    /**
     * Returns the result of {@code work}. If it complains about a setting, the exception says where
     * that is set. The message may name another setting after the wrong one, as a suggestion.
     */
    <T> T checked(Supplier<T> work) {
        try {
            return work.get();
        } catch (IllegalArgumentException e) {
            String message = String.valueOf(e.getMessage());
            String named = origins.keySet().stream()
                    .filter(message::contains)
                    .min(Comparator.<String>comparingInt(message::indexOf)
                            .thenComparing(
                                    Comparator.comparingInt(String::length).reversed()))
                    .orElse("");
            throw new StartException(message, origins.getOrDefault(named, ""), e);
        }
    }

    private @Nullable ConfigValue value(String key, ConfigValue usual) {
        if (usual.valueType() == ConfigValueType.OBJECT) {
            return null;
        }
        ConfigurationPropertyName name = ConfigurationPropertyName.of(key);
        for (ConfigurationPropertySource source : sources) {
            ConfigurationProperty property = source.getConfigurationProperty(name);
            if (property != null) {
                return value(key, property, usual);
            }
            List<Object> list = list(key, name, source);
            if (!list.isEmpty()) {
                return ConfigValueFactory.fromIterable(list);
            }
        }
        return null;
    }

    private List<Object> list(String key, ConfigurationPropertyName name, ConfigurationPropertySource source) {
        List<Object> list = new ArrayList<>();
        while (true) {
            ConfigurationProperty item = source.getConfigurationProperty(name.append("[" + list.size() + "]"));
            if (item == null) {
                return list;
            }
            list.add(plain(key, item));
        }
    }

    private ConfigValue value(String key, ConfigurationProperty property, ConfigValue usual) {
        Object value = plain(key, property);
        if (usual.valueType() == ConfigValueType.LIST) {
            return ConfigValueFactory.fromIterable(split(value));
        }
        return ConfigValueFactory.fromAnyRef(isDuration(usual) ? duration(value) : value);
    }

    private static List<String> split(Object list) {
        return Stream.of(list.toString().split(",", -1))
                .map(String::strip)
                .filter(each -> !each.isEmpty())
                .toList();
    }

    /**
     * YAML reads {@code 10.000} as ten, the version {@code 1.10} as 1.1, and {@code 010} as eight.
     * Only the file shows what is meant.
     */
    private static Object asWritten(Number number, @Nullable Origin origin) {
        Origin inner = origin instanceof OriginProvider wrapper ? wrapper.getOrigin() : origin;
        if (!(inner instanceof TextResourceOrigin place)) {
            return number;
        }
        Resource file = place.getResource();
        TextResourceOrigin.Location at = place.getLocation();
        if (file == null || at == null) {
            return number;
        }
        try {
            String line = SavedText.orLatin1(file.getContentAsByteArray())
                    .lines()
                    .skip(at.getLine())
                    .findFirst()
                    .orElse("");
            Matcher written = DECIMAL.matcher(line).region(Math.min(at.getColumn(), line.length()), line.length());
            return written.lookingAt() && !written.group().equals(number.toString()) ? written.group() : number;
        } catch (IOException gone) {
            return number;
        }
    }

    static boolean isDuration(ConfigValue usual) {
        return usual.valueType() == ConfigValueType.STRING
                && String.valueOf(usual.unwrapped())
                        .matches("\\d+ ?(ns|us|ms|s|m|h|d|millis|seconds?|minutes?|hours?|days?)");
    }

    /** Spring also takes durations of ISO 8601, such as PT5S, and units in capitals. */
    private static Object duration(Object value) {
        if (!(value instanceof String written)) {
            return value;
        }
        String text = written.strip().toLowerCase(Locale.ROOT);
        try {
            return text.startsWith("p") ? Duration.parse(text).toNanos() + " ns" : text;
        } catch (DateTimeParseException | ArithmeticException e) {
            return value;
        }
    }

    /** Returns the value with its type, and notes where it is set. */
    private Object plain(String key, ConfigurationProperty property) {
        Object value = Objects.requireNonNull(property.getValue());
        String from = String.valueOf(property.getOrigin() == null ? property.getSource() : property.getOrigin());
        origins.put(key, from);
        if (value instanceof CharSequence text) {
            return checked(() -> resolved(key, text.toString()));
        } else if (value instanceof Number number) {
            return asWritten(number, property.getOrigin());
        }
        return value instanceof Boolean
                ? value
                : value instanceof Duration duration ? duration.toNanos() + " ns" : String.valueOf(value);
    }

    private String resolved(String key, String text) {
        try {
            return environment.resolveRequiredPlaceholders(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(key + " = " + text + ": " + e.getMessage(), e);
        }
    }

    private void refuseUnknownOwn() {
        ConfigurationPropertyName own = ConfigurationPropertyName.of(OWN);
        Map<String, Object> unknown = new TreeMap<>();
        for (ConfigurationPropertySource source : sources) {
            if (source instanceof IterableConfigurationPropertySource names && !isOfEnvironment(source)) {
                names.stream()
                        .filter(own::isAncestorOf)
                        .filter(name -> Stream.of(OWN_KEYS).map(own::append).noneMatch(name::equals))
                        .forEach(name -> put(unknown, name, source));
            }
        }
        if (!unknown.isEmpty()) {
            new SettingsReader(OWN, ConfigFactory.parseMap(unknown).getConfig(OWN))
                    .refuseUnknown(SettingsReader.keys(OWN_KEYS));
        }
    }

    /** Returns what stands in open blocks, such as links and tags, and what is no setting. */
    private Map<String, Object> others() {
        NamedSettings named = new NamedSettings(known.keySet().stream()
                .filter(key -> key.startsWith(PROFILE))
                .map(key -> key.substring(PROFILE.length()))
                .toList());
        List<Written> properties = written();
        properties.stream().filter(each -> !each.isVariable()).forEach(each -> named.find(each.elements(), false));
        Map<String, Object> all = new TreeMap<>();
        Map<List<String>, PropertySource<?>> owners = new HashMap<>();
        for (Written each : properties) {
            NamedSettings.Found found = named.find(each.elements(), each.isVariable());
            if (found == null) {
                if (isOther(each)) {
                    List<String> path = new ArrayList<>(each.elements());
                    path.set(0, ROOT);
                    all.putIfAbsent(ConfigUtil.joinPath(path), plain(String.join(".", path), each.property()));
                }
            } else if (owners.getOrDefault(found.path(), each.source()).equals(each.source())) {
                if (found.replacesWhole()) {
                    owners.put(found.path(), each.source());
                }
                putNamed(all, found, each);
            }
        }
        return all;
    }

    private void putNamed(Map<String, Object> all, NamedSettings.Found found, Written written) {
        // Lists become blocks with numbers as keys, which the libraries read as lists.
        List<String> path =
                Stream.concat(found.path().stream(), found.below().stream()).toList();
        Object value = plain(String.join(".", path), written.property());
        boolean isWhole = found.below().isEmpty();
        if (!(isWhole && found.kind() == NamedSettings.Kind.BLOCK && written.isEmpty())) {
            // A link splits one text of prefixes itself, and refuses other separators than commas.
            boolean isSplit = isWhole && found.kind() == NamedSettings.Kind.LIST && !found.isPrefixes();
            all.putIfAbsent(ConfigUtil.joinPath(path), isSplit ? split(value) : value);
        }
    }

    /**
     * A property under the name that its source has. Spring's own names have neither slashes nor
     * letters beyond ASCII.
     *
     * @param isVariable whether it is an environment variable whose underscores stand for dots
     */
    private record Written(
            List<String> elements,
            boolean isVariable,
            boolean ofEnvironment,
            PropertySource<?> source,
            ConfigurationProperty property) {

        /** An empty block of YAML arrives as an empty text. */
        boolean isEmpty() {
            return String.valueOf(property.getValue()).isEmpty();
        }
    }

    /** Returns the properties below {@code murmuration}; those that come first override others. */
    private List<Written> written() {
        List<Written> all = new ArrayList<>();
        for (ConfigurationPropertySource source : sources) {
            if (!(source instanceof IterableConfigurationPropertySource)
                    || !(source.getUnderlyingSource() instanceof EnumerablePropertySource<?> names)) {
                continue;
            }
            for (String name : names.getPropertyNames()) {
                boolean variable = isOfEnvironment(source) && !name.contains(".");
                List<String> elements =
                        elements(variable ? name.toLowerCase(Locale.ROOT).replace('_', '.') : name);
                boolean ours = elements.size() > 1 && elements.get(0).equalsIgnoreCase(ROOT);
                Object value = ours ? names.getProperty(name) : null;
                if (value != null) {
                    ConfigurationProperty property = new ConfigurationProperty(
                            ConfigurationPropertyName.of(ROOT), value, PropertySourceOrigin.get(names, name));
                    all.add(new Written(elements, variable, isOfEnvironment(source), names, property));
                }
            }
        }
        return all;
    }

    private static List<String> elements(String written) {
        return ELEMENT.matcher(written)
                .results()
                .map(found -> found.group(1) == null ? found.group() : found.group(1))
                .toList();
    }

    private static boolean isOfEnvironment(ConfigurationPropertySource source) {
        return source.getUnderlyingSource() instanceof PropertySource<?> properties
                && properties.getName().endsWith(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME);
    }

    private boolean isOther(Written written) {
        List<String> elements = written.elements();
        boolean indexed = NamedSettings.isIndex(elements.get(elements.size() - 1));
        ConfigurationPropertyName name = ConfigurationPropertyName.adapt(
                String.join(".", elements.subList(0, elements.size() - (indexed ? 1 : 0))), '.');
        if (settings.contains(name) || elements.get(1).equalsIgnoreCase("spring")) {
            return false;
        } else if (written.isEmpty()
                && Stream.concat(settings.stream(), blocks.stream())
                        .anyMatch(each -> name.isAncestorOf(each) || name.equals(each))) {
            return false;
        }
        return !written.ofEnvironment() || blocks.stream().anyMatch(block -> block.isAncestorOf(name));
    }

    private void put(Map<String, Object> all, ConfigurationPropertyName name, ConfigurationPropertySource source) {
        ConfigurationProperty property = source.getConfigurationProperty(name);
        if (property == null || property.getValue() == null) {
            return;
        }
        List<String> path = new ArrayList<>(List.of(ROOT));
        for (int i = 1; i < name.getNumberOfElements(); i++) {
            path.add(name.getElement(i, Form.ORIGINAL));
        }
        all.putIfAbsent(ConfigUtil.joinPath(path), plain(String.join(".", path), property));
    }
}
