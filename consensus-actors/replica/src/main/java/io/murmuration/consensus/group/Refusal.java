package io.murmuration.consensus.group;

import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.exchange.Response;

/** The reason why a request was rejected or failed. */
record Refusal(Outcome outcome, Reason reason, String message) {

    static final Refusal UNKNOWN_SESSION = notDone(
            Reason.UNKNOWN_SESSION,
            "the session is not open: it was never opened, was closed, or has expired; open another");
    static final Refusal FORGOTTEN = new Refusal(
            Outcome.DONE, Reason.UNAVAILABLE, "the request was already done, and its answer is no longer kept");
    static final Refusal WINDOW_FULL = notDone(
            Reason.OVERLOADED,
            "the session has too many unacknowledged requests: wait for their answers and acknowledge them first");
    static final Refusal OUT_OF_ORDER = notDone(Reason.OVERLOADED, Response.Failed.OUT_OF_ORDER);
    static final Refusal OVERLOADED = notDone(Reason.OVERLOADED, Response.Failed.QUEUE_FULL);
    static final Refusal LAGS =
            notDone(Reason.UNAVAILABLE, "this replica has fallen behind the majority, ask another one");
    static final Refusal SESSIONS_FULL = notDone(
            Reason.OVERLOADED, Response.Failed.SESSION_LIMIT + ": close some sessions, or wait until some expire");
    static final Refusal LEADERSHIP_LOST = new Refusal(
            Outcome.UNKNOWN,
            Reason.NOT_LEADER,
            "the replica lost its leadership during the request: it may have been done, or may still be done");

    static Refusal stoppedDuringRequest(String why) {
        return new Refusal(
                Outcome.UNKNOWN,
                Reason.UNAVAILABLE,
                "the replica stopped during the request, which may have been done: " + why);
    }

    static Refusal stopped(String why) {
        return notDone(Reason.UNAVAILABLE, "this replica has stopped, ask another one: " + why);
    }

    static Refusal aboveLevel(int needed, int level) {
        return notDone(
                Reason.UNSUPPORTED,
                "this needs feature level " + needed + ", the group is at level " + level
                        + ": update the nodes below that level (raft status shows them), then retry");
    }

    /** The permit holds a request back. With this reason, a client asks the same leader again. */
    static Refusal notPermitted(Outcome outcome, String why) {
        return new Refusal(outcome, Reason.DEADLINE, why);
    }

    static Refusal denied(String why) {
        return notDone(Reason.PERMISSION_DENIED, why);
    }

    /** The answer is too large to be sent. */
    static Refusal answerTooLarge(Outcome outcome, String what, byte[] body) {
        return new Refusal(
                outcome,
                Reason.TOO_LARGE,
                what + " has " + body.length + " bytes, more than the limit of " + Response.MOST_BODY_BYTES
                        + ": let the state machine return less");
    }

    static Refusal notDone(Reason reason, String message) {
        return new Refusal(Outcome.NOT_DONE, reason, message);
    }

    Response of(long id) {
        return of(id, 0);
    }

    Response of(long id, long detail) {
        return new Response.Failed(id, outcome, reason, message, detail);
    }
}
