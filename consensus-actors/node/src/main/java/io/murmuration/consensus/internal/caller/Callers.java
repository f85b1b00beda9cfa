package io.murmuration.consensus.internal.caller;

import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.api.Caller;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * The node with the rights of each caller who has lately come to a port. A caller is forgotten,
 * with its sessions, after ten idle minutes or to make room, but never while it is in use.
 * Thread-safe.
 *
 * @param <T> what the port keeps for a caller
 */
public final class Callers<T> {

    /** From so many callers on, a new one replaces an idle one. */
    public static final int MOST = 1_000;

    private static final long IDLE_NANOS = Duration.ofMinutes(10).toNanos();
    private static final long SWEEP_NANOS = Duration.ofSeconds(1).toNanos();

    private static final class Entry<T> {
        final Coordination coordination;
        final T kept;
        long usedNanos;

        Entry(Coordination coordination, T kept) {
            this.coordination = coordination;
            this.kept = kept;
        }
    }

    private final Coordination node;
    private final LongSupplier clock;
    private final int mostInUse;
    private final Predicate<T> isInUse;
    private final Map<Caller, Entry<T>> entries = new LinkedHashMap<>(16, 0.75f, true);
    private long sweptNanos;

    /** @param mostInUse at least {@link #MOST} */
    public Callers(Coordination node, LongSupplier clock, int mostInUse, Predicate<T> isInUse) {
        this.node = node;
        this.clock = clock;
        this.mostInUse = mostInUse;
        this.isInUse = isInUse;
        sweptNanos = clock.getAsLong();
    }

    /**
     * Returns what is kept for a caller; empty if it is new, and too many others are in use.
     *
     * @param make gets the node with the rights of a new caller
     */
    public synchronized Optional<T> of(Caller caller, Function<Coordination, T> make) {
        forgetIdle();
        Entry<T> entry = entries.get(caller);
        if (entry == null) {
            makeRoom();
            if (entries.size() >= mostInUse) {
                return Optional.empty();
            }
            Coordination coordination = node.as(caller);
            entry = new Entry<>(coordination, make.apply(coordination));
            entries.put(caller, entry);
        }
        entry.usedNanos = clock.getAsLong();
        return Optional.of(entry.kept);
    }

    private void makeRoom() {
        for (Iterator<Entry<T>> eldest = entries.values().iterator(); eldest.hasNext() && entries.size() >= MOST; ) {
            Entry<T> entry = eldest.next();
            if (!isInUse.test(entry.kept)) {
                eldest.remove();
                entry.coordination.forget();
            }
        }
    }

    /** Forgets who has been idle for too long. It looks at most once a second. */
    public synchronized void forgetIdle() {
        long now = clock.getAsLong();
        if (now - sweptNanos < SWEEP_NANOS) {
            return;
        }
        sweptNanos = now;
        for (Iterator<Entry<T>> all = entries.values().iterator(); all.hasNext(); ) {
            Entry<T> entry = all.next();
            if (isInUse.test(entry.kept)) {
                entry.usedNanos = now;
            } else if (now - entry.usedNanos >= IDLE_NANOS) {
                all.remove();
                entry.coordination.forget();
            }
        }
    }

    public synchronized List<T> all() {
        return entries.values().stream().map(entry -> entry.kept).toList();
    }

    /** The port closes. */
    public synchronized void forgetAll() {
        entries.values().forEach(entry -> entry.coordination.forget());
        entries.clear();
    }
}
