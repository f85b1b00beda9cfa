package io.murmuration.lab.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.lab.simulation.Fault;
import io.murmuration.lab.simulation.SeedRun;
import io.murmuration.lab.simulation.Shrinker;
import io.murmuration.lab.simulation.Timeline;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The planted bug: clocks go further apart than leases are told to bear. */
@Tag("lab")
class ShrinkerTest {

    private static final double TOO_FAR = 1.9;
    private static final int TRIES = 40;

    private static Optional<SeedRun> brokenLease() {
        return LongStream.rangeClosed(1, 300)
                .mapToObj(seed -> RaftPlan.draw(seed).withDrift(TOO_FAR).run(Timeline.NONE))
                .filter(run -> run.violated() == Invariant.LEASES_APART)
                .findFirst();
    }

    @Test
    @Tag("simulations")
    void aFailureShrinksToFewFaultsThatFailTheSameWayAndTellsWhy() {
        SeedRun failed = brokenLease().orElseThrow();

        SeedRun small = Shrinker.shrink(failed, TRIES);

        assertThat(small.violated()).isEqualTo(Invariant.LEASES_APART);
        assertThat(List.<Fault<?>>copyOf(small.plan().faults()))
                .hasSizeLessThan(failed.plan().faults().size())
                .isSubsetOf(failed.plan().faults());
        assertThat(small.plan().features().contains(RaftPlan.Feature.LEASES)).isTrue();
        assertThat(small.timeline()).last().asString().contains("VIOLATED LEASES_APART");
        assertThat(new RaftSeeds().describe(failed, small))
                .last()
                .isEqualTo("repeat: ./murmuration simulate raft --seeds "
                        + failed.plan().seed() + ".." + failed.plan().seed());
    }
}
