package io.murmuration.etcd;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import io.murmuration.consensus.internal.node.HeapShares;
import io.murmuration.consensus.internal.node.ServingNode;
import io.murmuration.consensus.internal.port.PortLife;
import io.murmuration.etcd.internal.Services;
import io.murmuration.etcd.internal.http.Listener;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The port at which this node answers etcd's v3 API, as gRPC and as JSON. There is one for each
 * actor system. Thread-safe.
 *
 * <p>With {@code murmuration.etcd.enabled = on} it opens with the actor system; otherwise {@link
 * #start} opens it. It may open before the node belongs to a cluster: clients of gRPC
 * then wait, or use other nodes. It closes with the actor system.
 *
 * <p>The port starts a node that nothing else has started: at the first connection, or after five
 * seconds.
 */
public final class EtcdPort implements Extension {

    private final PortLife life;

    private EtcdPort(ActorSystem<?> system) {
        EtcdSettings settings = EtcdSettings.from(system.settings().config());
        Logger log = LoggerFactory.getLogger(EtcdPort.class);
        life = new PortLife(system, "etcd", log, settings.address(), at -> open(system, settings, at))
                .startedIfEnabled();
    }

    /**
     * Returns the port of {@code system}, with the settings {@code murmuration.etcd} of its
     * configuration.
     *
     * @throws IllegalArgumentException if a setting is invalid or unknown; the message names the
     *     key, its value and what is allowed
     */
    public static EtcdPort get(ActorSystem<?> system) {
        return Id.INSTANCE.apply(system);
    }

    /**
     * Opens the port. Further calls return the outcome of the first.
     *
     * @return the address at which it listens; fails with {@link IOException} if that cannot be
     *     bound. A failure is also logged
     */
    public CompletionStage<InetSocketAddress> start() {
        return life.start();
    }

    private static PortLife.Open open(ActorSystem<?> system, EtcdSettings settings, InetSocketAddress bind)
            throws IOException {
        Services services = new Services(system, settings.progressInterval());
        long heapBytes = HeapShares.of(system.settings().config()).bytes();
        Listener listener = Listener.open(system, bind, services.methods(), heapBytes, services::leaderReached);
        services.listening(listener.address(), settings.clientUrl());
        ServingNode.get(system).report("etcd", "");
        return new PortLife.Open(listener.address(), listener::close);
    }

    /** The id of the extension, which Akka loads when an actor system starts. */
    public static final class Id extends ExtensionId<EtcdPort> {

        private static final Id INSTANCE = new Id();

        private Id() {}

        /** Returns the single instance, as Akka's extension loader requires. */
        public static Id getInstance() {
            return INSTANCE;
        }

        @Override
        public EtcdPort createExtension(ActorSystem<?> system) {
            return new EtcdPort(system);
        }
    }
}
