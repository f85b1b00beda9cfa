package io.murmuration.consensus.internal.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.testkit.typed.javadsl.TestProbe;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.typesafe.config.ConfigFactory;
import io.murmuration.consensus.internal.node.ServingNode;
import io.murmuration.consensus.internal.node.StartingPorts;
import io.murmuration.membership.Membership;
import io.murmuration.membership.MembershipSubscription;
import io.murmuration.membership.MembershipUpdate;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

@Tag("real-time")
class PortLifeTest {

    private final ActorTestKit kit = ActorTestKit.create(ManualTime.config()
            .withFallback(ConfigFactory.parseString("murmuration.consensus { storage = memory, expect = 1 }"))
            .withFallback(ConfigFactory.load()));

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    @Test
    void aMissingClassFailsThePortAndNotTheProcess() {
        PortAddress address = new PortAddress("murmuration.test", true, "127.0.0.1", 0, false);
        PortLife life = new PortLife(kit.system(), "Test", LoggerFactory.getLogger(getClass()), address, at -> {
            throw new NoClassDefFoundError("io/netty/Missing");
        });

        assertThatThrownBy(() -> life.start().toCompletableFuture().join()).hasCauseInstanceOf(LinkageError.class);
        assertThat(StartingPorts.get(kit.system()).notServing().orElseThrow()).contains("Test", "io/netty/Missing");
    }

    @Test
    void nobodyIsToldToJoinIfAPortIsGoingTo() {
        Logger logger = (Logger) LoggerFactory.getLogger("io.murmuration.membership.JoinReminder");
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(lines);
        try {
            TestProbe<MembershipUpdate> updates = kit.createTestProbe();
            Membership.get(kit.system()).subscriptions().tell(MembershipSubscription.Subscribe.create(updates.ref()));
            updates.receiveMessage(Duration.ofSeconds(60));
            ManualTime.get(kit.system()).timePasses(Duration.ofSeconds(3));
            ServingNode.get(kit.system()).listens();
            // The reminder is due, and the port's own start is not.
            ManualTime.get(kit.system()).timePasses(Duration.ofSeconds(3));

            assertThat(lines.list).isEmpty();
        } finally {
            logger.detachAppender(lines);
        }
    }
}
