package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.Behaviors;
import io.murmuration.consensus.Effect;
import io.murmuration.consensus.Entities;
import io.murmuration.consensus.EntityContext;
import io.murmuration.consensus.EntityRef;
import io.murmuration.consensus.EntityType;
import io.murmuration.consensus.api.MissedTicks;
import io.murmuration.consensus.durable.EntityCodec;
import io.murmuration.consensus.durable.EntityCommand;
import io.murmuration.testkit.cluster.Notebooks.Command;
import io.murmuration.testkit.cluster.Notebooks.Note;
import io.murmuration.testkit.junit.MurmurationTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reminders and entities that are kept alive, durable or not. */
@Tag("cluster")
@MurmurationTest(nodes = 3)
class RemindersTest {

    private static final Duration TEN = Duration.ofSeconds(10);

    private final List<String> log = new ArrayList<>();
    private final Map<String, EntityContext> contexts = new HashMap<>();
    private final Map<String, Node> places = new HashMap<>();
    private CompletableFuture<Boolean> work = new CompletableFuture<>();
    private Cluster cluster;
    private Notebooks books;

    @BeforeEach
    void keep(Cluster started) {
        cluster = started;
        books = new Notebooks(cluster);
    }

    private void pass(int seconds) {
        cluster.time().advance(Duration.ofSeconds(seconds));
    }

    private void stopAllFor(int seconds) {
        cluster.nodes().forEach(cluster.faults()::crash);
        pass(seconds);
        cluster.faults().restart(cluster.nodes().toArray(Node[]::new));
    }

    @Test
    void aReminderStartsItsEntityAtItsTimeAndOnce() {
        books.options = type -> type.withIdleTimeout(Duration.ofSeconds(1));
        books.startAll().run("ann", notes -> Effect.none().remind("r", TEN, new Note("fired")));

        cluster.time().advance(TEN.minusMillis(100));
        assertThat(books.read("ann")).isEmpty();
        cluster.time().advance(Duration.ofMillis(200));
        assertThat(books.read("ann")).isEqualTo("fired");
        pass(30);
        assertThat(books.read("ann")).isEqualTo("fired");
    }

    @Test
    void noneComesAfterItWasCancelledOrReplacedOrItsEntityDeleted() {
        books.startAll();
        for (String id : List.of("cancelled", "replaced", "deleted")) {
            books.run(id, notes -> Effect.save(notes).remind("r", TEN, new Note("old")));
        }
        books.run("cancelled", notes -> Effect.none().forget("r"));
        books.run("replaced", notes -> Effect.none().remind("r", TEN.multipliedBy(2), new Note("new")));
        books.run("deleted", notes -> Effect.delete());
        pass(25);

        assertThat(List.of(books.read("cancelled"), books.read("replaced"), books.read("deleted")))
                .containsExactly("", "new", "");
    }

    @Test
    void missedTicksFollowTheirRuleAfterAllNodesWereDown() {
        books.startAll();
        for (MissedTicks missed : MissedTicks.values()) {
            books.run(
                    missed.name(),
                    notes -> Effect.none().remindEvery("r", Duration.ofMinutes(1), new Note("t"), missed));
        }
        pass(61);
        stopAllFor(180);
        books.startAll();
        pass(15);

        assertThat(List.of(books.read("SKIP"), books.read("LATEST"), books.read("ALL")))
                .containsExactly("t", "t t", "t t t t");
    }

    private Entities<Command> plain(Node node) {
        return node.coordination()
                .entities(EntityType.of("plain", Command.class, 6, entity -> start(node, entity))
                        .withIdleTimeout(Duration.ofSeconds(2)));
    }

