package io.murmuration.consensus.client;

import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.session.IdMap;
import io.murmuration.consensus.session.SessionOwner;
import io.murmuration.consensus.session.SessionState;
import io.murmuration.consensus.session.SessionValidity;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * The sessions that this client keeps alive: those that the application opened, and the client's
 * own. One keep-alive renews all of them. A lost session is removed immediately, so nothing renews
 * it later. Its commands that were sent fail with an unknown outcome. Commands that were not sent
 * fail too, or move to a new session if the lost one was the client's own.
 *
 * <p>Only a keep-alive visits all sessions. A response or a tick visits those that it concerns.
 */
final class Sessions {

    private final ClientSettings settings;
    private final ClientEffects effects;
    private final RequestRetrier requestRetrier;
    private final SplittableRandom random;
    private final IdMap<ClientSession> byId = new IdMap<>();
    private final Set<ClientSession> all = new LinkedHashSet<>();
    private @Nullable ClientSession own;
    private Call.@Nullable KeepAlive keepAlive;

    /** When each open session is lost, unless it is renewed. */
    private final SessionTimers ends = new SessionTimers();

    /** When each open session needs a tick. */
    private final SessionTimers ticks = new SessionTimers();

    /** The sessions that were opened so late that a keep-alive has to confirm them. */
    private final Set<ClientSession> unconfirmed = new LinkedHashSet<>();

    Sessions(ClientSettings settings, ClientEffects effects, RequestRetrier requestRetrier, SplittableRandom random) {
        this.settings = settings;
        this.effects = effects;
        this.requestRetrier = requestRetrier;
        this.random = random;
    }

    /**
     * Returns a random session id, never 0. With 64 bits, a collision is practically impossible.
     */
    long drawId() {
        long drawn = random.nextLong();
        return drawn == 0 ? 1 : drawn;
    }

    @Nullable
    ClientSession find(long id) {
        return byId.get(id);
    }

    /** Returns the ids of all sessions, the client's own last. */
    long[] ids() {
        return all.stream()
                .sorted((a, b) -> Boolean.compare(a.own, b.own))
                .mapToLong(session -> session.id)
                .toArray();
    }

    /** Returns the client's own session; opens one if there is none. */
    ClientSession own(long nowNanos) {
        ClientSession session = own;
        if (session == null) {
            session = new ClientSession(drawId(), settings.sessionTtlMillis(), true);
            own = session;
            open(session, null, requestRetrier.nextId(), nowNanos, nowNanos);
        }
        return session;
    }

    /** Opens a session for the application. */
    ClientSession open(long call, long ttlMillis, @Nullable SessionOwner owner, long deadlineNanos, long nowNanos) {
        ClientSession session = new ClientSession(drawId(), ttlMillis, false);
        open(session, owner, call, deadlineNanos, nowNanos);
        return session;
    }

    private void open(
            ClientSession session, @Nullable SessionOwner owner, long call, long deadlineNanos, long nowNanos) {
        byId.put(session.id, session);
        all.add(session);
        Request request = new Request.OpenSession(call, session.id, session.ttlMillis, false, owner);
        Call.Plain opening = new Call.Plain(request, Call.Route.LEADER, session, deadlineNanos);
        opening.endless = session.own;
        session.opening = opening;
        requestRetrier.add(opening);
        requestRetrier.sendOrWait(opening, nowNanos);
    }

    /** Sends a command as soon as its session is open and its window has room. */
    void command(Call.Command call, ClientSession session, long nowNanos) {
        requestRetrier.add(call);
        session.waiting.add(call.queue);
        sendQueued(session, nowNanos);
    }

    private void sendQueued(ClientSession session, long nowNanos) {
        if (session.clock == null) {
            return;
        }
        while (session.hasRoom() && session.waiting.first() instanceof Call.Command first) {
            first.queue.leave();
            session.number(first);
            if (first.order != null && session.holdsAny()) {
                session.hold(first, true);
            } else {
                requestRetrier.sendOrWait(first, nowNanos);
            }
        }
    }

    /** Holds a command that the group has refused, because one before it was not done. */
    void overtook(Call.Command call, ClientSession session, long nowNanos) {
        requestRetrier.detach(call);
        requestRetrier.waitForDeadline(call);
        session.hold(call, true);
        sendHeld(session, nowNanos);
    }

