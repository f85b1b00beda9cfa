package io.murmuration.consensus;

import akka.actor.AbstractScheduler;
import akka.actor.Cancellable;
import akka.actor.SchedulerException;
import akka.event.LoggingAdapter;
import com.typesafe.config.Config;
import io.murmuration.membership.SettingsReader;
import java.io.Closeable;
import java.lang.Thread.UncaughtExceptionHandler;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import scala.concurrent.ExecutionContext;
import scala.concurrent.duration.FiniteDuration;

/**
 * The timers of an {@link OwnSystem}, and of {@code murmuration node}. Their thread sleeps until
 * one is due, while that of Akka's default scheduler wakes a hundred times a second. An idle node
 * in a service thus wakes 30 % less often, and takes a sixth less processor time.
 *
 * <p>Like there, a timer ends at the next full {@code akka.scheduler.tick-duration}: those of about
 * the same time need one waking, also if they belong to different actor systems of this process.
 * Akka creates this class by its name.
 */
final class OwnScheduler extends AbstractScheduler implements Closeable {

    private static final String TICK_KEY = "akka.scheduler.tick-duration";

    /** 146 years: with more, points in time would overflow. */
    private static final long LONGEST_NANOS = Long.MAX_VALUE / 2;

    private final long tickNanos;
    private final LoggingAdapter log;
    private final UncaughtExceptionHandler errors;
    private final SharedThread shared;
    private @Nullable ScheduledExecutorService thread;
    private final Set<Timer> waiting = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    OwnScheduler(Config config, LoggingAdapter log, ThreadFactory threads) {
        Duration tick = SettingsReader.of(config).duration(TICK_KEY);
        if (tick.toMillis() < 1) {
            throw new IllegalArgumentException(TICK_KEY + " must be 1 ms or more: " + tick.toNanos() + " ns");
        }
        tickNanos = tick.toNanos();
        this.log = log;
        Thread example = threads.newThread(() -> {});
        errors = example.getUncaughtExceptionHandler();
        shared = example.isDaemon() ? SharedThread.DAEMON : SharedThread.USER;
    }

    /**
     * The thread of all schedulers of this process with the same {@code akka.daemonic}: only one of
     * them keeps the process running. It ends with the last scheduler, and refers to none, so that
     * an actor system that has ended leaves memory before the others end.
     */
    private static final class SharedThread {

        static final SharedThread DAEMON = new SharedThread(true);
        static final SharedThread USER = new SharedThread(false);

        private final boolean isDaemon;
        private @Nullable ScheduledThreadPoolExecutor thread;
        private int users;

        private SharedThread(boolean isDaemon) {
            this.isDaemon = isDaemon;
        }

        private Thread newThread(Runnable work) {
            Thread made = new Thread(null, work, "murmuration-timers", 0, false);
            made.setDaemon(isDaemon);
            made.setContextClassLoader(OwnScheduler.class.getClassLoader());
            return made;
        }

        synchronized ScheduledExecutorService enter() {
            if (thread == null) {
                thread = new ScheduledThreadPoolExecutor(1, this::newThread);
                thread.setRemoveOnCancelPolicy(true);
                thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
            }
            users++;
            return thread;
        }

        synchronized void leave() {
            users--;
            if (users == 0 && thread != null) {
                thread.shutdown();
                thread = null;
            }
        }
    }

    /**
     * Returns the thread, which this scheduler enters with its first timer: if an actor system
     * cannot be created, Akka does not close its scheduler.
     */
    private synchronized ScheduledExecutorService thread() {
        if (closed) {
            throw new RejectedExecutionException();
        }
        if (thread == null) {
            thread = shared.enter();
        }
        return thread;
    }

    @Override
    public Cancellable scheduleOnce(FiniteDuration delay, Runnable work, ExecutionContext executor) {
        try {
            return start(delay.toNanos(), work, executor);
        } catch (SchedulerException ended) {
            throw new IllegalStateException(ended.getMessage(), ended);
        }
    }

