package io.murmuration.consensus.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.machine.Applied;
import io.murmuration.consensus.machine.FeatureLevel;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** The command of Consul's port. */
class StoreConsulTest {

    private final Store store = Stores.fresh();
    private final byte[] command = StoreCodec.encodeConsul(Txn.of(Op.put("a", "v"), Op.put("/_consul/flags/a", "1")));

    @Test
    void itWritesAKeyWithItsFlagsAtItsFeatureLevel() {
        assertThat(StoreCodec.decodeTxnResult(Stores.apply(store, command)).succeeded())
                .isTrue();
        assertThat(store.levelOf(ByteBuffer.wrap(command))).isEqualTo(FeatureLevel.CONSUL);
        assertThat(Arrays.copyOf(command, 2)).containsExactly(33, 1);
    }

    @Test
    void noUserSendsItAndItWritesNoOtherInternalKey() {
        Applied byAnn = new Applied(1, 0, 0, 0, FeatureLevel.NEWEST, Caller.user("ann", ""));

        assertThat(Stores.refused(() -> StoreCodec.decodeTxnResult(store.apply(byAnn, ByteBuffer.wrap(command))))
                        .reason())
                .isEqualTo(Reason.PERMISSION_DENIED);
        assertThat(Stores.refused(() -> StoreCodec.encodeConsul(Txn.of(Op.put("/_locks/a", "v"))))
                        .reason())
                .isEqualTo(Reason.MALFORMED);
    }
}