    /**
     * Sends held commands again, as soon as the oldest unfinished one is among them. It stops at a
     * command in order that is under way: that one is refused, and so would all behind it be.
     */
    private void sendHeld(ClientSession session, long nowNanos) {
        Call.Command first = session.holdsAny() ? session.at(session.ackedBelow()) : null;
        if (first == null || !first.held) {
            return;
        }
        for (long sequence = first.sequence; sequence < session.nextSequence(); sequence++) {
            Call.Command call = session.at(sequence);
            if (call != null && call.held) {
                session.hold(call, false);
                requestRetrier.sendOrWait(call, nowNanos);
            } else if (call != null && call.order != null) {
                return;
            }
        }
    }

    /**
     * Fails the commands that are behind a failed one in its order. They leave the window with it,
     * so none is sent with an acknowledgement that would let it pass the gap.
     */
    void failBehind(Call.Command failed, CoordinationException why) {
        Order order = failed.order;
        if (order == null || why.outcome() == Outcome.DONE || !order.pending.contains(failed)) {
            return;
        }
        order.failed(why);
        ArrayDeque<Call.Command> behind = new ArrayDeque<>();
        for (Call.Command last = order.pending.removeLast(); last != failed; last = order.pending.removeLast()) {
            behind.addFirst(last);
        }
        for (Call.Command call : behind) {
            boolean maybe = why.outcome() == Outcome.UNKNOWN && call.mayBeDone();
            call.order = null;
            finish(call, Order.behind(why, maybe ? Outcome.UNKNOWN : Outcome.NOT_DONE));
        }
    }

    /** Frees the place of a finished command, and sends the next ones. */
    void commandFinished(Call.Command call, ClientSession session, long nowNanos) {
        if (call.order != null) {
            call.order.pending.remove(call);
        }
        session.release(call);
        sendHeld(session, nowNanos);
        sendQueued(session, nowNanos);
    }

    /** Renews a session, since one of its commands was executed. */
    void answered(Call.Command call, ClientSession session, long nowNanos) {
        confirm(session, call.firstSentNanos, nowNanos);
    }

    private void confirm(ClientSession session, long sentNanos, long nowNanos) {
        SessionValidity clock = session.clock;
        if (clock != null && byId.get(session.id) == session) {
            changeState(session, clock.confirmed(sentNanos, nowNanos), nowNanos);
            if (clock.state() != SessionState.LOST) {
                effects.renewed(session.id, clock.validUntil());
                awaitTick(session, clock);
            }
        }
    }

    /** While a keep-alive is under way, no other becomes due. */
    private void awaitTick(ClientSession session, SessionValidity clock) {
        ticks.set(session, keepAlive == null ? clock.next() : clock.nextChange());
    }

    /**
     * Handles the response to a request that opens a session. If it comes so late that the session
     * may have expired, a keep-alive checks that first.
     */
    void opened(Call.Plain call, ClientSession session, Response answer, long nowNanos) {
        SessionValidity clock = clock(session, call.firstSentNanos);
        if (clock.isValid(nowNanos) && !clock.isKeepAliveDue(nowNanos)) {
            activate(session, clock, answer, nowNanos);
            return;
        }
        session.opened = answer;
        unconfirmed.add(session);
        requestRetrier.detach(call);
        requestRetrier.waitForDeadline(call);
        sendKeepAlive(nowNanos);
    }

    private SessionValidity clock(ClientSession session, long sentNanos) {
        return new SessionValidity(session.ttlMillis, settings.driftRatio(), settings.suspectRatio(), sentNanos);
    }

    private void activate(ClientSession session, SessionValidity clock, Response answer, long nowNanos) {
        Call.Plain opening = session.opening;
        session.clock = clock;
        session.opening = null;
        session.opened = null;
        unconfirmed.remove(session);
        ends.set(session, clock.validUntil());
        awaitTick(session, clock);
        if (opening != null) {
            requestRetrier.remove(opening);
        }
        if (!session.own) {
            effects.session(session.id, SessionState.CONNECTED);
            effects.completed(answer.id(), answer);
        }
        sendQueued(session, nowNanos);
    }

