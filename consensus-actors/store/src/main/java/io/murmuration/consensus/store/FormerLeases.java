package io.murmuration.consensus.store;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.LockSpace;
import io.murmuration.consensus.lock.LockKey;
import io.murmuration.consensus.machine.Applied;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.machine.Reserve;
import java.time.Duration;
import java.util.function.LongUnaryOperator;

/**
 * Which keys of leases may be locks. A lock of etcd's clients is a key with a lease, and a holder
 * whose node has vanished relies on it for the TTL. The wait for these holders is kept as the delay
 * of a lock, which every release lets expire.
 */
public final class FormerLeases {

    static final Bytes QUEUE = LockKey.queue(LockSpace.LOCKS, "_etcd-leases");

    /** Exists while etcd's port grants no lease. */
    public static final Bytes KEY = LockKey.delay(QUEUE);

    /** The usual TTL of locks. Leases of data that expire would stop clients for hours. */
    private static final long LONGEST_NANOS = Duration.ofMinutes(1).toNanos();

    private static final Bytes SHEDLOCK = Bytes.of("shedlock/");

    private FormerLeases() {}

    /**
     * Begins the wait for the leases that the store knows, before they end.
     *
     * @param leases all that are open
     */
    public static void await(Store store, Applied at, long[] leases, LongUnaryOperator ttlNanos) {
        long longest = 0;
        for (long lease : leases) {
            long ttl = ttlNanos.applyAsLong(lease);
            if (ttl > longest && ttl <= LONGEST_NANOS && hasOwnKey(store, lease, at.level())) {
                longest = ttl;
            }
        }
        if (longest > 0) {
            store.locks().close(QUEUE, at.logNanos() + longest, at);
        }
    }

    /** Founders of an older release must come to the same state. */
    private static boolean hasOwnKey(Store store, long lease, int level) {
        return store.keys().boundTo(lease).stream()
                .anyMatch(key -> level < FeatureLevel.ARBITER ? !TxnValidation.RESERVED.contains(key) : mayBeLock(key));
    }

    /** Says whether a key belongs to an application, and is no bucket of a rate limit. */
    static boolean mayBeLock(Bytes key) {
        return !TxnValidation.RESERVED.contains(key) && KeyUsage.reserveOf(key, 0, 0) != Reserve.LIMITS;
    }

    /**
     * Says whether somebody is taken to rely on a key for the TTL of its lease. With a long lease,
     * that needs the form of a lock: that of ShedLock, or that of etcd's locks and elections, which
     * ends with the lease.
     */
    static boolean isReliedOn(Bytes key, long lease, long ttlNanos) {
        return mayBeLock(key)
                && (ttlNanos <= LONGEST_NANOS
                        || key.startsWith(SHEDLOCK)
                        || key.utf8().endsWith("/" + Long.toString(lease, 16)));
    }
}
