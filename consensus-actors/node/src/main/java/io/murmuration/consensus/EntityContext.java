package io.murmuration.consensus;

import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.MissedTicks;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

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

    /**
     * Sets a reminder, as {@link Effect#remind} does for a durable entity. The entity gets the
     * message at least once. Calls take effect in their order, and fail with {@link
     * CoordinationException} after the slot has moved. A call within the behavior counts as work
     * for {@link #confirmAfter}. One for the reminder that is being handled completes at once, and
     * is stored only if the behavior and that work succeed.
     *
     * @throws UnsupportedOperationException in a durable entity
     */
    default CompletionStage<Void> remind(String name, Duration delay, Object message) {
        throw onlyInEffects();
    }

    /** Sets a reminder that comes after each period. Of missed ticks, only the latest comes. */
    default CompletionStage<Void> remindEvery(String name, Duration period, Object message) {
        return remindEvery(name, period, message, MissedTicks.LATEST);
    }

    /** Does the same with another rule for missed ticks. */
    default CompletionStage<Void> remindEvery(String name, Duration period, Object message, MissedTicks missed) {
        throw onlyInEffects();
    }

    /** Cancels a reminder. One that is on its way to the entity may still come. */
    default CompletionStage<Void> forget(String name) {
        throw onlyInEffects();
    }

    /**
     * Makes this entity start with its slot, and again after it has failed. It is then never idle.
     * That lasts until it calls {@link #passivate}, or is deleted.
     */
    default CompletionStage<Void> keepAlive() {
        throw new UnsupportedOperationException("this context belongs to no entity");
    }

    /**
     * Makes the reminder or stored message that this entity handles now count as handled when the
     * work has succeeded, and not when the behavior returns. It comes again if the work fails, or
     * has not ended ten seconds after this life. Does nothing for another message.
     *
     * @throws IllegalStateException unless the entity's own thread calls it during a message
     */
    default void confirmAfter(CompletionStage<?> work) {
        throw onlyInEffects();
    }

    private static UnsupportedOperationException onlyInEffects() {
        return new UnsupportedOperationException(
                "a durable entity sets its reminders and confirms its messages through its Effect");
    }
}
