package io.murmuration.consensus;

import io.murmuration.consensus.api.Compare;

/** What an entity knows about itself. Each life of an entity has its own. Thread-safe. */
public interface EntityContext {

    String id();

    /**
     * Returns the fencing token of the entity's slot. It is higher after each move of the slot. Two
     * lives of an id have the same token if the slot has not moved in between.
     */
    long token();

    /**
     * Returns whether this life may still act: no other node can run its id at this moment. A long
     * message should ask before each step.
     */
    default boolean isValid() {
        return true;
    }

    /** Returns a condition for transactions that should only run while the token is current. */
    Compare guard();

    /**
     * Asks to be stopped, as an idle entity is. The messages that this life has not handled by then
     * start the next one. If it asks as it starts, it gets its first message all the same.
     */
    void passivate();
}
