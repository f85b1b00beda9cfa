package io.murmuration.lab.stack;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.lab.simulation.SeedRun;
import io.murmuration.lab.simulation.Timeline;
import io.murmuration.lab.stack.StackPlan.Feature;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A client is killed before and after each step of each recipe. Nobody is left waiting for it. */
@Tag("lab")
@Tag("simulations")
class KilledClientTest {

    private static final int STEPS = 120;

    /** Five commits in a row have all steps; otherwise some are tried. */
    private static final int TURN = Integer.getInteger("murmuration.turn", -1);

    private static final int STRIDE = TURN >= 0 ? 5 : Integer.getInteger("murmuration.seeds", 0) >= 1_000 ? 1 : 19;

    static Stream<Set<Feature>> recipes() {
        return Stream.of(
                EnumSet.of(Feature.LOCKS),
                EnumSet.of(Feature.WORKERS),
                EnumSet.of(Feature.QUEUES),
                EnumSet.of(Feature.BARRIERS),
                EnumSet.of(Feature.LATCHES),
                EnumSet.of(Feature.WORKERS, Feature.JOBS),
                EnumSet.of(Feature.CONFIG),
                EnumSet.of(Feature.SERVICES),
                EnumSet.of(Feature.NUMBERS));
    }

    @ParameterizedTest
    @MethodSource("recipes")
    void othersGoOnWhateverItWasDoing(Set<Feature> used) {
        for (int step = Math.max(1, TURN + 1); step <= STEPS; step += STRIDE) {
            SeedRun run = StackPlan.killing(used, step).run(Timeline.NONE);

            assertThat(run.message()).as("killed at step %d", step).isEmpty();
            assertThat(run.tally().get(Count.CLIENT_STEP_KILLS))
                    .as("step %d was reached", step)
                    .isOne();
        }
    }
}
