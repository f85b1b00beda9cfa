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
import io.murmuration.consensus.rights.RightsKeys;
import io.murmuration.consensus.rights.RoleCodec;
import java.nio.ByteBuffer;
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
