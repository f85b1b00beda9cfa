package io.murmuration.consensus.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.transport.SocketSettings.Encryption;
import io.murmuration.consensus.transport.TestTransport.Received;
import io.murmuration.consensus.transport.TestTransport.Unreachable;
import io.murmuration.security.LiveKeys;
import io.murmuration.security.issue.Authority;
import io.murmuration.security.key.Keys;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Connections with TLS do all that others do, and tell who may not connect why. */
@Tag("real-time")
@Tag("slow")
class TlsTransportTest extends SocketTransportTest {

    private static final Authority FLOCK = newAuthority("flock");
    private static final Duration DAY = Duration.ofDays(1);

    private static Authority newAuthority(String cluster) {
        return Authority.create(cluster, Instant.now());
    }

    @Override
    SocketSettings settings(String cluster, String node) {
        return SocketSettings.loopback(cluster, node).encryptedBy(keys(FLOCK, node, false));
    }

    private static Encryption keys(Authority authority, String node, boolean acceptOpen) {
        Keys keys = Keys.parse(authority.node(node, "", DAY, Instant.now()));
        return new Encryption(LiveKeys.of(keys), acceptOpen);
    }

    private static SocketSettings flock(String node) {
        return SocketSettings.loopback("flock", node);
    }

    @Test
    void aNodeWithKeysOfAnotherCaIsToldSoAndSoIsTheOther() throws InterruptedException {
        Authority other = Authority.create("flock", Instant.now());
        try (TestTransport delta = new TestTransport(flock("delta").encryptedBy(keys(other, "delta", false)));
                TestTransport alpha = new TestTransport(settings("flock", "alpha"))) {
            delta.send(alpha, query(1));

            assertThat(delta.next(Unreachable.class).why())
                    .contains("certificate of alpha was not issued by a CA of flock (issuer CN=CA of flock)");
        }
    }

    @Test
    void aNodeAnnouncesItselfInItsFirstRecordAndAClientDoesNot() throws IOException {
        assertThat(firstRecordOf(settings("flock", "alpha"))).contains("murmuration-node");
        assertThat(firstRecordOf(settings("flock", "alpha").toAnyCluster())).doesNotContain("murmuration-node");
    }

    private static String firstRecordOf(SocketSettings settings) throws IOException {
        try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                TestTransport dialling = new TestTransport(settings)) {
            dialling.send("127.0.0.1:" + port.getLocalPort(), query(1));
            try (Socket socket = port.accept()) {
                DataInputStream in = new DataInputStream(socket.getInputStream());
                in.skipNBytes(3);
                return new String(in.readNBytes(in.readUnsignedShort()), StandardCharsets.ISO_8859_1);
            }
        }
    }

    @Test
    void aNodeCannotTakeTheNameOfAnother() throws InterruptedException {
        try (TestTransport delta = new TestTransport(flock("alpha").encryptedBy(keys(FLOCK, "delta", false)));
                TestTransport beta = new TestTransport(settings("flock", "beta"))) {
            delta.send(beta, query(1));
            assertThat(delta.next(Unreachable.class).why()).contains("node alpha has the certificate of delta");

            beta.send(delta, query(1));
            assertThat(beta.next(Unreachable.class).why()).contains("node alpha has the certificate of delta");
        }
    }

    @Test
    void aNodeWithoutKeysIsToldToUseThem() throws InterruptedException {
        try (TestTransport open = new TestTransport(flock("open"));
                TestTransport alpha = new TestTransport(settings("flock", "alpha"))) {
            open.send(alpha, query(1));
            assertThat(open.next(Unreachable.class).why())
                    .contains("this cluster speaks TLS only: start it with --keys");

            alpha.send(open, query(1));
            assertThat(alpha.next(Unreachable.class).why()).contains("has it no keys?");
        }
    }

    @Test
    void whileAClusterGoesOverBothKindsTalkInBothDirections() throws InterruptedException {
        try (TestTransport open = new TestTransport(flock("open"));
                TestTransport both = new TestTransport(flock("both").encryptedBy(keys(FLOCK, "both", true)));
                TestTransport alpha = new TestTransport(settings("flock", "alpha"))) {
            for (TestTransport other : List.of(open, alpha)) {
                other.send(both, heartbeat(1));
                both.next(Received.class);
                both.send(other, query(2));
                other.next(Received.class);
                assertThat(both.heardNothing()).as("no failure is reported").isTrue();
            }
        }
    }

    @Test
    void aUserMayAskButIsNoNode() throws InterruptedException {
        Keys ann = Keys.parse(FLOCK.user("ann", DAY, Instant.now()));
        SocketSettings settings = flock("laptop").encryptedBy(new Encryption(LiveKeys.of(ann), false));
        try (TestTransport user = new TestTransport(settings);
                TestTransport alpha = new TestTransport(settings("flock", "alpha"))) {
            user.send(alpha, query(1));
            alpha.next(Received.class);

            user.send(alpha, heartbeat(1));
            assertThat(user.next(Unreachable.class).why()).contains("user ann sent a message that only nodes may send");

            alpha.send(user, query(1));
            assertThat(alpha.next(Unreachable.class).why()).contains("names user ann, not a node");
        }
    }
}
