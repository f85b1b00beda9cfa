package io.murmuration.agent.node;

/**
 * Decides when G1 looks for garbage among the old objects. G1 itself goes by a share of the heap's
 * present size: it lets the garbage of a small store grow to many times the store, and marks
 * without pause while a large one is loaded.
 */
final class OldGrowth {
    private static final long LEAST_BYTES = 16L << 20;

    /** A cycle is followed by a pause of so many times its length, unless the growth is large. */
    private static final int PAUSE_FACTOR = 4;

    private final long mostBytes;

    /** The least size since the last cycle, whose garbage is freed in the collections after it. */
    private long floorBytes = Long.MAX_VALUE;

    private long cycleEndNanos;
    private long cycleNanos;

    /** @param mostBytes the size that the old generation can grow to */
    OldGrowth(long mostBytes, long nowNanos) {
        this.mostBytes = mostBytes;
        cycleEndNanos = nowNanos;
    }

    /** Returns whether a cycle is due, now that the old generation has this size. */
    boolean isDue(long oldBytes, long nowNanos) {
        floorBytes = Math.min(floorBytes, oldBytes);
        long growth = oldBytes - floorBytes;
        boolean hasPaused = nowNanos - cycleEndNanos >= PAUSE_FACTOR * cycleNanos;
        long allowed = hasPaused ? floorBytes / 8 + LEAST_BYTES : floorBytes / 2 + 4 * LEAST_BYTES;
        // The cycle must end before the heap is full, or the process stands still for a collection.
        return growth > Math.min(allowed, Math.max(0, mostBytes - floorBytes) / 4);
    }

    /** A cycle has ended, and left the old generation with this size. */
    void cycled(long oldBytes, long beganNanos, long nowNanos) {
        floorBytes = oldBytes;
        cycleNanos = nowNanos - beganNanos;
        cycleEndNanos = nowNanos;
    }
}
