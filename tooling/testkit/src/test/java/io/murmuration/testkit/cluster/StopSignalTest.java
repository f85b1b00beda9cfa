package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorRef;
import akka.actor.typed.BackoffSupervisorStrategy;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.PostStop;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.internal.PoisonPill;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.StashBuffer;
import akka.dispatch.Futures;
import akka.pattern.Patterns;
import akka.persistence.AtomicWrite;
import akka.persistence.PersistentRepr;
import akka.persistence.journal.japi.AsyncWriteJournal;
import akka.persistence.typed.PersistenceId;
import akka.persistence.typed.javadsl.CommandHandler;
import akka.persistence.typed.javadsl.EventHandler;
import akka.persistence.typed.javadsl.EventSourcedBehavior;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Entities;
import io.murmuration.consensus.EntityType;
import io.murmuration.consensus.Guards;
import io.murmuration.consensus.SingletonWorker;
import io.murmuration.consensus.WorkerEvent;
import io.murmuration.membership.WireMessage;
import io.murmuration.testkit.junit.MurmurationTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import scala.concurrent.Future;
import scala.concurrent.duration.FiniteDuration;

/** A stop is not a kill: actors finish what they have stashed. */
@Tag("cluster")
@MurmurationTest(nodes = 3, config = """
        akka.persistence.journal.plugin = rows
        akka.persistence.snapshot-store.plugin = akka.persistence.no-snapshot-store
        akka.persistence.no-snapshot-store.plugin-dispatcher = akka.actor.default-dispatcher
        akka.persistence.typed.stash-capacity = 90
        rows.class = "io.murmuration.testkit.cluster.StopSignalTest$Journal"
        rows.plugin-dispatcher = akka.actor.default-dispatcher
        """)
class StopSignalTest {

    private static final Map<String, List<PersistentRepr>> ROWS = new ConcurrentHashMap<>();

    static final int FAILS = -1;
    static final int IS_REJECTED = -2;

    /** All nodes share it, like a database that answers after 100 ms. */
    public static final class Journal extends AsyncWriteJournal {

        private <T> Future<T> later(Supplier<T> work) {
            return Patterns.after(
                    FiniteDuration.create(100, TimeUnit.MILLISECONDS),
                    context().system().scheduler(),
                    context().dispatcher(),
                    () -> Futures.successful(work.get()));
        }

        @Override
        public Future<Iterable<Optional<Exception>>> doAsyncWriteMessages(Iterable<AtomicWrite> writes) {
            return later(() -> {
                List<Optional<Exception>> results = new ArrayList<>();
                for (AtomicWrite write : writes) {
                    Object event = write.payload().head().payload();
                    if (event.equals(FAILS)) {
                        throw new IllegalStateException("the database is away");
                    } else if (event.equals(IS_REJECTED)) {
                        results.add(Optional.of(new IllegalArgumentException("the event is too large")));
                        continue;
                    }
                    write.payload().foreach(rows(write.persistenceId())::add);
                    results.add(Optional.empty());
                }
                return results;
            });
        }

        @Override
        public Future<Void> doAsyncReplayMessages(
                String id, long from, long to, long max, Consumer<PersistentRepr> replay) {
            return later(() -> {
                rows(id).forEach(replay);
                return null;
            });
        }

        @Override
        public Future<Long> doAsyncReadHighestSequenceNr(String id, long from) {
            return later(() -> (long) rows(id).size());
        }

        @Override
        public Future<Void> doAsyncDeleteMessagesTo(String id, long to) {
            return Futures.failed(new UnsupportedOperationException());
        }
    }

    static final class Cart extends EventSourcedBehavior<Integer, Integer, Integer> {

        Cart(String id) {
            super(PersistenceId.ofUniqueId(id));
        }

        Cart(String id, BackoffSupervisorStrategy onFailure) {
            super(PersistenceId.ofUniqueId(id), onFailure);
        }

        @Override
        public Integer emptyState() {
            return 0;
        }

        @Override
        public CommandHandler<Integer, Integer, Integer> commandHandler() {
            return (size, item) -> Effect().persist(item);
        }

