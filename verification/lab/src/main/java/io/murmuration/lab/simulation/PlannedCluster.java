package io.murmuration.lab.simulation;

import java.util.SplittableRandom;
import java.util.function.Supplier;

/** A cluster in virtual time that plays a plan, and the records of that run. */
public abstract class PlannedCluster<P extends Plan<?>> {

    private static final int MAX_FRAMES = 4;

    /** The faults are repeated until enough of them had an effect. */
    private static final int MAX_ROUNDS = 4;

    private final P plan;
    private final Timeline timeline;
    private final Simulation simulation;
    private final Tally tally = new Tally();

    protected PlannedCluster(P plan, Timeline timeline) {
        this.plan = plan;
        this.timeline = timeline;
        simulation = new Simulation(plan.seed());
    }

    /**
     * Runs the plan.
     *
     * @throws RuntimeException whose cause is a {@link Violation}, or anything that is thrown
     */
    protected abstract void run();

    /** Runs the plan and returns the result. Any other exception violates {@code sound}. */
    public final SeedRun result(Guarantee sound) {
        Violation violation = null;
        try {
            run();
        } catch (RuntimeException | StackOverflowError thrown) {
            violation = violation(thrown, sound);
            timeline.note(simulation.nowNanos(), "VIOLATED " + violation.getMessage());
        }
        Guarantee violated = violation == null ? null : violation.guarantee();
        String message = violation == null ? "" : String.valueOf(violation.getMessage());
        return new SeedRun(plan, tally, violated, message, simulation.trace().value(), timeline.lines());
    }

    private static Violation violation(Throwable thrown, Guarantee sound) {
        Throwable cause = thrown;
        while (cause.getCause() != null && !(cause instanceof Violation)) {
            cause = cause.getCause();
        }
        if (cause instanceof Violation violation) {
            return violation;
        }
        StringBuilder text = new StringBuilder(cause.toString());
        StackTraceElement[] trace = cause.getStackTrace();
        for (int i = 0; i < Math.min(MAX_FRAMES, trace.length); i++) {
            text.append(i == 0 ? " at " : " < ").append(trace[i]);
        }
        return new Violation(sound, text.toString());
    }

    /** Plays all faults, which {@code start} schedules. */
    protected final void playFaults(Runnable start, long lengthNanos) {
        for (int round = 0; round < MAX_ROUNDS && !tally.hadEnoughFaults(); round++) {
            start.run();
            simulation.runUntil(simulation.nowNanos() + lengthNanos);
        }
    }

    /** Draws the rate of a clock. Any two differ by no more than leases tolerate. */
    public final double drawPace(SplittableRandom source) {
        double share = source.nextBoolean() ? source.nextDouble() : source.nextInt(2);
        return 1 + 0.9 * plan.driftRatio() * (share - 0.5);
    }

    public final boolean isNoted() {
        return timeline.isKept();
    }

    /** Records a rare event. */
    public final void note(String who, String what) {
        if (isNoted()) {
            timeline.note(nowNanos(), who + " " + what);
        }
    }

    /** Records the arrival of a message. The text is created only if it is kept. */
    public final void message(Supplier<String> what) {
        if (isNoted()) {
            timeline.message(nowNanos(), what.get());
        }
    }

    public final P plan() {
        return plan;
    }

    public final Tally tally() {
        return tally;
    }

    public final Simulation simulation() {
        return simulation;
    }

    public final long nowNanos() {
        return simulation.nowNanos();
    }
}
