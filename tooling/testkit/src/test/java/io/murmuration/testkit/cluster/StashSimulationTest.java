package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.StashBuffer;
import akka.persistence.typed.PersistenceId;
import akka.persistence.typed.javadsl.CommandHandler;
import akka.persistence.typed.javadsl.EventHandler;
import akka.persistence.typed.javadsl.EventSourcedBehavior;
import io.murmuration.consensus.Entities;
import io.murmuration.consensus.EntityContext;
import io.murmuration.consensus.EntityRef;
import io.murmuration.consensus.EntityType;
import io.murmuration.consensus.Guards;
import io.murmuration.consensus.WorkerEvent;
import io.murmuration.membership.member.Tags;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random tells, durable messages and reminders reach an entity that stashes them from time to time.
 * Each stored one must succeed, the messages in their order, and none may come again without cause.
 * Unless the entity fails, each tell is handled once, or reported if a move leaves it in a stash.
 */
@Tag("cluster")
@Tag("slow")
@Tag("simulations")
class StashSimulationTest {

    private static final String JOURNAL = """
            akka.persistence.journal.plugin = rows
            akka.persistence.snapshot-store.plugin = akka.persistence.no-snapshot-store
            akka.persistence.no-snapshot-store.plugin-dispatcher = akka.actor.default-dispatcher
            rows.class = "io.murmuration.testkit.cluster.StopSignalTest$Journal"
            rows.plugin-dispatcher = akka.actor.default-dispatcher
            """;

    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final String CLOSE = "close";
    private static final String STOP = "stop";
    private static final String MARK = "+";
    private static final int STORIES = 10;

    private enum Shape {
        PLAIN,
        /** Akka passes its stash through the whole actor again. */
        UNSTASHES_TO_SAME,
        /** Its stash lies outside of its supervisor, and so outlasts a restart. */
        KEEPS_STASH,
        PERSISTENT,
        /** It keeps its stash after an exception, and the message that has thrown is done. */
        RESUMES_PERSISTENT,
        /** A persistent actor puts a copy into a stash of its own, after a write. */
        STASHES_AFTER_WRITE,
        /** It empties a stash of its own in a handler, which drops the result of a restart. */
        UNSTASHES_IN_HANDLER,
        /** A plain stash goes to a persistent actor that has yet to recover. */
        LOADS_PERSISTENT,
        /** It goes to a supervisor that waits after an exception. */
        LOADS_SUPERVISED
    }

    private enum Way {
        TELL,
        SEND,
        REMINDER
    }

    private enum Work {
        NONE,
        SLOW,
        FAILS_ONCE,
        THROWS_ONCE,
        /** Only that of a tell, for which no stored message may wait. */
        HANGS
    }

    private enum Turn {
        STASHED,
        AT_ONCE,
        OPENS
    }

    /** A message, and what has become of it. */
    private static final class Letter {
        int number;
        Way way = Way.TELL;
        Work work = Work.NONE;
        Turn turn = Turn.STASHED;

        /** The name of its reminder. */
        String name = "";

        /** The reminder that it sets, which replaces its own if the names are the same. */
        @Nullable
        Letter next;

        boolean isStored;
        int timesSet;
        int runs;
        boolean hasSucceeded;

        @Override
        public String toString() {
            return number + " " + way + " " + work + " " + turn + (next == null ? "" : " sets (" + next + ")");
        }
    }

    /** What happens to one entity. */
    private static final class Story {
        final String id;
        final Cluster cluster;
        final SplittableRandom random;
        final Shape shape;
        final boolean isSupervised;

        /** Whether an interceptor marks each message that passes it. */
        final boolean isIntercepted;

        final List<Letter> letters = new ArrayList<>();
        final List<Letter> sent = new ArrayList<>();
        final List<Letter> confirmed = new ArrayList<>();
        final List<String> trace = new ArrayList<>();

        /** A message is set aside after five failures, and an exception fails all in the stash. */
        int throwsLeft;

        boolean hasWrongMarks;
        boolean hasThrown;
        boolean hasWaitedLong;
        boolean isOpen;

        /** Whether it handles its stash at the stop message. A persistent actor never does. */
        boolean emptiesAtStop;

        /** The tells that the move has found in a stash, and how many the node has reported. */
        final List<Letter> moved = new ArrayList<>();

        long reported;

        Story(String id, Cluster cluster, SplittableRandom random) {
            this.id = id;
            this.cluster = cluster;
            this.random = random;
            shape = any(Shape.values());
            isSupervised = random.nextBoolean();
            isIntercepted =
                    random.nextBoolean() && shape != Shape.UNSTASHES_TO_SAME && shape != Shape.UNSTASHES_IN_HANDLER;
            throwsLeft = random.nextBoolean() ? 0 : 2;
        }

