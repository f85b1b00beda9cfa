package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.Effect;
import io.murmuration.consensus.Entities;
import io.murmuration.consensus.EntityType;
import io.murmuration.consensus.WorkerEvent;
import io.murmuration.membership.WireMessage;
import io.murmuration.testkit.cluster.Platform.Instance;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Transient instances crash before their successors have a copy of the store. */
@Tag("cluster")
@Tag("slow")
class CrashLoopTest {

    private static final Duration DUE = Duration.ofSeconds(30);

    record Command(boolean isReminder) implements WireMessage {}

    record State(int reminders) {}

    @TempDir
    private Path folder;

    private final List<Instance> doomed = new CopyOnWriteArrayList<>();
    private final List<String> reminded = new CopyOnWriteArrayList<>();
    private final List<WorkerEvent> events = new CopyOnWriteArrayList<>();

    private Entities<Command> entities(Instance at) {
        EntityType<Command> type = EntityType.durable(
                "bell", Command.class, 4, State.class, () -> new State(0), (entity, state, command) -> {
                    if (!command.isReminder()) {
                        return Effect.save(state).remind("r", DUE, new Command(true));
                    }
                    reminded.add(entity.id());
                    if (entity.id().equals("fatal")) {
                        // Nothing leaves the process from here on.
                        at.process.pause();
                        doomed.add(at);
                    }
                    return Effect.save(new State(state.reminders() + 1));
                });
        return at.coordination.entities(type.withListener(events::add));
    }

    /** Returns a platform without instances, whose last backup has a reminder for each id. */
    private Platform withReminders(String every, String... ids) {
        Platform platform = new Platform(
                "transient = on\nexpect = 1\nbackup.every = " + every + "\narbiter.url = \"" + folder + "\"");
        platform.atStart = this::entities;
        Entities<Command> entities = entities(platform.start(1).get(0));
        List.of(ids).forEach(id -> entities.entity(id).tell(new Command(false)));
        platform.pass(DUE.dividedBy(2));
        platform.stop(platform.running);
        return platform;
    }

    private List<WorkerEvent> setAside() {
        return events.stream().filter(WorkerEvent.SetAside.class::isInstance).toList();
    }

    @ParameterizedTest
    @CsvSource({"1, 1m", "2, 1m", "1, 1h"})
    void aReminderThatEndsEachOfThemIsSetAside(int instances, String every) {
        try (Platform platform = withReminders(every, "fatal", "ann", "bob", "cy")) {
            int crashes = 0;
            while (setAside().isEmpty() && crashes < 15) {
                if (platform.running.isEmpty()) {
                    platform.launch(instances, "");
                }
                Duration end = platform.elapsed().plusMinutes(10);
                while (doomed.isEmpty() && setAside().isEmpty()) {
                    Duration step = platform.elapsed().plusSeconds(10);
                    assertThat(step).as("the reminder comes again").isLessThan(end);
                    platform.awaitExactly(
                            () -> !doomed.isEmpty() || platform.elapsed().compareTo(step) > 0);
                }
                crashes += doomed.size();
                platform.crash(doomed);
                doomed.clear();
            }
            platform.pass(Duration.ofMinutes(5));

            assertThat(setAside()).singleElement().asString().contains("fatal");
            assertThat(reminded).contains("ann", "bob", "cy");
            assertThat(crashes).isLessThanOrEqualTo(5 + 2 * instances);
        }
    }

    @Test
    void afterOneCrashNoReminderWaitsForABackup() {
        try (Platform platform = withReminders("1h", "ann")) {
            platform.start(1);
            platform.crash(platform.running);
            assertThat(reminded).isEmpty();

            platform.start(1);
            platform.pass(Duration.ofSeconds(30));

            assertThat(reminded).containsExactly("ann");
        }
    }
}
