package io.murmuration.lab.durable;

import io.murmuration.lab.simulation.Guarantee;

/** The guarantees of durable entities, reminders and stored messages. */
public enum Invariant implements Guarantee {
    FRESH_ANSWER("an answer reflects all that was saved before its command was sent"),
    TRUE_END("a command that was answered has taken effect, and one that was not done has not"),
    EXACT_SUM("the accounts together keep their money"),
    EXACTLY_ONCE("a stored message takes effect once at a durable entity, and reaches any other"),
    ORDER("the messages of one entity for another take effect in the order of its effects"),
    REMINDERS("a reminder takes effect once and not early, unless it was cancelled or replaced"),
    SET_ASIDE("only a message that keeps failing is set aside"),
    PROGRESS("when the faults end, all that is stored is delivered, and the couriers keep nothing"),
    DRAINS("a backlog whose result fits gets done, although its quota or the store stays full"),
    WAITS_QUIETLY("a handler whose effect has found no room does not keep running while nothing changes"),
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
