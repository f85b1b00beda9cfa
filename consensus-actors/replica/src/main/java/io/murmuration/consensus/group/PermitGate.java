package io.murmuration.consensus.group;

import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Response;
import java.util.ArrayList;
import java.util.List;

/**
 * Holds back what a leader must not answer without a {@link Permit}. The gate is open or closed for
 * a whole turn: the turn's time is read after all its requests have arrived, and what happens in
 * the turn is as if it had happened at that time.
 *
 * <p>Requests wait for a short gap to end. In a longer one they are refused with the reason, and
 * their clients send them again.
 */
final class PermitGate {

    /** Limit of a wait: half of a client's timeout at the defaults. */
    static final int MAX_TICKS = 10;

    private static final int MAX_HELD = 65_536;

    /** Takes a message for a connection. */
    interface Sink<T> {

        void take(long origin, T message);
    }

    private record Answer(long origin, Response response) {}

    private final Sink<Response> clients;
    private final RequestQueue requests = new RequestQueue(8);

    /** Of commands that were proposed before the gate closed, so the proposals bound them. */
    private final List<Answer> answers = new ArrayList<>();

    private Permit permit = Permit.ALWAYS;
    private String whyClosed = "";

    /** Ticks since something began to wait in this gap; -1 = nothing has waited. */
    private int waitedTicks = -1;

    PermitGate(Sink<Response> clients) {
        this.clients = clients;
    }

    void obey(Permit to) {
        permit = to;
    }

    Permit permit() {
        return permit;
    }

    boolean hasArbiter() {
        return permit.hasArbiter();
    }

    /** Asks the permit. Called at the start of each turn. */
    void look(long nowNanos) {
        whyClosed = permit.whyNotServe(nowNanos);
        waitedTicks = isOpen() ? -1 : waitedTicks;
    }

    boolean isOpen() {
        return whyClosed.isEmpty();
    }

    /** Notes that something waits at the closed gate. Returns whether it still may. */
    boolean mayWait() {
        waitedTicks = Math.max(0, waitedTicks);
        return waitedTicks < MAX_TICKS;
    }

    /** Returns the refusal of a request that cannot wait. */
    Refusal refusal(Outcome outcome) {
        return Refusal.notPermitted(outcome, whyClosed);
    }

    /** Holds a read or a keep-alive. */
    void hold(long origin, Request request) {
        if (mayWait() && requests.count() < MAX_HELD) {
            requests.add(origin, request, 0);
        } else {
            clients.take(origin, refusal(Outcome.NOT_DONE).of(request.id()));
        }
    }

    /** Holds the answer to a command. */
    void hold(long origin, Response answer) {
        if (mayWait()) {
            answers.add(new Answer(origin, answer));
        } else {
            clients.take(origin, refusal(Outcome.UNKNOWN).of(answer.id()));
        }
    }

    /** The gate has opened: sends the answers, and passes the requests on. */
    void release(Sink<Request> again) {
        answers.forEach(each -> clients.take(each.origin(), each.response()));
        answers.clear();
        for (int i = 0; i < requests.count(); i++) {
            again.take(requests.origin(i), requests.request(i));
        }
        requests.clear();
    }

    void tick() {
        if (waitedTicks >= 0 && waitedTicks < MAX_TICKS && ++waitedTicks == MAX_TICKS) {
            // A command that is applied here may be missing in a cluster that replaces this one.
            refuseHeld(refusal(Outcome.NOT_DONE), refusal(Outcome.UNKNOWN));
        }
    }

    void refuseHeld(Refusal ofRequests, Refusal ofAnswers) {
        answers.forEach(
                each -> clients.take(each.origin(), ofAnswers.of(each.response().id())));
        answers.clear();
        release((origin, request) -> clients.take(origin, ofRequests.of(request.id())));
    }
}
