package io.murmuration.consensus.watch;

import io.murmuration.consensus.api.WatchEvent.Change;
import io.murmuration.consensus.store.History;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;

/**
 * The watches that read the history until they are current. Those that need the same revision next
 * form a cohort, which reads it once for all. A cohort that reaches another one takes it in. So
 * thousands of watches that arrive together, as after a change of leader, read the history about
 * once.
 *
 * <p>The cohorts that need the oldest and the newest revision take turns. The former takes in all
 * others on its way, and a watch that is nearly current does not have to wait for it.
 */
final class LateWatches {

    /** Watches that need the same revision next. */
    static final class Cohort {

        private final Set<Watch> watches = new LinkedHashSet<>();
        private final WatchIndex index = new WatchIndex();
        private long next;

        /** Its slices grow, since its watches may need no more than the first revision. */
        private long sliceBytes = 1;

        private Cohort(long next) {
            this.next = next;
        }

        /** Returns the first revision that was not evaluated for its watches. */
        long next() {
            return next;
        }

        private void add(Watch watch) {
            watch.cohort = this;
            watches.add(watch);
            index.add(watch);
        }
    }

    private static final long SECOND_SLICE_BYTES = 256;

    private final History history;
    private final long sliceBytes;
    private final ObjLongConsumer<Watch> delivery;
    private final TreeMap<Long, Cohort> cohorts = new TreeMap<>();
    private boolean isTurnOfOldest;

    /** @param delivery receives each watch that selected changes of a revision, and the revision */
    LateWatches(History history, long sliceBytes, ObjLongConsumer<Watch> delivery) {
        this.history = history;
        this.sliceBytes = sliceBytes;
        this.delivery = delivery;
    }

    boolean isEmpty() {
        return cohorts.isEmpty();
    }

    /** Adds a watch; not during {@link #read}. */
    void add(Watch watch) {
        cohorts.computeIfAbsent(watch.next, Cohort::new).add(watch);
    }

    /** Removes a watch if it is here, and notes how far it has come. */
    void remove(Watch watch) {
        Cohort cohort = watch.cohort;
        if (cohort != null) {
            watch.next = watch.needed();
            watch.cohort = null;
            cohort.watches.remove(watch);
            cohort.index.remove(watch);
            if (cohort.watches.isEmpty()) {
                cohorts.remove(cohort.next, cohort);
            }
        }
    }

    /**
     * Reads a slice of the history for one cohort, of which there must be one.
     *
     * @param steps after so many, the rest of the slice is left for later
     * @param over receives the watches that are removed: they have reached the newest revision, or
     *     need one that is compacted
     * @return the number of changes and of matching watches
     */
    int read(int steps, Consumer<Watch> over) {
        isTurnOfOldest = !isTurnOfOldest;
        Reading reading = new Reading((isTurnOfOldest ? cohorts.pollFirstEntry() : cohorts.pollLastEntry()).getValue());
        boolean isKept = reading.cohort.next >= history.compactedBelow();
        if (isKept) {
            long bytes = reading.cohort.sliceBytes;
            history.read(reading.cohort.next, bytes, (revision, changes) -> reading.take(revision, changes, steps));
            reading.cohort.sliceBytes = Math.min(sliceBytes, Math.max(SECOND_SLICE_BYTES, 2 * bytes));
        }
        Cohort cohort = reading.cohort;
        if (!isKept || cohort.next > history.revision()) {
            for (Watch watch : List.copyOf(cohort.watches)) {
                remove(watch);
                over.accept(watch);
            }
        } else if (!cohort.watches.isEmpty()) {
            cohorts.put(cohort.next, cohort);
        }
        return reading.steps;
    }

    /** The way of a cohort through one slice. */
    private final class Reading {

        private Cohort cohort;
        private int steps = 1;

        Reading(Cohort cohort) {
            this.cohort = cohort;
        }

        void take(long revision, List<Change> changes, int most) {
            if (steps > most || cohort.watches.isEmpty()) {
                steps += changes.size();
                return;
            }
            steps += cohort.index.evaluate(revision, changes, history, delivery);
            cohort.next = revision + 1;
            Cohort reached = cohorts.remove(cohort.next);
            if (reached != null) {
                Cohort smaller = reached.watches.size() < cohort.watches.size() ? reached : cohort;
                cohort = smaller == reached ? cohort : reached;
                smaller.watches.forEach(cohort::add);
            }
        }
    }
}
