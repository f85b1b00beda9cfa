package io.murmuration.etcd.internal.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Txn;
import io.murmuration.etcd.internal.MemoryPort;
import io.murmuration.etcd.internal.proto.LeaseGrantRequest;
import io.murmuration.etcd.internal.proto.LeaseGrantResponse;
import io.murmuration.etcd.internal.proto.LeaseKeepAliveRequest;
import io.murmuration.etcd.internal.proto.LeaseKeepAliveResponse;
import io.murmuration.etcd.internal.proto.LeaseLeasesRequest;
import io.murmuration.etcd.internal.proto.LeaseLeasesResponse;
import io.murmuration.etcd.internal.proto.LeaseRevokeRequest;
import io.murmuration.etcd.internal.proto.LeaseRevokeResponse;
import io.murmuration.etcd.internal.proto.LeaseStatus;
import io.murmuration.etcd.internal.proto.LeaseTimeToLiveRequest;
import io.murmuration.etcd.internal.proto.LeaseTimeToLiveResponse;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.ClusterSettings;
import io.murmuration.testkit.cluster.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

@Tag("real-time")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class LeaseServiceTest {

    private static final String LEASE = "etcdserverpb.Lease/Lease";

    private final Cluster cluster = Cluster.start(ClusterSettings.of(3));
    private final Coordination java = cluster.follower().coordination();
    private final MemoryPort port = new MemoryPort(cluster, cluster.follower());

    @AfterAll
    void close() {
        cluster.close();
    }

    private LeaseGrantResponse grant(long id, long ttl) {
        return port.call(
                LEASE + "Grant",
                LeaseGrantRequest.newBuilder().setID(id).setTTL(ttl).build());
    }

    private LeaseRevokeResponse revoke(long id) {
        return port.call(
                LEASE + "Revoke", LeaseRevokeRequest.newBuilder().setID(id).build());
    }

    private LeaseTimeToLiveResponse timeToLive(long id) {
        return port.call(
                LEASE + "TimeToLive",
                LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(true).build());
    }

    private List<Long> listed() {
        LeaseLeasesResponse all = port.call(LEASE + "Leases", LeaseLeasesRequest.getDefaultInstance());
        return all.getLeasesList().stream().map(LeaseStatus::getID).toList();
    }

    private List<LeaseKeepAliveResponse> keepAlive(long... ids) {
        var stream = port.<LeaseKeepAliveResponse>open(LEASE + "KeepAlive", Map.of());
        for (long id : ids) {
            stream.request(LeaseKeepAliveRequest.newBuilder().setID(id).build());
        }
        stream.endRequests();
        assertThat(cluster.await(stream.ended)).isNull();
        return stream.responses;
    }

    @Test
    void aRecoveredClusterGrantsNoLeaseWhileAClientOfALostNodeReliesOnItsLock() {
        try (Cluster lost = Cluster.start(ClusterSettings.of(3))) {
            Node left = lost.follower();
            MemoryPort at = new MemoryPort(lost, left);
            Message ask = at.parse(LEASE + "Grant", "TTL: 5");
            for (int ttl : List.of(20, 3_600)) {
                at.call(LEASE + "Grant", at.parse(LEASE + "Grant", "ID: " + ttl + " TTL: " + ttl));
                at.call("etcdserverpb.KV/Put", at.parse("etcdserverpb.KV/Put", "key: 'k" + ttl + "' lease: " + ttl));
            }
            at.call(LEASE + "Grant", at.parse(LEASE + "Grant", "TTL: 60"));
            lost.time().advance(Duration.ofSeconds(1));
            IntStream.rangeClosed(1, 3)
                    .mapToObj(lost::node)
                    .filter(node -> !node.equals(left))
                    .forEach(lost.faults()::crash);
            lost.time().advance(Duration.ofSeconds(4));
            var _ = left.coordination().recovery().recover();
            lost.time().advance(Duration.ofSeconds(19));

            assertThatThrownBy(() -> at.call(LEASE + "Grant", ask)).hasMessageContaining("restored or recovered");
            lost.time().advance(Duration.ofSeconds(10));
            assertThat(at.<LeaseGrantResponse>call(LEASE + "Grant", ask).getTTL())
                    .isEqualTo(5);
        }
    }

    @Test
    void theServerChoosesPositiveIds() {
        for (int i = 0; i < 20; i++) {
            assertThat(grant(0, 2).getID()).isPositive();
        }
    }

    @Test
    void aTtlIsRaisedToTwoSecondsAndRefusedAboveTheLargest() {
        assertThat(grant(0, Long.MIN_VALUE).getTTL()).isEqualTo(2);
        long longest = grant(0, 9_000_000_000L).getID();

        assertThat(keepAlive(longest).get(0).getTTL()).isEqualTo(9_000_000_000L);
        assertThatThrownBy(() -> grant(0, 9_000_000_001L)).hasMessage("etcdserver: too large lease TTL");
        assertThatThrownBy(() -> grant(0, Long.MAX_VALUE)).hasMessage("etcdserver: too large lease TTL");
        revoke(longest);
    }

    @Test
    void anOwnIdIsRefusedWhileInUseAndFreeAfterwards() {
        grant(-7, 60);
        assertThatThrownBy(() -> grant(-7, 60)).hasMessage("etcdserver: lease already exists");
        revoke(-7);

        assertThat(grant(-7, 30).getID()).isEqualTo(-7);
        assertThat(timeToLive(-7).getGrantedTTL()).isEqualTo(30);
    }

    @Test
    void aSessionIsNeitherListedNorDescribedNorRenewedNorEnded() {
        long session = cluster.await(java.openSession(Duration.ofSeconds(30))).id();
        long lease = grant(0, 30).getID();

        assertThat(listed()).contains(lease).doesNotContain(session);
        assertThat(timeToLive(session).getTTL()).isEqualTo(-1);
        assertThat(keepAlive(session).get(0).getTTL()).isZero();
        assertThatThrownBy(() -> revoke(session)).hasMessage("etcdserver: requested lease not found");
        assertThat(cluster.await(java.leases().describe(session)).lease()).isFalse();
    }

    @Test
    void tenThousandLeasesLiveByOneStreamAndEndWithoutIt() {
        long[] ids = LongStream.range(1_000, 11_000).toArray();
        for (int from = 0; from < ids.length; from += 1_000) {
            cluster.await(CompletableFuture.allOf(Arrays.stream(ids, from, from + 1_000)
                    .mapToObj(id ->
                            java.leases().create(id, Duration.ofSeconds(3)).toCompletableFuture())
                    .toArray(CompletableFuture[]::new)));
        }
        cluster.time().advance(Duration.ofSeconds(2));

        List<LeaseKeepAliveResponse> answers = keepAlive(ids);
        cluster.time().advance(Duration.ofSeconds(2));

        assertThat(answers.stream().mapToLong(LeaseKeepAliveResponse::getID).toArray())
                .isEqualTo(ids);
        assertThat(answers).allMatch(answer -> answer.getTTL() == 3);
        assertThat(listed()).hasSizeGreaterThanOrEqualTo(ids.length);
        cluster.time().advance(Duration.ofSeconds(2));
        assertThat(listed()).noneMatch(id -> id >= 1_000 && id < 11_000);
    }

    @Test
    void aClientThatDoesNotReadIsAnsweredWhenItDoes() {
        long lease = grant(0, 60).getID();
        var stream = port.<LeaseKeepAliveResponse>open(LEASE + "KeepAlive", Map.of());
        stream.full(true);
        stream.request(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
        cluster.time().advance(Duration.ofMillis(200));
        assertThat(stream.responses).isEmpty();

        stream.full(false);

        assertThat(stream.await(0).getTTL()).isEqualTo(60);
    }

    @Test
    void allKeysOfALeaseAreListedAndGoAtOneRevision() {
        long lease = grant(0, 60).getID();
        long revision = 0;
        for (int txn = 0; txn < 81; txn++) {
            List<Op> puts = new ArrayList<>();
            for (int i = 0; i < 125; i++) {
                puts.add(new Op.Put(Bytes.of(txn + "/" + i), Bytes.EMPTY, lease, false));
            }
            revision = cluster.await(java.kv().commit(new Txn(List.of(), puts, List.of())))
                    .revision();
        }

        assertThat(new HashSet<>(timeToLive(lease).getKeysList())).hasSize(10_125);
        assertThat(revoke(lease).getHeader().getRevision()).isEqualTo(revision + 1);
    }
}
