package io.murmuration.consensus.internal.queue;

import io.murmuration.consensus.Delivery;
import io.murmuration.consensus.QueueTask;
import io.murmuration.consensus.internal.client.RunningCode;
import io.murmuration.consensus.queue.QueueCommand.Claim;
import io.murmuration.consensus.transport.EventLoop;
import io.murmuration.security.internal.Daemons;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Threads that work on the items of a queue. */
public final class QueueThreads {

    private static final Logger LOG = LoggerFactory.getLogger(QueueThreads.class);
    private static final Duration LONGEST_PAUSE = Duration.ofMinutes(1);

    private final String queue;
    private final int deliveries;
    private final QueueTask task;
    private final RunningCode code;

    /** Items, no more than the consumer may have, and then an empty entry for each thread. */
    private final LinkedBlockingQueue<Optional<Delivery>> waiting = new LinkedBlockingQueue<>();

    private final List<Thread> threads = new ArrayList<>();
    private final AtomicInteger finished = new AtomicInteger();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile boolean closed;

    /**
     * Creates the threads.
     *
     * @param deliveries of an item, after which it is dead
     * @param code notes which tasks run; none begins when this node stops
     */
    public QueueThreads(String queue, int count, int deliveries, QueueTask task, RunningCode code) {
        this.queue = queue;
        this.deliveries = deliveries;
        this.task = task;
        this.code = code;
        for (int i = 1; i <= count; i++) {
            threads.add(Daemons.create("murmuration-queue-" + queue + "-" + i, this::run));
        }
    }

    public void start() {
        threads.forEach(Thread::start);
    }

    public void add(Delivery item) {
        waiting.add(Optional.of(item));
    }

    public int count() {
        return threads.size();
    }

    /** Removes the items that no thread has begun to work on. */
    public List<Claim> takeBack() {
        List<Claim> taken = new ArrayList<>();
        for (Optional<Delivery> next = waiting.poll(); next != null; next = waiting.poll()) {
            next.ifPresent(item -> taken.add(new Claim(item.token(), item.number())));
        }
        if (closed) {
            wakeAll();
        }
        return taken;
    }

    private void wakeAll() {
        threads.forEach(thread -> waiting.add(Optional.empty()));
    }

    private void run() {
        try {
            workUntilClosed();
        } finally {
            if (finished.incrementAndGet() == threads.size()) {
                ended.complete(null);
            }
        }
    }

    private void workUntilClosed() {
        while (!closed) {
            try {
                waiting.take().ifPresent(this::work);
            } catch (InterruptedException closing) {
                // The loop ends if it is closed. Otherwise the interrupt was for an earlier item.
            }
        }
    }

    /** Settles the item in any case: that says that this thread is free. */
    private void work(Delivery item) {
        if (item.isLost()) {
            item.acknowledge();
            return;
        }
        Run run = new Run(Thread.currentThread());
        RunningCode.Run noted = closed ? null : code.beginUnlessStopping(run::interrupt);
        if (noted == null) {
            close();
            add(item); // The consumer takes it back.
            return;
        }
        item.onLost(run::interrupt);
        Throwable failure = null;
        try {
            task.run(item);
        } catch (Throwable thrown) {
            failure = thrown;
        }
        run.end();
        if (failure != null && noted.wasInterrupted()) {
            LOG.warn("task interrupted, as this node stops: queue={} item={}", queue, item.number());
            noted.close();
        } else {
            settle(item, failure).whenComplete((done, lost) -> noted.close());
        }
    }

    /** Tells the cluster how the task has ended. */
    private CompletionStage<Void> settle(Delivery item, @Nullable Throwable failure) {
        if (item.isLost()) {
            LOG.warn("claim lost while its task ran: queue={} item={}", queue, item.number());
        }
        if (failure == null || item.isLost()) {
            return item.acknowledge();
        }
        Duration pause = pauseAfter(item.deliveries());
        LOG.warn(
                "task failed: queue={} item={} delivery={} {}",
                queue,
                item.number(),
                item.deliveries(),
                item.deliveries() < deliveries ? "again after=" + pause : "the item is dead now",
                failure);
        return item.retryAfter(pause);
    }

    /** Returns the pause after so many deliveries: 1 s, then twice as long each time. */
    static Duration pauseAfter(int deliveries) {
        Duration pause = Duration.ofSeconds(1L << Math.min(deliveries - 1, 6));
        return pause.compareTo(LONGEST_PAUSE) < 0 ? pause : LONGEST_PAUSE;
    }

    /** One run of the task. Its thread is not interrupted once the run has ended. */
    private static final class Run {

        private final Thread thread;
        private boolean over;

        Run(Thread thread) {
            this.thread = thread;
        }

        synchronized void interrupt() {
            if (!over) {
                thread.interrupt();
            }
        }

        synchronized void end() {
            over = true;
            Thread.interrupted();
        }
    }

    /** Starts no further item. The result is completed when all tasks have returned. */
    public CompletionStage<Void> close() {
        if (!closed) {
            closed = true;
            wakeAll();
        }
        return ended;
    }

    /** Returns whether a task calls this. */
    public boolean runsThisThread() {
        return threads.contains(Thread.currentThread());
    }

    /**
     * Waits for the tasks that run after {@link #close}. Does not wait on a thread that completes
     * futures, which the tasks may need, nor on one of the threads itself.
     */
    public void await() {
        if (EventLoop.runsThisThread() || runsThisThread()) {
            return;
        }
        boolean interrupted = false;
        for (Thread thread : threads) {
            while (thread.isAlive()) {
                try {
                    thread.join();
                } catch (InterruptedException later) {
                    interrupted = true;
                    threads.forEach(Thread::interrupt);
                }
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
