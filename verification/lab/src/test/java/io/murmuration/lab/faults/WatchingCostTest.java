package io.murmuration.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * What ten consoles and a scrape every second cost the node that they ask. The property {@code
 * murmuration.watching.seconds} sets how long it is measured, with and without them.
 */
@Tag("process")
@Tag("long")
@ExtendWith(WholeMachine.class)
class WatchingCostTest {

    private static final int NODES = 3;
    private static final int CONSOLES = 10;
    private static final double MAX_PERCENT = 5;
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Duration TIME = Duration.ofSeconds(Long.getLong("murmuration.watching.seconds", 60));

    @Test
    void watchingCostsLittle(@TempDir Path folder, TestReporter reporter) throws Exception {
        Links links = new Links();
        try (Voters voters = new Voters(NODES, folder, links, new SplittableRandom(System.nanoTime()))) {
            for (int node = 0; node < NODES; node++) {
                voters.start(node);
            }
            StoreProcess node = voters.process(0);
            Awaitility.await("the node is up")
                    .atMost(PATIENCE)
                    .until(() -> node.run().isPresent());
            ProcessHandle process =
                    ProcessHandle.of(node.run().orElseThrow().pid()).orElseThrow();
            double alone;
            double watched;
            long answered;
            try (OpenConsoles warmUp = new OpenConsoles(node.run().orElseThrow().http(), CONSOLES)) {
                percent(process);
                assertThat(warmUp.answered()).isPositive();
            }
            alone = percent(process);
            try (OpenConsoles consoles =
                    new OpenConsoles(node.run().orElseThrow().http(), CONSOLES)) {
                watched = percent(process);
                answered = consoles.answered();
            }
            reporter.publishEntry(
                    "percent of a core", String.format(Locale.ROOT, "%.1f alone, %.1f watched", alone, watched));
            assertThat(answered).isGreaterThan(TIME.toSeconds());
            assertThat(watched - alone).isLessThanOrEqualTo(MAX_PERCENT);
        }
    }

    /** Returns which part of one processor the process uses. */
    private static double percent(ProcessHandle process) {
        Duration before = process.info().totalCpuDuration().orElseThrow();
        long begun = System.nanoTime();
        assertThatThrownBy(() -> process.onExit().get(TIME.toMillis(), TimeUnit.MILLISECONDS))
                .isInstanceOf(TimeoutException.class);
        Duration used = process.info().totalCpuDuration().orElseThrow().minus(before);
        return 100.0 * used.toNanos() / (System.nanoTime() - begun);
    }
}
