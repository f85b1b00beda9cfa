package io.murmuration.consensus.transport;

import io.murmuration.consensus.transport.OutQueue.Waiting;
import io.murmuration.consensus.wire.LinkCodec;
import io.murmuration.consensus.wire.LinkFrame;
import io.murmuration.consensus.wire.Packet;
import io.murmuration.security.key.Subject;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Sends and receives frames over one connected socket. Everything sent during a turn of the event
 * loop is written at its end. What the socket does not accept waits in the queue as packets, so
 * that outdated ones can still be dropped.
 */
final class Connection implements EventLoop.Handler, ByteStream.Owner {

    /** The owner of a connection. */
    interface Owner {

        /**
         * The first frames may be sent.
         *
         * @param peer whom the certificate of the other side names; null without TLS
         */
        void secured(@Nullable Subject peer);

        /** The certificate of the other side is not accepted. */
        void refused(String why);

        /** See {@link ByteStream.Owner#announced}. */
        default void announced() {}

        /** See {@link EventLoop.Handler#mayWait}. */
        default boolean mayWait() {
            return false;
        }

        void link(LinkFrame frame);

        void ping();

        /** Packets in order, at least one. */
        void received(List<Packet> packets);

        /** All data has been written. */
        void drained();

        /** The connection was lost. Not called after {@link Connection#close}. */
        void broken(String why);
    }

    private static final int READS_PER_TURN = 4;
    private static final int WRITES_PER_TURN = 8;

    /** The beginning of a frame up to this size may be kept without a buffer of the pool. */
    private static final int SHORT_BYTES = LinkCodec.GREETING_BYTES_MAX + LinkCodec.PREFIX_BYTES;

    private final SocketShared shared;
    private final SocketChannel channel;
    private final SelectionKey key;
    private ByteStream stream;
    private final OutQueue queue;
    private final long staleNanos;
    private final Owner owner;
    private final Runnable flush = this::flush;
    private final Runnable takeBuffer = this::takeBuffer;
    private int maxFrameBytes = LinkCodec.GREETING_BYTES_MAX;
    private @Nullable ByteBuffer out; // being filled or, while draining, being written
    private boolean draining;
    private @Nullable ByteBuffer partial; // the beginning of a frame
    private int awaitedBytes; // of that frame, while it waits for a buffer; else 0
    private boolean rationed;
    private boolean flushing;
    private boolean open = true;
    private boolean closing;
    private boolean mayWrite;
    private boolean mayRead = true;
    private long lastHeardNanos;
    private long lastProgressNanos;
    private long lastUnblockedNanos;
    private boolean wasFull; // the socket did not accept all of the last write

    /**
     * Takes over a channel.
     *
     * @param key of the channel; this connection becomes its handler
     * @param queue of packets that the socket does not accept yet; the caller owns it
     * @param staleNanos age at which queued packets are dropped; 0 = never
     */
    Connection(SocketShared shared, SelectionKey key, OutQueue queue, long staleNanos, Owner owner) {
        this.shared = shared;
        this.channel = (SocketChannel) key.channel();
        this.stream = ByteStream.plain(channel);
        this.key = key;
        this.queue = queue;
        this.staleNanos = staleNanos;
        this.owner = owner;
        this.lastHeardNanos = System.nanoTime();
        this.lastProgressNanos = lastHeardNanos;
        this.lastUnblockedNanos = lastHeardNanos;
        key.attach(this);
        key.interestOps(SelectionKey.OP_READ);
    }

    /** Begins to use a stream of the channel. The owner is told when it may send frames. */
    void start(ByteStream chosen) {
        stream = chosen;
        chosen.start(this);
    }

    @Override
    public void secured(@Nullable Subject peer) {
        owner.secured(peer);
    }

    @Override
    public void refused(String why) {
        owner.refused(why);
    }

    @Override
    public void announced() {
        owner.announced();
    }

    @Override
    public void resumed() {
        if (open && mayRead && awaitedBytes == 0) {
            interest(SelectionKey.OP_READ, true);
            read();
        }
    }

    @Override
    public void failed(String why) {
        fail(why);
    }

