package io.murmuration.consensus.group;

import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.exchange.Request.TransferLeader;
import io.murmuration.consensus.raft.Progress;
import io.murmuration.consensus.raft.Raft;

/** Transfers leadership, because a client asked for it or because this replica retires. */
final class LeadershipTransfer {

    private static final byte[] NOTHING = {};

    private final ReplicaContext context;
    private final ReconfigurationHandler changes;
    private boolean asked;
    private long origin;
    private long id;
    private long target;
    private boolean begun;
    private long tried;

    LeadershipTransfer(ReplicaContext context, ReconfigurationHandler changes) {
        this.context = context;
        this.changes = changes;
    }

    void take(long from, TransferLeader request) {
        Raft raft = context.raft();
        if (!context.leads()) {
            context.redirectToLeader(from, request.id());
            return;
        }
        Progress progress = raft.tracker().get(request.replica());
        String name = ReconfigurationHandler.name(request.replica());
        if (request.replica() == raft.id()) {
            context.done(from, request.id(), NOTHING);
        } else if (progress == null || progress.isLearner()) {
            refuse(from, request.id(), name + " is not a voter");
        } else if (!progress.isHeard()) {
            // The group would accept no proposals until the hopeless transfer has timed out.
            refuse(from, request.id(), name + " does not respond to the leader");
        } else if (asked || raft.transferee() != 0) {
            refuse(from, request.id(), "another leadership transfer is in progress: retry when it has ended");
        } else if (changes.hasWaitingRequest()) {
            // Two voters that leave would pass the lead back and forth, and cancel each removal.
            refuse(from, request.id(), "a change of the voters is in progress: retry when it is complete");
        } else {
            asked = true;
            begun = false;
            origin = from;
            id = request.id();
            target = request.replica();
        }
    }

    /** Starts a transfer if one is due. Called after all inputs of the turn. */
    void begin() {
        if (asked && !begun && context.leads()) {
            begun = true;
            context.raft().transferLeadership(target, context.nowNanos());
        } else if (context.isRetired() && context.leads() && context.raft().transferee() == 0) {
            // A leader that just stopped would leave the group idle for an election timeout
            // (thesis §3.10).
            long successor = best();
            if (successor != 0) {
                tried = successor;
                context.raft().transferLeadership(successor, context.nowNanos());
            }
        }
    }

    /**
     * Returns the voter that responds and has the longest log; 0 if there is none. Voters with
     * equally long logs are tried in turn, since one that installs a snapshot does not start an
     * election.
     */
    private long best() {
        Raft raft = context.raft();
        long best = 0;
        long match = -1;
        for (int i = 0; i < raft.tracker().size(); i++) {
            Progress peer = raft.tracker().at(i);
            boolean votes = raft.configuration().voters().contains(peer.id());
            boolean better = peer.match() > match || (peer.match() == match && isBefore(peer.id(), best));
            if (peer.id() != raft.id() && votes && peer.isHeard() && better) {
                best = peer.id();
                match = peer.match();
            }
        }
        return best;
    }

    /** Orders by id, starting after the one that was tried last. */
    private boolean isBefore(long one, long other) {
        boolean oneIsBehind = one > tried;
        return oneIsBehind == other > tried ? one < other : oneIsBehind;
    }

    /** Answers the client when the transfer has succeeded or failed. */
    void settle() {
        if (!asked || !begun) {
            return;
        }
        Raft raft = context.raft();
        boolean undecided = context.leads() ? raft.transferee() == target : raft.leader() == 0;
        if (undecided) {
            return;
        }
        asked = false;
        if (raft.leader() == target) {
            context.done(origin, id, NOTHING);
        } else {
            refuse(origin, id, ReconfigurationHandler.name(raft.leader()) + " is the leader: the transfer timed out");
        }
    }

    void stop() {
        if (asked) {
            asked = false;
            context.refuse(origin, id, context.stoppedDuringRequest());
        }
    }

    private void refuse(long to, long request, String why) {
        context.refuse(to, request, Refusal.notDone(Reason.CHANGE_REFUSED, why));
    }
}
