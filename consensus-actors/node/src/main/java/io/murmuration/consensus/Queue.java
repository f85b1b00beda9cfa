package io.murmuration.consensus;

import akka.annotation.InternalApi;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.DeadItem;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.QueueCounts;
import io.murmuration.consensus.api.QueueItem;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.internal.client.Timing;
import io.murmuration.consensus.internal.lock.RecipeClient;
import io.murmuration.consensus.internal.queue.QueueThreads;
import io.murmuration.consensus.queue.ItemState;
import io.murmuration.consensus.queue.QueueCommand;
import io.murmuration.consensus.queue.QueueCommand.Answer;
import io.murmuration.consensus.queue.QueueKey;
import io.murmuration.consensus.queue.QueueMessages;
import io.murmuration.consensus.queue.QueueValidation;
import io.murmuration.consensus.queue.QueuedItem;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A queue of work that the whole cluster shares. Items are delivered in the order of their
 * priority, then in the order in which they were put, each to one consumer at a time. Thread-safe.
 *
 * <p>An item is stored by a majority when {@link #put} completes, and stays until a consumer
 * acknowledges it: it is delivered <em>at least once</em>. Consumers of a node that dies lose their
 * items to others as soon as their session has ended: at once if its port refuses, else after
 * {@code murmuration.consensus.locks.session-ttl}.
 *
 * <p>A queue exists while it has items or consumers. Names have 1 to 256 bytes, without {@code #}
 * and control characters. {@code docs/guides/queues.md} has all limits.
 */
public final class Queue {

    private static final int CAPACITY = 1_000_000;
    private static final int PREFETCH = 16;
    private static final int DELIVERIES = 5;
    private static final Duration CLAIM = Duration.ofMinutes(5);

    /** Time in which an item that is ready certainly arrives. */
    private static final Duration MIN_WAIT = Duration.ofMillis(200);

    private record Limits(int capacity, long bytes, int prefetch, int deliveries, Duration claim) {}

    private final RecipeClient client;
    private final String name;
    private final Limits limits;

    Queue(RecipeClient client, String name) {
        this(client, name, new Limits(CAPACITY, Long.MAX_VALUE, PREFETCH, DELIVERIES, CLAIM));
        QueueValidation.checkName(name);
    }

    private Queue(RecipeClient client, String name, Limits limits) {
        this.client = client;
        this.name = name;
        this.limits = limits;
    }

    /**
     * Returns this queue with another limit of items, above which it refuses to take more:
     * 1,000,000 by default, at most 100,000,000. The quota of the store limits it too.
     */
    public Queue withCapacity(int items) {
        return new Queue(
                client, name, new Limits(items, limits.bytes, limits.prefetch, limits.deliveries, limits.claim));
    }

    /**
     * Returns this queue with a limit of bytes, above which it refuses to take more, so that its
     * backlog cannot fill the store. Each item, in any state, counts its content and 256 bytes.
     * There is no such limit by default. With one, {@link #put} fails until all nodes run this
     * release.
     *
     * @throws IllegalArgumentException if it is not positive
     */
    public Queue withCapacityBytes(long bytes) {
        if (bytes < 1) {
            throw new IllegalArgumentException(
                    "a queue cannot have a capacity of " + bytes + " bytes: choose 1 or more");
        }
        return new Queue(
                client, name, new Limits(limits.capacity, bytes, limits.prefetch, limits.deliveries, limits.claim));
    }

    /**
     * Returns this queue with another limit of items that a consumer may have at once: 1 to 1,000,
     * 16 by default. More make it faster; fewer share the work more evenly. In {@link #work}, a
     * consumer has one item for each thread, and more only while its tasks are short.
     */
    public Queue withPrefetch(int items) {
        return new Queue(
                client, name, new Limits(limits.capacity, limits.bytes, items, limits.deliveries, limits.claim));
    }

    /**
     * Returns this queue with another number of deliveries after which an item is dead, if no
     * consumer has acknowledged it: 1 to 10,000, 5 by default.
     */
    public Queue withDeliveries(int most) {
        return new Queue(client, name, new Limits(limits.capacity, limits.bytes, limits.prefetch, most, limits.claim));
    }

    /**
     * Returns this queue with another time after which an item is given to another consumer, if it
     * is neither acknowledged nor extended: 100 ms to 366 days, 5 minutes by default. In {@link
     * #work} it counts from the beginning of the task, in {@link #consume} from the delivery, also
     * while the item waits in this process.
     */
    public Queue withClaim(Duration time) {
        return new Queue(
                client, name, new Limits(limits.capacity, limits.bytes, limits.prefetch, limits.deliveries, time));
    }

    /** Returns this queue with objects of a class as its items, which are stored as JSON. */
    public <T> ObjectQueue<T> as(Class<T> type) {
        return new ObjectQueue<>(this, type);
    }

    public String name() {
        return name;
    }

    /** Puts a text; returns the number of the item. */
    public CompletionStage<Long> put(String content) {
        return put(QueueItem.of(content));
    }

    /** Puts bytes; returns the number of the item. */
    public CompletionStage<Long> put(Bytes content) {
        return put(QueueItem.of(content));
    }

    /**
     * Puts 1 to 128 items at once, all or none. Calls that overlap may take effect in any order.
     *
     * @return the number of the first; the others follow it. Fails with {@link Reason#QUOTA} if the
     *     queue or the store is full
     */
    public CompletionStage<Long> put(QueueItem... items) {
        return run(new QueueCommand.Put(name, limits.capacity, limits.bytes, List.of(items)))
                .thenApply(Answer::number);
    }

    private CompletionStage<Answer> run(QueueCommand command) {
        return client.groupClient().command(() -> QueueMessages.encode(command), QueueMessages::decodeAnswer);
    }

    /**
     * Runs {@code task} for each item, on threads of its own, until the result is closed. An item
     * is acknowledged when the task has returned. If the task throws, the item is delivered again
     * after a pause, which grows from 1 s to 1 min.
     *
     * <p>A task is interrupted if its claim ends, as the item may run elsewhere then.
     *
     * @param threads number of items that this process works on at once, 1 to 1,000
     */
    public QueueConsumer work(int threads, QueueTask task) {
        if (threads < 1 || threads > QueueValidation.PREFETCH) {
            throw new IllegalArgumentException("a queue cannot have " + threads + " threads: choose 1 to 1,000");
        }
        QueueThreads workers = new QueueThreads(name, threads, limits.deliveries, task, client.code());
        Queue limited = withPrefetch(Math.max(threads, limits.prefetch));
        QueueConsumer consumer = new QueueConsumer(client, limited, workers::add, workers);
        workers.start();
        consumer.begin().endWithNode();
        return consumer;
    }

    /**
     * Passes each item to {@code listener}, which has to settle it. It is called on this node's
     * client thread and must not block there.
     *
     * @throws CoordinationException if a limit of this queue is not allowed
     */
    public QueueConsumer consume(Consumer<Delivery> listener) {
        return new QueueConsumer(client, this, listener, null).begin();
    }

    /** Does what {@link CoordinationCommand.Consume} asks for. */
    @InternalApi
    public QueueConsumer consumeForActor(Consumer<Delivery> actor) {
        return new QueueConsumer(client, this, actor, null).ofActor().begin();
    }

    QueueCommand.Subscribe subscribe(long session) {
        long nanos = limits.claim.compareTo(QueueValidation.LONGEST) > 0 ? Long.MAX_VALUE : limits.claim.toNanos();
        return new QueueCommand.Subscribe(name, session, limits.prefetch, nanos, limits.deliveries, client.node());
    }

    /**
     * Claims the next item, and waits for one. This is for tools and for few items: {@link #work}
     * and {@link #consume} are faster.
     *
     * @param patience at least 200 ms are used
     * @return the item, which has to be settled; empty if none was ready in time
     * @throws CoordinationException if the cluster does not answer in time
     */
    public Optional<Delivery> poll(Duration patience) throws InterruptedException {
        CompletableFuture<Delivery> first = new CompletableFuture<>();
        CompletableFuture<QueueConsumer> consumer = new CompletableFuture<>();
        consumer.complete(withPrefetch(1).consume(delivery -> {
            takeNoMore(consumer);
            if (first.complete(delivery)) {
                delivery.onEnd(() -> close(consumer));
            }
        }));
        try {
            return Optional.of(first.get(
                    Math.max(MIN_WAIT.toNanos(), Timing.bounded(patience).toNanos()), TimeUnit.NANOSECONDS));
        } catch (TimeoutException none) {
            if (!first.cancel(false)) {
                return Optional.of(first.join());
            }
            CoordinationException problem = consumer.join().problem();
            consumer.join().close();
            if (problem != null) {
                throw problem;
            }
            return Optional.empty();
        } catch (InterruptedException stop) {
            consumer.join().close();
            throw stop;
        } catch (ExecutionException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private static void takeNoMore(CompletionStage<QueueConsumer> consumer) {
        consumer.thenAccept(QueueConsumer::takeNoMore);
    }

    private static void close(CompletionStage<QueueConsumer> consumer) {
        consumer.thenAccept(QueueConsumer::close);
    }

    /** Returns how many items and consumers the queue has. */
    public CompletionStage<QueueCounts> counts() {
        return counts(client.groupClient(), ReadMode.LINEARIZABLE, () -> QueueMessages.encodeCounts(name))
                .thenApply(found -> found.isEmpty() ? new QueueCounts(name, 0, 0, 0, 0, 0) : found.get(0));
    }

    /** Returns all queues. */
    static CompletionStage<List<QueueCounts>> all(GroupClient group, ReadMode mode) {
        return more(group, mode, List.of());
    }

    private static CompletionStage<List<QueueCounts>> more(GroupClient group, ReadMode mode, List<QueueCounts> known) {
        String last = known.isEmpty() ? "" : known.get(known.size() - 1).name();
        return counts(group, mode, () -> QueueMessages.encodeCountsAfter(last)).thenCompose(next -> {
            List<QueueCounts> all = Stream.concat(known.stream(), next.stream()).toList();
            return next.isEmpty() ? CompletableFuture.completedStage(all) : more(group, mode, all);
        });
    }

    private static CompletionStage<List<QueueCounts>> counts(GroupClient group, ReadMode mode, Supplier<byte[]> query) {
        return group.query(mode, query, QueueMessages::decodeCounts);
    }

    /** Returns the dead items, the oldest first, up to a limit. */
    public CompletionStage<List<QueueItem>> dead(int limit) {
        return findDead(limit, item -> new QueueItem(item.content(), item.priority(), Duration.ZERO));
    }

    private <T> CompletionStage<List<T>> findDead(int limit, Function<QueuedItem, T> as) {
        KeyRange range = QueueKey.items(name, ItemState.DEAD);
        return new Kv(client.groupClient())
                .find(Op.Range.of(range).withLimit(limit), ReadMode.LINEARIZABLE)
                .thenApply(found ->
                        found.entries().stream().map(QueuedItem::of).map(as).toList());
    }

    /**
     * Returns dead items with their numbers and deliveries, the oldest first, up to a limit. They
     * have up to 4 MB in all; the first is always returned.
     */
    public CompletionStage<List<DeadItem>> deadItems(int limit) {
        return findDead(limit, item -> new DeadItem(item.number(), item.priority(), item.deliveries(), item.content()));
    }

    /**
     * Makes a dead item ready again, as if never delivered.
     *
     * @return whether there was a dead item with this number. Fails with {@link Reason#UNSUPPORTED}
     *     until all nodes run this release
     */
    public CompletionStage<Boolean> retryDead(long number) {
        return run(new QueueCommand.MoveDead(name, number, true)).thenApply(answer -> answer.number() == 1);
    }

    /** Deletes a dead item; returns and fails as {@link #retryDead(long)} does. */
    public CompletionStage<Boolean> deleteDead(long number) {
        return run(new QueueCommand.MoveDead(name, number, false)).thenApply(answer -> answer.number() == 1);
    }

    /** Makes up to 1,000 dead items ready again, the oldest first; returns how many. */
    public CompletionStage<Long> retryDead() {
        return move(ItemState.DEAD, true);
    }

    /** Deletes up to 1,000 dead items, the oldest first; returns how many. */
    public CompletionStage<Long> deleteDead() {
        return move(ItemState.DEAD, false);
    }

    /** Deletes up to 1,000 items that wait for a consumer; returns how many. */
    public CompletionStage<Long> deleteReady() {
        return move(ItemState.READY, false);
    }

    private CompletionStage<Long> move(ItemState from, boolean ready) {
        return run(new QueueCommand.Move(name, from, ready, QueueValidation.MOVED))
                .thenApply(Answer::number);
    }
}
