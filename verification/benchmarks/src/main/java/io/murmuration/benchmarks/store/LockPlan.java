package io.murmuration.benchmarks.store;

import java.time.Duration;
import java.util.List;

/**
 * Settings of the lock benchmark.
 *
 * @param rounds how often each contender is measured, each time with new processes
 * @param window how long hand-overs are counted
 * @param warmUp how long waiters compete before the first window; a tenth of it before each further
 *     one
 * @param waiters numbers of waiters, with one window each, in ascending order
 */
public record LockPlan(int rounds, Duration window, Duration warmUp, List<Integer> waiters) {

    private static final int TENTH = 10;

    /** Sorts the numbers of waiters and removes duplicates. */
    public LockPlan {
        waiters = waiters.stream().sorted().distinct().toList();
    }

    Duration settle() {
        return warmUp.dividedBy(TENTH);
    }
}
