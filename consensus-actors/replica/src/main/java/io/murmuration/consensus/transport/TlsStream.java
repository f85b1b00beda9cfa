package io.murmuration.consensus.transport;

import akka.annotation.InternalApi;
import io.murmuration.security.LiveKeys;
import io.murmuration.security.PeerCheck;
import io.murmuration.security.Tls;
import io.murmuration.security.key.Keys;
import io.murmuration.security.key.Subject;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/**
 * TLS over a socket. The side that accepts also takes a connection without TLS: its first byte
 * shows which it is, since a handshake begins with 22, and a frame with the high byte of its
 * length, 0. The owner decides whether that is allowed.
 */
@InternalApi
public final class TlsStream implements ByteStream {

    private enum Stage {
        /** Nothing has arrived. */
        FIRST_BYTE,
        HANDSHAKE,
        /** The handshake is complete, and the certificate is being checked. */
        CHECK,
        OPEN,
        /** The peer does not use TLS. */
        PLAIN
    }

    /** The first byte of a connection with TLS. */
    static final int HANDSHAKE_RECORD = 22;

    /**
     * A node offers this application protocol, which is never chosen. The other side sees it before
     * it calculates anything, and lets the handshake go first. It proves nothing.
     */
    private static final String OF_NODE = "murmuration-node";

    private static final int RECORD_HEAD = 5;
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    private final EventLoop loop;
    private final TlsBuffers buffers;
    private final SocketChannel channel;
    private final SSLEngine engine;
    private final Keys keys;
    private Stage stage;
    private boolean busy; // the helper thread has the engine
    private boolean ended;
    private Calculations.Rank rank = Calculations.Rank.NEW;
    private @Nullable Owner owner;
    private byte @Nullable [] records; // received, not read yet
    private @Nullable ByteBuffer content; // read, but the reader had no room
    private @Nullable ByteBuffer owed; // records that the socket did not accept

    private TlsStream(EventLoop loop, TlsBuffers buffers, SocketChannel channel, SSLEngine engine, Keys keys) {
        this.loop = loop;
        this.buffers = buffers;
        this.channel = channel;
        this.engine = engine;
        this.keys = keys;
        stage = engine.getUseClientMode() ? Stage.HANDSHAKE : Stage.FIRST_BYTE;
    }

    /** Returns the stream of the side that connects to {@code endpoint}. */
    static TlsStream connecting(SocketShared shared, LiveKeys.Version keys, SocketChannel channel, String endpoint) {
        SSLEngine engine = Tls.client(keys.context(), endpoint);
        if (!shared.settings.anyCluster()) {
            SSLParameters parameters = engine.getSSLParameters();
            parameters.setApplicationProtocols(new String[] {OF_NODE});
            engine.setSSLParameters(parameters);
        }
        TlsStream stream = new TlsStream(shared.loop, shared.loop.tls(), channel, engine, keys.keys());
        stream.rank = Calculations.Rank.NODE;
        return stream;
    }

    /** Returns the stream of the side that accepts. */
    public static TlsStream accepting(
            EventLoop loop, TlsBuffers buffers, LiveKeys.Version keys, SocketChannel channel) {
        SSLEngine engine = Tls.server(keys.context(), Tls.ClientCertificate.REQUIRED);
        return new TlsStream(loop, buffers, channel, engine, keys.keys());
    }

    /** Accepts TLS 1.2 too. Call it before the first read. */
    public TlsStream allowingOlder() {
        Tls.allowOlder(engine);
        return this;
    }

    @Override
    public void start(Owner connection) {
        owner = connection;
        if (stage == Stage.HANDSHAKE) {
            try {
                engine.beginHandshake();
                proceed();
            } catch (IOException e) {
                loop.execute(() -> connection.failed(e.toString()));
            }
        }
    }

