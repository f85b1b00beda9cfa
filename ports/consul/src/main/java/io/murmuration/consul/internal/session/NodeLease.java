package io.murmuration.consul.internal.session;

import io.murmuration.consensus.Leases;
import io.murmuration.consensus.internal.client.Timing;
import java.time.Duration;
import java.util.function.LongConsumer;

/**
 * Renews the lease with which the sessions of this node end, and knows when a leader last heard of
 * the node. It does not use the port's thread, which may be busy for long. Thread-safe.
 */
final class NodeLease {

    /**
     * The command {@code consul lock} ends its child within nine seconds after {@link #TRUSTED}: it
     * reads three more times, and waits five seconds before it kills. A semaphore has no lock
     * delay, so the lease lasts for that time too.
     */
    static final Duration TTL = Duration.ofSeconds(15);

    static final Duration RENEWAL = Duration.ofSeconds(1);

    /** A renewal proves for so long that the sessions live. An election takes less time. */
    static final Duration TRUSTED = Duration.ofSeconds(6);

    private static final Duration PATIENCE = Duration.ofSeconds(4);

    private final Leases leases;
    private final Timing timing;
    private final LongConsumer ended;

    private volatile long id;
    private volatile boolean isClosed;
    private boolean wasHeard;
    private long heardNanos;

    /** @param ended gets a lease that the leader does not know, on any thread */
    NodeLease(Leases leases, Timing timing, LongConsumer ended) {
        this.leases = leases.within(PATIENCE);
        this.timing = timing;
        this.ended = ended;
    }

    /** Returns the lease; 0 = there is none. */
    long id() {
        return id;
    }

    void use(long lease) {
        id = lease;
    }

    /** Renews the lease, from now on. */
    void renew() {
        if (isClosed) {
            return;
        }
        // A request that waits for a leader that is gone must not hold the next one back.
        timing.after(RENEWAL, this::renew);
        long renewed = id;
        long asked = timing.nowNanos();
        if (renewed != 0) {
            leases.keepAlive(renewed).whenComplete((done, failure) -> {
                if (failure == null) {
                    heard(asked);
                } else if (NodeSessions.isGone(failure)) {
                    ended.accept(renewed);
                }
            });
        }
    }

    /** A leader has renewed the lease after this time, or has said that there is none. */
    synchronized void heard(long askedNanos) {
        if (!wasHeard || askedNanos - heardNanos > 0) {
            wasHeard = true;
            heardNanos = askedNanos;
        }
    }

    /**
     * Returns for how long holders may still rely on this node; zero or less if they may not. A
     * process that has never reached a leader has shown no lock to anybody.
     */
    synchronized Duration trusted() {
        return wasHeard ? TRUSTED.minusNanos(timing.nowNanos() - heardNanos) : TRUSTED;
    }

    void close() {
        isClosed = true;
    }
}
