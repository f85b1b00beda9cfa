package io.murmuration.consensus;

import static io.murmuration.consensus.TestNode.await;
import static io.murmuration.consensus.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.ConfigDocument;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.exchange.GroupStatus.ReplicaStatus;
import io.murmuration.consensus.internal.recovery.NodeRecovery;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

@Tag("real-time")
@Tag("slow")
class MurmurationClientTest {

    private static final String NAMED = "murmuration.membership.cluster-name = shop\n";

    private final List<TestNode> nodes = new ArrayList<>();

    @AfterEach
    void stop() {
        nodes.forEach(TestNode::close);
    }

    private TestNode node(String name, String settings) {
        TestNode node = TestNode.joined(name, NAMED + settings, nodes);
        nodes.add(node);
        return node;
    }

    private static List<String> endpoints(GroupStatus status) {
        return status.replicas().stream()
                .map(replica -> replica.address().endpoint())
                .toList();
    }

    @Test
    void aClientUsesAllThatIsAgreedWithoutBeingAMember() throws InterruptedException {
        TestNode node = node("only", "murmuration.consensus.expect = 1");
        get(node.coordination.start());
        String address = endpoints(get(node.coordination.admin().status())).get(0);

        try (MurmurationClient client = MurmurationClient.connect(address)) {
            BlockingQueue<String> texts = new LinkedBlockingQueue<>();
            client.config()
                    .follow(
                            "colour",
                            document ->
                                    texts.add(document.map(ConfigDocument::text).orElse("none")));
            get(node.coordination.config().publish("colour", "red"));
            CompletableFuture<Long> epoch = new CompletableFuture<>();
            CompletableFuture<Long> token = new CompletableFuture<>();

            client.lead("work", leadership -> epoch.complete(leadership.epoch()));
            client.locked("account", Duration.ofSeconds(30), held -> token.complete(held.token()));
            get(client.kv().put(Bytes.of("key"), Bytes.of("value"), get(client.openSession(Duration.ofMinutes(1)))));

            assertThat(get(epoch)).isPositive();
            assertThat(get(token)).isPositive();
            assertThat(texts.poll(60, TimeUnit.SECONDS)).isIn("none", "red");
            assertThat(get(node.coordination.kv().get("key"))).isPresent();
            assertThat(node.membership.view().members()).hasSize(1);
        }
        // Its session ended with it.
        assertThat(await(() -> node.coordination.kv().get("key"), found -> found.isEmpty()))
                .isEmpty();
    }

    @Test
    void aClientGoesOnWhenTheAddressItBeganWithIsGone() throws InterruptedException {
        String settings = "murmuration.consensus { expect = 1, autopilot.voters = 3 }";
        TestNode first = node("first", settings);
        get(first.coordination.start());
        String began = endpoints(get(first.coordination.admin().status())).get(0);

        try (MurmurationClient client = MurmurationClient.connect(began)) {
            CompletableFuture<CoordinationEvent> learned = new CompletableFuture<>();
            client.coordination()
                    .listen(
                            event -> {
                                if (event instanceof CoordinationEvent.MembersChanged changed
                                        && changed.replicas().size() == 3) {
                                    learned.complete(event);
                                }
                            },
                            Runnable::run);
            get(client.kv().put("key", "value"));
            for (String name : List.of("second", "third")) {
                get(node(name, settings).coordination.start());
            }
            await(
                    () -> client.admin().status(),
                    status -> status.replicas().stream()
                                    .map(ReplicaStatus::role)
                                    .filter(role -> !role.equals("learner"))
                                    .count()
                            == 3);
            get(learned);
            get(first.coordination.decommission(Duration.ofMinutes(1)));
            nodes.remove(first);
            first.leave();
            first.close();

            assertThat(get(client.kv().within(Duration.ofSeconds(50)).get("key")))
                    .isPresent();
            assertThat(endpoints(get(client.admin().status()))).doesNotContain(began);
        }
    }

    @Test
    void theLogOfAClientNamesTheSilentClusterAndAdvisesNoRecovery() throws InterruptedException {
        TestNode node = node("only", "murmuration.consensus.expect = 1");
        get(node.coordination.start());
        String address = endpoints(get(node.coordination.admin().status())).get(0);
        CompletableFuture<String> line = new CompletableFuture<>();
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                line.complete(event.getFormattedMessage());
            }
        };
        appender.start();
        Logger logger = (Logger) LoggerFactory.getLogger(NodeRecovery.class);
        logger.setLevel(Level.WARN);

        try (MurmurationClient client = MurmurationClient.connect(address)) {
            get(client.kv().put("key", "value"));
            logger.addAppender(appender);
            nodes.remove(0).close();

            assertThat(get(line)).contains(address).doesNotContain("recover");
        } finally {
            logger.detachAppender(appender);
            logger.setLevel(null);
        }
    }

    @Test
    void aClientThatReachesNobodySaysWhere() throws Exception {
        int free;
        try (ServerSocket socket = new ServerSocket(0)) {
            free = socket.getLocalPort();
        }
        Map<String, String> settings = Map.of("murmuration.consensus.client.deadline", "2 s");

        assertThatThrownBy(() -> MurmurationClient.connect("127.0.0.1:" + free, settings))
                .isInstanceOf(CoordinationException.class)
                .hasMessageContaining("127.0.0.1:" + free);
        assertThatThrownBy(() -> MurmurationClient.connect("127.0.0.1"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("host:port");
        assertThatThrownBy(() -> MurmurationClient.connect(" "))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("host:port");
    }

    @Test
    void aCacheFollowsItsKeysAndKnowsItsAge() {
        TestNode node = node("only", "murmuration.consensus.expect = 1");
        Kv kv = node.coordination.kv();
        get(node.coordination.start());
        get(kv.put("flags/a", "1"));
        get(kv.put("other", "1"));

        try (KvCache cache = get(kv.cached("flags/"))) {
            assertThat(cache.entries())
                    .extracting(KeyValue::key)
                    .extracting(Object::toString)
                    .hasSize(1);
            get(kv.put("flags/b", "2"));
            long deleted = get(kv.delete("flags/a").thenCompose(done -> kv.put("flags/c", "3")));

            await(() -> CompletableFuture.completedFuture(cache.revision()), revision -> revision >= deleted);
            assertThat(cache.get("flags/a")).isEmpty();
            assertThat(cache.get("flags/b").orElseThrow().value().utf8()).isEqualTo("2");
            assertThat(cache.entries()).hasSize(2);

            // Nothing changes any more, and the copy is still known to be new.
            long now = kv.timing().nowNanos();
            await(
                    () -> CompletableFuture.completedFuture(
                            kv.timing().nowNanos() - cache.age().toNanos()),
                    current -> current - now > 0);
        }
    }
}
