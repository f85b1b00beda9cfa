package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.PostStop;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.Behaviors;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Entities;
import io.murmuration.consensus.EntityContext;
import io.murmuration.consensus.EntityType;
import io.murmuration.consensus.SingletonWorker;
import io.murmuration.consensus.WorkerEvent;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.Reason;
import io.murmuration.membership.WireMessage;
import io.murmuration.testkit.junit.MurmurationTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import scala.NotImplementedError;

@Tag("cluster")
@MurmurationTest(nodes = 3)
class EntitiesTest {

    interface Command {}

    record Note(String text, ActorRef<String> replyTo) implements Command, WireMessage {}

    record Count(int number) implements Command, WireMessage {}

    record Local(ActorRef<String> replyTo) implements Command {}

    /** Its accessor fails while it is written. */
    record Unwritable(ActorRef<String> replyTo) implements Command, WireMessage {

        @Override
        public ActorRef<String> replyTo() {
            throw new NotImplementedError("cannot be written");
        }
    }

    /** It is written without a text, and its constructor fails while it is read. */
    record Unreadable(String text, ActorRef<String> replyTo) implements Command, WireMessage {

        Unreadable {
            if (text.isEmpty()) {
                throw new NoClassDefFoundError("cannot be read");
            }
        }

        @Override
        public String text() {
            return "";
        }
    }

    record Finish() implements Command {}

    record Life(Node node, EntityContext entity, ActorRef<Command> self, ActorRef<String> child) {}

    private static final Duration LONG = Duration.ofSeconds(50);

    private final List<Life> lives = new ArrayList<>();
    private final List<String> log = new ArrayList<>();
    private final Map<String, List<Integer>> counts = new TreeMap<>();
    private final List<WorkerEvent> events = new ArrayList<>();
    private UnaryOperator<EntityType<Command>> options = type -> type;
    private Cluster cluster;

    @BeforeEach
    void keep(Cluster started) {
        cluster = started;
    }

    private Entities<Command> at(Node node) {
        return node.coordination()
                .entities(options.apply(EntityType.of("notes", Command.class, 32, entity -> start(node, entity))
                        .withListener(events::add)));
    }

    private Behavior<Command> start(Node node, EntityContext entity) {
        if (entity.id().equals("broken")) {
            throw new IllegalStateException("as the test wants");
        }
        return Behaviors.setup(context -> {
            Behavior<String> child = Behaviors.receiveMessage(text -> {
                log.add("child " + text);
                return Behaviors.same();
            });
            lives.add(
                    new Life(node, entity, context.getSelf(), context.spawn(Coordination.guardChild(child), "child")));
            return Behaviors.receive(Command.class)
                    .onMessage(Note.class, note -> onNote(node, entity, note))
                    .onMessage(Count.class, count -> {
                        counts.computeIfAbsent(entity.id(), id -> new ArrayList<>())
                                .add(count.number());
                        return count.number() % 7 == 0 ? Behaviors.stopped() : Behaviors.same();
                    })
                    .onSignal(PostStop.class, signal -> {
                        log.add("stopped " + entity.id());
                        return Behaviors.same();
                    })
                    .build();
        });
    }

    private static Behavior<Command> onNote(Node node, EntityContext entity, Note note) {
        if (note.text().equals("throw")) {
            throw new IllegalStateException("as the test wants");
        }
        if (note.text().equals("error")) {
            throw new NotImplementedError("as the test wants");
        }
        note.replyTo().tell(entity.id() + " at " + node.name());
        return Behaviors.same();
    }

    private void startAll() {
        cluster.nodes().forEach(this::at);
        cluster.time().advance(Duration.ofSeconds(3));
    }

    private CompletionStage<String> ask(Node node, String id, String text) {
        return at(node).entity(id).ask(replyTo -> new Note(text, replyTo), LONG);
    }

    private Life life(String id) {
        cluster.await(ask(cluster.node(1), id, ""));
        return lives.stream()
                .filter(life -> life.entity().id().equals(id))
                .reduce((first, last) -> last)
                .orElseThrow();
    }

    private Node otherThan(Node node) {
        return cluster.node(node == cluster.node(1) ? 2 : 1);
    }

    private void failsAtOnce(CompletionStage<String> reply, Reason reason, String text) {
        cluster.time().advance(Duration.ofMillis(10));
        assertThat(reply.toCompletableFuture()).isCompletedExceptionally();
        assertThatThrownBy(() -> cluster.await(reply))
                .isInstanceOfSatisfying(CoordinationException.class, failure -> {
                    assertThat(failure.reason()).isEqualTo(reason);
                    assertThat(failure.outcome())
                            .isEqualTo(reason == Reason.MACHINE ? Outcome.UNKNOWN : Outcome.NOT_DONE);
                })
                .hasMessageContaining(text);
    }

