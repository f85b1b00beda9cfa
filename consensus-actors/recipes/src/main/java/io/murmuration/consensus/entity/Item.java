package io.murmuration.consensus.entity;

import org.jspecify.annotations.Nullable;

/**
 * What two regions tell each other over their {@link Link}.
 *
 * @param <C> contents of messages
 */
public sealed interface Item<C> {

    /**
     * A message. Its receiver answers with {@link Settled} or {@link Returned}.
     *
     * @param number counts the messages of the sender
     * @param token under which the sender believes that the receiver runs the slot
     * @param urgent whether a slot that stops should take it all the same, as an actor that stops
     *     may wait for the answer
     */
    record Send<C>(long number, int slot, long token, boolean urgent, String id, C content) implements Item<C> {}

    /**
     * The end of a message.
     *
     * @param loss null if it was handled
     */
    record Settled<C>(long number, @Nullable Loss loss) implements Item<C> {}

    /**
     * A message was not handled and will not be, as its slot has stopped. Neither will a later one
     * of that sender for that id.
     */
    record Returned<C>(long number) implements Item<C> {}

    /** The reply for an ask of the receiver's node. */
    record Reply<C>(String asker, C content) implements Item<C> {}

    /** The sender's node stops, and will run no slot again. */
    record Leaving<C>() implements Item<C> {}
}
