package io.murmuration.consensus.limit;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.RateLimit;
import io.murmuration.consensus.command.NamedKeys;
import io.murmuration.consensus.machine.Applied;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.machine.KeyStore;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/** The token buckets of a store, which fill in log time. A bucket that is full has no key. */
public final class BucketTable {

    /** Keys are deleted at whole seconds, so that a bucket that is used stays. */
    private static final long SECOND = 1_000_000_000;

    /** Keys that one entry of the log deletes at most. */
    private static final int DUE_AT_ONCE = 5_000;

    private record Due(long nanos, Bytes key) implements Comparable<Due> {

        static Due of(StoredBucket bucket, Bytes key) {
            return new Due((bucket.fullNanos() / SECOND + 2) * SECOND, key);
        }

        @Override
        public int compareTo(Due other) {
            return nanos == other.nanos ? key.compareTo(other.key) : Long.compare(nanos, other.nanos);
        }
    }

    private final KeyStore keys;
    private final TreeSet<Due> due = new TreeSet<>();

    public BucketTable(KeyStore keys) {
        this.keys = keys;
        keys.scan(KeyRange.prefix(Bytes.of(NamedKeys.LIMIT.prefix())), entry -> {
            due.add(Due.of(StoredBucket.of(entry.value()), entry.key()));
            return true;
        });
    }

    boolean has(Bytes key) {
        return keys.get(key) != null;
    }

    Take.Taken take(Bytes key, Take take, Applied at) {
        KeyValue entry = keys.get(key);
        if (entry == null) {
            keys.reserve(1, (long) key.size() + StoredBucket.BYTES);
        }
        StoredBucket stored = entry == null
                ? new StoredBucket(new TokenBucket(take.limit(), at.logNanos(), 0), null)
                : StoredBucket.of(entry.value());
        StoredBucket before = at.level() < FeatureLevel.LOWERED_LIMITS
                ? new StoredBucket(stored.current().at(at.logNanos(), take.limit()), null)
                : stored.at(at.logNanos(), take.limit());
        StoredBucket bucket = before;
        List<Long> waits = new ArrayList<>();
        for (Take.Ask ask : take.asks()) {
            long wait = bucket.current().nanosUntil(ask.permits());
            waits.add(wait);
            if (wait <= ask.patienceNanos()) {
                bucket = bucket.without(ask.permits());
            }
        }
        long batch = Math.min(take.batch(), bucket.current().available());
        bucket = bucket.without(batch);
        RateLimit last = stored.current().limit();
        double missing = bucket.current().missing();
        // A bucket that is lowered is stored also on a refusal, as it fills from that moment on.
        boolean isLowered = before.former() != null && !last.equals(take.limit());
        if (bucket.equals(before) && !isLowered) {
            // A refusal changes nothing. If the bucket gains faster than the caller's limit, the
            // caller is told what takes as long at its own rate.
            double share = TokenBucket.gainedIn(take.limit(), SECOND) / TokenBucket.gainedIn(last, SECOND);
            double excess = Math.max(0, missing - take.limit().burst());
            return new Take.Taken(waits, 0, missing - excess * Math.max(0, 1 - share));
        }
        due.remove(Due.of(stored, key));
        due.add(Due.of(bucket, key));
        keys.put(key, bucket.encode(), 0);
        return new Take.Taken(waits, batch, missing);
    }

    /** Returns the log time at which the next key is deleted; {@link Long#MAX_VALUE} = never. */
    public long dueNanos() {
        return due.isEmpty() ? Long.MAX_VALUE : due.first().nanos;
    }

    /** Deletes keys of buckets that are full. */
    public void elapsed(long nowNanos) {
        for (int count = 0; count < DUE_AT_ONCE && dueNanos() <= nowNanos; count++) {
            Due first = due.first();
            due.remove(first);
            keys.delete(first.key);
        }
    }
}
