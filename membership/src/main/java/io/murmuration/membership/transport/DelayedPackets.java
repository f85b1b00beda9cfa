package io.murmuration.membership.transport;

/**
 * Detects packets that were delayed on the way, although sender and receiver have different clocks.
 * The smallest recent difference (received − sent) is an upper bound of the difference between the
 * clocks. The excess of a packet over it is the packet's delay.
 *
 * <p>The smallest difference is taken over the current and the previous window of 15 s, because
 * clocks drift, and because a sender's clock stops while its machine is suspended. A window ends
 * only when a packet arrives, so the value survives a silence of any length.
 */
final class DelayedPackets {

    /** Packets that took so much longer than the fastest one are dropped. */
    static final long LIMIT_NANOS = 2_000_000_000L;

    static final long WINDOW_NANOS = 15_000_000_000L;

    private long windowStartNanos;
    private long formerLeastNanos;
    private long leastNanos;

    /** Creates the state with the first packet of a sender. That packet counts as fresh. */
    DelayedPackets(long sentNanos, long nowNanos) {
        windowStartNanos = nowNanos;
        leastNanos = nowNanos - sentNanos;
        formerLeastNanos = leastNanos;
    }

    /** Processes a packet. Returns whether its delay was at most the limit. */
    boolean isFresh(long sentNanos, long nowNanos) {
        long tookNanos = nowNanos - sentNanos; // monotonic readings: compared by difference only
        if (nowNanos - windowStartNanos > WINDOW_NANOS) {
            windowStartNanos = nowNanos;
            formerLeastNanos = leastNanos;
            leastNanos = tookNanos;
        } else {
            leastNanos = least(leastNanos, tookNanos);
        }
        return tookNanos - least(formerLeastNanos, leastNanos) <= LIMIT_NANOS;
    }

    private static long least(long one, long two) {
        return one - two < 0 ? one : two;
    }
}
