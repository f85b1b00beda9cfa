package io.murmuration.consensus;

import akka.annotation.InternalApi;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.internal.client.ListenerCalls;
import io.murmuration.consensus.internal.lock.RecipeClient;
import io.murmuration.consensus.internal.queue.ClaimedItem;
import io.murmuration.consensus.internal.queue.ConsumerCall;
import io.murmuration.consensus.internal.queue.QueueThreads;
import io.murmuration.consensus.queue.QueueCommand.Claim;
import io.murmuration.consensus.queue.QueueValidation;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A consumer of a queue, until it is closed. If its session is lost, it loses its items to others,
 * and registers again. Thread-safe.
 */
public final class QueueConsumer implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(QueueConsumer.class);
    private static final Duration PAUSE = Duration.ofMillis(500);

    private final RecipeClient client;
    private final Queue queue;
    private final Consumer<Delivery> listener;
    private final @Nullable QueueThreads threads;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    /** Used on the client's thread only. */
    private @Nullable ConsumerCall call;

    /** The one before, whose tasks may still run. Used on the client's thread only. */
    private @Nullable ConsumerCall former;

    /** Why it could not register, as last logged. Used on the client's thread only. */
    private @Nullable Reason logged;

    /** Whether its end is yet to count as a failure of items that were read and not settled. */
    private final AtomicBoolean failsRead = new AtomicBoolean();

    private volatile boolean closed;
    private volatile @Nullable CoordinationException problem;

    /** @param threads that work on the items; null = the listener settles them */
    QueueConsumer(RecipeClient client, Queue queue, Consumer<Delivery> listener, @Nullable QueueThreads threads) {
        this.client = client;
        this.queue = queue;
        this.listener = listener;
        this.threads = threads;
        QueueValidation.check(queue.subscribe(0));
        problem = CoordinationException.refused(
                Reason.NO_QUORUM, "queue '" + queue.name() + "' cannot be read: the cluster has not answered yet");
    }

    /**
     * Registers it under the session of this node's consumers, and again each time that session is
     * lost.
     */
    QueueConsumer begin() {
        client.consumerSession()
                .whenComplete((session, failure) -> client.run(() -> {
                    if (closed) {
                        ended.complete(null);
                    } else if (session == null) {
                        again(GroupClient.reasonOf(failure));
                    } else {
                        ConsumerCall next = new ConsumerCall(
                                client.groupClient(),
                                session,
                                queue.subscribe(session.id()),
                                threads == null ? 0 : threads.count(),
                                new Registration());
                        if (former != null) {
                            former.passThreadsTo(next);
                        }
                        call = next;
                        next.start();
                    }
                }));
        return this;
    }

    /**
     * Makes its end count as a delivery of items that were read and not settled. An actor that
     * such an item has stopped cannot say so itself.
     */
    QueueConsumer ofActor() {
        failsRead.set(true);
        return this;
    }

    /** Closes it when this node stops, so that its items are ready for others at once. */
    void endWithNode() {
        Runnable cancel = client.code().endWithNode(this::stop);
        CompletionStage<Void> end = ended;
        end.thenRun(cancel);
    }

    private void again(CoordinationException why) {
        problem = why;
        if (client.code().isStopping()) {
            ended.complete(null);
            return;
        }
        if (why.reason() != logged) {
            logged = why.reason();
            LOG.info("queue consumer registers again: queue={} why={}", queue.name(), why.getMessage());
        }
        client.timing().again(PAUSE, this::begin);
    }

    /** Receives what happens to the consumer under one session. */
    private final class Registration implements ConsumerCall.Listener {

        @Override
        public void registered() {
            problem = null;
            logged = null;
        }

        @Override
        public void delivered(ClaimedItem item) {
            ListenerCalls.run(() -> listener.accept(new Delivery(queue.name(), item)), "item of a queue");
        }

        @Override
        public List<Claim> takeBack() {
            return threads == null ? List.of() : threads.takeBack();
        }

        @Override
        public void over(@Nullable CoordinationException why) {
            former = call;
            call = null;
            if (closed || why == null) {
                ended.complete(null);
            } else {
                again(why);
            }
        }
    }

    /** Returns why the cluster does not know the consumer; null if it does. */
    @Nullable
    CoordinationException problem() {
        return problem;
    }

    /** Returns whether it was closed. */
    @InternalApi
    public boolean isClosed() {
        return closed;
    }

    /**
     * Takes no further items, and waits for the tasks that run, if there are any. Items that were
     * not settled are ready for other consumers again, as if never delivered. For an actor, the
     * delivery may count if it has read the item's content.
     *
     * <p>A task of this consumer, or a callback of this node, may call this and does not wait. The
     * tasks that run keep their items until they have returned.
     *
     * @return completed when the cluster has removed the consumer; at once for one of its own
     *     tasks, which would wait for itself
     */
    public CompletionStage<Void> stop() {
        closed = true;
        if (threads == null) {
            if (failsRead.getAndSet(false)) {
                withCall(ConsumerCall::retryRead);
            }
            withCall(ConsumerCall::close);
            return ended;
        }
        threads.close().thenRun(() -> withCall(ConsumerCall::close));
        withCall(ConsumerCall::drain);
        threads.await();
        return threads.runsThisThread() ? CompletableFuture.completedStage(null) : ended;
    }

    /** Gets no further item once it has settled one. */
    void takeNoMore() {
        withCall(ConsumerCall::takeNoMore);
    }

    private void withCall(Consumer<ConsumerCall> action) {
        client.run(() -> {
            ConsumerCall open = call;
            if (open != null) {
                action.accept(open);
            }
        });
    }

    /** Does what {@link #stop} does, without waiting for the cluster. */
    @Override
    public void close() {
        stop();
    }
}
