package io.murmuration.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * What the leader of transient instances sends to other nodes for a write. The kernel counts the
 * bytes of its connections, and {@code ss} of iproute2 shows them.
 */
@Tag("process")
@Tag("long")
@ExtendWith(WholeMachine.class)
class LeaderTrafficTest {

    private static final int WRITES = 1_000;
    private static final String VALUE = "v".repeat(1_000);

    private static final Pattern CONNECTION = Pattern.compile("(\\S+:(\\d+) +\\S+:\\d+) .*bytes_sent:(\\d+)");

    @Test
    void theLeaderOfTwentySendsNoMoreForAWriteThanThatOfFive(
            @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder, TestReporter reporter) throws Exception {
        try (Deployment deployment = new Deployment(folder)) {
            deployment.add(5, Deployment.TRANSIENT);
            double ofFive = bytesPerWrite(deployment, reporter);
            while (deployment.instances().size() < 20) {
                deployment.add(3, Deployment.TRANSIENT);
            }
            double ofTwenty = bytesPerWrite(deployment, reporter);

            assertThat(ofFive).isGreaterThan(4.0 * VALUE.length());
            // Heartbeats vary with the time taken. One more replica would add a whole value.
            assertThat(ofTwenty).isBetween(4.0 * VALUE.length(), ofFive + VALUE.length());
        }
    }

    private static double bytesPerWrite(Deployment deployment, TestReporter reporter) throws Exception {
        deployment
                .await("three voters and two spares hold a replica")
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> assertThat(deployment.replicas()).hasSize(5));
        Instance leader = deployment.leader();
        Map<String, Long> before = bytesSent(leader);
        for (int write = 0; write < WRITES; write++) {
            leader.ask("PUT", "/kv?key=key", VALUE);
        }
        long bytes = bytesSent(leader).entrySet().stream()
                .mapToLong(each -> each.getValue() - before.getOrDefault(each.getKey(), 0L))
                .sum();
        reporter.publishEntry(
                deployment.instances().size() + " instances",
                bytes / WRITES + " bytes for a write of " + VALUE.length() + ", "
                        + deployment.replicas().size() + " replicas");
        return (double) bytes / WRITES;
    }

    /** Returns the bytes that each open connection has sent, but for those of HTTP. */
    private static Map<String, Long> bytesSent(Instance instance) throws IOException, InterruptedException {
        Process ss = new ProcessBuilder("ss", "--tcp", "--info", "--numeric", "--processes", "--oneline").start();
        String table = new String(ss.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(ss.waitFor()).isZero();
        String owner = "pid=" + instance.pid() + ",";
        Map<String, Long> sent = new HashMap<>();
        table.lines().filter(line -> line.contains(owner)).forEach(line -> {
            Matcher found = CONNECTION.matcher(line);
            if (found.find() && Integer.parseInt(found.group(2)) != instance.httpPort()) {
                sent.put(found.group(1), Long.parseLong(found.group(3)));
            }
        });
        return sent;
    }
}
