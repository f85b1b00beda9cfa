package io.murmuration.consensus.group;

import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.group.GroupSnapshot.Restored;
import io.murmuration.consensus.machine.Access;
import io.murmuration.consensus.machine.Applied;
import io.murmuration.consensus.machine.Audit;
import io.murmuration.consensus.machine.Chunks;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.machine.IncrementalTask;
import io.murmuration.consensus.machine.MachineErrorException;
import io.murmuration.consensus.machine.StateMachine;
import io.murmuration.consensus.raft.Configuration;
import io.murmuration.consensus.raft.Entry;
import io.murmuration.consensus.session.RenewalRecord;
import io.murmuration.consensus.session.SessionOwner;
import io.murmuration.consensus.session.SessionTable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state of a group: log time, the addresses of the replicas, the sessions with their
 * kept answers, and the state machine. It depends on log entries only, not on any setting of a
 * node, so it is the same on every replica that has applied the same entries.
 */
final class GroupState {

    /** At this index, the hash of this replica's state differed from the leader's. */
    record Divergence(long index, long here, long agreed) {}

    private static final byte[] NOTHING = {};
    private static final byte[] IN_USE = {1};
    private static final long[] NO_SESSIONS = {};

    private final long hashEvery;
    private final int understood;
    private final Envelope envelope = new Envelope();
    private final TreeMap<Long, ReplicaAddress> addresses = new TreeMap<>();
    private StateMachine machine;
    private StateHashes hashes = new StateHashes();
    private final RenewalRecord renewals = new RenewalRecord();
    private final SessionTable sessions;
    private long index;
    private long term;
    private long logNanos;
    private int level = FeatureLevel.FIRST;
    private long hashedIndex;

    private byte[] answer = NOTHING;
    private @Nullable Refusal refusal;
    private long opened;
    private long[] ended = NO_SESSIONS;

    /** See {@link #moves()}. It is local to this replica, and no part of the replicated state. */
    private int moves;

    private @Nullable Divergence divergence;
    private @Nullable SessionListener listener;

    /** @param understood the highest feature level that this replica supports */
    GroupState(StateMachine machine, SessionTable sessions, long hashEvery, int understood) {
        this.machine = machine;
        this.sessions = sessions;
        this.hashEvery = hashEvery;
        this.understood = understood;
    }

    void listen(SessionListener to) {
        listener = to;
    }

    /**
     * Applies a normal entry. {@link #refusal} and {@link #answer} return its result until the next
     * entry.
     *
     * @throws MachineErrorException if the state machine must be rebuilt; then apply the entry
     *     again
     * @throws RuntimeException if the state machine failed or the entry is of a newer release; then
     *     this replica must stop
     */
    void apply(Entry entry) {
        answer = NOTHING;
        refusal = null;
        opened = 0;
        ended = NO_SESSIONS;
        byte[] payload = entry.payload();
        if (payload.length > 0) {
            envelope.open(payload);
            // Time comes from the entry, since a local clock would give each replica another result
            // (thesis §6.3). An entry of a follower may carry an older time.
            logNanos = Math.max(logNanos, envelope.logNanos());
            Applied at = new Applied(
                    entry.index(), logNanos, envelope.wallMillis(), envelope.session(), level, envelope.caller());
            if (machine.dueNanos() <= logNanos) {
                machine.elapsed(new Applied(entry.index(), logNanos, envelope.wallMillis(), 0, level));
            }
            refusal = refusalOfSession(at);
            switch (refusal == null ? envelope.kind() : Envelope.AS_USER) {
                case Envelope.AS_USER -> {
                    // The session belongs to another user.
                }
                case Envelope.COMMAND, Envelope.COMMAND_IN_ORDER -> command(at);
                case Envelope.OPEN_SESSION -> openSession(envelope.body());
                case Envelope.CREATE_LEASE -> createLease(envelope.body());
                case Envelope.RENEW_LEASES -> renewLeases(envelope.body());
                case Envelope.CLOSE_SESSION -> closeSession(at);
                case Envelope.EXPIRE_SESSIONS -> expireSessions(at, envelope.body());
                case Envelope.CHECK_HASH -> checkHash(envelope.body());
                case Envelope.LEVEL -> raise(envelope.body().getInt());
                case Envelope.REPLICA_ADDRESS -> moved(AddressCodec.decode(envelope.body()));
                case Envelope.COMPARE_STATES, Envelope.STATE_HASH, Envelope.SNAPSHOT_WANTED -> {
                    // These entries do not change the state: see StateComparison.
                }
                default -> renewals.apply(entry.term(), envelope.body());
            }
        }
        passed(entry);
    }

