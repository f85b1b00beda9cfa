package io.murmuration.consensus.entity;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * One life of an entity, from its start to its stop. A node may have millions, so an idle one has
 * no collection. Only id and slot may be read by other threads.
 *
 * @param <C> contents of messages
 * @param <A> actors
 */
public final class Entity<C, A> {

    private final String id;
    private final int slot;

    @Nullable
    A actor;

    /** The messages that its actor has got and not taken yet; null if there are none. */
    @Nullable
    ArrayDeque<Envelope<C>> inbox;

    /** The messages that its actor has not got yet; null if there are none. */
    @Nullable
    ArrayDeque<Envelope<C>> backlog;

    boolean hasTaken;
    boolean stopping;

    /** Whether it has asked to be stopped. */
    boolean passivates;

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

    boolean hasMessages() {
        return inbox != null || backlog != null;
    }

    /** Removes and returns all its messages, in order; null if there are none. */
    @Nullable
    ArrayDeque<Envelope<C>> takeBack() {
        ArrayDeque<Envelope<C>> all = backlog == null ? inbox : backlog;
        if (backlog != null && inbox != null) {
            inbox.descendingIterator().forEachRemaining(backlog::addFirst);
        }
        inbox = null;
        backlog = null;
        return all;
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
