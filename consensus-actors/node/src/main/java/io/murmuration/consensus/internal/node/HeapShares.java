package io.murmuration.consensus.internal.node;

import com.typesafe.config.Config;
import io.murmuration.consensus.CoordinationSettings;
import io.murmuration.consensus.group.GroupSettings;
import io.murmuration.consensus.raft.SnapshotSender;
import io.murmuration.consensus.transport.SocketSettings;
import io.murmuration.consensus.watch.WatchLimits;
import io.murmuration.membership.SettingsReader;

/**
 * How a node divides the heap that it may take. Each part bounds what it keeps by its share. {@code
 * docs/internals/store.md} lists the shares.
 *
 * @param processBytes the most that the heap of the process can grow to
 * @param setBytes the setting {@code heap}; 0 if it is not set
 * @param isTransient whether the node is transient, and so one instance of a service among many
 */
public record HeapShares(long processBytes, long setBytes, boolean isTransient) {

    /** Objects of the JVM and of Akka, and one request of the largest size. */
    static final long PROGRAM_BYTES = 20L << 20;

    private static final long MIB = 1 << 20;

    /** From this size on, the other shares hardly grow. */
    private static final long LARGE_BYTES = 512 * MIB;

    private static final int TRANSIENT_PART = 4;

    private static final int CLIENT_BYTES = 2 << 10;
    private static final int ENCRYPTED_CLIENT_BYTES = 16 << 10;
    private static final int LEAST_CLIENTS = 1_024;

    /** Returns the shares in this process. */
    public static HeapShares of(long setBytes, boolean isTransient) {
        return new HeapShares(Runtime.getRuntime().maxMemory(), setBytes, isTransient);
    }

    /** Returns the shares in this process, also for a node that takes no part in consensus. */
    public static HeapShares of(Config application) {
        String root = CoordinationSettings.ROOT;
        SettingsReader read = new SettingsReader(root, SettingsReader.block(application, root));
        return of(read.bytes("heap"), read.onOff("transient") && read.is("role", "voter"));
    }

    /** Returns the heap that the node may take. */
    public long bytes() {
        return setBytes > 0 ? Math.min(setBytes, processBytes) : processBytes / (isTransient ? TRANSIENT_PART : 1);
    }

    /** A node in a part of the heap finds the JVM's own objects counted elsewhere. */
    private long besideProgram() {
        return bytes() - (bytes() == processBytes ? PROGRAM_BYTES : Math.min(PROGRAM_BYTES, bytes() / 2));
    }

    /**
     * Returns the bytes for the state of the store: keys and values, locks and sessions. Only a
     * node that was given its heap takes more than two fifths: a service may need the rest.
     *
     * @param isInHeap whether the heap also has the log, and a snapshot for another replica
     */
    long state(boolean isInHeap) {
        if (isInHeap) {
            return Math.max(MIB, besideProgram() / 4);
        }
        long more = setBytes > 0 ? Math.max(0, bytes() - LARGE_BYTES) / 2 : 0;
        return Math.max(MIB, Math.min(besideProgram() * 2 / 5 + more, bytes() / 100 * 68));
    }

    /** Returns how to give the node enough heap for a state of this size. */
    String adviceFor(long stateBytes, boolean isInHeap) {
        boolean isPart = setBytes > 0 && setBytes < processBytes;
        long mib = Math.max(1, bytes() / MIB);
        while (enlarged(mib * MIB, isPart).state(isInHeap) < stateBytes) {
            mib += Math.max(1, mib / 64);
        }
        return isPart
                ? "set murmuration.consensus.heap to " + mib + " MiB or more, and -Xmx above that"
                : "start it with more than -Xmx" + mib + "m";
    }

    private HeapShares enlarged(long bytes, boolean isPart) {
        return isPart
                ? new HeapShares(Long.MAX_VALUE, bytes, isTransient)
                : new HeapShares(bytes, setBytes > 0 ? bytes : 0, isTransient);
    }

    /** Returns the node's heap divided by {@code parts}, but at least and at most these MiB. */
    public long part(int parts, int least, int most) {
        return Math.max(least * MIB, Math.min(most * MIB, bytes() / parts));
    }

    /** Returns the limits of watch events that are not acknowledged yet. */
    WatchLimits ofWatches() {
        return WatchLimits.DEFAULT.within(part(32, 1, 16), part(16, 2, 256));
    }

    /**
     * Returns the limits of connections and of the queues for sending.
     *
     * @param maxClients the setting; 0 for as many as an eighth of the heap holds
     */
    SocketSettings.Bounds ofConnections(int maxClients, boolean isEncrypted) {
        long held = bytes() / 8 / (isEncrypted ? ENCRYPTED_CLIENT_BYTES : CLIENT_BYTES);
        long usual = Math.max(LEAST_CLIENTS, Math.min(held, SocketSettings.MAX_CLIENTS));
        return new SocketSettings.Bounds(part(16, 4, 16), part(8, 8, 64), maxClients > 0 ? maxClients : (int) usual);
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
        long state = state(isInHeap);
        long frozen = Math.max(MIB, Math.min(state / 4, 48 * MIB + state / 16));
        // A voter holds what was written with a larger heap for as long as the process can.
        long most = Math.max(2 * MIB, (processBytes - PROGRAM_BYTES) / 20 * 17);
        GroupSettings.Heap heap = isStore
                ? new GroupSettings.Heap(state, frozen, part(16, 2, 64)).withMostBytes(most)
                : GroupSettings.Heap.UNLIMITED;
        return isInHeap ? heap.withLogBytes(part(32, 1, 64)) : heap;
    }
}
