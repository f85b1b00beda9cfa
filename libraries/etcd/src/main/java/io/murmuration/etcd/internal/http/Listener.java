package io.murmuration.etcd.internal.http;

import akka.actor.typed.ActorSystem;
import io.murmuration.etcd.internal.call.Methods;
import io.murmuration.membership.SecuritySettings;
import io.murmuration.security.LiveKeys;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.SocketAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The socket of the port, and its one thread. */
public final class Listener {

    private static final Logger LOG = LoggerFactory.getLogger(Listener.class);

    /** Streams of one connection. Clients of etcd have one connection for all calls and watches. */
    private static final int STREAMS = 100_000;

    private static final int WINDOW_BYTES = 1 << 20;

    private final Vertx vertx;
    private final InetSocketAddress address;

    private Listener(Vertx vertx, InetSocketAddress address) {
        this.vertx = vertx;
        this.address = address;
    }

    /**
     * Binds the address, and waits for that. The node's heap has room for a connection in each 32
     * KiB, and an eighth of it for the backlog.
     */
    public static Listener open(ActorSystem<?> system, InetSocketAddress bind, Methods methods, long heapBytes)
            throws IOException {
        Connections connections = new Connections((int) Math.min(heapBytes >> 15, 65_536));
        Vertx vertx = Vertx.builder()
                .withTransport(connections)
                .with(new VertxOptions()
                        .setEventLoopPoolSize(1)
                        .setUseDaemonThread(true)
                        .setBlockedThreadCheckInterval(1)
                        .setBlockedThreadCheckIntervalUnit(TimeUnit.DAYS)
                        .setFileSystemOptions(new FileSystemOptions()
                                .setClassPathResolvingEnabled(false)
                                .setFileCachingEnabled(false)))
                .build();
        try {
            Context context = vertx.getOrCreateContext();
            Backlog backlog = new Backlog(heapBytes / 8);
            Router router =
                    new Router(vertx, new HttpLink.Port(methods, new PortThread(context), backlog, connections));
            LiveKeys keys = SecuritySettings.from(system.settings().config()).keys();
            HttpServer server = vertx.createHttpServer(keys == null ? options() : PortTls.secured(options(), keys))
                    .connectionHandler(Listener::accept)
                    .exceptionHandler(Listener::failed)
                    .requestHandler(keys == null ? router : PortTls.guarding(router, keys));
            CompletableFuture<HttpServer> bound = new CompletableFuture<>();
            context.runOnContext(ignored -> server.listen(SocketAddress.inetSocketAddress(bind))
                    .onSuccess(bound::complete)
                    .onFailure(bound::completeExceptionally));
            return new Listener(
                    vertx, new InetSocketAddress(bind.getAddress(), bound.join().actualPort()));
        } catch (RuntimeException e) {
            var unused = vertx.close();
            Throwable cause = e instanceof CompletionException && e.getCause() != null ? e.getCause() : e;
            throw new IOException(
                    "the port for clients of etcd cannot listen at " + bind.getHostString() + ":" + bind.getPort()
                            + ": " + cause.getMessage(),
                    cause);
        }
    }

    private static HttpServerOptions options() {
        return new HttpServerOptions()
                .setTcpKeepAlive(true)
                .setHandle100ContinueAutomatically(true)
                .setInitialSettings(
                        new Http2Settings().setMaxConcurrentStreams(STREAMS).setInitialWindowSize(WINDOW_BYTES))
                .setHttp2ConnectionWindowSize(16 * WINDOW_BYTES)
                // Clients cancel calls and watches in large numbers, which is no attack.
                .setHttp2RstFloodMaxRstFramePerWindow(Integer.MAX_VALUE);
    }

    private static void accept(HttpConnection connection) {
        AnyAuthority.accept(connection.exceptionHandler(Listener::failed));
        // Vert.x flushes after each write. With this, all writes of one turn take one system call.
        Connections.channel(connection).pipeline().addLast(new FlushConsolidationHandler(4_096, true));
    }

    private static void failed(Throwable failure) {
        LOG.debug("etcd connection failed: reason={}", failure.toString());
    }

    public InetSocketAddress address() {
        return address;
    }

    /** Closes the socket and all connections. */
    public CompletionStage<Void> close() {
        return vertx.close().toCompletionStage();
    }
}
