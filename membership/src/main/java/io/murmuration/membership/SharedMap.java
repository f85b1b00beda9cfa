package io.murmuration.membership;

import io.murmuration.gossip.crdt.Name;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Texts by key. Each key behaves like a {@link SharedRegister}.
 *
 * <p>Thread-safe. {@link SharedState} names the guarantees, the limits and their errors.
 */
public final class SharedMap {

    private final SharedState shared;
    private final Name name;

    SharedMap(SharedState shared, Name name) {
        this.shared = shared;
        this.name = name;
    }

    /** Returns an immutable copy of the keys with their values. */
    public SortedMap<String, String> entries() {
        SortedMap<String, String> all = shared.call((state, nowNanos) -> state.getAll(name));
        return Collections.unmodifiableSortedMap(all);
    }

    /** Returns the value of a key, if there is one. */
    public Optional<String> get(String key) {
        return shared.call((state, nowNanos) -> state.get(name, key));
    }

    /** Returns the number of keys. */
    public int size() {
        return shared.call((state, nowNanos) -> state.size(name));
    }

    /** Sets the value of a key. */
    public void put(String key, String value) {
        shared.put(name, key, value);
    }

    /** Removes a key, and returns whether this node had it. A concurrent write stays. */
    public boolean remove(String key) {
        return shared.call((state, nowNanos) -> state.remove(name, key, nowNanos));
    }

    /**
     * Calls {@code listener} with the result of {@link #entries}, now and after changes, one call
     * at a time, on {@code executor}. A slow listener skips to the newest result. Its exceptions
     * are logged, and the calls continue.
     */
    public Membership.Listening subscribe(Consumer<? super SortedMap<String, String>> listener, Executor executor) {
        return shared.subscribe(name, this::entries, listener, executor);
    }
}
