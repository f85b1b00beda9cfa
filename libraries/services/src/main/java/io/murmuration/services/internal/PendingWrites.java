package io.murmuration.services.internal;

import io.murmuration.consensus.api.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a node still has to write to the catalogue, and when. Registrations are written at once.
 * Changes of health are collected, so that a node makes few transactions however many instances
 * change. Only the newest value of a key is written.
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
    }

    /** Adds a registration, or for null the end of one, which does not wait. */
    void urgent(Bytes key, @Nullable Bytes value, @Nullable Runnable waiter) {
        Write before = pending.get(key);
        List<Runnable> waiters = new ArrayList<>(before == null ? List.of() : before.waiters());
        if (waiter != null) {
            waiters.add(waiter);
        }
        pending.put(key, new Write(key, value, waiters));
        urgent = true;
    }

    /**
     * Returns how long to wait before {@link #take}; {@code Long.MAX_VALUE} = for another event.
     */
    long waitNanos(long nowNanos) {
        if (pending.isEmpty() || sending) {
            return Long.MAX_VALUE;
        }
        boolean atOnce = !failed && (urgent || pending.size() >= MOST);
        return atOnce ? 0 : Math.max(0, nextNanos - nowNanos);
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
        urgent &= !pending.isEmpty();
        sending = true;
        nextNanos = nowNanos + spacing.toNanos();
        return next;
    }

    /** The transaction was committed. */
    void written(List<Write> writes) {
        sending = false;
        failed = false;
        writes.forEach(write -> write.waiters().forEach(Runnable::run));
    }

    /**
     * The transaction failed: its writes wait for another attempt, unless newer ones replace them.
     */
    void failed(List<Write> writes, long nowNanos) {
        sending = false;
        failed = true;
        nextNanos = nowNanos + RETRY_NANOS;
        for (Write write : writes) {
            Write newer = pending.get(write.key());
            List<Runnable> waiters = new ArrayList<>(write.waiters());
            if (newer != null) {
                waiters.addAll(newer.waiters());
            }
            pending.put(write.key(), new Write(write.key(), newer == null ? write.value() : newer.value(), waiters));
        }
    }

    int size() {
        return pending.size();
    }
}
