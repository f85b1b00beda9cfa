package io.murmuration.consensus;

import static io.murmuration.consensus.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.type;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.pattern.StatusReply;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.ConfigDocument;
import io.murmuration.consensus.api.ConfigEdit;
import io.murmuration.consensus.api.ConfigEvent;
import io.murmuration.consensus.api.ConfigVersion;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.Publication;
import io.murmuration.consensus.api.Published;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reason;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Configuration, on a cluster of one node. */
@Tag("real-time")
class ConfigTest {

    private static TestNode node;
    private static Config config;

    @BeforeAll
    static void start() {
        node = TestNode.joined("only", "murmuration.consensus.expect = 1", List.of());
        get(node.coordination.start());
        config = node.coordination.config();
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static void assertFails(CompletionStage<?> call, Reason reason) {
        assertThatThrownBy(() -> get(call))
                .cause()
                .asInstanceOf(type(CoordinationException.class))
                .returns(Outcome.NOT_DONE, CoordinationException::outcome)
                .returns(reason, CoordinationException::reason);
    }

    @Test
    void aDocumentIsReadWithItsVersionAndItsPublisher() {
        assertThat(get(config.get("read"))).isEmpty();
        get(config.publish("read", "1"));
        get(config.as("ann").publish("read", "2"));

        ConfigDocument document = get(config.get("read", ReadMode.LEASE)).orElseThrow();

        assertThat(document.text()).isEqualTo("2");
        assertThat(document.version()).isEqualTo(2);
        assertThat(document.origin().who()).isEqualTo("ann");
        assertThat(get(config.get("read", 1)).orElseThrow().origin().who()).isEqualTo("only");
        assertThat(get(config.get("read", 2))).contains(document);
        assertThat(get(config.get("read", 3))).isEmpty();
    }

    @Test
    void aReaderGetsTheCurrentTextAndEachNewOne() throws InterruptedException {
        BlockingQueue<String> read = new LinkedBlockingQueue<>();
        ConfigWatch following = config.follow(
                "followed",
                document -> read.add(document.map(ConfigDocument::text).orElse("none")));
        assertThat(read.poll(60, TimeUnit.SECONDS)).isEqualTo("none");
        get(config.publish("followed", "1"));
        assertThat(read.poll(60, TimeUnit.SECONDS)).isEqualTo("1");
        get(config.remove("followed"));
        assertThat(read.poll(60, TimeUnit.SECONDS)).isEqualTo("none");
        following.close();
    }

    @Test
    void theFirstOfTwoPublishersWins() {
        assertThat(get(config.compareAndSet("cas", 0, "1"))).isEqualTo(1);

        assertFails(config.compareAndSet("cas", 0, "2"), Reason.STALE_VERSION);
        assertThat(get(config.compareAndSet("cas", 1, "2"))).isEqualTo(2);
    }

    @Test
    void aRollbackWorksForKeptVersionsOnly() {
        Config few = config.keeping(2);
        for (int i = 1; i <= 3; i++) {
            get(few.publish("back", "" + i));
        }

        assertFails(few.rollback("back", 1), Reason.NOT_KEPT);
        assertThat(get(few.rollback("back", 2))).isEqualTo(4);
        assertThat(get(few.get("back")).orElseThrow().text()).isEqualTo("2");
        assertThat(get(few.history("back"))).extracting(ConfigVersion::version).containsExactly(3L, 4L);
        assertThat(get(few.remove("back"))).isEqualTo(5);
        assertThat(get(few.get("back"))).isEmpty();
        assertThat(get(few.get("back", 5))).isEmpty();
    }

    @Test
    void requestsOverALimitAreRejectedBeforeTheyAreSent() {
        assertFails(config.get("n".repeat(257)), Reason.TOO_LARGE);
        assertFails(config.history("a#b"), Reason.MALFORMED);
        assertFails(config.publish("", "1"), Reason.MALFORMED);
        assertThatThrownBy(() -> config.watch("", event -> {})).isInstanceOf(CoordinationException.class);
    }

    @Test
    void documentsThatTakeManyAnswersAreListedAsOfOneRevision() {
        Bytes large = Bytes.wrap(new byte[1 << 19]);
        for (int i = 0; i < 9; i++) {
            get(config.publish(new ConfigEdit.Set("large/" + i, ConfigEdit.ANY, large)));
        }

        assertThat(get(config.list("large/")))
                .hasSize(9)
                .extracting(ConfigDocument::name)
                .contains("large/8");
    }

    @Test
    void aWatcherReceivesTheCurrentDocumentsAndThenEachChangeOnce() throws Exception {
        BlockingQueue<ConfigEvent> heard = new LinkedBlockingQueue<>();
        get(config.publish("watch/a", "1"));
        try (ConfigWatch watch = config.watchAll("watch/", heard::add)) {
            assertThat(watch).isNotNull();
            ConfigEvent.Current current = (ConfigEvent.Current) next(heard);
            assertThat(current.documents()).extracting(ConfigDocument::text).containsExactly("1");

            Published both = get(config.publish(ConfigEdit.set("watch/b", "2"), ConfigEdit.remove("watch/a")));
            get(config.publish("other", "1"));
            get(config.publish("watch/b", "3"));

            ConfigEvent.Changed first = (ConfigEvent.Changed) next(heard);
            assertThat(first.revision()).isEqualTo(both.revision());
            assertThat(first.removed()).containsExactly("watch/a");
            assertThat(first.published()).extracting(ConfigDocument::text).containsExactly("2");
            ConfigEvent.Changed second = (ConfigEvent.Changed) next(heard);
            assertThat(second.published()).extracting(ConfigDocument::version).containsExactly(2L);
        }
    }

    @Test
    void aClosedWatchReceivesNothing() throws Exception {
        BlockingQueue<ConfigEvent> closed = new LinkedBlockingQueue<>();
        BlockingQueue<ConfigEvent> open = new LinkedBlockingQueue<>();
        ConfigWatch watch = config.watch("closed", closed::add);
        next(closed);
        try (ConfigWatch other = config.watch("closed", open::add)) {
            assertThat(other).isNotNull();
            next(open);

            watch.close();
            get(config.publish("closed", "1"));

            next(open);
            assertThat(closed).isEmpty();
        }
    }

    @Test
    void actorsPublishAndWatchByMessage() {
        TestProbe<StatusReply<Published>> published = node.kit.createTestProbe();
        TestProbe<ConfigEvent> watcher = node.kit.createTestProbe();
        node.coordination.manager().tell(new CoordinationCommand.WatchConfig("actor", watcher.getRef()));
        watcher.expectMessageClass(ConfigEvent.Current.class, Duration.ofSeconds(30));

        node.coordination
                .manager()
                .tell(new CoordinationCommand.Publish(
                        Publication.by("actor", ConfigEdit.set("actor", "1")), published.getRef()));

        assertThat(published.receiveMessage(Duration.ofSeconds(30)).getValue().version())
                .isEqualTo(1);
        watcher.expectMessageClass(ConfigEvent.Changed.class, Duration.ofSeconds(30));
        node.coordination
                .manager()
                .tell(new CoordinationCommand.Publish(
                        Publication.by("actor", ConfigEdit.set("actor", "2").expecting(7)), published.getRef()));
        assertThat(published.receiveMessage(Duration.ofSeconds(30)).getError())
                .isInstanceOf(CoordinationException.class);
    }

    private static ConfigEvent next(BlockingQueue<ConfigEvent> heard) throws InterruptedException {
        ConfigEvent event = heard.poll(30, TimeUnit.SECONDS);
        assertThat(event).isNotNull();
        return event;
    }
}
