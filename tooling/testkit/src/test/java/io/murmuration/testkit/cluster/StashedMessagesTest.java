package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.BackoffSupervisorStrategy;
import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.StashBuffer;
import akka.persistence.typed.PersistenceId;
import akka.persistence.typed.javadsl.CommandHandler;
import akka.persistence.typed.javadsl.EventHandler;
import akka.persistence.typed.javadsl.EventSourcedBehavior;
import io.murmuration.consensus.EntityContext;
import io.murmuration.consensus.EntityRef;
import io.murmuration.consensus.EntityType;
import io.murmuration.consensus.Guards;
import io.murmuration.consensus.WorkerEvent;
import io.murmuration.membership.WireMessage;
import io.murmuration.membership.member.Tags;
import io.murmuration.testkit.junit.MurmurationTest;
import java.time.Duration;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A durable message in the stash of its entity is not handled yet. */
@Tag("cluster")
@MurmurationTest(nodes = 1, config = """
        akka.persistence.journal.plugin = rows
        akka.persistence.snapshot-store.plugin = akka.persistence.no-snapshot-store
        akka.persistence.no-snapshot-store.plugin-dispatcher = akka.actor.default-dispatcher
        rows.class = "io.murmuration.testkit.cluster.StopSignalTest$Journal"
        rows.plugin-dispatcher = akka.actor.default-dispatcher
        """)
class StashedMessagesTest {

    private final List<String> handled = new ArrayList<>();
    private final List<WorkerEvent> events = new ArrayList<>();
    private CompletableFuture<Boolean> work = new CompletableFuture<>();
    private Function<EntityContext, Behavior<String>> behavior = this::loading;
    private Cluster cluster;

    @BeforeEach
    void keep(Cluster started) {
        cluster = started;
    }

    private EntityRef<String> ann() {
        return cluster.node(1)
                .coordination()
                .entities(EntityType.of("account", String.class, 1, behavior).withListener(events::add))
                .entity("ann");
    }

    private void pass(int seconds) {
        cluster.time().advance(Duration.ofSeconds(seconds));
    }

    private void send(String... messages) {
        for (String message : messages) {
            cluster.await(ann().send(message));
        }
        pass(3);
    }

    private void tell(String message) {
        ann().tell(message);
        pass(3);
    }

    private Behavior<String> loading(EntityContext entity) {
        return Behaviors.withStash(
                10,
                stash -> Behaviors.receive(String.class)
                        .onMessageEquals("loaded", () -> Guards.unstashAll(stash, ready(entity)))
                        .onMessageEquals("loaded, unguarded", () -> stash.unstashAll(ready(entity)))
                        .onMessageEquals("again", () -> Guards.unstashAll(stash, wrapping(entity, stash)))
                        .onMessageEquals("again, unguarded", () -> stash.unstashAll(wrapping(entity, stash)))
                        .onMessageEquals("elsewhere", () -> Guards.unstashAll(stash, moving(entity)))
                        .onMessageEquals("throw", StashedMessagesTest::fail)
                        .onMessageEquals("give up", () -> {
                            stash.clear();
                            return Behaviors.stopped();
                        })
                        .onAnyMessage(message -> stash(stash, message))
                        .build());
    }

    /** Handles the message "now" at once, and stashes each other one as another object. */
    private Behavior<String> wrapping(EntityContext entity, StashBuffer<String> stash) {
        return Behaviors.receiveMessage(message -> switch (message) {
            case "throw" -> fail();
            case "loaded" -> Guards.unstashAll(stash, ready(entity));
            case "now" -> handled.add(message) ? Behaviors.same() : fail();
            default -> stash(stash, "<" + message + ">");
        });
    }

    private Behavior<String> moving(EntityContext entity) {
        return Behaviors.receiveMessage(first -> Behaviors.withStash(10, other -> {
            other.stash("<" + first + ">");
            return wrapping(entity, other);
        }));
    }

