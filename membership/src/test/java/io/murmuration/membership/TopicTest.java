package io.murmuration.membership;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import akka.actor.setup.ActorSystemSetup;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import io.murmuration.membership.member.NodeId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-time")
class TopicTest {

    private static final Duration LONG = Duration.ofMinutes(5);

    private static TestNode a;
    private static TestNode b;
    private static TestNode c;

    private static final class Heard implements Topic.Listener {

        final BlockingQueue<String> calls = new LinkedBlockingQueue<>();

        static Heard on(TestNode node, String topic) {
            Heard heard = new Heard();
            node.membership.topic(topic).subscribe(heard);
            return heard;
        }

        @Override
        public void onMessage(Topic.Message message) {
            calls.add(message.sender().name() + ": " + message.text().trim());
        }

        @Override
        public void onGap(NodeId sender) {
            calls.add("gap of " + sender.name());
        }

        String next() throws InterruptedException {
            return calls.poll(30, TimeUnit.SECONDS);
        }
    }

    private static void prices(Membership membership, Consumer<String> screen) {
        // tag::topic
        Topic prices = membership.topic("prices");
        prices.subscribe(message -> screen.accept(message.text()));

        prices.publish("tea 3.20"); // to all members
        prices.tagged("role", "web").publish("coffee 4.10"); // to those with this tag
        // end::topic
    }

    private static CompletionStage<Map<String, String>> versions(Membership membership) {
        // tag::query
        Topic version = membership.topic("version");
        version.answer(query -> "1.4.2".getBytes(UTF_8)); // on each node

        CompletionStage<Map<String, String>> byMember =
                version.query("", Duration.ofSeconds(20)).thenApply(Topic.Answers::texts);
        // end::query
        return byMember;
    }

    @BeforeAll
    static void start() {
        a = TestNode.start("a", "").joined();
        b = TestNode.start("b", "murmuration.membership.tags.role = web").joined(a);
        c = TestNode.start("c", "").joined(a);
        for (TestNode node : new TestNode[] {a, b, c}) {
            node.awaitLive("a", "b", "c");
            node.membership.topic("first");
        }
    }

    @AfterAll
    static void stop() {
        a.close();
        b.close();
        c.close();
    }

    @Test
    void allMembersGetTheMessagesOfALoopInOrder() throws InterruptedException {
        Heard[] all = {Heard.on(a, "loop"), Heard.on(b, "loop"), Heard.on(c, "loop")};

        for (int i = 0; i < 5_000; i++) {
            a.membership.topic("loop").publish("price " + i);
        }

        for (Heard heard : all) {
            for (int i = 0; i < 5_000; i++) {
                assertThat(heard.next()).isEqualTo("a: price " + i);
            }
        }
    }

    @Test
    void membersWithoutTheTagGetNeitherTheMessageNorAGap() throws InterruptedException {
        Heard own = Heard.on(a, "tags");
        Heard web = Heard.on(b, "tags");
        Heard other = Heard.on(c, "tags");

        a.membership.topic("tags").tagged("role", "web").publish("web");
        a.membership.topic("tags").publish("all");

        assertThat(web.next()).isEqualTo("a: web");
        assertThat(web.next()).isEqualTo("a: all");
        assertThat(other.next()).isEqualTo("a: all");
        assertThat(own.next()).isEqualTo("a: all");
    }

    @Test
    void aQueryEndsWhenAllHaveAnsweredFailedOrHaveNoHandler() {
        a.membership.topic("load").answer(query -> (query.text() + " is 3").getBytes(UTF_8));
        b.membership.topic("load").answer(query -> {
            throw new IllegalStateException("€".repeat(2_000));
        });

        Topic.Answers answers = TestNode.get(c.membership.topic("load").query("cpu", LONG));

        assertThat(answers.texts()).containsExactly(entry("a", "cpu is 3"));
        assertThat(answers.errors()).containsExactly(entry("b", "€".repeat(341)));
        assertThat(answers.silent()).containsExactly("c");
    }

    @Test
    void aSlowHandlerIsSilentAndAnAnswerBeyondTheLimitIsAnError() {
        CompletableFuture<byte[]> late = new CompletableFuture<>();
        Topic web = a.membership.topic("slow").tagged("role", "web");
        b.membership.topic("slow").answer(query -> late.get());

        assertThat(TestNode.get(web.query("", Duration.ofMillis(50))).silent()).containsExactly("b");

        late.complete(new byte[Topic.MAX_BYTES + 1]);
        assertThat(TestNode.get(web.query("", LONG)).errors().get("b")).contains("1025 bytes, at most 1024");
    }

