package io.murmuration.failuredetector;

/**
 * How often and how long a process pauses, for example because of garbage collection, a busy
 * machine or a snapshot of its virtual machine. During a pause the process is silent but alive.
 * Each member measures its own pauses ({@link PauseMeter}) and sends the profile to its observers,
 * in four bytes. They use it to decide which silence means that the member is dead.
 *
 * <p>The model assumes that lengths are log-normal and that pauses are independent of each other.
 * Then a process that is alive has {@code perHour · P(pause > s)} silences longer than s in an
 * hour. That is the rate of false alarms if a silence of s is taken for death. An immutable value;
 * all machines compute the same bits.
 *
 * @param medianNanos median length of a pause; 1 ms to 10 s
 * @param sigma standard deviation of the natural logarithm of the length; 0.1 to 2.5
 * @param perHour pauses in an hour; 0.001 to 1,000,000
 */
public record PauseProfile(double medianNanos, double sigma, double perHour) {

    static final double MIN_MEDIAN_NANOS = 1e6;
    static final double MAX_MEDIAN_NANOS = 1e10;
    static final double MIN_SIGMA = 0.1;
    static final double MAX_SIGMA = 2.5;
    static final double MIN_PER_HOUR = 1e-3;
    static final double MAX_PER_HOUR = 1e6;

    private static final PauseProfile ASSUMED = new PauseProfile(150e6, 0.9, 40);
    private static final int BYTE_LEVELS = 255;
    private static final int SHORT_LEVELS = 65_535;

    public PauseProfile {
        Checks.check(
                medianNanos >= MIN_MEDIAN_NANOS && medianNanos <= MAX_MEDIAN_NANOS,
                "medianNanos must be from 1 ms to 10 s",
                medianNanos);
        Checks.check(sigma >= MIN_SIGMA && sigma <= MAX_SIGMA, "sigma must be from 0.1 to 2.5", sigma);
        Checks.check(
                perHour >= MIN_PER_HOUR && perHour <= MAX_PER_HOUR, "perHour must be from 0.001 to 1000000", perHour);
    }

    /**
     * Returns the profile that is assumed for a process that has not sent its own: a median of 150
     * ms, sigma 0.9, 40 pauses in an hour.
     */
    public static PauseProfile assumed() {
        return ASSUMED;
    }

    /** Returns the profile nearest to the given values that is within the bounds. */
    static PauseProfile nearest(double medianNanos, double sigma, double perHour) {
        return new PauseProfile(
                clamp(medianNanos, MIN_MEDIAN_NANOS, MAX_MEDIAN_NANOS),
                clamp(sigma, MIN_SIGMA, MAX_SIGMA),
                clamp(perHour, MIN_PER_HOUR, MAX_PER_HOUR));
    }

    /**
     * Returns the profile in four bytes, for {@link #decoded}. The first byte is the median, on a
     * logarithmic scale. The second is sigma. The last two are the rate, on a logarithmic scale.
     * The error is at most 2 % of the median, 0.005 of sigma and 0.1 % of the rate.
     */
    public int encoded() {
        int median = logLevel(medianNanos, MIN_MEDIAN_NANOS, MAX_MEDIAN_NANOS, BYTE_LEVELS);
        int spread = (int) Math.rint((sigma - MIN_SIGMA) / (MAX_SIGMA - MIN_SIGMA) * BYTE_LEVELS);
        int rate = logLevel(perHour, MIN_PER_HOUR, MAX_PER_HOUR, SHORT_LEVELS);
        return median << 24 | spread << 16 | rate;
    }

    /**
     * Returns the profile of four bytes. All values are valid, and encoding the result returns the
     * same bytes.
     */
    public static PauseProfile decoded(int encoded) {
        return nearest(
                atLogLevel(encoded >>> 24, MIN_MEDIAN_NANOS, MAX_MEDIAN_NANOS, BYTE_LEVELS),
                MIN_SIGMA + (MAX_SIGMA - MIN_SIGMA) * (encoded >>> 16 & BYTE_LEVELS) / BYTE_LEVELS,
                atLogLevel(encoded & SHORT_LEVELS, MIN_PER_HOUR, MAX_PER_HOUR, SHORT_LEVELS));
    }

    /**
     * Returns −log₁₀ of the probability that a pause is longer than the silence. The result is
     * finite, zero or more, and never falls as the silence grows.
     *
     * @throws IllegalArgumentException if {@code silenceNanos} is negative
     */
    public double phi(long silenceNanos) {
        return lengths().phi((double) silenceNanos);
    }

    /**
     * Returns the length of silence, in nanoseconds, that {@code falseAlarmsPerHour} pauses in an
     * hour exceed. Returns zero if there are fewer pauses than that, and at most {@link
     * Long#MAX_VALUE}.
     *
     * @throws IllegalArgumentException if {@code falseAlarmsPerHour} is not above zero
     */
    public long silenceAt(double falseAlarmsPerHour) {
        return (long) Math.ceil(lengths().elapsedAt(phiAt(falseAlarmsPerHour)));
    }

    /**
     * Returns the φ of {@link #silenceAt}: −log₁₀ of the fraction of pauses that may cause a false
     * alarm.
     *
     * @throws IllegalArgumentException if {@code falseAlarmsPerHour} is not above zero
     */
    public double phiAt(double falseAlarmsPerHour) {
        Checks.check(
                falseAlarmsPerHour >= Double.MIN_NORMAL && falseAlarmsPerHour <= Double.MAX_VALUE,
                "falseAlarmsPerHour must be above zero and finite",
                falseAlarmsPerHour);
        return Math.max(0, StrictMath.log10(perHour) - StrictMath.log10(falseAlarmsPerHour));
    }

    private ArrivalModel.LogNormal lengths() {
        return new ArrivalModel.LogNormal(medianNanos, sigma);
    }

    private static int logLevel(double value, double min, double max, int levels) {
        return (int) Math.rint(StrictMath.log(value / min) / StrictMath.log(max / min) * levels);
    }

    private static double atLogLevel(int level, double min, double max, int levels) {
        return min * StrictMath.exp(StrictMath.log(max / min) * level / levels);
    }

    private static double clamp(double value, double min, double max) {
        return Math.max(min, Math.min(value, max));
    }
}
