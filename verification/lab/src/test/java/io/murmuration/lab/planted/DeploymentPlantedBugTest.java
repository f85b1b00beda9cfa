package io.murmuration.lab.planted;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Every bug planted in foundings, handovers and claims is found by the simulator of deployments.
 */
@Tag("lab")
@Execution(ExecutionMode.CONCURRENT) // each bug has its own copy of the classes
@Tag("planted-bugs")
class DeploymentPlantedBugTest {

    private static final long SEEDS = 8_000;

    private final Sources sources = Sources.ofThisProject();
    private final KnownSeeds known = KnownSeeds.of(sources);

    @TestFactory
    Stream<DynamicTest> theSimulatorFinds() {
        return DeploymentBugs.ALL.stream().map(this::isFound);
    }

    private DynamicTest isFound(Bug bug) {
        return DynamicTest.dynamicTest(bug.toString(), () -> {
            String failure = known.failure(PlantedSimulator.ofDeploymentsWith(sources, bug), bug, SEEDS);

            assertThat(failure).as("what a seed up to %d shows", SEEDS).isNotEmpty();
            assertThat(bug.finders()).as(failure).contains(failure.split(" ", 2)[0]);
        });
    }
}
