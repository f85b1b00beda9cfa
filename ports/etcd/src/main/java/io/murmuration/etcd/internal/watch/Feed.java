package io.murmuration.etcd.internal.watch;

import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.etcd.internal.proto.Event;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The events of one selection from {@link #floor} to {@link #head}, which each watcher reads
 * at its own pace. It goes as fast as the fastest of them: one that falls below the floor needs
 * another feed. If all are slow, it stops its watch of the store, and opens the next when a watcher
 * has read everything.
 */
final class Feed {

    /** Limits of a response with several revisions. The second is etcd's. */
    private static final int BATCH_BYTES = 1 << 20;

    private static final int BATCH_REVISIONS = 1_000;

    private record Revision(List<Event> events, long bytes) {}

    final Selection selection;
    private final Kv kv;
    private final Executor thread;
    private final Feeds feeds;
    private final TreeMap<Long, Revision> kept = new TreeMap<>();

    /** The watchers that had read everything, and were not woken since. */
    private final Set<Watcher> waiting = new LinkedHashSet<>();

    private @Nullable Source source;
    private @Nullable WatchEvent end;
    private int watchers;
    private long floor;
    private long head;
    private long bytes;

    /** The highest revision that some watcher has read. */
    private long taken;

    /** The highest revision that the store was asked to report. */
    private long awaited;

    /** Up to this revision it reads history, which it hands out in whole batches. */
    private long historyEnd;

    private long bytesSinceWake;

    /** Begins after the watcher's position, or after the newest revision if that is lower. */
    Feed(Watcher first, Executor thread, Feeds feeds) {
        selection = first.selection;
        kv = first.kv;
        this.thread = thread;
        this.feeds = feeds;
        floor = Math.min(first.position, feeds.newest());
        head = floor;
    }

    /** Returns the revision after which it has all events. */
    long floor() {
        return floor;
    }

    /** Returns the revision up to which it has all events. */
    long head() {
        return head;
    }

    /** Returns the last event of its watch of the store; null while there may be more. */
    @Nullable
    WatchEvent end() {
        return end;
    }

    /** Says whether it gets changes as they happen. */
    boolean isCurrent() {
        return source != null && head >= historyEnd;
    }

    void add() {
        watchers++;
    }

    void remove(Watcher watcher) {
        skipIdle(watcher);
        waiting.remove(watcher);
        if (--watchers == 0) {
            stop();
            dropUpTo(head);
            feeds.remove(this);
        }
    }

    /** Returns the next batch of a watcher, up to revision {@code last}, and moves its position. */
    List<Event> read(Watcher watcher, long last) {
        List<Event> events = new ArrayList<>();
        long reached = Math.min(head, last);
        long batchBytes = 0;
        int revisions = 0;
        for (Map.Entry<Long, Revision> next :
                kept.tailMap(watcher.position, false).entrySet()) {
            batchBytes += next.getValue().bytes();
            if (next.getKey() > last || (revisions > 0 && batchBytes > BATCH_BYTES) || revisions == BATCH_REVISIONS) {
                reached = Math.min(reached, next.getKey() - 1);
                break;
            }
            events.addAll(next.getValue().events());
            revisions++;
        }
        watcher.position = Math.max(watcher.position, reached);
        if (reached > taken) {
            taken = reached;
            feeds.wasRead(this);
        }
        return events;
    }

    /**
     * Wakes a watcher that has read everything when there is more.
     *
     * @param revision also wakes it when the head has reached this one; 0 = none
     */
    void await(Watcher watcher, long revision) {
        waiting.add(watcher);
        if (waiting.size() == watchers && bytesSinceWake == 0) {
            dropUpTo(head);
        }
        long wanted = Math.max(awaited, revision);
        Source open = source;
        if (open == null) {
            historyEnd = feeds.newest();
            wanted = Math.max(wanted, historyEnd);
            awaited = 0;
            open = new Source(this, kv, thread, feeds);
            source = open;
            feeds.offer(this);
        }
        if (wanted > Math.max(awaited, head)) {
            open.requestProgress(wanted);
        }
        awaited = wanted;
    }

    /** Takes the next event of the store. */
    void take(WatchEvent event) {
        boolean wasAwaited = head < awaited;
        if (event instanceof WatchEvent.Changed changed) {
            head = changed.revision();
            keep(selection.events(changed.changes()));
        } else if (event instanceof WatchEvent.Progress progress) {
            head = progress.revision();
        } else {
            end = event;
            feeds.remove(this);
            stop();
            return;
        }
        feeds.reached(head);
        feeds.offer(this);
        if (head >= historyEnd ? wasAwaited || bytesSinceWake > 0 : bytesSinceWake > BATCH_BYTES) {
            wake();
        }
        while (bytes > feeds.feedBytes && kept.firstKey() <= taken) {
            dropUpTo(kept.firstKey());
        }
        if (bytes > feeds.feedBytes && kept.size() > 1) {
            stop();
        }
        feeds.makeRoom();
    }

    private void keep(List<Event> events) {
        long size = 0;
        for (Event event : events) {
            size += Source.CHANGE_BYTES + event.getSerializedSize();
        }
        if (size > 0) {
            kept.put(head, new Revision(events, size));
            bytesSinceWake += size;
            grow(size);
        }
    }

    private void grow(long change) {
        bytes += change;
        feeds.holds(this, change, bytes > 0);
    }

    private void dropUpTo(long revision) {
        while (!kept.isEmpty() && kept.firstKey() <= revision) {
            Map.Entry<Long, Revision> first = kept.pollFirstEntry();
            floor = first.getKey();
            grow(-first.getValue().bytes());
        }
    }

    /** Frees all events. Those that nobody has read are taken from the store again. */
    void shed() {
        dropUpTo(taken);
        if (!kept.isEmpty()) {
            stop();
            head = kept.firstKey() - 1;
            // Its end came after these events: watchers go on with another feed.
            end = end == null ? null : new WatchEvent.Compacted(0);
            kept.clear();
            grow(-bytes);
        }
    }

    /** Closes its watch of the store until a watcher has read everything. */
    void stop() {
        if (source != null) {
            source.close();
            source = null;
        }
        wake();
    }

    private void wake() {
        bytesSinceWake = 0;
        for (Watcher watcher : waiting) {
            skipIdle(watcher);
            watcher.wake();
        }
        waiting.clear();
    }

    /** Moves a watcher past revisions without events, which may be compacted before it goes on. */
    private void skipIdle(Watcher watcher) {
        if (watcher.position >= floor) {
            Long next = kept.higherKey(watcher.position);
            watcher.position = Math.max(watcher.position, next == null ? head : next - 1);
        }
    }
}
