package io.murmuration.consul.internal.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consul.internal.call.Fields;
import io.murmuration.consul.internal.call.Json;
import io.murmuration.consul.internal.call.Refusal;
import io.murmuration.consul.internal.check.CheckDefinition;
import io.murmuration.services.api.Health;
import io.murmuration.services.api.ServiceDefinition;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The parsing of registrations, and their stored form. */
class DescriptionTest {

    private static final String FULL = """
            {"name": "web", "id": "grün/1", "address": "[::1]", "port": 80, "tags": ["a", null], "meta": {"k": "v"},
             "weights": {"passing": 3}, "TaggedAddresses": {"lan": {"address": "a", "port": 1}},
             "enable_tag_override": true,
             "check": {"ttl": "1m30s", "status": "warning", "DeregisterCriticalServiceAfter": "1h", "Args": null},
             "checks": [{"tcp": ":80", "interval": 5000000000, "FailuresBeforeCritical": 2}, null,
                        {"http": "https://a:b@my_host/ü?q", "interval": "10ms", "header": {"A": ["b"]},
                         "body": "c", "TLSSkipVerify": true}]}
            """;

    private static Kept kept(String json) {
        Description description = Description.parse(new Fields(Json.read(json.getBytes(StandardCharsets.UTF_8))));
        return new Kept(description, List.of()).with(description.checks(), InetAddress.getLoopbackAddress());
    }

    @Test
    void checksGetConsulsIdsAndDefaults() {
        List<CheckDefinition> checks = kept(FULL).description().checks();

        assertThat(checks)
                .extracting(CheckDefinition::id)
                .containsExactly("service:grün/1:1", "service:grün/1:2", "service:grün/1:3");
        assertThat(checks).extracting(check -> check.interval().toSeconds()).containsExactly(90L, 5L, 1L);
        assertThat(checks.subList(1, 3))
                .extracting(check -> check.probe().host() + ":" + check.probe().port())
                .containsExactly("localhost:80", "my_host:443");
    }

    @Test
    void idsThatDifferStayApartInTheCatalogue() {
        assertThat(Stream.of("a b", "a%20b", "ü".repeat(400) + 1, "ü".repeat(400) + 2)
                        .map(id -> kept("{\"Name\":\"a\",\"ID\":\"" + id + "\"}")
                                .description()
                                .definition()
                                .id()))
                .doesNotHaveDuplicates();
    }

    @Test
    void aRecordOfTheFirstFormatIsRead() {
        String stored = """
                {"Service":{"ID":"a","Name":"web","Address":"","Port":80,"Tags":["t"],"Meta":{}},
                 "Checks":[{"ID":"c","Name":"n","Client":"::1","Health":0,
                            "Check":{"Notes":"","Status":"passing","TTL":1000000000}}]}
                """;

        Kept kept = Kept.decode(Bytes.of(stored));

        assertThat(kept.description().definition())
                .isEqualTo(ServiceDefinition.of("web", 80).as("a").tagged("t"));
        assertThat(kept.checks())
                .singleElement()
                .matches(check -> check.health() == Health.PASSING
                        && check.client().isLoopbackAddress()
                        && check.definition().id().equals("c"));
    }

    @Test
    void aDamagedRegistrationIsRefusedOrComesBackFromTheStoreAsItWas() {
        List<String> pieces = List.of(
                "", "0", "-", "\"", "null", "[]", "{}", "%", ":", "/", "9999999999", "\\ud800", "\\n", "x".repeat(500));
        int taken = 0;
        for (int seed = 0; seed < 3_000; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            int at = random.nextInt(FULL.length() - 4);
            String json = FULL.substring(0, at)
                    + pieces.get(random.nextInt(pieces.size()))
                    + FULL.substring(at + random.nextInt(4));
            Kept kept;
            try {
                kept = kept(json);
            } catch (Refusal refusal) {
                assertThat(refusal.status()).as("seed %d", seed).isIn(400, 501);
                continue;
            }
            taken++;
            Kept read = Kept.decode(kept.encode());
            assertThat(read.checks()).as("seed %d", seed).isEqualTo(kept.checks());
            assertThat(read.description().json())
                    .as("seed %d", seed)
                    .isEqualTo(kept.description().json());
        }
        assertThat(taken).isGreaterThan(100);
    }
}
