package io.murmuration.consensus.group;

import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.machine.Audit;
import io.murmuration.consensus.raft.DiskSpace;
import io.murmuration.consensus.raft.Raft;
import io.murmuration.consensus.raft.Role;
import org.jspecify.annotations.Nullable;

/**
 * State shared by all request handlers of a replica: the Raft core, the applied state and its age,
 * the effects, the time of the current turn, and whether this replica is the leader.
 */
final class ReplicaContext {

    /** Maximum length of the reason for a stop, which is part of every rejection. */
    private static final int MAX_REASON = 1_000;

    /** The age of a state that no leader has confirmed yet. */
    static final long UNKNOWN_AGE = Long.MAX_VALUE;

    final GroupSettings settings;
    final GroupState state;
    final GroupEffects effects;
    final HeldRedirects heldRedirects = new HeldRedirects();
    final PermitGate gate;
    final LagMonitor lag = new LagMonitor();

    /** As it was measured last. */
    DiskSpace disk = DiskSpace.UNLIMITED;

    /** The space that a snapshot has, if the log has freed all that it can and is still short. */
    long snapshotRoomBytes = Long.MAX_VALUE;

    private @Nullable Raft raft;
    private long nowNanos;
    private long wallMillis;
    /** Local time less log time. */
    private long logOffsetNanos;

    private long latestLogNanos;
    private boolean confirmed;
    private long freshAtNanos;
    private boolean leads;
    private boolean ready;
    private boolean retired;
    private boolean machineAvailable = true;
    private long term;
    private String stoppedBecause = "";

    ReplicaContext(GroupSettings settings, GroupState state, GroupEffects effects) {
        this.settings = settings;
        this.state = state;
        this.effects = effects;
        gate = new PermitGate(this::respond);
    }

    void begin(Raft core) {
        raft = core;
    }

    Raft raft() {
        Raft core = raft;
        if (core == null) {
            throw new IllegalStateException("start() must be called first");
        }
        return core;
    }

    /** Returns how much state the own disk holds. */
    long diskHeldBytes() {
        return disk.freeBytes() == Long.MAX_VALUE ? Long.MAX_VALUE : disk.heldBytes(snapshotRoomBytes);
    }

    boolean hasBegun() {
        return raft != null;
    }

    /** Sets the time of the turn that starts. */
    void at(long now, long wall) {
        nowNanos = now;
        wallMillis = wall;
    }

    long nowNanos() {
        return nowNanos;
    }

    /**
     * Returns whether this replica has lost its leadership since the last call. This is also the
     * case if it has been elected again in a later term.
     */
    boolean hasLost() {
        // The term counts too: between two terms of this replica, another leader may have
        // overwritten its proposals.
        boolean lost = leads && (raft().role() != Role.LEADER || raft().term() != term);
        if (lost) {
            leads = false;
            ready = false;
        }
        return lost;
    }

    /** Notes whether this replica has been elected. */
    void lookForElection() {
        if (!leads && raft().role() == Role.LEADER) {
            leads = true;
            term = raft().term();
        }
    }

    /** Returns whether this leader has just applied the first entry of its own term. */
    boolean hasBecomeReady() {
        // A new leader has all committed entries, but knows which they are only when its no-op is
        // committed (thesis §6.4). Until that is applied, its state may be out of date.
        if (!leads || ready || state.term() != term) {
            return false;
        }
        ready = true;
        // The monotonic clocks of two machines cannot be compared, so log time continues from the
        // last entry. The time without a leader does not count.
        logOffsetNanos = nowNanos - state.logNanos();
        latestLogNanos = state.logNanos();
        return true;
    }

    boolean leads() {
        return leads;
    }

    /** Returns whether this replica is the leader and has applied all entries of earlier terms. */
    boolean isReady() {
        return ready;
    }

    /** Returns the same between two turns, when the core may have lost its leadership. */
    boolean isReadyNow() {
        return ready && raft().role() == Role.LEADER && raft().term() == term;
    }

    /** Sets whether the state machine can be used. It cannot while it is rebuilt. */
    void setMachineAvailable(boolean whole) {
        machineAvailable = whole;
    }

    boolean isMachineAvailable() {
        return machineAvailable;
    }

