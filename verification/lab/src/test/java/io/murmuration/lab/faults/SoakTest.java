package io.murmuration.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.lab.upgrade.EarlierRelease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.assertj.core.api.SoftAssertions;
import org.assertj.core.data.Percentage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Five nodes for an hour: clients work, ten consoles and a Prometheus watch, nodes are killed,
 * paused, and upgraded from milestone 1. One node lives through all of it, and must not use
 * more in the last quarter than in the second. The properties {@code murmuration.soak.minutes} and
 * {@code murmuration.soak.seed} set the duration and the seed.
 */
@Tag("process")
@Tag("long")
@ExtendWith(WholeMachine.class)
class SoakTest {

    private static final Duration TIME = Duration.ofMinutes(Long.getLong("murmuration.soak.minutes", 60));
    private static final long SEED = Long.getLong("murmuration.soak.seed", 1);
    private static final int NODES = 5;
    private static final int FIRST_NODES = 3;

    /** The node that lives through all of it. */
    private static final int WATCHED = 4;

    private static final int THINK_MILLIS = 150;
    /** Generous: other programs may run on the machine. */
    private static final long TIMEOUT_MILLIS = 300_000;

    private final SplittableRandom random = new SplittableRandom(SEED);
    private final Program current = Program.ofThisProcess("new");

    @Test
    void aNodeDoesNotGrow(TestReporter reporter) throws Exception {
        Program old = EarlierRelease.MILESTONE_1.program();
        Path folder = Files.createTempDirectory("murmuration-soak");
        Links links = new Links();
        FaultTimeline timeline = new FaultTimeline(
                moment -> reporter.publishEntry(moment.who(), moment.atMillis() / 1_000 + " s: " + moment.what()));
        Voters voters = new Voters(NODES, FIRST_NODES, folder, links, new SplittableRandom(System.nanoTime()));
        WorkingCluster.Work work = new WorkingCluster.Work(folder, THINK_MILLIS, 10, List.of(current, current));
        Footprint footprint;
        long answered;
        try (WorkingCluster cluster = new WorkingCluster(work, voters, links, timeline, random.split())) {
            assertThat(cluster.begin(old)).as("the cluster works").isTrue();
            for (int node = FIRST_NODES; node < NODES; node++) {
                voters.start(node, current, voters.gossipPorts());
                assertThat(cluster.clusterStatus().awaitWhole(TIMEOUT_MILLIS))
                        .as("%s joined", voters.name(node))
                        .isTrue();
            }
            StoreProcess watched = voters.process(WATCHED);
            footprint = new Footprint(
                    watched.run().orElseThrow().pid(), watched.process().log().resolveSibling("data"));
            try (OpenConsoles consoles =
                    new OpenConsoles(watched.run().orElseThrow().http(), 10)) {
                trouble(cluster, voters, timeline, footprint);
                answered = consoles.answered();
            }
            cluster.end();
            assertThat(cluster.historyChecker().violations())
                    .as("seed %d, logs in %s", SEED, folder)
                    .isEmpty();
            reporter.publishEntry("operations", cluster.operations().toString());
        }

        Map<String, Long> before = footprint.medians(TIME.dividedBy(4), TIME.dividedBy(2));
        Map<String, Long> after = footprint.medians(TIME.multipliedBy(3).dividedBy(4), TIME);
        reporter.publishEntry("medians", "second quarter " + before + ", last quarter " + after);
        assertThat(answered).isGreaterThan(TIME.toSeconds());
        SoftAssertions.assertSoftly(softly -> before.forEach((name, amount) ->
                softly.assertThat(after.get(name)).as(name).isCloseTo(amount, Percentage.withPercentage(10))));
    }

    private void trouble(WorkingCluster cluster, Voters voters, FaultTimeline timeline, Footprint footprint)
            throws IOException, InterruptedException {
        long begin = timeline.nowMillis();
        for (long at = 0; at < TIME.toMillis(); at = timeline.nowMillis() - begin) {
            int victim = random.nextInt(WATCHED);
            String name = voters.name(victim);
            switch (random.nextInt(3)) {
                case 0 -> {
                    timeline.tell(name, "killed");
                    voters.kill(victim);
                    timeline.pass(random.nextLong(4_000));
                    voters.start(victim, current, voters.gossipPorts());
                }
                case 1 -> {
                    timeline.tell(name, "paused");
                    voters.process(victim).process().pause();
                    timeline.pass(random.nextLong(500, 8_000));
                    voters.process(victim).process().resume();
                }
                default -> {
                    timeline.tell(name, "stopped for an upgrade");
                    assertThat(voters.stop(victim, TIMEOUT_MILLIS))
                            .as("%s has ended", name)
                            .isTrue();
                    voters.start(victim, current, voters.gossipPorts());
                }
            }
            if (!cluster.clusterStatus().awaitWhole(TIMEOUT_MILLIS)) {
                cluster.historyChecker()
                        .add(name + " has not caught up: "
                                + cluster.clusterStatus().standing());
            }
            timeline.tell(
                    "watched",
                    footprint.measure(Duration.ofMillis(at)).amounts().toString());
            timeline.pass(random.nextLong(2_000, 8_000));
        }
    }
}
