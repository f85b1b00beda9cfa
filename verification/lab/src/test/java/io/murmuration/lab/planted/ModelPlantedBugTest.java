package io.murmuration.lab.planted;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.lab.compare.Algorithm;
import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** {@code simulate algorithms} finds every bug that is planted in a model. */
@Tag("lab")
class ModelPlantedBugTest {

    private static final long SEEDS = 10_000;

    private final Sources sources = Sources.ofThisProject();
    private final KnownSeeds known = KnownSeeds.of(sources);

    @TestFactory
    @Tag("planted-bugs")
    Stream<DynamicTest> theSimulatorFinds() {
        return ModelBugs.all().stream().map(bug -> DynamicTest.dynamicTest(bug.toString(), () -> isFound(bug)));
    }

    private void isFound(Bug bug) {
        String failure = known.failure(PlantedSimulator.ofModelWith(sources, bug), bug, SEEDS);

        assertThat(failure).as("what a seed up to %d shows of %s", SEEDS, bug).isNotEmpty();
        assertThat(failure).matches(bug::isShownBy, "is one of " + bug.finders());
    }

    @Test
    void everyModelHasABug() {
        assertThat(ModelBugs.all().stream().map(Bug::pitfall))
                .containsAll(
                        Arrays.stream(Algorithm.values()).map(Algorithm::title).toList());
    }
}
