package io.murmuration.consensus.recovery;

/**
 * The part of one node in the recoveries of its cluster. A node takes part in one at a time, and
 * gives up its log only for a cluster that an admin's command has named to it.
 *
 * <p>While a recovery holds a replica, the replica hears no other one. So its log stands still, and
 * a voter that returns finds no majority with it. Times are monotonic nanoseconds.
 */
public final class Participation {

    /** A hold that is not renewed ends after this time, so a failed recovery blocks nothing. */
    public static final long HOLD_NANOS = 5_000_000_000L;

    /** The new cluster of the last recovery that has reached this node; 0 = none has. */
    private long next;

    private boolean chosen;
    private long heldUntilNanos;

    /** Returns whether a recovery has reached this node. */
    public boolean isNamed() {
        return next != 0;
    }

    /** Returns whether a recovery holds the replica. */
    public boolean isHeld(long nowNanos) {
        return next != 0 && heldUntilNanos - nowNanos > 0;
    }

    /**
     * Holds the replica whose log is to continue.
     *
     * @param drawn an id for the new cluster
     * @return the id of the new cluster, the same for recoveries at the same time; 0 if the node is
     *     held to follow another one
     */
    public long choose(long drawn, long nowNanos) {
        if (!isHeld(nowNanos)) {
            next = drawn;
            chosen = true;
        }
        return chosen && hold(next, nowNanos) ? next : 0;
    }

    /** Holds the replica for a new cluster; returns false if it is held for another one. */
    public boolean hold(long cluster, long nowNanos) {
        if (cluster != next) {
            if (isHeld(nowNanos)) {
                return false;
            }
            next = cluster;
            chosen = false;
        }
        heldUntilNanos = nowNanos + HOLD_NANOS;
        return true;
    }

    /** Returns whether this node may make that cluster of its log now. */
    public boolean mayFound(long cluster, long nowNanos) {
        return chosen && next == cluster && isHeld(nowNanos);
    }

    /**
     * Returns whether this node leaves its cluster for one that continues it.
     *
     * @param hasLog whether it has entries, which would be set aside
     */
    public boolean follows(long successor, boolean hasLog) {
        return successor == next || ClusterIdLineage.continues(successor, next) || !hasLog;
    }

    /** The cluster has a leader again: what an earlier recovery has named counts no longer. */
    public void leaderFound(long nowNanos) {
        if (!isHeld(nowNanos)) {
            next = 0;
        }
    }
}
