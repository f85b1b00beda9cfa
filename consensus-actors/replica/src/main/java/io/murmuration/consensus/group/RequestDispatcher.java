package io.murmuration.consensus.group;

import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.exchange.WatchService;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Queues the requests that arrive between two turns, passes each to its handler, and owns the
 * handlers.
 */
final class RequestDispatcher implements ReadIndexHandler.Answers {

    /** What the replica contributes to the answers of its handlers. */
    interface Confirmations {

        /** A majority has just responded. */
        void confirmed();

        GroupStatus describe();
    }

    /**
     * Requests above this limit are rejected in the next turn. Above twice the limit they are
     * dropped and counted.
     */
    private static final int MAX_ARRIVED = 65_536;

    final SessionHandler sessions;
    final WriteAdmission quota;
    final CommandHandler commands;
    final ReadIndexHandler reads;
    final LocalReads localReads;
    final ReconfigurationHandler membership;
    final LeadershipTransfer leadershipTransfer;
    final BackupCopies backupCopies;
    private final QueryExecutor queryExecutor;
    private final ReplicaContext context;
    private final WatchService watches;
    private final UserRequests users;
    private final Confirmations confirmations;
    /** The number of a request is its time of arrival. */
    private final RequestQueue arrived = new RequestQueue(1_024);

    private long dropped;

    RequestDispatcher(ReplicaContext context, WatchService watches, Confirmations confirmations) {
        this.context = context;
        this.watches = watches;
        users = new UserRequests(context, watches);
        backupCopies = new BackupCopies(context);
        this.confirmations = confirmations;
        sessions = new SessionHandler(context);
        quota = new WriteAdmission(context);
        commands = new CommandHandler(context, sessions, quota);
        reads = new ReadIndexHandler(context, this);
        queryExecutor = new QueryExecutor(context, (origin, query, mode) -> takeStale(origin, query, mode, true));
        localReads = new LocalReads(context, queryExecutor);
        membership = new ReconfigurationHandler(context, commands);
        leadershipTransfer = new LeadershipTransfer(context, membership);
    }

    /**
     * Queues a request for the next turn.
     *
     * @param request null if the client's connection was closed
     */
    void add(long origin, @Nullable Request request, long nowNanos) {
        // The end of a connection is never dropped, since its watches would stay open.
        if (arrived.count() >= 2 * MAX_ARRIVED && request != null) {
            dropped++;
        } else {
            arrived.add(origin, request, nowNanos);
        }
    }

    /** Returns the number of requests dropped since the start. */
    long dropped() {
        return dropped;
    }

    /** Asks the permit at the start of a turn, and goes on with what has waited for it. */
    void lookAtPermit() {
        PermitGate gate = context.gate;
        boolean wasOpen = gate.isOpen();
        gate.look(context.nowNanos());
        if (gate.isOpen() && !wasOpen) {
            context.resumeLogTime();
            sessions.permitted();
            // A majority must confirm them again, as this replica may have lost a term meanwhile.
            gate.release((origin, request) -> add(origin, request, context.nowNanos()));
        } else if (wasOpen && !gate.isOpen()) {
            sessions.quorum(false);
        }
    }

    /** Passes the queued requests to their handlers. */
    void dispatchArrived() {
        for (int i = 0; i < arrived.count(); i++) {
            dispatch(arrived.origin(i), arrived.requestOrNull(i), arrived.number(i), i >= MAX_ARRIVED);
        }
        arrived.clear();
    }

    /** Rejects the queued requests, because this replica has stopped. */
    void refuseArrived() {
        for (int i = 0; i < arrived.count(); i++) {
            Request request = arrived.requestOrNull(i);
            if (request != null) {
                context.refuse(arrived.origin(i), request.id(), context.stopped());
            }
        }
        arrived.clear();
    }

    private void dispatch(long origin, @Nullable Request request, long arrivedNanos, boolean refused) {
        if (request == null) {
            watches.closed(origin);
        } else if (refused) {
            context.refuse(origin, request.id(), Refusal.OVERLOADED);
        } else if (request instanceof Request.AsUser as) {
            Request admitted = users.admit(origin, as);
            if (admitted instanceof Request.AsUser) {
                commands.take(origin, admitted, arrivedNanos);
            } else if (admitted != null) {
                dispatch(origin, admitted, arrivedNanos);
            }
        } else {
            dispatch(origin, request, arrivedNanos);
        }
    }

    /** Entries were applied, and may have changed the rights of users. */
    void applied() {
        users.applied();
    }

    private void dispatch(long origin, Request request, long arrivedNanos) {
        switch (request) {
            case Request.Command _, Request.OpenSession _, Request.CloseSession _ ->
                commands.take(origin, request, arrivedNanos);
            case Request.Query query -> query(origin, query, arrivedNanos);
            case Request.KeepAlive keepAlive -> {
                sessions.heard(keepAlive, arrivedNanos);
                // A deposed leader must not confirm a renewal: its successor knows nothing of it,
                // and would expire the session while the client relies on it (S-7).
                reads.take(origin, keepAlive, false);
            }
            case Request.DescribeSession _, Request.ListSessions _, Request.CopyState _ ->
                reads.take(origin, request, false);
            default -> dispatchRare(origin, request);
        }
    }

