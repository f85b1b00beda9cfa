package io.murmuration.consensus.group;

import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.ReadMode.AtLeast;
import io.murmuration.consensus.api.ReadMode.Stale;
import io.murmuration.consensus.exchange.Request.Query;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.machine.Access;
import io.murmuration.consensus.machine.StateMachine;
import io.murmuration.consensus.machine.WorkBudget;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;

/**
 * Runs queries on the state machine, a bounded amount of work in each turn, so that messages of
 * other replicas are handled in between.
 */
final class QueryExecutor {

    /** The effort for one answer, without the state machine's work. */
    private static final long EACH = 16;

    private static final int MAX_WAITING = 65_536;

    private record Waiting(long origin, Query query) {}

    /** Handles a queued stale read again, since the state has aged while it waited. */
    interface StaleReads {

        void take(long origin, Query query, Stale mode);
    }

    private final ReplicaContext context;
    private final StaleReads staleReads;
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private final WorkBudget effort = new WorkBudget(0);

    QueryExecutor(ReplicaContext context, StaleReads staleReads) {
        this.context = context;
        this.staleReads = staleReads;
    }

    /** Starts a turn and continues with the queries that wait. */
    void proceed() {
        effort.renew(context.settings.limits().turnEffort());
        while (hasMore() && !effort.isSpent()) {
            Waiting next = waiting.remove();
            if (next.query().mode() instanceof Stale stale) {
                staleReads.take(next.origin(), next.query(), stale);
            } else {
                answerFromAnyState(next.origin(), next.query());
            }
        }
    }

    boolean hasMore() {
        return !waiting.isEmpty() && canAnswer();
    }

    /** Returns whether a query can be answered at once. */
    boolean isFree() {
        return waiting.isEmpty() && !effort.isSpent() && canAnswer();
    }

    private boolean canAnswer() {
        return context.isMachineAvailable() && context.effects.hasRoom();
    }

    /** Answers a query that any later state may answer too: now, or after the queries that wait. */
    void answerInTurn(long origin, Query query) {
        if (isFree()) {
            answerFromAnyState(origin, query);
        } else {
            answerLater(origin, query);
        }
    }

    /**
     * A linearizable read is confirmed, so its answer has no age. A read at least of a revision may
     * find a state that is older than the leader's.
     */
    private void answerFromAnyState(long origin, Query query) {
        boolean unconfirmed = query.mode() instanceof AtLeast;
        answer(origin, query, unconfirmed ? context.ageNanos() : 0);
    }

    /** Queues a query. Queries are answered in the order of their arrival. */
    void answerLater(long origin, Query query) {
        if (waiting.size() < MAX_WAITING) {
            waiting.add(new Waiting(origin, query));
        } else {
            context.refuse(origin, query.id(), Refusal.OVERLOADED);
        }
    }

    /**
     * Answers now.
     *
     * @param ageNanos upper bound of the age of the state: 0 for a confirmed read, {@link
     *     ReplicaContext#UNKNOWN_AGE} if no leader has confirmed it
     */
    void answer(long origin, Query query, long ageNanos) {
        if (isRefused(origin, query)) {
            return;
        }
        StateMachine machine = context.state.machine();
        long before = machine.effort();
        Caller caller = query.caller();
        Access access = machine.access();
        ByteBuffer question = ByteBuffer.wrap(query.question());
        byte[] body = caller == null || access == null ? machine.query(question) : access.query(caller, question);
        effort.spend(EACH + machine.effort() - before, body.length);
        if (body.length > Response.MOST_BODY_BYTES) {
            context.refuse(origin, query.id(), Refusal.answerTooLarge(Outcome.NOT_DONE, "the answer", body));
        } else {
            context.respond(origin, new Response.Done(query.id(), context.state.index(), ageNanos, body));
        }
    }

    /** Refuses a query that its user may not send, as of the state that it would read. */
    private boolean isRefused(long origin, Query query) {
        Caller caller = query.caller();
        Access access = caller == null ? null : context.state.machine().access();
        if (caller == null || access == null) {
            return false;
        }
        ByteBuffer question = ByteBuffer.wrap(query.question());
        String why = access.refusalOfQuery(caller, question);
        if (why == null) {
            return false;
        }
        context.audited(caller, access.describeQuery(question, why));
        context.refuse(origin, query.id(), Refusal.denied(why));
        return true;
    }

    /** Rejects all waiting queries, because this replica stops. */
    void stop() {
        for (Waiting each : waiting) {
            context.refuse(each.origin(), each.query().id(), context.stopped());
        }
        waiting.clear();
    }
}
