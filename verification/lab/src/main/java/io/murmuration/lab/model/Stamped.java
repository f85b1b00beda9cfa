package io.murmuration.lab.model;

/**
 * A message with the name of its sender. Only the {@link Network} creates one, so it stands for a
 * signature: a node can pass it on as proof, and cannot forge it.
 */
public final class Stamped {

    private final int from;
    private final Message message;

    Stamped(int from, Message message) {
        this.from = from;
        this.message = message;
    }

    public int from() {
        return from;
    }

    public Message message() {
        return message;
    }

    @Override
    public String toString() {
        return message.toString();
    }
}
