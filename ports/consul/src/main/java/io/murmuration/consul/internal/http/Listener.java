package io.murmuration.consul.internal.http;

import io.murmuration.consul.internal.call.Answer;
import io.murmuration.consul.internal.call.PortThread;
import io.murmuration.consul.internal.call.Request;
import io.murmuration.security.LiveKeys;
import io.murmuration.security.Tls;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The socket of the port. All methods but {@link #open} are for the port's thread. */
public final class Listener {
    private static final Logger LOG = LoggerFactory.getLogger(Listener.class);
    private static final Duration TICK = Duration.ofSeconds(10);

    /** When the port closes, requests that have begun get so long for their answers. */
    private static final Duration LAST_ANSWERS = Duration.ofSeconds(2);

    /** Of the first line, which may have the longest key in escapes, and of all headers. */
    private static final int HEAD_BYTES = 16 << 10;

    /** There is one connection for so many bytes of the memory, which is an eighth of the heap. */
    private static final int CONNECTION_BYTES = 3 << 10;

    private static final int BACKLOG = 4_096;

    /**
     * The limits of the port.
     *
     * @param memoryBytes for the requests and answers that are under way
     */
    public record Bounds(int connections, long memoryBytes) {}

    final PortThread thread;
    final Function<Request, CompletionStage<Answer>> api;
    final ClientMemory memory;
    boolean isClosing;

    private final int most;
    private final @Nullable SSLContext tls;
    private final Set<Connection> connections = new LinkedHashSet<>();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private @Nullable Channel socket;
    private boolean hasWarned;

    /**
     * @param api answers on the port's thread, and never fails
     * @param keys null without TLS
     */
    public Listener(
            PortThread thread, Function<Request, CompletionStage<Answer>> api, Bounds bounds, @Nullable LiveKeys keys) {
        this.thread = thread;
        this.api = api;
        most = (int) Math.min(bounds.connections(), bounds.memoryBytes() / CONNECTION_BYTES);
        memory = new ClientMemory(bounds.memoryBytes());
        tls = keys == null ? null : keys.renewedContext();
    }

    /**
     * Binds the address, waits for that, and returns it.
     *
     * @param loop whose only thread is that of the port
     */
    public InetSocketAddress open(EventLoopGroup loop, InetSocketAddress bind) throws IOException {
        ChannelFuture bound = new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        accept(channel);
                    }
                })
                .bind(bind)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException(
                    "cannot listen for Consul's clients at " + bind.getHostString() + ":" + bind.getPort() + ": "
                            + bound.cause().getMessage() + "; choose another murmuration.consul.bind.host or port",
                    bound.cause());
        }
        socket = bound.channel();
        thread.execute(this::tick);
        return (InetSocketAddress) bound.channel().localAddress();
    }

    private void accept(Channel channel) {
        if (connections.size() >= most || isClosing) {
            warn(
                    "the port has " + most
                            + " connections, as many as murmuration.consul.max-connections and the heap allow",
                    channel);
            var unused = channel.close();
            return;
        }
        if (tls != null) {
            SSLEngine engine = tls.createSSLEngine();
            engine.setUseClientMode(false);
            // The handshake accepts any certificate or none: each request is checked.
            engine.setWantClientAuth(true);
            Tls.allowOlder(engine);
            channel.pipeline().addLast(new SslHandler(engine));
        }
        Connection connection = new Connection(this, channel);
        connections.add(connection);
        HttpDecoderConfig limits =
                new HttpDecoderConfig().setMaxInitialLineLength(HEAD_BYTES).setMaxHeaderSize(HEAD_BYTES);
        channel.pipeline().addLast(connection.counter(), new HttpServerCodec(limits), connection);
    }

    /** Logs why a connection is closed, at most once between two ticks. */
    void warn(String why, Channel channel) {
        if (!hasWarned && !isClosing) {
            hasWarned = true;
            LOG.warn("connection at Consul's port closed: client={} reason={}", channel.remoteAddress(), why);
        }
    }

    private void tick() {
        hasWarned = false;
        long now = System.nanoTime();
        List.copyOf(connections).forEach(connection -> connection.tick(now));
        if (!isClosing) {
            thread.after(TICK, this::tick);
        }
    }

    void closed(Connection connection) {
        connections.remove(connection);
        if (isClosing && connections.isEmpty()) {
            closed.complete(null);
        }
    }

    public int connections() {
        return connections.size();
    }

    /** Closes the socket, and each connection when it has its answer. */
    public CompletionStage<?> close() {
        isClosing = true;
        var unused = Objects.requireNonNull(socket).close();
        List.copyOf(connections).forEach(Connection::close);
        return connections.isEmpty() ? PortThread.done() : thread.within(LAST_ANSWERS, closed);
    }
}
