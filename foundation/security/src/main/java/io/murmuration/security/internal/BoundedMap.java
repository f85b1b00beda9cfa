package io.murmuration.security.internal;

import java.util.LinkedHashMap;
import java.util.Map;

/** A map that drops an entry when a new one would exceed its size. It is not thread-safe. */
public final class BoundedMap<K, V> extends LinkedHashMap<K, V> {

    private static final long serialVersionUID = 1;

    private final int maxSize;

    private BoundedMap(int maxSize, boolean accessOrder) {
        super(16, 0.75f, accessOrder);
        this.maxSize = maxSize;
    }

    /** Returns a map that drops the entry that was not read or written for the longest time. */
    public static <K, V> Map<K, V> leastRecentlyUsed(int maxSize) {
        return new BoundedMap<>(maxSize, true);
    }

    /** Returns a map that drops the key that was added first, even if its value is new. */
    public static <K, V> Map<K, V> firstInFirstOut(int maxSize) {
        return new BoundedMap<>(maxSize, false);
    }

    @Override
    protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
        return size() > maxSize;
    }
}
