package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.StashBuffer;
import akka.persistence.typed.PersistenceId;
import akka.persistence.typed.javadsl.CommandHandler;
import akka.persistence.typed.javadsl.EventHandler;
import akka.persistence.typed.javadsl.EventSourcedBehavior;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.EntityContext;
import io.murmuration.consensus.EntityRef;
import io.murmuration.consensus.EntityType;
import io.murmuration.consensus.Guards;
import io.murmuration.membership.member.Tags;
import io.murmuration.testkit.junit.MurmurationTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The calls of an unstashed message belong to it, and not to the one that has unstashed it. */
@Tag("cluster")
@MurmurationTest(nodes = 1, config = """
        akka.persistence.journal.plugin = rows
        akka.persistence.snapshot-store.plugin = akka.persistence.no-snapshot-store
        akka.persistence.no-snapshot-store.plugin-dispatcher = akka.actor.default-dispatcher
        akka.persistence.typed.stash-capacity = 3
        rows.class = "io.murmuration.testkit.cluster.StopSignalTest$Journal"
        rows.plugin-dispatcher = akka.actor.default-dispatcher
        """)
class StashedWorkTest {

    private static final Duration SECOND = Duration.ofSeconds(1);

    private final List<String> handled = new ArrayList<>();
    private Function<EntityContext, Behavior<String>> behavior = entity -> new Gate(entity, false);
    private Cluster cluster;

    @BeforeEach
    void keep(Cluster started) {
        cluster = started;
    }

    private EntityRef<String> ann() {
        return cluster.node(1).coordination().entities(type()).entity("ann");
    }

    private EntityType<String> type() {
        return EntityType.of("account", String.class, 1, behavior);
    }

    private void tell(String... messages) {
        for (String message : messages) {
            ann().tell(message);
            cluster.time().advance(SECOND.multipliedBy(2));
        }
    }

    private void settle() {
        cluster.time().advance(SECOND.multipliedBy(40));
    }

    /** A message "set X" sets the reminder to X. The work of "bill" and "go" fails once. */
    private void handle(EntityContext entity, String message) {
        handled.add(message);
        boolean isFirst = Collections.frequency(handled, message) == 1;
        if (message.equals("throw")) {
            throw new IllegalStateException("as the test wants");
        } else if (message.equals("overflow")) {
            throw new StackOverflowError("as the test wants");
        } else if (message.equals("hang")) {
            entity.confirmAfter(new CompletableFuture<>());
        } else if (isFirst && List.of("bill", "go").contains(message)) {
            entity.confirmAfter(CompletableFuture.failedStage(new IllegalStateException("as the test wants")));
        }
        if (message.startsWith("set ") || message.equals("bill")) {
            entity.remind("r", SECOND, message.equals("bill") ? "next" : message.substring(4));
        }
    }

    private Behavior<String> ready(EntityContext entity) {
        return Behaviors.receiveMessage(message -> {
            handle(entity, message);
            return Behaviors.same();
        });
    }

    /** Stashes until a message that begins with "open". It takes "now X" as X at once. */
    private Behavior<String> loading(EntityContext entity, Behavior<String> next) {
        return Behaviors.withStash(
                5_000,
                stash -> Behaviors.receiveMessage(message -> {
                    if (message.equals("open and set")) {
                        entity.remind("r", SECOND, "next");
                    }
                    if (message.startsWith("open")) {
                        return Guards.unstashAll(stash, next);
                    } else if (message.startsWith("now ")) {
                        handle(entity, message.substring(4));
                    } else {
                        stash.stash(message);
                    }
                    return Behaviors.same();
                }));
    }

    /** Does the same by its effects until "go" or "open", and writes before each message. */
    private final class Gate extends EventSourcedBehavior<String, Integer, Integer> {

        private final EntityContext entity;
        private boolean isOpen;

        Gate(EntityContext entity, boolean isOpen) {
            super(PersistenceId.ofUniqueId("stashed-work"));
            this.entity = entity;
            this.isOpen = isOpen;
        }

        @Override
        public Integer emptyState() {
            return 0;
        }

