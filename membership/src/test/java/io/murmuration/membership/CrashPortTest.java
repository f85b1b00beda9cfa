package io.murmuration.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.membership.internal.crash.CrashPorts;
import io.murmuration.membership.internal.crash.ObservedPort;
import io.murmuration.membership.member.Address;
import io.murmuration.membership.member.NodeId;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The port by which a member without consensus shows its crash. */
@Tag("real-time")
class CrashPortTest {

    private static final NodeId B = new NodeId("b", 7);

    private static int port(String settings) {
        return ChannelSettings.from(TestNode.config("a", settings)).crashPort();
    }

    @Test
    void onlyATransientNodeHasOneUnasked() {
        assertThat(port("")).isEqualTo(ChannelSettings.OFF);
        assertThat(port("murmuration.consensus.transient = on")).isZero();
        assertThat(port("murmuration { consensus.transient = on, membership.crash-port = off }"))
                .isEqualTo(ChannelSettings.OFF);
        assertThat(port("murmuration.membership.crash-port = 7400")).isEqualTo(7_400);
        assertThatThrownBy(() -> port("murmuration.membership.crash-port = 65536"))
                .hasMessageContaining("crash-port");
    }

    @Test
    void aMemberAnnouncesThePortAtWhichItGreets() throws IOException {
        try (TestNode plain = TestNode.start("plain", "").joined();
                TestNode open = TestNode.start("open", "murmuration.membership.crash-port = on")
                        .joined(plain)) {
            plain.awaitLive("open", "plain");
            int port = Integer.parseInt(
                    plain.member("open").endpoint(CrashPorts.ENDPOINT).orElseThrow());

            try (Socket observer = new Socket(InetAddress.getLoopbackAddress(), port)) {
                assertThat(new DataInputStream(observer.getInputStream()).readLong())
                        .isEqualTo(open.membership.self().uid());
            }
            assertThat(plain.member("plain").endpoint(CrashPorts.ENDPOINT)).isEmpty();
        }
    }

    @Test
    void aTakenPortIsNamed() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                TestNode node = TestNode.start("a", "murmuration.membership.crash-port = " + taken.getLocalPort())) {
            assertThatThrownBy(node::joined).hasStackTraceContaining("set another murmuration.membership.crash-port");
        }
    }

    /** Plays a process that greets its observer, and then ends with or without a goodbye. */
    private static void run(CrashPorts observer, NodeId process, boolean goodbye) throws IOException {
        Socket connection;
        try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            observer.observe(Map.of(process, new Address("127.0.0.1", port.getLocalPort())));
            connection = port.accept();
        }
        try (connection) {
            byte[] address = ObservedPort.text((InetSocketAddress) connection.getLocalSocketAddress())
                    .getBytes(StandardCharsets.US_ASCII);
            connection
                    .getOutputStream()
                    .write(ByteBuffer.allocate(goodbye ? 65 : 64)
                            .putLong(process.uid())
                            .put(address)
                            .array());
            if (goodbye) {
                assertThat(connection.getInputStream().read())
                        .as("the observer hangs up")
                        .isEqualTo(-1);
            }
        }
    }

    @Test
    void aCrashIsReportedAndAGoodbyeIsNot() throws Exception {
        BlockingQueue<String> reports = new LinkedBlockingQueue<>();
        CrashPorts observer =
                new CrashPorts(() -> new NodeId("a", 1), (id, refuses) -> reports.add(id.name() + " " + refuses));
        try {
            run(observer, new NodeId("leaving", 3), true);
            run(observer, B, false);

            assertThat(reports.poll(30, TimeUnit.SECONDS)).isEqualTo("b false");
            assertThat(reports.poll(30, TimeUnit.SECONDS)).isEqualTo("b true");
        } finally {
            observer.close();
        }
    }
}
