package io.murmuration.consensus.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Permission;
import io.murmuration.consensus.api.RangeResult;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.machine.Applied;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.rights.Area;
import io.murmuration.consensus.rights.EtcdCallers;
import io.murmuration.consensus.rights.RightsKeys;
import io.murmuration.consensus.rights.RoleCodec;
import io.murmuration.consensus.znode.AccessList;
import io.murmuration.consensus.znode.ZnodeCodec;
import io.murmuration.consensus.znode.ZnodeKeys;
import io.murmuration.consensus.znode.ZnodeOp;
import io.murmuration.consensus.znode.ZnodeRequest;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Who sees and changes the keys of ZooKeeper's tree. Ann has every right but the role root. */
class StoreTreeRightsTest {

    private static final Caller ANN = Caller.user("ann", "");
    private static final Caller ROOT = Caller.user("bob", "");
    private static final Bytes SECRET = Bytes.of("/_zookeeper/data/secret");
    private static final KeyRange OWN = KeyRange.prefix(Bytes.of("/_"));
    private static final KeyRange FROM_THE_TREE = new KeyRange(ZnodeKeys.ALL.from(), null);
    private static final List<KeyRange> RANGES =
            List.of(KeyRange.ALL, OWN, FROM_THE_TREE, ZnodeKeys.ALL, KeyRange.single(SECRET));

    private final Store store = Stores.fresh();

    @BeforeEach
    void aTreeAndTwoUsers() {
        allow(Stream.of(KeyRange.ALL, OWN, ZnodeKeys.ALL));
        applyAs(ROOT, ZnodeCodec.encode(new ZnodeRequest.Attach(5, 1, true, Bytes.of("hash".repeat(8)))));
        applyAs(ROOT, creation("/secret"));
        Stores.put(store, "/a", "1");
        Stores.put(store, "/z", "2");
        assertThat(Stores.keys(store)).contains(SECRET.utf8());
    }

    private void allow(Stream<KeyRange> ranges) {
        allow(ranges.map(range -> new Permission(range, true, true)).toList());
    }

    private void allow(List<Permission> permissions) {
        Txn txn = Txn.of(
                new Op.Put(RightsKeys.role("r"), RoleCodec.encode(permissions), 0, false),
                new Op.Put(RightsKeys.user("ann"), RoleCodec.encodeNames(List.of("r")), 0, false),
                new Op.Put(RightsKeys.user("bob"), RoleCodec.encodeNames(List.of("root")), 0, false));
        StoreCodec.decodeTxnResult(Stores.apply(store, StoreCodec.encodeRights(txn)));
    }

    private static byte[] creation(String path) {
        ZnodeOp create = new ZnodeOp.Create(path, Bytes.of("secret"), AccessList.OPEN, ZnodeOp.Kind.EPHEMERAL, false);
        return ZnodeCodec.encode(new ZnodeRequest.Write(5, 1, List.of(), List.of(create)));
    }

    private byte[] applyAs(Caller caller, byte[] command) {
        return store.apply(new Applied(1, 0, 0, 0, FeatureLevel.NEWEST, caller), ByteBuffer.wrap(command));
    }

    private byte[] queryAs(Caller caller, byte[] query) {
        return store.access().query(caller, ByteBuffer.wrap(query));
    }

    private static String text(byte[] answer) {
        return new String(answer, StandardCharsets.ISO_8859_1);
    }

    @Test
    void noReadShowsTheTreeToOthersThanRoot() {
        for (KeyRange range : RANGES) {
            byte[] query = StoreCodec.encode(Op.Range.of(range));
            byte[] txn = StoreCodec.encode(Txn.of(Op.Range.of(range), Stores.put("/a", "1")));
            assertThat(List.of(text(queryAs(ROOT, query)), text(applyAs(ROOT, txn))))
                    .allMatch(answer -> answer.contains("secret"));
            assertThat(List.of(text(queryAs(ANN, query)), text(applyAs(ANN, txn))))
                    .noneMatch(answer -> answer.contains("zookeeper"));
            assertThat(StoreCodec.decodeTxnResult(applyAs(ANN, txn)).succeeded())
                    .isTrue();
        }
    }

    @Test
    void noStepOfEtcdShowsIt() {
        for (KeyRange range : RANGES.subList(1, RANGES.size())) {
            byte[] step = EtcdStepCodec.encode(EtcdStep.Select.of(range));
            assertThat(List.of(text(queryAs(ROOT, step)), text(applyAs(ROOT, step))))
                    .allMatch(answer -> answer.contains("secret"));
            assertThat(List.of(text(queryAs(ANN, step)), text(applyAs(ANN, step))))
                    .noneMatch(answer -> answer.contains("zookeeper"));
        }
    }

    @Test
    void onlyAQueryWithinTheTreeIsRefused() {
        for (KeyRange range : RANGES) {
            String refusal = store.access().refusalOfQuery(ANN, ByteBuffer.wrap(StoreCodec.encode(Op.Range.of(range))));
            assertThat(refusal)
                    .isEqualTo(
                            RANGES.indexOf(range) < 3
                                    ? null
                                    : "user ann may not read ZooKeeper's tree as keys: that needs the role root");
        }
    }

