package io.murmuration.gossip.cache;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * A cache whose entries know when their load began. A value is not kept if its key was invalidated
 * since then, and not returned if the cache was cleared since then or if that is too long ago.
 *
 * <p>Its owner makes one call at a time, except that {@link #get} and {@link #begin} may run
 * beside the others.
 */
public final class StampedCache {

    /** Holds the entries by the text of their keys, and may drop any. Thread-safe. */
    public interface Store {

        /** Returns what was put, or null. */
        @Nullable
        Object get(String key);

        /** Adds or replaces an entry. */
        void put(String key, Object entry);

        /** Removes an entry. */
        void remove(String key);

        /** Removes all entries. It may miss those that are added meanwhile. */
        void clear();
    }

    /**
     * The beginning of a load.
     *
     * @param version the number of invalidations before it
     */
    public record Stamp(long version, long atNanos) {}

    /** Different keys may have the same text, and different caches the same store. */
    private record Entry(StampedCache owner, Object key, Object value, Stamp stamp) {}

    /** Keys share so many versions. An invalidation also discards the loads of its neighbours. */
    private static final int STRIPES = 4_096;

    private final Store store;
    private final long maxAgeNanos;
    private final long[] invalidatedAt = new long[STRIPES];
    private volatile long version;
    private volatile long clearedAt;

    public StampedCache(Store store, long maxAgeNanos) {
        this.store = store;
        this.maxAgeNanos = maxAgeNanos;
    }

    /** Returns the value of {@code key}, or null. */
    public @Nullable Object get(Object key, long nowNanos) {
        return store.get(key.toString()) instanceof Entry entry
                        && entry.owner() == this
                        && entry.key().equals(key)
                        && isFresh(entry.stamp(), nowNanos)
                ? entry.value()
                : null;
    }

    /** Returns the stamp of a load that has not read its source yet. */
    public Stamp begin(long nowNanos) {
        return new Stamp(version, nowNanos);
    }

    /** Returns whether a load of {@code key} may still be kept. */
    public boolean isValid(Object key, Stamp load, long nowNanos) {
        return isFresh(load, nowNanos) && load.version() >= invalidatedAt[stripe(key.toString())];
    }

    /** Keeps the result of a load if that is valid, and returns whether it is. */
    public boolean keep(Object key, Object value, Stamp load, long nowNanos) {
        boolean valid = isValid(key, load, nowNanos);
        if (valid) {
            store.put(key.toString(), new Entry(this, key, value, load));
        }
        return valid;
    }

    /**
     * Invalidates {@code key}, and keeps the value that was written unless another write
     * interfered.
     */
    public boolean replace(Object key, Object value, Stamp write, long nowNanos) {
        boolean valid = isValid(key, write, nowNanos);
        invalidate(key);
        return valid && keep(key, value, new Stamp(version, write.atNanos()), nowNanos);
    }

    /** Removes the entry of {@code key}, and makes its running loads invalid. */
    public void invalidate(Object key) {
        String text = key.toString();
        invalidatedAt[stripe(text)] = nextVersion();
        store.remove(text);
    }

    /**
     * Makes all entries and running loads invalid. The owner may clear the store, to free memory.
     */
    public void clear() {
        clearedAt = nextVersion();
    }

    /** Applies a message of {@link Invalidation}. Returns whether it has cleared the cache. */
    public boolean receive(byte[] invalidation) {
        if (invalidation.length == 0) {
            clear();
        } else {
            invalidate(new String(invalidation, StandardCharsets.UTF_8));
        }
        return invalidation.length == 0;
    }

    private long nextVersion() {
        long next = version + 1;
        version = next;
        return next;
    }

    private boolean isFresh(Stamp stamp, long nowNanos) {
        return stamp.version() >= clearedAt && nowNanos - stamp.atNanos() < maxAgeNanos;
    }

    private static int stripe(String text) {
        int hash = text.hashCode();
        return (hash ^ hash >>> 16) & (STRIPES - 1);
    }
}
