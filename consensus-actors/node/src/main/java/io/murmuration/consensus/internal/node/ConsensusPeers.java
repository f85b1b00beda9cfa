package io.murmuration.consensus.internal.node;

import akka.actor.typed.ActorSystem;
import io.murmuration.consensus.bootstrap.ClusterBootstrap.DiscoveredNode;
import io.murmuration.consensus.bootstrap.Fleet;
import io.murmuration.consensus.bootstrap.NodeAdvertisement;
import io.murmuration.consensus.exchange.SeenMembers;
import io.murmuration.consensus.exchange.SeenMembers.SeenMember;
import io.murmuration.consensus.recovery.ClusterIdLineage;
import io.murmuration.membership.Membership;
import io.murmuration.membership.MembershipSettings;
import io.murmuration.membership.member.Address;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MemberState;
import io.murmuration.membership.member.MembershipView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Finds the nodes that take part in consensus in a membership view. */
final class ConsensusPeers {

    private ConsensusPeers() {}

    /** Returns the live members whose advertisement this release understands. */
    static List<DiscoveredNode> of(Fleet fleet) {
        List<DiscoveredNode> discoveredNodes = new ArrayList<>();
        for (Fleet.Instance each : fleet.instances()) {
            if (each.member().isLive()) {
                discoveredNodes.add(new DiscoveredNode(each.name(), each.advertisement()));
            }
        }
        return discoveredNodes;
    }

    /** Returns whether membership looks for other nodes. */
    static boolean hasSeeds(MembershipSettings.Discovery discovery, MembershipView view) {
        Optional<Address> own = view.member(view.self()).map(Member::address);
        return !discovery.method().equals(MembershipSettings.Discovery.CONFIG)
                || !discovery.services().isEmpty()
                || !discovery.seeds().stream().map(Optional::of).allMatch(own::equals);
    }

    /** Returns whether all nodes of that transient cluster are gone, and another one runs. */
    static boolean isSucceeded(MembershipView view, List<DiscoveredNode> live, long clusterId) {
        List<Long> clusters = clusters(live);
        return clusters.size() == 1
                && clusters.get(0) != clusterId
                && !ClusterIdLineage.continues(clusters.get(0), clusterId)
                && live.stream().allMatch(each -> each.nodeAdvertisement().isTransient())
                && Fleet.of(view).instances().stream()
                        .noneMatch(each -> each.advertisement().clusterId() == clusterId
                                && !each.advertisement().isTransient());
    }

    /** Returns the members as this node sees them, for others. */
    static SeenMembers members(MembershipView view) {
        List<SeenMember> listed = view.members().stream()
                .sorted(Comparator.comparing(member -> member.state() == MemberState.ALIVE))
                .limit(SeenMembers.MOST)
                .map(member ->
                        new SeenMember(member.name(), member.state().name().toLowerCase(Locale.ROOT)))
                .toList();
        return new SeenMembers(view.members().size(), listed);
    }

    /** Returns the ids of the existing clusters, sorted. */
    static List<Long> clusters(List<DiscoveredNode> discoveredNodes) {
        TreeSet<Long> clusters = new TreeSet<>();
        for (DiscoveredNode discoveredNode : discoveredNodes) {
            if (discoveredNode.nodeAdvertisement().state() == NodeAdvertisement.State.INITIALISED) {
                clusters.add(discoveredNode.nodeAdvertisement().clusterId());
            }
        }
        return List.copyOf(clusters);
    }

    /**
     * Returns the endpoints of the cluster's replicas on live nodes, by replica id. A node that
     * restarted with a new name and address appears twice until its old process is declared dead.
     * The newest counts.
     */
    static Map<Long, String> replicas(Fleet fleet, long clusterId) {
        Map<Long, String> endpoints = new TreeMap<>();
        fleet.instances().stream()
                .filter(each -> each.member().isLive() && each.holds(clusterId))
                .sorted(Comparator.comparingLong(each -> each.member().id().uid()))
                .map(Fleet.Instance::advertisement)
                .forEach(said -> endpoints.put(said.replicaId(), said.endpoint()));
        return Collections.unmodifiableMap(endpoints);
    }

    /** Returns {@link Fleet#expected} of the latest view, on any thread. */
    static Set<Long> expected(ActorSystem<?> system, long clusterId) {
        return Fleet.of(Membership.get(system).view()).expected(clusterId);
    }

    /** Returns the processes whose data directories are locked by their successors. */
    static Set<Long> replaced(List<DiscoveredNode> discoveredNodes) {
        Set<Long> processes = new TreeSet<>();
        discoveredNodes.forEach(node -> processes.add(node.nodeAdvertisement().former()));
        processes.remove(0L);
        return processes;
    }

    /** Returns the endpoints of other live members that advertise this replica. */
    static List<String> rivals(
            MembershipView view, List<DiscoveredNode> discoveredNodes, long clusterId, long replicaId) {
        List<String> endpoints = new ArrayList<>();
        for (DiscoveredNode discoveredNode : discoveredNodes) {
            NodeAdvertisement nodeAdvertisement = discoveredNode.nodeAdvertisement();
            if (!discoveredNode.name().equals(view.self())
                    && nodeAdvertisement.clusterId() == clusterId
                    && nodeAdvertisement.replicaId() == replicaId) {
                endpoints.add(nodeAdvertisement.endpoint());
            }
        }
        return List.copyOf(endpoints);
    }

    /**
     * Returns where replicas of the cluster may be found: on this node, on live members, and last
     * at the configured addresses. Those are tried even if membership considers the nodes dead.
     */
    static List<String> endpoints(
            MembershipView view, List<DiscoveredNode> discoveredNodes, long clusterId, List<String> configured) {
        LinkedHashSet<String> endpoints = new LinkedHashSet<>();
        if (clusterId == 0) {
            return List.of();
        }
        for (DiscoveredNode discoveredNode : discoveredNodes) {
            if (discoveredNode.name().equals(view.self()) && serves(discoveredNode.nodeAdvertisement(), clusterId)) {
                endpoints.add(discoveredNode.nodeAdvertisement().endpoint());
            }
        }
        for (DiscoveredNode discoveredNode : discoveredNodes) {
            if (serves(discoveredNode.nodeAdvertisement(), clusterId)) {
                endpoints.add(discoveredNode.nodeAdvertisement().endpoint());
            }
        }
        endpoints.addAll(configured);
        return List.copyOf(endpoints);
    }

    /** Most nodes of a large transient cluster have no replica. */
    private static boolean serves(NodeAdvertisement node, long clusterId) {
        boolean mayHaveNone = node.isTransient() || node.stage() == NodeAdvertisement.Stage.UNFIT;
        return node.clusterId() == clusterId && (!mayHaveNone || node.replicaId() != 0);
    }
}
