package io.murmuration.lab.swim;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * How processes pause: garbage collections, a busy machine, a snapshot of the virtual machine.
 * Lengths are log-normally distributed, and pauses are independent of each other.
 *
 * @param median half of the pauses are longer
 * @param sigma standard deviation of the natural logarithm of the length
 * @param perHour pauses per hour and node; 0 for none
 */
public record PauseModel(Duration median, double sigma, double perHour) {

    private static final double HOUR_NANOS = 3600e9;

    public PauseModel {
        if (median.isNegative() || !(sigma >= 0) || !(perHour >= 0)) {
            throw new IllegalArgumentException(
                    "median, sigma and rate of pauses must not be negative: " + median + ", " + sigma + ", " + perHour);
        }
    }

    /**
     * Returns the pauses of an ordinary JVM on a shared machine: 150 ms, sigma 0.9, 60 per hour.
     */
    public static PauseModel standard() {
        return new PauseModel(Duration.ofMillis(150), 0.9, 60);
    }

    /** Returns a model without pauses. */
    public static PauseModel none() {
        return new PauseModel(Duration.ZERO, 0, 0);
    }

    /**
     * Returns the model with this name.
     *
     * @throws IllegalArgumentException if there is none
     */
    public static PauseModel named(String name) {
        return switch (name) {
            case "default" -> standard();
            case "none" -> none();
            default -> throw new IllegalArgumentException("pauses must be default or none: '" + name + "'");
        };
    }

    /** Returns the name of this model for {@link #named}, or its figures if it has none. */
    public String title() {
        if (equals(standard())) {
            return "default";
        }
        return perHour == 0 ? "none" : median.toMillis() + "ms/" + sigma + "/" + perHour + "h";
    }

    /** Draws how long a node runs until its next pause. Without pauses, this exceeds any run. */
    public long sampleGapNanos(RandomGenerator random) {
        if (perHour == 0) {
            return Long.MAX_VALUE / 4;
        }
        return (long) (-StrictMath.log(1 - random.nextDouble()) * HOUR_NANOS / perHour);
    }

    /** Draws the length of a pause. */
    public long sampleLengthNanos(RandomGenerator random) {
        return Latency.logNormal(median.toNanos(), sigma, random);
    }
}
