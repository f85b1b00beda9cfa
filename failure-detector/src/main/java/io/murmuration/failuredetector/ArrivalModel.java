package io.murmuration.failuredetector;

/**
 * A probability distribution of the time until an event. It returns the suspicion level φ while the
 * event has not come.
 *
 * <p>φ is −log₁₀ of the probability that the event takes longer than the elapsed time, after <i>The
 * φ Accrual Failure Detector</i> (Hayashibara, Défago, Yared and Katayama, SRDS 2004). The paper
 * uses only the normal distribution. Which one fits depends on the event:
 *
 * <ul>
 * <li>{@link Normal}: an answer on a path whose round trip times vary around a mean;
 * <li>{@link LogNormal}: the end of a pause; most pauses are short and a few are very long;
 * <li>{@link Exponential}: the next of several independent events.
 * </ul>
 *
 * <p>Models are immutable values, and all machines compute the same bits.
 */
public sealed interface ArrivalModel permits ArrivalModel.Normal, ArrivalModel.LogNormal, ArrivalModel.Exponential {

    /**
     * Returns φ after {@code elapsedNanos}. The result is finite, zero or more, and never falls as
     * time passes. {@link NormalTail} states the precision for the normal models. The exponential
     * model is exact except for rounding.
     */
    double phi(double elapsedNanos);

    /**
     * Returns the time in nanoseconds at which φ reaches {@code phi}, from zero to {@link
     * Long#MAX_VALUE}, which is also the result for all longer times. Never falls as {@code phi}
     * grows. The relative error is below 10⁻⁶, except near zero.
     *
     * @throws IllegalArgumentException if {@code phi} is negative or not finite
     */
    double elapsedAt(double phi);

    /**
     * Times with a normal distribution.
     *
     * @param meanNanos zero to {@link Long#MAX_VALUE}
     * @param deviationNanos standard deviation, from one nanosecond to {@link Long#MAX_VALUE}
     */
    record Normal(double meanNanos, double deviationNanos) implements ArrivalModel {

        public Normal {
            Checks.check(meanNanos >= 0 && meanNanos <= LONGEST, "meanNanos must be a time", meanNanos);
            checkPositive(deviationNanos, "deviationNanos must be at least one");
        }

        @Override
        public double phi(double elapsedNanos) {
            return NormalTail.phi((checked(elapsedNanos) - meanNanos) / deviationNanos);
        }

        @Override
        public double elapsedAt(double phi) {
            return bounded(meanNanos + NormalTail.deviationsAt(phi) * deviationNanos);
        }
    }

    /**
     * Times with a log-normal distribution: half are below the median, and some are much longer.
     *
     * @param medianNanos from one nanosecond to {@link Long#MAX_VALUE}
     * @param sigma standard deviation of the natural logarithm, 0.001 to 100
     */
    record LogNormal(double medianNanos, double sigma) implements ArrivalModel {

        public LogNormal {
            checkPositive(medianNanos, "medianNanos must be at least one");
            Checks.check(sigma >= 1e-3 && sigma <= 100, "sigma must be from 0.001 to 100", sigma);
        }

        @Override
        public double phi(double elapsedNanos) {
            // The logarithm of zero is −∞, for which φ is zero.
            return NormalTail.phi(StrictMath.log(checked(elapsedNanos) / medianNanos) / sigma);
        }

        @Override
        public double elapsedAt(double phi) {
            Checks.check(phi >= 0 && phi <= Double.MAX_VALUE, "phi must be finite and not negative", phi);
            return phi == 0 ? 0 : bounded(medianNanos * StrictMath.exp(NormalTail.deviationsAt(phi) * sigma));
        }
    }

    /**
     * Times with an exponential distribution: the remaining time does not depend on the elapsed
     * time.
     *
     * @param meanNanos from one nanosecond to {@link Long#MAX_VALUE}
     */
    record Exponential(double meanNanos) implements ArrivalModel {

        private static final double LN_10 = StrictMath.log(10);

        public Exponential {
            checkPositive(meanNanos, "meanNanos must be at least one");
        }

        @Override
        public double phi(double elapsedNanos) {
            return checked(elapsedNanos) / meanNanos / LN_10;
        }

        @Override
        public double elapsedAt(double phi) {
            Checks.check(phi >= 0 && phi <= Double.MAX_VALUE, "phi must be finite and not negative", phi);
            return bounded(phi * LN_10 * meanNanos);
        }
    }

    /** The longest time, in nanoseconds. */
    double LONGEST = Long.MAX_VALUE;

    private static double checked(double elapsedNanos) {
        Checks.check(elapsedNanos >= 0 && elapsedNanos <= LONGEST, "elapsedNanos must be a time", elapsedNanos);
        return elapsedNanos;
    }

    private static void checkPositive(double nanos, String demand) {
        Checks.check(nanos >= 1 && nanos <= LONGEST, demand, nanos);
    }

    private static double bounded(double nanos) {
        return Math.max(0, Math.min(nanos, LONGEST));
    }
}
