package io.murmuration.zookeeper.internal.server;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.client.Order;
import io.murmuration.consensus.internal.node.LocalTree;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.store.StoreCodec;
import io.murmuration.consensus.znode.ZnodeCodec;
import io.murmuration.consensus.znode.ZnodeError;
import io.murmuration.consensus.znode.ZnodeListener;
import io.murmuration.consensus.znode.ZnodeOp;
import io.murmuration.consensus.znode.ZnodePaths;
import io.murmuration.consensus.znode.ZnodeRequest;
import io.murmuration.zookeeper.internal.server.Connection.Stage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Set;

/**
 * Sends the writes of each connection to the store as one {@link Order}, and answers each when this
 * node's replica applies it. So answers and events leave in the order of the log. The response of
 * the leader matters only if it is a refusal, or if the replica has to ask for the entry.
 */
final class Writes {

    /** Of one connection. It is not read from while it has as many. */
    private static final int MAX_WRITES = 1_024;

    private static final long MAX_BYTES = 2 << 20;

    /** Of all connections: a quarter of what the node's client takes by default. */
    private static final int MAX_OF_ALL = 16_384;

    /** The heap that a write takes here and in the client, without its command. */
    private static final int WRITE_BYTES = 400;

    private static final byte[] ANY_READ = StoreCodec.encode(Op.Range.of(Bytes.of("/")));

    /** A write that is not answered yet. */
    static final class Write {
        private final WriteRequest request;
        private final long arrivedNanos;
        private final long heapBytes;
        private byte[] command;

        /** What a full store has said when it refused it; empty if it has not. */
        private String refusal = "";

        /** Grows when it is taken back, so that the failure of that try is ignored. */
        private int attempt;

        private Write(WriteRequest request, byte[] command, long arrivedNanos) {
            this.request = request;
            this.command = command;
            this.arrivedNanos = arrivedNanos;
            heapBytes = WRITE_BYTES + command.length + 2L * request.path().length();
        }
    }

    private final Server.Effects effects;
    private final Connections connections;
    private final long maxBytesOfAll;
    private final LocalTree replica;
    private final Set<Connection> waitingForRoom = new LinkedHashSet<>();
    private final LongSummaryStatistics millis = new LongSummaryStatistics();
    private int count;
    private long bytes;

    Writes(Server.Effects effects, Connections connections, long maxBytesOfAll, LocalTree replica) {
        this.replica = replica;
        this.effects = effects;
        this.connections = connections;
        this.maxBytesOfAll = maxBytesOfAll;
    }

    int count() {
        return count;
    }

    /** Returns how long the answered writes have taken. */
    LongSummaryStatistics millis() {
        return millis;
    }

    /** Returns whether a further write is taken now. If not, the connection gets a turn later. */
    boolean hasRoom(Connection connection) {
        if (connection.writes() >= MAX_WRITES || connection.writeBytes >= MAX_BYTES) {
            return false;
        }
        boolean isFull = count >= MAX_OF_ALL || bytes >= maxBytesOfAll;
        if (isFull) {
            waitingForRoom.add(connection);
        }
        return !isFull;
    }

    void take(int xid, int type, JuteReader in, Connection connection) {
        List<ZnodeOp> ops = new ArrayList<>(1);
        WriteRequest request = WriteRequest.read(xid, type, in, connection.shown, ops);
        ops.replaceAll(op -> withinLevel(op, connection));
        byte[] command;
        try {
            command = command(connection, ops);
        } catch (CoordinationException tooLarge) {
            command = command(connection, List.of(new ZnodeOp.Invalid(ZnodeError.BAD_ARGUMENTS)));
        }
        Write write = new Write(request, command, effects.nowNanos());
        connection.unsent.add(write);
        connection.writeBytes += write.heapBytes;
        connections.grown(write.heapBytes);
        count++;
        bytes += write.heapBytes;
        send(connection);
    }

