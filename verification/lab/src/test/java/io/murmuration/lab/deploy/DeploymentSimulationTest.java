package io.murmuration.lab.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.lab.simulation.SeedPool;
import io.murmuration.lab.simulation.SeedReport;
import io.murmuration.lab.simulation.SeedRun;
import io.murmuration.lab.simulation.SeedSimulator;
import io.murmuration.lab.simulation.Timeline;
import java.util.LongSummaryStatistics;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Deployments with crashes and partitions. More seeds with {@code -Dmurmuration.seeds=5000}, or
 * with {@code murmuration simulate deployments}. Each round of continuous integration has its own.
 */
@Tag("lab")
@Tag("simulations")
class DeploymentSimulationTest {

    private static final SeedSimulator SIMULATOR = new DeploySeeds();
    private static final int SEEDS = Integer.getInteger("murmuration.seeds", 200);
    private static final int FIRST = 1 + SEEDS * Integer.getInteger("murmuration.turn", 0);

    @Test
    void writesAreKeptTokensRiseAndThereIsOneClusterAtATime() {
        SeedReport report = SIMULATOR.run(FIRST, FIRST + SEEDS - 1, SeedPool.Limits.none());

        assertThat(report.failures())
                .as(() -> String.join(
                        "\n", SIMULATOR.explain(report.failures().get(0).seed())))
                .isEmpty();
        assertThat(report.counted()).as("seeds with writes").isGreaterThanOrEqualTo(SEEDS * 95L / 100);
        assertThat(report.missing()).isEmpty();
    }

    /** A lock of an unguarded cluster outlasts two claims, and late calls outlast the mount. */
    @Test
    void rareRunsKeepTheGuaranteesToo() {
        for (long seed : new long[] {378, 3_161, 5_409}) {
            assertThat(SIMULATOR.run(seed, seed, SeedPool.Limits.none()).failures())
                    .isEmpty();
        }
    }

    @Test
    void votersHandOverAlsoWithAPausedAutopilotAndAfterTheirPatience() {
        // A learner is promoted as the last voter ends, and an instance stops within its claim.
        LongStream rare = LongStream.of(576, 723, 874);
        for (long seed :
                LongStream.concat(rare, LongStream.range(FIRST, FIRST + SEEDS)).toArray()) {
            SeedRun run = DeployPlan.unassisted(seed).run(Timeline.NONE);

            assertThat(run.violated()).as("seed %d: %s", seed, run.message()).isNull();
        }
    }

    @Test
    void votersHandOverAlsoIfGossipDoesNotTellWhoLeaves() {
        for (long seed = FIRST; seed < FIRST + SEEDS / 2; seed++) {
            SeedRun run = DeployPlan.deaf(seed).run(Timeline.NONE);

            assertThat(run.violated()).as("seed %d: %s", seed, run.message()).isNull();
        }
    }

    @Test
    void votersHandOverWithinAShortTimeoutAlsoIfGossipDoesNotTellWhoLeaves() {
        for (long seed = FIRST; seed < FIRST + SEEDS / 4; seed++) {
            SeedRun run = DeployPlan.shortOfTime(seed).run(Timeline.NONE);

            assertThat(run.violated()).as("seed %d: %s", seed, run.message()).isNull();
        }
    }

    @Test
    void anInstanceWithoutAReplicaKeepsTheStoreAlsoIfNoGossipReachesIt() {
        for (long seed = FIRST; seed < FIRST + SEEDS / 4; seed++) {
            SeedRun run = DeployPlan.isolated(seed).run(Timeline.NONE);

            assertThat(run.violated()).as("seed %d: %s", seed, run.message()).isNull();
        }
    }

    @Test
    void votersHandOverInTimeToAnInstanceThatGossipTakesForDead() {
        for (long seed = FIRST; seed < FIRST + SEEDS / 4; seed++) {
            SeedRun run = DeployPlan.lastUnheard(seed).run(Timeline.NONE);

            assertThat(run.violated()).as("seed %d: %s", seed, run.message()).isNull();
        }
    }

