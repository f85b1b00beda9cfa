package io.murmuration.zookeeper.internal.port;

import akka.actor.typed.ActorSystem;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.internal.node.LocalTree;
import io.murmuration.consensus.internal.node.PortFigures;
import io.murmuration.consensus.internal.node.ServingNode;
import io.murmuration.consensus.transport.ByteStream;
import io.murmuration.consensus.transport.EventLoop;
import io.murmuration.consensus.transport.Listener;
import io.murmuration.consensus.transport.TlsBuffers;
import io.murmuration.consensus.transport.TlsStream;
import io.murmuration.membership.SecuritySettings;
import io.murmuration.security.LiveKeys;
import io.murmuration.zookeeper.internal.server.Closing;
import io.murmuration.zookeeper.internal.server.Server;
import io.murmuration.zookeeper.internal.server.ServerSettings;
import io.murmuration.zookeeper.internal.server.StoreCalls;
import java.io.Closeable;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.security.SecureRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Accepts connections, and runs a {@link Server} for them on the event loop of the replica. */
public final class Sockets {

    private static final Logger LOG = LoggerFactory.getLogger(Sockets.class);

    final Server server;

    final Admission admission;

    /** What a socket is read into and written from. It is empty between two calls. */
    final ByteBuffer scratch = ByteBuffer.allocateDirect(64 << 10);

    private final LocalTree replica;
    private final ServingNode node;
    private final ServerSocketChannel channel;
    private final InetSocketAddress address;
    private final @Nullable LiveKeys keys;
    private final Runnable work = this::work;
    private @Nullable TlsBuffers tls;
    private boolean isWorkComing;

    private Sockets(
            ActorSystem<?> system,
            Coordination coordination,
            ServerSocketChannel channel,
            boolean insecure,
            ServerSettings settings)
            throws IOException {
        this.channel = channel;
        address = (InetSocketAddress) channel.getLocalAddress();
        keys = SecuritySettings.from(system.settings().config()).keys();
        node = ServingNode.get(system);
        replica = node.tree();
        admission = new Admission(keys, insecure, replica);
        StoreCalls effects = new StoreCalls(coordination.kv().client(), replica.thread(), this::wake);
        server = new Server(effects, replica, settings, address.getPort(), new SecureRandom());
    }

    /**
     * Listens at an address.
     *
     * @param insecure whether a cluster with keys admits clients without TLS
     */
    public static Sockets open(
            ActorSystem<?> system,
            Coordination coordination,
            InetSocketAddress at,
            boolean insecure,
            ServerSettings settings)
            throws IOException {
        ServerSocketChannel channel = ServerSocketChannel.open();
        try {
            channel.setOption(StandardSocketOptions.SO_REUSEADDR, true).bind(at, Listener.BACKLOG);
            Sockets sockets = new Sockets(system, coordination, channel, insecure, settings);
            sockets.replica.want();
            sockets.replica.report(PortFigures.notOpen("the port is opening"));
            sockets.replica.thread().execute(sockets::begin);
            return sockets;
        } catch (BindException e) {
            channel.close();
            throw new IOException(
                    "cannot listen for ZooKeeper's clients at " + at.getHostString() + ":" + at.getPort() + ": "
                            + e.getMessage() + "; choose another murmuration.zookeeper.bind.host or port",
                    e);
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    public InetSocketAddress address() {
        return address;
    }

    private void begin() {
        EventLoop loop = EventLoop.current();
        try {
            loop.register(channel, SelectionKey.OP_ACCEPT, new Listener(loop, channel::accept, this::accepted));
        } catch (IOException e) {
            LOG.error("ZooKeeper port takes no connections: address={}", address, e);
            replica.report(PortFigures.notOpen("the port takes no connections: " + e.getMessage()));
            node.report("ZooKeeper", "it takes no connections: " + e.getMessage());
            return;
        }
        replica.listen(server, this::failed);
        tick();
    }

    private void accepted(SocketChannel client) {
        node.start();
        try {
            client.setOption(StandardSocketOptions.TCP_NODELAY, true);
            new SocketLink(this, client, streamOf(client)).start();
        } catch (IOException e) {
            LOG.debug("connection lost before its first byte: channel={}", client, e);
            closeQuietly(client);
        }
    }

    private ByteStream streamOf(SocketChannel client) {
        if (keys == null) {
            return ByteStream.plain(client);
        }
        tls = tls == null ? new TlsBuffers() : tls;
        // ZooKeeper's Java client 3.8 speaks TLS 1.2 unless it is told otherwise.
        return TlsStream.accepting(EventLoop.current(), tls, keys.current(), client)
                .allowingOlder();
    }

    private void tick() {
        if (channel.isOpen()) {
            EventLoop.current().schedule(Server.TICK.toNanos(), this::tick);
            admission.checkAgain();
            server.tick();
            node.report("ZooKeeper", replica.whyNotReady());
            replica.report(server.figures().forNode());
        }
    }

    private void wake() {
        if (!isWorkComing) {
            isWorkComing = true;
            EventLoop.current().atEndOfTurn(work);
        }
    }

    private void work() {
        boolean hasMore = true;
        try {
            hasMore = server.work();
        } catch (RuntimeException e) {
            failed(e);
        }
        isWorkComing = false;
        if (hasMore) {
            wake();
        }
    }

    /** No client may go on with an answer or an event left out. */
    private void failed(RuntimeException e) {
        LOG.error("ZooKeeper port has failed, and closes its connections", e);
        server.closeAll(Closing.FAILED, e.toString());
    }

    /** Closes the port and its connections. Their sessions go on. */
    public CompletionStage<Void> close() {
        return CompletableFuture.runAsync(
                () -> {
                    closeQuietly(channel);
                    server.closeAll(Closing.STOPPING, "");
                    replica.report(PortFigures.notOpen("the node stops"));
                },
                replica.thread());
    }

    static void closeQuietly(Closeable socket) {
        try {
            socket.close();
        } catch (IOException e) {
            LOG.debug("cannot close {}", socket, e);
        }
    }
}
