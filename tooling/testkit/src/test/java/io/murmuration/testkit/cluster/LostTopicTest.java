package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.consensus.DurableTopic;
import io.murmuration.consensus.DurableTopic.Start;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.topic.TopicKeys;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A recovery loses a whole topic, while its subscribers keep running. */
@Tag("real-time")
@Tag("slow")
class LostTopicTest {

    private final Cluster cluster = Cluster.start(ClusterSettings.of(3));
    private final List<String> handled = new CopyOnWriteArrayList<>();
    private final Node app = cluster.node(1);
    private final Node behind = cluster.node(3);
    private final DurableTopic topic = app.coordination().topic("orders").withExecutor(Runnable::run);

    @BeforeEach
    void publishWhileOneVoterIsDown() {
        cluster.faults().crash(behind);
        publish(app, "old 1", "old 2");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void publish(Node node, String... texts) {
        cluster.await(node.coordination()
                .topic("orders")
                .publishAll(Stream.of(texts).map(Bytes::of).toList()));
    }

    /** The subscribers reach the new cluster only after these messages. */
    private void recoverAndPublish(String... texts) {
        recoverAnd(() -> publish(behind, texts));
    }

    private void recoverAnd(Runnable meanwhile) {
        cluster.time().advance(Duration.ofSeconds(1));
        cluster.faults().crash(cluster.node(2));
        cluster.faults().isolate(app);
        cluster.faults().restart(behind);
        cluster.time().advance(Duration.ofSeconds(15));
        cluster.await(behind.coordination().recovery().recover());
        assertThat(cluster.await(behind.coordination().topic("orders").status()).last())
                .isZero();
        meanwhile.run();
        cluster.faults().heal();
        cluster.time().advance(Duration.ofSeconds(40));
        cluster.await(app.coordination().recovery().recover());
        cluster.time().advance(Duration.ofSeconds(30));
    }

    /** A consumer begins on a thread of its own, for which the cluster's time does not wait. */
    private void until(Callable<Boolean> condition) {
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
    void aSubscriptionEndsWhenItsPositionsAreUsedAgain() {
        DurableTopic.Subscription running = topic.subscribe(Start.oldest(), message -> handled.add(message.text()));

        recoverAndPublish("a", "b", "c");

        assertThat(handled).containsExactly("old 1", "old 2");
        assertThatThrownBy(() -> cluster.await(running.ended())).hasMessageContaining("subscribe again");
    }

    @Test
    void aSlowSubscriberDoesNotStoreThePositionOfALostMessage() {
        List<Runnable> deliveries = new CopyOnWriteArrayList<>();
        topic.withExecutor(deliveries::add).subscribe("billing", Start.oldest(), message -> {});
        recoverAndPublish("a");

        deliveries.get(0).run();
        cluster.time().advance(Duration.ofSeconds(2));

        assertThat(cluster.await(topic.position("billing"))).isEmpty();
    }

    @Test
    void consumersGetAllNewMessagesWhereverTheyBegan() {
        topic.consume("now", Start.now(), message -> handled.add("now " + message.text()));
        topic.consume("after", Start.after(2), message -> handled.add("after " + message.text()));

        recoverAndPublish("a", "b", "c");
        until(() -> cluster.await(topic.report()).subscribers().stream()
                        .filter(each -> each.lag() == 0)
                        .count()
                == 2);

        assertThat(handled).containsExactlyInAnyOrder("now a", "now b", "now c", "after a", "after b", "after c");
    }

    @Test
    void theLossIsNoticedAlsoIfTheNewMessageAtTheOldPositionIsDeleted() {
        DurableTopic.Subscription running = topic.subscribe(Start.oldest(), message -> handled.add(message.text()));
        List<Runnable> deliveries = new CopyOnWriteArrayList<>();
        topic.withExecutor(deliveries::add).subscribe("billing", Start.oldest(), message -> {});

        recoverAnd(() -> {
            publish(behind, "a", "b", "c");
            cluster.await(behind.coordination().topic("orders").retain(1, 100));
        });
        deliveries.get(0).run();
        cluster.time().advance(Duration.ofSeconds(2));

        assertThat(handled).containsExactly("old 1", "old 2");
        assertThatThrownBy(() -> cluster.await(running.ended())).hasMessageContaining("subscribe again");
        assertThat(cluster.await(topic.position("billing"))).isEmpty();
    }

    /** A plain deletion of the keys stands for a publisher of an earlier release. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theLossIsNoticedWhoeverDeletesTheNewMessagesUpToTheOldPosition(boolean wholeTopic) {
        DurableTopic.Subscription running = topic.subscribe(Start.oldest(), message -> handled.add(message.text()));
        TopicKeys keys = new TopicKeys("orders");

        recoverAnd(() -> {
            publish(behind, "a", "b");
            if (wholeTopic) {
                DurableTopic again = behind.coordination().topic("orders");
                cluster.await(again.delete());
                publish(behind, "c");
                cluster.await(again.retain(1, 100));
            } else {
                publish(behind, "c");
                cluster.await(behind.coordination()
                        .kv()
                        .commit(Txn.of(
                                new Op.Delete(TopicKeys.upTo(keys.messages(), 2), false),
                                new Op.Delete(TopicKeys.upTo(keys.sizes(), 2), false))));
            }
        });

        assertThat(handled).containsExactly("old 1", "old 2");
        assertThatThrownBy(() -> cluster.await(running.ended())).hasMessageContaining("subscribe again");
    }
}
