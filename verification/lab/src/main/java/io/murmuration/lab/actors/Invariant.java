package io.murmuration.lab.actors;

import io.murmuration.lab.simulation.Guarantee;

/** The guarantees of workers and entities. */
public enum Invariant implements Guarantee {
    ONE_END("a message ends once at a sender that lives: as handled, dropped or unknown"),
    TRUE_END("a message that ends as handled was handled, and a dropped one never is"),
    AT_MOST_ONCE("no message is handled twice"),
    ORDER("the messages of one sender for one id are handled in order"),
    ONE_LIFE("no two lives of an id begin messages at once"),
    REPLIES("the reply to an ask arrives once, or the ask fails"),
    ALL_HANDLED("without a fault or an overload, all messages are handled"),
    ASKS_IN_TIME("an actor that stops gets an answer or a failure before its deadline"),
    HANDED_OVER("a node whose remoting is blocked loses its slots"),
    PROGRESS("when the faults end, slots are spread evenly, messages arrive, and nothing is left"),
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
