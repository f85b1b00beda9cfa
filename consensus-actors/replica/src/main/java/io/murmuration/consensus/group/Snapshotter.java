package io.murmuration.consensus.group;

import io.murmuration.consensus.raft.Raft;
import io.murmuration.consensus.raft.RaftMessage.InstallSnapshot;
import io.murmuration.consensus.raft.Role;
import io.murmuration.consensus.raft.SnapshotMeta;
import io.murmuration.consensus.raft.SnapshotSender;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Takes snapshots and sends them to replicas that lag or have a wrong state. One is taken after a
 * number of entries or bytes of log, and when the newest one does not suit a receiver: its
 * configuration does not contain it, or it is too old. One at a time. A disk that is short of space
 * gets one sooner, so that {@link Compaction} can cut the log. If the disk takes none, a new
 * replica gets one from the heap, since it may be the only way out for the group.
 */
final class Snapshotter {

    /** A state of up to this size costs so little that only the settings space its snapshots. */
    private static final long SMALL_BYTES = 1 << 20;

    /** Within this time a log that is short of space has deleted what it can do without. */
    private static final int CLEANING_TICKS = 25;

    /** A state has shrunk if it has lost one part in {@value} since the last snapshot. */
    private static final int SHRUNK_PART = 10;

    /** A replica that has missed this many snapshots in a row will hardly get the next one. */
    private static final int MISSED_MOST = 3;

    private final ReplicaContext context;
    private final Compaction compaction;
    private final List<Long> refused = new ArrayList<>();
    /** Replicas with a wrong or too large state, each with the lowest index of its new snapshot. */
    private final TreeMap<Long, Long> wrong = new TreeMap<>();

    private final TreeSet<Long> sending = new TreeSet<>();
    private final TreeMap<Long, Integer> missed = new TreeMap<>();
    private @Nullable SnapshotMeta newest;
    private long lastIndex;
    /** What {@link Compaction#appliedBytes} was when the last snapshot was taken. */
    private long takenAtBytes;
    /** The size of the state then. */
    private long lastSizeBytes;
    /** The size of the leader's snapshot that is being received; 0 = none. */
    private long incomingBytes;

    private int ticksSincePart;
    private long shortTicks;

    /** The index of the last snapshot that has arrived from a leader. */
    private long arrivedIndex;

    /** Whether the disk has had no room for a snapshot since the last one failed. */
    private boolean lackedRoom;

    private long roomBytes;
    private boolean logWaits;
    private long ticksSinceWritten = Integer.MAX_VALUE;
    private boolean underWay;
    private boolean requested;
    private int failures;
    private int ticksToRetry;

    /** The one replica that gets a snapshot from the heap; 0 = none. */
    private long heapPeer;

    /** By peer: when the core hears that such a transfer has failed. */
    private final TreeMap<Long, Integer> ticksToReport = new TreeMap<>();

    Snapshotter(ReplicaContext context) {
        this.context = context;
        compaction = new Compaction(context);
    }

    /**
     * Returns whether the snapshot that is being written keeps more in memory than its share of the
     * heap: former state, or a log in memory. Committed entries then wait in the log, and a leader
     * accepts no more than {@code RaftSettings.Flow} allows.
     *
     * <p>Waiting is better than giving the snapshot up, since the next attempt would probably run
     * short of memory too (thesis §5.1.1).
     */
    boolean holdsTooMuch() {
        GroupSettings.Heap heap = context.settings.heap();
        return underWay
                && (compaction.appliedBytes() - takenAtBytes > heap.logBytes()
                        || context.state.machine().footprint().frozenBytes() > heap.frozenBytes());
    }

    /** A snapshot exists, taken by this replica or received. */
    void startsAt(SnapshotMeta meta) {
        newest = meta;
        lastIndex = meta.index();
        lastSizeBytes = context.state.machine().sizeBytes();
        incomingBytes = 0;
        compaction.startsAt(meta.index());
    }

    /** The leader sends a snapshot of this size. */
    void receives(long bytes) {
        incomingBytes = bytes;
        ticksSincePart = 0;
    }

    /** A snapshot of the leader is on disk, whether or not it will be installed. */
    void arrived(SnapshotMeta meta) {
        incomingBytes = 0;
        arrivedIndex = Math.max(arrivedIndex, meta.index());
    }

    /** Returns whether the log waits for a snapshot of this replica that has no room. */
    boolean isStuck() {
        // A snapshot also has sessions and headers, which the size of the state leaves out.
        return logWaits && failures > (lackedRoom ? 0 : 1) && hasUncovered();
    }

    private boolean hasRoom() {
        return context.disk.freeBytes() >= context.state.machine().sizeBytes();
    }

    private boolean hasUncovered() {
        return context.state.index() > Math.max(lastIndex, arrivedIndex);
    }

