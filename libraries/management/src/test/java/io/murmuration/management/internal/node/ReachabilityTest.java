package io.murmuration.management.internal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.murmuration.consensus.bootstrap.NodeAdvertisement;
import io.murmuration.consensus.machine.FeatureLevel;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-time")
class ReachabilityTest {

    private static final long REPLICA = 7;

    private long published = REPLICA;

    private String endpoint = "";
    private long answering = REPLICA;
    private String unreachable = "not called";
    private boolean stopping;
    private Runnable duringCheck = () -> {};

    private final Reachability reachability = new Reachability(
            () -> Optional.of(new NodeAdvertisement(
                    endpoint, 1, published, true, 3, NodeAdvertisement.State.INITIALISED, FeatureLevel.NEWEST)),
            at -> {
                duringCheck.run();
                return answering;
            },
            () -> stopping,
            why -> unreachable = why);

    private ServerSocket listening() throws IOException {
        ServerSocket listening = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        endpoint = "127.0.0.1:" + listening.getLocalPort();
        return listening;
    }

    /** Bound, but not listening: it refuses connections. */
    private Socket refusing() throws IOException {
        Socket refusing = new Socket();
        refusing.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        endpoint = "127.0.0.1:" + refusing.getLocalPort();
        return refusing;
    }

    private void checkTwice() {
        reachability.check();
        reachability.check();
    }

    @Test
    void aNodeIsNotReadyIfNothingListensAtItsAddress() throws IOException {
        try (Socket refusing = refusing()) {
            assertThat(refusing.isBound()).isTrue();
            reachability.check();
            assertThat(unreachable).as("a single failure").isEqualTo("not called");

            reachability.check();
            assertThat(unreachable).contains(endpoint, "murmuration.consensus.advertise.host");

            reachability.leaderChanged(Reachability.Leader.OTHER);
            reachability.check();
            assertThat(unreachable).as("a leader has reached it").isEmpty();

            reachability.quorum(false);
            checkTwice();
            assertThat(unreachable).as("that leader is gone").contains(endpoint);
        }
    }

    @Test
    void aNodeIsNotReadyIfAnotherServerAnswersAtItsAddress() throws IOException {
        try (ServerSocket server = listening()) {
            assertThat(server.isBound()).isTrue();
            checkTwice();
            assertThat(unreachable).isEmpty();

            answering = 0;
            checkTwice();
            checkTwice();
            assertThat(unreachable).as("a busy node").isEmpty();
            reachability.check();
            assertThat(unreachable).contains(endpoint, "no node answers there");

            answering = 8;
            checkTwice();
            assertThat(unreachable).contains(endpoint, "another node answers there");
        }
    }

    @Test
    @Tag("slow")
    void aNodeThatAcceptsNoConnectionInTimeIsBlamedAtTheFifthCheck() throws IOException {
        List<Socket> waiting = new ArrayList<>();
        try (ServerSocket busy = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            endpoint = "127.0.0.1:" + busy.getLocalPort();
            assumeTrue(fillBacklog(busy, waiting), "this system lets no connection wait");
            checkTwice();
            checkTwice();
            assertThat(unreachable).as("a slow start").isEqualTo("not called");

            reachability.check();

            assertThat(unreachable).contains(endpoint, "nothing accepts a connection there in time");
        } finally {
            for (Socket socket : waiting) {
                socket.close();
            }
        }
    }

    /** Connects to a server that accepts nothing; returns whether an attempt has got no answer. */
    private static boolean fillBacklog(ServerSocket server, List<Socket> waiting) throws IOException {
        while (waiting.size() < 10) {
            Socket socket = new Socket();
            waiting.add(socket);
            try {
                socket.connect(server.getLocalSocketAddress(), 500);
            } catch (SocketTimeoutException full) {
                return true;
            } catch (ConnectException refused) {
                return false;
            }
        }
        return false;
    }

    @Test
    void theAddressIsNotBlamedWhenTheReplicaHasStopped() throws IOException {
        try (Socket refusing = refusing()) {
            assertThat(refusing.isBound()).isTrue();
            reachability.stopped(true);

            checkTwice();

            assertThat(unreachable).isEqualTo("not called");
        }
    }

    @Test
    void theAddressIsNotBlamedWhenTheNodeBeginsToStopDuringACheck() throws IOException {
        try (ServerSocket server = listening()) {
            assertThat(server.isBound()).isTrue();
            answering = 8;
            reachability.check();
            duringCheck = () -> stopping = true;

            reachability.check();

            assertThat(unreachable).isEqualTo("not called");
        }
    }

    /** As on a copy of another node's directory, which the node refuses to use. */
    @Test
    void theAddressIsNotBlamedBeforeTheReplicaTakesPart() throws IOException {
        published = 0;
        try (ServerSocket server = listening()) {
            assertThat(server.isBound()).isTrue();

            checkTwice();

            assertThat(unreachable).isEmpty();
        }
    }

    @Test
    void aLeaderThatDoesNotReachItselfMayBeReachedByOthers() throws IOException {
        reachability.leaderChanged(Reachability.Leader.SELF);
        try (Socket refusing = refusing()) {
            assertThat(refusing.isBound()).isTrue();
            checkTwice();
            assertThat(unreachable).isEmpty();
        }
        try (ServerSocket server = listening()) {
            assertThat(server.isBound()).isTrue();
            answering = 8;
            checkTwice();
            assertThat(unreachable).contains("another node answers there");
        }
    }

    @Test
    void aNodeStaysReadyWhileItsNameCannotBeResolved() {
        // No name service is asked for a name that is too long to be one.
        endpoint = "h".repeat(64) + ":7200";

        checkTwice();

        assertThat(unreachable).isEmpty();
    }
}
