package io.murmuration.lab.raft;

/**
 * The monotonic clock of one machine. It starts at a random value and has its own rate. This
 * exposes code that compares the clocks of two machines or fails when time overflows.
 */
public final class ReplicaClock {

    private long sinceNanos;
    private long localNanos;
    private double rate;

    public ReplicaClock(long startNanos, double rate) {
        localNanos = startNanos;
        this.rate = rate;
    }

    /** Returns the clock's time at true time {@code nanos}. */
    public long at(long nanos) {
        return localNanos + (long) ((nanos - sinceNanos) * rate);
    }

    /** Changes the clock's rate from now on; 1 is that of true time. */
    public void pace(double changed, long nowNanos) {
        localNanos = at(nowNanos);
        sinceNanos = nowNanos;
        rate = changed;
    }

    /** Returns how much true time passes while the clock advances by {@code nanos}. */
    public long toTrue(long nanos) {
        return Math.max(1, (long) (nanos / rate));
    }
}
