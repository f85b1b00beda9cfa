package io.murmuration.consensus.store;

import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.command.RequiredRights;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.machine.Growth;
import io.murmuration.consensus.rights.RightsKeys;

/** A transaction on the keys that keep groups of applications while no node runs them. */
final class ParkCommand extends TxnCommand {

    ParkCommand(Input in, Store store) {
        super(checked(txn(in)), FeatureLevel.PARKED_GROUPS, store);
    }

    static Txn checked(Txn txn) {
        TxnValidation.checkForm(txn);
        Input.check(
                txn.otherwise().isEmpty() && txn.then().stream().allMatch(ParkCommand::isOfGroups),
                "a parked group has only keys that start with " + StoreCodec.GROUP_KEYS);
        return txn;
    }

    private static boolean isOfGroups(Op op) {
        return op instanceof Op.Put put
                ? put.key().startsWith(StoreCodec.GROUP_KEYS)
                : op instanceof Op.Delete delete && SiteCommand.isWithin(StoreCodec.GROUP_KEYS, delete.range());
    }

    /** No permission covers users and roles, so only nodes and the role root can send it. */
    @Override
    public RequiredRights needs() {
        return new RequiredRights("park", "a group").write(RightsKeys.ALL);
    }

    /** Taking a group out frees room, although it rewrites the few bytes of the group's key. */
    @Override
    public Growth growth(boolean overfull) {
        return growth(false, 0);
    }
}
