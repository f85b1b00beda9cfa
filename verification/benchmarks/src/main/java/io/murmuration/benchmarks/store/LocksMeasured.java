package io.murmuration.benchmarks.store;

import io.murmuration.benchmarks.load.Contended;
import java.util.List;

/**
 * The results of one contender in one round.
 *
 * @param contender its name
 * @param round counted from 1
 */
public record LocksMeasured(String contender, int round, List<Cell> cells) {

    /** The result for one number of waiters. */
    public record Cell(int waiters, Contended contended) {}
}