    @Override
    public int read(ByteBuffer into) throws IOException {
        int before = into.position();
        if (content != null) {
            give(content, into);
        } else if (stage == Stage.PLAIN) {
            return channel.read(into);
        } else if (!busy) {
            ByteBuffer received = receive();
            if (stage == Stage.FIRST_BYTE && received.hasRemaining()) {
                begin(received);
            }
            if (stage == Stage.PLAIN) {
                give(received, into);
            } else {
                open(received, into);
                records = received.hasRemaining() ? remainder(received).array() : null;
            }
        }
        int count = into.position() - before;
        return count == 0 && ended && !busy ? -1 : count;
    }

    private ByteBuffer receive() throws IOException {
        ByteBuffer received = buffers.received.clear();
        if (records != null) {
            received.put(records);
            records = null;
        }
        ended |= channel.read(received) < 0;
        return received.flip();
    }

    private void begin(ByteBuffer first) throws IOException {
        boolean encrypted = first.get(first.position()) == HANDSHAKE_RECORD;
        stage = encrypted ? Stage.HANDSHAKE : Stage.PLAIN;
        if (encrypted) {
            if (StandardCharsets.ISO_8859_1.decode(first.duplicate()).toString().contains(OF_NODE)) {
                rank = Calculations.Rank.NODE;
                told(Owner::announced);
            }
            engine.beginHandshake();
        } else {
            told(each -> each.secured(null));
        }
    }

    /** Moves what the reader has room for, and keeps the rest. */
    private void give(ByteBuffer from, ByteBuffer into) {
        int most = Math.min(from.remaining(), into.remaining());
        into.put(from.slice(from.position(), most));
        from.position(from.position() + most);
        content = from.hasRemaining() ? remainder(from) : null;
    }

    private static ByteBuffer remainder(ByteBuffer from) {
        ByteBuffer copy = ByteBuffer.allocate(from.remaining()).put(from);
        return copy.flip();
    }

    /** Decrypts all complete records, unless the reader has no more room or the handshake waits. */
    private void open(ByteBuffer received, ByteBuffer into) throws IOException {
        while (!busy && content == null && received.hasRemaining()) {
            boolean direct = into.remaining() >= TlsBuffers.RECORD_BYTES;
            ByteBuffer to = direct ? into : buffers.content.clear();
            SSLEngineResult result = engine.unwrap(received, to);
            if (!direct) {
                give(to.flip(), into);
            }
            boolean isContent = stage == Stage.OPEN && result.bytesProduced() > 0;
            if (isContent && result.getHandshakeStatus() == HandshakeStatus.NOT_HANDSHAKING) {
                continue; // nearly every record: the engine asks for nothing
            }
            if (result.getStatus() == Status.CLOSED) {
                ended = true;
                return;
            }
            boolean idle = result.bytesConsumed() == 0 && result.bytesProduced() == 0;
            if (result.getStatus() == Status.BUFFER_UNDERFLOW) {
                return;
            }
            HandshakeStatus before = result.getHandshakeStatus();
            proceed();
            if (idle && !busy && engine.getHandshakeStatus() == before && before != HandshakeStatus.NEED_WRAP) {
                throw new IOException("TLS makes no progress: " + result);
            }
        }
    }

    /** Does what the engine asks for, until it waits for the peer. */
    private void proceed() throws IOException {
        while (!busy) {
            switch (engine.getHandshakeStatus()) {
                case NEED_TASK -> calculate();
                case NEED_WRAP -> sendHandshake();
                case FINISHED, NOT_HANDSHAKING -> {
                    if (stage == Stage.HANDSHAKE) {
                        stage = Stage.CHECK;
                        check();
                    }
                    return;
                }
                default -> {
                    return;
                }
            }
        }
    }

    private void sendHandshake() throws IOException {
        ByteBuffer sealed = buffers.sealed.clear();
        SSLEngineResult result = engine.wrap(NOTHING.duplicate(), sealed);
        send(sealed.flip());
        if (result.getStatus() == Status.CLOSED) {
            throw new IOException("TLS was closed");
        }
        if (result.bytesProduced() == 0 && engine.getHandshakeStatus() == HandshakeStatus.NEED_WRAP) {
            throw new IOException("TLS makes no progress: " + result);
        }
    }