        private <T> T any(T[] values) {
            return values[random.nextInt(values.length)];
        }

        private void note(String event) {
            trace.add(cluster.time().elapsed().toMillis() + " ms: " + event);
        }

        private Letter draw(Way way, Turn turn, @Nullable String name) {
            Letter letter = new Letter();
            letter.number = letters.size();
            letters.add(letter);
            letter.way = way;
            letter.turn = turn;
            letter.name = name == null ? "r" + letter.number : name;
            if (shape == Shape.STASHES_AFTER_WRITE) {
                // Nothing shows to which element of such a stash a call or a failure belongs.
                return letter;
            }
            Work work = any(Work.values());
            boolean fits = work == Work.HANGS ? way == Way.TELL : work != Work.THROWS_ONCE || throwsLeft-- > 0;
            letter.work = fits ? work : Work.NONE;
            if (random.nextInt(3) == 0) {
                boolean isChain = way == Way.REMINDER && random.nextBoolean();
                letter.next = draw(Way.REMINDER, any(Turn.values()), isChain ? letter.name : null);
            }
            return letter;
        }

        private void post(EntityRef<String> entity, Turn turn) {
            Way way = any(Way.values());
            Letter letter = way == Way.REMINDER ? plainTell(Turn.AT_ONCE) : draw(way, turn, null);
            if (way == Way.REMINDER) {
                letter.next = draw(way, turn, null);
            }
            post(entity, letter);
        }

        private void post(EntityRef<String> entity, Letter letter) {
            note("posts " + letter);
            if (letter.way == Way.SEND) {
                cluster.await(entity.send(Integer.toString(letter.number)));
                letter.isStored = true;
                letter.timesSet = 1;
                sent.add(letter);
            } else {
                entity.tell(Integer.toString(letter.number));
            }
            cluster.time().advance(Duration.ofMillis(random.nextBoolean() ? 0 : random.nextInt(1_200)));
        }

        private Letter plainTell(Turn turn) {
            Letter letter = new Letter();
            letter.number = letters.size();
            letter.turn = turn;
            letters.add(letter);
            return letter;
        }

        void play(EntityRef<String> entity) {
            for (int round = 0; round < 3; round++) {
                for (int count = random.nextInt(1, 5); count > 0; count--) {
                    post(entity, random.nextInt(5) == 0 ? Turn.AT_ONCE : Turn.STASHED);
                }
                if (!hasWaitedLong && random.nextInt(6) == 0) {
                    hasWaitedLong = true;
                    cluster.time().advance(SECOND.multipliedBy(10));
                }
                post(entity, Turn.OPENS);
                // An exception may take a tell with it, and a stored opener may wait in the store.
                for (int tries = 0; tries < 3; tries++) {
                    entity.tell(Integer.toString(plainTell(Turn.OPENS).number));
                    cluster.time().advance(Duration.ofMillis(random.nextInt(1_500)));
                }
                if (round < 2) {
                    entity.tell(CLOSE);
                }
            }
            entity.tell(Integer.toString(plainTell(Turn.OPENS).number));
            cluster.time().advance(SECOND.multipliedBy(90));
        }

        /** Its slot stops in order while messages wait in the stash, and starts again. */
        void move(Entities<String> entities, EntityRef<String> entity) {
            emptiesAtStop = random.nextBoolean();
            entity.tell(CLOSE);
            cluster.time().advance(SECOND);
            for (int count = random.nextInt(1, 5); count > 0; count--) {
                Letter letter = plainTell(Turn.STASHED);
                if (random.nextBoolean()) {
                    letter.way = Way.SEND;
                } else {
                    moved.add(letter);
                }
                post(entity, letter);
            }
            cluster.time().advance(SECOND);
            note("moves");
            long before = entities.stats().unknown();
            drain(Tags.none().with("drained", "true"));
            reported = entities.stats().unknown() - before;
            isOpen = true;
            drain(Tags.none());
        }

        private void drain(Tags tags) {
            cluster.await(cluster.node(1).membership().updateTags(tags));
            cluster.time().advance(SECOND.multipliedBy(10));
        }

