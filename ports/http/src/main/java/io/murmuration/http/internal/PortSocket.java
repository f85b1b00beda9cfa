package io.murmuration.http.internal;

import io.murmuration.security.LiveKeys;
import io.murmuration.security.Tls;
import io.murmuration.security.internal.OpenFiles;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import jdk.net.ExtendedSocketOptions;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The socket of a port, and its connections. When there are too many, one that has not sent a
 * complete request gives way to a new one. All methods but {@link #open} are for the port's thread.
 */
public final class PortSocket {

    /** When the port closes, requests that have begun get so long for their answers. */
    public static final Duration LAST_ANSWERS = Duration.ofSeconds(2);

    private static final Logger LOG = LoggerFactory.getLogger(PortSocket.class);
    private static final long TICK_SECONDS = 10;
    private static final int LEAST_BACKLOG = 4_096;

    /** The system finds a client that has vanished after 30 s of silence and three probes. */
    private static final Map<SocketOption<Integer>, Integer> KEEP_ALIVE = Map.of(
            ExtendedSocketOptions.TCP_KEEPIDLE, 30,
            ExtendedSocketOptions.TCP_KEEPINTERVAL, 8,
            ExtendedSocketOptions.TCP_KEEPCOUNT, 3);

    static {
        // Netty would look for a hardware address to name its channels, and warn if there is none.
        // The property is renamed with Netty, so it does not concern that of an application.
        System.setProperty("io.netty.machineId", "00:00:00:00:00:00");
    }

    private final String product;
    private final int most;
    private final OpenFiles files;
    private final @Nullable SSLContext tls;
    private final Consumer<Connection> accepted;

    /** The oldest first. */
    private final Set<Connection> silent = new LinkedHashSet<>();

    private final Set<Connection> served = new HashSet<>();
    private @Nullable Channel socket;
    private boolean hasWarned;

    /**
     * @param product whose clients come, such as "Consul"
     * @param most connections
     * @param keys null without TLS
     * @param accepted adds the handlers of a new connection
     */
    public PortSocket(String product, int most, @Nullable LiveKeys keys, Consumer<Connection> accepted) {
        this(product, most, keys, accepted, OpenFiles.ofProcess());
    }

    PortSocket(String product, int most, @Nullable LiveKeys keys, Consumer<Connection> accepted, OpenFiles files) {
        this.files = files;
        this.product = product;
        this.most = most;
        this.accepted = accepted;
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
                .option(ChannelOption.SO_BACKLOG, Math.max(LEAST_BACKLOG, NetUtil.SOMAXCONN))
                .childOption(ChannelOption.SO_KEEPALIVE, true)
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
                    "cannot listen for " + product + "'s clients at " + bind.getHostString() + ":" + bind.getPort()
                            + ": " + bound.cause().getMessage() + "; choose another murmuration."
                            + product.toLowerCase(Locale.ROOT) + ".bind.host or port",
                    bound.cause());
        }
        socket = bound.channel();
        var _ = loop.scheduleWithFixedDelay(this::tick, TICK_SECONDS, TICK_SECONDS, TimeUnit.SECONDS);
        return address();
    }

    public InetSocketAddress address() {
        return (InetSocketAddress) Objects.requireNonNull(socket).localAddress();
    }

    /** Takes a new connection, if there is room. */
    public void accept(Channel channel) {
        Connection connection = new Connection(this, channel);
        if (connections() >= most || !files.take()) {
            Connection evicted =
                    silent.isEmpty() ? connection : silent.iterator().next();
            warn(
                    evicted,
                    connections() >= most
                            ? "the port has " + most + " connections, as many as its settings and the heap allow"
                            : OpenFiles.USED_UP);
            // The new connection takes over its file.
            silent.remove(evicted);
            evicted.abort();
            if (evicted.equals(connection)) {
                return;
            }
        }
        silent.add(connection);
        var _ = channel.closeFuture().addListener(done -> {
            if (silent.remove(connection) || served.remove(connection)) {
                files.give();
            }
        });
        // An option that the system does not have is left out.
        KEEP_ALIVE.forEach((option, value) -> channel.config().setOption(NioChannelOption.of(option), value));
        if (tls != null) {
            SSLEngine engine = tls.createSSLEngine();
            engine.setUseClientMode(false);
            // The handshake accepts any certificate or none: each request is checked.
            engine.setWantClientAuth(true);
            // The clients of etcd 3.4 and early 3.5 speak no newer TLS than 1.2.
            Tls.allowOlder(engine);
            channel.pipeline().addLast(new SslHandler(engine));
        }
        accepted.accept(connection);
    }

    void served(Connection connection) {
        if (silent.remove(connection)) {
            served.add(connection);
        }
    }

    void failed(Connection connection, Throwable failure) {
        if (failure.getCause() instanceof NotSslRecordException) {
            warn(connection, "it speaks without TLS, and a cluster with keys needs https");
        } else if (failure.getCause() instanceof SSLException refused) {
            warn(connection, "its TLS has failed: " + refused.getMessage());
        } else if (!(failure instanceof IOException)) {
            LOG.error("connection at {}'s port failed: client={}", product, connection.host(), failure);
        }
    }

    /** Logs why a connection is closed, at most once between two ticks. */
    private void warn(Connection connection, String why) {
        if (!hasWarned) {
            hasWarned = true;
            LOG.warn("connection at {}'s port closed: client={} reason={}", product, connection.host(), why);
        }
    }

    void tick() {
        hasWarned = false;
        all().forEach(Connection::tick);
    }

    public int connections() {
        return silent.size() + served.size();
    }

    public List<Connection> all() {
        List<Connection> all = new ArrayList<>(silent);
        all.addAll(served);
        return all;
    }

    /**
     * Closes the socket, and each connection when it has its answers. The stage is completed on the
     * port's thread, after {@link #LAST_ANSWERS} at the latest.
     */
    public CompletionStage<Void> close() {
        Channel listening = Objects.requireNonNull(socket);
        CompletableFuture<Void> closed = CompletableFuture.allOf(
                Stream.concat(Stream.of(listening), all().stream().map(connection -> connection.channel))
                        .map(PortSocket::close)
                        .toArray(CompletableFuture[]::new));
        var _ = listening
                .eventLoop()
                .schedule(() -> closed.complete(null), LAST_ANSWERS.toMillis(), TimeUnit.MILLISECONDS);
        return closed;
    }

    private static CompletableFuture<Void> close(Channel channel) {
        CompletableFuture<Void> closed = new CompletableFuture<>();
        var _ = channel.close().addListener(done -> closed.complete(null));
        return closed;
    }
}
