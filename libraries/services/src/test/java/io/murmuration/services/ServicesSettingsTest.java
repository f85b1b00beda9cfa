package io.murmuration.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.murmuration.services.api.Check;
import io.murmuration.services.api.ServiceDefinition;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.ClusterSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("cluster")
class ServicesSettingsTest {

    private static final String DEFINED = """
            murmuration.services {
              checks.scripts.disk = ["true"]
              instances.billing {
                port = 8080
                metadata { version = "3" }
                checks = [{ script = disk, every = 1 minute }]
              }
            }
            """;

    private static ServicesSettings settings(String own) {
        return ServicesSettings.from(ConfigFactory.parseString(own)
                .withFallback(ConfigFactory.load())
                .resolve());
    }

    @Test
    void instancesAreDefinedWithTheirChecks() {
        ServiceDefinition billing = ServiceDefinition.of("billing", 8080)
                .with("version", "3")
                .with(Check.script("disk").every(Duration.ofMinutes(1)));
        assertThat(settings(DEFINED).instances()).containsExactly(billing);
        assertThat(settings("").instances()).isEmpty();
    }

    @Test
    void anInstanceMayHaveTagsAnyNameAndNoPort() {
        assertThat(settings("murmuration.services.instances { \"Web App.v2\" { port = 0, tags = [b, \"a=1\"] } }")
                        .instances())
                .containsExactly(ServiceDefinition.of("Web App.v2", 0).tagged("b", "a=1"));
    }

    @Test
    void aCheckOverHttpsSaysWhichCertificatesItAccepts() {
        assertThat(settings("""
                        murmuration.services.instances.billing { port = 8443, checks = [
                          { https = "/health", ca = /etc/shop.crt, name = billing.shop, verify = off }
                          { https = "/" }
                        ] }
                        """).instances())
                .containsExactly(ServiceDefinition.of("billing", 8443)
                        .with(Check.http("/health").accepting(new Check.Tls("/etc/shop.crt", "billing.shop", false)))
                        .with(Check.https("/")));
        for (String tls : List.of("ca = /etc/shop.crt", "name = billing.shop", "verify = off")) {
            assertThatThrownBy(() ->
                            settings("murmuration.services.instances.billing { port = 80, checks = [{ http = \"/\", "
                                    + tls + " }] }"))
                    .as(tls)
                    .hasMessageContaining("billing.checks: ca, name and verify need https");
        }
    }

    @Test
    void aNodeRegistersTheInstancesOfItsSettings() {
        try (Cluster cluster = Cluster.start(new ClusterSettings(1, 1, DEFINED))) {
            Services services = Services.get(cluster.node(1).system());
            cluster.await(
                    "the script has passed",
                    () -> cluster.await(services.find("billing")).size() == 1);
        }
    }

    @Test
    void invalidSettingsAreRefusedByTheirKey() {
        Map<String, String> refused = Map.of(
                "session-ttl = 10 ms", "murmuration.services.session-ttl must be 1 s or more",
                "checks.parallel = 0", "murmuration.services.checks.parallel must be from 1 to 64",
                "checks.scripts.disk = \"rm -rf\"", "checks.scripts = ",
                "checks.scripts.disk = []", "checks.scripts.disk must be a program",
                "instances.billing {}", "murmuration.services.instances.billing.port",
                "instances.billing { port = 80, check = 1 }",
                        "did you mean murmuration.services.instances.billing.checks",
                "instances.billing { port = 80, checks = [{ script = rm }] }", "checks.scripts has no 'rm'",
                "instances.billing { port = 80, checks = [{ every = 1 s }] }", "each check has one of",
                "dns.bind.host = 0.0.0.0", "set dns.insecure = on",
                "dns.port = 53", "murmuration.services.dns.port is not a setting");
        refused.forEach((own, problem) -> assertThatThrownBy(() -> settings("murmuration.services { " + own + " }"))
                .as(own)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(problem));
    }
}
