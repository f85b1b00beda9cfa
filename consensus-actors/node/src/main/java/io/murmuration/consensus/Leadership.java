package io.murmuration.consensus;

import akka.annotation.InternalApi;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.session.SessionState;
import io.murmuration.consensus.worker.LeadershipValidity;

/**
 * Leadership of an election that this node has won. Thread-safe.
 *
 * <p>{@link #isValid} returns false <em>before</em> anyone else can lead, provided that clocks
 * drift no more than stated and this process does not pause between the check and the action. Use
 * the {@link #epoch} for safety beyond that: as a {@link #guard} in a transaction of the store, or
 * at a resource that rejects lower numbers.
 */
public final class Leadership {

    private final String election;
    private final long epoch;
    private final Session session;
    private final LeadershipValidity leadershipValidity;

    @InternalApi
    public Leadership(String election, long epoch, Session session, LeadershipValidity leadershipValidity) {
        this.election = election;
        this.epoch = epoch;
        this.session = session;
        this.leadershipValidity = leadershipValidity;
    }

    /** Returns the name of the election. */
    public String election() {
        return election;
    }

    /** Returns the fencing token. A later leader has a larger one. */
    public long epoch() {
        return epoch;
    }

    /**
     * Returns until when, as far as is known, no other candidate can lead, on the node's own clock.
     */
    public long validUntilNanos() {
        return session.validUntilNanos();
    }

    /**
     * Returns whether this node certainly leads at this moment. Call it right before each action.
     */
    public boolean isValid() {
        return session.state() != SessionState.LOST
                && leadershipValidity.isValid(session.validUntilNanos(), session.nowNanos());
    }

    /** Makes {@link #isValid} false for good, before the election is given up. */
    @InternalApi
    public void invalidate() {
        leadershipValidity.end();
    }

    /** Returns a condition for transactions that should only run while this node leads. */
    public Compare guard() {
        return Compare.leads(election, epoch);
    }

    @Override
    public String toString() {
        return election + " under epoch " + epoch;
    }
}
