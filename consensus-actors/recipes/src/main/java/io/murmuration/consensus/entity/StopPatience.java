package io.murmuration.consensus.entity;

/**
 * How long a node that stops waits for its workers and entities: beyond the usual time for as long
 * as one of them still runs, or its slots and messages still arrive elsewhere.
 *
 * <p>Pure and single-threaded; times are monotonic nanoseconds that may overflow.
 */
public final class StopPatience {

    /** The wait after the last sign of progress. */
    static final long AFTER_PROGRESS_NANOS = 4_000_000_000L;

    private final long latestNanos;
    private long dueNanos;
    private long unplaced;
    private long waiting;

    /**
     * @param dueNanos until when the node waits in any case
     * @param latestNanos beyond which progress does not lengthen the wait
     */
    public StopPatience(long dueNanos, long latestNanos) {
        this.dueNanos = dueNanos;
        this.latestNanos = latestNanos;
    }

    /**
     * Returns how much longer to wait; zero or less if the time is over.
     *
     * @param running workers, and slots whose entities have not all ended
     * @param slotsUnplaced that run nowhere
     * @param messages that wait on this node
     */
    public long look(long running, long slotsUnplaced, long messages, long nowNanos) {
        if (running > 0 || slotsUnplaced < unplaced || messages < waiting) {
            long more = Math.min(AFTER_PROGRESS_NANOS, latestNanos - nowNanos);
            dueNanos = nowNanos + Math.max(more, dueNanos - nowNanos);
        }
        unplaced = slotsUnplaced;
        waiting = messages;
        return dueNanos - nowNanos;
    }
}
