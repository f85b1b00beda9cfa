package io.murmuration.consensus;

import static io.murmuration.consensus.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.pattern.StatusReply;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.murmuration.consensus.CoordinationCommand.Consume;
import io.murmuration.consensus.CoordinationCommand.PutItems;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.DeadItem;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.QueueCounts;
import io.murmuration.consensus.api.QueueItem;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.consensus.internal.queue.QueueThreads;
import io.murmuration.consensus.queue.ItemState;
import io.murmuration.consensus.queue.QueueKey;
import io.murmuration.consensus.queue.QueuedItem;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** The public API of queues, on a cluster of one node. */
@Tag("real-time")
class QueueTest {

    private static final Duration LONG = Duration.ofSeconds(60);

    private static TestNode node;
    private static Coordination coordination;

    @BeforeAll
    static void start() {
        node = TestNode.joined("only", "murmuration.consensus { expect = 1 }", List.of());
        coordination = node.coordination;
        get(coordination.start());
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void everyItemIsWorkedOnOnceAndAcknowledged() throws InterruptedException {
        Queue queue = coordination.queue("work");
        Set<String> done = new ConcurrentSkipListSet<>();
        int count = 500;
        CountDownLatch all = new CountDownLatch(count);
        try (QueueConsumer consumer = queue.work(4, item -> {
            assertThat(done.add(item.text())).isTrue();
            all.countDown();
        })) {
            for (int i = 0; i < count; i++) {
                queue.put("item " + i);
            }
            assertThat(all.await(60, TimeUnit.SECONDS)).isTrue();
            get(consumer.stop());
        }

        assertThat(get(queue.counts())).isEqualTo(new QueueCounts("work", 0, 0, 0, 0, 0));
    }

    @Test
    void anItemThatFailsIsDeliveredAgain() throws InterruptedException {
        Queue queue = coordination.queue("failing");
        LinkedBlockingQueue<Integer> deliveries = new LinkedBlockingQueue<>();
        QueueConsumer consumer = queue.work(1, item -> {
            deliveries.add(item.deliveries());
            if (item.deliveries() == 1) {
                throw new IllegalStateException("the first time fails");
            }
        });
        assertThat(get(queue.put("again"))).isPositive();

        assertThat(deliveries.poll(60, TimeUnit.SECONDS)).isEqualTo(1);
        assertThat(deliveries.poll(60, TimeUnit.SECONDS)).isEqualTo(2);
        consumer.close();
    }

    @Test
    void theLogSaysThatAnItemIsDeadAfterItsLastDelivery() {
        LinkedBlockingQueue<String> logged = new LinkedBlockingQueue<>();
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                if (event.getFormattedMessage().contains("queue=last ")) {
                    logged.add(event.getFormattedMessage());
                }
            }
        };
        Logger log = (Logger) LoggerFactory.getLogger(QueueThreads.class);
        appender.start();
        log.addAppender(appender);
        Queue queue = coordination.queue("last").withDeliveries(2);
        QueueConsumer consumer = queue.work(1, item -> {
            throw new IllegalStateException("it always fails");
        });
        long number = get(queue.put("bad"));

        TestNode.await(queue::counts, counts -> counts.dead() == 1);