    /** Refuses what a user wants to do with the session of another one. */
    private @Nullable Refusal refusalOfSession(Applied at) {
        Caller caller = at.caller();
        Access access = caller == null ? null : machine.access();
        if (caller == null || access == null) {
            return null;
        }
        boolean opens = envelope.kind() == Envelope.OPEN_SESSION || envelope.kind() == Envelope.CREATE_LEASE;
        String why = opens ? access.refusalOfOpening(caller) : null;
        why = why == null ? access.refusalOfSession(caller, at.session()) : why;
        return why == null ? null : Refusal.denied(why);
    }

    private void passed(Entry entry) {
        if (entry.term() != term) {
            renewals.termEnded(term);
        }
        index = entry.index();
        term = entry.term();
        // Hashes are comparable only at the same index, so the index decides when one is taken.
        if (index % hashEvery == 0) {
            hashedIndex = index;
            hashes.add(index, hash());
        }
    }

    private void raise(int to) {
        checkUnderstood(to);
        level = Math.max(level, to);
        machine.runsAt(level);
    }

    private void checkUnderstood(int wanted) {
        if (wanted > understood) {
            throw new Envelope.NewerReleaseException("the group is at feature level " + wanted
                    + ", this node supports levels up to " + understood + ": update this node");
        }
    }

    private void command(Applied at) {
        int needed = levelOf(envelope.body());
        if (needed > level) {
            // No leader proposes such a command, since replicas of an older release could not apply
            // it.
            refusal = Refusal.aboveLevel(needed, level);
            return;
        }
        long session = at.session();
        if (session == 0) {
            answer = machine.apply(at, envelope.body());
            return;
        }
        renewals.renewed(session);
        long sequence = envelope.sequence();
        if (envelope.kind() == Envelope.COMMAND_IN_ORDER
                && sessions.overtakes(session, sequence, envelope.ackedBelow())) {
            refusal = Refusal.OUT_OF_ORDER;
            return;
        }
        // A retry after a change of leader can put a command into the log twice, so a repeated one
        // gets the kept answer. A command of an expired session is refused, because nothing shows
        // any more whether it was executed (thesis §6.3).
        switch (sessions.begin(session, sequence, envelope.ackedBelow())) {
            case NEW -> {
                answer = machine.apply(at, envelope.body());
                sessions.remember(session, sequence, answer);
            }
            case REPEATED -> answer = sessions.answer(session, sequence);
            case FORGOTTEN -> refusal = Refusal.FORGOTTEN;
            case UNKNOWN_SESSION -> refusal = Refusal.UNKNOWN_SESSION;
            case WINDOW_FULL -> refusal = Refusal.WINDOW_FULL;
        }
    }

    /** Returns the feature level that a command needs. A group at the newest level need not ask. */
    int levelOf(ByteBuffer command) {
        return level < FeatureLevel.NEWEST ? machine.levelOf(command) : FeatureLevel.FIRST;
    }

    /** Returns whether this command would be rejected for lack of acknowledgements. */
    boolean isWindowFull(long session, long sequence, long ackedBelow) {
        return sessions.isWindowFull(session, sequence, ackedBelow);
    }

    private void openSession(ByteBuffer body) {
        long session = envelope.session();
        long ttlMillis = body.getLong();
        boolean lease = body.get() != 0;
        SessionOwner owner = body.remaining() < SessionOwner.BYTES ? null : SessionOwner.read(body);
        opening(session, sessions.open(session, ttlMillis, lease, owner));
    }

    private void createLease(ByteBuffer body) {
        opening(envelope.session(), sessions.create(envelope.session(), body.getLong(), body.getLong()));
    }

    private void renewLeases(ByteBuffer body) {
        while (body.remaining() >= Long.BYTES) {
            sessions.renew(body.getLong(), logNanos);
        }
    }