    @Test
    void aSlowListenerSeesOneGapInPlaceOfWhatItsQueueCannotHold() throws InterruptedException {
        try (TestNode alone = TestNode.start("alone", "")) {
            CompletableFuture<Void> go = new CompletableFuture<>();
            Heard heard = new Heard();
            Topic topic = alone.membership.topic("slow");
            topic.subscribe(heard, task -> {
                go.join();
                task.run();
            });

            for (int i = 0; i < 20_000; i++) {
                topic.publish(new byte[768]);
            }
            go.complete(null);

            for (int i = 0; i < 16_384; i++) {
                assertThat(heard.next()).isEqualTo("alone: ");
            }
            assertThat(heard.next()).isEqualTo("gap of alone");
            topic.publish("again");
            assertThat(heard.next()).isEqualTo("alone: again");
            assertThat(alone.membership.topicStats().dropped()).isEqualTo(20_000 - 16_384);
        }
    }

    @Test
    void aQueryFailsWhenItsActorSystemEnds() {
        CompletionStage<Topic.Answers> open;
        CompletableFuture<byte[]> late = new CompletableFuture<>();
        TestNode asker = TestNode.start("asker", "").joined();
        try (TestNode slow = TestNode.start("slow", "").joined(asker)) {
            asker.awaitLive("asker", slow.name());
            slow.membership.topic("any").answer(query -> late.get());
            open = asker.membership.topic("any").query("", LONG);
            asker.close();
            late.complete(new byte[0]);
        }

        assertThatThrownBy(() -> TestNode.get(open)).hasRootCauseMessage("the actor system has ended");
    }

    @Test
    void aStubDeliversToItsOwnNode() throws InterruptedException {
        ActorSystem<Void> system = ActorSystem.create(
                Behaviors.empty(),
                "stub",
                ActorSystemSetup.create(MembershipStub.named("alpha").setup()));
        try {
            BlockingQueue<String> screen = new LinkedBlockingQueue<>();
            prices(Membership.get(system), screen::add);
            Membership.get(system).topic("prices").publish("last");

            assertThat(screen.poll(30, TimeUnit.SECONDS)).isEqualTo("tea 3.20");
            assertThat(screen.poll(30, TimeUnit.SECONDS)).isEqualTo("last");
            assertThat(TestNode.get(versions(Membership.get(system)))).containsExactly(entry("alpha", "1.4.2"));
        } finally {
            system.terminate();
        }
    }

    @Test
    void inputBeyondTheLimitsIsRefused() {
        Topic topic = a.membership.topic("t".repeat(128));

        assertThatThrownBy(() -> a.membership.topic("two words")).hasMessageContaining("visible ASCII");
        assertThatThrownBy(() -> topic.publish(new byte[1_025])).hasMessageContaining("at most 1024");
        assertThatThrownBy(() -> topic.query("", Duration.ZERO)).hasMessageContaining("above zero");
        assertThatThrownBy(() -> topic.tagged("a", "1").tagged("a", "2")).hasMessageContaining("two values");
        Membership.Listening first = topic.answer(Topic.Message::bytes);
        assertThatThrownBy(() -> topic.answer(Topic.Message::bytes)).hasMessageContaining("has a handler");
        first.close();
        topic.answer(Topic.Message::bytes);
        assertThat(TestNode.get(b.membership.topic(topic.name()).query(new byte[1_024], LONG))
                        .responses()
                        .get("a"))
                .hasSize(1_024);
    }

    record Price(String article, int cents, Instant since) {}

    record Plugin(Class<?> type) {}

    /** Notes objects, and why a message is none. */
    private static <T> BlockingQueue<Object> objects(ObjectTopic<T> topic) {
        BlockingQueue<Object> calls = new LinkedBlockingQueue<>();
        topic.subscribe(new ObjectTopic.Listener<T>() {
            @Override
            public void onMessage(T message) {
                calls.add(message);
            }

            @Override
            public void onUnreadable(Topic.Message message, UnreadablePayloadException why) {
                calls.add(why);
            }
        });
        return calls;
    }

