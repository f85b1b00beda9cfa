package io.murmuration.consensus.store;

import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.command.RequiredRights;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.machine.Growth;
import io.murmuration.consensus.machine.Reserve;
import io.murmuration.consensus.rights.RightsKeys;
import java.util.List;

/** A transaction on the keys that keep groups of applications while no node runs them. */
final class ParkCommand extends TxnCommand {

    ParkCommand(Input in, Store store) {
        super(checked(txn(in)), FeatureLevel.PARKED_GROUPS, store);
    }

    static Txn checked(Txn txn) {
        TxnValidation.checkRecipe(txn, List.of(StoreCodec.GROUP_KEYS));
        return txn;
    }

    /** No permission covers users and roles, so only nodes and the role root can send it. */
    @Override
    public RequiredRights needs() {
        return new RequiredRights("park", "a group").write(RightsKeys.ALL);
    }

    /** Taking a group out frees room, although it rewrites the few bytes of the group's key. */
    @Override
    public Growth growth(boolean overfull) {
        Growth most = growth(false, 0);
        // The key of a group names its offers, so the log can leave a disk that takes nothing more.
        boolean hasPart = txn.then().stream()
                .anyMatch(op -> op instanceof Op.Put put && put.key().utf8().contains("#"));
        return hasPart ? most : new Growth(most.bytes(), Reserve.EXCHANGE, 0);
    }
}
