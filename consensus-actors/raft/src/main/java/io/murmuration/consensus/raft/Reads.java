package io.murmuration.consensus.raft;

import io.murmuration.consensus.raft.RaftMessage.ReadIndex;
import io.murmuration.consensus.raft.RaftMessage.ReadIndexReply;
import io.murmuration.consensus.raft.Ready.ReadGrant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Linearizable reads without a log entry (thesis §6.4). The leader notes its commit index, confirms
 * by a round of heartbeats sent <em>afterwards</em> that it is still the leader, and answers with
 * that index. Reads that arrive during a round share the next one. Each round has its own number,
 * so that a late reply does not count for a later round. A follower forwards all reads of a turn as
 * one, with an id that it has not used before, not even before a restart.
 *
 * <p>A round needs the replies of a majority only. So it goes to the majority that answered first
 * when all were asked last, which saves half of the messages in a group of three. All are asked
 * again at the next tick, and when one of that majority is unreachable.
 */
final class Reads {

    /** Limit of turns whose reads are forwarded and unanswered. */
    static final int MAX_FORWARDED = 256;

    private final Replica replica;
    private final Replication replication;
    private final Lease lease;

    /**
     * Reads that arrived before this leader committed an entry of its term: it does not know the
     * commit index yet.
     */
    private final List<Waiting> early = new ArrayList<>();

    /** Reads for the next round. */
    private List<Waiting> queued = new ArrayList<>();

    private final ArrayDeque<Round> rounds = new ArrayDeque<>();
    private final ArrayDeque<Forwarded> forwarded = new ArrayDeque<>();
    private List<Long> toForward = new ArrayList<>();
    private List<ReadGrant> grants = new ArrayList<>();
    private long round;

    /** The first round since all were to be asked again. */
    private long roundOfAll;

    /** Whether a majority has answered that round: {@link Progress#quick} says which. */
    private boolean majorityKnown;

    private long nextForwardId;
    private int waiting;

    /** A read; {@code asker} 0 is this replica itself. */
    private record Waiting(long asker, long context) {}

    private record Round(long number, long index, List<Waiting> reads) {}

    private record Forwarded(long id, List<Long> contexts) {}

    /**
     * @param firstForwardId random, so that replies to requests from before a restart are ignored
     */
    Reads(Replica replica, Replication replication, Lease lease, long firstForwardId) {
        this.replica = replica;
        this.replication = replication;
        this.lease = lease;
        this.nextForwardId = firstForwardId;
    }

    /** Rejects all waiting reads, as the role or the term has ended; the callers ask again. */
    void reset() {
        // A round that outlived its term could confirm a commit index that another leader has
        // passed meanwhile.
        early.forEach(this::refuse);
        queued.forEach(this::refuse);
        rounds.forEach(each -> each.reads().forEach(this::refuse));
        forwarded.forEach(each -> each.contexts().forEach(this::refuse));
        toForward.forEach(this::refuse);
        early.clear();
        queued.clear();
        rounds.clear();
        forwarded.clear();
        toForward.clear();
        waiting = 0;
        askAll();
        lease.revoke();
    }

    /** Handles a read of this replica. */
    void read(long context, boolean byLease) {
        if (waiting >= replica.settings.reads().maxWaiting() || replica.leader == Replica.NONE) {
            refuse(context);
        } else if (!replica.isLeader()) {
            waiting++;
            toForward.add(context);
        } else if (byLease && leaseHolds()) {
            replica.counters.leaseReads++;
            grants.add(new ReadGrant(context, replica.log.committed(), true, lease.untilNanos()));
        } else {
            // The commit index of a new leader may be behind that of its predecessor, so a read at
            // it could miss an acknowledged write (thesis §6.4, etcd#7331).
            waiting++;
            (replica.hasCommittedInTerm() ? queued : early).add(new Waiting(Replica.NONE, context));
        }
    }

    /** Handles a read that a follower forwarded. */
    void onReadIndex(ReadIndex message) {
        if (!replica.isLeader() || waiting >= replica.settings.reads().maxWaiting()) {
            replica.counters.readsRefused++;
        } else if (leaseHolds()) {
            answer(message.from(), message.context(), replica.log.committed());
        } else {
            waiting++;
            (replica.hasCommittedInTerm() ? queued : early).add(new Waiting(message.from(), message.context()));
        }
    }

    void onReadIndexReply(ReadIndexReply reply) {
        for (Forwarded each : forwarded) {
            if (each.id() == reply.context()) {
                forwarded.remove(each);
                waiting -= each.contexts().size();
                for (long context : each.contexts()) {
                    grants.add(new ReadGrant(context, reply.index(), false, 0));
                }
                return;
            }
        }
        replica.counters.ignoredMessages++;
    }

    private boolean leaseHolds() {
        return replica.settings.reads().leases()
                && replica.hasCommittedInTerm()
                && replica.transferee == Replica.NONE
                && lease.holds(replica.nowNanos);
    }

    /** Returns whether {@link #flush} has something to send. */
    boolean hasToFlush() {
        // Once it has committed an entry of its term, the leader knows the commit index.
        if (!early.isEmpty() && replica.hasCommittedInTerm()) {
            queued.addAll(early);
            early.clear();
        }
        return !toForward.isEmpty() || (!queued.isEmpty() && rounds.isEmpty());
    }

