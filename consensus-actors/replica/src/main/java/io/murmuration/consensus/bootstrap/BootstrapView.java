package io.murmuration.consensus.bootstrap;

import io.murmuration.consensus.bootstrap.ClusterBootstrap.DiscoveredNode;
import io.murmuration.consensus.bootstrap.NodeAdvertisement.State;
import io.murmuration.consensus.machine.FeatureLevel;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** The other nodes as seen by one node, and whether it could bootstrap a cluster with them. */
final class BootstrapView {

    private final BootstrapSettings settings;
    private final TreeMap<String, NodeAdvertisement> others = new TreeMap<>();

    BootstrapView(BootstrapSettings settings, List<DiscoveredNode> discoveredNodes) {
        this.settings = settings;
        for (DiscoveredNode discoveredNode : discoveredNodes) {
            if (!discoveredNode.name().equals(settings.name())) {
                others.put(discoveredNode.name(), discoveredNode.nodeAdvertisement());
            }
        }
    }

    /** Returns the consensus endpoint of a node; empty if it is not visible. */
    String endpointOf(String node) {
        if (node.equals(settings.name())) {
            return settings.endpoint();
        }
        NodeAdvertisement nodeAdvertisement = others.get(node);
        return nodeAdvertisement == null ? "" : nodeAdvertisement.endpoint();
    }

    /**
     * Returns the highest feature level that a node supports; the first level if it is not visible.
     */
    int levelOf(String node) {
        if (node.equals(settings.name())) {
            return FeatureLevel.NEWEST;
        }
        NodeAdvertisement nodeAdvertisement = others.get(node);
        return nodeAdvertisement == null ? FeatureLevel.FIRST : nodeAdvertisement.level();
    }

    /** Returns the ids of the clusters that other nodes belong to. */
    SortedSet<Long> clusters() {
        TreeSet<Long> clusters = new TreeSet<>();
        for (NodeAdvertisement nodeAdvertisement : others.values()) {
            if (nodeAdvertisement.state() == State.INITIALISED) {
                clusters.add(nodeAdvertisement.clusterId());
            }
        }
        return clusters;
    }

    /** Describes each visible cluster with one of its nodes. */
    String clustersText() {
        TreeMap<Long, String> first = new TreeMap<>();
        others.forEach((name, nodeAdvertisement) -> {
            if (nodeAdvertisement.state() == State.INITIALISED) {
                first.putIfAbsent(nodeAdvertisement.clusterId(), name);
            }
        });
        List<String> texts = new ArrayList<>();
        first.forEach((cluster, name) -> texts.add(name + " belongs to cluster " + Long.toHexString(cluster)));
        return String.join(", ", texts);
    }

    /** Returns the endpoints of the nodes of a cluster, ordered by node name. */
    List<String> endpointsOf(long cluster) {
        List<String> endpoints = new ArrayList<>();
        for (NodeAdvertisement nodeAdvertisement : others.values()) {
            if (nodeAdvertisement.state() == State.INITIALISED && nodeAdvertisement.clusterId() == cluster) {
                endpoints.add(nodeAdvertisement.endpoint());
            }
        }
        return endpoints;
    }

    /** Describes a node that belongs to another cluster; empty if there is none (B-10). */
    String nodeOfAnotherCluster(long cluster) {
        for (var other : others.entrySet()) {
            NodeAdvertisement nodeAdvertisement = other.getValue();
            if (nodeAdvertisement.state() != State.EMPTY && nodeAdvertisement.clusterId() != cluster) {
                String verb =
                        nodeAdvertisement.state() == State.ACCEPTED ? " has accepted to bootstrap" : " belongs to";
                return other.getKey() + verb + " cluster " + Long.toHexString(nodeAdvertisement.clusterId())
                        + ", this node belongs to " + Long.toHexString(cluster)
                        + ": clusters are never merged. Reset the node that has data from before a recovery or "
                        + "restore, or use separate seeds";
            }
        }
        return "";
    }

    /** Returns the names of the nodes that would bootstrap a cluster. */
    SortedSet<String> initialVoters() {
        TreeSet<String> initialVoters = new TreeSet<>(settings.initialMembers());
        if (initialVoters.isEmpty()) {
            initialVoters.add(settings.name());
            others.forEach((name, nodeAdvertisement) -> {
                if (nodeAdvertisement.voter()) {
                    initialVoters.add(name);
                }
            });
        }
        return initialVoters;
    }

    private static String voters(int count) {
        return count == 1 ? "1 voter" : count + " voters";
    }

    /**
     * Returns why {@link #initialVoters} cannot bootstrap a cluster; empty if they can (B-1).
     *
     * @param underWay id of a cluster that the others may already have accepted; 0 = none
     */
    String whyNot(long underWay) {
        SortedSet<String> initialVoters = initialVoters();
        int expects = settings.expects();
        if (initialVoters.size() < expects) {
            String alone = initialVoters.size() > 1
                    ? ""
                    : "; start the others, and check that murmuration.membership.seeds leads to them";
            return settings.name() + " sees " + initialVoters.size() + " of " + voters(expects) + ": " + initialVoters
                    + alone;
        }
        if (initialVoters.size() > expects) {
            return settings.name() + " expects " + voters(expects) + " but sees " + initialVoters.size() + ": "
                    + initialVoters + "; configure the same number on all nodes, or name them in initial-members";
        }
        for (String name : initialVoters) {
            NodeAdvertisement nodeAdvertisement = others.get(name);
            if (name.equals(settings.name())) {
                continue;
            }
            if (nodeAdvertisement == null || !nodeAdvertisement.voter()) {
                return settings.name() + " does not see " + name + ", which initial-members names, as a voter";
            }
            if (nodeAdvertisement.isTransient()) {
                return name + " is transient, " + settings.name() + " is not: use the same setting on all nodes";
            }
            if (nodeAdvertisement.expects() != expects) {
                return name + " expects " + voters(nodeAdvertisement.expects()) + ", " + settings.name() + " expects "
                        + expects + ": configure the same number on all nodes";
            }
            if (isTaken(nodeAdvertisement, underWay)) {
                return name + " has accepted to bootstrap cluster " + Long.toHexString(nodeAdvertisement.clusterId())
                        + " and waits for its other nodes";
            }
        }
        return "";
    }

    /** Returns whether a node with a lower name is the only one of its own initial members. */
    boolean hasEarlierFounder() {
        return others.headMap(settings.name()).values().stream()
                .anyMatch(other -> other.kind() == NodeAdvertisement.Kind.NAMED && other.expects() == 1);
    }

    /** Returns whether one of these nodes has accepted another proposal. */
    boolean isAnotherUnderWay() {
        return initialVoters().stream()
                .map(others::get)
                .anyMatch(nodeAdvertisement -> nodeAdvertisement != null && isTaken(nodeAdvertisement, 0));
    }

    private static boolean isTaken(NodeAdvertisement node, long underWay) {
        boolean same = node.state() == State.ACCEPTED && node.clusterId() == underWay;
        return node.state() != State.EMPTY && !same;
    }
}