        assertThat(logged)
                .containsExactly(
                        "task failed: queue=last item=" + number + " delivery=1 again after=PT1S",
                        "task failed: queue=last item=" + number + " delivery=2 the item is dead now");
        consumer.close();
        log.detachAppender(appender);
    }

    @Test
    void pollClaimsOneItemUntilItIsSettled() throws InterruptedException {
        Queue queue = coordination.queue("poll");
        assertThat(queue.poll(Duration.ZERO)).isEmpty();
        get(queue.put(QueueItem.of("low"), QueueItem.of("high").withPriority(1)));

        Delivery first = queue.poll(LONG).orElseThrow();
        assertThat(first.text()).isEqualTo("high");
        assertThat(get(queue.counts())).isEqualTo(new QueueCounts("poll", 1, 0, 1, 0, 1));
        Txn guarded = Txn.onlyIf(first.guard(), Op.put("poll", "high"));
        assertThat(get(coordination.kv().commit(guarded)).succeeded()).isTrue();
        get(first.acknowledge());

        assertThat(get(coordination.kv().commit(guarded)).succeeded()).isFalse();
        assertThat(first.acknowledge())
                .failsWithin(LONG)
                .withThrowableThat()
                .withMessageContaining("is no longer claimed by this consumer");
        Delivery second = queue.poll(LONG).orElseThrow();
        assertThat(second.text()).isEqualTo("low");
        get(second.retryAfter(Duration.ZERO));
        assertThat(queue.poll(LONG).orElseThrow().deliveries()).isEqualTo(2);
    }

    /** An item that the consumer of the last call gets while it closes is late for the next one. */
    @Test
    void pollInALoopClaimsEachItemOnceAndInOrder() throws InterruptedException {
        List<String> order = List.of("first", "second", "third");
        Queue queue = coordination.queue("order");
        get(queue.put(
                QueueItem.of("third"),
                QueueItem.of("first").withPriority(9),
                QueueItem.of("second").withPriority(5)));
        long revision = get(coordination.kv().status()).revision();
        LinkedBlockingQueue<String> claims = new LinkedBlockingQueue<>();
        WatchSpec all = WatchSpec.of(QueueKey.items("order", ItemState.CLAIMED)).from(revision);
        try (WatchHandle watch = coordination.kv().watch(all, event -> {
            if (event instanceof WatchEvent.Changed changed) {
                changed.changes().stream()
                        .filter(change -> !change.isDelete())
                        .forEach(change -> claims.add(
                                QueuedItem.of(change.entry()).content().utf8()));
            }
        })) {
            for (String next : order) {
                Delivery item = queue.poll(LONG).orElseThrow();
                assertThat(item.text()).isEqualTo(next);
                get(item.acknowledge());
            }
            for (String next : order) {
                assertThat(claims.poll(60, TimeUnit.SECONDS)).isEqualTo(next);
            }
            assertThat(watch.isOver()).isFalse();
        }
    }

    /** The claim of an item that waits in this process would end, and count as a delivery. */
    @Test
    void nothingWaitsInTheProcessBehindALongTask() throws InterruptedException {
        Queue queue = coordination.queue("backlog");
        get(queue.put(items("short", 40)));
        get(queue.put("long"));
        get(queue.put(items("behind", 20)));
        CountDownLatch mayEnd = new CountDownLatch(1);
        LinkedBlockingQueue<String> runs = new LinkedBlockingQueue<>();
        QueueConsumer consumer = queue.work(1, item -> {
            if (item.text().equals("long")) {
                mayEnd.await();
            }
            runs.add(item.text() + " " + item.deliveries());
        });

        // While tasks are short, some wait.
        TestNode.await(queue::counts, counts -> counts.ready() == 20 && counts.claimed() == 1);
        mayEnd.countDown();

        TestNode.await(queue::counts, new QueueCounts("backlog", 0, 0, 0, 0, 1)::equals);
        assertThat(runs).hasSize(61).doesNotHaveDuplicates().allMatch(run -> run.endsWith(" 1"));
        consumer.close();
    }

    private static QueueItem[] items(String name, int count) {
        return IntStream.range(0, count).mapToObj(i -> QueueItem.of(name + i)).toArray(QueueItem[]::new);
    }

    /** What a consumer gets at once is larger than a message between nodes may be. */
    @Test
    void aConsumerGetsAllItemsHoweverLargeTheyAre() throws InterruptedException {
        Queue queue = coordination.queue("large");
        for (int i = 0; i < 16; i++) {
            get(queue.put(Bytes.wrap(new byte[1_000_000])));
        }
        CountDownLatch all = new CountDownLatch(16);
        try (QueueConsumer consumer = queue.consume(item -> all.countDown())) {
            assertThat(all.await(60, TimeUnit.SECONDS)).isTrue();
            get(consumer.stop());
        }
        assertThat(get(queue.deleteReady())).isEqualTo(16);
    }

    @Test
    void anActorPutsItemsByMessageAndAnotherConsumesThemUntilItStops() {
        Queue queue = coordination.queue("actors");
        TestProbe<StatusReply<Long>> put = node.kit.createTestProbe();
        TestProbe<StatusReply<QueueConsumer>> handle = node.kit.createTestProbe();
        TestProbe<Delivery> consumer = node.kit.createTestProbe();
        coordination.manager().tell(new Consume(queue, consumer.ref(), handle.ref()));
        assertThat(handle.receiveMessage(LONG).isSuccess()).isTrue();

        List<QueueItem> items = List.of(QueueItem.of("one"), QueueItem.of("two"), QueueItem.of("three"));
        coordination.manager().tell(new PutItems(queue, items, put.ref()));

        Delivery one = consumer.receiveMessage(LONG);
        assertThat(one.number()).isEqualTo(put.receiveMessage(LONG).getValue());
        get(one.acknowledge());
        get(consumer.receiveMessage(LONG).retryAfter(Duration.ZERO));
        assertThat(consumer.receiveMessage(LONG).text()).isEqualTo("three");
        assertThat(consumer.receiveMessage(LONG)).returns("two", Delivery::text).returns(2, Delivery::deliveries);
        consumer.stop();
        TestNode.await(queue::counts, new QueueCounts("actors", 2, 0, 0, 0, 0)::equals);
    }

    /**
     * Lets actors read batches of four until "bad" is dead, and returns the dead items. Each actor
     * stops when it has read "bad", or else at the end of its batch.
     */
    private List<String> deadOfBatches(int position, int deliveries, boolean stopsAtOnce) throws InterruptedException {
        Queue queue = coordination
                .queue("batch " + position + " " + deliveries + " " + stopsAtOnce)
                .withPrefetch(4)
                .withDeliveries(deliveries);
        get(queue.put(IntStream.range(0, 12)
                .mapToObj(i -> QueueItem.of(i == position ? "bad" : "good " + i))
                .toArray(QueueItem[]::new)));
        List<String> dead = List.of();
        for (int life = 0; life < deliveries + 3 && !dead.contains("bad"); life++) {
            TestProbe<Delivery> consumer = node.kit.createTestProbe();
            coordination
                    .manager()
                    .tell(new Consume(queue, consumer.ref(), node.kit.system().ignoreRef()));
            for (int i = 0; i < (stopsAtOnce ? position + 1 : 4); i++) {
                assertThat(consumer.receiveMessage(LONG).text()).isNotEmpty();
            }
            consumer.stop();
            TestNode.await(queue::counts, counts -> counts.consumers() == 0);
            dead = get(queue.deadItems(12)).stream().map(DeadItem::text).toList();
        }
        return dead;
    }

    @Test
    void anItemThatStopsEachActorBecomesDeadAndThoseReadBeforeItDoNot() throws InterruptedException {
        for (int position = 0; position < 4; position++) {
            assertThat(deadOfBatches(position, 3, true)).containsExactly("bad");
        }
    }

    @Test
    void anItemThatStopsEachActorAfterItsBatchBecomesDeadAndLaterBatchesDoNot() throws InterruptedException {
        assertThat(deadOfBatches(0, 2, false)).containsExactly("bad", "good 1", "good 2", "good 3");
        assertThat(deadOfBatches(2, 2, false)).containsExactly("bad", "good 3");
        assertThat(deadOfBatches(3, 2, false)).containsExactly("bad");
        assertThat(deadOfBatches(1, 1, false)).containsExactly("good 0", "bad", "good 2", "good 3");
    }

    @Test
    void anItemThatStopsEachActorBecomesDeadAndThoseBehindItDoNot() throws InterruptedException {
        for (boolean closes : List.of(false, true)) {
            Queue queue = coordination.queue("poison " + closes).withDeliveries(2);
            get(queue.put(QueueItem.of("bad"), QueueItem.of("good")));
            for (int life = 0; life < 2; life++) {
                TestProbe<StatusReply<QueueConsumer>> handle = node.kit.createTestProbe();
                TestProbe<Delivery> consumer = node.kit.createTestProbe();
                coordination.manager().tell(new Consume(queue, consumer.ref(), handle.ref()));
                assertThat(consumer.receiveMessage(LONG).text()).isEqualTo("bad");
                if (closes) {
                    handle.receiveMessage(LONG).getValue().close(); // as an actor does on PostStop
                }
                consumer.stop();
                TestNode.await(queue::counts, counts -> counts.consumers() == 0);
            }

            assertThat(get(queue.deadItems(9))).extracting(DeadItem::text).containsExactly("bad");
            assertThat(queue.poll(LONG)).get().returns("good", Delivery::text).returns(1, Delivery::deliveries);
        }
    }

    @Test
    void anActorCanStopConsumingAndHearsOfBadLimits() {
        Queue queue = coordination.queue("handle");
        TestProbe<StatusReply<QueueConsumer>> handle = node.kit.createTestProbe();
        TestProbe<Delivery> consumer = node.kit.createTestProbe();
        coordination.manager().tell(new Consume(queue.withPrefetch(0), consumer.ref(), handle.ref()));
        assertThat(handle.receiveMessage(LONG).getError())
                .hasMessage("the prefetch of a consumer is 0: choose 1 to 1000");
        coordination.manager().tell(new Consume(queue, consumer.ref(), handle.ref()));
        TestNode.await(queue::counts, counts -> counts.consumers() == 1);

        get(handle.receiveMessage(LONG).getValue().stop());

        assertThat(get(queue.counts()).consumers()).isZero();
    }

    @Test
    void deadItemsAreShownWithTheirNumbersAndHandledOneByOne() throws InterruptedException {
        Queue queue = coordination.queue("dead").withDeliveries(2);
        long first = get(queue.put(QueueItem.of("one").withPriority(3), QueueItem.of("two"), QueueItem.of("three")));
        for (int i = 0; i < 6; i++) {
            get(queue.poll(LONG).orElseThrow().retryAfter(Duration.ZERO));
        }
        assertThat(get(queue.deadItems(2)))
                .containsExactly(
                        new DeadItem(first, 3, 2, Bytes.of("one")), new DeadItem(first + 1, 0, 2, Bytes.of("two")));

        assertThat(get(queue.deleteDead(first))).isTrue();
        assertThat(get(queue.deleteDead(first))).isFalse();
        assertThat(get(queue.retryDead(first + 2))).isTrue();

        assertThat(get(queue.deadItems(9))).extracting(DeadItem::text).containsExactly("two");
        assertThat(queue.poll(LONG)).get().returns("three", Delivery::text).returns(1, Delivery::deliveries);
    }

    @Test
    void badLimitsAreRefusedAndNothingChanges() {
        Queue queue = coordination.queue("limits");
        assertThatThrownBy(() -> QueueItem.of("x").withPriority(300))
                .hasMessage("the priority of an item is 300: choose 0 to 255");
        assertThatThrownBy(() -> QueueItem.of("x").delayedBy(Duration.ofDays(367)))
                .hasMessageContaining("choose 0 to 366 days");
        assertThat(queue.withCapacity(0).put("none"))
                .failsWithin(LONG)
                .withThrowableThat()
                .withMessageContaining("the capacity of a queue is 0: choose 1 to 100000000");
        assertThatThrownBy(() -> queue.withPrefetch(0).consume(item -> {}))
                .hasMessage("the prefetch of a consumer is 0: choose 1 to 1000");
        assertThatThrownBy(() -> coordination.queue("a#b")).hasMessageContaining("must not contain #");
        assertThat(get(coordination.queues())).extracting(QueueCounts::name).doesNotContain("limits");
    }

    @Test
    void aTaskMayStopItsConsumerAndAllRunningTasksKeepTheirItems() {
        Queue queue = coordination.queue("stopped-by-task");
        get(queue.put(QueueItem.of("other"), QueueItem.of("stop")));
        CompletableFuture<QueueConsumer> consumer = new CompletableFuture<>();
        CountDownLatch bothRun = new CountDownLatch(2);
        CountDownLatch stopped = new CountDownLatch(1);
        consumer.complete(queue.work(2, item -> {
            bothRun.countDown();
            bothRun.await();
            if (item.text().equals("stop")) {
                consumer.get().stop().toCompletableFuture().join();
                stopped.countDown();
            }
            stopped.await();
        }));

        TestNode.await(queue::counts, counts -> stopped.getCount() == 0 && counts.consumers() == 0);

        assertThat(get(queue.counts())).isEqualTo(new QueueCounts("stopped-by-task", 0, 0, 0, 0, 0));
    }

    @Test
    void aConsumerThatWaitsForItsLastTaskLeavesOtherItemsToOthers() {
        Queue queue = coordination.queue("closing");
        CompletableFuture<Boolean> runs = new CompletableFuture<>();
        CountDownLatch mayEnd = new CountDownLatch(1);
        QueueConsumer consumer = queue.work(4, item -> {
            runs.complete(true);
            mayEnd.await();
        });
        get(queue.put("long"));
        get(runs);
        Thread closing = new Thread(consumer::close);
        closing.start();
        try {
            TestNode.await(queue::counts, counts -> closing.getState() == Thread.State.WAITING);

            get(queue.put(items("later", 5)));

            TestNode.await(queue::counts, new QueueCounts("closing", 5, 0, 1, 0, 1)::equals);
        } finally {
            mayEnd.countDown();
        }
        TestNode.await(queue::counts, new QueueCounts("closing", 5, 0, 0, 0, 0)::equals);
    }
}
