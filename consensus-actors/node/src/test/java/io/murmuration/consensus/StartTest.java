package io.murmuration.consensus;

import static io.murmuration.consensus.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.membership.Membership;
import io.murmuration.security.PrivateFiles;
import io.murmuration.security.issue.Authority;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** The start of consensus in an actor system of the application, which does not call join. */
@Tag("real-time")
class StartTest {

    private final List<ActorTestKit> kits = new ArrayList<>();

    @AfterEach
    void stop() {
        kits.forEach(ActorTestKit::shutdownTestKit);
    }

    private ActorTestKit kit(Config settings) {
        ActorTestKit kit =
                ActorTestKit.create(ConfigFactory.load(settings.withFallback(ConfigFactory.parseString("""
                murmuration.membership.bind.port = 0
                murmuration.consensus { storage = memory, expect = 1, raft.segment-size = 1 MiB }
                akka.coordinated-shutdown.run-by-actor-system-terminate = off
                """))));
        kits.add(kit);
        return kit;
    }

    private ActorTestKit kit(String settings) {
        return kit(ConfigFactory.parseString(settings));
    }

    private static String keys(Path file, Authority authority) throws IOException {
        PrivateFiles.create(file);
        Files.writeString(file, authority.anyNode(Duration.ofDays(1), Instant.now()));
        return "murmuration.security.keys = \"" + file + "\"\n";
    }

    @Test
    void startJoinsAloneAndByTheSeedsInTheKeys(@TempDir Path folder) throws IOException {
        Authority authority = Authority.create("shop", Instant.now());
        ActorTestKit first = kit(keys(folder.resolve("first.keys"), authority));
        long cluster = get(Coordination.get(first.system()).start()).clusterId();
        String seed =
                Membership.get(first.system()).view().live().get(0).address().toString();

        ActorTestKit second = kit(keys(folder.resolve("second.keys"), authority.planned(List.of(seed), 1))
                + "murmuration.consensus { role = client, expect = 3 }");

        assertThat(get(Coordination.get(second.system()).start()).clusterId()).isEqualTo(cluster);
    }

    @Test
    void startFailsWithTheReasonIfTheNodeCannotJoin() throws IOException {
        try (DatagramSocket taken = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            ActorTestKit kit = kit("murmuration.membership.bind.port = " + taken.getLocalPort());

            assertThatThrownBy(() -> get(Coordination.get(kit.system()).start()))
                    .cause()
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContainingAll("not a member", "murmuration.membership.bind.port");
        }
    }

    @Test
    void aReplicaOfAGroupOnANodeThatNeverStartsIsReported() {
        Logger logger = (Logger) LoggerFactory.getLogger(StartReminder.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(lines);
        try {
            ActorTestKit started = kit(ManualTime.config());
            Coordination.get(started.system()).listen(event -> {}, Runnable::run);
            Coordination.get(started.system()).start();
            ManualTime.get(started.system()).timePasses(StartReminder.PATIENCE);
            ActorTestKit idle = kit(ManualTime.config());
            Coordination.get(idle.system()).run(BulkyMachine.REPLICATED);
            ManualTime.get(idle.system()).timePasses(StartReminder.PATIENCE);

            assertThat(lines.list)
                    .extracting(ILoggingEvent::getFormattedMessage)
                    .singleElement()
                    .asString()
                    .contains("the group " + BulkyMachine.REPLICATED.name(), "call Coordination.start()");
        } finally {
            logger.detachAppender(lines);
        }
    }
}
