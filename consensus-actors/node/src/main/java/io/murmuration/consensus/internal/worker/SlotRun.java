package io.murmuration.consensus.internal.worker;

import akka.actor.typed.ActorRef;
import io.murmuration.consensus.EntityContext;
import io.murmuration.consensus.Leadership;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.durable.Ending;
import io.murmuration.consensus.entity.Entity;
import io.murmuration.consensus.entity.Loss;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.security.text.ShownText;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One run of a slot on this node, from its start until its actors have ended. Thread-safe. */
final class SlotRun implements Origin {

    private static final Logger LOG = LoggerFactory.getLogger(SlotRun.class);
    private static final Loss NOT_CONFIRMED =
            Loss.unknown(Reason.UNAVAILABLE, "its entity has stopped before it confirmed it");

    private static final Duration LAST_CONFIRMATION = Duration.ofSeconds(10);
    private static final Duration KEEP_PAUSE = Duration.ofSeconds(5);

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

    /** Those of them for which that could not be stored, and is tried again. */
    private final Set<String> unkept = ConcurrentHashMap.newKeySet();

    /** The stored messages that their entities have yet to confirm, by id. */
    private final Map<String, EntityMessage.Stored> unconfirmed = new ConcurrentHashMap<>();

    private final Successors successors = new Successors();

    SlotRun(LocalRegion<?> region, int slot, Leadership leadership) {
        this.region = region;
        this.slot = slot;
        this.leadership = leadership;
    }

    /** Deletes what keeps an entity alive; returns null if a later life has asked for that. */
    synchronized @Nullable CompletionStage<Void> release(EntityContext entity) {
        return keeping.contains(entity.id()) ? null : region.store().keepAlive(entity, false);
    }

    /** A handler cannot wait for the result, so a failure is logged, and the write repeated. */
    synchronized CompletionStage<Void> keepAlive(EntityContext entity) {
        keeping.add(entity.id());
        CompletionStage<Void> kept = region.store().keepAlive(entity, true);
        kept.whenComplete((done, failure) -> {
            if (failure != null && !isStopping && unkept.add(entity.id())) {
                LOG.warn(
                        "entity is not kept alive yet, which is tried again: entities={} id={} reason={}",
                        region.type().name(),
                        ShownText.one(entity.id()),
                        GroupClient.reasonOf(failure).getMessage());
                region.timing().after(KEEP_PAUSE, () -> keepAgain(entity));
            }
        });
        return kept;
    }

    private synchronized void keepAgain(EntityContext entity) {
        if (isStopping || !entity.isValid() || !keeping.contains(entity.id())) {
            unkept.remove(entity.id());
            return;
        }
        region.store().keepAlive(entity, true).whenComplete((done, failure) -> {
            if (failure == null) {
                unkept.remove(entity.id());
            } else {
                region.timing().after(KEEP_PAUSE, () -> keepAgain(entity));
            }
        });
    }

    /** Returns whether an entity has asked to be kept alive, and forgets that. */
    boolean ceasesToKeep(String id) {
        return keeping.remove(id);
    }

    Successors successors() {
        return successors;
    }

    /** A stored message ends with the work, which may outlast the life of its entity a little. */
    void confirmAfter(
            Entity<EntityMessage, ActorRef<Object>> entity, EntityMessage.Stored message, CompletionStage<?> work) {
        String id = entity.id();
        region.asks(entity, true);
        region.reports().postponed(id, "the work that confirms its message has not ended");
        unconfirmed.put(id, message);
        // The courier ends a message that an operator has skipped, whatever its work does.
        CompletionStage<Ending> ending = message.ending();
        ending.thenRun(() -> {
            if (unconfirmed.remove(id, message)) {
                region.asks(entity, false);
            }
        });
        work.whenComplete((done, failure) ->
                message.end(failure == null ? Ending.HANDLED : endingOf(GroupClient.causeOf(failure))));
    }

    /** A quota or an outage is not the fault of the message. */
    private static Ending endingOf(Throwable failure) {
        if (failure instanceof StashedMessages.Postponed waits) {
            return new Ending(waits.kind, Loss.unknown(Reason.MACHINE, String.valueOf(failure.getMessage())));
        }
        String why = Packing.describe(failure);
        return failure instanceof CoordinationException refused
                        && (refused.reason() == Reason.QUOTA || refused.reason() == Reason.NO_QUORUM)
                ? Ending.postponed(Loss.unknown(refused.reason(), why))
                : Ending.failed(Loss.unknown(Reason.MACHINE, why));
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

    /**
     * This thread begins to run code of the application, and has entered {@link #busy}.
     *
     * @return what it ran before, as an unstashing to {@code same} enters its actor again
     */
    @Nullable
    Origin begin(Origin origin) {
        Origin before = CURRENT.get();
        CURRENT.set(origin);
        return before;
    }

    BusyThreads busy() {
        return region.runs().busy();
    }

    /** The application's code on this thread has returned. */
    void end(@Nullable Origin before) {
        CURRENT.set(before);
        busy().leave();
    }
}
