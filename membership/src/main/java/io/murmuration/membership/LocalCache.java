package io.murmuration.membership;

import akka.annotation.InternalApi;
import io.murmuration.gossip.cache.Invalidation;
import io.murmuration.gossip.cache.StampedCache;
import io.murmuration.gossip.topic.Topics;
import io.murmuration.membership.member.NodeId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A cache of this node that the caches of the same name on other members invalidate. An
 * invalidation usually takes milliseconds. Whatever is lost, no entry is returned later than {@code
 * maxAge} after its load began. Thread-safe.
 *
 * <p>Nodes name a key by its {@code toString()}: equal keys need the same text, on all nodes.
 */
public final class LocalCache<K, V> implements AutoCloseable {

    /** Holds the entries, and bounds their number. Entries are opaque, and stay in this process. */
    public interface Store extends StampedCache.Store {

        /**
         * Returns a store in {@code map}, such as {@code asMap()} of a cache of Caffeine or Guava.
         */
        static Store of(ConcurrentMap<Object, Object> map) {
            return new MapStore(Objects.requireNonNull(map));
        }
    }

    /** The beginning of a read or write of the source, for one key or many. */
    public final class Access {

        private final StampedCache.Stamp stamp;

        private Access(StampedCache.Stamp stamp) {
            this.stamp = stamp;
        }

        /** Keeps a value that was read, unless its key was invalidated meanwhile. Returns which. */
        public boolean loaded(K key, V value) {
            Objects.requireNonNull(value);
            synchronized (lock) {
                return counted(!closed && cache.keep(key, value, stamp, clock.getAsLong()));
            }
        }

        /**
         * Invalidates a key whose value was written, on all nodes. This node keeps the value,
         * unless the key was invalidated meanwhile. Returns which.
         */
        public boolean written(K key, V value) {
            Objects.requireNonNull(value);
            try {
                synchronized (lock) {
                    return counted(!closed && cache.replace(key, value, stamp, clock.getAsLong()));
                }
            } finally {
                topics.invalidate(topic, Invalidation.of(key));
            }
        }
    }

    /**
     * The counters of a cache.
     *
     * @param kept values that were kept
     * @param discarded values that were not, as they might have been stale
     * @param invalidations invalidations that other nodes have sent
     * @param clears how often all entries were dropped
     */
    public record Stats(long kept, long discarded, long invalidations, long clears) {}

    /** A running load, for which other callers wait. */
    private record Load<V>(StampedCache.Stamp stamp, CompletableFuture<@Nullable V> value, Thread thread) {}

    private final Object lock = new Object();
    /** What a topic's name leaves behind the prefix. */
    private static final int MAX_NAME_LENGTH = 122;

    private final LocalTopics topics;
    private final String topic;
    private final Store store;
    private final StampedCache cache;
    private final LongSupplier clock;
    private final Map<K, Load<V>> loads = new HashMap<>();
    private final Membership.Listening listening;
    private boolean closed;
    private long kept;
    private long discarded;
    private long invalidations;
    private long clears;

    LocalCache(LocalTopics topics, String name, Duration maxAge, Store store, LongSupplier clock) {
        checkMaxAge(maxAge);
        this.topics = topics;
        this.topic = Topics.CACHE + name;
        if (!name.matches("[!-~]{1," + MAX_NAME_LENGTH + "}")) {
            throw new IllegalArgumentException("the name of a cache must be 1 to " + MAX_NAME_LENGTH
                    + " visible ASCII characters: '" + name.replaceAll("\\p{Cntrl}", "?") + "'");
        }
        this.store = Objects.requireNonNull(store);
        this.cache = new StampedCache(store, maxAge.toNanos());
        this.clock = clock;
        this.listening = topics.follow(topic, new Invalidations(), this::stats);
    }

    /**
     * Throws {@link IllegalArgumentException} unless {@code maxAge} is above zero and at most 365
     * days.
     */
    @InternalApi
    public static void checkMaxAge(Duration maxAge) {
        if (maxAge.isNegative() || maxAge.isZero() || maxAge.compareTo(Duration.ofDays(365)) > 0) {
            throw new IllegalArgumentException("maxAge must be above zero and at most 365 days: " + maxAge);
        }
    }

    /** Returns the value of {@code key}, or null if the cache has none. */
    @SuppressWarnings("unchecked") // Only values of type V are kept.
    public @Nullable V getIfPresent(K key) {
        return (V) cache.get(key, clock.getAsLong());
    }

