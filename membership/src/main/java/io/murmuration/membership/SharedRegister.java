package io.murmuration.membership;

import io.murmuration.gossip.crdt.Name;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * One text. A write replaces what its node has seen, whatever the clocks show. Of concurrent
 * writes, the later one by the clocks wins.
 *
 * <p>Thread-safe. {@link SharedState} names the guarantees, the limits and their errors.
 */
public final class SharedRegister {

    private final SharedState shared;
    private final Name name;

    SharedRegister(SharedState shared, Name name) {
        this.shared = shared;
        this.name = name;
    }

    /** Returns the value, if there is one. */
    public Optional<String> get() {
        return shared.call((state, nowNanos) -> state.get(name, ""));
    }

    /** Sets the value. */
    public void set(String value) {
        shared.put(name, "", value);
    }

    /** Removes the value, and returns whether there was one. A concurrent write stays. */
    public boolean clear() {
        return shared.call((state, nowNanos) -> state.remove(name, "", nowNanos));
    }

    /**
     * Calls {@code listener} with the result of {@link #get}, now and after changes, one call at a
     * time, on {@code executor}. A slow listener skips to the newest result. Its exceptions are
     * logged, and the calls continue.
     */
    public Membership.Listening subscribe(Consumer<? super Optional<String>> listener, Executor executor) {
        return shared.subscribe(name, this::get, listener, executor);
    }
}