    /** Sends the reads of a turn together, at its end. */
    void flush() {
        if (!toForward.isEmpty() && replica.leader == Replica.NONE) {
            waiting -= toForward.size();
            toForward.forEach(this::refuse);
            toForward.clear();
        } else if (!toForward.isEmpty()) {
            // With a reused id, the late reply to an earlier request would give these reads an
            // index from before their start (compare etcd#20418).
            long id = nextForwardId++;
            forwarded.add(new Forwarded(id, toForward));
            forgetLost();
            toForward = new ArrayList<>();
            replica.outbox.send(new ReadIndex(replica.id(), replica.leader, id));
        }
        if (!queued.isEmpty() && rounds.isEmpty()) {
            startRound();
        }
    }

    /**
     * Rejects the oldest forwarded reads beyond the limit: their request or reply was probably
     * lost.
     */
    private void forgetLost() {
        while (forwarded.size() > MAX_FORWARDED) {
            Forwarded oldest = forwarded.removeFirst();
            waiting -= oldest.contexts().size();
            oldest.contexts().forEach(this::refuse);
        }
    }

    /** Sends a heartbeat to all replicas, apart from learners that get batches. */
    void heartbeat() {
        askAll();
        startRound();
    }

    /** Asks all replicas if a round has not ended yet: one of those asked may have failed. */
    void askAgain() {
        if (majorityKnown && !rounds.isEmpty()) {
            heartbeat();
        }
    }

    /** Handles a message to this peer that could not be delivered. */
    void onUnreachable(Progress peer) {
        if (peer.quick) {
            askAgain();
        }
    }

    private void askAll() {
        majorityKnown = false;
        roundOfAll = round + 1;
    }

    /** Sends a heartbeat, with a round number if reads or a lease need one. */
    private void startRound() {
        // A transfer waits until the followers' grants have run out, so they are not renewed.
        boolean leases = replica.settings.reads().leases() && replica.transferee == Replica.NONE;
        long number = 0;
        if (leases || !queued.isEmpty() || !rounds.isEmpty()) {
            number = ++round;
        }
        if (!queued.isEmpty()) {
            replica.counters.readRounds++;
            // Reads never join a round that was sent before they arrived. Its replies would not
            // rule out a leader that was elected in between (thesis §6.4).
            rounds.add(new Round(number, replica.log.committed(), queued));
            queued = new ArrayList<>();
        }
        long leaseNanos = leases ? replica.settings.reads().leaseNanos() : 0;
        if (leases) {
            lease.sent(number, replica.nowNanos);
            // The leader is part of the majority behind its lease, so it is bound like a follower.
            replica.leaseGrant.give(replica.nowNanos, leaseNanos);
        }
        for (int i = 0; i < replica.tracker.size(); i++) {
            Progress peer = replica.tracker.at(i);
            if (peer.id == replica.id()) {
                peer.confirmedRound = round;
            } else if (!peer.batched && (peer.quick || !majorityKnown)) {
                replication.sendHeartbeat(peer, number, leaseNanos);
            }
        }
        confirm();
    }

    /** Notes that a peer confirmed this leader in that round. */
    void onHeartbeatReply(Progress peer, long number) {
        if (number > peer.confirmedRound && number <= round) {
            peer.confirmedRound = number;
            confirm();
        }
    }

    private void confirm() {
        // Every election needs a voter of this majority. So no later term had a leader when the
        // round was sent (thesis §6.4).
        long confirmed = replica.tracker.confirmedRound();
        lease.confirmed(confirmed);
        if (!majorityKnown && confirmed >= roundOfAll) {
            noteMajority(confirmed);
        }
        while (!rounds.isEmpty() && rounds.peekFirst().number() <= confirmed) {
            Round done = rounds.removeFirst();
            waiting -= done.reads().size();
            for (Waiting each : done.reads()) {
                answer(each.asker(), each.context(), done.index());
            }
        }
    }

    private void noteMajority(long confirmed) {
        majorityKnown = true;
        for (int i = 0; i < replica.tracker.size(); i++) {
            Progress peer = replica.tracker.at(i);
            peer.quick = !peer.learner && peer.confirmedRound >= confirmed;
        }
    }

    private void answer(long asker, long context, long index) {
        if (asker == Replica.NONE) {
            grants.add(new ReadGrant(context, index, false, 0));
        } else {
            replica.outbox.send(new ReadIndexReply(replica.id(), asker, replica.term, index, context));
        }
    }

    private void refuse(Waiting read) {
        if (read.asker() == Replica.NONE) {
            refuse(read.context());
        }
    }

    private void refuse(long context) {
        replica.counters.readsRefused++;
        grants.add(ReadGrant.refused(context));
    }

    boolean hasGrants() {
        return !grants.isEmpty();
    }

    List<ReadGrant> takeGrants() {
        if (grants.isEmpty()) {
            return List.of();
        }
        List<ReadGrant> taken = grants;
        grants = new ArrayList<>();
        return taken;
    }
}
