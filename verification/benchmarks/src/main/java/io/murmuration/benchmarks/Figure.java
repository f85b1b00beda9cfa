package io.murmuration.benchmarks;

import org.jspecify.annotations.Nullable;

/**
 * A quantity that was measured several times.
 *
 * @param subject the settings
 * @param measure the quantity, with its unit
 * @param bound the limit for the median; null if none is stated
 */
record Figure(
        String subject,
        String measure,
        Spread spread,
        @Nullable Bound bound) {

    /**
     * A limit for the median. The limit itself is allowed.
     *
     * @param lowerQuartile the lower quartile must exceed this; NaN if there is no such limit
     */
    record Bound(double limit, boolean atLeast, double lowerQuartile) {

        static Bound atLeast(double limit) {
            return new Bound(limit, true, Double.NaN);
        }

        static Bound atMost(double limit) {
            return new Bound(limit, false, Double.NaN);
        }

        Bound withLowerQuartileAbove(double floor) {
            return new Bound(limit, atLeast, floor);
        }

        boolean holds(Spread spread) {
            boolean median = atLeast ? spread.median() >= limit : spread.median() <= limit;
            return median && (Double.isNaN(lowerQuartile) || spread.lowerQuartile() > lowerQuartile);
        }
    }

    boolean holds() {
        return bound == null || bound.holds(spread);
    }
}