    void retire() {
        retired = true;
    }

    boolean isRetired() {
        return retired;
    }

    /** Returns whether this replica accepts requests that only a leader may answer. */
    boolean serves() {
        return leads && !retired;
    }

    /** Returns why this group takes no command of a client; empty if it does. */
    String whyNoCommands() {
        return gate.permit().whyNoCommands(settings.group().equals(GroupSettings.STORE));
    }

    /** Returns whether this replica accepts proposals now. */
    boolean proposes() {
        return ready && raft().transferee() == 0;
    }

    /** This replica stops. The reason becomes part of every rejection. */
    void stop(String why) {
        stoppedBecause = why.length() > MAX_REASON ? why.substring(0, MAX_REASON) + "..." : why;
        heldRedirects.stop();
        sendHeldRedirects();
    }

    /** Returns the rejection of a request that was not started before the stop. */
    Refusal stopped() {
        return Refusal.stopped(stoppedBecause);
    }

    /** Returns the rejection of a request that was in progress at the stop. */
    Refusal stoppedDuringRequest() {
        return Refusal.stoppedDuringRequest(stoppedBecause);
    }

    /**
     * Returns log time. A new leader continues from the log time of the last entry of its
     * predecessors and adds its own monotonic time, so log time never goes back. All TTLs and
     * delays use it. It is independent of wall clocks, and stands still without a permit.
     */
    long logNanos() {
        if (gate.isOpen()) {
            latestLogNanos = Math.max(latestLogNanos, nowNanos - logOffsetNanos);
        }
        return latestLogNanos;
    }

    /** Lets log time continue from where it stood while there was no permit. */
    void resumeLogTime() {
        logOffsetNanos = nowNanos - latestLogNanos;
    }

    /**
     * Everything that was committed at this time is applied: a confirmed leader was asked for its
     * commit index then.
     */
    void freshAt(long nanos) {
        if (!confirmed || nanos - freshAtNanos > 0) {
            confirmed = true;
            freshAtNanos = nanos;
        }
    }

    /**
     * Returns the maximum age of this replica's state, {@link #UNKNOWN_AGE} if no leader has
     * confirmed it yet.
     */
    long ageNanos() {
        return confirmed ? Math.max(0, nowNanos - freshAtNanos) : UNKNOWN_AGE;
    }

    long wallMillis() {
        return wallMillis;
    }

    void respond(long origin, Response response) {
        if (origin != Proposals.NO_CLIENT) {
            effects.respond(origin, response);
        }
    }

    void refuse(long origin, long id, Refusal refusal) {
        respond(origin, refusal.of(id));
    }

    /**
     * Reports what a user has done, or was refused. Only the leader does, so that each request is
     * reported once.
     */
    void audited(Caller caller, @Nullable Audit audit) {
        if (audit != null && leads && !caller.isAnonymous()) {
            effects.publish(new GroupEvent.Audited(caller, audit));
        }
    }

    /** Answers a command that was applied. */
    void done(long origin, long id, byte[] body) {
        respond(origin, answerOf(id, body));
    }

    /** Returns the answer to a command that was applied. */
    Response answerOf(long id, byte[] body) {
        return body.length > Response.MOST_BODY_BYTES
                ? Refusal.answerTooLarge(Outcome.DONE, "the command was done, but its answer", body)
                        .of(id)
                : new Response.Done(id, state.index(), 0, body);
    }

    /**
     * Redirects the client to the leader, or to the replica that leadership is being transferred
     * to.
     */
    void redirectToLeader(long origin, long id) {
        long leader = raft().leader();
        if (heldRedirects.holds(origin, id, leader)) {
            return;
        }
        if (leader == raft().id()) {
            leader = raft().transferee();
        }
        // The address saves the client from trying one replica after another (thesis §6.2).
        ReplicaAddress address = state.address(leader);
        respond(origin, new Response.NotLeader(id, leader, address == null ? "" : address.endpoint()));
    }

    /** Sends the redirects that have waited for an election, if it has ended or takes too long. */
    void sendHeldRedirects() {
        for (HeldRedirects.Held held : heldRedirects.takeDue(raft().leader())) {
            redirectToLeader(held.origin(), held.id());
        }
    }
}
