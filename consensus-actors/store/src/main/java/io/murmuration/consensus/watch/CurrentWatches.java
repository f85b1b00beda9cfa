package io.murmuration.consensus.watch;

import io.murmuration.consensus.api.WatchEvent.Change;
import io.murmuration.consensus.store.History;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.ObjLongConsumer;

/**
 * The watches that get revisions as they are applied. Each revision is read once for all of them,
 * and not at all if there are none.
 */
final class CurrentWatches {

    private record Revision(long number, List<Change> changes) {}

    private final History history;
    private final long sliceBytes;
    private final WatchIndex index = new WatchIndex();

    /** Revisions read from the history and not delivered yet. */
    private final ArrayDeque<Revision> ahead = new ArrayDeque<>();

    private long head;

    CurrentWatches(History history, long sliceBytes) {
        this.history = history;
        this.sliceBytes = sliceBytes;
        head = history.revision();
    }

    /** Adds a watch that needs none of the revisions delivered so far. */
    void add(Watch watch) {
        skipUnwatched();
        index.add(watch);
    }

    void remove(Watch watch) {
        index.remove(watch);
    }

    int size() {
        return index.size();
    }

    /** Returns the newest revision that was delivered. */
    long head() {
        return head;
    }

    boolean hasMore() {
        skipUnwatched();
        return head < history.revision();
    }

    private void skipUnwatched() {
        if (index.size() == 0) {
            ahead.clear();
            head = history.revision();
        }
    }

    /**
     * Says whether the next revision is no longer in the history because a snapshot replaced the
     * state.
     */
    boolean hasGap() {
        return hasMore() && ahead.isEmpty() && head + 1 < history.compactedBelow();
    }

    /** Continues after the revisions that are no longer in the history. */
    void skipGap() {
        head = Math.max(head, history.compactedBelow() - 1);
    }

    /**
     * Delivers the next revision, which must exist.
     *
     * @param delivery receives each watch that selected changes of the revision, and the revision
     * @return the number of changes and of matching watches
     */
    int deliverNext(ObjLongConsumer<Watch> delivery) {
        if (ahead.isEmpty()) {
            history.read(head + 1, sliceBytes, (number, changes) -> ahead.add(new Revision(number, changes)));
        }
        Revision revision = ahead.remove();
        head = revision.number();
        return index.evaluate(head, revision.changes(), history, delivery);
    }
}
