package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorRef;
import akka.actor.typed.BackoffSupervisorStrategy;
import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.StashBuffer;
import akka.persistence.typed.PersistenceId;
import akka.persistence.typed.javadsl.CommandHandler;
import akka.persistence.typed.javadsl.Effect;
import akka.persistence.typed.javadsl.EventHandler;
import akka.persistence.typed.javadsl.EventSourcedBehavior;
import akka.persistence.typed.javadsl.SignalHandler;
import io.murmuration.consensus.EntityContext;
import io.murmuration.consensus.EntityRef;
import io.murmuration.consensus.EntityType;
import io.murmuration.consensus.Guards;
import io.murmuration.consensus.WorkerEvent;
import io.murmuration.membership.WireMessage;
import io.murmuration.membership.member.Tags;
import io.murmuration.testkit.junit.MurmurationTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A persistent actor with its own stash loses no stored message before or after a write. */
@Tag("cluster")
@MurmurationTest(nodes = 1, config = """
        akka.persistence.journal.plugin = rows
        akka.persistence.snapshot-store.plugin = akka.persistence.no-snapshot-store
        akka.persistence.no-snapshot-store.plugin-dispatcher = akka.actor.default-dispatcher
        akka.persistence.max-concurrent-recoveries = 1
        rows.class = "io.murmuration.testkit.cluster.StopSignalTest$Journal"
        rows.plugin-dispatcher = akka.actor.default-dispatcher
        """)
class AfterWriteTest {

    enum Order implements WireMessage {
        WRITE,
        THROW_AFTER_WRITE,
        REJECTED_WRITE,
        FAILED_WRITE,
        /** Puts {@link #NOTE} into the stash. */
        HOARD,
        HOARD_AFTER_WRITE,
        NOTE,
        UNSTASH_AND_STASH_AFTER_WRITE,
        UNSTASH_AND_CONFIRM,
        UNSTASH_AFTER_WRITE,
        /** Goes into its own stash, and writes when it comes from there. */
        WRITE_LATER,
        STOP_LATER,
        THROW_LATER,
        NOTE_LATER,
        UNSTASH,
        UNSTASH_AND_STOP,
        UNSTASH_AND_WRITE,
        /** Empties its own stash, and then that of its effects. */
        UNSTASH_BOTH,
        /** Waits in the stash of the effects, and then writes. The first write fails. */
        FAIL_ONCE_WHEN_OPEN,
        OPEN_BY_REMINDER,
        /** Waits for {@link #OPEN}, and then writes and stashes a new object. */
        COPY_WHEN_OPEN,
        REMIND,
        OPEN,
        SIGNAL_IN_WRITE
    }

    private record Outbox(StashBuffer<Object> stash) {}

    private record Parts(Optional<Outbox> outbox) {}

    private static final BackoffSupervisorStrategy BACKOFF =
            SupervisorStrategy.restartWithBackoff(Duration.ofSeconds(1), Duration.ofSeconds(1), 0);

    private final List<Object> got = new ArrayList<>();
    private final List<WorkerEvent> events = new ArrayList<>();
    private UnaryOperator<Behavior<Object>> supervised = behavior -> behavior;
    private boolean outlastsFailedWrites;
    private int writes;
    private Cluster cluster;
    private EntityRef<Order> ann;

    private final class Clerk extends EventSourcedBehavior<Object, Integer, Integer> {

        private final EntityContext entity;
        private final ActorContext<Object> context;
        private final Parts parts;
        private boolean isOpen;

        Clerk(EntityContext entity, ActorContext<Object> context, StashBuffer<Object> stash) {
            super(PersistenceId.ofUniqueId("clerk"));
            this.entity = entity;
            this.context = context;
            parts = new Parts(Optional.of(new Outbox(stash)));
        }

        Clerk(
                EntityContext entity,
                ActorContext<Object> context,
                StashBuffer<Object> stash,
                BackoffSupervisorStrategy onPersistFailure) {
            super(PersistenceId.ofUniqueId("clerk"), onPersistFailure);
            this.entity = entity;
            this.context = context;
            parts = new Parts(Optional.of(new Outbox(stash)));
        }

        private StashBuffer<Object> stash() {
            return parts.outbox().orElseThrow().stash();
        }

        @Override
        public Integer emptyState() {
            return 0;
        }

        @Override
        public EventHandler<Integer, Integer> eventHandler() {
            return Integer::sum;
        }

        @Override
        public SignalHandler<Integer> signalHandler() {
            return newSignalHandlerBuilder()
                    .onSignal(Terminated.class, (_, _) -> stash().stash(Order.NOTE))
                    .build();
        }

