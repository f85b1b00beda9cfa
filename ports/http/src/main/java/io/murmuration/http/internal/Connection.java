package io.murmuration.http.internal;

import io.netty.channel.Channel;
import io.netty.channel.nio.AbstractNioChannel;
import io.netty.handler.ssl.SslHandler;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** The socket of one client. For the port's thread. */
public final class Connection {

    public final Channel channel;

    private final PortSocket server;
    private @Nullable String host;
    private boolean flushes;
    private boolean isServed;
    private boolean expires;
    private long expiryNanos;

    Connection(PortSocket server, Channel channel) {
        this.server = server;
        this.channel = channel;
    }

    /** Notes a complete request: the connection no longer gives way to a new one. */
    public void served() {
        if (!isServed) {
            isServed = true;
            server.served(this);
        }
    }

    /** Closes it after this time, or some seconds later, unless another time is set before. */
    public void expireIn(Duration time) {
        expires = true;
        expiryNanos = channel.eventLoop().ticker().nanoTime() + time.toNanos();
    }

    public void neverExpire() {
        expires = false;
    }

    void tick() {
        if (expires && channel.eventLoop().ticker().nanoTime() - expiryNanos > 0) {
            abort();
        }
    }

    /** All that is written in one turn of the thread takes one system call. */
    public void flushSoon() {
        if (!flushes) {
            flushes = true;
            channel.eventLoop().execute(() -> {
                flushes = false;
                channel.flush();
            });
        }
    }

    /**
     * Gives the socket what it has room for. The system itself reports room only when a third of
     * its buffer is free, which takes a slow client longer than it may stall.
     */
    public void writeNow() {
        if (channel.isActive() && channel.unsafe() instanceof AbstractNioChannel.NioUnsafe socket) {
            socket.forceFlush();
        }
    }

    /** Closes it at once, whatever is on its way. */
    public void abort() {
        channel.unsafe().close(channel.voidPromise());
    }

    public void failed(Throwable failure) {
        server.failed(this, failure);
        abort();
    }

    public InetAddress client() {
        return ((InetSocketAddress) channel.remoteAddress()).getAddress();
    }

    /** Returns the client's IP address. */
    public String host() {
        if (host == null) {
            host = channel.remoteAddress() instanceof InetSocketAddress from
                    ? from.getAddress().getHostAddress()
                    : "";
        }
        return host;
    }

    /** Returns the address to which the client has come. */
    public InetAddress localAddress() {
        return channel.localAddress() instanceof InetSocketAddress own
                ? own.getAddress()
                : InetAddress.getLoopbackAddress();
    }

    /** Returns null without TLS. */
    public @Nullable SSLSession tls() {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        return tls == null ? null : tls.engine().getSession();
    }
}
