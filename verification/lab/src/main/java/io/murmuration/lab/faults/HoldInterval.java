package io.murmuration.lab.faults;

import io.murmuration.consensus.api.LockSpace;
import io.murmuration.consensus.lock.LockEntry;
import io.murmuration.consensus.lock.LockKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** The time for which a lock client relied on a grant, according to its own log. */
final class HoldInterval {

    /**
     * Identifies a grant. The token alone is not unique, as one revision may grant several
     * requests.
     *
     * @param queue the queue of an election; empty for locks, which the session identifies
     */
    record Grant(long token, long session, String queue) implements Comparable<Grant> {

        private static final Comparator<Grant> ORDER = Comparator.comparingLong(Grant::token)
                .thenComparingLong(Grant::session)
                .thenComparing(Grant::queue);

        static Grant of(LockEvent lockEvent) {
            return new Grant(lockEvent.token(), lockEvent.session(), lockEvent.session() == 0 ? lockEvent.queue() : "");
        }

        static Grant of(LockEntry entry) {
            return entry.space() == LockSpace.LOCKS
                    ? new Grant(entry.token(), entry.session(), "")
                    : new Grant(
                            entry.token(),
                            0,
                            LockKey.queue(entry.space(), entry.names().get(0)).utf8());
        }

        @Override
        public int compareTo(Grant other) {
            return ORDER.compare(this, other);
        }
    }

    private final long toldNanos;
    private final List<Long> handledNanos = new ArrayList<>();
    private final List<Long> wokeNanos = new ArrayList<>();
    private long validUntilNanos = Long.MIN_VALUE;
    private long leftNanos = Long.MAX_VALUE;
    private long lostNanos = Long.MAX_VALUE;

    /** @param toldNanos time of the first log entry about the grant */
    HoldInterval(long toldNanos) {
        this.toldNanos = toldNanos;
    }

    void take(LockEvent lockEvent) {
        switch (lockEvent.what()) {
            case HOLDS, COUNTS -> {
                if (lockEvent.number() != 0) {
                    validUntilNanos = Math.max(validUntilNanos, lockEvent.number());
                }
            }
            case LEAVES -> leftNanos = Math.min(leftNanos, lockEvent.nanos());
            case LOST -> lostNanos = Math.min(lostNanos, lockEvent.nanos());
            case HANDLES -> handledNanos.add(lockEvent.nanos());
            default -> {}
        }
    }

    /**
     * The process was paused until then. A worker may handle one message afterwards that was
     * delivered before the pause, but no second one.
     */
    void woke(long nanos) {
        wokeNanos.add(nanos);
        handledNanos.stream().filter(at -> at >= nanos).findFirst().ifPresent(handledNanos::remove);
    }

    long toldNanos() {
        return toldNanos;
    }

    /** Returns whether the client may have released the grant by then. */
    boolean hasLeft(long nanos) {
        return leftNanos <= nanos;
    }

    /** Returns whether the client knew until when the grant was valid. Workers do not. */
    boolean hasTerm() {
        return validUntilNanos != Long.MIN_VALUE;
    }

    /**
     * Returns until when the client relied on the grant at least. A worker that was paused during
     * its start, and handled no message afterwards, relied on it only until its start.
     *
     * @param grantedNanos when a watcher first saw the grant
     */
    long untilNanos(long grantedNanos) {
        if (hasTerm()) {
            return Math.min(validUntilNanos, Math.min(leftNanos, lostNanos));
        } else if (!handledNanos.isEmpty()) {
            return handledNanos.get(handledNanos.size() - 1);
        }
        boolean stoodStill = wokeNanos.stream().anyMatch(woke -> grantedNanos < woke && woke <= toldNanos);
        return stoodStill ? grantedNanos : toldNanos;
    }
}
