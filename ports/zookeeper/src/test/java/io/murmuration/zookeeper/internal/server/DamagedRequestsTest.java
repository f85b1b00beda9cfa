package io.murmuration.zookeeper.internal.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.internal.node.LocalTree;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.ClusterSettings;
import io.murmuration.zookeeper.internal.server.TestClient.Message;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Valid requests with random damage. More seeds with {@code -Dmurmuration.seeds=10000}. */
@Tag("cluster")
class DamagedRequestsTest {
    private static final int[] NUMBERS = {-1, -2, 0, 1, 5, 6, 1 << 20, Integer.MAX_VALUE, Integer.MIN_VALUE};
    private static final List<String> PATHS = List.of(
            "/",
            "/a",
            "/a/b",
            "/b",
            "",
            "a",
            "/a/",
            "//",
            "/a/..",
            "/\0",
            "/zookeeper/quota/a/zookeeper_stats",
            "/" + "ä".repeat(2_100));

    private final Cluster cluster = Cluster.start(ClusterSettings.of(1));
    private final TestPort port = new TestPort(cluster, cluster.node(1));
    private final SplittableRandom random = new SplittableRandom(1);

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void eachIsAnsweredOrClosesItsConnectionAndAnErrorChangesNothing() {
        TestClient client = port.connect();
        Set<Integer> errors = new HashSet<>();
        for (long left = 50 * Long.getLong("murmuration.seeds", 40); left > 0; left--) {
            long before = zxid();
            int type = random.nextInt(5) > 0 ? random.nextInt(1, 23) : random.nextInt(100, 108);
            byte[] body = damaged(valid(type));
            int xid = client.send(type, out -> out.raw(Bytes.wrap(body)));
            Message answer = client.answer();

            String request = type + " " + Arrays.toString(body);
            if (answer == null || answer.error() != 0) {
                assertThat(zxid()).as(request).isEqualTo(before);
            }
            if (answer != null) {
                assertThat(answer.xid()).as(request).isEqualTo(type == Types.PING ? Types.PING_XID : xid);
                errors.add(answer.error());
            }
            client = client.isClosed ? client.moveTo(port) : client;
        }
        client.endInput();
        cluster.time().advance(Duration.ZERO);

        assertThat(errors).contains(0, -5, -6, -8, -101, -110, -114, -115);
        assertThat(port.server.figures().closed()).doesNotContainKeys(Closing.STORE_FAILED, Closing.FAILED);
        Simulation.assertNothingLeft(port.server.figures());
    }

    @Test
    void aDamagedFirstMessageLeavesNothingBehind() {
        TestClient other = port.connect();
        for (long left = 10 * Long.getLong("murmuration.seeds", 40); left > 0; left--) {
            TestClient client = new TestClient(port);
            client.bytes(ByteBuffer.wrap(damaged(out -> out.begin()
                    .i4(0)
                    .i8(0)
                    .i4(10_000)
                    .i8(0)
                    .buffer(Bytes.wrap(new byte[16]))
                    .flag(false)
                    .end())));
            cluster.time().advance(Duration.ZERO);
            client.endInput();
            cluster.await("the connection is closed", () -> client.isClosed);
        }

        other.create("/a", TestClient.PERSISTENT);
        other.endInput();
        cluster.time().advance(Duration.ZERO);
        Simulation.assertNothingLeft(port.server.figures());
    }

    private long zxid() {
        return LocalTree.get(port.node.system()).tree().zxid();
    }

    private Consumer<JuteWriter> valid(int type) {
        String path = PATHS.get(random.nextInt(random.nextBoolean() ? 4 : PATHS.size()));
        List<String> paths = List.of(path);
        return switch (type) {
            case Types.CREATE, Types.CREATE2, Types.CREATE_CONTAINER, Types.CREATE_TTL ->
                TestClient.creation(path, "data", random.nextInt(7)).andThen(out -> out.i8(1));
            case Types.SET_DATA -> TestClient.change(path, "data", -1);
            case Types.DELETE, Types.CHECK -> out -> out.text(path).i4(-1);
            case Types.ADD_WATCH, Types.CHECK_WATCHES, Types.REMOVE_WATCHES ->
                out -> out.text(path).i4(random.nextInt(6));
            case Types.SET_ACL ->
                out -> out.text(path)
                        .i4(2)
                        .i4(31)
                        .text("world")
                        .text("anyone")
                        .i4(1)
                        .text("ip")
                        .text("10.0.0.0/8")
                        .i4(-1);
            case Types.AUTH -> out -> out.i4(0).text("digest").text("ann:secret");
            case Types.SET_WATCHES, Types.SET_WATCHES2 ->
                out -> out.i8(0)
                        .texts(paths)
                        .texts(paths)
                        .texts(paths)
                        .texts(paths)
                        .texts(paths);
            case Types.MULTI -> parts(Types.CREATE, Types.SET_DATA, Types.CHECK, Types.DELETE);
            case Types.MULTI_READ -> parts(Types.GET_DATA, Types.GET_CHILDREN);
            default -> TestClient.read(path, true);
        };
    }

    private Consumer<JuteWriter> parts(int... types) {
        return out -> {
            for (int left = random.nextInt(4); left > 0; left--) {
                int type = types[random.nextInt(types.length)];
                (type == Types.CREATE ? TestClient.creation("/b", "", 0) : valid(type)).accept(out.part(type));
            }
            out.endOfParts();
        };
    }

    private byte[] damaged(Consumer<JuteWriter> message) {
        ByteQueue queue = new ByteQueue(grown -> {});
        message.accept(new JuteWriter(queue));
        byte[] bytes = new byte[queue.size()];
        queue.peek().get(bytes);
        for (int left = random.nextInt(3); left > 0 && bytes.length > Integer.BYTES; left--) {
            int at = random.nextInt(bytes.length - Integer.BYTES + 1);
            switch (random.nextInt(3)) {
                case 0 -> bytes = Arrays.copyOf(bytes, at);
                case 1 -> bytes[at] = (byte) random.nextInt();
                default -> ByteBuffer.wrap(bytes).putInt(at, NUMBERS[random.nextInt(NUMBERS.length)]);
            }
        }
        return bytes;
    }
}
