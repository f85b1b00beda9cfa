package io.murmuration.zookeeper.internal.server;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.internal.client.ClientActor;
import io.murmuration.consensus.internal.node.LocalTree;
import io.murmuration.consensus.znode.AccessList;
import io.murmuration.consensus.znode.ZnodeError;
import io.murmuration.consensus.znode.ZnodeListener;
import io.murmuration.consensus.znode.ZnodeRequest;
import io.murmuration.zookeeper.internal.server.Connection.Stage;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A server of ZooKeeper's protocol beside a replica of the store, on that replica's thread. It
 * reads the replica's tree, and learns of each change while it is applied. So the event of a watch
 * is on its way before any answer that shows the change.
 *
 * <p>The requests of a connection are handled in their order. Writes in a row are under way
 * together; any other request waits until they are answered.
 */
public final class Server implements ZnodeListener {

    /** What a server needs of its surroundings. No method calls the server before it returns. */
    public interface Effects {

        long nowNanos();

        /** Asks for a call of {@link #work} soon. */
        void wake();

        /**
         * Sends a request to the store. The callbacks run on the server's thread.
         *
         * @param done null if the response is of no interest
         */
        void call(
                ClientActor.Ask ask,
                Duration within,
                @Nullable Consumer<Response> done,
                Consumer<CoordinationException> failed);
    }

    /** How often {@link #tick} is to be called. */
    public static final Duration TICK = Duration.ofMillis(100);

    /** ZooKeeper's {@code jute.maxbuffer}. */
    private static final int MAX_REQUEST_BYTES = 0xfffff;

    private static final int HEADER_BYTES = 2 * Integer.BYTES;

    /** A connection is not read from while whole requests of so many bytes wait. */
    private static final int WAITING_INPUT_BYTES = 64 << 10;

    /** Its requests wait while answers of so many bytes do. */
    private static final int WAITING_OUTPUT_BYTES = 128 << 10;

    /** The effort of one call of {@link #work}: about 2 ms, in which the replica does nothing. */
    private static final long TURN_EFFORT = 40_000;

    private static final long REQUEST_EFFORT = 40;
    private static final long WRITING_EFFORT = 200;

    /** For the first message of a connection. */
    private static final long CONNECTING_NANOS = 10_000_000_000L;

    /** A connection that is quiet for so long gives up its buffers. */
    private static final long QUIET_NANOS = 1_000_000_000;

    private final Effects effects;
    private final LocalTree replica;
    private final ServerSettings settings;
    private final int port;
    private final Connections connections;
    private final Watches watches;
    private final Reads reads;
    private final Writes writes;
    private final Sessions sessions;
    private long ownEffort;
    private long received;
    private long answered;

    /** @param random for passwords, and for numbers of connections that no other node has */
    public Server(Effects effects, LocalTree replica, ServerSettings settings, int port, RandomGenerator random) {
        this.effects = effects;
        this.replica = replica;
        this.settings = settings;
        this.port = port;
        connections = new Connections(effects, settings.bufferBytes(), random);
        watches = new Watches(connections, settings.watchBytes());
        reads = new Reads(connections, watches, replica::effort, settings.bufferBytes() / 4);
        writes = new Writes(effects, connections, settings.bufferBytes() / 4, replica);
        sessions = new Sessions(effects, connections, settings, random);
    }

    /** A client has connected. */
    public Connection opened(Link link) {
        Connection connection = connections.add(link);
        connection.isExtra = connections.all().size() > settings.maxConnections();
        // As many again may come from a node that has failed.
        if (connections.all().size() > 2L * settings.maxConnections()) {
            close(connection, Closing.CONNECTIONS, "");
        }
        return connection;
    }

    /** Takes all of these bytes. */
    public void received(Connection connection, ByteBuffer bytes) {
        if (connection.stage != Stage.CLOSED && connection.stage != Stage.FINISHED) {
            connection.input.room(bytes.remaining()).put(bytes);
            connection.heardNanos = connection.stage == Stage.NEW ? connection.heardNanos : effects.nowNanos();
            connections.wake(connection);
            connections.fit();
        }
    }

    /** The client sends no more. It may still read. */
    public void inputOver(Connection connection) {
        connection.isInputOver = true;
        connections.wake(connection);
    }

    /** The socket takes bytes again. */
    public void writable(Connection connection) {
        connection.heardNanos = effects.nowNanos();
        connections.wake(connection);
    }

    /** Closes a connection soon, without the answers that wait. */
    public void close(Connection connection, Closing why, String detail) {
        connections.close(connection, why, detail);
    }

    /** Closes all connections soon. Their sessions go on. */
    public void closeAll(Closing why, String detail) {
        connections.all().forEach(each -> close(each, why, detail));
    }

