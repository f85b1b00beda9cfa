package io.murmuration.consensus.watch;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.WatchEvent.Change;
import io.murmuration.consensus.store.History;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ObjLongConsumer;

/**
 * Finds the watches that may select a key. Watches of a single key are found by a hash look-up,
 * watches of ranges in time logarithmic in the number of distinct ranges, plus the number found.
 * Watches of other keys cost nothing.
 */
final class WatchIndex {

    private final Map<Bytes, WatchGroup> keys = new LinkedHashMap<>();
    private final RangeIndex ranges = new RangeIndex();
    private final List<Watch> found = new ArrayList<>();
    private final List<Watch> touched = new ArrayList<>();
    private int size;

    /** Adds a watch that is not in the index. */
    void add(Watch watch) {
        KeyRange scope = watch.scope();
        if (scope.isSingle()) {
            keys.computeIfAbsent(scope.from(), key -> new WatchGroup()).add(watch);
        } else if (!scope.isEmpty()) {
            ranges.groupOf(scope).add(watch);
        }
        size++;
    }

    /** Removes a watch that is in the index. */
    void remove(Watch watch) {
        KeyRange scope = watch.scope();
        if (scope.isSingle()) {
            WatchGroup group = keys.get(scope.from());
            if (group != null && group.remove(watch)) {
                keys.remove(scope.from());
            }
        } else if (!scope.isEmpty() && ranges.groupOf(scope).remove(watch)) {
            ranges.remove(scope);
        }
        size--;
    }

    /** Appends the watches whose scope contains the key. Their other filters are not evaluated. */
    void find(Bytes key, List<Watch> target) {
        WatchGroup group = keys.get(key);
        if (group != null) {
            group.appendTo(target);
        }
        ranges.find(key, target);
    }

    /**
     * Lets the watches gather the changes of a revision that they select.
     *
     * @param delivery receives each watch that has selected some, and the revision; it may add and
     *     remove watches
     * @return the number of changes and of matching watches
     */
    int evaluate(long revision, List<Change> changes, History history, ObjLongConsumer<Watch> delivery) {
        int steps = 0;
        for (Change change : changes) {
            find(change.entry().key(), found);
            steps += 1 + found.size();
            for (Watch watch : found) {
                if (watch.gather(revision, change, history)) {
                    touched.add(watch);
                }
            }
            found.clear();
        }
        for (Watch watch : touched) {
            delivery.accept(watch, revision);
        }
        touched.clear();
        return steps;
    }

    int size() {
        return size;
    }
}