        @Override
        public CommandHandler<Object, Integer, Integer> commandHandler() {
            return (_, order) -> {
                got.add(order);
                return handle((Order) order);
            };
        }

        private Effect<Integer, Integer> keep(Order order) {
            return Effect().none().thenRun(() -> stash().stash(order));
        }

        private Effect<Integer, Integer> handle(Order order) {
            return switch (order) {
                case NOTE -> Effect().none();
                case WRITE -> Effect().persist(1);
                case FAILED_WRITE -> Effect().persist(StopSignalTest.FAILS);
                case REJECTED_WRITE -> Effect().persist(StopSignalTest.IS_REJECTED);
                case THROW_AFTER_WRITE ->
                    Effect().persist(1).thenRun(() -> {
                        throw new IllegalStateException("as the test wants");
                    });
                case HOARD -> Effect().none().thenRun(() -> stash().stash(Order.NOTE));
                case HOARD_AFTER_WRITE -> Effect().persist(1).thenRun(() -> stash().stash(Order.NOTE));
                case UNSTASH_AND_STASH_AFTER_WRITE -> {
                    stash().unstashAll(Behaviors.same());
                    yield Effect().persist(1).thenRun(() -> stash().stash(order));
                }
                case UNSTASH_AND_CONFIRM -> {
                    stash().unstashAll(Behaviors.same());
                    entity.confirmAfter(CompletableFuture.completedStage(true));
                    yield Effect().none();
                }
                case UNSTASH_AFTER_WRITE ->
                    Effect().persist(1).thenRun(() -> Guards.unstashAll(stash(), Behaviors.same()));
                case WRITE_LATER -> isOpen ? Effect().persist(1).thenRun(() -> got.add("written")) : keep(order);
                case STOP_LATER -> isOpen ? Effect().stop() : keep(order);
                case THROW_LATER -> {
                    if (isOpen) {
                        throw new IllegalStateException("as the test wants");
                    }
                    yield keep(order);
                }
                case NOTE_LATER -> isOpen ? Effect().none().thenRun(() -> got.add("noted")) : keep(order);
                case UNSTASH -> {
                    Guards.unstashAll(stash(), Behaviors.same());
                    yield Effect().none();
                }
                case UNSTASH_AND_STOP ->
                    Effect()
                            .none()
                            .thenRun(() -> Guards.unstashAll(stash(), Behaviors.same()))
                            .thenStop();
                case COPY_WHEN_OPEN ->
                    isOpen
                            ? Effect().persist(1).thenRun(() -> stash().stash(new Object()))
                            : Effect().stash();
                case REMIND -> Effect().none().thenRun(() -> entity.remind("r", Duration.ZERO, Order.COPY_WHEN_OPEN));
                case OPEN -> Effect().none().thenRun(() -> isOpen = true).thenUnstashAll();
                case SIGNAL_IN_WRITE -> {
                    ActorRef<Object> child = context.spawnAnonymous(Behaviors.empty());
                    context.watch(child);
                    context.stop(child);
                    yield Effect().persist(1);
                }
                default -> handleOpening(order);
            };
        }

        private Effect<Integer, Integer> handleOpening(Order order) {
            return switch (order) {
                case UNSTASH_AND_WRITE -> {
                    Guards.unstashAll(stash(), Behaviors.same());
                    yield Effect().persist(1).thenRun(() -> got.add("written"));
                }
                case UNSTASH_BOTH -> {
                    isOpen = true;
                    yield Effect()
                            .none()
                            .thenRun(() -> Guards.unstashAll(stash(), Behaviors.same()))
                            .thenUnstashAll();
                }
                case FAIL_ONCE_WHEN_OPEN ->
                    isOpen
                            ? Effect()
                                    .persist(writes++ == 0 ? StopSignalTest.FAILS : 1)
                                    .thenRun(() -> got.add("written"))
                            : Effect().stash();
                case OPEN_BY_REMINDER ->
                    Effect().none().thenRun(() -> entity.remind("r", Duration.ofSeconds(5), Order.OPEN));
                default -> throw new AssertionError(order);
            };
        }
    }

    private Behavior<Order> behavior(EntityContext entity) {
        return supervised
                .apply(Behaviors.setup(context -> Behaviors.withStash(
                        10,
                        stash -> outlastsFailedWrites
                                ? new Clerk(entity, context, stash, BACKOFF)
                                : new Clerk(entity, context, stash))))
                .narrow();
    }

    @BeforeEach
    void start(Cluster started) {
        cluster = started;
        ann = cluster.node(1)
                .coordination()
                .entities(EntityType.of("clerk", Order.class, 1, this::behavior).withListener(events::add))
                .entity("ann");
    }

    private void pass(int seconds) {
        cluster.time().advance(Duration.ofSeconds(seconds));
    }

