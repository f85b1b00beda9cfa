package io.murmuration.consensus.client;

import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.OlderReplicas;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.exchange.Response.Failed;
import io.murmuration.consensus.session.SessionOwner;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A client of one group. It chooses the ids of calls, sessions and watches, and never reuses one.
 *
 * <p>Every call completes exactly once, by {@link ClientEffects#completed} or {@link
 * ClientEffects#failed}: at the latest with the first tick after its deadline, and never before the
 * method that started it has returned.
 *
 * <p>A request that was sent gets at most one response before {@link #lost} is called for its
 * endpoint.
 */
public final class ClientCore {

    /** Ends the error of a call of {@link #askAt} that has failed while the port refused. */
    public static final String PORT_REFUSES = "; no process listens there";

    private static final byte[] NOTHING = {};

    private final ClientSettings settings;
    private final ClientEffects effects;
    private final RequestRetrier requestRetrier;
    private final Sessions sessions;
    private final Watches watches;
    private final long startNanos;
    private long lastLease;
    private long refusedCall;
    private @Nullable CoordinationException refusal;

    /**
     * @param seed must differ between clients and between starts, since session ids are generated
     *     from it
     */
    public ClientCore(ClientSettings settings, ClientEffects effects, long seed, long nowNanos) {
        this(settings, effects, seed, nowNanos, 0);
    }

    /**
     * Creates one of several clients that share their connections.
     *
     * @param firstId the ids of its requests are above this
     */
    public ClientCore(ClientSettings settings, ClientEffects effects, long seed, long nowNanos, long firstId) {
        this.settings = settings;
        this.effects = effects;
        startNanos = nowNanos;
        SplittableRandom random = new SplittableRandom(seed);
        requestRetrier = new RequestRetrier(settings, effects, new CallResults(), random.split(), nowNanos);
        requestRetrier.startAt(firstId);
        sessions = new Sessions(settings, effects, requestRetrier, random);
        watches = new Watches(effects, requestRetrier);
    }

    /**
     * Sets the endpoints of the replicas, the nearest first: the own node's replica, if it has one,
     * then those of nodes that membership considers alive, then the others.
     */
    public void endpoints(List<String> known, long nowNanos) {
        before(nowNanos);
        requestRetrier.setEndpoints(known, nowNanos);
        requestRetrier.searchLeader(nowNanos);
    }

    /** Runs a command once, in the client's own session, which is opened on first use. */
    public long command(byte[] command, long deadlineNanos, long nowNanos) {
        return runOwn(begin(nowNanos), command, deadlineNanos, nowNanos);
    }

    /** Does the same for a command that is applied only after the earlier ones of an order. */
    public long command(Order order, byte[] command, long deadlineNanos, long nowNanos) {
        long id = begin(nowNanos);
        CoordinationException why = id == refusedCall ? refusal : order.refusal();
        if (why != null) {
            order.failed(why);
            refusedCall = id;
            refusal = why;
            return id;
        }
        ClientSession session = sessions.own(nowNanos);
        Call.Command call = new Call.Command(id, command, session, deadlineNanos, nowNanos);
        call.order = order;
        order.pending.add(call);
        sessions.command(call, session, nowNanos);
        return id;
    }

    /**
     * Like {@link #command(byte[], long, long)}, for a command that releases something. Such
     * commands, and closing a session, have a limit of their own, since other pending calls may
     * wait for the release.
     */
    public long release(byte[] command, long deadlineNanos, long nowNanos) {
        return runOwn(beginRelease(nowNanos), command, deadlineNanos, nowNanos);
    }

    private long runOwn(long id, byte[] command, long deadlineNanos, long nowNanos) {
        if (id != refusedCall) {
            ClientSession session = sessions.own(nowNanos);
            sessions.command(new Call.Command(id, command, session, deadlineNanos, nowNanos), session, nowNanos);
        }
        return id;
    }

    /**
     * Runs a command once, in a session of this client.
     *
     * @param session 0 = none: then the command is retried only if it was certainly not executed,
     *     and otherwise fails with an unknown outcome
     */
    public long command(long session, byte[] command, long deadlineNanos, long nowNanos) {
        return run(begin(nowNanos), session, command, deadlineNanos, nowNanos);
    }

    /** Like {@link #command(long, byte[], long, long)}, for a command that releases something. */
    public long release(long session, byte[] command, long deadlineNanos, long nowNanos) {
        return run(beginRelease(nowNanos), session, command, deadlineNanos, nowNanos);
    }

    private long run(long id, long session, byte[] command, long deadlineNanos, long nowNanos) {
        if (id == refusedCall) {
            return id;
        }
        if (session == 0) {
            return start(new Call.Command(id, command, null, deadlineNanos, nowNanos), nowNanos);
        }
        ClientSession held = sessions.find(session);
        if (held == null || held.own) {
            refusedCall = id;
            refusal = unknownSession(session);
        } else {
            sessions.command(new Call.Command(id, command, held, deadlineNanos, nowNanos), held, nowNanos);
        }
        return id;
    }

    public long query(ReadMode mode, byte[] question, long deadlineNanos, long nowNanos) {
        long id = begin(nowNanos);
        boolean anywhere = mode instanceof ReadMode.AtLeast || mode instanceof ReadMode.Stale;
        Call.Route route = anywhere ? Call.Route.NEAREST : Call.Route.LEADER;
        return ask(new Request.Query(id, mode, question), route, deadlineNanos, nowNanos);
    }

    /** Opens a session that this client keeps alive; the call completes with an empty body. */
    public Opening openSession(long ttlMillis, long deadlineNanos, long nowNanos) {
        return openSession(ttlMillis, null, deadlineNanos, nowNanos);
    }

    /** The same for a session that may end with its owner. */
    public Opening openSession(long ttlMillis, @Nullable SessionOwner owner, long deadlineNanos, long nowNanos) {
        long id = begin(nowNanos);
        if (id == refusedCall) {
            return new Opening(sessions.drawId(), id);
        }
        return new Opening(sessions.open(id, ttlMillis, owner, deadlineNanos, nowNanos).id, id);
    }

    /** A session's id, and the call that opens it. */
    public record Opening(long session, long call) {}

    /**
     * Closes a session or a lease, of this client or another one. A session of this client is lost
     * immediately: commands that were sent may still be answered, others fail.
     */
    public long closeSession(long session, long deadlineNanos, long nowNanos) {
        long id = beginRelease(nowNanos);
        ClientSession held = sessions.find(session);
        if (held != null) {
            sessions.close(held);
        }
        return ask(new Request.CloseSession(id, session), Call.Route.LEADER, deadlineNanos, nowNanos);
    }

    /**
     * Returns the sessions that this client keeps alive or is opening; its own, if any, comes last.
     */
    public long[] sessions() {
        return sessions.ids();
    }

    /** Grants a lease with this id (0 = a random one). The client does not keep it alive. */
    public Opening grantLease(long lease, long ttlMillis, long deadlineNanos, long nowNanos) {
        long id = begin(nowNanos);
        long granted = lease == 0 ? sessions.drawId() : lease;
        ask(new Request.OpenSession(id, granted, ttlMillis, true), Call.Route.LEADER, deadlineNanos, nowNanos);
        return new Opening(granted, id);
    }

    /** Does the same unless the id is in use. With 0 it chooses a positive one. */
    public Opening createLease(long lease, long ttlMillis, long deadlineNanos, long nowNanos) {
        long id = begin(nowNanos);
        long created = lease == 0 ? nextLease() : lease;
        Request request = new Request.OpenSession(id, created, ttlMillis, true, null, sessions.drawId());
        return new Opening(created, ask(request, Call.Route.LEADER, deadlineNanos, nowNanos));
    }

    /** Ids ascend from a random one, also in hex, so keys of etcd's locks are listed in order. */
    private long nextLease() {
        lastLease = lastLease == 0 ? (1L << 60) + (sessions.drawId() >>> 2) : lastLease + 1;
        return lastLease;
    }

    /** Renews any lease once; completes with {@link Response.Renewed}. */
    public long keepAlive(long lease, long deadlineNanos, long nowNanos) {
        long id = begin(nowNanos);
        Request request = new Request.KeepAlive(id, new long[] {lease});
        return ask(request, Call.Route.LEADER, deadlineNanos, nowNanos);
    }

    /**
     * Sends a request about the group itself to its leader.
     *
     * @param request makes the request with the id of this call
     */
    public long ask(LongFunction<Request> request, long deadlineNanos, long nowNanos) {
        return ask(request.apply(begin(nowNanos)), Call.Route.LEADER, deadlineNanos, nowNanos);
    }

    /** Sends such a request to one replica; an empty endpoint is the leader. */
    public long askAt(String endpoint, LongFunction<Request> request, long deadlineNanos, long nowNanos) {
        if (endpoint.isEmpty()) {
            return ask(request, deadlineNanos, nowNanos);
        }
        long id = begin(nowNanos);
        if (id == refusedCall) {
            return id;
        }
        Call.Plain call = new Call.Plain(request.apply(id), Call.Route.FIXED, null, deadlineNanos);
        call.fixedEndpoint = endpoint;
        return start(call, nowNanos);
    }

    /**
     * Opens a watch, which survives lost connections until it is cancelled or ended. A watch
     * without a start revision starts at the revision that the first replica reports in a {@code
     * Progress}.
     */
    public long watch(WatchSpec spec, long nowNanos) {
        before(nowNanos);
        long id = requestRetrier.nextId();
        watches.open(id, spec, nowNanos);
        return id;
    }

    /**
     * Does the same at the leader, and moves to the next one: its events come a millisecond or two
     * sooner. For changes that somebody waits for.
     */
    public long watchAtLeader(WatchSpec spec, long nowNanos) {
        before(nowNanos);
        long id = requestRetrier.nextId();
        watches.openAtLeader(id, spec, nowNanos);
        return id;
    }

    /** Cancels a watch: its last event is {@code Ended}. */
    public void cancelWatch(long watch, long nowNanos) {
        before(nowNanos);
        watches.cancel(watch);
    }

    /** Acknowledges the events of a watch up to this revision. */
    public void watchTaken(long watch, long revision, long nowNanos) {
        before(nowNanos);
        watches.acknowledge(watch, revision);
    }

    /** Asks for an event of a watch as soon as it has passed this revision. */
    public void requestProgress(long watch, long revision, long nowNanos) {
        before(nowNanos);
        watches.requestProgress(watch, revision);
    }

    /** Handles a response. */
    public void response(String endpoint, Response response, long nowNanos) {
        before(nowNanos);
        if (response instanceof Response.Watched watched && !watched.others().isEmpty()) {
            watched.split(one -> requestRetrier.response(endpoint, one, nowNanos));
        } else {
            requestRetrier.response(endpoint, response, nowNanos);
        }
        requestRetrier.searchLeader(nowNanos);
    }

    /**
     * Handles a connection that was lost or could not be opened.
     *
     * @param refused whether certainly none of the unanswered requests has arrived, because there
     *     was no connection since they were sent. A process that no longer listens is not enough:
     *     it may have executed requests before it ended
     * @param why what failed, for messages
     */
    public void lost(String endpoint, boolean refused, String why, long nowNanos) {
        before(nowNanos);
        requestRetrier.lost(endpoint, refused, why, nowNanos);
        requestRetrier.searchLeader(nowNanos);
    }

    /**
     * Notes that an endpoint refuses connections because it belongs to another cluster. {@link
     * #lost} is called as well.
     */
    public void foreign(String endpoint, String why) {
        requestRetrier.leaderTracker().endpoint(endpoint).foreign = why;
    }

    /** Notes whether the last connection to an endpoint has failed because no process listens. */
    public void portRefuses(String endpoint, boolean refuses) {
        requestRetrier.leaderTracker().endpoint(endpoint).refuses = refuses;
    }

    /** Says what this node waits for before it takes part in a cluster; empty = nothing. */
    public void waiting(String why) {
        requestRetrier.waiting(why);
    }

    /** Says which voters are gone, and what repairs that; empty = a majority answers. */
    public void lostMajority(String text) {
        requestRetrier.lostMajority(text);
    }

    /**
     * The group continues in another cluster, which has no sessions. Those of this client are lost
     * at once, and calls and watches are sent again as after a lost connection.
     */
    public void clusterChanged(long nowNanos) {
        before(nowNanos);
        sessions.allEnded(nowNanos);
        requestRetrier.clusterChanged(nowNanos);
        requestRetrier.searchLeader(nowNanos);
    }

    /**
     * Handles timeouts; to be called about every 10 ms. May be left out for {@link #idleNanos},
     * unless another method is called.
     */
    public void tick(long nowNanos) {
        before(nowNanos);
        sessions.tick(nowNanos);
        requestRetrier.tick(nowNanos);
        watches.tick();
        requestRetrier.searchLeader(nowNanos);
    }

    /** Returns how long no {@link #tick} has anything to do; the largest number: for ever. */
    public long idleNanos(long nowNanos) {
        boolean busy = refusal != null || watches.hasToAcknowledge();
        return busy ? 0 : Math.min(sessions.idleNanos(nowNanos), requestRetrier.idleNanos(nowNanos));
    }

    /**
     * Returns until when a session of this client is certainly valid; a time in the past if it is
     * lost.
     */
    public long validUntil(long session) {
        return sessions.validUntil(session, startNanos - 1);
    }

    /** Returns the number of pending calls, watches included. */
    public int underWay() {
        return requestRetrier.size();
    }

    /**
     * Reports expired sessions before anything else happens, then the call that was rejected last.
     */
    private void before(long nowNanos) {
        sessions.check(nowNanos);
        CoordinationException why = refusal;
        if (why != null) {
            refusal = null;
            effects.failed(refusedCall, why);
        }
    }

    /**
     * Returns the id of a new call; it equals {@link #refusedCall} if too many calls are pending.
     */
    private long begin(long nowNanos) {
        return begin(settings.maxWaiting(), nowNanos);
    }

    /**
     * Like {@link #begin(long)}, for a call that releases something. The limit is twice as high for
     * such calls. They wait for no other call, so the additional capacity becomes free again.
     */
    private long beginRelease(long nowNanos) {
        return begin(2L * settings.maxWaiting(), nowNanos);
    }

    private long begin(long most, long nowNanos) {
        before(nowNanos);
        long id = requestRetrier.nextId();
        if (requestRetrier.size() >= most) {
            refusedCall = id;
            refusal = CoordinationException.refused(
                    Reason.OVERLOADED,
                    "too many pending calls of this client (limit " + most + "): wait for some, or raise max-waiting");
        }
        return id;
    }

    private long ask(Request request, Call.Route route, long deadlineNanos, long nowNanos) {
        return request.id() == refusedCall
                ? request.id()
                : start(new Call.Plain(request, route, null, deadlineNanos), nowNanos);
    }

    private long start(Call call, long nowNanos) {
        requestRetrier.add(call);
        requestRetrier.sendOrWait(call, nowNanos);
        return call.id;
    }

    private static CoordinationException unknownSession(long session) {
        return CoordinationException.refused(
                Reason.UNKNOWN_SESSION,
                "session " + Long.toHexString(session)
                        + " is not open in this client, was closed or has expired: open another");
    }

    /** Handles the results of calls. */
    private final class CallResults implements RequestRetrier.Owner {

        @Override
        public void answered(Call call, Response response, long nowNanos) {
            if (call instanceof Call.Command command) {
                ClientSession session = command.session;
                complete(call, response, nowNanos);
                if (session != null) {
                    sessions.answered(command, session, nowNanos);
                }
            } else if (call instanceof Call.Watch watch) {
                if (response instanceof Response.Watched watched) {
                    watches.received(watch, watched.events());
                }
            } else if (call instanceof Call.KeepAlive keepAlive) {
                if (response instanceof Response.Renewed renewed) {
                    sessions.renewed(keepAlive, renewed, nowNanos);
                }
            } else if (call instanceof Call.Plain plain && plain.opens != null) {
                sessions.opened(plain, plain.opens, response, nowNanos);
            } else if (response instanceof Response.Renewed renewed && renewed.unknown().length > 0) {
                fail(call, unknownSession(renewed.unknown()[0]), nowNanos);
            } else {
                complete(call, response, nowNanos);
            }
        }

        @Override
        public void leaderFound(long nowNanos) {
            watches.followLeader(nowNanos);
        }

        private void complete(Call call, Response response, long nowNanos) {
            requestRetrier.remove(call);
            effects.completed(call.id, response);
            commandFinished(call, Outcome.DONE, nowNanos);
        }

        private void commandFinished(Call call, Outcome outcome, long nowNanos) {
            if (call instanceof Call.Command command) {
                effects.commandOver(outcome, command.ageNanos(nowNanos));
                ClientSession session = command.session;
                if (session != null) {
                    sessions.commandFinished(command, session, nowNanos);
                }
            }
        }

        @Override
        public void refused(Call call, Failed why, long nowNanos) {
            boolean ended = why.reason() == Reason.UNKNOWN_SESSION && why.outcome() != Outcome.DONE;
            ClientSession session = call instanceof Call.Command command ? command.session : null;
            if (call instanceof Call.Watch watch) {
                watches.refused(watch, why);
            } else if (call instanceof Call.KeepAlive keepAlive) {
                sessions.endKeepAlive(keepAlive);
            } else if (session != null && why.message().equals(Failed.OUT_OF_ORDER)) {
                sessions.overtook((Call.Command) call, session, nowNanos);
            } else if (ended && session != null && sessions.find(session.id) == session) {
                sessions.ended(session, nowNanos);
            } else if (ended && call.maybeExecuted && call.request() instanceof Request.CloseSession) {
                complete(call, new Response.Done(call.id, 0, 0, NOTHING), nowNanos);
            } else {
                boolean maybe = why.outcome() == Outcome.NOT_DONE && call.mayBeDone();
                Outcome outcome = maybe ? Outcome.UNKNOWN : why.outcome();
                String message = OlderReplicas.explain(why.message());
                callFailed(call, new CoordinationException(outcome, why.reason(), message, why.detail()), nowNanos);
            }
        }

        @Override
        public void callFailed(Call call, CoordinationException why, long nowNanos) {
            if (call instanceof Call.Plain plain && plain.opens != null) {
                sessions.notOpened(plain.opens, why, nowNanos);
            } else {
                fail(call, why, nowNanos);
            }
        }

        private void fail(Call call, CoordinationException why, long nowNanos) {
            requestRetrier.remove(call);
            effects.failed(call.id, why);
            if (call instanceof Call.Command command) {
                sessions.failBehind(command, why);
            }
            commandFinished(call, why.outcome(), nowNanos);
        }
    }
}
