package io.murmuration.lab.durable;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.durable.Payload;

/**
 * A command of an account.
 *
 * @param number of the client's order. What follows from an order has its number
 * @param other the account that gets or has sent the money, or the name of a reminder
 * @param amount of money; for a reminder, when it is due, or how many ticks it has
 */
record Order(Kind kind, long number, String other, long amount) {

    enum Kind {
        READ,
        TRANSFER,
        CREDIT,
        /** Follows a transfer to an entity that is not durable. */
        NOTE,
        REMIND,
        FORGET,
        FIRE,
        /** Sets a repeated reminder, which cancels itself after some ticks. */
        REPEAT,
        TICK,
        /** Begins a {@link Saga}. */
        PLACE,
        RESERVE,
        RESERVED,
        POISON,
        /** Ends the process that handles it. */
        FATAL
    }

    static Order parse(String text) {
        String[] words = text.split(" ", -1);
        return new Order(Kind.valueOf(words[0]), Long.parseLong(words[1]), words[2], Long.parseLong(words[3]));
    }

    /** Returns whether it can only be set aside. */
    boolean isBad() {
        return kind == Kind.POISON || kind == Kind.FATAL;
    }

    Order as(Kind next, String of) {
        return new Order(next, number, of, amount);
    }

    Payload payload() {
        return new Payload(0, "", "", Bytes.of(toString()));
    }

    @Override
    public String toString() {
        return kind + " " + number + " " + other + " " + amount;
    }
}
