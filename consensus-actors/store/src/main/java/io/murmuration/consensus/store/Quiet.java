package io.murmuration.consensus.store;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.LockSpace;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.lock.LockKey;
import io.murmuration.consensus.machine.Applied;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.machine.QuietTimes;
import io.murmuration.consensus.machine.QuietTimes.Kind;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;

/**
 * The quiet times of a store that follows another one: until when it grants nothing of a kind. Each
 * is a key, so it is part of every snapshot and backup. Those of the ports are the keys that
 * milestone 4 writes and lets expire.
 */
final class Quiet {

    private static final long MILLI = 1_000_000;

    /** While a kind is quiet, the log has its time this often: a restart then loses no more. */
    private static final long TICK_NANOS = Duration.ofSeconds(1).toNanos();

    /** A lease may be longer than the log's time can count. */
    private static final long LONGEST_MILLIS = Duration.ofDays(3_650).toMillis();

    private static final long UNKNOWN = -1;
    private static final Bytes LOCKS = LockKey.whole(LockSpace.LOCKS);
    private static final Bytes ELECTIONS = LockKey.whole(LockSpace.ELECTIONS);

    private final Store store;
    private boolean isQuiet;

    /** The log time of the last tick, which a snapshot does not have. */
    private long tickNanos = UNKNOWN;

    /** Reads the times from the store's tables. */
    Quiet(Store store) {
        this.store = store;
        look();
    }

    private void look() {
        isQuiet = !left(0).equals(QuietTimes.NONE);
    }

    /** Rounds up. */
    static long millis(long nanos) {
        return nanos <= 0 ? 0 : (nanos - 1) / MILLI + 1;
    }

    /** Returns the log time at which a kind is granted again; 0 = it is. */
    private long untilNanos(Kind kind) {
        return switch (kind) {
            case ZOOKEEPER -> store.znodes().closedUntil();
            case CONSUL -> store.consul().closedUntil();
            default -> store.locks().closedUntil(queueOf(kind));
        };
    }

    private static Bytes queueOf(Kind kind) {
        return kind == Kind.LOCKS ? LOCKS : kind == Kind.ELECTIONS ? ELECTIONS : FormerLeases.QUEUE;
    }

    /**
     * Begins the quiet times, before the sessions end. None becomes shorter than it is.
     *
     * @param held what the holders and waiters in this state rely on
     * @return whether they cover the locks and leaderships that this state knows
     */
    boolean begin(Applied at, QuietTimes held, RevisionContinuation succession) {
        boolean coversAll = !succession.complete() && !succession.quiet().equals(QuietTimes.NONE);
        QuietTimes times = QuietTimes.of(Kind.ZOOKEEPER, held.zookeeper());
        if (!succession.withOlder()) {
            // The wait for the known leases may have changed a key that changes again.
            store.keys().finish();
            // A lock keeps a delay of its own, but the key of a lease leaves nothing behind.
            times = coversAll ? held.max(succession.quiet()) : times.max(QuietTimes.of(Kind.ETCD, held.etcd()));
        }
        boolean hasUnknown = !succession.complete()
                && succession.quiet().zookeeper() == 0
                && store.znodes().isUsed();
        if (hasUnknown) {
            times = times.max(QuietTimes.of(Kind.ZOOKEEPER, store.znodes().longestTimeoutMillis()));
        }
        for (Kind kind : Kind.values()) {
            long until = at.logNanos() + Math.min(times.millis(kind), LONGEST_MILLIS) * MILLI;
            if (until > at.logNanos() && until >= untilNanos(kind)) {
                // Without coversAll, replicas of milestone 4 may have to get the same state.
                close(kind, until, at, hasUnknown && coversAll);
            }
        }
        return coversAll;
    }

    private void close(Kind kind, long until, Applied at, boolean mayGrow) {
        switch (kind) {
            case ZOOKEEPER ->
                store.znodes().close(until, mayGrow ? OptionalLong.of(at.logNanos()) : OptionalLong.empty());
            case CONSUL -> store.consul().close(until);
            default -> store.locks().close(queueOf(kind), until, at);
        }
    }

    /** Ends all quiet times, and grants what has waited. Returns what was left of them. */
    QuietTimes end(Applied at) {
        QuietTimes left = left(at.logNanos());
        store.locks().open(List.of(LOCKS, ELECTIONS, FormerLeases.QUEUE), at);
        store.znodes().open();
        store.consul().close(0);
        look();
        return left;
    }

    QuietTimes left(long logNanos) {
        return QuietTimes.of(kind -> millis(untilNanos(kind) - logNanos));
    }

    /** Returns what was left at the last tick. */
    QuietTimes left() {
        if (isQuiet && tickNanos == UNKNOWN) {
            throw CoordinationException.refused(
                    Reason.UNAVAILABLE, "the replica has just begun, and does not know the log's time: ask again");
        }
        return isQuiet ? left(tickNanos) : QuietTimes.NONE;
    }

    /** Returns the log time of the next tick, which changes no replicated state. */
    long dueNanos() {
        return !isQuiet ? Long.MAX_VALUE : tickNanos == UNKNOWN ? 0 : tickNanos + TICK_NANOS;
    }

    /** Call it after the tables have made the changes that were due. */
    void elapsed(Applied at) {
        if (isQuiet) {
            tickNanos = at.logNanos();
            look();
        }
    }

    /** @throws CoordinationException if an operation would make a holder of a lease too soon */
    void checkBindings(Applied at, List<Op> ops) {
        for (int i = 0; i < ops.size(); i++) {
            if (ops.get(i) instanceof Op.Put put) {
                checkBinding(at, put.key(), put.session());
            } else if (ops.get(i) instanceof Op.PutSequential put) {
                checkBinding(at, put.prefix(), put.session());
            }
        }
    }

    private void checkBinding(Applied at, Bytes key, long session) {
        if (session == 0 || at.level() < FeatureLevel.ARBITER) {
            return;
        }
        long left = untilNanos(Kind.ETCD) - at.logNanos();
        if (left > 0 && store.sessions().isLease(session) && FormerLeases.mayBeLock(key)) {
            // Replicas compare the length of this message, so it is the same in all releases.
            throw CoordinationException.refused(
                    Reason.UNAVAILABLE,
                    "the cluster was restored or recovered, and binds no key to a lease until the former leases"
                            + " would have expired: try again in " + (millis(left) + 999) / 1_000 + " s");
        }
    }
}