    /** Completes the handshake: packets may be written, and frames may have their full length. */
    void handshakeDone() {
        maxFrameBytes = shared.maxFrameBytes;
        mayWrite = true;
        flushLater();
    }

    /** Lets large frames of this connection wait while buffers are scarce. Call it first. */
    void ration() {
        rationed = true;
    }

    /** Returns whether it holds a buffer for a frame, and nothing has arrived since that time. */
    boolean stallsSince(long nanos) {
        return rationed && partial != null && partial.isDirect() && lastHeardNanos - nanos < 0;
    }

    boolean isOpen() {
        return open;
    }

    /** Returns whether data waits that the socket did not accept. */
    boolean isBlocked() {
        return draining;
    }

    long lastHeardNanos() {
        return lastHeardNanos;
    }

    /** Returns when the socket last accepted data. */
    long lastProgressNanos() {
        return lastProgressNanos;
    }

    /**
     * Returns when the other machine last showed that it is there: it sent data, or took some out
     * of a full socket. A socket with room accepts data even if nothing arrives.
     */
    long lastProofNanos() {
        return lastUnblockedNanos - lastHeardNanos > 0 ? lastUnblockedNanos : lastHeardNanos;
    }

    /** Sends or queues a packet; false if the queue is full. */
    boolean send(Packet packet, int sizeBytes) {
        ByteBuffer target = out;
        boolean direct = mayWrite && !draining && queue.isEmpty();
        if (direct && target == null && shared.pool.hasSpare()) {
            target = borrow(sizeBytes + LinkCodec.PREFIX_BYTES);
            out = target;
        }
        if (direct && target != null && target.remaining() >= sizeBytes + LinkCodec.PREFIX_BYTES) {
            write(packet, sizeBytes, target);
        } else if (!queue.offer(packet, sizeBytes, System.nanoTime())) {
            return false;
        }
        flushLater();
        return true;
    }

    /**
     * Sends a frame about the connection itself. Without room for it the connection ends: the next
     * one begins with the present state.
     */
    void send(LinkFrame frame) {
        int size = shared.links.encodedSize(frame);
        ByteBuffer target = room(size + LinkCodec.PREFIX_BYTES);
        if (target != null) {
            target.putInt(size);
            shared.links.encode(frame, target);
            flushLater();
        } else {
            shared.loop.execute(() -> fail("no room for a frame about the connection"));
        }
    }

    /** Sends an empty frame; false if the socket is blocked or the buffer is full. */
    boolean sendPing() {
        ByteBuffer target = room(LinkCodec.PREFIX_BYTES);
        if (target == null) {
            return false;
        }
        target.putInt(0);
        flushLater();
        return true;
    }

    /** Stops or resumes reading. */
    void reading(boolean wanted) {
        mayRead = wanted;
        interest(SelectionKey.OP_READ, wanted && awaitedBytes == 0);
        if (wanted && stream.hasMore()) {
            shared.loop.execute(this::resumed);
        }
    }

    /** Closes the connection, after writing what the socket accepts at once. */
    void close() {
        if (open) {
            closing = true;
            flush();
            stream.end();
            abort();
        }
    }

    @Override
    public boolean mayWait() {
        return owner.mayWait();
    }

    @Override
    public void ready(SelectionKey ready) {
        try {
            if (open && key.isReadable()) {
                read();
            }
            if (open && key.isWritable()) {
                flush();
            }
        } catch (RuntimeException e) {
            SocketShared.LOG.error("connection failed and was closed: peer={}", channel, e);
            fail("handling its packets failed: " + e);
        }
    }

    private @Nullable ByteBuffer room(int bytes) {
        ByteBuffer target = out;
        if (target == null) {
            target = shared.pool.hasSpare() ? borrow(bytes) : ByteBuffer.allocate(bytes);
        } else if (!draining && !target.isDirect() && target.remaining() < bytes) {
            target = ByteBuffer.allocate(2 * target.position() + bytes).put(target.flip());
        }
        out = target;
        return draining || target.remaining() < bytes ? null : target;
    }