    /** Serves the connections that have work, for a short time. Returns whether some is left. */
    public boolean work() {
        String stopped = replica.whyStopped();
        long until = effort() + TURN_EFFORT;
        for (int left = connections.countReady(); left > 0 && effort() < until; left--) {
            Connection connection = connections.nextReady();
            if (!stopped.isEmpty() && connection.stage != Stage.NEW && connection.stage != Stage.FINISHED) {
                close(connection, Closing.NOT_SERVING, stopped);
            }
            serve(connection, until);
        }
        sessions.renew();
        return connections.countReady() > 0;
    }

    private long effort() {
        return ownEffort + reads.effort();
    }

    private void serve(Connection connection, long until) {
        if (connection.hasMoved) {
            close(connection, Closing.SESSION_MOVED, "");
        } else if (connection.stage == Stage.ATTACHED && sessions.isRenewed(connection)) {
            sessions.greet(connection);
        } else if (connection.stage == Stage.NEW) {
            first(connection);
        }
        if (connection.stage == Stage.OPEN) {
            writes.send(connection);
        }
        boolean goesOn = true;
        while (goesOn && effort() < until) {
            goesOn = connection.output.size() < WAITING_OUTPUT_BYTES && next(connection);
        }
        boolean waitedForOutput = connection.output.size() >= WAITING_OUTPUT_BYTES;
        flush(connection);
        if (connection.stage == Stage.CLOSED) {
            release(connection);
            return;
        }
        if (goesOn || (waitedForOutput && connection.output.size() < WAITING_OUTPUT_BYTES)) {
            connections.wake(connection);
        }
        boolean reading =
                !connection.isInputOver && (connection.input.size() < WAITING_INPUT_BYTES || !hasRequest(connection));
        if (reading != connection.isReading) {
            connection.isReading = reading;
            connection.link.setReading(reading);
        }
    }

    private void flush(Connection connection) {
        if (connection.output.size() > 0 && sessions.mayBeTold(connection)) {
            ByteBuffer bytes = connection.output.peek();
            connection.link.write(bytes);
            connection.output.skip(bytes.position());
            if (bytes.position() > 0 || !connection.isBlocked) {
                connection.blockedNanos = effects.nowNanos();
            }
            connection.isBlocked = connection.output.size() > 0;
            ownEffort += WRITING_EFFORT + bytes.position() / 256;
        }
        boolean isIdle = connection.stage == Stage.OPEN && connection.writes() == 0 && !hasRequest(connection);
        boolean isOver = connection.stage == Stage.FINISHED || (connection.isInputOver && isIdle);
        if (isOver && connection.output.size() == 0) {
            close(connection, Closing.DONE, "");
        }
    }

    /** It may be called again for the same connection. */
    private void release(Connection connection) {
        connection.link.close();
        connection.output.clear();
        connections.remove(connection);
        watches.removeAll(connection);
        writes.closed(connection);
        sessions.closed(connection);
        answered += connection.answered;
        connection.answered = 0;
    }

    private static boolean hasRequest(Connection connection) {
        ByteQueue input = connection.input;
        return input.size() >= Integer.BYTES && input.size() - Integer.BYTES >= input.intAt(0);
    }

    /** Returns whether a whole request waits. Closes the connection if its length is wrong. */
    private boolean hasValidRequest(Connection connection) {
        int length = connection.input.size() < Integer.BYTES ? HEADER_BYTES : connection.input.intAt(0);
        if (length < HEADER_BYTES || length > MAX_REQUEST_BYTES) {
            // A client sends its watches again at each connection.
            if (connection.input.size() >= Integer.BYTES + HEADER_BYTES
                    && Types.setsWatches(connection.input.intAt(HEADER_BYTES))) {
                connection.strikes = StuckSessions.STRIKES;
            }
            close(
                    connection,
                    length < HEADER_BYTES || connection.stage == Stage.NEW ? Closing.MALFORMED : Closing.TOO_LARGE,
                    "");
        }
        return hasRequest(connection);
    }

    private JuteReader take(Connection connection) {
        int length = connection.input.intAt(0);
        JuteReader in = new JuteReader(connection.input.peek().slice(Integer.BYTES, length));
        connection.input.skip(Integer.BYTES + length);
        connection.received++;
        received++;
        ownEffort += REQUEST_EFFORT + length / 32;
        return in;
    }

    private void first(Connection connection) {
        ByteQueue input = connection.input;
        String word = input.size() < 4
                ? ""
                : StandardCharsets.ISO_8859_1.decode(input.peek().limit(4)).toString();
        if (Words.isWord(word)) {
            Words words = new Words(replica, settings, port, figures(), connections.all(), watches, writes.millis());
            connection.out.raw(Bytes.of(words.answer(word)));
            ownEffort += REQUEST_EFFORT * connections.all().size();
            connection.stage = Stage.FINISHED;
            input.clear();
        } else if (connection.isInputOver) {
            // The client has given up, and may have taken its session to another node.
            close(connection, Closing.DONE, "");
        } else if (hasValidRequest(connection)) {
            String why = replica.whyNotServing();
            try {
                if (why.isEmpty()) {
                    sessions.connect(
                            take(connection), connection, replica.tree().zxid());
                } else {
                    close(connection, Closing.NOT_SERVING, why);
                }
            } catch (ZnodeError.Thrown malformed) {
                close(connection, Closing.MALFORMED, "");
            }
        }
    }

