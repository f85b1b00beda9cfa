package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.DurableObjectTopic;
import io.murmuration.consensus.DurableTopic;
import io.murmuration.consensus.DurableTopic.Message;
import io.murmuration.consensus.DurableTopic.Start;
import io.murmuration.consensus.DurableTopic.Status;
import io.murmuration.consensus.DurableTopic.Subscription;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Permission;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.rights.Area;
import io.murmuration.consensus.topic.Retention;
import io.murmuration.testkit.junit.MurmurationTest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-time")
@MurmurationTest(nodes = 1)
class DurableTopicTest {

    private static final Duration MOMENT = Duration.ofSeconds(1);

    /** Notes what it gets, and goes on after a gap. */
    private static final class Heard implements DurableTopic.Listener {

        final List<Message> messages = Collections.synchronizedList(new ArrayList<>());
        final List<String> gaps = new CopyOnWriteArrayList<>();

        @Override
        public void onMessage(Message message) {
            messages.add(message);
        }

        @Override
        public boolean onMissed(long first, long last) {
            return gaps.add(first + " to " + last);
        }

        List<Long> positions() {
            return messages.stream().map(Message::position).toList();
        }
    }

    /** Listeners run on the thread of the cluster, so that its time waits for them. */
    private static DurableTopic orders(Node node) {
        return node.coordination().topic("orders").withExecutor(Runnable::run);
    }

    private static List<Long> range(long first, long last) {
        return LongStream.rangeClosed(first, last).boxed().toList();
    }

    private static void publish(Cluster cluster, DurableTopic topic, int count, int size) {
        for (int left = count; left > 0; left -= 50) {
            cluster.await(topic.publishAll(Collections.nCopies(Math.min(50, left), Bytes.wrap(new byte[size]))));
        }
    }

    private static void assertFails(Cluster cluster, CompletionStage<?> stage, Reason reason, String text) {
        assertThatThrownBy(() -> cluster.await(stage))
                .isInstanceOfSatisfying(
                        CoordinationException.class,
                        failure -> assertThat(failure.reason()).isEqualTo(reason))
                .hasMessageContaining(text);
    }

    // tag::durable-topic
    record Order(String customer, int books) {}

    static Coordination.Leading billOrders(Coordination coordination, Consumer<String> out) {
        DurableObjectTopic<Order> orders = coordination.topic("orders", Order.class);
        orders.publish(new Order("Ann", 2));
        return orders.consume("billing", DurableTopic.Start.oldest(), order -> out.accept("bill " + order.customer()));
    }
    // end::durable-topic

    @Test
    void theConsumerOfThePageGetsItsOrder(Cluster cluster) {
        CompletableFuture<String> billed = new CompletableFuture<>();
        billOrders(cluster.node(1).coordination(), billed::complete);

        // The time of the cluster does not wait for the threads of a consumer.
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (!billed.isDone() && System.nanoTime() - end < 0) {
            cluster.time().advance(Duration.ofMillis(10));
        }

        assertThat(billed).isCompletedWithValue("bill Ann");
    }

    static DurableTopic.Subscription bill(Coordination coordination, Consumer<String> out) {
        DurableTopic orders = coordination.topic("orders");
        orders.publish("one book for Ann");
        return orders.subscribe(
                "billing", DurableTopic.Start.oldest(), order -> out.accept(order.position() + ": " + order.text()));
    }

    @Test
    void aListenerHasItsOwnThreadWhichMayBlockAndCloseWaitsForIt(Cluster cluster) throws Exception {
        CompletableFuture<String> billed = new CompletableFuture<>();
        CompletableFuture<Void> release = new CompletableFuture<>();
        Subscription billing = bill(cluster.node(1).coordination(), line -> {
            billed.complete(line);
            release.join();
        });
        cluster.time().advance(MOMENT);
        assertThat(billed.get(60, TimeUnit.SECONDS)).isEqualTo("1: one book for Ann");
        assertThat(cluster.await(orders(cluster.node(1)).publish("next"))).isEqualTo(2);

        CompletableFuture<Void> stopped = billing.stop().toCompletableFuture();
        cluster.time().advance(MOMENT);
        assertThat(stopped).isNotDone();
        release.complete(null);
        billing.close();

        assertThat(billing.position()).isEqualTo(1);
    }