    private Behavior<Command> start(Node node, EntityContext entity) {
        contexts.put(entity.id(), entity);
        places.put(entity.id(), node);
        log.add("started");
        return Behaviors.receiveMessage(message -> {
            String text = ((Note) message).text();
            log.add(text);
            if (text.startsWith("work")) {
                entity.confirmAfter(work);
            } else if (text.equals("passivate")) {
                entity.passivate();
            } else if (text.equals("too much")) {
                Note large = new Note("x".repeat(150_000));
                plain(node).entity("bob").send(large);
                plain(node).entity("ann").send(large);
                entity.remind("other", TEN, large);
                entity.forget("r");
            } else if (text.equals("cancel")) {
                entity.confirmAfter(entity.forget("second").thenCompose(stored -> work));
            }
            return text.endsWith("stop") ? Behaviors.stopped() : Behaviors.same();
        });
    }

    private EntityContext started() {
        cluster.nodes().forEach(this::plain);
        pass(3);
        plain(cluster.node(1)).entity("ann").tell(new Note("hello"));
        cluster.await("it runs", () -> log.contains("hello"));
        log.clear();
        return contexts.get("ann");
    }

    @Test
    void anotherEntityGetsItsReminderOnTheNextNode() {
        EntityContext ann = started();
        ann.remind("cancelled", TEN, new Note("cancelled"));
        ann.forget("cancelled");
        cluster.await(ann.remind("r", TEN, new Note("fired")));

        cluster.faults().crash(places.get("ann"));
        pass(30);

        assertThat(log).containsExactly("started", "fired");
    }

