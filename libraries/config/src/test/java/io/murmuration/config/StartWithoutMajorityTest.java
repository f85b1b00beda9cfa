package io.murmuration.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.ConfigEdit;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.ClusterSettings;
import io.murmuration.testkit.cluster.Node;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
@Tag("slow")
class StartWithoutMajorityTest {

    @TempDir
    private Path folder;

    private static Settings<Integer> max(Node node) {
        return ConfigService.get(node.system()).settings("max", ConfigFormat.json(Integer.class), -1);
    }

    @Test
    void aNodeStartsWithTheLastGoodVersionAndSaysSo() {
        String settings = "murmuration.config.cache-dir = \"" + folder + "\"";
        try (Cluster cluster = Cluster.start(new ClusterSettings(3, 1, settings))) {
            Settings<Integer> before = max(cluster.node(1));
            ConfigService other = ConfigService.get(cluster.node(1).system());
            cluster.await(other.publish(ConfigEdit.set("max", "3")));
            cluster.await("3", () -> before.value() == 3);
            cluster.await(other.publish(ConfigEdit.set("max", "broken")));
            cluster.await("the problem is known", () -> before.problem().isPresent());
            assertThat(before.isFromDisk()).isFalse();
            cluster.await("it is on disk", () -> Files.exists(folder.resolve("last-good.config")));
            cluster.time().advance(Duration.ofSeconds(1));

            cluster.nodes().forEach(cluster.faults()::crash);
            cluster.faults().restart(cluster.node(1));
            Settings<Integer> alone = max(cluster.node(1));

            assertThat(alone.value()).isEqualTo(3);
            assertThat(alone.isFromDisk()).isTrue();
            assertThat(alone.age()).isBetween(Duration.ZERO, Duration.ofMinutes(5));
            assertThat(alone.ready().toCompletableFuture()).isNotDone();

            cluster.faults().restart(cluster.node(2), cluster.node(3));
            cluster.await(ConfigService.get(cluster.node(2).system()).publish(ConfigEdit.set("max", "4")));
            cluster.await("4", () -> alone.value() == 4);
            assertThat(alone.isFromDisk()).isFalse();
            assertThat(alone.age()).isZero();
        }
    }

    @Test
    void aFollowerGetsNoOldVersionFromDiskWhileAMajorityAnswers() {
        String settings = "murmuration.config.cache-dir = \"" + folder + "\"";
        try (Cluster cluster = Cluster.start(new ClusterSettings(3, 1, settings))) {
            Settings<Integer> before = max(cluster.node(1));
            ConfigService other = ConfigService.get(cluster.node(2).system());
            cluster.await(other.publish(ConfigEdit.set("max", "3")));
            cluster.await("3", () -> before.value() == 3);
            cluster.await("it is on disk", () -> Files.exists(folder.resolve("last-good.config")));
            cluster.faults().crash(cluster.node(1));
            cluster.await(other.publish(ConfigEdit.set("max", "4")));

            cluster.faults().restart(cluster.node(1));
            assertThat(follow(cluster)).isEqualTo("4");
        }
    }

    @Test
    void newSettingsHaveWhatTheNodeUsesAlsoWithoutAMajority() {
        try (Cluster cluster = Cluster.start(new ClusterSettings(3, 1, ""))) {
            Settings<Integer> before = max(cluster.node(1));
            cluster.await(ConfigService.get(cluster.node(1).system()).publish(ConfigEdit.set("max", "3")));
            cluster.await("3", () -> before.value() == 3);
            cluster.faults().crash(cluster.node(2));
            cluster.faults().crash(cluster.node(3));

            assertThat(max(cluster.node(1)).value()).isEqualTo(3);
            assertThat(follow(cluster)).isEqualTo("3");
        }
    }

    /** Follows the document on node 1, and returns the first content. */
    private static String follow(Cluster cluster) {
        LinkedBlockingQueue<FollowedDocument> seen = new LinkedBlockingQueue<>();
        ConfigService.get(cluster.node(1).system()).follow("max", seen::add);
        cluster.await("the document", () -> !seen.isEmpty());
        return seen.remove().document().orElseThrow().text();
    }
}
