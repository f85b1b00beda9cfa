package io.murmuration.consensus;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.internal.client.RunningCode;
import io.murmuration.consensus.internal.topic.TopicStore;
import io.murmuration.consensus.internal.topic.TopicSubscriber;
import io.murmuration.consensus.topic.Retention;
import io.murmuration.consensus.topic.TopicKeys;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A sequence of messages in the replicated store. Every subscriber gets every message <em>at least
 * once</em>, in the order of their positions, which count from 1 without gaps. Thread-safe.
 *
 * <p>The newest messages are kept ({@link #retain}), whether somebody has read them or not. A
 * subscriber that needs an older one is told ({@link Listener#onMissed}). Names of topics and
 * subscribers have 1 to 256 bytes, without {@code #} and control characters. Futures are those of
 * {@link Kv}. {@code docs/durable-topics.md} has all limits.
 */
public final class DurableTopic {

    /** Each takes two operations of a transaction, which has 128. */
    private static final int BATCH = 50;

    private static final long IDLE_SECONDS = 10;

    /** A message, with its position in the topic. */
    public record Message(long position, Bytes payload) {

        /** Returns the payload, decoded as UTF-8. */
        public String text() {
            return payload.utf8();
        }
    }

    /**
     * What a topic has.
     *
     * @param first position of the oldest message that is kept; {@code last + 1} if none is
     * @param last position of the newest message that was published; 0 if none was
     */
    public record Status(long first, long last, Retention retention) {}

    /** Where a subscription begins. */
    public sealed interface Start {

        /** With the oldest message that is kept. */
        record Oldest() implements Start {}

        /** With the first message that is published after {@link Subscription#started}. */
        record Now() implements Start {}

        /** With the message after a position; 0 is before the first one that was ever published. */
        record After(long position) implements Start {

            /** @throws IllegalArgumentException if the position is negative */
            public After {
                if (position < 0) {
                    throw new IllegalArgumentException("position " + position + " is negative: messages count from 1");
                }
            }
        }

        static Start oldest() {
            return new Oldest();
        }

        static Start now() {
            return new Now();
        }

        static Start after(long position) {
            return new After(position);
        }
    }

    /**
     * Receives the messages, one call at a time. It may block. A call that throws is logged and
     * repeated after 100 ms, then after twice as long each time, up to a minute; later messages
     * wait.
     */
    @FunctionalInterface
    public interface Listener {

        /** Handles a message. The subscriber's position advances when this returns. */
        void onMessage(Message message) throws Exception;

        /**
         * Called instead of {@link #onMessage} for messages that are no longer kept.
         *
         * @return true to go on after {@code last}. False, the default, ends the subscription with
         *     {@link Reason#NOT_KEPT}
         */
        default boolean onMissed(long first, long last) throws Exception {
            return false;
        }
    }

    /** A listener at work. It waits for a cluster that does not answer, and ends with its node. */
    public interface Subscription extends AutoCloseable {

        /** Completed with the position after which it begins; fails if it ends before. */
        CompletionStage<Long> started();

        /**
         * Completed when it was closed, the listener has returned, and the position of a named
         * subscriber is stored. Fails with {@link CoordinationException} if that cannot be stored,
         * or if it has ended by itself: it has missed messages, was to start after a position that
         * the topic has not reached, or lacks a right.
         */
        CompletionStage<Void> ended();

        /**
         * Returns the position up to which the listener has handled all; 0 before it has started.
         */
        long position();

        /** Ends it without waiting, and returns {@link #ended}. */
        CompletionStage<Void> stop();

        /**
         * Ends it, and waits until the listener has returned. Does not wait if the listener calls
         * this, or a callback of this node.
         */
        @Override
        void close();
    }

    private final TopicStore store;
    private final RunningCode code;
    private final @Nullable Executor executor;

    DurableTopic(Kv kv, String name, RunningCode code) {
        this(new TopicStore(kv, new TopicKeys(name)), code, null);
    }

    private DurableTopic(TopicStore store, RunningCode code, @Nullable Executor executor) {
        this.store = store;
        this.code = code;
        this.executor = executor;
    }

    public String name() {
        return store.keys().topic();
    }

    /** Returns this topic with an executor for listeners. Without one, each has its own thread. */
    public DurableTopic withExecutor(Executor listeners) {
        return new DurableTopic(store, code, Objects.requireNonNull(listeners));
    }

    /** Publishes a text in UTF-8, as {@link #publish(Bytes)} does. */
    public CompletionStage<Long> publish(String text) {
        return publish(Bytes.of(text));
    }

    /**
     * Adds a message of up to 1 MiB, once. Completed with its position when a majority has stored
     * it. Calls that overlap may take their positions in any order.
     */
    public CompletionStage<Long> publish(Bytes payload) {
        return publishAll(List.of(payload));
    }

    /**
     * Adds 1 to 50 messages, all or none, at consecutive positions. Completed with that of the last
     * one. Together they must fit a command of the store, 1.5 MiB.
     */
    public CompletionStage<Long> publishAll(List<Bytes> payloads) {
        if (payloads.isEmpty() || payloads.size() > BATCH) {
            return CompletableFuture.failedFuture(CoordinationException.refused(
                    payloads.isEmpty() ? Reason.MALFORMED : Reason.TOO_LARGE,
                    payloads.size() + " messages cannot be published at once: choose 1 to " + BATCH));
        }
        return store.append(List.copyOf(payloads));
    }

    /** Passes messages to a listener. Nothing about it is stored. */
    public Subscription subscribe(Start start, Listener listener) {
        return start(null, start, listener);
    }

    /**
     * Passes messages to a listener whose position is stored under a name: about every 100 ms while
     * it advances, and when the subscription ends. A later subscription of this name goes on from
     * there, on any node. Two at the same time both get all messages; the greater position is
     * stored.
     *
     * @param ifNew where it begins if no position is stored
     * @throws CoordinationException if the name is not allowed
     */
    public Subscription subscribe(String subscriber, Start ifNew, Listener listener) {
        return start(store.keys().subscriber(subscriber), ifNew, listener);
    }

    private Subscription start(@Nullable Bytes subscriber, Start start, Listener listener) {
        Executor calls = executor == null ? ownThread() : executor;
        return new TopicSubscriber(store, subscriber, Objects.requireNonNull(listener), calls, code)
                .start(Objects.requireNonNull(start));
    }

    /** Returns an executor whose thread ends when it is idle. */
    private Executor ownThread() {
        return new ThreadPoolExecutor(0, 1, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), work -> {
            Thread thread = new Thread(work, "murmuration-topic-" + name());
            thread.setDaemon(true);
            return thread;
        });
    }

    /**
     * Reads the stored position of a subscriber.
     *
     * @throws CoordinationException if the name is not allowed
     */
    public CompletionStage<OptionalLong> position(String subscriber) {
        return store.position(store.keys().subscriber(subscriber));
    }

    /**
     * Deletes the stored position of a subscriber; returns whether there was one. A subscription
     * that still runs stores it again.
     *
     * @throws CoordinationException if the name is not allowed
     */
    public CompletionStage<Boolean> forget(String subscriber) {
        return store.kv()
                .delete(KeyRange.single(store.keys().subscriber(subscriber)))
                .thenApply(count -> count > 0);
    }

    /**
     * Sets how much the topic keeps, for all publishers, and deletes what is beyond it now. Later,
     * publishers delete old messages each time that about a 16th of it is new.
     *
     * @param messages 1 to 1,000,000; 10,000 by default
     * @param bytes of their payloads, 1 to 1 GiB; 4 MiB by default
     * @throws CoordinationException if a limit is not allowed
     */
    public CompletionStage<Void> retain(long messages, long bytes) {
        return store.retain(new Retention(messages, bytes));
    }

    /** Reads which positions the topic has, and its retention. */
    public CompletionStage<Status> status() {
        return store.status();
    }

    /**
     * Deletes the messages, the positions of subscribers and the retention. Positions are not used
     * again: one key and two counters stay for that.
     */
    public CompletionStage<Void> delete() {
        return store.delete();
    }
}
