package io.murmuration.consensus.bootstrap;

import io.murmuration.consensus.group.GroupSettings;
import io.murmuration.consensus.group.ReplicaFacts;
import io.murmuration.consensus.recovery.Survey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The knowledge of a transient node at one moment.
 *
 * @param cluster to which it belongs; 0 for none
 * @param replicas that run on it, the store's first unless that was handed over
 * @param survey the last answers of the store's replicas
 */
public record Situation(long cluster, List<ReplicaFacts> replicas, Fleet fleet, Survey survey) {

    public @Nullable ReplicaFacts store() {
        return replicas.isEmpty() || !replicas.get(0).group().equals(GroupSettings.STORE) ? null : replicas.get(0);
    }

    boolean hearsLeader() {
        ReplicaFacts store = store();
        return store == null ? survey.hasLeader() : store.hearsLeader();
    }

    /** Returns whether a member of this cluster finds a record, wherever that is. */
    boolean hasRecord() {
        return fleet.instances().stream()
                .map(Fleet.Instance::advertisement)
                .anyMatch(each -> each.clusterId() == cluster && ArbiterMark.findsRecord(each.arbiterMark()));
    }

    long lastIndex() {
        ReplicaFacts store = store();
        return store == null ? 0 : store.lastIndex();
    }
}
