package io.murmuration.consensus.internal.queue;

import io.murmuration.consensus.Session;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.internal.client.ClientFuture;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.internal.client.SessionRequests;
import io.murmuration.consensus.queue.QueueCommand;
import io.murmuration.consensus.queue.QueueCommand.Claim;
import io.murmuration.consensus.queue.QueueCommand.Settlement;
import io.murmuration.consensus.queue.QueueMessages;
import io.murmuration.consensus.queue.QueuedItem;
import io.murmuration.consensus.queue.Subscription;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A consumer under one session. Runs the effects of its {@link Subscription}, and contains no
 * rules. Runs on the client's thread.
 */
public final class ConsumerCall implements Subscription.Effects {

    /** Receives what happens, on the client's thread. */
    public interface Listener {

        /** The cluster knows the consumer. */
        void registered();

        void delivered(ClaimedItem item);

        /** Returns the items that no thread has begun to work on, and never will. */
        List<Claim> takeBack();

        /**
         * The consumer is removed.
         *
         * @param why null if it was closed
         */
        void over(@Nullable CoordinationException why);
    }

    private final SessionRequests requests;
    private final Listener listener;
    private final Subscription subscription;
    private final IdentityHashMap<Settlement, CompletableFuture<Boolean>> settling = new IdentityHashMap<>();
    private final Map<Claim, ClaimedItem> claimed = new HashMap<>();
    private final AtomicLong reads = new AtomicLong();
    private final int deliveriesMax;

    /**
     * Creates a consumer, to be started on the client's thread.
     *
     * @param threads that work on its items; 0 = none, they are settled at any time
     */
    public ConsumerCall(
            GroupClient groupClient, Session session, QueueCommand.Subscribe request, int threads, Listener listener) {
        requests = new SessionRequests(groupClient, session);
        this.listener = listener;
        deliveriesMax = request.deliveriesMax();
        subscription =
                threads == 0 ? new Subscription(request, this) : Subscription.withThreads(threads, request, this);
    }

    /** Passes the threads on to the next consumer, before that is started. This one is over. */
    public void passThreadsTo(ConsumerCall next) {
        subscription.passThreadsTo(next.subscription);
    }

    /** Registers the consumer. */
    public void start() {
        subscription.start();
        requests.begin(subscription::sessionLost);
    }

    /** Gets no item after the next one that is settled. */
    public void takeNoMore() {
        subscription.takeNoMore();
    }

    /** Keeps only the items whose tasks run. */
    public void drain() {
        subscription.drain();
    }

    long nextRead() {
        return reads.incrementAndGet();
    }

    /**
     * Counts the delivery of the items that may have stopped an actor. Of those that it has read
     * and not settled, they are the ones that were delivered most often. If that makes them dead,
     * only the one read last counts, unless no item may be delivered twice. No other item becomes a
     * suspect meanwhile, so the guilty one has its turn.
     */
    public void retryRead() {
        Map<Claim, ClaimedItem> open = new HashMap<>(claimed);
        settling.keySet().stream()
                .filter(each -> each.action() != QueueCommand.Action.EXTEND)
                .forEach(each -> open.remove(each.claim()));
        List<ClaimedItem> read =
                open.values().stream().filter(each -> each.lastRead() > 0).toList();
        int most =
                read.stream().mapToInt(each -> each.item().deliveries()).max().orElse(0);
        List<ClaimedItem> suspects =
                read.stream().filter(each -> each.item().deliveries() == most).toList();
        if (most >= deliveriesMax && deliveriesMax > 1) {
            suspects = List.of(Collections.max(suspects, Comparator.comparingLong(ClaimedItem::lastRead)));
        }
        for (ClaimedItem item : suspects) {
            subscription.settle(new Settlement(item.claim(), QueueCommand.Action.RETRY, 0), requests.nowNanos());
        }
    }

    /** Removes the consumer. */
    public void close() {
        requests.run(subscription::close);
    }

    /**
     * Ends or extends a claim, on any thread.
     *
     * @return whether the consumer had the claim
     */
    CompletableFuture<Boolean> settle(Settlement settlement) {
        CompletableFuture<Boolean> done = new ClientFuture<>();
        requests.run(() -> {
            settling.put(settlement, done);
            subscription.settle(settlement, requests.nowNanos());
        });
        return done;
    }

    @Override
    public void send(QueueCommand command) {
        requests.send(
                () -> QueueMessages.encode(command),
                QueueMessages::decodeAnswer,
                subscription::answered,
                subscription::refused);
    }

    @Override
    public void watch(KeyRange claims, long fromRevision) {
        listener.registered();
        requests.watch(
                claims,
                fromRevision,
                changed -> subscription.changed(changed, requests.nowNanos()),
                subscription::watchEnded);
    }

    @Override
    public void look(KeyRange claims) {
        requests.read(claims, found -> subscription.read(found.revision(), found.entries(), requests.nowNanos()));
    }

    @Override
    public void delivered(Claim claim, QueuedItem item) {
        ClaimedItem mine = new ClaimedItem(this, claim, item, subscription.key(claim));
        claimed.put(claim, mine);
        listener.delivered(mine);
    }

    @Override
    public void wake(long nanos) {
        requests.after(Duration.ofNanos(nanos), subscription::woken);
    }

    @Override
    public List<Claim> takeBack() {
        return listener.takeBack();
    }

    @Override
    public void settled(Settlement settlement, boolean held) {
        if (!held || settlement.action() != QueueCommand.Action.EXTEND) {
            ClaimedItem over = claimed.remove(settlement.claim());
            if (over != null) {
                over.settled();
            }
        }
        CompletableFuture<Boolean> done = settling.remove(settlement);
        if (done != null) {
            done.complete(held);
        }
    }

    @Override
    public void lost(Claim claim) {
        ClaimedItem gone = claimed.remove(claim);
        if (gone != null) {
            gone.lost();
        }
    }

    @Override
    public void over(@Nullable CoordinationException why) {
        requests.end();
        listener.over(why);
    }
}