    @Test
    void subscribersBeginWithTheOldestMessageNowOrAfterAPosition(Cluster cluster) {
        DurableTopic topic = orders(cluster.node(1));
        publish(cluster, topic, 3, 0);
        Heard oldest = new Heard();
        Heard now = new Heard();
        Heard after = new Heard();

        assertThat(cluster.await(topic.subscribe(Start.oldest(), oldest).started()))
                .isZero();
        assertThat(cluster.await(topic.subscribe(Start.now(), now).started())).isEqualTo(3);
        assertThat(cluster.await(topic.subscribe(Start.after(2), after).started()))
                .isEqualTo(2);
        cluster.await(cluster.node(1).coordination().topic("orders/m").publish("of another topic"));
        assertThat(cluster.await(topic.publish("fourth"))).isEqualTo(4);
        cluster.time().advance(MOMENT);

        assertThat(oldest.positions()).isEqualTo(range(1, 4));
        assertThat(after.positions()).isEqualTo(range(3, 4));
        assertThat(now.messages).containsExactly(new Message(4, Bytes.of("fourth")));
        assertFails(cluster, topic.subscribe(Start.after(5), now).ended(), Reason.FUTURE_REVISION, "its newest is 4");
    }

    @Test
    @MurmurationTest(nodes = 3)
    void allGetEveryMessageInOneOrderWhileLeadersCrashAndAreCutOff(Cluster cluster) {
        long seed = 1;
        Random random = new Random(seed);
        Map<Long, String> acknowledged = new ConcurrentHashMap<>();
        Map<Node, Heard> heard = new HashMap<>();
        for (Node node : cluster.nodes()) {
            heard.put(node, new Heard());
            orders(node).subscribe(node.name(), Start.after(0), heard.get(node));
        }
        for (int round = 0; round < 6; round++) {
            Node leader = cluster.leader();
            for (int i = 0; i < 30; i++) {
                String text = round + "/" + i;
                orders(cluster.node(1 + random.nextInt(3))).publish(text).thenAccept(at -> acknowledged.put(at, text));
                cluster.time().advance(Duration.ofMillis(random.nextInt(40)));
                if (i == 15 && round % 2 == 0) {
                    cluster.faults().isolate(leader);
                } else if (i == 15) {
                    cluster.faults().crash(leader);
                    cluster.faults().restart(leader);
                    orders(leader).subscribe(leader.name(), Start.now(), heard.get(leader));
                }
            }
            cluster.time().advance(Duration.ofSeconds(3));
            Kv kv = cluster.leader().coordination().kv();
            cluster.await(kv.compact(cluster.await(kv.put("round", "" + round))));
            cluster.faults().heal();
            cluster.time().advance(Duration.ofSeconds(3));
        }
        long last = cluster.await(orders(cluster.node(1)).publish("last"));
        cluster.time().advance(Duration.ofSeconds(10));

        List<Message> order =
                heard.get(cluster.node(1)).messages.stream().distinct().toList();
        assertThat(order).as("seed " + seed).extracting(Message::position).isEqualTo(range(1, last));
        assertThat(order).extracting(Message::text).doesNotHaveDuplicates();
        assertThat(acknowledged).hasSizeGreaterThan(150);
        acknowledged.forEach(
                (at, text) -> assertThat(order.get((int) (at - 1)).text()).isEqualTo(text));
        heard.values()
                .forEach(each -> assertThat(each.messages.stream().distinct()).isEqualTo(order));
    }

    @Test
    @MurmurationTest(nodes = 3)
    void aNamedSubscriberGoesOnFromItsPositionOnAnotherNode(Cluster cluster) {
        DurableTopic topic = orders(cluster.node(3));
        Heard first = new Heard();
        Heard second = new Heard();
        Heard third = new Heard();
        publish(cluster, topic, 2, 1);
        cluster.await(
                orders(cluster.node(1)).subscribe("billing", Start.now(), first).started());
        assertThat(cluster.await(topic.position("billing"))).hasValue(2);
        publish(cluster, topic, 3, 1);
        cluster.time().advance(MOMENT);

        cluster.faults().crash(cluster.node(1));
        cluster.faults().restart(cluster.node(1));
        publish(cluster, topic, 2, 1);
        orders(cluster.node(2)).subscribe("billing", Start.now(), second);
        cluster.await("the second has both", () -> second.messages.size() == 2);
        cluster.faults().leave(cluster.node(2));
        publish(cluster, topic, 1, 1);
        Subscription last = topic.subscribe("billing", Start.now(), third);
        cluster.time().advance(MOMENT);
        cluster.await(last.stop());

        assertThat(first.positions()).isEqualTo(range(3, 5));
        assertThat(second.positions()).isEqualTo(range(6, 7));
        assertThat(third.positions()).containsExactly(8L);
        assertThat(cluster.await(topic.forget("billing"))).isTrue();
        assertThat(cluster.await(topic.position("billing"))).isEmpty();
    }

