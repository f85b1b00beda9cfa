package io.murmuration.zookeeper.internal.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.znode.AccessList;
import io.murmuration.consensus.znode.ImportStep;
import io.murmuration.consensus.znode.ImportStep.Copy;
import io.murmuration.consensus.znode.Znode;
import io.murmuration.consensus.znode.ZnodeCodec;
import io.murmuration.consensus.znode.ZnodeRequest;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.ClusterSettings;
import io.murmuration.zookeeper.internal.server.TestClient.Stat;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The steps of an import, and what clients see of them. */
@Tag("cluster")
class ImportStepsTest {

    private static final long ZXID = 7L << 32;

    private final Cluster cluster =
            Cluster.start(new ClusterSettings(1, 1, "murmuration.consensus.store.quota = 4 MiB"));
    private final TestPort port = new TestPort(cluster, cluster.node(1));

    @AfterEach
    void stop() {
        cluster.close();
    }

    private boolean step(long number, ImportStep step) {
        byte[] command = ZnodeCodec.encode(new ZnodeRequest.Import(number, step));
        return cluster.await(
                cluster.node(1).coordination().kv().client().command(() -> command, ZnodeCodec::decodeImport));
    }

    private static Copy copy(String path, Bytes data) {
        Znode znode = new Znode(
                11, 12, new Znode.Data(13, 14, 15, 0), new Znode.Children(16, 40, 99), 17, AccessList.OPEN, 0, true);
        return new Copy(path, znode, data);
    }

    private void put(long number, String... paths) {
        step(
                number,
                new ImportStep.Put(
                        List.of(paths).stream().map(path -> copy(path, null)).toList()));
    }

    @Test
    void znodesKeepTheirFieldsAndLaterZxidsAreHigherAlsoAfterARestart() {
        step(1, new ImportStep.Begin());
        put(1, "/", "/q");
        step(1, new ImportStep.Put(List.of(copy("/q/a", Bytes.EMPTY), copy("/q/b", Bytes.of("abc")))));
        step(1, new ImportStep.Finish(ZXID));

        TestClient ann = port.connect();
        assertThat(ann.stat("/")).isEqualTo(new Stat(11, 13, 15, 78, 0, 0, 2, 16));
        assertThat(ann.stat("/q/b")).isEqualTo(new Stat(11, 13, 15, 80, 0, 3, 0, 16));
        assertThat(ann.ask(Types.GET_DATA, TestClient.read("/q", false)).body().buffer())
                .isNull();
        assertThat(ann.ask(Types.GET_DATA, TestClient.read("/q/a", false))
                        .body()
                        .buffer())
                .isEqualTo(Bytes.EMPTY);
        assertThat(ann.create("/q/n-", TestClient.SEQUENTIAL)).isEqualTo("/q/n-0000000040");
        long first = ann.stat("/q/n-0000000040").czxid();
        assertThat(first).isGreaterThan(ZXID);

        cluster.faults().crash(cluster.node(1));
        cluster.faults().restart(cluster.node(1));
        TestClient bob = new TestPort(cluster, cluster.node(1)).connect();
        assertThat(bob.stat(bob.create("/later", TestClient.PERSISTENT)).czxid())
                .isGreaterThan(first);
    }

    @Test
    void noClientSeesAnInterruptedImportAndTheNextOneReplacesIt() {
        step(1, new ImportStep.Begin());
        put(1, IntStream.range(0, 5_001).mapToObj(i -> "/old" + i).toArray(String[]::new));
        assertThat(new TestClient(port).connect(0, null, 0)).isZero();
        assertThat(port.server.figures().notServing()).contains("import");

        assertThat(step(2, new ImportStep.Check())).isTrue();
        assertThat(step(2, new ImportStep.Begin())).isTrue();
        assertThatThrownBy(() -> step(2, new ImportStep.Finish(ZXID))).hasMessageContaining("no longer the current");
        assertThat(step(2, new ImportStep.Begin())).isFalse();
        assertThatThrownBy(() -> put(1, "/late")).hasMessageContaining("no longer the current");
        put(2, "/new");
        step(2, new ImportStep.Finish(ZXID));

        TestClient ann = port.connect();
        assertThat(ann.ask(Types.GET_CHILDREN, TestClient.read("/", false))
                        .body()
                        .texts())
                .containsExactly("new", "zookeeper");
        assertThat(ann.stat("/").children()).isEqualTo(2);
    }

    @Test
    void aClientThatConnectsWhileAnImportBeginsGetsNoSession() {
        cluster.await(
                "the port serves", () -> port.server.figures().notServing().isEmpty());
        byte[] begin = ZnodeCodec.encode(new ZnodeRequest.Import(1, new ImportStep.Begin()));
        var begun = cluster.node(1).coordination().kv().client().command(() -> begin, ZnodeCodec::decodeImport);

        assertThat(new TestClient(port).connect(0, null, 0)).isZero();
        assertThat(cluster.await(begun)).isFalse();
    }

    @Test
    void aTreeInUseIsNeitherImportedIntoNorEmptied() {
        TestClient ann = port.connect();
        assertThatThrownBy(() -> step(1, new ImportStep.Begin())).hasMessageContaining("have sessions");
        ann.create("/mine", TestClient.PERSISTENT);

        assertThatThrownBy(() -> step(1, new ImportStep.Begin())).hasMessageContaining("has znodes (1)");
        assertThatThrownBy(() -> step(1, new ImportStep.Abort())).hasMessageContaining("no unfinished import");
        assertThatThrownBy(() -> put(1, "/")).hasMessageContaining("no longer the current");
        assertThat(ann.stat("/mine")).isNotNull();
    }

    @Test
    void aStepThatWouldBreakTheTreeChangesNothing() {
        step(1, new ImportStep.Begin());

        assertThatThrownBy(() -> put(1, "/a", "/b/c")).hasMessageContaining("/b/c before its parent");
        assertThatThrownBy(() -> put(1, "/a", "/a")).hasMessageContaining("/a twice");
        assertThatThrownBy(() -> put(1, "/a", "/a//b")).hasMessageContaining("cannot be imported");
        assertThatThrownBy(() -> put(1, "/zookeeper/config")).hasMessageContaining("cannot be imported");
        assertThatThrownBy(() -> step(1, new ImportStep.Finish(Long.MAX_VALUE))).hasMessageContaining("out of range");
        assertThat(step(1, new ImportStep.Check())).isFalse();
    }

    @Test
    void anImportThatHasFilledTheStoreCanBeAborted() {
        step(1, new ImportStep.Begin());
        Bytes large = Bytes.wrap(new byte[1_000_000]);
        assertThatThrownBy(() -> IntStream.range(0, 5)
                        .forEach(i -> step(1, new ImportStep.Put(List.of(copy("/large" + i, large))))))
                .hasMessageContaining("full");

        assertThat(step(2, new ImportStep.Abort())).isFalse();
        assertThat(port.connect().stat("/")).isEqualTo(new Stat(0, 0, 0, -1, 0, 0, 1, 0));
    }

    @Test
    void aWriteOfAClientIsNoStepOfAnImport() {
        byte[] write = ZnodeCodec.encode(new ZnodeRequest.Write(1, 1, List.of(), List.of()));

        assertThatThrownBy(() -> ZnodeCodec.checkImport(write)).hasMessageContaining("no step of an import");
    }
}
