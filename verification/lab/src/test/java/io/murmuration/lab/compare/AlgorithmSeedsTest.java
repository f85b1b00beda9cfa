package io.murmuration.lab.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.lab.simulation.SeedPool;
import io.murmuration.lab.simulation.SeedReport;
import io.murmuration.lab.simulation.Tally;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * More seeds with {@code murmuration simulate algorithms}. Each round of continuous integration has
 * its own.
 */
@Tag("lab")
class AlgorithmSeedsTest {

    private static final int SEEDS = Integer.getInteger("murmuration.seeds", 200);
    private static final int FIRST = 1 + SEEDS * Integer.getInteger("murmuration.turn", 0);

    @ParameterizedTest
    @EnumSource
    @Tag("simulations")
    void agreementValidityIntegrityAndTerminationHoldWithTheAllowedFaults(Algorithm algorithm) {
        SeedReport report =
                new AlgorithmSeeds(List.of(algorithm.title())).run(FIRST, FIRST + SEEDS - 1, SeedPool.Limits.none());

        assertThat(report.failures()).isEmpty();
        assertThat(report.missing()).isEmpty();
        assertThat(report.seeds()).isEqualTo(SEEDS);
        assertThat(report.figures().values()).hasSize(2).allMatch(count -> count >= SEEDS / 2);
    }

    @ParameterizedTest
    @EnumSource
    void aSeedGivesTheSameRunAgainAndAnotherSeedAnother(Algorithm algorithm) {
        AlgorithmSeeds seeds = new AlgorithmSeeds(List.of(algorithm.title()));

        assertThat(seeds.run(7).traceHash())
                .isEqualTo(seeds.run(7).traceHash())
                .isNotEqualTo(seeds.run(8).traceHash());
    }

    @Test
    void faultsAndMessagesThatNeverHappenedAreNamed() {
        assertThat(new AlgorithmSeeds(List.of("pbft")).missing(new Tally()))
                .contains("LIE in pbft")
                .anyMatch(line -> line.endsWith("NewView in pbft"));
    }
}
