package io.murmuration.consensus.internal.worker;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs tasks one at a time and in order, as an actor does. Unlike an actor it cannot be stopped,
 * and loses no task if one fails. Thread-safe.
 */
final class SerialExecutor implements Executor {

    private static final Logger LOG = LoggerFactory.getLogger(SerialExecutor.class);

    /** The thread serves others after so many tasks. */
    private static final int THROUGHPUT = 64;

    private final Executor threads;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicInteger pending = new AtomicInteger();

    SerialExecutor(Executor threads) {
        this.threads = threads;
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        if (pending.getAndIncrement() == 0) {
            threads.execute(this::run);
        }
    }

    private void run() {
        for (int done = 0; done < THROUGHPUT; done++) {
            try {
                tasks.remove().run();
            } catch (RuntimeException e) {
                LOG.error("task of a worker failed", e);
            }
            if (pending.decrementAndGet() == 0) {
                return;
            }
        }
        threads.execute(this::run);
    }

    /** Returns how many tasks have not ended. */
    int pending() {
        return pending.get();
    }

    boolean isIdle() {
        return pending.get() == 0;
    }
}
