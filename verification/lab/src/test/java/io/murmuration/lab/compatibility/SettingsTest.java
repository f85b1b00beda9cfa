package io.murmuration.lab.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValue;
import io.murmuration.consensus.transport.EventLoopConfigurator;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * A configuration that was written for an earlier release works with this one. The list has these
 * entries:
 *
 * <ul>
 *   <li>{@code KEY = VALUE}: the default in {@code reference.conf}, or that of a linked site;
 *   <li>{@code KEY takes VALUE}: an application may set this value, and the node heeds it;
 *   <li>{@code include FILE}: an application may include this file;
 *   <li>{@code environment variable NAME} and {@code system property NAME}: {@code ./murmuration}
 *       reads or sets it;
 *   <li>{@code Spring property NAME}, and {@code … is VALUE} for its default: only a Spring
 *       application has it.
 * </ul>
 */
@Tag("lab")
class SettingsTest {

    private static final String ADVICE = "Add the new name, deprecate the old one, keep both working.";
    private static final String TAKES = " takes ";
    private static final String INCLUDE = "include ";
    private static final String SPRING = "Spring property ";
    private static final String SPRING_METADATA = "META-INF/spring-configuration-metadata.json";
    private static final String VOTER = "murmuration.consensus.data-dir = data";
    private static final String SITE = "murmuration.sites.west";
    private static final Pattern AMOUNT = Pattern.compile("([0-9]+(?:\\.[0-9]+)?)( ?[A-Za-z]*)");
    private static final Pattern VARIABLE = Pattern.compile("(?:\"|\\$\\{)([A-Z]+(?:_[A-Z]+)+)(?:\"|:|})");
    private static final Pattern PROPERTY = Pattern.compile("\"(murmuration\\.log|logback\\.configurationFile)\"");

    private static final Config REFERENCE =
            ConfigFactory.defaultReferenceUnresolved().withOnlyPath("murmuration");

    /** A voter with a linked site, and what cluster formation reads of Akka's settings. */
    private static final Config NODE = ConfigFactory.parseString(VOTER + "\n" + SITE + """
            { addresses = "west-1:7300", prefixes = [prices] }
            akka { remote.artery.untrusted-mode = off, cluster.seed-nodes = [] }""");

    /** Most of these classes are not public. */
    private static final List<Method> READERS = Stream.of(
                    "membership.MembershipSettings",
                    "membership.ChannelSettings",
                    "consensus.CoordinationSettings",
                    "management.ManagementSettings",
                    "services.ServicesSettings",
                    "etcd.EtcdSettings",
                    "zookeeper.ZooKeeperSettings",
                    "consul.internal.port.PortSettings",
                    "sites.internal.LinkSettings",
                    "lease.internal.FormationSettings")
            .map(name -> ReflectionSupport.findMethod(notPublic("io.murmuration." + name), "from", Config.class)
                    .orElseThrow())
            .toList();

    private final List<Object> usual = settings("");

    @Test
    void theSettingsAreKept() throws IOException, ReflectiveOperationException {
        CompatibilityList list = CompatibilityList.read("settings.txt");
        Set<String> today = new TreeSet<>(offeredByTheCommandLine());
        today.addAll(offeredToSpring());
        list.entries().stream().filter(this::works).forEach(today::add);
        defaults(REFERENCE).forEach((key, value) -> {
            today.add(key + " = " + value);
            // What a profile sets may also be set beside it.
            String own = key.replace(".profiles.lan.", ".");
            if (!own.contains(".profiles.")) {
                others(value)
                        .map(other -> own + TAKES + other)
                        .filter(this::works)
                        .findFirst()
                        .ifPresent(today::add);
            }
        });
        list.assertKept(today, ADVICE);
    }

    @Test
    void anApplicationMaySetEveryFormerDefault() {
        String former = CompatibilityList.read("settings.txt").entries().stream()
                .filter(entry -> entry.contains(" = ") && !entry.contains(TAKES))
                .collect(Collectors.joining("\n"));

        assertThat(former).contains("murmuration.membership.profiles.wan.silence.floor = 10 s");
        assertThatNoException().as(ADVICE).isThrownBy(() -> settings(former + "\n" + VOTER));
        assertThat(settings(former + "\n" + VOTER)).as(ADVICE).isEqualTo(usual);
    }

    @Test
    void aSettingThatIsRenamedOrHasAnotherDefaultIsNoticed() {
        Config before = ConfigFactory.parseString("a { interval = 1 s, queue = 16, tags {}, seeds = [] }");
        Config after = ConfigFactory.parseString("a { period = 1 s, queue = 32, tags {}, seeds = [] }");

        assertThat(defaults(before))
                .isEqualTo(Map.of("a.interval", "1 s", "a.queue", "16", "a.tags", "{}", "a.seeds", "[]"));
        assertThat(defaults(after)).containsEntry("a.queue", "32").doesNotContainKey("a.interval");
        assertThat(works("murmuration.membership.probe.interval takes 2 s")).isTrue();
        assertThat(works("murmuration.services.session-ttl takes 20 s")).isTrue();
        assertThat(works("murmuration.membership.probe.interval takes 1 s")).isFalse();
        assertThat(works("murmuration.membership.probe.interval takes soon")).isFalse();
        assertThat(works("murmuration.membership.probe.period takes 2 s")).isFalse();
        assertThat(works("include murmuration-gone.conf")).isFalse();
    }

