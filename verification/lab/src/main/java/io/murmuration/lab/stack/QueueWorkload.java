package io.murmuration.lab.stack;

import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.QueueItem;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.queue.QueueCommand;
import io.murmuration.consensus.queue.QueueCommand.Action;
import io.murmuration.consensus.queue.QueueCommand.Claim;
import io.murmuration.consensus.queue.QueueCommand.Settlement;
import io.murmuration.consensus.queue.QueueMessages;
import io.murmuration.consensus.queue.QueuedItem;
import io.murmuration.consensus.queue.Subscription;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * A client between two restarts as a producer and consumer of a queue. The product's {@link
 * Subscription} consumes; the client works on an item for a while, then settles it. Some consumers
 * work on all their items at once, others have a few threads.
 */
final class QueueWorkload implements RecipeWorkload {

    private static final String QUEUE = "work";
    private static final int CAPACITY = 1_000_000;

    private final StackCluster cluster;
    private final ClientWorkload clientWorkload;
    private final SplittableRandom random;
    private final OwnSession session;
    private @Nullable Consumer consumer;
    private int puts;

    QueueWorkload(StackCluster cluster, ClientWorkload clientWorkload) {
        this.cluster = cluster;
        this.clientWorkload = clientWorkload;
        random = cluster.simulation().random("queues/" + clientWorkload.clientName());
        session = new OwnSession(clientWorkload, true);
    }

    @Override
    public void run() {
        if (!cluster.plan().has(StackPlan.Feature.QUEUES)) {
            return;
        }
        Consumer open = consumer;
        if (session.id() == 0) {
            session.open(300L + random.nextInt(1_200), () -> {});
        } else if (open == null) {
            consumer = new Consumer();
            consumer.subscription.start();
        } else if (!cluster.isCalm() && random.nextInt(40) == 0) {
            open.subscription.close();
        }
        if (session.id() != 0 && !cluster.workIsDone() && random.nextInt(3) == 0) {
            put();
        }
    }

    private void put() {
        List<QueueItem> items = new ArrayList<>();
        for (int i = random.nextInt(3); i >= 0; i--) {
            long delay = random.nextInt(4) == 0 ? random.nextInt(500) : 0;
            items.add(QueueItem.of(clientWorkload.clientName() + "/" + ++puts)
                    .withPriority(random.nextInt(2))
                    .delayedBy(Duration.ofMillis(delay)));
        }
        QueueCommand.Put put = new QueueCommand.Put(QUEUE, CAPACITY, items);
        byte[] command = QueueMessages.encode(put);
        cluster.oracle().queues().asks(put, command);
        new CoreRequests(clientWorkload.lockRequests(), session.id())
                .send(
                        command,
                        QueueMessages::decodeAnswer,
                        done -> cluster.tally().add(Count.ITEMS_PUT, items.size()),
                        refused -> {});
    }

    /** A consumer under one session. */
    private final class Consumer implements Subscription.Effects {

        private final CoreRequests requests = new CoreRequests(clientWorkload.lockRequests(), session.id());
        private final int threads = random.nextInt(3);
        private final int longestTask = threads == 0 || random.nextBoolean() ? 300 : 3;
        private final Subscription subscription = subscribe(new QueueCommand.Subscribe(
                QUEUE,
                session.id(),
                1 + random.nextInt(4),
                (200 + random.nextInt(2_000)) * StackPlan.MILLI,
                2 + random.nextInt(8),
                clientWorkload.clientName()));

        /** Items that no thread has begun to work on. */
        private final ArrayDeque<Claim> line = new ArrayDeque<>();

        private int busy;

        private Subscription subscribe(QueueCommand.Subscribe request) {
            return threads == 0 ? new Subscription(request, this) : Subscription.withThreads(threads, request, this);
        }

        @Override
        public void send(QueueCommand command) {
            byte[] encoded = QueueMessages.encode(command);
            cluster.oracle().queues().asks(command, encoded);
            requests.send(encoded, QueueMessages::decodeAnswer, subscription::answered, subscription::refused);
        }

        @Override
        public void watch(KeyRange claims, long fromRevision) {
            requests.watch(
                    claims,
                    fromRevision,
                    changed -> subscription.changed(changed, nowNanos()),
                    subscription::watchEnded);
        }

        @Override
        public void look(KeyRange claims) {
            requests.read(claims, found -> subscription.read(found.revision(), found.entries(), nowNanos()));
        }

        @Override
        public void delivered(Claim claim, QueuedItem item) {
            cluster.tally().add(item.deliveries() == 1 ? Count.ITEMS_DELIVERED : Count.ITEMS_DELIVERED_AGAIN);
            if (threads == 0) {
                work(claim);
                return;
            }
            cluster.oracle().queues().deliveries().waits(claim);
            line.add(claim);
            beginNext();
        }

        private void beginNext() {
            while (busy < threads && !line.isEmpty()) {
                busy++;
                work(line.remove());
            }
        }

        private long nowNanos() {
            return clientWorkload.lockRequests().process().nowNanos();
        }

        private void settle(Claim claim, Action action, long nanos) {
            subscription.settle(new Settlement(claim, action, nanos), nowNanos());
        }

        @Override
        public void wake(long nanos) {
            requests.later(nanos, subscription::woken);
        }

        @Override
        public List<Claim> takeBack() {
            List<Claim> taken = List.copyOf(line);
            line.clear();
            return taken;
        }

        private void work(Claim claim) {
            cluster.oracle().queues().deliveries().begins(claim);
            boolean calm = cluster.isCalm();
            int chance = calm ? 9 : random.nextInt(10);
            Action action = chance == 0 ? Action.RETRY : Action.ACKNOWLEDGE;
            long nanos = action == Action.RETRY ? random.nextInt(300) * StackPlan.MILLI : 0;
            if (chance == 1) {
                settle(claim, Action.EXTEND, 500 * StackPlan.MILLI);
            }
            long work = (calm ? 1 : random.nextInt(longestTask)) * StackPlan.MILLI;
            requests.later(work, () -> {
                settle(claim, action, nanos);
                busy--;
                beginNext();
            });
        }

        @Override
        public void settled(Settlement settlement, boolean held) {
            if (held && settlement.action() == Action.ACKNOWLEDGE) {
                cluster.oracle().queues().acknowledged(settlement.claim().item());
            }
        }

        @Override
        public void lost(Claim claim) {
            cluster.tally().add(Count.ITEMS_LOST_TO_OTHERS);
        }

        @Override
        public void over(@Nullable CoordinationException why) {
            Invariant.QUEUES.require(
                    why == null || why.reason() == Reason.UNKNOWN_SESSION,
                    () -> clientWorkload.client() + " cannot consume: " + why);
            requests.unwatch();
            consumer = null;
        }
    }

    /** Ends the consumer of a lost session. */
    @Override
    public void lost(long ended) {
        Consumer open = consumer;
        if (session.lost(ended) && open != null) {
            open.subscription.sessionLost(CoordinationException.refused(Reason.UNKNOWN_SESSION, "the session is lost"));
        }
    }

    @Override
    public @Nullable String inProgress() {
        return cluster.plan().has(StackPlan.Feature.QUEUES) && consumer == null
                ? clientWorkload.client() + " has no consumer"
                : null;
    }
}
