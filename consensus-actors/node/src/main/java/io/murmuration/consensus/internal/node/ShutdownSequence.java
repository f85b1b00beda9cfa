package io.murmuration.consensus.internal.node;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.AskPattern;
import io.murmuration.consensus.internal.client.ClientActor;
import io.murmuration.consensus.internal.node.CoordinationActor.SessionsEnded;
import io.murmuration.membership.internal.actor.OwnDispatcher;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The first and the last step in which consensus shuts down on one node. Its sessions end while a
 * leader can confirm that, and within a deadline.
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
        CompletionStage<ClientActor.Released> asked = AskPattern.ask(
                client,
                answer -> new ClientActor.Release(SESSIONS, answer),
                SESSIONS.plus(MARGIN),
                context.getSystem().scheduler());
        context.pipeToSelf(
                OwnDispatcher.direct(asked), (released, failure) -> new SessionsEnded(stop, text(released, failure)));
    }

    private static String text(ClientActor.@Nullable Released released, @Nullable Throwable failure) {
        return released == null ? "not ended: " + failure : released.done() + " of " + released.all() + " ended";
    }

    /** Replies that everything is closed. */
    static void reply(SessionsEnded sessions) {
        LOG.info("consensus stopped: sessions={}", sessions.outcome());
        sessions.stop().replyTo().tell(Done.getInstance());
    }
}
