package io.murmuration.consensus.internal.worker;

import akka.actor.typed.Behavior;
import io.murmuration.consensus.EntityContext;
import io.murmuration.consensus.Shards;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.durable.EntityKeys;
import io.murmuration.consensus.entity.Region;
import io.murmuration.consensus.internal.client.Timing;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A singleton, a sharded worker or a type of entities. All three have slots, and actors with ids.
 * The id of a worker is the number of its slot.
 *
 * @param quotaBytes for what its entities store; 0 = a quarter of the store's quota
 * @param durability runs in place of the behavior; null unless its entities are durable
 */
public record WorkerType<M>(
        Kind kind,
        String name,
        Class<M> type,
        int slots,
        Function<EntityContext, Behavior<M>> behavior,
        WorkerSettings<M> settings,
        Duration idleTimeout,
        int maxActive,
        long quotaBytes,
        @Nullable Durability<M, ?> durability) {

    /** Which of the three it is. */
    public enum Kind {
        SINGLETON,
        SHARDED,
        ENTITIES
    }

    /** So many messages may wait for a worker that can be reached. */
    private static final int WAITING = 100_000;

    private static final int SLOT_BUFFER = 16;

    /** So many slots of entities move at once. */
    private static final int MOVES = 32;

    /** Returns a singleton. */
    public static <M> WorkerType<M> singleton(
            String name, Class<M> type, Function<EntityContext, Behavior<M>> behavior, WorkerSettings<M> settings) {
        return new WorkerType<>(
                Kind.SINGLETON, name, type, 1, behavior, settings, Timing.FARTHEST, Integer.MAX_VALUE, 0, null);
    }

    /** Returns a sharded worker. */
    public static <M> WorkerType<M> sharded(
            String name,
            Class<M> type,
            int slots,
            Function<EntityContext, Behavior<M>> behavior,
            WorkerSettings<M> settings) {
        return new WorkerType<>(
                Kind.SHARDED, name, type, slots, behavior, settings, Timing.FARTHEST, Integer.MAX_VALUE, 0, null);
    }

    boolean isEntities() {
        return kind == Kind.ENTITIES;
    }

    /** Returns what all nodes must agree on, as the store has it. */
    String description() {
        return switch (kind) {
                    case SINGLETON -> "a singleton of ";
                    case SHARDED -> "a worker of " + slots + " slots of ";
                    case ENTITIES -> EntityKeys.described(slots);
                }
                + settings.typeName()
                + (durability == null ? "" : EntityKeys.DURABLE);
    }

    String election(int slot) {
        return kind == Kind.SINGLETON ? WorkerNames.singleton(name) : WorkerNames.slots(name) + slot;
    }

    /** Returns the name of a slot in the events of its start and stop. */
    String nameOf(int slot) {
        return kind == Kind.SINGLETON ? name : name + "/" + slot;
    }

    /** Returns the name under which the messages for a slot are reported. */
    String reportedAs(int slot) {
        return isEntities() ? name : nameOf(slot);
    }

    /** Returns the key of its name in the log. */
    String label() {
        return isEntities() ? "entities" : "worker";
    }

    int slotOf(String id) {
        return isEntities() ? Shards.slotOf(Bytes.of(id), slots) : Integer.parseInt(id);
    }

    boolean belongs(String id, int slot) {
        return isEntities()
                ? slotOf(id) == slot
                : slot >= 0 && slot < slots && Region.workerId(slot).equals(id);
    }

    int movesAtOnce() {
        return isEntities() ? MOVES : 1;
    }

    Region.Settings limits(int frameBytes) {
        int buffer = settings.bufferMessages();
        return new Region.Settings(
                slots,
                !isEntities(),
                // One actor gets half of the places.
                isEntities() ? buffer : (int) Math.min(Integer.MAX_VALUE, 2L * Math.max(WAITING, buffer)),
                kind == Kind.SHARDED ? Math.max(SLOT_BUFFER, buffer / slots) : buffer,
                maxActive,
                idleTimeout.toNanos(),
                settings.haltAfter().toNanos(),
                frameBytes);
    }
}
