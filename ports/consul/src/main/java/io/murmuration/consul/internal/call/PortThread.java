package io.murmuration.consul.internal.call;

import io.murmuration.consensus.internal.client.Timing;
import io.netty.util.concurrent.EventExecutor;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** The one thread on which the port keeps its state, and its timers. */
public final class PortThread implements Executor {
    private final Executor executor;
    private final Timing timing;

    /** @param executor runs one task at a time, in order */
    public PortThread(Executor executor, Timing timing) {
        this.executor = executor;
        this.timing = timing;
    }

    @Override
    public void execute(Runnable task) {
        try {
            executor.execute(task);
        } catch (RejectedExecutionException closed) {
            // The port has closed, and with it all that could wait for the task.
        }
    }

    public long nowNanos() {
        return timing.nowNanos();
    }

    /** Runs work later. Returns what calls it off. */
    public Runnable after(Duration delay, Runnable work) {
        AtomicBoolean isWanted = new AtomicBoolean(true);
        Runnable callOff = timing.after(
                delay,
                () -> execute(() -> {
                    if (isWanted.get()) {
                        work.run();
                    }
                }));
        return () -> {
            isWanted.set(false);
            callOff.run();
        };
    }

    /** Returns a stage with the same outcome, which is completed on this thread. */
    public <T> CompletionStage<T> take(CompletionStage<T> stage) {
        return stage.whenCompleteAsync((value, failure) -> {}, this);
    }

    /** Completed on this thread, after it has read what its sockets have now. */
    public CompletionStage<Void> afterInput() {
        CompletableFuture<Void> read = new CompletableFuture<>();
        execute(() -> {
            if (executor instanceof EventExecutor loop) {
                // Netty takes scheduled tasks only between two looks at the sockets. A look reads
                // a request, and may leave the end of its connection to the next one.
                schedule(loop, () -> schedule(loop, () -> read.complete(null)));
            } else {
                read.complete(null);
            }
        });
        return read;
    }

    private static void schedule(EventExecutor loop, Runnable task) {
        var _ = loop.schedule(task, 0, TimeUnit.NANOSECONDS);
    }

    /** Returns whether a stage has succeeded within some time. Fails if it has failed by then. */
    public CompletionStage<Boolean> within(Duration most, CompletionStage<?> stage) {
        CompletableFuture<Boolean> inTime = new CompletableFuture<>();
        Runnable callOff = after(most, () -> inTime.complete(false));
        take(stage).whenComplete((value, failure) -> {
            callOff.run();
            if (failure == null) {
                inTime.complete(true);
            } else {
                inTime.completeExceptionally(failure);
            }
        });
        return inTime;
    }

    public static CompletionStage<Void> done() {
        return CompletableFuture.completedStage(null);
    }
}
