package io.murmuration.consensus.internal.node;

import io.murmuration.consensus.group.GroupSettings;
import io.murmuration.consensus.raft.SnapshotSender;
import io.murmuration.consensus.transport.SocketSettings;
import io.murmuration.consensus.watch.WatchLimits;

/**
 * How a node divides its heap. Each part bounds what it keeps by its share. {@code docs/store.md}
 * lists the shares.
 *
 * @param heapBytes the most that the heap can grow to
 */
public record HeapShares(long heapBytes) {

    /** Objects of the JVM and of Akka, and one request of the largest size. */
    static final long PROGRAM_BYTES = 20L << 20;

    private static final long MIB = 1 << 20;

    public static HeapShares ofThisProcess() {
        return new HeapShares(Runtime.getRuntime().maxMemory());
    }

    /** Returns the bytes for the state of the store: keys and values, locks and sessions. */
    long state() {
        return Math.max(MIB, (heapBytes - PROGRAM_BYTES) * 2 / 5);
    }

    /** Returns the heap with which {@link #state} is at least this, in MiB. */
    static long mebibytesFor(long stateBytes, boolean isInHeap) {
        return (PROGRAM_BYTES + (isInHeap ? stateBytes * 4 : stateBytes * 5 / 2)) / MIB + 1;
    }

    /** As {@link #state}, if the heap also has the log, and a snapshot for another replica. */
    long stateBesideLog() {
        return Math.max(MIB, (heapBytes - PROGRAM_BYTES) / 4);
    }

    /** Returns the heap divided by {@code parts}, but at least and at most these MiB. */
    public long part(int parts, int least, int most) {
        return Math.max(least * MIB, Math.min(most * MIB, heapBytes / parts));
    }

    /** Returns the limits of watch events that are not acknowledged yet. */
    WatchLimits ofWatches() {
        return WatchLimits.DEFAULT.within(part(32, 1, 16), part(16, 2, 256));
    }

    /** Returns the limits of the queues for sending. */
    SocketSettings.Bounds ofConnections() {
        SocketSettings.Bounds usual = SocketSettings.Bounds.DEFAULT;
        return new SocketSettings.Bounds(part(16, 4, 16), part(8, 8, 64), usual.maxIncoming());
    }

    /** Returns the limits of a snapshot's parts in memory during a transfer. */
    SnapshotSender.Pace ofSnapshots() {
        SnapshotSender.Pace usual = SnapshotSender.Pace.DEFAULT;
        return new SnapshotSender.Pace(
                usual.chunkBytes(), part(64, 1, 4), part(32, 2, 8), usual.resendTicks(), usual.patienceTicks());
    }

    /**
     * Returns the limits of a replica.
     *
     * @param isStore false for an application's group, whose state is not bounded
     * @param isInHeap whether its log and snapshots are in memory
     */
    GroupSettings.Heap ofReplica(boolean isStore, boolean isInHeap) {
        long state = isInHeap ? stateBesideLog() : state();
        GroupSettings.Heap heap = isStore
                ? new GroupSettings.Heap(state, Math.max(MIB, state / 4), part(16, 2, 64))
                : GroupSettings.Heap.UNLIMITED;
        return isInHeap ? heap.withLogBytes(part(32, 1, 64)) : heap;
    }
}
