package io.murmuration.consensus.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.machine.Reserve;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class ParkCommandTest {

    private static final Op KEY = Stores.put("/_groups/memo", 32);
    private static final Op PART = Stores.put("/_groups/memo#0", 10_000);
    private static final Op NO_PARTS = Stores.delete("/_groups/memo#0");

    private final Store store = Stores.fresh();

    private static byte[] command(Op... operations) {
        return StoreCodec.encodePark(Txn.of(operations));
    }

    private boolean succeeds(Op... operations) {
        return StoreCodec.decodeTxnResult(Stores.apply(store, command(operations)))
                .succeeded();
    }

    @Test
    void aFullStoreParksNoGroupButLetsANodeTakeOneOut() {
        assertThat(succeeds(KEY, PART)).isTrue();
        Stores.put(store, "other", "x".repeat(1_000));
        Stores.apply(store, StoreCodec.encodeBounds(new Bounds(0, 1 << 20)));

        assertThat(Stores.refused(() -> succeeds(Stores.put("/_groups/other#0", 10_000)))
                        .reason())
                .isEqualTo(Reason.QUOTA);
        assertThat(succeeds(KEY)).isTrue();
        assertThat(succeeds(NO_PARTS, KEY)).isTrue();
        assertThat(Stores.keys(store)).doesNotContain("/_groups/memo#0");
    }

    @Test
    void theKeyOfAGroupNeedsNoRoomButItsPartsDo() {
        assertThat(store.footprint()
                        .growth(ByteBuffer.wrap(command(KEY)), false)
                        .reserve())
                .isEqualTo(Reserve.EXCHANGE);
        assertThat(store.footprint()
                        .growth(ByteBuffer.wrap(command(KEY, PART)), false)
                        .reserve())
                .isEqualTo(Reserve.NONE);
    }

    @Test
    void anApplicationThatDeletesAllKeysLeavesAParkedGroup() {
        succeeds(KEY, PART);

        Stores.apply(store, new Op.Delete(KeyRange.ALL, false));

        assertThat(Stores.find(store, Op.Range.of(KeyRange.prefix(Bytes.of("/_groups/"))))
                        .count())
                .isEqualTo(2);
    }

    @Test
    void itChangesNoOtherKey() {
        for (Op other : List.of(Stores.put("/_locks/a", 1), Stores.deletePrefix("/_"))) {
            assertThat(Stores.refused(() -> command(other)).reason()).isEqualTo(Reason.MALFORMED);
        }
    }

    @Test
    void aLeaderWithoutAPermitShowsThePartsOfAGroupAndNoKeysOfUsers() {
        Bytes parts = Bytes.of("/_groups/memo#");

        assertThat(List.of(
                        KeyRange.prefix(parts),
                        new KeyRange(parts, null),
                        new KeyRange(parts, Bytes.of("z")),
                        KeyRange.single(Bytes.of("k"))))
                .map(range -> store.isAboutVoters(ByteBuffer.wrap(StoreCodec.encode(Op.Range.of(range)))))
                .containsExactly(true, false, false, false);
    }

    @Test
    void aClusterThatTakesNoOtherCommandsYetParksAGroup() {
        assertThat(store.levelOf(ByteBuffer.wrap(command(KEY)))).isEqualTo(FeatureLevel.PARKED_GROUPS);
        assertThat(store.keepsGroup(ByteBuffer.wrap(command(KEY, PART)))).isTrue();
        assertThat(store.keepsGroup(ByteBuffer.wrap(StoreCodec.encode(Txn.of(Stores.put("k", 1))))))
                .isFalse();
    }
}
