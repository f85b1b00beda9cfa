package io.murmuration.lab.actors;

import io.murmuration.consensus.entity.Loss;
import org.jspecify.annotations.Nullable;

/** A message for a worker or an entity, and what has truly become of it. */
final class Letter {

    /** What it takes in a frame. */
    static final int BYTES = 20;

    final long number;
    final Node sender;
    final int id;
    final boolean isAsk;

    /** The actor that has sent it; null for other code of the application. */
    final @Nullable Life origin;

    final long sentNanos;

    boolean isBegun;
    boolean hasEnded;

    /** Whether any node has reported it as dropped. */
    boolean isDropped;

    /** The loss that its sender has reported; null if there is none. */
    @Nullable
    Loss loss;

    @Nullable
    Node replier;

    boolean isAnswered;

    Letter(long number, Node sender, int id, boolean isAsk, @Nullable Life origin) {
        this.number = number;
        this.sender = sender;
        this.id = id;
        this.isAsk = isAsk;
        this.origin = origin;
        sentNanos = sender.cluster.nowNanos();
    }

    boolean isOfStopping() {
        return origin != null && origin.run.isStopping;
    }

    boolean isOfOverdue() {
        return origin != null && origin.run.isOverdue;
    }

    @Override
    public String toString() {
        return (isAsk ? "ask " : "message ") + number + " of " + sender + " for id " + id;
    }
}
