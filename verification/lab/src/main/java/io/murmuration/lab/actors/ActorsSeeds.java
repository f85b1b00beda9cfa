package io.murmuration.lab.actors;

import io.murmuration.lab.simulation.Plan;
import io.murmuration.lab.simulation.SeedSimulator;
import io.murmuration.lab.simulation.Tally;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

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
        Map<String, Long> figures = new TreeMap<>();
        for (Count each : Count.values()) {
            figures.put(each.name().toLowerCase(Locale.ROOT), tally.get(each));
        }
        for (Trouble each : Trouble.values()) {
            figures.put("fault_" + each.name().toLowerCase(Locale.ROOT), tally.get(each));
        }
        return figures;
    }

    @Override
    protected List<String> missing(Tally tally) {
        return figures(tally).entrySet().stream()
                .filter(figure -> figure.getValue() == 0)
                .map(Map.Entry::getKey)
                .toList();
    }
}
