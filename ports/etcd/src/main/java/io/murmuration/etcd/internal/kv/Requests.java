package io.murmuration.etcd.internal.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.Compare.Relation;
import io.murmuration.consensus.api.Compare.Target;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.command.Limits;
import io.murmuration.consensus.store.EtcdStep;
import io.murmuration.consensus.store.EtcdStepValidation;
import io.murmuration.etcd.internal.call.Code;
import io.murmuration.etcd.internal.call.EtcdException;
import io.murmuration.etcd.internal.call.Keys;
import io.murmuration.etcd.internal.proto.DeleteRangeRequest;
import io.murmuration.etcd.internal.proto.PutRequest;
import io.murmuration.etcd.internal.proto.RangeRequest;
import io.murmuration.etcd.internal.proto.RangeRequest.SortOrder;
import io.murmuration.etcd.internal.proto.RangeRequest.SortTarget;
import io.murmuration.etcd.internal.proto.RequestOp;
import io.murmuration.etcd.internal.proto.TxnRequest;
import java.util.ArrayList;
import java.util.List;

/** Turns requests into steps. Throws {@link EtcdException} for the error that etcd finds first. */
final class Requests {

    private Requests() {}

    static EtcdStep.Select select(RangeRequest request) {
        EtcdStep.Select wanted = wanted(request);
        if (!isSortedLate(request)) {
            return wanted;
        }
        Op.Range op = wanted.op();
        int oneMore = (int) Math.min(Integer.MAX_VALUE, op.limit() + 1L);
        boolean keysOnly = op.keysOnly() && wanted.order() != EtcdStep.Order.VALUE;
        return EtcdStep.Select.of(new Op.Range(op.range(), op.revision(), oneMore, keysOnly, op.countOnly(), false));
    }

    /**
     * Says whether only the first keys are sorted, one more than the limit. etcd does so for a
     * request that has a target to sort by and a limit, but neither an order nor a filter.
     */
    static boolean isSortedLate(RangeRequest request) {
        return request.getSortTarget() != SortTarget.KEY
                && request.getSortOrder() == SortOrder.NONE
                && request.getLimit() > 0
                && filter(request).isNone();
    }

    static EtcdStep.Select wanted(RangeRequest request) {
        checkKey(request.getKey());
        check(request.getSortOrder() != SortOrder.UNRECOGNIZED, "invalid sort option");
        Op.Range op = new Op.Range(
                Keys.range(request.getKey(), request.getRangeEnd()),
                Math.max(0, request.getRevision()),
                (int) Math.max(0, Math.min(Integer.MAX_VALUE, request.getLimit())),
                request.getKeysOnly(),
                request.getCountOnly(),
                request.getSortOrder() == SortOrder.DESCEND);
        EtcdStep.Order order = switch (request.getSortTarget()) {
            case KEY -> EtcdStep.Order.KEY;
            case VERSION -> EtcdStep.Order.VERSION;
            case CREATE -> EtcdStep.Order.CREATE_REVISION;
            case MOD -> EtcdStep.Order.MOD_REVISION;
            case VALUE -> EtcdStep.Order.VALUE;
            case UNRECOGNIZED -> throw invalid("invalid sort option");
        };
        return new EtcdStep.Select(op, order, filter(request));
    }

    private static EtcdStep.Filter filter(RangeRequest request) {
        return new EtcdStep.Filter(
                request.getMinCreateRevision(),
                request.getMaxCreateRevision(),
                request.getMinModRevision(),
                request.getMaxModRevision());
    }

    static EtcdStep.Put put(PutRequest request) {
        checkKey(request.getKey());
        check(!request.getIgnoreValue() || request.getValue().isEmpty(), "value is provided");
        check(!request.getIgnoreLease() || request.getLease() == 0, "lease is provided");
        Op.Put op = new Op.Put(
                Keys.bytes(request.getKey()), Keys.bytes(request.getValue()), request.getLease(), request.getPrevKv());
        return new EtcdStep.Put(op, request.getIgnoreValue(), request.getIgnoreLease());
    }

    static EtcdStep.Delete delete(DeleteRangeRequest request) {
        checkKey(request.getKey());
        return new EtcdStep.Delete(
                new Op.Delete(Keys.range(request.getKey(), request.getRangeEnd()), request.getPrevKv()));
    }

