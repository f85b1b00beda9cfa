package io.murmuration.consensus.watch;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The watches of one connection, and the bytes they have sent that are not acknowledged yet. */
final class Connection {

    final long origin;

    /** The lap of the {@link WatchRound} in which its watches were last told their progress. */
    long reportedLap = -1;

    private final WatchLimits limits;
    private final Map<Long, Watch> watches = new LinkedHashMap<>();

    /** Watches that have credit of their own and wait for the connection's. */
    private final Set<Watch> waiting = new LinkedHashSet<>();

    private final Total total;
    private long unackedBytes;

    /** Unacknowledged bytes of all connections. */
    static final class Total {

        private long bytes;
    }

    Connection(long origin, WatchLimits limits, Total total) {
        this.origin = origin;
        this.limits = limits;
        this.total = total;
    }

    @Nullable
    Watch watch(long id) {
        return watches.get(id);
    }

    List<Watch> watches() {
        return new ArrayList<>(watches.values());
    }

    /**
     * Returns the ids of the current watches that share their progress and do not know that they
     * have passed this revision. They count as told.
     */
    List<Long> assure(long revision) {
        List<Long> ids = new ArrayList<>();
        watches.forEach((id, watch) -> {
            if (watch.sharesProgress && watch.state == Watch.State.CURRENT && watch.assured < revision) {
                watch.assured = revision;
                ids.add(id);
            }
        });
        return ids;
    }

    void add(Watch watch) {
        watches.put(watch.id, watch);
    }

    void remove(Watch watch) {
        watches.remove(watch.id);
        waiting.remove(watch);
    }

    boolean isEmpty() {
        return watches.isEmpty();
    }

    boolean isFull() {
        return watches.size() >= limits.connectionWatches();
    }

    boolean hasRoom(long bytes) {
        return unackedBytes == 0
                || (unackedBytes + bytes <= limits.connectionBytes() && total.bytes + bytes <= limits.allBytes());
    }

    void sent(long bytes) {
        unackedBytes += bytes;
        total.bytes += bytes;
    }

    void acked(long bytes) {
        unackedBytes -= bytes;
        total.bytes -= bytes;
    }

    void waitForRoom(Watch watch) {
        waiting.add(watch);
    }

    /**
     * Removes and returns the waiting watches that have room now, in the order in which they came.
     */
    List<Watch> wakeWaiting() {
        List<Watch> woken = new ArrayList<>();
        long granted = unackedBytes;
        Iterator<Watch> each = waiting.iterator();
        while (each.hasNext()) {
            Watch watch = each.next();
            if (granted > 0 && granted + watch.wanted() > limits.connectionBytes()) {
                break;
            }
            granted += watch.wanted();
            woken.add(watch);
            each.remove();
        }
        return woken;
    }
}
