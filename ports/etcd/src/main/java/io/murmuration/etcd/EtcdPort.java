package io.murmuration.etcd;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import io.murmuration.consensus.internal.node.HeapShares;
import io.murmuration.consensus.internal.node.StartingPorts;
import io.murmuration.consensus.transport.Aside;
import io.murmuration.etcd.internal.Services;
import io.murmuration.etcd.internal.http.Listener;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The port at which this node answers etcd's v3 API, as gRPC and as JSON. There is one for each
 * actor system. Thread-safe.
 *
 * <p>With {@code murmuration.etcd.enabled = on} it opens with the actor system; otherwise {@link
 * #start} opens it. It may open before the node belongs to a cluster: clients of gRPC
 * then wait, or use other nodes. It closes with the actor system.
 */
public final class EtcdPort implements Extension {

    private static final Logger LOG = LoggerFactory.getLogger(EtcdPort.class);

    private final ActorSystem<?> system;
    private final EtcdSettings settings;
    private final AtomicBoolean started = new AtomicBoolean();
    private final CompletableFuture<InetSocketAddress> address = new CompletableFuture<>();

    private EtcdPort(ActorSystem<?> system, EtcdSettings settings) {
        this.system = system;
        this.settings = settings;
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
        if (started.compareAndSet(false, true)) {
            StartingPorts.get(system).opens("etcd");
            system.dispatchers().lookup(Aside.WORK).execute(this::open);
        }
        return address.minimalCompletionStage();
    }

    private void open() {
        try {
            InetSocketAddress bind = new InetSocketAddress(settings.bindHost(), settings.bindPort());
            if (bind.isUnresolved()) {
                throw new UnknownHostException(EtcdSettings.ROOT + ".bind.host: no address is known for the name '"
                        + settings.bindHost() + "'");
            }
            Services services = new Services(system, settings.progressInterval());
            long heapBytes = HeapShares.of(system.settings().config()).bytes();
            Listener listener = Listener.open(system, bind, services.methods(), heapBytes, services::leaderReached);
            // Clients turn to other nodes while this one can still answer what it has begun.
            CoordinatedShutdown.get(system)
                    .addTask(
                            CoordinatedShutdown.PhaseServiceUnbind(),
                            "murmuration-close-etcd",
                            () -> listener.close().thenApply(closed -> Done.getInstance()));
            services.listening(listener.address(), settings.clientUrl());
            LOG.info("etcd port opened: address={}", listener.address());
            StartingPorts.get(system).report("etcd", "");
            address.complete(listener.address());
        } catch (IOException | RuntimeException | LinkageError e) { // Akka ends the process at the last
            LOG.error("etcd port not opened: {}", e.getMessage());
            StartingPorts.get(system).report("etcd", String.valueOf(e.getMessage()));
            address.completeExceptionally(e);
        }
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
            EtcdPort port =
                    new EtcdPort(system, EtcdSettings.from(system.settings().config()));
            if (port.settings.enabled()) {
                port.start();
            }
            return port;
        }
    }
}