        void judge(String where) {
            String all = where + ", " + shape + (isSupervised ? ", supervised" : "") + ":\n" + String.join("\n", trace)
                    + "\n";
            assertThat(hasWrongMarks)
                    .as("%sa message has not passed the interceptor once", all)
                    .isFalse();
            assertThat(letters)
                    .as("%seach tell is handled once", all)
                    .allMatch(each -> hasThrown || each.way != Way.TELL || each.runs == 1 || moved.contains(each));
            assertThat(moved)
                    .as("%sthe tells that the move has lost are those that it has reported", all)
                    .allMatch(each -> each.runs <= 1)
                    .filteredOn(each -> each.runs == 0)
                    .hasSize((int) reported);
            assertThat(confirmed).as("%sthe order of durable messages", all).isEqualTo(sent);
            for (Letter each : letters.stream().filter(any -> any.isStored).toList()) {
                assertThat(each.hasSucceeded).as("%s%s succeeds", all, each).isTrue();
                boolean fails = each.work == Work.THROWS_ONCE && !resumesAfter(each);
                int causes = each.timesSet + (fails || each.work == Work.FAILS_ONCE ? 1 : 0);
                // A reminder may leave its stash just after its delivery has been given up.
                // So may a message, which only that life of its entity then knows as handled.
                int late = hasWaitedLong && (each.way == Way.REMINDER || hasThrown) ? 1 : 0;
                // An exception fails the messages whose handlers it passes, and no earlier one.
                if (!hasThrown || each.turn != Turn.OPENS) {
                    assertThat(each.runs).as("%sthe runs of %s", all, each).isLessThanOrEqualTo(causes + late);
                }
            }
        }

        private void handle(EntityContext entity, Letter letter) {
            note("handles " + letter.number);
            boolean isFirst = ++letter.runs == 1;
            if (isFirst && letter.work == Work.THROWS_ONCE) {
                if (resumesAfter(letter)) {
                    succeed(letter);
                } else {
                    hasThrown = true;
                }
                throw new IllegalStateException("as the test wants");
            }
            Letter next = letter.next;
            if (next != null) {
                next.timesSet++;
                var _ = entity.remind(next.name, SECOND, Integer.toString(next.number))
                        .thenRun(() -> next.isStored = true);
            }
            CompletableFuture<Boolean> work = new CompletableFuture<>();
            var _ = work.thenRun(() -> succeed(letter));
            switch (letter.work) {
                case NONE, THROWS_ONCE -> work.complete(true);
                case SLOW -> later(() -> work.complete(true));
                case FAILS_ONCE ->
                    later(() -> {
                        var _ = isFirst ? work.completeExceptionally(new IllegalStateException()) : work.complete(true);
                    });
                case HANGS -> {}
            }
            if (!work.isDone()) {
                entity.confirmAfter(work);
            }
        }

        /** An exception at the end of a write fails the entity all the same. */
        private boolean resumesAfter(Letter letter) {
            return shape == Shape.RESUMES_PERSISTENT && letter.number % 2 != 0;
        }

        private void later(Runnable end) {
            var system = cluster.node(1).system();
            system.scheduler().scheduleOnce(Duration.ofMillis(300), end, system.executionContext());
        }

        private void succeed(Letter letter) {
            if (letter.way == Way.SEND && !letter.hasSucceeded) {
                confirmed.add(letter);
            }
            letter.hasSucceeded = true;
        }

        Behavior<String> behavior(EntityContext entity) {
            Behavior<String> own = Behaviors.setup(_ -> start(entity));
            Behavior<String> inner = isSupervised ? supervised(own) : own;
            return isIntercepted
                    ? Behaviors.transformMessages(String.class, inner, all -> all.matchAny(text -> text + MARK))
                    : inner;
        }

        private Behavior<String> start(EntityContext entity) {
            note("starts");
            return switch (shape) {
                case PLAIN -> gate(entity, null);
                case UNSTASHES_TO_SAME -> gate(entity, Behaviors.same());
                case KEEPS_STASH ->
                    Behaviors.withStash(
                            100,
                            stash -> Behaviors.supervise(gate(entity, stash, null))
                                    .onFailure(SupervisorStrategy.restart()));
                case PERSISTENT -> new Persistent(entity, null);
                case STASHES_AFTER_WRITE -> Behaviors.withStash(100, stash -> new Persistent(entity, stash));
                case UNSTASHES_IN_HANDLER ->
                    Behaviors.<String>supervise(Behaviors.withStash(100, stash -> new Persistent(entity, stash)))
                            .onFailure(SupervisorStrategy.restart());
                case RESUMES_PERSISTENT ->
                    Behaviors.<String>supervise(new Persistent(entity, null))
                            .onFailure(IllegalStateException.class, SupervisorStrategy.resume());
                case LOADS_PERSISTENT -> gate(entity, new Persistent(entity, null));
                case LOADS_SUPERVISED -> gate(entity, supervised(gate(entity, null)));
            };
        }

        private Behavior<String> gate(EntityContext entity, @Nullable Behavior<String> next) {
            return Behaviors.withStash(100, stash -> gate(entity, stash, next));
        }

        private static Behavior<String> supervised(Behavior<String> inner) {
            return Behaviors.supervise(inner).onFailure(SupervisorStrategy.restartWithBackoff(SECOND, SECOND, 0));
        }

