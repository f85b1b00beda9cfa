package io.murmuration.consensus.internal.recovery;

import io.murmuration.consensus.bootstrap.ClusterBootstrap.DiscoveredNode;
import io.murmuration.consensus.bootstrap.NodeAdvertisement;
import io.murmuration.consensus.recovery.ClusterIdLineage;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The live members that take part in consensus.
 *
 * @param self the name of this node
 * @param own the cluster that this node belongs to; 0 = none
 */
record Peers(String self, long own, List<DiscoveredNode> nodes) {

    /** Returns the ids of the clusters that members belong to. */
    List<Long> clusters() {
        return initialised().map(Peers::clusterOf).distinct().toList();
    }

    /** Returns the cluster that continues this one; 0 if there is none, or more than one. */
    long successorOf(long cluster) {
        return ClusterIdLineage.newestAfter(cluster, clusters());
    }

    /** Returns whether this node belongs to that cluster. */
    boolean isMemberOf(long cluster) {
        return own == cluster;
    }

    List<String> namesOf(long cluster) {
        return of(cluster).map(DiscoveredNode::name).toList();
    }

    List<String> endpointsOf(long cluster) {
        return of(cluster).map(Peers::endpointOf).toList();
    }

    /** Returns the endpoints of the nodes that publish a replica, this node's first. */
    List<String> replicasOf(long cluster) {
        return of(cluster)
                .filter(node -> node.nodeAdvertisement().replicaId() != 0)
                .sorted(Comparator.comparing(node -> !node.name().equals(self)))
                .map(Peers::endpointOf)
                .toList();
    }

    /** Returns the name of the node at an endpoint; the endpoint if no member publishes it. */
    String nameAt(String endpoint) {
        return nodes.stream()
                .filter(node -> endpointOf(node).equals(endpoint))
                .map(DiscoveredNode::name)
                .findFirst()
                .orElse(endpoint);
    }

    private Stream<DiscoveredNode> of(long cluster) {
        return initialised().filter(node -> clusterOf(node) == cluster);
    }

    private Stream<DiscoveredNode> initialised() {
        return nodes.stream().filter(node -> node.nodeAdvertisement().state() == NodeAdvertisement.State.INITIALISED);
    }

    static long clusterOf(DiscoveredNode node) {
        return node.nodeAdvertisement().clusterId();
    }

    private static String endpointOf(DiscoveredNode node) {
        return node.nodeAdvertisement().endpoint();
    }
}
