package io.murmuration.lab.faults;

import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * Settings of a run.
 *
 * @param nodes number of voters: 3 or 5
 * @param duration time for which faults are injected; start and checks take extra time
 * @param seed seed of the faults and of the clients' work
 * @param kinds kinds of faults, at least one
 * @param rolling whether each node in turn is killed and restarted instead
 */
public record FaultSettings(int nodes, Duration duration, long seed, Set<FaultKind> kinds, boolean rolling) {

    /** Checks the bounds. */
    public FaultSettings {
        if (nodes != 3 && nodes != 5) {
            throw new IllegalArgumentException("the number of nodes must be 3 or 5, not " + nodes);
        }
        if (duration.toSeconds() < 5 || duration.compareTo(Duration.ofHours(24)) > 0) {
            throw new IllegalArgumentException("the duration must be from 5 s to 24 h, not " + duration);
        }
        if (kinds.isEmpty()) {
            throw new IllegalArgumentException("no kind of fault is given: choose from "
                    + EnumSet.allOf(FaultKind.class).toString().toLowerCase(java.util.Locale.ROOT));
        }
        kinds = new TreeSet<>(kinds);
    }

    /** Returns settings with all kinds of faults and three nodes. */
    public static FaultSettings of(Duration duration, long seed) {
        return new FaultSettings(3, duration, seed, EnumSet.allOf(FaultKind.class), false);
    }
}
