package io.murmuration.consensus.bootstrap;

import io.murmuration.consensus.bootstrap.ClusterRecord.Saved;
import io.murmuration.consensus.group.ReplicaFacts;
import io.murmuration.consensus.machine.QuietTimes;
import org.jspecify.annotations.Nullable;

/**
 * A cluster to build, whose only voter is this node.
 *
 * @param note is stored with its logs
 * @param former the record that it follows; null if there is none
 * @param fromReplica whether it continues the node's own replica, or else the best backup
 * @param replica that of the store, if a more advanced backup may take its place
 * @param quiet for which it grants nothing, unless its state has every write
 */
public record Claim(
        GenerationNote note,
        @Nullable ClusterRecord former,
        boolean fromReplica,
        @Nullable ReplicaFacts replica,
        QuietTimes quiet) {

    /** Returns whether a backup, which the record need not name, has more than the replica. */
    public boolean prefers(Saved backup) {
        return replica != null && former != null && !ClusterRecord.isAhead(replica, former.cluster, backup);
    }

    /** Returns whether an empty store lacks nothing: no cluster has acknowledged anything. */
    public boolean mayBeginEmpty() {
        return former == null || (former.isWhole && former.backup == null);
    }
}
