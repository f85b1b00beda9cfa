package io.murmuration.lab.space;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.lab.simulation.SeedPool;
import io.murmuration.lab.simulation.SeedReport;
import io.murmuration.lab.simulation.SeedRun;
import io.murmuration.lab.simulation.SeedSimulator;
import io.murmuration.lab.simulation.Timeline;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Finite disks and heaps under faults. More seeds with {@code -Dmurmuration.seeds=5000}, or
 * with {@code murmuration simulate space}. Each round of continuous integration has its own.
 */
@Tag("lab")
class SpaceSimulationTest {

    private static final SeedSimulator SIMULATOR = new SpaceSeeds();
    private static final int SEEDS = Integer.getInteger("murmuration.seeds", 80);
    private static final int FIRST = 1 + SEEDS * Integer.getInteger("murmuration.turn", 0);

    @Test
    void theClusterWorksAgainWhenThereIsSpace() {
        SeedReport report = SIMULATOR.run(FIRST, FIRST + SEEDS - 1, SeedPool.Limits.none());

        assertThat(report.failures())
                .as(() -> String.join(
                        "\n", SIMULATOR.explain(report.failures().get(0).seed())))
                .isEmpty();
        assertThat(report.counted()).as("seeds that run out of space").isGreaterThanOrEqualTo(SEEDS * 80L / 100);
        assertThat(report.missing()).isEmpty();
    }

    @Test
    void theSameSeedGivesTheSameTraceWrittenDownOrNot() {
        SeedRun written = SpacePlan.draw(3).run(new Timeline(120, 60));

        assertThat(written.timeline()).isNotEmpty();
        assertThat(written.traceHash())
                .isEqualTo(SIMULATOR.run(3).traceHash())
                .isNotEqualTo(SIMULATOR.run(4).traceHash());
    }
}
