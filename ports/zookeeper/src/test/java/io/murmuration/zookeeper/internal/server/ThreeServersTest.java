package io.murmuration.zookeeper.internal.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.internal.node.LocalTree;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.ClusterSettings;
import io.murmuration.testkit.cluster.Node;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Sessions and writes while nodes fail. */
@Tag("cluster")
class ThreeServersTest {

    private final Cluster cluster = Cluster.start(ClusterSettings.of(3));
    private final Node leader = cluster.leader();
    private final List<TestPort> followers = cluster.nodes().stream()
            .filter(node -> !node.equals(leader))
            .map(node -> new TestPort(cluster, node))
            .toList();
    private final TestClient ann = followers.get(0).connect();

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void aSessionMovesWithItsZnodesAndIsToldWhatItHasMissed() {
        ann.create("/ann", TestClient.EPHEMERAL);
        long seen = ann.ask(Types.CREATE, TestClient.creation("/a", "", 0)).zxid();
        cluster.faults().crash(followers.get(0).node);
        followers.get(1).connect().ask(Types.SET_DATA, TestClient.change("/a", "1", 0));

        TestClient moved = ann.moveTo(followers.get(1));
        moved.ask(
                Types.SET_WATCHES,
                out -> out.i8(seen).texts(List.of("/a", "/ann")).i4(0).texts(List.of("/")));

        assertThat(moved.stat("/ann").owner()).isEqualTo(ann.session).isEqualTo(moved.session);
        assertThat(moved.events()).containsExactly("changed /a");
        moved.delete("/ann");
        assertThat(moved.events()).containsExactly("changed /a", "deleted /ann", "children /");
    }

    @Test
    void aSecondClientCanCloseASessionBeforeItsIdleOwnerTakesItBack() {
        ann.create("/ann", TestClient.EPHEMERAL);
        TestClient second = ann.moveTo(followers.get(1));
        cluster.time().advance(Duration.ofMillis(200));
        assertThat(ann.isClosed).isFalse();

        second.ask(Types.CLOSE_SESSION, out -> {});
        cluster.time().advance(Duration.ofMillis(200));

        assertThat(ann.isClosed).isTrue();
        assertThat(followers.get(0).connect().stat("/ann")).isNull();
    }

    @Test
    void aConnectionWhoseSessionHasMovedGetsNoEventAndNoAnswer() {
        ann.ask(Types.EXISTS, TestClient.read("/a", true));
        TestClient second = ann.moveTo(followers.get(1));
        second.create("/a", TestClient.PERSISTENT);
        cluster.time().advance(Duration.ofMillis(200));
        assertThat(ann.isClosed).isTrue();
        assertThat(ann.events()).isEmpty();

        second.moveTo(followers.get(1));
        second.send(Types.EXISTS, TestClient.read("/a", false));
        assertThat(second.answer()).isNull();
    }

    @Test
    void aWriteThatTheClientHasGivenUpRemovesNothingLater() {
        ann.create("/a", TestClient.PERSISTENT);
        cluster.faults().pause(followers.get(0).node);
        ann.send(Types.DELETE, out -> out.text("/a").i4(-1));
        TestClient moved = ann.moveTo(followers.get(1));

        cluster.faults().resume(followers.get(0).node);

        assertThat(ann.answer()).isNull();
        cluster.time().advance(Duration.ofSeconds(2));
        moved.sync();
        assertThat(moved.stat("/a")).isNotNull();
    }

    @Test
    void writesKeepTheirOrderWhileTheLeaderPauses() {
        ann.create("/a", TestClient.PERSISTENT);
        for (int version = 0; version < 300; version++) {
            ann.send(Types.SET_DATA, TestClient.change("/a", "", version));
            cluster.time().advance(Duration.ofMillis(10));
            if (version == 50) {
                cluster.faults().pause(leader);
            }
        }

        for (int version = 0; version < 300; version++) {
            assertThat(ann.answer().error())
                    .as("the error of version %d", version)
                    .isZero();
        }
    }

    @Test
    void aNodeThatIsCutOffAnswersNothingAndClosesLongBeforeTheSessionEnds() {
        ann.create("/lock", TestClient.EPHEMERAL);
        TestClient bob = followers.get(1).connect();
        cluster.time().advance(Duration.ofMillis(4_500));

        cluster.faults().isolate(followers.get(0).node);

        assertThat(ann.ask(Types.PING, out -> {})).isNull();
        assertThat(bob.stat("/lock")).isNotNull();
        assertThat(new TestClient(followers.get(0)).connect(0, null, 0)).isZero();
    }

