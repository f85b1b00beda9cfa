package io.murmuration.consul;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.annotation.InternalApi;
import com.typesafe.config.Config;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.internal.node.ServingNode;
import io.murmuration.consensus.internal.port.PortLife;
import io.murmuration.consul.internal.port.LookUps;
import io.murmuration.consul.internal.port.Port;
import io.murmuration.consul.internal.port.PortSettings;
import io.murmuration.services.internal.ConsulFigures;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The port at which this node answers Consul's HTTP API. There is one for each actor system.
 * Thread-safe.
 *
 * <p>With {@code murmuration.consul.enabled = on} it opens with the actor system; otherwise {@link
 * #start} opens it. It may open before the node belongs to a cluster: requests then wait, and fail
 * with the reason. It closes with the actor system.
 *
 * <p>The port starts a node that nothing else has started: at the first request, or after five
 * seconds.
 */
public final class ConsulPort implements Extension {

    private final PortLife life;

    private ConsulPort(ActorSystem<?> system) {
        PortSettings settings = PortSettings.from(system.settings().config());
        Logger log = LoggerFactory.getLogger(ConsulPort.class);
        life = new PortLife(system, "Consul", log, settings.address(), new Protocol(system, settings))
                .startedIfEnabled();
    }

    /**
     * Returns the port of {@code system}, with the settings {@code murmuration.consul} of its
     * configuration.
     *
     * @throws IllegalArgumentException if a setting is invalid or unknown; the message names the
     *     key, its value and what is allowed
     */
    public static ConsulPort get(ActorSystem<?> system) {
        return Id.INSTANCE.apply(system);
    }

    /** Throws what {@link #get} would throw for this configuration. */
    @InternalApi
    public static void check(Config application) {
        PortSettings.from(application);
    }

    /**
     * Opens the port. Further calls return the outcome of the first.
     *
     * @return the address at which it listens; fails with {@link IOException} if that cannot be
     *     bound, and with {@link IllegalArgumentException} if this process is no member. A failure
     *     is also logged
     */
    public CompletionStage<InetSocketAddress> start() {
        return life.start();
    }

    private record Protocol(ActorSystem<?> system, PortSettings settings) implements PortLife.Protocol {

        @Override
        public void announce(ServingNode node) {
            node.restores(LookUps.REGISTRATIONS);
        }

        @Override
        public PortLife.Open open(InetSocketAddress at) throws IOException {
            if (!Coordination.get(system).settings().contacts().addresses().isEmpty()) {
                throw new IllegalArgumentException("the port needs a member of the cluster, and a process with "
                        + "murmuration.consensus.contacts is none");
            }
            Port port = new Port(system, settings);
            InetSocketAddress bound = port.open(at);
            system.getWhenTerminated().thenRun(port::endThread);
            return new PortLife.Open(bound, port::close);
        }

        @Override
        public void notOpened(ServingNode node, String why) {
            node.restored(LookUps.REGISTRATIONS);
            ConsulFigures.notOpen(why).report(system);
        }
    }

    /** The id of the extension, which Akka loads when an actor system starts. */
    public static final class Id extends ExtensionId<ConsulPort> {

        private static final Id INSTANCE = new Id();

        private Id() {}

        /** Returns the single instance, as Akka's extension loader requires. */
        public static Id getInstance() {
            return INSTANCE;
        }

        @Override
        public ConsulPort createExtension(ActorSystem<?> system) {
            return new ConsulPort(system);
        }
    }
}
