package io.murmuration.consensus.raft;

import io.murmuration.consensus.raft.Quorum.VoteResult;
import io.murmuration.consensus.raft.RaftMessage.RequestVote;
import io.murmuration.consensus.raft.RaftMessage.VoteReply;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Elections (Raft §5.2, §5.4.1), with a pre-vote before each campaign (thesis §9.6). Voters that
 * hear the leader ignore candidates (thesis §4.2.3).
 *
 * <p>Storing a vote may take longer than the election timeout. A replica that stores one neither
 * campaigns nor answers pre-votes, so no further term begins before a majority has stored its
 * votes. A candidate counts these also after its timeout.
 */
final class Election {

    /** Why a replica campaigns. */
    enum Cause {
        TIME_OUT,
        HINT,
        TRANSFER
    }

    /** Limit of the entries that are read at a time in search of a configuration change. */
    private static final long PAGE_BYTES = 1 << 20;

    private static final int PAGES = 4;

    private final Replica replica;
    private final Replication replication;

    /**
     * Limit of early campaigns after one hint; after that, campaigns wait for the election timeout.
     */
    private static final int EARLY_CAMPAIGNS = 10;

    /**
     * The last leader, if its process has probably ended, until another leader is heard; 0 = none.
     */
    private long hintedLeader;

    /** No committed entry up to this index is a configuration change that has to be applied. */
    private long searchedIndex;

    /** Ticks for which the leader still counts as heard, whatever the role is. */
    private int heardTicksLeft;

    private int hintTicksLeft;
    private int hintCampaignsLeft;

    /** Whether a replica with a higher id campaigns early too: this one then lets it win. */
    private boolean letsOtherWin;

    /**
     * The last pre-vote that was ignored because of the leader, since the leader was last heard.
     */
    private @Nullable RequestVote ignoredPreVote;

    /** Term and index of the last entry that a live replica is known to have; 0, 0 = unknown. */
    private long leastTerm;

    private long leastIndex;

    /**
     * Whether the leader asked this replica to campaign, which has to wait until its lease ends.
     */
    private boolean transferDue;

    /**
     * The voters that have voted for this replica in its term; null unless it has been a candidate
     * in this term, and only a pre-candidate since.
     */
    private @Nullable ReplicaSet electors;

    Election(Replica replica, Replication replication) {
        this.replica = replica;
        this.replication = replication;
    }

    /** Resets what belongs to a single term or role. */
    void reset() {
        transferDue = false;
        electors = null;
        ignoredPreVote = null;
    }

    /** Handles a tick of a replica that is not the leader. */
    void tick() {
        heardTicksLeft = Math.max(0, heardTicksLeft - 1);
        // The timer waits for the disk. Otherwise a slow disk would end every election before its
        // votes are durable.
        if (replica.isStoringVote()) {
            return;
        }
        replica.electionElapsed++;
        if (transferDue && !leaseGranted()) {
            transferDue = false;
            campaign(Cause.TRANSFER);
            return;
        }
        if (hintedLeader != Replica.NONE && hintTicksLeft-- <= 0 && mayHeedHint()) {
            if (hintCampaignsLeft-- > 0) {
                // The others may get the hint later, or the votes were split: try again.
                drawHintTicks(1);
                campaign(Cause.HINT);
                return;
            }
            hintedLeader = Replica.NONE;
        }
        // The only replica of a group waits for no leader.
        boolean alone = replica.tracker.size() == 1 && replica.role == Role.FOLLOWER;
        boolean due = replica.electionElapsed >= replica.randomizedElectionTicks || alone;
        if (due && replica.settings.elections().priority() > 0 && replica.isPromotable()) {
            replica.electionElapsed = 0;
            campaign(Cause.TIME_OUT);
        }
    }

    private boolean mayHeedHint() {
        boolean leaderless = replica.leader == Replica.NONE || replica.leader == hintedLeader;
        return replica.role != Role.CANDIDATE
                && leaderless
                && replica.settings.switches().preVote()
                && replica.settings.elections().priority() > 0
                && replica.isPromotable();
    }

    /**
     * Handles a hint that the leader's process has ended. The next campaign starts early, and this
     * voter no longer ignores candidates because of that leader. The votes are counted as always.
     */
    void hint(long leader) {
        if (leader != Replica.NONE && leader == replica.leader && !replica.isLeader()) {
            hintedLeader = leader;
            hintCampaignsLeft = EARLY_CAMPAIGNS;
            drawHintTicks(0);
            // Its sender had the hint sooner, and would ask again only after some ticks.
            RequestVote early = ignoredPreVote;
            ignoredPreVote = null;
            if (early != null && !ignores(early)) {
                onRequestVote(early);
            } else if (goesFirst() && mayHeedHint() && !replica.isStoringVote()) {
                drawHintTicks(1);
                campaign(Cause.HINT);
            }
        }
    }

    /**
     * Returns whether this is the voter with the highest id but the leader: it waits for no tick.
     */
    private boolean goesFirst() {
        ReplicaSet others = replica.tracker.configuration().voters().without(hintedLeader);
        return !others.isEmpty() && others.at(others.size() - 1) == replica.id();
    }

