package io.murmuration.consensus.group;

import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.raft.Raft;
import io.murmuration.consensus.raft.Ready.ReadGrant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Handles reads that a majority must confirm. All reads of a turn share one ReadIndex request. A
 * request without reads is a probe: it tells a replica how old its state is, and whether a quorum
 * responds.
 */
final class ReadIndexHandler {

    /**
     * Receives the requests of a confirmed read after all entries that they must see are applied.
     */
    interface Answers {

        /**
         * Handles one request.
         *
         * @param confirmed false if the replica that was asked is not the leader
         */
        void answer(long origin, Request request, boolean confirmed);

        /** A majority has responded. */
        void confirmed();

        /** Everything that was committed at this time is applied. */
        void fresh(long askedNanos);
    }

    private static final int MAX_WAITING = 65_536;
    private static final int MAX_GRANTED_PROBES = 1_024;
    private static final int FIRST_PLACES = 8;

    /** The reads of one turn, which share one ReadIndex request. */
    private static final class Batch {
        final long context;
        final long askedNanos;
        final RequestQueue requests;

        @Nullable
        ReadGrant grant;

        Batch(long context, long askedNanos, RequestQueue requests) {
            this.context = context;
            this.askedNanos = askedNanos;
            this.requests = requests;
        }
    }

    private final ReplicaContext context;
    private final Answers answers;
    private final ArrayDeque<Batch> asked = new ArrayDeque<>();
    private final List<Batch> granted = new ArrayList<>();
    private RequestQueue rounds = new RequestQueue(FIRST_PLACES);
    private RequestQueue leases = new RequestQueue(FIRST_PLACES);
    private boolean probe;
    private long nextContext = 1;
    private int waiting;

    ReadIndexHandler(ReplicaContext context, Answers answers) {
        this.context = context;
        this.answers = answers;
    }

    /**
     * Queues a request that only a confirmed leader may answer.
     *
     * @param lease whether a leader lease is enough
     */
    void take(long origin, Request request, boolean lease) {
        if (!context.serves()) {
            context.redirectToLeader(origin, request.id());
        } else if (waiting >= MAX_WAITING) {
            context.refuse(origin, request.id(), Refusal.OVERLOADED);
        } else {
            (lease ? leases : rounds).add(origin, request, 0);
            waiting++;
        }
    }

    /** Asks for a confirmation in this turn, even if there are no reads. */
    void probe() {
        probe = true;
    }

    /**
     * Sends the reads of this turn to the Raft core as one request. Called after all inputs of the
     * turn.
     */
    void ask() {
        long now = context.nowNanos();
        if (leases.count() > 0) {
            ask(leases, true, now);
            leases = new RequestQueue(FIRST_PLACES);
        }
        if (rounds.count() > 0 || probe) {
            probe = false;
            ask(rounds, false, now);
            rounds = new RequestQueue(FIRST_PLACES);
        }
    }

    private void ask(RequestQueue requests, boolean lease, long now) {
        Batch batch = new Batch(nextContext++, now, requests);
        asked.add(batch);
        context.raft().read(batch.context, lease, now);
    }

    void granted(List<ReadGrant> grants) {
        for (int i = 0; i < grants.size(); i++) {
            ReadGrant grant = grants.get(i);
            Batch batch = find(grant.context());
            if (batch == null) {
                continue;
            }
            if (grant.isRefused()) {
                end(batch, false);
            } else {
                // A lease read asks no other replica, so it does not show that a majority responds.
                if (!grant.lease()) {
                    answers.confirmed();
                    context.lag.committed(grant.index(), context.nowNanos());
                }
                batch.grant = grant;
                granted.add(batch);
            }
        }
    }

    private @Nullable Batch find(long id) {
        // Earlier ones may have been lost on their way to the leader. They are probes, since only a
        // leader accepts requests.
        for (Batch batch : asked) {
            if (batch.context == id) {
                asked.remove(batch);
                return batch;
            }
        }
        return null;
    }

    /** Answers the reads whose index has been applied. */
    void answer() {
        if (granted.isEmpty()) {
            return;
        }
        List<Batch> ready = new ArrayList<>();
        for (int i = granted.size() - 1; i >= 0; i--) {
            ReadGrant grant = granted.get(i).grant;
            // The read index is committed, but may not be applied here yet. An earlier answer could
            // miss a write that was acknowledged before the read began (thesis §6.4).
            if (grant != null && grant.index() <= context.state.index()) {
                ready.add(granted.remove(i));
            }
        }
        for (int i = ready.size() - 1; i >= 0; i--) {
            answer(ready.get(i));
        }
    }

    private void answer(Batch batch) {
        ReadGrant grant = batch.grant;
        Raft raft = context.raft();
        if (grant != null && grant.lease() && !raft.leaseHolds(context.nowNanos())) {
            // The lease expired while entries were applied.
            ask(batch.requests, false, context.nowNanos());
            return;
        }
        // The age counts from the request, since more may have been committed while it was under
        // way.
        answers.fresh(batch.askedNanos);
        end(batch, true);
    }

    private void end(Batch batch, boolean confirmed) {
        RequestQueue requests = batch.requests;
        waiting -= requests.count();
        for (int i = 0; i < requests.count(); i++) {
            answers.answer(requests.origin(i), requests.request(i), confirmed);
        }
    }

    /** Rejects all reads, because this replica stops. */
    void stop() {
        asked.forEach(batch -> refuse(batch.requests));
        granted.forEach(batch -> refuse(batch.requests));
        refuse(rounds);
        refuse(leases);
        asked.clear();
        granted.clear();
        rounds = new RequestQueue(FIRST_PLACES);
        leases = new RequestQueue(FIRST_PLACES);
        waiting = 0;
    }

    private void refuse(RequestQueue requests) {
        for (int i = 0; i < requests.count(); i++) {
            context.refuse(requests.origin(i), requests.request(i).id(), context.stopped());
        }
    }

    /** Discards probes that are lost, or too many. Called from time to time. */
    void forgetLost() {
        while (asked.size() > 64 && asked.peekFirst().requests.count() == 0) {
            asked.removeFirst();
        }
        // A replica that applies nothing would keep each probe. The oldest are answered first.
        while (granted.size() > MAX_GRANTED_PROBES
                && granted.get(granted.size() - 1).requests.count() == 0) {
            granted.remove(granted.size() - 1);
        }
    }
}
