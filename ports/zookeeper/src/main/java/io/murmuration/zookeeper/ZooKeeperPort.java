package io.murmuration.zookeeper;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.annotation.InternalApi;
import com.typesafe.config.Config;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.CoordinationSettings;
import io.murmuration.consensus.internal.node.LocalTree;
import io.murmuration.consensus.internal.node.PortFigures;
import io.murmuration.consensus.internal.node.StartingPorts;
import io.murmuration.consensus.machine.QuietTimes;
import io.murmuration.consensus.transport.Aside;
import io.murmuration.zookeeper.internal.port.Sockets;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The port at which this node answers ZooKeeper's protocol. There is one for each actor system.
 * Thread-safe.
 *
 * <p>With {@code murmuration.zookeeper.enabled = on} it opens with the actor system; otherwise
 * {@link #start} opens it. It may open before the node belongs to a cluster: it then closes the
 * connections of clients, which try again or use other nodes. It closes with the actor system, and
 * the sessions of its clients go on at other nodes.
 *
 * <p>The port needs a replica of the store, so a transient node keeps one while it is open. It
 * starts a node that nothing else has started: at the first connection, or after five seconds.
 */
public final class ZooKeeperPort implements Extension {

    private static final Logger LOG = LoggerFactory.getLogger(ZooKeeperPort.class);

    private final ActorSystem<?> system;
    private final ZooKeeperSettings settings;
    private final AtomicBoolean started = new AtomicBoolean();
    private final CompletableFuture<InetSocketAddress> address = new CompletableFuture<>();

    private ZooKeeperPort(ActorSystem<?> system, ZooKeeperSettings settings) {
        this.system = system;
        this.settings = settings;
    }

    /**
     * Returns the port of {@code system}, with the settings {@code murmuration.zookeeper} of its
     * configuration.
     *
     * @throws IllegalArgumentException if a setting is invalid or unknown; the message names the
     *     key, its value and what is allowed
     */
    public static ZooKeeperPort get(ActorSystem<?> system) {
        return Id.INSTANCE.apply(system);
    }

    /** Throws what {@link #get} would throw for this configuration. */
    @InternalApi
    public static void check(Config application) {
        ZooKeeperSettings.from(application);
    }

    /**
     * Opens the port. Further calls return the outcome of the first.
     *
     * @return the address at which it listens; fails with {@link IOException} if that cannot be
     *     bound, and with {@link IllegalArgumentException} if the node can have no replica. A
     *     failure is also logged
     */
    public CompletionStage<InetSocketAddress> start() {
        if (started.compareAndSet(false, true)) {
            StartingPorts.get(system).opens("ZooKeeper");
            StartingPorts.get(system)
                    .allows(QuietTimes.of(
                            QuietTimes.Kind.ZOOKEEPER, settings.server().maxTimeoutMillis()));
            system.dispatchers().lookup(Aside.WORK).execute(this::open);
        }
        return address.minimalCompletionStage();
    }

    private void open() {
        try {
            Coordination coordination = Coordination.get(system);
            if (coordination.settings().role() == CoordinationSettings.Role.CLIENT) {
                throw new IllegalArgumentException(ZooKeeperSettings.NEEDS_REPLICA);
            }
            InetSocketAddress bind = new InetSocketAddress(settings.bindHost(), settings.bindPort());
            if (bind.isUnresolved()) {
                throw new UnknownHostException(ZooKeeperSettings.ROOT + ".bind.host: no address is known for the name '"
                        + settings.bindHost() + "'");
            }
            Sockets sockets = Sockets.open(system, coordination, bind, settings.insecure(), settings.server());
            // Clients move to other nodes while this one can still renew their sessions.
            CoordinatedShutdown.get(system)
                    .addTask(
                            CoordinatedShutdown.PhaseServiceUnbind(),
                            "murmuration-close-zookeeper",
                            () -> sockets.close().thenApply(closed -> Done.getInstance()));
            LOG.info("ZooKeeper port opened: address={}", sockets.address());
            address.complete(sockets.address());
        } catch (IOException | RuntimeException e) {
            LOG.error("ZooKeeper port not opened: {}", e.getMessage());
            LocalTree.get(system).report(PortFigures.notOpen(String.valueOf(e.getMessage())));
            StartingPorts.get(system).report("ZooKeeper", String.valueOf(e.getMessage()));
            address.completeExceptionally(e);
        }
    }

    /** The id of the extension, which Akka loads when an actor system starts. */
    public static final class Id extends ExtensionId<ZooKeeperPort> {

        private static final Id INSTANCE = new Id();

        private Id() {}

        /** Returns the single instance, as Akka's extension loader requires. */
        public static Id getInstance() {
            return INSTANCE;
        }

        @Override
        public ZooKeeperPort createExtension(ActorSystem<?> system) {
            ZooKeeperPort port = new ZooKeeperPort(
                    system, ZooKeeperSettings.from(system.settings().config()));
            if (port.settings.enabled()) {
                port.start();
            }
            return port;
        }
    }
}
