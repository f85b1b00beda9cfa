package io.murmuration.consensus.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Permission;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.machine.Applied;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.rights.Area;
import io.murmuration.consensus.rights.EtcdCallers;
import io.murmuration.consensus.rights.RightsKeys;
import io.murmuration.consensus.rights.RoleCodec;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Who reads and writes the copies of linked sites. */
class StoreSitesTest {

    private static final Caller ANN = Caller.user("ann", "");

    private final Store store = Stores.fresh();

    private void allow(KeyRange... ranges) {
        List<Permission> permissions = Stream.of(ranges)
                .map(range -> new Permission(range, true, true))
                .toList();
        Stores.apply(
                store,
                StoreCodec.encodeRights(Txn.of(
                        Op.put(RightsKeys.role("r"), RoleCodec.encode(permissions)),
                        Op.put(RightsKeys.user("ann"), RoleCodec.encodeNames(List.of("r"))))));
    }

    private static KeyRange prefix(String text) {
        return KeyRange.prefix(Bytes.of(text));
    }

    private boolean mayRead(Caller caller, String prefix) {
        return store.access().refusalOfRead(caller, prefix(prefix)) == null;
    }

    @Test
    void whoMayReadAKeyOrServiceMayReadItsCopyAndNoOther() {
        allow(prefix("prices/"), Area.SERVICE.ranges("billing").get(0));

        assertThat(List.of("/_sites/west/prices/", "/_sites/west//_services/billing/", "/_site/"))
                .allMatch(each -> mayRead(ANN, each))
                .noneMatch(each -> mayRead(Caller.user("bob", ""), each));
        assertThat(List.of(
                        "/_sites/west/price",
                        "/_sites/west//_services/",
                        "/_sites/west/",
                        "/_sites/west",
                        "/_sites/",
                        "/_site"))
                .noneMatch(each -> mayRead(ANN, each));
        KeyRange across = new KeyRange(Bytes.of("/_sites/east/prices/"), Bytes.of("/_sites/west/prices0"));
        assertThat(store.access().refusalOfRead(ANN, across)).isNotNull();
    }

    private void fill() {
        Stores.put(store, "/a", "v");
        Stores.put(store, "/z", "v");
        Stores.apply(
                store,
                StoreCodec.encodeSite(Txn.of(
                        Op.put("/_sites/west//_services/billing/a", "v"),
                        Op.put("/_sites/west//a", "v"),
                        Op.put("/_sites/west/secret", "v"))));
    }

    private List<String> listed(String prefix) {
        ByteBuffer query = ByteBuffer.wrap(StoreCodec.encode(Op.Range.of(prefix(prefix))));
        assertThat(store.access().refusalOfQuery(ANN, query.duplicate())).isNull();
        return Stores.keys(
                StoreCodec.decodeRange(store.access().query(ANN, query)).entries());
    }

    private String answerTo(Op op, int level) {
        byte[] answer =
                store.apply(new Applied(1, 0, 0, 0, level, ANN), ByteBuffer.wrap(StoreCodec.encode(Txn.of(op))));
        return new String(answer, StandardCharsets.ISO_8859_1);
    }

    @Test
    void aRightToTheSlashReadsNoKeyOfTheToolkit() {
        fill();
        allow(prefix("/"));

        assertThat(List.of("/_", "/_sites/west/", "/_sites/west/secret", "/_sites/west//_services/", "/_consul/"))
                .noneMatch(each -> mayRead(ANN, each));
        assertThat(listed("/")).containsExactly("/a", "/z");
        assertThat(listed("/_sites/west//")).containsExactly("/_sites/west//a");
        assertThat(Stream.of("/a", "/_sites/west//a", "/_sites/west/secret", "/_sites/west//_services/billing/a"))
                .map(key -> store.hides(Bytes.of(key), ANN))
                .containsExactly(false, false, true, true);
        byte[] children = store.access().query(ANN, ByteBuffer.wrap(StoreCodec.encodeChildren(Bytes.of("/"), 0)));
        assertThat(new String(children, StandardCharsets.ISO_8859_1))
                .contains("a", "z")
                .doesNotContain("_sites");
    }

    @Test
    void aTransactionReadsAsAQueryDoesFromLevel16On() {
        fill();
        allow(prefix("/"));
        Op wide = Op.Range.of(prefix("/"));
        Op secret = Op.Range.of(Bytes.of("/_sites/west/secret"));

        assertThat(answerTo(wide, 16)).contains("/z").doesNotContain("secret");
        assertThat(answerTo(secret, 16)).contains("may not read");
        assertThat(List.of(answerTo(wide, 15), answerTo(secret, 15)))
                .allMatch(answer -> answer.contains("secret") && !answer.contains("may not read"));
        allow(prefix("secret"));
        assertThat(answerTo(secret, 16)).doesNotContain("may not read");
    }

    @Test
    void aRightToAllKeysOrToACopyReadsAllOfIt() {
        fill();
        for (KeyRange right :
                List.of(KeyRange.ALL, new KeyRange(Bytes.wrap(new byte[1]), null), prefix("/_sites/west/"))) {
            allow(right);
            assertThat(listed("/_sites/west/")).hasSize(3);
        }
    }

    @Test
    void aUserOfEtcdsPortReadsTheCopyOfWhatItMayRead() {
        allow(prefix("prices/"));
        Caller ann = EtcdCallers.certified("ann", "");

        assertThat(mayRead(ann, "/_sites/west/prices/")).isTrue();
        assertThat(mayRead(ann, "/_sites/west/wages/")).isFalse();
    }

    @Test
    void noPermissionAllowsWritingACopy() {
        allow(KeyRange.ALL, prefix("/_"), prefix("/_sites/"));
        byte[] command = StoreCodec.encodeSite(Txn.of(Op.put("/_sites/west/k", "v")));
        Applied byAnn = new Applied(1, 0, 0, 0, FeatureLevel.NEWEST, ANN);

        assertThat(Stores.refused(() -> StoreCodec.decodeTxnResult(store.apply(byAnn, ByteBuffer.wrap(command))))
                        .reason())
                .isEqualTo(Reason.PERMISSION_DENIED);
        assertThat(StoreCodec.decodeTxnResult(Stores.apply(store, command)).succeeded())
                .isTrue();
        assertThat(store.levelOf(ByteBuffer.wrap(command))).isEqualTo(FeatureLevel.SITES);
        assertThat(Arrays.copyOf(command, 2)).containsExactly(32, 1);
        assertThat(Stores.refused(() -> StoreCodec.encodeSite(Txn.of(Op.put("/_locks/a", "v"))))
                        .reason())
                .isEqualTo(Reason.MALFORMED);
    }
}
