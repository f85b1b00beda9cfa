package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.consensus.Effect;
import io.murmuration.consensus.EntityRef;
import io.murmuration.consensus.EntityType;
import io.murmuration.membership.WireMessage;
import io.murmuration.testkit.junit.MurmurationTest;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** States, durable messages and reminders come back as they were, or are refused. */
@Tag("cluster")
@MurmurationTest(nodes = 1)
class UnchangedValuesTest {

    interface Command extends WireMessage {}

    record Booked(ZonedDateTime at, OffsetDateTime paid, Set<String> seats) implements Command {}

    static class Item {
        String name = "book";
    }

    static class Gift extends Item {
        String to = "bob";
    }

    record Add(List<Item> items, int count) implements Command {}

    record Book(TreeMap<Long, String> bids) {}

    private final List<Command> got = new ArrayList<>();

    private EntityRef<Command> entity(Cluster cluster, Book empty) {
        return cluster.node(1)
                .coordination()
                .entities(EntityType.durable(
                        "book", Command.class, 1, Book.class, () -> empty, (entity, book, command) -> {
                            got.add(command);
                            return got.size() == 1
                                    ? Effect.none().remind("r", Duration.ofSeconds(1), command)
                                    : Effect.none();
                        }))
                .entity("ann");
    }

    @Test
    void aMessageAndAReminderKeepTheirZonesAndTheOrderOfASet(Cluster cluster) {
        Booked booked = new Booked(
                ZonedDateTime.parse("2027-01-01T00:30+01:00[Europe/Berlin]"),
                OffsetDateTime.parse("2027-01-01T00:30+01:00"),
                new LinkedHashSet<>(List.of("c", "a", "b")));

        cluster.await(entity(cluster, new Book(new TreeMap<>())).send(booked));
        cluster.await("both have come", () -> got.size() == 2);

        assertThat(got).map(String::valueOf).containsOnly(booked.toString());
    }

    @Test
    void aMessageThatWouldLoseASubclassIsRefused(Cluster cluster) {
        EntityRef<Command> ann = entity(cluster, new Book(new TreeMap<>()));

        assertThatThrownBy(() -> cluster.await(ann.send(new Add(List.of(new Item(), new Gift()), 1))))
                .hasStackTraceContaining("Add.items[1] would come back changed")
                .hasStackTraceContaining("@JsonSubTypes");
    }

    @Test
    void anEmptyStateThatWouldLoseItsComparatorFailsTheFirstCommand(Cluster cluster) {
        EntityRef<Command> ann = entity(cluster, new Book(new TreeMap<>(Comparator.reverseOrder())));

        assertThatThrownBy(() -> cluster.await(ann.ask(replyTo -> new Add(List.of(), 1), Duration.ofSeconds(20))))
                .hasStackTraceContaining("Book.bids would come back changed");
    }
}
