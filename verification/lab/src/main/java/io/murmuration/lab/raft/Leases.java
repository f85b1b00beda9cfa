package io.murmuration.lab.raft;

import io.murmuration.lab.simulation.Violation;

/**
 * The read leases of all replicas, each with its end on that replica's clock. A replica with a
 * lease relies on no other replica committing meanwhile.
 */
final class Leases {

    private final boolean[] held;
    private final long[] untilLocalNanos;
    private final long[] terms;

    Leases(int capacity) {
        held = new boolean[capacity];
        untilLocalNanos = new long[capacity];
        terms = new long[capacity];
    }

    void granted(SimulatedReplica replica, long validUntilNanos, long term, Iterable<SimulatedReplica> all) {
        int index = replica.index();
        for (SimulatedReplica other : all) {
            if (other != replica && isValid(other) && terms[other.index()] < term) {
                throw new Violation(
                        Invariant.LEASES_APART, replica + " has a lease while that of " + other + " is valid");
            }
        }
        if (!held[index] || validUntilNanos - untilLocalNanos[index] > 0) {
            untilLocalNanos[index] = validUntilNanos;
        }
        terms[index] = term;
        held[index] = true;
    }

    /**
     * Called when a replica is elected or commits entries. No replica of an earlier term may have a
     * valid lease then.
     */
    void requireNoneOlder(SimulatedReplica replica, long term, Iterable<SimulatedReplica> all) {
        for (SimulatedReplica other : all) {
            if (other != replica && isValid(other) && terms[other.index()] < term) {
                throw new Violation(
                        Invariant.LEASES_APART,
                        replica + " leads or commits in term " + term + " while the lease of " + other + " in term "
                                + terms[other.index()] + " is valid");
            }
        }
    }

    /** Called when the replica's process ends, and its lease with it. */
    void stopped(SimulatedReplica replica) {
        held[replica.index()] = false;
    }

    private boolean isValid(SimulatedReplica replica) {
        int index = replica.index();
        // The core may have voided the lease since, for example after a configuration change. Its
        // shell asks leaseHolds before it relies on a lease.
        return held[index]
                && replica.localNanos() - untilLocalNanos[index] < 0
                && replica.core().leaseHolds(replica.localNanos());
    }
}
