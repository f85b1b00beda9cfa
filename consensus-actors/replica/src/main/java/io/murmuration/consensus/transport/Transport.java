package io.murmuration.consensus.transport;

import akka.annotation.InternalApi;
import io.murmuration.consensus.wire.Packet;
import io.murmuration.membership.member.NodeId;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * Sends packets between nodes, with best effort: each arrives once, late, or not at all. Packets of
 * one lane between two nodes arrive in order. Votes and heartbeats do not wait behind log entries,
 * nor log entries behind snapshots.
 *
 * <p>All methods, and those of the receiver, are called on the thread that the transport was opened
 * on.
 */
public interface Transport extends AutoCloseable {

    /** Handles arriving packets and lost connections. Its methods must not throw. */
    interface Receiver {

        /**
         * Packets of one sender have arrived, in order.
         *
         * @param connection for {@link #answer}, which reaches the sender until {@link #closed}
         */
        void received(long connection, List<Packet> packets);

        /** Responses to packets that were sent to that endpoint have arrived, in order. */
        default void answered(String endpoint, List<Packet> packets) {
            received(0, packets);
        }

        /** Returns whether this node leads a group, so that no other can take its writes. */
        @InternalApi
        default boolean leads() {
            return false;
        }

        /** An incoming connection was closed. */
        void closed(long connection);

        /**
         * An endpoint is unreachable; packets that were sent to it lately may be lost.
         *
         * @param refused whether the machine refused the connection, as no such process listens, or
         *     the peer closed it: its process has most likely ended
         */
        void unreachable(String endpoint, boolean refused, String why);
    }

    /** Learns of processes that may have crashed. */
    @FunctionalInterface
    interface Observer {

        /**
         * A connection with exactly this process has ended without a goodbye.
         *
         * @param refuses whether its port has refused twice since then
         */
        void broken(NodeId process, boolean refuses);
    }

    /** Keeps an idle connection with these processes at their endpoints, and with no others. */
    default void observe(Map<NodeId, String> processes, Observer observer) {}

    /** Sets the uid that observers of this process are told. */
    default void runsAs(long uid) {}

    /** Returns the endpoint at which others reach this node: host:port, or an Akka address. */
    String endpoint();

    /**
     * Sets the cluster that this node belongs to from now on. Connections with nodes of another
     * cluster are refused, with both ids in the reason.
     */
    void identify(long clusterId);

    /** Tells the clients of a former cluster in each refusal that this node is transient. */
    default void markTransient() {}

    /**
     * Sends a packet, and connects if necessary. A packet that exceeds the limit of its queue is
     * dropped and counted.
     */
    void send(String endpoint, Packet packet);

    /**
     * Runs {@code work} on this thread once the packets that were sent until now are on their way:
     * after this call, if the transport sends later.
     */
    default void afterSending(Runnable work) {
        work.run();
    }

    /**
     * Runs {@code work} on this thread at this rate until it returns false, if the transport has
     * timers there, which wake no other thread. Returns whether it does.
     */
    default boolean repeat(long intervalNanos, BooleanSupplier work) {
        return false;
    }

    /** Sends a response over the connection that a request came from; dropped if it is closed. */
    void answer(long connection, Packet packet);

    /** Returns whether another large response may be queued. */
    default boolean hasRoomForAnswers() {
        return true;
    }

    /** Returns how many connections were lost since the transport was opened. */
    default long connectionsLost() {
        return 0;
    }

    /** Returns how many clients are connected, and how many may be. */
    @InternalApi
    default ClientPlaces clients() {
        return ClientPlaces.NONE;
    }

    @Override
    void close();
}
