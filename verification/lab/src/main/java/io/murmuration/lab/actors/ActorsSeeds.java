package io.murmuration.lab.actors;

import io.murmuration.lab.simulation.Plan;
import io.murmuration.lab.simulation.SeedSimulator;
import io.murmuration.lab.simulation.Tally;
import java.util.Map;

/** Simulates workers and entities. */
public final class ActorsSeeds extends SeedSimulator {

    public ActorsSeeds() {
        super("actors", 60);
    }

    @Override
    protected Plan<?> draw(long seed) {
        return ActorsPlan.draw(seed);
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
