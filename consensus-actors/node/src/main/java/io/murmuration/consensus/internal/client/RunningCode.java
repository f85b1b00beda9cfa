package io.murmuration.consensus.internal.client;

import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.security.internal.Daemons;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Code of the application that runs on this node under a lock, as a job, for a queue or as a
 * leader. A node that stops waits for it. Thread-safe.
 */
public final class RunningCode {

    /** A thread inside these classes waits for the end of this node or process. */
    private static final Set<String> ENDING = Set.of("java.lang.Shutdown", "io.murmuration.consensus.OwnSystem");

    private final Set<Run> runs = new LinkedHashSet<>();
    private final Set<Supplier<? extends CompletionStage<Void>>> sources = new LinkedHashSet<>();
    private final CountDownLatch stopping = new CountDownLatch(1);
    private boolean closed;

    /** One run of some code, closed when the code has returned. */
    public final class Run implements AutoCloseable {

        private final Thread thread;
        private final Runnable interrupt;
        private final CompletableFuture<Void> ended = new CompletableFuture<>();
        private boolean interrupted;

        private Run(Thread thread, Runnable interrupt) {
            this.thread = thread;
            this.interrupt = interrupt;
        }

        /** Returns whether the code was interrupted because the node stops. */
        public boolean wasInterrupted() {
            synchronized (runs) {
                return interrupted;
            }
        }

        private void interrupt() {
            synchronized (runs) {
                if (runs.contains(this)) {
                    interrupted = true;
                    interrupt.run();
                }
            }
        }

        @Override
        public void close() {
            synchronized (runs) {
                runs.remove(this);
            }
            ended.complete(null);
        }
    }

    /** Returns whether a thread waits for the end of this node or process. */
    public static boolean endsThisNode(Thread thread) {
        for (StackTraceElement call : thread.getStackTrace()) {
            if (ENDING.contains(call.getClassName())) {
                return true;
            }
        }
        return false;
    }

    /**
     * Notes that {@code thread} runs code that somebody asked for.
     *
     * @param interrupt called if the node has waited long enough, unless the code belongs to
     *     another run, whose thread calls this
     * @throws CoordinationException if the node runs no more code
     */
    public Run begin(Thread thread, Runnable interrupt) {
        synchronized (runs) {
            if (closed) {
                throw ClientActor.stopping();
            }
            Thread caller = Thread.currentThread();
            boolean inner = runs.stream().anyMatch(run -> run.thread == caller);
            Run run = new Run(thread, inner ? () -> {} : interrupt);
            runs.add(run);
            return run;
        }
    }

    /**
     * Notes that the current thread runs code that this node starts by itself. Returns null if the
     * node stops: the code must not run then.
     */
    public @Nullable Run beginUnlessStopping(Runnable interrupt) {
        synchronized (runs) {
            return isStopping() ? null : begin(Thread.currentThread(), interrupt);
        }
    }

    /** Returns whether this node stops, and starts no more code by itself. */
    public boolean isStopping() {
        return stopping.getCount() == 0;
    }

    /** Waits for so long, or until the node stops; returns whether it stops. */
    public boolean awaitStopping(Duration time) throws InterruptedException {
        return stopping.await(time.toNanos(), TimeUnit.NANOSECONDS);
    }

    /**
     * Calls {@code end} on a thread of its own when this node stops, or now if it does. The result
     * cancels that.
     *
     * @param end ends something that starts code by itself; completed when it has ended
     */
    public Runnable endWithNode(Supplier<? extends CompletionStage<Void>> end) {
        synchronized (runs) {
            if (!isStopping()) {
                sources.add(end);
                return () -> {
                    synchronized (runs) {
                        sources.remove(end);
                    }
                };
            }
        }
        onThread(end);
        return () -> {};
    }

    /**
     * Starts no more code. What runs may go on, and run what it needs.
     *
     * @return each completed when something that started code has ended
     */
    public List<CompletionStage<Void>> stop() {
        List<Supplier<? extends CompletionStage<Void>>> ending;
        synchronized (runs) {
            stopping.countDown();
            ending = List.copyOf(sources);
            sources.clear();
        }
        return ending.stream().map(RunningCode::onThread).toList();
    }

    private static CompletionStage<Void> onThread(Supplier<? extends CompletionStage<Void>> end) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        Daemons.start("murmuration-stop", () -> end.get().whenComplete((done, failure) -> ended.complete(null)));
        return ended;
    }

    /** Runs no more code, also if somebody asks for it. */
    public void close() {
        synchronized (runs) {
            closed = true;
        }
    }

    /**
     * Waits for the code that runs now.
     *
     * @param undisturbed after which it is interrupted
     * @param interruptOthers interrupts the code that has no interrupt of its own here
     * @return completed when all of it has returned, or after {@code patience}; with how many runs
     *     go on
     */
    public CompletionStage<Long> finish(
            Duration undisturbed, Duration patience, Timing timing, Runnable interruptOthers) {
        List<Run> now;
        synchronized (runs) {
            now = new ArrayList<>(runs);
        }
        now.removeIf(run -> endsThisNode(run.thread));
        CompletionStage<Void> all =
                CompletableFuture.allOf(now.stream().map(run -> run.ended).toArray(CompletableFuture[]::new));
        CompletableFuture<Long> over = new CompletableFuture<>();
        if (now.stream().anyMatch(run -> !run.ended.isDone())) {
            Runnable interrupting = timing.after(undisturbed, () -> {
                interruptOthers.run();
                now.forEach(Run::interrupt);
            });
            Runnable givingUp = timing.after(
                    patience,
                    () -> over.complete(
                            now.stream().filter(run -> !run.ended.isDone()).count()));
            CompletionStage<Long> end = over;
            end.whenComplete((left, failure) -> {
                interrupting.run();
                givingUp.run();
            });
        }
        all.thenRun(() -> over.complete(0L));
        return over;
    }
}
