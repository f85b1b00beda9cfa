package io.murmuration.zookeeper.internal.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.Bytes;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** One connection to a {@link TestPort}. It sends no pings by itself. */
final class TestClient implements Link {

    static final int PERSISTENT = 0;
    static final int EPHEMERAL = 1;
    static final int SEQUENTIAL = 2;
    static final int CONTAINER = 4;

    /** An answer or an event. */
    record Message(int xid, long zxid, int error, JuteReader body) {}

    /** The fields of a {@code Stat} that tests look at. */
    record Stat(long czxid, long mzxid, int version, int cversion, long owner, int length, int children, long pzxid) {

        static Stat read(JuteReader in) {
            long czxid = in.i8();
            long mzxid = in.i8();
            in.i8();
            in.i8();
            int version = in.i4();
            int cversion = in.i4();
            in.i4();
            return new Stat(czxid, mzxid, version, cversion, in.i8(), in.i4(), in.i4(), in.i8());
        }
    }

    /** What has arrived, in order: "answer XID", or the type of an event and its path. */
    final List<String> arrived = new ArrayList<>();

    long session;
    Bytes password;
    int timeoutMillis;
    boolean isClosed;

    /** While false, the socket takes no bytes. */
    boolean reads = true;

    private final TestPort port;
    private final Connection connection;
    private final ByteQueue input = new ByteQueue(grown -> {});
    private final ArrayDeque<Message> answers = new ArrayDeque<>();
    private boolean isGreeted;
    private int lastXid;

    TestClient(TestPort port) {
        this.port = port;
        connection = port.server.opened(this);
    }

    /** Returns the id of the session; 0 if it has expired, or the connection was closed. */
    long connect(long id, Bytes secret, long seenZxid) {
        message(out -> out.i4(0).i8(seenZxid).i4(10_000).i8(id).buffer(secret).flag(false));
        port.cluster.await("the server greets", () -> isGreeted || isClosed);
        return session;
    }

    /** Returns a new connection that has asked for the session of this one. */
    TestClient moveTo(TestPort other) {
        TestClient next = new TestClient(other);
        next.connect(session, password, 0);
        return next;
    }

    void bytes(ByteBuffer bytes) {
        port.thread.execute(() -> port.server.received(connection, bytes));
    }

    private void message(Consumer<JuteWriter> body) {
        ByteQueue bytes = new ByteQueue(grown -> {});
        JuteWriter out = new JuteWriter(bytes).begin();
        body.accept(out);
        out.end();
        bytes(bytes.peek());
    }

    /** Sends a request without waiting, and returns its number. */
    int send(int type, Consumer<JuteWriter> body) {
        int xid = ++lastXid;
        message(out -> body.accept(out.i4(xid).i4(type)));
        return xid;
    }

    /** Returns the next answer; null if the connection is closed first. */
    Message answer() {
        port.cluster.await("an answer", () -> !answers.isEmpty() || isClosed);
        return answers.poll();
    }

    Message ask(int type, Consumer<JuteWriter> body) {
        send(type, body);
        return answer();
    }

    static Consumer<JuteWriter> creation(String path, String data, int flags) {
        return out -> out.text(path)
                .text(data)
                .i4(1)
                .i4(31)
                .text("world")
                .text("anyone")
                .i4(flags);
    }

    static Consumer<JuteWriter> change(String path, String data, int version) {
        return out -> out.text(path).text(data).i4(version);
    }

    static Consumer<JuteWriter> read(String path, boolean watch) {
        return out -> out.text(path).flag(watch);
    }

    /** Returns the path that the znode has got. */
    String create(String path, int flags) {
        Message answer = ask(Types.CREATE, creation(path, "", flags));
        assertThat(answer.error()).as("the error of creating %s", path).isZero();
        return answer.body().text();
    }

    int delete(String path) {
        return ask(Types.DELETE, out -> out.text(path).i4(-1)).error();
    }

    /** Returns null if there is no such znode. */
    Stat stat(String path) {
        Message answer = ask(Types.EXISTS, read(path, false));
        return answer.error() == 0 ? Stat.read(answer.body()) : null;
    }

    void sync() {
        assertThat(ask(Types.SYNC, out -> out.text("/")).error()).isZero();
    }

    List<String> events() {
        return arrived.stream().filter(each -> !each.startsWith("answer")).toList();
    }

    void endInput() {
        port.thread.execute(() -> port.server.inputOver(connection));
    }

    void resumeReading() {
        reads = true;
        port.thread.execute(() -> port.server.writable(connection));
    }

    @Override
    public InetSocketAddress client() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), 50_000);
    }

    @Override
    public void write(ByteBuffer bytes) {
        if (!reads) {
            return;
        }
        input.room(bytes.remaining()).put(bytes);
        while (input.size() >= Integer.BYTES && input.size() - Integer.BYTES >= input.intAt(0)) {
            byte[] copy = new byte[input.intAt(0)];
            input.peek().get(Integer.BYTES, copy);
            input.skip(Integer.BYTES + copy.length);
            take(new JuteReader(ByteBuffer.wrap(copy)));
        }
    }

    private void take(JuteReader in) {
        if (!isGreeted) {
            isGreeted = true;
            in.i4();
            timeoutMillis = in.i4();
            session = in.i8();
            password = in.buffer();
            return;
        }
        Message message = new Message(in.i4(), in.i8(), in.i4(), in);
        if (message.xid() == Types.EVENT_XID) {
            String type = List.of("created", "deleted", "changed", "children").get(in.i4() - 1);
            in.i4();
            arrived.add(type + " " + in.text());
        } else {
            arrived.add("answer " + message.xid());
            answers.add(message);
        }
    }

    @Override
    public void setReading(boolean wanted) {}

    @Override
    public void close() {
        isClosed = true;
    }
}
