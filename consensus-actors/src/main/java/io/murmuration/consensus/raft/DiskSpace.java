package io.murmuration.consensus.raft;

/**
 * The space on the disk of one log, and how it is divided: a third for the newest snapshot, a third
 * for the next one, and the rest for entries.
 *
 * @param freeBytes that this process may still write there
 * @param takenBytes of the log's segments and snapshots
 */
public record DiskSpace(long freeBytes, long takenBytes) {

    /** Of a disk that was not measured, or has no limit. */
    public static final DiskSpace UNLIMITED = new DiskSpace(Long.MAX_VALUE, 0);

    private static final int STATE_PART = 3;
    private static final int SEGMENT_PART = 16;

    private long availableBytes() {
        return freeBytes + Math.min(takenBytes, Long.MAX_VALUE - freeBytes);
    }

    /**
     * Returns the size of the largest state that the disk holds, at least 1. It changes in steps,
     * since other programs change the free space all the time.
     */
    public long heldBytes() {
        long exact = Math.max(1, availableBytes() / STATE_PART);
        long step = Math.max(1, Long.highestOneBit(exact) / 16);
        return exact / step * step;
    }

    /** Returns the largest size of a segment. */
    public long segmentBytes() {
        return availableBytes() / SEGMENT_PART;
    }

    /** Returns whether a snapshot of this size would leave no room for two more segments. */
    public boolean isShort(long snapshotBytes) {
        return freeBytes - 2 * segmentBytes() < snapshotBytes;
    }
}
