package io.murmuration.benchmarks.store;

import io.murmuration.benchmarks.load.Window;
import java.util.List;
import java.util.OptionalDouble;

/**
 * The results of one contender in one round.
 *
 * @param contender its name
 * @param round counted from 1
 * @param peakMib the maximum memory of the three servers together, right after the windows with the
 *     highest concurrency
 * @param nowMib their memory at that time
 * @param failoverMillis one for each leader that was killed
 * @param noFailover kills after which no write succeeded in time
 */
public record Measured(
        String contender,
        int round,
        List<Cell> cells,
        OptionalDouble peakMib,
        OptionalDouble nowMib,
        List<Double> failoverMillis,
        int noFailover) {

    /** The result of one window. */
    public record Cell(boolean writes, int inFlight, Window window) {}
}