    private void write(Packet packet, int sizeBytes, ByteBuffer target) {
        target.putInt(sizeBytes);
        shared.packets.encode(packet, target);
        shared.counts.packetsSent++;
    }

    private void flushLater() {
        if (!flushing) {
            flushing = true;
            shared.loop.atEndOfTurn(flush);
        }
    }

    private void flush() {
        flushing = false;
        if (!open) {
            return;
        }
        try {
            for (int i = 0; i < WRITES_PER_TURN; i++) {
                ByteBuffer source = fill();
                if (source == null) {
                    if (!stream.flush()) {
                        interest(SelectionKey.OP_WRITE, true);
                        return;
                    }
                    interest(SelectionKey.OP_WRITE, false);
                    owner.drained();
                    return;
                }
                int written = stream.write(source);
                if (written > 0) {
                    shared.counts.bytesSent += written;
                    lastProgressNanos = System.nanoTime();
                    lastUnblockedNanos = wasFull ? lastProgressNanos : lastUnblockedNanos;
                }
                wasFull = source.hasRemaining();
                if (wasFull) {
                    interest(SelectionKey.OP_WRITE, true);
                    return;
                }
                draining = false;
                out = null;
                giveBack(source);
            }
            flushLater();
        } catch (IOException e) {
            fail(e.toString());
        }
    }

    /** Returns the buffer to be written next; null if there is nothing to write. */
    private @Nullable ByteBuffer fill() {
        if (!draining) {
            if (mayWrite && !queue.isEmpty()) {
                encodeWaiting();
            }
            if (out != null && out.position() == 0) {
                giveBack(out);
                out = null;
            }
            if (out != null) {
                out.flip();
                draining = true;
            }
        }
        return out;
    }

    private void encodeWaiting() {
        if (staleNanos > 0) {
            shared.counts.droppedStale += queue.dropBefore(System.nanoTime() - staleNanos);
        }
        Waiting next = queue.peek();
        while (next != null) {
            int bytes = next.sizeBytes() + LinkCodec.PREFIX_BYTES;
            if (out == null) {
                out = borrow(bytes);
            }
            if (out.remaining() < bytes) {
                if (out.position() > 0) {
                    return;
                }
                giveBack(out);
                out = borrow(bytes);
            }
            write(next.packet(), next.sizeBytes(), out);
            queue.remove();
            next = queue.peek();
        }
    }

    private void read() {
        try {
            for (int i = 0; i < READS_PER_TURN && open && awaitedBytes == 0; i++) {
                ByteBuffer buffer = partial != null ? partial : scratch();
                int count = stream.read(buffer);
                if (count < 0) {
                    fail("closed by the peer");
                    return;
                }
                if (stream.isBusy()) {
                    interest(SelectionKey.OP_READ, false);
                }
                if (count == 0) {
                    return;
                }
                boolean full = !buffer.hasRemaining();
                shared.counts.bytesReceived += count;
                lastHeardNanos = System.nanoTime();
                buffer.flip();
                take(buffer);
                if (!full && !stream.hasMore()) {
                    return;
                }
            }
            if (open && stream.hasMore()) {
                shared.loop.execute(this::resumed);
            }
        } catch (IOException e) {
            fail(e.toString());
        } catch (IllegalArgumentException e) {
            shared.counts.malformed++;
            SocketShared.LOG.warn("malformed packet, connection closed: peer={} why={}", channel, e.getMessage());
            fail("the peer sent a malformed packet: " + e.getMessage());
        }
    }

    private ByteBuffer borrow(int bytes) {
        return rationed ? shared.pool.takeForClient(bytes) : shared.pool.take(bytes);
    }

    /** A buffer in the heap is not from the pool. */
    private void giveBack(ByteBuffer buffer) {
        if (buffer.isDirect() && rationed) {
            shared.pool.giveFromClient(buffer);
        } else if (buffer.isDirect()) {
            shared.pool.give(buffer);
        }
    }

    private ByteBuffer scratch() {
        ByteBuffer scratch = shared.pool.scratch.clear();
        return mayBorrow() ? scratch : scratch.limit(SHORT_BYTES);
    }

