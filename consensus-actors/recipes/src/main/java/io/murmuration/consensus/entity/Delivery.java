package io.murmuration.consensus.entity;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A message at its receiver. Other threads may read its content and place.
 *
 * @param <C> contents of messages
 */
public final class Delivery<C> {

    final Peer<C> from;
    final long number;
    final int slot;
    final long token;
    final boolean urgent;
    final String id;
    private @Nullable C content;

    /** True once the sender has been told how the message has ended. */
    boolean isSettled;

    private final long arrival;

    Delivery(Peer<C> from, Item.Send<C> message, long arrival) {
        this.arrival = arrival;
        this.from = from;
        number = message.number();
        slot = message.slot();
        token = message.token();
        urgent = message.urgent();
        id = message.id();
        content = message.content();
    }

    /** Returns the content, until it has been handled. */
    public C content() {
        return Objects.requireNonNull(content);
    }

    /** The application may keep the address for the reply, and this object with it. */
    void forgetContent() {
        content = null;
    }

    /** Returns its number among all messages that have arrived at its region. */
    public long arrival() {
        return arrival;
    }

    /** Returns the place of its sender. */
    public String place() {
        return from.place;
    }
}
