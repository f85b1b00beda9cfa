package io.murmuration.testkit.cluster;

import java.util.stream.LongStream;

/** The seeds of a simulation with whole nodes, each of which takes seconds. */
final class SeedRange {

    /** So many rounds of continuous integration have all seeds between them. */
    private static final int TURNS = 5;

    private SeedRange() {}

    /** Returns a seed for so many of {@code murmuration.seeds}, from {@code murmuration.seed}. */
    static LongStream oneFor(int seeds) {
        long count = Math.max(1, Long.getLong("murmuration.seeds", 40) / seeds);
        long first = Long.getLong("murmuration.seed", 1);
        Integer turn = Integer.getInteger("murmuration.turn");
        if (turn != null) {
            count = Math.ceilDiv(count, TURNS);
            first += turn * count;
        }
        return LongStream.range(first, first + count);
    }
}
