package io.murmuration.zookeeper.internal.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.internal.node.LocalTree;
import io.murmuration.consensus.znode.ZnodeError;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.ClusterSettings;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A server has room for the clients of a failed one, and no limit leaves a client stuck. */
@Tag("cluster")
class ServerLimitsTest {

    private static final int CONNECTIONS = 5;

    /** So many of {@link #paths} fill a share. */
    private static final int WATCHES = 100;

    private final Cluster cluster = Cluster.start(ClusterSettings.of(1));
    private final TestPort port = new TestPort(
            cluster, cluster.node(1), new ServerSettings(4_000, 300_000, CONNECTIONS, "", 1 << 20, WATCHES * 310));
    private final TestClient ann = port.connect();

    @AfterEach
    void stop() {
        cluster.close();
    }

    private static List<String> paths(int count) {
        return IntStream.range(1_000, 1_000 + count).mapToObj(i -> "/" + i).toList();
    }

    private static boolean setWatches(TestClient client, int count) {
        return client.ask(
                        Types.SET_WATCHES,
                        out -> out.i8(0).i4(0).texts(paths(count)).i4(0))
                != null;
    }

    private static boolean watch(TestClient client, String path) {
        return client.ask(Types.EXISTS, TestClient.read(path, true)).error() != ZnodeError.NO_ROOM.code();
    }

    /** Returns a client with a session and no connection, like one whose node has failed. */
    private TestClient stranded() {
        TestClient client = port.connect();
        client.create("/lock" + client.session, TestClient.EPHEMERAL);
        client.endInput();
        cluster.await("it is closed", () -> client.isClosed);
        return client;
    }

    private boolean holdsLock(TestClient client) {
        return ann.stat("/lock" + client.session) != null;
    }

    private void passTimeOut(TestClient... pinging) {
        for (int i = 0; i < 4; i++) {
            cluster.time().advance(Duration.ofSeconds(3));
            Stream.of(pinging).forEach(each -> each.ask(Types.PING, out -> {}));
        }
    }

    @Test
    void aFullNodeTakesAsManyWatchesAgainFromClientsThatMove() {
        paths(WATCHES).forEach(path -> assertThat(watch(ann, path)).isTrue());
        assertThat(watch(ann, "/more")).isFalse();

        TestClient java = stranded().moveTo(port);
        TestClient kazoo = stranded().moveTo(port);

        assertThat(setWatches(java, WATCHES / 2)).isTrue();
        paths(WATCHES / 2).forEach(path -> assertThat(watch(kazoo, path)).isTrue());
        passTimeOut(ann, java, kazoo);
        ann.create("/1000", TestClient.PERSISTENT);
        for (TestClient client : List.of(java, kazoo, ann)) {
            assertThat(watch(client, "/1000")).as("a watch that has fired").isTrue();
        }
    }

    @Test
    void clientsThatDoNotReadAreClosedBeforeOneWithALargerAnswer() {
        for (int size : List.of(120_000, 200_000)) {
            String path = ann.create("/" + size, TestClient.PERSISTENT);
            ann.ask(Types.SET_DATA, TestClient.change(path, "x".repeat(size), -1));
        }
        List<TestClient> deaf = Stream.generate(port::connect).limit(3).toList();
        for (TestClient client : deaf) {
            client.reads = false;
            client.send(Types.GET_DATA, TestClient.read("/120000", false));
        }
        cluster.time().advance(Duration.ofSeconds(6));
        assertThat(deaf).as("while there is room").noneMatch(client -> client.isClosed);

        assertThat(ann.ask(Types.GET_DATA, TestClient.read("/200000", false))).isNotNull();

        cluster.await("one is closed", () -> deaf.stream().anyMatch(client -> client.isClosed));
        assertThat(port.server.figures().closed()).containsEntry(Closing.BUFFERS, 1L);
    }

    @Test
    void aClientThatHasMovedLongAgoTakesNothingMoreOfTheReserve() {
        TestClient moved = stranded().moveTo(port);
        passTimeOut(ann, moved);

        paths(WATCHES).forEach(path -> assertThat(watch(moved, path)).isTrue());

        assertThat(watch(moved, "/more")).isFalse();
    }

    @Test
    void aSessionWhoseWatchesDoNotFitEndsWhenItsClientComesAgain() {
        TestClient moved = stranded().moveTo(port);

        assertThat(setWatches(moved, 2 * WATCHES + 1)).isFalse();

        assertThat(new TestClient(port).connect(moved.session, null, 0)).isZero();
        assertThat(holdsLock(moved)).as("until its client knows").isTrue();
        assertThat(moved.moveTo(port).password)
                .as("the answer: expired")
                .isNotNull()
                .isNotEqualTo(moved.password);
        assertThat(holdsLock(moved)).isFalse();
    }

    @Test
    void aRequestThatIsTooLargeEndsASessionOnlyIfItSetsWatches() {
        TestClient client = stranded();
        for (int type : List.of(Types.SET_DATA, Types.SET_DATA, Types.SET_DATA, Types.SET_WATCHES)) {
            TestClient moved = client.moveTo(port);
            assertThat(moved.session).isEqualTo(client.session);
            moved.bytes(ByteBuffer.allocate(12).putInt(0, 2_000_000).putInt(8, type));
            assertThat(moved.answer()).isNull();
        }

        assertThat(client.moveTo(port).session).isZero();
    }

    /** Sends a client that reads nothing events of 100 kB, and returns how many it has taken. */
    private int flood(TestClient deaf, String path) {
        deaf.ask(Types.ADD_WATCH, out -> out.text("/").i4(1));
        deaf.reads = false;
        int events = 0;
        while (!deaf.isClosed) {
            ann.ask(Types.SET_DATA, TestClient.change(path, "", -1));
            events++;
        }
        return events;
    }

    @Test
    void clientsThatMoveHaveMoreBuffersAndTheirSessionEndsIfTheseFailThreeTimes() {
        String path = ann.create("/" + "x".repeat(100_000), TestClient.PERSISTENT);
        TestClient bob = port.connect();
        int usual = flood(bob, path);

        assertThat(flood(bob.moveTo(port), path)).isGreaterThan(usual * 3 / 2);
        flood(bob.moveTo(port), path);

        assertThat(bob.moveTo(port).session).isZero();
    }

    @Test
    void aFullNodeTakesAsManyConnectionsAgainThatResumeASession() {
        List<TestClient> stranded =
                Stream.generate(this::stranded).limit(CONNECTIONS + 1).toList();
        IntStream.range(1, CONNECTIONS).forEach(i -> port.connect());

        assertThat(new TestClient(port).connect(0, null, 0)).isZero();
        for (TestClient client : stranded.subList(0, CONNECTIONS)) {
            assertThat(client.moveTo(port).session).isEqualTo(client.session);
        }
        assertThat(stranded.get(CONNECTIONS).moveTo(port).isClosed).isTrue();
    }

    @Test
    void theTreeLearnsTheLongestTimeOutOfThePort() {
        cluster.time().advance(Duration.ofSeconds(1));

        assertThat(LocalTree.get(port.node.system()).tree().longestTimeoutMillis())
                .isEqualTo(300_000);
    }
}
