package io.murmuration.consensus;

import static io.murmuration.consensus.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.Dropped;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.eventstream.EventStream;
import akka.actor.typed.javadsl.AskPattern;
import akka.actor.typed.javadsl.Behaviors;
import akka.serialization.JSerializer;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.Reason;
import io.murmuration.membership.WireMessage;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Messages and replies between two real nodes, whatever their number and their serializers. */
@Tag("real-time")
class RemoteMessagesTest {

    /** Its text says what its serializer does. */
    public record Odd(String text) {}

    /** Fails as the message says. */
    public static final class OddSerializer extends JSerializer {

        @Override
        public int identifier() {
            return 7_301;
        }

        @Override
        public boolean includeManifest() {
            return false;
        }

        @Override
        public byte @Nullable [] toBinary(Object message) {
            THREADS.add(Thread.currentThread().getName());
            String text = ((Odd) message).text();
            return switch (text) {
                case "writes null" -> null;
                case "overflows" -> throw new StackOverflowError();
                case "hangs" -> MAY_WRITE.join().getBytes(StandardCharsets.UTF_8);
                case "blocks the remoting" -> MAY_SEND.join().getBytes(StandardCharsets.UTF_8);
                case "pauses the remoting" -> MAY_GO_ON.join().getBytes(StandardCharsets.UTF_8);
                default -> text.getBytes(StandardCharsets.UTF_8);
            };
        }

        @Override
        public @Nullable Object fromBinaryJava(byte[] bytes, Class<?> manifest) {
            THREADS.add(Thread.currentThread().getName());
            String text = new String(bytes, StandardCharsets.UTF_8);
            return switch (text) {
                case "reads null" -> null;
                case "lacks a class" -> throw new NoClassDefFoundError("of the next release");
                default -> new Odd(text);
            };
        }
    }

    record Echo(String text, ActorRef<Object> replyTo) implements WireMessage {}

    record Burst(int count, ActorRef<Object> replyTo) implements WireMessage {}

    record Row(int number, List<String> cells) implements WireMessage {}

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Set<String> THREADS = ConcurrentHashMap.newKeySet();
    private static final CompletableFuture<String> MAY_WRITE = new CompletableFuture<>();
    private static final CompletableFuture<String> MAY_SEND = new CompletableFuture<>();
    private static final CompletableFuture<String> MAY_GO_ON = new CompletableFuture<>();
    private static final BlockingQueue<Object> HANDLED = new LinkedBlockingQueue<>();
    private static final BlockingQueue<WorkerEvent> EVENTS = new LinkedBlockingQueue<>();

    private static TestNode host;
    private static TestNode sender;
    private static ActorRef<Object> worker;
    private static Entities<Object> entities;

    @BeforeAll
    static void start() {
        String settings = """
                murmuration.consensus.client.candidate-ttl = 60 s
                murmuration.membership.silence { floor = 60 s, ceiling = 90 s, suspect-floor = 45 s }
                akka.actor.serializers.odd = "io.murmuration.consensus.RemoteMessagesTest$OddSerializer"
                akka.actor.serialization-bindings."io.murmuration.consensus.RemoteMessagesTest$Odd" = odd
                empty { type = Dispatcher, executor = thread-pool-executor, thread-pool-executor.fixed-pool-size = 0 }
                """;
        host = TestNode.joined(
                "host", settings + "murmuration { consensus.expect = 1, membership.tags.role = host }", List.of());
        sender = TestNode.joined("sender", settings + "murmuration.consensus.role = client", List.of(host));
        for (TestNode node : List.of(host, sender)) {
            get(node.coordination.start());
            worker = node.coordination.singleton(SingletonWorker.of("worker", Object.class, token -> actor())
                    .withTag("role", "host")
                    .withDispatcher(DispatcherSelector.blocking())
                    .withListener(node == sender ? EVENTS::add : event -> {}));
            entities = node.coordination.entities(
                    EntityType.of("entity", Object.class, 1, entity -> actor()).withTag("role", "host"));
        }
    }

    @AfterAll
    static void stop() {
        MAY_WRITE.complete("");
        sender.close();
        host.close();
    }

    private static Behavior<Object> actor() {
        return Behaviors.receiveMessage(message -> {
            if (message instanceof Echo echo) {
                echo.replyTo().tell(new Odd(echo.text().equals("large") ? "x".repeat(300_000) : echo.text()));
            } else if (message instanceof Burst burst) {
                List<String> cells = Collections.nCopies(50, "a cell");
                IntStream.range(0, burst.count()).forEach(row -> burst.replyTo().tell(new Row(row, cells)));
            } else {
                HANDLED.add(message);
            }
            return Behaviors.same();
        });
    }

    private static CompletionStage<Object> echo(String id, String text) {
        return entities.entity(id).ask(replyTo -> new Echo(text, replyTo), PATIENCE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"writes null", "overflows", "reads null", "lacks a class"})
    void aMessageThatItsSerializerFailsIsDroppedAlone(String text) throws InterruptedException {
        worker.tell(new Odd(text));
        worker.tell(new Odd("the next one"));

        assertThat(HANDLED.poll(60, TimeUnit.SECONDS)).isEqualTo(new Odd("the next one"));
        assertThat(EVENTS.poll(60, TimeUnit.SECONDS))
                .isInstanceOfSatisfying(
                        WorkerEvent.Dropped.class,
                        dropped -> assertThat(dropped.count()).isOne());
    }