    private void opening(long session, SessionTable.Opening outcome) {
        switch (outcome) {
            case OPENED -> {
                sessionOpened(session);
                Caller caller = envelope.caller();
                Access access = machine.access();
                if (caller != null && access != null) {
                    access.opened(caller, session);
                }
            }
            case OPEN_ALREADY -> sessionOpened(session);
            case ENDED -> refusal = Refusal.UNKNOWN_SESSION;
            case FULL -> refusal = Refusal.SESSIONS_FULL;
            case IN_USE -> answer = IN_USE;
        }
    }

    private void sessionOpened(long session) {
        opened = session;
        if (level >= FeatureLevel.ETCD) {
            sessions.renew(session, logNanos);
        }
        renewals.renewed(session);
    }

    private void closeSession(Applied at) {
        long session = envelope.session();
        if (sessions.close(session)) {
            ended(at, new long[] {session});
        } else {
            refusal = Refusal.UNKNOWN_SESSION;
        }
    }

    private void expireSessions(Applied at, ByteBuffer body) {
        long[] due = new long[body.remaining() / Long.BYTES];
        for (int i = 0; i < due.length; i++) {
            due[i] = body.getLong();
        }
        long[] open = sessions.end(due);
        if (open.length > 0) {
            SessionListener to = listener;
            for (int i = 0; to != null && i < open.length; i++) {
                to.ends(open[i], at.wallMillis(), machine.holdings(open[i]));
            }
            ended(at, open);
        }
    }

    private void ended(Applied at, long[] ids) {
        for (long id : ids) {
            renewals.ended(id);
        }
        machine.sessionsEnded(at, ids);
        ended = ids;
    }

    private void checkHash(ByteBuffer body) {
        long at = body.getLong();
        long agreed = body.getLong();
        if (hashes.contradicts(at, agreed)) {
            divergence = new Divergence(at, hashes.at(at), agreed);
        }
    }

    private void moved(List<ReplicaAddress> to) {
        for (ReplicaAddress each : to) {
            if (addresses.containsKey(each.replica())) {
                addresses.put(each.replica(), each);
                moves++;
            } else {
                refusal = Refusal.notDone(
                        Reason.CHANGE_REFUSED,
                        "replica " + Long.toHexString(each.replica()) + " is not in the group: add it first");
            }
        }
    }

    /** A configuration change was applied. Its context contains the addresses of new replicas. */
    void configured(Entry entry, Configuration now, List<ReplicaAddress> named) {
        for (ReplicaAddress each : named) {
            addresses.put(each.replica(), each);
        }
        addresses.keySet().removeIf(id -> !now.contains(id));
        moves++;
        passed(entry);
    }

    /**
     * A configuration change is in force that this state, which came from a snapshot, already
     * contained.
     */
    void caughtUp() {
        moves++;
    }

    /** Skips an entry whose configuration change was rejected. */
    void skipped(Entry entry) {
        passed(entry);
    }

    /** Returns the hash of the replicated state. */
    long hash() {
        long hash = StateHashes.mix(index, logNanos);
        hash = StateHashes.mix(hash, sessions.size());
        hash = StateHashes.mix(hash, sessions.answerBytes());
        return StateHashes.mix(hash, machine.hash());
    }

    /**
     * Returns the last index at which a hash was taken since this state was created or restored; 0
     * = none.
     */
    long hashedIndex() {
        return hashedIndex;
    }

    long hashAt(long at) {
        return hashes.at(at);
    }

    /**
     * Returns the answer to the last command. The array is also returned to retries and must not be
     * changed.
     */
    byte[] answer() {
        return answer;
    }

    /** Returns why the last command was rejected; null if it was done. */
    @Nullable
    Refusal refusal() {
        return refusal;
    }

    /** Returns what a user did with the last entry; null if it was none of a user. */
    @Nullable
    Audit audit() {
        Access access = machine.access();
        if (envelope.caller() == null || access == null) {
            return null;
        }
        String why = refusal == null ? "" : refusal.message();
        return switch (envelope.kind()) {
            case Envelope.OPEN_SESSION, Envelope.CREATE_LEASE ->
                new Audit("open session", Long.toHexString(envelope.session()), why, 0);
            case Envelope.CLOSE_SESSION -> new Audit("close session", Long.toHexString(envelope.session()), why, 0);
            default -> {
                Audit done = access.describe(envelope.body(), answer);
                yield why.isEmpty() ? done : new Audit(done.action(), done.what(), why, 0);
            }
        };
    }

