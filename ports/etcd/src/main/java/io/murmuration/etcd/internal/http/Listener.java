package io.murmuration.etcd.internal.http;

import akka.actor.typed.ActorSystem;
import io.murmuration.etcd.internal.call.Code;
import io.murmuration.etcd.internal.call.EtcdException;
import io.murmuration.etcd.internal.call.Methods;
import io.murmuration.http.internal.Connection;
import io.murmuration.http.internal.Exchange;
import io.murmuration.http.internal.PortSocket;
import io.murmuration.membership.SecuritySettings;
import io.murmuration.security.LiveKeys;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The socket of the port, and its one thread. */
public final class Listener {

    private static final String HTTP_1 = "http/1.1";
    private static final String HTTP_2 = "h2";

    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory("murmuration-etcd", true), NioIoHandler.newFactory());
    private final HttpLink.Port port;
    private final PortSocket server;
    private final Supplier<CompletionStage<?>> leader;
    private final Consumer<Exchange> router;
    private boolean asked;
    private boolean isReady;

    private Listener(Methods methods, long heapBytes, @Nullable LiveKeys keys, Supplier<CompletionStage<?>> leader) {
        int mostStreams = (int) Math.min(heapBytes >> 13, 100_000);
        port = new HttpLink.Port(
                methods,
                new PortThread(loop),
                new ClientMemoryLimit(heapBytes / 8, System::nanoTime),
                new HashSet<>(),
                mostStreams);
        this.leader = leader;
        router = new Router(port, keys);
        server = new PortSocket("etcd", (int) Math.min(heapBytes >> 15, 65_536), keys, this::accept);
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
        try {
            listener.server.open(listener.loop, bind);
            return listener;
        } catch (IOException e) {
            listener.endThread();
            throw e;
        }
    }

    private void accept(Connection connection) {
        if (!asked) {
            asked = true;
            CompletableFuture<?> reached = leader.get().toCompletableFuture();
            isReady = reached.isDone();
            var _ = reached.thenRunAsync(this::serveHttp2, port.thread());
        }
        SslHandler tls = connection.channel.pipeline().get(SslHandler.class);
        if (tls != null) {
            tls.engine().setHandshakeApplicationProtocolSelector((shaking, offered) -> versionOf(offered));
            // In TLS 1.3 a client closes only its half, and may wait for ours.
            var _ = tls.sslCloseFuture()
                    .addListener(closed -> tls.closeOutbound().addListener(sent -> connection.abort()));
        }
        connection.channel.pipeline().addLast(new VersionChoice(connection, router, () -> isReady));
    }

    /** Until HTTP/2 is answered, a client that can gets HTTP/1. */
    private String versionOf(List<String> offered) {
        if (offered.contains(HTTP_2) && (isReady || !offered.contains(HTTP_1))) {
            return HTTP_2;
        }
        return offered.contains(HTTP_1) ? HTTP_1 : "";
    }

    private void serveHttp2() {
        isReady = true;
        for (Connection connection : server.all()) {
            VersionChoice waiting = connection.channel.pipeline().get(VersionChoice.class);
            if (waiting != null) {
                waiting.proceed();
            }
        }
    }

    public InetSocketAddress address() {
        return server.address();
    }

    /** Closes the socket, ends all streams, and closes each connection when it has its answers. */
    public CompletionStage<Void> close() {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        var _ = loop.terminationFuture().addListener(done -> ended.complete(null));
        port.thread().execute(this::closeAll);
        return ended;
    }

    private void closeAll() {
        var _ = server.close().thenRun(this::endThread);
        List.copyOf(port.streams())
                .forEach(call -> call.fail(EtcdException.server(Code.UNAVAILABLE, "server stopped")));
    }

    private void endThread() {
        var _ = loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }
}
