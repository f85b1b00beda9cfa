package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.CoordinationEvent;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.exchange.GroupStatus.ReplicaStatus;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.log.MemoryDirectory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes that start from a copy of a data directory. No write of the others may be lost. */
@Tag("cluster")
class CopiedDirectoryTest {

    private static final int ORDERS = 5;

    private static Cluster start(int nodes, long seed) {
        return Cluster.start(new ClusterSettings(nodes, seed, "murmuration.consensus.autopilot.voters = 3"));
    }

    private static void order(Cluster cluster) {
        for (int i = 1; i <= ORDERS; i++) {
            cluster.await(cluster.leader().coordination().kv().put("order/" + i, "paid"));
        }
    }

    private static long orders(Cluster cluster) {
        Op.Range all = Op.Range.of(KeyRange.prefix(Bytes.of("order/")));
        return cluster.await(cluster.leader().coordination().kv().find(all, ReadMode.LINEARIZABLE))
                .count();
    }

    private static List<ReplicaAddress> replicas(Cluster cluster) {
        return cluster.await(cluster.leader().coordination().admin().status()).replicas().stream()
                .map(ReplicaStatus::address)
                .toList();
    }

    private static List<Long> replicasOf(Cluster cluster, Node node) {
        return replicas(cluster).stream()
                .filter(address -> address.node().equals(node.name()))
                .map(ReplicaAddress::replica)
                .toList();
    }

    private static List<CoordinationEvent> listen(Node node) {
        List<CoordinationEvent> events = new CopyOnWriteArrayList<>();
        node.coordination().listen(events::add, Runnable::run);
        return events;
    }

    private static Node another(Cluster cluster, Node than) {
        Node leader = cluster.leader();
        return cluster.nodes().stream()
                .filter(node -> node != than && node != leader)
                .findFirst()
                .orElseThrow();
    }

    private static boolean isCopy(List<CoordinationEvent> events) {
        return events.stream()
                .anyMatch(event -> event instanceof CoordinationEvent.Stopped stopped
                        && stopped.why().contains("is a copy"));
    }

    private static void awaitNewReplica(Cluster cluster, Node node, long before) {
        cluster.await("the node has a new replica", () -> {
            List<Long> now = replicasOf(cluster, node);
            return now.size() == 1 && !now.contains(before);
        });
    }

    @Test
    void aFollowerOnAnOldImageGetsANewReplica() {
        try (Cluster cluster = start(3, 1)) {
            Node follower = cluster.follower();
            long before = replicasOf(cluster, follower).get(0);
            MemoryDirectory image = cluster.imageOf(follower);
            order(cluster);

            cluster.faults().crash(follower);
            cluster.replaceDisk(follower, image);
            cluster.faults().restart(follower);

            awaitNewReplica(cluster, follower, before);
            assertThat(orders(cluster)).isEqualTo(ORDERS);
        }
    }

    @Test
    void aLeaderOnAnOldImageGetsANewReplica() {
        try (Cluster cluster = start(3, 2)) {
            Node leader = cluster.leader();
            long before = replicasOf(cluster, leader).get(0);
            MemoryDirectory image = cluster.imageOf(leader);
            order(cluster);
            cluster.time().advance(Duration.ofMillis(100));

            cluster.faults().crash(leader);
            cluster.replaceDisk(leader, image);
            cluster.faults().restart(leader);

            awaitNewReplica(cluster, leader, before);
            assertThat(orders(cluster)).isEqualTo(ORDERS);
        }
    }

    @Test
    void anOldImageIsDetectedByALeaderThatNeverLedBefore() {
        try (Cluster cluster = start(3, 3)) {
            Node follower = cluster.follower();
            Node leader = cluster.leader();
            long before = replicasOf(cluster, follower).get(0);
            MemoryDirectory image = cluster.imageOf(follower);
            order(cluster);
            cluster.time().advance(Duration.ofMillis(100));

            cluster.faults().crash(follower);
            cluster.faults().crash(leader);
            cluster.faults().restart(leader);
            cluster.replaceDisk(follower, image);
            cluster.faults().restart(follower);

            awaitNewReplica(cluster, follower, before);
            assertThat(orders(cluster)).isEqualTo(ORDERS);
        }
    }

