package io.murmuration.consensus.internal.node;

import io.murmuration.consensus.CoordinationEvent.Joined;
import io.murmuration.consensus.CoordinationSettings;
import io.murmuration.consensus.bootstrap.ClusterBootstrap.DiscoveredNode;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.internal.client.ClientActor;
import io.murmuration.membership.member.MembershipView;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Finds the cluster of a node with {@code role = client}: among the members, or at the addresses of
 * its settings if it is no member. Only the node's actor uses it.
 */
final class ClientNode {

    private final CoordinationActor node;
    private final NodeNews news;

    /** Null for a member. */
    private final @Nullable ReplicaAddresses addresses;

    ClientNode(CoordinationActor node) {
        this.node = node;
        news = node.news;
        CoordinationSettings.Contacts contacts = node.settings.contacts();
        addresses = contacts.addresses().isEmpty() ? null : new ReplicaAddresses(contacts, node.runtime.nowNanos());
        if (addresses != null) {
            news.endpoints(addresses.endpoints());
            node.waiting("no leader has answered at " + String.join(", ", addresses.endpoints()));
        }
    }

    /** Returns where it finds replicas; empty for a member. */
    List<String> contacts() {
        return addresses == null ? List.of() : addresses.endpoints();
    }

    void tick(long nowNanos) {
        if (addresses != null) {
            addresses.askIfDue(
                    node.getContext(), node.client, node.settings.client().deadline(), nowNanos);
        }
    }

    /** Takes the answer to a question of {@link #tick}. */
    void described(@Nullable GroupStatus status, String failure) {
        ReplicaAddresses known = Objects.requireNonNull(addresses);
        long now = node.runtime.nowNanos();
        if (status == null) {
            known.failed(now);
            if (news.joined() == null) {
                node.waiting("no leader has answered at " + String.join(", ", known.endpoints()) + ": " + failure);
            }
            return;
        }
        List<String> before = known.endpoints();
        known.answered(status, now);
        if (!before.equals(known.endpoints())) {
            news.endpoints(known.endpoints());
            news.publish(ReplicaAddresses.changed(status));
        }
        if (news.joined() == null) {
            join(status.clusterId());
        }
    }

    /** Joins the cluster of the members, or the one that has succeeded it. */
    void seen(MembershipView view, List<DiscoveredNode> discovered) {
        Joined before = news.joined();
        if (before != null && ConsensusPeers.isSucceeded(view, discovered, before.clusterId())) {
            news.left();
            node.recovery.forget();
        }
        List<Long> clusters = news.joined() == null ? ConsensusPeers.clusters(discovered) : List.of();
        if (clusters.size() == 1) {
            join(clusters.get(0));
        } else if (clusters.size() > 1) {
            node.waiting("this node sees several consensus clusters and cannot choose one: "
                    + clusters.stream().map(Long::toHexString).toList());
        }
        Joined now = news.joined();
        news.endpoints(ConsensusPeers.endpoints(view, discovered, now == null ? 0 : now.clusterId(), List.of()));
    }

    private void join(long cluster) {
        node.client.tell(new ClientActor.Identify(cluster));
        node.waiting("");
        news.join(new Joined(cluster, 0), false);
        node.changed();
    }
}