    /** Handles the next request of a connection; returns false if there is none, or it waits. */
    private boolean next(Connection connection) {
        if (connection.stage != Stage.OPEN || !hasValidRequest(connection)) {
            return false;
        }
        boolean isLogged = Types.isLogged(connection.input.intAt(HEADER_BYTES));
        boolean waits = isLogged ? !writes.hasRoom(connection) : connection.writes() > 0;
        if (waits || !sessions.isRenewed(connection)) {
            return false;
        }
        JuteReader in = take(connection);
        int xid = in.i4();
        int type = in.i4();
        if (isLogged) {
            writes.take(xid, type, in, connection);
        } else if (type == Types.CLOSE_SESSION) {
            sessions.end(xid, connection);
        } else {
            answer(xid, type, in, connection);
            connection.answered++;
        }
        connections.answered(connection);
        return true;
    }

    private void answer(int xid, int type, JuteReader in, Connection connection) {
        JuteWriter out = connection.out;
        long zxid = replica.tree().zxid();
        boolean setsWatches = Types.setsWatches(type);
        int before = connection.output.size();
        try {
            if (setsWatches) {
                reads.setWatches(type == Types.SET_WATCHES2, in, connection, replica.tree());
            }
            out.begin(type == Types.PING ? Types.PING_XID : xid, type == Types.AUTH ? 0 : zxid, null);
            if (type == Types.AUTH) {
                authenticate(in, connection);
            } else if (type != Types.PING && !setsWatches) {
                reads.answer(type, in, connection, replica.tree());
            }
            out.end();
        } catch (ZnodeError.Thrown failed) {
            refuse(xid, failed.error(), setsWatches, before, connection);
        }
    }

    private void authenticate(JuteReader in, Connection connection) {
        in.i4();
        if (!sessions.authenticate(in.textOrEmpty(), in.buffer(), connection)) {
            throw ZnodeError.AUTH_FAILED.exception();
        }
    }

    /** @param before bytes that waited before the answer was begun */
    private void refuse(int xid, ZnodeError error, boolean setsWatches, int before, Connection connection) {
        if (setsWatches) {
            // Clients do not look at this answer, and would wait for events that never come.
            connection.strikes = StuckSessions.STRIKES;
            close(connection, error == ZnodeError.NO_ROOM ? Closing.WATCHES : Closing.MALFORMED, "");
            return;
        }
        connection.output.cut(before);
        connection.out.begin(xid, replica.tree().zxid(), error).end();
        if (error == ZnodeError.UNIMPLEMENTED || error == ZnodeError.AUTH_FAILED) {
            connection.stage = Stage.FINISHED;
        }
    }

    /** Renews sessions, and closes the connections that have waited too long. */
    public void tick() {
        long now = effects.nowNanos();
        String stopped = replica.whyStopped();
        for (Connection connection : connections.all()) {
            long silence = now - connection.heardNanos;
            boolean isNew = connection.timeoutMillis == 0;
            if (silence > (isNew ? CONNECTING_NANOS : connection.timeoutNanos())) {
                close(connection, Closing.SILENT, "");
            } else if (!isNew && !stopped.isEmpty()) {
                close(connection, Closing.NOT_SERVING, stopped);
            } else if (!isNew) {
                sessions.tick(connection, now);
            }
            if (silence > QUIET_NANOS) {
                connection.dropEmptyBuffers();
            }
        }
        sessions.renew();
        if (stopped.isEmpty()) {
            sessions.announce(replica);
        }
    }

    public Figures figures() {
        return new Figures(
                replica.whyNotServing(),
                connections.all().size(),
                watches.count(),
                writes.count(),
                connections.heapBytes(),
                received,
                answered
                        + connections.all().stream()
                                .mapToLong(each -> each.answered)
                                .sum(),
                connections.closed());
    }

    @Override
    public void changed(Change change, String path, AccessList acl, long zxid) {
        watches.fire(change, path, acl, zxid);
    }

    @Override
    public void applied(ZnodeRequest request, Outcome outcome) {
        if (request instanceof ZnodeRequest.Attach attach) {
            sessions.attached(attach, outcome.error() == null);
            return;
        }
        Connection connection = connections.find(request.connection());
        if (connection != null) {
            writes.applied(connection, outcome);
        }
    }

    @Override
    public void sessionEnded(long session, long zxid) {
        sessions.ended(session, zxid);
    }

    @Override
    public void replaced() {
        connections.all().stream()
                .filter(each -> each.stage != Stage.NEW)
                .forEach(each -> close(each, Closing.REPLACED, ""));
    }
}
