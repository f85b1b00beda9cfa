package io.murmuration.consensus.bootstrap;

/**
 * The last two times at which a store has gone back to a backup that may lack writes. They are
 * those of the wall clock; 0 stands for never.
 */
public record Rollbacks(long formerMicros, long lastMicros) {

    public static final Rollbacks NONE = new Rollbacks(0, 0);

    /** Two rollbacks within this time are a crash loop. */
    private static final long LOOP_MICROS = 3_600_000_000L;

    /** The loop is over when a cluster has lived for so long. */
    private static final long PROBATION_MICROS = 600_000_000L;

    Rollbacks and(long wallMicros) {
        return new Rollbacks(lastMicros, wallMicros);
    }

    /** Returns whether the store keeps losing all its replicas, and so what no backup has. */
    public boolean areLoop(long wallMicros) {
        return formerMicros != 0
                && Math.abs(lastMicros - formerMicros) < LOOP_MICROS
                && Math.abs(wallMicros - lastMicros) < PROBATION_MICROS;
    }

    /**
     * Returns whether the ticks of a repeated task may have caused both. No backup shows whether a
     * tick has begun, so such a tick must not be left out as missed.
     *
     * @param tickMillis the first tick that the store does not have as done
     */
    public boolean mayComeFrom(long tickMillis, long periodMillis, long nowMillis) {
        long lastMillis = lastMicros / 1_000;
        long loopMillis = LOOP_MICROS / 1_000;
        return formerMicros != 0
                && tickMillis <= lastMillis
                && (lastMillis - tickMillis) % periodMillis < loopMillis
                && Math.abs(lastMillis - formerMicros / 1_000) - loopMillis < periodMillis
                && Math.abs(nowMillis - lastMillis) < PROBATION_MICROS / 1_000;
    }
}
