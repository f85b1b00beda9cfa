package io.murmuration.consensus.store;

import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.command.Limits;
import io.murmuration.consensus.command.Output;
import io.murmuration.consensus.command.RequiredRights;
import io.murmuration.consensus.command.StoreCommand;
import io.murmuration.consensus.command.StoreQuery;
import io.murmuration.consensus.machine.Applied;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.machine.Growth;
import io.murmuration.consensus.machine.Reserve;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** A transaction of etcd's API. */
record EtcdStepCommand(EtcdStep step, Store store) implements StoreCommand {

    /** Returns the query that does the same, if it only reads. */
    StoreQuery asQuery(Sight sight) {
        Input.check(step.isReadOnly(), "a query changes keys");
        return new StoreQuery(this::needs, answer -> EtcdStepPlan.write(step, store, sight, true, answer));
    }

    @Override
    public int level() {
        return FeatureLevel.ETCD;
    }

    @Override
    public RequiredRights needs() {
        RequiredRights needs = new RequiredRights(step instanceof EtcdStep.If ? "txn" : TxnCommand.nameOf(opOf(step)));
        add(step, needs);
        return needs;
    }

    private static void add(EtcdStep step, RequiredRights needs) {
        if (step instanceof EtcdStep.If choice) {
            for (Compare guard : choice.guards()) {
                needs.read(guard.range());
            }
            choice.then().forEach(each -> add(each, needs));
            choice.otherwise().forEach(each -> add(each, needs));
        } else {
            TxnCommand.add(opOf(step), needs);
        }
    }

    private static Op opOf(EtcdStep step) {
        return step instanceof EtcdStep.Put put
                ? put.op()
                : step instanceof EtcdStep.Delete delete ? delete.op() : ((EtcdStep.Select) step).op();
    }

    @Override
    public Growth growth(boolean overfull) {
        return new Growth(
                most(step, each -> stateBytes(each, overfull)),
                Objects.requireNonNullElse(reserveOf(List.of(step), overfull), Reserve.NONE),
                Math.min(Limits.ANSWER_BYTES, most(step, this::answerBytes)));
    }

    /** Returns the reserve that these steps may use; null if they make nothing grow. */
    private @Nullable Reserve reserveOf(List<EtcdStep> steps, boolean overfull) {
        ToLongFunction<EtcdStep> bytes = each -> stateBytes(each, overfull);
        long growth = sum(steps, bytes);
        if (growth <= 0) {
            return null;
        }
        List<Op> ops = new ArrayList<>();
        List<EtcdStep> growing = new ArrayList<>();
        for (EtcdStep each : steps) {
            if (each instanceof EtcdStep.Delete delete) {
                ops.add(delete.op());
            } else if (most(each, bytes) > 0) {
                growing.add(each);
            }
            addPuts(each, ops);
        }
        Reserve reserve = BranchReserve.of(ops, growth, store.keys());
        if (reserve != Reserve.EXCHANGE && growing.size() == 1 && growing.get(0) instanceof EtcdStep.If choice) {
            return BranchReserve.either(reserveOf(choice.then(), overfull), reserveOf(choice.otherwise(), overfull));
        }
        return reserve;
    }

    /** Adds the puts of all branches. */
    private void addPuts(EtcdStep step, List<Op> ops) {
        if (step instanceof EtcdStep.If choice) {
            choice.then().forEach(each -> addPuts(each, ops));
            choice.otherwise().forEach(each -> addPuts(each, ops));
        } else if (step instanceof EtcdStep.Put put) {
            Version before = put.keepsSession() ? store.keys().get(put.op().key()) : null;
            Op.Put op = put.op();
            ops.add(before == null ? op : new Op.Put(op.key(), op.value(), before.session, false));
        }
    }

    /** Returns the largest sum of bytes for any outcome of the guards. */
    private static long most(EtcdStep step, ToLongFunction<EtcdStep> bytes) {
        return step instanceof EtcdStep.If choice
                ? Math.max(sum(choice.then(), bytes), sum(choice.otherwise(), bytes))
                : bytes.applyAsLong(step);
    }

    private static long sum(List<EtcdStep> steps, ToLongFunction<EtcdStep> bytes) {
        long sum = 0;
        for (EtcdStep each : steps) {
            sum += most(each, bytes);
        }
        return sum;
    }

    private long stateBytes(EtcdStep each, boolean overfull) {
        if (!(each instanceof EtcdStep.Put put)) {
            return 0;
        }
        Op.Put op = put.op();
        Version before = store.keys().get(op.key());
        int valueBytes = put.keepsValue() && before != null
                ? before.valueBytes()
                : op.value().size();
        return PutCommand.stateBytes(before, op.key(), valueBytes, op.session(), overfull);
    }

    /** Estimates from the current state: lock recipes would crowd each other out with a maximum. */
    private long answerBytes(EtcdStep each) {
        EtcdStep.Select read;
        if (each instanceof EtcdStep.Put put && put.op().wantPrevious()) {
            read = EtcdStep.Select.of(KeyRange.single(put.op().key()));
        } else if (each instanceof EtcdStep.Select select) {
            read = EtcdStep.Select.of(select.op());
        } else {
            return 0;
        }
        return Search.run(read, KeyView.withoutReserved(store.keys(), Sight.ALL), Limits.ANSWER_BYTES)
                .bytes();
    }

    @Override
    public void apply(Applied at, Output answer) {
        List<Op> changes = EtcdStepPlan.write(step, store, store.access().sightOf(at), false, answer);
        store.quiet().checkBindings(at, changes);
        Transaction.run(true, changes, store.recipeKeys(), new Output(128)); // its results are known
    }
}
