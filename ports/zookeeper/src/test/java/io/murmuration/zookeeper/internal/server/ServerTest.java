package io.murmuration.zookeeper.internal.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.znode.ZnodeError;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.ClusterSettings;
import io.murmuration.zookeeper.internal.server.TestClient.Message;
import io.murmuration.zookeeper.internal.server.TestClient.Stat;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One server and its tree. */
@Tag("cluster")
class ServerTest {

    private final Cluster cluster =
            Cluster.start(new ClusterSettings(1, 1, "murmuration.consensus.store.quota = 4 MiB"));
    private final TestPort port = new TestPort(cluster, cluster.node(1));
    private final TestClient ann = port.connect();

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void aParentCountsTheChildrenThatCameAndWent() {
        ann.create("/q", TestClient.PERSISTENT);
        assertThat(ann.create("/q/n-", TestClient.SEQUENTIAL)).isEqualTo("/q/n-0000000000");
        Message deleted =
                ann.ask(Types.DELETE, out -> out.text("/q/n-0000000000").i4(0));

        Stat parent = ann.stat("/q");
        assertThat(parent).isEqualTo(new Stat(parent.czxid(), parent.czxid(), 0, 2, 0, 0, 0, deleted.zxid()));
        assertThat(ann.create("/q/", TestClient.SEQUENTIAL)).isEqualTo("/q/0000000001");
    }

    @Test
    void aTransactionChangesAZnodeSeveralTimesAndTellsOfEachChange() {
        ann.ask(Types.ADD_WATCH, out -> out.text("/").i4(1));

        Message answer = ann.ask(Types.MULTI, out -> {
            TestClient.creation("/a", "1", TestClient.EPHEMERAL).accept(out.part(Types.CREATE));
            TestClient.change("/a", "22", 0).accept(out.part(Types.SET_DATA));
            out.part(Types.DELETE).text("/a").i4(1);
            TestClient.creation("/a", "333", TestClient.PERSISTENT).accept(out.part(Types.CREATE));
            out.endOfParts();
        });

        assertThat(ann.events()).containsExactly("created /a", "changed /a", "deleted /a", "created /a");
        assertThat(ann.stat("/a")).isEqualTo(new Stat(answer.zxid(), answer.zxid(), 0, 0, 0, 3, 0, answer.zxid()));
    }

    @Test
    void aTransactionThatFailsHasAnErrorForEachPartAndChangesNothing() {
        JuteReader parts = ann.ask(Types.MULTI, out -> {
                    TestClient.creation("/a", "", TestClient.PERSISTENT).accept(out.part(Types.CREATE));
                    out.part(Types.CHECK).text("/a").i4(7);
                    TestClient.creation("bad", "", TestClient.PERSISTENT).accept(out.part(Types.CREATE));
                    out.endOfParts();
                })
                .body();

        for (int code : List.of(0, -103, -2)) {
            assertThat(parts.part()).isEqualTo(Types.ERROR);
            assertThat(parts.i4()).isEqualTo(code);
        }
        assertThat(ann.stat("/a")).isNull();
    }

    @Test
    void answersAndEventsLeaveInTheOrderOfTheLogAndAReadSeesNoLaterWrite() {
        ann.create("/a", TestClient.PERSISTENT);
        ann.ask(Types.EXISTS, TestClient.read("/b", true));
        ann.arrived.clear();

        ann.send(Types.SET_DATA, TestClient.change("/a", "1", -1));
        ann.send(Types.CREATE, TestClient.creation("/b", "", TestClient.PERSISTENT));
        ann.send(Types.GET_DATA, TestClient.read("/a", false));
        ann.send(Types.SET_DATA, TestClient.change("/a", "2", -1));

        List<Message> answers = List.of(ann.answer(), ann.answer(), ann.answer(), ann.answer());
        assertThat(ann.arrived).containsExactly("answer 3", "created /b", "answer 4", "answer 5", "answer 6");
        assertThat(answers.get(2).body().text()).isEqualTo("1");
    }

