package io.murmuration.lab.swim;

import java.time.Duration;
import java.util.random.RandomGenerator;

/** How long packets take. */
public sealed interface Latency {

    /** Draws the latency of one packet. */
    long sampleNanos(RandomGenerator random);

    /** Returns the latency within a data centre: 0.2 to 1 ms, uniformly distributed. */
    static Latency lan() {
        return new Uniform(Duration.ofNanos(200_000), Duration.ofMillis(1));
    }

    /** Uniformly distributed from {@code least} to {@code most}. */
    record Uniform(Duration least, Duration most) implements Latency {

        public Uniform {
            if (least.isNegative() || most.compareTo(least) < 0) {
                throw new IllegalArgumentException("latencies must be a range from zero: " + least + ".." + most);
            }
        }

        @Override
        public long sampleNanos(RandomGenerator random) {
            long span = most.getNano() - least.getNano() + (most.getSeconds() - least.getSeconds()) * 1_000_000_000L;
            return least.toNanos() + (long) (random.nextDouble() * span);
        }
    }

    /** Log-normally distributed: most packets are fast, a few are very late. */
    record LogNormal(Duration median, double sigma) implements Latency {

        public LogNormal {
            if (median.isNegative() || !(sigma >= 0)) {
                throw new IllegalArgumentException("median and sigma must not be negative: " + median + ", " + sigma);
            }
        }

        @Override
        public long sampleNanos(RandomGenerator random) {
            return logNormal(median.toNanos(), sigma, random);
        }
    }

    /** Draws from a log-normal distribution. The result is the same on every machine. */
    static long logNormal(long medianNanos, double sigma, RandomGenerator random) {
        double radius = StrictMath.sqrt(-2 * StrictMath.log(1 - random.nextDouble()));
        double normal = radius * StrictMath.cos(2 * StrictMath.PI * random.nextDouble());
        return (long) (medianNanos * StrictMath.exp(sigma * normal));
    }
}
