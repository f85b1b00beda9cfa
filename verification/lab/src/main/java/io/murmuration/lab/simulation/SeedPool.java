package io.murmuration.lab.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;

/**
 * Runs simulations of many seeds on several threads, each run on one thread. The results must
 * depend neither on the number of threads nor on the order of the runs.
 */
public final class SeedPool {

    private final long last;
    private final Limits limits;
    private final LongPredicate work;
    private final long deadlineNanos;
    private final AtomicLong next;
    private final AtomicLong done = new AtomicLong();
    private final AtomicLong skipFrom = new AtomicLong(Long.MAX_VALUE);

    /**
     * How to run.
     *
     * @param threads number of threads
     * @param nanos time after which no further seed is started
     * @param progress gets the number of completed seeds, on any of the threads
     */
    public record Limits(int threads, long nanos, LongConsumer progress) {

        /** One thread per processor, and no time limit. */
        public static Limits none() {
            return new Limits(Runtime.getRuntime().availableProcessors(), Long.MAX_VALUE / 2, done -> {});
        }
    }

    /**
     * Prepares the seeds from {@code first} to {@code last}, both included.
     *
     * @param work runs one seed, on any of the threads; returns whether no further seed is needed.
     *     All before it still run, so that the result is the same
     */
    SeedPool(long first, long last, Limits limits, LongPredicate work) {
        this.last = last;
        this.limits = limits;
        this.work = work;
        deadlineNanos = System.nanoTime() + limits.nanos;
        next = new AtomicLong(first);
    }

    /** Runs the seeds; returns how many were run. */
    long run() {
        List<Thread> workers = new ArrayList<>();
        AtomicReference<Throwable> failure = new AtomicReference<>();
        for (int i = 0; i < limits.threads; i++) {
            Thread worker = new Thread(this::work, "seeds-" + i);
            worker.setDaemon(true);
            worker.setUncaughtExceptionHandler((thread, error) -> {
                failure.compareAndSet(null, error);
                skipFrom.set(Long.MIN_VALUE);
            });
            workers.add(worker);
            worker.start();
        }
        workers.forEach(SeedPool::join);
        if (failure.get() != null) {
            throw new IllegalStateException("a seed did not end: the report would be incomplete", failure.get());
        }
        return done.get();
    }

    private static void join(Thread worker) {
        try {
            worker.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while seeds are running: the report would be incomplete", e);
        }
    }

    private void work() {
        long seed = next.getAndIncrement();
        while (seed <= last && System.nanoTime() - deadlineNanos < 0 && seed < skipFrom.get()) {
            if (work.test(seed)) {
                skipFrom.accumulateAndGet(seed, Math::min);
            }
            limits.progress.accept(done.incrementAndGet());
            seed = next.getAndIncrement();
        }
    }
}
