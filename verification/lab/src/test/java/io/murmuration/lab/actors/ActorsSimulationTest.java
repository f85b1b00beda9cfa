package io.murmuration.lab.actors;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.lab.simulation.SeedPool;
import io.murmuration.lab.simulation.SeedReport;
import io.murmuration.lab.simulation.SeedRun;
import io.murmuration.lab.simulation.SeedSimulator;
import io.murmuration.lab.simulation.Timeline;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Workers and entities under faults. More seeds with {@code -Dmurmuration.seeds=5000}, or with
 * {@code murmuration simulate actors}. Each round of continuous integration has its own.
 */
@Tag("lab")
class ActorsSimulationTest {

    private static final SeedSimulator SIMULATOR = new ActorsSeeds();

    /** A seed is much cheaper than those of the other simulators. */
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
    void everyMessageEndsOnceAndWithoutAFaultAsHandled() {
        assertHolds(1, 200);
    }

    @Test
    @Tag("simulations")
    void thatHoldsForManySeeds() {
        assertHolds(1 + (long) MANY * Integer.getInteger("murmuration.turn", 0), MANY);
    }

    @Test
    void theSameSeedGivesTheSameTraceWrittenDownOrNot() {
        SeedRun written = ActorsPlan.draw(3).run(new Timeline(120, 60));

        assertThat(written.timeline()).isNotEmpty();
        assertThat(written.traceHash())
                .isEqualTo(SIMULATOR.run(3).traceHash())
                .isNotEqualTo(SIMULATOR.run(4).traceHash());
    }
}
