package io.murmuration.consensus.bootstrap;

/**
 * The last two times at which a store has gone back to a backup that may lack writes. All times are
 * those of the wall clock; 0 stands for never.
 *
 * @param aliveMicros the last renewal before the last rollback. The crash has followed it closely,
 *     while the next instance may have started much later
 */
public record Rollbacks(long formerMicros, long aliveMicros, long lastMicros) {

    public static final Rollbacks NONE = new Rollbacks(0, 0, 0);

    /** A tick may take so long to end its process. */
    private static final long FATAL_MILLIS = 3_600_000;

    /** The loop is over when a cluster has lived for so long. */
    private static final long PROBATION_MILLIS = 600_000;

    /** A cluster may have run for so long after its last renewal. */
    private static final long SILENCE_MILLIS = 30_000;

    Rollbacks and(long aliveMicros, long wallMicros) {
        return new Rollbacks(lastMicros, aliveMicros, wallMicros);
    }

    /**
     * Returns whether the store may keep losing all its replicas, and so what no backup has. The
     * time between the crashes does not count, as a reminder can have any period.
     */
    public boolean areLoop(long wallMicros) {
        return formerMicros != 0 && Math.abs(wallMicros - lastMicros) / 1_000 < PROBATION_MILLIS;
    }

    /**
     * Returns whether the ticks of a repeated task may have caused both. No backup shows whether a
     * tick has begun, so such a tick must not be left out as missed.
     *
     * @param tickMillis the first tick that the store does not have as done
     */
    public boolean mayComeFrom(long tickMillis, long periodMillis, long nowMillis) {
        long endMillis = Math.min(aliveMicros / 1_000 + SILENCE_MILLIS, lastMicros / 1_000);
        return areLoop(nowMillis * 1_000)
                && (aliveMicros - formerMicros) / 1_000 - FATAL_MILLIS < periodMillis
                && tickMillis <= endMillis
                && (endMillis - tickMillis) % periodMillis < FATAL_MILLIS;
    }
}