    @Test
    void anEventWaitsForARenewalSinceItsClientReliesOnItsSessionAfterIt() {
        ann.ask(Types.ADD_WATCH, out -> out.text("/").i4(1));
        TestClient bob = followers.get(1).connect();
        ann.create("/lock", TestClient.EPHEMERAL);
        cluster.time().advance(Duration.ofSeconds(8));

        bob.create("/a", TestClient.PERSISTENT);
        cluster.time().advance(Duration.ofMillis(200));

        assertThat(ann.events()).as("without a ping").endsWith("created /a");
        cluster.time().advance(Duration.ofSeconds(7));
        assertThat(bob.stat("/lock")).as("two thirds of the time-out later").isNotNull();
    }

    @Test
    void eventsKeepTheSessionOfASilentClientForLessThanTwoTimeOuts() {
        ann.create("/lock", TestClient.EPHEMERAL);
        ann.ask(Types.ADD_WATCH, out -> out.text("/").i4(1));
        TestClient bob = followers.get(1).connect();

        for (int i = 0; i < 40; i++) {
            bob.create("/n", TestClient.SEQUENTIAL);
            cluster.time().advance(Duration.ofMillis(500));
        }

        assertThat(bob.stat("/lock")).isNull();
    }

    @Test
    void aSessionThatIsClosedIsToldOfItsOwnEphemeralZnodes() {
        ann.create("/ann", TestClient.EPHEMERAL);
        ann.ask(Types.EXISTS, TestClient.read("/ann", true));

        ann.ask(Types.CLOSE_SESSION, out -> {});

        assertThat(ann.arrived).endsWith("deleted /ann", "answer 3");
    }

    @Test
    void aNodeThatFallsBehindSendsItsClientsAwayUntilItHasCaughtUp() {
        TestPort slow = followers.get(0);
        cluster.faults().starve(slow.node);
        followers.get(1).connect().create("/master", TestClient.PERSISTENT);
        int seconds = 0;
        for (; seconds < 20 && !ann.isClosed; seconds++) {
            ann.send(Types.PING, out -> {});
            cluster.time().advance(Duration.ofSeconds(1));
        }

        assertThat(seconds).isBetween(10, 12);
        assertThat(slow.server.figures().notServing()).contains("behind the majority");
        assertThat(new TestClient(slow).connect(0, null, 0)).isZero();
        assertThat(ann.moveTo(followers.get(1)).stat("/master")).isNotNull();
        cluster.faults().heal();
        assertThat(slow.connect().stat("/master")).isNotNull();
    }

    @Test
    void aRestartedNodeServesOnlyWhenItHasCaughtUp() {
        Node late = followers.get(1).node;
        cluster.faults().crash(late);
        for (int i = 0; i < 30; i++) {
            ann.ask(Types.CREATE, TestClient.creation("/n" + i, "x".repeat(500_000), 0));
        }

        cluster.faults().restart(late);
        TestPort port = new TestPort(cluster, late);
        cluster.await("it serves", () -> port.server.figures().notServing().isEmpty());

        assertThat(LocalTree.get(late.system()).tree().find("/n29")).isNotNull();
    }

    @Test
    void aRecoveredClusterGivesNobodyALockOnWhichAClientOfALostNodeStillRelies() {
        TestPort left = followers.get(1);
        ann.create("/lock", TestClient.EPHEMERAL);
        cluster.time().advance(Duration.ofSeconds(1));
        cluster.faults().crash(leader);
        cluster.faults().crash(followers.get(0).node);
        cluster.time().advance(Duration.ofSeconds(4));

        var recovered = left.node.coordination().recovery().recover();
        cluster.await("it waits", () -> left.server.figures().notServing().contains("former sessions"));
        // A session that the log of this node lacks may have the longest time-out.
        cluster.time().advance(Duration.ofSeconds(39));

        assertThat(LocalTree.get(left.node.system()).whyNotReady())
                .as("no rollout waits")
                .isEmpty();
        assertThat(new TestClient(left).connect(0, null, 0)).isZero();
        cluster.time().advance(Duration.ofSeconds(2));
        assertThat(left.server.figures().notServing()).isEmpty();
        assertThat(ann.moveTo(left).session).isZero();
        left.connect().create("/lock", TestClient.EPHEMERAL);
        cluster.await(recovered);
    }

    @Test
    void aClientThatHasSeenALaterZxidIsSentAway() {
        TestClient ahead = new TestClient(followers.get(0));

        assertThat(ahead.connect(ann.session, ann.password, 1L << 40)).isZero();
        assertThat(ahead.password).as("an answer").isNull();
        ann.sync();
    }

    @Test
    void aSessionIsALeaseThatOutlivesTheOrderlyStopOfItsNode() {
        ann.create("/ann", TestClient.EPHEMERAL);
        assertThat(cluster.await(leader.coordination().leases().list()))
                .anyMatch(each -> each.session() == ann.session && each.ttlMillis() == 10_000);

        cluster.faults().leave(followers.get(0).node);

        assertThat(ann.moveTo(followers.get(1)).stat("/ann").owner()).isEqualTo(ann.session);
    }
}
