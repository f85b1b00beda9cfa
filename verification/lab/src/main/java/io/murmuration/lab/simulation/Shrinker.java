package io.murmuration.lab.simulation;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reduces a run while it still violates the same guarantee: removes features of the plan, then
 * faults, then requests. The number of tries is bounded instead of the time, so that the result is
 * reproducible.
 */
public final class Shrinker<K extends Enum<K> & Fault.Kind> {

    private static final int NOTES = 120;
    private static final int MESSAGES = 60;

    private final Guarantee violated;
    private Plan<K> smallest;
    private int triesLeft;

    private Shrinker(Plan<K> failed, Guarantee violated, int maxTries) {
        this.violated = violated;
        smallest = failed;
        triesLeft = maxTries;
    }

    /** Returns the smallest run found, with its timeline. {@code failed} must have a violation. */
    public static SeedRun shrink(SeedRun failed, int maxTries) {
        Guarantee violated = failed.violated();
        if (violated == null) {
            throw new IllegalArgumentException("seed " + failed.plan().seed() + " has no violation: nothing to shrink");
        }
        return new Shrinker<>(failed.plan(), violated, maxTries).shrink();
    }

    private SeedRun shrink() {
        boolean smaller = true;
        while (smaller) {
            smaller = removeFeatures();
            smaller |= removeFaults();
            smaller |= accept(smallest.withFewerRequests());
        }
        return smallest.run(new Timeline(NOTES, MESSAGES));
    }

    private boolean removeFeatures() {
        boolean smaller = false;
        for (Enum<?> feature : List.copyOf(smallest.features())) {
            smaller |= accept(smallest.without(feature));
        }
        return smaller;
    }

    /**
     * Removes first halves of the faults, then smaller parts (Zeller's delta debugging), until no
     * single one can be removed.
     */
    private boolean removeFaults() {
        boolean smaller = false;
        int chunk = Math.max(1, smallest.faults().size() / 2);
        while (chunk >= 1 && !smallest.faults().isEmpty()) {
            boolean found = false;
            for (int from = 0; from < smallest.faults().size(); from += chunk) {
                List<Fault<K>> kept = new ArrayList<>(smallest.faults());
                kept.subList(from, Math.min(kept.size(), from + chunk)).clear();
                if (accept(smallest.withFaults(kept))) {
                    found = true;
                    from -= chunk;
                }
            }
            smaller |= found;
            chunk = chunk == 1 && !found ? 0 : Math.max(1, chunk / 2);
        }
        return smaller;
    }

    @SuppressWarnings("ReferenceEquality") // Only the same object counts.
    private boolean accept(@Nullable Plan<K> candidate) {
        if (candidate == null || triesLeft == 0) {
            return false;
        }
        triesLeft--;
        boolean fails = candidate.run(Timeline.NONE).violated() == violated;
        if (fails) {
            smallest = candidate;
        }
        return fails;
    }
}
