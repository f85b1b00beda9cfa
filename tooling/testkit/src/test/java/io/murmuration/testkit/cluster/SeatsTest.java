package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.consensus.CoordinationEvent;
import io.murmuration.consensus.GroupAdmin;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.exchange.GroupStatus.ReplicaStatus;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.membership.Membership;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which nodes have replicas after nodes were removed, replaced or isolated. */
@Tag("cluster")
class SeatsTest {

    private static Cluster start(int nodes) {
        return Cluster.start(
                new ClusterSettings(nodes, 1, "murmuration.consensus.autopilot { voters = 3, absence = 1 s }"));
    }

    private static Stream<ReplicaStatus> replicas(Cluster cluster) {
        return cluster.await(cluster.leader().coordination().admin().status()).replicas().stream();
    }

    private static List<String> members(Cluster cluster) {
        return replicas(cluster).map(each -> each.address().node()).sorted().toList();
    }

    private static List<String> voters(Cluster cluster) {
        return replicas(cluster)
                .filter(each -> !each.role().equals("learner"))
                .map(each -> each.address().node())
                .sorted()
                .toList();
    }

    private static long replicaOf(Cluster cluster, Node node) {
        return replicas(cluster)
                .map(ReplicaStatus::address)
                .filter(address -> address.node().equals(node.name()))
                .mapToLong(ReplicaAddress::replica)
                .findFirst()
                .orElseThrow();
    }

    @Test
    void theOthersStayVotersWhenTheLeaderIsDecommissioned() {
        try (Cluster cluster = start(3)) {
            Node leaving = cluster.leader();

            cluster.await(leaving.coordination().decommission(Duration.ofSeconds(10)));

            cluster.await("another node leads", () -> cluster.leader() != leaving);
            assertThat(voters(cluster)).hasSize(2).doesNotContain(leaving.name());
        }
    }

