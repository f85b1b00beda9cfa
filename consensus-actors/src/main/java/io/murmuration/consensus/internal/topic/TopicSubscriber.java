package io.murmuration.consensus.internal.topic;

import io.murmuration.consensus.DurableTopic;
import io.murmuration.consensus.DurableTopic.Message;
import io.murmuration.consensus.DurableTopic.Start;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.internal.client.ClientFuture;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.internal.client.RunningCode;
import io.murmuration.consensus.transport.EventLoop;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds where a subscription starts, and calls its listener with one message at a time. */
public final class TopicSubscriber implements DurableTopic.Subscription {

    private static final Logger LOG = LoggerFactory.getLogger(TopicSubscriber.class);
    private static final Duration FIRST_PAUSE = Duration.ofMillis(100);
    private static final Duration LONGEST_PAUSE = Duration.ofMinutes(1);

    /** Failures that a retry does not mend. */
    private static final Set<Reason> FINAL =
            Set.of(Reason.PERMISSION_DENIED, Reason.MALFORMED, Reason.FUTURE_REVISION, Reason.WRONG_CLUSTER);

    private final TopicStore store;
    private final @Nullable Bytes name;
    private final DurableTopic.Listener listener;
    private final Executor executor;
    private final RunningCode code;
    private final TopicReader reader;
    private final CompletableFuture<Long> started = new ClientFuture<>();
    private final CompletableFuture<Void> ended = new ClientFuture<>();

    /** Completed when it is closed and the listener has returned. */
    private final CompletableFuture<Void> quiet = new CompletableFuture<>();

    private volatile @Nullable StoredPosition stored;
    private volatile long position;
    private volatile boolean closed;
    private volatile @Nullable Reason logged;

    /** Whether a delivery runs, or is scheduled. */
    private boolean delivering;

    /** The thread that calls the listener now. */
    private @Nullable Thread calling;

    /** Before the next retry of the listener. Only the delivery uses it. */
    private Duration pause = FIRST_PAUSE;

    /** @param name the key of the subscriber's position; null if it has none */
    public TopicSubscriber(
            TopicStore store,
            @Nullable Bytes name,
            DurableTopic.Listener listener,
            Executor executor,
            RunningCode code) {
        this.store = store;
        this.name = name;
        this.listener = listener;
        this.executor = executor;
        this.code = code;
        reader = new TopicReader(store, this::wake, this::failed);
    }

    /** Starts it. It ends with the node at the latest. */
    public TopicSubscriber start(Start start) {
        Runnable cancel = code.endWithNode(this::stop);
        ended().whenComplete((done, failure) -> cancel.run());
        begin(start);
        return this;
    }

