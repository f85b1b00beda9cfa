package io.murmuration.agent.node;

/**
 * Decides when G1 marks the old objects, which is how it finds their garbage and when it shrinks
 * the heap. G1 itself goes by a share of the heap's present size: it lets the garbage of a small
 * store grow to many times the store, and marks without pause while a large one is loaded.
 */
final class MarkingTrigger {

    private static final long LEAST_BYTES = 16L << 20;

    /** A cycle is followed by a pause of so many times its length, unless the growth is large. */
    private static final int PAUSE_FACTOR = 4;

    private final long mostBytes;

    /** The least size since the last cycle, whose garbage is freed in the collections after it. */
    private long floorBytes = Long.MAX_VALUE;

    /** The unused room that the last cycle has left, as with {@code -Xms}. */
    private long keptBytes;

    private long cycleEndNanos;
    private long cycleNanos;

    /** @param mostBytes the size that the old generation can grow to */
    MarkingTrigger(long mostBytes, long nowNanos) {
        this.mostBytes = mostBytes;
        cycleEndNanos = nowNanos;
    }

    /** Returns whether a cycle is due, now that the old objects take so much of so much room. */
    boolean isDue(long oldBytes, long roomBytes, long nowNanos) {
        boolean isFalling = oldBytes < floorBytes;
        floorBytes = Math.min(floorBytes, oldBytes);
        long growth = oldBytes - floorBytes;
        // The cycle must end before the heap is full, or the process stands still for a collection.
        if (growth > Math.min(floorBytes / 2 + 4 * LEAST_BYTES, Math.max(0, mostBytes - floorBytes) / 4)) {
            return true;
        }
        boolean isRoomy = !isFalling && roomBytes - oldBytes - keptBytes > oldBytes / 8 + 2 * LEAST_BYTES;
        return nowNanos - cycleEndNanos >= PAUSE_FACTOR * cycleNanos
                && (isRoomy || growth > Math.max(floorBytes / 12, LEAST_BYTES));
    }

    /** A cycle has ended, and left the old objects with so much of so much room. */
    void cycled(long oldBytes, long roomBytes, long beganNanos, long nowNanos) {
        floorBytes = oldBytes;
        keptBytes = Math.max(0, roomBytes - oldBytes);
        cycleNanos = nowNanos - beganNanos;
        cycleEndNanos = nowNanos;
    }
}