    private void dispatchRare(long origin, Request request) {
        if (request instanceof Request.OpenWatch && context.lag.lags()) {
            context.refuse(origin, request.id(), Refusal.LAGS);
        } else if (request instanceof Request.OpenWatch open) {
            watches.open(origin, open);
        } else if (request instanceof Request.AckWatch ack) {
            askForBatch(ack.awaited());
            watches.ack(origin, ack);
        } else if (request instanceof Request.CancelWatch cancel) {
            watches.cancel(origin, cancel);
        } else if (request instanceof Request.DescribeGroup) {
            context.respond(origin, new Response.Group(request.id(), confirmations.describe()));
        } else if (request instanceof Request.TransferLeader transfer) {
            leadershipTransfer.take(origin, transfer);
        } else if (request instanceof Request.AddReplica add) {
            membership.take(origin, add);
        } else if (request instanceof Request.PromoteReplica promote) {
            membership.take(origin, promote);
        } else if (request instanceof Request.RemoveReplica remove) {
            membership.take(origin, remove);
        } else if (request instanceof Request.Reseat reseat) {
            membership.take(origin, reseat);
        } else if (request instanceof Request.DescribeAutopilot) {
            membership.describeAutopilot(origin, request.id());
        } else if (request instanceof Request.Decommission) {
            context.effects.publish(new GroupEvent.DecommissionRequested(origin, request.id()));
        }
    }

    private void query(long origin, Request.Query query, long arrivedNanos) {
        ReadMode mode = query.mode();
        switch (mode) {
            case ReadMode.AtLeast _ when context.lag.lags() -> context.refuse(origin, query.id(), Refusal.LAGS);
            case ReadMode.AtLeast atLeast -> takeAtLeast(origin, query, atLeast, arrivedNanos);
            case ReadMode.Stale stale -> takeStale(origin, query, stale, queryExecutor.isFree());
            default -> reads.take(origin, query, mode instanceof ReadMode.Lease);
        }
    }

    private void takeAtLeast(long origin, Request.Query query, ReadMode.AtLeast mode, long arrivedNanos) {
        askForBatch(mode.revision());
        localReads.takeAtLeast(origin, query, mode, arrivedNanos);
    }

    /**
     * A learner that gets batches asks for the next one, if a client waits for a later revision.
     */
    private void askForBatch(long awaited) {
        if (awaited > 0
                && context.state.machine().version() < awaited
                && context.raft().getsBatches()) {
            reads.probe();
        }
    }

    private void takeStale(long origin, Request.Query query, ReadMode.Stale mode, boolean itsTurn) {
        if (localReads.takeStale(origin, query, mode, itsTurn)) {
            reads.probe();
        }
    }

    @Override
    public void answer(long origin, Request request, boolean confirmed) {
        if (!confirmed) {
            context.redirectToLeader(origin, request.id());
        } else if (!context.gate.isOpen() && !isAboutVoters(request)) {
            context.gate.hold(origin, request);
        } else if (request instanceof Request.Query query) {
            queryExecutor.answerInTurn(origin, query);
        } else if (request instanceof Request.KeepAlive keepAlive) {
            sessions.answer(origin, keepAlive);
        } else if (request instanceof Request.DescribeSession describe) {
            sessions.describe(origin, describe);
        } else if (request instanceof Request.CopyState copy) {
            backupCopies.answer(origin, copy);
        } else {
            sessions.list(origin, request.id());
        }
    }

    private boolean isAboutVoters(Request request) {
        return request instanceof Request.Query query
                && context.state.machine().isAboutVoters(ByteBuffer.wrap(query.question()));
    }

    @Override
    public void confirmed() {
        confirmations.confirmed();
    }

    @Override
    public void fresh(long askedNanos) {
        context.freshAt(askedNanos);
        localReads.refreshed();
    }

    /** Starts a turn and continues with the queries that wait. */
    void proceed() {
        queryExecutor.proceed();
    }

    /** Returns whether work is left for another turn. */
    boolean hasMore() {
        return queryExecutor.hasMore() || commands.hasWork() || watches.hasMore();
    }

    /** This replica is no longer the leader. */
    void lostLeadership() {
        commands.lostLeadership();
        quota.lostLeadership();
        sessions.lostLeadership();
        membership.lostLeadership();
    }

    /** Rejects all waiting requests, because this replica stops. */
    void stop() {
        context.gate.refuseHeld(context.stopped(), context.stoppedDuringRequest());
        commands.stop();
        sessions.stop();
        membership.stop();
        leadershipTransfer.stop();
        localReads.stop();
        queryExecutor.stop();
        reads.stop();
        watches.stop(context.stopped().message());
    }
}
