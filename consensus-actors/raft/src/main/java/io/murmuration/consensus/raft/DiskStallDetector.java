package io.murmuration.consensus.raft;

/**
 * Detects that the replica's own disk has stopped responding. A leader must then stop its
 * heartbeats: otherwise the others would not replace it, although it commits nothing (consul#22064,
 * hashicorp/raft#503).
 *
 * <p>A slow disk is not a stalled one. The limit therefore grows with the longest recent write, and
 * returns to the configured one as faster writes follow. An idle disk keeps its limit.
 */
final class DiskStallDetector {

    /** A write may take this many times as long as the longest recent one. */
    private static final int MARGIN = 3;

    /** The limit grows to this many times the configured one at most. */
    private static final int MAX_GROWTH = 10;

    /** The share of the longest recent write that remains after a tick with a faster one. */
    private static final double DECAY = 15.0 / 16;

    private final int leastTicks;
    private final long mostTicks;
    private double longestTicks;
    private int waitingTicks;
    private boolean answered;

    /**
     * @param leastTicks the limit of a fast disk; 0 = no disk counts as stalled
     */
    DiskStallDetector(int leastTicks) {
        this.leastTicks = leastTicks;
        mostTicks = (long) MAX_GROWTH * leastTicks;
    }

    /** Notes a response of the disk. */
    void answered() {
        // A longer wait was a stall, which says nothing about the speed of this disk.
        if (waitingTicks < mostTicks) {
            longestTicks = Math.max(waitingTicks, answered ? longestTicks : longestTicks * DECAY);
        }
        answered = true;
        waitingTicks = 0;
    }

    /**
     * Handles a tick.
     *
     * @param writeUnderWay whether a write is pending
     */
    void tick(boolean writeUnderWay) {
        answered = false;
        waitingTicks = writeUnderWay ? waitingTicks + 1 : 0;
    }

    boolean isStalled() {
        long limitTicks = leastTicks + extraTicks();
        return limitTicks > 0 && waitingTicks >= limitTicks;
    }

    /** Returns whether a write takes far longer than on the slowest disk that is allowed for. */
    boolean hangs() {
        return mostTicks > 0 && waitingTicks >= MARGIN * mostTicks;
    }

    /** Returns how much longer than a fast disk this one may take; 0 if it is fast. */
    long extraTicks() {
        return Math.max(0, Math.min(mostTicks, (long) (MARGIN * longestTicks)) - leastTicks);
    }
}
