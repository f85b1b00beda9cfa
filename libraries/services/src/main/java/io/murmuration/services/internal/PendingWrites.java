package io.murmuration.services.internal;

import io.murmuration.consensus.api.Bytes;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What a node still has to write to the catalogue, and when. Registrations are written at once.
 * Changes of health are collected, so that a node makes few transactions however many instances
 * change. Only the newest value of a key is written.
 *
 * <p>A full store refuses a transaction as a whole. What needs no room then goes ahead by itself:
 * deletions, and a <i>brief</i> value of each stored key. Then come those of the other keys, which
 * need little room. The whole value follows when it fits.
 */
final class PendingWrites {

    /** Operations of one transaction. */
    static final int MOST = 128;

    /** A transaction takes no further value once it has so many bytes. */
    private static final int BYTES = 512 << 10;

    private static final long RETRY_NANOS = Duration.ofSeconds(1).toNanos();
    private static final Duration FOR_EACH_MEMBER = Duration.ofMillis(25);
    private static final Duration LONGEST = Duration.ofSeconds(5);

    /**
     * One key.
     *
     * @param value null = to be deleted
     * @param waiters called when it is written
     */
    record Write(Bytes key, @Nullable Bytes value, List<Runnable> waiters) {}

    private final Map<Bytes, Write> pending = new LinkedHashMap<>();

    /** The pending keys whose brief value is written, or on its way. */
    private final Set<Bytes> briefed = new HashSet<>();

    /** After a refusal, deletions go first and alone, as the store may refuse brief values. */
    private final Queue<Bytes> deletions = new ArrayDeque<>();

    private final Queue<Bytes> briefs = new ArrayDeque<>();
    private final Queue<Bytes> additions = new ArrayDeque<>();
    private boolean isAhead;
    private boolean urgent;
    private boolean sending;
    private boolean failed;
    private long nextNanos;

    PendingWrites(long nowNanos) {
        nextNanos = nowNanos;
    }

    /**
     * Returns the time between two writes of a node: all nodes together make at most 40
     * transactions a second, up to 200 members.
     */
    static Duration spacing(Duration shortest, int members) {
        Duration fair = FOR_EACH_MEMBER.multipliedBy(members);
        Duration spacing = fair.compareTo(shortest) > 0 ? fair : shortest;
        return spacing.compareTo(LONGEST) < 0 ? spacing : LONGEST;
    }

    /** Adds a change of health. */
    void change(Bytes key, Bytes value) {
        Write before = pending.get(key);
        pending.put(key, new Write(key, value, before == null ? List.of() : before.waiters()));
        briefed.remove(key);
    }

    /** Adds a registration, or for null the end of one, which does not wait. */
    void urgent(Bytes key, @Nullable Bytes value, @Nullable Runnable waiter) {
        Write before = pending.get(key);
        List<Runnable> waiters = new ArrayList<>(before == null ? List.of() : before.waiters());
        if (waiter != null) {
            waiters.add(waiter);
        }
        pending.put(key, new Write(key, value, waiters));
        briefed.remove(key);
        urgent = true;
    }

    /**
     * Returns how long to wait before {@link #take}; {@code Long.MAX_VALUE} = for another event.
     */
    long waitNanos(long nowNanos) {
        if (pending.isEmpty() || sending) {
            return Long.MAX_VALUE;
        }
        boolean atOnce = hasAhead() || (!failed && (urgent || pending.size() >= MOST));
        return atOnce ? 0 : Math.max(0, nextNanos - nowNanos);
    }

    /** Returns whether {@link #takeAhead} comes before {@link #take}. */
    boolean hasAhead() {
        return !deletions.isEmpty() || !briefs.isEmpty() || !additions.isEmpty();
    }

    /**
     * Returns the next writes that need little or no room; there may be none.
     *
     * @param brief returns a value that is no larger than a stored one; null if there is none
     */
    List<Write> takeAhead(Function<Bytes, @Nullable Bytes> brief) {
        boolean deletes = !deletions.isEmpty();
        Queue<Bytes> keys = deletes ? deletions : briefs.isEmpty() ? additions : briefs;
        List<Write> next = new ArrayList<>();
        int bytes = 0;
        while (!keys.isEmpty() && next.size() < MOST && bytes < BYTES) {
            Write write = Objects.requireNonNull(pending.get(keys.remove()));
            Bytes value = deletes || write.value() == null ? null : brief.apply(write.key());
            if (write.value() == null) {
                pending.remove(write.key());
                next.add(write);
            } else if (value != null) {
                pending.put(write.key(), new Write(write.key(), write.value(), List.of()));
                briefed.add(write.key());
                next.add(new Write(write.key(), value, write.waiters()));
                bytes += value.size();
            }
        }
        sending = !next.isEmpty();
        isAhead = true;
        return next;
    }

    /** Returns whether the last writes that were taken went ahead of others. */
    boolean isAhead() {
        return isAhead;
    }

    /** Returns the next transaction's writes. Only one transaction is on its way. */
    List<Write> take(long nowNanos, Duration spacing) {
        List<Write> next = new ArrayList<>();
        int bytes = 0;
        for (Write write : pending.values()) {
            if (next.size() == MOST || bytes >= BYTES) {
                break;
            }
            next.add(write);
            bytes += write.value() == null ? 0 : write.value().size();
        }
        next.forEach(write -> pending.remove(write.key()));
        isAhead = false;
        urgent &= !pending.isEmpty();
        sending = true;
        nextNanos = nowNanos + spacing.toNanos();
        return next;
    }

    /** The transaction was committed. */
    void written(List<Write> writes) {
        sending = false;
        failed = isAhead;
        if (!isAhead) {
            writes.forEach(write -> briefed.remove(write.key()));
        }
        writes.forEach(write -> write.waiters().forEach(Runnable::run));
    }

    /**
     * The transaction failed: its writes wait for another attempt, unless newer ones replace them.
     */
    void failed(List<Write> writes, long nowNanos) {
        sending = false;
        failed = true;
        nextNanos = nowNanos + RETRY_NANOS;
        deletions.clear();
        briefs.clear();
        additions.clear();
        if (isAhead) {
            writes.forEach(write -> briefed.remove(write.key()));
        }
        for (Write write : writes) {
            Write newer = pending.get(write.key());
            List<Runnable> waiters = new ArrayList<>(write.waiters());
            if (newer != null) {
                waiters.addAll(newer.waiters());
            }
            pending.put(write.key(), new Write(write.key(), newer == null ? write.value() : newer.value(), waiters));
        }
    }

    /**
     * The store had no room for the transaction.
     *
     * @param isStored tells whether a key has a value under the present session
     */
    void refused(List<Write> writes, Predicate<Bytes> isStored, long nowNanos) {
        failed(writes, nowNanos);
        if (!isAhead) {
            pending.values().stream()
                    .filter(write -> !briefed.contains(write.key()))
                    .forEach(write -> (write.value() == null
                                    ? deletions
                                    : isStored.test(write.key()) ? briefs : additions)
                            .add(write.key()));
        }
    }

    int size() {
        return pending.size();
    }
}
