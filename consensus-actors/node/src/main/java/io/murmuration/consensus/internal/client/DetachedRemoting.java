package io.murmuration.consensus.internal.client;

import akka.actor.BootstrapSetup;
import akka.actor.setup.ActorSystemSetup;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.consensus.transport.ArteryTransport;
import io.murmuration.consensus.transport.EventLoop;
import io.murmuration.consensus.transport.Transport;
import io.murmuration.membership.Membership;
import io.murmuration.security.internal.Daemons;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The network of a {@link DetachedClient} whose store speaks Artery: an actor system of daemon
 * threads that has nothing but remoting. It takes any free port, since the application may start
 * another node on the former one.
 */
final class DetachedRemoting implements DetachedClient.Network {

    private static final Logger LOG = LoggerFactory.getLogger(DetachedRemoting.class);
    private static final String NAME = "murmuration-detached";
    private static final String BARE = """
            akka.daemonic = on
            akka.jvm-shutdown-hooks = off
            akka.coordinated-shutdown.exit-jvm = off
            akka.extensions = []
            akka.library-extensions = []
            akka.actor.typed.extensions = []
            akka.actor.typed.library-extensions = []
            akka.actor.provider = remote
            akka.remote.warn-about-direct-use = off
            akka.remote.artery { canonical.port = 0, bind.port = "" }
            """;

    private final String cluster;
    private final String node;
    private final CompletableFuture<@Nullable ActorSystem<Void>> system;

    DetachedRemoting(ActorSystem<?> ofNode) {
        Membership membership = Membership.get(ofNode);
        cluster = membership.settings().swim().cluster();
        node = membership.self().name();
        Config config =
                ConfigFactory.parseString(BARE).withFallback(ofNode.settings().config());
        ActorSystemSetup setup = ofNode.settings()
                .setup()
                .and(BootstrapSetup.create(config)
                        .withClassloader(ofNode.dynamicAccess().classLoader()));
        system = CompletableFuture.supplyAsync(
                () -> start(setup), task -> Daemons.named(NAME).newThread(task).start());
    }

    private static @Nullable ActorSystem<Void> start(ActorSystemSetup setup) {
        try {
            return ActorSystem.create(Behaviors.empty(), NAME, setup);
        } catch (Exception e) {
            // Scala throws undeclared checked exceptions.
            LOG.error("remoting not started, so leases cannot be renewed when this node has stopped", e);
            return null;
        }
    }

    @Override
    public @Nullable Transport dial(Transport.Receiver receiver) {
        ActorSystem<Void> started = system.getNow(null);
        return started == null ? null : ArteryTransport.open(started, cluster, node, EventLoop.current(), receiver);
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // nothing follows the end
    public void close() {
        system.thenAccept(started -> {
            if (started != null) {
                started.terminate();
            }
        });
    }
}
