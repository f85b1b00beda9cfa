package io.murmuration.membership;

import akka.actor.ActorRef;
import akka.actor.ExtendedActorSystem;
import akka.actor.PoisonPill;
import akka.actor.typed.ActorSystem;
import akka.remote.RemoteActorRefProvider;
import akka.remote.artery.ArteryTransport;
import io.murmuration.membership.internal.actor.OwnDispatcher;
import java.time.Duration;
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
    private static final Duration PATIENCE = Duration.ofHours(1);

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
                // The terminator ends with Artery, so it exists only while Artery is stuck.
                system.actorSelection("/system/remoting-terminator")
                        .resolveOne(PATIENCE)
                        .thenAcceptAsync(terminator -> end(terminator, most), OwnDispatcher.of(typed));
            }
        };
        // It looks from the start, as an application may have turned the coordinated shutdown off.
        typed.scheduler().scheduleWithFixedDelay(LOOK, LOOK, look, OwnDispatcher.of(typed));
    }

    private static void end(ActorRef terminator, long seconds) {
        LOG.warn("Akka's remoting has not stopped, so its connections are closed: waited={} s", seconds);
        terminator.tell(PoisonPill.getInstance(), ActorRef.noSender());
    }
}
