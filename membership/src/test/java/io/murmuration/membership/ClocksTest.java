package io.murmuration.membership;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.BootstrapSetup;
import akka.actor.setup.ActorSystemSetup;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

@Tag("real-time")
class ClocksTest {

    @Test
    void aNodeThatNeverUsedItsClocksAnswersAndAClockThatIsAnHourAheadIsLogged() {
        CompletableFuture<String> warning = new CompletableFuture<>();
        AppenderBase<ILoggingEvent> log = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                if (event.getFormattedMessage().contains("member=ahead")) {
                    warning.complete(event.getFormattedMessage());
                }
            }
        };
        log.start();
        Surroundings machine = Surroundings.machine();
        Surroundings wrong = new Surroundings(
                machine.nanoClock(),
                machine.seeds(),
                machine.transport(),
                () -> machine.wallMicros().getAsLong() + 3_600_000_000L);
        ActorSystem<Void> ahead = ActorSystem.create(
                Behaviors.empty(),
                "cluster",
                ActorSystemSetup.create(
                        BootstrapSetup.create(TestNode.config("ahead", "")), Surroundings.setup(wrong)));
        Logger logger = (Logger) LoggerFactory.getLogger(Clocks.class);
        logger.addAppender(log);
        try (TestNode node = TestNode.start("right", "").joined()) {
            TestNode.get(Membership.get(ahead).join(List.of(node.address())));
            node.awaitLive("ahead", "right");

            Clocks.Reading reading = TestNode.get(node.membership.clocks().skew("ahead"));

            assertThat(reading.skew().minusHours(1).abs()).isLessThanOrEqualTo(reading.error());
            assertThat(TestNode.get(warning))
                    .matches("clock of a member is \\d+ ms ahead of that of this node: member=ahead .*")
                    .endsWith("advice=check the time service (NTP) of both machines");
            assertThat(node.membership.clocks().largestSkew()).isBetween(Duration.ofMinutes(59), Duration.ofHours(1));
        } finally {
            logger.detachAppender(log);
            ahead.terminate();
            TestNode.get(ahead.getWhenTerminated());
        }
    }
}
