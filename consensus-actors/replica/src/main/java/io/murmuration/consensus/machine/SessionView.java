package io.murmuration.consensus.machine;

/**
 * The sessions of the group as seen by its state machine: as of the entry that is being applied, so
 * the same on every replica.
 */
@FunctionalInterface
public interface SessionView {

    /** Returns whether this session or lease is open. */
    boolean isOpen(long session);

    /** Returns whether this is an open lease. */
    default boolean isLease(long session) {
        return false;
    }

    /** Returns the TTL of an open session or lease in milliseconds; 0 if it is not open. */
    default long ttlMillis(long session) {
        return 0;
    }
}
