package io.murmuration.consensus.internal.worker;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.AskPattern;
import io.murmuration.consensus.EntityStats;
import io.murmuration.consensus.Shards;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.entity.Envelope;
import io.murmuration.consensus.internal.client.Timing;
import io.murmuration.consensus.internal.worker.EntityMessage.Failure;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Passes the messages of the application's threads to the {@link RegionActor}. Thread-safe. */
public final class EntitySender<M> {

    private static final int ID_BYTES = 512;

    private final ActorSystem<?> system;
    private final RegionActor.Shared<M> shared;
    private final ActorRef<Object> region;

    EntitySender(ActorSystem<?> system, RegionActor.Shared<M> shared, ActorRef<Object> region) {
        this.system = system;
        this.shared = shared;
        this.region = region;
    }

    /** Checks an id, and returns its slot. */
    public int slotOf(String id) {
        Bytes bytes = Bytes.of(id);
        if (bytes.isEmpty() || bytes.size() > ID_BYTES) {
            throw new IllegalArgumentException(
                    "the id of an entity must have 1 to " + ID_BYTES + " bytes, not " + bytes.size());
        }
        // Two such ids could be one on another node.
        if (!bytes.utf8().equals(id)) {
            throw new IllegalArgumentException("the id of an entity contains half of a surrogate pair");
        }
        return Shards.slotOf(bytes, shared.type().slots());
    }

    public void tell(int slot, String id, M message) {
        send(envelope(slot, id, message, null));
    }

    private Envelope<EntityMessage> envelope(int slot, String id, M message, @Nullable ActorRef<Object> replyTo) {
        Objects.requireNonNull(message, "the message is null");
        return new Envelope<>(slot, 0, id, new EntityMessage.Plain(message, replyTo));
    }

    private void send(Envelope<EntityMessage> envelope) {
        if (admit(envelope)) {
            region.tell(envelope);
        }
    }

    /** Bounds the mailbox of the region. */
    private boolean admit(Envelope<EntityMessage> envelope) {
        if (shared.unread().incrementAndGet() <= shared.type().settings().bufferMessages()) {
            return true;
        }
        shared.unread().decrementAndGet();
        shared.drops().drop(envelope, RegionActor.full(shared.type()));
        return false;
    }

    public <R> CompletionStage<R> ask(int slot, String id, Function<ActorRef<R>, M> message, Duration timeout) {
        if (timeout.isNegative() || timeout.isZero()) {
            throw new IllegalArgumentException("the timeout of an ask must be positive, not " + timeout);
        }
        CompletableFuture<R> reply = new CompletableFuture<>();
        AskPattern.<Object, Object>ask(
                        region,
                        replyTo -> {
                            Envelope<EntityMessage> envelope =
                                    envelope(slot, id, message.apply(replyTo.narrow()), replyTo);
                            return admit(envelope) ? envelope : RegionActor.Wake.NOTHING;
                        },
                        Timing.bounded(timeout),
                        system.scheduler())
                // Without an executor, Akka's future takes the common pool: on two processors, a
                // new thread.
                .whenCompleteAsync(
                        (answer, failure) -> {
                            if (answer instanceof Failure dropped) {
                                reply.completeExceptionally(dropped.exception(describe(id)));
                            } else if (failure != null) {
                                reply.completeExceptionally(explained(failure, id, timeout));
                            } else {
                                @SuppressWarnings("unchecked") // only an address for this type was given out
                                R typed = (R) answer;
                                reply.complete(typed);
                            }
                        },
                        system.executionContext());
        return reply;
    }

    private Throwable explained(Throwable failure, String id, Duration timeout) {
        if (!(failure instanceof TimeoutException)) {
            return failure;
        } else if (String.valueOf(failure.getMessage()).contains("had already been terminated")) {
            return RegionActor.STOPPED.exception(describe(id));
        }
        int unplaced = stats().slotsUnplaced();
        return new TimeoutException(describe(id) + " has not replied within " + timeout.toMillis() + " ms"
                + (unplaced == 0
                        ? ""
                        : "; " + unplaced + " of " + shared.type().slots() + " slots run on no node that answers"));
    }

    public EntityStats stats() {
        return Objects.requireNonNull(shared.stats().get());
    }

    public String describe(String id) {
        return "entity '" + id + "' of " + shared.type().name();
    }
}
