package io.murmuration.etcd.internal.watch;

import static io.murmuration.etcd.internal.watch.WatchRig.PROGRESS;
import static io.murmuration.etcd.internal.watch.WatchRig.key;
import static io.murmuration.etcd.internal.watch.WatchRig.open;
import static io.murmuration.etcd.internal.watch.WatchRig.texts;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.ClusterSettings;
import io.murmuration.testkit.cluster.Node;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-time")
class WatchFaultsTest {

    private static final Map<String, String> HAS_LEADER = Map.of("hasleader", "true");

    @Test
    @Tag("slow")
    void watchesSurviveTheLeaderAndOnlyThoseThatNeedOneEndWithoutAMajority() {
        try (Cluster cluster = Cluster.start(ClusterSettings.of(3))) {
            Node own = cluster.follower();
            Node leader = cluster.leader();
            WatchRig rig = new WatchRig(cluster, own, 100, 1 << 20);
            var plain = rig.watch(key("a"));
            var strict = rig.stream(HAS_LEADER).request(open(key("a")));
            strict.await(0);

            cluster.faults().crash(leader);
            long revision = rig.put("a", "1");
            strict.await(1);
            assertThat(strict.request(PROGRESS).await(2).getHeader().getRevision())
                    .isEqualTo(revision);

            cluster.faults().isolate(own);
            assertThat(cluster.await(strict.ended, Duration.ofSeconds(5))).hasMessage("etcdserver: no leader");
            assertThat(cluster.await(rig.stream(HAS_LEADER).ended, Duration.ofMillis(10)))
                    .hasMessage("etcdserver: no leader");
            var begunAlone = rig.watch(key("a"));

            cluster.faults().heal();
            cluster.time().advance(Duration.ofSeconds(10));
            var again = rig.stream(HAS_LEADER).request(open(key("a")));
            again.await(0);
            rig.put("a", "2");
            again.await(1);
            plain.await(2);
            begunAlone.await(1);

            assertThat(texts(plain)).containsExactly("a=1", "a=2");
            assertThat(texts(begunAlone)).containsExactly("a=2");
        }
    }
}
