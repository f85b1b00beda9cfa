package io.murmuration.etcd.internal.kv;

import static io.murmuration.etcd.internal.kv.KvClient.ALL;
import static io.murmuration.etcd.internal.kv.KvClient.error;
import static io.murmuration.etcd.internal.kv.KvClient.keys;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Txn;
import io.murmuration.etcd.internal.MemoryPort;
import io.murmuration.etcd.internal.call.Headers;
import io.murmuration.etcd.internal.proto.RangeRequest;
import io.murmuration.etcd.internal.proto.RangeResponse;
import io.murmuration.etcd.internal.proto.TxnResponse;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.ClusterSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-time")
class WholeReadTest {

    private static final int KEYS = 21_000;
    private static final int MIB = 1 << 20;

    private final Cluster cluster = Cluster.start(ClusterSettings.of(1));
    private final Coordination coordination = cluster.node(1).coordination();
    private final MemoryPort port = new MemoryPort(cluster, cluster.node(1));
    private final KvClient etcd = new KvClient(port);

    @AfterEach
    void close() {
        cluster.close();
    }

    /** Writes keys whose values descend, 100 at each revision from 1 on; returns them in order. */
    private List<String> writeMany() {
        for (int first = 0; first < KEYS; first += 100) {
            Op[] puts = IntStream.range(first, first + 100)
                    .mapToObj(i -> Op.put("k" + (10_000 + i), "v" + (90_000 - i)))
                    .toArray(Op[]::new);
            cluster.await(coordination.kv().commit(Txn.of(puts)));
        }
        return IntStream.range(0, KEYS).mapToObj(i -> "k" + (10_000 + i)).toList();
    }

    private void assertFinds(String options, List<String> expected, boolean more) {
        RangeResponse response = etcd.range(ALL + options);
        assertThat(keys(response).equals(expected)).as(options).isTrue();
        assertThat(response.getMore()).as(options).isEqualTo(more);
        assertThat(response.getCount()).isEqualTo(KEYS);
    }

    @Test
    void aRangeBeyondOneResponseIsWholeInEveryOrder() {
        List<String> up = writeMany();
        List<String> down = up.stream().sorted(Comparator.reverseOrder()).toList();

        assertFinds("", up, false);
        assertFinds("limit: 15000", up.subList(0, 15_000), true);
        assertFinds("limit: 21000", up, false);
        assertFinds("sort_order: DESCEND", down, false);
        assertFinds("min_mod_revision: 11", up.subList(1_000, KEYS), false);
        assertFinds("sort_target: VALUE keys_only: true", down, false);
        assertFinds("sort_target: VALUE sort_order: ASCEND limit: 10001", down.subList(0, 10_001), true);
        assertThat(error(() -> etcd.delete(ALL + "prev_kv: true"))).contains("nothing was changed");
        assertThat(etcd.delete(ALL).getDeleted()).isEqualTo(KEYS);
        assertFinds("revision: " + KEYS / 100, up, false);
    }

    @Test
    void everyRangeOfAReadOnlyTransactionIsWhole() {
        List<String> written = List.of("a", "b".repeat(4_096), "c", "d");
        written.forEach(key -> etcd.put(key, MIB));

        TxnResponse response = etcd.txn(("success { request_range { " + ALL + "} } ").repeat(2));

        assertThat(response.getResponsesList())
                .hasSize(2)
                .allMatch(each -> keys(each.getResponseRange()).equals(written));
    }

    @Test
    void aReadBeginsAgainIfItsRevisionIsCompactedBetweenTwoPages() {
        List.of("a", "b", "c").forEach(key -> etcd.put(key, MIB));
        MemoryPort.Client<RangeResponse> client = port.open("etcdserverpb.KV/Range", Map.of());
        long sent = cluster.await(coordination.kv().status()).revision();

        client.pauseDuring(() -> {
            client.request(KvClient.parse(ALL, RangeRequest.class)).endRequests();
            cluster.time().advance(Duration.ofMillis(200));
            cluster.await(coordination.kv().put("d", ""));
            cluster.await(coordination.kv().compact(sent + 1));
        });

        assertThat(keys(client.await(0))).containsExactly("a", "b", "c", "d");
    }

    /** Lets the port have 5 MiB for large reads, and writes 7. */
    private void writeMoreThanItsShare() {
        new KvService(new Headers(coordination), coordination.kv(), 88L * MIB)
                .addTo(port.services().methods());
        List.of("a", "b", "c", "d", "e", "f", "g").forEach(key -> etcd.put(key, MIB));
    }

