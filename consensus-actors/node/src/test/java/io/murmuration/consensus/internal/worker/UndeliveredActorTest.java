package io.murmuration.consensus.internal.worker;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.Dropped;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.AskPattern;
import com.typesafe.config.ConfigFactory;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.internal.worker.EntityMessage.Failure;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Replies of entities that Akka's remoting has dropped. */
@Tag("real-time")
class UndeliveredActorTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final ActorTestKit kit = ActorTestKit.create(ConfigFactory.load());

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    /** Returns what an ask gets whose reply was dropped for this reason. */
    private Object after(String reason) {
        ActorRef<Object> undelivered = kit.spawn(UndeliveredActor.create());
        TestProbe<ActorRef<Object>> region = kit.createTestProbe("murmuration-entities");
        CompletionStage<Object> reply = AskPattern.ask(region.getRef(), replyTo -> replyTo, PATIENCE, kit.scheduler());
        undelivered.tell(Dropped.apply("done", reason, Adapter.toClassic(region.receiveMessage(PATIENCE))));
        return reply.toCompletableFuture().join();
    }

    @Test
    void aReplyThatFoundTheQueueFullIsSentAgain() {
        assertThat(after("Due to overflow of send queue, size [1024]")).isEqualTo("done");
    }

    @Test
    void aReplyThatIsTooLargeFailsItsAskWithAnUnknownOutcome() {
        assertThat(after("Discarding oversized payload")).isInstanceOfSatisfying(Failure.class, failure -> {
            assertThat(failure.reason()).isEqualTo(Reason.TOO_LARGE);
            assertThat(failure.outcome()).isEqualTo(Outcome.UNKNOWN);
        });
    }
}
