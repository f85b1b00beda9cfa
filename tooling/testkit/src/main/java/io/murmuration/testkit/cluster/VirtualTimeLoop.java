package io.murmuration.testkit.cluster;

import akka.actor.Cancellable;
import io.murmuration.security.internal.Daemons;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Comparator;
import java.util.TreeSet;
import java.util.concurrent.ForkJoinPool;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread on which all nodes of a cluster run, and their clock. Work that is due now runs in its
 * order. When none is left, time moves to the next timer, but not beyond the limit that the test
 * sets. So tests never wait for real time, and slow work never makes a timeout fire.
 *
 * <p>Thread-safe. {@link #pass} is for the test's thread.
 */
final class VirtualTimeLoop {

    private static final Logger LOG = LoggerFactory.getLogger(VirtualTimeLoop.class);

    /** The clock's first value. */
    private static final long BEGIN_NANOS = Duration.ofDays(1).toNanos();

    /** A late repeating timer catches up at this interval, as with Akka's own scheduler. */
    private static final long CATCH_UP_NANOS = 10_000_000;

    /** How long, in real time, the nodes may be busy without the cluster's time moving. */
    private static final long PATIENCE_NANOS = 60_000_000_000L;

    private static final long CHECK_MILLIS = 500;

    /**
     * Blocking work that waits longer than this, in real time, is taken to wait for virtual time.
     */
    private static final long BLOCKED_NANOS = 1_000_000_000;

    private record Task(Lane lane, Runnable work) {}

    private final Object lock = new Object();
    private final ArrayDeque<Task> queue = new ArrayDeque<>();
    private final TreeSet<Alarm> alarms = new TreeSet<>(
            Comparator.<Alarm>comparingLong(each -> each.dueNanos).thenComparingLong(each -> each.serial));
    private final Thread thread = Daemons.create("murmuration-test-cluster", this::loop);
    private volatile long nowNanos = BEGIN_NANOS;
    private long untilNanos;
    private @Nullable BooleanSupplier goal;
    private boolean passing;
    private boolean closed;
    private long serial;
    private int writes;

    /** The threads of the common pool whose work is taken to wait for virtual time. */
    private int blockedInPool;

    /** Until when, in real time, the cluster's time waits for the other threads of that pool. */
    private @Nullable Long poolUntilNanos;
    /** Blocking work in progress, the oldest first. */
    private final ArrayDeque<BlockingWork> blocking = new ArrayDeque<>();

    /** Work that may block, on a separate thread. Guarded by the lock. */
    private final class BlockingWork implements Runnable {

        private final Runnable work;
        private long sinceNanos = System.nanoTime();
        private @Nullable Thread thread;

        private BlockingWork(Runnable work) {
            this.work = work;
        }

        @Override
        public void run() {
            synchronized (lock) {
                thread = Thread.currentThread();
            }
            try {
                work.run();
            } finally {
                synchronized (lock) {
                    blocking.remove(this);
                    lock.notifyAll();
                }
            }
        }

        /** Returns how long, in real time, the cluster's time may still wait for this work. */
        private long remainingNanos(long realNanos) {
            if (thread == null || thread.getState() == Thread.State.RUNNABLE) {
                sinceNanos = realNanos;
            }
            return sinceNanos + BLOCKED_NANOS - realNanos;
        }
    }

    /** A timer of Akka. */
    final class Alarm implements Cancellable {

        private final Lane lane;
        private final long intervalNanos;
        private final Runnable work;
        private final long serial;
        private long dueNanos;
        private boolean ended;

        private Alarm(Lane lane, long dueNanos, long intervalNanos, Runnable work) {
            this.lane = lane;
            this.dueNanos = dueNanos;
            this.intervalNanos = intervalNanos;
            this.work = work;
            this.serial = VirtualTimeLoop.this.serial++;
        }

        @Override
        public boolean cancel() {
            synchronized (lock) {
                boolean first = !ended;
                ended = true;
                alarms.remove(this);
                lane.heldTimers.remove(this);
                return first;
            }
        }

        @Override
        public boolean isCancelled() {
            synchronized (lock) {
                return ended;
            }
        }

        private void reschedule() {
            if (intervalNanos == 0) {
                ended = true;
            } else {
                dueNanos = Math.max(dueNanos + intervalNanos, nowNanos + Math.min(intervalNanos, CATCH_UP_NANOS));
                alarms.add(this);
            }
        }
    }

    VirtualTimeLoop() {
        thread.start();
    }

    long nowNanos() {
        return nowNanos;
    }

    Duration elapsed() {
        return Duration.ofNanos(nowNanos - BEGIN_NANOS);
    }

    void run(Lane lane, Runnable work) {
        synchronized (lock) {
            queue.add(new Task(lane, work));
            lock.notifyAll();
        }
    }

    Alarm alarm(Lane lane, long delayNanos, long intervalNanos, Runnable work) {
        synchronized (lock) {
            Alarm alarm = new Alarm(lane, nowNanos + Math.max(0, delayNanos), intervalNanos, work);
            alarms.add(alarm);
            lock.notifyAll();
            return alarm;
        }
    }

    void forget(Lane lane) {
        synchronized (lock) {
            alarms.removeIf(each -> each.lane == lane);
            lane.heldTimers.clear();
        }
    }

    /** Stops time until the returned task has run, unless the lane is halted. */
    Runnable writing(Lane lane) {
        synchronized (lock) {
            count(lane, 1);
        }
        return () -> {
            synchronized (lock) {
                count(lane, -1);
                lock.notifyAll();
            }
        };
    }

    /**
     * Wraps work that runs on another thread. Time stands still until it has run, or has waited for
     * a second of real time.
     */
    Runnable blocking(Runnable work) {
        BlockingWork counted = new BlockingWork(work);
        synchronized (lock) {
            blocking.add(counted);
        }
        return counted;
    }

    /** Returns how long, in real time, to wait for blocking work that may soon be done. */
    private long blockingNanos() {
        long realNanos = System.nanoTime();
        long most = 0;
        for (BlockingWork each : blocking) {
            most = Math.max(most, each.remainingNanos(realNanos));
        }
        return most;
    }

    /**
     * Returns whether the common pool has work that may soon be done. Akka passes the reply to an
     * ask through that pool.
     */
    private boolean isPoolWorking() {
        int active = ForkJoinPool.commonPool().getActiveThreadCount();
        if (active > blockedInPool) {
            long realNanos = System.nanoTime();
            poolUntilNanos = poolUntilNanos == null ? realNanos + BLOCKED_NANOS : poolUntilNanos;
            if (poolUntilNanos - realNanos > 0) {
                return true;
            }
        }
        blockedInPool = active;
        poolUntilNanos = null;
        return false;
    }

    private void count(Lane lane, int change) {
        lane.writes += change;
        if (!lane.halted) {
            writes += change;
        }
    }

    /** Runs nothing for this lane until {@link #resume}. */
    void halt(Lane lane) {
        synchronized (lock) {
            if (!lane.halted) {
                lane.halted = true;
                writes -= lane.writes;
                lock.notifyAll();
            }
        }
    }

    /** Runs the work that was held back, and continues. */
    void resume(Lane lane) {
        synchronized (lock) {
            if (lane.halted) {
                lane.halted = false;
                writes += lane.writes;
                lane.heldWork.forEach(work -> queue.add(new Task(lane, work)));
                lane.heldWork.clear();
                alarms.addAll(lane.heldTimers);
                lane.heldTimers.clear();
                lock.notifyAll();
            }
        }
    }

    /**
     * Lets time pass until the goal is reached or {@code most} has passed, and all nodes are idle.
     *
     * @param goal is called on the cluster's thread and must be quick
     * @return whether the goal was reached
     * @throws IllegalStateException if called on the cluster's thread
     * @throws AssertionError if the nodes do not become idle
     */
    boolean pass(Duration most, BooleanSupplier goal) {
        if (Thread.currentThread() == thread) {
            throw new IllegalStateException(
                    "an actor or callback called a method that lets time pass, on the thread that must "
                            + "run the nodes meanwhile: call it on the test's thread");
        }
        synchronized (lock) {
            if (passing) {
                throw new IllegalStateException("two threads let time pass at once: only the test's thread may");
            }
            this.goal = goal;
            untilNanos = nowNanos + most.toNanos();
            passing = !closed;
            lock.notifyAll();
            awaitIdle();
            return goal.getAsBoolean();
        }
    }

    private void awaitIdle() {
        long since = System.nanoTime();
        long seenNanos = nowNanos;
        boolean interrupted = false;
        while (passing) {
            try {
                lock.wait(CHECK_MILLIS);
            } catch (InterruptedException e) {
                interrupted = true;
            }
            if (nowNanos != seenNanos) {
                seenNanos = nowNanos;
                since = System.nanoTime();
            } else if (interrupted || System.nanoTime() - since > PATIENCE_NANOS) {
                passing = false;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted after " + elapsed() + " of the cluster's time");
        }
        if (System.nanoTime() - since > PATIENCE_NANOS) {
            throw new AssertionError("the cluster does not become idle at " + elapsed() + " of its time: "
                    + queue.size() + " tasks and " + writes
                    + " writes are pending. An actor may block, or send to itself "
                    + "endlessly. The cluster's thread is in " + Arrays.toString(thread.getStackTrace()));
        }
    }

    /** Ends the thread. */
    void close() {
        synchronized (lock) {
            closed = true;
            passing = false;
            lock.notifyAll();
        }
    }

    private void loop() {
        for (Runnable work = next(); work != null; work = next()) {
            try {
                work.run();
            } catch (RuntimeException | Error e) {
                LOG.error("task failed on the cluster's thread", e);
            }
        }
    }

    /** Returns the next work, waiting for it; null when the cluster is closed. */
    private @Nullable Runnable next() {
        synchronized (lock) {
            while (!closed) {
                Task task = queue.poll();
                if (task != null && task.lane.halted) {
                    task.lane.heldWork.add(task.work);
                } else if (task != null) {
                    return task.work;
                } else if (passing && writes == 0 && blockingNanos() <= 0 && !isPoolWorking()) {
                    Alarm due = step();
                    if (due != null) {
                        return due.work;
                    }
                } else {
                    try {
                        // The common pool does not say when it is done.
                        boolean polls = passing && poolUntilNanos != null;
                        lock.wait(polls ? 1 : blocking.isEmpty() ? CHECK_MILLIS : 1 + blockingNanos() / 1_000_000);
                    } catch (InterruptedException e) {
                        LOG.warn("interrupt of the cluster's thread ignored");
                    }
                }
            }
            return null;
        }
    }

    /**
     * Moves time to the next timer, or to the limit. Returns the timer unless its lane is halted.
     */
    private @Nullable Alarm step() {
        BooleanSupplier wanted = goal;
        Alarm next = alarms.isEmpty() ? null : alarms.first();
        if (wanted != null && wanted.getAsBoolean()) {
            stopPassing();
            return null;
        } else if (next == null || next.dueNanos > untilNanos) {
            nowNanos = untilNanos;
            stopPassing();
            return null;
        }
        alarms.remove(next);
        nowNanos = Math.max(nowNanos, next.dueNanos);
        if (next.lane.halted) {
            next.lane.heldTimers.add(next);
            return null;
        }
        next.reschedule();
        return next;
    }

    private void stopPassing() {
        passing = false;
        lock.notifyAll();
    }
}
