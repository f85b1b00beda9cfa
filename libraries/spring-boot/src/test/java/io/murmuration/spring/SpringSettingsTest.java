package io.murmuration.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.consensus.CoordinationSettings;
import io.murmuration.consensus.Murmuration;
import io.murmuration.management.ManagementSettings;
import io.murmuration.membership.MembershipSettings;
import io.murmuration.membership.SettingsReader;
import io.murmuration.services.ServicesSettings;
import io.murmuration.services.api.Check;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.ByteArrayResource;

class SpringSettingsTest {

    private static SpringSettings settings(String yaml, Map<String, Object> variables) {
        return settings(List.of(yaml), variables);
    }

    /** @param files those that come first override the others */
    private static SpringSettings settings(List<String> files, Map<String, Object> variables) {
        StandardEnvironment environment = new StandardEnvironment();
        environment
                .getPropertySources()
                .forEach(each -> environment.getPropertySources().remove(each.getName()));
        environment
                .getPropertySources()
                .addLast(new SystemEnvironmentPropertySource(
                        StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME, variables));
        for (String yaml : files) {
            String name = "application-" + files.indexOf(yaml) + ".yml";
            try {
                new YamlPropertySourceLoader()
                        .load(name, new ByteArrayResource(yaml.getBytes(StandardCharsets.UTF_8), name))
                        .forEach(environment.getPropertySources()::addLast);
            } catch (IOException e) {
                throw new IllegalStateException(e);
            }
        }
        environment.getPropertySources().addLast(new MapPropertySource("defaults", new LinkedHashMap<>()));
        ConfigurationPropertySources.attach(environment);
        return new SpringSettings(environment);
    }

    private static Config read(String yaml, Map<String, Object> variables) {
        return ConfigFactory.load(settings(yaml, variables).read());
    }

    @Test
    void settingsHaveTheTypesAndNamesOfTheLibraries() {
        Config read = read("""
                murmuration:
                  membership:
                    clusterName: shop
                    bind: { host: 127.0.0.1, port: 7200 }
                    seeds:
                      - 127.0.0.1:7200
                      - 127.0.0.1:7201
                    probe.interval: PT2S
                    tags:
                      Zone: b
                      main_role: billing
                  consensus:
                    expect: 1
                    storage: memory
                    client: { deadline: 3s }
                    raft.lease-reads: on
                """, Map.of());

        MembershipSettings membership = MembershipSettings.from(read);
        CoordinationSettings consensus = CoordinationSettings.from(read);
        assertThat(read.getString("murmuration.membership.cluster-name")).isEqualTo("shop");
        assertThat(membership.network().bindPort()).isEqualTo(7200);
        assertThat(read.getStringList("murmuration.membership.seeds"))
                .containsExactly("127.0.0.1:7200", "127.0.0.1:7201");
        assertThat(membership.tags().values()).isEqualTo(Map.of("Zone", "b", "main_role", "billing"));
        assertThat(read.getDuration("murmuration.membership.probe.interval")).isEqualTo(Duration.ofSeconds(2));
        assertThat(consensus.client().deadline()).isEqualTo(Duration.ofSeconds(3));
        assertThat(consensus.raft().leaseReads()).isTrue();
    }

    @Test
    void tagsAndMetadataHaveTheNamesThatAreWritten() {
        Config read = read("""
                murmuration:
                  membership.tags:
                    app.kubernetes.io/name: shop
                    "[app.kubernetes.io/part-of]": berlin
                    größe: L
                    gre: S
                    中: 1
                  services.instances.billing:
                    port: 8080
                    metadata:
                      team/shop: a
                      teamshop: b
                """, Map.of());

        assertThat(MembershipSettings.from(read).tags().values())
                .isEqualTo(Map.of(
                        "app.kubernetes.io/name",
                        "shop",
                        "app.kubernetes.io/part-of",
                        "berlin",
                        "größe",
                        "L",
                        "gre",
                        "S",
                        "中",
                        "1"));
        assertThat(read.getObject("murmuration.services.instances.billing.metadata")
                        .unwrapped())
                .isEqualTo(Map.of("team/shop", "a", "teamshop", "b"));
        assertThat(read.getInt("murmuration.services.instances.billing.port")).isEqualTo(8080);
    }