    @Test
    void anIntactDirectoryKeepsItsReplica() {
        try (Cluster cluster = start(3, 4)) {
            List<ReplicaAddress> before = replicas(cluster);
            for (Node node : cluster.nodes()) {
                order(cluster);
                cluster.faults().crash(node);
                cluster.leader();
                cluster.faults().restart(node);
            }
            cluster.faults().crash(cluster.node(1));
            cluster.faults().crash(cluster.node(2));
            cluster.faults().crash(cluster.node(3));
            cluster.faults().restart(cluster.node(1), cluster.node(2), cluster.node(3));

            assertThat(orders(cluster)).isEqualTo(ORDERS);
            cluster.time().advance(Duration.ofSeconds(5));
            assertThat(replicas(cluster)).isEqualTo(before);
        }
    }

    @Test
    void ofTwoReplicasWithOneIdTheFirstStays() {
        try (Cluster cluster = start(4, 5)) {
            Node original = cluster.follower();
            Node other = another(cluster, original);
            List<ReplicaAddress> before = replicas(cluster);
            List<CoordinationEvent> events = listen(original);
            MemoryDirectory copy = cluster.imageOf(original);
            copy.adopt(other.name());
            order(cluster);

            cluster.faults().crash(other);
            cluster.replaceDisk(other, copy);
            cluster.faults().restart(other);
            List<CoordinationEvent> copyEvents = listen(other);

            cluster.await("the copy stops", () -> isCopy(copyEvents));
            List<CoordinationEvent> lateEvents = listen(other);
            cluster.time().advance(Duration.ofSeconds(5));
            assertThat(isCopy(lateEvents)).as("a later listener is told too").isTrue();
            assertThat(replicas(cluster)).isEqualTo(before);
            assertThat(orders(cluster)).isEqualTo(ORDERS);
            assertThat(events).noneMatch(CoordinationEvent.Stopped.class::isInstance);
        }
    }

    @Test
    void aCopyReplacesAStoppedOriginalWhichStopsWhenItRestarts() {
        try (Cluster cluster = start(4, 6)) {
            Node original = cluster.follower();
            Node other = another(cluster, original);
            long replica = replicasOf(cluster, original).get(0);
            cluster.faults().crash(original);
            cluster.faults().crash(other);
            MemoryDirectory copy = cluster.imageOf(original);
            copy.adopt(other.name());
            cluster.replaceDisk(other, copy);

            cluster.faults().restart(other);
            cluster.await(
                    "the copy takes its place", () -> replicasOf(cluster, other).contains(replica));
            cluster.faults().restart(original);
            List<CoordinationEvent> events = listen(original);

            cluster.await("the original stops", () -> isCopy(events));
            assertThat(replicasOf(cluster, other)).contains(replica);
        }
    }

    /**
     * The copied replica's newer entries are known to no other replica; a running one has the
     * writes.
     */
    @ParameterizedTest
    @ValueSource(longs = {11, 12, 13, 14, 15, 16})
    void entriesOfARunningVoterSurviveTheElection(long seed) {
        try (Cluster cluster = start(3, seed)) {
            Node leader = cluster.leader();
            Node repaired = cluster.follower();
            cluster.faults().crash(repaired);
            MemoryDirectory image = cluster.imageOf(leader);
            order(cluster);
            Node keeper = cluster.nodes().stream()
                    .filter(node -> node != leader && node != repaired)
                    .findFirst()
                    .orElseThrow();
            cluster.faults().crash(leader);
            cluster.faults().crash(keeper);
            cluster.faults().restart(keeper);
            cluster.replaceDisk(leader, image);

            cluster.faults().restart(leader, repaired);

            assertThat(orders(cluster)).isEqualTo(ORDERS);
        }
    }
}