    @ParameterizedTest
    @ValueSource(strings = {"writes null", "overflows", "reads null", "lacks a class", "large"})
    void aReplyThatCannotTravelFailsItsAskWithAnUnknownOutcome(String text) {
        assertThatThrownBy(() -> get(echo("ann", text)))
                .cause()
                .isInstanceOfSatisfying(CoordinationException.class, failure -> {
                    assertThat(failure.outcome()).isEqualTo(Outcome.UNKNOWN);
                    assertThat(failure.reason()).isEqualTo(text.equals("large") ? Reason.TOO_LARGE : Reason.MALFORMED);
                });
    }

    @Test
    void noSerializerRunsOnAThreadOfTheRemotingOrOfTheToolkit() {
        assertThat(get(echo("ann", "hello"))).isEqualTo(new Odd("hello"));
        CompletionStage<Object> reply =
                AskPattern.ask(worker, replyTo -> new Echo("hello", replyTo), PATIENCE, sender.kit.scheduler());
        assertThat(get(reply)).isEqualTo(new Odd("hello"));

        assertThat(THREADS)
                .isNotEmpty()
                .noneMatch(name -> name.contains("remote")
                        || name.contains("internal-dispatcher")
                        || name.contains("murmuration.dispatcher"));
    }

    @Test
    void aSerializerThatHangsHoldsUpOnlyItsId() throws InterruptedException {
        entities.entity("hanging").tell(new Odd("hangs"));
        entities.entity("hanging").tell(new Odd("behind it"));

        assertThat(get(echo("bob", "hello"))).isEqualTo(new Odd("hello"));
        assertThat(HANDLED).isEmpty();

        MAY_WRITE.complete("at last");
        assertThat(HANDLED.poll(60, TimeUnit.SECONDS)).isEqualTo(new Odd("at last"));
        assertThat(HANDLED.poll(60, TimeUnit.SECONDS)).isEqualTo(new Odd("behind it"));
    }

    @Test
    void aLinkDoesNotWaitBehindTheMessagesOfOrdinaryActors() {
        TestProbe<Object> ordinary = host.kit.createTestProbe();
        ActorRefResolver.get(sender.kit.system())
                .resolveActorRef(ActorRefResolver.get(host.kit.system()).toSerializationFormat(ordinary.getRef()))
                .tell(new Odd("blocks the remoting"));
        try {
            assertThat(get(echo("ann", "hello"))).isEqualTo(new Odd("hello"));
        } finally {
            MAY_SEND.complete("at last");
        }
        ordinary.expectMessage(PATIENCE, new Odd("at last"));
        THREADS.clear();
    }

    @Test
    void aBurstOfRepliesToAnOrdinaryActorArrivesWholeAndInOrder() {
        TestProbe<Object> report = sender.kit.createTestProbe();

        worker.tell(new Burst(10_000, report.getRef()));

        assertThat(report.receiveSeveralMessages(10_000, PATIENCE).stream()
                        .map(row -> ((Row) row).number())
                        .toList())
                .isEqualTo(IntStream.range(0, 10_000).boxed().toList());
    }

    @Test
    void messagesForAnOrdinaryActorKeepTheirOrderThoughAkkasQueueStandsStillForSeconds() {
        TestProbe<Object> ordinary = host.kit.createTestProbe();
        ActorRef<Object> remote = ActorRefResolver.get(sender.kit.system())
                .resolveActorRef(ActorRefResolver.get(host.kit.system()).toSerializationFormat(ordinary.getRef()));
        TestProbe<Dropped> refusals = sender.kit.createTestProbe();
        sender.kit.system().eventStream().tell(new EventStream.Subscribe<>(Dropped.class, refusals.getRef()));
        remote.tell(new Odd("pauses the remoting"));

        CompletableFuture<Void> sent = CompletableFuture.runAsync(() ->
                IntStream.range(0, 5_000).forEach(row -> remote.tell(new Row(row, List.of()))));
        try {
            // The sender tries again every millisecond.
            refusals.receiveSeveralMessages(1_500, PATIENCE);
        } finally {
            refusals.stop();
            MAY_GO_ON.complete("at last");
        }

        get(sent);
        ordinary.expectMessage(PATIENCE, new Odd("at last"));
        assertThat(ordinary.receiveSeveralMessages(5_000, PATIENCE).stream()
                        .map(row -> ((Row) row).number())
                        .toList())
                .isEqualTo(IntStream.range(0, 5_000).boxed().toList());
        THREADS.clear();
    }

    @Test
    void anAskGetsTheFirstOfTwoReplies() {
        List<CompletionStage<Object>> replies = IntStream.range(0, 200)
                .mapToObj(ask -> entities.entity("id " + ask).<Object>ask(replyTo -> new Burst(2, replyTo), PATIENCE))
                .toList();

        assertThat(replies).allMatch(reply -> ((Row) get(reply)).number() == 0);
    }

    @Test
    void theDispatcherOfTheParentIsNotTheToolkitsOwn() {
        EntityType<Echo> type = EntityType.<Echo>of(
                        "parent",
                        Echo.class,
                        1,
                        entity -> Behaviors.receiveMessage(echo -> {
                            echo.replyTo().tell(Thread.currentThread().getName());
                            return Behaviors.same();
                        }))
                .withDispatcher(DispatcherSelector.sameAsParent());

        Object thread =
                get(host.coordination.entities(type).entity("ann").ask(replyTo -> new Echo("", replyTo), PATIENCE));

        assertThat(thread).asString().contains("default-dispatcher");
    }

    @Test
    void aDispatcherWithoutThreadsFailsEachAsk() {
        EntityType<String> type = EntityType.<String>of("threadless", String.class, 1, entity -> Behaviors.ignore())
                .withDispatcher(DispatcherSelector.fromConfig("empty"));

        assertThatThrownBy(
                        () -> get(host.coordination.entities(type).entity("ann").ask(replyTo -> "", PATIENCE)))
                .hasMessageContaining("before its first message");
    }
}
