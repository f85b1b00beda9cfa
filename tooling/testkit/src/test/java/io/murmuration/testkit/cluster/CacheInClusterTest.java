package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.membership.LocalCache;
import io.murmuration.membership.Topic;
import java.time.Duration;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("cluster")
class CacheInClusterTest {

    private static final Duration MAX_AGE = Duration.ofSeconds(20);

    private static LocalCache<String, String> cache(Node node) {
        return node.membership().cache("prices", MAX_AGE, new ConcurrentHashMap<>());
    }

    @Test
    void anEntryGoesWithItsInvalidationAndInAPartitionAtItsMaximalAgeOrWithTheGapAfterIt() {
        try (Cluster cluster = Cluster.start(ClusterSettings.of(3))) {
            Node reading = cluster.nodes().get(0);
            Node writing = cluster.nodes().get(1);
            LocalCache<String, String> reader = cache(reading);
            LocalCache<String, String> writer = cache(writing);
            cluster.time().advance(Duration.ofSeconds(2));
            reader.get("tea", key -> "old");
            assertThat(reader.getIfPresent("tea")).isEqualTo("old");

            writer.invalidate("tea");
            cluster.time().advance(Duration.ofMillis(50));
            assertThat(reader.getIfPresent("tea")).isNull();

            cluster.faults().isolate(reading);
            cluster.await("dead", () -> writing.membership().view().live().size() == 2);
            cluster.time().advance(Duration.ofSeconds(1));
            reader.get("tea", key -> "old");
            writer.invalidate("tea");
            cluster.time().advance(MAX_AGE.minusSeconds(1));
            assertThat(reader.getIfPresent("tea")).isEqualTo("old");
            cluster.time().advance(Duration.ofSeconds(1));
            assertThat(reader.getIfPresent("tea")).isNull();

            reader.get("tea", key -> "old");
            long loadedAt = cluster.time().nowNanos();
            cluster.faults().heal();
            cluster.await("together", () -> writing.membership().view().live().size() == 3);
            cluster.time().advance(Duration.ofMillis(1_100));
            assertThat(reader.getIfPresent("tea")).isNull();
            assertThat(cluster.time().nowNanos() - loadedAt).isLessThan(MAX_AGE.toNanos());
        }
    }

    @Test
    void aQueryEndsInVirtualTimeAndANodeWithoutAHandlerIsSilent() {
        try (Cluster cluster = Cluster.start(ClusterSettings.of(3))) {
            Node asked = cluster.nodes().get(1);
            asked.membership().topic("echo").answer(Topic.Message::bytes);
            Topic echo = cluster.nodes().get(0).membership().topic("echo");

            Topic.Answers answers = cluster.await(echo.query("hello", Duration.ofSeconds(5)));

            assertThat(answers.texts()).hasSize(1).containsEntry(asked.name(), "hello");
            assertThat(answers.silent()).hasSize(2);
        }
    }

    @Test
    void aShortOutageLeavesNothingStaleAndADeploymentClearsNothing() {
        try (Cluster cluster = Cluster.start(ClusterSettings.of(3))) {
            LocalCache<String, String> reader = cache(cluster.node(1));
            LocalCache<String, String> writer = cache(cluster.node(2));
            cluster.time().advance(Duration.ofSeconds(2));
            reader.get("tea", key -> "old");
            cluster.faults().isolate(cluster.node(1));
            writer.invalidate("tea");
            cluster.time().advance(Duration.ofMillis(1_500));
            cluster.faults().heal();
            cluster.time().advance(Duration.ofSeconds(2));
            assertThat(reader.getIfPresent("tea")).isNull();

            long clears = reader.stats().clears();
            cluster.faults().leave(cluster.node(2));
            cluster.faults().restart(cluster.node(2));
            cache(cluster.node(2)).invalidate("milk");
            cluster.time().advance(Duration.ofSeconds(5));
            cluster.faults().crash(cluster.node(3)); // It never had the cache.
            cluster.time().advance(Duration.ofSeconds(10));

            assertThat(reader.stats().clears()).isEqualTo(clears);
        }
    }
}
