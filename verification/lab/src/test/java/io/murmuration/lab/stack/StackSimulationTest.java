package io.murmuration.lab.stack;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.lab.simulation.Fault;
import io.murmuration.lab.simulation.SeedPool;
import io.murmuration.lab.simulation.SeedReport;
import io.murmuration.lab.simulation.SeedRun;
import io.murmuration.lab.simulation.SeedSimulator;
import io.murmuration.lab.simulation.Timeline;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The whole stack while all goes wrong that may. More seeds with {@code -Dmurmuration.seeds=5000},
 * or with {@code murmuration simulate stack}. Each round of continuous integration has its own.
 */
@Tag("lab")
@Tag("simulations")
class StackSimulationTest {

    private static final SeedSimulator SIMULATOR = new StackSeeds();
    private static final int SEEDS = Integer.getInteger("murmuration.seeds", 40);
    private static final int FIRST = 1 + SEEDS * Integer.getInteger("murmuration.turn", 0);

    @Test
    void everyPromiseIsKeptAndFaultsOnceOverLeaveProgress() {
        SeedReport report = SIMULATOR.run(FIRST, FIRST + SEEDS - 1, SeedPool.Limits.none());

        assertThat(report.failures())
                .as(() -> String.join(
                        "\n", SIMULATOR.explain(report.failures().get(0).seed())))
                .isEmpty();
        assertThat(report.seeds()).isEqualTo(SEEDS);
        assertThat(report.counted()).as("seeds hard enough to count").isGreaterThanOrEqualTo(SEEDS * 99L / 100);
        assertThat(report.missing()).isEmpty();
    }

    @Test
    void aGrantThatArrivesAfterAFirewallHasEndedItsSessionIsOnlyAToken() {
        for (long seed : List.of(2_204L, 2_600L, 3_160L, 3_764L, 3_936L)) {
            assertThat(SIMULATOR.run(seed).message()).as("seed %d", seed).isEmpty();
        }
    }

    @Test
    void theSameSeedGivesTheSameTraceWrittenDownOrNot() {
        for (long seed : List.of(1L, 14L, 1_000_003L)) {
            SeedRun written = StackPlan.draw(seed).run(new Timeline(120, 60));

            assertThat(written.traceHash()).isEqualTo(SIMULATOR.run(seed).traceHash());
            assertThat(written.timeline()).isNotEmpty();
        }
        assertThat(SIMULATOR.run(1).traceHash()).isNotEqualTo(SIMULATOR.run(2).traceHash());
    }

    @Test
    void theSumsDoNotDependOnTheNumberOfThreads() {
        SeedReport alone = SIMULATOR.run(1, 6, new SeedPool.Limits(1, Long.MAX_VALUE / 2, done -> {}));
        SeedReport three = SIMULATOR.run(1, 6, new SeedPool.Limits(3, Long.MAX_VALUE / 2, done -> {}));

        assertThat(three.figures()).isEqualTo(alone.figures());
        assertThat(three.traceHash()).isEqualTo(alone.traceHash());
    }

    @Test
    void aFaultLeftOutLeavesTheOthersAsTheyWere() {
        StackPlan plan = StackPlan.draw(7);
        List<Fault<StackFault>> fewer = new ArrayList<>(plan.faults());
        fewer.remove(0);

        assertThat(plan.withFaults(fewer).faults()).isEqualTo(fewer);
        assertThat(plan.withFaults(fewer).run(Timeline.NONE).violated()).isNull();
    }
}