    /** Sets whether the log waits for space on the disk. */
    void setLogWaits(boolean waits) {
        logWaits = waits;
    }

    /** Returns whether a snapshot that may free space is being written, or about to be. */
    boolean isMakingRoom() {
        return failures <= (hasRoom() ? 1 : 0) && (underWay || context.state.index() > lastIndex);
    }

    /** Returns the disk space that the next snapshot takes at most. */
    long nextBytes() {
        return Math.max(incomingBytes, context.state.machine().sizeBytes());
    }

    private boolean isShort() {
        return logWaits || context.disk.isShort(nextBytes());
    }

    /** Returns the newest snapshot; null if there is none. */
    @Nullable
    SnapshotMeta newest() {
        return newest;
    }

    /** Counts the bytes of log entries that were applied. */
    void applied(long bytes) {
        compaction.applied(bytes);
        keepRoom();
    }

    /** Sends a snapshot, or takes a new one if the receiver is not in its configuration. */
    void send(InstallSnapshot install) {
        if (install.snapshot().configuration().contains(install.to())) {
            context.effects.sendSnapshot(install);
        } else {
            // The receiver's core would reject this snapshot after the whole transfer, again and
            // again.
            refused.add(install.to());
            requested = true;
        }
    }

    /**
     * Sends a snapshot that is not older than the current state to a replica with a wrong state.
     */
    void sendNew(long peer) {
        if (!sending.contains(peer)) {
            wrong.putIfAbsent(peer, context.state.index());
            sendNewest();
        }
    }

    /**
     * A replica has no room for its own state. It can skip to the present one if that has become
     * small enough.
     */
    void offerSmaller(long peer, long freeBytes) {
        if (context.state.machine().sizeBytes() < freeBytes
                && context.raft().configuration().contains(peer)
                && !sending.contains(peer)) {
            wrong.putIfAbsent(peer, context.state.index());
        }
    }

    private void sendNewest() {
        Raft raft = context.raft();
        if (raft.role() != Role.LEADER) {
            wrong.clear();
        }
        SnapshotMeta meta = newest;
        for (long peer : List.copyOf(wrong.keySet())) {
            if (meta != null && meta.index() >= wrong.getOrDefault(peer, Long.MAX_VALUE)) {
                wrong.remove(peer);
                sending.add(peer);
                context.effects.sendSnapshot(new InstallSnapshot(raft.id(), peer, raft.term(), meta));
            }
        }
        requested |= !wrong.isEmpty();
    }

    /** The transfer of a snapshot has ended. */
    void sent(long peer, boolean arrived) {
        boolean isFromHeap = peer == heapPeer;
        heapPeer = isFromHeap ? 0 : heapPeer;
        if (isFromHeap && !arrived) {
            // The peer must first drop its parts: the next copy may encode this state differently.
            ticksToReport.put(peer, 2 * SnapshotSender.Pace.DEFAULT.patienceTicks());
        } else {
            report(peer, arrived);
        }
    }

    private void report(long peer, boolean arrived) {
        ticksToReport.remove(peer);
        sending.remove(peer);
        missed.put(peer, arrived ? 0 : Math.min(MISSED_MOST, missed.getOrDefault(peer, 0) + 1));
        missed.keySet().removeIf(each -> !context.raft().configuration().contains(each));
        // The peer may have room only for the present state.
        requested |= !arrived && context.state.machine().sizeBytes() < lastSizeBytes - lastSizeBytes / SHRUNK_PART;
        // The core must hear of a failure too: it sends the peer no entries while it waits.
        context.raft().reportSnapshot(peer, arrived);
    }

    /** Returns whether the transfers to that replica keep failing, as when its disk is full. */
    boolean keepsFailing(long peer) {
        return missed.getOrDefault(peer, 0) == MISSED_MOST;
    }

    /** Requests a new snapshot, so that the entries before it need not be applied again. */
    void want() {
        requested = true;
    }

    boolean isUnderWay() {
        return underWay;
    }

    long ticksSinceWritten() {
        return ticksSinceWritten;
    }

    void tick() {
        ticksSinceWritten++;
        for (long peer : List.copyOf(ticksToReport.keySet())) {
            if (ticksToReport.merge(peer, -1, Integer::sum) == 0) {
                report(peer, false);
            }
        }
        if (context.raft().role() != Role.LEADER) {
            missed.clear();
        }
        boolean hasRoom = hasRoom();
        ticksToRetry = lackedRoom && hasRoom ? 0 : Math.max(0, ticksToRetry - 1);
        lackedRoom = failures > 0 && !hasRoom;
        if (incomingBytes > 0 && ++ticksSincePart > SnapshotSender.Pace.DEFAULT.patienceTicks()) {
            incomingBytes = 0;
        }
        compaction.cut(isShort(), arrivedIndex);
        keepRoom();
        noteRoom();
        if (!wrong.isEmpty()) {
            sendNewest();
        }
    }