    private static Behavior<String> stash(StashBuffer<String> stash, String message) {
        stash.stash(message.startsWith("wrap") ? "[" + message + "]" : message);
        return Behaviors.same();
    }

    private static Behavior<String> fail() {
        throw new IllegalStateException("as the test wants");
    }

    private Behavior<String> ready(EntityContext entity) {
        return Behaviors.receiveMessage(message -> {
            handled.add(message);
            if (message.equals("work")) {
                entity.confirmAfter(work);
            }
            return message.equals("stop") ? Behaviors.stopped() : Behaviors.same();
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"throw", "give up"})
    void itComesAgainAfterAFailedLoad(String failure) {
        send("wrap", "second");
        tell(failure);
        tell("loaded");

        assertThat(handled).containsExactly("[wrap]", "second");
    }

    @ParameterizedTest
    @ValueSource(strings = {"again", "again, unguarded", "elsewhere"})
    void itComesAgainIfItWasStashedAgainAsAnotherObject(String how) {
        send("first");
        tell("plain");
        tell(how);
        tell("throw");
        tell("loaded");

        assertThat(handled).containsExactly("first");
    }

    @ParameterizedTest
    @ValueSource(strings = {"again", "again, unguarded", "elsewhere"})
    void itIsHandledOnceAsAnotherObject(String how) {
        send("first");
        tell(how);
        tell("loaded");
        pass(70);

        assertThat(handled).containsExactly("<first>");
        assertThat(events).noneMatch(WorkerEvent.SetAside.class::isInstance);
    }

    @Test
    void itIsNotTakenForALaterMessageThatIsStashedAgain() {
        send("now");
        tell("plain");
        tell("again");
        tell("throw");
        tell("loaded");

        assertThat(handled).containsExactly("now");
    }

    @Test
    void itComesAgainIfOnlyTheCopyOfAnotherMessageWasHandled() {
        behavior = entity -> Behaviors.withStash(
                10,
                stash -> Behaviors.receiveMessage(message -> switch (message) {
                    case "throw" -> fail();
                    case "loaded" -> Guards.unstashAll(stash, ready(entity));
                    case "round" -> stash.unstashAll(Behaviors.same());
                    case "<<plain>>" -> Behaviors.same();
                    default -> stash(stash, "<" + message + ">");
                }));
        send("first");
        List.of("plain", "round", "round", "throw", "loaded").forEach(this::tell);

        assertThat(handled).containsExactly("<first>");
    }

    /** Each message goes to the end of the stash, and pushes the first one out. */
    private Behavior<String> line(String prefix) {
        return Behaviors.withStash(
                10,
                stash -> Behaviors.receiveMessage(message -> {
                    if (message.equals("throw")) {
                        return fail();
                    } else if (message.startsWith("out ")) {
                        handled.add(message);
                        return Behaviors.same();
                    }
                    stash.stash(prefix.isEmpty() ? message : prefix + message);
                    return stash.unstash(Behaviors.same(), stash.size() - 1, each -> "out " + each);
                }));
    }

    @Test
    void itIsNotTakenForTheMessageThatPushesItOut() {
        behavior = entity -> line("");
        send("first");
        List.of("a", "throw", "b", "c").forEach(this::tell);

        assertThat(handled).containsExactly("out first", "out b");
    }

    @Test
    void itComesAgainIfItsCopyHasPushedAnotherMessageOut() {
        behavior = entity -> line("+");
        tell("a");
        send("first");
        List.of("throw", "b").forEach(this::tell);

        assertThat(handled).containsExactly("out +a", "out +first");
    }

    @Test
    void oneThatMovesOthersToANewStashIsHandled() {
        behavior = entity -> Behaviors.withStash(
                10,
                stash -> Behaviors.receiveMessage(message -> message.equals("go")
                        ? Guards.unstashAll(stash, Behaviors.receiveMessage(first -> loading(entity)))
                        : stash(stash, message)));
        tell("a");
        tell("b");
        send("go");
        pass(70);

        assertThat(events).noneMatch(WorkerEvent.SetAside.class::isInstance);
    }

    /** Stashes all messages until "go", which unstashes them to the next behavior. */
    private static Behavior<String> until(Function<StashBuffer<String>, Behavior<String>> next) {
        return Behaviors.withStash(
                10,
                stash -> Behaviors.receiveMessage(message ->
                        message.equals("go") ? Guards.unstashAll(stash, next.apply(stash)) : stash(stash, message)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void itComesAgainIfItsEntityStopsWithItInASecondStash(boolean isPersistent) {
        Iterator<Boolean> isFirstLife = List.of(true, false).iterator();
        behavior = entity ->
                isFirstLife.next() ? until(stash -> isPersistent ? new Gate() : loading(entity)) : ready(entity);
        send("first");
        tell("give up");
        tell("go");
        pass(20);

        assertThat(handled).containsExactly("first");
    }

    @Test
    void itComesAgainIfItsHandlerHasStashedItAndUnstashedAgain() {
        Iterator<Boolean> isFirstLife = List.of(true, false).iterator();
        behavior = entity -> !isFirstLife.next()
                ? ready(entity)
                : until(stash -> Behaviors.receiveMessage(message -> {
                    stash.stash(message);
                    return Guards.unstashAll(stash, wrapping(entity, stash));
                }));
        send("first");
        tell("go");
        tell("throw");
        pass(20);

        assertThat(handled).containsExactly("first");
    }

    @Test
    void itIsHandledOnceIfItStopsTheBehaviorThatHasStashedIt() {
        behavior = entity -> Behaviors.withStash(
                10,
                stash -> Behaviors.receiveMessage(message -> {
                    if (message.equals("go")) {
                        work.complete(true);
                        return Guards.unstashAll(stash, Behaviors.same());
                    }
                    return work.isDone() && handled.add(message) ? Behaviors.stopped() : stash(stash, message);
                }));
        send("first");
        tell("go");
        pass(20);

        assertThat(handled).containsExactly("first");
    }

    @Test
    void itComesAgainIfItWasStashedAfterItsHandlerHadUnstashed() {
        behavior = entity -> Behaviors.withStash(
                10,
                stash -> Behaviors.receiveMessage(message -> {
                    if (message.equals("throw")) {
                        return fail();
                    } else if (message.startsWith("out ")) {
                        return handled.add(message) ? Behaviors.same() : fail();
                    }
                    Behavior<String> next = stash.unstash(Behaviors.same(), 1, each -> "out " + each);
                    stash.stash(message);
                    return next;
                }));
        tell("a");
        send("first");
        List.of("throw", "b").forEach(this::tell);

        assertThat(handled).containsExactly("out a", "out first");
    }

    @Test
    void oneThatUnstashesIsNotTakenForTheCopiesOfOthers() {
        behavior = entity -> until(stash -> wrapping(entity, stash));
        tell("plain");
        send("go");
        pass(70);

        assertThat(events).noneMatch(WorkerEvent.SetAside.class::isInstance);
    }

    @Test
    void itIsHandledOnceFromTheStashOfAPersistentActorThatRestarts() {
        behavior = entity ->
                new Gate(SupervisorStrategy.restartWithBackoff(Duration.ofSeconds(1), Duration.ofSeconds(1), 0));
        send("first");
        tell("fail a write");
        pass(10);
        tell("open");
        pass(20);

        assertThat(handled).containsExactly("first");
    }

    @Test
    void itComesAgainIfARestartLeavesItInAStashThatNobodyEmpties() {
        Iterator<Boolean> isFirstLife = List.of(true, false).iterator();
        behavior = entity -> Behaviors.withStash(
                10,
                stash -> Behaviors.supervise(Behaviors.<String>setup(
                                context -> isFirstLife.next() ? wrapping(entity, stash) : ready(entity)))
                        .onFailure(SupervisorStrategy.restart()));
        send("first");
        tell("throw");
        pass(10);

        assertThat(handled).containsExactly("first");
    }

    @Test
    void itComesAgainAfterARestartByTheSecondOfTwoSupervisors() {
        BackoffSupervisorStrategy backoff =
                SupervisorStrategy.restartWithBackoff(Duration.ofSeconds(1), Duration.ofMinutes(1), 0);
        behavior = entity -> Behaviors.supervise(Behaviors.supervise(Behaviors.<String>withStash(
                                10,
                                stash -> Behaviors.receiveMessage(message -> switch (message) {
                                    case "inner" -> throw new ArithmeticException("as the test wants");
                                    case "outer" -> fail();
                                    case "loaded" -> Guards.unstashAll(stash, ready(entity));
                                    default -> stash(stash, message);
                                })))
                        .onFailure(ArithmeticException.class, backoff.withResetBackoffAfter(Duration.ofHours(1))))
                .onFailure(IllegalStateException.class, SupervisorStrategy.restart());
        tell("outer");
        send("first");
        tell("inner");
        tell("loaded");

        assertThat(handled).containsExactly("first");
    }

    /** Fails at its first message, and then declares its supervisor again for each. */
    private Behavior<String> supervisedAnew() {
        return Behaviors.supervise(Behaviors.<String>receiveMessage(
                        message -> !work.complete(true) && handled.add(message) ? supervisedAnew() : fail()))
                .onFailure(SupervisorStrategy.restart());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void itComesAgainIfItFailsUnderASupervisorThatEndsWithTheUnstashing(boolean alsoResumes) {
        Behavior<String> failsOnce =
                Behaviors.receiveMessage(message -> work.complete(true) ? fail() : Behaviors.stopped());
        Behavior<String> loading = Behaviors.withStash(
                10,
                stash -> Behaviors.receiveMessage(message -> message.equals("go")
                        ? Behaviors.supervise(Guards.unstashAll(stash, failsOnce))
                                .onFailure(SupervisorStrategy.restart().withLimit(3, Duration.ofMinutes(1)))
                        : stash(stash, message)));
        Behavior<String> first = alsoResumes
                ? Behaviors.supervise(loading).onFailure(ArithmeticException.class, SupervisorStrategy.resume())
                : loading;
        behavior = entity -> work.isDone() ? ready(entity) : first;
        send("first");
        tell("plain");
        tell("go");

        assertThat(handled).containsExactly("first");
    }

    @Test
    void itComesAgainAfterARestartAtASignalThatReplacesTheSupervisor() {
        behavior = entity -> Behaviors.supervise(Behaviors.<String>setup(context -> !work.complete(true)
                        ? supervisedAnew()
                        : Behaviors.withStash(
                                10,
                                stash -> Behaviors.receive(String.class)
                                        .onAnyMessage(message -> {
                                            context.watch(context.spawnAnonymous(
                                                    Behaviors.setup(child -> Behaviors.stopped())));
                                            return stash(stash, message);
                                        })
                                        .onSignal(Terminated.class, signal -> fail())
                                        .build())))
                .onFailure(SupervisorStrategy.restart());
        send("first");

        assertThat(handled).containsExactly("first");
    }

    @Test
    void itComesAgainIfItFailsUnderASupervisorThatTheNextElementReplaces() {
        behavior = entity -> until(stash -> supervisedAnew());
        send("first");
        tell("plain");
        tell("go");

        assertThat(handled).containsExactly("plain", "first");
    }

    @Test
    void itComesAgainAfterARestartByASupervisor() {
        behavior = entity -> Behaviors.supervise(loading(entity)).onFailure(SupervisorStrategy.restart());
        send("first", "second");
        tell("throw");
        tell("loaded");

        assertThat(handled).containsExactly("first", "second");
    }

    @Test
    void itComesAgainAfterItsNodeHasStopped() {
        send("first");
        cluster.faults().crash(cluster.node(1));
        cluster.faults().restart(cluster.node(1));
        ann();
        pass(20);
        tell("loaded");

        assertThat(handled).containsExactly("first");
    }

    @ParameterizedTest
    @ValueSource(strings = {"loaded", "loaded, unguarded"})
    void itIsHandledOnceAfterASlowLoad(String end) {
        send("first", "second");
        pass(25);
        tell(end);
        pass(70);

        assertThat(handled).containsExactly("first", "second");
        assertThat(events).noneMatch(WorkerEvent.SetAside.class::isInstance);
    }

    @Test
    void itIsHandledOnceIfItStopsItsEntity() {
        send("stop");
        tell("loaded");
        tell("loaded");

        assertThat(handled).containsExactly("stop");
    }

    @Test
    void itComesAgainIfAnEarlierOneInTheStashStopsItsEntity() {
        tell("stop");
        send("first");
        tell("loaded");
        tell("loaded");

        assertThat(handled).containsExactly("stop", "first");
    }

    @Test
    void itComesAgainIfItsWorkFails() {
        send("work");
        tell("loaded");
        CompletableFuture<Boolean> first = work;
        work = CompletableFuture.completedFuture(true);
        first.completeExceptionally(new IllegalStateException("as the test wants"));
        pass(20);

        assertThat(handled).containsExactly("work", "work");
    }

    @Test
    void aStashThatWaitsForALaterDurableMessageGetsIt() {
        send("first", "loaded", "second");
        pass(70);

        assertThat(handled).containsExactly("first", "second");
    }

    @Test
    void aReminderEndsTheStashingAndTheMessageIsHandledOnce() {
        behavior = entity -> {
            entity.remind("r", Duration.ofSeconds(2), "loaded");
            return loading(entity);
        };
        send("first", "second");
        pass(12);

        assertThat(handled).containsExactly("first", "second");
        pass(70);
        assertThat(handled).hasSize(2);
        assertThat(events).noneMatch(WorkerEvent.SetAside.class::isInstance);
    }

    record Service(@Nullable Service next) {}

    private final class Account extends AbstractBehavior<String> {

        private final Service services = Stream.iterate(new Service(null), Service::new)
                .skip(5_000)
                .findFirst()
                .orElseThrow();
        private final StashBuffer<String> stash;
        private final EntityContext entity;

        Account(ActorContext<String> context, StashBuffer<String> stash, EntityContext entity) {
            super(context);
            this.stash = stash;
            this.entity = entity;
        }

        @Override
        public Receive<String> createReceive() {
            return newReceiveBuilder()
                    .onMessageEquals("throw", () -> services.next() == null ? this : fail())
                    .onMessageEquals("loaded", () -> Guards.unstashAll(stash, ready(entity)))
                    .onAnyMessage(message -> stash(stash, message))
                    .build();
        }
    }

    @Test
    void itComesAgainToAClassWithTimersAndManyOtherObjects() {
        behavior = entity -> Behaviors.withTimers(timers ->
                Behaviors.withStash(10, stash -> Behaviors.setup(context -> new Account(context, stash, entity))));
        send("first");
        tell("throw");
        tell("loaded");

        assertThat(handled).containsExactly("first");
    }

    private record Row(Object a, Object b, Object c, Object d, Object e) {}

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void itComesAgainFromAStashThatWasMadeForItByABehaviorThatStays(boolean wasStashedBefore) {
        Function<EntityContext, Behavior<String>> withLanes = entity -> {
            Map<String, StashBuffer<String>> lanes = new TreeMap<>();
            return Behaviors.receiveMessage(message -> switch (message) {
                case "throw" -> fail();
                case "loaded" -> Guards.unstashAll(lanes.get("first"), ready(entity));
                default ->
                    Behaviors.withStash(10, stash -> stash(lanes.computeIfAbsent(message, key -> stash), message));
            });
        };
        Iterator<Boolean> waits = List.of(wasStashedBefore, false).iterator();
        behavior = entity -> waits.next() ? until(stash -> withLanes.apply(entity)) : withLanes.apply(entity);
        send("first");
        tell("go");
        tell("throw");
        tell("loaded");

        assertThat(handled).containsExactly("first");
    }

    @Test
    void itComesAgainFromAStashInACollection() {
        List<Row> data = IntStream.range(0, 5_000)
                .mapToObj(n -> new Row(new Object(), new Object(), new Object(), new Object(), new Object()))
                .toList();
        behavior = entity -> Behaviors.withStash(10, stash -> {
            List<?> view = Collections.unmodifiableList(new ArrayList<>(List.of(stash)));
            Map<String, List<?>> lanes = Collections.synchronizedMap(new TreeMap<>(Map.of("data", data, "slow", view)));
            return Behaviors.receiveMessage(message -> {
                @SuppressWarnings("unchecked") // that lane has only the stash
                StashBuffer<String> lane =
                        (StashBuffer<String>) lanes.get("slow").get(0);
                return switch (message) {
                    case "throw" -> fail();
                    case "loaded" -> Guards.unstashAll(lane, ready(entity));
                    default -> stash(lane, message);
                };
            });
        });
        send("first");
        tell("throw");
        tell("loaded");

        assertThat(handled).containsExactly("first");
    }

    @Test
    void itComesAgainFromTheLastOfManyStashes() {
        behavior = entity -> withStashes(entity, Collections.synchronizedList(new ArrayList<>()));
        send("first");
        tell("throw");
        tell("loaded");

        assertThat(handled).containsExactly("first");
    }

    /** Its stash outlasts a restart. It unstashes to a new behavior, or at "open" to same. */
    private Behavior<String> restartingBesideStash(EntityContext entity) {
        AtomicBoolean isOpen = new AtomicBoolean();
        return Behaviors.withStash(
                10,
                stash -> Behaviors.supervise(Behaviors.<String>receiveMessage(message -> switch (message) {
                            case "throw" -> fail();
                            case "loaded" -> Guards.unstashAll(stash, ready(entity));
                            case "open" ->
                                isOpen.compareAndSet(false, true) ? Guards.unstashAll(stash, Behaviors.same()) : fail();
                            case "throw later" -> stash(stash, "throw");
                            default -> isOpen.get() && handled.add(message) ? Behaviors.same() : stash(stash, message);
                        }))
                        .onFailure(SupervisorStrategy.restart()));
    }

    @Test
    void aStashThatOutlastsRestartsGetsNoSecondCopy() {
        behavior = this::restartingBesideStash;
        tell("before");
        send("pay");
        List.of("after", "throw", "throw").forEach(ann()::tell);
        pass(3);

        tell("loaded");
        pass(40);

        assertThat(handled).containsExactly("before", "pay", "after");
    }

    @Test
    void norIfTheRestartComesWithinAnUnstashingToSame() {
        behavior = this::restartingBesideStash;
        tell("throw later");
        send("pay");
        tell("after");

        tell("open");
        pass(40);

        assertThat(handled).containsExactly("pay", "after");
    }

    private enum Switch implements WireMessage {
        BUSY,
        DONE,
        THROW,
        THROW_LATER,
        LATEST,
        ON,
        OFF,
        GET
    }

    /** Returns an entity that is idle again after a restart, with what it had stashed. */
    private EntityRef<Switch> lamp() {
        Function<EntityContext, Behavior<Switch>> lamp = _ -> Behaviors.withStash(
                10, stash -> Behaviors.supervise(lamp(stash, false)).onFailure(SupervisorStrategy.restart()));
        return cluster.node(1)
                .coordination()
                .entities(EntityType.of("lamp", Switch.class, 1, lamp).withListener(events::add))
                .entity("hall");
    }

    private Behavior<Switch> lamp(StashBuffer<Switch> stash, boolean isBusy) {
        return Behaviors.receiveMessage(message -> switch (message) {
            case BUSY -> lamp(stash, true);
            case DONE -> Guards.unstashAll(stash, lamp(stash, false));
            case THROW -> throw new IllegalStateException("as the test wants");
            default -> {
                if (isBusy) {
                    if (message == Switch.LATEST) {
                        stash.clear();
                    }
                    stash.stash(message == Switch.THROW_LATER ? Switch.THROW : message);
                } else {
                    handled.add(message.name());
                }
                yield Behaviors.same();
            }
        });
    }

    private void switchLamp(Switch... tells) {
        List.of(tells).forEach(lamp()::tell);
        pass(2);
    }

    @Test
    void aConstantThatComesAgainLeavesItsStash() {
        switchLamp(Switch.BUSY, Switch.GET);
        cluster.await(lamp().send(Switch.ON));
        cluster.await(lamp().send(Switch.OFF));
        pass(3);
        switchLamp(Switch.GET, Switch.THROW);
        pass(15);
        assertThat(handled).containsExactly("ON", "OFF");

        switchLamp(Switch.DONE);
        pass(90);

        assertThat(handled).containsExactly("ON", "OFF", "GET", "GET");
        assertThat(events).noneMatch(WorkerEvent.SetAside.class::isInstance);
    }

    @Test
    void anEqualTellDoesNotLeaveInItsPlace() {
        switchLamp(Switch.BUSY);
        cluster.await(lamp().send(Switch.ON));
        pass(2);
        switchLamp(Switch.THROW_LATER, Switch.OFF, Switch.ON, Switch.DONE);
        pass(15);

        switchLamp(Switch.DONE);

        assertThat(handled).startsWith("ON").endsWith("OFF", "ON");
    }

    @Test
    void aConstantThatTakesThePlaceOfAnEqualOneStaysStored() {
        switchLamp(Switch.BUSY, Switch.LATEST);
        cluster.await(lamp().send(Switch.LATEST));
        pass(2);

        drain(true);
        drain(false);

        assertThat(handled).containsExactly("LATEST");
    }

    private void drain(boolean does) {
        cluster.await(
                cluster.node(1).membership().updateTags(does ? Tags.none().with("drained", "true") : Tags.none()));
        pass(10);
    }

    @Test
    void aMessageThatIsHandledAsItsEntityMovesDoesNotComeAgain() {
        Function<EntityContext, Behavior<String>> stopping = entity -> Behaviors.withStash(
                10,
                stash -> Behaviors.receiveMessage(message -> {
                    if (!message.equals("stop")) {
                        return stash(stash, message);
                    }
                    stash.stash(message);
                    return Guards.unstashAll(
                            stash,
                            Behaviors.receiveMessage(next -> !next.equals("stop") && handled.add(next)
                                    ? Behaviors.same()
                                    : Behaviors.stopped()));
                }));
        EntityRef<String> bob = cluster.node(1)
                .coordination()
                .entities(
                        EntityType.of("desk", String.class, 1, stopping).withStopMessage("stop", Duration.ofSeconds(5)))
                .entity("bob");
        cluster.await(bob.send("pay"));
        pass(3);

        for (boolean isDrained : List.of(true, false, true)) {
            drain(isDrained);
        }

        assertThat(handled).containsExactly("pay");
    }

    @Test
    void theTellsThatAStopLeavesInAStashAreReported() {
        tell("a");
        tell("b");
        send("pay");

        drain(true);
        drain(false);
        tell("loaded");

        assertThat(handled).containsExactly("pay");
        assertThat(events)
                .filteredOn(WorkerEvent.Unknown.class::isInstance)
                .containsExactly(new WorkerEvent.Unknown("account", 2, "its actor has stopped with it in a stash"));
    }

    @Test
    void aStopReadsNoCollectionOfTheApplication() {
        List<String> reads = new ArrayList<>();
        Map<String, String> lazy = Collections.unmodifiableMap(new AbstractMap<>() {
            @Override
            public Set<Map.Entry<String, String>> entrySet() {
                reads.add("all");
                return Set.of();
            }
        });
        behavior = _ -> Behaviors.receiveMessage(
                message -> handled.add(message + lazy.getClass()) ? Behaviors.stopped() : fail());

        tell("stop");

        assertThat(handled).hasSize(1);
        assertThat(reads).isEmpty();
    }

    private Behavior<String> withStashes(EntityContext entity, List<StashBuffer<String>> all) {
        return Behaviors.withStash(10, stash -> {
            all.add(stash);
            return all.size() < 250
                    ? withStashes(entity, all)
                    : Behaviors.receiveMessage(message -> switch (message) {
                        case "throw" -> fail();
                        case "loaded" -> Guards.unstashAll(all.get(249), ready(entity));
                        default -> stash(all.get(249), message);
                    });
        });
    }

    @Test
    void itComesAgainIfItHasCausedTheStashItself() {
        behavior = entity -> Behaviors.receiveMessage(first -> Behaviors.withStash(10, stash -> {
            stash.stash(first);
            return Behaviors.receiveMessage(
                    next -> next.equals("throw") ? fail() : Guards.unstashAll(stash, ready(entity)));
        }));
        send("first");
        tell("throw");
        tell("loaded");

        assertThat(handled).containsExactly("first");
    }

    private final class Gate extends EventSourcedBehavior<String, Integer, Integer> {

        private boolean isOpen;

        Gate() {
            super(PersistenceId.ofUniqueId("gate"));
        }

        Gate(BackoffSupervisorStrategy afterFailedWrite) {
            super(PersistenceId.ofUniqueId("gate"), afterFailedWrite);
        }

        @Override
        public Integer emptyState() {
            return 0;
        }

        @Override
        public CommandHandler<String, Integer, Integer> commandHandler() {
            return (state, command) -> {
                if (command.equals("give up")) {
                    return Effect().stop();
                } else if (command.equals("fail a write")) {
                    return Effect().persist(-1);
                } else if (command.startsWith("open")) {
                    isOpen = true;
                    work.complete(command.equals("open"));
                    return Effect().unstashAll();
                } else if (!isOpen) {
                    return Effect().stash();
                } else if (command.equals("read")) {
                    return Effect().none().thenRun(() -> handled.add(command));
                }
                // The journal fails at the event -1.
                return Effect().persist(work.join() ? 1 : -1).thenRun(() -> handled.add(command));
            };
        }

        @Override
        public EventHandler<Integer, Integer> eventHandler() {
            return Integer::sum;
        }
    }

    /** Akka drops what exceeds 4,096 commands, and unstashes those that only read by recursion. */
    @Test
    void itComesAgainIfTheStashOfAPersistentEntityIsFull() {
        behavior = entity -> new Gate();
        EntityRef<String> gate = ann();
        for (int i = 1; i <= 4_096; i++) {
            gate.tell("read");
            if (i % 512 == 0) {
                pass(1);
            }
        }
        send("first");
        tell("open");
        pass(20);

        assertThat(handled).hasSize(4_097).endsWith("first");
    }

    @ParameterizedTest
    @ValueSource(strings = {"give up", "open without a database"})
    void itComesAgainToAPersistentEntity(String failure) {
        behavior = entity -> new Gate();
        send("first", "second");
        tell(failure);
        work = new CompletableFuture<>();
        tell("open");
        pass(20);

        assertThat(handled).containsExactly("first", "second");
    }
}
