package io.murmuration.consul.internal.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Txn;
import io.murmuration.services.catalog.SiteKeys;
import io.murmuration.services.catalog.SiteState;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.ClusterSettings;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the port's answers to requests for the copy of a linked site. */
@Tag("real-time")
@Tag("slow")
class LinkedSiteTest {

    private static void copy(Cluster cluster, boolean complete) {
        SiteState state = new SiteState("west", "", complete, 0, Duration.ofHours(1), 0, 0, 0, 0, "");
        cluster.await(cluster.node(1)
                .coordination()
                .kv()
                .commitSite(Txn.of(
                        Op.put(SiteKeys.state("west"), state.encode()),
                        Op.put(SiteKeys.copies("west").concat(Bytes.of("apps/a")), Bytes.EMPTY))));
        cluster.time().advance(Duration.ofSeconds(1));
    }

    @Test
    void theHeadersShowThatACopyIsTooOld() {
        try (Cluster cluster = Cluster.start(ClusterSettings.of(1))) {
            TestPort port = new TestPort(cluster, cluster.node(1));
            copy(cluster, true);

            for (String path : List.of("kv/apps/?recurse", "catalog/services?stale")) {
                assertThat(port.call("GET", path + "&dc=west", "").headers())
                        .containsEntry("X-Consul-KnownLeader", "false");
                assertThat(port.call("GET", path, "").headers()).containsEntry("X-Consul-KnownLeader", "true");
            }
        }
    }

    @Test
    void aCopyThatIsNotCompleteIsAFailureAndNoShorterAnswer() {
        try (Cluster cluster = Cluster.start(ClusterSettings.of(1))) {
            TestPort port = new TestPort(cluster, cluster.node(1));
            List<String> paths =
                    List.of("kv/apps/?recurse&dc=west", "health/service/web?dc=west", "catalog/services?dc=west");

            for (boolean complete : List.of(false, true, false)) {
                copy(cluster, complete);

                assertThat(paths.stream().map(path -> port.call("GET", path, "").status()))
                        .containsOnly(complete ? 200 : 500);
            }
        }
    }
}
