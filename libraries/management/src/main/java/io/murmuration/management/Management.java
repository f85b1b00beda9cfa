package io.murmuration.management;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import io.murmuration.consensus.transport.Aside;
import io.murmuration.management.internal.http.ConsoleMode;
import io.murmuration.management.internal.http.ManagementApi;
import io.murmuration.management.internal.node.MetricSource;
import io.murmuration.management.internal.node.NodeEndpoint;
import io.murmuration.management.internal.node.RunDirectory;
import io.murmuration.membership.Membership;
import io.murmuration.membership.MembershipSettings;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The HTTP endpoint of this node: members, store, health and metrics. There is one for each actor
 * system. Thread-safe.
 *
 * <p>With {@code murmuration.management.enabled = on} it starts with the actor system; otherwise
 * {@link #start} starts it. It may start before or after the node joins the cluster. Once the node
 * is a member, its endpoint {@code http} has the address, and {@code ./murmuration members --node
 * NAME} finds it on the same machine. It stops with the actor system.
 */
public final class Management implements Extension {

    private static final Logger LOG = LoggerFactory.getLogger(Management.class);

    private final ActorSystem<?> system;
    private final ManagementSettings settings;
    final AtomicBoolean started = new AtomicBoolean();
    private final CompletableFuture<InetSocketAddress> address = new CompletableFuture<>();

    private Management(ActorSystem<?> system, ManagementSettings settings) {
        this.system = system;
        this.settings = settings;
    }

    /**
     * Returns the management of {@code system}, with the settings {@code murmuration.management} of
     * its configuration.
     *
     * @throws IllegalArgumentException if a setting is invalid or unknown; the message names the
     *     key, its value and what is allowed
     */
    public static Management get(ActorSystem<?> system) {
        return Id.INSTANCE.apply(system);
    }

    /** Returns the settings of the endpoint. */
    public ManagementSettings settings() {
        return settings;
    }

    /**
     * Starts the endpoint. Further calls return the outcome of the first.
     *
     * @return the address at which it listens; fails with {@link IOException} if that cannot be
     *     bound, and with {@link IllegalArgumentException} if a setting of the membership is
     *     invalid. A failure is also logged
     */
    public CompletionStage<InetSocketAddress> start() {
        if (started.compareAndSet(false, true)) {
            system.dispatchers().lookup(Aside.WORK).execute(this::open);
        }
        return address.minimalCompletionStage();
    }

    private void open() {
        try {
            Membership membership = Membership.get(system);
            NodeEndpoint endpoint =
                    NodeEndpoint.start(system, MetricSource.coordination(system), Optional.empty(), http(membership));
            Optional<Path> folder = Optional.of(settings.runDir())
                    .filter(chosen -> !chosen.isEmpty())
                    .map(Path::of);
            Executor executor = system.dispatchers().lookup(Aside.WORK);
            membership.listen(
                    new Publisher(endpoint, RunDirectory.find(folder.orElse(null), System.getenv())), executor);
            LOG.info("management endpoint started: address={}", endpoint.address());
            address.complete(endpoint.address());
        } catch (IOException | RuntimeException e) {
            LOG.error("management endpoint not started: {}", e.getMessage());
            address.completeExceptionally(e);
        }
    }

    private ManagementApi.Settings http(Membership membership) throws IOException {
        InetSocketAddress bind = new InetSocketAddress(settings.bindHost(), settings.bindPort());
        if (bind.isUnresolved()) {
            throw new UnknownHostException(ManagementSettings.ROOT + ".bind.host: no address is known for the name '"
                    + settings.bindHost() + "'");
        }
        List<String> hosts = new ArrayList<>(settings.origins());
        hosts.add(settings.bindHost());
        MembershipSettings.Network gossip = membership.settings().network();
        hosts.add(gossip.advertiseHost().isEmpty() ? gossip.bindHost() : gossip.advertiseHost());
        return ManagementApi.Settings.at(bind, settings.anyPort(), hosts).with(ConsoleMode.named(settings.console()));
    }

    /** The id of the extension, which Akka loads when an actor system starts. */
    public static final class Id extends ExtensionId<Management> {

        private static final Id INSTANCE = new Id();

        private Id() {}

        /** Returns the single instance, as Akka's extension loader requires. */
        public static Id getInstance() {
            return INSTANCE;
        }

        @Override
        public Management createExtension(ActorSystem<?> system) {
            Management management = new Management(
                    system, ManagementSettings.from(system.settings().config()));
            if (management.settings.enabled()) {
                management.start();
            }
            return management;
        }
    }
}
