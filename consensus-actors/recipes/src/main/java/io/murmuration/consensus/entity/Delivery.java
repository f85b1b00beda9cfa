package io.murmuration.consensus.entity;

/**
 * A message at its receiver. Other threads may read its content and place.
 *
 * @param <C> contents of messages
 */
public final class Delivery<C> {

    final Peer<C> from;
    final Item.Send<C> message;

    /** Whether its sender has been told what became of it. */
    boolean isSettled;

    Delivery(Peer<C> from, Item.Send<C> message) {
        this.from = from;
        this.message = message;
    }

    public C content() {
        return message.content();
    }

    /** Returns the place of its sender. */
    public String place() {
        return from.place;
    }
}