    private void calculate() {
        help(() -> {
            for (Runnable task = engine.getDelegatedTask(); task != null; task = engine.getDelegatedTask()) {
                task.run();
            }
            return () -> {
                try {
                    proceed();
                    told(Owner::resumed);
                } catch (IOException e) {
                    told(each -> each.failed(e.toString()));
                }
            };
        });
    }

    private void check() {
        help(() -> {
            try {
                Subject peer = PeerCheck.check(keys, engine.getSession(), Instant.now());
                return () -> checked(each -> each.secured(peer));
            } catch (PeerCheck.RefusedException e) {
                String why = String.valueOf(e.getMessage());
                return () -> checked(each -> each.refused(why));
            }
        });
    }

    private void checked(Consumer<Owner> result) {
        stage = Stage.OPEN;
        told(result);
        told(Owner::resumed);
    }

    /** Runs a calculation on the helper thread, and its result on the loop's. */
    private void help(Supplier<Runnable> calculation) {
        busy = true;
        Calculations.Rank now = rank;
        rank = now == Calculations.Rank.NEW ? Calculations.Rank.BEGUN : now;
        buffers.calculations.add(now, channel, () -> {
            Runnable next;
            try {
                next = calculation.get();
            } catch (RuntimeException e) {
                next = () -> told(each -> each.failed(e.toString()));
            }
            Runnable last = next;
            try {
                loop.execute(() -> {
                    busy = false;
                    last.run();
                });
            } catch (RejectedExecutionException stopped) {
                SocketShared.LOG.debug("the event loop stopped during a handshake");
            }
        });
    }

    private void told(Consumer<Owner> what) {
        if (owner != null && channel.isOpen()) {
            what.accept(owner);
        }
    }

    @Override
    public int write(ByteBuffer from) throws IOException {
        if (stage == Stage.PLAIN) {
            return channel.write(from);
        }
        int before = from.position();
        while (from.hasRemaining() && !busy && flush()) {
            ByteBuffer sealed = buffers.sealed.clear();
            while (from.hasRemaining() && sealed.remaining() >= TlsBuffers.RECORD_BYTES) {
                SSLEngineResult result = engine.wrap(from, sealed);
                if (result.getStatus() != Status.OK || result.bytesProduced() == 0) {
                    throw new IOException("TLS cannot write: " + result);
                }
            }
            send(sealed.flip());
        }
        return from.position() - before;
    }

    private void send(ByteBuffer sealed) throws IOException {
        if (owed == null) {
            channel.write(sealed);
        }
        if (sealed.hasRemaining()) {
            ByteBuffer former = owed == null ? NOTHING.duplicate() : owed;
            owed = ByteBuffer.allocate(former.remaining() + sealed.remaining())
                    .put(former)
                    .put(sealed)
                    .flip();
        }
    }

    @Override
    public boolean flush() throws IOException {
        if (owed != null) {
            channel.write(owed);
            owed = owed.hasRemaining() ? owed : null;
        }
        return owed == null;
    }

    @Override
    public boolean hasMore() {
        byte[] waiting = records;
        boolean record = waiting != null
                && !busy
                && waiting.length >= RECORD_HEAD
                && waiting.length >= RECORD_HEAD + ((waiting[3] & 0xff) << 8 | (waiting[4] & 0xff));
        return content != null || record;
    }

    @Override
    public boolean isBusy() {
        return busy;
    }

    @Override
    public void end() {
        if (busy || stage == Stage.PLAIN || stage == Stage.FIRST_BYTE) {
            return;
        }
        engine.closeOutbound();
        try {
            ByteBuffer sealed = buffers.sealed.clear();
            engine.wrap(NOTHING.duplicate(), sealed);
            send(sealed.flip());
        } catch (IOException e) {
            SocketShared.LOG.debug("the end of a connection was not announced: channel={}", channel, e);
        }
    }
}
