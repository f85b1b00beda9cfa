package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.DurableObjectTopic;
import io.murmuration.consensus.DurableTopic;
import io.murmuration.consensus.DurableTopic.Start;
import io.murmuration.consensus.Election;
import io.murmuration.consensus.ObjectQueue;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.testkit.junit.MurmurationTest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One consumer for a name, messages that always fail, and objects as payloads. */
@Tag("real-time")
@MurmurationTest(nodes = 1)
class TopicConsumersTest {

    private static final Duration MOMENT = Duration.ofSeconds(1);

    record Order(String article, int count) {}

    private final List<String> handled = new CopyOnWriteArrayList<>();

    private static DurableTopic orders(Node node) {
        return node.coordination().topic("orders").withExecutor(Runnable::run);
    }

    private void handle(DurableTopic.Message message) {
        if (message.text().equals("poison")) {
            throw new IllegalStateException("no such article");
        }
        handled.add(message.text());
    }

    private static DurableTopic.SubscriberReport billing(Cluster cluster) {
        return cluster.await(orders(cluster.node(1)).report()).subscribers().get(0);
    }

    /** A consumer begins on a thread of its own, for which the cluster's time does not wait. */
    private static void until(Cluster cluster, Callable<Boolean> condition) {
        Awaitility.await()
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .atMost(Duration.ofSeconds(60))
                .until(() -> {
                    cluster.time().advance(Duration.ofMillis(50));
                    return condition.call();
                });
    }

    @Test
    @MurmurationTest(nodes = 3)
    void oneNodeConsumesAndAnotherGoesOnWhenThatDies(Cluster cluster) {
        List<Node> consumers = new CopyOnWriteArrayList<>();
        for (Node node : cluster.nodes()) {
            orders(node).consume("billing", Start.oldest(), message -> {
                consumers.add(node);
                handle(message);
            });
        }
        cluster.await(orders(cluster.node(1)).publish("first"));
        until(cluster, () -> !handled.isEmpty());
        cluster.time().advance(Duration.ofSeconds(3));

        cluster.faults().crash(consumers.get(0));
        cluster.await(orders(cluster.leader()).publish("second"));
        until(cluster, () -> handled.size() > 1);
        cluster.time().advance(Duration.ofSeconds(3));

        assertThat(handled).containsExactly("first", "second");
        assertThat(consumers).doesNotHaveDuplicates();
    }

    @Test
    void aMessageThatAlwaysFailsIsReportedAndSkippedOnRequest(Cluster cluster) {
        DurableTopic topic = orders(cluster.node(1));
        topic.subscribe("billing", Start.oldest(), this::handle);
        cluster.time().advance(MOMENT);
        assertThat(cluster.await(topic.skip("billing"))).isEmpty();
        cluster.await(topic.publishAll(List.of(Bytes.of("poison"), Bytes.of("tea"))));
        cluster.time().advance(Duration.ofMinutes(3));

        assertThat(billing(cluster).lag()).isEqualTo(2);
        assertThat(billing(cluster).problem()).contains("no such article");
        assertThat(cluster.await(topic.skip("billing"))).hasValue(1);
        cluster.time().advance(MOMENT.multipliedBy(2));

        assertThat(handled).containsExactly("tea");
        assertThat(billing(cluster)).isEqualTo(new DurableTopic.SubscriberReport("billing", 2, 0, 0, ""));
    }

    @Test
    void aPolicySkipsAMessageAfterItsAttempts(Cluster cluster) {
        DurableTopic topic = orders(cluster.node(1));
        AtomicInteger calls = new AtomicInteger();
        cluster.await(topic.publishAll(List.of(Bytes.of("poison"), Bytes.of("poison"), Bytes.of("tea"))));

        topic.skippingAfter(3).subscribe("billing", Start.oldest(), message -> {
            calls.incrementAndGet();
            handle(message);
        });
        cluster.time().advance(Duration.ofSeconds(5));

        assertThat(handled).containsExactly("tea");
        assertThat(calls).hasValue(7);
        assertThatThrownBy(() -> topic.skippingAfter(0)).hasMessageContaining("choose 1 or more");
    }

    @Test
    void objectsAreStoredAsJsonAndOneThatCannotBeReadHoldsItsSubscriber(Cluster cluster) {
        DurableObjectTopic<Order> topic = orders(cluster.node(1)).as(Order.class);
        List<Order> orders = new CopyOnWriteArrayList<>();
        topic.subscribe("billing", Start.oldest(), orders::add);
        topic.bytes().subscribe(Start.oldest(), this::handle);

        cluster.await(topic.publish(new Order("tea", 2)));
        cluster.await(topic.bytes().publish("[]"));
        cluster.time().advance(Duration.ofSeconds(5));

        assertThat(orders).containsExactly(new Order("tea", 2));
        assertThat(handled).containsExactly("{\"article\":\"tea\",\"count\":2}", "[]");
        assertThat(billing(cluster).problem()).contains("UnreadablePayloadException");
    }