    /** Handles a request to open a session that was rejected or timed out. */
    void notOpened(ClientSession session, CoordinationException why, long nowNanos) {
        forget(session);
        Call.Plain opening = session.opening;
        if (opening != null) {
            requestRetrier.remove(opening);
        }
        boolean drawAgain = session.own && why.reason() == Reason.UNKNOWN_SESSION;
        if (!session.own && opening != null) {
            effects.failed(opening.id, why);
        }
        if (drawAgain) {
            moveUnsent(session, nowNanos);
        } else {
            failUnsent(session, why.reason(), "the session could not be opened: " + why.getMessage());
        }
    }

    /** Handles the response to a keep-alive: some sessions were renewed, others have ended. */
    void renewed(Call.KeepAlive answered, Response.Renewed answer, long nowNanos) {
        for (long id : answer.renewed()) {
            ClientSession session = byId.get(id);
            Response opened = session == null ? null : session.opened;
            if (session != null && opened != null) {
                SessionValidity clock = clock(session, answered.firstSentNanos);
                if (clock.isValid(nowNanos)) {
                    activate(session, clock, opened, nowNanos);
                }
            } else if (session != null) {
                confirm(session, answered.firstSentNanos, nowNanos);
            }
        }
        for (long id : answer.unknown()) {
            ClientSession session = byId.get(id);
            if (session != null && session.wantsRenewal()) {
                ended(session, nowNanos);
            }
        }
        endKeepAlive(answered);
    }

    /** Ends a keep-alive, however it went: the next one is sent when it is due. */
    void endKeepAlive(Call.KeepAlive over) {
        requestRetrier.remove(over);
        keepAlive = null;
        for (ClientSession session : all) {
            SessionValidity clock = session.clock;
            if (clock != null) {
                awaitTick(session, clock);
            }
        }
    }

    /** Handles a replica's report that a session does not exist. */
    void ended(ClientSession session, long nowNanos) {
        SessionValidity clock = session.clock;
        if (byId.get(session.id) != session) {
            return;
        }
        if (clock == null) {
            notOpened(
                    session,
                    lost(Outcome.NOT_DONE, "the session ended before this client learned that it was open"),
                    nowNanos);
        } else {
            changeState(session, clock.ended(), nowNanos);
        }
    }

    /** Ends all sessions that were opened. */
    void allEnded(long nowNanos) {
        for (ClientSession session : List.copyOf(all)) {
            if (session.wantsRenewal()) {
                ended(session, nowNanos);
            }
        }
    }

    private void changeState(ClientSession session, @Nullable SessionState state, long nowNanos) {
        if (state == null) {
            return;
        }
        if (!session.own) {
            effects.session(session.id, state);
        }
        if (state == SessionState.LOST) {
            forget(session);
            failSent(session);
            if (session.own) {
                moveUnsent(session, nowNanos);
            } else {
                failUnsent(session, Reason.UNKNOWN_SESSION, "the session was lost before the command was sent");
            }
        }
    }

    /**
     * Closes a session for the application. It is lost immediately, and its queued commands are
     * never sent.
     */
    void close(ClientSession session) {
        forget(session);
        Call.Plain opening = session.opening;
        if (opening != null) {
            boolean sent = opening.sent;
            requestRetrier.remove(opening);
            effects.failed(
                    opening.id,
                    lost(sent ? Outcome.UNKNOWN : Outcome.NOT_DONE, "the session was closed before it was open"));
        }
        if (session.clock != null) {
            effects.session(session.id, SessionState.LOST);
        }
        failUnsent(session, Reason.UNKNOWN_SESSION, "the session was closed before the command was sent");
    }

    private void forget(ClientSession session) {
        byId.remove(session.id);
        all.remove(session);
        unconfirmed.remove(session);
        ends.remove(session);
        ticks.remove(session);
        if (own == session) {
            own = null;
        }
    }

    private void failSent(ClientSession session) {
        for (long sequence = session.ackedBelow(); sequence < session.nextSequence(); sequence++) {
            Call.Command call = session.at(sequence);
            if (call != null && call.mayBeDone()) {
                finish(call, lost(Outcome.UNKNOWN, "the session was lost before the response arrived"));
            }
        }
    }

