package io.murmuration.lab.stack;

import io.murmuration.lab.simulation.Guarantee;

/**
 * The guarantees of the whole stack: those that hold at every step, and those it must reach in the
 * end.
 */
public enum Invariant implements Guarantee {
    SAME_STATE("all replicas have the same state and response at an index"),
    EXACTLY_ONCE("a request takes effect once while its session lives"),
    TRUE_OUTCOME("a request reported as done was applied, and one reported as not done never is"),
    STRICTLY_SERIALIZABLE("the responses to clients fit the order of revisions and real time"),
    SESSION_TIME("no session ends before its client knows that it may have ended"),
    LOST_IS_TOLD("a client learns that its session is lost before its locks can be granted to others"),
    LOG_TIME("log time never decreases, and does not depend on wall clocks"),
    WATCHED("a watch reports every change once, completely and in order"),
    LOCKS("locks and elections have the right holders, order, tokens and ends"),
    WORKERS("one worker runs at a time, by token and in true time"),
    QUEUES("no item of a queue is lost, or acknowledged twice"),
    BARRIERS("a party goes on when all have arrived, and only then"),
    LATCHES("a latch opens when it was counted down, and breaks if one who promised to count is gone"),
    JOBS("a tick of a job runs once at a time, again only if it was cut off, and never after it has finished"),
    CONFIG("a node uses the documents of one revision, those of a rollout if it is among its nodes"),
    SERVICES("the catalogue has the instances that are offered, with their newest health, and no others"),
    NUMBERS("a counter has the sum of its changes, and no id is handed out twice"),
    RATE_LIMITS("a bucket hands out what it holds and no more, and callers get no other permits"),
    ANSWERED_ONCE("every call ends once, and by its deadline"),
    PROGRESS("once faults end, requests are answered, replicas become equal, and watches are complete"),
    SOUND("nothing throws an exception");

    private final String rule;

    Invariant(String rule) {
        this.rule = rule;
    }

    @Override
    public String rule() {
        return rule;
    }
}
