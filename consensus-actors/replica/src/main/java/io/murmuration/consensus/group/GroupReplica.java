package io.murmuration.consensus.group;

import io.murmuration.consensus.exchange.AutopilotReport;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.WatchService;
import io.murmuration.consensus.machine.Chunks;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.machine.HeapEstimate;
import io.murmuration.consensus.machine.Reserve;
import io.murmuration.consensus.machine.StateMachine;
import io.murmuration.consensus.raft.ConfigChange;
import io.murmuration.consensus.raft.Configuration;
import io.murmuration.consensus.raft.DiskSpace;
import io.murmuration.consensus.raft.Entry;
import io.murmuration.consensus.raft.HardState;
import io.murmuration.consensus.raft.LogStore;
import io.murmuration.consensus.raft.Raft;
import io.murmuration.consensus.raft.RaftMessage;
import io.murmuration.consensus.raft.RaftMessage.Heartbeat;
import io.murmuration.consensus.raft.RaftMessage.HeartbeatReply;
import io.murmuration.consensus.raft.RaftMessage.InstallSnapshot;
import io.murmuration.consensus.raft.RaftMessage.ReadIndex;
import io.murmuration.consensus.raft.RaftMessage.RequestVote;
import io.murmuration.consensus.raft.Ready;
import io.murmuration.consensus.raft.Ready.RoleChange;
import io.murmuration.consensus.raft.Ready.StorageAppend;
import io.murmuration.consensus.raft.SnapshotMeta;
import io.murmuration.consensus.session.SessionExpiry;
import io.murmuration.consensus.session.SessionTable;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One replica of a group. The owner passes all inputs to it and calls {@link #turn} after each
 * batch of inputs, until it returns false. Effects are requested only within {@code turn}.
 *
 * <p>Single-threaded. Times are monotonic nanoseconds that may overflow. No method throws: an
 * unrecoverable error ends in {@link GroupEffects#stop}, after which every request is rejected.
 */
public final class GroupReplica {

    /**
     * The parts that a replica is made of.
     *
     * @param machine the empty state machine; only the replica uses it from here on
     * @param sessions an empty table, from which the state machine reads which sessions are open
     * @param watches notified when entries are applied
     */
    public record Parts(StateMachine machine, SessionTable sessions, WatchService watches) {}

    /** For how long after a snapshot the log may still be deleting what that has made needless. */
    private static final int ROOM_TICKS = 10;

    private final GroupSettings settings;
    private final LogStore log;
    private final GroupEffects effects;
    private final WatchService watches;
    private final GroupState state;
    private final ReplicaContext context;
    private final RequestDispatcher requestDispatcher;
    private final Snapshotter snapshots;
    private final EntryApplier applier;
    private final SnapshotInstaller installer;
    private final MachineRebuild rebuild;
    private final StateComparison comparison;
    private final QuorumMonitor quorum = new QuorumMonitor();
    private final ArrayDeque<StorageAppend> stored = new ArrayDeque<>();
    private int ticks;

    /** How many ticks in a row came too soon, as the timer caught up after a pause. */
    private int delayedTicks;

    private long tickedNanos;

    /** The last index whose hash this replica, as leader, has proposed for the others to check. */
    private long checkedHashIndex;

    private @Nullable SnapshotMeta writtenSnapshot;
    private boolean snapshotSucceeded;

    /**
     * The value of {@link GroupState#moves} at the last {@link GroupEvent.Reconfigured}. A
     * different value means that the configuration or an address may have changed since then.
     */
    private int announcedMoves;

    /**
     * A replica outside the configuration that has asked this leader for a vote; 0 = none. It is
     * kept for {@link GroupEvent.Stranger}, since events are published only within a turn.
     */
    private long stranger;

    private boolean stopped;

    private @Nullable HardState lastHardState;
    private @Nullable StopReason failure;

    /** Why the heap does not hold the state, if that is the reason for the stop. */
    private @Nullable HeapTooSmallException outgrown;

    /** Why the log waits for space; empty if it does not. */
    private String noSpace = "";

    private boolean diskFull;

    /** Whether it has started with an empty log. */
    private boolean isNew;

    /** What the last {@link GroupEvent.Lag} has said. */
    private boolean isBehind;

    private boolean missesWrites;

    /** Asks the leader for a snapshot in the next turn. */
    private @Nullable HeartbeatReply stuck;

    /**
     * Creates a replica from its log and newest snapshot, with a state machine that does not use
     * sessions.
     */
    public GroupReplica(
            GroupSettings settings, StateMachine machine, WatchService watches, LogStore log, GroupEffects effects) {
        this(settings, new Parts(machine, new SessionTable(), watches), log, effects);
    }

    /** Creates a replica from its log and newest snapshot. */
    public GroupReplica(GroupSettings settings, Parts parts, LogStore log, GroupEffects effects) {
        this.settings = settings;
        this.log = log;
        this.effects = effects;
        watches = parts.watches();
        state = new GroupState(
                parts.machine(),
                parts.sessions(),
                settings.limits().hashEvery(),
                settings.self().level());
        context = new ReplicaContext(settings, state, effects);
        requestDispatcher = new RequestDispatcher(context, watches, new Confirmations());
        snapshots = new Snapshotter(context);
        applier = new EntryApplier(context, new Observer(), snapshots::holdsTooMuch);
        installer = new SnapshotInstaller(context);
        rebuild = new MachineRebuild(context, log, snapshots);
        comparison = new StateComparison(context, requestDispatcher.commands, snapshots, rebuild);
    }

    /** Returns the initial snapshot of a new group, with the default limits. */
    public static Chunks initialSnapshot(List<ReplicaAddress> replicas) {
        return initialSnapshot(replicas, GroupSettings.Limits.DEFAULT);
    }

    /**
     * Returns the initial snapshot of a new group.
     *
     * @param limits the limits of sessions, which hold for the lifetime of the group
     */
    public static Chunks initialSnapshot(List<ReplicaAddress> replicas, GroupSettings.Limits limits) {
        return GroupState.initialSnapshot(replicas, limits.ofSessions());
    }

    /**
     * Starts. Must be called before any input.
     *
     * @param seed different for each replica and each start
     * @throws IllegalArgumentException if the log or its snapshot are inconsistent, of a newer
     *     release, of a feature level that this replica does not support, or too large for its heap
     */
    public void start(long seed, long nowNanos) {
        SnapshotMeta newest = log.snapshot();
        if (newest != null) {
            try {
                installer.load(newest);
            } catch (HeapTooSmallException small) {
                publishTooSmall(small);
                throw small;
            }
            snapshots.startsAt(newest);
        }
        isNew = newest == null && log.lastIndex() == 0;
        tickedNanos = nowNanos - settings.tickNanos();
        // The core continues right after the snapshot's state. From an earlier index it would hand
        // out entries twice; from the stored commit index it would skip some.
        context.begin(new Raft(settings.raft(), log, state.index(), seed, nowNanos));
    }

    /**
     * One tick has passed. If ticks were delayed because this process was paused or busy, all but
     * two of them are ignored: silence of other replicas counts only while this process itself
     * runs.
     *
     * @return false if the tick was ignored
     */
    public boolean tick(long nowNanos) {
        delayedTicks = nowNanos - tickedNanos < settings.tickNanos() / 2 ? delayedTicks + 1 : 0;
        if (delayedTicks > 1) {
            return false;
        }
        tickedNanos = nowNanos;
        ticks++;
        if (failure == null) {
            try {
                raft().tick(nowNanos);
            } catch (RuntimeException broken) {
                failure = StopReason.ofCore(broken);
            }
        }
        return true;
    }

    /** Handles a message of another replica, except for the content of snapshots. */
    public void receive(RaftMessage message, long nowNanos) {
        // An answer would keep a replica from noticing that it was removed.
        boolean removed =
                message instanceof ReadIndex && !raft().configuration().contains(message.from());
        if (message instanceof HeartbeatReply reply && reply.isStuck()) {
            snapshots.offerSmaller(reply.from(), reply.diskBytes());
        } else if (failure == null && !removed) {
            try {
                raft().step(message, nowNanos);
                if (message instanceof RequestVote) {
                    noteSender(message.from());
                } else if (message instanceof Heartbeat beat && beat.term() > 1 && snapshots.isStuck()) {
                    stuck = HeartbeatReply.stuck(beat, context.disk.freeBytes());
                } else if (message instanceof HeartbeatReply reply) {
                    requestDispatcher.quota.reported(reply.from(), reply.heldBytes());
                    requestDispatcher.quota.disks.reported(reply.from(), reply.diskBytes());
                }
            } catch (RuntimeException broken) {
                failure = StopReason.ofCore(broken);
            }
        }
    }

    /**
     * Queues a client's request for the next turn.
     *
     * @param origin identifies the connection for the response; not {@link Long#MIN_VALUE}
     */
    public void request(long origin, Request request, long nowNanos) {
        requestDispatcher.add(origin, request, nowNanos);
    }

    /** A client's connection was closed. */
    public void closed(long origin) {
        requestDispatcher.add(origin, null, 0);
    }

    /** A write is durable. */
    public void stored(StorageAppend append, long nowNanos) {
        stored.add(append);
        noSpace = "";
        snapshots.setLogWaits(false);
    }

    /** The space on the disk was measured. */
    public void diskHas(DiskSpace space) {
        context.disk = space;
    }

    /** The log waits for space on the disk, until the next call of {@link #stored}. */
    public void logWaits(String why) {
        noSpace = why;
        snapshots.setLogWaits(true);
    }

    /**
     * The leader sends a snapshot of this size. Returns false if its parts are to be ignored: while
     * an earlier one waits for the log, or if the heap does not hold it. The replica then stops in
     * the next turn.
     */
    public boolean snapshotOffered(SnapshotMeta meta, long bytes) {
        if (installer.awaitsFile()) {
            return false;
        }
        try {
            installer.checkHeap(meta, bytes);
            snapshots.receives(bytes);
            return true;
        } catch (HeapTooSmallException small) {
            failure = failure == null ? outgrown(small) : failure;
            return false;
        }
    }

    private StopReason outgrown(HeapTooSmallException small) {
        outgrown = small;
        return new StopReason(String.valueOf(small.getMessage()), "");
    }

    /** The log can no longer be written. The replica stops in the next turn. */
    public void logFailed(String why) {
        // A failed write is never retried. After a failed sync the operating system may have
        // dropped the data, and still report success for the next one.
        if (failure == null) {
            failure = StopReason.ofLog(why);
        }
    }

    /** The requested snapshot was written, or could not be written. */
    public void snapshotWritten(SnapshotMeta meta, boolean written) {
        writtenSnapshot = meta;
        snapshotSucceeded = written;
    }

    /** The transfer of a snapshot has ended. */
    public void snapshotSent(long peer, boolean arrived) {
        snapshots.sent(peer, arrived);
    }

    /** A snapshot of the leader has been received completely. */
    public void snapshotArrived(InstallSnapshot install, long nowNanos) {
        snapshots.arrived(install.snapshot());
        receive(install, nowNanos);
        if (comparison.needs(install.snapshot())) {
            installer.expect(install.snapshot().index());
            installer.stored(install.snapshot());
        }
    }

    /** A message to the peer could not be delivered. */
    public void unreachable(long peer) {
        raft().reportUnreachable(peer);
    }

    /** The peer's process has probably ended: its host refuses connections. */
    public void gone(long peer) {
        raft().reportUnreachable(peer);
        if (failure == null && peer == raft().leader()) {
            context.heldRedirects.ended(peer, raft().term());
            try {
                raft().hint(peer);
            } catch (RuntimeException broken) {
                failure = StopReason.ofCore(broken);
            }
        }
    }

    /** Membership has declared a process dead because its port refuses. */
    public void crashed(long process, long nowNanos) {
        requestDispatcher.sessions.ended.crashed(process, nowNanos);
    }

    /** Sets the processes whose data directories are locked by their successors. */
    public void replaced(Set<Long> processes) {
        requestDispatcher.sessions.ended.replaced(processes);
    }

    /**
     * Notes a candidate that is not in the configuration: it was removed without learning of it, or
     * was never added.
     */
    private void noteSender(long sender) {
        if (context.isReady() && !raft().configuration().contains(sender)) {
            stranger = sender;
        }
    }

    /**
     * Does a bounded amount of the waiting work.
     *
     * @param wallMillis wall clock time, for display only
     * @return whether more work is left: call again after other work that waits
     */
    public boolean turn(long nowNanos, long wallMillis) {
        context.at(nowNanos, wallMillis);
        if (failure == null) {
            try {
                return work();
            } catch (HeapTooSmallException small) {
                failure = outgrown(small);
            } catch (RuntimeException broken) {
                failure = StopReason.ofTurn(state.index() + 1, broken);
            }
        }
        if (!stopped) {
            stop(failure);
        }
        requestDispatcher.refuseArrived();
        return false;
    }

    private boolean work() {
        requestDispatcher.lookAtPermit();
        takeStored();
        SnapshotMeta restored = snapshots.isUnderWay() ? null : installer.proceed();
        if (restored != null) {
            snapshots.startsAt(restored);
            rebuild.replaced();
            comparison.replaced();
        } else if (canRebuild() && rebuild.proceed()) {
            snapshots.want();
            // The error may have occurred on this replica only.
            comparison.want();
        }
        // A replica with a wrong state may have the longest log, so it may lead until it has
        // transferred its leadership.
        raft().replacingState(isReplacingState() && !comparison.isOutvoted());
        requestDispatcher.proceed();
        checkLeadership();
        checkDisk();
        if (diskFull) {
            requestDispatcher.refuseArrived();
        } else {
            requestDispatcher.dispatchArrived();
        }
        takeTicks();
        requestDispatcher.commands.propose();
        requestDispatcher.sessions.record(requestDispatcher.commands);
        requestDispatcher.leadershipTransfer.begin();
        requestDispatcher.reads.ask();
        applier.begin();
        long applied = 0;
        do {
            while (raft().hasReady()) {
                handle(raft().ready(context.nowNanos()));
                checkLeadership();
            }
            applied += isReplacingState() ? 0 : applier.apply();
            // A replica with a wrong state must not go on answering. It stops, unless this group
            // can compare the states and repair it.
            GroupState.Divergence divergence = state.divergence();
            if (divergence != null && !comparison.want()) {
                stopDiverged(divergence);
                return false;
            }
            state.forgetDivergence();
            checkLeadership();
        } while (raft().hasReady());
        afterApply(applied, restored != null);
        checkLag();
        boolean applies = !isReplacingState() && applier.hasMore();
        boolean restores = installer.isUnderWay() && !snapshots.isUnderWay();
        return applies || restores || canRebuild() || raft().hasReady() || requestDispatcher.hasMore();
    }

    /** Sends watches to other replicas if this one lags. */
    private void checkLag() {
        LagMonitor lag = context.lag;
        boolean lagged = lag.lags();
        lag.applied(state.index(), context.nowNanos());
        if (lag.lags() && !lagged) {
            watches.moveAway("this replica has fallen behind the majority");
        }
        // Other replicas answer all calls of a node whose own is new, or has a full disk.
        boolean counts = !diskFull && (!isNew || lag.hasKeptUp());
        publishLag(counts && lag.lags(), counts && lag.isBehind());
    }

    private void publishLag(boolean lags, boolean misses) {
        if (lags != isBehind || misses != missesWrites) {
            isBehind = lags;
            missesWrites = misses;
            effects.publish(new GroupEvent.Lag(lags, misses));
        }
    }

    /** Sends clients away while the log waits for space that a snapshot does not bring. */
    private void checkDisk() {
        if (stuck != null) {
            effects.send(stuck);
            stuck = null;
        }
        if (!noSpace.isEmpty() && installer.awaitsFile()) {
            // The core has dropped its entries for a snapshot, whose record waits for their space.
            long upTo = Math.min(state.index(), Math.min(log.lastIndex(), raft().firstIndex() - 1));
            if (upTo >= log.firstIndex()) {
                effects.compact(upTo);
            }
        }
        if (diskFull && noSpace.isEmpty() && !raft().diskHangs()) {
            diskFull = false;
            effects.publish(new GroupEvent.DiskFreed());
        } else if (!diskFull && !noSpace.isEmpty() && !snapshots.isMakingRoom() && !mayHaveMadeRoom()) {
            awaitDisk(GroupEvent.DiskFull.WORDS + " (" + noSpace + "): free space there, and it goes on by itself");
        } else if (!diskFull && noSpace.isEmpty() && raft().diskHangs()) {
            awaitDisk(GroupEvent.DiskFull.HANGS + ": repair that, and it goes on by itself");
        }
    }

    private void awaitDisk(String why) {
        diskFull = true;
        context.stop(why);
        requestDispatcher.commands.stop();
        watches.moveAway(why);
        effects.publish(new GroupEvent.DiskFull(why));
    }

    private boolean mayHaveMadeRoom() {
        return snapshots.ticksSinceWritten() < ROOM_TICKS;
    }

    /** The leader limits the state by the heaps of the voters that it hears, and no others. */
    private void checkHeap() {
        long taken = state.machine().footprint().heapBytes();
        boolean learns = raft().configuration().isLearner(raft().id());
        // An entry that is not applied yet may make it a voter.
        boolean sure = learns && state.index() >= raft().commitIndex();
        if (taken > (sure ? settings.heap().ofLearner() : settings.heap().mostBytes())
                || (learns && wouldFillStore())) {
            throw new HeapTooSmallException(taken, !learns);
        }
    }

    /** Returns whether the state would take no more data if this replica became a voter. */
    private boolean wouldFillStore() {
        long held = settings.heap().stateBytes();
        HeapEstimate footprint = state.machine().footprint();
        long beyond = footprint.takenBytes() - held - held / HeapEstimate.MARGIN_PART;
        return held > 0
                && beyond > 0
                && state.index() >= raft().commitIndex()
                && beyond
                        > Arrays.stream(Reserve.values())
                                .mapToLong(footprint::reservedBytes)
                                .sum();
    }

    /** The entries that are not applied yet may add their size to the state. */
    private void publishTooSmall(HeapTooSmallException small) {
        SnapshotMeta newest = log.snapshot();
        long bytes = small.stateBytes;
        long from = Math.max(state.index(), newest == null ? 0 : newest.index()) + 1;
        while (from >= log.firstIndex() && from <= log.lastIndex()) {
            List<Entry> page = log.entries(from, log.lastIndex() + 1, 1 << 20);
            bytes += page.stream().mapToLong(Entry::sizeBytes).sum();
            from += Math.max(1, page.size());
        }
        effects.publish(new GroupEvent.HeapTooSmall(bytes, small.votes));
    }

    private boolean isReplacingState() {
        return installer.isUnderWay() || rebuild.isUnderWay();
    }

    /**
     * A snapshot of the leader is installed first, and one that is being written here is completed
     * first.
     */
    private boolean canRebuild() {
        boolean logFollows = raft().firstIndex() <= state.index() + 1;
        return rebuild.hasWork() && logFollows && !installer.isUnderWay() && !snapshots.isUnderWay();
    }

    private void afterApply(long appliedBytes, boolean replaced) {
        if (context.hasBecomeReady()) {
            requestDispatcher.sessions.becameLeader();
            announceLeader();
            // An entry of this leader's term is committed, so a majority responds.
            quorumAnswered();
        }
        context.sendHeldRedirects();
        requestDispatcher.reads.answer();
        requestDispatcher.sessions.answerParked();
        requestDispatcher.leadershipTransfer.settle();
        if (appliedBytes > 0 || replaced) {
            checkHeap();
            snapshots.applied(appliedBytes);
            requestDispatcher.localReads.applied();
            requestDispatcher.applied();
            compareHashes();
            watches.applied();
        } else if (watches.hasMore() && context.isMachineAvailable()) {
            watches.applied();
        }
        if (!isReplacingState()) {
            snapshots.takeIfDue();
        }
        comparison.report();
        if (stranger != 0) {
            effects.publish(new GroupEvent.Stranger(stranger));
            stranger = 0;
        }
        if (state.moves() != announcedMoves) {
            announcedMoves = state.moves();
            effects.publish(new GroupEvent.Reconfigured(raft().configuration(), state.addresses()));
        }
    }

    /** Handles the writes that became durable before this turn. */
    private void takeStored() {
        while (!stored.isEmpty()) {
            StorageAppend append = stored.remove();
            SnapshotMeta installed = append.snapshot();
            if (installed != null) {
                installer.stored(installed);
            }
            // Votes and acknowledgements have waited until now, so that no crash can take back what
            // they promise (thesis §3.8).
            for (RaftMessage response : append.responses()) {
                if (response.to() == raft().id()) {
                    raft().step(response, context.nowNanos());
                } else {
                    effects.send(response);
                }
            }
        }
        SnapshotMeta written = writtenSnapshot;
        if (written != null) {
            writtenSnapshot = null;
            snapshots.written(written, snapshotSucceeded);
        }
    }

    private void checkLeadership() {
        if (context.hasLost()) {
            requestDispatcher.lostLeadership();
        }
        context.lookForElection();
    }

    private void takeTicks() {
        for (; ticks > 0; ticks--) {
            switch (quorum.tick()) {
                case PROBE -> requestDispatcher.reads.probe();
                case LOST -> effects.publish(new GroupEvent.QuorumLost(quorum.lostTicks() * settings.tickNanos()));
                case STILL_LOST -> watches.moveAway("this replica reaches no majority of the voters");
                case NOTHING -> {
                    // A majority has responded recently.
                }
            }
            requestDispatcher.sessions.quorum(!quorum.isInDoubt() && !diskFull);
            context.gate.tick();
            requestDispatcher.localReads.tick();
            snapshots.tick();
            comparison.tick();
            requestDispatcher.backupCopies.tick();
            context.heldRedirects.tick();
            // A tick of the watches may take long, so those that were missed are left out.
            if (ticks == 1 && context.isMachineAvailable()) {
                watches.tick();
            }
            requestDispatcher.reads.forgetLost();
            // These decisions rest on the applied state, which is up to date only on a ready
            // leader.
            if (context.serves() && context.proposes()) {
                requestDispatcher.sessions.expire(requestDispatcher.commands);
                requestDispatcher.membership.tick();
                requestDispatcher.quota.tick(requestDispatcher.commands);
                requestDispatcher.commands.keepTime();
            }
        }
    }

    private void handle(Ready ready) {
        StorageAppend append = ready.append();
        SnapshotMeta arrived = append == null ? null : append.snapshot();
        if (arrived != null) {
            // The snapshot already contains the effects of the entries that wait here.
            applier.drop();
            installer.expect(arrived.index());
            rebuild.awaitSnapshot();
        }
        List<RaftMessage> messages = ready.messages();
        for (int i = 0; i < messages.size(); i++) {
            RaftMessage message = messages.get(i);
            if (message instanceof InstallSnapshot install) {
                snapshots.send(install);
            } else if (message instanceof HeartbeatReply reply) {
                long onDisk = context.diskHeldBytes();
                effects.send(reply.holding(settings.heap().stateBytes(), onDisk == Long.MAX_VALUE ? 0 : onDisk));
            } else if (!(diskFull && isOnlyVoter())) {
                // Such a voter is silent, as learners that hear a leader claim nothing.
                effects.send(message);
            }
        }
        if (append != null) {
            lastHardState = append.hardState() == null ? lastHardState : append.hardState();
            // The messages above are already on their way, so a leader writes in parallel with its
            // followers (thesis §10.2.1).
            effects.store(append);
        }
        RoleChange change = ready.roleChange();
        if (change != null) {
            announceLeader();
        }
        requestDispatcher.reads.granted(ready.reads());
        applier.take(ready.committed());
    }

    private void quorumAnswered() {
        long lostTicks = quorum.lostTicks();
        if (quorum.confirmed()) {
            effects.publish(new GroupEvent.QuorumRegained(lostTicks * settings.tickNanos()));
        }
        requestDispatcher.sessions.quorum(!diskFull);
    }

    private void announceLeader() {
        effects.publish(new GroupEvent.LeaderChanged(raft().role(), raft().leader(), raft().term(), context.isReady()));
    }

    private void compareHashes() {
        long index = state.hashedIndex();
        if (index == checkedHashIndex || !context.proposes()) {
            return;
        }
        checkedHashIndex = index;
        byte[] body = ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(index)
                .putLong(state.hashAt(index))
                .array();
        requestDispatcher.commands.propose(
                requestDispatcher.commands.dated(Envelope.CHECK_HASH, body), Proposals.NO_CLIENT, 0);
    }

    private void stopDiverged(GroupState.Divergence divergence) {
        effects.publish(new GroupEvent.Diverged(divergence.index(), divergence.here(), divergence.agreed()));
        failure = StopReason.diverged(divergence);
        stop(failure);
    }

    private void stop(StopReason reason) {
        stopped = true;
        publishLag(false, false);
        if (outgrown != null) {
            publishTooSmall(outgrown);
        }
        if (state.divergence() == null) {
            effects.publish(new GroupEvent.Failed(reason.why()));
        }
        context.stop(reason.why());
        requestDispatcher.stop();
        effects.stop("replica " + Long.toHexString(settings.self().replica()) + " of group " + settings.group()
                + " stops: " + reason.why() + reason.advice());
    }

    /**
     * Rejects new requests to the leader, and transfers leadership to the best follower if this
     * replica is the leader. Requests in progress are still answered.
     */
    public void retire(long nowNanos) {
        context.retire();
    }

    /** Obeys this permit from the next turn on. Until then it is {@link Permit#ALWAYS}. */
    public void obey(Permit permit) {
        context.gate.obey(permit);
    }

    /** Returns what the rules of the arbiter need to know. */
    public ReplicaFacts facts(long nowNanos) {
        // The only voter never steps down. If it refuses all requests, another node must claim.
        boolean runs = failure == null && !(diskFull && context.leads());
        boolean leads = runs && context.isReadyNow() && quorum.isKept() && context.isMachineAvailable();
        return StatusReport.facts(
                context, runs, leads ? requestDispatcher.commands.reliance() : null, changeOfSurvivor() != null);
    }

    /** Earlier releases come to two voters without a joint configuration. */
    private @Nullable ConfigChange changeOfSurvivor() {
        try {
            return failure == null && state.level() >= FeatureLevel.ARBITER ? raft().changeOfSurvivor() : null;
        } catch (RuntimeException broken) {
            failure = StopReason.ofCore(broken);
            return null;
        }
    }

    /** Seals this replica if it is one of two voters; see {@link Raft#seal}. */
    public void seal(long nowNanos) {
        if (changeOfSurvivor() != null) {
            raft().seal(nowNanos);
        }
    }

    /**
     * Leads as the only voter if this replica is one of two, and still sealed in the term that the
     * arbiter has recorded for it. The other voter becomes a learner.
     */
    public void takeOver(long term, long nowNanos) {
        ConfigChange change = changeOfSurvivor();
        if (change != null) {
            raft().takeOver(term, change, nowNanos);
        }
    }

    /**
     * Returns a snapshot of the current state, for another thread to read.
     *
     * @throws IllegalStateException if there is no complete state at the moment
     */
    public FrozenGroup freeze() {
        if ((failure != null && !failure.keepsState()) || isReplacingState() || state.index() == 0) {
            throw new IllegalStateException("this replica of group " + settings.group() + " has "
                    + (failure == null ? "no complete state yet: retry soon" : "stopped: ask another node"));
        }
        return new FrozenGroup(
                settings.group(), state.index(), state.term(), state.machine().version(), state.freeze());
    }

    /**
     * Stops without a failure: waiting requests and watches are told to ask another replica, and
     * nothing more is applied or acknowledged.
     */
    public void close(String why) {
        if (failure == null) {
            failure = new StopReason(why, "");
            stopped = true;
            context.stop(why);
            requestDispatcher.stop();
        }
    }

    /**
     * Returns the last state of the group, and closes this replica.
     *
     * @throws IllegalStateException if another replica votes, or the state may lack entries
     */
    public FrozenGroup seal() {
        if (!isOnlyVoter() || (context.gate.hasArbiter() && !staysOnlyVoter())) {
            throw new IllegalStateException("this replica is not the only voter of group " + settings.group());
        }
        FrozenGroup last = freeze();
        if (failure != null) {
            throw new IllegalStateException("this replica has stopped: " + failure.why());
        }
        // A write that was acknowledged after this point would be missing from the last state.
        close("it was the last voter, and its node stops");
        return last;
    }

    /**
     * Closes a replica of the store that was not relieved, and returns all that it has.
     *
     * @throws IllegalStateException if there is no complete state at the moment
     */
    public FrozenGroup abandon() {
        FrozenGroup all = freezeWithEntries();
        close("its node stops");
        return all;
    }

    /**
     * Returns the state with the entries that this replica has not applied. A leader may have
     * committed them on its word.
     *
     * @throws IllegalStateException if there is no complete state at the moment
     */
    public FrozenGroup freezeWithEntries() {
        FrozenGroup applied = freeze();
        // Founders of an older release would leave the entries out, and so get another state.
        boolean isOlder = settings.group().equals(GroupSettings.STORE) && state.level() < FeatureLevel.ARBITER;
        try {
            return failure == null && !isOlder ? GroupImage.withEntries(applied, log, log.lastIndex()) : applied;
        } catch (RuntimeException unreadable) {
            return applied;
        }
    }

    /** After a restart, the applied configuration may be older than that of another voter. */
    private boolean staysOnlyVoter() {
        List<Configuration> ahead = raft().configurationsAhead();
        return !ahead.isEmpty() && ahead.stream().allMatch(this::isOnlyVoter);
    }

    public boolean isOnlyVoter() {
        return isOnlyVoter(raft().configuration());
    }

    private boolean isOnlyVoter(Configuration now) {
        return !now.isJoint() && now.voters().size() == 1 && now.isVoter(raft().id());
    }

    /** Returns why this replica may miss what the group commits; empty if it follows the log. */
    public String whyBehind() {
        if (failure != null) {
            return "its replica has stopped";
        } else if (diskFull) {
            return raft().diskHangs() && noSpace.isEmpty() ? GroupEvent.DiskFull.HANGS : GroupEvent.DiskFull.WORDS;
        }
        return quorum.isKept() ? "" : "it reaches no majority of the voters";
    }

    /** Returns how old the applied state is at most; {@link Long#MAX_VALUE} if that is unknown. */
    public long ageNanos() {
        return context.ageNanos();
    }

    /** Returns the status of the group as seen by this replica. */
    public GroupStatus status() {
        return StatusReport.of(context, snapshots, quorum.isKept());
    }

    /** Returns why this group takes no command of a client; empty if it does. */
    public String whyNoCommands() {
        return context.whyNoCommands();
    }

    /** Returns how much the group holds. */
    public GroupUsage usage() {
        return new GroupUsage(
                state.machine().storedBytes(),
                state.machine().quotaBytes(),
                state.sessions().size() - state.sessions().leases(),
                state.sessions().leases(),
                watches.behind(),
                requestDispatcher.quota.takenBytes() + requestDispatcher.quota.keptBytes(),
                context.disk,
                snapshots.nextBytes(),
                requestDispatcher.quota.limitBytes());
    }

    /** Stores the latest report of the autopilot on this node. */
    public void autopilotSays(AutopilotReport report) {
        requestDispatcher.membership.autopilotSays(report);
    }

    /**
     * Tells {@code listener} what decides about the ends of sessions from now on.
     *
     * @return the timers that expire them
     */
    public SessionExpiry listen(SessionListener listener) {
        state.listen(listener);
        SessionExpiry keeper = requestDispatcher.sessions.keeper();
        keeper.listen(listener);
        return keeper;
    }

    /** Returns the address of a replica; null if unknown. */
    public @Nullable ReplicaAddress addressOf(long replica) {
        return state.address(replica);
    }

    /** Returns a number that changes whenever {@link #addressOf} may return something else. */
    public int addressChanges() {
        return state.moves();
    }

    /** Returns the Raft core, for inspection. */
    public Raft raft() {
        return context.raft();
    }

    /** Returns the number of requests dropped since the start because too many arrived at once. */
    public long droppedRequests() {
        return requestDispatcher.dropped();
    }

    /** Passes the result of each applied entry to the handlers. */
    private final class Observer implements EntryApplier.Observer {

        @Override
        public void applied(Entry entry) {
            requestDispatcher.sessions.applied();
            requestDispatcher.commands.applied(entry);
            comparison.applied(entry);
        }

        @Override
        public void machineFailed() {
            rebuild.begin();
        }

        @Override
        public void configured(Entry entry, @Nullable String why) {
            requestDispatcher.membership.applied(entry, why);
            if (why == null && lastHardState != null) {
                // A commit index is otherwise synced only with the next entry. Without it, this
                // replica would wait after a crash for a majority of the former voters.
                effects.store(new StorageAppend(lastHardState, List.of(), null, List.of(), true));
            }
            if (why == null && !raft().configuration().contains(raft().id())) {
                effects.publish(new GroupEvent.Removed());
            }
        }
    }

    /** Handles what reads show besides their answers. */
    private final class Confirmations implements RequestDispatcher.Confirmations {

        @Override
        public void confirmed() {
            quorumAnswered();
        }

        @Override
        public GroupStatus describe() {
            return status();
        }
    }
}
