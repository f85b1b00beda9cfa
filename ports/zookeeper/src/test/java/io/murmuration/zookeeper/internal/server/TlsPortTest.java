package io.murmuration.zookeeper.internal.server;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.UserAdmin;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Permission;
import io.murmuration.consensus.rights.Area;
import io.murmuration.security.LiveKeys;
import io.murmuration.security.PrivateFiles;
import io.murmuration.security.issue.Authority;
import io.murmuration.zookeeper.ZooKeeperPort;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node with keys, and real sockets. */
@Tag("real-time")
@Tag("zookeeper")
@Timeout(120)
class TlsPortTest {

    private static final Duration DAY = Duration.ofDays(1);

    @TempDir
    static Path folder;

    private static Authority shop;
    private static ActorSystem<Void> system;
    private static InetSocketAddress address;
    private static UserAdmin users;

    @BeforeAll
    static void start() throws IOException {
        shop = Authority.create("shop", Instant.now());
        Path keys = write("alpha", shop.node("alpha", "", DAY, Instant.now()));
        system = ActorSystem.create(
                Behaviors.empty(),
                "keyed",
                ConfigFactory.parseString("""
                murmuration.membership { name = alpha, bind.port = 0, profile = fast }
                murmuration.consensus { storage = memory, expect = 1, bind.port = 0 }
                murmuration.zookeeper.bind.port = 0
                murmuration.security.keys = "%s"
                """.formatted(keys)).withFallback(ConfigFactory.load()));
        address = join(ZooKeeperPort.get(system).start());
        users = Coordination.get(system).users().within(Duration.ofMinutes(1));
        join(users.allow(
                "apps", List.of(new Permission(Area.ZOOKEEPER.ranges("").get(0), true, true))));
    }

    @AfterAll
    static void stop() {
        system.terminate();
        join(system.getWhenTerminated());
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    private static Path write(String name, String keys) throws IOException {
        Path file = folder.resolve(name + ".keys");
        if (!Files.exists(file)) {
            PrivateFiles.create(file);
        }
        return Files.writeString(file, keys);
    }

    /** Its small buffer lets the node's writes block soon. */
    private static SSLSocket connect(String user) throws IOException {
        Path keys = write(user, shop.user(user, DAY, Instant.now()));
        SSLSocket socket = (SSLSocket)
                LiveKeys.readOnce(keys).current().context().getSocketFactory().createSocket();
        socket.setReceiveBufferSize(8 << 10);
        socket.setSoTimeout(60_000);
        socket.connect(address);
        return socket;
    }

    /** Returns the answer to a four-letter word; empty if the node closes the connection. */
    private static String ruok(Socket socket) throws IOException {
        try (socket) {
            socket.getOutputStream().write("ruok".getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        } catch (SocketException reset) {
            return "";
        }
    }

    private static void send(Socket socket, Consumer<JuteWriter> body) throws IOException {
        ByteQueue queue = new ByteQueue(grown -> {});
        JuteWriter out = new JuteWriter(queue).begin();
        body.accept(out);
        out.end();
        byte[] bytes = new byte[queue.size()];
        queue.peek().get(bytes);
        socket.getOutputStream().write(bytes);
    }

    private static JuteReader receive(Socket socket) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        byte[] bytes = new byte[in.readInt()];
        in.readFully(bytes);
        return new JuteReader(ByteBuffer.wrap(bytes));
    }

    private static JuteReader answer(Socket socket, int xid) throws IOException {
        JuteReader in = receive(socket);
        assertThat(in.i4()).isEqualTo(xid);
        in.i8();
        assertThat(in.i4()).as("the error").isZero();
        return in;
    }

    private static Socket session(String user) throws IOException {
        Socket socket = connect(user);
        send(socket, out -> out.i4(0).i8(0).i4(40_000).i8(0).buffer(Bytes.EMPTY).flag(false));
        receive(socket);
        return socket;
    }

    /** A session of 40 s would end later than the read, so silence is not the cause. */
    private static void assertClosedSoon(Socket socket) throws IOException {
        socket.setSoTimeout(30_000);
        assertThat(socket.getInputStream().read()).isEqualTo(-1);
    }

    @Test
    void aWordNeedsTlsAndTheRight() throws IOException {
        assertThat(ruok(new Socket(address.getAddress(), address.getPort()))).isEmpty();
        assertThat(ruok(connect("admin"))).isEqualTo("imok");
        assertThat(ruok(connect("ann"))).isEmpty();
        join(users.grant("ann", "apps"));
        assertThat(ruok(connect("ann"))).isEqualTo("imok");
    }

    @Test
    void thePortSpeaksTheOlderTlsToo() throws IOException {
        SSLSocket older = connect("admin");
        older.setEnabledProtocols(new String[] {"TLSv1.2"});
        assertThat(ruok(older)).isEqualTo("imok");
    }

    @Test
    void aConnectionEndsWithItsRightOrItsCertificate() throws IOException {
        join(users.grant("bob", "apps"));
        join(users.grant("eve", "apps"));
        try (Socket bob = session("bob");
                Socket eve = session("eve")) {
            join(users.revoke("bob", "apps"));
            assertClosedSoon(bob);
            send(eve, out -> TestClient.read("/", false).accept(out.i4(1).i4(Types.EXISTS)));
            answer(eve, 1);

            write("alpha", shop.revoked(List.of("eve")).node("alpha", "", DAY, Instant.now()));
            assertClosedSoon(eve);
        }
    }

    @Test
    void allAnswersReachAClientThatReadsLate() throws IOException {
        String large = "x".repeat(1_000_000);
        try (Socket socket = session("admin")) {
            send(
                    socket,
                    out -> TestClient.creation("/large", large, 0)
                            .accept(out.i4(1).i4(Types.CREATE)));
            send(
                    socket,
                    out -> TestClient.creation("/small", "x", 0)
                            .accept(out.i4(2).i4(Types.CREATE)));
            for (int i = 1; i <= 1_000; i++) {
                int xid = 2 + i;
                String path = i % 100 == 0 ? "/large" : "/small";
                send(
                        socket,
                        out -> TestClient.read(path, false).accept(out.i4(xid).i4(Types.GET_DATA)));
            }
            // The node closes the connection after the last answer, and must have sent it by then.
            socket.shutdownOutput();

            answer(socket, 1);
            answer(socket, 2);
            for (int i = 1; i <= 1_000; i++) {
                assertThat(answer(socket, 2 + i).buffer().size()).isEqualTo(i % 100 == 0 ? large.length() : 1);
            }
            assertClosedSoon(socket);
        }
    }
}
