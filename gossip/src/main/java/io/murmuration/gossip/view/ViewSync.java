package io.murmuration.gossip.view;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Makes views equal that gossip has left different. When the digest of a peer has differed for a
 * while, both nodes compare their buckets and exchange the entries in those that differ. So the
 * cost depends on the difference, not on the size. Each page is acknowledged.
 *
 * <p>Not thread-safe: one owner at a time.
 *
 * @param <P> a peer
 * @param <U> an update
 */
public final class ViewSync<P extends ViewSync.Peer, U> {

    /** Later than all times. */
    public static final long NEVER = Long.MAX_VALUE;

    private static final long RESEND_NANOS = 400_000_000;
    private static final int MAX_TRIES = 10;
    private static final long PAUSE_NANOS = 1_000_000_000;

    /** If no difference was seen for so long, gossip has resolved it. */
    private static final long FORGET_NANOS = 5_000_000_000L;

    /** The limit of peers that are answered at the same time. */
    private static final int MAX_ANSWERS = 8;

    /** Another node, with what this one remembers of its digest. */
    public abstract static class Peer {

        /** Since when the digest has differed from this node's; {@link #NEVER} if it is equal. */
        private long differsSince = NEVER;

        /** Returns the process; a value with equals and hashCode. */
        public abstract Object id();
    }

    /**
     * Part of the updates of one side.
     *
     * @param answer whether the sender was asked for them
     * @param mask the buckets that differ
     */
    public record Page<U>(long session, int number, boolean last, boolean answer, long mask, List<U> updates) {}

    /** What the owner knows of its view, and how it sends messages. */
    public interface Owner<P, U> {

        /** Returns the digest of this node's view. */
        ViewDigest digest();

        /** Returns the updates that tell all of the buckets in a mask. */
        List<U> updatesIn(long mask);

        /** Returns the end of the page that begins with update {@code from}. */
        int pageEnd(List<U> updates, int from);

        /** Sends this node's buckets. */
        void offer(P peer, long session, List<Long> buckets);

        /** Sends a page. */
        void send(P peer, Page<U> page);

        /** Confirms a page. */
        void acknowledge(P peer, long session, int page, boolean answer);

        /** Processes the updates of a page. */
        void received(P peer, List<U> updates);
    }

    /** One direction of an exchange: sends pages and waits for their acknowledgements. */
    private final class Sending {
        final P peer;
        final long session;
        final boolean answer;
        final long mask;
        final List<U> updates;
        int page;
        int from;
        int to;
        int tries;
        long resendAt;

        Sending(P peer, long session, boolean answer, long mask) {
            this.peer = peer;
            this.session = session;
            this.answer = answer;
            this.mask = mask;
            this.updates = owner.updatesIn(mask);
        }

        boolean isLast() {
            return to == updates.size();
        }

        void send(long nowNanos) {
            to = owner.pageEnd(updates, from);
            tries++;
            resendAt = nowNanos + RESEND_NANOS;
            owner.send(peer, new Page<>(session, page, isLast(), answer, mask, List.copyOf(updates.subList(from, to))));
        }

        /** Sends the next page. Returns false if there is none. */
        boolean advance(long nowNanos) {
            if (isLast()) {
                return false;
            }
            from = to;
            page++;
            tries = 0;
            send(nowNanos);
            return true;
        }
    }

    private final Owner<P, U> owner;
    private final RandomGenerator random;
    private final long afterNanos;
    private final Map<Object, Sending> answering = new LinkedHashMap<>();
    private @Nullable P partner;
    private @Nullable Sending own;
    private long session;
    private long timeoutAt;
    private long offerAt;
    private int expectedPage;
    private long differsSince = NEVER;
    private long differedAt;
    private long notBefore;
    private long begun;

    /** @param afterNanos views that differ for so long are compared */
    public ViewSync(Owner<P, U> owner, RandomGenerator random, long afterNanos) {
        this.owner = owner;
        this.random = random;
        this.afterNanos = afterNanos;
    }

    /** Processes a peer's digest. Starts a comparison when the views have differed for too long. */
    public void observe(P peer, long digest, long nowNanos) {
        Peer seen = peer;
        if (digest == owner.digest().value()) {
            // This does not show that other peers agree. If it reset their differences too, and
            // half of a small cluster had another view, no node would ever start a comparison.
            seen.differsSince = NEVER;
            return;
        }
        if (seen.differsSince == NEVER) {
            seen.differsSince = nowNanos;
        }
        if (differsSince == NEVER || nowNanos - differedAt > FORGET_NANOS) {
            differsSince = nowNanos;
        }
        differedAt = nowNanos;
        if (nowNanos - Math.min(differsSince, seen.differsSince) >= afterNanos) {
            begin(peer, nowNanos);
        }
    }

    /**
     * Starts a comparison at once if the digests differ. Used after a join, and after a partition.
     */
    public void meet(P peer, long digest, long nowNanos) {
        if (digest != owner.digest().value()) {
            notBefore = Math.min(notBefore, nowNanos);
            begin(peer, nowNanos);
        }
    }

