package io.murmuration.consensus.life;

import io.murmuration.consensus.bootstrap.ClusterBootstrap.DiscoveredNode;
import io.murmuration.consensus.bootstrap.NodeAdvertisement;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.recovery.ClusterIdLineage;
import io.murmuration.consensus.recovery.Survey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Recognises a cluster that a lasting node has founded alone, with an empty directory, while its
 * former cluster ran on. The members of that one dispute it, and it then serves no more (B-12).
 */
final class SecondCluster {

    private SecondCluster() {}

    /** Returns the members that alone can have founded a cluster that is unrelated to this one. */
    static List<String> foundersBeside(long cluster, List<DiscoveredNode> members) {
        Map<Long, String> founders = loneFounders(members);
        founders.keySet().removeIf(other -> ClusterIdLineage.areRelated(cluster, other));
        return List.copyOf(founders.values());
    }

    /** Returns the member that alone can have founded this cluster; {@code otherwise} if none. */
    static String founderOf(long cluster, List<DiscoveredNode> members, String otherwise) {
        return loneFounders(members).getOrDefault(cluster, otherwise);
    }

    /**
     * Returns whether the surveyed cluster works, and misses one of these founders. A leftover of a
     * cluster that a person has given up has no leader. Settings prove nothing, since a trial on a
     * copy shares them.
     *
     * @param ownFounder the lone founder that was last seen in the surveyed cluster; empty if none
     */
    static boolean isDisputed(List<String> founders, String ownFounder, Survey survey) {
        List<ReplicaAddress> voters =
                survey.bestInformed().map(Survey::votersOf).orElse(List.of());
        List<String> own = new ArrayList<>(List.of(ownFounder));
        voters.forEach(voter -> own.add(voter.node()));
        voters.stream()
                .filter(voter -> survey.hasAnswered(voter.replica()))
                .forEach(present -> own.removeIf(present.node()::equals));
        return survey.hasLeader() && founders.stream().anyMatch(own::contains);
    }

    /** Returns why this cluster must not serve; empty if no member disputes it. */
    static String whyWrong(long cluster, List<DiscoveredNode> members) {
        for (DiscoveredNode member : members) {
            NodeAdvertisement other = member.nodeAdvertisement();
            boolean disputes = other.disputes() && !ClusterIdLineage.areRelated(cluster, other.clusterId());
            String founder = disputes ? loneFounders(members).get(cluster) : null;
            if (founder != null) {
                return "cluster " + Long.toHexString(cluster) + " serves no more, because " + founder
                        + " has founded it while its former cluster " + Long.toHexString(other.clusterId())
                        + " runs at " + member.name() + ". To join that one, stop this node, run"
                        + " `murmuration raft reset --data DIR --force`, and start it again. To keep this one,"
                        + " stop the nodes of both, and start only those of this one";
            }
        }
        return "";
    }

    /** Returns, by cluster, its only member that may found one, if that needs no other node. */
    private static Map<Long, String> loneFounders(List<DiscoveredNode> members) {
        Map<Long, String> founders = new TreeMap<>();
        for (DiscoveredNode member : members) {
            NodeAdvertisement said = member.nodeAdvertisement();
            if (said.state() == NodeAdvertisement.State.INITIALISED && (said.expects() > 0 || said.isTransient())) {
                boolean isLone = said.expects() == 1 && !said.isTransient();
                founders.merge(said.clusterId(), isLone ? member.name() : "", (one, another) -> "");
            }
        }
        founders.values().removeIf(String::isEmpty);
        return founders;
    }
}