    private void drawHintTicks(int least) {
        hintTicksLeft = least + replica.drawTicks(replica.settings.elections().hintTicks() + 1);
    }

    /** Handles a message of the leader, which ends any hint against it. */
    void leaderHeard() {
        ignoredPreVote = null;
        hintedLeader = Replica.NONE;
        replica.electionElapsed = 0;
        heardTicksLeft = replica.settings.elections().electionTicks();
    }

    /** Returns whether this replica leads, or has heard a leader within an election timeout. */
    boolean hearsLeader() {
        return replica.isLeader() || heardTicksLeft > 0;
    }

    /** Returns whether this replica may vote for itself in a new term. */
    boolean mayCampaign() {
        if (replica.isLeader() || !replica.isPromotable() || replica.outbox.isSilent() || leaseGranted()) {
            return false;
        }
        long lastIndex = replica.log.lastDurable();
        return !isTooShort(replica.log.term(lastIndex), lastIndex);
    }

    /** Starts a campaign, unless this replica must not or could not win. */
    void campaign(Cause cause) {
        if (!mayCampaign()) {
            return;
        }
        if (hasUnappliedChange()) {
            // Counting votes by a configuration that is already replaced could elect two leaders.
            return;
        }
        // A pre-vote keeps a replica that is cut off from raising its term, which would depose the
        // leader on its return (thesis §9.6). A transfer is meant to depose the leader.
        boolean preVote = replica.settings.switches().preVote() && cause != Cause.TRANSFER;
        letsOtherWin = false;
        if (preVote) {
            replica.counters.preCampaigns++;
            replica.counters.hintedCampaigns += cause == Cause.HINT ? 1 : 0;
            replica.becomePreCandidate();
        } else {
            replica.counters.campaigns++;
            replica.becomeCandidate();
        }
        askForVotes(preVote, cause == Cause.TRANSFER);
    }

    private void askForVotes(boolean preVote, boolean transfer) {
        long id = replica.id();
        long term = preVote ? replica.term + 1 : replica.term;
        if (!preVote) {
            electors = ReplicaSet.EMPTY;
        }
        // Only the durable part of the log. After a crash and restart in the same term, the log may
        // be shorter, and a vote that was granted for a longer one may still arrive.
        long lastIndex = replica.log.lastDurable();
        long lastTerm = replica.log.term(lastIndex);
        for (int i = 0; i < replica.tracker.size(); i++) {
            long peer = replica.tracker.at(i).id;
            if (peer == id) {
                // Its own vote counts, like any other, once it is durable.
                replica.outbox.sendDurably(new VoteReply(id, id, term, preVote, false));
            } else if (replica.tracker.configuration().isVoter(peer)) {
                replica.outbox.send(new RequestVote(id, peer, term, lastIndex, lastTerm, preVote, transfer));
            }
        }
    }

    /** Returns true also while a long log has not been searched to its end. */
    private boolean hasUnappliedChange() {
        long from = Math.max(replica.log.applied(), searchedIndex) + 1;
        long to = replica.log.committed() + 1;
        for (int pages = 0; from < to; pages++) {
            if (pages == PAGES) {
                return true;
            }
            List<Entry> page = replica.log.slice(from, to, PAGE_BYTES);
            if (page.isEmpty()) {
                return false;
            }
            for (int i = 0; i < page.size(); i++) {
                if (page.get(i).type() == EntryType.CONFIGURATION) {
                    return true;
                }
            }
            from += page.size();
            searchedIndex = from - 1;
        }
        return false;
    }

    private boolean leaseGranted() {
        return replica.leaseGrant.isRunning(replica.nowNanos);
    }

    /**
     * Returns whether a vote request is ignored, because this replica hears the leader or has
     * granted it a lease. A hint against the leader lifts the first reason, never the second. A
     * pre-vote is also ignored while the election of this term waits for this replica's disk.
     */
    boolean ignores(RequestVote request) {
        if (leaseGranted()) {
            replica.counters.ignoredInLease++;
            return true;
        }
        if (request.preVote() && replica.isStoringVote()) {
            replica.counters.ignoredMessages++;
            return true;
        }
        // A removed replica gets no heartbeats, and would depose a healthy leader again and again.
        // A pre-vote does not prevent that, since its log may be up to date (thesis §4.2.3).
        boolean sticks = replica.settings.switches().checkQuorum()
                && replica.leader != Replica.NONE
                && replica.electionElapsed < replica.settings.elections().electionTicks()
                && replica.leader != hintedLeader;
        if (request.term() > replica.term && sticks && !request.transfer()) {
            ignoredPreVote = request.preVote() ? request : ignoredPreVote;
            replica.counters.ignoredInLease++;
            return true;
        }
        return false;
    }

