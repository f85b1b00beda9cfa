package io.murmuration.etcd.internal.call;

/** Takes the requests of one call, in order, on the port's thread. What it throws ends the call. */
public interface Stream<Q> {

    void request(Q request);

    /** The client sends no more requests. The call stays open until somebody ends it. */
    void requestsEnded();
}
