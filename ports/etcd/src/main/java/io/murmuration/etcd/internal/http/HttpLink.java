package io.murmuration.etcd.internal.http;

import com.google.protobuf.Message;
import io.murmuration.etcd.internal.call.Code;
import io.murmuration.etcd.internal.call.EtcdCall;
import io.murmuration.etcd.internal.call.EtcdException;
import io.murmuration.etcd.internal.call.Link;
import io.murmuration.etcd.internal.call.Method;
import io.murmuration.etcd.internal.call.Methods;
import io.murmuration.http.internal.Exchange;
import io.murmuration.security.PeerCheck;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import java.net.InetAddress;
import java.security.cert.X509Certificate;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** What gRPC and the gateway have in common: an HTTP exchange, and the memory that it holds. */
abstract class HttpLink implements Link, ClientMemoryLimit.Holder, Exchange.Handler {

    /**
     * What all calls of a port share.
     *
     * @param streams the open calls that have a stream of responses
     */
    record Port(Methods methods, Executor thread, ClientMemoryLimit backlog, Set<EtcdCall> streams, int mostStreams) {}

    /** The limit of etcd for a message: 1.5 MiB, and a margin in which it says "too large". */
    static final int MESSAGE_BYTES = 2 << 20;

    /** About what the objects of an open call, or of a write, take. */
    private static final int CALL_BYTES = 2_048;

    /** A call is full from so many unread bytes on, until half of them are read. */
    private static final int FULL_BYTES = 256 << 10;

    /** A response is written in slices, so that the progress of its reader shows. */
    private static final int SLICE_BYTES = 64 << 10;

    final Exchange http;
    final EtcdCall call;
    private final Port port;

    /** Parts of requests that have come while the call did not read. */
    private final ArrayDeque<byte[]> held = new ArrayDeque<>(0);

    private long heldBytes;
    private long partialBytes;
    private long unreadBytes;
    private long readBytes;
    private boolean reading = true;
    private boolean requestEnded;
    private boolean full;
    private boolean dropped;

    /** Whether some pieces of a response are sent, and others not. */
    private boolean isInPieces;

    HttpLink(Port port, Exchange http, Method method) {
        this.port = port;
        this.http = http;
        this.call = port.methods().call(method, this);
    }

    final void open() {
        http.handleWith(this);
        if (call.method().manyResponses()) {
            if (port.streams().size() >= port.mostStreams()) {
                call.fail(new EtcdException(
                        Code.RESOURCE_EXHAUSTED,
                        "murmuration: this node's heap allows " + port.mostStreams() + " open streams"));
                return;
            }
            port.streams().add(call);
            call.onClose(() -> port.streams().remove(call));
        }
        partialBytes = CALL_BYTES;
        account();
        call.open();
    }

    /** Takes the next bytes of the requests; throws {@link EtcdException} if they are wrong. */
    abstract void parse(byte[] part);

    /** Throws {@link EtcdException} if the requests cannot end here. */
    void parseEnd() {}

    /** Writes a response, or a piece of one. */
    abstract void write(Message piece, long wholeBytes, boolean first, boolean last);

    /** Writes the end of the call. */
    abstract ChannelFuture finish(@Nullable EtcdException failure);

    @Override
    public final void data(byte[] part) {
        if (!call.isClosed()) {
            held.add(part);
            heldBytes += part.length;
            deliver();
        }
    }

    @Override
    public final void requestEnded() {
        requestEnded = true;
        deliver();
    }

    private void deliver() {
        try {
            while (reading && !held.isEmpty() && !call.isClosed()) {
                byte[] part = held.remove();
                heldBytes -= part.length;
                partialBytes += part.length;
                parse(part);
            }
            if (requestEnded && held.isEmpty() && !call.isClosed()) {
                requestEnded = false;
                parseEnd();
                call.requestsEnded();
            }
        } catch (EtcdException e) {
            call.fail(e);
        }
        account();
    }

    /** @param restBytes of the next request, which have come already */
    final void received(Message request, int restBytes) {
        partialBytes = restBytes;
        http.connection.served();
        call.received(request);
    }

    @Override
    public final void reading(boolean on) {
        if (reading != on) {
            reading = on;
            http.reading(on);
            if (on && !held.isEmpty()) {
                call.execute(this::deliver);
            }
        }
    }

    @Override
    public final void send(Message response) {
        if (http.isOpen()) {
            write(response, response.getSerializedSize(), true, true);
        }
    }

    @Override
    public final void sendPiece(Message piece, long wholeBytes, boolean last) {
        if (http.isOpen()) {
            write(piece, wholeBytes, !isInPieces, last);
        }
        isInPieces = !last;
    }

    /** Writes bytes, which count until the client has read them. */
    final void write(byte[] bytes) {
        for (int from = 0; from < bytes.length && http.isOpen(); from += SLICE_BYTES) {
            int length = Math.min(SLICE_BYTES, bytes.length - from);
            sending(length, http.write(Unpooled.wrappedBuffer(bytes, from, length)));
        }
    }

    private void sending(int bytes, ChannelFuture written) {
        unreadBytes += bytes + CALL_BYTES;
        full |= unreadBytes > FULL_BYTES;
        var _ = written.addListener(done -> {
            unreadBytes -= bytes + CALL_BYTES;
            readBytes += bytes;
            account();
            if (full && unreadBytes <= FULL_BYTES / 2) {
                full = false;
                call.execute(call::drained); // not here, where Netty may be in the middle of a frame
            }
        });
        account();
    }

    private void account() {
        if (!dropped) {
            // A call that has ended keeps its objects until its client ends the request.
            port.backlog().holds(this, (call.isClosed() ? CALL_BYTES : heldBytes + partialBytes) + unreadBytes);
        }
    }

    @Override
    public final void closed() {
        call.cancelled();
        dropped = true;
        port.backlog().holds(this, 0);
    }

    @Override
    public final void drop() {
        dropped = true;
        http.reset(false);
        call.cancelled();
    }

    @Override
    public final void end(@Nullable EtcdException failure) {
        held.clear();
        if (isInPieces) {
            // No status can follow half a message. Only reads are sent in pieces, and may be
            // repeated.
            http.reset(true);
        } else if (!dropped && http.isOpen()) {
            sending(0, finish(failure));
            // The rest of the request is read and dropped, or the client could not finish it.
            reading(true);
        }
        account();
    }

    @Override
    public final boolean isFull() {
        return full;
    }

    @Override
    public final void writeNow() {
        http.connection.writeNow();
    }

    @Override
    public final long readBytes() {
        writeNow();
        return readBytes;
    }

    @Override
    public final boolean isCrowded() {
        return port.backlog().isHalfFull();
    }

    @Override
    public final boolean isCrowdedByReaders() {
        return port.backlog().isHalfFullWithoutStalled();
    }

    @Override
    public final List<X509Certificate> certificates() {
        SSLSession tls = http.connection.tls();
        return tls == null ? List.of() : PeerCheck.chainOf(tls);
    }

    @Override
    public final String host() {
        return http.connection.host();
    }

    @Override
    public final InetAddress localAddress() {
        return http.connection.localAddress();
    }

    @Override
    public final Executor executor() {
        return port.thread();
    }
}
