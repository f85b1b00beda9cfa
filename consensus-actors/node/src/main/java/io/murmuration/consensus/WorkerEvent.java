package io.murmuration.consensus;

/** Events of a worker on one node, for logs, metrics and tests. */
public sealed interface WorkerEvent {

    /** The worker has started on this node. */
    record Started(String worker, long token) implements WorkerEvent {}

    /** The worker on this node is being stopped. */
    record Stopped(String worker, long token, String why) implements WorkerEvent {}

    /**
     * The worker cannot run on this node or be reached from it, because another description of it
     * exists.
     */
    record Refused(String worker, String why) implements WorkerEvent {}

    /**
     * Messages of this node were not handled, and will not be.
     *
     * @param count since the last such event
     */
    record Dropped(String worker, long count, String why) implements WorkerEvent {}

    /**
     * Messages of this node may have been handled or not: the actor has thrown, or its node did not
     * confirm them. They are not sent again.
     *
     * @param count since the last such event
     */
    record Unknown(String worker, long count, String why) implements WorkerEvent {}

    /**
     * A reminder or a stored message has failed too often at an entity of this node. It stays in
     * the store until an operator retries or deletes it. Of a repeated reminder, one tick is left
     * out.
     */
    record SetAside(String worker, String id, String why) implements WorkerEvent {}
}
