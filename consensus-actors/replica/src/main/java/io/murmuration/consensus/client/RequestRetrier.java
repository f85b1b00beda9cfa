package io.murmuration.consensus.client;

import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.OlderReplicas;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.client.LeaderTracker.Endpoint;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.exchange.Response.Failed;
import io.murmuration.consensus.exchange.Response.NotLeader;
import io.murmuration.consensus.session.IdMap;
import io.murmuration.consensus.wire.Handshake;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Retries each call until a replica answers it or its deadline passes. Follows a redirect to the
 * leader immediately, once. Backs off after a rejection. Tries another
 * replica after a timeout.
 *
 * <p>The {@link Owner} handles the results, and removes finished calls with {@link #remove}.
 */
final class RequestRetrier {

    private static final int MAX_TIMEOUT_DOUBLINGS = 3;
    private static final int MAX_SILENCE_DOUBLINGS = 2;
    private static final int MAX_EXTENSIONS = 3;

    /** Handles the results of calls. */
    interface Owner {

        /** A replica answered the call. */
        void answered(Call call, Response response, long nowNanos);

        /** Another replica leads than before, or the leader is known again. */
        void leaderFound(long nowNanos);

        /** A replica rejected the call, and a retry would not help. */
        void refused(Call call, Failed why, long nowNanos);

        /** The call failed: its deadline passed, or it must not be sent again. */
        void callFailed(Call call, CoordinationException why, long nowNanos);
    }

    private final ClientSettings settings;
    private final ClientEffects effects;
    private final Owner owner;
    private final SplittableRandom random;
    private final LeaderTracker leaderTracker;
    private final TimerWheel timerWheel;
    private final IdMap<Call> calls = new IdMap<>();
    private final CallQueue waitingForLeader = new CallQueue();

    /** Calls that back off because no endpoint is known, as at the start of a node. */
    private final CallQueue waitingForEndpoints = new CallQueue();

    /** The last error of the search for a leader, for calls that only waited for its result. */
    private String lastError = "";

    /** What this node waits for before it takes part in a cluster; empty = nothing. */
    private String waiting = "";

    /** Which voters are gone, and what repairs that; empty = a majority answers. */
    private String lostMajority = "";

    /** Whether the last replica that was asked knew no leader. */
    private boolean leaderless;

    /** The last id of a call or request. */
    private long lastId;

    RequestRetrier(
            ClientSettings settings, ClientEffects effects, Owner owner, SplittableRandom random, long nowNanos) {
        this.settings = settings;
        this.effects = effects;
        this.owner = owner;
        this.random = random;
        leaderTracker = new LeaderTracker(this::backoffNanos, settings.attemptNanos());
        timerWheel = new TimerWheel(nowNanos);
    }

    LeaderTracker leaderTracker() {
        return leaderTracker;
    }

    /** Sets the endpoints, and sends the calls that have waited for the first ones. */
    void setEndpoints(List<String> known, long nowNanos) {
        leaderTracker.setEndpoints(known);
        if (!known.isEmpty()) {
            sendAll(waitingForEndpoints, nowNanos);
        }
    }

    /** Sets which ids come next. */
    void startAt(long id) {
        lastId = id;
    }

    /** Returns a new id for a call or request. */
    long nextId() {
        return ++lastId;
    }

    int size() {
        return calls.size();
    }

    /** Adds a call without sending it; until then, only its deadline can wake it. */
    void add(Call call) {
        calls.put(call.requestId, call);
        waitForDeadline(call);
    }

    /** Removes a finished call. */
    void remove(Call call) {
        detach(call);
        call.timer.leave();
        calls.remove(call.requestId);
    }

    /** Detaches a call from its endpoint and from any queue. */
    void detach(Call call) {
        leaderTracker.left(call);
        call.queue.leave();
        call.sentTo = null;
    }

    /** Lets a call wait, until its deadline at the latest. */
    void waitForDeadline(Call call) {
        if (call.endless) {
            call.timer.leave();
        } else {
            wake(call, call.deadlineNanos);
        }
    }

    private void wake(Call call, long atNanos) {
        call.wakeNanos = !call.endless && call.deadlineNanos - atNanos < 0 ? call.deadlineNanos : atNanos;
        timerWheel.set(call);
    }

    /** Sends a call if an endpoint is available, otherwise lets it wait. */
    void sendOrWait(Call call, long nowNanos) {
        Endpoint to = leaderTracker.target(call, nowNanos);
        if (to != null) {
            send(call, to, nowNanos);
        } else if (leaderTracker.waitsForSearch(call)) {
            waitingForLeader.add(call.queue);
            waitForDeadline(call);
        } else {
            if (leaderTracker.size() == 0) {
                waitingForEndpoints.add(call.queue);
            }
            backOff(call, nowNanos);
        }
    }

    private void send(Call call, Endpoint to, long nowNanos) {
        if (call.renewsId()) {
            calls.remove(call.requestId);
            call.requestId = nextId();
            calls.put(call.requestId, call);
        }
        if (!call.sent) {
            call.sent = true;
            call.firstSentNanos = nowNanos;
        }
        call.sentNanos = nowNanos;
        call.sentTo = to;
        call.extensions = 0;
        to.pending.add(call.queue);
        if (to.down) {
            to.probe = call;
        }
        awaitResponse(call, to, nowNanos);
        effects.send(to.name, call.request());
    }

    /**
     * A new leader has to accept all clients at once, so an endpoint that a replica has named gets
     * twice the time. One that has been silent does not: that replica may know no better.
     */
    private void awaitResponse(Call call, Endpoint from, long nowNanos) {
        int ofSilence = Math.min(call.silences - 1, MAX_SILENCE_DOUBLINGS);
        int doublings = Math.max(Math.max(call.timeouts, ofSilence), call.redirected && !from.silent ? 1 : 0);
        long timeout = call.timeoutNanos(settings.attemptNanos());
        wake(call, nowNanos + (timeout << Math.min(doublings, MAX_TIMEOUT_DOUBLINGS)));
    }

    private void backOff(Call call, long nowNanos) {
        wake(call, nowNanos + backoffNanos(call.backoffs++));
    }

    /**
     * Returns the wait before a retry: random between 0 and a bound that doubles with each wait in
     * a row (full jitter), so that clients that were rejected together do not retry together.
     *
     * @param waits number of waits in a row before this one
     */
    private long backoffNanos(int waits) {
        long most = settings.maxBackoffNanos();
        long bound = waits >= 32 ? most : Math.min(most, settings.firstBackoffNanos() << waits);
        return random.nextLong(Math.max(1, bound) + 1);
    }

    /** Handles a response. */
    void response(String name, Response response, long nowNanos) {
        Call call = calls.get(response.id());
        Endpoint from = call == null ? null : call.sentTo;
        if (from == null || !from.name.equals(name)) {
            from = leaderTracker.find(name);
            if (from == null) {
                return;
            }
        }
        leaderTracker.heard(from, nowNanos);
        if (call == null) {
            cancelForgotten(name, response);
            if (leaderTracker.takeExpiredSearch(response.id())) {
                answeredAfterDeadline(from, response, nowNanos);
            }
            return;
        }
        boolean current = call.sentTo == from;
        if (response instanceof NotLeader elsewhere) {
            if (current) {
                redirected(call, from, elsewhere.endpoint(), nowNanos);
            } else {
                redirectedLate(call, from, elsewhere.endpoint(), nowNanos);
            }
        } else if (response instanceof Failed failed) {
            if (current) {
                failed(call, from, failed, nowNanos);
            }
        } else if (response instanceof Response.Group group && call.route == Call.Route.LEADER && !leads(group)) {
            if (current) {
                redirected(call, from, leaderOf(group.status()), nowNanos);
            }
        } else if (current || !call.renewsId()) {
            answered(call, from, response, nowNanos);
        }
    }

    /**
     * Cancels a watch that this client has opened again elsewhere, which occurs if it hears of a
     * lost connection after it has opened the next one. Nobody acknowledges the events, and the
     * connection's limit for these holds for all its watches.
     */
    private void cancelForgotten(String name, Response response) {
        if (response instanceof Response.Watched watched
                && watched.events().stream()
                        .noneMatch(
                                event -> event instanceof WatchEvent.Ended || event instanceof WatchEvent.Compacted)) {
            effects.send(name, new Request.CancelWatch(watched.id()));
        }
    }

    private void answered(Call call, Endpoint from, Response response, long nowNanos) {
        boolean newLeader = call.route == Call.Route.LEADER && call.sentTo == from && leaderTracker.leads(from);
        if (call.route == Call.Route.LEADER && call.sentTo != from) {
            leaderTracker.named(from);
        }
        call.backoffs = 0;
        call.timeouts = 0;
        call.silences = 0;
        call.refusals = 0;
        owner.answered(call, response, nowNanos);
        if (newLeader) {
            leaderFound(nowNanos);
        }
    }

    private void leaderFound(long nowNanos) {
        lastError = "";
        leaderless = false;
        sendAll(waitingForLeader, nowNanos);
        owner.leaderFound(nowNanos);
    }

    /**
     * The oldest call searches for the leader, so that calls keep their order. Under steady calls,
     * that one may never have a round trip left, and only such responses show the leader.
     */
    private void answeredAfterDeadline(Endpoint from, Response response, long nowNanos) {
        if (response instanceof NotLeader elsewhere) {
            noteRedirect(from, elsewhere.endpoint());
        } else if (response instanceof Response.Group group && !leads(group)) {
            noteRedirect(from, leaderOf(group.status()));
        } else if (response instanceof Failed failed && !isOfLeader(failed)) {
            leaderTracker.notLeader(from, null);
        } else if (leaderTracker.searchesBeside(from)) {
            // The waiting calls would overtake that one.
            leaderTracker.named(from);
        } else if (leaderTracker.leads(from)) {
            leaderFound(nowNanos);
        }
    }

    /** Returns the leader that a replica has named, if this client may go there. */
    private @Nullable Endpoint noteRedirect(Endpoint from, String hint) {
        Endpoint leader = mayFollow(hint) ? leaderTracker.endpoint(hint) : null;
        leaderless = hint.isEmpty() || leader == from;
        leaderTracker.notLeader(from, leader);
        return leader;
    }

    private static boolean leads(Response.Group group) {
        return group.status().leader() == group.status().replica();
    }

    private static String leaderOf(GroupStatus status) {
        for (GroupStatus.ReplicaStatus replica : status.replicas()) {
            if (replica.address().replica() == status.leader()) {
                return replica.address().endpoint();
            }
        }
        return "";
    }

    /** Sends a call that waits at another replica to the leader. */
    void moveToLeader(Call call, long nowNanos) {
        call.nextEndpoint = leaderTracker.leaderIndex();
        Endpoint former = call.sentTo;
        if (former == null || leaderTracker.isLeader(former)) {
            return;
        }
        Request cancellation = call.cancellation();
        if (cancellation != null) {
            effects.send(former.name, cancellation);
        }
        detachFromEndpoint(call);
        sendOrWait(call, nowNanos);
    }

    private void sendAll(CallQueue queue, long nowNanos) {
        CallQueue released = new CallQueue();
        released.takeAll(queue);
        for (@Nullable Call call = released.first(); call != null; call = released.first()) {
            call.queue.leave();
            sendOrWait(call, nowNanos);
        }
    }

    /** Behind a gateway, the address that a replica names may lead to a stranger. */
    private boolean mayFollow(String hint) {
        return !hint.isEmpty() && (!settings.fixedEndpoints() || leaderTracker.isGiven(hint));
    }

    private void redirected(Call call, Endpoint from, String hint, long nowNanos) {
        detachFromEndpoint(call);
        Endpoint leader = noteRedirect(from, hint);
        boolean ignored = leader == null && !hint.isEmpty();
        String other = ignored ? ", and client.fixed-addresses forbids its redirect to " + hint : "";
        String full = leader == null ? "" : leader.full;
        noteError(
                call,
                full.isEmpty() ? from.name + " is not the leader" + other : "no connection to " + hint + ": " + full);
        if (call.route == Call.Route.NEAREST) {
            // Any replica would have answered, so that node has none.
            call.nextEndpoint = leaderTracker.indexAfter(from);
        }
        if (leader != null && leader != from && !call.redirected) {
            call.redirected = true;
            sendOrWait(call, nowNanos);
        } else {
            backOff(call, nowNanos);
        }
    }

    /**
     * Follows a redirect that comes after its timeout. Else a client of slow replicas would go from
     * one to the next, and never hear where the leader is.
     */
    private void redirectedLate(Call call, Endpoint from, String hint, long nowNanos) {
        Endpoint at = call.sentTo;
        if (at == null || call.route != Call.Route.LEADER || !mayFollow(hint) || leaderTracker.hasLeader()) {
            return;
        }
        Endpoint leader = leaderTracker.endpoint(hint);
        if (call.redirected || leader == from || !leader.isSound()) {
            return;
        }
        call.redirected = true;
        leaderTracker.named(leader);
        if (leader == at) {
            awaitResponse(call, at, nowNanos);
        } else if (call.isRepeatable()) {
            call.maybeExecuted = true;
            detachFromEndpoint(call);
            sendOrWait(call, nowNanos);
        }
    }

    private void failed(Call call, Endpoint from, Failed why, long nowNanos) {
        detachFromEndpoint(call);
        noteError(call, from.name + ": " + OlderReplicas.explain(why.message()));
        if (why.outcome() == Outcome.UNKNOWN) {
            call.maybeExecuted = true;
        }
        boolean over = why.outcome() == Outcome.DONE || (call.mayBeDone() && !call.isRepeatable());
        if (over
                || why.message().equals(Failed.OUT_OF_ORDER)
                || isLeaseTooMany(call, why)
                || !isRetryable(call, from, why.reason())) {
            owner.refused(call, why, nowNanos);
            return;
        }
        call.nextEndpoint = leaderTracker.indexAfter(from);
        if (call.route == Call.Route.LEADER && !isOfThisMoment(why)) {
            leaderTracker.notLeader(from, null);
        }
        if (call.route == Call.Route.LEADER && isOfLeader(why) && leaderTracker.leads(from)) {
            // The leader may refuse this call for long, and yet take those that wait behind it.
            sendOrWait(call, nowNanos);
            leaderFound(nowNanos);
        } else if (call.refusals > 0 && call.refusals < leaderTracker.size()) {
            sendOrWait(call, nowNanos);
        } else {
            backOff(call, nowNanos);
        }
    }

    private static boolean isOfThisMoment(Failed why) {
        return why.reason() == Reason.OVERLOADED || why.reason() == Reason.DEADLINE;
    }

    /** Returns whether only a leader refuses so, as one without a permit or room for a session. */
    private static boolean isOfLeader(Failed why) {
        return isOfThisMoment(why) && !why.message().equals(Failed.QUEUE_FULL);
    }

    /** A node waits for room for its own session. The caller of a lease is told at once. */
    private static boolean isLeaseTooMany(Call call, Failed why) {
        return why.message().startsWith(Failed.SESSION_LIMIT)
                && call.request() instanceof Request.OpenSession open
                && open.lease();
    }

    private void noteError(Call call, String what) {
        call.noteError(what);
        keepLastError(call);
    }

    private void noteSilence(Call call, Endpoint silent) {
        call.noteSilence(noResponse(call, silent));
        keepLastError(call);
    }

    private void keepLastError(Call call) {
        if (call.route == Call.Route.LEADER) {
            lastError = call.lastError();
        }
    }

    /** Returns whether another replica may accept what {@code from} rejected. */
    private boolean mayDiffer(Call call, Endpoint from) {
        return call.route == Call.Route.NEAREST || (call.route == Call.Route.LEADER && !leaderTracker.isLeader(from));
    }

    /** Returns whether a retry may succeed, elsewhere or later. */
    private boolean isRetryable(Call call, Endpoint from, Reason reason) {
        return switch (reason) {
            case NOT_LEADER, NO_QUORUM, UNAVAILABLE, OVERLOADED, DEADLINE -> true;
            case TOO_STALE, UNSUPPORTED, WRONG_CLUSTER ->
                mayDiffer(call, from) && ++call.refusals < leaderTracker.size();
            // A replica that lags may not know a new right yet.
            case PERMISSION_DENIED -> call.route == Call.Route.NEAREST && ++call.refusals < leaderTracker.size();
            default -> false;
        };
    }

    /** Detaches a call from its endpoint. If it searches for the leader, it still does. */
    private static void detachFromEndpoint(Call call) {
        Endpoint endpoint = call.sentTo;
        if (endpoint != null && endpoint.probe == call) {
            endpoint.probe = null;
        }
        call.queue.leave();
        call.sentTo = null;
    }

    /**
     * Retries or fails the calls of an endpoint whose connection was lost or could not be opened.
     */
    void lost(String name, boolean refused, String why, long nowNanos) {
        Endpoint endpoint = leaderTracker.endpoint(name);
        leaderTracker.lost(endpoint, nowNanos);
        endpoint.full = Handshake.isFull(why) ? why : "";
        CallQueue cut = new CallQueue();
        cut.takeAll(endpoint.pending);
        for (@Nullable Call call = cut.first(); call != null; call = cut.first()) {
            detachFromEndpoint(call);
            call.maybeExecuted |= !refused && endpoint.full.isEmpty();
            noteError(call, "no connection to " + name + ": " + why);
            call.nextEndpoint = leaderTracker.indexAfter(endpoint);
            if (call.mayBeDone() && !call.isRepeatable()) {
                owner.callFailed(call, unknown(call, Reason.UNAVAILABLE), nowNanos);
            } else {
                sendOrWait(call, nowNanos);
            }
        }
    }

    private static CoordinationException unknown(Call call, Reason reason) {
        return new CoordinationException(
                Outcome.UNKNOWN,
                reason,
                call.lastError()
                        + "; without a session the command is not retried: read the data to see whether it was done",
                0);
    }

    /** Handles the calls whose time has come. */
    void tick(long nowNanos) {
        timerWheel.turn(nowNanos, this::due);
    }

    /** Returns how long no {@link #tick} is needed. */
    long idleNanos(long nowNanos) {
        boolean searches = waitingForLeader.first() != null && leaderTracker.needsSearch();
        return searches ? 0 : timerWheel.idleNanos(nowNanos);
    }

    private void due(Call call, long nowNanos) {
        Endpoint silent = call.sentTo;
        if (!call.endless && nowNanos - call.deadlineNanos >= 0) {
            CoordinationException late = deadlineExceeded(call);
            if (silent != null && call.silences == 0 && !silent.heardSince(call.sentNanos)) {
                leaderTracker.expired(silent, call, nowNanos);
            }
            leaderTracker.keepSearchOf(call);
            owner.callFailed(call, late, nowNanos);
            return;
        }
        if (silent == null) {
            call.redirected = false;
            sendOrWait(call, nowNanos);
        } else if (nowNanos - call.wakeNanos > settings.attemptNanos() / 4 && call.extensions++ < MAX_EXTENSIONS) {
            // This process was busy or paused, and may not have sent the request or read the
            // response.
            awaitResponse(call, silent, nowNanos);
        } else {
            timedOut(call, silent, nowNanos);
        }
    }

    private void timedOut(Call call, Endpoint silent, long nowNanos) {
        boolean answersOthers = silent.heardSince(call.sentNanos);
        // If late responses do not count, only a longer wait lets a slow replica answer.
        call.timeouts += answersOthers || call.renewsId() ? 1 : 0;
        if (!answersOthers) {
            call.silences++;
            leaderTracker.timedOut(silent, call, nowNanos);
        }
        if (!call.isRepeatable()) {
            leaderTracker.endSearch(call);
            waitForDeadline(call);
            return;
        }
        call.maybeExecuted = true;
        noteSilence(call, silent);
        call.nextEndpoint = leaderTracker.indexAfter(silent);
        Request cancellation = call.cancellation();
        if (cancellation != null) {
            effects.send(silent.name, cancellation);
        }
        detachFromEndpoint(call);
        sendOrWait(call, nowNanos);
    }

    private static String noResponse(Call call, Endpoint asked) {
        boolean waits = call.request() instanceof Request.Query query && query.mode() instanceof ReadMode.AtLeast;
        return "no answer from " + asked.name
                + (waits ? ", which may not have applied the requested revision yet" : "");
    }

    private CoordinationException deadlineExceeded(Call call) {
        if (call.sentTo != null) {
            noteSilence(call, call.sentTo);
        }
        String last = call.lastError().isEmpty() ? lastError : call.lastError();
        String late = last.isEmpty()
                ? "the deadline passed before a leader was found"
                : "the deadline passed; last error: " + last;
        Reason reason = Reason.DEADLINE;
        String why = late;
        String foreign = leaderTracker.foreign();
        if (!foreign.isEmpty()) {
            reason = Reason.WRONG_CLUSTER;
            why = foreign;
        } else if (last.isEmpty() && !waiting.isEmpty()) {
            reason = Reason.NO_QUORUM;
            why = late + ": " + waiting;
        } else if (call.route == Call.Route.LEADER && leaderless && !leaderTracker.hasLeader()) {
            reason = Reason.NO_QUORUM;
            why = "no quorum: a majority of the voters must run and reach each other; " + late;
        }
        if (!lostMajority.isEmpty() && call.route != Call.Route.FIXED) {
            why = (reason == Reason.NO_QUORUM ? "no quorum: " : "") + lostMajority + "; " + late;
        }
        Endpoint fixed = call.fixedEndpoint == null ? null : leaderTracker.find(call.fixedEndpoint);
        why += fixed != null && fixed.refuses ? ClientCore.PORT_REFUSES : "";
        return new CoordinationException(call.mayBeDone() ? Outcome.UNKNOWN : Outcome.NOT_DONE, reason, why, 0);
    }

    void lostMajority(String text) {
        lostMajority = text;
    }

    /** Forgets what the endpoints have answered, and sends their calls again. */
    void clusterChanged(long nowNanos) {
        for (Endpoint endpoint : leaderTracker.endpoints()) {
            endpoint.foreign = "";
            endpoint.failures = 0;
            lost(endpoint.name, false, "the cluster was recovered", nowNanos);
        }
    }

    void waiting(String why) {
        waiting = why;
    }

    /** Lets the oldest waiting call search for the leader, if no other call does. */
    void searchLeader(long nowNanos) {
        Call first = waitingForLeader.first();
        if (first != null && leaderTracker.needsSearch()) {
            first.queue.leave();
            sendOrWait(first, nowNanos);
        }
    }
}
