package io.murmuration.lab.planted;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Every bug planted above the Raft core is found by the whole-stack simulator. */
@Tag("lab")
@Execution(ExecutionMode.CONCURRENT) // each bug has its own copy of the classes
@Tag("planted-bugs")
class StackPlantedBugTest {

    private static final long SEEDS = 2_000;
    private static final long SEEDS_WITHOUT_A_BUG = 8;

    private final Sources sources = Sources.ofThisProject();
    private final KnownSeeds known = KnownSeeds.of(sources);

    @TestFactory
    Stream<DynamicTest> theSimulatorFinds() {
        return bugs().map(this::isFound);
    }

    static Stream<Bug> bugs() {
        return Stream.of(StackBugs.ALL, LockBugs.ALL, WorkerBugs.ALL, RecipeBugs.ALL)
                .flatMap(List::stream);
    }

    private DynamicTest isFound(Bug bug) {
        return DynamicTest.dynamicTest(bug.toString(), () -> {
            PlantedSimulator simulator = PlantedSimulator.ofStackWith(sources, bug);

            String failure = known.failure(simulator, bug, SEEDS);

            assertThat(failure).as("what a seed up to %d shows", SEEDS).isNotEmpty();
            assertThat(bug.finders()).as(failure).contains(failure.split(" ", 2)[0]);
        });
    }

    @Test
    void aCopyWithoutABugHolds() {
        PlantedSimulator simulator = PlantedSimulator.ofStackWith(sources, Bug.of("0", "no bug"));

        assertThat(simulator.firstFailure(SEEDS_WITHOUT_A_BUG)).isEqualTo(SEEDS_WITHOUT_A_BUG + 1);
    }
}