        @Override
        public EventHandler<Integer, Integer> eventHandler() {
            return (size, item) -> size + 1;
        }
    }

    record Step(String kind, @Nullable ActorRef<String> replyTo) implements WireMessage {}

    private final List<String> log = new CopyOnWriteArrayList<>();
    private final Map<String, Node> hostOf = new ConcurrentHashMap<>();
    private Cluster cluster;

    private static List<PersistentRepr> rows(String id) {
        return ROWS.computeIfAbsent(id, first -> new CopyOnWriteArrayList<>());
    }

    @BeforeEach
    void keep(Cluster started) {
        cluster = started;
        ROWS.clear();
    }

    private <M> Entities<M> everywhere(Function<Node, EntityType<M>> type) {
        cluster.nodes().forEach(node -> node.coordination().entities(type.apply(node)));
        cluster.time().advance(Duration.ofSeconds(3));
        return cluster.node(1).coordination().entities(type.apply(cluster.node(1)));
    }

    private void storesAll(Entities<Integer> carts, int items, Runnable meanwhile) {
        IntStream.range(0, 6 * items)
                .forEach(item -> carts.entity("c" + item % 6).tell(item / 6));
        cluster.time().advance(Duration.ofMillis(250));
        meanwhile.run();
        cluster.time().advance(Duration.ofSeconds(20));

        assertThat(ROWS.values())
                .hasSize(6)
                .allSatisfy(rows -> assertThat(rows)
                        .extracting(PersistentRepr::payload)
                        .isEqualTo(IntStream.range(0, items).boxed().toList()));
    }

    /** Each needs 8 s for its commands, far more than a stop has for them. */
    @Test
    void eventSourcedEntitiesStoreAllCommandsWhenTheirNodeStops() {
        Entities<Integer> carts =
                everywhere(node -> EntityType.of("cart", Integer.class, 12, entity -> new Cart(entity.id())));

        storesAll(carts, 80, () -> {
            cluster.node(2).coordination().stopWorkers(Duration.ofMinutes(1));
            cluster.faults().leave(cluster.node(3));
        });
    }

    @Test
    void eventSourcedEntitiesStoreAllCommandsWhenThereAreTooManyOfThem() {
        Entities<Integer> carts =
                everywhere(node -> EntityType.of("cart", Integer.class, 1, entity -> new Cart(entity.id()))
                        .withMaxActive(2));

        storesAll(carts, 10, () -> {});
    }

    @Test
    void moreCommandsThanAStashHoldsAreStoredThoughANodeHasLittleTimeToStop() {
        Entities<Integer> carts =
                everywhere(node -> EntityType.of("cart", Integer.class, 12, entity -> new Cart(entity.id())));

        storesAll(carts, 150, () -> cluster.node(2).coordination().stopWorkers(Duration.ofSeconds(2)));
    }

    @ParameterizedTest
    @CsvSource({"-1, none", "-2, none", "-1, backoff", "-2, restart", "-2, stop", "-2, loader"})
    void aCommandWhoseWriteFailsIsReportedAndTheOthersAreStored(int bad, String supervision) {
        List<WorkerEvent> events = new CopyOnWriteArrayList<>();
        Duration pause = Duration.ofSeconds(1);
        Function<String, Behavior<Integer>> cart = id -> switch (supervision) {
            case "backoff" -> new Cart(id, SupervisorStrategy.restartWithBackoff(pause, pause, 0));
            case "restart" -> Behaviors.supervise(new Cart(id)).onFailure(SupervisorStrategy.restart());
            case "loader" ->
                Behaviors.supervise(Behaviors.<Integer>withStash(
                                9,
                                stash -> Behaviors.receiveMessage(first -> {
                                    stash.stash(first);
                                    return stash.unstashAll(new Cart(id));
                                })))
                        .onFailure(SupervisorStrategy.restart());
            case "stop" -> Behaviors.supervise(new Cart(id)).onFailure(SupervisorStrategy.stop());
            default -> new Cart(id);
        };
        Entities<Integer> carts =
                everywhere(node -> EntityType.<Integer>of("cart", Integer.class, 12, entity -> cart.apply(entity.id()))
                        .withListener(events::add));

        List.of(0, bad, 1, 2).forEach(carts.entity("ann")::tell);
        cluster.time().advance(Duration.ofSeconds(5));

        assertThat(rows("ann")).extracting(PersistentRepr::payload).containsExactly(0, 1, 2);
        assertThat(events).filteredOn(WorkerEvent.Unknown.class::isInstance).hasSize(1);
        assertThat(carts.stats().unknown()).isOne();
    }

