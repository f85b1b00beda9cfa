package io.murmuration.gossip.rumour;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * A queue of updates that are piggybacked on packets, each a limited number of times. It is the
 * buffer of <i>SWIM: Scalable Weakly-consistent Infection-style Process Group Membership
 * Protocol</i> (Das, Gupta and Motivala, DSN 2002, §4.1). With a limit of a few times log n, all n
 * nodes receive an update with high probability, and the number of times that each node sends it
 * hardly grows with n.
 *
 * <p>The queue holds one update for each subject. A newer update replaces the older one, and its
 * count starts at zero. Updates are sent in the order of their priority, then of how often they
 * were sent (fewest first), then of their age (newest first). The order depends on the calls only,
 * never on hash codes.
 *
 * <p>Not thread-safe: one owner at a time.
 *
 * @param <S> the subject of an update; a value with equals and hashCode
 * @param <R> an update
 */
public final class RumourQueue<S, R> {

    /** How many updates that do not fit are skipped in search of smaller ones. */
    private static final int MAX_SKIPPED = 64;

    private final int capacity;
    private final ToIntFunction<R> sizeBytes;
    private final Map<S, Queued<S, R>> bySubject = new LinkedHashMap<>();
    private final TreeSet<Queued<S, R>> byUrgency = new TreeSet<>(Queued.URGENCY);
    private long added;
    private long dropped;

    /**
     * Creates an empty queue.
     *
     * @param capacity limit of updates in the queue, above zero
     * @param sizeBytes returns the size of an update in a packet, above zero; called once for each
     */
    public RumourQueue(int capacity, ToIntFunction<R> sizeBytes) {
        check(capacity > 0, "capacity must be above zero", capacity);
        this.capacity = capacity;
        this.sizeBytes = sizeBytes;
    }

    /**
     * Adds an update and removes an older one about the same subject. If the queue is full, the
     * last update in the order is dropped, which may be the new one.
     *
     * @param priority updates with a lower number are sent first
     * @throws IllegalArgumentException if the size of the update is not above zero; the queue is
     *     then unchanged
     */
    public void add(S subject, R rumour, int priority) {
        int size = sizeBytes.applyAsInt(rumour);
        check(size > 0, "the size of an update must be above zero", size);
        remove(subject);
        Queued<S, R> queued = new Queued<>(subject, rumour, priority, size, added++);
        bySubject.put(subject, queued);
        byUrgency.add(queued);
        if (bySubject.size() > capacity) {
            remove(byUrgency.last().subject);
            dropped++;
        }
    }

    /**
     * Returns the updates for one packet, and counts them as sent once. An update that was sent
     * {@code transmitLimit} times leaves the queue. An update that does not fit is skipped in
     * favour of smaller ones, but only a limited number are skipped. So updates that are larger
     * than any packet can block the queue.
     *
     * @param budgetBytes space in the packet; the sum of the returned sizes never exceeds it
     * @param transmitLimit how often to send each update, above zero; see {@link
     *     #transmitLimit(int, int)}
     * @return the updates, most urgent first
     */
    @SuppressWarnings("MixedMutabilityReturnType") // Callers only read it, and a copy would cost time.
    public List<R> take(int budgetBytes, int transmitLimit) {
        check(transmitLimit > 0, "transmitLimit must be above zero", transmitLimit);
        if (byUrgency.isEmpty() || budgetBytes <= 0) {
            return List.of();
        }
        List<Queued<S, R>> picked = pick(budgetBytes, transmitLimit);
        List<R> rumours = new ArrayList<>(picked.size());
        for (Queued<S, R> queued : picked) {
            rumours.add(queued.rumour);
            queued.sent++;
            if (queued.sent < transmitLimit) {
                byUrgency.add(queued);
            } else {
                bySubject.remove(queued.subject);
            }
        }
        return rumours;
    }

    /**
     * Removes and returns the updates to send. They are added again after they were counted, since
     * the order depends on the count.
     */
    private List<Queued<S, R>> pick(int budgetBytes, int transmitLimit) {
        List<Queued<S, R>> picked = new ArrayList<>();
        int room = budgetBytes;
        int skipped = 0;
        Iterator<Queued<S, R>> candidates = byUrgency.iterator();
        while (room > 0 && skipped < MAX_SKIPPED && candidates.hasNext()) {
            Queued<S, R> candidate = candidates.next();
            if (candidate.sent >= transmitLimit) { // the limit fell with the number of nodes
                candidates.remove();
                bySubject.remove(candidate.subject);
            } else if (candidate.sizeBytes <= room) {
                candidates.remove();
                room -= candidate.sizeBytes;
                picked.add(candidate);
            } else {
                skipped++;
            }
        }
        return picked;
    }

    /** Removes the update about a subject, if there is one. */
    public void remove(S subject) {
        @Nullable Queued<S, R> queued = bySubject.remove(subject);
        if (queued != null) {
            byUrgency.remove(queued);
        }
    }

    /** Returns whether the queue is empty. */
    public boolean isEmpty() {
        return bySubject.isEmpty();
    }

    /** Returns the number of updates in the queue, at most the capacity. */
    public int size() {
        return bySubject.size();
    }

    /** Returns the number of updates that were dropped because the queue was full. */
    public long dropped() {
        return dropped;
    }

    /**
     * Returns how often to send an update in a cluster of {@code nodes}: {@code ⌈multiplier ·
     * log₁₀(10 · nodes)⌉}, at least {@code multiplier}. A higher multiplier makes it more likely
     * that all nodes receive the update, and costs proportionally more. 4 is usual.
     *
     * <p>If each node sends an update k times, a node receives it about k times, and never with
     * probability e⁻ᵏ. For all n nodes to receive it, k must exceed ln n by a margin. With a
     * multiplier of 4, less than one update in a hundred misses a node. If only the logarithm were
     * rounded, as in other implementations, the result would be a third too low just below each
     * power of ten.
     */
    public static int transmitLimit(int multiplier, int nodes) {
        check(multiplier > 0 && multiplier <= 1_000, "multiplier must be from 1 to 1000", multiplier);
        check(nodes >= 0, "nodes must not be negative", nodes);
        return (int) StrictMath.ceil(multiplier * StrictMath.log10(10.0 * Math.max(1, nodes)) - 1e-9);
    }

    private static void check(boolean condition, String demand, int value) {
        if (!condition) {
            throw new IllegalArgumentException(demand + ": " + value);
        }
    }

    private static final class Queued<S, R> {

        static final Comparator<Queued<?, ?>> URGENCY = Queued::compareUrgency;

        final S subject;
        final R rumour;
        final int priority;
        final int sizeBytes;
        final long number;
        int sent;

        Queued(S subject, R rumour, int priority, int sizeBytes, long number) {
            this.subject = subject;
            this.rumour = rumour;
            this.priority = priority;
            this.sizeBytes = sizeBytes;
            this.number = number;
        }

        private static int compareUrgency(Queued<?, ?> a, Queued<?, ?> b) {
            int byPriority = Integer.compare(a.priority, b.priority);
            if (byPriority != 0) {
                return byPriority;
            }
            int bySent = Integer.compare(a.sent, b.sent);
            return bySent != 0 ? bySent : Long.compare(b.number, a.number);
        }
    }
}
