package io.murmuration.zookeeper.internal.server;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/** A connection to a {@link SimulatedServer}. Requests arrive late, and in two pieces. */
final class SimulatedSocket implements Link {
    /** A message, and when it has reached the client's machine. */
    record Arrived(JuteReader in, long nanos) {}

    final SimulatedServer server;
    final ArrayDeque<Arrived> arrived = new ArrayDeque<>();

    /** Once set, nothing passes any more, and neither end is told. */
    boolean isCut;

    private final ArrayDeque<Consumer<Server>> sent = new ArrayDeque<>();
    private final ByteQueue input = new ByteQueue(grown -> {});
    private Connection connection;
    private boolean isClosed;

    SimulatedSocket(SimulatedServer server) {
        this.server = server;
        send(to -> connection = to.opened(this));
    }

    /** Returns the server's number for it; 0 if it has never arrived. */
    long number() {
        return connection == null ? 0 : connection.number;
    }

    boolean isClosed() {
        return isClosed || (server.isDead && !isCut);
    }

    void message(Consumer<JuteWriter> body) {
        ByteQueue bytes = new ByteQueue(grown -> {});
        JuteWriter out = new JuteWriter(bytes).begin();
        body.accept(out);
        out.end();
        int half = bytes.size() / 2;
        send(to -> to.received(connection, bytes.peek().limit(half)));
        send(to -> to.received(connection, bytes.peek().position(half)));
    }

    /** The client closes it. What it has sent before still arrives. */
    void end() {
        send(to -> to.inputOver(connection));
    }

    private void send(Consumer<Server> what) {
        sent.add(what);
        if (!server.isDead) {
            server.soon(() -> {
                if (!isCut) {
                    sent.remove().accept(server.port.server);
                }
            });
        }
    }

    @Override
    public void write(ByteBuffer bytes) {
        input.room(bytes.remaining()).put(bytes);
        while (input.size() > 0) {
            byte[] copy = new byte[input.intAt(0)];
            input.peek().get(Integer.BYTES, copy);
            input.skip(Integer.BYTES + copy.length);
            server.writes(() -> {
                if (!isCut) {
                    arrived.add(new Arrived(new JuteReader(ByteBuffer.wrap(copy)), server.nowNanos()));
                }
            });
        }
    }

    @Override
    public void close() {
        server.writes(() -> isClosed |= !isCut);
    }

    @Override
    public InetSocketAddress client() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), 50_000);
    }

    @Override
    public void setReading(boolean wanted) {}
}
