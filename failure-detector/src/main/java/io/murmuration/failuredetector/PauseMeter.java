package io.murmuration.failuredetector;

import java.time.Duration;

/**
 * Measures the pauses of this process. The owner calls it every {@code tick}. A late call means
 * that the process was paused.
 *
 * <p>The estimate is Bayesian. It starts from {@link PauseProfile#assumed()}, with the weight of 60
 * measured pauses (240 for the spread), and follows the measurements as more come in. Without this
 * prior, an estimate from few samples would be harmful: members are declared dead after a silence
 * of about four deviations, where the spread of a dozen samples changes the threshold by a factor
 * of two in either direction. The weight of old pauses halves every 24 hours. The rate starts at
 * the assumed one with the weight of only three minutes, so that a process without pauses is soon
 * known as such.
 *
 * <p>Time is monotonic, in nanoseconds. Not thread-safe: one owner at a time.
 */
public final class PauseMeter {

    /**
     * The resolution of the measurement.
     *
     * @param tick how often {@link #ran} is called, above zero; lateness is measured against it
     * @param minPause the shortest lateness that counts as a pause, above zero; less is scheduling
     */
    public record Settings(Duration tick, Duration minPause) {

        public Settings {
            Duration hour = Duration.ofHours(1);
            Checks.check(tick.compareTo(Duration.ZERO) > 0, "tick must be above zero", tick);
            Checks.check(tick.compareTo(hour) <= 0, "tick must be at most 1 h", tick);
            Checks.check(minPause.compareTo(Duration.ZERO) > 0, "minPause must be above zero", minPause);
            Checks.check(minPause.compareTo(hour) <= 0, "minPause must be at most 1 h", minPause);
        }

        /**
         * Returns how long the pause was that ended with a call, this long after the one before: by
         * how much the call is late, or zero if that is at most {@code minPause}.
         */
        public long pauseNanos(long elapsedNanos) {
            long lateNanos = elapsedNanos - tick.toNanos();
            return lateNanos > minPause.toNanos() ? lateNanos : 0;
        }

        /** Returns a tick of 20 ms, and pauses of at least 20 ms. */
        public static Settings standard() {
            return new Settings(Duration.ofMillis(20), Duration.ofMillis(20));
        }
    }

    private static final double PRIOR_SAMPLES = 60;
    private static final double PRIOR_SPREAD_SAMPLES = 240;
    private static final double PRIOR_PAUSES = 2;
    private static final double HOUR_NANOS = 3600e9;
    private static final double PRIOR_EXPOSURE_NANOS =
            PRIOR_PAUSES * HOUR_NANOS / PauseProfile.assumed().perHour();

    /** The decay rate for a half-life of 24 hours. */
    private static final double DECAY_PER_NANO = StrictMath.log(2) / (24 * HOUR_NANOS);

    private final Settings settings;
    private long lastNanos;
    private long decayedAtNanos;
    private double samples;
    private double exposureNanos;
    private double meanLog;
    private double squaresLog;

    /** Creates a meter at {@code nowNanos}, when the process runs. */
    public PauseMeter(Settings settings, long nowNanos) {
        this.settings = settings;
        lastNanos = nowNanos;
        decayedAtNanos = nowNanos;
    }

    /**
     * Records that the process runs at {@code nowNanos}.
     *
     * @return the length of the pause that has just ended, in nanoseconds: by how much the call is
     *     late, or zero if that is at most {@code minPause}
     * @throws IllegalArgumentException if time goes back; nothing is recorded then
     */
    public long ran(long nowNanos) {
        long pauseNanos = settings.pauseNanos(Checks.elapsedNanos(lastNanos, nowNanos));
        lastNanos = nowNanos;
        if (pauseNanos > 0) {
            learn(StrictMath.log((double) pauseNanos), nowNanos);
        }
        return pauseNanos;
    }

    /**
     * Records that the process has run without a pause until {@code nowNanos}. For callers that
     * know this without a call every tick, such as a simulator.
     *
     * @throws IllegalArgumentException if time goes back
     */
    public void ranSteadily(long nowNanos) {
        Checks.elapsedNanos(lastNanos, nowNanos);
        lastNanos = nowNanos;
    }

    /**
     * Returns the estimated profile of this process at {@code nowNanos}.
     *
     * @throws IllegalArgumentException if that is before the last call of {@link #ran}
     */
    public PauseProfile profile(long nowNanos) {
        double decay = decay(Checks.elapsedNanos(lastNanos, nowNanos) + (lastNanos - decayedAtNanos));
        double n = samples * decay;
        double exposure = exposureNanos(decay);
        double priorLog = StrictMath.log(PauseProfile.assumed().medianNanos());
        double priorSigma = PauseProfile.assumed().sigma();

        double mu = (PRIOR_SAMPLES * priorLog + n * meanLog) / (PRIOR_SAMPLES + n);
        double squares = squaresLog * decay + n * (meanLog - mu) * (meanLog - mu);
        double variance = (PRIOR_SPREAD_SAMPLES * priorSigma * priorSigma + squares) / (PRIOR_SPREAD_SAMPLES + n);
        double perHour = (PRIOR_PAUSES + n) * HOUR_NANOS / (PRIOR_EXPOSURE_NANOS + exposure);
        return PauseProfile.nearest(StrictMath.exp(mu), StrictMath.sqrt(variance), perHour);
    }

    private void learn(double pauseLog, long nowNanos) {
        double decay = decay(nowNanos - decayedAtNanos);
        exposureNanos = exposureNanos(decay);
        decayedAtNanos = nowNanos;

        // Welford (1962), with decaying weights.
        double surplus = pauseLog - meanLog;
        samples = samples * decay + 1;
        meanLog += surplus / samples;
        squaresLog = squaresLog * decay + surplus * (pauseLog - meanLog);
    }

    private static double decay(long elapsedNanos) {
        return StrictMath.exp(-DECAY_PER_NANO * elapsedNanos);
    }

    /**
     * Returns the observed time with decayed weights. It is the integral of the weights, so it does
     * not depend on when it is computed.
     */
    private double exposureNanos(double decay) {
        return exposureNanos * decay + (1 - decay) / DECAY_PER_NANO;
    }
}