    @Test
    void eachIdRunsOnceAndWritesNothingToTheStore() {
        startAll();
        long revision = cluster.await(cluster.node(1).coordination().kv().put("a", ""));
        List<String> ids = List.of("ann", "..", "a/b#c", "$a", "ä ö%", "x".repeat(512), "?");

        for (String id : ids) {
            assertThat(cluster.nodes().stream()
                            .map(node -> cluster.await(ask(node, id, "")))
                            .distinct())
                    .singleElement()
                    .asString()
                    .startsWith(id);
        }

        assertThat(lives).hasSameSizeAs(ids);
        assertThat(cluster.await(cluster.node(1).coordination().kv().put("a", "")))
                .isEqualTo(revision + 1);
        assertThat(cluster.nodes())
                .extracting(node -> at(node).stats().slotsHere())
                .containsExactlyInAnyOrder(10, 11, 11);
    }

    @Test
    void whileNodesComeAndLeaveNoMessageIsLostOrOvertaken() {
        Entities<Command> sender = at(cluster.node(1));
        for (int number = 0; number < 60; number++) {
            for (int id = 0; id < 20; id++) {
                sender.entity("id" + id).tell(new Count(number));
            }
            switch (number) {
                case 10 -> at(cluster.node(2));
                case 12 -> at(cluster.node(3));
                case 40 -> cluster.node(2).coordination().stopWorkers(LONG);
                default -> {}
            }
            cluster.time().advance(Duration.ofMillis(number % 10 < 5 ? 1 : 60));
        }
        cluster.time().advance(Duration.ofSeconds(1));

        assertThat(lives).extracting(Life::node).contains(cluster.node(2), cluster.node(3));
        assertThat(counts.values())
                .hasSize(20)
                .containsOnly(IntStream.range(0, 60).boxed().toList());
        assertThat(at(cluster.node(2)).stats().slotsHere()).isZero();
    }

    @Test
    void afterAPauseNeitherAnEntityNorItsGuardedChildHandlesAMessage() {
        startAll();
        Life old = life("ann");
        old.child().tell("before");
        cluster.time().advance(Duration.ofMillis(10));
        cluster.faults().pause(old.node());
        old.self().tell(new Count(1));
        old.child().tell("after");
        cluster.time().advance(Duration.ofSeconds(8));

        assertThat(cluster.await(ask(otherThan(old.node()), "ann", "")))
                .doesNotEndWith(old.node().name());
        cluster.faults().resume(old.node());
        cluster.time().advance(Duration.ofSeconds(10));

        assertThat(counts).isEmpty();
        assertThat(log).contains("child before", "stopped ann").doesNotContain("child after");
        assertThat(life("ann").entity().token()).isGreaterThan(old.entity().token());
        assertThat(at(old.node()).stats().slotsHere()).isBetween(10, 11);
    }

    @Test
    void anActorThatWatchesLearnsOfNoEndAfterAPause() {
        List<ActorRef<String>> watched = new ArrayList<>();
        for (Node node : cluster.nodes()) {
            node.coordination()
                    .singleton(SingletonWorker.of(
                            "watcher",
                            String.class,
                            token -> Behaviors.setup(context -> {
                                watched.add(context.spawn(
                                        Behaviors.<String>receiveMessage(any -> Behaviors.stopped()), "child"));
                                context.watch(watched.get(watched.size() - 1));
                                log.add(node.name());
                                return Behaviors.receive(String.class)
                                        .onSignal(Terminated.class, end -> {
                                            log.add("end");
                                            return Behaviors.same();
                                        })
                                        .build();
                            })));
        }
        cluster.await("it runs", () -> !log.isEmpty());
        Node first = cluster.nodes().stream()
                .filter(node -> node.name().equals(log.get(0)))
                .findAny()
                .orElseThrow();
        cluster.faults().pause(first);
        watched.get(0).tell("stop");
        cluster.await("it runs elsewhere", () -> log.size() == 2);
        cluster.faults().resume(first);
        cluster.time().advance(Duration.ofSeconds(2));

        assertThat(log).doesNotContain("end");
    }

    @Test
    @Tag("slow")
    void moreSlotsThanANodeAsksForAtOnceAllFindANode() {
        EntityType<String> many = EntityType.of("many", String.class, 600, entity -> Behaviors.ignore());
        List<Entities<String>> all = cluster.nodes().stream()
                .map(node -> node.coordination().entities(many))
                .toList();

        cluster.await(
                "each has its share",
                () -> all.stream().allMatch(each -> each.stats().slotsHere() == 200));
        cluster.faults().crash(cluster.node(3));
        cluster.await(
                "two have all",
                () -> all.get(0).stats().slotsHere() == 300
                        && all.get(0).stats().slotsUnplaced() == 0);
    }

    @Test
    void anEntityStopsWhenItIsIdleOrAsksOrIsOneTooMany() {
        options = type -> type.withIdleTimeout(Duration.ofSeconds(20)).withMaxActive(2);
        life("a");
        life("b");
        life("a");
        life("c").entity().passivate();
        cluster.time().advance(Duration.ofSeconds(19));
        assertThat(log).containsExactly("stopped b", "stopped c");

        cluster.time().advance(Duration.ofSeconds(2));
        assertThat(log).containsExactly("stopped b", "stopped c", "stopped a");
    }

