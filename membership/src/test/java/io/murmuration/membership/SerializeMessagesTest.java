package io.murmuration.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node whose actor system checks that messages can be serialized. */
@Tag("real-time")
class SerializeMessagesTest {

    private static final Duration SOON = Duration.ofSeconds(30);
    private static final String ON = """
            akka.actor.serialize-messages = on
            murmuration.membership.join.grace = 100 ms
            """;

    @Test
    void theNodeWorksAndMessagesOfTheApplicationAreChecked() {
        try (TestNode node = TestNode.start("a", ON).joined()) {
            TestProbe<List<MemberDetails>> details = node.kit.createTestProbe();
            node.membership.manager().tell(new MembershipCommand.GetDetails(details.getRef()));
            assertThat(details.receiveMessage(SOON)).hasSize(1);

            TestProbe<Object> application = node.kit.createTestProbe();
            application.getRef().tell(List.of("has no serializer"));
            application.getRef().tell("has one");
            application.expectMessage(SOON, "has one");
        }
    }

    @Test
    void aListOfExemptClassesWithoutOursIsRefused() {
        ActorTestKit kit = ActorTestKit.create(
                ConfigFactory.parseString("akka.actor.no-serialization-verification-needed-class-prefix = [\"shop.\"]")
                        .withFallback(TestNode.config("a", ON + "akka.actor.provider = local")));
        try {
            assertThatThrownBy(() -> Membership.get(kit.system()))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("add \"io.murmuration.\" to");
        } finally {
            kit.shutdownTestKit();
        }
    }
}