    @Test
    void aCommandWhoseNodeCrashesDuringItsWriteIsReported() {
        List<Node> hosts = new CopyOnWriteArrayList<>();
        Function<Node, EntityType<Integer>> type = node -> EntityType.of("cart", Integer.class, 1, entity -> {
            hosts.add(node);
            return new Cart(entity.id());
        });
        everywhere(type).entity("ann").tell(0);
        cluster.await("the first write", () -> rows("ann").size() == 1);
        Node sender = cluster.node(hosts.contains(cluster.node(1)) ? 2 : 1);
        Entities<Integer> carts = sender.coordination().entities(type.apply(sender));

        carts.entity("ann").tell(1);
        cluster.time().advance(Duration.ofMillis(50));
        cluster.faults().crash(hosts.get(0));

        cluster.await("the report", () -> carts.stats().unknown() == 1);
    }

    /** Stores each command. The test adds what it does before and after the write. */
    private static final class Eager extends EventSourcedBehavior<Integer, Integer, Integer> {

        private final IntPredicate stores;
        private final IntConsumer stored;

        Eager(String id, IntPredicate stores, IntConsumer stored) {
            super(PersistenceId.ofUniqueId(id));
            this.stores = stores;
            this.stored = stored;
        }

        @Override
        public Integer emptyState() {
            return 0;
        }

        @Override
        public CommandHandler<Integer, Integer, Integer> commandHandler() {
            return (size, item) -> stores.test(item)
                    ? Effect().persist(item).thenRun(() -> stored.accept(item))
                    : Effect().none();
        }

        @Override
        public EventHandler<Integer, Integer> eventHandler() {
            return (size, item) -> size + 1;
        }
    }

    private ActorRef<Integer> persistent(Behavior<Integer> behavior) {
        return cluster.node(1).coordination().singleton(SingletonWorker.of("it", Integer.class, token -> behavior));
    }

    @Test
    void aCommandHasItsTurnWhileTheActorWritesOneOwnMessageAfterTheOther() {
        ActorRef<Integer> worker = persistent(Behaviors.setup(context -> {
            context.getSelf().tell(0);
            context.getSelf().tell(0);
            return new Eager("it", item -> true, item -> context.getSelf().tell(0));
        }));
        cluster.await("it writes", () -> rows("it").size() > 3);

        worker.tell(7);
        cluster.time().advance(Duration.ofSeconds(1));

        assertThat(rows("it")).extracting(PersistentRepr::payload).contains(7);
    }

    @Test
    void ownMessagesThatCameDuringAWriteEachPassTheGuard() {
        ActorRef<Integer> worker = persistent(Behaviors.setup(context -> new Eager(
                "it",
                item -> {
                    log.add("item " + item);
                    if (item == 0) {
                        List.of(1, 2).forEach(context.getSelf()::tell);
                    } else {
                        Guards.leadership(context).invalidate();
                    }
                    return item == 0;
                },
                item -> {})));

        worker.tell(0);
        cluster.time().advance(Duration.ofSeconds(3));

        assertThat(log).containsExactly("item 0", "item 1");
    }

    /** Stashes all items until it gets 0, which it stores first if it is told to. */
    private static final class Patient extends EventSourcedBehavior<Integer, Integer, Integer> {

        private final boolean stores;
        private final IntConsumer handler;
        private boolean isOpen;

        Patient(boolean stores, IntConsumer handler) {
            super(PersistenceId.ofUniqueId("it"));
            this.stores = stores;
            this.handler = handler;
        }

        @Override
        public Integer emptyState() {
            return 0;
        }

