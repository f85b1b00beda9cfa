package io.murmuration.consensus.client;

import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.consensus.client.LeaderTracker.Endpoint;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.session.SessionValidity;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A request to a replica, retried until it is answered or its deadline passes. It is either sent to
 * one endpoint, or waits for its session, for a leader or for a back-off. {@link #timer} is its
 * place in the {@link TimerWheel}, {@link #queue} its place in the queue where it waits.
 */
abstract sealed class Call {

    /** Which endpoints may answer. */
    enum Route {
        LEADER,
        NEAREST,
        /** Only {@link #fixedEndpoint}. */
        FIXED
    }

    private static final int MAX_ERRORS = 2;

    final long id;
    final Route route;
    final CallQueue.Node timer = new CallQueue.Node(this);
    final CallQueue.Node queue = new CallQueue.Node(this);

    /** Id that responses refer to; the same in every try unless {@link #renewsId}. */
    long requestId;

    /** When the call fails; ignored if {@link #endless}. */
    long deadlineNanos;

    boolean endless;
    long wakeNanos;

    /**
     * The endpoint that it was sent to and that has not answered yet; null while the call waits.
     */
    @Nullable
    Endpoint sentTo;

    /** The endpoint of the route FIXED. */
    @Nullable
    String fixedEndpoint;

    boolean sent;
    long firstSentNanos;
    long sentNanos;

    /** Whether an earlier try may have been executed, since its outcome is unknown. */
    boolean maybeExecuted;

    /**
     * Whether it has followed a redirect immediately: after a second redirect it backs off first.
     */
    boolean redirected;

    int backoffs;

    /** Consecutive timeouts after which the next try gets twice the time. */
    int timeouts;

    /** Timeouts at endpoints that were silent. From the second on, each doubles the time, too. */
    int silences;

    /** How often this try has got more time, since the client itself was late. */
    int extensions;

    int refusals;

    /** Index in the list of endpoints where the next try starts. */
    int nextEndpoint;

    /**
     * What endpoints have last answered, or why they could not be reached, without repetitions and
     * the newest first; null if there was nothing. For messages.
     */
    private @Nullable List<String> errors;

    /** Which endpoint has been silent since then; empty if none. */
    private String silence = "";

    Call(long id, Route route, long deadlineNanos) {
        this.id = id;
        this.route = route;
        this.requestId = id;
        this.deadlineNanos = deadlineNanos;
    }

    /** Notes what an endpoint has answered, or why it could not be reached. */
    void noteError(String what) {
        List<String> known = errors;
        if (known == null) {
            known = new ArrayList<>();
            errors = known;
        }
        known.remove(what);
        known.add(0, what);
        if (known.size() > MAX_ERRORS) {
            known.remove(MAX_ERRORS);
        }
        silence = "";
    }

    /** Notes that an endpoint has not answered. */
    void noteSilence(String what) {
        silence = what;
    }

    /**
     * Returns the last errors; empty if there was none. One endpoint may be silent or know no
     * leader because of what another has said, so a message needs more than the last one.
     */
    String lastError() {
        List<String> all = errors == null ? new ArrayList<>() : new ArrayList<>(errors);
        if (!silence.isEmpty()) {
            all.add(0, silence);
        }
        return String.join("; before that: ", all);
    }

    abstract Request request();

    /** Returns whether executing it changes state. */
    abstract boolean hasEffect();

    /** Returns whether it may be sent again while the outcome of an earlier try is unknown. */
    boolean isRepeatable() {
        return true;
    }

    /** Returns whether each try has its own id, so that responses to earlier tries are ignored. */
    boolean renewsId() {
        return false;
    }

    /** Returns the response timeout of the first try. */
    long timeoutNanos(long usualNanos) {
        return usualNanos;
    }

    /**
     * Returns the request that tells a replica to forget a try that timed out; null if none is
     * needed.
     */
    @Nullable
    Request cancellation() {
        return null;
    }

    /** Returns whether it may have been executed, or may still be. */
    boolean mayBeDone() {
        return hasEffect() && (maybeExecuted || sentTo != null);
    }

    /** A command, with or without a session. */
    static final class Command extends Call {

        private final byte[] command;

        /** When the caller gave it. */
        private final long begunNanos;

        /** Null for a command without a session. */
        @Nullable
        ClientSession session;

        /** Its sequence number in the session; 0 before it has one. */
        long sequence;

        /** Null if other commands may overtake it, and it them. */
        @Nullable
        Order order;

        /** Whether it waits until the commands before it are finished or sent again. */
        boolean held;

        Command(long id, byte[] command, @Nullable ClientSession session, long deadlineNanos, long nowNanos) {
            super(id, Route.LEADER, deadlineNanos);
            this.command = command;
            begunNanos = nowNanos;
            this.session = session;
        }

        long ageNanos(long nowNanos) {
            return nowNanos - begunNanos;
        }

        int bytes() {
            return command.length;
        }

        @Override
        Request request() {
            ClientSession mine = session;
            return mine == null
                    ? new Request.Command(requestId, 0, 0, 0, command)
                    : new Request.Command(requestId, mine.id, sequence, mine.ackedBelow(), command, order != null);
        }

        @Override
        boolean hasEffect() {
            return true;
        }

        @Override
        boolean isRepeatable() {
            return session != null;
        }
    }

    /**
     * A call that sends the same request in every try. Executing the request twice has the effect
     * of executing it once.
     */
    static final class Plain extends Call {

        private static final int DECOMMISSION_FACTOR = 8;

        /** On a slow line, a second try would only queue the same large answer again. */
        private static final int PART_FACTOR = 32;

        private final Request request;

        /** The session of this client that the call opens, if any. */
        final @Nullable ClientSession opens;

        Plain(Request request, Route route, @Nullable ClientSession opens, long deadlineNanos) {
            super(request.id(), route, deadlineNanos);
            this.request = request;
            this.opens = opens;
        }

        @Override
        Request request() {
            return request;
        }

        /** A node answers only when its replicas are removed, which may need several changes. */
        @Override
        long timeoutNanos(long usualNanos) {
            if (request instanceof Request.CopyState copy && copy.offset() > 0) {
                return PART_FACTOR * usualNanos;
            }
            return request instanceof Request.Decommission ? DECOMMISSION_FACTOR * usualNanos : usualNanos;
        }

        @Override
        boolean hasEffect() {
            return !(request instanceof Request.Query
                    || request instanceof Request.DescribeSession
                    || request instanceof Request.ListSessions
                    || request instanceof Request.CopyState
                    || request instanceof Request.DescribeGroup);
        }
    }

    /**
     * The keep-alive of all sessions of this client. Each try names the current sessions. The
     * answer to any try counts, from when the first one was sent: a leader that needs longer than
     * the timeout still renews them.
     */
    static final class KeepAlive extends Call {

        /** Tries within the shortest TTL, which determines the response timeout. */
        private static final int TRIES = 6;

        private final Collection<ClientSession> sessions;

        KeepAlive(long id, Collection<ClientSession> sessions) {
            super(id, Route.LEADER, 0);
            this.sessions = sessions;
            endless = true;
        }

        @Override
        Request request() {
            int count = 0;
            long[] ids = new long[sessions.size()];
            for (ClientSession session : sessions) {
                if (session.wantsRenewal()) {
                    ids[count++] = session.id;
                    SessionValidity clock = session.clock;
                    if (clock != null) {
                        clock.sent(firstSentNanos);
                    }
                }
            }
            return new Request.KeepAlive(requestId, Arrays.copyOf(ids, count));
        }

        @Override
        long timeoutNanos(long usualNanos) {
            long shortest = usualNanos * TRIES;
            for (ClientSession session : sessions) {
                shortest = Math.min(shortest, session.ttlMillis * 1_000_000);
            }
            return Math.max(1_000_000, shortest / TRIES);
        }

        @Override
        boolean hasEffect() {
            return false;
        }
    }

    /**
     * A watch. After a lost connection it is opened again at any replica, after the last revision
     * that it delivered.
     */
    static final class Watch extends Call {

        private static final int TIMEOUT_FACTOR = 4;

        final WatchSpec spec;

        /** The last delivered revision; valid only if {@link #anchored}. */
        long delivered;

        /** Whether its start revision is known, so that opening it again skips nothing. */
        boolean anchored;

        /** The last delivered revision with changes. Only these use up the replica's credit. */
        long changed;

        long acknowledged;
        boolean ackDue;

        /** The highest revision for which progress was requested. */
        long awaited;

        /** The id of the try whose replica knows {@link #awaited}. */
        long awaitedBy;

        /** Whether it follows the leader. */
        boolean atLeader;

        Watch(long id, WatchSpec spec) {
            super(id, Route.NEAREST, 0);
            this.spec = spec;
            endless = true;
            anchored = spec.fromRevision() > 0;
            delivered = spec.fromRevision() - 1;
            acknowledged = delivered;
        }

        @Override
        Request request() {
            return new Request.OpenWatch(requestId, anchored ? spec.from(delivered + 1) : spec, null, true);
        }

        @Override
        boolean hasEffect() {
            return false;
        }

        /**
         * Returns a longer timeout than usual: a replica may have to read its history first, and a
         * lost one is noticed by its connection.
         */
        @Override
        long timeoutNanos(long usualNanos) {
            return TIMEOUT_FACTOR * usualNanos;
        }

        @Override
        boolean renewsId() {
            return true;
        }

        @Override
        Request cancellation() {
            return new Request.CancelWatch(requestId);
        }
    }
}
