package io.murmuration.membership;

import io.murmuration.gossip.crdt.Name;
import java.util.Collections;
import java.util.NavigableMap;
import java.util.SortedSet;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * A set of texts. If an element is added and removed concurrently, it stays.
 *
 * <p>Thread-safe. {@link SharedState} names the guarantees, the limits and their errors.
 */
public final class SharedSet {

    private final SharedState shared;
    private final Name name;

    SharedSet(SharedState shared, Name name) {
        this.shared = shared;
        this.name = name;
    }

    /** Returns an immutable copy of the elements. */
    public SortedSet<String> elements() {
        NavigableMap<String, String> all = shared.call((state, nowNanos) -> state.getAll(name));
        return Collections.unmodifiableSortedSet(all.navigableKeySet());
    }

    /** Returns whether the set has this element. */
    public boolean contains(String element) {
        return shared.call((state, nowNanos) -> state.get(name, element).isPresent());
    }

    /** Returns the number of elements. */
    public int size() {
        return shared.call((state, nowNanos) -> state.size(name));
    }

    /** Adds an element. That is a write even if the set has it. */
    public void add(String element) {
        shared.put(name, element, "");
    }

    /** Removes an element, and returns whether this node had it. */
    public boolean remove(String element) {
        return shared.call((state, nowNanos) -> state.remove(name, element, nowNanos));
    }

    /**
     * Calls {@code listener} with the result of {@link #elements}, now and after changes, one call
     * at a time, on {@code executor}. A slow listener skips to the newest result. Its exceptions
     * are logged, and the calls continue.
     */
    public Membership.Listening subscribe(Consumer<? super SortedSet<String>> listener, Executor executor) {
        return shared.subscribe(name, this::elements, listener, executor);
    }
}
