package io.murmuration.consensus.exchange;

import java.util.List;

/**
 * The state of a group as seen by one of its replicas.
 *
 * @param group its name
 * @param role of the replica that answers, in lower case: leader, follower, candidate, learner
 * @param leader replica id of the leader, 0 = unknown
 * @param machineHash hash of the applied state
 * @param quorum whether a majority has answered lately
 * @param replicas ordered by replica id
 * @param level feature level of the group, see {@link
 *     io.murmuration.consensus.machine.FeatureLevel}
 * @param account what the replica knows about the logs
 * @param members how its node sees the members of the cluster
 */
public record GroupStatus(
        String group,
        long clusterId,
        long replica,
        String role,
        long leader,
        long term,
        long commitIndex,
        long appliedIndex,
        long firstIndex,
        long lastIndex,
        long machineHash,
        boolean quorum,
        List<ReplicaStatus> replicas,
        int level,
        LogAccount account,
        SeenMembers members) {

    /** The status of a replica that reports nothing about its log. */
    public GroupStatus(
            String group,
            long clusterId,
            long replica,
            String role,
            long leader,
            long term,
            long commitIndex,
            long appliedIndex,
            long firstIndex,
            long lastIndex,
            long machineHash,
            boolean quorum,
            List<ReplicaStatus> replicas,
            int level) {
        this(
                group,
                clusterId,
                replica,
                role,
                leader,
                term,
                commitIndex,
                appliedIndex,
                firstIndex,
                lastIndex,
                machineHash,
                quorum,
                replicas,
                level,
                LogAccount.NONE,
                SeenMembers.UNKNOWN);
    }

    /** The status of a replica that does not report how its node sees the members. */
    public GroupStatus(
            String group,
            long clusterId,
            long replica,
            String role,
            long leader,
            long term,
            long commitIndex,
            long appliedIndex,
            long firstIndex,
            long lastIndex,
            long machineHash,
            boolean quorum,
            List<ReplicaStatus> replicas,
            int level,
            LogAccount account) {
        this(
                group,
                clusterId,
                replica,
                role,
                leader,
                term,
                commitIndex,
                appliedIndex,
                firstIndex,
                lastIndex,
                machineHash,
                quorum,
                replicas,
                level,
                account,
                SeenMembers.UNKNOWN);
    }

    /**
     * What a replica reports about its own log and about those of the other replicas.
     *
     * @param active whether the replica takes part in the group; false while it checks at its start
     *     that no other process uses its replica id
     * @param lastTerm term of the last entry of its log, 0 = unknown
     * @param known the log position that each replica is known to have acknowledged, this one
     *     included
     * @param life random, different for each start of the replica; 0 = not reported
     * @param whyNoCommands for what the leader of a new cluster waits before its log takes
     *     commands; empty if for nothing
     */
    public record LogAccount(boolean active, long lastTerm, List<LogExtent> known, long life, String whyNoCommands) {

        /** The account of a replica of an earlier release, which reports none. */
        public static final LogAccount NONE = new LogAccount(true, 0, List.of());

        public LogAccount {
            known = List.copyOf(known);
        }

        /** The account of a replica that waits for nothing. */
        public LogAccount(boolean active, long lastTerm, List<LogExtent> known, long life) {
            this(active, lastTerm, known, life, "");
        }

        /** The account of a replica that does not report its life. */
        public LogAccount(boolean active, long lastTerm, List<LogExtent> known) {
            this(active, lastTerm, known, 0);
        }
    }

    /**
     * One replica of the group.
     *
     * @param role leader, voter or learner
     * @param matchIndex last entry at which its log matches the leader's; -1 unless the leader
     *     reports it
     * @param active whether the leader has heard from it recently
     * @param state of replication to it: probe, replicate, snapshot, batched for a learner that
     *     keeps up with batches, or failing for a snapshot after several that did not arrive.
     *     A replica that does not lead reports {@code incoming}
     *     or {@code outgoing} for a voter in only one half of a joint configuration, and else
     *     nothing
     */
    public record ReplicaStatus(ReplicaAddress address, String role, long matchIndex, boolean active, String state) {

        /** Returns a copy with another address. */
        public ReplicaStatus at(ReplicaAddress other) {
            return new ReplicaStatus(other, role, matchIndex, active, state);
        }
    }

    /** Returns a copy with other replicas and another feature level. */
    public GroupStatus with(List<ReplicaStatus> others, int atLevel) {
        return new GroupStatus(
                group,
                clusterId,
                replica,
                role,
                leader,
                term,
                commitIndex,
                appliedIndex,
                firstIndex,
                lastIndex,
                machineHash,
                quorum,
                others,
                atLevel,
                account,
                members);
    }

    /** Returns a copy with what the replica's node adds. */
    public GroupStatus with(LogAccount other, SeenMembers seen) {
        return new GroupStatus(
                group,
                clusterId,
                replica,
                role,
                leader,
                term,
                commitIndex,
                appliedIndex,
                firstIndex,
                lastIndex,
                machineHash,
                quorum,
                replicas,
                level,
                other,
                seen);
    }

    /** Returns a copy with another log account. */
    public GroupStatus with(LogAccount other) {
        return with(other, members);
    }
}
