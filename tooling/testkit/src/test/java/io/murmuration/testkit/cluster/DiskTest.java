package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.consensus.CoordinationEvent;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchSpec;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Errors and events when the disk of a running node fails. */
@Tag("cluster")
class DiskTest {

    private static final Duration MOMENT = Duration.ofMillis(200);

    private final List<String> stopped = new CopyOnWriteArrayList<>();

    private void listen(Node node) {
        node.coordination()
                .listen(
                        event -> {
                            if (event instanceof CoordinationEvent.Stopped stop) {
                                stopped.add(stop.why());
                            }
                        },
                        Runnable::run);
    }

    private static void assertFull(Cluster cluster, CompletionStage<?> call) {
        assertThatThrownBy(() -> cluster.await(call))
                .isInstanceOf(CoordinationException.class)
                .hasMessageContaining("No space left on device");
    }

    @Test
    void aClusterOfOneReportsItsFullDisk() {
        try (Cluster cluster = Cluster.start(ClusterSettings.of(1))) {
            Node only = cluster.node(1);
            listen(only);
            Kv kv = only.coordination().kv().within(Duration.ofSeconds(2));
            cluster.faults().fillDisk(only);

            List<CompletionStage<Long>> puts =
                    Stream.generate(() -> kv.put("a", "1")).limit(100).toList();
            for (CompletionStage<Long> put : puts) {
                assertFull(cluster, put);
            }
            assertFull(cluster, kv.put("a", "2"));

            assertThat(stopped).singleElement().asString().contains("No space left on device", "free space there");
            assertThat(stopped).noneMatch(why -> why.contains("empty data directory"));

            cluster.faults().freeDisk(only);
            cluster.time().advance(Duration.ofSeconds(1));
            cluster.await(kv.put("a", "3"));
        }
    }

    @Test
    void aClusterGoesOnWithoutARestartWhenItsFullDisksAreFreed() {
        try (Cluster cluster = Cluster.start(ClusterSettings.of(3))) {
            Kv kv = cluster.node(1).coordination().kv();
            cluster.await(kv.put("kept", "1"));
            cluster.nodes().forEach(this::listen);
            cluster.nodes().forEach(cluster.faults()::fillDisk);
            assertThatThrownBy(() -> cluster.await(kv.put("a", "1"))).isInstanceOf(CoordinationException.class);
            assertThat(stopped).hasSize(3);
            assertThat(cluster.await(cluster.node(1).coordination().recovery().lostMajority()))
                    .contains("node-2 has a full disk")
                    .doesNotContain("recover");

            cluster.nodes().forEach(cluster.faults()::freeDisk);

            cluster.await(kv.put("a", "2"));
            assertThat(cluster.await(kv.get("kept"))).isPresent();
            stopped.clear();
            cluster.nodes().forEach(this::listen);
            cluster.time().advance(MOMENT);
            assertThat(stopped).as("what a new listener is told").isEmpty();
        }
    }

    @Test
    void watchesAndReadsOfANodeWithAFullDiskMoveToAnotherReplica() {
        try (Cluster cluster = Cluster.start(ClusterSettings.of(3))) {
            Node full = cluster.follower();
            Node leader = cluster.leader();
            listen(full);
            List<WatchEvent> events = new CopyOnWriteArrayList<>();
            full.coordination().kv().watch(WatchSpec.of(KeyRange.prefix(Bytes.of("a"))), events::add);
            cluster.await("the watch is open", () -> !events.isEmpty());

            cluster.faults().fillDisk(full);
            cluster.await(leader.coordination().kv().put("a", "1"));
            cluster.await("the replica stops", () -> !stopped.isEmpty());

            cluster.await(leader.coordination().kv().put("a", "2"));
            cluster.time().advance(MOMENT);
            assertThat(events).filteredOn(WatchEvent.Changed.class::isInstance).hasSize(2);
            Op.Range search = Op.Range.of(Bytes.of("a"));
            ReadMode stale = new ReadMode.Stale(Duration.ofMinutes(1));
            assertThat(cluster.await(full.coordination().kv().find(search, stale), MOMENT)
                            .first())
                    .isPresent();
        }
    }
}
