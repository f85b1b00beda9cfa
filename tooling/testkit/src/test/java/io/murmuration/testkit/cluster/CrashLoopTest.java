package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorRef;
import io.murmuration.consensus.Effect;
import io.murmuration.consensus.Entities;
import io.murmuration.consensus.EntityRef;
import io.murmuration.consensus.EntityType;
import io.murmuration.consensus.WorkerEvent;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.MissedTicks;
import io.murmuration.membership.WireMessage;
import io.murmuration.testkit.cluster.Platform.Instance;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Transient instances crash before their successors have a copy of the store. */
@Tag("cluster")
@Tag("slow")
class CrashLoopTest {

    private static final Duration DUE = Duration.ofSeconds(20);
    private static final String FATAL = "fatal";

    /** Sends a fatal note to another entity. */
    private static final String FORWARD = "forward";

    /** Takes more than half of a small quota. Its reminder sets itself again, and so obeys that. */
    private static final String LARGE = "large";

    /** Takes more than the reserve of a small store, and ends its process at every third run. */
    private static final String FICKLE = "fickle";

    sealed interface Command extends WireMessage {}

    record Remind(String name, String text) implements Command {}

    record Repeat(String text, int seconds) implements Command {}

    /** Ends its process if that is its text. */
    record Note(String text) implements Command {}

    record Read(ActorRef<String> replyTo) implements Command {}

    record Notes(String texts) {}

    @TempDir
    private Path folder;

    private final List<Instance> doomed = new CopyOnWriteArrayList<>();
    private final List<WorkerEvent> events = new CopyOnWriteArrayList<>();

    /** Whether carl has a type and an instance of his own, with which the others crash. */
    private boolean isSplit;

    private Duration downtime = Duration.ZERO;
    private long quota = 1 << 20;
    private final AtomicInteger fickleRuns = new AtomicInteger();

    private Platform platform() {
        return platform("");
    }

    private Platform platform(String more) {
        return new Platform("transient = on\nexpect = 1\nbackup { every = 1h, keep = 2 }\narbiter.url = \"" + folder
                + "\"\n" + more);
    }

    private EntityType<Command> type(Instance at) {
        return isSplit ? type(at, "notes").withTag("role", "notes") : type(at, "notes");
    }

    private EntityType<Command> type(Instance at, String name) {
        return EntityType.durable(
                        name,
                        Command.class,
                        4,
                        Notes.class,
                        () -> new Notes(""),
                        (entity, notes, command) -> handle(at, notes, command))
                .withQuota(quota)
                .withListener(events::add);
    }

    private Entities<Command> entities(Instance at) {
        return at.coordination.entities(type(at));
    }

    private Entities<Command> ofCarl(Instance at) {
        return isSplit ? at.coordination.entities(type(at, "carls").withTag("role", "carls")) : entities(at);
    }

    private Effect handle(Instance at, Notes notes, Command command) {
        if (command instanceof Remind remind) {
            return Effect.none().remind(remind.name(), DUE, new Note(remind.text()));
        } else if (command instanceof Repeat repeat) {
            return Effect.none()
                    .remindEvery("r", Duration.ofSeconds(repeat.seconds()), new Note(repeat.text()), MissedTicks.SKIP);
        } else if (command instanceof Read read) {
            return Effect.none().thenReply(read.replyTo(), notes.texts());
        }
        String text = ((Note) command).text();
        if (text.equals(FORWARD)) {
            return Effect.save(new Notes(notes.texts() + text)).send(ofCarl(at).entity("carl"), new Note(FATAL));
        } else if (text.equals(LARGE)) {
            return Effect.save(new Notes(notes.texts() + text + " ".repeat(12_000)))
                    .remind("r", Duration.ofDays(1), new Note(""));
        } else if (text.equals(FATAL) || (text.equals(FICKLE) && fickleRuns.incrementAndGet() % 3 == 0)) {
            // Nothing leaves the process from here on.
            at.process.pause();
            doomed.add(at);
        }
        return Effect.save(new Notes(notes.texts() + text + (text.equals(FICKLE) ? " ".repeat(300_000) : "")));
    }

