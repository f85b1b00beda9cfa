package io.murmuration.consensus;

import akka.actor.typed.ActorRef;
import akka.annotation.InternalApi;
import io.murmuration.consensus.api.MissedTicks;
import io.murmuration.consensus.internal.worker.EffectPart;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What a command does to a durable entity. Its state, its reminders and its messages change in one
 * atomic step, and replies are sent after that. Immutable and thread-safe.
 *
 * <pre>{@code
 * Effect.save(order).remind("expire", Duration.ofDays(1), new Expire()).thenReply(replyTo, true)
 * }</pre>
 */
public final class Effect {

    private static final Effect NONE = new Effect(false, null, List.of());
    private static final Effect DELETE = new Effect(true, null, List.of());

    private final boolean deletes;
    private final @Nullable Object state;
    private final List<EffectPart> parts;

    private Effect(boolean deletes, @Nullable Object state, List<EffectPart> parts) {
        this.deletes = deletes;
        this.state = state;
        this.parts = parts;
    }

    /** Replaces the state. Its JSON may have 1 MiB. */
    public static Effect save(Object state) {
        return new Effect(false, Objects.requireNonNull(state, "the state is null: use Effect.delete()"), List.of());
    }

    /** Leaves the state as it is. */
    public static Effect none() {
        return NONE;
    }

    /** Deletes the state and all reminders. The next command finds the empty state. */
    public static Effect delete() {
        return DELETE;
    }

    private Effect with(EffectPart part) {
        List<EffectPart> more = new ArrayList<>(parts);
        more.add(part);
        return new Effect(deletes, state, more);
    }

    /** Sends a reply when the store has confirmed this effect, and not otherwise. */
    public <R> Effect thenReply(ActorRef<R> replyTo, R answer) {
        return with(new EffectPart.Reply<>(replyTo, answer));
    }

    /**
     * Sets a reminder: the entity gets the command after the delay, wherever it runs then. It takes
     * effect once. An entity may have 100 reminders.
     *
     * @param name 1 to 200 bytes. A reminder of this name is replaced
     * @param delay up to 100 years
     */
    public Effect remind(String name, Duration delay, Object command) {
        return with(EffectPart.Remind.once(name, delay, command));
    }

    /** Sets a reminder that comes after each period. Of missed ticks, only the latest comes. */
    public Effect remindEvery(String name, Duration period, Object command) {
        return remindEvery(name, period, command, MissedTicks.LATEST);
    }

    /**
     * Does the same with another rule for missed ticks.
     *
     * @param period 100 ms or more
     */
    public Effect remindEvery(String name, Duration period, Object command, MissedTicks missed) {
        return with(EffectPart.Remind.every(name, period, command, missed));
    }

    /** Cancels a reminder, if there is one of this name. */
    public Effect forget(String name) {
        return with(new EffectPart.Forget(name));
    }

    /**
     * Stores a message for an entity, as {@link EntityRef#send} does. It gets those of one entity
     * in the order of the effects. An effect may have 100 messages.
     */
    public <M> Effect send(EntityRef<M> to, M message) {
        return with(new EffectPart.Send<>(to.sender(), to.id(), message));
    }

    @InternalApi
    public boolean deletes() {
        return deletes;
    }

    @InternalApi
    public @Nullable Object state() {
        return state;
    }

    @InternalApi
    public List<EffectPart> parts() {
        return parts;
    }
}
