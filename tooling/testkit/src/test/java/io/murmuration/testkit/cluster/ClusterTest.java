package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.consensus.Session;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.session.SessionState;
import io.murmuration.testkit.junit.MurmurationTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("cluster")
@MurmurationTest(nodes = 3)
class ClusterTest {

    @Test
    void aWriteOfOneNodeIsReadByAnother(Cluster cluster) {
        cluster.await(cluster.node(1).coordination().kv().put("greeting", "hello"));

        Optional<KeyValue> read =
                cluster.await(cluster.node(3).coordination().kv().get("greeting"));

        assertThat(read).map(found -> found.value()).contains(Bytes.of("hello"));
    }

    @Test
    void timeStandsStillUnlessTheTestLetsItPass(Cluster cluster) {
        Duration before = cluster.time().elapsed();

        cluster.await(CompletableFuture.completedFuture("now"));
        cluster.time().advance(Duration.ZERO);
        assertThat(cluster.time().elapsed()).isEqualTo(before);

        cluster.time().advance(Duration.ofMinutes(2));
        assertThat(cluster.time().elapsed()).isEqualTo(before.plusMinutes(2));
    }

    @Test
    void aSessionOfAPausedNodeIsInvalidOnceItsTtlHasPassed(Cluster cluster) {
        Node holder = cluster.follower();
        Session session = cluster.await(holder.coordination().openSession(Duration.ofSeconds(15)));
        List<SessionState> states = new ArrayList<>();
        session.listen(states::add);

        cluster.faults().pause(holder);
        cluster.time().advance(Duration.ofSeconds(20));
        assertThat(session.isValid()).isFalse();
        assertThat(states).isEmpty();
        cluster.faults().resume(holder);
        cluster.time().advance(Duration.ZERO);

        assertThat(states).endsWith(SessionState.LOST);
    }

    @Test
    void aCallbackOnTheClustersThreadCannotLetTimePass(Cluster cluster) {
        CompletableFuture<Void> wrong = cluster.leader()
                .coordination()
                .kv()
                .put("a", "b")
                .thenRun(() -> cluster.time().advance(Duration.ofSeconds(1)))
                .toCompletableFuture();

        assertThatThrownBy(() -> cluster.await(wrong)).hasMessageContaining("on the test's thread");
    }

    @Test
    void aTimeoutIsReportedWithTheStateOfTheCluster(Cluster cluster) {
        assertThatThrownBy(() -> cluster.await(new CompletableFuture<String>(), Duration.ofSeconds(1)))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("no result after PT1S")
                .hasMessageContaining("seed 1")
                .hasMessageContaining(
                        "node-3 (running), led by " + cluster.leader().name());
    }

    @Test
    @MurmurationTest(nodes = 1, config = "murmuration.consensus.client.deadline = 3 s")
    void aClusterOfOneNodeHasALeaderAndUsesItsSettings(Cluster cluster) {
        assertThat(cluster.nodes()).hasSize(1);
        assertThat(cluster.node(1).coordination().settings().client().deadline())
                .isEqualTo(Duration.ofSeconds(3));
        assertThat(cluster.leader()).isSameAs(cluster.node(1));
    }

    @Test
    @MurmurationTest(nodes = 2)
    void aClusterOfTwoNodesNeedsBoth(Cluster cluster) {
        cluster.faults().crash(cluster.follower());

        assertThatThrownBy(
                        () -> cluster.await(cluster.leader().coordination().kv().put("a", "b")))
                .hasMessageContaining("majority agrees on a leader");
    }

    @Test
    void invalidSettingsAreRefused() {
        assertThatThrownBy(() -> ClusterSettings.of(0)).hasMessageContaining("nodes = 0");
        assertThatThrownBy(() -> ClusterSettings.of(10)).hasMessageContaining("1 to 9");
        assertThatThrownBy(() -> new ClusterSettings(3, 1, "a = [")).hasMessageContaining("HOCON");
        assertThatThrownBy(() -> Cluster.start(new ClusterSettings(1, 1, "murmuration.consensus.raft.tick = 1 h")))
                .hasMessageContaining("raft.tick");
    }

    @Test
    void theSameSeedElectsTheSameLeader() {
        try (Cluster first = Cluster.start(new ClusterSettings(3, 7, ""));
                Cluster second = Cluster.start(new ClusterSettings(3, 7, ""))) {
            assertThat(first.describe()).isEqualTo(second.describe());
        }
    }
}
