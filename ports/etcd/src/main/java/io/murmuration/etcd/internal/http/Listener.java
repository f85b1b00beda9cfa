package io.murmuration.etcd.internal.http;

import akka.actor.typed.ActorSystem;
import io.murmuration.etcd.internal.call.Code;
import io.murmuration.etcd.internal.call.EtcdException;
import io.murmuration.etcd.internal.call.Methods;
import io.murmuration.membership.SecuritySettings;
import io.murmuration.security.LiveKeys;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import jdk.net.ExtendedSocketOptions;
import org.jspecify.annotations.Nullable;

/** The socket of the port, and its one thread. */
public final class Listener {

    /** When the port closes, calls that have begun get so long for their answers. */
    static final Duration LAST_ANSWERS = Duration.ofSeconds(2);

    /** The system finds a client that has vanished after 30 s of silence and three probes. */
    private static final Map<SocketOption<Integer>, Integer> KEEP_ALIVE = Map.of(
            ExtendedSocketOptions.TCP_KEEPIDLE, 30,
            ExtendedSocketOptions.TCP_KEEPINTERVAL, 8,
            ExtendedSocketOptions.TCP_KEEPCOUNT, 3);

    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory("murmuration-etcd", true), NioIoHandler.newFactory());
    private final HttpLink.Port port;
    private final @Nullable PortTls tls;
    private final Supplier<CompletionStage<?>> leader;
    private final Consumer<Exchange> router;
    private @Nullable Channel socket;
    private boolean asked;
    private boolean isReady;

    private Listener(Methods methods, long heapBytes, @Nullable LiveKeys keys, Supplier<CompletionStage<?>> leader) {
        Connections connections = new Connections((int) Math.min(heapBytes >> 15, 65_536));
        port = new HttpLink.Port(
                methods, new PortThread(loop), new ClientMemoryLimit(heapBytes / 8), connections, new HashSet<>(), (int)
                        Math.min(heapBytes >> 13, 100_000));
        this.leader = leader;
        tls = keys == null ? null : new PortTls(keys);
        router = tls == null ? new Router(port) : tls.guarding(new Router(port));
    }

    /**
     * Binds the address, and waits for that. The node's heap has room for a connection in each 32
     * KiB, a stream in each 8 KiB, and an eighth of it for the backlog.
     *
     * @param leader returns what is completed when the node has reached a leader
     */
    public static Listener open(
            ActorSystem<?> system,
            InetSocketAddress bind,
            Methods methods,
            long heapBytes,
            Supplier<CompletionStage<?>> leader)
            throws IOException {
        LiveKeys keys = SecuritySettings.from(system.settings().config()).keys();
        Listener listener = new Listener(methods, heapBytes, keys, leader);
        ChannelFuture bound = new ServerBootstrap()
                .group(listener.loop)
                .channel(NioServerSocketChannel.class)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        listener.accept(new Connection(channel));
                    }
                })
                .bind(bind)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            listener.endThread();
            throw new IOException(
                    "the port for clients of etcd cannot listen at " + bind.getHostString() + ":" + bind.getPort()
                            + ": " + bound.cause().getMessage(),
                    bound.cause());
        }
        listener.socket = bound.channel();
        return listener;
    }

    private void accept(Connection connection) {
        if (!port.connections().admit(connection)) {
            connection.abort();
            return;
        }
        // An option that the system does not have is left out.
        KEEP_ALIVE.forEach(
                (option, value) -> connection.channel.config().setOption(NioChannelOption.of(option), value));
        if (!asked) {
            asked = true;
            CompletableFuture<?> reached = leader.get().toCompletableFuture();
            isReady = reached.isDone();
            var unused = reached.thenRunAsync(this::serveHttp2, port.thread());
        }
        if (tls != null) {
            SslHandler handler = tls.handler(() -> isReady);
            // In TLS 1.3 a client closes only its half, and may wait for ours.
            var unused = handler.sslCloseFuture()
                    .addListener(closed -> handler.closeOutbound().addListener(sent -> connection.abort()));
            connection.channel.pipeline().addLast(handler);
        }
        connection.channel.pipeline().addLast(new VersionChoice(connection, router, () -> isReady));
    }

    private void serveHttp2() {
        isReady = true;
        for (Connection connection : port.connections().all()) {
            VersionChoice waiting = connection.channel.pipeline().get(VersionChoice.class);
            if (waiting != null) {
                waiting.proceed();
            }
        }
    }

    public InetSocketAddress address() {
        return (InetSocketAddress) Objects.requireNonNull(socket).localAddress();
    }

    /** Closes the socket, ends all streams, and closes each connection when it has its answers. */
    public CompletionStage<Void> close() {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        var unused = loop.terminationFuture().addListener(done -> ended.complete(null));
        port.thread().execute(this::closeAll);
        return ended;
    }

    private void closeAll() {
        List<CompletableFuture<Void>> closed = new ArrayList<>(List.of(close(Objects.requireNonNull(socket))));
        port.connections().all().forEach(connection -> closed.add(close(connection.channel)));
        List.copyOf(port.streams())
                .forEach(call -> call.fail(EtcdException.server(Code.UNAVAILABLE, "server stopped")));
        var unused = CompletableFuture.allOf(closed.toArray(CompletableFuture[]::new))
                .completeOnTimeout(null, LAST_ANSWERS.toMillis(), TimeUnit.MILLISECONDS)
                .thenRun(this::endThread);
    }

    private void endThread() {
        var unused = loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }

    private static CompletableFuture<Void> close(Channel channel) {
        CompletableFuture<Void> closed = new CompletableFuture<>();
        var unused = channel.close().addListener(done -> closed.complete(null));
        return closed;
    }
}
