package io.murmuration.consensus;

import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.annotation.InternalApi;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.internal.worker.WorkerNames;
import io.murmuration.consensus.internal.worker.WorkerSettings;
import io.murmuration.consensus.internal.worker.WorkerType;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * A behavior that runs on one node at a time. Another node starts it when that node dies, leaves,
 * or cannot renew its session in time. See {@link Coordination#singleton}.
 *
 * <p>No message reaches the behavior after its session may have expired; this is checked before
 * each delivery. It is stopped a margin before that. Its successor has a larger token. So two never
 * run at once, provided that clocks drift no more than stated and no process pauses between the
 * check and the delivery. No system can guarantee more. Actions that must not happen twice should
 * use the token: as a {@link #guard} in a transaction, or sent to a resource that rejects lower
 * ones.
 *
 * <p>Immutable and thread-safe.
 *
 * @param <M> its messages; Artery carries them between nodes, so Akka must be able to serialize
 *     them
 */
public final class SingletonWorker<M> {

    private final String name;
    private final Class<M> type;
    private final LongFunction<Behavior<M>> behavior;
    private final WorkerSettings<M> settings;

    private SingletonWorker(
            String name, Class<M> type, LongFunction<Behavior<M>> behavior, WorkerSettings<M> settings) {
        this.name = name;
        this.type = type;
        this.behavior = behavior;
        this.settings = settings;
    }

    /**
     * Returns a worker.
     *
     * @param name the same on all nodes, 1 to 200 bytes
     * @param type of its messages, the same on all nodes
     * @param behavior creates the behavior from its fencing token, in the worker's actor
     */
    public static <M> SingletonWorker<M> of(String name, Class<M> type, LongFunction<Behavior<M>> behavior) {
        return new SingletonWorker<>(WorkerNames.check(name), type, behavior, WorkerSettings.usual(type.getName()));
    }

    private SingletonWorker<M> with(WorkerSettings<M> changed) {
        return new SingletonWorker<>(name, type, behavior, changed);
    }

    /**
     * Runs the worker only on nodes that have this tag. A node that loses it gives the worker up.
     */
    public SingletonWorker<M> withTag(String key, String value) {
        return with(settings.withTag(key, value));
    }

    /**
     * Sets how long before its session may expire the worker is stopped. At most half of the
     * session's time to live; the default is a fifth.
     */
    public SingletonWorker<M> withStopMargin(Duration margin) {
        return with(settings.withStopMargin(margin));
    }

    /**
     * Stops the worker with a message, which it receives after those that wait for it. After half
     * of the deadline it overtakes them, and they go to the next node. The worker is halted if it
     * still runs at the deadline, or when its session may expire.
     *
     * <p>Without a stop message, the worker gets Akka's stop signal in the same way, with a
     * deadline of 3 s. The signal stops an ordinary actor at once. A persistent one first finishes
     * its write, within a minute.
     */
    public SingletonWorker<M> withStopMessage(M message, Duration deadline) {
        return with(settings.withStopMessage(message, deadline));
    }

    /**
     * Runs the worker on another dispatcher, such as {@link DispatcherSelector#blocking}. A worker
     * that blocks needs this: on Akka's default dispatcher it would hold up the application's other
     * actors.
     */
    public SingletonWorker<M> withDispatcher(DispatcherSelector dispatcher) {
        return with(settings.withDispatcher(dispatcher));
    }

    /**
     * Sets how many messages each node accepts while the worker moves; the default is 1,000. While
     * it can be reached, 100,000 may wait, or this number if it is higher.
     */
    public SingletonWorker<M> withBuffer(int messages) {
        return with(settings.withBuffer(messages));
    }

    /**
     * Sets the name of the message type, which must be the same on all nodes. The default is the
     * name of the class. Give it a name if the class may be renamed: old and new nodes then run the
     * worker together.
     */
    public SingletonWorker<M> withType(String typeName) {
        return with(settings.withType(typeName));
    }

    /**
     * Sets a listener for events of the worker on this node. It is called with one event at a
     * time, on {@code murmuration.callback-dispatcher}.
     */
    public SingletonWorker<M> withListener(Consumer<WorkerEvent> listener) {
        return with(settings.withListener(listener));
    }

    public String name() {
        return name;
    }

    /**
     * Returns a condition for transactions that should only run while the worker has this token.
     */
    public Compare guard(long token) {
        return Compare.leads(WorkerNames.singleton(name), token);
    }

    @InternalApi
    public WorkerType<M> described() {
        return WorkerType.singleton(name, type, run -> behavior.apply(run.token()), settings);
    }
}
