package io.murmuration.zookeeper;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.annotation.InternalApi;
import com.typesafe.config.Config;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.CoordinationSettings;
import io.murmuration.consensus.internal.node.PortFigures;
import io.murmuration.consensus.internal.node.ServingNode;
import io.murmuration.consensus.internal.port.PortLife;
import io.murmuration.consensus.machine.QuietTimes;
import io.murmuration.zookeeper.internal.port.Sockets;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletionStage;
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

    private final PortLife life;

    private ZooKeeperPort(ActorSystem<?> system) {
        ZooKeeperSettings settings = ZooKeeperSettings.from(system.settings().config());
        Logger log = LoggerFactory.getLogger(ZooKeeperPort.class);
        life = new PortLife(system, "ZooKeeper", log, settings.address(), new Protocol(system, settings))
                .startedIfEnabled();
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
        return life.start();
    }

    private record Protocol(ActorSystem<?> system, ZooKeeperSettings settings) implements PortLife.Protocol {

        @Override
        public void announce(ServingNode node) {
            node.allows(
                    QuietTimes.of(QuietTimes.Kind.ZOOKEEPER, settings.server().maxTimeoutMillis()));
        }

        @Override
        public PortLife.Open open(InetSocketAddress at) throws IOException {
            Coordination coordination = Coordination.get(system);
            if (coordination.settings().role() == CoordinationSettings.Role.CLIENT) {
                throw new IllegalArgumentException(ZooKeeperSettings.NEEDS_REPLICA);
            }
            Sockets sockets =
                    Sockets.open(system, coordination, at, settings.address().insecure(), settings.server());
            return new PortLife.Open(sockets.address(), sockets::close);
        }

        @Override
        public void notOpened(ServingNode node, String why) {
            node.tree().report(PortFigures.notOpen(why));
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
            return new ZooKeeperPort(system);
        }
    }
}