    @Test
    void messagesWaitForAnEntityThatIgnoresItsStopMessageAndOthersFindRoom() {
        options = type -> type.withBuffer(10).withStopMessage(new Finish(), Duration.ofSeconds(2));
        life("ann").entity().passivate();
        List<CompletableFuture<String>> waiting = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            waiting.add(ask(cluster.node(1), "ann", "").toCompletableFuture());
        }

        failsAtOnce(ask(cluster.node(1), "ann", ""), Reason.OVERLOADED, "withBuffer");
        life("bob");
        assertThat(waiting).noneMatch(CompletableFuture::isDone);
        waiting.forEach(cluster::await);
        assertThat(lives).extracting(life -> life.entity().id()).containsExactly("ann", "bob", "ann");
        assertThat(events).filteredOn(WorkerEvent.Dropped.class::isInstance).hasSize(1);
    }

    @Test
    void anEntityThatMissesTheDeadlineOfItsStopMessageIsLogged() {
        options = type -> type.withStopMessage(new Finish(), Duration.ofSeconds(2));
        Logger logger = (Logger) LoggerFactory.getLogger("io.murmuration.consensus.internal.worker.WorkerReports");
        ListAppender<ILoggingEvent> logged = new ListAppender<>();
        logged.start();
        logger.addAppender(logged);
        try {
            life("ann b").entity().passivate();
            cluster.time().advance(Duration.ofSeconds(5));
        } finally {
            logger.detachAppender(logged);
        }

        assertThat(logged.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .singleElement()
                .asString()
                .contains("stopped before they had finished", "entities=notes count=1", "ann b");
    }

    @Test
    void anErrorOfASerializerFailsOnlyItsMessage() {
        startAll();
        Node far = otherThan(life("ann").node());

        failsAtOnce(at(far).entity("ann").ask(Unwritable::new, LONG), Reason.MALFORMED, "cannot be written");
        failsAtOnce(
                at(far).entity("ann").ask(replyTo -> new Unreadable("text", replyTo), LONG),
                Reason.MALFORMED,
                "cannot be read");

        assertThat(cluster.await(ask(far, "ann", ""))).startsWith("ann");
        assertThat(lives).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"missing", "malformed."})
    void aDispatcherThatIsNotConfiguredFailsEachAskAtOnce(String name) {
        options = type -> type.withDispatcher(DispatcherSelector.fromConfig(name));
        startAll();

        for (Node node : cluster.nodes()) {
            failsAtOnce(ask(node, "ann", ""), Reason.UNAVAILABLE, "before its first message");
        }
    }

    @Test
    void aSingletonWhoseFactoryThrowsAnErrorIsStartedAgain() {
        cluster.node(1).coordination().singleton(SingletonWorker.of("clerk", Command.class, token -> {
            log.add("created");
            if (log.size() == 1) {
                throw new AssertionError("as the test wants");
            }
            if (log.size() == 2) {
                throw new NotImplementedError("as the test wants");
            }
            return Behaviors.empty();
        }));

        cluster.time().advance(Duration.ofSeconds(30));

        assertThat(log).containsExactly("created", "created", "created");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSingletonThatIsHandedOverReportsOneStop(boolean failing) {
        Coordination coordination = cluster.node(1).coordination();
        coordination.singleton(SingletonWorker.of("clerk", Command.class, token -> {
                    if (failing) {
                        throw new IllegalStateException("as the test wants");
                    }
                    return Behaviors.<Command>ignore();
                })
                .withListener(events::add));
        cluster.time().advance(Duration.ofSeconds(5));

        assertThat(cluster.await(coordination.handOver("clerk"))).isTrue();
        cluster.time().advance(Duration.ofSeconds(30));

        assertThat(events)
                .extracting(event -> event.getClass().getSimpleName())
                .containsExactly("Started", "Stopped", "Started");
    }

    @Test
    void badInputFailsAtOnceAndHarmsNoOtherMessage() {
        startAll();
        Node far = otherThan(life("ann").node());
        for (String id : List.of("", "x".repeat(513), "\ud800")) {
            assertThatThrownBy(() -> at(far).entity(id)).hasMessageContaining("the id of an entity");
        }

        CompletionStage<String> local = at(far).entity("ann").ask(Local::new, LONG);
        CompletionStage<String> large = ask(far, "ann", "x".repeat(300_000));
        CompletionStage<String> thrown = ask(far, "ann", "throw");
        CompletionStage<String> good = ask(far, "ann", "x".repeat(200_000));

        failsAtOnce(local, Reason.MALFORMED, "WireMessage");
        failsAtOnce(large, Reason.TOO_LARGE, "maximum-frame-size");
        failsAtOnce(thrown, Reason.MACHINE, "as the test wants");
        failsAtOnce(ask(far, "ann", "error"), Reason.MACHINE, "NotImplementedError");
        failsAtOnce(ask(far, "broken", ""), Reason.UNAVAILABLE, "before its first message");
        assertThat(cluster.await(good)).startsWith("ann");
    }
}
