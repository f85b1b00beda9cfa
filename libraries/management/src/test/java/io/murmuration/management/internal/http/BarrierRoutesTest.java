package io.murmuration.management.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.JobStatus;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.rights.Area;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The routes of barriers, latches and jobs. */
@Tag("real-time")
class BarrierRoutesTest {

    @RegisterExtension
    static final MemoryNode NODE = new MemoryNode();

    private static RawRequest open(String method, String path) throws IOException {
        return NODE.open(method, path, "");
    }

    private static String ask(int status, String method, String path) throws IOException {
        return NODE.ask(status, method, path, "").toString();
    }

    @Test
    void aWaitAtABarrierEndsWhenAllHaveArrived() throws IOException {
        String wait = "/barriers/wait?name=start&parties=2&timeout_ms=60000";
        try (RawRequest first = open("POST", wait)) {
            assertThat(first.lineStarting(":")).as("the client is checked").isEqualTo(": heartbeat");
            try (RawRequest last = open("POST", wait)) {
                for (RawRequest stream : List.of(first, last)) {
                    assertThat(stream.lineStarting("event:")).isEqualTo("event: complete");
                    assertThat(stream.lineStarting("data:")).isEqualTo("data: {\"name\":\"start\",\"parties\":2}");
                    assertThat(stream.body().strip()).as("the last chunk").isEqualTo("0");
                }
            }
        }
    }

    @Test
    void aDoubleBarrierIsEnteredAndLeftWithTheIdOfTheParty() throws IOException {
        String enter = "/barriers/enter?name=phase&parties=2&timeout_ms=60000";
        try (RawRequest one = open("POST", enter);
                RawRequest other = open("POST", enter)) {
            for (RawRequest stream : List.of(one, other)) {
                assertThat(stream.lineStarting("event:")).isEqualTo("event: inside");
                String inside = stream.lineStarting("data:");
                assertThat(inside).startsWith("data: {\"name\":\"phase\",\"parties\":2,\"id\":\"");
                String id = inside.replaceAll(".*\"id\":\"|\"}", "");

                assertThat(ask(200, "POST", "/barriers/leave?id=" + id)).isEqualTo("{\"id\":\"" + id + "\"}");
                assertThat(ask(409, "POST", "/barriers/leave?id=" + id)).contains("\"reason\":\"not_holder\"");
            }
            for (RawRequest stream : List.of(one, other)) {
                assertThat(stream.lineStarting("event:")).isEqualTo("event: complete");
                assertThat(stream.lineStarting("data:")).isEqualTo("data: {\"name\":\"phase\",\"parties\":2}");
            }
        }
    }

    @Test
    void aWaitThatFailsSaysWhy() throws IOException {
        try (RawRequest stream = open("GET", "/latches/wait?name=closed&timeout_ms=1")) {
            assertThat(stream.lineStarting("event:")).isEqualTo("event: failed");
            assertThat(stream.lineStarting("data:"))
                    .startsWith("data: {\"error\":\"")
                    .endsWith("\"outcome\":\"not_done\",\"reason\":\"deadline\"}");
        }
    }

    @Test
    void aPartyWhoseClientIsGoneGivesUp() throws IOException {
        try (RawRequest stream = open("POST", "/barriers/wait?name=left&parties=3")) {
            stream.lineStarting(":");
            Awaitility.await("the party arrives").atMost(60, TimeUnit.SECONDS).until(() -> keys("left") > 0);
        }

        Awaitility.await("it gives up").atMost(60, TimeUnit.SECONDS).until(() -> keys("left") == 0);
    }

    private static long keys(String barrier) {
        return Area.BARRIER.ranges(barrier).stream()
                .mapToLong(range -> MemoryNode.get(
                                NODE.coordination().kv().find(Op.Range.of(range), ReadMode.LINEARIZABLE))
                        .count())
                .sum();
    }

    @Test
    void aLatchIsCountedDownReadAndReset() throws IOException {
        assertThat(ask(200, "GET", "/latches?name=ready&count=3")).isEqualTo("{\"name\":\"ready\",\"left\":3}");
        assertThat(ask(200, "POST", "/latches?name=ready&count=3")).isEqualTo("{\"name\":\"ready\",\"left\":2}");
        assertThat(ask(200, "POST", "/latches?name=ready&count=3&by=2")).isEqualTo("{\"name\":\"ready\",\"left\":0}");
        assertThat(ask(200, "DELETE", "/latches?name=ready")).isEqualTo("{\"name\":\"ready\"}");
        assertThat(ask(200, "GET", "/latches?name=ready&count=3")).isEqualTo("{\"name\":\"ready\",\"left\":3}");
    }

    @Test
    void aNumberThatIsTooLargeIsRepeatedAsItWasTyped() throws IOException {
        for (String count : new String[] {"10000000000", "10000000000000000000000"}) {
            assertThat(ask(400, "POST", "/latches?name=ready&count=" + count)).contains("count is too large: " + count);
        }
    }

    @Test
    void jobsAreListedWithTheirTicks() {
        Instant three = Instant.parse("2026-01-02T03:00:00Z");
        Instant four = Instant.parse("2026-01-02T04:00:00Z");
        JobStatus report =
                new JobStatus("report", Optional.of(three), Optional.empty(), false, Optional.of(four), "beta");
        JobStatus sweep = new JobStatus(
                "sweep",
                Optional.empty(),
                Optional.of(four),
                true,
                Optional.empty(),
                "alpha",
                Optional.of(three),
                3,
                "disk full");

        assertThat(JobRoutes.json(report))
                .hasToString("{\"name\":\"report\",\"finished\":\"2026-01-02T03:00:00Z\","
                        + "\"next\":\"2026-01-02T04:00:00Z\",\"node\":\"beta\"}");
        assertThat(JobRoutes.json(sweep))
                .hasToString("{\"name\":\"sweep\",\"running\":\"2026-01-02T04:00:00Z\",\"cut_off\":true,"
                        + "\"node\":\"alpha\",\"succeeded\":\"2026-01-02T03:00:00Z\","
                        + "\"failures\":3,\"error\":\"disk full\"}");
    }

    @Test
    void aJobIsReset() throws IOException {
        try (var job = NODE.coordination().every("often", Duration.ofMillis(100), run -> {})) {
            Awaitility.await("the first run")
                    .atMost(60, TimeUnit.SECONDS)
                    .until(() -> ask(200, "GET", "/jobs").contains("\"name\":\"often\",\"finished\":"));
            assertThat(job).isNotNull();
        }

        assertThat(ask(200, "DELETE", "/jobs?name=often")).isEqualTo("{\"name\":\"often\",\"reset\":true}");
        assertThat(ask(200, "DELETE", "/jobs?name=none")).isEqualTo("{\"name\":\"none\",\"reset\":false}");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ' ',
            value = {
                "POST /barriers/wait?name=start",
                "POST /barriers/wait?parties=3",
                "POST /barriers/wait?name=start&parties=0",
                "POST /barriers/wait?name=a%23b&parties=3",
                "POST /barriers/enter?name=phase",
                "POST /barriers/leave?name=phase",
                "GET /latches/wait?name=",
                "GET /latches/wait?name=ready&parties=3",
                "GET /latches?name=ready",
                "POST /latches?count=3",
                "GET /jobs?name=report",
                "DELETE /jobs"
            })
    void missingAndUnknownParametersAreRefused(String method, String path) throws IOException {
        assertThat(ask(400, method, path)).contains("\"reason\":\"malformed\"");
    }
}
