package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.membership.SharedMap;
import io.murmuration.membership.Topic;
import io.murmuration.membership.member.MemberState;
import io.murmuration.testkit.junit.MurmurationTest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests messages, queries and writes of nodes that leave or crash. */
@Tag("cluster")
@MurmurationTest
class LastWordsTest {

    private static List<String> heard(Node node) {
        List<String> texts = new CopyOnWriteArrayList<>();
        node.membership().topic("news").subscribe(message -> texts.add(message.text()), Runnable::run);
        return texts;
    }

    private static Duration timeToLeave(Cluster cluster, Node node) {
        long before = cluster.time().nowNanos();
        cluster.await(node.membership().leave());
        return Duration.ofNanos(cluster.time().nowNanos() - before);
    }

    @Test
    void messagesThatAreQueuedOrLostArriveBeforeTheirSenderLeaves(Cluster cluster) {
        List<String> near = heard(cluster.node(2));
        List<String> far = heard(cluster.node(3));
        Topic news = cluster.node(1).membership().topic("news");
        for (int i = 0; i < 100; i++) {
            news.publish("x".repeat(1_000));
        }
        timeToLeave(cluster, cluster.node(1));
        assertThat(near.size()).isEqualTo(100);

        cluster.faults().cutOneWay(cluster.node(2), cluster.node(3));
        cluster.node(2).membership().topic("news").publish("last");
        cluster.time().advance(Duration.ofMillis(20));
        cluster.faults().heal();
        timeToLeave(cluster, cluster.node(2));
        assertThat(far.size()).isEqualTo(101);
    }

    @Test
    void theFirstAndLargeWritesOfANodeThatLeavesAtOnceReachTheOthers(Cluster cluster) {
        SharedMap staying = cluster.node(2).membership().shared().map("m");
        SharedMap leaving = cluster.node(1).membership().shared().map("m");
        for (int i = 0; i < 20; i++) {
            leaving.put("key " + i, "x".repeat(10_000));
        }

        assertThat(timeToLeave(cluster, cluster.node(1))).isLessThan(Duration.ofMillis(500));

        assertThat(staying.size()).isEqualTo(20);
    }

    @Test
    void aNodeWithoutNewsLeavesAtOnceAndOneWithTooManyAfterTheTimeout(Cluster cluster) {
        cluster.node(1).membership().topic("news").publish("old");
        cluster.node(1).membership().shared().counter("used by nobody else").increment();
        cluster.time().advance(Duration.ofSeconds(2));
        assertThat(timeToLeave(cluster, cluster.node(1))).isLessThan(Duration.ofMillis(50));

        Topic news = cluster.node(2).membership().topic("news");
        for (int i = 0; i < 3_000; i++) {
            news.publish("x".repeat(1_000));
        }
        assertThat(timeToLeave(cluster, cluster.node(2))).isBetween(Duration.ofSeconds(2), Duration.ofMillis(2_100));
        assertThat(cluster.node(3).membership().view().member(cluster.node(2).name()))
                .hasValueSatisfying(member -> assertThat(member.state()).isEqualTo(MemberState.LEFT));
    }

    @Test
    void aQueryDoesNotWaitForAMemberThatHasCrashed(Cluster cluster) {
        cluster.nodes().forEach(node -> node.membership().topic("echo").answer(Topic.Message::bytes));
        cluster.faults().crash(cluster.node(3));

        CompletableFuture<Topic.Answers> answers = cluster.node(1)
                .membership()
                .topic("echo")
                .query("hello", Duration.ofHours(1))
                .toCompletableFuture();

        assertThat(cluster.await(answers, Duration.ofSeconds(10)).silent())
                .containsExactly(cluster.node(3).name());
        assertThat(answers.join().texts()).hasSize(2);
    }

    @Test
    void aNodeThatHasLeftRefusesToPublish(Cluster cluster) {
        Topic news = cluster.node(1).membership().topic("news");
        assertThat(news.members()).isEqualTo(3);
        assertThat(news.tagged("role", "none").members()).isZero();

        timeToLeave(cluster, cluster.node(1));

        assertThatThrownBy(() -> news.publish("late")).hasMessageContaining("has left");
    }

    @Test
    void sharedStateIsReadyOnlyWithTheWritesOfTheOthers(Cluster cluster) {
        cluster.await(cluster.node(1).membership().shared().ready());
        SharedMap first = cluster.node(1).membership().shared().map("m");
        for (int i = 0; i < 200; i++) {
            first.put("key " + i, "x".repeat(10_000));
        }
        List<CompletableFuture<Integer>> sizes = List.of(cluster.node(2), cluster.node(3)).stream()
                .map(node -> node.membership().shared())
                .map(shared -> shared.ready()
                        .thenApply(ready -> shared.map("m").size())
                        .toCompletableFuture())
                .toList();

        assertThat(sizes).map(size -> cluster.await(size)).containsExactly(200, 200);
    }
}
