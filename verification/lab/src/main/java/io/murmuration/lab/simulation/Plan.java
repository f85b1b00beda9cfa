package io.murmuration.lab.simulation;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One run, derived from its seed. Parts can be removed without changing the rest.
 *
 * @param <K> the kinds of its faults
 */
public interface Plan<K extends Enum<K> & Fault.Kind> {

    long seed();

    /** Returns the number of processes as text. */
    String size();

    /** Returns what the cluster is used for. */
    Set<? extends Enum<?>> features();

    /** Returns the maximum difference between the rates of clocks. */
    double driftRatio();

    /** Returns the faults, ordered by their start. */
    List<Fault<K>> faults();

    /** Returns the same run without this feature. */
    Plan<K> without(Enum<?> feature);

    /** Returns the same run with these faults only. */
    Plan<K> withFaults(List<Fault<K>> kept);

    /** Returns the same run with fewer requests, or null if there are few already. */
    default @Nullable Plan<K> withFewerRequests() {
        return null;
    }

    /** Plays it. */
    SeedRun run(Timeline timeline);
}
