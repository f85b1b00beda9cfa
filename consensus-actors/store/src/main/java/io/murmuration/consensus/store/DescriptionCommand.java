package io.murmuration.consensus.store;

import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.machine.FeatureLevel;

/** A transaction on the descriptions of workers and entities. */
final class DescriptionCommand extends TxnCommand {

    DescriptionCommand(Input in, Store store) {
        super(checked(txn(in)), FeatureLevel.DESCRIPTIONS, store);
    }

    private static Txn checked(Txn txn) {
        TxnValidation.checkRecipe(txn, StoreCodec.DESCRIPTION_KEYS);
        return txn;
    }

    /** The store checks this itself, since the sender may have no right to the keys of entities. */
    @Override
    boolean isAllowed() {
        int nameAt = StoreCodec.DESCRIPTION_KEYS.get(0).size();
        for (Op op : txn.then()) {
            String name = op instanceof Op.Put put ? put.key().utf8().substring(nameAt) : "#";
            if (op instanceof Op.Put put
                    && name.indexOf('#') < 0
                    && !store.entities().admits(name, put.value().utf8())) {
                return false;
            }
        }
        return true;
    }
}
