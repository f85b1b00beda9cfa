package io.murmuration.gossip.rumour;

import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Decides which updates are sent, when and to whom (SWIM §4.1): to a few random peers at once,
 * again in each interval until they were sent often enough, and piggybacked on other messages.
 *
 * <p>Not thread-safe: one owner at a time.
 *
 * @param <P> a peer
 * @param <S> the subject of an update; a value with equals and hashCode
 * @param <U> an update
 */
public final class GossipRounds<P, S, U> {

    /** Later than all times. */
    public static final long NEVER = Long.MAX_VALUE;

    /** Minimum time between two rounds. Updates in between are sent together. */
    private static final long BURST_NANOS = 10_000_000;

    /** Up to so many peers, updates of this node are sent directly to all of them. */
    private static final int MAX_DIRECT = 32;

    /** An update may grow while it waits, because its age does. */
    private static final int GROWTH_BYTES = 8;

    /** What the owner of the rounds knows of its peers and updates. */
    public interface Owner<P, U> {

        /** Returns all peers. */
        List<P> peers();

        /** Returns the number of nodes that an update must reach. */
        int nodes();

        /** Returns the size of an update in a packet, above zero. */
        int sizeBytes(U update);

        /** Returns an update as it is sent after it has waited. */
        U aged(U update, long waitedNanos);

        /** Sends a packet with these updates. */
        void send(P peer, List<U> updates);
    }

    /**
     * Limits of the rounds.
     *
     * @param intervalNanos time between two rounds in which updates are repeated
     * @param fanout number of peers that receive the updates in a round
     * @param retransmit see {@link RumourQueue#transmitLimit(int, int)}
     * @param budgetBytes space for updates in a packet
     * @param capacity limit of updates that wait
     */
    public record Settings(long intervalNanos, int fanout, int retransmit, int budgetBytes, int capacity) {}

    private record Waiting<U>(U update, long sinceNanos) {}

    private final Settings settings;
    private final Owner<P, U> owner;
    private final RandomGenerator random;
    private final RumourQueue<S, Waiting<U>> queue;
    private boolean sendToAll;
    private long nextAt = NEVER;
    private long lastRoundAt = Long.MIN_VALUE / 2;

    /** Creates rounds without updates. */
    public GossipRounds(Settings settings, Owner<P, U> owner, RandomGenerator random) {
        this.settings = settings;
        this.owner = owner;
        this.random = random;
        this.queue =
                new RumourQueue<>(settings.capacity(), waiting -> owner.sizeBytes(waiting.update()) + GROWTH_BYTES);
    }

    /**
     * Adds an update, which replaces an older one about the same subject.
     *
     * @param priority updates with a lower number are sent first
     */
    public void add(S subject, U update, int priority, long nowNanos) {
        queue.add(subject, new Waiting<>(update, nowNanos), priority);
        nextAt = Math.min(nextAt, Math.max(nowNanos, lastRoundAt + BURST_NANOS));
    }

    /** Sends the updates of the next round to all peers if they are few. */
    public void sendToAll() {
        sendToAll = true;
    }

    /** Returns updates to piggyback on another message. */
    @SuppressWarnings("MixedMutabilityReturnType") // Callers only read it, and a copy would cost time.
    public List<U> take(long nowNanos) {
        if (queue.isEmpty()) {
            return List.of();
        }
        int limit = RumourQueue.transmitLimit(settings.retransmit(), owner.nodes());
        List<Waiting<U>> taken = queue.take(settings.budgetBytes(), limit);
        List<U> updates = new ArrayList<>(taken.size());
        for (Waiting<U> waiting : taken) {
            updates.add(owner.aged(waiting.update(), nowNanos - waiting.sinceNanos()));
        }
        return updates;
    }

    /** Starts a round if one is due. */
    public void tick(long nowNanos) {
        if (nowNanos >= nextAt) {
            round(nowNanos);
        }
    }

    /** Sends updates to a few random peers, or to all after {@link #sendToAll}. */
    public void round(long nowNanos) {
        List<P> peers = owner.peers();
        if (sendToAll && peers.size() <= MAX_DIRECT) {
            // Counts as sent once. Otherwise the transmit limit would be reached before all peers
            // have the update.
            List<U> updates = take(nowNanos);
            for (int i = 0; i < peers.size() && !updates.isEmpty(); i++) {
                owner.send(peers.get(i), updates);
            }
        } else {
            sendToSome(peers, Math.min(settings.fanout(), peers.size()), nowNanos);
        }
        sendToAll = false;
        lastRoundAt = nowNanos;
        nextAt = queue.isEmpty() ? NEVER : nowNanos + settings.intervalNanos();
    }

    private void sendToSome(List<P> peers, int count, long nowNanos) {
        List<P> chosen = new ArrayList<>(count);
        for (int i = 0; i < count && !queue.isEmpty(); i++) {
            P to = peers.get(random.nextInt(peers.size()));
            for (int attempt = 0; attempt < 8 && contains(chosen, to); attempt++) {
                to = peers.get(random.nextInt(peers.size()));
            }
            chosen.add(to);
            owner.send(to, take(nowNanos));
        }
    }

    @SuppressWarnings("ReferenceEquality") // Only the same object counts.
    private static <P> boolean contains(List<P> chosen, P peer) {
        for (P each : chosen) {
            if (each == peer) {
                return true;
            }
        }
        return false;
    }

    /** Sends updates to one peer at once, in as many packets as needed. They are not counted. */
    public void send(P to, List<? extends U> updates) {
        int from = 0;
        while (from < updates.size()) {
            int end = pageEnd(updates, from);
            owner.send(to, List.copyOf(updates.subList(from, end)));
            from = end;
        }
    }

    /** Returns the end of the packet that begins with update {@code from}: one update at least. */
    public int pageEnd(List<? extends U> updates, int from) {
        int room = settings.budgetBytes();
        int end = from;
        while (end < updates.size()) {
            int size = owner.sizeBytes(updates.get(end));
            if (size > room && end > from) {
                break;
            }
            room -= size;
            end++;
        }
        return end;
    }

    /** Returns when {@link #tick} has something to do. */
    public long nextAt() {
        return owner.peers().isEmpty() ? NEVER : nextAt;
    }

    /** Returns the number of updates that wait. */
    public int waiting() {
        return queue.size();
    }

    /** Returns the number of updates that were dropped because too many waited. */
    public long dropped() {
        return queue.dropped();
    }
}
