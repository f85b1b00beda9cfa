package io.murmuration.lab.faults;

import java.util.Optional;

/**
 * An event of a lock client, as a line of its {@link LockEventLog}.
 *
 * @param nanos time on the machine's monotonic clock, which all processes share
 * @param queue queue of the lock or election in the store
 * @param session session that holds a lock; 0 for elections, whose token is unique
 * @param token fencing token of the grant; 0 = none
 * @param number see {@link What}
 */
record LockEvent(long nanos, What what, String queue, long session, long token, long number) {

    /** Types of events. */
    enum What {
        /** The lock was granted; the number is the end of its validity. */
        HOLDS,
        /** The client has checked the lock; the number is the new end of its validity. */
        COUNTS,
        /** The client is about to release the lock, or was told to stop. */
        LEAVES,
        /** The client was told that the lock is lost. */
        LOST,
        /** A write with the token as guard succeeded; the number is the revision. */
        WROTE,
        /** The guard refused such a write. */
        REFUSED,
        /** A worker handles a message. */
        HANDLES
    }

    private static final int FIELDS = 6;

    /** Returns the line without a line end. */
    String line() {
        return nanos + " " + what + " " + queue + " " + Long.toHexString(session) + " " + token + " " + number;
    }

    /** Parses a line; returns nothing for an incomplete one, as after a kill. */
    static Optional<LockEvent> of(String line) {
        String[] fields = line.split(" ", -1);
        if (fields.length != FIELDS || fields[FIELDS - 1].isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new LockEvent(
                Long.parseLong(fields[0]),
                What.valueOf(fields[1]),
                fields[2],
                Long.parseUnsignedLong(fields[3], 16),
                Long.parseLong(fields[4]),
                Long.parseLong(fields[5])));
    }

    boolean is(What kind) {
        return what == kind;
    }
}
