package io.murmuration.consensus;

import static io.murmuration.consensus.TestNode.get;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.javadsl.Behaviors;
import io.murmuration.membership.WireMessage;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node stops while it serializes a message for an entity. */
@Tag("real-time")
@Tag("slow")
class SlowSenderTest {

    private static final CompletableFuture<Void> WRITING = new CompletableFuture<>();
    private static final CompletableFuture<Void> MAY_END = new CompletableFuture<>();

    record Slow(String text) implements WireMessage {

        @Override
        public String text() {
            WRITING.complete(null);
            MAY_END.join();
            return text;
        }
    }

    @Test
    void theNodeWaitsForItsSerializer() {
        String settings = """
                murmuration.consensus { shutdown.timeout = 120 s, client.candidate-ttl = 30 s }
                akka.actor.default-dispatcher.fork-join-executor { parallelism-min = 4, parallelism-max = 4 }
                akka.coordinated-shutdown.phases.murmuration-workers-stop.timeout = 120 s
                """;
        CompletableFuture<Void> started = new CompletableFuture<>();
        CompletableFuture<Slow> handled = new CompletableFuture<>();
        EntityType<Slow> type = EntityType.<Slow>of(
                        "slow",
                        Slow.class,
                        1,
                        entity -> Behaviors.receiveMessage(message -> {
                            handled.complete(message);
                            return Behaviors.same();
                        }))
                .withListener(event -> started.complete(null));
        try (TestNode host = TestNode.joined("host", settings + "murmuration.consensus.expect = 1", List.of());
                TestNode sender =
                        TestNode.joined("sender", settings + "murmuration.consensus.role = client", List.of(host))) {
            get(host.coordination.start());
            get(sender.coordination.start());
            host.coordination.entities(type);
            get(started);
            sender.coordination.entities(type).entity("ann").tell(new Slow("it"));
            get(WRITING);

            CompletableFuture<Void> left = CompletableFuture.runAsync(sender::leave);

            try {
                // Without a sign of progress, a node waits for 4 s.
                assertThatThrownBy(() -> left.get(8, TimeUnit.SECONDS)).isInstanceOf(TimeoutException.class);
            } finally {
                MAY_END.complete(null);
            }
            get(handled);
            get(left);
        }
    }
}
