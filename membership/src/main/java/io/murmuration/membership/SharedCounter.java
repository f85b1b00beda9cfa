package io.murmuration.membership;

import io.murmuration.gossip.crdt.Name;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The sum of what all members have added. It starts at zero, and overflows like a {@code long}.
 *
 * <p>Thread-safe. {@link SharedState} names the guarantees, the limits and their errors.
 */
public final class SharedCounter {

    private final SharedState shared;
    private final Name name;

    SharedCounter(SharedState shared, Name name) {
        this.shared = shared;
        this.name = name;
    }

    /** Returns the sum of the additions that have reached this node. */
    public long get() {
        return shared.call((state, nowNanos) -> state.count(name));
    }

    /** Adds an amount, which may be negative. */
    public void add(long amount) {
        shared.call((state, nowNanos) -> {
            state.add(name, amount, nowNanos);
            return true;
        });
    }

    /**
     * Removes what has reached this node of the counter, and so frees its memory. The counter is
     * then zero. Additions of other members that have not arrived yet survive. So may older
     * counts of a member that runs milestone 3 or 4, and those that the other side of a partition
     * folds. The share of a silent or crashed process is freed only when the state is half full.
     * Its old count then survives with any addition to it that has not arrived yet.
     *
     * @return whether there was anything to remove
     */
    public boolean remove() {
        return shared.call((state, nowNanos) -> state.removeCounter(name, nowNanos));
    }

    /** Adds one. */
    public void increment() {
        add(1);
    }

    /**
     * Calls {@code listener} with the result of {@link #get}, now and after changes, one call at a
     * time, on {@code executor}. A slow listener skips to the newest result. Its exceptions are
     * logged, and the calls continue.
     */
    public Membership.Listening subscribe(Consumer<? super Long> listener, Executor executor) {
        return shared.subscribe(name, this::get, listener, executor);
    }
}
