package io.murmuration.consensus;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.annotation.InternalApi;
import akka.remote.RemoteTransportException;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.membership.HostSettings;
import io.murmuration.membership.Membership;
import io.murmuration.membership.MembershipSettings;
import io.murmuration.membership.SettingsReader;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/**
 * One node of a cluster, for applications that have no actor system of their own.
 *
 * <pre>{@code
 * try (Murmuration node = Murmuration.start()) {
 *     node.awaitCluster(Duration.ofMinutes(1));
 *     Coordination coordination = node.coordination();
 *     coordination.locked("import", Duration.ofSeconds(10), held -> load(held.token()));
 * }
 * }</pre>
 *
 * <p>The settings are those of {@code application.conf} under {@code murmuration}. They can refer
 * to the environment, and system properties override them. Akka has the settings of {@code
 * murmuration-artery.conf} where {@code application.conf} has no others. Gossip, the store and
 * Akka's remoting listen at {@code murmuration.host}.
 *
 * <p>The node keeps the process alive until it is closed, or until the process is told to stop.
 */
public final class Murmuration implements AutoCloseable {

    private static final String NAME = "murmuration";

    private final ActorSystem<Void> system;
    private final Membership membership;
    private final Coordination coordination;
    private final ClusterStart cluster;

    private Murmuration(ActorSystem<Void> system) {
        this.system = system;
        membership = Membership.get(system);
        coordination = Coordination.get(system);
        get(membership.join().toCompletableFuture());
        cluster = new ClusterStart(coordination);
        cluster.begin();
    }

    /**
     * Starts a node with the settings of {@code application.conf}. It joins the members that its
     * seeds lead to, and does not wait for the other nodes.
     *
     * @throws IllegalStateException if the node cannot start, for example because a port is taken
     *     or its directory is in use
     * @throws IllegalArgumentException if a setting is unknown or not allowed
     */
    public static Murmuration start() {
        return start(ConfigFactory.empty());
    }

    /**
     * Starts a node with further settings, which override those of {@code application.conf}.
     *
     * @param settings such as {@code Map.of("murmuration.membership.name", "alpha")}
     * @see #start()
     */
    public static Murmuration start(Map<String, ?> settings) {
        return start(ConfigFactory.parseMap(settings, "settings of Murmuration.start"));
    }

    /**
     * Starts a node with further settings, which override those of {@code application.conf}.
     *
     * @see #start()
     */
    public static Murmuration start(Config settings) {
        ActorSystem<Void> system = createSystem(settings);
        try {
            return join(system);
        } catch (RuntimeException e) {
            OwnSystem.terminate(system);
            throw e;
        }
    }

    /**
     * Creates the actor system of a node that does not join yet, with the settings of {@link
     * #start(Config)}.
     */
    @InternalApi
    public static ActorSystem<Void> createSystem(Config settings) {
        ClassPreloader.start();
        return OwnSystem.withResources(() -> {
            Config all = HostSettings.withRemoting(
                    OwnSystem.complete(settings.withFallback(ConfigFactory.defaultApplication())));
            // Reports a wrong setting before anything starts.
            MembershipSettings.from(all);
            CoordinationSettings.from(all);
            try {
                return ActorSystem.create(Behaviors.empty(), NAME, all);
            } catch (RemoteTransportException e) {
                throw SettingsReader.of(all).text("murmuration.host").isEmpty() ? e : unbound(all, e);
            }
        });
    }

    private static IllegalStateException unbound(Config all, RemoteTransportException failure) {
        return new IllegalStateException(
                "Akka's remoting cannot listen: murmuration.host = '"
                        + SettingsReader.of(all).text("murmuration.host")
                        + "' must be an address of this machine, and akka.remote.artery.canonical.port a free port or 0"
                        + " (" + failure.getMessage() + ")",
                failure);
    }

    /** Starts the node of an actor system, which may have started already. */
    @InternalApi
    public static Murmuration join(ActorSystem<?> system) {
        @SuppressWarnings("unchecked") // no messages are sent to the guardian
        ActorSystem<Void> own = (ActorSystem<Void>) system;
        return OwnSystem.withResources(() -> new Murmuration(own));
    }

    /** Returns the name of this node. */
    public String name() {
        return membership.self().name();
    }

    /** Returns the members of the cluster, as this node sees them. */
    public Membership membership() {
        return membership;
    }

    /** Returns what the nodes agree on: keys, locks, elections, workers and configuration. */
    public Coordination coordination() {
        return coordination;
    }

    /** Returns the actor system of this node, which ends with it. */
    public ActorSystem<Void> system() {
        return system;
    }

    /**
     * Waits until this node belongs to a cluster in which a majority answers. New nodes create one
     * together, as soon as there are as many as {@code murmuration.consensus.expect}.
     *
     * @throws CoordinationException if there is no such cluster in time; the message says what the
     *     node waits for
     * @throws IllegalStateException if this node cannot take part; the message says what to do
     */
    public void awaitCluster(Duration patience) throws InterruptedException {
        cluster.await(patience);
    }

    /**
     * Waits for jobs, tasks of queues and code under locks, within {@code
     * murmuration.consensus.shutdown.timeout}. Then leaves the cluster and ends all that runs on
     * this node, which takes some seconds at most. The other nodes see it as left, not as failed.
     * Does not wait for that if it is called by a listener, or when a future of this node is
     * completed; nor for the code that calls this.
     */
    @Override
    public void close() {
        OwnSystem.terminate(system);
    }

    private static void get(CompletableFuture<?> joining) {
        try {
            joining.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while this node was joining the cluster", e);
        } catch (ExecutionException e) {
            throw ClusterStart.failure(e);
        }
    }
}
