package io.murmuration.consul;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.annotation.InternalApi;
import com.typesafe.config.Config;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.internal.node.StartingPorts;
import io.murmuration.consensus.transport.Aside;
import io.murmuration.consul.internal.port.Port;
import io.murmuration.consul.internal.port.PortSettings;
import io.murmuration.services.internal.ConsulFigures;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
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

    private static final Logger LOG = LoggerFactory.getLogger(ConsulPort.class);

    private final ActorSystem<?> system;
    private final PortSettings settings;
    private final AtomicBoolean started = new AtomicBoolean();
    private final CompletableFuture<InetSocketAddress> address = new CompletableFuture<>();

    private ConsulPort(ActorSystem<?> system, PortSettings settings) {
        this.system = system;
        this.settings = settings;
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
        if (started.compareAndSet(false, true)) {
            StartingPorts.get(system).opens("Consul");
            system.dispatchers().lookup(Aside.WORK).execute(this::open);
        }
        return address.minimalCompletionStage();
    }

    private void open() {
        try {
            if (!Coordination.get(system).settings().contacts().addresses().isEmpty()) {
                throw new IllegalArgumentException("the port needs a member of the cluster, and a process with "
                        + "murmuration.consensus.contacts is none");
            }
            InetSocketAddress bind = new InetSocketAddress(settings.bindHost(), settings.bindPort());
            if (bind.isUnresolved()) {
                throw new UnknownHostException(PortSettings.ROOT + ".bind.host: no address is known for the name '"
                        + settings.bindHost() + "'");
            }
            Port port = new Port(system, settings);
            InetSocketAddress bound = port.open(bind);
            system.getWhenTerminated().thenRun(port::endThread);
            CoordinatedShutdown.get(system)
                    .addTask(
                            CoordinatedShutdown.PhaseServiceUnbind(),
                            "murmuration-close-consul",
                            () -> port.close().thenApply(closed -> Done.getInstance()));
            LOG.info("Consul port opened: address={}", bound);
            address.complete(bound);
        } catch (IOException | RuntimeException | LinkageError e) { // Akka ends the process at the last
            LOG.error("Consul port not opened: {}", e.getMessage());
            ConsulFigures.notOpen(String.valueOf(e.getMessage())).report(system);
            StartingPorts.get(system).report("Consul", String.valueOf(e.getMessage()));
            address.completeExceptionally(e);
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
            ConsulPort port =
                    new ConsulPort(system, PortSettings.from(system.settings().config()));
            if (port.settings.enabled()) {
                port.start();
            }
            return port;
        }
    }
}
