package io.murmuration.consensus;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.internal.topic.ConsumerStart;
import io.murmuration.consensus.internal.topic.NodeTopics;
import io.murmuration.consensus.internal.topic.TopicConsumer;
import io.murmuration.consensus.internal.topic.TopicList;
import io.murmuration.consensus.internal.topic.TopicStore;
import io.murmuration.consensus.internal.topic.TopicSubscriber;
import io.murmuration.consensus.topic.Retention;
import io.murmuration.consensus.topic.TopicKeys;
import io.murmuration.security.internal.Daemons;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A sequence of messages in the replicated store. Every subscriber gets every message <em>at least
 * once</em>, in the order of their positions, which count from 1 without gaps. Thread-safe.
 *
 * <p>The newest messages are kept ({@link #retain}), whether somebody has read them or not. A
 * subscriber that needs an older one is told ({@link Listener#onMissed}). Names of topics and
 * subscribers have 1 to 256 bytes, without {@code #} and control characters. Futures are those of
 * {@link Kv}. {@code docs/guides/durable-topics.md} has all limits.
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

    /**
     * A topic with its first 1,000 named subscribers. The positions are those of {@link Status}.
     *
     * @param messages how many are kept
     */
    public record Report(String name, long first, long last, long messages, List<SubscriberReport> subscribers) {}

    /**
     * A named subscriber.
     *
     * @param position the stored one
     * @param lag how many messages it has not handled. If subscriptions of the name fail, this and
     *     the next two are of the one with the oldest message
     * @param failures how often its listener has failed for the next one, from the second time on;
     *     1 if it has not returned for 30 s
     * @param problem why it does not go on; empty if nothing is known
     */
    public record SubscriberReport(String name, long position, long lag, int failures, String problem) {}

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

        /**
         * Called where positions jump because the store was restored from a backup. Messages that
         * were published after that backup are lost. The subscription goes on with {@code next}.
         */
        default void onRestored(long before, long next) throws Exception {}
    }

    /** A listener at work. It waits for a cluster that does not answer, and ends with its node. */
    public interface Subscription extends AutoCloseable {

        /** Completed with the position after which it begins; fails if it ends before. */
        CompletionStage<Long> started();

        /**
         * Completed when it was closed, the listener has returned, and the position of a named
         * subscriber is stored. Fails with {@link CoordinationException} if that cannot be stored,
         * or if it has ended by itself: it has missed messages, was to start after a position that
         * the topic has not reached, has found its positions used again, or lacks a right.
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
    private final NodeTopics node;
    private final @Nullable Executor executor;
    private final int attempts;

    DurableTopic(Kv kv, String name, NodeTopics node) {
        this(new TopicStore(kv, new TopicKeys(name)), node, null, 0);
    }

    private DurableTopic(TopicStore store, NodeTopics node, @Nullable Executor executor, int attempts) {
        this.store = store;
        this.node = node;
        this.executor = executor;
        this.attempts = attempts;
    }

    public String name() {
        return store.keys().topic();
    }

    /** Returns this topic with an executor for listeners. Without one, each has its own thread. */
    public DurableTopic withExecutor(Executor listeners) {
        return new DurableTopic(store, node, Objects.requireNonNull(listeners), attempts);
    }

    /**
     * Returns this topic with subscriptions that skip a message when their listener has failed for
     * it so many times in a row. That is logged as an error. A new subscription counts anew.
     *
     * @throws IllegalArgumentException if the number is not positive
     */
    public DurableTopic skippingAfter(int attempts) {
        if (attempts < 1) {
            throw new IllegalArgumentException("a message cannot have " + attempts + " attempts: choose 1 or more");
        }
        return new DurableTopic(store, node, executor, attempts);
    }

    /** Returns this topic with objects of a class as its messages, which are stored as JSON. */
    public <T> DurableObjectTopic<T> as(Class<T> type) {
        return new DurableObjectTopic<>(this, type);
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
        return start(null, fixed(start), listener, () -> true);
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
        return start(Objects.requireNonNull(subscriber), fixed(ifNew), listener, () -> true);
    }

    /**
     * Passes the messages to the listener of one node at a time. Call this on every node that may
     * run it. If that node stops or dies, another one goes on from the position that is stored
     * under the name, as in {@link #subscribe(String, Start, Listener)}.
     *
     * <p>The nodes take part in the election {@code topics/TOPIC/SUBSCRIBER}. A listener that runs
     * when its node loses that, or when the result is closed, is interrupted. Its message then
     * comes again. A listener that closes the result itself finishes its message, and gets no
     * other.
     *
     * @param ifNew where it begins if no position is stored. {@link Start#now} is the moment at
     *     which the store first answers this node after this call
     * @throws CoordinationException if the name is not allowed
     */
    public Coordination.Leading consume(String subscriber, Start ifNew, Listener listener) {
        store.keys().subscriber(subscriber);
        ConsumerStart from = new ConsumerStart(store, Objects.requireNonNull(ifNew));
        Objects.requireNonNull(listener);
        return new TopicConsumer(leads -> start(subscriber, from::find, listener, leads))
                .start(node, name(), subscriber, from);
    }

    private static Supplier<CompletionStage<Start>> fixed(Start start) {
        Objects.requireNonNull(start);
        return () -> CompletableFuture.completedStage(start);
    }

    private TopicSubscriber start(
            @Nullable String subscriber,
            Supplier<CompletionStage<Start>> start,
            Listener listener,
            BooleanSupplier mayCall) {
        TopicSubscriber.Calls calls = new TopicSubscriber.Calls(
                Objects.requireNonNull(listener), executor == null ? ownThread() : executor, attempts, mayCall);
        return new TopicSubscriber(store, subscriber, calls, node).start(start);
    }

    /**
     * Lets a named subscriber go on after the message for which its listener keeps failing, on
     * whichever node it runs. It does so within a second. A listener that tries that message again,
     * or has not returned for 30 s, is interrupted. One whose next messages are no longer kept is
     * moved past those, and goes on when it is started again, as {@link #consume} does.
     *
     * @return the position of the last message that is skipped; empty if nothing holds it up
     * @throws CoordinationException if the name is not allowed
     */
    public CompletionStage<OptionalLong> skip(String subscriber) {
        return store.skip(subscriber);
    }

    /** Reads what the topic has, and how far its named subscribers are. */
    public CompletionStage<Report> report() {
        return new TopicList(store.kv(), ReadMode.LINEARIZABLE).report(store.keys());
    }

    /** Returns an executor whose thread ends when it is idle. */
    private Executor ownThread() {
        return new ThreadPoolExecutor(
                0,
                1,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                Daemons.named("murmuration-topic-" + name()));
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
        return store.forget(subscriber);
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
