package io.murmuration.consensus.raft;

import io.murmuration.gossip.random.SeededRandom;
import java.util.List;

/**
 * State shared by all parts of the core: this replica's term, vote and role, its log and its peers.
 * The transitions between roles are here, since they change all of it.
 */
final class Replica {

    /** No replica. */
    static final long NONE = 0;

    final RaftSettings settings;
    final RaftLog log;
    final Tracker tracker;
    final Outbox outbox = new Outbox();
    final RaftCounters counters = new RaftCounters();
    final LeaseGrant leaseGrant;

    long nowNanos;
    long term;
    long vote;
    long leader;
    Role role = Role.FOLLOWER;

    /** Ticks since the leader was heard or, on a leader, since its quorum was last checked. */
    int electionElapsed;

    int heartbeatElapsed;
    int randomizedElectionTicks;

    /** The last configuration change that may be in the log and not applied. */
    long pendingConfigIndex;

    /** The entry by which this leader has made itself the only voter; 0 = it was elected. */
    private long takeOverIndex;

    /** The replica that leadership is being transferred to. */
    long transferee;

    long uncommittedBytes;

    /** Whether the state machine is installing a snapshot. */
    boolean stateReplaced;

    /**
     * Writes that were handed out, and whose {@link RaftMessage.StorageAppended} is still to come.
     */
    int writesUnderWay;

    /** How many of them must end before the term and the vote are durable. */
    int writesBeforeVote;

    private final SeededRandom random;
    private final Runnable onReset;

    /**
     * @param onReset called whenever the term or the role changes, so that the parts reset their
     *     state
     */
    Replica(RaftSettings settings, LogStore store, long seed, Runnable onReset) {
        this.settings = settings;
        this.log = new RaftLog(
                store, settings.flow().maxApplyingBytes(), !settings.switches().asyncStorage());
        this.tracker = new Tracker(
                settings.flow().maxInflightMessages(), settings.flow().maxInflightBytes());
        this.leaseGrant = new LeaseGrant();
        this.random = new SeededRandom(seed);
        this.onReset = onReset;
    }

    long id() {
        return settings.id();
    }

    boolean isLeader() {
        return role == Role.LEADER;
    }

    /**
     * Returns whether this replica may campaign: it is a voter, and no snapshot is replacing its
     * log or state.
     */
    boolean isPromotable() {
        Progress self = tracker.get(id());
        return self != null && !self.learner && log.unstable().snapshot() == null && !stateReplaced;
    }

    boolean isOnlyVoter() {
        Configuration now = tracker.configuration();
        return !now.isJoint() && now.voters().size() == 1 && now.isVoter(id());
    }

    /** Returns whether this leader has taken over, and not yet applied that it votes alone. */
    boolean isTakingOver() {
        return takeOverIndex > log.applied();
    }

    /** Returns whether a new term or vote is on its way to the disk. */
    boolean isStoringVote() {
        return writesBeforeVote > 0;
    }

    void becomeFollower(long newTerm, long newLeader) {
        if (isLeader()) {
            counters.stepDowns++;
        }
        reset(newTerm);
        leader = newLeader;
        role = Role.FOLLOWER;
    }

    /** Changes neither term nor vote, since a pre-vote decides nothing. */
    void becomePreCandidate() {
        requireNot(Role.LEADER, Role.PRE_CANDIDATE);
        tracker.resetVotes();
        leader = NONE;
        role = Role.PRE_CANDIDATE;
    }

    void becomeCandidate() {
        requireNot(Role.LEADER, Role.CANDIDATE);
        reset(term + 1);
        vote = id();
        role = Role.CANDIDATE;
    }

    /**
     * Takes the lead and appends a no-op. Entries of earlier terms are committed only together with
     * one of this term (thesis §3.6.2), and reads wait for that (thesis §6.4). Without the no-op,
     * both would depend on a client's next write.
     */
    void becomeLeader() {
        requireNot(Role.FOLLOWER, Role.LEADER);
        lead();
        // Entries that are not applied may contain configuration changes: none is proposed before
        // all present entries are applied.
        pendingConfigIndex = log.lastIndex();
        append(List.of(Entry.empty(term, log.lastIndex() + 1)));
    }

    /**
     * Takes the lead with the vote of an arbiter. The change is the first entry, so that a replica
     * with any entry of this term knows that it no longer votes.
     */
    void takeOver(ConfigChange change) {
        lead();
        takeOverIndex = log.lastIndex() + 1;
        pendingConfigIndex = takeOverIndex;
        append(List.of(new Entry(term, takeOverIndex, EntryType.CONFIGURATION, change.encode())));
    }

    private void lead() {
        reset(term);
        leader = id();
        role = Role.LEADER;
        counters.electionsWon++;
        Progress self = tracker.get(id());
        if (self != null) {
            self.becomeReplicate();
            // The leader gets no heartbeat replies from itself, yet it counts in its own quorum.
            self.recentActive = true;
        }
    }

    private void requireNot(Role from, Role to) {
        if (role == from) {
            throw new IllegalStateException(
                    "replica " + Long.toHexString(id()) + " cannot go from " + from + " to " + to);
        }
    }

    private void reset(long newTerm) {
        if (term != newTerm) {
            term = newTerm;
            // Only a new term frees the vote. A change of role within a term must keep it.
            vote = NONE;
        }
        leader = NONE;
        electionElapsed = 0;
        heartbeatElapsed = 0;
        drawElectionTicks();
        transferee = NONE;
        pendingConfigIndex = 0;
        takeOverIndex = 0;
        uncommittedBytes = 0;
        tracker.resetVotes();
        long last = log.lastIndex();
        for (int i = 0; i < tracker.size(); i++) {
            Progress peer = tracker.at(i);
            // A leader first assumes that each peer has its whole log, and goes back from there
            // when the peer rejects (thesis §3.5).
            peer.restart(peer.id == id() ? last : 0, last + 1);
        }
        onReset.run();
    }

    private void drawElectionTicks() {
        RaftSettings.Elections elections = settings.elections();
        int ticks = elections.electionTicks();
        int handicap = (RaftSettings.Elections.TOP_PRIORITY - elections.priority()) * ticks / 10;
        // Equal timeouts would split the votes again and again (thesis §3.4).
        randomizedElectionTicks = ticks + random.nextInt(ticks) + handicap;
    }

    /** Returns a random number of ticks, from 0 to below {@code bound}. */
    int drawTicks(int bound) {
        return bound <= 1 ? 0 : random.nextInt(bound);
    }

    /**
     * Appends to the own log, and acknowledges it to itself once it is durable (thesis §10.2.1). A
     * leader that counted its copy earlier could commit an entry that only a minority has after a
     * crash.
     */
    void append(List<Entry> entries) {
        log.append(entries);
        outbox.sendDurably(new RaftMessage.AppendReply(id(), id(), term, log.lastIndex(), false, 0, 0));
    }

    /**
     * Returns whether the leader has committed an entry of its own term, so that it knows the
     * commit index.
     */
    boolean hasCommittedInTerm() {
        return log.term(log.committed()) == term;
    }
}
