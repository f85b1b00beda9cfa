package io.murmuration.membership;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.testkit.typed.javadsl.TestProbe;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.typesafe.config.ConfigFactory;
import io.murmuration.membership.member.Address;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** What a node says when it does not join, or when others cannot reach one of its parts. */
@Tag("real-time")
class FirstStepsTest {

    private static final String SEEDS = "murmuration.membership.seeds = \"127.0.0.1:1\"";

    private final List<Logger> loggers = Stream.of(JoinReminder.class, LoopbackWarnings.class)
            .map(each -> (Logger) LoggerFactory.getLogger(each))
            .toList();
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();

    @BeforeEach
    void listen() {
        lines.start();
        for (Logger logger : loggers) {
            logger.setLevel(Level.WARN);
            logger.addAppender(lines);
        }
    }

    @AfterEach
    void stopListening() {
        loggers.forEach(logger -> logger.detachAppender(lines));
    }

    private List<String> warnings() {
        return lines.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }

    /** Returns what a node without remoting has logged some time after {@code use}. */
    private List<String> after(String settings, BiConsumer<ActorTestKit, Membership> use) {
        lines.list.clear();
        ActorTestKit kit = ActorTestKit.create(ManualTime.config()
                .withFallback(ConfigFactory.parseString("murmuration.membership.bind.port = 0\n" + settings))
                .withFallback(ConfigFactory.load()));
        try {
            Membership membership = Membership.get(kit.system());
            use.accept(kit, membership);
            ManualTime.get(kit.system()).timePasses(JoinReminder.PATIENCE);
            return warnings();
        } finally {
            kit.shutdownTestKit();
        }
    }

    private static void subscribe(ActorTestKit kit, Membership membership) {
        TestProbe<MembershipUpdate> subscriber = kit.createTestProbe();
        membership.subscriptions().tell(MembershipSubscription.Subscribe.create(subscriber.getRef()));
        subscriber.expectMessageClass(MembershipUpdate.Snapshot.class);
    }

    @Test
    void aNodeWithSeedsAndSubscribersThatDoesNotJoinSaysSoOnce() {
        assertThat(after(SEEDS, (kit, membership) -> {
                    subscribe(kit, membership);
                    subscribe(kit, membership);
                }))
                .singleElement()
                .asString()
                .contains("has not joined", "waiting=a subscriber", "advice=call Membership.join()");
    }

    @Test
    void topicsAndGroupsWaitForAJoinToo() {
        assertThat(after("", (kit, membership) -> membership.topic("orders")))
                .singleElement()
                .asString()
                .contains("waiting=topics", "set murmuration.membership.seeds");
        assertThat(after(SEEDS, (kit, membership) -> membership.groups().find(Groups.Key.of("g", String.class))))
                .singleElement()
                .asString()
                .contains("waiting=a group");
    }

    @Test
    void aNodeThatJoinsInTimeOrIsNotUsedSaysNothing() {
        assertThat(after(SEEDS, (kit, membership) -> {})).isEmpty();
        assertThat(after("", (kit, membership) -> {
                    subscribe(kit, membership);
                    TestNode.get(membership.join());
                }))
                .isEmpty();
    }

    @Test
    void theSeedsOfASecondJoinAreContacted() {
        try (TestNode a = TestNode.start("a", "").joined();
                TestNode b = TestNode.start("b", "")) {
            TestNode.get(b.membership.join());

            assertThat(b.joined(a).awaitLive("a", "b").live()).hasSize(2);
        }
    }

    @Test
    void eachPartOnLoopbackIsNamedOnceWhenAnotherCanBeReached() {
        LoopbackWarnings loopback = new LoopbackWarnings();
        loopback.published("the store", "murmuration.consensus", "127.0.0.1", "");
        loopback.remoting("[::1]");
        loopback.seeds(List.of(new Address("127.0.0.2", 7100), new Address("seed.example", 7100)));
        assertThat(warnings()).isEmpty();

        loopback.published("gossip", "murmuration.membership", "192.0.2.1", "");
        loopback.published("the store", "murmuration.consensus", "127.0.0.1", "");

        assertThat(warnings()).hasSize(2);
        assertThat(warnings().get(0)).contains("murmuration.host", "murmuration.consensus.bind.host");
        assertThat(warnings().get(1)).contains("murmuration.host", "akka.remote.artery.canonical.hostname");
    }

    @Test
    void gossipOnLoopbackIsNamedIfItsSeedsAreElsewhere() {
        LoopbackWarnings loopback = new LoopbackWarnings();
        loopback.published("gossip", "murmuration.membership", "127.0.0.1", "");

        loopback.seeds(List.of(new Address("192.0.2.1", 7100)));

        assertThat(warnings()).singleElement().asString().contains("of=gossip", "murmuration.host");
    }

    @Test
    void aNodeThatAdvertisesAnotherAddressWarnsOfItsRemotingWhenItJoins() {
        try (TestNode node = TestNode.start("a", "murmuration.membership.advertise.host = a.example")) {
            node.joined();

            assertThat(warnings()).singleElement().asString().contains("of=Akka's remoting", "host=127.0.0.1");
        }
    }
}
