package io.murmuration.consensus.store;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.command.RequiredRights;
import io.murmuration.consensus.consul.SessionKeys;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.rights.RightsKeys;
import java.util.List;

/**
 * A transaction on the keys of Consul's port. It may also write keys of applications, since a key
 * and its flags change in one revision.
 */
final class ConsulCommand extends TxnCommand {

    private static final Bytes ROOT = Bytes.of("/_consul/");

    ConsulCommand(Input in, Store store) {
        super(checked(txn(in)), FeatureLevel.CONSUL, store);
    }

    static Txn checked(Txn txn) {
        TxnValidation.checkRecipe(txn, List.of(Bytes.EMPTY));
        TxnValidation.check(new Txn(List.of(), others(txn.then()), others(txn.otherwise())));
        return txn;
    }

    private static List<Op> others(List<Op> ops) {
        return ops.stream()
                .filter(op -> !(op instanceof Op.Put put && isOfPort(put.key())))
                .filter(op -> !(op instanceof Op.Delete delete
                        && isOfPort(delete.range().from())))
                .toList();
    }

    private static boolean isOfPort(Bytes key) {
        return key.startsWith(ROOT) && SessionKeys.OF_TABLE.stream().noneMatch(key::startsWith);
    }

    /** Only nodes and the role root can send it. The port checks the rights of its clients. */
    @Override
    public RequiredRights needs() {
        return new RequiredRights("write", "for Consul's port").write(RightsKeys.ALL);
    }
}