    private void tell(Order order) {
        ann.tell(order);
        pass(1);
    }

    private void send(Order order) {
        cluster.await(ann.send(order));
        pass(1);
    }

    private void supervise(String supervisor) {
        SupervisorStrategy strategy = switch (supervisor) {
            case "restart" -> SupervisorStrategy.restart();
            case "backoff" -> BACKOFF;
            case "resume" -> SupervisorStrategy.resume();
            default -> SupervisorStrategy.stop();
        };
        supervised = inner ->
                supervisor.equals("none") ? inner : Behaviors.supervise(inner).onFailure(strategy);
    }

    /** Moves the slot away and back, and returns what comes again. */
    private List<Object> move() {
        got.clear();
        for (Tags tags : List.of(Tags.none().with("drained", "true"), Tags.none())) {
            cluster.await(cluster.node(1).membership().updateTags(tags));
            pass(15);
        }
        return got;
    }

    @ParameterizedTest
    @CsvSource({
        "THROW_AFTER_WRITE, restart",
        "THROW_AFTER_WRITE, backoff",
        "THROW_AFTER_WRITE, stop",
        "REJECTED_WRITE, restart",
        "REJECTED_WRITE, none"
    })
    void aMessageThatAlwaysFailsAtTheEndOfItsWriteIsSetAside(Order order, String supervisor) {
        supervise(supervisor);

        send(order);
        send(Order.WRITE);
        pass(120);

        assertThat(got).containsExactly(order, order, order, order, order, Order.WRITE);
        assertThat(events).filteredOn(WorkerEvent.SetAside.class::isInstance).hasSize(1);
    }

    /** Each life stashes its messages for a moment, before it becomes persistent. */
    private static Behavior<Object> loading(Behavior<Object> loaded) {
        return Behaviors.withStash(
                10,
                stash -> Behaviors.withTimers(timers -> {
                    timers.startSingleTimer("loaded", Duration.ofMillis(50));
                    return Behaviors.receiveMessage(message -> {
                        if (message.equals("loaded")) {
                            return Guards.unstashAll(stash, loaded);
                        }
                        stash.stash(message);
                        return Behaviors.same();
                    });
                }));
    }

    @Test
    void theElementsOfItsOwnStashWriteOneAfterTheOther() {
        tell(Order.WRITE_LATER);
        send(Order.WRITE_LATER);
        tell(Order.OPEN);
        got.clear();

        tell(Order.UNSTASH_AFTER_WRITE);

        assertThat(got).endsWith(Order.WRITE_LATER, "written", Order.WRITE_LATER, "written");
        assertThat(move()).isEmpty();
    }

    @Test
    void anElementThatWritesWithinAHandlerFailsTheEntityAndComesAgain() {
        send(Order.WRITE_LATER);
        tell(Order.WRITE_LATER);
        tell(Order.OPEN);
        got.clear();

        tell(Order.UNSTASH);
        pass(5);

        assertThat(got).containsExactly(Order.UNSTASH, Order.WRITE_LATER, Order.WRITE_LATER);
        assertThat(move()).containsExactly(Order.WRITE_LATER);
    }

    /** The node has one recovery permit, so the next life recovers only if that was given back. */
    @ParameterizedTest
    @CsvSource({
        "STOP_LATER, none",
        "STOP_LATER, restart",
        "THROW_LATER, none",
        "THROW_LATER, stop",
        "THROW_LATER, resume",
        "THROW_LATER, restart",
        "THROW_LATER, backoff"
    })
    void aMessageBehindAnElementThatStopsOrThrowsWithinAHandlerIsHandled(Order first, String supervisor) {
        supervise(supervisor);
        tell(first);
        send(Order.NOTE_LATER);
        tell(Order.OPEN);

        tell(Order.UNSTASH);
        pass(12);
        tell(Order.OPEN);
        tell(Order.UNSTASH);

        assertThat(got).containsOnlyOnce("noted");
        assertThat(move()).isEmpty();
        tell(Order.NOTE);
        assertThat(got).containsExactly(Order.NOTE);
    }

    @ParameterizedTest
    @CsvSource({"STOP_LATER, none", "THROW_LATER, stop", "THROW_LATER, restart"})
    void theWriteOfThatHandlerEnds(Order first, String supervisor) {
        supervise(supervisor);
        tell(first);
        tell(Order.OPEN);

        tell(Order.UNSTASH_AND_WRITE);

        assertThat(got).endsWith(first, "written");
        tell(Order.NOTE);
        assertThat(got).endsWith(Order.NOTE);
    }

