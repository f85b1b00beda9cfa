package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.Delivery;
import io.murmuration.consensus.Held;
import io.murmuration.consensus.Lock;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Txn;
import io.murmuration.membership.member.MemberState;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Who gains from a crash that is known at once, and what a firewall cannot break. */
@Tag("cluster")
class CrashTest {

    private static final String ENDS = "murmuration.consensus.client.end-sessions-on-crash = on\n";
    private static final Duration HALF_A_SECOND = Duration.ofMillis(500);

    private static Cluster start(int nodes, String config) {
        Cluster cluster = Cluster.start(new ClusterSettings(nodes, 33, config));
        // A node probes one member a second, and waits longer for one that it has not probed yet.
        cluster.time().advance(Duration.ofSeconds(nodes));
        return cluster;
    }

    private static Node other(Cluster cluster, Node than) {
        return cluster.nodes().stream().filter(node -> node != than).findFirst().orElseThrow();
    }

    private static Lock lock(Node node) {
        return node.coordination().locks().lock("stock");
    }

    /** Returns the request of another node for the lock that {@code holder} has. */
    private static CompletableFuture<Held> waiter(Cluster cluster, Node holder) {
        CompletableFuture<Held> next =
                lock(other(cluster, holder)).acquireAsync().toCompletableFuture();
        cluster.time().advance(HALF_A_SECOND);
        return next;
    }

    private static List<MemberState> statesOf(Cluster cluster, Node subject) {
        return cluster.nodes().stream()
                .filter(node -> node != subject)
                .map(node -> node.membership()
                        .view()
                        .member(subject.name())
                        .orElseThrow()
                        .state())
                .toList();
    }

