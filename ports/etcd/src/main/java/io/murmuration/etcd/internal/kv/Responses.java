package io.murmuration.etcd.internal.kv;

import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.OpResult;
import io.murmuration.consensus.store.EtcdStepResult;
import io.murmuration.etcd.internal.call.Keys;
import io.murmuration.etcd.internal.proto.DeleteRangeResponse;
import io.murmuration.etcd.internal.proto.PutResponse;
import io.murmuration.etcd.internal.proto.RangeRequest;
import io.murmuration.etcd.internal.proto.RangeResponse;
import io.murmuration.etcd.internal.proto.RequestOp;
import io.murmuration.etcd.internal.proto.ResponseHeader;
import io.murmuration.etcd.internal.proto.ResponseOp;
import io.murmuration.etcd.internal.proto.TxnRequest;
import io.murmuration.etcd.internal.proto.TxnResponse;
import java.util.Iterator;
import java.util.List;

/** Turns the results of steps into responses. */
final class Responses {

    private final Iterator<Boolean> held;
    private final Iterator<OpResult> results;
    private final long after;

    /**
     * The revision that an operation reports: the one before the transaction until a key changes.
     */
    private long revision;

    private Responses(EtcdStepResult result) {
        held = result.held().iterator();
        results = result.results().iterator();
        after = result.revision();
        revision = result.results().stream().anyMatch(Responses::isChange) ? after - 1 : after;
    }

    private static boolean isChange(OpResult result) {
        return result instanceof OpResult.Put || (result instanceof OpResult.Deleted deleted && deleted.count() > 0);
    }

    static RangeResponse range(RangeRequest request, OpResult result, ResponseHeader header) {
        OpResult.Found found = (OpResult.Found) result;
        List<KeyValue> entries = found.entries();
        boolean more = found.more();
        if (Requests.isSortedLate(request)) {
            more = entries.size() > request.getLimit();
            entries = entries.stream()
                    .sorted(Requests.wanted(request).comparator())
                    .limit(request.getLimit())
                    .toList();
        }
        RangeResponse.Builder response = RangeResponse.newBuilder().setHeader(header);
        for (KeyValue entry : entries) {
            var sent = Keys.proto(entry);
            boolean wasSortedByValue = request.getKeysOnly() && !entry.value().isEmpty();
            response.addKvs(wasSortedByValue ? sent.toBuilder().clearValue().build() : sent);
        }
        return response.setMore(more).setCount(found.count()).build();
    }

    static PutResponse put(OpResult result, ResponseHeader header) {
        PutResponse.Builder response = PutResponse.newBuilder().setHeader(header);
        KeyValue previous = ((OpResult.Put) result).previous();
        return (previous == null ? response : response.setPrevKv(Keys.proto(previous))).build();
    }

    static DeleteRangeResponse delete(OpResult result, ResponseHeader header) {
        OpResult.Deleted deleted = (OpResult.Deleted) result;
        DeleteRangeResponse.Builder response = DeleteRangeResponse.newBuilder().setHeader(header);
        deleted.previous().forEach(entry -> response.addPrevKvs(Keys.proto(entry)));
        return response.setDeleted(deleted.count()).build();
    }

    static TxnResponse txn(TxnRequest request, EtcdStepResult result, ResponseHeader header) {
        return new Responses(result).txn(request, header);
    }

    private TxnResponse txn(TxnRequest request, ResponseHeader header) {
        boolean succeeded = held.next();
        TxnResponse.Builder response = TxnResponse.newBuilder().setHeader(header);
        for (RequestOp op : succeeded ? request.getSuccessList() : request.getFailureList()) {
            response.addResponses(next(op));
        }
        return response.setSucceeded(succeeded).build();
    }

    /**
     * As in etcd, the header of an operation has only a revision, and that of a transaction
     * nothing.
     */
    private ResponseOp.Builder next(RequestOp op) {
        ResponseOp.Builder response = ResponseOp.newBuilder();
        if (op.hasRequestTxn()) {
            return response.setResponseTxn(txn(op.getRequestTxn(), ResponseHeader.getDefaultInstance()));
        }
        OpResult result = results.next();
        revision = isChange(result) ? after : revision;
        ResponseHeader header =
                ResponseHeader.newBuilder().setRevision(revision).build();
        if (op.hasRequestRange()) {
            return response.setResponseRange(range(op.getRequestRange(), result, header));
        }
        return op.hasRequestPut()
                ? response.setResponsePut(put(result, header))
                : response.setResponseDeleteRange(delete(result, header));
    }
}