    @Test
    void aQueueHasObjectsAsItems(Cluster cluster) {
        ObjectQueue<Order> queue = cluster.node(1).coordination().queue("orders", Order.class);
        List<Order> orders = new CopyOnWriteArrayList<>();
        cluster.await(queue.put(new Order("tea", 2)));

        queue.work(1, orders::add);
        until(cluster, () -> !orders.isEmpty());

        assertThat(orders).containsExactly(new Order("tea", 2));
    }

    @Test
    void aConsumerWhoseMessagesAreNoLongerKeptGoesOnAfterASkip(Cluster cluster) {
        DurableTopic topic = orders(cluster.node(1));
        DurableTopic.Subscription early = topic.subscribe("billing", Start.now(), this::handle);
        cluster.await(early.started());
        cluster.await(early.stop());
        cluster.await(topic.publishAll(List.of(Bytes.of("a"), Bytes.of("b"), Bytes.of("c"))));
        cluster.await(topic.retain(1, 100));
        topic.consume("billing", Start.now(), this::handle);
        assertThat(billing(cluster).problem()).contains("no longer kept");

        assertThat(cluster.await(topic.skip("billing"))).hasValue(2);
        until(cluster, () -> !handled.isEmpty());

        assertThat(handled).containsExactly("c");
    }

    @Test
    void aSubscriberThatFailsAfterItWasForgottenIsListedAgain(Cluster cluster) {
        DurableTopic topic = orders(cluster.node(1));
        cluster.await(topic.subscribe("billing", Start.oldest(), this::handle).started());
        cluster.await(topic.forget("billing"));
        cluster.await(topic.publishAll(List.of(Bytes.of("poison"), Bytes.of("tea"))));
        cluster.time().advance(MOMENT);

        assertThat(billing(cluster).problem()).contains("no such article");
        assertThat(cluster.await(topic.skip("billing"))).hasValue(1);
        cluster.time().advance(MOMENT.multipliedBy(2));
        assertThat(handled).containsExactly("tea");
    }

    @Test
    void aListenerThatHangsIsReportedAndInterruptedBySkip(Cluster cluster) {
        DurableTopic topic = cluster.node(1).coordination().topic("orders");
        cluster.await(topic.publishAll(List.of(Bytes.of("hang"), Bytes.of("tea"))));
        cluster.await(topic.subscribe("billing", Start.oldest(), message -> {
                    if (message.position() == 1) {
                        new CountDownLatch(1).await();
                    }
                    handle(message);
                })
                .started());

        until(cluster, () -> billing(cluster).problem().contains("has not returned for 30 s"));
        assertThat(cluster.await(topic.skip("billing"))).hasValue(1);
        until(cluster, () -> !handled.isEmpty());

        assertThat(handled).containsExactly("tea");
    }

    @Test
    void aSkipDoesNotWaitForAListenerThatTriesAgain(Cluster cluster) {
        DurableTopic topic = cluster.node(1).coordination().topic("orders");
        AtomicInteger calls = new AtomicInteger();
        cluster.await(topic.publishAll(List.of(Bytes.of("poison"), Bytes.of("tea"))));
        topic.subscribe("billing", Start.oldest(), message -> {
            if (calls.incrementAndGet() == 3) {
                try {
                    new CountDownLatch(1).await();
                } finally {
                    handled.add("interrupted");
                }
            }
            handle(message);
        });
        until(cluster, () -> calls.get() == 3 && billing(cluster).failures() == 2);

        assertThat(cluster.await(topic.skip("billing"))).hasValue(1);
        cluster.time().advance(MOMENT.multipliedBy(2));

        Awaitility.await().until(() -> handled.contains("interrupted"));
        until(cluster, () -> handled.contains("tea"));
    }

    @Test
    void aListenerMayCloseItsConsumerAndFinishesItsMessage(Cluster cluster) {
        DurableTopic topic = cluster.node(1).coordination().topic("orders");
        AtomicReference<Coordination.Leading> first = new AtomicReference<>();
        first.set(topic.consume("billing", Start.oldest(), message -> {
            first.get().close();
            handled.add("first " + message.text());
        }));
        cluster.await(topic.publishAll(List.of(Bytes.of("tea"), Bytes.of("milk"))));
        until(cluster, () -> !handled.isEmpty());

        topic.consume("billing", Start.oldest(), message -> handled.add("second " + message.text()));
        until(cluster, () -> handled.size() > 1);

        assertThat(handled).containsExactly("first tea", "second milk");
        Election election = cluster.node(1).coordination().election("topics/orders/billing");
        assertThat(cluster.await(election.candidates())).hasSize(1);
    }

