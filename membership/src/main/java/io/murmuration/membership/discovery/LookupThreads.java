package io.murmuration.membership.discovery;

import io.murmuration.security.internal.Daemons;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Threads that only look up host names. If the name service does not answer, a look-up blocks for
 * most of a minute, so it must not run on a thread that the application uses.
 */
public final class LookupThreads {

    private static final int THREADS = 16;
    private static final int MAX_WAITING = 10_000;
    private static final long IDLE_SECONDS = 10;
    private static final ThreadPoolExecutor POOL = pool();

    private LookupThreads() {}

    private static ThreadPoolExecutor pool() {
        AtomicInteger number = new AtomicInteger();
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                THREADS,
                THREADS,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(MAX_WAITING),
                task -> Daemons.create("murmuration-lookup-" + number.incrementAndGet(), task));
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /** Runs {@code lookup}, which may block. Fails if too many look-ups are waiting. */
    public static <T> CompletionStage<T> supply(Supplier<T> lookup) {
        try {
            return CompletableFuture.supplyAsync(lookup, POOL);
        } catch (RejectedExecutionException full) {
            return CompletableFuture.failedFuture(new IllegalStateException(
                    "too many host names wait to be looked up (limit " + MAX_WAITING + ")", full));
        }
    }
}
