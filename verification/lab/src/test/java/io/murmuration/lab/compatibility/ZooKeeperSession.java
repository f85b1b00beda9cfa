package io.murmuration.lab.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.Murmuration;
import io.murmuration.zookeeper.ZooKeeperPort;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;

/**
 * A connection to ZooKeeper's port of a node. It shares no code with the port, so it notices a
 * change of the bytes. Closing it leaves its session open.
 */
final class ZooKeeperSession implements AutoCloseable {

    static final int CREATE = 1;
    static final int DELETE = 2;
    static final int EXISTS = 3;
    static final int GET_DATA = 4;
    static final int SET_DATA = 5;
    static final int CREATE_CONTAINER = 19;
    static final int AUTH = 100;
    static final int CLOSE_SESSION = -11;

    /** The access list that allows everybody everything. */
    static final List<Object> OPEN = List.of(1, 31, "world", "anyone");

    private static final int EVENT = -1;

    /** An answer; its body is empty if the error is not 0. */
    record Answer(long zxid, int error, ByteBuffer body) {}

    /** The type and the path of each event that has arrived. */
    final List<String> events = new ArrayList<>();

    final long id;
    final byte[] password;

    private final Socket socket;
    private int requests;

    private ZooKeeperSession(Socket socket, long wanted, byte[] secret) throws IOException {
        this.socket = socket;
        send(0, 0L, (int) Duration.ofHours(1).toMillis(), wanted, secret, false);
        ByteBuffer greeting = receive();
        id = greeting.position(2 * Integer.BYTES).getLong();
        password = bytes(greeting);
    }

    static ZooKeeperSession open(Murmuration node) throws IOException {
        return resume(node, 0, new byte[16]);
    }

    /** Waits until the port serves, and connects with a session. The id is 0 if that has ended. */
    static ZooKeeperSession resume(Murmuration node, long id, byte[] password) throws IOException {
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> word(node, "isro").equals("rw"));
        return new ZooKeeperSession(connect(node), id, password);
    }

    /** Returns the answer to a four-letter word. */
    static String word(Murmuration node, String word) throws IOException {
        try (Socket socket = connect(node)) {
            socket.getOutputStream().write(word.getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    static int port(Murmuration node) {
        return MilestoneData.get(ZooKeeperPort.get(node.system()).start()).getPort();
    }

    private static Socket connect(Murmuration node) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port(node));
        socket.setSoTimeout(60_000);
        return socket;
    }

    /** Sends a request with these fields, or lists of fields, and returns its answer. */
    Answer ask(int type, Object... fields) throws IOException {
        send(++requests, type, List.of(fields));
        while (true) {
            ByteBuffer message = receive();
            int number = message.getInt();
            Answer answer = new Answer(message.getLong(), message.getInt(), message);
            if (number != EVENT) {
                return answer;
            }
            int event = message.getInt();
            message.getInt(); // the state of the connection
            events.add(event + " " + text(message));
        }
    }

    /** Does the same, and returns the body. Fails unless the port accepts the request. */
    ByteBuffer call(int type, Object... fields) throws IOException {
        Answer answer = ask(type, fields);
        assertThat(answer.error()).as("error of %d %s", type, List.of(fields)).isZero();
        return answer.body();
    }

    /** Reads the next field of a body. */
    static String text(ByteBuffer body) {
        return new String(bytes(body), UTF_8);
    }

    private static byte[] bytes(ByteBuffer body) {
        byte[] bytes = new byte[body.getInt()];
        body.get(bytes);
        return bytes;
    }

    private void send(Object... fields) throws IOException {
        ByteArrayOutputStream message = new ByteArrayOutputStream();
        write(new DataOutputStream(message), List.of(fields));
        write(new DataOutputStream(socket.getOutputStream()), message.toByteArray());
    }

    private static void write(DataOutputStream out, Object field) throws IOException {
        switch (field) {
            case List<?> fields -> {
                for (Object each : fields) {
                    write(out, each);
                }
            }
            case Integer number -> out.writeInt(number);
            case Long number -> out.writeLong(number);
            case Boolean flag -> out.writeBoolean(flag);
            default -> {
                byte[] bytes = field instanceof String text ? text.getBytes(UTF_8) : (byte[]) field;
                out.writeInt(bytes.length);
                out.write(bytes);
            }
        }
    }

    private ByteBuffer receive() throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        return ByteBuffer.wrap(in.readNBytes(in.readInt()));
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
