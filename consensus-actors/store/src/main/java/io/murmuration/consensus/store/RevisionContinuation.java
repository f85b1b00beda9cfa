package io.murmuration.consensus.store;

import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.machine.QuietTimes;

/**
 * How a store follows former ones, whose clients may hold numbers that it knows nothing of. Its
 * revisions continue at the wall clock, or 2^40 higher if they are ahead of it. All id generators
 * move by one amount, which takes each of them to the clock at least.
 *
 * @param startMicros the wall clock, in microseconds since 1970; 0 to 2^53
 * @param complete whether the state has every write that was ever acknowledged. Then sequential
 *     keys and versions of documents go on without a gap
 * @param quiet for how long holders that an incomplete state does not know may rely on their
 *     grants. Any time above 0 needs a group at {@link FeatureLevel#ARBITER}
 * @param withOlder whether a founder of milestone 4 computes the same store. Each id generator then
 *     moves as it does there
 */
public record RevisionContinuation(long startMicros, boolean complete, QuietTimes quiet, boolean withOlder) {

    private static final long MAX_MICROS = 1L << 53;

    public RevisionContinuation {
        if (startMicros < 0 || startMicros > MAX_MICROS) {
            throw new IllegalArgumentException("the wall clock shows " + startMicros
                    + " microseconds since 1970, which is not between 1970 and 2255: set the clock");
        }
    }

    /** A continuation of founders that all run this release. */
    public RevisionContinuation(long startMicros, boolean complete, QuietTimes quiet) {
        this(startMicros, complete, quiet, false);
    }

    /** A continuation that waits only for the holders that the state knows. */
    public RevisionContinuation(long startMicros, boolean complete) {
        this(startMicros, complete, QuietTimes.NONE);
    }
}
