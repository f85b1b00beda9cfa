package io.murmuration.consensus.store;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.LockSpace;
import io.murmuration.consensus.lock.LockKey;
import io.murmuration.consensus.machine.Applied;
import java.time.Duration;
import java.util.function.LongUnaryOperator;

/**
 * The wait for the leases that a restore or a recovery ends. A lock of etcd's clients is a key with
 * a lease, and a holder whose node has vanished relies on it for the TTL. So etcd's port grants no
 * lease for that time. The wait is kept as the delay of a lock, which every release lets expire.
 */
public final class FormerLeases {

    private static final Bytes QUEUE = LockKey.queue(LockSpace.LOCKS, "_etcd-leases");

    /** Exists while no lease may be granted. */
    public static final Bytes KEY = LockKey.delay(QUEUE);

    /** The usual TTL of locks. Leases of data that expire would stop clients for hours. */
    private static final long LONGEST_NANOS = Duration.ofMinutes(1).toNanos();

    private FormerLeases() {}

    /**
     * Begins the wait, before the leases end.
     *
     * @param leases all that are open
     */
    public static void await(Store store, Applied at, long[] leases, LongUnaryOperator ttlNanos) {
        long longest = 0;
        for (long lease : leases) {
            long ttl = ttlNanos.applyAsLong(lease);
            if (ttl > longest && ttl <= LONGEST_NANOS && hasOwnKey(store, lease)) {
                longest = ttl;
            }
        }
        if (longest > 0) {
            store.locks().close(QUEUE, at.logNanos() + longest, at);
        }
    }

    private static boolean hasOwnKey(Store store, long lease) {
        return store.keys().boundTo(lease).stream().anyMatch(key -> !TxnValidation.RESERVED.contains(key));
    }
}
