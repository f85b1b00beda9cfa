package io.murmuration.consensus.store;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.Compare.Target;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.command.Limits;
import io.murmuration.consensus.command.Output;
import io.murmuration.consensus.command.RequiredRights;
import io.murmuration.consensus.command.StoreCommand;
import io.murmuration.consensus.machine.Applied;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.machine.Growth;
import io.murmuration.consensus.machine.Reserve;
import io.murmuration.consensus.queue.QueueKey;
import java.util.List;
import java.util.Objects;

/** A transaction. Those on reserved keys have numbers of their own, and some of them subclasses. */
class TxnCommand implements StoreCommand {

    private static final Bytes MARK = Bytes.of("#");

    final Txn txn;
    final Store store;
    private final int level;

    TxnCommand(Txn txn, int level, Store store) {
        this.txn = txn;
        this.level = level;
        this.store = store;
    }

    /** Reads a transaction on the keys of applications. */
    static TxnCommand read(Input in, Store store) {
        Txn txn = txn(in);
        TxnValidation.check(txn);
        boolean onLocks = txn.guards().stream().anyMatch(guard -> guard.target() == Target.HOLDS);
        return new TxnCommand(txn, onLocks ? FeatureLevel.LOCKS : FeatureLevel.FIRST, store);
    }

    /** Reads a transaction on the keys of recipes. */
    static TxnCommand readRecipe(Input in, List<Bytes> prefixes, int level, Store store) {
        Txn txn = txn(in);
        TxnValidation.checkRecipe(txn, prefixes);
        return new TxnCommand(txn, level, store);
    }

    static Txn txn(Input in) {
        Txn txn = new Txn(in.guards(), in.ops(), in.ops());
        in.end();
        return txn;
    }

    @Override
    public int level() {
        return level;
    }

    @Override
    public RequiredRights needs() {
        boolean isOne = txn.guards().isEmpty() && txn.then().size() == 1;
        RequiredRights needs = new RequiredRights(isOne ? nameOf(txn.then().get(0)) : "txn");
        for (Compare guard : txn.guards()) {
            needs.read(
                    guard.target() == Target.HOLDS
                            ? KeyRange.prefix(guard.range().from().concat(MARK))
                            : guard.range());
        }
        txn.then().forEach(op -> add(op, needs));
        txn.otherwise().forEach(op -> add(op, needs));
        return needs;
    }

    static String nameOf(Op op) {
        return op instanceof Op.Delete ? "delete" : op instanceof Op.Range ? "get" : "put";
    }

    static void add(Op op, RequiredRights needs) {
        if (op instanceof Op.Put put) {
            needs.session(put.session()).write(KeyRange.single(put.key()));
            if (put.wantPrevious()) {
                needs.read(KeyRange.single(put.key()));
            }
        } else if (op instanceof Op.PutSequential put) {
            needs.session(put.session()).write(KeyRange.prefix(put.prefix()));
        } else if (op instanceof Op.Delete delete) {
            needs.write(delete.range());
            if (delete.wantPrevious()) {
                needs.read(delete.range());
            }
        } else if (op instanceof Op.Range search) {
            needs.read(search.range());
        }
    }

    @Override
    public Growth growth(boolean overfull) {
        long answerBytes = Math.max(answerBytes(txn.then()), answerBytes(txn.otherwise()));
        return growth(overfull, Math.min(Limits.ANSWER_BYTES, answerBytes));
    }

    final Growth growth(boolean overfull, long answerBytes) {
        long thenBytes = stateBytes(txn.then(), overfull);
        long otherwiseBytes = stateBytes(txn.otherwise(), overfull);
        Reserve then = BranchReserve.of(txn.then(), thenBytes, store.keys());
        Reserve reserve = BranchReserve.either(
                then == Reserve.NONE && isGuardedByItem() ? Reserve.WORK : then,
                BranchReserve.of(txn.otherwise(), otherwiseBytes, store.keys()));
        return new Growth(
                Math.max(thenBytes, otherwiseBytes), Objects.requireNonNullElse(reserve, Reserve.NONE), answerBytes);
    }

    /** Says whether a consumer sends it for an item that it has claimed. */
    private boolean isGuardedByItem() {
        for (Compare guard : txn.guards()) {
            Bytes key = guard.range().from();
            if (QueueKey.isOurs(key) && guard.equals(Compare.present(key))) {
                return true;
            }
        }
        return false;
    }

    private long stateBytes(List<Op> ops, boolean overfull) {
        long bytes = 0;
        for (Op op : ops) {
            if (op instanceof Op.Put put) {
                bytes += PutCommand.stateBytes(
                        store.keys().get(put.key()), put.key(), put.value().size(), put.session(), overfull);
            } else if (op instanceof Op.PutSequential put) {
                // The first number of a prefix adds a counter, which stays without the key.
                int keyBytes = put.prefix().size() + Counter.DIGITS;
                bytes += Growth.ofKey(keyBytes, put.value().size(), put.session() != 0);
                bytes += Growth.OVERHEAD_BYTES + put.prefix().size();
            }
        }
        return bytes;
    }

    private long answerBytes(List<Op> ops) {
        long bytes = 0;
        for (Op op : ops) {
            if (op instanceof Op.Put put && put.wantPrevious()) {
                bytes += valueBytes(put.key());
            } else if (op instanceof Op.Range search && !search.keysOnly() && !search.countOnly()) {
                boolean isOne = search.range().isSingle() && search.revision() == 0;
                bytes += isOne ? valueBytes(search.range().from()) : Limits.ANSWER_BYTES;
            }
        }
        return bytes;
    }

    private long valueBytes(Bytes key) {
        Version now = store.keys().get(key);
        return now == null ? 0 : now.valueBytes();
    }

    /** A further condition, beside the guards. */
    boolean isAllowed() {
        return true;
    }

    @Override
    public void apply(Applied at, Output answer) {
        Sight sight = store.access().sightOf(at);
        boolean holds = Comparisons.hold(txn.guards(), KeyView.of(store.keys(), sight), store.locks(), at.level())
                && isAllowed();
        List<Op> ops = holds ? txn.then() : txn.otherwise();
        store.quiet().checkBindings(at, ops);
        Transaction.run(holds, ops, store.recipeKeys(), sight, answer);
    }
}