    private boolean mayBorrow() {
        return mayWrite && !(rationed && shared.pool.isScarce());
    }

    /** Passes on all complete frames, and keeps the rest. */
    private void take(ByteBuffer buffer) {
        List<Packet> packets = null;
        int end = buffer.limit();
        int wanted = LinkCodec.PREFIX_BYTES;
        while (open && buffer.remaining() >= LinkCodec.PREFIX_BYTES) {
            int length = buffer.getInt(buffer.position());
            if (!mayWrite && buffer.get(buffer.position()) == TlsStream.HANDSHAKE_RECORD) {
                shared.counts.handshakesRefused++;
                shared.refusals.refused("the peer uses TLS, and this node has no keys", lastHeardNanos);
                fail("this node has no keys");
                return;
            }
            if (length < 0 || length > maxFrameBytes) {
                throw new IllegalArgumentException("frame of " + Integer.toUnsignedString(length)
                        + " bytes exceeds the limit of " + maxFrameBytes);
            }
            wanted = length + LinkCodec.PREFIX_BYTES;
            if (buffer.remaining() < wanted) {
                break;
            }
            int next = buffer.position() + wanted;
            buffer.position(buffer.position() + LinkCodec.PREFIX_BYTES).limit(next);
            Packet packet = takeFrame(buffer);
            buffer.limit(end).position(next);
            if (packet != null) {
                packets = packets == null ? new ArrayList<>() : packets;
                packets.add(packet);
            }
            wanted = LinkCodec.PREFIX_BYTES;
        }
        if (open) {
            keepRest(buffer, wanted);
        }
        if (packets != null) {
            shared.counts.packetsReceived += packets.size();
            owner.received(packets);
        }
    }

    private @Nullable Packet takeFrame(ByteBuffer frame) {
        if (!frame.hasRemaining()) {
            owner.ping();
            return null;
        }
        if (LinkCodec.isLinkFrame(frame)) {
            LinkFrame link = shared.links.decode(frame);
            if (link != null) {
                owner.link(link);
            }
            return null;
        }
        if (!mayWrite) {
            throw new IllegalArgumentException("packet received before the handshake");
        }
        Packet packet = shared.packets.decode(frame);
        if (packet == null) {
            shared.counts.unknownKinds++;
        }
        return packet;
    }

    /**
     * Keeps the beginning of a frame until more arrives.
     *
     * @param wanted checked size of the whole frame, as far as it is known
     */
    private void keepRest(ByteBuffer buffer, int wanted) {
        ByteBuffer former = partial;
        if (!buffer.hasRemaining()) {
            partial = null;
        } else if (former != null && former.capacity() >= wanted) {
            former.compact();
            return;
        } else if (mayBorrow()) {
            partial = borrow(wanted).put(buffer);
        } else if (wanted <= SHORT_BYTES) {
            partial = ByteBuffer.allocate(wanted).put(buffer);
        } else {
            partial = ByteBuffer.allocate(buffer.remaining()).put(buffer);
            awaitedBytes = wanted;
            interest(SelectionKey.OP_READ, false);
            shared.pool.await(takeBuffer);
        }
        if (former != null) {
            giveBack(former);
        }
    }

    private void takeBuffer() {
        partial = borrow(awaitedBytes).put(Objects.requireNonNull(partial).flip());
        awaitedBytes = 0;
        lastHeardNanos = System.nanoTime();
        reading(mayRead);
    }

    private void interest(int operation, boolean wanted) {
        if (key.isValid()) {
            int now = key.interestOps();
            int then = wanted ? now | operation : now & ~operation;
            if (then != now) {
                key.interestOps(then);
            }
        }
    }

    private void fail(String why) {
        if (open) {
            abort();
            if (!closing) {
                owner.broken(why);
            }
        }
    }

    private void abort() {
        open = false;
        SocketShared.closeQuietly(channel);
        shared.pool.cancel(takeBuffer);
        if (out != null) {
            giveBack(out);
            out = null;
        }
        if (partial != null) {
            giveBack(partial);
            partial = null;
        }
    }
}