    private void failUnsent(ClientSession session, Reason reason, String message) {
        CallQueue unsent = unsent(session);
        for (@Nullable Call call = unsent.first(); call != null; call = unsent.first()) {
            finish(call, CoordinationException.refused(reason, message));
        }
    }

    private void moveUnsent(ClientSession old, long nowNanos) {
        CallQueue unsent = unsent(old);
        if (unsent.isEmpty()) {
            return;
        }
        ClientSession session = own(nowNanos);
        for (@Nullable Call call = unsent.first(); call != null; call = unsent.first()) {
            if (call instanceof Call.Command command) {
                old.hold(command, false);
                command.session = session;
                command.sequence = 0;
            }
            call.redirected = false;
            session.waiting.add(call.queue);
            requestRetrier.waitForDeadline(call);
        }
    }

    /**
     * Removes and returns the commands that were never sent or certainly not executed, in their
     * order.
     */
    private CallQueue unsent(ClientSession session) {
        CallQueue unsent = new CallQueue();
        long end = session.nextSequence();
        for (long sequence = session.ackedBelow(); sequence < end; sequence++) {
            Call.Command call = session.at(sequence);
            if (call != null && !call.mayBeDone()) {
                requestRetrier.detach(call);
                unsent.add(call.queue);
            }
        }
        unsent.takeAll(session.waiting);
        return unsent;
    }

    private void finish(Call call, CoordinationException why) {
        requestRetrier.remove(call);
        if (call instanceof Call.Command command && command.session != null) {
            command.session.release(command);
        }
        effects.failed(call.id, why);
        if (call instanceof Call.Command command) {
            failBehind(command, why);
        }
    }

    private static CoordinationException lost(Outcome outcome, String message) {
        return new CoordinationException(outcome, Reason.UNKNOWN_SESSION, message, 0);
    }

    /** Reports sessions that have expired by now. */
    void check(long nowNanos) {
        for (ClientSession session = ends.takeDue(nowNanos); session != null; session = ends.takeDue(nowNanos)) {
            SessionValidity clock = Objects.requireNonNull(session.clock);
            if (clock.isValid(nowNanos)) {
                ends.set(session, clock.validUntil());
            } else {
                changeState(session, clock.tick(nowNanos), nowNanos);
                stopUnneededKeepAlive();
            }
        }
    }

    /** Reports sessions that are suspect or have expired, and sends a keep-alive if one is due. */
    void tick(long nowNanos) {
        for (ClientSession session = ticks.takeDue(nowNanos); session != null; session = ticks.takeDue(nowNanos)) {
            SessionValidity clock = Objects.requireNonNull(session.clock);
            changeState(session, clock.tick(nowNanos), nowNanos);
            if (clock.isKeepAliveDue(nowNanos)) {
                sendKeepAlive(nowNanos);
            }
            if (clock.state() != SessionState.LOST) {
                awaitTick(session, clock);
            }
        }
        stopUnneededKeepAlive();
        if (!unconfirmed.isEmpty()) {
            sendKeepAlive(nowNanos);
        }
    }

    /** Returns how long no {@link #tick} is needed. */
    long idleNanos(long nowNanos) {
        return unconfirmed.isEmpty() ? ticks.idleNanos(nowNanos) : 0;
    }

    private void stopUnneededKeepAlive() {
        Call.KeepAlive running = keepAlive;
        if (running != null && ends.isEmpty() && unconfirmed.isEmpty()) {
            endKeepAlive(running);
        }
    }

    private void sendKeepAlive(long nowNanos) {
        if (keepAlive == null) {
            Call.KeepAlive started = new Call.KeepAlive(requestRetrier.nextId(), all);
            keepAlive = started;
            requestRetrier.add(started);
            requestRetrier.sendOrWait(started, nowNanos);
        }
    }

    /** Returns until when the session is certainly valid; {@code otherwise} if it is not open. */
    long validUntil(long id, long otherwise) {
        ClientSession session = byId.get(id);
        SessionValidity clock = session == null ? null : session.clock;
        return clock == null ? otherwise : clock.validUntil();
    }
}
