package io.murmuration.consensus.raft;

/**
 * What the leader knows about one peer, and what it may send to it. Always {@code match < next};
 * the entries between them are on their way.
 *
 * <pre>
 *        agreed on an index             entries it needs are compacted
 *  PROBE ─────────────────▶ REPLICATE ─────────────────────────▶ SNAPSHOT
 *    ▲ ◀──────────────────────┘  ▲                                  │ │
 *    │   rejected, unreachable   └── snapshot joins the log again ──┘ │
 *    └────────────────── snapshot reported, or failed ────────────────┘
 * </pre>
 *
 * <p>Belongs to the core's thread; only its owner changes fields.
 */
public final class Progress {

    /** How entries are sent. */
    public enum State {
        /** One message at a time, until it is known where the logs agree. */
        PROBE,
        /** Continuously, without waiting for replies. */
        REPLICATE,
        /** Not at all: a snapshot is being sent. */
        SNAPSHOT
    }

    final long id;
    final Inflight inflight;

    /** The last index where the peer's log is known to agree. */
    long match;

    /** The index of the entry to be sent next. In SNAPSHOT one after the snapshot's. */
    long next;

    /** The highest commit index that was sent to the peer; lowered if a message was lost. */
    long sentCommit;

    State state = State.PROBE;

    /** In SNAPSHOT, the index of the snapshot that is sent; else 0. */
    long pendingSnapshot;

    /** Whether the peer was heard since the last check of the quorum. */
    boolean recentActive;

    /** Whether it was heard between the last two checks. */
    private boolean activeBefore;

    /** How many replies to entries and heartbeats have come from it. */
    long replies;

    /** Whether no entries are sent until the peer is heard again. */
    boolean paused;

    boolean learner;

    /** Whether it is one of many learners, which get their entries in batches. */
    boolean batched;

    /** The last index of the batch that is sent to it. Later entries wait for the next one. */
    long batchEnd;

    /** The last index of the log at the last heartbeat. */
    private long lastAtHeartbeat;

    /** Whether it had all entries up to the heartbeat before, at the last one. */
    private boolean keptUp;

    /** The last round of heartbeats in which it confirmed the leader. */
    long confirmedRound;

    /** Whether it was in the majority that answered first when all were asked last. */
    boolean quick;

    /** The peer's vote in the present election. */
    Quorum.Vote vote = Quorum.Vote.MISSING;

    Progress(long id, long next, Inflight inflight) {
        this.id = id;
        this.next = next;
        this.inflight = inflight;
    }

    /** Resets everything but its id and its vote, at the start of a term. */
    void restart(long newMatch, long newNext) {
        enter(State.PROBE);
        // A match index of an earlier term proves nothing: another leader may have replaced the
        // peer's entries since then.
        match = newMatch;
        next = newNext;
        sentCommit = 0;
        recentActive = false;
        activeBefore = false;
        batchEnd = 0;
        keptUp = false;
    }

    /** A heartbeat is due, and the log ends at this index. */
    void heartbeat(long lastIndex) {
        keptUp = match >= lastAtHeartbeat;
        lastAtHeartbeat = lastIndex;
    }

    /** Returns whether it gets nothing before its next batch. One that catches up never waits. */
    boolean awaitsBatch() {
        return batched && state == State.REPLICATE && next > batchEnd;
    }

    /** The quorum has been checked. */
    void checked() {
        activeBefore = recentActive;
        recentActive = false;
    }

    private void enter(State newState) {
        paused = false;
        pendingSnapshot = 0;
        state = newState;
        inflight.reset();
    }

    /** Probes again where the logs agree; after a snapshot, from its end on. */
    void becomeProbe() {
        long behindSnapshot = state == State.SNAPSHOT ? pendingSnapshot + 1 : 0;
        enter(State.PROBE);
        next = Math.max(match + 1, behindSnapshot);
        sentCommit = Math.min(sentCommit, next - 1);
    }

