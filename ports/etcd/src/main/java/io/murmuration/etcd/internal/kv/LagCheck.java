package io.murmuration.etcd.internal.kv;

import com.google.protobuf.Message;
import io.murmuration.consensus.internal.node.ServingNode;
import io.murmuration.etcd.internal.call.Authenticator;
import io.murmuration.etcd.internal.call.Code;
import io.murmuration.etcd.internal.call.EtcdCall;
import io.murmuration.etcd.internal.call.EtcdException;
import io.murmuration.etcd.internal.proto.RangeRequest;
import io.murmuration.etcd.internal.proto.TxnRequest;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Refuses serializable reads and ends watches while the node lags, so that their clients turn to
 * other nodes. The leader answers all other calls.
 */
public final class LagCheck {

    private static final Set<String> WATCHING = Set.of("etcdserverpb.Watch/Watch", "v3electionpb.Election/Observe");

    private final ServingNode node;
    private final Set<EtcdCall> watching = ConcurrentHashMap.newKeySet();

    public LagCheck(ServingNode node) {
        this.node = node;
        node.whenBehind(() -> watching.forEach(call -> call.execute(this::refuseIfBehind)));
    }

    /** Returns a gatekeeper that refuses such calls first. */
    public Authenticator before(Authenticator next) {
        return (call, request) -> {
            if (call.method().manyResponses() && WATCHING.contains(call.method().name())) {
                watching.add(call);
                call.onClose(() -> watching.remove(call));
                refuseIfBehind();
            } else if (!node.whyBehind().isEmpty() && isSerializable(request)) {
                refuseIfBehind();
            }
            return next.admit(call, request);
        };
    }

    static boolean isSerializable(Message request) {
        return request instanceof RangeRequest range
                ? range.getSerializable()
                : request instanceof TxnRequest txn && Requests.isSerializable(txn);
    }

    /** The text is not "no leader", after which etcd's client gives a watch up. */
    private void refuseIfBehind() {
        String why = node.whyBehind();
        if (!why.isEmpty()) {
            throw new EtcdException(Code.UNAVAILABLE, "murmuration: this node does not answer, ask another: " + why);
        }
    }
}
