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

    /** A crash within this time after a rollback makes a crash loop. */
    private static final long LOOP_MILLIS = 3_600_000;

    /** The loop is over when a cluster has lived for so long. */
    private static final long PROBATION_MILLIS = 600_000;

    /** A cluster may have run for so long after its last renewal. */
    private static final long SILENCE_MILLIS = 30_000;

    Rollbacks and(long aliveMicros, long wallMicros) {
        return new Rollbacks(lastMicros, aliveMicros, wallMicros);
    }

    /** Returns whether the store keeps losing all its replicas, and so what no backup has. */
    public boolean areLoop(long wallMicros) {
        return areLoop(0, wallMicros / 1_000);
    }

    private boolean areLoop(long periodMillis, long nowMillis) {
        return formerMicros != 0
                && (aliveMicros - formerMicros) / 1_000 - LOOP_MILLIS < periodMillis
                && Math.abs(nowMillis - lastMicros / 1_000) < PROBATION_MILLIS;
    }

    /**
     * Returns whether the ticks of a repeated task may have caused both. No backup shows whether a
     * tick has begun, so such a tick must not be left out as missed.
     *
     * @param tickMillis the first tick that the store does not have as done
     */
    public boolean mayComeFrom(long tickMillis, long periodMillis, long nowMillis) {
        long endMillis = Math.min(aliveMicros / 1_000 + SILENCE_MILLIS, lastMicros / 1_000);
        return areLoop(periodMillis, nowMillis)
                && tickMillis <= endMillis
                && (endMillis - tickMillis) % periodMillis < LOOP_MILLIS;
    }
}
