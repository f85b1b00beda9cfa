package io.murmuration.benchmarks.entities;

import io.murmuration.benchmarks.entities.Echo.Pong;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.function.ObjLongConsumer;

/**
 * Keeps a number of asks in flight. They are numbered, and one that fails is counted and repeated.
 * Thread-safe.
 */
final class AskLoop {

    private static final Duration PATIENCE = Duration.ofMinutes(2);

    /** Akka's futures would otherwise pass each callback to the common pool, or to a new thread. */
    private static final Executor AT_ONCE = Runnable::run;

    private static final Executor SOON = CompletableFuture.delayedExecutor(10, TimeUnit.MILLISECONDS, AT_ONCE);

    private final LongFunction<CompletionStage<Pong>> ask;
    private final ObjLongConsumer<Pong> replies;
    private final AtomicLong next = new AtomicLong();
    private final AtomicLong answered = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();
    private final AtomicInteger lanes = new AtomicInteger();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile long count;
    private volatile String failure = "";

    /** @param replies receives each reply with the number of its ask */
    AskLoop(LongFunction<CompletionStage<Pong>> ask, ObjLongConsumer<Pong> replies) {
        this.ask = ask;
        this.replies = replies;
    }

    /** Starts so many asks, {@code inFlight} at a time. */
    AskLoop start(int inFlight, long asks) {
        count = asks;
        lanes.set(inFlight);
        for (int lane = 0; lane < inFlight; lane++) {
            advance();
        }
        return this;
    }

    private void advance() {
        long number = next.getAndIncrement();
        if (number < count) {
            send(number);
        } else if (lanes.decrementAndGet() == 0) {
            ended.complete(null);
        }
    }

    private void send(long number) {
        ask.apply(number)
                .whenCompleteAsync(
                        (pong, thrown) -> {
                            if (thrown == null) {
                                answered.incrementAndGet();
                                replies.accept(pong, number);
                                advance();
                            } else {
                                failure = thrown.toString();
                                failed.incrementAndGet();
                                SOON.execute(() -> send(number));
                            }
                        },
                        AT_ONCE);
    }

    /** Starts no more asks, and waits for those in flight. */
    void finish() throws InterruptedException, ExecutionException, TimeoutException {
        count = 0;
        await();
    }

    /** Waits until all asks are answered, for as long as some are. */
    void await() throws InterruptedException, ExecutionException, TimeoutException {
        while (!ended.isDone()) {
            long before = answered();
            try {
                ended.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
            } catch (TimeoutException e) {
                if (answered() == before) {
                    throw new TimeoutException("no ask was answered for " + PATIENCE.toSeconds() + " s: " + failure);
                }
            }
        }
    }

    long answered() {
        return answered.get();
    }

    long failed() {
        return failed.get();
    }

    /** Returns why the last ask failed that did; empty if none did. */
    String failure() {
        return failure;
    }
}