    @Test
    void anExceptionWithoutASupervisorEndsThatHandlerAsInAkka() {
        tell(Order.THROW_LATER);
        tell(Order.OPEN);

        tell(Order.UNSTASH_AND_WRITE);
        tell(Order.NOTE_LATER);

        assertThat(got).as("the next life is closed").doesNotContain("written", "noted");
    }

    @Test
    void aMessageWhoseWriteFailsAfterSuchAStopComesAgain() {
        tell(Order.STOP_LATER);
        send(Order.FAIL_ONCE_WHEN_OPEN);

        tell(Order.UNSTASH_BOTH);
        pass(12);
        tell(Order.OPEN);

        assertThat(got).containsOnlyOnce("written");
    }

    @Test
    void aHandlerEmptiesItsStashBeforeItStops() {
        tell(Order.HOARD);

        tell(Order.UNSTASH_AND_STOP);

        assertThat(got).containsExactly(Order.HOARD, Order.UNSTASH_AND_STOP, Order.NOTE);
    }

    @Test
    void aMessageThatABusyEntityKeepsIsSetAside() {
        send(Order.COPY_WHEN_OPEN);

        for (int write = 0; write < 1_200; write++) {
            ann.tell(Order.WRITE);
            // A write takes a little longer.
            cluster.time().advance(Duration.ofMillis(98));
        }

        assertThat(events).anyMatch(WorkerEvent.SetAside.class::isInstance);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOutageOfTheJournalSetsNothingAside(boolean loads) {
        supervised = inner -> loads ? loading(inner) : inner;

        send(Order.FAILED_WRITE);
        pass(300);

        assertThat(got).hasSizeGreaterThan(5);
        assertThat(events).noneMatch(WorkerEvent.SetAside.class::isInstance);
    }

    @Test
    void norDoesOneOfItsWritesAloneWhileAMessageIsInTheStash() {
        outlastsFailedWrites = true;
        send(Order.COPY_WHEN_OPEN);

        for (int second = 0; second < 120; second += 3) {
            tell(Order.FAILED_WRITE);
            pass(2);
        }

        assertThat(events).noneMatch(WorkerEvent.SetAside.class::isInstance);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noReminderPassesAMessageWhoseOwnWriteFails(boolean outlasts) {
        outlastsFailedWrites = outlasts;
        tell(Order.OPEN_BY_REMINDER);

        send(Order.FAILED_WRITE);
        pass(45);

        assertThat(got).doesNotContain(Order.OPEN);
    }

    /** The write of the message has just begun when its 10 s in the stash are over. */
    @Test
    void norOneThatHasLeftItsStash() {
        tell(Order.OPEN_BY_REMINDER);
        cluster.await(ann.send(Order.FAIL_ONCE_WHEN_OPEN));
        cluster.time().advance(Duration.ofMillis(9_950));

        tell(Order.UNSTASH_BOTH);
        pass(2);

        assertThat(got).endsWith(Order.FAIL_ONCE_WHEN_OPEN).doesNotContain(Order.OPEN);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReminderPassesAMessageInAStashWhileOtherWritesFail(boolean outlasts) {
        outlastsFailedWrites = outlasts;
        tell(Order.OPEN_BY_REMINDER);
        send(Order.COPY_WHEN_OPEN);

        for (int second = 0; second < 15; second += 3) {
            tell(Order.FAILED_WRITE);
            pass(2);
        }

        assertThat(got).contains(Order.OPEN);
    }

    @ParameterizedTest
    @EnumSource(names = {"UNSTASH_AND_STASH_AFTER_WRITE", "HOARD", "HOARD_AFTER_WRITE"})
    void aMessageStaysStoredBesideAConstantThatWasStashedBefore(Order order) {
        tell(Order.HOARD);
        send(order);

        assertThat(move()).containsExactly(order);
    }

    @Test
    void twoEqualConstantsBothStayStoredInTheirCopies() {
        send(Order.COPY_WHEN_OPEN);
        tell(Order.REMIND);
        pass(10);
        tell(Order.OPEN);

        assertThat(move()).containsExactly(Order.COPY_WHEN_OPEN, Order.COPY_WHEN_OPEN);
    }

    @Test
    void whatASignalStashesDuringAWriteIsNoCopy() {
        send(Order.SIGNAL_IN_WRITE);
        send(Order.WRITE);

        assertThat(got).containsExactly(Order.SIGNAL_IN_WRITE, Order.WRITE);
    }

    @ParameterizedTest
    @EnumSource(names = {"UNSTASH_AND_CONFIRM", "UNSTASH_AFTER_WRITE"})
    void aHandlerEmptiesItsStashAndGoesOn(Order order) {
        tell(Order.HOARD);
        send(order);
        pass(30);

        assertThat(got).containsExactly(Order.HOARD, order, Order.NOTE);
        assertThat(move()).isEmpty();
    }
}