    /** Grants or rejects a vote; pre-votes may be granted to several candidates. */
    void onRequestVote(RequestVote request) {
        boolean preVote = request.preVote();
        // One vote for each term allows at most one leader in it (thesis §3.4). The same candidate
        // gets the vote again, since its request may arrive twice.
        boolean free = replica.vote == request.from()
                || (replica.vote == Replica.NONE && replica.leader == Replica.NONE)
                || (preVote && request.term() > replica.term);
        free &= !isTooShort(request.lastTerm(), request.lastIndex());
        // Every majority has a voter that stores a given committed entry. That voter rejects a
        // candidate that lacks it, so no leader can overwrite it (thesis §3.6.1).
        if (free && replica.log.isUpToDate(request.lastIndex(), request.lastTerm())) {
            avoidSplitVotes(request);
            // With the term of the request: this replica may have an older one, and the candidate
            // would ignore the reply.
            reply(request, request.term(), false);
            // A pre-vote binds nobody, so it changes neither the vote nor the timer (thesis §9.6).
            if (!preVote) {
                replica.electionElapsed = 0;
                replica.vote = request.from();
                hintedLeader = Replica.NONE;
                replica.counters.votesGranted++;
            }
        } else {
            reply(request, replica.term, true);
        }
    }

    /** Avoids split votes after a hint, when several replicas campaign at almost the same time. */
    private void avoidSplitVotes(RequestVote request) {
        if (hintedLeader != Replica.NONE && request.preVote()) {
            if (replica.role == Role.FOLLOWER) {
                drawHintTicks(1);
            }
            letsOtherWin = request.from() > replica.id();
        }
    }

    /** See {@link Raft#defer}. */
    void defer(long lastTerm, long lastIndex) {
        leastTerm = lastTerm;
        leastIndex = lastIndex;
    }

    private boolean isTooShort(long lastTerm, long lastIndex) {
        return leastIndex > 0 && (lastTerm < leastTerm || (lastTerm == leastTerm && lastIndex < leastIndex));
    }

    void refuse(RequestVote request) {
        reply(request, replica.term, true);
    }

    private void reply(RequestVote request, long term, boolean reject) {
        long commit = replica.log.committed();
        // A voter that answered first and then crashed could vote twice in a term (thesis §3.8).
        replica.outbox.sendDurably(new VoteReply(
                replica.id(), request.from(), term, request.preVote(), reject, commit, replica.log.term(commit)));
    }

    /** Counts a vote, if it belongs to the present campaign. */
    void onVoteReply(VoteReply reply) {
        learnCommit(reply);
        if (isElectedLate(reply)) {
            lead();
            return;
        }
        // A late pre-vote must not count as a vote: its sender may grant one to every candidate.
        Role asking = reply.preVote() ? Role.PRE_CANDIDATE : Role.CANDIDATE;
        if (replica.role != asking) {
            return;
        }
        replica.tracker.recordVote(reply.from(), !reply.reject());
        // The hinted leader will not answer: counted as a rejection, it reveals a split vote at
        // once.
        VoteResult result = replica.tracker.tally(hintedLeader);
        if (result == VoteResult.LOST) {
            replica.becomeFollower(replica.term, Replica.NONE);
            drawHintTicks(1);
        } else if (letsOtherWin && reply.preVote() && result == VoteResult.WON) {
            replica.becomeFollower(replica.term, Replica.NONE);
            drawHintTicks(1);
        } else if (result == VoteResult.WON && reply.preVote()) {
            replica.counters.campaigns++;
            replica.becomeCandidate();
            askForVotes(false, false);
        } else if (result == VoteResult.WON) {
            lead();
        }
    }

    /**
     * Notes a vote, and returns whether it elects a candidate that has timed out. Its pre-vote for
     * the next term has changed neither its term nor its vote.
     */
    private boolean isElectedLate(VoteReply reply) {
        if (electors == null || reply.preVote() || reply.reject()) {
            return false;
        }
        ReplicaSet votes = electors.with(reply.from());
        electors = votes;
        return replica.role == Role.PRE_CANDIDATE
                && replica.tracker.count(id -> votes.contains(id) ? Quorum.Vote.GRANTED : Quorum.Vote.MISSING);
    }

    private void lead() {
        hintedLeader = Replica.NONE;
        replica.becomeLeader();
        // The other voters must hear of the new leader before their timers run out (thesis §3.4).
        replication.broadcastAppend();
    }

    /**
     * Takes over the commit index of a voter, if the own log has the same entry there. It may
     * include a configuration change after which this replica can win, or has to count votes
     * differently. A leader that was removed or demoted by the change may have been the only one
     * that knew of the commit, and its log may be longer than those of all replicas that can still
     * be elected.
     */
    private void learnCommit(VoteReply reply) {
        if (replica.isLeader()
                || reply.commit() <= replica.log.committed()
                || !replica.log.matches(reply.commit(), reply.commitTerm())) {
            return;
        }
        replica.log.commitTo(reply.commit());
        if (replica.role != Role.FOLLOWER && hasUnappliedChange()) {
            replica.becomeFollower(replica.term, Replica.NONE);
        }
    }

    /**
     * Handles the leader's request to take over. If this replica has granted the leader a lease, it
     * campaigns only after the lease has ended.
     */
    void onTimeoutNow() {
        if (replica.role == Role.FOLLOWER) {
            transferDue = leaseGranted();
            if (!transferDue) {
                campaign(Cause.TRANSFER);
            }
        }
    }
}
