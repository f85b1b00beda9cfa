package io.murmuration.lab.faults;

import static io.murmuration.lab.faults.CaseRun.chosen;
import static io.murmuration.lab.faults.CaseRun.skipUnless;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.lab.faults.CaseRun.Ended;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Programs that were made for Consul, each against a new cluster. The properties {@code
 * murmuration.consul-cases} and {@code murmuration.consul-clusters} choose some, with commas, or
 * {@code all}.
 */
@Tag("process")
@ExtendWith(WholeMachine.class)
@Tag("consul")
class ConsulConformanceTest {

    private static final List<String> CASES = List.of(
            "http",
            "cli",
            "prometheus",
            "traefik",
            "spring",
            "python",
            "sessions",
            "lock",
            "terraform",
            "vault",
            "patroni");

    /** These have the leader killed while they hold a lock. */
    private static final List<String> KILLING = List.of("lock", "terraform", "vault", "patroni");

    private static final String ONE = "one";
    private static final String THREE = "three";
    private static final int PACKAGE_MISSING = 2;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    static Stream<Arguments> runs() {
        List<String> clusters = chosen("murmuration.consul-clusters", ONE, List.of(ONE, THREE));
        return chosen("murmuration.consul-cases", "http", CASES).stream()
                .flatMap(name -> clusters.stream().map(cluster -> Arguments.of(name, cluster)));
    }

    @ParameterizedTest(name = "{0} on {1}")
    @MethodSource("runs")
    void aProgramForConsulRunsUnchanged(String name, String cluster, TestReporter reporter) throws Exception {
        Path script = CaseRun.script("consul-clients/run");
        skipUnless(Files.exists(Path.of("/usr/bin/python3")), "no /usr/bin/python3 for the case " + name);
        int count = cluster.equals(ONE) ? 1 : 3;
        try (ConsulNodes nodes = new ConsulNodes(count, folder)) {
            nodes.start();
            // A follower, if there is one: it learns of a write later than the leader.
            int leader = nodes.leader();
            List<String> command = new ArrayList<>(
                    List.of(script.toString(), name, nodes.endpoints().get((leader + 1) % count)));
            boolean kills = count > 1 && KILLING.contains(name);
            if (kills) {
                command.addAll(List.of("--second", nodes.endpoints().get((leader + 2) % count)));
                command.addAll(List.of("--kill", "kill -9 " + nodes.pid(leader)));
            }

            Ended ended;
            try (CaseRun run = new CaseRun(new ProcessBuilder(command), folder)) {
                ended = run.awaitEnd();
            }

            skipUnless(ended.code() != PACKAGE_MISSING || !ended.printed().contains("; install "), ended.lastLine());
            assertThat(ended.code())
                    .as("logs of the nodes in %s\n%s", folder, ended.printed())
                    .isZero();
            assertThat(nodes.alive()).as("nodes that run").isEqualTo(kills ? count - 1 : count);
            assertThat(nodes.errors()).isEmpty();
            reporter.publishEntry("last line", ended.lastLine());
        }
    }
}
