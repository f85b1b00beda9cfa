package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.javadsl.Behaviors;
import io.murmuration.consensus.Entities;
import io.murmuration.consensus.EntityType;
import io.murmuration.consensus.WorkerEvent;
import io.murmuration.membership.member.Tags;
import io.murmuration.testkit.junit.MurmurationTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How often slots move when the version of the application changes, or a node is drained. */
@Tag("cluster")
@MurmurationTest(nodes = 7)
class SlotRolloutTest {

    private static final int SLOTS = 24;

    private final List<WorkerEvent> events = new ArrayList<>();
    private Cluster cluster;

    @BeforeEach
    void keep(Cluster started) {
        cluster = started;
    }

    private Entities<String> at(int node) {
        return cluster.node(node)
                .coordination()
                .entities(EntityType.of("carts", String.class, SLOTS, entity -> Behaviors.<String>ignore())
                        .withListener(events::add));
    }

    private void tag(int node, String name, String value) {
        cluster.await(cluster.node(node).membership().updateTags(new Tags(Map.of(name, value))));
    }

    private void start(int node, String version) {
        tag(node, "app-version", version);
        at(node);
        cluster.time().advance(Duration.ofSeconds(3));
    }

    private void stop(int node) {
        cluster.await(cluster.node(node).coordination().stopWorkers(Duration.ofSeconds(30)));
        cluster.time().advance(Duration.ofSeconds(3));
    }

    private List<Integer> slotsOf(int... nodes) {
        return Arrays.stream(nodes)
                .mapToObj(node -> at(node).stats().slotsHere())
                .toList();
    }

    private long moves() {
        return events.stream().filter(WorkerEvent.Started.class::isInstance).count();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aRolloutThatStartsNewNodesFirstMovesEachSlotOnce(int surge) {
        IntStream.of(1, 2, 3).forEach(node -> start(node, "1.9"));
        events.clear();

        for (int first = 1; first <= 3; first += surge) {
            IntStream.range(first, first + surge).forEach(old -> start(old + 3, "1.10"));
            IntStream.range(first, first + surge).forEach(this::stop);
        }

        assertThat(slotsOf(4, 5, 6)).containsOnly(SLOTS / 3);
        assertThat(moves()).isEqualTo(SLOTS);
    }

    @Test
    void theFirstNewNodeTakesNoMoreThanItsShare() {
        IntStream.of(1, 2, 3, 4).forEach(node -> start(node, "old"));
        start(5, "new");

        stop(1);
        stop(2);

        assertThat(slotsOf(3, 4, 5)).containsOnly(SLOTS / 3);
    }

    @Test
    void aDrainedNodeGivesUpItsSlotsAndGetsThemBack() {
        IntStream.of(1, 2, 3).forEach(node -> start(node, "1"));

        cluster.await(cluster.node(1).membership().updateTags(new Tags(Map.of("app-version", "1", "drained", "true"))));
        cluster.await("it is drained", () -> slotsOf(1, 2, 3).equals(List.of(0, 12, 12)));

        tag(1, "app-version", "1");
        cluster.await("it has its share", () -> slotsOf(1, 2, 3).equals(List.of(8, 8, 8)));
    }
}
