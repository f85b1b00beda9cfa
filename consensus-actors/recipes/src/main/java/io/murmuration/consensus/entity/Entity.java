package io.murmuration.consensus.entity;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * One life of an entity or of a worker, from its start to its stop. A node may have millions, so an
 * idle one has no collection. Other threads may read id, slot and the volatile flags.
 *
 * @param <C> contents of messages
 * @param <A> actors
 */
public final class Entity<C, A> {

    private final String id;
    private final int slot;

    /** Null until it is spawned. */
    @Nullable
    A actor;

    /** The messages that it has not taken; null if there are none. */
    @Nullable
    ArrayDeque<Delivery<C>> backlog;

    /** The message that it handles. */
    @Nullable
    Delivery<C> current;

    /** False for a worker that pauses before its next run. */
    boolean hasStarted;

    boolean hasTaken;
    volatile boolean stopping;
    volatile boolean halted;

    /** Whether it has asked to be stopped. */
    boolean passivates;

    /** It is not idle while it waits: for its asks, and for the work that confirms a message. */
    byte waits;

    /** Whether it is kept alive, and so is never idle. */
    volatile boolean isKept;

    /** Since when it is idle, or stopping. */
    long sinceNanos;

    /** Its neighbours in the ring of idle entities; itself if it is not idle. */
    Entity<C, A> older = this;

    Entity<C, A> newer = this;

    Entity(String id, int slot) {
        this.id = id;
        this.slot = slot;
    }

    public String id() {
        return id;
    }

    public int slot() {
        return slot;
    }

    /** Returns whether it gets no more messages by its id. */
    public boolean isStopping() {
        return stopping;
    }

    /** Returns whether it is stopped whatever work it has left. */
    public boolean isHalted() {
        return halted;
    }

    public boolean isKept() {
        return isKept;
    }

    public @Nullable A actor() {
        return actor;
    }

    void linkBefore(Entity<C, A> next) {
        older = next.older;
        newer = next;
        older.newer = this;
        next.older = this;
    }

    void unlink() {
        older.newer = newer;
        newer.older = older;
        older = this;
        newer = this;
    }
}
