package io.murmuration.consensus.entity;

import org.jspecify.annotations.Nullable;

/**
 * A message at its sender, which keeps it until it has ended. Other threads may read its content.
 *
 * @param <C> contents of messages
 */
public final class Message<C> {

    enum State {
        WAITING,
        SENT,
        RETURNED,
        ENDED
    }

    final long number;
    final Lane<C> lane;
    private final C content;
    State state = State.WAITING;

    /** Whether it takes a place in the buffer. */
    boolean counted = true;

    /** The content for another node, until it is sent. */
    @Nullable
    C packed;

    int bytes;

    Message(long number, Lane<C> lane, C content) {
        this.number = number;
        this.lane = lane;
        this.content = content;
    }

    public C content() {
        return content;
    }

    public String id() {
        return lane.id;
    }
}
