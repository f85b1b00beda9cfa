package io.murmuration.consensus.limit;

import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.RateLimit;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.command.Output;
import java.time.Duration;

/**
 * A token bucket at one time. Java computes with doubles in the same way everywhere.
 *
 * @param missing permits that a full bucket has more; above the burst if some are promised to
 *     callers who wait
 */
record TokenBucket(RateLimit limit, long atNanos, double missing) {

    /** Differences of times do not overflow up to here: 73 years. */
    private static final long FARTHEST_NANOS = Long.MAX_VALUE / 4;

    /**
     * Returns this bucket at a later time, from which on it has this limit. Until then it has
     * gained at the higher of both rates: at the lower one, what the other took could take years.
     */
    TokenBucket at(long nowNanos, RateLimit next) {
        double gained = Math.max(gainedIn(limit, nowNanos - atNanos), gainedIn(next, nowNanos - atNanos));
        return new TokenBucket(next, nowNanos, Math.max(0, missing - gained));
    }

    TokenBucket with(RateLimit other) {
        return new TokenBucket(other, atNanos, missing);
    }

    /**
     * Returns what a bucket with another limit misses in its place. At worst that one is empty when
     * the callers who wait have got their permits.
     */
    double missingUnder(RateLimit next) {
        double share = Math.min(1, gainedIn(next, 1) / gainedIn(limit, 1));
        return Math.min(missing, next.burst() + Math.max(0, missing - limit.burst()) * share);
    }

    static double gainedIn(RateLimit limit, long nanos) {
        return (double) nanos * limit.permits() / limit.period().toNanos();
    }

    static long nanosToGain(RateLimit limit, double permits) {
        return Math.min(
                FARTHEST_NANOS, (long) Math.ceil(permits * limit.period().toNanos() / limit.permits()));
    }

    /** Returns the whole permits that it holds. */
    long available() {
        return Math.max(0, (long) (limit.burst() - missing));
    }

    /** Returns how long it takes until it holds these permits. */
    long nanosUntil(long permits) {
        return Math.max(0, nanosToGain(limit, permits - (limit.burst() - missing)));
    }

    TokenBucket without(long permits) {
        return new TokenBucket(limit, atNanos, missing + permits);
    }

    static RateLimit readLimit(Input in) {
        try {
            return new RateLimit(in.i8(), Duration.ofNanos(in.i8()), in.i8());
        } catch (IllegalArgumentException invalid) {
            throw CoordinationException.refused(Reason.MALFORMED, String.valueOf(invalid.getMessage()));
        }
    }

    static Output write(RateLimit limit, Output out) {
        return out.i8(limit.permits()).i8(limit.period().toNanos()).i8(limit.burst());
    }
}
