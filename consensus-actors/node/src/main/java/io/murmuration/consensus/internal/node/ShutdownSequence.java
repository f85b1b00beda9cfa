package io.murmuration.consensus.internal.node;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import io.murmuration.consensus.internal.client.ClientActor;
import io.murmuration.consensus.internal.node.CoordinationActor.SessionsEnded;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shuts consensus down on one node: ends its sessions while a leader can confirm that, transfers
 * leadership, then closes the transport and the directory. Each step has a deadline.
 */
final class ShutdownSequence {

    /**
     * Deadline for ending sessions. Without a majority it passes, and the sessions expire later.
     */
    private static final Duration SESSIONS = Duration.ofSeconds(1);

    private static final Duration MARGIN = Duration.ofMillis(100);

    private static final Logger LOG = LoggerFactory.getLogger(ShutdownSequence.class);

    private ShutdownSequence() {}

    /**
     * Ends all sessions of this node, and sends {@link SessionsEnded} when that is done or its
     * deadline has passed.
     */
    static void endSessions(
            ActorContext<CoordinationActor.Command> context,
            ActorRef<ClientActor.Command> client,
            CoordinationActor.Stop stop) {
        LOG.debug("ending sessions: within={}", SESSIONS);
        context.ask(
                ClientActor.Released.class,
                client,
                SESSIONS.plus(MARGIN),
                answer -> new ClientActor.Release(SESSIONS, answer),
                (released, failure) -> new SessionsEnded(stop, text(released, failure)));
    }

    private static String text(ClientActor.@Nullable Released released, @Nullable Throwable failure) {
        return released == null ? "not ended: " + failure : released.done() + " of " + released.all() + " ended";
    }

    /** Transfers leadership to other nodes, closes {@code resources} and replies. */
    static void handOver(
            ActorContext<CoordinationActor.Command> context,
            SessionsEnded sessions,
            @Nullable ReplicaHost replicaHost,
            List<Runnable> resources) {
        LOG.debug("transferring leadership: within={}", ReplicaHost.HAND_OVER);
        Runnable end = () -> {
            resources.forEach(Runnable::run);
            LOG.info("consensus stopped: sessions={}", sessions.outcome());
            sessions.stop().replyTo().tell(Done.getInstance());
        };
        if (replicaHost == null) {
            end.run();
        } else {
            replicaHost.stop(end);
        }
    }
}