    @Test
    void countsOfPagesAreNotSharedBetweenUsers() {
        Op.Range first = new Op.Range(KeyRange.ALL, store.revision(), 1, false, false, false);
        KeyRange rest = new KeyRange(Bytes.of("/_zookeeper/data/secret\0"), null);
        Op.Range upToSecret = new Op.Range(new KeyRange(SECRET, null), store.revision(), 1, false, false, false);
        queryAs(ROOT, StoreCodec.encode(upToSecret));
        for (Op.Range page : List.of(first, new Op.Range(rest, store.revision(), 1, false, false, false))) {
            RangeResult found = StoreCodec.decodeRange(queryAs(ANN, StoreCodec.encode(page)));
            assertThat(Stores.keys(found.entries())).containsExactly("/a");
            assertThat(found.count()).isEqualTo(2);
        }
    }

    @Test
    void guardsChildrenAndHashesTellNothing() {
        byte[] guess =
                StoreCodec.encode(new Txn(List.of(Compare.valueIs(SECRET, Bytes.of("secret"))), List.of(), List.of()));
        assertThat(StoreCodec.decodeTxnResult(applyAs(ROOT, guess)).succeeded()).isTrue();
        assertThat(StoreCodec.decodeTxnResult(applyAs(ANN, guess)).succeeded()).isFalse();

        byte[] children = StoreCodec.encodeChildren(Bytes.of("/"), 0);
        assertThat(text(queryAs(ROOT, children))).contains("_zookeeper");
        assertThat(text(queryAs(ANN, children))).doesNotContain("_zookeeper").contains("a", "z");

        byte[] hash = new KeysHash(0, 0, 0, ZnodeKeys.ALL.from()).encodeNext(store.revision());
        byte[] behind = new KeysHash(0, 0, 0, Bytes.of("/a")).encodeNext(store.revision());
        assertThat(queryAs(ANN, hash)).isEqualTo(queryAs(ANN, behind)).isNotEqualTo(queryAs(ROOT, hash));
    }

    @Test
    void noGrantAllowsTheCommandOfTheTree() {
        long before = store.revision();
        assertThat(text(applyAs(ANN, creation("/other")))).contains("user ann may not change ZooKeeper's tree");
        assertThat(store.revision()).isEqualTo(before);
    }

    @Test
    void deletionsOfRootLeaveTheTreeAlone() {
        for (KeyRange range : List.of(KeyRange.ALL, FROM_THE_TREE)) {
            assertThat(text(applyAs(ROOT, StoreCodec.encode(Txn.of(new Op.Delete(range, true))))))
                    .doesNotContain("zookeeper");
        }
        applyAs(ROOT, EtcdStepCodec.encode(new EtcdStep.Delete(new Op.Delete(KeyRange.ALL, true))));
        assertThat(Stores.keys(store)).contains(SECRET.utf8()).doesNotContain("/a");
        for (Op op : List.of(new Op.Put(SECRET, Bytes.EMPTY, 0, true), new Op.Delete(ZnodeKeys.ALL, true))) {
            EtcdStep step = op instanceof Op.Put put
                    ? new EtcdStep.Put(put, false, false)
                    : new EtcdStep.Delete((Op.Delete) op);
            assertThat(Stores.refused(() -> StoreCodec.encode(Txn.of(op)))).hasMessageContaining("is reserved");
            assertThat(Stores.refused(() -> EtcdStepCodec.decode(applyAs(ROOT, EtcdStepCodec.encode(step)))))
                    .hasMessageContaining("is reserved");
        }
    }

    @Test
    void theSessionOfAClientIsOutOfReach() {
        assertThat(store.access().refusalOfSession(ANN, 5)).contains("may not use session 5");
        assertThat(store.access().refusalOfQuery(ANN, ByteBuffer.wrap(StoreCodec.encodeSessionKeys(5))))
                .contains("may not use session 5");

        // Without keys, etcd's rule would allow it to anybody who has the right to its keys.
        store.accountKeys().put(RightsKeys.ENABLED, Bytes.EMPTY);
        store.access().changed();
        assertThat(store.access().refusalOfSession(EtcdCallers.NOBODY, 5)).endsWith("session 5 of a ZooKeeper client");
    }

    @Test
    void otherKeysOfASessionAreNoEphemeralZnodes() {
        Stores.apply(
                store,
                new Op.Put(Bytes.of("/"), Bytes.EMPTY, 5, false),
                new Op.Put(Bytes.of("/z"), Bytes.EMPTY, 5, false));
        assertThat(store.znodes().countEphemerals(5)).isOne();
    }

    @Test
    void connectingNeedsARightOfItsOwnKind() {
        allow(Stream.concat(Stream.of(KeyRange.ALL), Area.ADMIN.ranges("").stream()));
        assertThat(store.refusalOfZooKeeper(ANN)).startsWith("user ann has no role with the right zookeeper");
        assertThat(store.refusalOfZooKeeper(ROOT)).isNull();

        allow(Area.ZOOKEEPER.ranges("").stream());
        assertThat(store.refusalOfZooKeeper(ANN)).isNull();
        assertThat(store.access().refusalOfRead(ANN, KeyRange.single(SECRET))).isNotNull();
        assertThat(Area.describe(Area.ZOOKEEPER.ranges("").get(0))).isEqualTo("zookeeper");
    }
}
