package io.murmuration.lab.simulation;

import java.time.Duration;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/**
 * Virtual time. Events happen in order of their times, and of scheduling if times are equal. A run
 * depends only on the seed and on what the events do.
 *
 * <p>Time starts at zero and counts nanoseconds. Not thread-safe: a simulation and everything in it
 * belong to one thread.
 */
public final class Simulation {

    /** Receives events. The target defines the meaning of {@code kind} and {@code value}. */
    @FunctionalInterface
    public interface Target {

        /** Handles an event that was scheduled for now. */
        void fire(int kind, int value);
    }

    private final EventQueue queue = new EventQueue();
    private final TraceHash trace = new TraceHash();
    private final long seed;
    private long nowNanos;
    private long events;

    /** Starts at time zero. All random numbers depend on {@code seed}. */
    public Simulation(long seed) {
        this.seed = seed;
        trace.add(seed);
    }

    /** Returns the seed that repeats this run. */
    public long seed() {
        return seed;
    }

    /** Returns the current time. */
    public long nowNanos() {
        return nowNanos;
    }

    /** Returns the number of events so far. */
    public long events() {
        return events;
    }

    /** Returns the hash of this run. Everything that happens must be added to it. */
    public TraceHash trace() {
        return trace;
    }

    /**
     * Returns a random generator for {@code purpose}. It depends only on the seed and the purpose,
     * so an additional generator does not change the others.
     */
    public SplittableRandom random(String purpose) {
        TraceHash mix = new TraceHash();
        mix.add(seed);
        for (int i = 0; i < purpose.length(); i++) {
            mix.add(purpose.charAt(i));
        }
        return new SplittableRandom(mix.value());
    }

    /**
     * Schedules an event.
     *
     * @throws IllegalArgumentException if {@code timeNanos} has passed
     */
    public void at(long timeNanos, Target target, int kind, int value) {
        if (timeNanos < nowNanos) {
            throw new IllegalArgumentException(
                    "cannot schedule an event at " + timeNanos + " ns: it is already " + nowNanos);
        }
        queue.add(timeNanos, target, kind, value);
    }

    /** Schedules an action. For rare actions, such as the steps of a script. */
    public void after(Duration delay, Runnable action) {
        at(nowNanos + delay.toNanos(), (kind, value) -> action.run(), 0, 0);
    }

    /** Runs all events up to {@code timeNanos}, and sets the time to it. */
    public void runUntil(long timeNanos) {
        while (!queue.isEmpty() && queue.nextTime() <= timeNanos) {
            step();
        }
        nowNanos = Math.max(nowNanos, timeNanos);
    }

    /** Runs all events of the next {@code length}. */
    public void run(Duration length) {
        runUntil(nowNanos + length.toNanos());
    }

    /**
     * Runs events until {@code condition} holds. It is checked after each event.
     *
     * @return whether it held within {@code limit}
     */
    public boolean runUntil(BooleanSupplier condition, Duration limit) {
        long end = nowNanos + limit.toNanos();
        while (!condition.getAsBoolean()) {
            if (queue.isEmpty() || queue.nextTime() > end) {
                nowNanos = end;
                return false;
            }
            step();
        }
        return true;
    }

    private void step() {
        nowNanos = queue.nextTime();
        events++;
        try {
            queue.fireNext();
        } catch (RuntimeException e) {
            throw new IllegalStateException("seed " + seed + ", at " + Duration.ofNanos(nowNanos) + ": " + e, e);
        }
    }
}