    /** A test must not join a cluster that its application has on the same machine. */
    @Test
    void theSettingsForTestsOnThePageReplaceThoseForThreeInstances() throws IOException {
        Matcher blocks = Pattern.compile("```yaml\n(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(Path.of(System.getProperty("murmuration.root", "../.."))
                        .resolve("docs/guides/spring-boot.md")));
        List<String> files = blocks.results().map(block -> block.group(1)).toList();
        String application = files.get(0);
        String test = files.get(3);
        assertThat(application).contains("name: ${NODE}");

        Config read = ConfigFactory.load(
                settings(List.of(test, application), Map.of()).read());

        assertThat(read.getString("murmuration.membership.cluster-name")).isEqualTo("test");
        assertThat(read.getString("murmuration.membership.name")).isEmpty();
        assertThat(read.getStringList("murmuration.membership.seeds")).isEmpty();
        assertThat(CoordinationSettings.from(read).founders().expect()).isEqualTo(1);
    }

    @Test
    void variablesOfTheEnvironmentOverrideTheFile() {
        Config read = read(
                "murmuration.membership: { name: fromFile, cluster-name: '${SHOP}-1' }",
                Map.of(
                        "MURMURATION_MEMBERSHIP_NAME", "fromVariable",
                        "MURMURATION_CONSENSUS_DATADIR", "/one",
                        "MURMURATION_MEMBERSHIP_SEEDS", "a:1,b:2",
                        "MURMURATION_CONSENSUS_INITIAL_MEMBERS", "a,b,c",
                        "MURMURATION_MEMBERSHIP_TAGS_ROLE", "billing",
                        "SHOP", "berlin"));

        assertThat(read.getString("murmuration.membership.name")).isEqualTo("fromVariable");
        assertThat(read.getString("murmuration.membership.cluster-name")).isEqualTo("berlin-1");
        assertThat(read.getString("murmuration.consensus.data-dir")).isEqualTo("/one");
        assertThat(CoordinationSettings.from(read).founders().initialMembers()).containsExactly("a", "b", "c");
        assertThat(read.getString("murmuration.membership.tags.role")).isEqualTo("billing");
        assertThat(MembershipSettings.from(read)).isNotNull();
    }

    /** Kubernetes sets such variables in each pod if a service has this name. */
    @Test
    void variablesOfAServiceWithThisNameAreNoSettings() {
        Config read = read(
                "murmuration.membership.name: a",
                Map.of(
                        "MURMURATION_SERVICE_HOST", "10.0.0.1",
                        "MURMURATION_PORT", "tcp://10.0.0.1:7100",
                        "MURMURATION_PORT_7100_TCP_ADDR", "10.0.0.1",
                        "MURMURATION_MEMBERSHIP_SERVICE_PORT", "7100",
                        "MURMURATION_RUN", "/run/murmuration"));

        assertThat(MembershipSettings.from(read)).isNotNull();
        assertThat(read.getConfig("murmuration").root().keySet())
                .isEqualTo(ConfigFactory.defaultReference()
                        .getConfig("murmuration")
                        .root()
                        .keySet());
    }

    @Test
    void blocksWithListsArePassedOn() {
        Config read = read("""
                murmuration.services:
                  checks.scripts.disk: [/bin/check, /var]
                  instances:
                    billing:
                      port: 8080
                      checks:
                        - http: /health
                        - script: disk
                          every: 1 minute
                """, Map.of());

        ServicesSettings services = ServicesSettings.from(read);
        assertThat(services.scripts()).containsEntry("disk", List.of("/bin/check", "/var"));
        assertThat(services.instances().get(0).checks()).hasSize(2);
    }

    @Test
    void anUnknownSettingIsRefusedWithItsLine() {
        SpringSettings settings = settings("""
                murmuration:
                  consensus:
                    expects: 1
                """, Map.of());

        assertThatThrownBy(() -> settings.checked(() -> Murmuration.createSystem(settings.read())))
                .isInstanceOf(StartException.class)
                .hasMessageContaining("murmuration.consensus.expects is not a setting; did you mean"
                        + " murmuration.consensus.expect?")
                .extracting(failure -> ((StartException) failure).origin())
                .asString()
                .contains("application-0.yml")
                .contains("3:14");
    }

    /** The message also names a setting that is set on another line. */
    @Test
    void theLineIsThatOfTheUnknownSettingNotOfTheSuggestion() {
        SpringSettings settings = settings("""
                murmuration:
                  consensus:
                    expct: 3
                    expect: 1
                """, Map.of());

        assertThatThrownBy(() -> settings.checked(() -> Murmuration.createSystem(settings.read())))
                .hasMessageContaining(
                        "murmuration.consensus.expct is not a setting; did you mean" + " murmuration.consensus.expect?")
                .extracting(failure -> ((StartException) failure).origin())
                .asString()
                .contains("3:12");
    }

    @Test
    void unknownSettingsOfTheStarterAreRefused() {
        SpringSettings settings = settings("""
                murmuration.spring:
                  awaitCluster: 1s
                  await-clusterr: 1s
                """, Map.of("MURMURATION_SPRING_PORT", "tcp://10.0.0.1:80"));

        assertThatThrownBy(() -> settings.checked(settings::read))
                .isInstanceOf(StartException.class)
                .hasMessageContaining("murmuration.spring.await-clusterr is not a setting; did you mean"
                        + " murmuration.spring.await-cluster?")
                .extracting(failure -> ((StartException) failure).origin())
                .asString()
                .contains("3:19");
    }

    @Test
    void aWrongValueIsRefusedWithWhatIsAllowed() {
        SpringSettings settings = settings("", Map.of("MURMURATION_MEMBERSHIP_BIND_PORT", "many"));

        assertThatThrownBy(() -> settings.checked(() -> Murmuration.createSystem(settings.read())))
                .isInstanceOf(StartException.class)
                .hasMessageContaining("murmuration.membership.bind.port = \"many\": must be a whole number")
                .extracting(failure -> ((StartException) failure).origin())
                .asString()
                .contains("MURMURATION_MEMBERSHIP_BIND_PORT");
    }

    @Test
    void aPlaceholderWithoutAValueIsNamed() {
        SpringSettings settings = settings("murmuration.membership.name: ${NODE}", Map.of());

        assertThatThrownBy(settings::read)
                .isInstanceOf(StartException.class)
                .hasMessageContaining("murmuration.membership.name = ${NODE}")
                .hasMessageContaining("NODE");
    }

    @Test
    void propertiesOfAkkaArePassedOn() {
        Config read = read("""
                akka:
                  loglevel: OFF
                  loggers: [akka.event.slf4j.Slf4jLogger]
                  logDeadLetters: 3
                  cluster:
                  actor:
                    provider: local
                    serialization-bindings:
                      "[com.shop.Order]": jackson-cbor
                      com.shop.Refund: jackson-json
                    deployment./workers.router: ${ROUTER}
                  remote.artery.canonical.port: 1
                  own.hosts: [a, b]
                """, Map.of("AKKA_REMOTE_ARTERY_CANONICAL_PORT", "7102", "ROUTER", "random-pool"));

        assertThat(read.getString("akka.actor.provider")).isEqualTo("local");
        assertThat(read.getString("akka.loglevel")).isEqualTo("off");
        assertThat(read.getStringList("akka.loggers")).containsExactly("akka.event.slf4j.Slf4jLogger");
        assertThat(read.getInt("akka.log-dead-letters")).isEqualTo(3);
        assertThat(read.getInt("akka.remote.artery.canonical.port")).isEqualTo(7102);
        assertThat(read.getObject("akka.actor.serialization-bindings").unwrapped())
                .containsEntry("com.shop.Order", "jackson-cbor")
                .containsEntry("com.shop.Refund", "jackson-json");
        assertThat(read.getString("akka.actor.deployment./workers.router")).isEqualTo("random-pool");
        assertThat(read.getStringList("akka.own.hosts")).containsExactly("a", "b");
        assertThat(read.hasPath("akka.cluster.seed-nodes")).isTrue();
    }

    @Test
    void theHostIsAPropertyLikeTheOthers() {
        Config read = read("murmuration.insecure: true", Map.of("MURMURATION_HOST", "192.0.2.1"));

        assertThat(MembershipSettings.from(read).network().bindHost()).isEqualTo("192.0.2.1");
    }

    @Test
    void aLinkTakesRelaxedNamesAndListsWithCommas() {
        Config link = read(
                        """
                        murmuration.sites.us-east:
                          fixedAddresses: true
                          prefixes: prices/, stock/
                          services: [a, b, c]
                          max-age: 1m
                        """,
                        Map.of(
                                "MURMURATION_SITES_USEAST_MAXAGE", "PT2M",
                                "MURMURATION_SITES_US_EAST_MAX_SIZE", "1MiB",
                                "MURMURATION_SITES_US_EAST_SERVICES_0", "Order Service"))
                .getConfig("murmuration.sites");

        assertThat(link.root().keySet()).containsExactly("us-east");
        SettingsReader read = new SettingsReader("link", link.getConfig("us-east"));
        read.refuseUnknown(new TreeSet<>(NamedSettings.LINK));
        assertThat(read.onOff("fixed-addresses")).isTrue();
        assertThat(read.texts("prefixes")).containsExactly("prices/", "stock/");
        assertThat(read.texts("services")).containsExactly("Order Service");
        assertThat(read.duration("max-age")).isEqualTo(Duration.ofMinutes(2));
        assertThat(read.bytes("max-size")).isEqualTo(1 << 20);
    }

    @Test
    void allSettingsOfALinkHaveRelaxedNames() throws IOException {
        String defaults = Files.readString(Path.of(System.getProperty("murmuration.root", "../.."))
                .resolve("libraries/sites/src/main/resources/reference.conf"));

        assertThat(Pattern.compile("(?m)^# +([a-z-]+) = ")
                        .matcher(defaults)
                        .results()
                        .map(row -> row.group(1)))
                .containsExactlyInAnyOrderElementsOf(NamedSettings.LINK);
    }

    @Test
    void mapsTakeTheFormsOfOtherSettings() {
        Config read = read(
                """
                murmuration:
                  management.console: off
                  membership:
                    tags:
                    profiles.lan.probe.suspectInterval: PT0.2S
                  services:
                    checks.scripts.disk: /bin/check,/var
                    failover: { "[Order Service]": "west,north", order-book: [west, north] }
                    instances.order-book:
                      port: 1
                      tags: a,b
                      metadata:
                      checks: [{ http: /health, every: PT20S }]
                """,
                Map.of(
                        "MURMURATION_SERVICES_INSTANCES_ORDER_BOOK_PORT", "8080",
                        "MURMURATION_SERVICES_FAILOVER_ORDERBOOK", "south"));
        ServicesSettings services = ServicesSettings.from(read);

        assertThat(ManagementSettings.from(read).console()).isEqualTo("off");
        assertThat(MembershipSettings.from(read).swim().probe().suspectInterval())
                .isEqualTo(Duration.ofMillis(200));
        assertThat(services.scripts()).containsEntry("disk", List.of("/bin/check", "/var"));
        assertThat(services.failover())
                .isEqualTo(Map.of("Order Service", List.of("west", "north"), "order-book", List.of("south")));
        assertThat(services.instances()).singleElement().satisfies(instance -> {
            assertThat(instance.port()).isEqualTo(8080);
            assertThat(instance.tags()).containsExactly("a", "b");
        });
    }

    @Test
    void aDotBetweenThousandsIsRefusedAlsoInYaml() {
        Config read = read("murmuration.consensus: { storage: memory, raft.snapshot-entries: 100.000 }", Map.of());

        assertThatThrownBy(() -> CoordinationSettings.from(read)).hasMessageContaining("dot between thousands");
    }

    @Test
    void numbersOfYamlBelowANameAreTakenAsTheyAreWritten() {
        Config read = read("""
                murmuration:
                  membership.tags: { version: 1.10, rack: 010 }
                  services.instances.web: { port: 10.000, tags: [1.10] }
                """, Map.of());

        assertThat(read.getString("murmuration.membership.tags.version")).isEqualTo("1.10");
        assertThat(read.getString("murmuration.membership.tags.rack")).isEqualTo("010");
        assertThat(read.getStringList("murmuration.services.instances.web.tags"))
                .containsExactly("1.10");
        assertThatThrownBy(() -> ServicesSettings.from(read)).hasMessageContaining("dot between thousands");
    }

    @Test
    void aSourceThatNamesChecksReplacesThoseOfOthersAndOneWithAnIntervalAmendsThem() {
        List<String> files = List.of(
                "murmuration.services.instances.web: { port: 80, checks: [{ http: /ready }] }",
                "murmuration.services.instances.web.checks: [{ http: /health, down: 9 }, { http: /dev }]");
        Map<String, Object> variable = Map.of("MURMURATION_SERVICES_INSTANCES_WEB_CHECKS_0_EVERY", "7s");
        Config read = ConfigFactory.load(settings(files, variable).read());

        assertThat(ServicesSettings.from(read).instances().get(0).checks())
                .containsExactly(Check.http("/ready").every(Duration.ofSeconds(7)));
    }

    @Test
    void oneTextOfPrefixesReachesTheLinkAsOneText() {
        Config read = read("murmuration.sites.west.prefixes: p/ q/", Map.of());

        assertThat(read.getString("murmuration.sites.west.prefixes")).isEqualTo("p/ q/");
    }
}