    @Test
    void aLongPathHasWatchesChildrenAndEphemeralZnodes() {
        String name = "ä".repeat(2_100);
        ann.create("/providers", TestClient.PERSISTENT);
        ann.ask(Types.GET_CHILDREN, TestClient.read("/providers", true));
        ann.ask(Types.EXISTS, TestClient.read("/providers/" + name, true));
        TestClient bob = port.connect();

        bob.create("/providers/" + name, TestClient.EPHEMERAL);

        assertThat(ann.ask(Types.GET_CHILDREN, TestClient.read("/providers", false))
                        .body()
                        .texts())
                .containsExactly(name);
        assertThat(ann.events()).containsExactly("created /providers/" + name, "children /providers");
        assertThat(bob.ask(Types.GET_EPHEMERALS, out -> out.text("/")).body().texts())
                .containsExactly("/providers/" + name);
        bob.ask(Types.CLOSE_SESSION, out -> {});
        assertThat(ann.stat("/providers").children()).isZero();
    }

    @Test
    void aPathMayFillARequest() {
        String path = "/" + "x".repeat(1_048_000);

        assertThat(ann.create(path, TestClient.SEQUENTIAL)).isEqualTo(path + "0000000000");
        assertThat(ann.delete(path + "0000000000")).isZero();
    }

    @Test
    void aConnectionShowsThirtyPasswordsAndNoMore() {
        for (int i = 1; i <= 31; i++) {
            String password = "user" + i + ":secret";
            assertThat(ann.ask(Types.AUTH, out -> out.i4(0).text("digest").text(password))
                            .error())
                    .as(password)
                    .isEqualTo(i <= 30 ? 0 : ZnodeError.AUTH_FAILED.code());
        }
    }

    @Test
    void aFullStoreRefusesDataInTheirPlaceAndStillLetsClientsConnectLockAndDelete() {
        String large = "x".repeat(100_000);
        for (int i = 0; i < 60; i++) {
            ann.send(Types.CREATE, TestClient.creation("/data" + i, large, TestClient.PERSISTENT));
            ann.send(Types.CREATE, TestClient.creation("/lock" + i, "", TestClient.EPHEMERAL));
        }
        int refused = 0;
        for (int i = 0; i < 60; i++) {
            Message data = ann.answer();
            assertThat(data.xid()).isEqualTo(2 * i + 1);
            assertThat(data.error()).isIn(0, ZnodeError.NO_ROOM.code());
            refused += data.error() == 0 ? 0 : 1;
            assertThat(ann.answer().error()).isZero();
        }

        TestClient bob = port.connect();
        assertThat(refused).isBetween(15, 30);
        assertThat(bob.stat("/").children()).isEqualTo(1 + 120 - refused);
        assertThat(bob.delete("/data0")).isZero();
    }

    private void fillStore() {
        for (int size : new int[] {100_000, 2_000, 0}) {
            int error = 0;
            while (error == 0) {
                error = ann.ask(Types.CREATE, TestClient.creation("/d", "x".repeat(size), TestClient.SEQUENTIAL))
                        .error();
            }
            assertThat(error).as("SystemError, which clients of every age know").isEqualTo(-1);
        }
    }

    /** Sends a transaction that creates one znode and deletes another. */
    private void sendMove(String to, int bytes, String from) {
        ann.send(Types.MULTI, out -> {
            TestClient.creation(to, "x".repeat(bytes), TestClient.PERSISTENT).accept(out.part(Types.CREATE));
            out.part(Types.DELETE).text(from).i4(-1);
            out.endOfParts();
        });
    }

    @Test
    void aFullStoreTakesTransactionsThatDeleteAsMuchAsTheyCreate() {
        for (int i = 10; i < 50; i++) {
            ann.ask(Types.CREATE, TestClient.creation("/todo" + i, "x".repeat(20_000), TestClient.PERSISTENT));
        }
        fillStore();

        sendMove("/more", 21_000, "/todo10");
        assertThat(ann.answer().body().part()).isEqualTo(Types.ERROR);
        for (int i = 10; i < 50; i++) {
            sendMove("/done" + i, 20_000, "/todo" + i);
        }

        for (int i = 10; i < 50; i++) {
            assertThat(ann.answer().body().part()).as("move %d", i).isEqualTo(Types.CREATE);
        }
        assertThat(port.server.figures().closed()).isEmpty();
    }