    private void begin(Start start) {
        if (closed) {
            return;
        }
        CompletionStage<OptionalLong> known =
                name == null ? CompletableFuture.completedStage(OptionalLong.empty()) : store.position(name);
        known.thenCompose(kept -> store.last()
                        .thenCompose(last -> begin(kept.isPresent() ? Start.after(kept.getAsLong()) : start, last)))
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        failed(GroupClient.reasonOf(failure));
                        store.kv().timing().again(TopicReader.RETRY, () -> begin(start));
                    }
                });
    }

    private CompletionStage<Void> begin(Start start, long last) {
        long after = start instanceof Start.After given ? given.position() : start instanceof Start.Now ? last : 0;
        if (after > last) {
            throw new CoordinationException(
                    Outcome.NOT_DONE,
                    Reason.FUTURE_REVISION,
                    "topic '" + topic() + "' has no position " + after + ": its newest is " + last,
                    last);
        }
        return store.pageAfter(after).thenCompose(page -> {
            long beforeOldest =
                    page.messages().isEmpty() ? last : page.messages().get(0).position() - 1;
            long from = start instanceof Start.Oldest ? beforeOldest : after;
            CompletionStage<?> noted =
                    name == null || closed ? CompletableFuture.completedStage(null) : store.advance(name, from);
            return noted.thenRun(() -> {
                position = from;
                stored = name == null ? null : new StoredPosition(store, name, from, this::failed);
                started.complete(from);
                reader.accept(from, page);
            });
        });
    }

    private void failed(CoordinationException why) {
        if (FINAL.contains(why.reason())) {
            end(why);
        } else if (!closed && logged != why.reason()) {
            logged = why.reason();
            LOG.info("subscriber tries again: topic={} why={}", topic(), why.getMessage());
        }
    }

    private void wake() {
        synchronized (this) {
            if (delivering || reader.peek() == null) {
                return;
            }
            delivering = true;
        }
        schedule();
    }

    private void schedule() {
        try {
            if (!closed) {
                executor.execute(this::deliver);
            }
        } catch (RejectedExecutionException refused) {
            end(CoordinationException.refused(Reason.UNAVAILABLE, "the executor of the subscriber refuses work"));
        }
    }

    private void deliver() {
        RunningCode.Run run = code.beginUnlessStopping(Thread.currentThread()::interrupt);
        if (run == null) {
            return;
        }
        try (run) {
            for (Message next = enter(); next != null; next = enter()) {
                call(next);
            }
        } catch (Throwable thrown) {
            leave();
            Duration wait = pause;
            Duration twice = wait.multipliedBy(2);
            pause = twice.compareTo(LONGEST_PAUSE) < 0 ? twice : LONGEST_PAUSE;
            LOG.warn("listener failed: topic={} position={} again after={}", topic(), position + 1, wait, thrown);
            store.kv().timing().after(wait, this::schedule);
        }
    }

    /** Returns the message for which this thread calls the listener now; null ends the delivery. */
    private @Nullable Message enter() {
        leave();
        synchronized (this) {
            Message next = closed ? null : reader.peek();
            delivering = next != null;
            calling = next == null ? null : Thread.currentThread();
            return next;
        }
    }

    private void leave() {
        synchronized (this) {
            calling = null;
        }
        if (closed) {
            quiet.complete(null);
        }
    }

    private void call(Message message) throws Exception {
        long before = message.position() - 1;
        if (position == before) {
            listener.onMessage(message);
            reach(message.position());
            reader.remove();
        } else if (listener.onMissed(position + 1, before)) {
            LOG.warn("subscriber goes on without messages: topic={} from={} to={}", topic(), position + 1, before);
            reach(before);
        } else {
            end(new CoordinationException(
                    Outcome.NOT_DONE,
                    Reason.NOT_KEPT,
                    "messages " + (position + 1) + " to " + before + " of topic '" + topic() + "' are no longer kept:"
                            + " return true from onMissed to go on without them, or retain more",
                    message.position()));
        }
    }

    private void reach(long next) {
        position = next;
        pause = FIRST_PAUSE;
        logged = null;
        StoredPosition kept = stored;
        if (kept != null) {
            kept.reach(next);
        }
    }

    private void end(@Nullable CoordinationException why) {
        boolean isQuiet;
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
            isQuiet = calling == null;
        }
        reader.close();
        if (why != null) {
            LOG.error("subscription ended: topic={} why={}", topic(), why.getMessage());
        }
        started.completeExceptionally(
                why != null ? why : CoordinationException.refused(Reason.UNAVAILABLE, "the subscription was closed"));
        CompletionStage<Void> returned = quiet;
        returned.thenCompose(done -> storeAtLast()).whenComplete((done, failure) -> {
            if (why == null && failure == null) {
                ended.complete(null);
            } else {
                ended.completeExceptionally(why != null ? why : GroupClient.reasonOf(failure));
            }
        });
        if (isQuiet) {
            quiet.complete(null);
        }
    }

    private CompletionStage<Void> storeAtLast() {
        StoredPosition kept = stored;
        return kept == null ? CompletableFuture.completedStage(null) : kept.close();
    }

    private String topic() {
        return store.keys().topic();
    }

    @Override
    public CompletionStage<Long> started() {
        return started.copy();
    }

    @Override
    public CompletionStage<Void> ended() {
        return ended.copy();
    }

    @Override
    public long position() {
        return position;
    }

    @Override
    public CompletionStage<Void> stop() {
        end(null);
        return ended();
    }

    @Override
    public void close() {
        end(null);
        synchronized (this) {
            if (calling == Thread.currentThread() || EventLoop.runsThisThread()) {
                return;
            }
        }
        quiet.join();
    }
}
