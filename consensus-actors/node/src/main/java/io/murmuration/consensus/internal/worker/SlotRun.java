package io.murmuration.consensus.internal.worker;

import akka.actor.typed.ActorRef;
import io.murmuration.consensus.EntityContext;
import io.murmuration.consensus.Leadership;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.durable.Ending;
import io.murmuration.consensus.entity.Entity;
import io.murmuration.consensus.entity.Loss;
import io.murmuration.consensus.internal.client.GroupClient;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** One run of a slot on this node, from its start until its actors have ended. Thread-safe. */
final class SlotRun implements Origin {

    private static final Loss NOT_CONFIRMED =
            Loss.unknown(Reason.UNAVAILABLE, "its entity has stopped before it confirmed it");

    private static final Duration LAST_CONFIRMATION = Duration.ofSeconds(10);

    final LocalRegion<?> region;
    final int slot;
    final Leadership leadership;
    volatile boolean isStopping;

    /** Whether it has used half of its time to stop. */
    volatile boolean isOverdue;

    /** Whether the region has halted it by itself. Only the region uses it. */
    boolean isHalted;

    /** Whether one of its actors has handled a message. */
    volatile boolean hasHandled;

    /** Null for a worker. Set before the run starts. */
    @Nullable
    SlotCourier courier;

    /** The ids that have asked to be kept alive, and have not been told that they are. */
    private final Set<String> keeping = ConcurrentHashMap.newKeySet();

    /** The stored messages that their entities have yet to confirm, by id. */
    private final Map<String, EntityMessage.Stored> unconfirmed = new ConcurrentHashMap<>();

    SlotRun(LocalRegion<?> region, int slot, Leadership leadership) {
        this.region = region;
        this.slot = slot;
        this.leadership = leadership;
    }

    /** Deletes what keeps an entity alive; returns null if a later life has asked for that. */
    synchronized @Nullable CompletionStage<Void> release(EntityContext entity) {
        return keeping.contains(entity.id()) ? null : region.store().keepAlive(entity, false);
    }

    synchronized CompletionStage<Void> keepAlive(EntityContext entity) {
        keeping.add(entity.id());
        return region.store().keepAlive(entity, true);
    }

    /** Returns whether an entity has asked to be kept alive, and forgets that. */
    boolean ceasesToKeep(String id) {
        return keeping.remove(id);
    }

    /** A stored message ends with the work, which may outlast the life of its entity a little. */
    void confirmAfter(
            Entity<EntityMessage, ActorRef<Object>> entity, EntityMessage.Stored message, CompletionStage<?> work) {
        String id = entity.id();
        region.asks(entity, true);
        region.reports().postponed(id, "the work that confirms its message has not ended");
        unconfirmed.put(id, message);
        work.whenComplete((done, failure) -> {
            unconfirmed.remove(id, message);
            region.asks(entity, false);
            message.end(
                    failure == null
                            ? Ending.HANDLED
                            : Ending.failed(
                                    Loss.unknown(Reason.MACHINE, Packing.describe(GroupClient.causeOf(failure)))));
        });
    }

    /** A life has ended. */
    void ended(Entity<?, ?> entity) {
        EntityMessage.Stored message = unconfirmed.remove(entity.id());
        if (message != null) {
            region.timing().after(LAST_CONFIRMATION, () -> message.end(Ending.failed(NOT_CONFIRMED)));
        }
        keeping.remove(entity.id());
        if (courier != null && entity.isKept()) {
            courier.stopped(entity.id());
        }
    }

    @Override
    public SlotRun run() {
        return this;
    }

    /** A child stops with its parent, whatever it has asked. */
    @Override
    public @Nullable OpenAsks asks() {
        return null;
    }

    /** This thread begins to run code of the application, and has entered {@link #busy}. */
    void begin(Origin origin) {
        CURRENT.set(origin);
    }

    BusyThreads busy() {
        return region.runs().busy();
    }

    /** The application's code on this thread has returned. */
    void end() {
        CURRENT.set(null);
        busy().leave();
    }
}