    @Test
    void aListenerThatThrowsGetsTheSameMessageAgainAndItsPositionWaits(Cluster cluster) {
        DurableTopic topic = orders(cluster.node(1));
        publish(cluster, topic, 3, 1);
        List<Long> calls = new CopyOnWriteArrayList<>();
        CountDownLatch failures = new CountDownLatch(5);
        topic.subscribe("billing", Start.oldest(), message -> {
            calls.add(message.position());
            if (message.position() == 2 && failures.getCount() > 0) {
                failures.countDown();
                throw new AssertionError("a bug in the listener");
            }
        });

        cluster.time().advance(MOMENT);
        assertThat(cluster.await(topic.position("billing"))).hasValue(1);
        cluster.time().advance(Duration.ofSeconds(5));

        assertThat(calls).containsExactly(1L, 2L, 2L, 2L, 2L, 2L, 2L, 3L);
        assertThat(cluster.await(topic.position("billing"))).hasValue(3);
    }

    @Test
    void aSlowListenerLosesNothingThatIsKeptAndBuffersLittle(Cluster cluster) {
        DurableTopic topic = orders(cluster.node(1));
        ArrayDeque<Runnable> later = new ArrayDeque<>();
        Heard patient = new Heard();
        Heard tooLate = new Heard();
        cluster.await(
                topic.withExecutor(later::add).subscribe(Start.now(), patient).started());
        cluster.await(
                topic.withExecutor(later::add).subscribe(Start.now(), tooLate).started());
        publish(cluster, topic, 3_500, 1);
        Runnable slowest = later.removeLast();

        for (int pages = 0; pages < 5; pages++) {
            while (!later.isEmpty()) {
                later.remove().run();
            }
            cluster.time().advance(MOMENT);
        }
        cluster.await(topic.retain(1, 1));
        slowest.run();
        cluster.time().advance(MOMENT);
        // There is none if the next page has come while the first delivery still ran.
        List.copyOf(later).forEach(Runnable::run);

        assertThat(List.of(patient, tooLate))
                .satisfiesExactlyInAnyOrder(
                        all -> assertThat(all.positions()).isEqualTo(range(1, 3_500)),
                        some -> assertThat(some.gaps).containsExactly("1001 to 3499"));
    }

    @Test
    void aSubscriberThatNeedsDeletedMessagesEndsUnlessItChoosesToGoOn(Cluster cluster) {
        DurableTopic topic = orders(cluster.node(1));
        Subscription early = topic.subscribe("billing", Start.now(), message -> {});
        cluster.await(early.started());
        cluster.await(early.stop());
        cluster.await(topic.retain(5, 1_000));
        publish(cluster, topic, 20, 1);
        List<Message> strict = new ArrayList<>();
        Heard lenient = new Heard();
        Heard oldest = new Heard();

        assertFails(
                cluster, topic.subscribe("billing", Start.now(), strict::add).ended(), Reason.NOT_KEPT, "1 to 15");
        topic.subscribe("billing", Start.now(), lenient);
        topic.subscribe(Start.oldest(), oldest);
        cluster.time().advance(MOMENT);

        assertThat(strict).isEmpty();
        assertThat(lenient.gaps).containsExactly("1 to 15");
        assertThat(lenient.positions()).isEqualTo(range(16, 20)).isEqualTo(oldest.positions());
        assertThat(oldest.gaps).isEmpty();
    }

    @Test
    void aTopicKeepsItsCountAndItsBytes(Cluster cluster) {
        DurableTopic topic = orders(cluster.node(1));
        publish(cluster, topic, 13_000, 1);
        Status byDefault = cluster.await(topic.status());
        assertThat(byDefault.last() - byDefault.first() + 1).isBetween(10_000L, 11_250L);

        cluster.await(topic.retain(100, 10_000));
        assertThat(cluster.await(topic.status())).isEqualTo(new Status(12_901, 13_000, new Retention(100, 10_000)));
        publish(cluster, topic, 30, 1_000);
        assertThat(cluster.await(topic.status()).first()).isEqualTo(13_021);
        publish(cluster, topic, 1, 1 << 20);
        assertThat(cluster.await(topic.status()).first()).isEqualTo(13_031);
    }