    @Test
    void allKnowOfACrashWithin200MillisecondsButTheLockWaitsForItsTtl() {
        try (Cluster cluster = start(5, "")) {
            Node holder = cluster.follower();
            cluster.await(lock(holder).acquireAsync());
            CompletableFuture<Held> next = waiter(cluster, holder);

            cluster.faults().crash(holder);
            cluster.time().advance(Duration.ofMillis(200));

            assertThat(statesOf(cluster, holder)).containsOnly(MemberState.DEAD);
            cluster.time().advance(Duration.ofSeconds(8));
            assertThat(next).isNotDone();
            cluster.await(next);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theItemOfACrashedConsumerMovesWithinHalfASecond(boolean ofLeader) {
        try (Cluster cluster = start(3, "")) {
            Node consumer = ofLeader ? cluster.leader() : cluster.follower();
            List<Delivery> deliveries = new CopyOnWriteArrayList<>();
            consumer.coordination().queue("mail").consume(deliveries::add);
            cluster.await(consumer.coordination().queue("mail").put("welcome"));
            cluster.await("the item is delivered", () -> deliveries.size() == 1);
            other(cluster, consumer).coordination().queue("mail").consume(deliveries::add);
            cluster.time().advance(HALF_A_SECOND);

            cluster.faults().crash(consumer);
            cluster.time().advance(HALF_A_SECOND);

            assertThat(deliveries).extracting(Delivery::deliveries).containsExactly(1, 2);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void withTheSettingTheLockMovesWithinHalfASecond(boolean ofLeader) {
        try (Cluster cluster = start(3, ENDS)) {
            Node holder = ofLeader ? cluster.leader() : cluster.follower();
            cluster.await(lock(holder).acquireAsync());
            CompletableFuture<Held> next = waiter(cluster, holder);

            cluster.faults().crash(holder);
            cluster.time().advance(HALF_A_SECOND);

            assertThat(next).isCompleted();
        }
    }

    @Test
    void aDeathBySilenceEndsNoSessionEvenWithTheSetting() {
        try (Cluster cluster = start(3, ENDS + "murmuration.consensus.locks.session-ttl = 30 s")) {
            Node holder = cluster.follower();
            Held held = cluster.await(lock(holder).acquireAsync());
            CompletableFuture<Held> next = waiter(cluster, holder);

            cluster.faults().isolate(holder);
            cluster.time().advance(Duration.ofSeconds(10));

            assertThat(statesOf(cluster, holder)).containsOnly(MemberState.DEAD);
            assertThat(held.isValid()).isTrue();
            assertThat(next).isNotDone();
        }
    }

    @Test
    void theDelayOfALockStillApplies() {
        try (Cluster cluster = start(3, ENDS)) {
            Node holder = cluster.follower();
            cluster.await(lock(holder).withDelay(Duration.ofSeconds(3)).acquireAsync());
            CompletableFuture<Held> next = waiter(cluster, holder);

            cluster.faults().crash(holder);

            cluster.time().advance(Duration.ofSeconds(3));
            assertThat(next).isNotDone();
            cluster.time().advance(HALF_A_SECOND);
            assertThat(next).isCompleted();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aNewProcessWithTheSameDirectoryEndsTheSessionsOfTheOldOneAlsoAfterASnapshot(int nodes) {
        String snapshots = "murmuration.consensus.raft { snapshot-entries = 20, kept-entries = 1 }";
        try (Cluster cluster = start(nodes, snapshots)) {
            Node holder = cluster.leader();
            cluster.await(lock(holder).acquireAsync());
            for (int i = 0; i < 50; i++) {
                cluster.await(holder.coordination().kv().put("key", "value"));
            }
            cluster.time().advance(HALF_A_SECOND);
            Duration before = cluster.time().elapsed();

            cluster.faults().crash(holder);
            cluster.faults().restart(holder);
            cluster.await(lock(holder).acquireAsync());

            assertThat(cluster.time().elapsed().minus(before)).isLessThan(Duration.ofSeconds(4));
        }
    }

    @Test
    void aCopyOfTheDirectoryEndsNoSessionOfTheNodeThatRuns() {
        try (Cluster cluster = start(5, "")) {
            Node holder = cluster.leader();
            Node twin = other(cluster, holder);
            Held held = cluster.await(lock(holder).acquireAsync());
            cluster.faults().crash(twin);
            var copy = cluster.imageOf(holder);
            copy.adopt(twin.name());
            cluster.replaceDisk(twin, copy);

            cluster.faults().restart(twin);
            cluster.time().advance(Duration.ofSeconds(20));

            assertThat(held.isValid()).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ENDS})
    void aFirewallKillsNobodyAndMovesNoLock(String config) {
        try (Cluster cluster = start(5, config)) {
            Node holder = cluster.follower();
            Held held = cluster.await(lock(holder).acquireAsync());
            CompletableFuture<Held> next = waiter(cluster, holder);

            cluster.faults().firewall(holder);
            cluster.time().advance(Duration.ofSeconds(2));
            cluster.faults().heal();
            cluster.time().advance(Duration.ofSeconds(20));

            for (Node node : cluster.nodes()) {
                assertThat(node.membership().view().members()).allMatch(member -> member.incarnation() == 0);
                assertThat(statesOf(cluster, node)).containsOnly(MemberState.ALIVE);
            }
            assertThat(held.isValid()).isTrue();
            assertThat(next).isNotDone();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ENDS})
    void aPausedNodeBehindAFirewallLosesItsLockOnlyWithTheSettingAndThenItsToken(String config) {
        try (Cluster cluster = start(3, config)) {
            Node holder = cluster.follower();
            Held held = cluster.await(lock(holder).acquireAsync());
            CompletableFuture<Held> next = waiter(cluster, holder);

            cluster.faults().pause(holder);
            cluster.faults().firewall(holder);
            cluster.time().advance(Duration.ofSeconds(1));
            cluster.faults().heal();
            cluster.faults().resume(holder);

            Txn guarded = Txn.onlyIf(held.guard(), Op.put("stock", "sold"));
            boolean written =
                    cluster.await(holder.coordination().kv().commit(guarded)).succeeded();
            assertThat(next.isDone()).isEqualTo(config.equals(ENDS));
            assertThat(written).isEqualTo(!next.isDone());
            cluster.time().advance(Duration.ofSeconds(6));
            assertThat(held.isValid()).isEqualTo(written);
            assertThat(statesOf(cluster, holder)).containsOnly(MemberState.ALIVE);
        }
    }
}
