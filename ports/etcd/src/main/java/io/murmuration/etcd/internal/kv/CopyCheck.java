package io.murmuration.etcd.internal.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.internal.node.ServingNode;
import io.murmuration.etcd.internal.call.Authenticator;
import io.murmuration.etcd.internal.call.Headers;
import io.murmuration.etcd.internal.call.Keys;
import io.murmuration.etcd.internal.proto.RangeRequest;
import io.murmuration.etcd.internal.proto.TxnRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Refuses reads of the copy of a linked site that would take what is not copied yet for absent. */
public final class CopyCheck {

    private static final ByteString COPIES = ByteString.copyFromUtf8("/_sites/");

    private final ServingNode node;
    private final Headers headers;

    public CopyCheck(ServingNode node, Headers headers) {
        this.node = node;
        this.headers = headers;
    }

    /** Returns a gatekeeper that checks this with the rights of the sender. */
    public Authenticator after(Authenticator first) {
        return (call, request) -> {
            List<KeyRange> copies = new ArrayList<>();
            collect(request, copies);
            CompletionStage<Coordination> admitted = first.admit(call, request);
            for (KeyRange range : copies) {
                ReadMode mode = LagCheck.isSerializable(request) ? headers.serializable() : ReadMode.LINEARIZABLE;
                admitted = admitted.thenCompose(
                        sender -> node.requireKnown(sender.kv(), range, mode).thenApply(known -> sender));
            }
            return admitted;
        };
    }

    private static void collect(Message request, List<KeyRange> copies) {
        if (request instanceof RangeRequest range) {
            add(range.getKey(), range.getRangeEnd(), copies);
        } else if (request instanceof TxnRequest txn) {
            txn.getCompareList().forEach(compare -> add(compare.getKey(), compare.getRangeEnd(), copies));
            Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
                    .forEach(op -> collect(op.hasRequestTxn() ? op.getRequestTxn() : op.getRequestRange(), copies));
        }
    }

    private static void add(ByteString key, ByteString end, List<KeyRange> copies) {
        if (key.startsWith(COPIES)) {
            copies.add(Keys.range(key, end));
        }
    }
}
