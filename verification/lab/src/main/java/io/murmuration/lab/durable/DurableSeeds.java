package io.murmuration.lab.durable;

import io.murmuration.lab.simulation.Plan;
import io.murmuration.lab.simulation.SeedSimulator;
import io.murmuration.lab.simulation.Tally;
import java.util.Map;

/** Simulates accounts that send each other money. */
public final class DurableSeeds extends SeedSimulator {

    public DurableSeeds() {
        super("durable", 60);
    }

    @Override
    protected Plan<?> draw(long seed) {
        return DurablePlan.draw(seed);
    }

    @Override
    protected boolean counts(Tally tally) {
        return tally.get(Count.MOVES) > 0;
    }

    @Override
    protected Map<String, Long> figures(Tally tally) {
        return named(tally, Count.values(), Trouble.values());
    }
}
