package io.murmuration.membership.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.murmuration.membership.transport.UdpSocket.Arrived;
import io.murmuration.membership.transport.UdpSocket.Event;
import io.murmuration.membership.transport.UdpSocket.Failed;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("process")
class UdpSocketTest {

    private static final InetSocketAddress ANY_PORT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    private static final byte[] BYTES = {1, 2, 3};

    private final BlockingQueue<Event> events = new LinkedBlockingQueue<>();

    @Test
    void aClosedSocketHasReleasedItsPort() throws Exception {
        for (int round = 0; round < 200; round++) {
            UdpSocket socket = new UdpSocket(ANY_PORT, 1, events::add);
            InetSocketAddress address = addressOf(socket);
            socket.send(BYTES, address);
            assertThat(next()).isInstanceOf(Arrived.class);

            socket.close();

            assertThatCode(() -> new DatagramSocket(address).close())
                    .as("round %s", round)
                    .doesNotThrowAnyException();
        }
    }

    /** Java throws no {@link IOException} for an IPv6 address if it runs with IPv4 only, either. */
    @Test
    void anAddressThatJavaDoesNotSupportIsRefusedLikeOneWithoutRoute() throws Exception {
        try (UdpSocket socket = new UdpSocket(ANY_PORT, 1, events::add)) {
            assertThatIOException().isThrownBy(() -> socket.send(BYTES, InetSocketAddress.createUnresolved("a", 1)));
        }
    }

    @Test
    void anInterruptedSenderDoesNotCloseTheSocket() throws Exception {
        try (UdpSocket socket = new UdpSocket(ANY_PORT, 1, events::add)) {
            Thread.currentThread().interrupt();
            socket.send(BYTES, addressOf(socket));

            assertThat(Thread.interrupted()).isTrue();
            assertThat(next()).isInstanceOf(Arrived.class);
        }
    }

    /** As application servers do with all threads of a group. */
    @Test
    void anInterruptFromOutsideDoesNotEndTheThread() throws Exception {
        BlockingQueue<Thread> threads = new LinkedBlockingQueue<>();
        try (UdpSocket socket = new UdpSocket(ANY_PORT, 2, event -> {
            threads.add(Thread.currentThread());
            events.add(event);
        })) {
            socket.send(BYTES, addressOf(socket));
            threads.take().interrupt();
            socket.send(BYTES, addressOf(socket));

            assertThat(next()).isInstanceOf(Arrived.class);
            assertThat(next()).isInstanceOf(Arrived.class);
        }
    }

    @Test
    void aSocketWhoseOwnerHandlesNothingCanBeClosed() throws Exception {
        UdpSocket socket = new UdpSocket(ANY_PORT, 1, events::add);
        InetSocketAddress address = addressOf(socket);
        socket.send(BYTES, address);
        socket.send(BYTES, address);
        assertThat(next()).isInstanceOf(Arrived.class);

        socket.close();

        assertThatIOException().isThrownBy(() -> socket.send(BYTES, address));
    }

    @Test
    void anErrorOfTheThreadReachesTheOwner() throws Exception {
        OutOfMemoryError planted = new OutOfMemoryError("planted");
        try (UdpSocket socket = new UdpSocket(ANY_PORT, 1, event -> {
            if (event instanceof Arrived) {
                throw planted;
            }
            events.add(event);
        })) {
            socket.send(BYTES, addressOf(socket));

            assertThat(next()).isEqualTo(new Failed(planted));
        }
    }

    /**
     * The system keeps datagrams for a neighbour that does not answer for three seconds, and they
     * take up the room of the socket.
     */
    @Test
    void deadNeighboursDoNotMakeTheSenderWait() throws Exception {
        String network = "ip link add near type veth peer name far && ip address add 10.0.0.1/24 dev near"
                + " && ip link set near up && ip link set far up";
        assumeTrue(exitCode("unshare", "-rn", "sh", "-c", network) == 0, "needs a network of its own");
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();

        assertThat(exitCode(
                        "unshare",
                        "-rn",
                        "sh",
                        "-c",
                        network + " && exec \"$@\"",
                        "sh",
                        java,
                        "-cp",
                        System.getProperty("java.class.path"),
                        DeadNeighbours.class.getName()))
                .isZero();
    }

    /** Sends to neighbours that do not exist, until there is no room for more. */
    static final class DeadNeighbours {

        public static void main(String[] arguments) throws IOException {
            InetSocketAddress local = new InetSocketAddress("10.0.0.1", 0);
            try (UdpSocket socket = new UdpSocket(local, 1, event -> {})) {
                int next = 0;
                while (socket.send(new byte[1_000], new InetSocketAddress("10.0.0." + (2 + next % 200), 9))) {
                    next++;
                }
            }
        }
    }

    private static int exitCode(String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).inheritIO().start();
        try {
            return process.waitFor(60, TimeUnit.SECONDS) ? process.exitValue() : -1;
        } finally {
            process.destroyForcibly();
        }
    }

    private Event next() throws InterruptedException {
        Event next = events.poll(30, TimeUnit.SECONDS);
        assertThat(next).isNotNull();
        return next;
    }

    private static InetSocketAddress addressOf(UdpSocket socket) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), socket.port());
    }
}