    static EtcdStep txn(TxnRequest request) {
        EtcdStep step = txn(request, Limits.OPS);
        check(EtcdStepValidation.sizeOf(step) <= Limits.STEPS, "too many operations in txn request");
        check(!EtcdStepValidation.changesKeyTwice(step), "duplicate key given in txn request");
        return step;
    }

    /** @param most of its longest list; what that leaves is the most for the transactions in it */
    private static EtcdStep txn(TxnRequest request, int most) {
        int longest =
                Math.max(request.getCompareCount(), Math.max(request.getSuccessCount(), request.getFailureCount()));
        check(longest <= most, "too many operations in txn request");
        List<Compare> guards = new ArrayList<>(request.getCompareCount());
        for (int i = 0; i < request.getCompareCount(); i++) {
            guards.add(guard(request.getCompare(i)));
        }
        return new EtcdStep.If(
                guards,
                steps(request.getSuccessList(), most - longest),
                steps(request.getFailureList(), most - longest));
    }

    private static List<EtcdStep> steps(List<RequestOp> ops, int most) {
        List<EtcdStep> steps = new ArrayList<>(ops.size());
        for (RequestOp op : ops) {
            steps.add(
                    switch (op.getRequestCase()) {
                        case REQUEST_RANGE -> select(op.getRequestRange());
                        case REQUEST_PUT -> put(op.getRequestPut());
                        case REQUEST_DELETE_RANGE -> delete(op.getRequestDeleteRange());
                        case REQUEST_TXN -> txn(op.getRequestTxn(), most);
                        case REQUEST_NOT_SET -> throw keyNotFound();
                    });
        }
        return steps;
    }

    private static Compare guard(io.murmuration.etcd.internal.proto.Compare compare) {
        checkKey(compare.getKey());
        Relation relation = switch (compare.getResult()) {
            case EQUAL -> Relation.EQUAL;
            case GREATER -> Relation.GREATER;
            case LESS -> Relation.LESS;
            case NOT_EQUAL -> Relation.NOT_EQUAL;
            case UNRECOGNIZED -> throw unknown("result");
        };
        Target target = switch (compare.getTarget()) {
            case VERSION -> Target.VERSION;
            case CREATE -> Target.CREATE_REVISION;
            case MOD -> Target.MOD_REVISION;
            case VALUE -> Target.VALUE;
            case LEASE -> Target.SESSION;
            case UNRECOGNIZED -> throw unknown("target");
        };
        long number = switch (target) {
            case VERSION -> compare.getVersion();
            case CREATE_REVISION -> compare.getCreateRevision();
            case MOD_REVISION -> compare.getModRevision();
            case SESSION -> compare.getLease();
            case VALUE, HOLDS -> 0;
        };
        return new Compare(
                Keys.range(compare.getKey(), compare.getRangeEnd()),
                target,
                relation,
                number,
                Keys.bytes(compare.getValue()));
    }

    /** Says whether any replica may answer it: all its operations are ranges that allow that. */
    static boolean isSerializable(TxnRequest request) {
        return request.getSuccessCount() + request.getFailureCount() > 0
                && request.getSuccessList().stream().allMatch(Requests::isSerializable)
                && request.getFailureList().stream().allMatch(Requests::isSerializable);
    }

    private static boolean isSerializable(RequestOp op) {
        return op.getRequestRange().getSerializable();
    }

    static void checkSize(Message request) {
        check(request.getSerializedSize() <= Limits.LARGE_VALUE_BYTES, "request is too large");
    }

    static EtcdException keyNotFound() {
        return invalid("key not found");
    }

    private static void checkKey(ByteString key) {
        check(!key.isEmpty(), "key is not provided");
    }

    private static void check(boolean holds, String otherwise) {
        if (!holds) {
            throw invalid(otherwise);
        }
    }

    private static EtcdException invalid(String text) {
        return EtcdException.server(Code.INVALID_ARGUMENT, text);
    }

    private static EtcdException unknown(String what) {
        return new EtcdException(Code.INVALID_ARGUMENT, "murmuration: a comparison has an unknown " + what);
    }
}
