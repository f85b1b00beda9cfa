package io.murmuration.failuredetector;

import java.time.Duration;

/**
 * Computes the suspicion level φ of one peer from its heartbeats, after <i>The φ Accrual Failure
 * Detector</i> (Hayashibara, Défago, Yared and Katayama, SRDS 2004). Use it for periodic streams,
 * such as heartbeats, ticks or feeds. The membership protocol uses {@link PathEstimate} and {@link
 * PauseProfile} instead.
 *
 * <p>The detector learns the intervals between heartbeats. φ is −log₁₀ p, where p is the
 * probability that a heartbeat takes longer than the current silence. A caller that suspects the
 * peer at φ ≥ 1 is wrong in one of ten cases, at φ ≥ 3 in one of a thousand. The detector has no
 * threshold, so every caller can use its own.
 *
 * <p>Time is monotonic, in nanoseconds, and passed in by the caller: {@code System.nanoTime()} in
 * production, a counter in tests. Not thread-safe: one owner at a time.
 */
public final class PhiAccrual {

    /** The distribution of the intervals between heartbeats. */
    public enum Rhythm {

        /** Periodic heartbeats whose intervals vary around a mean. */
        NORMAL,

        /** Independent events. Only the mean interval is learned. */
        EXPONENTIAL
    }

    /**
     * The settings of a detector.
     *
     * @param rhythm the distribution of the intervals
     * @param memory how many heartbeats the average covers: an interval that many heartbeats ago
     *     has about a third of the weight of the latest one; 2 to 10,000
     * @param expectedInterval the mean interval until heartbeats have been measured, above zero
     * @param minDeviation the lowest standard deviation, above zero; without it, the first late
     *     heartbeat of a very regular peer would look like its death. For {@link
     *     Rhythm#EXPONENTIAL}, whose deviation equals its mean, the lowest mean
     * @param pause additional silence that is tolerated, for example for garbage collection
     */
    public record Settings(
            Rhythm rhythm, int memory, Duration expectedInterval, Duration minDeviation, Duration pause) {

        public Settings {
            Checks.check(memory >= 2 && memory <= 10_000, "memory must be from 2 to 10000", memory);
            Checks.check(isPositive(expectedInterval), "expectedInterval must be above zero", expectedInterval);
            Checks.check(isPositive(minDeviation), "minDeviation must be above zero", minDeviation);
            Checks.check(!pause.isNegative(), "pause must not be negative", pause);
            Checks.check(pause.compareTo(LONGEST) <= 0, "pause must be at most a year", pause);
            Checks.check(
                    expectedInterval.compareTo(LONGEST) <= 0,
                    "expectedInterval must be at most a year",
                    expectedInterval);
            Checks.check(minDeviation.compareTo(LONGEST) <= 0, "minDeviation must be at most a year", minDeviation);
        }

        /** Creates settings with {@link Rhythm#NORMAL}. */
        public Settings(int memory, Duration expectedInterval, Duration minDeviation, Duration pause) {
            this(Rhythm.NORMAL, memory, expectedInterval, minDeviation, pause);
        }

        private static boolean isPositive(Duration duration) {
            return !duration.isNegative() && !duration.isZero();
        }
    }

    private static final Duration LONGEST = Duration.ofDays(365);

    private final Settings settings;
    private final double minDeviationNanos;
    private final double pauseNanos;
    private long lastNanos;
    private double meanNanos;
    private double varianceSquaredNanos;

    /** Creates a detector at {@code nowNanos}, as if a heartbeat had arrived at that time. */
    public PhiAccrual(Settings settings, long nowNanos) {
        this.settings = settings;
        minDeviationNanos = settings.minDeviation().toNanos();
        pauseNanos = settings.pause().toNanos();
        lastNanos = nowNanos;
        meanNanos = settings.expectedInterval().toNanos();
        varianceSquaredNanos = meanNanos * meanNanos / 16; // a quarter of the mean, squared
    }

    /** Adds a heartbeat. */
    public void heartbeat(long nowNanos) {
        // The paper keeps a window of intervals. Exponential weights cover the same time with two
        // numbers instead of a thousand, and do not drift (Finch, "Incremental calculation of
        // weighted mean and variance", 2009).
        double surplus = Checks.elapsedNanos(lastNanos, nowNanos) - meanNanos;
        double step = surplus / settings.memory();
        meanNanos += step;
        varianceSquaredNanos = (varianceSquaredNanos + surplus * step) * (1 - 1.0 / settings.memory());
        lastNanos = nowNanos;
    }

    /** Adds a heartbeat after an outage. Its interval is not learned. */
    public void recover(long nowNanos) {
        lastNanos += Checks.elapsedNanos(lastNanos, nowNanos);
    }

    /**
     * Returns φ at {@code nowNanos}. The result is finite, zero or more, and never falls during a
     * silence.
     */
    public double phi(long nowNanos) {
        double silenceNanos = Checks.elapsedNanos(lastNanos, nowNanos);
        return model().phi(Math.max(0, silenceNanos - pauseNanos));
    }

    /** Returns the learned distribution of the intervals, without the tolerated pause. */
    public ArrivalModel model() {
        return switch (settings.rhythm()) {
            case NORMAL ->
                new ArrivalModel.Normal(meanNanos, Math.max(StrictMath.sqrt(varianceSquaredNanos), minDeviationNanos));
            case EXPONENTIAL -> new ArrivalModel.Exponential(Math.max(meanNanos, minDeviationNanos));
        };
    }
}