    @Test
    void aFullStoreTakesAnAccessListThatIsNoLongerThanTheFormer() {
        ann.create("/guarded", TestClient.PERSISTENT);
        assertThat(setLongAccessList("ann")).isZero();
        fillStore();

        assertThat(setLongAccessList("bob")).isZero();
    }

    /** The list is longer than the room that is left in a full store. Returns the error. */
    private int setLongAccessList(String user) {
        return ann.ask(Types.SET_ACL, out -> {
                    out.text("/guarded").i4(2);
                    out.i4(31).text("world").text("anyone");
                    out.i4(1).text("digest").text(user + ":" + "x".repeat(900));
                    out.i4(-1);
                })
                .error();
    }

    @Test
    void aFullStoreGivesTheUsualErrorsFirstAndTakesTheContainersOfALock() {
        fillStore();

        assertThat(ann.ask(Types.CREATE, TestClient.creation("/d0000000000", "x", 0))
                        .error())
                .isEqualTo(-110);
        assertThat(ann.ask(Types.CREATE, TestClient.creation("/no/parent", "x", 0))
                        .error())
                .isEqualTo(-101);
        JuteReader parts = ann.ask(Types.MULTI, out -> {
                    TestClient.creation("/more", "x".repeat(2_000), 0).accept(out.part(Types.CREATE));
                    out.endOfParts();
                })
                .body();
        assertThat(List.of(parts.part(), parts.i4())).containsExactly(Types.ERROR, -1);
        ann.create("/locks", TestClient.CONTAINER);
        ann.create("/locks/n", TestClient.EPHEMERAL);
    }

    @Test
    void buffersThatAreEmptyCloseNobodyAndPasswordsCount() {
        ann.ask(Types.CREATE, TestClient.creation("/large", "x".repeat(100_000), TestClient.PERSISTENT));
        for (int i = 0; i < 90; i++) {
            assertThat(port.connect()
                            .ask(Types.GET_DATA, TestClient.read("/large", false))
                            .error())
                    .isZero();
        }
        assertThat(port.server.figures().closed()).isEmpty();

        cluster.time().advance(Duration.ofSeconds(2));
        ann.ask(Types.AUTH, out -> out.i4(0).text("digest").text("x".repeat(900) + ":secret"));
        cluster.time().advance(Duration.ofSeconds(2));
        assertThat(port.server.figures().bufferBytes()).isBetween(900L, 2_000L);
    }

    @Test
    void aSilentSessionEndsAfterItsTimeOutAndNotBefore() {
        TestClient bob = port.connect();
        bob.create("/bob", TestClient.EPHEMERAL);
        cluster.time().advance(Duration.ofSeconds(1));
        bob.stat("/");
        ann.ask(Types.GET_CHILDREN, TestClient.read("/", true));

        for (int second = 0; second < 12; second++) {
            assertThat(ann.events()).as("after %d s", second).hasSizeLessThanOrEqualTo(second < 10 ? 0 : 1);
            cluster.time().advance(Duration.ofSeconds(1));
            assertThat(ann.ask(Types.PING, out -> {}).xid()).isEqualTo(Types.PING_XID);
        }

        assertThat(ann.events()).containsExactly("children /");
        assertThat(bob.moveTo(port).session).isZero();
    }

    @Test
    void aWrongPasswordLooksLikeAnExpiredSessionAndLeavesItsOwnerConnected() {
        assertThat(new TestClient(port).connect(ann.session, Bytes.wrap(new byte[16]), 0))
                .isZero();

        ann.sync();
    }