    @Test
    void anInterruptThatAListenerLeavesDoesNotFailTheNextMessage(Cluster cluster) {
        DurableTopic topic = cluster.node(1).coordination().topic("orders");
        cluster.await(topic.publishAll(List.of(Bytes.of("tea"), Bytes.of("milk"), Bytes.of("sugar"))));

        topic.skippingAfter(1).consume("billing", Start.oldest(), message -> {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            handle(message);
            Thread.currentThread().interrupt();
        });
        until(cluster, () -> handled.contains("sugar"));

        assertThat(handled).containsExactly("tea", "milk", "sugar");
    }

    @Test
    void aNoticeThatAlwaysFailsIsSkippedWithoutTheMessageAfterIt(Cluster cluster) {
        DurableTopic topic = orders(cluster.node(1));
        cluster.await(topic.publishAll(List.of(Bytes.of("a"), Bytes.of("b"), Bytes.of("c"))));
        cluster.await(topic.retain(1, 100));

        topic.skippingAfter(2).subscribe("billing", Start.after(0), new DurableTopic.Listener() {
            @Override
            public void onMessage(DurableTopic.Message message) {
                handle(message);
            }

            @Override
            public boolean onMissed(long first, long last) {
                throw new IllegalStateException("cannot tell anybody");
            }
        });
        cluster.time().advance(Duration.ofSeconds(5));

        assertThat(handled).containsExactly("c");
    }

    @Test
    void aSkipOfDeletedMessagesAlsoHoldsForThoseThatWaitInMemory(Cluster cluster) {
        DurableTopic topic = orders(cluster.node(1));
        cluster.await(topic.publishAll(List.of(Bytes.of("poison"), Bytes.of("poison"), Bytes.of("tea"))));
        topic.subscribe("billing", Start.oldest(), this::handle);
        cluster.time().advance(Duration.ofSeconds(10));
        cluster.await(topic.retain(1, 100));

        assertThat(cluster.await(topic.skip("billing"))).hasValue(1);
        assertThat(cluster.await(topic.skip("billing"))).hasValue(2);
        cluster.time().advance(Duration.ofSeconds(5));

        assertThat(handled).containsExactly("tea");
    }

    @Test
    void aSkipReachesAllSubscriptionsOfTheName(Cluster cluster) {
        DurableTopic topic = orders(cluster.node(1));
        cluster.await(topic.publishAll(List.of(Bytes.of("poison"), Bytes.of("tea"))));
        topic.subscribe("billing", Start.oldest(), this::handle);
        cluster.time().advance(MOMENT.dividedBy(2));
        topic.subscribe("billing", Start.oldest(), this::handle);
        cluster.time().advance(Duration.ofSeconds(10));

        assertThat(cluster.await(topic.skip("billing"))).hasValue(1);
        cluster.time().advance(MOMENT.multipliedBy(2));

        assertThat(handled).containsExactly("tea", "tea");
    }

    @Test
    void theFailureOfOneOfTwoSubscriptionsIsReportedAndSkipped(Cluster cluster) {
        DurableTopic topic = orders(cluster.node(1));
        topic.subscribe("billing", Start.oldest(), this::handle);
        topic.subscribe("billing", Start.oldest(), message -> {});
        cluster.time().advance(MOMENT);
        cluster.await(topic.publishAll(List.of(Bytes.of("poison"), Bytes.of("poison"), Bytes.of("tea"))));

        for (long position = 1; position <= 2; position++) {
            cluster.time().advance(Duration.ofSeconds(5));
            assertThat(billing(cluster).problem()).contains("still at " + position, "no such article");
            assertThat(billing(cluster).lag()).isEqualTo(4 - position);
            assertThat(cluster.await(topic.skip("billing"))).hasValue(position);
        }
        cluster.time().advance(MOMENT.multipliedBy(2));

        assertThat(handled).containsExactly("tea");
        assertThat(billing(cluster)).isEqualTo(new DurableTopic.SubscriberReport("billing", 3, 0, 0, ""));
        assertThat(cluster.await(topic.skip("billing"))).isEmpty();
    }

    @Test
    void aPassedSubscriptionIsReportedForAsLongAsItRuns(Cluster cluster) {
        DurableTopic topic = orders(cluster.node(1));
        cluster.await(topic.publish("poison"));
        DurableTopic.Subscription failing = topic.subscribe("billing", Start.oldest(), this::handle);
        cluster.time().advance(Duration.ofMinutes(3));
        for (int others = 0; others < 2; others++) {
            topic.subscribe("billing", Start.oldest(), message -> {});
            cluster.time().advance(MOMENT.multipliedBy(3));
            assertThat(billing(cluster).problem()).contains("still at 1");
        }

        cluster.await(failing.stop());
        cluster.time().advance(MOMENT.multipliedBy(2));

        assertThat(billing(cluster).problem()).isEmpty();
    }
}
