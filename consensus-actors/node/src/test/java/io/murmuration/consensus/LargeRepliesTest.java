package io.murmuration.consensus;

import static io.murmuration.consensus.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.Behaviors;
import io.murmuration.membership.WireMessage;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-time")
class LargeRepliesTest {

    record Get(int size, ActorRef<String> replyTo) implements WireMessage {}

    @Test
    void aReplyThatExceedsAFrameTakesAkkasStreamForLargeMessages() {
        String settings = """
                murmuration.consensus.client.candidate-ttl = 60 s
                murmuration.membership.silence { floor = 60 s, ceiling = 90 s, suspect-floor = 45 s }
                akka.remote.artery.large-message-destinations = ["/temp/*"]
                """;
        EntityType<Get> type = EntityType.<Get>of(
                        "page",
                        Get.class,
                        1,
                        entity -> Behaviors.receiveMessage(get -> {
                            get.replyTo().tell("x".repeat(get.size()));
                            return Behaviors.same();
                        }))
                .withTag("role", "host");
        try (TestNode host = TestNode.joined(
                        "host",
                        settings + "murmuration { consensus.expect = 1, membership.tags.role = host }",
                        List.of());
                TestNode sender =
                        TestNode.joined("sender", settings + "murmuration.consensus.role = client", List.of(host))) {
            get(host.coordination.start());
            get(sender.coordination.start());
            host.coordination.entities(type);

            String page = get(sender.coordination
                    .entities(type)
                    .entity("ann")
                    .<String>ask(replyTo -> new Get(600_000, replyTo), Duration.ofMinutes(1)));

            assertThat(page).hasSize(600_000);
        }
    }
}