    /**
     * Returns the value of {@code key}, and calls {@code loader} on this thread if the cache has
     * none. Other callers wait for that load and get its value or exception, unless the key is
     * invalidated first. Null is not kept.
     */
    public @Nullable V get(K key, Function<? super K, ? extends @Nullable V> loader) {
        V present = getIfPresent(key);
        if (present != null) {
            return present;
        }
        try {
            return load(key, missing -> CompletableFuture.<@Nullable V>completedFuture(loader.apply(missing)), true)
                    .join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    /** Like {@link #get}, with a loader that returns a future. */
    public CompletionStage<@Nullable V> getAsync(
            K key, Function<? super K, ? extends CompletionStage<? extends @Nullable V>> loader) {
        V present = getIfPresent(key);
        return present != null
                ? CompletableFuture.<@Nullable V>completedStage(present)
                : load(key, loader, false).minimalCompletionStage();
    }

    /**
     * For values that do not come from {@link #get}: call this before you read or write the source.
     */
    public Access begin() {
        return new Access(cache.begin(clock.getAsLong()));
    }

    /**
     * Removes {@code key} here at once, and soon on all members. Call it after the write is
     * committed.
     */
    public void invalidate(K key) {
        topics.invalidate(topic, Invalidation.of(key));
        synchronized (lock) {
            cache.invalidate(key);
        }
    }

    /**
     * Keeps a value unless this node's cache has one, in one step, and then invalidates the key on
     * the other members. Their caches decide for themselves, so this is no lock.
     *
     * @return the value that the cache had; null if it had none
     */
    public @Nullable V putIfAbsent(K key, V value) {
        Objects.requireNonNull(value);
        synchronized (lock) {
            V present = getIfPresent(key);
            if (present != null) {
                return present;
            }
            long now = clock.getAsLong();
            counted(!closed && cache.replace(key, value, cache.begin(now), now));
        }
        topics.invalidate(topic, Invalidation.of(key));
        return null;
    }

    /** Removes all entries here at once, and soon on all members. */
    public void invalidateAll() {
        topics.invalidate(topic, Invalidation.ofAll());
        clear();
    }

    /** Returns the counters. */
    public Stats stats() {
        synchronized (lock) {
            return new Stats(kept, discarded, invalidations, clears);
        }
    }

    /** Empties this cache and frees its name. It keeps nothing from now on. */
    @Override
    public void close() {
        synchronized (lock) {
            closed = true;
        }
        clear();
        listening.close();
    }

    /** @param waits whether the caller blocks, and so cannot wait for a load of its own thread */
    private CompletableFuture<@Nullable V> load(
            K key, Function<? super K, ? extends CompletionStage<? extends @Nullable V>> loader, boolean waits) {
        Load<V> load;
        synchronized (lock) {
            long now = clock.getAsLong();
            Load<V> running = loads.get(key);
            if (running != null
                    && cache.isValid(key, running.stamp(), now)
                    && !(waits && running.thread().equals(Thread.currentThread()))) {
                return running.value();
            }
            V loadedMeanwhile = getIfPresent(key);
            if (loadedMeanwhile != null) {
                return CompletableFuture.<@Nullable V>completedFuture(loadedMeanwhile);
            }
            load = new Load<>(cache.begin(now), new CompletableFuture<>(), Thread.currentThread());
            loads.put(key, load);
        }
        var _ = CompletableFuture.completedFuture(key)
                .thenCompose(missing -> loader.apply(missing).thenApply(value -> loaded(key, value, load)))
                .whenComplete((value, failure) -> end(key, load, value, failure));
        return load.value();
    }

    private @Nullable V loaded(K key, @Nullable V value, Load<V> load) {
        if (value != null) {
            new Access(load.stamp()).loaded(key, value);
        }
        return value;
    }

    private void end(K key, Load<V> load, @Nullable V value, @Nullable Throwable failure) {
        synchronized (lock) {
            loads.remove(key, load);
        }
        if (failure == null) {
            load.value().complete(value);
        } else {
            load.value().completeExceptionally(failure);
        }
    }

    private boolean counted(boolean wasKept) {
        kept += wasKept ? 1 : 0;
        discarded += wasKept ? 0 : 1;
        return wasKept;
    }

    private void clear() {
        synchronized (lock) {
            cache.clear();
            clears++;
        }
        store.clear();
    }

    private final class Invalidations implements Topic.Listener {

        @Override
        public void onMessage(Topic.Message message) {
            synchronized (lock) {
                invalidations++;
                if (!cache.receive(message.bytes())) {
                    return;
                }
                clears++;
            }
            store.clear();
        }

        @Override
        public void onGap(NodeId sender) {
            clear();
        }
    }

    private record MapStore(ConcurrentMap<Object, Object> map) implements Store {

        @Override
        public @Nullable Object get(String key) {
            return map.get(key);
        }

        @Override
        public void put(String key, Object entry) {
            map.put(key, entry);
        }

        @Override
        public void remove(String key) {
            map.remove(key);
        }

        @Override
        public void clear() {
            map.clear();
        }
    }
}