    @Test
    void aMessageComesAgainUntilItsWorkHasSucceeded() {
        started();
        cluster.await(plain(cluster.node(1)).entity("ann").send(new Note("work")));
        cluster.await(plain(cluster.node(1)).entity("ann").send(new Note("next")));
        pass(1);
        assertThat(log).containsExactly("work");

        CompletableFuture<Boolean> first = work;
        work = new CompletableFuture<>();
        first.completeExceptionally(new IllegalStateException("as the test wants"));
        cluster.await("it comes again", () -> log.size() == 2);
        // The entity is not idle while it works.
        pass(10);
        work.complete(true);
        pass(10);

        assertThat(log).containsExactly("work", "work", "next");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMessageComesAgainIfASupervisorHasRestartedItsEntity(boolean backsOff) {
        Behavior<Command> failsThrice = Behaviors.receiveMessage(message -> {
            log.add(((Note) message).text());
            if (log.size() <= 3) {
                throw new IllegalStateException("as the test wants");
            }
            return Behaviors.same();
        });
        SupervisorStrategy strategy = backsOff
                ? SupervisorStrategy.restartWithBackoff(Duration.ofMillis(100), TEN, 0)
                : SupervisorStrategy.restart();
        EntityRef<Command> ann = cluster.node(1)
                .coordination()
                .entities(EntityType.of(
                        "supervised",
                        Command.class,
                        1,
                        entity -> Behaviors.supervise(failsThrice).onFailure(strategy)))
                .entity("ann");

        ann.send(new Note("first"));
        ann.send(new Note("next"));
        pass(30);

        assertThat(log).containsExactly("first", "first", "first", "first", "next");
    }

    @Test
    void workThatEndsAfterTheLifeOfItsEntityConfirmsTheMessage() {
        started();
        cluster.await(plain(cluster.node(1)).entity("ann").send(new Note("work and stop")));
        pass(1);
        work.complete(true);
        pass(20);

        assertThat(log).containsExactly("work and stop");
    }

    @Test
    void aMessageThatNoLifeConfirmsIsSetAside() {
        started();
        cluster.await(plain(cluster.node(1)).entity("ann").send(new Note("work and stop")));
        cluster.await(plain(cluster.node(1)).entity("ann").send(new Note("next")));
        pass(70);

        assertThat(log).filteredOn("work and stop"::equals).hasSize(5);
        assertThat(log).endsWith("next");
    }

    @Test
    void anOperatorSkipsAMessageWhoseWorkDoesNotEnd() {
        started();
        cluster.await(plain(cluster.node(1)).entity("ann").send(new Note("work")));
        cluster.await(plain(cluster.node(1)).entity("ann").send(new Note("next")));
        pass(1);

        byte[] skip = EntityCodec.encode(new EntityCommand.Skip("plain", "ann"));
        cluster.await(cluster.leader().coordination().kv().client().command(() -> skip, EntityCodec::decodeResult));
        pass(10);

        assertThat(log).containsExactly("work", "next");
        assertThat(plain(places.get("ann")).stats().active()).isZero();
    }

    @Test
    void aReminderPassesAMessageThatWaitsForItsRetry() {
        books.poisons.add("early");
        books.startAll().run("ann", notes -> Effect.none().remind("r", Duration.ofSeconds(2), new Note("fired")));
        cluster.await(books.entity("ann").send(new Note("early")));
        pass(4);
        cluster.await(books.entity("ann").send(new Note("late")));
        books.poisons.clear();
        pass(10);

        assertThat(books.read("ann")).isEqualTo("fired early late");
    }

    @Test
    @MurmurationTest(nodes = 1, config = "murmuration.consensus.store.quota = 1 MiB")
    void aReminderIsCancelledBehindCallsThatAreRefused() {
        EntityContext ann = started();
        cluster.await(ann.remind("r", TEN, new Note("fired")));
        cluster.await(cluster.node(1).coordination().kv().put("big", "x".repeat(900_000)));

        plain(cluster.node(1)).entity("ann").tell(new Note("too much"));
        pass(15);

        assertThat(log).containsExactly("too much");
    }

    @Test
    void aReminderThatWaitsBehindAnotherCanBeCancelled() {
        EntityContext ann = started();
        ann.remind("first", Duration.ofSeconds(1), new Note("cancel"));
        ann.remind("second", Duration.ofSeconds(1), new Note("cancelled"));
        pass(2);
        work.complete(true);
        pass(2);

        assertThat(log).containsExactly("cancel");
    }

    @Test
    void aLifeThatHasNotBeenToldThatItIsKeptAliveEndsThatToo() {
        cluster.await(started().keepAlive());
        pass(1);

        plain(cluster.node(1)).entity("ann").tell(new Note("stop"));
        plain(cluster.node(1)).entity("ann").tell(new Note("passivate"));
        pass(10);

        assertThat(log).containsExactly("stop", "started", "passivate");
    }

    @Test
    void anEntityThatAsksToBeKeptAliveAsItStartsStaysAwayAfterItHasPassivated() {
        Entities<Command> jobs = cluster.node(1)
                .coordination()
                .entities(EntityType.of(
                                "jobs",
                                Command.class,
                                1,
                                entity -> Behaviors.<Command>withTimers(timers -> {
                                    log.add("started");
                                    contexts.put(entity.id(), entity);
                                    entity.keepAlive();
                                    return Behaviors.receiveMessage(message -> {
                                        if (message.equals(new Note("stop"))) {
                                            timers.startSingleTimer(new Note("stopped"), Duration.ofMillis(200));
                                        }
                                        return message.equals(new Note("stopped"))
                                                ? Behaviors.stopped()
                                                : Behaviors.same();
                                    });
                                }))
                        .withStopMessage(new Note("stop"), TEN));
        jobs.entity("ann").tell(new Note("hello"));
        pass(3);

        contexts.get("ann").passivate();
        pass(10);

        assertThat(log).containsExactly("started");
    }

    @Test
    void anEntityThatIsKeptAliveStartsWithItsSlotUntilItPassivates() {
        cluster.await(started().keepAlive());
        pass(10);
        assertThat(plain(places.get("ann")).stats().active()).isEqualTo(1);

        plain(cluster.node(1)).entity("ann").tell(new Note("stop"));
        pass(3);
        assertThat(log).containsExactly("stop", "started");
        stopAllFor(1);
        plain(cluster.node(1));
        cluster.await("it runs again", () -> log.size() == 3);

        contexts.get("ann").passivate();
        pass(10);
        assertThat(plain(cluster.node(1)).stats().active()).isZero();
        assertThat(log).hasSize(3);
    }
}
