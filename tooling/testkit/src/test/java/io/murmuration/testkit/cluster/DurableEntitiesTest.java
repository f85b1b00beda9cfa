package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.javadsl.Behaviors;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Effect;
import io.murmuration.consensus.Entities;
import io.murmuration.consensus.EntityRef;
import io.murmuration.consensus.EntityType;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.WorkerEvent;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.durable.EntityCodec;
import io.murmuration.consensus.durable.EntityCommand;
import io.murmuration.membership.member.Tags;
import io.murmuration.testkit.cluster.Notebooks.Note;
import io.murmuration.testkit.cluster.Notebooks.Notes;
import io.murmuration.testkit.junit.MurmurationTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The states and stored messages of durable entities. */
@Tag("cluster")
@MurmurationTest(nodes = 3)
class DurableEntitiesTest {

    private static final String SMALL = "murmuration.consensus.store.quota = 1 MiB";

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

    private static void isRefused(ThrowingCallable call, Reason reason, String text) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(CoordinationException.class, failure -> {
                    assertThat(failure.reason()).isEqualTo(reason);
                    assertThat(failure.outcome()).isEqualTo(Outcome.NOT_DONE);
                })
                .hasMessageContaining(text);
    }

    @Test
    void aStateOutlivesItsLifeItsNodeAndAllNodes() {
        books.startAll().save("ann", "one");
        cluster.time().advance(Duration.ofSeconds(125));
        assertThat(books.at(books.places.get("ann")).stats().active()).isZero();
        books.save("ann", "two");
        Node first = books.places.get("ann");
        cluster.faults().crash(first);
        pass(8);
        books.save("ann", "three");
        assertThat(books.places.get("ann")).isNotEqualTo(first);

        cluster.nodes().forEach(cluster.faults()::crash);
        cluster.faults().restart(cluster.nodes().toArray(Node[]::new));

        assertThat(books.startAll().read("ann")).isEqualTo("one two three");
        books.run("ann", notes -> Effect.delete());
        assertThat(books.read("ann")).isEmpty();
    }

    @Test
    void readsAndIdleEntitiesWriteNothing() {
        books.startAll()
                .run(
                        "ann",
                        notes -> Effect.save(notes.and("one")).remind("later", Duration.ofDays(1), new Note("later")));
        long before = books.revision();

        assertThat(books.read("ann")).isEqualTo("one");
        assertThat(books.read("bob")).isEmpty();
        pass(150);

        assertThat(books.revision()).isEqualTo(before + 1);
    }

    @Test
    void anEntityThatIsCutOffGivesNoAnswerFromItsCopy() {
        books.startAll().save("ann", "one");
        Node owner = books.places.get("ann");
        cluster.faults().isolate(owner);

        CompletableFuture<String> answer =
                books.ask(owner, "ann", (entity, notes) -> Effect.none()).toCompletableFuture();
        pass(3);

        assertThat(answer.isDone() && !answer.isCompletedExceptionally()).isFalse();
    }

    @Test
    void aHandlerThatThrowsChangesNothing() {
        books.startAll().save("ann", "one");

        isRefused(
                () -> books.run("ann", notes -> {
                    notes.texts().add("two");
                    throw new IllegalStateException("as the test wants");
                }),
                Reason.MACHINE,
                "as the test wants");
        isRefused(() -> books.run("ann", notes -> Effect.save("text")), Reason.MACHINE, "saves a java.lang.String");
        isRefused(() -> books.save("ann", "x".repeat(1 << 20)), Reason.TOO_LARGE, "the limit is 1048576");

        assertThat(books.read("ann")).isEqualTo("one");
    }

    @Test
    void messagesTakeEffectOnceAndInOrderWhileNodesCrashAndPause() {
        books.startAll();
        List<String> sent = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            Note note = new Note("n" + i);
            sent.add(note.text());
            EntityRef<Notebooks.Command> bob = books.entity("bob");
            books.run("ann", notes -> Effect.none().send(bob, note));
            Node node = cluster.node(i / 10 + 1);
            if (i == 5 || i == 25) {
                cluster.faults().crash(node);
                pass(7);
                cluster.faults().restart(node);
                books.startAll();
            } else if (i == 15) {
                cluster.faults().pause(node);
                pass(7);
                cluster.faults().resume(node);
                pass(5);
            }
        }
        pass(3);

        assertThat(books.read("bob")).isEqualTo(String.join(" ", sent));
    }

    @Test
    void theCallsOfOneNodeKeepTheirOrderAndAnIdIsTakenOnce() {
        books.startAll();
        List<String> sent = IntStream.range(0, 100).mapToObj(i -> "n" + i).toList();
        EntityRef<Notebooks.Command> ann = books.entity("ann");

        sent.forEach(text -> ann.send(new Note(text), text));
        pass(1);
        cluster.await(books.at(cluster.follower()).entity("ann").send(new Note("again"), "n7"));
        cluster.await(books.entity("bob").send(new Note("other"), "n7"));
        pass(1);

        assertThat(books.read("ann")).isEqualTo(String.join(" ", sent));
        assertThat(books.read("bob")).isEqualTo("other");
    }

    @Test
    void aMessageThatKeepsFailingIsSetAsideAndLaterOnesPassIt() {
        books.poisons.add("bad");
        books.startAll().entity("ann").send(new Note("bad"));
        books.entity("ann").send(new Note("good"));

        pass(12);
        assertThat(books.read("ann")).isEmpty();
        pass(5);

        assertThat(books.read("ann")).isEqualTo("good");
        assertThat(books.events)
                .filteredOn(WorkerEvent.SetAside.class::isInstance)
                .singleElement()
                .asString()
                .contains("ann", "has failed 5 times", "as the test wants");
        assertThat(books.at(books.places.get("ann")).stats().setAside()).isEqualTo(1);
    }

    @Test
    void aQuotaRefusesNewWorkAndNotTheEffectOfAStoredMessage() {
        books.options = type -> type.withQuota(10_000);
        books.startAll().save("ann", "a".repeat(6_000));

        isRefused(() -> books.save("bob", "b".repeat(5_000)), Reason.QUOTA, "withQuota");
        isRefused(() -> cluster.await(books.entity("bob").send(new Note("b".repeat(5_000)))), Reason.QUOTA, "10000");
        books.run("ann", notes -> Effect.save(new Notes(List.of("A".repeat(6_000)))));
        cluster.await(books.entity("bob").send(new Notebooks.Grow(8_000)));
        pass(1);

        assertThat(books.read("bob")).hasSize(8_000);
        isRefused(() -> cluster.await(books.entity("eve").send(new Note("e"))), Reason.QUOTA, "10000");
    }

    /** Stores a message for whose effect the store has no room, until the key "big" is deleted. */
    private void sendWithoutRoom() {
        cluster.await(cluster.leader().coordination().kv().put("big", "x".repeat(900_000)));
        cluster.await(books.startAll().entity("ann").send(new Notebooks.Grow(150_000)));
    }

    @Test
    @MurmurationTest(nodes = 1, config = SMALL)
    void aFullStoreDelaysAMessageWithoutFailingItAndLaterRemindersPassIt() {
        sendWithoutRoom();
        books.run("ann", notes -> Effect.none().remind("r", Duration.ofSeconds(20), new Note("fired")));
        IntStream.range(0, 20).forEach(i -> books.entity("ann").send(new Note("n")));
        pass(21);
        assertThat(books.read("ann")).isEqualTo("fired");
        pass(39);
        assertThat(books.at(books.places.get("ann")).stats().late()).isGreaterThan(Duration.ofSeconds(50));

        cluster.await(cluster.leader().coordination().kv().delete("big"));
        pass(20);

        assertThat(books.read("ann")).hasSize(150_046).startsWith("fired x");
        assertThat(books.events).noneMatch(WorkerEvent.SetAside.class::isInstance);
    }

    /** An order keeps a kilobyte until the stock has answered, and the answer is the longest. */
    @ParameterizedTest
    @ValueSource(ints = {1, 1_000})
    @MurmurationTest(nodes = 1, config = SMALL)
    void sagasEndInAFullStoreAlthoughTheirFirstStepsDoNotAllFit(int desks) {
        Coordination node = cluster.node(1).coordination();
        List<Entities<String>> types = new ArrayList<>();
        types.add(node.entities(EntityType.durable(
                "desk", String.class, 2, String.class, () -> "", (desk, open, text) -> {
                    if (text.equals("place")) {
                        return Effect.save(open + "x".repeat(1_000))
                                .send(types.get(1).entity("books"), desk.id());
                    }
                    return open.length() == 1_000 ? Effect.delete() : Effect.save(open.substring(1_000));
                })));
        types.add(node.entities(EntityType.durable(
                        "stock",
                        String.class,
                        1,
                        Long.class,
                        () -> 0L,
                        (stock, sold, desk) ->
                                Effect.save(sold + 1).send(types.get(0).entity(desk), "reserved".repeat(300)))
                .withTag("stock", "yes")));
        pass(3);
        cluster.await(cluster.node(1).membership().updateTags(Tags.none().with("drained", "true")));
        pass(10);
        IntStream.range(0, 100)
                .forEach(i -> types.get(0).entity("d" + i % desks).send("place"));
        pass(1);
        assertThat(keys("/_entities/desk#q")).isEqualTo(100);
        fillTheStore();

        cluster.await(cluster.node(1).membership().updateTags(Tags.none()));
        pass(10);
        cluster.await(cluster.node(1).membership().updateTags(Tags.none().with("stock", "yes")));
        pass(90);

        assertThat(keys("/_entities/desk#q") + keys("/_entities/desk#s") + keys("/_entities/stock#q"))
                .isZero();
    }

    private long keys(String prefix) {
        Op.Range range = Op.Range.of(KeyRange.prefix(Bytes.of(prefix)));
        return cluster.await(cluster.node(1).coordination().kv().find(range, ReadMode.LINEARIZABLE))
                .count();
    }

    @Test
    @MurmurationTest(nodes = 1, config = SMALL)
    void anEntityIsKeptAliveOnceTheStoreHasRoomForThat() {
        books.startAll().save("ann", "one");
        fillTheStore();
        cluster.await(books.ask(cluster.node(1), "ann", (entity, notes) -> {
            entity.keepAlive();
            return Effect.none();
        }));
        pass(10);
        assertThat(keys("/_entities/notes#q")).isZero();

        cluster.await(cluster.node(1).coordination().kv().delete("data/0"));
        pass(150);

        assertThat(books.at(cluster.node(1)).stats().active()).isEqualTo(1);
    }

    @Test
    void anEffectThatIsLargerThanTheWholeQuotaIsSaved() {
        books.options = type -> type.withQuota(10_000);
        books.startAll().save("ann", "a".repeat(6_000));
        books.entity("ann").send(new Notebooks.Grow(6_000));

        pass(20);

        assertThat(books.read("ann")).isEqualTo("a".repeat(6_000) + " " + "x".repeat(6_000));
    }

    @Test
    @MurmurationTest(nodes = 1, config = SMALL)
    void anOperatorSkipsAMessageThatWaits() {
        sendWithoutRoom();
        books.entity("ann").send(new Note("good"));
        pass(60);

        byte[] skip = EntityCodec.encode(new EntityCommand.Skip("notes", "ann"));
        cluster.await(cluster.leader().coordination().kv().client().command(() -> skip, EntityCodec::decodeResult));
        pass(1);

        assertThat(books.read("ann")).isEqualTo("good");
    }

    @Test
    @MurmurationTest(nodes = 3, config = SMALL)
    void aMessageThatWaitsThroughManyMovesHasNotFailed() {
        sendWithoutRoom();
        for (int i = 0; i < 7; i++) {
            pass(5);
            Node node = books.places.get("ann");
            cluster.faults().crash(node);
            pass(8);
            cluster.faults().restart(node);
            books.startAll();
        }

        cluster.await(cluster.leader().coordination().kv().delete("big"));
        pass(20);

        assertThat(books.read("ann")).hasSize(150_000);
    }

    @Test
    void anErrorOfAClassIsAFailureOfTheMessageAndEndsNoNode() {
        books.poisons.add("error");
        books.startAll().entity("ann").send(new Note("error"));

        cluster.await("it is set aside", () -> books.events.stream().anyMatch(WorkerEvent.SetAside.class::isInstance));
    }

    @Test
    void aRetryBringsNoReminderBackThatWasCancelledMeanwhile() {
        books.poisons.add("expired");
        books.startAll();
        List<String> ids = List.of("cancelled", "replaced", "deleted", "kept");
        ids.forEach(id -> books.run(id, notes -> Effect.none().remind("r", Duration.ZERO, new Note("expired"))));
        pass(20);
        books.run("cancelled", notes -> Effect.none().forget("r"));
        books.run("replaced", notes -> Effect.none().remind("r", Duration.ofDays(1), new Note("expired")));
        books.run("deleted", notes -> Effect.delete());
        books.poisons.clear();

        byte[] retry = EntityCodec.encode(new EntityCommand.MoveDead("notes", 0, true));
        cluster.await(cluster.leader().coordination().kv().client().command(() -> retry, EntityCodec::decodeResult));
        pass(1);

        assertThat(ids).extracting(books::read).containsExactly("", "", "", "expired");
    }

    @Test
    void nothingIsStoredForEntitiesThatRunWithoutAState() {
        cluster.node(1)
                .coordination()
                .entities(EntityType.of("notes", Notebooks.Command.class, books.slots, entity -> Behaviors.ignore()));
        pass(1);

        isRefused(
                () -> cluster.await(books.at(cluster.node(2)).entity("ann").send(new Note("one"))),
                Reason.UNSUPPORTED,
                "as durable entities");
        pass(1);
        assertThat(books.at(cluster.node(2)).stats().refusal()).contains(", durable here");
    }

    record Shapeless(Runnable work) implements Notebooks.Command {}

    @Test
    void aMessageThatCannotBeReadIsNotStored() {
        record Idle(int nothing) implements Runnable {
            @Override
            public void run() {}
        }

        isRefused(
                () -> cluster.await(books.startAll().entity("ann").send(new Shapeless(new Idle(1)))),
                Reason.MALFORMED,
                "");
    }

    @Test
    void entitiesShareNoEmptyState() {
        books.startAll().run("ann", notes -> {
            notes.texts().add("of ann");
            return Effect.save(notes);
        });

        assertThat(books.read("bob")).isEmpty();
    }

    @Test
    @MurmurationTest(nodes = 1, config = SMALL)
    void effectsThatAddNoBytesWorkInAFullStore() {
        books.startAll().save("ann", "before");
        books.save("bob", "one");
        books.run("eve", notes -> Effect.none().remind("r", Duration.ofSeconds(30), new Note("fired")));
        fillTheStore();

        isRefused(() -> books.save("ann", "x".repeat(1_000)), Reason.QUOTA, "the store is full");
        books.run("ann", notes -> Effect.save(new Notes(List.of("behind"))));
        pass(31);
        books.run("bob", notes -> Effect.delete());

        assertThat(List.of(books.read("ann"), books.read("bob"), books.read("eve")))
                .containsExactly("behind", "", "fired");
    }

    @Test
    @MurmurationTest(nodes = 1, config = SMALL)
    void aBacklogInAFullStoreIsHandledAlthoughItsFirstEffectAddsBytes() {
        books.startAll()
                .run(
                        "ann",
                        notes -> Effect.none()
                                .remind("first", Duration.ofSeconds(30), new Notebooks.Grow(2_000))
                                .remind("second", Duration.ofSeconds(31), new Note("done")));
        fillTheStore();

        pass(35);

        assertThat(books.read("ann")).hasSize(2_005);
    }

    private void fillTheStore() {
        Kv kv = cluster.node(1).coordination().kv();
        int number = 0;
        for (int size : new int[] {10_000, 100, 1}) {
            while (cluster.await(kv.put("data/" + number++, "x".repeat(size)).handle((done, full) -> full == null))) {
                assertThat(number).isLessThan(1_000);
            }
        }
    }

    @Test
    void aMessageThatIsStoredBeforeItsTypeIsDescribedComes() {
        cluster.await(books.entity("ann").send(new Note("first")));
        pass(1);

        assertThat(books.read("ann")).isEqualTo("first");
    }

    @Test
    @MurmurationTest(nodes = 1)
    void theNumberOfSlotsStaysWhileRemindersAreStored() {
        books.startAll().run("ann", notes -> Effect.none().remind("r", Duration.ofHours(1), new Note("fired")));
        cluster.faults().leave(cluster.node(1));
        cluster.faults().restart(cluster.node(1));

        books.slots = 7;
        books.startAll();
        pass(20);

        assertThat(books.at(cluster.node(1)).stats().refusal()).contains("while reminders or messages are stored");
    }
}