        @Override
        public CommandHandler<String, Integer, Integer> commandHandler() {
            return (_, command) -> {
                if (command.startsWith("now ")) {
                    return Effect().none().thenRun(() -> handle(entity, command.substring(4)));
                } else if (isOpen && command.equals("bad")) {
                    handled.add(command);
                    throw new IllegalArgumentException("as the test wants");
                } else if (isOpen && command.startsWith("look ")) {
                    return Effect().none().thenRun(() -> handled.add(command));
                } else if (command.startsWith("read ")) {
                    return Effect().none().thenRun(() -> handled.add(command));
                } else if (List.of("go", "open").contains(command)) {
                    isOpen = true;
                    return Effect()
                            .persist(1)
                            .thenRun(() -> handle(entity, command))
                            .thenUnstashAll();
                }
                return isOpen
                        ? Effect().persist(1).thenRun(() -> handle(entity, command))
                        : Effect().stash();
            };
        }

        @Override
        public EventHandler<Integer, Integer> eventHandler() {
            return Integer::sum;
        }
    }

    @Test
    void theTellsThatAPersistentActorHasStashedAreReportedAsItStops() {
        tell("a", "b");

        cluster.await(cluster.node(1).membership().updateTags(Tags.none().with("drained", "true")));
        settle();

        assertThat(cluster.node(1).coordination().entities(type()).stats().unknown())
                .isEqualTo(2);
    }

    /** Has a stash of its own in a field, and stops after a write. */
    private static final class Hoarder extends EventSourcedBehavior<String, Integer, Integer> {

        private final StashBuffer<String> stash;
        private boolean isOpen;

        Hoarder(StashBuffer<String> stash) {
            super(PersistenceId.ofUniqueId("hoarder"));
            this.stash = stash;
        }

        @Override
        public Integer emptyState() {
            return 0;
        }

        @Override
        public CommandHandler<String, Integer, Integer> commandHandler() {
            return newCommandHandlerBuilder()
                    .forAnyState()
                    .onCommand("end"::equals, _ -> Effect().persist(1).thenStop())
                    .onCommand("by effect"::equals, _ -> Effect().stash())
                    .onCommand(
                            "after write"::equals,
                            command -> Effect().persist(1).thenRun(() -> stash.stash(command)))
                    .onCommand(
                            "copied after write"::equals,
                            command -> Effect().persist(List.of(1, 2)).thenRun(() -> stash.stash("copy of " + command)))
                    .onCommand(
                            "moved after write"::equals,
                            command -> isOpen
                                    ? Effect().persist(1).thenRun(() -> stash.stash(command))
                                    : Effect().stash())
                    .onCommand("open"::equals, _ -> {
                        isOpen = true;
                        return Effect().unstashAll();
                    })
                    .onAnyCommand(command -> {
                        stash.stash(command);
                        return Effect().none();
                    });
        }

        @Override
        public EventHandler<Integer, Integer> eventHandler() {
            return Integer::sum;
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"pay", "after write", "copied after write", "moved after write"})
    void bothStashesOfAPersistentActorAreSeenAlsoIfItStopsAfterAWrite(String stored) {
        Iterator<Boolean> isFirstLife = List.of(true, false).iterator();
        behavior = entity -> isFirstLife.next() ? Behaviors.withStash(10, Hoarder::new) : ready(entity);
        tell("by effect", "in field");
        cluster.await(ann().send(stored));
        cluster.time().advance(Duration.ofSeconds(3));

        tell("open", "end");
        settle();

        assertThat(handled).containsExactly(stored);
        assertThat(cluster.node(1).coordination().entities(type()).stats().unknown())
                .isEqualTo(2);
    }

    @Test
    void aReplacedReminderDoesNotEndTheChainOfTheNewOne() {
        behavior = entity -> loading(entity, ready(entity));
        tell("now set set stale", "now set open and set");
        settle();

        assertThat(handled).containsOnlyOnce("set stale", "next").doesNotContain("stale");
    }

    @Test
    void aReminderThatAStashedTellSetsStaysIfTheWorkOfItsTriggerFails() {
        tell("set later", "now set go");
        settle();

        assertThat(handled).containsOnlyOnce("later");
    }

