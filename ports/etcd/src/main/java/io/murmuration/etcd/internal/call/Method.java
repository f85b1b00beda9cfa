package io.murmuration.etcd.internal.call;

import com.google.protobuf.Message;
import java.util.function.BiConsumer;

/**
 * One method of a service.
 *
 * @param name as gRPC has it, such as {@code etcdserverpb.KV/Range}
 * @param prototype an empty request
 * @param manyRequests whether the client may send a stream of requests
 * @param manyResponses whether it gets a stream of responses
 * @param start is given the admitted call, and its request if it has only one
 */
public record Method(
        String name,
        Message prototype,
        boolean manyRequests,
        boolean manyResponses,
        BiConsumer<EtcdCall, Message> start,
        CallCounts.OfMethod counts) {}
