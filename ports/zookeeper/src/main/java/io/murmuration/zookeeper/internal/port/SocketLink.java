package io.murmuration.zookeeper.internal.port;

import io.murmuration.consensus.transport.ByteStream;
import io.murmuration.consensus.transport.EventLoop;
import io.murmuration.security.internal.OpenFiles;
import io.murmuration.security.key.Subject;
import io.murmuration.zookeeper.internal.server.Closing;
import io.murmuration.zookeeper.internal.server.Connection;
import io.murmuration.zookeeper.internal.server.Link;
import io.murmuration.zookeeper.internal.server.Server;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import org.jspecify.annotations.Nullable;

/** The socket of one client, with or without TLS. */
final class SocketLink implements Link, EventLoop.Handler, ByteStream.Owner {

    /** Bytes that one turn writes to a socket. */
    private static final int MAX_WRITTEN = 1 << 20;

    private final Sockets sockets;
    private final Server server;
    private final SocketChannel channel;
    private final ByteStream stream;
    private final InetSocketAddress client;
    private final SelectionKey key;
    private final Connection connection;
    private boolean hasFile;
    private boolean isAdmitted;
    private boolean hasRead;
    private boolean isReading = true;
    private boolean isBlocked;

    /** Whom the certificate of an admitted client names. */
    private @Nullable Subject subject;

    /**
     * The first bytes of the connection's output, if the stream has taken them and the socket has
     * not. They stay in the output, so that the connection is not closed before they are sent.
     */
    private int taken;

    SocketLink(Sockets sockets, SocketChannel channel, ByteStream stream) throws IOException {
        this.sockets = sockets;
        this.channel = channel;
        this.stream = stream;
        server = sockets.server;
        client = (InetSocketAddress) channel.getRemoteAddress();
        key = EventLoop.current().register(channel, SelectionKey.OP_READ, this);
        connection = server.opened(this);
    }

    void start() {
        hasFile = OpenFiles.ofProcess().take();
        if (hasFile) {
            stream.start(this);
        } else {
            server.close(connection, Closing.FILES, "");
            close();
        }
    }

    @Override
    public boolean mayWait() {
        return true;
    }

    @Override
    public InetSocketAddress client() {
        return client;
    }

    @Override
    public void secured(@Nullable Subject peer) {
        String refusal = sockets.admission.refusalOf(peer);
        if (refusal != null) {
            refused(refusal);
            return;
        }
        isAdmitted = true;
        subject = peer;
        if (peer != null) {
            sockets.admission.add(peer, this);
        }
    }

    @Override
    public void refused(String why) {
        server.close(connection, Closing.REFUSED, why);
    }

    @Override
    public void resumed() {
        if (key.isValid()) {
            read();
            listen();
        }
    }

    @Override
    public void failed(String why) {
        server.close(connection, isAdmitted ? Closing.DONE : Closing.REFUSED, why);
    }

    @Override
    public void ready(SelectionKey ready) {
        if (key.isValid() && key.isWritable()) {
            isBlocked = false;
            server.writable(connection);
        }
        resumed();
    }

    private void read() {
        try {
            // The first message is not acted on if the end of the connection follows it.
            int reads = hasRead ? 1 : 2;
            int count = 1;
            while (isReading && count > 0 && (reads-- > 0 || stream.hasMore())) {
                count = stream.read(sockets.scratch.clear());
                if (count > 0 && isAdmitted) {
                    hasRead = true;
                    server.received(connection, sockets.scratch.flip());
                } else if (count < 0) {
                    isReading = false;
                    server.inputOver(connection);
                }
            }
            isBlocked |= !stream.flush();
        } catch (IOException e) {
            failed(e.toString());
        }
    }

    @Override
    public void write(ByteBuffer bytes) {
        try {
            while (!isBlocked && bytes.hasRemaining()) {
                int length = Math.min(bytes.remaining(), sockets.scratch.capacity());
                if (taken == 0) {
                    taken = stream.write(sockets.scratch
                            .clear()
                            .put(bytes.slice(bytes.position(), length))
                            .flip());
                }
                int sent = stream.flush() ? taken : 0;
                taken -= sent;
                bytes.position(bytes.position() + sent);
                isBlocked = sent < length || bytes.position() >= MAX_WRITTEN;
            }
            listen();
        } catch (IOException e) {
            isBlocked = true;
            EventLoop.current().execute(() -> failed(e.toString()));
        }
    }

    @Override
    public void setReading(boolean wanted) {
        isReading = wanted;
        listen();
        if (wanted && stream.hasMore()) {
            EventLoop.current().execute(this::resumed);
        }
    }

    private void listen() {
        int wanted =
                (isReading && !stream.isBusy() ? SelectionKey.OP_READ : 0) | (isBlocked ? SelectionKey.OP_WRITE : 0);
        if (key.isValid() && key.interestOps() != wanted) {
            key.interestOps(wanted);
        }
    }

    @Override
    public void close() {
        if (subject != null) {
            sockets.admission.remove(subject, this);
        }
        if (hasFile) {
            hasFile = false;
            OpenFiles.ofProcess().give();
        }
        if (channel.isOpen()) {
            stream.end();
            Sockets.closeQuietly(channel);
        }
    }
}