    /** The newcomer says nothing at first, then has no replica, and then one that was not heard. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theOnlyVoterIsDecommissionedInFavourOfAMemberThatHasJustJoined(boolean startsAtOnce) {
        for (int millis : new int[] {0, 1, 2, 3, 4, 5, 6, 8, 10, 15, 50, 100, 110, 200}) {
            try (Platform platform = new Platform("expect = 1\ninitial-members = [node-1]")) {
                Platform.Instance first = platform.start(1).getFirst();
                platform.await(first.coordination.kv().put("a", "kept"));
                platform.startsConsensus = startsAtOnce;
                Platform.Instance next = platform.launch(1, "").getFirst();
                Membership seen = Membership.get(first.process.system());
                platform.awaitExactly(() -> seen.view().member(next.name()).isPresent());
                platform.pass(Duration.ofMillis(millis));

                CompletionStage<Void> done = first.coordination.decommission(Duration.ofSeconds(10));
                platform.pass(Duration.ofMillis(millis));
                next.coordination.start();
                platform.await(done);
                platform.crash(List.of(first));

                assertThat(read(platform, next)).as("after %d ms", millis).isEqualTo("kept");
            }
        }
    }

    /** Gossip has not told the voter yet that the member has started consensus. */
    @Test
    void theOnlyTransientVoterHandsOverToAMemberThatHasJustWritten() {
        for (int millis : new int[] {0, 30, 60, 90, 120, 150, 180}) {
            try (Platform platform = new Platform("transient = on\nexpect = 1")) {
                Platform.Instance first = platform.start(1).getFirst();
                platform.startsConsensus = false;
                Platform.Instance next = platform.launch(1, "").getFirst();
                platform.await(next.joined);
                platform.pass(Duration.ofSeconds(5).plusMillis(millis));
                next.coordination.start();
                platform.await(next.coordination.kv().put("a", "kept"));

                platform.stop(List.of(first));

                assertThat(read(platform, next)).as("after %d ms", millis).isEqualTo("kept");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"true, 1, 8", "true, 20, 0", "false, 20, 8"})
    void onlyANewMemberWithoutConsensusHoldsAFinalBackupUp(boolean saves, int age, int seconds, @TempDir Path folder) {
        String arbiter = saves ? "arbiter.url = \"" + folder + "\"" : "";
        try (Platform platform = new Platform("transient = on\nexpect = 1\n" + arbiter)) {
            List<Platform.Instance> first = platform.start(1);
            platform.startsConsensus = false;
            platform.await(platform.launch(1, "").getFirst().joined);
            platform.pass(Duration.ofSeconds(age));

            assertThat(platform.stop(first)).isBetween(Duration.ofSeconds(seconds), Duration.ofSeconds(seconds + 3));
        }
    }

    private static String read(Platform platform, Platform.Instance instance) {
        return platform.await(instance.coordination
                .kv()
                .get("a")
                .thenApply(found -> found.orElseThrow().value().utf8())
                .exceptionally(Throwable::getMessage));
    }

    @Test
    void aMemberWithoutConsensusDoesNotKeepTheOnlyVoter() {
        try (Platform platform = new Platform("expect = 1\ninitial-members = [node-1]")) {
            Platform.Instance first = platform.start(1).getFirst();
            platform.startsConsensus = false;
            platform.await(platform.launch(1, "").getFirst().joined);

            CompletionStage<Void> done = first.coordination.decommission(Duration.ofMinutes(1));
            platform.pass(Duration.ofSeconds(3));

            assertThat(done).isCompleted();
        }
    }

    @Test
    void aNodeReplacedDuringAPartitionGetsAReplicaAgain() {
        try (Cluster cluster = start(4)) {
            cluster.await("one replica is a learner", () -> voters(cluster).size() == 3);
            Node alone = cluster.nodes().stream()
                    .filter(node -> node != cluster.leader() && voters(cluster).contains(node.name()))
                    .findFirst()
                    .orElseThrow();

            cluster.faults().isolate(alone);
            cluster.await("the node is replaced", () -> !members(cluster).contains(alone.name()));
            cluster.faults().heal();

            cluster.await("the node has a replica again", () -> members(cluster).contains(alone.name()));
        }
    }

    @Test
    void aNodeTakesPartAgainAfterAFailedDecommission() {
        try (Cluster cluster = start(3)) {
            Node staying = cluster.follower();
            cluster.faults().isolate(staying);
            assertThatThrownBy(() -> cluster.await(staying.coordination().decommission(Duration.ofSeconds(2))))
                    .isInstanceOf(CoordinationException.class);
            cluster.faults().heal();

            cluster.await(cluster.leader().coordination().admin().remove(replicaOf(cluster, staying)));

            cluster.await("the node has a replica again", () -> members(cluster).contains(staying.name()));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"remove", "demote"})
    void noVoterGoesIfTheRestCountsOnOneThatHasJustBeenLost(String how) {
        try (Cluster cluster = start(3)) {
            List<Node> followers = new ArrayList<>(cluster.nodes());
            followers.remove(cluster.leader());
            GroupAdmin admin = cluster.leader().coordination().admin();
            long goes = replicaOf(cluster, followers.get(0));

            cluster.faults().isolate(followers.get(1));

            assertThatThrownBy(
                            () -> cluster.await(how.equals("remove") ? admin.remove(goes) : admin.reseat(0, goes, 0)))
                    .isInstanceOf(CoordinationException.class)
                    .hasMessageContaining("no majority of the voters after the change");
            assertThat(voters(cluster)).contains(followers.get(0).name());
            cluster.await(cluster.leader().coordination().kv().put("/after", "written"));
        }
    }

    @Test
    void aVoterThatHasJustCrashedCanBeRemoved() {
        try (Cluster cluster = start(3)) {
            Node dead = cluster.follower();
            long replica = replicaOf(cluster, dead);

            cluster.faults().crash(dead);
            cluster.await(cluster.leader().coordination().admin().remove(replica));

            assertThat(members(cluster)).hasSize(2).doesNotContain(dead.name());
        }
    }

    @Test
    void aLearnerThatHasJustBeenLostIsNotPromoted() {
        try (Cluster cluster = start(4)) {
            cluster.await(
                    "one replica is a learner",
                    () -> voters(cluster).size() == 3 && members(cluster).size() == 4);
            Node learner = cluster.nodes().stream()
                    .filter(node -> !voters(cluster).contains(node.name()))
                    .findFirst()
                    .orElseThrow();
            long replica = replicaOf(cluster, learner);
            cluster.time().advance(Duration.ofSeconds(2));

            cluster.faults().isolate(learner);

            assertThatThrownBy(() -> cluster.await(
                            cluster.leader().coordination().admin().promote(replica)))
                    .isInstanceOf(CoordinationException.class)
                    .hasMessageContaining("does not respond");
            assertThat(voters(cluster)).hasSize(3).doesNotContain(learner.name());
        }
    }

    @Test
    void aRunningNodeGetsANewReplicaAfterItsRemoval() {
        try (Cluster cluster = start(3)) {
            Node removed = cluster.follower();
            List<CoordinationEvent> events = new ArrayList<>();
            removed.coordination().listen(events::add, Runnable::run);
            cluster.time().advance(Duration.ofMillis(100));

            cluster.await(cluster.leader().coordination().admin().remove(replicaOf(cluster, removed)));

            cluster.await("the node has a replica again", () -> members(cluster).contains(removed.name()));
            cluster.await(
                    "it reports that it has joined",
                    () -> events.stream().anyMatch(CoordinationEvent.Joined.class::isInstance));
            assertThat(events).hasAtLeastOneElementOfType(CoordinationEvent.Waiting.class);
        }
    }
}
