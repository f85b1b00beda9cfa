package io.murmuration.etcd.internal.call;

import com.google.protobuf.Message;
import io.murmuration.consensus.Coordination;
import java.util.concurrent.CompletionStage;

/** Decides who sends a call, and whether its method is open to that sender. */
@FunctionalInterface
public interface Authenticator {

    /**
     * Returns the node with the rights of the sender, or fails with the refusal. Must not block.
     *
     * @param request of a call with one request; of a stream, which is admitted when it opens, an
     *     empty one
     */
    CompletionStage<Coordination> admit(EtcdCall call, Message request);
}