    @Test
    void instancesThatHaveJoinedALostClusterContinueFromItsBackup() {
        for (long seed = FIRST; seed < FIRST + SEEDS / 4; seed++) {
            SeedRun run = DeployPlan.joinedTooLate(seed).run(Timeline.NONE);

            assertThat(run.violated()).as("seed %d: %s", seed, run.message()).isNull();
        }
    }

    @Test
    void theNextClusterHasTheLogsOfReplicasThatHaveStoppedInAnOutage() {
        for (long seed = FIRST; seed < FIRST + SEEDS / 4; seed++) {
            SeedRun run = DeployPlan.stoppedInOutage(seed).run(Timeline.NONE);

            assertThat(run.violated()).as("seed %d: %s", seed, run.message()).isNull();
        }
    }

    @Test
    void whatARestoreHasReplacedStaysAwayAlsoIfItsClusterIsLostAtOnce() {
        for (long seed = FIRST; seed < FIRST + SEEDS / 2; seed++) {
            SeedRun run = DeployPlan.restored(seed).run(Timeline.NONE);

            assertThat(run.violated()).as("seed %d: %s", seed, run.message()).isNull();
        }
    }

    @Test
    void aStoreThatPausesForItsArbiterMovesToNewInstances() {
        for (long seed = FIRST; seed < FIRST + SEEDS / 4; seed++) {
            SeedRun run = DeployPlan.replacedInPause(seed).run(Timeline.NONE);

            assertThat(run.violated()).as("seed %d: %s", seed, run.message()).isNull();
        }
    }

    @Test
    void aBackupThatTheRecordDoesNotNameOutlastsAClaimFromAReplica() {
        assertHolds(4219, 10512, 19014, 22471, 26026);
    }

    @Test
    void aClusterThatLosesOneHalfOfAJointConfigurationIsRecovered() {
        assertHolds(20544, 42972);
    }

    @Test
    void aVoterThatIsToldToStopWhileItAsksTheArbiterHandsOver() {
        assertHolds(9547, 11364, 26044, 28956, 29243, 29249, 36271, 40264, 45103);
    }

    @Test
    void votersThatHaveNotHeardOfTheEndOfAChangeAreNoMajority() {
        assertHolds(9582, 35750);
    }

    @Test
    void staleReadsAndUnconfirmedSwapsGiveNoPermitNoTakeOverAndNoOpening() {
        assertHolds(7, 40, 640);
    }

    private static void assertHolds(long... seeds) {
        for (long seed : seeds) {
            SeedRun run = SIMULATOR.run(seed);

            assertThat(run.violated()).as("seed %d: %s", seed, run.message()).isNull();
        }
    }

    @Test
    void theLeaderOf500InstancesSendsNoMoreThanThatOfFive() {
        int writes = 100;
        Deployment small = new Deployment(DeployPlan.quiet(5), Timeline.NONE);
        Deployment large = new Deployment(DeployPlan.quiet(5), Timeline.NONE);

        LongSummaryStatistics ofFive = small.messagesOfLeader(5, writes);
        LongSummaryStatistics of500 = large.messagesOfLeader(500, writes);

        assertThat(large.nodes()).hasSize(500);
        assertThat(large.tally().get(Count.WRITES)).isGreaterThan(writes);
        // The entry and its commit for four replicas, and the answer.
        assertThat(of500.getMin()).isEqualTo(ofFive.getMin()).isEqualTo(9);
        // Heartbeats and probes come on top, and fall between the writes by chance.
        assertThat(of500.getSum()).isLessThan(ofFive.getSum() * 11 / 10);
    }

    @Test
    void theSameSeedGivesTheSameTraceWrittenDownOrNot() {
        SeedRun written = DeployPlan.draw(3).run(new Timeline(120, 60));

        assertThat(written.timeline()).isNotEmpty();
        assertThat(written.traceHash())
                .isEqualTo(SIMULATOR.run(3).traceHash())
                .isNotEqualTo(SIMULATOR.run(4).traceHash());
    }
}
