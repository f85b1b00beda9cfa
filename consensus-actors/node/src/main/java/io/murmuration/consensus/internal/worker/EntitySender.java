package io.murmuration.consensus.internal.worker;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import io.murmuration.consensus.EntityStats;
import io.murmuration.consensus.Shards;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.durable.EntityKeys;
import io.murmuration.consensus.internal.worker.EntityMessage.Plain;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Passes the messages of the application's threads to the {@link LocalRegion}. Thread-safe. */
public final class EntitySender<M> {

    private final ActorSystem<?> system;
    private final LocalRegion<M> region;
    private final AtomicLong asks = new AtomicLong();

    EntitySender(ActorSystem<?> system, LocalRegion<M> region) {
        this.system = system;
        this.region = region;
    }

    /** Checks an id, and returns its slot. */
    public int slotOf(String id) {
        return Shards.slotOf(
                checkName("the id of an entity", id, EntityKeys.ID_BYTES),
                region.type().slots());
    }

    /** Checks a text that names something, and returns its bytes. */
    static Bytes checkName(String what, String name, int mostBytes) {
        Bytes bytes = Bytes.of(name);
        if (bytes.isEmpty() || bytes.size() > mostBytes) {
            throw new IllegalArgumentException(what + " must have 1 to " + mostBytes + " bytes, not " + bytes.size());
        }
        // Two such names could be one on another node.
        if (!bytes.utf8().equals(name)) {
            throw new IllegalArgumentException(what + " contains half of a surrogate pair");
        }
        return bytes;
    }

    /** Stores a message, whose id is null if it has none. */
    public CompletionStage<Void> send(String id, M message, @Nullable String messageId) {
        if (messageId != null) {
            checkName("the id of a message", messageId, EntityKeys.NAME_BYTES);
        }
        Objects.requireNonNull(message, "the message is null");
        return storeFor(id).send(id, Objects.requireNonNullElse(messageId, ""), message);
    }

    EntityStore storeFor(String id) {
        region.stores(slotOf(id));
        return region.store();
    }

    public void tell(int slot, String id, M message) {
        region.send(slot, id, plain(message, null));
    }

    private Plain plain(M message, @Nullable ActorRef<Object> replyTo) {
        return new Plain(
                Objects.requireNonNull(message, "the message is null"),
                replyTo,
                Origin.currentRun(),
                Tracing.current());
    }

    public <R> CompletionStage<R> ask(int slot, String id, Function<ActorRef<R>, M> message, Duration timeout) {
        if (timeout.isNegative() || timeout.isZero()) {
            throw new IllegalArgumentException("the timeout of an ask must be positive, not " + timeout);
        }
        EntityAsk<R> ask = new EntityAsk<>(this, id, timeout);
        ActorRef<Object> replyTo = Adapter.toTyped(ask);
        Plain question = plain(message.apply(replyTo.narrow()), replyTo);
        if (ask.begin()) {
            region.send(slot, id, question);
        }
        return ask.reply();
    }

    /** Returns a name that no other temporary actor has. */
    String nameOfAsk() {
        return region.self().path().name() + "$" + Long.toString(asks.incrementAndGet(), Character.MAX_RADIX);
    }

    ActorSystem<?> system() {
        return system;
    }

    TimeoutException timeout(String id, Duration timeout) {
        int unplaced = stats().slotsUnplaced();
        return new TimeoutException(describe(id) + " has not replied within " + timeout.toMillis() + " ms"
                + (unplaced == 0
                        ? ""
                        : "; " + unplaced + " of " + region.type().slots() + " slots run on no node that answers"));
    }

    public EntityStats stats() {
        return region.reports().stats();
    }

    public String describe(String id) {
        return "entity '" + id + "' of " + region.type().name();
    }
}
