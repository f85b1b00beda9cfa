package io.murmuration.consensus.group;

import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.group.GroupSnapshot.Restored;
import io.murmuration.consensus.machine.Applied;
import io.murmuration.consensus.machine.Chunks;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.machine.IncrementalTask;
import io.murmuration.consensus.machine.StateMachine;
import io.murmuration.consensus.machine.WorkBudget;
import io.murmuration.consensus.raft.ConfigChange;
import io.murmuration.consensus.raft.ConfigChangeException;
import io.murmuration.consensus.raft.ConfigChanger;
import io.murmuration.consensus.raft.Configuration;
import io.murmuration.consensus.raft.Entry;
import io.murmuration.consensus.raft.EntryType;
import io.murmuration.consensus.raft.LogStore;
import io.murmuration.consensus.raft.SnapshotMeta;
import io.murmuration.consensus.session.SessionTable;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The state of a group as recorded by one log, without a running replica. Every entry counts as
 * committed. Also creates the initial snapshot of a group that continues from this state.
 */
public final class GroupReplay {

    private static final int PART_BYTES = 4 << 20;

    /** About a millisecond of work. */
    private static final long STEP_UNITS = 20_000;

    private final GroupState state;
    private final Envelope envelope = new Envelope();
    private Configuration configuration = Configuration.EMPTY;
    private long wallMillis;

    /**
     * Creates an empty state.
     *
     * @param sessions an empty table, from which the state machine reads which sessions are open
     */
    public GroupReplay(StateMachine machine, SessionTable sessions) {
        state = new GroupState(machine, sessions, Long.MAX_VALUE, FeatureLevel.NEWEST);
    }

    /**
     * Reads a log, from its snapshot to its last entry.
     *
     * @throws IllegalArgumentException if it is damaged or of a newer release
     */
    public void read(LogStore log, Function<SnapshotMeta, Chunks> contents) {
        read(log, contents, log.lastIndex());
    }

    /** Returns what {@link GroupReplica#abandon} would for a log of the store. */
    public FrozenGroup freeze(LogStore log, Function<SnapshotMeta, Chunks> contents) {
        return freeze(log, contents, log.lastIndex());
    }

    /** Does the same without the entries after that index, which the snapshot must not have. */
    public FrozenGroup freeze(LogStore log, Function<SnapshotMeta, Chunks> contents, long last) {
        read(log, contents, Math.min(last, log.hardState().commit()));
        return GroupImage.withEntries(
                new FrozenGroup(
                        GroupSettings.STORE,
                        state.index(),
                        state.term(),
                        state.machine().version(),
                        state.freeze()),
                log,
                last);
    }

    /** Reads a log up to that index, or to that of its snapshot. */
    public void read(LogStore log, Function<SnapshotMeta, Chunks> contents, long last) {
        SnapshotMeta newest = log.snapshot();
        configuration = log.configuration();
        if (newest != null) {
            state.restore(contents.apply(newest), newest.index(), newest.term());
        }
        while (state.index() < last) {
            log.entries(state.index() + 1, last + 1, PART_BYTES).forEach(this::apply);
        }
    }

    /**
     * Reads a snapshot that {@link GroupReplica#freeze} returned, and the entries after it.
     *
     * @throws IllegalArgumentException if it is damaged or of a newer release
     */
    public void read(Chunks content, long index, long term) {
        readWithin(Long.MAX_VALUE, content, index, term);
    }

    /** Does the same, unless the state takes more heap than this. Returns whether it was read. */
    public boolean readWithin(long mostBytes, Chunks content, long index, long term) {
        GroupSnapshot.Reader reader = new GroupSnapshot.Reader(content);
        IncrementalTask<Restored> steps = state.reading(reader);
        Restored restored = null;
        while (restored == null) {
            restored = steps.next(new WorkBudget(STEP_UNITS));
            if (state.machine().footprint().restoredBytes() > mostBytes) {
                return false;
            }
        }
        state.become(restored, index, term);
        Chunks entries = reader.entries();
        for (byte[] each = entries.next(); each != null; each = entries.next()) {
            apply(GroupImage.decode(each, state.index() + 1, term));
        }
        return true;
    }

    /**
     * Starts to read a snapshot, or starts before the first entry if there is none. The resulting
     * {@link Runnable} must be run before entries are applied.
     */
    IncrementalTask<Runnable> restoring(
            Configuration before, @Nullable SnapshotMeta newest, Function<SnapshotMeta, Chunks> contents) {
        if (newest == null) {
            return effort -> () -> configuration = before;
        }
        IncrementalTask<Restored> steps = state.reading(contents.apply(newest));
        return effort -> {
            Restored restored = steps.next(effort);
            return restored == null
                    ? null
                    : () -> {
                        configuration = before;
                        state.become(restored, newest.index(), newest.term());
                    };
        };
    }

    /** Returns the index of the last entry applied, or that of the snapshot. */
    long index() {
        return state.index();
    }

    /** Applies the next entry. */
    void apply(Entry entry) {
        if (entry.type() == EntryType.CONFIGURATION) {
            configure(entry);
            return;
        }
        if (entry.payload().length > 0) {
            envelope.open(entry.payload());
            wallMillis = Math.max(wallMillis, envelope.wallMillis());
        }
        state.apply(entry);
    }

    private void configure(Entry entry) {
        ConfigChange change = ConfigChange.decode(entry.payload());
        try {
            configuration = ConfigChanger.apply(configuration, change);
            state.configured(entry, configuration, AddressCodec.decode(ByteBuffer.wrap(change.context())));
        } catch (ConfigChangeException impossible) {
            state.skipped(entry);
        }
    }

    /** Returns when the last entry was written, by the wall clock of its leader; 0 = unknown. */
    public long wallMillis() {
        return wallMillis;
    }

    /** Returns the addresses of all replicas. */
    public List<ReplicaAddress> addresses() {
        return state.addresses();
    }

    /** Returns the address of a replica; null if it was not in the group. */
    public @Nullable ReplicaAddress address(long replica) {
        return state.address(replica);
    }

    /** Returns the open sessions. */
    public long[] sessions() {
        return state.sessions().ids();
    }

    /** Returns those of them that are leases. */
    public long[] leases() {
        return Arrays.stream(sessions()).filter(state.sessions()::isLease).toArray();
    }

    /** Returns the TTL of an open session. */
    public long ttlNanos(long session) {
        return Math.multiplyExact(state.sessions().ttlMillis(session), 1_000_000L);
    }

    /**
     * Returns the position after the last entry, for changes of the state machine that follow it.
     */
    public Applied end() {
        return new Applied(state.index(), state.logNanos(), wallMillis, 0, state.level());
    }

    /**
     * Returns the initial snapshot of a group of these replicas, at the highest feature level that
     * all of them support. It has no open sessions.
     *
     * @param machine the state of the state machine
     * @throws IllegalArgumentException if a replica does not support the level of this state
     */
    public Chunks beginning(List<ReplicaAddress> replicas, Chunks machine) {
        int level = replicas.stream().mapToInt(ReplicaAddress::level).min().orElse(0);
        if (level < state.level()) {
            throw new IllegalArgumentException("the state is at feature level " + state.level()
                    + ", but a node supports levels up to " + level + ": update that node");
        }
        state.sessions().end(sessions());
        List<ReplicaAddress> ordered = replicas.stream()
                .sorted(Comparator.comparingLong(ReplicaAddress::replica))
                .toList();
        GroupSnapshot.Header header = new GroupSnapshot.Header(state.logNanos(), level, new StateHashes(), ordered);
        return GroupSnapshot.of(header, state.sessions().freeze(), machine);
    }
}
