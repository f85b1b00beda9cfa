package io.murmuration.lab.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.lab.simulation.Fault;
import io.murmuration.lab.simulation.SeedPool;
import io.murmuration.lab.simulation.SeedReport;
import io.murmuration.lab.simulation.SeedRun;
import io.murmuration.lab.simulation.SeedSimulator;
import io.murmuration.lab.simulation.Timeline;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Raft groups while all goes wrong that may. More seeds with {@code -Dmurmuration.seeds=20000}, or
 * with {@code murmuration simulate raft}.
 */
@Tag("lab")
@Tag("simulations")
class RaftSimulationTest {

    private static final SeedSimulator SIMULATOR = new RaftSeeds();
    private static final int SEEDS = Integer.getInteger("murmuration.seeds", 400);
    private static final List<Long> SOME_SEEDS = List.of(1L, 28L, 189L, 571L, 1_000_003L);

    @Test
    void everyInvariantHoldsAtEveryStepAndFaultsOnceOverLeaveProgress() {
        SeedReport report = SIMULATOR.run(1, SEEDS, SeedPool.Limits.none());

        assertThat(report.failures())
                .as(() -> String.join(
                        "\n", SIMULATOR.explain(report.failures().get(0).seed())))
                .isEmpty();
        assertThat(report.seeds()).isEqualTo(SEEDS);
        // More than 99 in 100 are, of many; of a few hundred some fewer may be.
        assertThat(report.counted()).as("seeds hard enough to count").isGreaterThanOrEqualTo(SEEDS * 98L / 100);
        assertThat(report.missing()).isEmpty();
    }

    @Test
    void theSameSeedGivesTheSameTrace() {
        for (long seed : SOME_SEEDS) {
            assertThat(SIMULATOR.run(seed).traceHash())
                    .isEqualTo(SIMULATOR.run(seed).traceHash());
        }
        assertThat(SIMULATOR.run(1).traceHash()).isNotEqualTo(SIMULATOR.run(2).traceHash());
    }

    /**
     * In this run, a replica that has not heard of term 5 gets an append of the leader of term 4.
     */
    @Test
    void anEarlierLeaderMayReplaceAnEntryThatALaterLeaderCommittedElsewhere() {
        assertThat(SIMULATOR.run(35_880).violated()).isNull();
    }

    @Test
    void theSumsDoNotDependOnTheNumberOfThreads() {
        SeedReport alone = SIMULATOR.run(1, 12, new SeedPool.Limits(1, Long.MAX_VALUE / 2, done -> {}));
        SeedReport three = SIMULATOR.run(1, 12, new SeedPool.Limits(3, Long.MAX_VALUE / 2, done -> {}));

        assertThat(three.figures()).isEqualTo(alone.figures());
        assertThat(three.traceHash()).isEqualTo(alone.traceHash());
    }

    @Test
    void recordingEventsDoesNotChangeTheRun() {
        RaftPlan plan = RaftPlan.draw(28);

        SeedRun written = plan.run(new Timeline(50, 50));

        assertThat(written.traceHash()).isEqualTo(SIMULATOR.run(28).traceHash());
        assertThat(written.timeline()).hasSizeBetween(90, 101);
    }

    @Test
    void aFaultLeftOutLeavesTheOthersAsTheyWere() {
        RaftPlan plan = RaftPlan.draw(7);
        List<Fault<RaftFault>> fewer = new ArrayList<>(plan.faults());
        fewer.remove(0);

        assertThat(plan.withFaults(fewer).faults()).isEqualTo(fewer);
        assertThat(plan.withFaults(fewer).run(Timeline.NONE).violated()).isNull();
    }

    @Test
    void leasesNeverOverlapUnlessClocksGoTooFarApart() {
        double tooFar = 1.9;
        RaftPlan plan = LongStream.rangeClosed(1, 300)
                .mapToObj(RaftPlan::draw)
                .filter(drawn -> drawn.withDrift(tooFar).run(Timeline.NONE).violated() == Invariant.LEASES_APART)
                .findFirst()
                .orElseThrow();

        assertThat(plan.run(Timeline.NONE).violated()).isNull();
    }
}