    @Test
    void positionsGoOnAfterATopicWasDeleted(Cluster cluster) {
        DurableTopic topic = orders(cluster.node(1));
        cluster.await(topic.retain(50, 50));
        publish(cluster, topic, 10, 1);
        cluster.await(topic.subscribe("billing", Start.now(), message -> {}).started());

        cluster.await(topic.delete());

        assertThat(cluster.await(topic.status())).isEqualTo(new Status(11, 10, Retention.DEFAULT));
        assertThat(cluster.await(cluster.node(1).coordination().kv().cached("murmuration/topics/"))
                        .entries())
                .hasSize(1);
        Heard heard = new Heard();
        assertThat(cluster.await(topic.subscribe(Start.oldest(), heard).started()))
                .isEqualTo(10);
        assertThat(cluster.await(topic.publish("next"))).isEqualTo(11);
        cluster.time().advance(MOMENT);
        assertThat(heard.positions()).containsExactly(11L);
        assertThat(heard.gaps).isEmpty();
    }

    @Test
    void aSubscriptionEndsWhenPositionsBeginAnew(Cluster cluster) {
        DurableTopic topic = orders(cluster.node(1));
        Kv kv = cluster.node(1).coordination().kv();
        publish(cluster, topic, 3, 1);
        Subscription subscription = topic.subscribe(Start.now(), message -> {});
        cluster.await(subscription.started());

        cluster.await(kv.delete(KeyRange.prefix(Bytes.of("murmuration/topics/"))));
        cluster.await(kv.deleteCounters(Bytes.of("murmuration/topics/")));
        publish(cluster, topic, 1, 1);

        assertFails(cluster, subscription.ended(), Reason.MALFORMED, "has position 1 after 3");
    }

    @Test
    void badInputIsRefusedAndChangesNothing(Cluster cluster) {
        DurableTopic topic = orders(cluster.node(1));
        for (String name : List.of("", "a#b", "a\nb", "\ud800", "x".repeat(257))) {
            assertThatThrownBy(() -> cluster.node(1).coordination().topic(name)).hasMessageContaining("of a topic");
            assertThatThrownBy(() -> topic.subscribe(name, Start.now(), new Heard()))
                    .hasMessageContaining("of a subscriber");
        }
        assertThatThrownBy(() -> topic.retain(0, 1)).hasMessageContaining("choose 1 to 1000000");
        assertThatThrownBy(() -> Start.after(-1)).hasMessageContaining("negative");
        assertFails(
                cluster,
                topic.subscribe(Start.after(Long.MAX_VALUE), new Heard()).started(),
                Reason.FUTURE_REVISION,
                "0");
        assertFails(cluster, topic.publishAll(List.of()), Reason.MALFORMED, "1 to 50");
        assertFails(cluster, topic.publishAll(Collections.nCopies(51, Bytes.EMPTY)), Reason.TOO_LARGE, "1 to 50");
        assertFails(cluster, topic.publish(Bytes.wrap(new byte[(1 << 20) + 1])), Reason.TOO_LARGE, "1048576");

        assertThat(cluster.await(topic.publish("first"))).isEqualTo(1);
    }

    @Test
    void aUserNeedsTheRightToTheTopic(Cluster cluster) {
        Coordination node = cluster.node(1).coordination();
        List<Permission> rights = List.of(
                new Permission(Area.TOPIC.ranges("orders").get(0), true, true),
                new Permission(Area.TOPIC.ranges("prices").get(0), true, false),
                new Permission(Area.KEY.ranges("").get(0), false, true));
        cluster.await(node.users().allow("shop", rights));
        cluster.await(node.users().grant("ann", "shop"));
        Coordination ann = node.as(Caller.user("ann", "here"));
        Heard heard = new Heard();

        cluster.await(ann.topic("orders").retain(1, 1));
        publish(cluster, ann.topic("orders"), 2, 1);
        cluster.await(ann.topic("orders").subscribe("ann", Start.now(), heard).started());
        cluster.await(ann.topic("prices").subscribe(Start.now(), heard).started());

        assertThat(cluster.await(ann.topic("orders").status()).first()).isEqualTo(2);
        assertFails(cluster, ann.topic("prices").publish("1"), Reason.PERMISSION_DENIED, "may not write");
        assertFails(
                cluster,
                ann.topic("orders2").subscribe(Start.now(), heard).ended(),
                Reason.PERMISSION_DENIED,
                "may not read");
    }
}
