package io.murmuration.lab.deploy;

import io.murmuration.lab.simulation.Plan;
import io.murmuration.lab.simulation.SeedSimulator;
import io.murmuration.lab.simulation.Tally;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Simulates deployments. */
public final class DeploySeeds extends SeedSimulator {

    public DeploySeeds() {
        super("deployments", 60);
    }

    @Override
    protected Plan<?> draw(long seed) {
        return DeployPlan.draw(seed);
    }

    @Override
    protected boolean counts(Tally tally) {
        return tally.get(Count.WRITES) > 0;
    }

    @Override
    protected Map<String, Long> figures(Tally tally) {
        Map<String, Long> figures = new TreeMap<>();
        for (Count each : Count.values()) {
            figures.put(each.name().toLowerCase(Locale.ROOT), tally.get(each));
        }
        for (Action each : Action.values()) {
            figures.put((each.isFault() ? "fault_" : "step_") + each.name().toLowerCase(Locale.ROOT), tally.get(each));
        }
        return figures;
    }
}
