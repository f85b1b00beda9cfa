package io.murmuration.consensus;

import akka.actor.typed.ActorRef;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.internal.worker.EntitySender;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * Sends messages from this node to one entity. It cannot be part of a message to another node: send
 * the id. Thread-safe.
 */
public final class EntityRef<M> {

    private final EntitySender<M> sender;
    private final String id;
    private final int slot;

    EntityRef(EntitySender<M> sender, String id, int slot) {
        this.sender = sender;
        this.id = id;
        this.slot = slot;
    }

    public String id() {
        return id;
    }

    /**
     * Sends a message. Unless it is handled, this node reports {@link WorkerEvent.Dropped} or
     * {@link WorkerEvent.Unknown}.
     */
    public void tell(M message) {
        sender.tell(slot, id, message);
    }

    /**
     * Sends a message, and returns the reply. It fails with {@link CoordinationException} as soon
     * as the message is dropped or its outcome is unknown, as when the entity throws or its node
     * has crashed. It fails with {@link TimeoutException} if no reply comes in time: the message
     * may have been handled then, or may still be.
     *
     * <p>A message in the entity's own stash counts as handled, so the ask times out if the entity
     * then fails. A durable message does not: it stays stored until it has left the stash.
     *
     * @param message creates the message from the address for the reply
     */
    public <R> CompletionStage<R> ask(Function<ActorRef<R>, M> message, Duration timeout) {
        return sender.ask(slot, id, message, timeout);
    }

    /**
     * Stores a message, and completes when that is done. It then outlives every move and crash. It
     * takes effect exactly once at a durable entity, and any other entity gets it at least once.
     * Those that this node has sent to an entity come in their order, but {@link #tell} and {@link
     * #ask} may overtake them. Fails with {@link CoordinationException}, whose outcome says whether
     * the message may be stored.
     */
    public CompletionStage<Void> send(M message) {
        return sender.send(id, message, null);
    }

    /**
     * Does the same, unless this entity has got a message with that id within the last hour. So the
     * call can be repeated after an unknown outcome, on any node.
     *
     * @param messageId 1 to 200 bytes
     */
    public CompletionStage<Void> send(M message, String messageId) {
        return sender.send(id, message, Objects.requireNonNull(messageId, "the id of the message is null"));
    }

    EntitySender<M> sender() {
        return sender;
    }

    @Override
    public String toString() {
        return sender.describe(id);
    }
}
