package io.murmuration.consensus.internal.node;

import io.murmuration.consensus.raft.Configuration;
import io.murmuration.consensus.raft.ReplicaSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Finds the replicas of an application's group whose nodes have moved. A member advertises only
 * its replica of the store, and that of a group has another id if a log was lost. Only a leader
 * can record a new address, so a replica without one asks the nodes which replicas they have.
 */
final class ReplicaSearch {

    private static final int NODES_AT_ONCE = 16;

    /** The id in the group, by that of the same node in the store. */
    private final Map<Long, Long> found = new HashMap<>();

    private int next;

    /**
     * Returns the nodes that are to be asked now; none if all voters are located.
     *
     * @param located the endpoints of live nodes, by their ids in the store
     */
    List<Long> toAsk(long self, Configuration configuration, Map<Long, String> located) {
        found.keySet().retainAll(located.keySet());
        Map<Long, String> endpoints = endpoints(located);
        ReplicaSet all = configuration.replicas();
        boolean lacksVoter = IntStream.range(0, all.size())
                .mapToLong(all::at)
                .anyMatch(id -> id != self && !configuration.isLearner(id) && !endpoints.containsKey(id));
        List<Long> nodes = List.copyOf(located.keySet());
        int from = next < nodes.size() ? next : 0;
        next = Math.min(nodes.size(), from + NODES_AT_ONCE);
        return lacksVoter ? nodes.subList(from, next) : List.of();
    }

    /** Notes the replica that a node has, and returns whether that is new. */
    boolean found(long node, long replica) {
        return !Long.valueOf(replica).equals(found.put(node, replica));
    }

    /** Returns the endpoints by replica id, with those that were found. */
    Map<Long, String> endpoints(Map<Long, String> located) {
        if (found.isEmpty()) {
            return located;
        }
        Map<Long, String> all = new HashMap<>(located);
        found.forEach((node, replica) -> {
            String endpoint = located.get(node);
            if (endpoint != null) {
                all.put(replica, endpoint);
            }
        });
        return all;
    }
}
