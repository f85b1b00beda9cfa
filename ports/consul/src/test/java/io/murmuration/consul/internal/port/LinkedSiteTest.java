package io.murmuration.consul.internal.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Txn;
import io.murmuration.membership.Surroundings;
import io.murmuration.services.catalog.SiteKeys;
import io.murmuration.services.catalog.SiteScope;
import io.murmuration.services.catalog.SiteState;
import io.murmuration.services.internal.OwnLinks;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.ClusterSettings;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the port's answers to requests for the copy of a linked site. */
@Tag("real-time")
@Tag("slow")
class LinkedSiteTest {

    private static void copy(Cluster cluster, boolean complete) {
        copy(cluster, complete, now(cluster));
    }

    private static long now(Cluster cluster) {
        return Surroundings.of(cluster.node(1).system()).wallMicros().getAsLong() / 1_000;
    }

    private static void copy(Cluster cluster, boolean complete, long currentMillis) {
        SiteState state = new SiteState(
                "west", "", complete, currentMillis, Duration.ofHours(1), 0, 0, 0, 0, "", null, SiteScope.NOTHING);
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
            copy(cluster, true, 0);

            for (String path : List.of("kv/apps/?recurse&stale", "catalog/services?stale")) {
                assertThat(port.call("GET", path + "&dc=west", "").headers())
                        .containsEntry("X-Consul-KnownLeader", "false");
                assertThat(port.call("GET", path, "").headers()).containsEntry("X-Consul-KnownLeader", "true");
            }
        }
    }

    @Test
    void aCopyAnswersOnlyRequestsThatAllowItsAge() {
        try (Cluster cluster = Cluster.start(ClusterSettings.of(1))) {
            TestPort port = new TestPort(cluster, cluster.node(1));
            for (String path : List.of("kv/apps/a", "health/service/web", "catalog/services")) {
                Function<String, Integer> status =
                        mode -> port.get(path + "?dc=west" + mode).status();
                List<String> modes = List.of("", "&stale", "&stale&max_stale=5s", "&consistent");

                copy(cluster, true);
                assertThat(modes).map(status).as(path).containsExactly(200, 200, 200, 400);
                copy(cluster, true, 0);
                assertThat(modes).map(status).as(path).containsExactly(500, 200, 500, 400);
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

    @Test
    void onlyWhatWasAddedToALinkFailsUntilItIsCopied() {
        try (Cluster cluster = Cluster.start(ClusterSettings.of(1))) {
            TestPort port = new TestPort(cluster, cluster.node(1));
            SiteScope copied = new SiteScope(Set.of("web"), Set.of("apps/"));
            SiteScope awaited = new SiteScope(Set.of("search"), Set.of("more/a"));
            SiteState state =
                    new SiteState("west", "", true, now(cluster), Duration.ofHours(1), 0, 0, 0, 0, "", copied, awaited);
            cluster.await(cluster.node(1)
                    .coordination()
                    .kv()
                    .commitSite(Txn.of(Op.put(SiteKeys.state("west"), state.encode()))));
            OwnLinks.of(cluster.node(1).system()).add("west", new SiteScope(Set.of("mine"), Set.of()));
            Function<String, Integer> status =
                    path -> port.get(path + "dc=West").status();

            assertThat(List.of("health/service/web?", "health/service/other?", "kv/apps/a?", "kv/more/?"))
                    .map(status)
                    .containsExactly(200, 200, 404, 404);
            assertThat(List.of(
                            "health/service/Search?",
                            "health/service/mine?",
                            "catalog/services?",
                            "kv/more/a1?",
                            "kv/more/?recurse&"))
                    .map(status)
                    .containsOnly(500);
        }
    }

    @Test
    void theStatusTellsNothingOfOtherSites() {
        try (Cluster cluster = Cluster.start(new ClusterSettings(1, 1, "murmuration.consul.datacenter = US_east"))) {
            TestPort port = new TestPort(cluster, cluster.node(1));
            copy(cluster, true);

            assertThat(port.get("catalog/datacenters").text()).isEqualTo("[\"us_east\",\"west\"]");
            assertThat(port.get("status/leader?dc=US_east").status()).isEqualTo(200);
            assertThat(port.get("status/leader?dc=west")).isEqualTo(port.get("status/leader?dc=north"));
            assertThat(port.get("status/leader?dc=west").text()).doesNotContain("us_east");
        }
    }
}