    @Test
    void objectsTravelAsJsonAndAPayloadThatIsNoneIsReported() throws InterruptedException {
        BlockingQueue<Object> calls = objects(b.membership.topic("objects", Price.class));
        Price tea = new Price("tea", 320, Instant.EPOCH);

        a.membership.topic("objects").publish("no\njson");
        a.membership.topic("objects", Price.class).publish(tea);
        a.membership.topic("objects").publish("{\"article\":\"milk\",\"cents\":1,\"since\":0,\"newer\":true}");

        assertThat(calls.poll(30, TimeUnit.SECONDS))
                .asString()
                .contains("no JSON of")
                .doesNotContain("\n");
        assertThat(calls.poll(30, TimeUnit.SECONDS)).isEqualTo(tea);
        assertThat(calls.poll(30, TimeUnit.SECONDS)).isEqualTo(new Price("milk", 1, Instant.EPOCH));
    }

    @Test
    void anInterruptThatAListenerLeavesDoesNotReachItsNextCall() throws InterruptedException {
        Topic topic = a.membership.topic("interrupts");
        BlockingQueue<Boolean> interrupted = new LinkedBlockingQueue<>();
        topic.subscribe(message -> {
            interrupted.add(Thread.currentThread().isInterrupted());
            Thread.currentThread().interrupt();
        });

        for (int i = 0; i < 100; i++) {
            topic.publish("tea");
        }

        for (int i = 0; i < 100; i++) {
            assertThat(interrupted.poll(30, TimeUnit.SECONDS)).isFalse();
        }
    }

    @Test
    void aPayloadNamesNoClass() throws InterruptedException {
        BlockingQueue<Object> calls = objects(b.membership.topic("classes", Plugin.class));

        a.membership.topic("classes").publish("{\"type\":\"java.lang.String\"}");

        assertThat(calls.poll(30, TimeUnit.SECONDS)).asString().contains("must not name a class");
    }

    @Test
    void theLargestMessageArrivesInTheSmallestPackets() throws InterruptedException {
        String small = "murmuration.membership.gossip.packet-bytes = 1200";
        try (TestNode sender = TestNode.start("sender", small).joined();
                TestNode receiver = TestNode.start("receiver", small).joined(sender)) {
            sender.awaitLive("receiver", "sender");
            String name = "t".repeat(128);
            Heard heard = Heard.on(receiver, name);

            sender.membership.topic(name).publish("x".repeat(Topic.MAX_BYTES));

            assertThat(heard.next()).isEqualTo("sender: " + "x".repeat(Topic.MAX_BYTES));
        }
    }

    /** Its getter is not that of a field. */
    static class Secretive {
        private final List<String> items = new ArrayList<>(List.of("book"));
        private int number;

        public List<String> getAll() {
            return items;
        }
    }

    /** It has no constructor that Jackson can call. */
    static final class Unreadable {
        private final int sum;

        Unreadable(int one, int other) {
            sum = one + other;
        }

        Unreadable(long one, long other) {
            this((int) one, (int) other);
        }

        int sum() {
            return sum;
        }
    }

    @Test
    void anObjectArrivesWithAllItsFieldsOrIsRefused() throws InterruptedException {
        BlockingQueue<Object> calls = objects(b.membership.topic("fields", Secretive.class));
        Secretive sent = new Secretive();
        sent.number = 7;

        a.membership.topic("fields", Secretive.class).publish(sent);
        a.membership.topic("fields").publish("{\"number\":2.9}");

        assertThat(calls.poll(30, TimeUnit.SECONDS))
                .isInstanceOfSatisfying(
                        Secretive.class,
                        got -> assertThat(List.of(got.number, got.getAll())).containsExactly(7, List.of("book")));
        assertThatThrownBy(() -> a.membership.topic("fields", Secretive.class).publish(new Secretive() {}))
                .hasMessageContaining("would arrive as");
        assertThat(calls.poll(30, TimeUnit.SECONDS)).isInstanceOf(UnreadablePayloadException.class);
        assertThatThrownBy(() -> a.membership.topic("fields", Unreadable.class).publish(new Unreadable(1, 2)))
                .hasMessageContaining("no receiver could read this object");
        assertThatThrownBy(() -> a.membership.topic("fields", int.class)).hasMessageContaining("use its wrapper");
    }
}
