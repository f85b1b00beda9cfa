package io.murmuration.lab.planted;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** The simulator of Raft groups finds every planted bug within its first 500 seeds. */
@Tag("lab")
class PlantedBugTest {

    /** So many seeds are enough for every bug. */
    private static final long SEEDS = 500;

    private static final long SEEDS_WITHOUT_A_BUG = 20;
    private static final Bug NONE = Bug.of("0", "no bug");

    private final Sources sources = Sources.ofThisProject();
    private final KnownSeeds known = KnownSeeds.of(sources);

    @TestFactory
    @Tag("planted-bugs")
    Stream<DynamicTest> theSimulatorFinds() {
        return PlantedBugs.all().stream().map(this::isFound);
    }

    private DynamicTest isFound(Bug bug) {
        return DynamicTest.dynamicTest(bug.toString(), () -> {
            PlantedSimulator simulator = PlantedSimulator.with(sources, bug);

            String failure = known.failure(simulator, bug, SEEDS);

            assertThat(failure).as("what a seed up to %d shows", SEEDS).isNotEmpty();
            assertThat(failure).matches(bug::isShownBy, "is one of " + bug.finders());
        });
    }

    @Test
    void aCopyWithoutABugHoldsInAllSeeds() {
        PlantedSimulator simulator = PlantedSimulator.with(sources, NONE);

        assertThat(simulator.firstFailure(SEEDS_WITHOUT_A_BUG)).isEqualTo(SEEDS_WITHOUT_A_BUG + 1);
    }

    @Test
    @Tag("long")
    void aCopyWithoutABugHoldsInFiveHundredSeeds() {
        PlantedSimulator simulator = PlantedSimulator.with(sources, NONE);

        assertThat(simulator.firstFailure(SEEDS)).isEqualTo(SEEDS + 1);
    }

    @Test
    void everyBugHasANameOfItsOwn() {
        List<String> names = PlantedBugs.all().stream().map(Bug::name).toList();

        assertThat(names).doesNotHaveDuplicates().hasSizeGreaterThan(60);
    }

    /** The simulators look for the bugs in turns, but a change of the code shows here at once. */
    @Test
    void everyBugOfEverySimulatorFitsTheSource() {
        Stream<Bug> others = Stream.of(PlantedBugs.all(), ModelBugs.all(), DeploymentBugs.ALL, SpaceBugs.ALL)
                .flatMap(List::stream);

        assertThat(Stream.concat(others, StackPlantedBugTest.bugs()))
                .allSatisfy(bug -> assertThat(sources.with(bug)).isNotEmpty());
    }

    @Test
    void aBugThatDoesNotFitTheSourceAnyMoreIsToldAsSuch() {
        Bug gone = Bug.of("1", "gone").at("Lease", "what is not there", "");
        Bug twice = Bug.of("1", "twice").at("Lease", "private", "public");
        Bug renamed = Bug.of("1", "renamed").at("NoSuchFile", "private", "public");

        assertThatThrownBy(() -> sources.with(gone)).hasMessageContaining("stands 0 times, not once");
        assertThatThrownBy(() -> sources.with(twice)).hasMessageContaining("times, not once");
        assertThatThrownBy(() -> sources.with(renamed)).hasMessageContaining("there is no NoSuchFile.java");
    }
}
