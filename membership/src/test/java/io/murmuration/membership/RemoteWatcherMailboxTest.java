package io.murmuration.membership;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.javadsl.Behaviors;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

@Tag("real-time")
class RemoteWatcherMailboxTest {

    private static final Config SETTINGS = ConfigFactory.load("murmuration-artery.conf");

    private final Logger logger = (Logger) LoggerFactory.getLogger(RemoteWatcherMailbox.class);
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final ActorTestKit one = ActorTestKit.create("one", SETTINGS);
    private final ActorTestKit other = ActorTestKit.create("other", SETTINGS);

    @BeforeEach
    void listen() {
        log.start();
        logger.addAppender(log);
    }

    @AfterEach
    void stop() {
        logger.detachAppender(log);
        one.shutdownTestKit();
        other.shutdownTestKit();
    }

    /** Starts an actor that watches another. Returns when it does. */
    private void watch(String watcher, ActorRef<?> watched) {
        CompletableFuture<Void> watches = new CompletableFuture<>();
        one.spawn(
                Behaviors.<Void>setup(context -> {
                    context.watch(watched);
                    watches.complete(null);
                    return Behaviors.empty();
                }),
                watcher);
        watches.join();
    }

    @Test
    void aWatchOfAnotherNodesActorIsLoggedOnceForEachKindOfWatcher() {
        String path = ActorRefResolver.get(other.system())
                .toSerializationFormat(other.spawn(Behaviors.<Void>empty(), "worker"));
        ActorRef<Void> worker = ActorRefResolver.get(one.system()).resolveActorRef(path);

        watch("local", one.spawn(Behaviors.<Void>empty()));
        watch("session-1", worker);
        watch("session-2", worker);
        watch("last", worker);

        assertThat(log.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .containsExactly(warning("session-1", worker), warning("last", worker));
    }

    @Test
    void aWatchThroughTheMembershipIsNotLogged() {
        String settings = "murmuration.membership.transport = artery";
        try (TestNode a = TestNode.start("a", settings).joined();
                TestNode b = TestNode.start("b", settings).joined(a)) {
            a.awaitLive("a", "b");
            ActorRef<Void> worker = b.kit.spawn(Behaviors.<Void>empty());
            String path = ActorRefResolver.get(b.kit.system()).toSerializationFormat(worker);
            TestProbe<String> watcher = a.kit.createTestProbe();

            a.membership.watch(ActorRefResolver.get(a.kit.system()).resolveActorRef(path), watcher.getRef(), "gone");
            b.kit.stop(worker);
            watcher.expectMessage(Duration.ofSeconds(30), "gone");
        }

        assertThat(log.list).isEmpty();
    }

    private static String warning(String watcher, ActorRef<?> watched) {
        return "context.watch has no effect, Terminated will never come: watcher=/user/" + watcher + " watched="
                + watched.path() + " advice=use Membership.watch for actors of other nodes";
    }
}