    @Test
    void aMessageThatUnstashesAfterItsWriteDoesNotWaitForTheWorkOfOthers() {
        tell("hang");
        cluster.await(ann().send("open"));
        cluster.await(ann().send("next"));
        settle();

        assertThat(handled).containsExactly("open", "hang", "next");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void failedWorkIsRepeatedIfItsReminderWentToAnActorThatWasNotReady(boolean isPersistent) {
        behavior = entity -> loading(
                entity,
                isPersistent
                        ? new Gate(entity, true)
                        : Behaviors.supervise(ready(entity))
                                .onFailure(SupervisorStrategy.restartWithBackoff(SECOND, SECOND, 0)));
        tell(isPersistent ? "first" : "throw", "now set bill", "last", "open", "after");
        settle();

        assertThat(handled).containsSubsequence("bill", "last", "after").containsSubsequence("bill", "bill", "next");
        assertThat(handled).containsOnlyOnce("last", "next");
    }

    @Test
    void alsoIfASignalHasEndedTheStashing() {
        behavior = entity -> Behaviors.setup(context -> Behaviors.withStash(
                10,
                stash -> Behaviors.receive(String.class)
                        .onMessageEquals("subscribe", () -> {
                            entity.remind("r", SECOND, "bill");
                            return Behaviors.same();
                        })
                        .onMessageEquals("load", () -> {
                            context.watch(context.spawnAnonymous(Behaviors.stopped()));
                            return Behaviors.same();
                        })
                        .onAnyMessage(message -> {
                            stash.stash(message);
                            return Behaviors.same();
                        })
                        .onSignal(Terminated.class, _ -> Guards.unstashAll(stash, ready(entity)))
                        .build()));
        tell("subscribe", "load");
        settle();

        assertThat(handled).containsExactly("bill", "bill", "next");
    }

    @Test
    void thousandsOfTellsReachAPersistentActorThatHasYetToRecover() {
        behavior = entity -> loading(entity, new Gate(entity, true));
        List<String> reads =
                IntStream.range(0, 3_000).mapToObj(i -> "read " + i).toList();
        reads.forEach(each -> ann().tell(each));
        tell("open");
        settle();

        assertThat(handled).isEqualTo(reads);
    }

    @Test
    void tellsOutlastTwoBackoffsOfTheBehaviorThatGetsTheStash() {
        behavior = entity -> loading(entity, withBackoff(ready(entity)));
        tell("throw", "a", "throw", "b", "open");
        settle();

        assertThat(handled).containsExactly("throw", "a", "throw", "b");
    }

    private static Behavior<String> withBackoff(Behavior<String> inner) {
        return Behaviors.supervise(inner).onFailure(SupervisorStrategy.restartWithBackoff(SECOND, SECOND, 0));
    }

    @Test
    void alsoAfterThatBehaviorHasEmptiedAStashOfItsOwn() {
        behavior = entity -> loading(
                entity,
                withBackoff(Behaviors.withStash(
                        10,
                        stash -> Behaviors.receiveMessage(message -> {
                            if (message.equals("flush")) {
                                return Guards.unstashAll(stash, ready(entity));
                            }
                            handle(entity, message);
                            return Behaviors.same();
                        }))));
        tell("flush", "throw", "a", "throw", "b", "open");
        settle();

        assertThat(handled).containsExactly("throw", "a", "throw", "b");
    }

    @Test
    void tellsKeepTheirOrderIfOneThatIsUnstashedToSameMakesTheActorPersistent() {
        behavior = entity -> loading(entity, Behaviors.withStash(10, stash -> {
            AtomicBoolean isLocked = new AtomicBoolean(true);
            return Behaviors.receiveMessage(message -> {
                if (message.equals("unlock")) {
                    isLocked.set(false);
                    return Guards.unstashAll(stash, Behaviors.same());
                } else if (isLocked.get()) {
                    stash.stash(message);
                    return Behaviors.same();
                }
                return new Gate(entity, true);
            });
        }));
        tell("open", "create", "a", "b", "c", "unlock", "d");

        assertThat(handled).containsExactly("a", "b", "c", "d");
    }

    @ParameterizedTest
    @ValueSource(strings = {"restart", "backoff", "none"})
    void aHandledMessageDoesNotComeAgainBecauseALaterOneOfItsStashThrows(String supervision) {
        SupervisorStrategy strategy = supervision.equals("restart")
                ? SupervisorStrategy.restart()
                : SupervisorStrategy.restartWithBackoff(SECOND, SECOND, 0);
        behavior = entity -> loading(
                entity,
                supervision.equals("none")
                        ? ready(entity)
                        : Behaviors.supervise(ready(entity)).onFailure(strategy));
        cluster.await(ann().send("pay"));
        cluster.time().advance(SECOND);

        tell("throw", "open", "open");
        settle();

        assertThat(handled).containsOnlyOnce("pay", "throw");
    }

    @Test
    void norBecauseAnEarlierOneHasThrown() {
        behavior =
                entity -> loading(entity, Behaviors.supervise(ready(entity)).onFailure(SupervisorStrategy.restart()));
        tell("throw");
        cluster.await(ann().send("pay"));
        cluster.time().advance(SECOND);

        tell("open");
        settle();

        assertThat(handled).containsExactly("throw", "pay");
    }

    /** The same holds for a timer, which virtual time never lets fall due beside other work. */
    @Test
    void aMessageThatHasWaitedForABackoffWithdrawsANoticeThatCameAfterIt() {
        behavior = entity -> Behaviors.setup(context -> {
            ActorRef<String> gone = context.spawnAnonymous(Behaviors.setup(_ -> Behaviors.stopped()));
            Behavior<String> work = Behaviors.receiveMessage(message -> {
                handle(entity, message);
                if (message.equals("watch")) {
                    context.watchWith(gone, "ended");
                } else if (message.equals("unwatch")) {
                    context.unwatch(gone);
                }
                return Behaviors.same();
            });
            return loading(
                    entity,
                    Behaviors.supervise(work).onFailure(SupervisorStrategy.restartWithBackoff(SECOND, SECOND, 0)));
        });
        tell("throw", "watch", "a", "b", "unwatch", "open", "last");

        assertThat(handled).containsExactly("throw", "watch", "a", "b", "unwatch", "last");
    }

    /** The entity watches a child, which its first message stops. */
    private void watchAChild(boolean stopsChildren) {
        behavior = entity -> Behaviors.setup(context -> {
            ActorRef<String> helper = context.spawnAnonymous(Behaviors.receiveMessage(_ -> Behaviors.stopped()));
            context.watch(helper);
            Behavior<String> work = Behaviors.receive(String.class)
                    .onAnyMessage(message -> {
                        if (message.equals("throw") && stopsChildren) {
                            context.spawnAnonymous(Behaviors.empty());
                        }
                        helper.tell("stop");
                        handle(entity, message);
                        if (message.equals("unwatch")) {
                            context.unwatch(helper);
                        }
                        return Behaviors.same();
                    })
                    .onSignal(Terminated.class, _ -> handled.add("ended") ? Behaviors.same() : Behaviors.stopped())
                    .build();
            return loading(
                    entity,
                    Behaviors.supervise(work)
                            .onFailure(SupervisorStrategy.restartWithBackoff(SECOND, SECOND, 0)
                                    .withStopChildren(stopsChildren)));
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theEndOfAChildComesAfterTheMessagesThatWaitForABackoff(boolean stopsChildren) {
        watchAChild(stopsChildren);
        tell("throw", "a", "b", "open");

        // A restart that stops the children ends their watches too.
        assertThat(handled).isEqualTo(stopsChildren ? List.of("throw", "a", "b") : List.of("throw", "a", "b", "ended"));
    }

    @Test
    void aMessageThatWaitsBeforeThatNoticeCanWithdrawIt() {
        watchAChild(false);
        tell("throw", "unwatch", "open", "last");

        assertThat(handled).containsExactly("throw", "unwatch", "last");
    }

    @Test
    void anEntityIsNotIdleWhileItWorksThroughItsStash() {
        EntityRef<String> busy = cluster.node(1)
                .coordination()
                .entities(EntityType.of("busy", String.class, 1, entity -> loading(entity, new Gate(entity, true)))
                        .withIdleTimeout(SECOND.multipliedBy(2))
                        .withStopMessage("bye", SECOND))
                .entity("ann");
        List<String> writes =
                IntStream.range(0, 100).mapToObj(i -> "write " + i).toList();
        writes.forEach(busy::tell);
        busy.tell("open");
        settle();

        assertThat(handled).containsSequence(writes);
    }

    private static Behavior<String> resuming(Behavior<String> inner) {
        return Behaviors.supervise(Behaviors.supervise(inner)
                        .onFailure(IllegalArgumentException.class, SupervisorStrategy.resume()))
                .onFailure(SupervisorStrategy.restart());
    }

    @ParameterizedTest
    @ValueSource(strings = {"bad,look 1,write", "look 1,bad,look 2", "bad,bad,look 1", "write,look 1,bad"})
    void aPersistentChildThatResumesGoesOnWithTheCommandsThatHaveWaitedForAWrite(String waiting) {
        behavior = entity -> Behaviors.setup(context -> {
            ActorRef<String> child = context.spawnAnonymous(Coordination.guardChild(resuming(new Child())));
            return Behaviors.receiveMessage(commands -> {
                Arrays.stream(commands.split(",")).forEach(child::tell);
                return Behaviors.same();
            });
        });
        tell("look 0", "write," + waiting);
        assertThat(String.join(",", handled)).isEqualTo("look 0,write," + waiting);

        tell("look 9");
        assertThat(handled).endsWith("look 9");
    }

    @ParameterizedTest
    @ValueSource(strings = {"entity", "child", "supervisor around the guard"})
    void aPersistentActorThatWouldResumeWithinAWriteFailsInstead(String form) {
        behavior = _ -> form.equals("entity")
                ? resuming(new Child())
                : Behaviors.setup(context -> {
                    ActorRef<String> child = context.spawnAnonymous(
                            form.equals("child")
                                    ? Coordination.guardChild(resuming(new Child()))
                                    : resuming(Coordination.guardChild(new Child())));
                    context.watch(child);
                    return Behaviors.receiveMessage(command -> {
                        child.tell(command);
                        return Behaviors.same();
                    });
                });

        tell("write", "write and throw", "look");
        settle();

        assertThat(handled).containsExactly("write", "write and throw", "look");
    }

    @Test
    void aPersistentChildThatWouldResumeWithoutItsInterceptorFailsInstead() {
        SupervisorStrategy once = SupervisorStrategy.restart().withLimit(1, Duration.ofDays(1));
        behavior = _ -> Behaviors.setup(context -> {
            ActorRef<String> child = context.spawnAnonymous(Coordination.guardChild(
                    resuming(Behaviors.<String>supervise(new Child()).onFailure(RuntimeException.class, once))));
            context.watch(child);
            return Behaviors.receiveMessage(commands -> {
                Arrays.stream(commands.split(",")).forEach(child::tell);
                return Behaviors.same();
            });
        });

        tell("look 1", "bad", "write,bad", "look 2");
        settle();

        assertThat(handled).containsExactly("look 1", "bad", "write", "bad", "look 2");
    }

    private final class Child extends EventSourcedBehavior<String, Integer, Integer> {

        Child() {
            super(PersistenceId.ofUniqueId("child"));
        }

        @Override
        public Integer emptyState() {
            return 0;
        }

        @Override
        public CommandHandler<String, Integer, Integer> commandHandler() {
            return (_, command) -> {
                handled.add(command);
                if (command.equals("bad")) {
                    throw new IllegalArgumentException("as the test wants");
                }
                if (command.equals("write and throw")) {
                    return Effect().persist(List.of(1, 1)).thenRun(() -> {
                        throw new IllegalArgumentException("as the test wants");
                    });
                }
                return command.equals("write") ? Effect().persist(1) : Effect().none();
            };
        }

        @Override
        public EventHandler<Integer, Integer> eventHandler() {
            return Integer::sum;
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"bad,look 1,a", "look 1,bad,look 2", "a,look 1,bad"})
    void aPersistentEntityThatResumesGoesOnWithTheCommandsThatItHasStashed(String stashed) {
        behavior = entity -> resuming(new Gate(entity, false));
        tell(stashed.split(","));
        tell("open");
        assertThat(String.join(",", handled)).isEqualTo("open," + stashed);

        tell("look 9");
        assertThat(handled).endsWith("look 9");
    }

    @Test
    void aMessageComesAgainIfItFindsTheStashOfAPersistentActorFull() {
        behavior = entity -> loading(entity, new Gate(entity, false));
        tell("a", "b", "c");
        cluster.await(ann().send("pay"));
        cluster.time().advance(SECOND);
        ann().tell("open");
        tell("go");
        settle();

        assertThat(handled).containsExactly("go", "a", "b", "c", "pay");
    }

    @Test
    void aStashedMessageThatOverflowsTheStackIsSetAsideAndEndsNoProcess() {
        behavior = entity -> Behaviors.setup(context -> {
            context.scheduleOnce(Duration.ofMillis(300), context.getSelf(), "open");
            return loading(entity, ready(entity));
        });
        cluster.await(ann().send("overflow"));
        cluster.await(ann().send("after"));
        settle();

        assertThat(handled).containsExactly("overflow", "overflow", "overflow", "overflow", "overflow", "after");
    }
}