    @Test
    @SuppressWarnings("NullAway") // the prerequisites are only kept for later
    void aDispatcherOfAnApplicationMaySayForHowLongItsEventLoopSpins() {
        Config config = ConfigFactory.parseString("event-loop.spin = soon");

        assertThatThrownBy(() -> new EventLoopConfigurator(config, null)).hasMessageContaining("event-loop.spin");
    }

    /** Every key with its value as it is written, empty blocks included. */
    private static Map<String, String> defaults(Config reference) {
        Map<String, String> found = new TreeMap<>();
        addValues(found, "", reference.resolve().root());
        return found;
    }

    private static void addValues(Map<String, String> found, String prefix, ConfigObject block) {
        for (String name : block.keySet()) {
            ConfigValue value = block.toConfig().getValue(name);
            if (value instanceof ConfigObject inner && !inner.isEmpty()) {
                addValues(found, prefix + name + ".", inner);
            } else {
                boolean isBlockOrList = value.unwrapped() instanceof Map || value.unwrapped() instanceof List;
                String text = isBlockOrList
                        ? value.render(ConfigRenderOptions.concise())
                        : block.toConfig().getString(name);
                found.put(prefix + name, text.isEmpty() ? "\"\"" : text);
            }
        }
    }

    /** Tells whether an application can do what {@code entry} says, with the effect it names. */
    private boolean works(String entry) {
        if (entry.startsWith(INCLUDE)) {
            String file = entry.substring(INCLUDE.length());
            return !ConfigFactory.parseString("include \"" + file + "\"").isEmpty();
        }
        try {
            return entry.contains(TAKES)
                    ? !settings(entry.replace(TAKES, " = ")).equals(usual)
                    : entry.startsWith(SITE) && settings(entry).equals(usual);
        } catch (IllegalArgumentException refused) {
            return false;
        }
    }

    /** Reads an application's settings as a node does that takes part in agreement. */
    private static List<Object> settings(String application) {
        Config config = ConfigFactory.parseString(application)
                .withFallback(NODE)
                .withFallback(REFERENCE)
                .resolve();
        return READERS.stream()
                .map(reader -> ReflectionSupport.invokeMethod(reader, null, config))
                .toList();
    }

    private static Class<?> notPublic(String name) {
        return ReflectionSupport.tryToLoadClass(name).toOptional().orElseThrow();
    }

    /** Returns the properties that the starter tells editors, and those for Spring Cloud. */
    private static Set<String> offeredToSpring() throws IOException, ReflectiveOperationException {
        Set<String> found = new TreeSet<>();
        for (URL file : Collections.list(SettingsTest.class.getClassLoader().getResources(SPRING_METADATA))) {
            for (Config property : ConfigFactory.parseURL(file).getConfigList("properties")) {
                String name = property.getString("name");
                if (name.startsWith("murmuration.spring.") || name.startsWith("management.")) {
                    found.add(SPRING + name + " is " + property.getString("defaultValue"));
                }
            }
        }
        Class<?> discovery = notPublic("io.murmuration.spring.cloud.DiscoveryProperties");
        Field prefix = discovery.getDeclaredField("PREFIX");
        prefix.setAccessible(true);
        for (RecordComponent property : discovery.getRecordComponents()) {
            found.add(SPRING + prefix.get(null) + "."
                    + property.getName().replaceAll("([A-Z])", "-$1").toLowerCase(Locale.ROOT));
        }
        return found;
    }

    /** Values of the same form: more, less, or the opposite. */
    private static Stream<String> others(String value) {
        Matcher amount = AMOUNT.matcher(value);
        if (!amount.matches()) {
            return value.equals("off") ? Stream.of("on") : Stream.of();
        }
        BigDecimal number = new BigDecimal(amount.group(1));
        BigDecimal two = BigDecimal.valueOf(2);
        return Stream.of(number.multiply(two), number.divide(two), number.add(two), number.subtract(two))
                .map(each -> each.toPlainString() + amount.group(2));
    }

    private static Set<String> offeredByTheCommandLine() throws IOException {
        Set<String> found = new TreeSet<>();
        Path agent = CompatibilityList.module().resolve("../../tooling/agent");
        Path management = agent.resolve("../../libraries/management");
        try (Stream<Path> sources = Files.walk(agent.resolve("src/main/java"));
                Stream<Path> below = Files.walk(management.resolve("src/main/java"))) {
            Stream<Path> launcher = Stream.of(agent.resolve("../../murmuration"));
            for (Path file : Stream.of(sources, below, launcher)
                    .flatMap(each -> each)
                    .filter(Files::isRegularFile)
                    .toList()) {
                String text = Files.readString(file);
                VARIABLE.matcher(text).results().forEach(each -> found.add("environment variable " + each.group(1)));
                PROPERTY.matcher(text).results().forEach(each -> found.add("system property " + each.group(1)));
            }
        }
        return found;
    }
}
