package io.murmuration.etcd.internal.kv;

import static io.murmuration.etcd.internal.kv.KvClient.ALL;
import static io.murmuration.etcd.internal.kv.KvClient.error;
import static io.murmuration.etcd.internal.kv.KvClient.keys;
import static io.murmuration.etcd.internal.kv.KvClient.parse;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.Kv;
import io.murmuration.consensus.Session;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.internal.node.ServingNode;
import io.murmuration.etcd.internal.MemoryPort;
import io.murmuration.etcd.internal.proto.TxnResponse;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.ClusterSettings;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-time")
class KvServiceTest {

    private static final String INVALID = "INVALID_ARGUMENT etcdserver: ";
    private static final String COMPACTED = "OUT_OF_RANGE etcdserver: mvcc: required revision has been compacted";
    private static final String FUTURE = "OUT_OF_RANGE etcdserver: mvcc: required revision is a future revision";
    private static final String NO_LEASE = "NOT_FOUND etcdserver: requested lease not found";

    private final Cluster cluster = Cluster.start(ClusterSettings.of(1));
    private final Kv java = cluster.node(1).coordination().kv();
    private final KvClient etcd = new KvClient(new MemoryPort(cluster, cluster.node(1)));

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void javaAndThePortShareKeysAndASessionIsALease() {
        Session session = cluster.await(cluster.node(1).coordination().openSession(Duration.ofSeconds(10)));
        cluster.await(java.put(Bytes.of("a"), Bytes.of("java"), session));

        assertThat(etcd.put("key: 'a' value: 'etcd' ignore_lease: true prev_kv: true")
                        .getPrevKv())
                .matches(old -> old.getLease() == session.id()
                        && old.getValue().toStringUtf8().equals("java"));
        assertThat(cluster.await(java.get("a")).orElseThrow())
                .matches(now -> now.session() == session.id() && now.value().equals(Bytes.of("etcd")));
    }

    @Test
    void reservedKeysAreSeenOnlyByRangesThatBeginThereAndNeverWritten() {
        cluster.await(cluster.node(1).coordination().counter("visits").increment());
        etcd.put("key: '/a'");

        assertThat(keys(etcd.range(ALL))).containsExactly("/a");
        assertThat(etcd.range(ALL + "count_only: true").getCount()).isEqualTo(1);
        assertThat(etcd.txn("compare { " + ALL + "target: VALUE }").getSucceeded())
                .isTrue();
        assertThat(etcd.delete(ALL).getDeleted()).isEqualTo(1);
        assertThat(keys(etcd.range("key: '/_' range_end: '\\0'"))).contains("/_counters/visits");
        assertThat(error(() -> etcd.put("key: '/_x'"))).contains("INVALID_ARGUMENT", "is reserved");
        assertThat(error(() -> etcd.delete("key: '/_' range_end: 'z'"))).contains("INVALID_ARGUMENT", "is reserved");
    }

    @Test
    void readsOfWhatALinkHasNotCopiedYetAreRefused() {
        ServingNode.get(cluster.node(1).system())
                .checkReadsWith((kv, range, mode) -> range.contains(Bytes.of("/_sites/west/new"))
                        ? CompletableFuture.failedStage(CoordinationException.refused(Reason.UNAVAILABLE, "not yet"))
                        : CompletableFuture.completedStage(null));
        String all = "key: '/_sites/west/' range_end: '/_sites/west0'";

        assertThat(List.of(
                        error(() -> etcd.range(all + " serializable: true")),
                        error(() -> etcd.txn("compare { key: '/_sites/west/new' }")),
                        error(() -> etcd.txn("success { request_txn { failure { request_range { " + all + " } } } }"))))
                .containsOnly("UNAVAILABLE murmuration: not yet");
        assertThat(etcd.range("key: '/_sites/west/old'").getCount()).isZero();
    }

    @Test
    void operationsReportTheNewRevisionFromTheFirstChangeOn() {
        TxnResponse response = etcd.txn("""
                success { request_delete_range { key: 'a' } }
                success { request_put { key: 'b' } }
                success { request_txn {
                  compare { key: 'b' target: VERSION version: 1 }
                  failure { request_range { key: 'b' count_only: true } } } }
                """);

        assertThat(response.toBuilder().clearHeader().build()).isEqualTo(parse("""
                succeeded: true
                responses { response_delete_range { header { revision: 1 } } }
                responses { response_put { header { revision: 2 } } }
                responses { response_txn { header {}
                  responses { response_range { header { revision: 2 } count: 1 } } } }
                """, TxnResponse.class));
    }

    @Test
    void aTargetWithoutAnOrderSortsOnlyOneKeyMoreThanTheLimitAsInEtcd() {
        etcd.put("key: 'a' value: '3'");
        etcd.put("key: 'b' value: '2'");
        etcd.put("key: 'c' value: '1'");
        String first = ALL + "sort_target: VALUE limit: 1 keys_only: true ";

        assertThat(keys(etcd.range(first + "sort_order: ASCEND"))).containsExactly("c");
        assertThat(keys(etcd.range(first))).containsExactly("b");
        assertThat(etcd.range(first).getKvs(0).getValue()).isEmpty();
    }

    @Test
    void errorsAreThoseThatEtcdFindsFirst() {
        String put = "success { request_put { key: 'a' } } ";
        String keeping = "key: 'a' ignore_value: true lease: 7";

        assertThat(error(() -> etcd.put("ignore_value: true value: 'x'"))).isEqualTo(INVALID + "key is not provided");
        assertThat(error(() -> etcd.put(keeping + " value: 'x'"))).isEqualTo(INVALID + "value is provided");
        assertThat(error(() -> etcd.put(keeping + " ignore_lease: true"))).isEqualTo(INVALID + "lease is provided");
        assertThat(error(() -> etcd.put(keeping))).isEqualTo(NO_LEASE);
        assertThat(error(() -> etcd.txn("success { request_put { " + keeping + " } }")))
                .isEqualTo(INVALID + "key not found");
        assertThat(error(() -> etcd.txn(put + put + "failure {}"))).isEqualTo(INVALID + "key not found");
        assertThat(error(() -> etcd.txn(put + put))).isEqualTo(INVALID + "duplicate key given in txn request");
        assertThat(error(() -> etcd.txn(put.repeat(127) + "success { request_txn { " + put + "} }")))
                .isEqualTo(INVALID + "too many operations in txn request");
        assertThat(error(() -> etcd.txn("success { request_range { key: 'a' revision: 9 } } "
                        + "success { request_put { key: 'a' lease: 7 } }")))
                .isEqualTo(NO_LEASE);
        assertThat(error(() -> etcd.put("a", 3 << 19))).isEqualTo(INVALID + "request is too large");
        assertThat(error(() -> etcd.put("k".repeat(4_097), 1)))
                .isEqualTo("INVALID_ARGUMENT murmuration: a key has 4097 bytes, the limit is 4096");
        assertThat(etcd.range(ALL).getHeader().getRevision()).isEqualTo(1);
    }

    @Test
    void aRevisionIsCompactedOnceAndStaysReadable() {
        etcd.put("key: 'a'");
        etcd.put("key: 'b'");

        assertThat(etcd.compact(2).getHeader().getRevision()).isEqualTo(3);
        assertThat(keys(etcd.range(ALL + "revision: 2"))).containsExactly("a");
        assertThat(error(() -> etcd.range(ALL + "revision: 1"))).isEqualTo(COMPACTED);
        assertThat(error(() -> etcd.compact(2))).isEqualTo(COMPACTED);
        assertThat(error(() -> etcd.compact(4))).isEqualTo(FUTURE);
    }
}
