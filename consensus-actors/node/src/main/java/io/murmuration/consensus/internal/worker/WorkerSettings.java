package io.murmuration.consensus.internal.worker;

import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.Props;
import io.murmuration.consensus.WorkerEvent;
import io.murmuration.consensus.internal.client.Timing;
import io.murmuration.consensus.worker.LeadershipLifecycle;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Settings of a worker.
 *
 * @param typeName name of the message type, the same on all nodes
 * @param tags that a node needs to run it
 * @param stopMargin how long before its session may expire it is stopped; null = a fifth of the
 *     session's time to live
 * @param stopDeadline after which it is stopped without waiting for the effect of its stop message
 * @param stopMessage that stops it; null = it gets Akka's stop signal
 * @param bufferMessages that a node buffers while it moves
 * @param dispatcher of its actors
 */
public record WorkerSettings<M>(
        String typeName,
        SortedMap<String, String> tags,
        @Nullable Duration stopMargin,
        Duration stopDeadline,
        @Nullable M stopMessage,
        int bufferMessages,
        Consumer<WorkerEvent> listener,
        Props dispatcher) {

    /** The time that Akka's persistence has to finish, as in Akka's sharding. */
    private static final Duration AFTER_SIGNAL = Duration.ofSeconds(60);

    private static final Duration PATIENCE = Duration.ofSeconds(3);
    private static final long FIRST_REST = Duration.ofMillis(200).toNanos();
    private static final long LONGEST_REST = Duration.ofSeconds(10).toNanos();
    private static final int MARGINS = 5;
    private static final int BUFFER = 1_000;

    public WorkerSettings {
        if (bufferMessages < 0) {
            throw new IllegalArgumentException("a buffer must hold 0 messages or more, not " + bufferMessages);
        }
        if (stopDeadline.isNegative() || stopDeadline.isZero()) {
            throw new IllegalArgumentException("the stop deadline must be positive, not " + stopDeadline);
        }
        if (stopMargin != null && stopMargin.isNegative()) {
            throw new IllegalArgumentException("the stop margin must not be negative, but is " + stopMargin);
        }
    }

    public static <M> WorkerSettings<M> usual(String typeName) {
        return new WorkerSettings<>(
                typeName, Collections.emptySortedMap(), null, PATIENCE, null, BUFFER, event -> {}, Props.empty());
    }

    public WorkerSettings<M> withType(String name) {
        return new WorkerSettings<>(
                name, tags, stopMargin, stopDeadline, stopMessage, bufferMessages, listener, dispatcher);
    }

    public WorkerSettings<M> withTag(String key, String value) {
        SortedMap<String, String> more = new TreeMap<>(tags);
        more.put(key, value);
        return new WorkerSettings<>(
                typeName,
                Collections.unmodifiableSortedMap(more),
                stopMargin,
                stopDeadline,
                stopMessage,
                bufferMessages,
                listener,
                dispatcher);
    }

    public WorkerSettings<M> withStopMargin(Duration margin) {
        return new WorkerSettings<>(
                typeName, tags, margin, stopDeadline, stopMessage, bufferMessages, listener, dispatcher);
    }

    public WorkerSettings<M> withStopMessage(M message, Duration deadline) {
        return new WorkerSettings<>(
                typeName, tags, stopMargin, deadline, message, bufferMessages, listener, dispatcher);
    }

    public WorkerSettings<M> withBuffer(int messages) {
        return new WorkerSettings<>(
                typeName, tags, stopMargin, stopDeadline, stopMessage, messages, listener, dispatcher);
    }

    public WorkerSettings<M> withListener(Consumer<WorkerEvent> heard) {
        return new WorkerSettings<>(
                typeName, tags, stopMargin, stopDeadline, stopMessage, bufferMessages, heard, dispatcher);
    }

    public WorkerSettings<M> withDispatcher(DispatcherSelector other) {
        // The parent runs on the toolkit's own threads.
        Props chosen = Objects.requireNonNull(other, "dispatcher").equals(DispatcherSelector.sameAsParent())
                ? Props.empty()
                : other;
        return new WorkerSettings<>(
                typeName, tags, stopMargin, stopDeadline, stopMessage, bufferMessages, listener, chosen);
    }

    /** Returns how long after it was told to stop an actor is halted. */
    Duration haltAfter() {
        return stopMessage == null ? AFTER_SIGNAL : Timing.bounded(stopDeadline);
    }

    /** Returns whether a node with these tags may run the worker. */
    boolean admits(Map<String, String> own) {
        return tags.entrySet().stream().allMatch(wanted -> wanted.getValue().equals(own.get(wanted.getKey())));
    }

    static LeadershipLifecycle.Settings lifecycleSettings(@Nullable Duration margin, Duration patience, Duration ttl) {
        Duration used = margin == null ? ttl.dividedBy(MARGINS) : margin;
        if (used.compareTo(ttl.dividedBy(2)) > 0) {
            throw new IllegalArgumentException("a stop margin of " + used.toMillis()
                    + " ms is more than half of murmuration.consensus.client.candidate-ttl, " + ttl.toMillis()
                    + " ms: shorten the margin or lengthen the TTL");
        }
        return new LeadershipLifecycle.Settings(used.toNanos(), patience.toNanos(), FIRST_REST, LONGEST_REST);
    }

    LeadershipLifecycle.Settings lifecycleSettings(Duration ttl) {
        return lifecycleSettings(stopMargin, haltAfter(), ttl);
    }
}
