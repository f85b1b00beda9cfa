package io.murmuration.consensus.store;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.command.Limits;
import io.murmuration.consensus.command.Output;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.machine.SessionView;
import java.util.ArrayList;
import java.util.List;

/**
 * Turns a {@link EtcdStep} into its response, and into the plain operations that a {@link
 * Transaction} then runs. Changes nothing, so a response that is too large can still be refused.
 */
final class EtcdStepPlan {

    private final Store store;
    private final KeySpace keys;
    private final KeyView view;
    private final boolean mayCut;
    private final Output out;
    private final List<EtcdStep> path = new ArrayList<>();
    private final List<Op> changes = new ArrayList<>();
    private int bytesLeft = Limits.ANSWER_BYTES;

    private EtcdStepPlan(Store store, Sight sight, boolean mayCut, Output out) {
        this.store = store;
        this.keys = store.keys();
        this.view = KeyView.withoutReserved(keys, sight);
        this.mayCut = mayCut;
        this.out = out;
    }

    /**
     * Writes the {@link EtcdStepResult}, and returns the changes that it reports.
     *
     * @param mayCut whether entries that do not fit are left out; else the step is rejected
     * @throws CoordinationException if it is rejected
     */
    static List<Op> write(EtcdStep step, Store store, Sight sight, boolean mayCut, Output answer) {
        EtcdStepPlan plan = new EtcdStepPlan(store, sight, mayCut, answer);
        int head = answer.size();
        answer.i4(0);
        plan.choose(step);
        answer.setI4(head, answer.size() - head - Integer.BYTES);
        plan.check(step instanceof EtcdStep.Put);
        answer.i4(plan.path.size());
        for (EtcdStep each : plan.path) {
            if (each instanceof EtcdStep.Put put) {
                plan.put(put);
            } else if (each instanceof EtcdStep.Delete delete) {
                plan.delete(delete.op());
            } else if (each instanceof EtcdStep.Select select) {
                plan.search(select).write(answer.u1(Input.RANGE));
            }
        }
        return plan.changes;
    }

    /** Writes whether guards hold, and notes the steps that run. */
    private void choose(EtcdStep step) {
        if (step instanceof EtcdStep.If choice) {
            boolean holds = Comparisons.hold(choice.guards(), view, store.locks(), FeatureLevel.ETCD);
            out.flag(holds);
            (holds ? choice.then() : choice.otherwise()).forEach(this::choose);
        } else {
            path.add(step);
        }
    }

    /**
     * Looks for errors in the order of etcd, which is another for a put outside of a transaction.
     */
    private void check(boolean isSinglePut) {
        SessionView sessions = store.recipeKeys().sessions();
        for (EtcdStep each : path) {
            if (each instanceof EtcdStep.Put put) {
                if (isSinglePut) {
                    Transaction.checkOpen(put.op().session(), sessions);
                }
                if ((put.keepsValue() || put.keepsSession())
                        && keys.get(put.op().key()) == null) {
                    throw CoordinationException.refused(Reason.STALE_VERSION, "the key to change does not exist");
                }
                Transaction.checkOpen(put.op().session(), sessions);
            }
        }
        for (EtcdStep each : path) {
            if (each instanceof EtcdStep.Select select) {
                Search.checkKept(select.op().revision(), keys);
            }
        }
    }

    private void put(EtcdStep.Put put) {
        Op.Put op = put.op();
        Version before = keys.get(op.key());
        Bytes value = put.keepsValue() && before != null ? before.value() : op.value();
        long session = put.keepsSession() && before != null ? before.session : op.session();
        out.u1(Input.PUT).key(Bytes.EMPTY).flag(op.wantPrevious() && before != null);
        if (op.wantPrevious()) {
            search(EtcdStep.Select.of(KeyRange.single(op.key()))).entries().forEach(each -> each.write(out, true));
        }
        changes.add(new Op.Put(op.key(), value, session, false));
        if (path.size() > 1) {
            view.planPut(keys.entryAfterPut(op.key(), value, session));
        }
    }

    private void delete(Op.Delete delete) {
        List<Version> previous = delete.wantPrevious()
                ? search(EtcdStep.Select.of(delete.range())).entries()
                : List.of();
        out.u1(Input.DELETE).i8(view.count(delete.range(), KeySpace.NOW)).i4(previous.size());
        previous.forEach(each -> each.write(out, true));
        changes.add(new Op.Delete(delete.range(), false));
        if (path.size() > 1) {
            view.planDelete(delete.range());
        }
    }

    private Search search(EtcdStep.Select select) {
        Search search = Search.run(select, view, bytesLeft);
        if (search.isCut() && !mayCut) {
            throw CoordinationException.refused(
                    Reason.TOO_LARGE,
                    "a request that writes returns at most " + Limits.ANSWER_BYTES + " bytes, and " + Limits.ENTRIES
                            + " entries for one operation; nothing was changed: read them in a request of their own");
        }
        bytesLeft -= search.bytes();
        return search;
    }
}
