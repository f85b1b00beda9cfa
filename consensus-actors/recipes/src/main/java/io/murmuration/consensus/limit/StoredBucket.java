package io.murmuration.consensus.limit;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.RateLimit;
import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.command.Output;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The value of a bucket has, big-endian: 1 format, 8 time, 8 missing permits, and 8 each for
 * permits, period and burst. The last four follow once more if there is a former bucket.
 *
 * @param former the bucket under a higher limit, while that misses more permits. Without it, each
 *     caller with the lower limit would fill the bucket for those that still have the higher one
 */
record StoredBucket(TokenBucket current, @Nullable TokenBucket former) {

    /** Bytes without a former bucket. */
    static final int BYTES = 41;

    private static final int FORMAT = 1;

    /** Returns this bucket at a later time, from which on it has this limit. */
    StoredBucket at(long nowNanos, RateLimit next) {
        TokenBucket own = current.at(nowNanos, next).with(current.limit());
        TokenBucket other =
                former == null ? own : former.at(nowNanos, current.limit()).with(former.limit());
        double missing = next.equals(current.limit())
                ? own.missing()
                : Math.max(own.missingUnder(next), other.missingUnder(next));
        TokenBucket emptier = other.missing() > own.missing() ? other : own;
        return new StoredBucket(new TokenBucket(next, nowNanos, missing), emptier.missing() > missing ? emptier : null);
    }

    StoredBucket without(long permits) {
        return new StoredBucket(current.without(permits), former == null ? null : former.without(permits));
    }

    /** Returns the log time at which it is full under both limits. */
    long fullNanos() {
        return Math.max(fullNanos(current), former == null ? 0 : fullNanos(former));
    }

    private static long fullNanos(TokenBucket bucket) {
        return bucket.atNanos() + bucket.nanosUntil(bucket.limit().burst());
    }

    static StoredBucket of(Bytes value) {
        Input in = new Input(ByteBuffer.wrap(value.toArray()));
        Input.check(in.u1() == FORMAT, "a token bucket is damaged, or from a newer release");
        long atNanos = in.i8();
        return new StoredBucket(read(in, atNanos), value.size() > BYTES ? read(in, atNanos) : null);
    }

    private static TokenBucket read(Input in, long atNanos) {
        double missing = Double.longBitsToDouble(in.i8());
        return new TokenBucket(TokenBucket.readLimit(in), atNanos, missing);
    }

    Bytes encode() {
        Output out = new Output(BYTES).u1(FORMAT).i8(current.atNanos());
        write(current, out);
        if (former != null) {
            write(former, out);
        }
        return out.toValue();
    }

    private static void write(TokenBucket bucket, Output out) {
        TokenBucket.write(bucket.limit(), out.i8(Double.doubleToLongBits(bucket.missing())));
    }
}
