package io.murmuration.etcd.internal.http;

import io.netty.channel.Channel;
import io.netty.channel.nio.AbstractNioChannel;
import io.netty.handler.ssl.SslHandler;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The socket of one client. For the port's thread. */
final class Connection {

    private static final Logger LOG = LoggerFactory.getLogger(Connection.class);

    final Channel channel;

    /** Whether the client has sent a complete request. */
    boolean isServed;

    private @Nullable String host;
    private boolean flushes;

    Connection(Channel channel) {
        this.channel = channel;
    }

    /** All that is written in one turn of the thread takes one system call. */
    void flushSoon() {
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
    void writeNow() {
        if (channel.isActive() && channel.unsafe() instanceof AbstractNioChannel.NioUnsafe socket) {
            socket.forceFlush();
        }
    }

    /** Closes it at once, whatever is on its way. */
    void abort() {
        channel.unsafe().close(channel.voidPromise());
    }

    void failed(Throwable failure) {
        LOG.debug("etcd connection failed: reason={}", failure.toString());
        abort();
    }

    /** Returns the client's IP address. */
    String host() {
        if (host == null) {
            host = channel.remoteAddress() instanceof InetSocketAddress from
                    ? from.getAddress().getHostAddress()
                    : "";
        }
        return host;
    }

    /** Returns the address to which the client has come. */
    InetAddress localAddress() {
        return channel.localAddress() instanceof InetSocketAddress own
                ? own.getAddress()
                : InetAddress.getLoopbackAddress();
    }

    /** Returns null without TLS. */
    @Nullable
    SSLSession tls() {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        return tls == null ? null : tls.engine().getSession();
    }
}
