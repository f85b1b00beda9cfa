package io.murmuration.consensus.recovery;

import java.util.Collection;

/**
 * Relates the id of a cluster that was recovered at running nodes to the id of the former one. The
 * high 32 bits stay, the next 8 count the recoveries, and the low 24 are random. So everyone who
 * sees both ids knows which cluster continues the other, and nothing else is stored or published.
 */
public final class ClusterIdLineage {

    private static final int RANDOM_BITS = 24;
    private static final long RANDOM_MASK = (1L << RANDOM_BITS) - 1;

    private ClusterIdLineage() {}

    /** Returns an id for the cluster that continues {@code former}. */
    public static long successorOf(long former, long random) {
        long count = ((former >>> RANDOM_BITS) + 1) & 0xff;
        return (former & 0xffff_ffff_0000_0000L) | (count << RANDOM_BITS) | (random & RANDOM_MASK);
    }

    /** Returns whether {@code later} came from {@code former}, by 1 to 127 recoveries. */
    public static boolean continues(long later, long former) {
        return former != 0
                && later >>> Integer.SIZE == former >>> Integer.SIZE
                && (byte) ((later >>> RANDOM_BITS) - (former >>> RANDOM_BITS)) > 0;
    }

    /** Returns whether the two are the same cluster, or one continues the other. */
    public static boolean areRelated(long one, long other) {
        return one == other || continues(one, other) || continues(other, one);
    }

    /** Returns whether one of these clusters continues {@code cluster}. */
    public static boolean isContinued(long cluster, Collection<Long> clusters) {
        return clusters.stream().anyMatch(other -> continues(other, cluster));
    }

    /** Returns the newest cluster that continues {@code former}; 0 if none does, or if two are. */
    public static long newestAfter(long former, Collection<Long> clusters) {
        long[] newest = clusters.stream()
                .filter(each -> continues(each, former) && !isContinued(each, clusters))
                .mapToLong(Long::longValue)
                .distinct()
                .toArray();
        return newest.length == 1 ? newest[0] : 0;
    }
}