    /** Leaves a final backup in which these texts are overdue for ann, and one for bob. */
    private void store(Platform platform, boolean asReminders, List<String> texts) {
        Instance first = platform.start(1).get(0);
        Entities<Command> entities = first.coordination.entities(
                asReminders ? type(first) : type(first).withTag("no", "node"));
        for (int i = 0; i <= texts.size(); i++) {
            EntityRef<Command> entity = entities.entity(i < texts.size() ? "ann" : "bob");
            String text = i < texts.size() ? texts.get(i) : "b";
            platform.await(entity.send(asReminders ? new Remind("r" + (100 + i), text) : new Note(text)));
        }
        platform.pass(DUE.dividedBy(2));
        platform.stop(platform.running);
        platform.pass(DUE);
    }

    private String notesOf(Platform platform, String id) {
        return platform.await(entities(platform.running.get(0)).entity(id).ask(Read::new, Duration.ofSeconds(30)));
    }

    /** Replaces the instances when all have crashed, until they live. Returns the crashes. */
    private int outlast(Platform platform, int instances) {
        return outlast(platform, instances, 12);
    }

    /** @param steps of ten seconds for which they must live */
    private int outlast(Platform platform, int instances, int steps) {
        platform.atStart = at -> {
            entities(at);
            ofCarl(at);
        };
        int crashes = 0;
        for (int calm = 0; calm < steps && crashes < 50; calm++) {
            if (platform.running.isEmpty() && isSplit) {
                platform.launch(1, "murmuration.membership.tags.role = notes");
                platform.launch(1, "murmuration.membership.tags.role = carls");
            } else if (platform.running.isEmpty()) {
                platform.launch(instances, "");
            }
            Duration step = platform.elapsed().plusSeconds(10);
            platform.awaitExactly(() -> !doomed.isEmpty() || platform.elapsed().compareTo(step) > 0);
            calm = doomed.isEmpty() ? calm : 0;
            crashes += doomed.size();
            platform.crash(isSplit && !doomed.isEmpty() ? platform.running : doomed);
            doomed.clear();
            platform.pass(platform.running.isEmpty() ? downtime : Duration.ZERO);
        }
        return crashes;
    }

    @ParameterizedTest
    @CsvSource({
        "1, true, fatal, '', 1",
        "2, true, fatal, '', 1",
        "1, true, a b fatal c, abc, 1",
        "1, false, a b fatal c, abc, 1",
        "2, false, a b fatal c, abc, 1",
        "1, false, fatal fatal c, c, 2"
    })
    void whatEndsEachOfThemIsSetAsideAndTheRestTakesEffect(
            int instances, boolean asReminders, String texts, String rest, int fatal) {
        try (Platform platform = platform()) {
            store(platform, asReminders, List.of(texts.split(" ")));

            assertThat(outlast(platform, instances)).isBetween(5 * fatal, 5 * fatal + 3 * instances);

            assertThat(notesOf(platform, "ann")).isEqualTo(rest);
            assertThat(notesOf(platform, "bob")).isEqualTo("b");
            assertThat(events).anyMatch(WorkerEvent.SetAside.class::isInstance);
        }
    }

    @ParameterizedTest
    @CsvSource({"1, false", "1, true", "2, false"})
    void whatHasSentTheFatalMessageTakesEffect(int instances, boolean asReminders) {
        try (Platform platform = platform()) {
            store(platform, asReminders, List.of(FORWARD, "a"));

            assertThat(outlast(platform, instances)).isBetween(5, 12);

            assertThat(notesOf(platform, "ann")).isEqualTo(FORWARD + "a");
            assertThat(notesOf(platform, "carl")).isEmpty();
        }
    }

    @Test
    void alsoIfTheFatalMessageGoesToAnotherNodeAndBothCrash() {
        try (Platform platform = platform()) {
            isSplit = true;
            store(platform, false, List.of(FORWARD, "a"));

            assertThat(outlast(platform, 2)).isBetween(5, 12);

            assertThat(notesOf(platform, "ann")).isEqualTo(FORWARD + "a");
            assertThat(events)
                    .filteredOn(WorkerEvent.SetAside.class::isInstance)
                    .isNotEmpty()
                    .allMatch(event -> event.toString().contains("carl"));
        }
    }