    /**
     * Another program or an earlier release may have left the log more than its share. The state
     * must then fit what is free, as only a snapshot lets the log be cut.
     */
    private void noteRoom() {
        shortTicks = isShort() && !underWay && incomingBytes == 0 ? shortTicks + 1 : 0;
        if (!isShort()) {
            context.snapshotRoomBytes = Long.MAX_VALUE;
        } else if (shortTicks > CLEANING_TICKS || failures > 1) {
            context.snapshotRoomBytes = underWay ? context.snapshotRoomBytes : context.disk.freeBytes();
        }
    }

    private void keepRoom() {
        // Without new entries another snapshot frees nothing, so the log may take its space.
        long room = underWay || hasUncovered() ? Math.max(1, nextBytes()) : incomingBytes;
        if (room != roomBytes) {
            roomBytes = room;
            context.effects.keepRoom(room);
        }
    }

    /** Takes a snapshot if one is due. */
    void takeIfDue() {
        if (failures > 1 && !refused.isEmpty() && heapPeer == 0) {
            sendFromHeap(refused.get(0));
        }
        long index = context.state.index();
        if (requested && !underWay && index <= lastIndex) {
            ended();
            return;
        }
        boolean due = requested || isLogLong() || needsRoom() || isDeferredTooBig();
        if (!due || underWay || ticksToRetry > 0 || index <= lastIndex) {
            return;
        }
        underWay = true;
        lastIndex = index;
        takenAtBytes = compaction.appliedBytes();
        lastSizeBytes = context.state.machine().sizeBytes();
        // Another thread writes the frozen state, since the replica could neither send heartbeats
        // nor answer clients for that long (thesis §5.1.1).
        context.effects.writeSnapshot(present(), context.state.freeze());
    }

    /**
     * A snapshot replaces the entries that changed the configuration, so it must name the one that
     * is in force at its index (thesis §5.1).
     */
    private SnapshotMeta present() {
        return new SnapshotMeta(
                context.state.index(), context.state.term(), context.raft().configuration());
    }

    private void sendFromHeap(Long peer) {
        Raft raft = context.raft();
        if (raft.role() == Role.LEADER
                && raft.configuration().contains(peer)
                && context.effects.sendFromHeap(
                        new InstallSnapshot(raft.id(), peer, raft.term(), present()), context.state.freeze())) {
            refused.removeIf(peer::equals);
            sending.add(peer);
            heapPeer = peer;
        }
    }

    /**
     * A snapshot costs as much as the state is large, so a large state waits until its log has two
     * thirds of that size. A shorter log is replayed sooner at a start, and makes snapshots write
     * more.
     */
    private boolean isLogLong() {
        GroupSettings.Limits limits = context.settings.limits();
        long bytes = compaction.uncoveredBytes();
        long stateBytes = Math.min(lastSizeBytes, context.state.machine().sizeBytes());
        boolean isSet =
                context.state.index() - lastIndex >= limits.snapshotEntries() || bytes >= limits.snapshotBytes();
        return bytes >= context.settings.heap().logBytes() || (isSet && bytes + bytes / 2 >= stateBytes - SMALL_BYTES);
    }

    private boolean needsRoom() {
        return hasUncovered()
                && (logWaits || (compaction.uncoveredBytes() >= context.disk.segmentBytes() && isShort()));
    }

    /** Returns whether the last snapshot keeps too much former state in memory. */
    private boolean isDeferredTooBig() {
        GroupSettings.Heap heap = context.settings.heap();
        return heap.defersSnapshots() && context.state.machine().footprint().frozenBytes() > heap.frozenBytes();
    }

    /** The requested snapshot was written, or could not be written. */
    void written(SnapshotMeta meta, boolean success) {
        underWay = false;
        if (success) {
            newest = meta;
            failures = 0;
            ticksSinceWritten = 0;
            // The log is cut only now: until the snapshot is durable, a restart needs these
            // entries.
            compaction.covered(meta.index(), takenAtBytes);
            compaction.cut(isShort(), arrivedIndex);
        } else {
            lastIndex = newest == null ? 0 : newest.index();
            failures++;
            // The log may not have deleted yet what the snapshot before has made needless.
            ticksToRetry = failures == 1 && isShort() ? 4 : 20 * Math.min(failures, 30);
        }
        ended();
    }

    /**
     * Resumes replication to the replicas that waited for a new snapshot, which is then sent to
     * them.
     */
    private void ended() {
        requested = false;
        Raft raft = context.raft();
        for (long peer : refused) {
            raft.reportSnapshot(peer, false);
        }
        refused.clear();
        sendNewest();
    }
}
