package io.murmuration.consensus.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.transport.TestTransport.Received;
import io.murmuration.consensus.wire.Handshake;
import io.murmuration.consensus.wire.Lane;
import io.murmuration.consensus.wire.LinkCodec;
import io.murmuration.consensus.wire.LinkFrame;
import io.murmuration.consensus.wire.Packet;
import io.murmuration.consensus.wire.PacketCodec;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An incoming connection of a client that reads only when the test wants. */
@Tag("real-time")
@Timeout(60)
class IncomingTest {

    /** More than the buffers of a socket hold, but not enough to stop reading from the client. */
    private static final int ANSWERS = 12;

    private static final int ANSWER_BYTES = 1 << 20;

    @Test
    void aPingAfterLargeResponsesIsAnsweredOnceTheyAreRead() throws Exception {
        try (TestTransport server = new TestTransport(SocketSettings.loopback("flock", "a"));
                Socket client = connect(server.endpoint())) {
            DataInputStream in = new DataInputStream(client.getInputStream());
            write(client, new Handshake("flock", "b").greeting(Lane.CLIENT, ""));
            in.skipNBytes(in.readInt());
            write(client, query(1));
            long connection = server.next(Received.class).connection();
            Packet answer = new Packet.Answer(1, new Response.Done(1, 1, 0, new byte[ANSWER_BYTES]));
            server.ask(() -> {
                for (int i = 0; i < ANSWERS; i++) {
                    server.answerHere(connection, answer);
                }
                return true;
            });

            client.getOutputStream().write(new byte[LinkCodec.PREFIX_BYTES]);
            write(client, query(2));
            server.next(Received.class);

            for (int i = 0; i < ANSWERS; i++) {
                int length = in.readInt();
                assertThat(length).isGreaterThan(ANSWER_BYTES);
                in.skipNBytes(length);
            }
            assertThat(in.readInt()).as("length of the answer to a ping").isZero();
        }
    }

    private static Socket connect(String endpoint) throws IOException {
        int port = Integer.parseInt(endpoint.substring(endpoint.lastIndexOf(':') + 1));
        Socket socket = new Socket();
        socket.setReceiveBufferSize(64 << 10);
        socket.setSoTimeout(30_000);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        return socket;
    }

    private static Packet query(long id) {
        return new Packet.Ask(1, new Request.DescribeGroup(id));
    }

    private static void write(Socket socket, LinkFrame frame) throws IOException {
        LinkCodec codec = new LinkCodec();
        ByteBuffer bytes = ByteBuffer.allocate(LinkCodec.PREFIX_BYTES + codec.encodedSize(frame));
        codec.encode(frame, bytes.putInt(bytes.capacity() - LinkCodec.PREFIX_BYTES));
        socket.getOutputStream().write(bytes.array());
    }

    private static void write(Socket socket, Packet packet) throws IOException {
        PacketCodec codec = new PacketCodec();
        ByteBuffer bytes = ByteBuffer.allocate(LinkCodec.PREFIX_BYTES + codec.encodedSize(packet));
        codec.encode(packet, bytes.putInt(bytes.capacity() - LinkCodec.PREFIX_BYTES));
        socket.getOutputStream().write(bytes.array());
    }
}
