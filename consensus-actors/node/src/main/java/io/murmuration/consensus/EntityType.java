package io.murmuration.consensus;

import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.Behaviors;
import akka.annotation.InternalApi;
import io.murmuration.consensus.internal.client.Timing;
import io.murmuration.consensus.internal.worker.Durability;
import io.murmuration.consensus.internal.worker.WorkerNames;
import io.murmuration.consensus.internal.worker.WorkerSettings;
import io.murmuration.consensus.internal.worker.WorkerType;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Describes actors of which each id has one, such as a cart for each customer. See {@link
 * Coordination#entities}. The ids are spread over slots, which move between nodes as those of a
 * {@link ShardedWorker} do. An entity handles no message after the session of its node may have
 * expired. Immutable and thread-safe.
 *
 * @param <M> their messages, which Akka must be able to serialize
 */
public final class EntityType<M> {

    private static final Duration IDLE = Duration.ofMinutes(2);
    private static final int MAX_ACTIVE = 100_000;
    private static final int BUFFER = 100_000;

    private record Kind<M>(
            String name,
            Class<M> type,
            int slots,
            Function<EntityContext, Behavior<M>> behavior,
            @Nullable Durability<M, ?> durability) {

        Kind {
            WorkerNames.check(name);
            ShardedWorker.checkSlots(slots);
        }
    }

    private final Kind<M> kind;
    private final WorkerSettings<M> settings;
    private final Duration idleTimeout;
    private final int maxActive;
    private final long quotaBytes;

    private EntityType(Kind<M> kind) {
        this(kind, WorkerSettings.<M>usual(kind.type().getName()).withBuffer(BUFFER), IDLE, MAX_ACTIVE, 0);
    }

    private EntityType(Kind<M> kind, WorkerSettings<M> settings, Duration idleTimeout, int maxActive, long quotaBytes) {
        this.quotaBytes = quotaBytes;
        this.kind = kind;
        this.settings = settings;
        this.idleTimeout = idleTimeout;
        this.maxActive = maxActive;
    }

    /**
     * Returns a type of entities.
     *
     * @param name the same on all nodes, 1 to 200 bytes. No worker may have it
     * @param type of the messages, the same on all nodes
     * @param slots 1 to 4,096, the same on all nodes. Take some ten for each node that the cluster
     *     may ever have
     * @param behavior creates the behavior of an entity, in that entity's actor
     */
    public static <M> EntityType<M> of(
            String name, Class<M> type, int slots, Function<EntityContext, Behavior<M>> behavior) {
        return new EntityType<>(new Kind<>(name, type, slots, behavior, null));
    }

    /**
     * Returns a type of entities whose states are in the store. Each answer of such an entity
     * reflects all saves that were acknowledged before its command was sent. The first three
     * parameters are those of {@link #of}.
     *
     * @param state its objects are written as JSON, by their fields
     * @param empty makes the state of an entity that has saved none
     */
    @SuppressWarnings("ParameterNumber") // those of the other factory, and the state
    public static <M, S> EntityType<M> durable(
            String name, Class<M> type, int slots, Class<S> state, Supplier<S> empty, DurableHandler<M, S> handler) {
        Durability<M, S> durability = new Durability<>(state, empty, handler);
        return new EntityType<>(new Kind<>(name, type, slots, entity -> Behaviors.stopped(), durability));
    }

    /**
     * Limits the states, reminders and stored messages of this type together, in bytes as the store
     * counts them. The default is a quarter of the store's quota. The quota admits new work: the
     * effects of reminders and stored messages may exceed it, so that a backlog is handled. A
     * reminder that is repeated, or sets itself again, is new work each time.
     */
    public EntityType<M> withQuota(long bytes) {
        if (bytes < 1) {
            throw new IllegalArgumentException("the quota of entities must be 1 byte or more, not " + bytes);
        }
        return new EntityType<>(kind, settings, idleTimeout, maxActive, bytes);
    }

    private EntityType<M> with(WorkerSettings<M> changed) {
        return new EntityType<>(kind, changed, idleTimeout, maxActive, quotaBytes);
    }

    /**
     * Stops an entity that has got no message through an {@link EntityRef} for this long, at most
     * 100 days. The default is two minutes.
     */
    public EntityType<M> withIdleTimeout(Duration timeout) {
        if (timeout.isNegative() || timeout.isZero()) {
            throw new IllegalArgumentException("the idle timeout must be positive, not " + timeout);
        }
        return new EntityType<>(kind, settings, Timing.bounded(timeout), maxActive, quotaBytes);
    }

    /**
     * Sets how many entities a node keeps; the default is 100,000. Beyond that, it stops those that
     * have been idle for the longest time. An entity with waiting messages is not stopped for this
     * reason.
     */
    public EntityType<M> withMaxActive(int entities) {
        if (entities < 1) {
            throw new IllegalArgumentException("a node must be allowed 1 entity or more, not " + entities);
        }
        return new EntityType<>(kind, settings, idleTimeout, entities, quotaBytes);
    }

    /**
     * Sets how many messages of a node may be on their way, and how many of other nodes may wait on
     * it; the default is 100,000. One id may take half of that.
     */
    public EntityType<M> withBuffer(int messages) {
        if (messages < 1) {
            throw new IllegalArgumentException("the buffer of entities must hold 1 message or more, not " + messages);
        }
        return with(settings.withBuffer(messages));
    }

    /**
     * Stops entities with a message, so that they can finish work of their own. Without one, an
     * entity gets Akka's stop signal, as a {@linkplain SingletonWorker#withStopMessage worker}
     * does.
     *
     * @param deadline after which an entity is stopped all the same. A slot that moves has this
     *     time for all its entities, and half of it for the messages that wait for them
     */
    public EntityType<M> withStopMessage(M message, Duration deadline) {
        if (kind.durability() != null) {
            throw new IllegalStateException("a durable entity needs no stop message: it finishes its save by itself");
        }
        return with(settings.withStopMessage(message, deadline));
    }

    /**
     * Runs the entities on another dispatcher, such as {@link DispatcherSelector#blocking}.
     * Entities that block need this: on Akka's default dispatcher they would hold up the
     * application's other actors.
     */
    public EntityType<M> withDispatcher(DispatcherSelector dispatcher) {
        return with(settings.withDispatcher(dispatcher));
    }

    /** As {@link ShardedWorker#withTag}. */
    public EntityType<M> withTag(String key, String value) {
        return with(settings.withTag(key, value));
    }

    /** As {@link SingletonWorker#withStopMargin}. */
    public EntityType<M> withStopMargin(Duration margin) {
        return with(settings.withStopMargin(margin));
    }

    /** As {@link SingletonWorker#withType}. */
    public EntityType<M> withType(String typeName) {
        return with(settings.withType(typeName));
    }

    /** As {@link ShardedWorker#withListener}. Starts and stops are those of slots. */
    public EntityType<M> withListener(Consumer<WorkerEvent> listener) {
        return with(settings.withListener(listener));
    }

    public String name() {
        return kind.name();
    }

    public int slots() {
        return kind.slots();
    }

    @InternalApi
    public WorkerType<M> described() {
        return new WorkerType<>(
                WorkerType.Kind.ENTITIES,
                name(),
                kind.type(),
                slots(),
                kind.behavior(),
                settings,
                idleTimeout,
                maxActive,
                quotaBytes,
                kind.durability());
    }
}