    private MemoryPort.Client<RangeResponse> beginToRead(boolean reads) {
        MemoryPort.Client<RangeResponse> client = port.open("etcdserverpb.KV/Range", Map.of());
        client.full(!reads);
        client.request(KvClient.parse(ALL, RangeRequest.class)).endRequests();
        cluster.time().advance(Duration.ofMillis(200));
        return client;
    }

    @Test
    void aRangeBeyondItsShareOfTheHeapComesInPiecesUnlessItIsSorted() {
        writeMoreThanItsShare();

        assertThat(keys(etcd.range(ALL))).containsExactly("a", "b", "c", "d", "e", "f", "g");
        assertThat(error(() -> etcd.range(ALL + "sort_target: MOD sort_order: DESCEND")))
                .startsWith("RESOURCE_EXHAUSTED murmuration: a response that is sorted");
        assertThat(keys(etcd.range(ALL + "limit: 3 sort_target: MOD sort_order: DESCEND")))
                .containsExactly("g", "f", "e");
    }

    @Test
    void aClientThatDoesNotReadGetsOnePageAndLosesItsTurnOnlyToAnother() {
        writeMoreThanItsShare();
        MemoryPort.Client<RangeResponse> stalled = beginToRead(false);
        cluster.time().advance(Duration.ofMinutes(1));
        assertThat(stalled.ended).isNotDone();
        assertThat(stalled.pieces).hasSize(2);

        MemoryPort.Client<RangeResponse> cancelled = beginToRead(true);
        List<MemoryPort.Client<RangeResponse>> others = List.of(beginToRead(true), beginToRead(true));
        cancelled.cancel();
        assertThat(others).allMatch(other -> other.pieces.isEmpty());

        assertThat(others).allMatch(other -> other.await(0).getKvsCount() == 7);
        assertThat(cluster.await(stalled.ended)).hasMessageContaining("has not read for 5 s");
    }

    @Test
    void whileThePortIsCrowdedOnlySmallResponsesNeedNoTurn() {
        writeMoreThanItsShare();
        etcd.put("small", 1);
        beginToRead(false);
        List<MemoryPort.Client<RangeResponse>> clients = new ArrayList<>();
        for (String key : List.of("a", "small")) {
            MemoryPort.Client<RangeResponse> client = port.open("etcdserverpb.KV/Range", Map.of());
            client.crowded = true;
            clients.add(client.request(KvClient.parse("key: '" + key + "'", RangeRequest.class)));
        }

        clients.get(1).await(0);
        cluster.time().advance(Duration.ofSeconds(1));

        assertThat(clients.get(0).ended).isNotDone();
        assertThat(keys(clients.get(0).await(0))).containsExactly("a");
    }

    private MemoryPort.Client<RangeResponse> readInACrowd(boolean reads) {
        MemoryPort.Client<RangeResponse> client = port.open("etcdserverpb.KV/Range", Map.of());
        client.crowded = true;
        client.full(!reads);
        client.request(KvClient.parse("key: 'a'", RangeRequest.class)).endRequests();
        cluster.time().advance(Duration.ofMillis(20));
        return client;
    }

    @Test
    void clientsThatDoNotReadKeepNoTurnOnceThePortHasRoom() {
        writeMoreThanItsShare();
        var deaf = IntStream.range(0, 10).mapToObj(i -> readInACrowd(false)).toList();
        MemoryPort.Client<RangeResponse> other = readInACrowd(true);
        assertThat(other.ended).isNotDone();

        deaf.forEach(client -> client.crowded = false);

        assertThat(keys(other.await(0))).containsExactly("a");
        assertThat(deaf).allMatch(client -> cluster.await(client.ended) == null);
    }

    @Test
    void aNewReadDoesNotWaitForAllClientsBeforeItThatDoNotRead() {
        writeMoreThanItsShare();
        var deaf = IntStream.range(0, 6).mapToObj(i -> beginToRead(false)).toList();

        assertThat(beginToRead(true).await(0).getKvsCount()).isEqualTo(7);

        assertThat(deaf).filteredOn(client -> client.ended.isDone()).hasSizeLessThan(3);
    }

    @Test
    void manyListsAtOnceAreAllAnswered() {
        etcd.put("a", 1);
        List<MemoryPort.Client<RangeResponse>> clients = IntStream.range(0, 200)
                .mapToObj(i -> port.<RangeResponse>open("etcdserverpb.KV/Range", Map.of())
                        .request(KvClient.parse(ALL, RangeRequest.class)))
                .toList();
        clients.subList(0, 100).forEach(MemoryPort.Client::cancel);

        assertThat(clients.subList(100, 200)).allMatch(client -> client.await(0).getKvsCount() == 1);
    }
}
