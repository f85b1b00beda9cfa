package io.murmuration.lab.durable;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.lab.simulation.SeedPool;
import io.murmuration.lab.simulation.SeedReport;
import io.murmuration.lab.simulation.SeedRun;
import io.murmuration.lab.simulation.SeedSimulator;
import io.murmuration.lab.simulation.Timeline;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Durable entities under faults. More seeds with {@code murmuration simulate durable}. */
@Tag("lab")
class DurableSimulationTest {

    private static final SeedSimulator SIMULATOR = new DurableSeeds();
    private static final int MANY = 20 * Integer.getInteger("murmuration.seeds", 200);

    private static void assertHolds(long first, int seeds) {
        SeedReport report = SIMULATOR.run(first, first + seeds - 1, SeedPool.Limits.none());

        assertThat(report.failures())
                .as(() -> String.join(
                        "\n", SIMULATOR.explain(report.failures().get(0).seed())))
                .isEmpty();
        assertThat(report.counted()).as("seeds in which a slot moves").isGreaterThanOrEqualTo(seeds * 70L / 100);
        assertThat(report.missing()).isEmpty();
    }

    @Test
    void eachTransferHappensOnceEachReminderFiresAndNoAnswerIsStale() {
        assertHolds(1, 200);
    }

    @Test
    @Tag("simulations")
    void thatHoldsForManySeeds() {
        assertHolds(1 + (long) MANY * Integer.getInteger("murmuration.turn", 0), MANY);
    }

    @Test
    void theSameSeedGivesTheSameTraceWrittenDownOrNot() {
        SeedRun written = DurablePlan.draw(3).run(new Timeline(120, 60));

        assertThat(written.timeline()).isNotEmpty();
        assertThat(written.traceHash())
                .isEqualTo(SIMULATOR.run(3).traceHash())
                .isNotEqualTo(SIMULATOR.run(4).traceHash());
    }
}
