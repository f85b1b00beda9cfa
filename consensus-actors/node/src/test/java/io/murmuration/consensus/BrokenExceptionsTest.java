package io.murmuration.consensus;

import static io.murmuration.consensus.TestNode.get;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.murmuration.consensus.api.CoordinationException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import scala.NotImplementedError;

/** The application throws an exception whose message cannot be read. */
@Tag("real-time")
class BrokenExceptionsTest {

    private static final class Broken extends RuntimeException {

        private static final long serialVersionUID = 1;

        @Override
        public String getMessage() {
            throw new NotImplementedError("as the test wants");
        }
    }

    private static TestNode node;

    @BeforeAll
    static void start() {
        node = TestNode.joined("node", "murmuration.consensus { expect = 1, client.candidate-ttl = 30 s }", List.of());
        get(node.coordination.start());
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static void startsAgainAfter(String worker, Supplier<Behavior<String>> firstRun) {
        AtomicBoolean first = new AtomicBoolean(true);
        CompletableFuture<Void> again = new CompletableFuture<>();
        node.coordination
                .singleton(SingletonWorker.of(worker, String.class, token -> {
                    if (first.getAndSet(false)) {
                        return firstRun.get();
                    }
                    again.complete(null);
                    return Behaviors.ignore();
                }))
                .tell("a message");
        get(again);
    }

    @Test
    void aWorkerWhoseFactoryThrowsItStartsAgain() {
        startsAgainAfter("factory", () -> {
            throw new IllegalStateException("as its cause", new Broken());
        });
    }

    @Test
    void aWorkerWhoseActorThrowsItStartsAgain() {
        startsAgainAfter(
                "actor",
                () -> Behaviors.receiveMessage(message -> {
                    throw new Broken();
                }));
    }

    @Test
    void entitiesWhoseListenerThrowsItGoOn() {
        CompletableFuture<String> handled = new CompletableFuture<>();
        EntityType<String> type = EntityType.of(
                "listener",
                String.class,
                1,
                entity -> Behaviors.receiveMessage(message -> {
                    handled.complete(message);
                    return Behaviors.same();
                }));
        CompletableFuture<Void> told = new CompletableFuture<>();
        Entities<String> entities = node.coordination.entities(type.withListener(event -> {
            told.complete(null);
            throw new Broken();
        }));
        get(told);

        entities.entity("ann").tell("a message");

        get(handled);
    }

    @Test
    void anEntityThatThrowsItFailsTheAsk() {
        Entities<String> entities = node.coordination.entities(EntityType.of(
                "entity",
                String.class,
                1,
                entity -> Behaviors.receiveMessage(message -> {
                    throw new Broken();
                })));

        assertThatThrownBy(() -> get(entities.entity("ann").ask(replyTo -> "a message", Duration.ofSeconds(30))))
                .cause()
                .isInstanceOf(CoordinationException.class)
                .hasMessageContaining("Broken, whose message fails with scala.NotImplementedError");
    }
}