    /** Returns whether the last entry that had a payload moved a replica, or another group. */
    boolean wasMove() {
        return envelope.kind() == Envelope.REPLICA_ADDRESS
                || (envelope.kind() == Envelope.COMMAND && machine.keepsGroup(envelope.body()));
    }

    /** Returns the user of the last entry; null if it was none of a user. */
    @Nullable
    Caller caller() {
        return envelope.caller();
    }

    /** Returns the session that the last entry opened, or had already opened before; 0 = none. */
    long opened() {
        return opened;
    }

    /** Returns the sessions that the last entry ended. */
    long[] ended() {
        return ended;
    }

    @Nullable
    Divergence divergence() {
        return divergence;
    }

    /** Discards the divergence, because it is being handled. */
    void forgetDivergence() {
        divergence = null;
    }

    long index() {
        return index;
    }

    /** Returns the feature level of the group. */
    int level() {
        return level;
    }

    /** Returns the term of the last entry applied. */
    long term() {
        return term;
    }

    long logNanos() {
        return logNanos;
    }

    SessionTable sessions() {
        return sessions;
    }

    RenewalRecord renewals() {
        return renewals;
    }

    StateMachine machine() {
        return machine;
    }

    /** Replaces the state machine. The new one must then be given the state of the old one. */
    void replaceMachine(StateMachine by) {
        machine = by;
    }

    @Nullable
    ReplicaAddress address(long replica) {
        return addresses.get(replica);
    }

    /** Returns a counter that grows whenever the configuration or an address may have changed. */
    int moves() {
        return moves;
    }

    /** Returns all addresses, ordered by replica id. */
    List<ReplicaAddress> addresses() {
        return new ArrayList<>(addresses.values());
    }

    /** Returns a snapshot of the whole state, for another thread to read. */
    Chunks freeze() {
        // The kept answers are part of the snapshot. A replica that restored it without them would
        // execute a retried command again (thesis §5.1).
        GroupSnapshot.Header header = new GroupSnapshot.Header(logNanos, level, hashes, addresses());
        return GroupSnapshot.of(header, sessions.freeze(level >= FeatureLevel.SESSION_OWNERS), machine.freeze());
    }

    /**
     * Returns the initial snapshot of a new group. It has no sessions and no state of the state
     * machine.
     */
    static Chunks initialSnapshot(List<ReplicaAddress> replicas, SessionTable.Limits limits) {
        TreeMap<Long, ReplicaAddress> addresses = new TreeMap<>();
        int common = FeatureLevel.NEWEST;
        for (ReplicaAddress each : replicas) {
            addresses.put(each.replica(), each);
            common = Math.min(common, each.level());
        }
        int level = Math.max(common, FeatureLevel.FIRST);
        GroupSnapshot.Header header =
                new GroupSnapshot.Header(0, level, new StateHashes(), new ArrayList<>(addresses.values()));
        return GroupSnapshot.of(header, new SessionTable(limits).freeze());
    }

    /**
     * Restores a snapshot.
     *
     * @throws IllegalArgumentException if it is damaged or of a newer release
     */
    void restore(Chunks content, long atIndex, long atTerm) {
        become(IncrementalTask.finish(reading(content)), atIndex, atTerm);
    }

    /**
     * Starts to read a snapshot, without changing this state.
     *
     * @throws IllegalArgumentException if it is damaged or of a newer release; also in each step
     */
    IncrementalTask<Restored> reading(Chunks content) {
        return reading(new GroupSnapshot.Reader(content));
    }

    IncrementalTask<Restored> reading(GroupSnapshot.Reader reader) {
        checkUnderstood(reader.header().level());
        return new GroupSnapshot.Restoration(reader, machine);
    }

    /** Replaces this state by a snapshot that has been read. */
    void become(Restored restored, long atIndex, long atTerm) {
        GroupSnapshot.Header header = restored.header();
        sessions.become(restored.sessions());
        restored.machine().run();
        logNanos = header.logNanos();
        level = header.level();
        machine.runsAt(level);
        hashes = header.hashes();
        addresses.clear();
        for (ReplicaAddress each : header.addresses()) {
            addresses.put(each.replica(), each);
        }
        moves++;
        index = atIndex;
        term = atTerm;
        hashedIndex = 0;
        renewals.clear();
    }
}
