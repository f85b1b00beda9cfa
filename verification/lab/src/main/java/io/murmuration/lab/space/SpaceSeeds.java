package io.murmuration.lab.space;

import io.murmuration.lab.simulation.Plan;
import io.murmuration.lab.simulation.SeedSimulator;
import io.murmuration.lab.simulation.Tally;
import java.util.Map;

/** Simulates finite disks and heaps. */
public final class SpaceSeeds extends SeedSimulator {

    public SpaceSeeds() {
        super("space", 60);
    }

    @Override
    protected Plan<?> draw(long seed) {
        return SpacePlan.draw(seed);
    }

    @Override
    protected boolean counts(Tally tally) {
        return tally.get(Count.WRITES_REFUSED) + tally.get(Count.LOG_WAITS) > 0;
    }

    @Override
    protected Map<String, Long> figures(Tally tally) {
        return named(tally, Count.values(), Trouble.values());
    }
}