        /** @param next gets the stash; null for this behavior again */
        private Behavior<String> gate(
                EntityContext entity, StashBuffer<String> stash, @Nullable Behavior<String> next) {
            return Behaviors.receiveMessage(message -> {
                if (message.startsWith(STOP) && (isOpen || !emptiesAtStop)) {
                    return Behaviors.stopped();
                } else if (message.startsWith(STOP)) {
                    isOpen = true;
                    stash.stash(message);
                    return Guards.unstashAll(stash, gate(entity, stash, null));
                }
                Letter letter = admit(message);
                if (letter != null && !isOpen && letter.turn == Turn.STASHED) {
                    note("stashes " + message);
                    stash.stash(message);
                } else if (letter != null) {
                    handle(entity, letter);
                    if (letter.turn == Turn.OPENS) {
                        isOpen = true;
                        return Guards.unstashAll(stash, next == null ? gate(entity, stash, null) : next);
                    }
                }
                return Behaviors.same();
            });
        }

        /** Returns null for the message that begins the stashing. */
        private @Nullable Letter admit(String marked) {
            String message = marked.replace(MARK, "");
            hasWrongMarks |= !marked.equals(isIntercepted ? message + MARK : message);
            if (message.equals(CLOSE)) {
                note("closes");
                isOpen = false;
                return null;
            }
            return letters.get(Integer.parseInt(message));
        }

        /** Writes before it handles a letter with an even number. */
        private final class Persistent extends EventSourcedBehavior<String, Integer, Integer> {

            private final EntityContext entity;
            private final @Nullable StashBuffer<String> own;

            Persistent(EntityContext entity, @Nullable StashBuffer<String> own) {
                super(PersistenceId.ofUniqueId("stash-" + id));
                this.entity = entity;
                this.own = own;
            }

            @Override
            public Integer emptyState() {
                return 0;
            }

            @Override
            public CommandHandler<String, Integer, Integer> commandHandler() {
                return (_, message) -> {
                    if (message.startsWith(STOP)) {
                        return Effect().stop();
                    }
                    Letter letter = admit(message);
                    if (letter == null) {
                        return Effect().none();
                    } else if (shape == Shape.UNSTASHES_IN_HANDLER) {
                        return Effect().none().thenRun(() -> withoutWrite(letter, Objects.requireNonNull(own)));
                    } else if (!isOpen && letter.turn == Turn.STASHED) {
                        note("stashes " + message);
                        return own == null
                                ? Effect().stash()
                                : Effect().persist(1).thenRun(() -> own.stash("0" + letter.number));
                    }
                    isOpen |= letter.turn == Turn.OPENS;
                    var effect = (letter.number % 2 == 0
                                    ? Effect().persist(1)
                                    : Effect().none())
                            .thenRun(() -> handle(entity, letter));
                    return letter.turn == Turn.OPENS
                            ? effect.thenRun(this::emptyOwn).thenUnstashAll()
                            : effect;
                };
            }

            private void withoutWrite(Letter letter, StashBuffer<String> stash) {
                if (!isOpen && letter.turn == Turn.STASHED) {
                    note("stashes " + letter.number);
                    stash.stash(Integer.toString(letter.number));
                    return;
                }
                handle(entity, letter);
                if (letter.turn == Turn.OPENS) {
                    isOpen = true;
                    Guards.unstashAll(stash, Behaviors.same());
                }
            }

            private void emptyOwn() {
                if (own != null) {
                    own.forEach(copy -> handle(entity, letters.get(Integer.parseInt(copy))));
                    own.clear();
                }
            }

            @Override
            public EventHandler<Integer, Integer> eventHandler() {
                return Integer::sum;
            }
        }
    }

    static LongStream seeds() {
        return SeedRange.oneFor(4);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void eachStoredMessageSucceedsInItsOrderAndComesAgainOnlyWithCause(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Story> stories = new ArrayList<>();
        List<WorkerEvent> events = new ArrayList<>();
        try (Cluster cluster = Cluster.start(new ClusterSettings(1, seed, JOURNAL))) {
            var entities = cluster.node(1)
                    .coordination()
                    .entities(EntityType.of(
                                    "gate",
                                    String.class,
                                    1,
                                    entity -> stories.get(Integer.parseInt(entity.id()))
                                            .behavior(entity))
                            .withStopMessage(STOP, SECOND.multipliedBy(5))
                            .withListener(events::add));
            for (int i = 0; i < STORIES; i++) {
                Story story = new Story(seed + "-" + i, cluster, random.split());
                stories.add(story);

                EntityRef<String> entity = entities.entity(Integer.toString(i));
                story.play(entity);
                story.move(entities, entity);

                story.judge("seed " + seed + ", story " + i);
                assertThat(events).as("seed %d, story %d", seed, i).noneMatch(WorkerEvent.SetAside.class::isInstance);
            }
        }
    }
}
