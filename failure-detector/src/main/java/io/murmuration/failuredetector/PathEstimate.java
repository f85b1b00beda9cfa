package io.murmuration.failuredetector;

import java.time.Duration;

/**
 * Estimates the round trip time of the path to one peer, its deviation and its loss rate. They
 * determine how long to wait for the answer to a probe.
 *
 * <p>Round trip time and deviation are smoothed as in TCP (Jacobson, <i>Congestion Avoidance and
 * Control</i>, SIGCOMM 1988; RFC 6298), with gains of 1/8 and 1/4. Pass only answers to direct
 * probes: indirect probes use another path. Not thread-safe: one owner at a time.
 */
public final class PathEstimate {

    /**
     * How to compute the timeout of a probe: round trip time + z(φ) · deviation, within the bounds.
     *
     * @param minTimeout the shortest timeout, above zero; with a shorter one, scheduling delays
     *     count as lost packets
     * @param maxTimeout the longest timeout, and the timeout until the first answer; at most an
     *     hour
     * @param minDeviation the lowest deviation, above zero; without it, the timeout of a very
     *     regular path would be so short that the first late answer exceeds it
     * @param phi the suspicion level at which a probe counts as unanswered; 0.5 to 100. A higher
     *     value waits longer: at 5, one answer in a hundred thousand comes too late
     */
    public record Settings(Duration minTimeout, Duration maxTimeout, Duration minDeviation, double phi) {

        public Settings {
            Checks.check(minTimeout.compareTo(Duration.ZERO) > 0, "minTimeout must be above zero", minTimeout);
            Checks.check(maxTimeout.compareTo(minTimeout) >= 0, "maxTimeout must not be below minTimeout", maxTimeout);
            Checks.check(maxTimeout.compareTo(Duration.ofHours(1)) <= 0, "maxTimeout must be at most 1 h", maxTimeout);
            Checks.check(minDeviation.compareTo(Duration.ZERO) > 0, "minDeviation must be above zero", minDeviation);
            Checks.check(
                    minDeviation.compareTo(maxTimeout) <= 0, "minDeviation must not exceed maxTimeout", minDeviation);
            Checks.check(phi >= 0.5 && phi <= 100, "phi must be from 0.5 to 100", phi);
        }

        /**
         * Returns the settings for nodes in one data centre: 100 to 500 ms, a deviation of at least
         * 10 ms, φ = 5.
         */
        public static Settings lan() {
            return new Settings(Duration.ofMillis(100), Duration.ofMillis(500), Duration.ofMillis(10), 5);
        }

        /**
         * Returns the settings for nodes on different continents: 400 ms to 3 s, a deviation of at
         * least 10 ms, φ = 5.
         */
        public static Settings wan() {
            return new Settings(Duration.ofMillis(400), Duration.ofSeconds(3), Duration.ofMillis(10), 5);
        }
    }

    private static final double ROUND_TRIP_GAIN = 1.0 / 8;
    private static final double DEVIATION_GAIN = 1.0 / 4;
    private static final double LOSS_GAIN = 1.0 / 8;
    private static final double MIN_LOSS = 0.01;

    private final Settings settings;
    private final double deviations;
    private boolean answeredOnce;
    private double roundTripNanos;
    private double rttDeviationNanos;
    private double loss = MIN_LOSS;

    /** Creates an estimate without measurements. */
    public PathEstimate(Settings settings) {
        this.settings = settings;
        deviations = NormalTail.deviationsAt(settings.phi());
    }

    /**
     * Adds the round trip time of a direct probe.
     *
     * @throws IllegalArgumentException if {@code rttNanos} is negative
     */
    public void answered(long rttNanos) {
        Checks.check(rttNanos >= 0, "rttNanos must not be negative", rttNanos);
        if (answeredOnce) {
            rttDeviationNanos += (Math.abs(rttNanos - roundTripNanos) - rttDeviationNanos) * DEVIATION_GAIN;
            roundTripNanos += (rttNanos - roundTripNanos) * ROUND_TRIP_GAIN;
        } else {
            answeredOnce = true;
            roundTripNanos = rttNanos;
            rttDeviationNanos = rttNanos / 2.0;
        }
        loss -= loss * LOSS_GAIN;
    }

    /** Adds a direct probe that was not answered in time. */
    public void missed() {
        loss += (1 - loss) * LOSS_GAIN;
    }

    /** Returns how long to wait for the answer to a direct probe. */
    public long timeoutNanos() {
        long least = settings.minTimeout().toNanos();
        long most = settings.maxTimeout().toNanos();
        if (!answeredOnce) {
            return most;
        }
        return Math.max(least, Math.min((long) (roundTripNanos + deviations * deviationNanos()), most));
    }

    /**
     * Returns the fraction of direct probes that are lost, 0.01 to 1, smoothed with a gain of 1/8.
     * It is never below 0.01, because a path without losses so far may still lose packets.
     */
    public double lossRatio() {
        return Math.max(MIN_LOSS, loss);
    }

    /** Returns the smoothed round trip time; −1 before the first answer. */
    public long rttNanos() {
        return answeredOnce ? (long) roundTripNanos : -1;
    }

    /**
     * Returns the suspicion level of a probe that was sent {@code elapsedNanos} ago and has no
     * answer yet. At the timeout it equals {@code settings.phi()}, unless the timeout was limited
     * by the bounds. Before the first answer, the timeout of the path is taken to be {@code
     * maxTimeout}.
     *
     * @throws IllegalArgumentException if {@code elapsedNanos} is negative
     */
    public double phi(long elapsedNanos) {
        if (answeredOnce) {
            return new ArrivalModel.Normal(roundTripNanos, deviationNanos()).phi((double) elapsedNanos);
        }
        double half = settings.maxTimeout().toNanos() / 2.0;
        return new ArrivalModel.Normal(half, Math.max(1, half / deviations)).phi((double) elapsedNanos);
    }

    private double deviationNanos() {
        return Math.max(rttDeviationNanos, (double) settings.minDeviation().toNanos());
    }
}
