package io.murmuration.etcd.internal.cluster;

import akka.actor.typed.ActorSystem;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.CoordinationEvent;
import io.murmuration.consensus.CoordinationStats;
import io.murmuration.consensus.GroupAdmin;
import io.murmuration.consensus.api.StoreStatus;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.machine.HeapEstimate;
import io.murmuration.etcd.internal.call.Authenticator;
import io.murmuration.etcd.internal.call.Code;
import io.murmuration.etcd.internal.call.EtcdException;
import io.murmuration.etcd.internal.call.Headers;
import io.murmuration.etcd.internal.proto.ResponseHeader;
import io.murmuration.membership.Membership;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** What this node knows about its group and its store. It keeps the {@link Headers} up to date. */
public final class OwnNode {

    /**
     * The state of the node at one moment.
     *
     * @param group as this node's replica sees it; without one, as the leader does
     * @param replica of this node; null if it has none
     */
    record View(GroupStatus group, CoordinationStats.@Nullable Replica replica) {

        /** Returns the leader's id; 0 if no majority is known to follow one. */
        long leader() {
            return group.quorum() ? group.leader() : 0;
        }

        /** Says whether a value of the largest size would be refused for lack of space. */
        boolean isFull(StoreStatus store) {
            long margin = store.quotaBytes() / HeapEstimate.MARGIN_PART;
            long free = replica == null || replica.usage().limitBytes() == 0
                    ? store.quotaBytes() - margin - store.liveBytes()
                    : replica.usage().limitBytes() - replica.usage().takenBytes();
            return free < Math.min(LARGEST_VALUE_BYTES, margin);
        }
    }

    private static final long LARGEST_VALUE_BYTES = 3 << 19;
    /** Of a node that has not joined yet. Clients give up after 5 s, and should try another. */
    private static final Duration JOINING_PATIENCE = Duration.ofSeconds(3);

    private final Coordination coordination;
    private final Membership membership;
    private final Headers headers;
    private volatile boolean isKnown;

    public OwnNode(ActorSystem<?> system, Headers headers) {
        coordination = Coordination.get(system);
        membership = Membership.get(system);
        this.headers = headers;
        coordination.listen(this::changed, Runnable::run);
    }

    private void changed(CoordinationEvent event) {
        ResponseHeader now = headers.plain();
        if (event instanceof CoordinationEvent.Joined joined) {
            headers.identify(joined.clusterId(), idOf(joined.replicaId()), 0);
        } else if (event instanceof CoordinationEvent.LeaderChanged leader) {
            headers.identify(now.getClusterId(), now.getMemberId(), leader.term());
        }
    }

    /** Returns a gatekeeper that lets no call begin before its header can be filled in. */
    public Authenticator before(Authenticator next) {
        return (call, request) -> isKnown
                ? next.admit(call, request)
                : view().thenComposeAsync(
                                known -> next.admit(call, request), call.link().executor());
    }

    /** Asks no other node if this one has a replica. Starts consensus if nothing has done so. */
    CompletionStage<View> view() {
        return replica()
                .thenCompose(own -> own.isPresent()
                        ? CompletableFuture.completedFuture(learn(own.get().status(), own.get()))
                        : admin().status()
                                .thenCompose(leader -> replica()
                                        .thenApply(now -> now.map(mine -> learn(mine.status(), mine))
                                                .orElseGet(() -> learn(leader, null)))));
    }

    private GroupAdmin admin() {
        return isKnown ? coordination.admin() : coordination.admin().within(JOINING_PATIENCE);
    }

    /** Returns the replica of the store, if this node has one that belongs to the group. */
    private CompletionStage<Optional<CoordinationStats.Replica>> replica() {
        return stats().thenApply(OwnNode::replicaOf);
    }

    CompletionStage<CoordinationStats> stats() {
        return coordination
                .stats()
                .exceptionallyCompose(busy ->
                        CompletableFuture.failedFuture(EtcdException.server(Code.UNAVAILABLE, "request timed out")));
    }

    static Optional<CoordinationStats.Replica> replicaOf(CoordinationStats stats) {
        return stats.replicas().stream()
                .filter(each -> each.status().group().equals(Coordination.STORE))
                .filter(each -> each.status().replicas().stream()
                        .anyMatch(
                                one -> one.address().replica() == each.status().replica()))
                .findFirst();
    }

    private View learn(GroupStatus group, CoordinationStats.@Nullable Replica replica) {
        headers.identify(group.clusterId(), idOf(replica == null ? 0 : group.replica()), group.term());
        isKnown = true;
        return new View(group, replica);
    }

    /** Returns the sizes and the revision of the nearest replica. */
    CompletionStage<StoreStatus> store() {
        return coordination.kv().status(Headers.NEAREST);
    }

    private long idOf(long replica) {
        return replica != 0 ? replica : idOf(membership.view().self());
    }

    /** Returns the member id of a node without a replica. */
    static long idOf(String node) {
        return UUID.nameUUIDFromBytes(node.getBytes(StandardCharsets.UTF_8)).getMostSignificantBits();
    }
}