    /** The leader would refuse the whole command, which closes the connection. */
    private ZnodeOp withinLevel(ZnodeOp op, Connection connection) {
        if (!ZnodePaths.isLong(op.path()) || replica.status().level() >= FeatureLevel.TREE_LIMITS) {
            return op;
        }
        connections.refused(connection, Refusal.LONG_PATH, "");
        return new ZnodeOp.Invalid(ZnodeError.BAD_ARGUMENTS);
    }

    private static byte[] command(Connection connection, List<ZnodeOp> ops) {
        return ZnodeCodec.encode(new ZnodeRequest.Write(connection.session, connection.number, connection.shown, ops));
    }

    /** Sends the writes that wait. */
    void send(Connection connection) {
        while (!connection.unsent.isEmpty() && (!connection.isCareful || connection.sent.isEmpty())) {
            Write write = connection.unsent.remove();
            connection.sent.add(write);
            Order order = connection.order;
            byte[] command = write.command;
            int attempt = write.attempt;
            effects.call(
                    (core, deadline, now) -> core.command(order, command, deadline, now),
                    Duration.ofMillis(connection.timeoutMillis),
                    replica.getsBatches() ? done -> askForBatch(write, attempt) : null,
                    why -> failed(connection, write, attempt, why));
        }
        connection.isCareful &= connection.writes() > 0;
    }

    /** A read that waits for the next revision makes the replica ask the leader for its batch. */
    private void askForBatch(Write write, int attempt) {
        if (write.attempt == attempt) {
            ReadMode next = new ReadMode.AtLeast(replica.revision() + 1);
            effects.call(
                    (core, deadline, now) -> core.query(next, ANY_READ, deadline, now), Server.TICK, null, late -> {});
        }
    }

    /**
     * A write that a full store has refused was certainly not done, nor were those behind it. They
     * are sent again, the first only to find its error. After any other failure the client has to
     * find out what was done, as after every lost connection.
     */
    private void failed(Connection connection, Write write, int attempt, CoordinationException why) {
        if (connection.stage == Stage.CLOSED || write.attempt != attempt || why.outcome() == Outcome.DONE) {
            return;
        }
        if (why.outcome() != Outcome.NOT_DONE || why.reason() != Reason.QUOTA) {
            connections.close(connection, Closing.STORE_FAILED, String.valueOf(why.getMessage()));
            return;
        }
        while (write.attempt == attempt) {
            Write last = connection.sent.removeLast();
            last.attempt++;
            connection.unsent.addFirst(last);
        }
        write.refusal = String.valueOf(why.getMessage());
        write.command = ZnodeCodec.withoutRoom(write.command);
        connection.order = new Order();
        connection.isCareful = true;
        connections.wake(connection);
    }

    /** Answers the oldest write of a connection. */
    void applied(Connection connection, ZnodeListener.Outcome outcome) {
        Write write = connection.sent.remove();
        write.attempt++;
        connection.writeBytes -= write.heapBytes;
        connections.grown(-write.heapBytes);
        ended(write);
        connection.heardNanos = effects.nowNanos();
        millis.accept((connection.heardNanos - write.arrivedNanos) / 1_000_000);
        if (outcome.error() == ZnodeError.NO_ROOM) {
            connections.refused(connection, Refusal.WRITE, write.refusal);
        }
        write.request.answer(outcome, connection.out);
        connection.answered++;
        connections.wake(connection);
        connections.fit();
    }

    /** Forgets the writes of a connection that is closed. */
    void closed(Connection connection) {
        waitingForRoom.remove(connection);
        connection.sent.forEach(this::ended);
        connection.unsent.forEach(this::ended);
        connection.sent.clear();
        connection.unsent.clear();
    }

    private void ended(Write write) {
        count--;
        bytes -= write.heapBytes;
        if (!waitingForRoom.isEmpty() && count <= MAX_OF_ALL / 2 && bytes <= maxBytesOfAll / 2) {
            waitingForRoom.forEach(connections::wake);
            waitingForRoom.clear();
        }
    }
}