    @Test
    void remindersThatWaitForRoomCollectNoFailuresOfOthers() {
        try (Platform platform = platform()) {
            quota = 20_000;
            List<String> waiting = List.of("w1", "w2", "w3", "w4");
            Entities<Command> first = entities(platform.start(1).get(0));
            waiting.forEach(id -> platform.await(first.entity(id).send(new Remind("r", LARGE))));
            platform.await(first.entity("filler").send(new Note(LARGE)));
            for (int seconds : List.of(20, 100, 140, 180, 220)) {
                platform.await(first.entity("ann" + seconds).send(new Repeat(FATAL, seconds)));
            }
            platform.pass(DUE.dividedBy(2));
            platform.stop(platform.running);

            assertThat(outlast(platform, 1, 30)).isBetween(10, 45);
            platform.stop(platform.running);
            quota = 1 << 20;
            assertThat(outlast(platform, 1)).isZero();

            assertThat(waiting)
                    .allSatisfy(id -> assertThat(notesOf(platform, id).strip()).isEqualTo(LARGE));
        }
    }

    @Test
    void whatWaitsForRoomAndCrashesAtTimesRunsAgainOnlyWithThatRoom() {
        try (Platform platform = platform("store.quota = 4MiB")) {
            Instance first = platform.start(1).get(0);
            Entities<Command> elsewhere =
                    first.coordination.entities(type(first).withTag("no", "node"));
            List<String> waiting = List.of("w1", "w2");
            waiting.forEach(id -> platform.await(elsewhere.entity(id).send(new Note(FICKLE))));
            for (int i = 0; isStored(platform, "fill/" + i); i++) {
                assertThat(i).isLessThan(100);
            }
            platform.stop(platform.running);

            assertThat(outlast(platform, 1)).isZero();
            platform.stop(platform.running);
            assertThat(outlast(platform, 1)).isZero();
            assertThat(fickleRuns).hasValue(2);

            fickleRuns.set(0);
            platform.await(platform.running.get(0).coordination.kv().delete(KeyRange.prefix(Bytes.of("fill/"))));
            assertThat(outlast(platform, 1, 3)).isZero();
            assertThat(waiting)
                    .allSatisfy(id -> assertThat(notesOf(platform, id).strip()).isEqualTo(FICKLE));
        }
    }

    private static boolean isStored(Platform platform, String key) {
        return platform.await(platform.running
                .get(0)
                .coordination
                .kv()
                .put(key, "x".repeat(50_000))
                .handle((done, failure) -> failure == null));
    }

    @ParameterizedTest
    @ValueSource(ints = {20, 780})
    void aFatalReminderThatSkipsMissedTicksIsSetAside(int seconds) {
        try (Platform platform = platform()) {
            platform.await(entities(platform.start(1).get(0)).entity("ann").send(new Repeat(FATAL, seconds)));
            platform.pass(DUE.dividedBy(2));
            platform.stop(platform.running);

            assertThat(outlast(platform, 1, 12 + seconds / 10)).isBetween(5, 12);

            assertThat(events).anyMatch(WorkerEvent.SetAside.class::isInstance);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 20, 4_000})
    void theNextInstanceMayStartAnHourLater(int secondsOfTick) {
        try (Platform platform = platform()) {
            downtime = Duration.ofSeconds(3_700);
            if (secondsOfTick > 0) {
                platform.await(entities(platform.start(1).get(0)).entity("ann").send(new Repeat(FATAL, secondsOfTick)));
                platform.pass(DUE.dividedBy(2));
                platform.stop(platform.running);
            } else {
                store(platform, false, List.of(FATAL));
            }

            assertThat(outlast(platform, 1, 12 + secondsOfTick / 10)).isBetween(5, 12);

            assertThat(events).anyMatch(WorkerEvent.SetAside.class::isInstance);
        }
    }

    @ParameterizedTest
    @CsvSource({"1, true", "2, true", "2, false"})
    void afterCrashesOfAnotherCauseABacklogWaitsLittleAndOldBackupsStay(int crashes, boolean asReminders)
            throws IOException {
        try (Platform platform = platform()) {
            store(platform, asReminders, Collections.nCopies(100, "a"));
            for (int i = 0; i < crashes; i++) {
                platform.start(1);
                platform.await(platform.running.get(0).coordination.kv().put("key", "lost"));
                platform.crash(platform.running);
            }
            List<Path> before = backups();

            platform.atStart = this::entities;
            platform.start(1);
            platform.pass(Duration.ofSeconds(45));

            assertThat(notesOf(platform, "ann")).hasSize(100);
            assertThat(backups()).containsAnyElementsOf(before).hasSizeLessThanOrEqualTo(2);
        }
    }

    private List<Path> backups() throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> file.toString().endsWith(".backup")).toList();
        }
    }
}
