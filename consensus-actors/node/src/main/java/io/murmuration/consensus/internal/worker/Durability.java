package io.murmuration.consensus.internal.worker;

import io.murmuration.consensus.DurableHandler;
import io.murmuration.consensus.Effect;
import io.murmuration.consensus.EntityContext;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.membership.UnreadablePayloadException;
import io.murmuration.membership.internal.jackson.JsonStates;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The state and the handler of a durable type. Thread-safe. */
public final class Durability<M, S> {

    /** The stored state is not one for this release. That is no fault of the command. */
    static final class Unfit extends Exception {

        private static final long serialVersionUID = 1;

        Unfit(String why) {
            super(why, null, false, false);
        }
    }

    /** @param state its JSON; null unless the effect saves one */
    record Handled(Effect effect, @Nullable Bytes state) {}

    private final Class<S> type;
    private final JsonStates<S> json;
    private final Supplier<S> empty;
    private final DurableHandler<M, S> handler;

    public Durability(Class<S> type, Supplier<S> empty, DurableHandler<M, S> handler) {
        this.type = type;
        this.empty = Objects.requireNonNull(empty, "empty");
        this.handler = Objects.requireNonNull(handler, "handler");
        json = new JsonStates<>(type);
    }

    /**
     * Runs the handler. It reads the state anew for each command, so that the handler sees what the
     * next life would, whatever an earlier command has done to the objects.
     */
    Handled handle(EntityContext entity, @Nullable Bytes stored, M command) throws Unfit {
        JsonStates.Read<S> read;
        try {
            read = json.read(stored == null ? json.write(empty.get()) : stored.toArray());
        } catch (UnreadablePayloadException e) {
            throw new Unfit("its stored state cannot be read, and stays as it is: " + e.getMessage());
        }
        Effect effect =
                Objects.requireNonNull(handler.handle(entity, read.state(), command), "the handler returned null");
        Object next = effect.state();
        if (next != null && !type.isInstance(next)) {
            throw new IllegalArgumentException(
                    "the effect saves a " + next.getClass().getName() + ", but the state is a " + type.getName());
        }
        try {
            if (effect.deletes() && effect.parts().stream().anyMatch(Durability::storesMessage)) {
                // The state may move into that message, which has only the fields of this release.
                read.requireWhole();
            }
            return new Handled(effect, next == null ? null : Bytes.wrap(json.write(type.cast(next), read)));
        } catch (IllegalStateException e) {
            throw new Unfit("its stored state stays as it is: " + e.getMessage());
        }
    }

    private static boolean storesMessage(EffectPart part) {
        return part instanceof EffectPart.Send || part instanceof EffectPart.Remind;
    }
}
