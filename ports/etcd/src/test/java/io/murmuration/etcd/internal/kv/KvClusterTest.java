package io.murmuration.etcd.internal.kv;

import static io.murmuration.etcd.internal.kv.KvClient.ALL;
import static io.murmuration.etcd.internal.kv.KvClient.error;
import static io.murmuration.etcd.internal.kv.KvClient.keys;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.Backup;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.etcd.internal.MemoryPort;
import io.murmuration.etcd.internal.call.Code;
import io.murmuration.etcd.internal.call.Headers;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.ClusterSettings;
import io.murmuration.testkit.cluster.Node;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-time")
class KvClusterTest {

    private final Cluster cluster = Cluster.start(ClusterSettings.of(3));

    @AfterEach
    void close() {
        cluster.close();
    }

    private KvClient at(Node node) {
        return new KvClient(new MemoryPort(cluster, node));
    }

    @Test
    void theFirstCallSeesRevisionOneAndAnIdleClusterStaysThere() {
        KvClient etcd = at(cluster.follower());
        assertThat(cluster.await(cluster.node(1).coordination().kv().status()).revision())
                .isZero();
        assertThat(etcd.range(ALL + "serializable: true").getHeader().getRevision())
                .isEqualTo(1);

        Node leader = cluster.leader();
        cluster.faults().crash(leader);
        cluster.time().advance(Duration.ofSeconds(40));
        cluster.faults().restart(leader);
        cluster.time().advance(Duration.ofSeconds(20));

        assertThat(at(leader).put("key: 'a'").getHeader().getRevision()).isEqualTo(2);
    }

    @Test
    void aNodeThatFallsBehindRefusesSerializableReadsAndEndsWatches() {
        Node slow = cluster.follower();
        KvClient etcd = at(slow);
        etcd.put("key: 'a'");
        MemoryPort port = etcd.port();
        String watch = "etcdserverpb.Watch/Watch";
        MemoryPort.Client<?> stream = port.open(watch, Map.of());
        stream.request(port.parse(watch, "create_request { key: 'b' }")).await(0);
        cluster.faults().starve(slow);
        at(cluster.leader()).put("key: 'b'");
        cluster.time().advance(Duration.ofSeconds(9));
        assertThat(stream.ended).isNotDone();
        cluster.time().advance(Duration.ofSeconds(2));

        assertThat(cluster.await(stream.ended).code()).isEqualTo(Code.UNAVAILABLE);
        assertThat(cluster.await(port.open(watch, Map.of()).ended)).hasMessageContaining("behind the majority");
        assertThat(KvClient.error(() -> etcd.range(ALL + "serializable: true"))).startsWith("UNAVAILABLE");
        assertThat(KvClient.error(() -> etcd.txn("success { request_range { key: 'a' serializable: true } }")))
                .startsWith("UNAVAILABLE");
        assertThat(keys(etcd.range(ALL))).containsExactly("a", "b");
        assertThat(List.of("/health", "/readyz", "/livez"))
                .map(path -> port.page(path).status())
                .containsExactly(503, 503, 200);

        cluster.faults().heal();
        cluster.time().advance(Duration.ofSeconds(2));
        assertThat(keys(etcd.range(ALL + "serializable: true"))).containsExactly("a", "b");
    }

    @Test
    void aNodeThatIsCutOffAnswersOnlySerializableReads() {
        Node alone = cluster.follower();
        KvClient etcd = at(alone);
        etcd.put("key: 'a'");
        cluster.time().advance(Duration.ofSeconds(1));
        cluster.faults().isolate(alone);
        cluster.time().advance(Duration.ofSeconds(5));

        assertThat(keys(etcd.range(ALL + "serializable: true"))).containsExactly("a");
        assertThat(etcd.txn("success { request_range { key: 'a' serializable: true } }")
                        .getSucceeded())
                .isTrue();
        assertThat(error(() -> etcd.range(ALL))).startsWith("UNAVAILABLE");
    }

    @Test
    void theLargestValueReachesReplicasWatchersAndBackupsAndOutlastsRestarts() throws IOException {
        int largest = (3 << 19) - 16;
        Node follower = cluster.follower();
        KvClient etcd = at(follower);
        etcd.put("a", largest);
        List<WatchEvent.Change> changes = new CopyOnWriteArrayList<>();
        follower.coordination().kv().watch(WatchSpec.of(KeyRange.ALL).from(3), event -> {
            if (event instanceof WatchEvent.Changed changed) {
                changes.addAll(changed.changes());
            }
        });

        assertThat(etcd.put("a", largest).getPrevKv().getValue().size()).isEqualTo(largest);
        cluster.await("the change", () -> !changes.isEmpty());
        assertThat(changes.get(0).entry().value().size()).isEqualTo(largest);
        ByteArrayOutputStream backup = new ByteArrayOutputStream();
        cluster.await(follower.coordination().backup()).writeTo(backup);
        assertThat(Backup.verify(new ByteArrayInputStream(backup.toByteArray())).bytes())
                .isGreaterThan(2L * largest);

        cluster.faults().crash(follower);
        cluster.faults().restart(follower);
        assertThat(at(follower).range("key: 'a'").getKvs(0).getValue().size()).isEqualTo(largest);
        assertThat(cluster.nodes().stream()
                        .map(node -> cluster.await(node.coordination().kv().hash(0)))
                        .distinct())
                .hasSize(1);
    }

    @Test
    void aFollowerReadsTheWriteThatItHasAcknowledged() {
        Node follower = cluster.follower();
        KvClient etcd = at(follower);
        for (int i = 0; i < 20; i++) {
            long written = etcd.put("key: 'a'").getHeader().getRevision();
            assertThat(etcd.range("key: 'a' serializable: true").getKvs(0).getModRevision())
                    .isEqualTo(written);
        }
        Headers headers = new Headers(follower.coordination());
        assertThat(headers.serializable()).as("before a leader is reached").isEqualTo(ReadMode.LINEARIZABLE);
        headers.reachedLeader(90);
        headers.of(70);
        assertThat(headers.notBefore(80).getRevision()).isEqualTo(90);
        assertThat(headers.serializable()).isEqualTo(new ReadMode.AtLeast(90));
    }
}
