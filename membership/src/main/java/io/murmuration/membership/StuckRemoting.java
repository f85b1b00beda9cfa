package io.murmuration.membership;

import akka.Done;
import akka.actor.ActorRef;
import akka.actor.CoordinatedShutdown;
import akka.actor.ExtendedActorSystem;
import akka.actor.PoisonPill;
import akka.actor.typed.ActorSystem;
import akka.remote.RemoteActorRefProvider;
import akka.remote.artery.ArteryTransport;
import io.murmuration.membership.internal.actor.OwnDispatcher;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * As it stops, Artery can wait for ever for a connection with TLS whose other end stays. Without
 * the actor that waits for Artery, Akka goes on to stop the rest, which closes the sockets.
 */
final class StuckRemoting {

    private static final Logger LOG = LoggerFactory.getLogger(StuckRemoting.class);
    private static final Duration LOOK = Duration.ofSeconds(1);

    /** Artery gets this many looks beyond the time in which it may flush its queues. */
    private static final int MORE_LOOKS = 5;

    private StuckRemoting() {}

    /** Artery begins to stop only after the application's actors, which may take any time. */
    static void abandonOnShutdown(ActorSystem<?> typed) {
        ExtendedActorSystem system = (ExtendedActorSystem) typed.classicSystem();
        if (!(system.provider() instanceof RemoteActorRefProvider provider)
                || !(provider.transport() instanceof ArteryTransport artery)) {
            return;
        }
        long most = artery.settings().Advanced().ShutdownFlushTimeout().toSeconds() + MORE_LOOKS;
        AtomicInteger looks = new AtomicInteger();
        Runnable look = () -> {
            if (artery.isShutdown() && looks.incrementAndGet() == most) {
                LOG.warn("Akka's remoting has not stopped, so its connections are closed: waited={} s", most);
                system.actorSelection("/system/remoting-terminator")
                        .tell(PoisonPill.getInstance(), ActorRef.noSender());
            }
        };
        CoordinatedShutdown.get(system)
                .addTask(CoordinatedShutdown.PhaseBeforeActorSystemTerminate(), "murmuration-end-remoting", () -> {
                    typed.scheduler().scheduleWithFixedDelay(LOOK, LOOK, look, OwnDispatcher.of(typed));
                    return CompletableFuture.completedFuture(Done.getInstance());
                });
    }
}