        @Override
        public CommandHandler<Integer, Integer, Integer> commandHandler() {
            return (size, item) -> {
                if (item == 0) {
                    isOpen = true;
                    return (stores ? Effect().persist(item) : Effect().none()).thenUnstashAll();
                } else if (!isOpen) {
                    return Effect().stash();
                }
                handler.accept(item);
                return Effect().none();
            };
        }

        @Override
        public EventHandler<Integer, Integer> eventHandler() {
            return (size, item) -> size + 1;
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aPersistentActorUnstashesNoCommandAfterTheEndOfItsSession(boolean stores) {
        ActorRef<Integer> worker = persistent(Behaviors.setup(context -> new Patient(stores, item -> {
            log.add("item " + item);
            if (item == 2) {
                Guards.leadership(context).invalidate();
            }
        })));

        List.of(1, 2, 3, 4, 0).forEach(worker::tell);
        cluster.time().advance(Duration.ofSeconds(3));

        assertThat(log).containsExactly("item 1", "item 2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"backoff", "write", "effect"})
    void aGuardedChildBeginsNothingFromAStashOfAkkaAfterTheEndOfItsSession(String stash) {
        AtomicInteger stops = new AtomicInteger();
        Behavior<Integer> child = Behaviors.setup(context -> {
            IntConsumer work = item -> {
                log.add("item " + item);
                if (item == 2) {
                    Guards.leadership(context).invalidate();
                }
            };
            Duration pause = Duration.ofMillis(100);
            return switch (stash) {
                case "effect" -> new Patient(false, work);
                case "write" ->
                    new Eager(
                            "it",
                            item -> {
                                work.accept(item);
                                return item == 0;
                            },
                            _ -> {});
                default ->
                    Behaviors.supervise(Behaviors.receive(Integer.class)
                                    .onMessageEquals(0, () -> {
                                        throw new IllegalStateException("as the test wants");
                                    })
                                    .onAnyMessage(item -> {
                                        work.accept(item);
                                        return Behaviors.same();
                                    })
                                    .onSignal(PostStop.class, _ -> {
                                        stops.incrementAndGet();
                                        return Behaviors.same();
                                    })
                                    .build())
                            .onFailure(SupervisorStrategy.restartWithBackoff(pause, pause, 0));
            };
        });
        ActorRef<Integer> worker = persistent(Behaviors.receive((context, _) -> {
            ActorRef<Integer> guarded = context.spawnAnonymous(Coordination.guardChild(child));
            (stash.equals("effect") ? List.of(1, 2, 3, 4, 0) : List.of(0, 1, 2, 3, 4)).forEach(guarded::tell);
            return Behaviors.same();
        }));

        worker.tell(0);
        cluster.time().advance(Duration.ofSeconds(3));

        assertThat(log).endsWith("item 1", "item 2");
        assertThat(stops).hasValue(stash.equals("backoff") ? 1 : 0);
    }

    @Test
    void anAskThatFollowsAWriteIsAnsweredThoughTheStopCameDuringTheWrite() {
        Entities<Step> relays = everywhere(this::relays);
        ActorRef<Integer> worker = persistent(Behaviors.setup(context -> new Eager(
                "it",
                item -> log.add("item " + item) && item == 0,
                item -> context.pipeToSelf(ask(relays, "clock", "wait"), (answer, failure) -> 1))));
        worker.tell(0);
        while (log.isEmpty()) {
            cluster.time().advance(Duration.ofMillis(20));
        }

        handOver(Duration.ofSeconds(2));

        assertThat(log).containsExactly("item 0", "item 1");
    }

    @Test
    void aWriteThatFailsDuringAStopDoesNotCancelTheStop() {
        Duration pause = Duration.ofSeconds(1);
        ActorRef<Integer> worker = persistent(new Cart("it", SupervisorStrategy.restartWithBackoff(pause, pause, 0)));
        worker.tell(0);
        cluster.await("the first write", () -> rows("it").size() == 1);
        worker.tell(FAILS);
        cluster.time().advance(Duration.ofMillis(20));

        cluster.node(1).coordination().handOver("it");
        worker.tell(1);
        cluster.time().advance(Duration.ofSeconds(3));

        assertThat(rows("it")).extracting(PersistentRepr::payload).containsExactly(0, 1);
    }

    @Test
    void anEntityThatWaitsForAnAnswerIsNotStoppedAsIdle() {
        Entities<Step> relays = everywhere(node -> relays(node).withMaxActive(1));
        ask(relays, "order", "in vain").thenAccept(log::add);

        IntStream.range(0, 30).forEach(id -> ask(relays, "other " + id, "answer"));
        cluster.time().advance(Duration.ofSeconds(10));

        assertThat(log).isEmpty();
    }

    /** Asks the next id from the callback of a first ask, and has no stop message. */
    private EntityType<Step> relays(Node node) {
        return EntityType.of(
                "relay",
                Step.class,
                8,
                entity -> Behaviors.receive((context, step) -> {
                    ActorRef<String> replyTo = Objects.requireNonNull(step.replyTo());
                    Entities<Step> relays = node.coordination().entities(relays(node));
                    hostOf.put(entity.id(), node);
                    switch (step.kind()) {
                        case "slow" ->
                            context.pipeToSelf(
                                    relays.entity("clock " + entity.id())
                                            .<String>ask(next -> new Step("wait", next), Duration.ofMinutes(1))
                                            .thenCompose(waited -> ask(relays, "stock " + entity.id(), "answer")),
                                    (answer, failure) -> new Step(failure == null ? answer : "failed", replyTo));
                        case "in vain" ->
                            context.pipeToSelf(
                                    ask(relays, "stock " + entity.id(), "ignore"),
                                    (answer, failure) -> new Step(failure == null ? answer : "failed", replyTo));
                        case "wait" ->
                            context.getSystem()
                                    .scheduler()
                                    .scheduleOnce(
                                            Duration.ofMillis(300),
                                            () -> replyTo.tell("waited"),
                                            context.getExecutionContext());
                        case "ignore" -> {}
                        default -> replyTo.tell(step.kind());
                    }
                    return Behaviors.same();
                }));
    }

    private static CompletionStage<String> ask(Entities<Step> entities, String id, String kind) {
        return entities.entity(id).ask(replyTo -> new Step(kind, replyTo), Duration.ofMinutes(1));
    }

    @ParameterizedTest
    @CsvSource({"slow, answer, 1500", "in vain, failed, 3500"})
    void anEntityWithoutAStopMessageStopsAfterItsOwnAsk(String kind, String expected, int millis) {
        Entities<Step> relays = everywhere(this::relays);
        List<String> ids = IntStream.range(0, 24).mapToObj(id -> "order " + id).toList();
        ids.forEach(id -> ask(relays, id, kind).thenAccept(log::add));
        cluster.time().advance(Duration.ofMillis(50));
        long moved = ids.stream()
                .filter(id -> !cluster.node(1).equals(hostOf.get(id)))
                .count();

        cluster.node(2).coordination().stopWorkers(Duration.ofMinutes(1));
        cluster.node(3).coordination().stopWorkers(Duration.ofMinutes(1));
        cluster.time().advance(Duration.ofMillis(millis));

        assertThat(moved).isPositive();
        assertThat(log).hasSize(kind.equals("slow") ? ids.size() : (int) moved).containsOnly(expected);
    }

    private ActorRef<String> singleton(Behavior<String> behavior) {
        ActorRef<String> worker = cluster.node(1)
                .coordination()
                .singleton(SingletonWorker.of("it", String.class, token -> {
                    log.add("starts");
                    return behavior;
                }));
        cluster.await("it starts", () -> log.contains("starts"));
        return worker;
    }

    private void handOver(Duration andWait) {
        cluster.await(cluster.node(1).coordination().handOver("it"));
        cluster.time().advance(andWait);
    }

    @Test
    void theMessagesForASupervisorInItsBackoffWaitForItsRestartOrItsSuccessor() {
        Behavior<String> failing = Behaviors.receiveMessage(text -> {
            if (text.equals("fail")) {
                throw new IllegalStateException("as the test wants");
            }
            log.add(text);
            return Behaviors.same();
        });
        Duration pause = Duration.ofSeconds(5);
        ActorRef<String> worker = singleton(
                Behaviors.supervise(failing).onFailure(SupervisorStrategy.restartWithBackoff(pause, pause, 0)));
        List.of("fail", "one", "fail", "two", "three").forEach(worker::tell);
        cluster.time().advance(Duration.ofSeconds(6));

        handOver(Duration.ofSeconds(2));

        assertThat(log).containsExactly("starts", "one", "starts", "two", "three");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anActorThatDoesNotKnowTheSignalStopsAtOnce(boolean ignores) {
        Behavior<String> nothing = ignores ? Behaviors.ignore() : Behaviors.empty();
        singleton(Behaviors.supervise(nothing).onFailure(SupervisorStrategy.restart()));

        handOver(Duration.ofMillis(200));

        assertThat(log).containsExactly("starts", "starts");
    }

    @Test
    void anActorThatTakesAllSignalsStopsAtOnce() {
        singleton(Behaviors.receive((context, text) -> Behaviors.same(), (context, signal) -> Behaviors.same()));

        handOver(Duration.ofMillis(200));

        assertThat(log).containsExactly("starts", "starts");
    }

    @Test
    void anActorThatTakesJustThatSignalHasThreeSeconds() {
        singleton(Behaviors.receive(String.class)
                .onSignal(PoisonPill.class, signal -> Behaviors.same())
                .build());

        handOver(Duration.ofMillis(2_500));
        assertThat(log).containsExactly("starts");
        cluster.time().advance(Duration.ofSeconds(1));
        assertThat(log).containsExactly("starts", "starts");
    }

    private EntityType<Step> orders(Node node) {
        return EntityType.<Step>of(
                        "order", Step.class, 8, entity -> Behaviors.withStash(100, stash -> idle(node, stash)))
                .withStopMessage(new Step("stop", null), Duration.ofSeconds(3));
    }

    /** Works for 100 ms, asks another entity, and stashes until the answer. */
    private Behavior<Step> idle(Node node, StashBuffer<Step> stash) {
        return Behaviors.receive((context, step) -> {
            if (step.kind().equals("stop")) {
                return Behaviors.stopped();
            } else if (step.replyTo() != null) {
                step.replyTo().tell("answer");
                return Behaviors.same();
            }
            context.scheduleOnce(Duration.ofMillis(100), context.getSelf(), new Step("loaded", null));
            return Behaviors.receiveMessage(next -> {
                if (next.kind().equals("loaded")) {
                    context.pipeToSelf(
                            node.coordination()
                                    .entities(orders(node))
                                    .entity(step.kind())
                                    .<String>ask(replyTo -> new Step("question", replyTo), Duration.ofMinutes(1)),
                            (answer, failure) -> new Step(failure == null ? answer : "failed", null));
                } else if (next.kind().equals("answer")) {
                    log.add("done");
                    return Guards.unstashAll(stash, idle(node, stash));
                } else {
                    stash.stash(next);
                }
                return Behaviors.same();
            });
        });
    }

    @Test
    void entitiesThatAskOthersGetTheirAnswersWhileTwoNodesStop() {
        Entities<Step> orders = everywhere(this::orders);
        for (int work = 0; work < 120; work++) {
            orders.entity("order " + work % 12).tell(new Step("stock " + work % 17, null));
        }
        cluster.time().advance(Duration.ofMillis(50));

        cluster.node(2).coordination().stopWorkers(Duration.ofMinutes(1));
        cluster.node(3).coordination().stopWorkers(Duration.ofMinutes(1));
        cluster.time().advance(Duration.ofSeconds(10));

        assertThat(log).hasSize(120);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBackoffThatEndsInAPauseRestartsNothingAfterTheSession(boolean isChild) {
        Duration backoff = Duration.ofMillis(1_007);
        List<Duration> thrown = new CopyOnWriteArrayList<>();
        List<Node> hosts = new CopyOnWriteArrayList<>();
        Entities<String> accounts = everywhere(node -> EntityType.<String>of("account", String.class, 1, entity -> {
            hosts.add(node);
            Behavior<String> work = Behaviors.supervise(Behaviors.<String>setup(_ -> {
                        log.add("starts, valid: " + entity.isValid());
                        return Behaviors.receiveMessage(_ -> {
                            thrown.add(cluster.time().elapsed());
                            throw new IllegalStateException("as the test wants");
                        });
                    }))
                    .onFailure(SupervisorStrategy.restartWithBackoff(backoff, backoff, 0));
            return !isChild
                    ? work
                    : Behaviors.setup(context -> {
                        ActorRef<String> child = context.spawnAnonymous(Coordination.guardChild(work));
                        return Behaviors.receiveMessage(message -> {
                            child.tell(message);
                            return Behaviors.same();
                        });
                    });
        }));
        accounts.entity("ann").tell("throw");
        cluster.await("the exception", () -> !thrown.isEmpty());
        // The end of the backoff is the first thing that reaches the node after the pause.
        Duration end = thrown.getFirst().plus(backoff);
        cluster.time().advance(end.minus(cluster.time().elapsed()).minusMillis(1));
        cluster.faults().isolate(hosts.getFirst());
        cluster.faults().pause(hosts.getFirst());
        cluster.time().advance(Duration.ofSeconds(20));

        cluster.faults().resume(hosts.getFirst());
        cluster.time().advance(Duration.ofSeconds(5));

        assertThat(log).containsExactly("starts, valid: true");
    }

    @Test
    void theDeadlineOfAStopEndsTheMessagesThatHaveWaitedForABackoff() {
        Semaphore database = new Semaphore(0);
        Duration second = Duration.ofSeconds(1);
        Entities<String> accounts = everywhere(_ -> EntityType.<String>of(
                        "account",
                        String.class,
                        1,
                        entity -> Behaviors.supervise(Behaviors.<String>receive((context, message) -> {
                                    if (message.equals("throw")) {
                                        List.of("first", "second").forEach(context.getSelf()::tell);
                                        throw new IllegalStateException("as the test wants");
                                    }
                                    entity.passivate();
                                    log.add(message);
                                    database.acquire();
                                    return Behaviors.same();
                                }))
                                .onFailure(SupervisorStrategy.restartWithBackoff(second, second, 0)))
                .withStopMessage("bye", second)
                .withDispatcher(DispatcherSelector.blocking()));
        accounts.entity("ann").tell("throw");
        cluster.await("the first message", () -> log.size() == 1);
        cluster.time().advance(second.multipliedBy(3));

        database.release(10);

        accounts.entity("ann").tell("next life");
        cluster.await("the next life", () -> log.contains("next life"));
        assertThat(log).startsWith("first", "next life");
    }

    @Test
    void aGuardedUnstashBeginsNoMessageAfterTheSession() {
        Semaphore database = new Semaphore(0);
        List<Node> hosts = new CopyOnWriteArrayList<>();
        Entities<String> accounts = everywhere(node -> EntityType.<String>of("account", String.class, 1, entity -> {
                    hosts.add(node);
                    Behavior<String> active = Behaviors.receiveMessage(payment -> {
                        log.add(payment);
                        database.acquire();
                        log.add("valid: " + entity.isValid());
                        return Behaviors.same();
                    });
                    return Behaviors.withStash(
                            10,
                            stash -> Behaviors.receive(
                                    (context, payment) -> {
                                        stash.stash(payment);
                                        return stash.size() < 3 ? Behaviors.same() : Guards.unstashAll(stash, active);
                                    },
                                    (context, signal) -> Behaviors.unhandled()));
                })
                .withDispatcher(DispatcherSelector.blocking()));
        List.of("first", "second", "third").forEach(accounts.entity("ann")::tell);
        cluster.await("the first payment", () -> log.size() == 1);
        cluster.faults().isolate(hosts.get(0));
        cluster.time().advance(Duration.ofSeconds(6));

        database.release(3);

        Entities<String> cutOff = hosts.get(0)
                .coordination()
                .entities(EntityType.of("account", String.class, 1, entity -> Behaviors.ignore()));
        cluster.await("the entity has ended", () -> cutOff.stats().slotsHere() == 0);
        assertThat(log).containsExactly("first", "valid: false");
    }
}
