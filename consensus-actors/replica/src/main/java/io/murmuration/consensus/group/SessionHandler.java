package io.murmuration.consensus.group;

import io.murmuration.consensus.exchange.Request.DescribeSession;
import io.murmuration.consensus.exchange.Request.KeepAlive;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.exchange.Response.SessionState;
import io.murmuration.consensus.session.SessionExpiry;
import io.murmuration.consensus.session.SessionOwner;
import io.murmuration.consensus.session.SessionTable;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Handles sessions on the leader. A session whose client is heard stays open; one that is silent
 * for its TTL is expired by a log entry (Raft thesis, §6.3). TTLs use log time, which continues
 * from the last entry of the former leader.
 *
 * <p>A session is renewed as soon as its request arrives. The <em>client</em> is told only after a
 * majority has confirmed this leader, since it relies on the renewal from then on. While a session
 * is being expired, its keep-alives wait for the outcome.
 */
final class SessionHandler {

    private static final int MAX_PARKED = 65_536;
    private static final long NANOS_PER_MILLI = 1_000_000;

    /** A longer interval between two ticks is a pause of this process. */
    private static final int PAUSE_TICKS = 6;

    /**
     * A keep-alive that waits for its answer.
     *
     * @param entry of the renewal record that must be applied first
     */
    private record Parked(long origin, KeepAlive request, long entry) {}

    final EndedProcesses ended = new EndedProcesses();
    private final ReplicaContext context;
    private final SessionExpiry keeper;
    private final RenewalRecorder recorder;
    private final LongLeases longLeases;
    private final ArrayDeque<Parked> parked = new ArrayDeque<>();

    /**
     * When requests of sessions arrived at this leader before it was ready. They are answered
     * later, and their clients rely on the renewal.
     */
    private final Map<Long, Long> early = new LinkedHashMap<>();

    private boolean settled;

    SessionHandler(ReplicaContext context) {
        this.context = context;
        keeper = new SessionExpiry(PAUSE_TICKS * context.settings.tickNanos());
        recorder = new RenewalRecorder(context, keeper);
        longLeases = new LongLeases(context);
    }

    SessionExpiry keeper() {
        return keeper;
    }

    /**
     * This replica is the leader and has applied all entries of earlier terms: the TTLs start to
     * run.
     */
    void becameLeader() {
        // Keep-alives are usually not in the log, so a new leader must assume that its predecessor
        // has just renewed each session, unless the renewal record says otherwise (S-10).
        keeper.becameLeader(context.state.sessions(), context.state.renewals(), context.logNanos(), context.nowNanos());
        longLeases.becameLeader();
        recorder.becameLeader();
        ended.becameLeader();
        early.forEach((session, arrivedNanos) -> {
            keeper.renewed(session, arrivedNanos);
            if (context.state.sessions().isOpen(session)) {
                recorder.heard(session);
            }
        });
        early.clear();
    }

    /** Records the renewals in the log if necessary. Called after all inputs of the turn. */
    void record(CommandHandler commands) {
        if (context.proposes() && context.gate.isOpen()) {
            recorder.record(commands);
            longLeases.record(commands);
        }
    }

    /** A request of a session has arrived; session 0 = none. */
    void heard(long session, long arrivedNanos) {
        if (session != 0 && context.isReady()) {
            keeper.renewed(session, arrivedNanos);
        } else if (session != 0 && context.serves() && early.size() < MAX_PARKED) {
            early.put(session, arrivedNanos);
        }
    }

    /** A keep-alive has arrived. It is answered after a majority has confirmed this leader. */
    void heard(KeepAlive request, long arrivedNanos) {
        for (long session : request.sessions()) {
            boolean isOpen = context.state.sessions().isOpen(session);
            if (isOpen && request.onlyLeases() && !context.state.sessions().isLease(session)) {
                continue;
            }
            heard(session, arrivedNanos);
            if (isOpen) {
                recorder.heard(session);
            }
            if (context.isReady()) {
                longLeases.mustRecord(session);
            }
        }
    }

    /**
     * The permit has returned: sessions get their whole TTL. Long leases keep their time, which has
     * stood still. The timers go on with the next sign of a majority.
     */
    void permitted() {
        if (keeper.isLeader()) {
            SessionTable table = context.state.sessions();
            for (long session : table.ids()) {
                if (!table.isLong(session)) {
                    keeper.renewed(session, context.nowNanos());
                }
            }
        }
    }

    /** Sets whether a majority responds. Without one, or without a permit, no session expires. */
    void quorum(boolean answers) {
        if (answers && context.gate.isOpen()) {
            keeper.resume(context.nowNanos());
        } else {
            // Clients cannot renew without a majority. If that time counted, an outage of the group
            // would end the sessions of healthy clients (S-8).
            keeper.hold(context.nowNanos());
        }
    }

    /** Proposes to expire the sessions that are due. Called with every tick. */
    void expire(CommandHandler commands) {
        if (keeper.isLeader() && context.gate.isOpen() && ended.takeChange(context.nowNanos())) {
            for (long session : context.state.sessions().ids()) {
                SessionOwner owner = context.state.sessions().owner(session);
                if (owner != null && ended.endsSessionOf(owner)) {
                    keeper.ownerEnded(session);
                    context.effects.publish(new GroupEvent.OwnerEnded(session, ended.isReplaced(owner)));
                }
            }
        }
        long[] due = keeper.due(context.nowNanos());
        while (due.length > 0 && expire(due, commands)) {
            due = keeper.due(context.nowNanos());
        }
    }

