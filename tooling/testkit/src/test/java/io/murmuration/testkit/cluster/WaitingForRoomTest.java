package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.Effect;
import io.murmuration.consensus.Entities;
import io.murmuration.consensus.EntityType;
import io.murmuration.membership.WireMessage;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The effects of reminders and durable messages meet the quotas of types. */
@Tag("cluster")
class WaitingForRoomTest {

    private static final String LARGE = "x".repeat(100_000);

    sealed interface Command extends WireMessage {}

    record Remind(String name, int seconds, String text) implements Command {}

    record Tick(String name, String text) implements Command {}

    record Save(String text) implements Command {}

    record Grow(int letters) implements Command {}

    record Notes(String text) {}

    private final Cluster cluster =
            Cluster.start(new ClusterSettings(1, 1, "murmuration.consensus.store.quota = 2 MiB"));
    private final List<String> runs = new CopyOnWriteArrayList<>();
    private final List<String> saved = new CopyOnWriteArrayList<>();
    private final Entities<Command> receivers = entities("receivers", 150_000);
    private final Entities<Command> senders = entities("senders", 1 << 20);

    @AfterEach
    void stop() {
        cluster.close();
    }

    private Entities<Command> entities(String name, long quota) {
        EntityType<Command> type = EntityType.durable(
                name, Command.class, 1, Notes.class, () -> new Notes(""), (entity, notes, command) -> handle(command));
        return cluster.node(1).coordination().entities(type.withQuota(quota));
    }

    private Effect handle(Command command) {
        if (command instanceof Remind remind) {
            return Effect.none()
                    .remind(
                            remind.name(),
                            Duration.ofSeconds(remind.seconds()),
                            new Tick(remind.name(), remind.text()));
        } else if (command instanceof Grow grow) {
            return Effect.save(new Notes("x".repeat(grow.letters()))).send(receivers.entity("bob"), new Save("grown"));
        } else if (command instanceof Tick tick) {
            runs.add(tick.name());
            Effect again = Effect.none().remind(tick.name(), Duration.ofDays(1), tick);
            return tick.text().isEmpty() ? again : again.send(receivers.entity("bob"), new Save(tick.text()));
        }
        String text = ((Save) command).text();
        saved.add(text);
        return Effect.save(new Notes(text));
    }

    private void pass(int seconds) {
        cluster.time().advance(Duration.ofSeconds(seconds));
    }

    private void fill(String text) {
        cluster.await(receivers.entity("filler").send(new Save(text)));
        pass(1);
        saved.clear();
    }

    @Test
    void aHandlerRunsSeldomUntilTheOtherTypeHasRoom() {
        fill(LARGE);
        cluster.await(senders.entity("ann").send(new Remind("r", 1, LARGE)));

        pass(600);
        assertThat(runs).hasSizeBetween(2, 11);
        assertThat(saved).isEmpty();
        cluster.await(receivers.entity("filler").send(new Save("")));
        pass(20);

        assertThat(saved).containsExactly("", LARGE);
    }

    @Test
    void aReminderWhoseEffectExceedsAWholeQuotaIsNotSetAside() {
        cluster.await(senders.entity("ann").send(new Remind("r", 1, "x".repeat(200_000))));
        pass(1_300);
        runs.clear();

        pass(600);

        assertThat(runs).hasSize(1);
        assertThat(saved).isEmpty();
    }

    @Test
    void theDefaultQuotaSetsNoMessageAside() {
        EntityType<Command> type = EntityType.durable(
                "large",
                Command.class,
                1,
                Notes.class,
                () -> new Notes(""),
                (entity, notes, command) -> handle(command));

        cluster.await(
                cluster.node(1).coordination().entities(type).entity("ann").send(new Grow(600_000)));
        pass(20);

        assertThat(saved).containsExactly("grown");
    }

    @Test
    void largeRemindersThatWaitHideNoLaterOne() {
        fill(LARGE);
        for (String name : List.of("a", "b", "c", "d")) {
            cluster.await(senders.entity("ann").send(new Remind(name, 5, LARGE)));
        }
        cluster.await(senders.entity("ann").send(new Remind("small", 100, "")));

        pass(140);

        assertThat(runs).containsOnlyOnce("small");
    }
}
