package io.murmuration.management.internal.http;

import io.murmuration.consensus.CoordinationStats;
import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.internal.node.PortFigures;
import io.murmuration.membership.Membership;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MembershipEvent;
import io.murmuration.membership.member.MembershipView;
import io.murmuration.membership.member.Tags;
import io.murmuration.services.internal.ConsulFigures;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** A node, for the management endpoint. Thread-safe; no method blocks. */
public interface ManagedNode {

    /** Returns the node's view of the cluster. */
    MembershipView view();

    /**
     * Returns the membership, for its topics and clocks.
     *
     * @throws CoordinationException if this node has none
     */
    default Membership membership() {
        throw CoordinationException.refused(Reason.UNSUPPORTED, "this node has no topics and clocks");
    }

    /** Returns phi and observers of members, by name. Members without observers may be missing. */
    CompletionStage<Map<String, Watched>> watched();

    /**
     * Replaces all tags of this node. Fails with {@link IllegalArgumentException} if they are too
     * large.
     */
    CompletionStage<Member> updateTags(Tags tags);

    /**
     * Removes a dead member from the cluster, and returns it. Fails if no dead member has that
     * name.
     */
    CompletionStage<Member> remove(String name);

    /** Returns whether {@link #leave} is possible now. */
    default boolean canLeave() {
        return true;
    }

    /** Leaves the cluster. A node of the command line also ends its process. Returns at once. */
    void leave();

    /** Returns the heap that the node may take. */
    default long heapBytes() {
        return Runtime.getRuntime().maxMemory();
    }

    /** Returns the node's metrics. */
    CompletionStage<List<Metric>> metrics();

    /**
     * Returns a text that changes whenever the store or its replicas do. Sends nothing to other
     * nodes.
     */
    default CompletionStage<String> storeVersion() {
        return CompletableFuture.completedStage("");
    }

    /** Notes the changes and the figures of consensus in these, until the endpoint closes. */
    default void record(Timeline timeline, Trends trends) {}

    /** Returns the name of the cluster. */
    default String clusterName() {
        return "";
    }

    /** Returns what consensus has counted on this node; fails if it takes no part. */
    default CompletionStage<CoordinationStats> consensusStats() {
        return CompletableFuture.failedStage(new IllegalStateException("no consensus"));
    }

    /** Returns the figures of the port for clients of ZooKeeper; empty if the node has none. */
    default Optional<PortFigures> zookeeper() {
        return Optional.empty();
    }

    /** Returns the figures of the port for clients of Consul; empty if the node has none. */
    default Optional<ConsulFigures> consul() {
        return Optional.empty();
    }

    /** Returns whether the node has taken a replica of the store, which it advertises later. */
    default boolean hasReplica() {
        return false;
    }

    /** Returns why the ports and DNS of this node do not answer; empty if they may. */
    default Optional<String> notAnswering() {
        return Optional.empty();
    }

    /** Returns why a port for clients has not served yet; empty if all have. */
    default Optional<String> startingPort() {
        return Optional.empty();
    }

    /** Returns why this node is not ready, whichever members it hears; empty if nothing hinders. */
    Optional<String> notReady();

    /** Returns the replicated store, if this node takes part in consensus. */
    default Optional<ClusterStore> store() {
        return Optional.empty();
    }

    /**
     * Returns the same with the rights of a user. May wait for the store.
     *
     * @param caller null in a cluster without keys
     * @throws CoordinationException if users cannot be served now
     */
    default Optional<ClusterStore> store(@Nullable Caller caller) throws InterruptedException {
        return store();
    }

    /**
     * Calls the listener with the view and then with each change, in order, until the result is
     * closed. The listener must return quickly.
     */
    AutoCloseable listen(Listener listener);

    /**
     * Receives the view, then its changes. If changes were missed, another view follows instead.
     */
    interface Listener {

        void snapshot(MembershipView view);

        void event(MembershipEvent event);
    }
}