    @Test
    void onlyWhoMayReadAZnodeIsToldOfIt() {
        TestClient bob = port.connect();
        bob.ask(Types.ADD_WATCH, out -> out.text("/").i4(1));
        ann.ask(Types.AUTH, out -> out.i4(0).text("digest").text("ann:secret"));

        ann.ask(
                Types.CREATE,
                out -> out.text("/own")
                        .text("")
                        .i4(1)
                        .i4(31)
                        .text("auth")
                        .text("")
                        .i4(0));
        ann.create("/open", TestClient.PERSISTENT);

        assertThat(bob.ask(Types.GET_DATA, TestClient.read("/own", false)).error())
                .isEqualTo(-102);
        assertThat(bob.events()).containsExactly("created /open");
        assertThat(ann.stat("/own")).isNotNull();
    }

    @Test
    void badRequestsGetZooKeepersErrors() {
        assertThat(ann.ask(Types.SET_DATA, out -> out.text("/").i4(1_000)).error())
                .isEqualTo(-5);
        assertThat(ann.ask(Types.GET_DATA, out -> out.i4(-1)).error()).isEqualTo(-5);
        for (String path : List.of("a", "/zookeeper/", "/.", "/..", "//a", "/\u0001")) {
            assertThat(ann.ask(Types.CREATE, TestClient.creation(path, "", 0)).error())
                    .as(path)
                    .isEqualTo(-8);
        }
        assertThat(ann.ask(Types.RECONFIG, out -> {}).error()).isEqualTo(-123);
        assertThat(ann.ask(Types.CREATE_TTL, TestClient.creation("/t", "", 5).andThen(out -> out.i8(1)))
                        .error())
                .isEqualTo(-6);
        assertThat(ann.isClosed).isFalse();

        assertThat(ann.ask(77, out -> {}).error()).isEqualTo(-6);
        assertThat(ann.isClosed).isTrue();
    }

    @Test
    void aHalfSentRequestTakesOnlyItsBytesAndAClientThatDoesNotReadOneAnswer() {
        ann.ask(Types.CREATE, TestClient.creation("/large", "x".repeat(500_000), TestClient.PERSISTENT));
        TestClient half = port.connect();
        half.bytes(ByteBuffer.allocate(100).putInt(0, 1_000_000));
        ann.reads = false;
        for (int i = 0; i < 100; i++) {
            ann.send(Types.GET_DATA, TestClient.read("/large", false));
        }
        cluster.time().advance(Duration.ofSeconds(2));
        assertThat(port.server.figures().bufferBytes()).isBetween(500_000L, 700_000L);

        ann.resumeReading();
        for (int i = 0; i < 100; i++) {
            assertThat(ann.answer().body().text()).hasSize(500_000);
        }
        cluster.await("both are closed", () -> half.isClosed && ann.isClosed);
        assertThat(port.server.figures().bufferBytes()).isZero();
    }

    @Test
    void aClientThatReadsNoEventsIsClosedBeforeTheyFillTheHeap() {
        TestClient deaf = port.connect();
        deaf.ask(Types.ADD_WATCH, out -> out.text("/").i4(1));
        deaf.reads = false;
        String path = ann.create("/" + "x".repeat(3_900), TestClient.PERSISTENT);

        for (int i = 0; i < 10; i++) {
            ann.ask(Types.MULTI, out -> {
                for (int part = 0; part < 250; part++) {
                    TestClient.change(path, "", -1).accept(out.part(Types.SET_DATA));
                }
                out.endOfParts();
            });
        }

        assertThat(deaf.isClosed).isTrue();
        assertThat(port.server.figures().closed()).containsOnlyKeys(Closing.BUFFERS);
        assertThat(ann.stat(path).version()).isEqualTo(2_500);
    }

    @Test
    void aWatchBeyondTheLimitIsRefusedAndAllGoWithTheirConnection() {
        int set = 0;
        while (ann.ask(Types.EXISTS, TestClient.read("/" + set + "x".repeat(2_000), true))
                        .error()
                == -101) {
            set++;
        }
        assertThat(port.server.figures().watches()).isEqualTo(set).isBetween(200, 260);

        ann.endInput();
        cluster.await("it is closed", () -> ann.isClosed);
        assertThat(port.server.figures().watches()).isZero();
    }
}