    private boolean expire(long[] due, CommandHandler commands) {
        ByteBuffer body = ByteBuffer.allocate(Long.BYTES * due.length);
        for (long session : due) {
            body.putLong(session);
        }
        // All replicas must end a session at the same index. Otherwise some would execute a command
        // of that session which the others refuse (thesis §6.3).
        byte[] envelope = commands.dated(Envelope.EXPIRE_SESSIONS, body.array());
        boolean proposed = commands.propose(envelope, Proposals.NO_CLIENT, 0);
        if (!proposed) {
            keeper.expiryFailed(due);
        }
        return proposed;
    }

    /** Updates the timers after an entry was applied. */
    void applied() {
        GroupState state = context.state;
        if (state.opened() != 0) {
            keeper.opened(state.opened(), state.sessions().ttlMillis(state.opened()), context.nowNanos());
        }
        for (long session : state.ended()) {
            keeper.closed(session);
            settled = true;
        }
        settled |= recorder.applied();
        settled |= longLeases.applied();
    }

    /** Answers a keep-alive, because a majority has confirmed this leader since it arrived. */
    void answer(long origin, KeepAlive request) {
        answer(new Parked(origin, request, recorder.requiredEntry()));
    }

    private void answer(Parked next) {
        KeepAlive request = next.request();
        if (!context.isReady()) {
            // A proposal of this replica to expire one of the sessions may still be committed by
            // the next leader.
            context.redirectToLeader(next.origin(), request.id());
        } else if (!context.gate.isOpen()) {
            context.gate.hold(next.origin(), request);
        } else if (recorder.holds(next.entry()) && !waits(request)) {
            respond(next.origin(), request);
        } else if (parked.size() < MAX_PARKED) {
            parked.add(next);
        } else {
            context.refuse(next.origin(), request.id(), Refusal.OVERLOADED);
        }
    }

    private boolean waits(KeepAlive request) {
        boolean waits = false;
        for (long session : request.sessions()) {
            // An expiry that is already in the log would end the session right after its client was
            // told of the renewal (S-9).
            waits |= keeper.isExpiring(session) || longLeases.mustRecord(session);
        }
        return waits;
    }

    private void respond(long origin, KeepAlive request) {
        if (request.onlyLeases()) {
            List<SessionState> leases = Arrays.stream(request.sessions())
                    .filter(context.state.sessions()::isLease)
                    .mapToObj(this::state)
                    .toList();
            context.respond(origin, new Response.Sessions(request.id(), leases));
            return;
        }
        long[] renewed = new long[request.sessions().length];
        long[] unknown = new long[request.sessions().length];
        int alive = 0;
        int gone = 0;
        for (long session : request.sessions()) {
            if (context.state.sessions().isOpen(session)) {
                renewed[alive++] = session;
            } else {
                unknown[gone++] = session;
            }
        }
        context.respond(
                origin,
                new Response.Renewed(request.id(), Arrays.copyOf(renewed, alive), Arrays.copyOf(unknown, gone)));
    }

    /**
     * Answers keep-alives that waited for an entry that was applied. Called at the end of a turn.
     */
    void answerParked() {
        if (!settled) {
            return;
        }
        settled = false;
        int count = parked.size();
        for (int i = 0; i < count; i++) {
            answer(parked.remove());
        }
    }

    void describe(long origin, DescribeSession request) {
        if (context.state.sessions().isOpen(request.session())) {
            context.respond(origin, new Response.Sessions(request.id(), List.of(state(request.session()))));
        } else {
            context.refuse(origin, request.id(), Refusal.UNKNOWN_SESSION);
        }
    }

    void list(long origin, long id) {
        long[] ids = context.state.sessions().ids();
        List<SessionState> all = new ArrayList<>(ids.length);
        for (long session : ids) {
            all.add(state(session));
        }
        context.respond(origin, new Response.Sessions(id, all));
    }

    private SessionState state(long session) {
        SessionTable table = context.state.sessions();
        long ttlMillis = table.ttlMillis(session);
        long remainingMillis =
                keeper.isLeader() ? keeper.remainingNanos(session, context.nowNanos()) / NANOS_PER_MILLI : ttlMillis;
        return new SessionState(session, ttlMillis, remainingMillis, table.isLease(session));
    }

    /** This replica is no longer the leader. */
    void lostLeadership() {
        keeper.lostLeadership();
        recorder.lostLeadership();
        longLeases.lostLeadership();
        early.clear();
        while (!parked.isEmpty()) {
            Parked next = parked.remove();
            context.redirectToLeader(next.origin(), next.request().id());
        }
    }

    /** Rejects all waiting keep-alives, because this replica stops. */
    void stop() {
        keeper.lostLeadership();
        while (!parked.isEmpty()) {
            Parked next = parked.remove();
            context.refuse(next.origin(), next.request().id(), context.stopped());
        }
    }
}
