package io.murmuration.consensus;

import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.annotation.InternalApi;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.internal.worker.WorkerNames;
import io.murmuration.consensus.internal.worker.WorkerSettings;
import io.murmuration.consensus.internal.worker.WorkerType;
import io.murmuration.consensus.worker.SlotPlan;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * A worker with numbered slots. Each slot runs on one node at a time, and they are distributed
 * evenly over the nodes that may run them. See {@link Coordination#sharded}. The guarantees of a
 * {@link SingletonWorker} hold for each slot, which has its own tokens. Immutable and thread-safe.
 *
 * @param <M> its messages; Artery carries them between nodes, so Akka must be able to serialize
 *     them
 */
public final class ShardedWorker<M> {

    /** Creates the behavior of a slot. */
    @FunctionalInterface
    public interface Slot<M> {

        /**
         * Returns the behavior of a slot.
         *
         * @param slot from 0
         * @param token its fencing token
         */
        Behavior<M> behavior(int slot, long token);
    }

    private final String name;
    private final Class<M> type;
    private final int slots;
    private final Slot<M> slot;
    private final WorkerSettings<M> settings;

    private ShardedWorker(String name, Class<M> type, int slots, Slot<M> slot, WorkerSettings<M> settings) {
        this.name = name;
        this.type = type;
        this.slots = slots;
        this.slot = slot;
        this.settings = settings;
    }

    /**
     * Returns a worker.
     *
     * @param name the same on all nodes, 1 to 200 bytes
     * @param type of its messages, the same on all nodes
     * @param slots 1 to 4,096; the same on all nodes
     * @param slot creates the behavior of each slot
     */
    public static <M> ShardedWorker<M> of(String name, Class<M> type, int slots, Slot<M> slot) {
        checkSlots(slots);
        return new ShardedWorker<>(WorkerNames.check(name), type, slots, slot, WorkerSettings.usual(type.getName()));
    }

    static int checkSlots(int slots) {
        if (slots < 1 || slots > SlotPlan.MAX_SLOTS) {
            throw new IllegalArgumentException("a worker may have 1 to " + SlotPlan.MAX_SLOTS + " slots, not " + slots);
        }
        return slots;
    }

    private ShardedWorker<M> with(WorkerSettings<M> changed) {
        return new ShardedWorker<>(name, type, slots, slot, changed);
    }

    /** Runs slots only on nodes that have this tag. A node that loses it gives its slots up. */
    public ShardedWorker<M> withTag(String key, String value) {
        return with(settings.withTag(key, value));
    }

    /** As {@link SingletonWorker#withStopMargin}. */
    public ShardedWorker<M> withStopMargin(Duration margin) {
        return with(settings.withStopMargin(margin));
    }

    /** As {@link SingletonWorker#withStopMessage}. */
    public ShardedWorker<M> withStopMessage(M message, Duration deadline) {
        return with(settings.withStopMessage(message, deadline));
    }

    /** As {@link SingletonWorker#withDispatcher}. */
    public ShardedWorker<M> withDispatcher(DispatcherSelector dispatcher) {
        return with(settings.withDispatcher(dispatcher));
    }

    /** As {@link SingletonWorker#withBuffer}. Each slot has an equal share, but at least 16. */
    public ShardedWorker<M> withBuffer(int messages) {
        return with(settings.withBuffer(messages));
    }

    /** As {@link SingletonWorker#withType}. */
    public ShardedWorker<M> withType(String typeName) {
        return with(settings.withType(typeName));
    }

    /** As {@link SingletonWorker#withListener}. The slot follows the worker's name. */
    public ShardedWorker<M> withListener(Consumer<WorkerEvent> listener) {
        return with(settings.withListener(listener));
    }

    public String name() {
        return name;
    }

    public int slots() {
        return slots;
    }

    /**
     * Returns a condition for transactions that should only run while this slot's worker has this
     * token.
     */
    public Compare guard(int slotNumber, long token) {
        return Compare.leads(WorkerNames.slots(name) + slotNumber, token);
    }

    @InternalApi
    public WorkerType<M> described() {
        return WorkerType.sharded(
                name, type, slots, run -> slot.behavior(Integer.parseInt(run.id()), run.token()), settings);
    }
}
