package io.murmuration.consensus.transport;

import akka.annotation.InternalApi;
import io.murmuration.consensus.wire.Packet;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Connects the client of a node with the port of the same node, without a socket. Each side belongs
 * to the thread of its transport, and passes the packets of a turn to the other as one task.
 *
 * <p>It keeps the rules of a connection: the order, the limits of bytes, the refusal of another
 * cluster, and the report to both sides when packets were dropped. The receiver gets a copy of each
 * packet, so that no application can change the bytes of a replica.
 */
@InternalApi
public final class OwnPort {

    private static final int KEPT_BYTES = 16 << 10;

    /** Connections count down from here. Those of sockets have positive ids. */
    private static final long FIRST = -1;

    private volatile @Nullable Port port;
    private volatile @Nullable Client client;

    Port port(SocketShared shared, String endpoint) {
        Port opened = new Port(shared, endpoint);
        port = opened;
        return opened;
    }

    Client client(SocketShared shared) {
        Client opened = new Client(shared);
        client = opened;
        return opened;
    }

    /** What one side has sent, and the other has not taken yet. */
    abstract static class Side {

        final SocketShared shared;
        final AtomicLong waitingBytes = new AtomicLong();
        long connection = FIRST;
        volatile boolean open = true;

        private final ByteBuffer buffer = ByteBuffer.allocate(KEPT_BYTES);
        private final Runnable flush = this::flush;
        private List<Packet> batch = new ArrayList<>();
        private long batchBytes;

        Side(SocketShared shared) {
            this.shared = shared;
        }

        /** Passes on the packets of a turn. Their bytes count as waiting until they are taken. */
        abstract void pass(List<Packet> packets, long bytes);

        /** Returns false if the packet exceeds the limit. Alone, a packet always fits. */
        final boolean offer(Packet packet, long limitBytes) {
            int size = shared.packets.encodedSize(packet);
            long waiting = waitingBytes.get() + batchBytes;
            if (waiting > 0 && waiting + size > limitBytes) {
                shared.counts.droppedFull++;
                return false;
            }
            ByteBuffer bytes = size <= KEPT_BYTES ? buffer.clear() : ByteBuffer.allocate(size);
            shared.packets.encode(packet, bytes);
            if (batch.isEmpty()) {
                shared.loop.atEndOfTurn(flush);
            }
            batch.add(Objects.requireNonNull(shared.packets.decode(bytes.flip())));
            batchBytes += size;
            shared.counts.packetsSent++;
            return true;
        }

        final long queuedBytes() {
            return waitingBytes.get() + batchBytes;
        }

        final void flush() {
            if (!batch.isEmpty()) {
                List<Packet> packets = batch;
                long bytes = batchBytes;
                batch = new ArrayList<>();
                batchBytes = 0;
                waitingBytes.addAndGet(bytes);
                pass(packets, bytes);
            }
        }

        /** Runs work on the thread of this side, unless that has ended with its node. */
        final void run(Runnable work) {
            try {
                shared.loop.execute(work);
            } catch (RejectedExecutionException ended) {
                open = false;
            }
        }
    }

    /** The side that sends requests. */
    final class Client extends Side {

        private @Nullable Port callee;

        /** Whether the connection has ended, and the receiver has not been told yet. */
        private boolean isCut;

        private Client(SocketShared shared) {
            super(shared);
        }

        /** Takes a request for this node's own endpoint. Returns false for any other packet. */
        boolean send(String endpoint, Packet packet) {
            Port to = callee == null ? port : callee;
            if (to == null || !(packet instanceof Packet.Ask) || !to.endpoint.equals(endpoint)) {
                return false;
            } else if (callee == null && !to.open) {
                return false;
            }
            callee = to;
            long limit = shared.settings.bounds().queueBytes();
            if (!isCut && !offer(packet, limit)) {
                cut(connection, "more than " + limit + " bytes are queued for it");
            }
            return true;
        }

        @Override
        void pass(List<Packet> packets, long bytes) {
            Port to = Objects.requireNonNull(callee);
            long id = connection;
            long cluster = shared.handshake.clusterId();
            to.run(() -> {
                waitingBytes.addAndGet(-bytes);
                to.take(id, cluster, packets);
            });
            if (!to.open) {
                cut(id, Port.CLOSED);
            }
        }

        private void take(long id, Port from, List<Packet> packets) {
            if (open && !isCut && id == connection) {
                shared.counts.packetsReceived += packets.size();
                shared.receiver.answered(from.endpoint, packets);
            }
        }

        /** Ends a connection. The receiver sends its requests again, so the port forgets them. */
        private void cut(long id, String why) {
            Port to = callee;
            if (to == null || isCut || id != connection) {
                return;
            }
            isCut = true;
            flush();
            to.run(() -> to.end(id));
            shared.counts.connectionsLost++;
            shared.loop.execute(() -> {
                isCut = false;
                callee = null;
                connection--;
                if (open) {
                    shared.receiver.unreachable(to.endpoint, false, why);
                }
            });
        }

        void close() {
            open = false;
            cut(connection, Port.CLOSED);
        }
    }

    /** The side that answers. */
    final class Port extends Side {

        private static final String CLOSED = "closed by the peer";

        private final String endpoint;

        /** Whether the receiver has had packets of {@link #connection}. */
        private boolean isUsed;

        private Port(SocketShared shared, String endpoint) {
            super(shared);
            this.endpoint = endpoint;
        }

        private void take(long id, long cluster, List<Packet> packets) {
            if (id > connection) {
                // The client has not heard of the end, or had not connected then.
                Client from = Objects.requireNonNull(client);
                from.run(() -> from.cut(id, CLOSED));
                return;
            }
            connection = id;
            String refusal = open ? shared.handshake.foreign(cluster) : CLOSED;
            if (refusal != null) {
                cut(refusal);
            } else {
                isUsed = true;
                shared.counts.packetsReceived += packets.size();
                shared.receiver.received(id, packets);
            }
        }

        /** Sends a response, unless its connection has ended. */
        void answer(long id, Packet packet) {
            long limit = shared.settings.bounds().answerBytes();
            if (id != connection) {
                shared.counts.droppedUnreachable++;
            } else if (!offer(packet, limit)) {
                cut("it reads too slowly: more than " + limit + " bytes of responses are queued");
            }
        }

        @Override
        void pass(List<Packet> packets, long bytes) {
            Client to = Objects.requireNonNull(client);
            long id = connection;
            to.run(() -> {
                waitingBytes.addAndGet(-bytes);
                to.take(id, this, packets);
            });
        }

        /** Ends the connection, after the responses so far. */
        void cut(String why) {
            long id = connection;
            end(id);
            Client to = client;
            if (to != null) {
                to.run(() -> to.cut(id, why));
            }
        }

        private void end(long id) {
            if (id > connection) {
                return;
            }
            flush();
            connection = id - 1;
            if (isUsed && open) {
                shared.loop.execute(() -> shared.receiver.closed(id));
            }
            isUsed = false;
        }

        void close() {
            open = false;
            cut(CLOSED);
        }
    }
}
