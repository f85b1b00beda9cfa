package io.murmuration.consensus.autopilot;

import io.murmuration.consensus.bootstrap.ArbiterMark;

/**
 * One replica of the group as seen by its leader.
 *
 * @param node name of its node; empty if unknown
 * @param zone that its node states; empty if it states none
 * @param voter whether it is a voter; otherwise it is a learner
 * @param mayVote whether its node may have a voter
 * @param caughtUp whether it responds and has all but the latest entries
 * @param absentNanos for how long the leader has not heard from it; 0 = it is present
 */
public record ReplicaInfo(
        long replica,
        String node,
        String zone,
        boolean voter,
        boolean mayVote,
        boolean caughtUp,
        long absentNanos,
        Tenure tenure) {

    /**
     * What membership says about the future of a replica.
     *
     * @param leaves whether its node stops in order, or has left
     * @param isTransient whether its node never comes back after it has stopped
     * @param gone whether it is transient, absent, and its node is dead or has left
     * @param named whether {@code initial-members} names its node
     * @param arbiterMark of the record that its node has read; 0 = none
     */
    public record Tenure(boolean leaves, boolean isTransient, boolean gone, boolean named, long arbiterMark) {

        /** A node with a lasting directory that runs. */
        public static final Tenure LASTING = new Tenure(false, false, false, false);

        /** A node that has read no record of an arbiter. */
        public Tenure(boolean leaves, boolean isTransient, boolean gone, boolean named) {
            this(leaves, isTransient, gone, named, 0);
        }

        boolean findsRecord() {
            return ArbiterMark.findsRecord(arbiterMark);
        }
    }

    /** A replica of {@link Tenure#LASTING}. */
    public ReplicaInfo(
            long replica,
            String node,
            String zone,
            boolean voter,
            boolean mayVote,
            boolean caughtUp,
            long absentNanos) {
        this(replica, node, zone, voter, mayVote, caughtUp, absentNanos, Tenure.LASTING);
    }

    public ReplicaInfo {
        if (replica == 0 || absentNanos < 0 || (caughtUp && absentNanos > 0)) {
            throw new IllegalArgumentException("invalid replica info: replica " + Long.toHexString(replica)
                    + ", caught up " + caughtUp + ", absent for " + absentNanos + " ns");
        }
    }

    ReplicaInfo withoutVote() {
        return new ReplicaInfo(replica, node, zone, voter, false, caughtUp, absentNanos, tenure);
    }

    /** Returns whether it is present, and does not leave. */
    boolean stays() {
        return !isAbsent() && !tenure.leaves();
    }

    /** A voter of {@code initial-members} that leaves hands over only to another one of them. */
    boolean mayRelieve(ReplicaInfo voter) {
        return tenure.named() || !voter.tenure.named();
    }

    /** Returns whether both nodes have read the same record, so that either can go on alone. */
    boolean sharesArbiter(ReplicaInfo other) {
        return ArbiterMark.haveSameRecord(tenure.arbiterMark(), other.tenure.arbiterMark());
    }

    boolean usesArbiter() {
        return ArbiterMark.usesArbiter(tenure.arbiterMark());
    }

    boolean isAbsent() {
        return absentNanos > 0;
    }

    /** Returns the name of the node, or the replica id if the name is unknown. */
    String name() {
        return node.isEmpty() ? "replica " + Long.toHexString(replica) : node;
    }
}