    private void begin(P peer, long nowNanos) {
        if (partner != null || nowNanos < notBefore) {
            return;
        }
        partner = peer;
        session = random.nextLong();
        expectedPage = 0;
        timeoutAt = nowNanos + MAX_TRIES * RESEND_NANOS;
        begun++;
        offer(peer, nowNanos);
    }

    /**
     * Sends the offer. It is repeated until the first page arrives, since either packet may be
     * lost.
     */
    private void offer(P peer, long nowNanos) {
        offerAt = nowNanos + RESEND_NANOS;
        List<Long> buckets = new ArrayList<>(ViewDigest.BUCKETS);
        for (int bucket = 0; bucket < ViewDigest.BUCKETS; bucket++) {
            buckets.add(owner.digest().bucket(bucket));
        }
        owner.offer(peer, session, buckets);
    }

    private void end(long nowNanos) {
        Peer last = partner;
        if (last != null) {
            last.differsSince = NEVER;
        }
        partner = null;
        own = null;
        differsSince = NEVER;
        notBefore = nowNanos + PAUSE_NANOS + random.nextLong(PAUSE_NANOS);
    }

    /** Processes the buckets of a peer, and answers with the updates of those that differ. */
    public void onOffer(P from, long theirSession, List<Long> buckets, long nowNanos) {
        if (buckets.size() != ViewDigest.BUCKETS
                || (answering.size() >= MAX_ANSWERS && !answering.containsKey(from.id()))) {
            return;
        }
        long[] theirs = new long[ViewDigest.BUCKETS];
        for (int bucket = 0; bucket < theirs.length; bucket++) {
            theirs[bucket] = buckets.get(bucket);
        }
        long mask = BucketSync.differing(owner.digest().toArray(), theirs);
        Sending sending = new Sending(from, theirSession, true, mask);
        answering.put(from.id(), sending);
        sending.send(nowNanos);
    }

    /** Processes a page, and answers the last one with this node's updates. */
    @SuppressWarnings("ReferenceEquality") // Only the same object counts.
    public void onPage(P from, Page<U> page, long nowNanos) {
        if (!page.answer()) {
            owner.acknowledge(from, page.session(), page.number(), false);
            owner.received(from, page.updates());
            return;
        }
        if (partner != from || page.session() != session) {
            return;
        }
        owner.acknowledge(from, page.session(), page.number(), true);
        if (page.number() != expectedPage || own != null) {
            return; // A repeated page: only its acknowledgement was lost.
        }
        timeoutAt = nowNanos + MAX_TRIES * RESEND_NANOS;
        expectedPage++;
        // Created before the page is processed, so that updates from this page are not sent back.
        Sending back = page.last() ? new Sending(from, session, false, page.mask()) : null;
        owner.received(from, page.updates());
        if (back != null) {
            own = back;
            back.send(nowNanos);
        }
    }

    /** Processes the confirmation of a page. */
    public void onAcknowledged(P from, long ofSession, int page, boolean answer, long nowNanos) {
        Sending sending = answer ? answering.get(from.id()) : own;
        if (sending == null || sending.session != ofSession || sending.page != page) {
            return;
        }
        if (!sending.advance(nowNanos)) {
            if (answer) {
                answering.remove(from.id());
            } else {
                end(nowNanos);
            }
        } else if (!answer) {
            timeoutAt = nowNanos + MAX_TRIES * RESEND_NANOS;
        }
    }

    /** Repeats what was not answered, and gives up when it was repeated too often. */
    public void tick(long nowNanos) {
        Iterator<Sending> answers = answering.values().iterator();
        while (answers.hasNext()) {
            Sending sending = answers.next();
            if (nowNanos >= sending.resendAt) {
                if (sending.tries >= MAX_TRIES) {
                    answers.remove();
                } else {
                    sending.send(nowNanos);
                }
            }
        }
        if (partner != null && nowNanos >= timeoutAt) {
            end(nowNanos);
        }
        if (partner != null && expectedPage == 0 && nowNanos >= offerAt) {
            offer(partner, nowNanos);
        }
        if (own != null && nowNanos >= own.resendAt) {
            own.send(nowNanos);
        }
    }

    /** Returns when {@link #tick} has something to do. */
    public long nextAt() {
        long next = partner == null ? NEVER : timeoutAt;
        if (partner != null && expectedPage == 0) {
            next = Math.min(next, offerAt);
        }
        if (own != null) {
            next = Math.min(next, own.resendAt);
        }
        for (Sending sending : answering.values()) {
            next = Math.min(next, sending.resendAt);
        }
        return next;
    }

    /** Returns whether this node has begun a comparison, and pages of the peer are still due. */
    public boolean awaitsPages() {
        return partner != null && own == null;
    }

    /** Returns the number of comparisons that this node has started. */
    public long begun() {
        return begun;
    }
}