    /** Sends continuously, from where the logs agree. */
    void becomeReplicate() {
        enter(State.REPLICATE);
        next = match + 1;
    }

    /** Waits for the snapshot with this index, which includes the commit index. */
    void becomeSnapshot(long index) {
        enter(State.SNAPSHOT);
        pendingSnapshot = index;
        next = index + 1;
        sentCommit = index;
    }

    /**
     * Notes that {@code count} entries, from {@code next} on, were sent in one message; 0 = a
     * message that only probes.
     *
     * @throws IllegalStateException in SNAPSHOT, where no entries may be sent
     */
    void sentEntries(int count, long sizeBytes) {
        switch (state) {
            case REPLICATE -> {
                // The next message follows without waiting for the reply. That is safe, since the
                // peer checks the entry before each message (pipelining, thesis §10.2.2).
                if (count > 0) {
                    next += count;
                    inflight.add(next - 1, sizeBytes);
                }
                paused = inflight.isFull();
            }
            case PROBE -> paused |= count > 0;
            case SNAPSHOT ->
                throw new IllegalStateException(
                        "entries sent to replica " + Long.toHexString(id) + ", which waits for a snapshot");
        }
    }

    /**
     * Returns whether sending this commit index may advance the peer's: it can commit up to {@code
     * next − 1} only, and may have been told so already.
     */
    boolean canBumpCommit(long commit) {
        return commit > sentCommit && sentCommit < next - 1;
    }

    /** Notes the commit index that was sent. */
    void sentCommit(long commit) {
        sentCommit = commit;
    }

    /** Notes that the peer's log agrees up to {@code index}; false if that is known. */
    boolean maybeUpdate(long index) {
        // Replies may be duplicated or reordered, and an old one must not lower the match index.
        if (index <= match) {
            return false;
        }
        match = index;
        next = Math.max(next, index + 1);
        paused = false;
        return true;
    }

    /**
     * Notes that the peer rejected entries after {@code rejected}; false if the reply is outdated
     * or a duplicate.
     *
     * @param hint the last index that may agree
     */
    boolean maybeDecreaseTo(long rejected, long hint) {
        if (state == State.REPLICATE) {
            if (rejected <= match) {
                return false;
            }
            next = match + 1;
        } else {
            // Only the reply to the present probe counts. An older one would restart the search.
            if (rejected != next - 1) {
                return false;
            }
            next = Math.max(Math.min(rejected, hint + 1), match + 1);
            paused = false;
        }
        sentCommit = Math.min(sentCommit, next - 1);
        return true;
    }

    public long id() {
        return id;
    }

    /** Returns the last index where the peer's log is known to agree. */
    public long match() {
        return match;
    }

    /** Returns the index of the entry to be sent next. */
    public long next() {
        return next;
    }

    public State state() {
        return state;
    }

    /** Says whether the peer was heard since the last check of the quorum. */
    public boolean recentActive() {
        return recentActive;
    }

    /**
     * Says whether the peer was heard since the last check of the quorum, or between that and the
     * one before: so a peer that answers counts as heard at any time.
     */
    public boolean isHeard() {
        return recentActive || activeBefore;
    }

    /** Returns a number that rises with each of its replies. */
    public long replies() {
        return replies;
    }

    /** Says whether no entries may be sent for now. */
    public boolean isPaused() {
        return paused || state == State.SNAPSHOT;
    }

    /** Returns the index of the snapshot on its way, 0 = none. */
    public long pendingSnapshot() {
        return pendingSnapshot;
    }

    public boolean isLearner() {
        return learner;
    }

    /** Returns whether it is a learner that gets batches, and lacks only the last two at most. */
    public boolean keepsUpWithBatches() {
        return batched && keptUp && state == State.REPLICATE;
    }

    /** Returns the number of unanswered messages with entries. */
    public int inflightCount() {
        return inflight.count();
    }

    /** Returns whether their limit is reached. */
    public boolean inflightFull() {
        return inflight.isFull();
    }
}
