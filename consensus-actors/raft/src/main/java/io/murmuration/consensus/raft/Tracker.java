package io.murmuration.consensus.raft;

import io.murmuration.consensus.raft.Quorum.Vote;
import io.murmuration.consensus.raft.Quorum.VoteResult;
import org.jspecify.annotations.Nullable;

/**
 * What a replica knows about all replicas of its group, itself included: their progress while it is
 * the leader, their votes while it campaigns. Lookups and {@link #committed} allocate nothing.
 *
 * <p>Belongs to the core's thread.
 */
public final class Tracker {

    /** With more learners than this, each gets its entries in batches. */
    static final int FEW_LEARNERS = 32;

    private final int maxInflightMessages;
    private final long maxInflightBytes;
    private final Quorum.Acknowledged matches = this::match;
    private final Quorum.Acknowledged rounds = this::round;
    private long ended;
    private Configuration configuration = Configuration.EMPTY;
    private Progress[] peers = {};
    private long[] scratch = {};

    /**
     * Creates an empty tracker.
     *
     * @param maxInflightMessages see {@link Inflight}
     * @param maxInflightBytes see {@link Inflight}
     */
    public Tracker(int maxInflightMessages, long maxInflightBytes) {
        this.maxInflightMessages = maxInflightMessages;
        this.maxInflightBytes = maxInflightBytes;
    }

    public Configuration configuration() {
        return configuration;
    }

    /**
     * Changes to a new configuration. Replicas that stay keep their progress, also if a learner
     * becomes a voter or the reverse. Removed ones are forgotten. New ones are probed at {@code
     * lastIndex}; they count as active, so that a leader does not step down before they can answer.
     */
    public void switchTo(Configuration to, long lastIndex) {
        ReplicaSet replicas = to.replicas();
        Progress[] next = new Progress[replicas.size()];
        for (int i = 0; i < next.length; i++) {
            long id = replicas.at(i);
            Progress known = get(id);
            next[i] = known == null ? newcomer(id, lastIndex) : known;
            next[i].learner = to.isLearner(id);
            next[i].batched = next[i].learner && to.learners().size() > FEW_LEARNERS;
        }
        peers = next;
        configuration = to;
        scratch = new long[next.length];
    }

    private Progress newcomer(long id, long lastIndex) {
        Inflight inflight = new Inflight(maxInflightMessages, maxInflightBytes);
        Progress progress = new Progress(id, Math.max(lastIndex, 1), inflight);
        progress.recentActive = true;
        return progress;
    }

    /** Returns what is known about this replica, null if it is not in the configuration. */
    public @Nullable Progress get(long id) {
        int low = 0;
        int high = peers.length - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            Progress peer = peers[middle];
            if (peer.id == id) {
                return peer;
            }
            if (peer.id < id) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return null;
    }

    /** Returns the number of replicas. */
    public int size() {
        return peers.length;
    }

    /** Returns what is known about the replica at this position, in ascending order of ids. */
    public Progress at(int place) {
        return peers[place];
    }

    /**
     * Returns the last index that the voters have committed by their acknowledgements; {@link
     * Long#MAX_VALUE} if there are no voters.
     */
    public long committed() {
        return Quorum.committedIndex(configuration.voters(), configuration.outgoing(), matches, scratch);
    }

    /** Returns the last round of heartbeats that a majority answered. */
    long confirmedRound() {
        return Quorum.committedIndex(configuration.voters(), configuration.outgoing(), rounds, scratch);
    }

    private long round(long id) {
        Progress peer = get(id);
        return peer == null ? 0 : peer.confirmedRound;
    }

    private long match(long id) {
        Progress peer = get(id);
        return peer == null ? 0 : peer.match;
    }

    /** Returns whether there is only one voter. */
    public boolean isSingleton() {
        return configuration.voters().size() == 1 && !configuration.isJoint();
    }

    /**
     * Returns whether the voters that were heard lately are a quorum; a leader marks itself as
     * heard.
     */
    public boolean quorumActive() {
        return count(id -> {
            Progress peer = get(id);
            return peer != null && peer.recentActive ? Vote.GRANTED : Vote.REFUSED;
        });
    }

    /** Returns whether these votes are a majority. */
    public boolean count(Quorum.Votes votes) {
        return Quorum.vote(configuration.voters(), configuration.outgoing(), votes) == VoteResult.WON;
    }

    /** Removes all votes. */
    public void resetVotes() {
        for (Progress peer : peers) {
            peer.vote = Vote.MISSING;
        }
    }

    /**
     * Records a vote. The first one of each replica counts; votes of replicas outside the
     * configuration are ignored.
     */
    public void recordVote(long id, boolean granted) {
        Progress peer = get(id);
        if (peer != null && peer.vote == Vote.MISSING) {
            peer.vote = granted ? Vote.GRANTED : Vote.REFUSED;
        }
    }

    /** Returns the state of the election. */
    public VoteResult tally() {
        return tally(0);
    }

    /**
     * Returns the state of the election.
     *
     * @param ended the replica whose vote is not waited for; 0 for none
     */
    VoteResult tally(long ended) {
        this.ended = ended;
        return Quorum.vote(configuration.voters(), configuration.outgoing(), this::vote);
    }

    private Vote vote(long id) {
        Progress peer = get(id);
        Vote vote = peer == null ? Vote.MISSING : peer.vote;
        return vote == Vote.MISSING && id == ended ? Vote.REFUSED : vote;
    }
}