    /** @throws SchedulerException after {@link #close} */
    private Timer start(long wantedNanos, Runnable work, ExecutionContext executor) {
        long delayNanos = Math.min(Math.max(0, wantedNanos), LONGEST_NANOS);
        long now = System.nanoTime();
        long untilTick = delayNanos == 0 ? 0 : Math.floorMod(-(now + delayNanos), tickNanos);
        Timer timer = new Timer(work, executor);
        waiting.add(timer);
        try {
            timer.runsIn(thread().schedule(timer, delayNanos + untilTick, TimeUnit.NANOSECONDS));
        } catch (RejectedExecutionException ended) {
            if (timer.cancel()) {
                throw new SchedulerException("the actor system has ended, and starts no more timers");
            }
        }
        return timer;
    }

    private void begin(Runnable work, ExecutionContext executor) {
        try {
            executor.execute(work);
        } catch (RuntimeException refused) {
            executor.reportFailure(refused);
        } catch (Error error) { // Akka's handler ends the process or the actor system, by its settings
            errors.uncaughtException(Thread.currentThread(), error);
        }
    }

    // The deprecation is for callers. Akka's own scheduleAtFixedRate still calls this method.
    @SuppressWarnings("deprecation")
    @Override
    public Cancellable schedule(
            FiniteDuration initialDelay, FiniteDuration interval, Runnable work, ExecutionContext executor) {
        long first = System.nanoTime() + initialDelay.toNanos();
        try {
            return new Repeated(first, interval.toNanos(), work, executor).startNext();
        } catch (SchedulerException ended) {
            throw new IllegalStateException(ended.getMessage(), ended);
        }
    }

    @Override
    public double maxFrequency() {
        return (double) TimeUnit.SECONDS.toNanos(1) / tickNanos;
    }

    /**
     * Runs what has to run before the actor system ends, and no other timer. A task that runs now
     * is not interrupted, since that would close its sockets and files.
     */
    @Override
    public void close() {
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
            if (thread != null) {
                shared.leave();
            }
        }
        for (Timer timer : List.copyOf(waiting)) {
            if (timer.cancel() && timer.work instanceof TaskRunOnClose last) {
                try {
                    last.run();
                } catch (RuntimeException failed) {
                    log.error(failed, "a task for the end of the actor system failed");
                }
            }
        }
    }

    /** Either runs or is cancelled, whichever removes it from those that wait. */
    private final class Timer implements Cancellable, Runnable {

        private final Runnable work;
        private final ExecutionContext executor;
        private volatile @Nullable Future<?> task;
        private volatile boolean cancelled;

        Timer(Runnable work, ExecutionContext executor) {
            this.work = work;
            this.executor = executor;
        }

        void runsIn(Future<?> scheduled) {
            task = scheduled;
            if (cancelled) { // by close(), when it had no task yet
                scheduled.cancel(false);
            }
        }

        @Override
        public void run() {
            if (waiting.remove(this)) {
                begin(work, executor);
            }
        }

        @Override
        public boolean cancel() {
            if (!waiting.remove(this)) {
                return false;
            }
            cancelled = true;
            Future<?> scheduled = task;
            if (scheduled != null) {
                scheduled.cancel(false);
            }
            return true;
        }

        @Override
        public boolean isCancelled() {
            return cancelled;
        }
    }

    /** Is due again an interval after the last time, but not before the last run has ended. */
    private final class Repeated implements Cancellable, Runnable {

        private final long intervalNanos;
        private final Runnable work;
        private final ExecutionContext executor;
        private long dueNanos;
        private @Nullable Timer next;
        private boolean cancelled;

        Repeated(long firstNanos, long intervalNanos, Runnable work, ExecutionContext executor) {
            this.intervalNanos = intervalNanos;
            this.work = work;
            this.executor = executor;
            dueNanos = firstNanos;
        }

        synchronized Repeated startNext() {
            if (!cancelled) {
                next = start(Math.max(1, dueNanos - System.nanoTime()), this, executor);
            }
            return this;
        }

        @Override
        public void run() {
            if (isCancelled()) {
                return;
            }
            try {
                work.run();
                dueNanos += intervalNanos;
                startNext();
            } catch (SchedulerException ended) {
                // The actor system has ended, or the actor that the work sends to.
            }
        }

        @Override
        public synchronized boolean cancel() {
            if (cancelled) {
                return false;
            }
            cancelled = true;
            if (next != null) {
                next.cancel();
            }
            return true;
        }

        @Override
        public synchronized boolean isCancelled() {
            return cancelled;
        }
    }
}
