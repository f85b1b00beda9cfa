package io.murmuration.consensus.raft;

/**
 * Configuration changes (Raft §6, thesis §4.3). A change takes effect on each replica when it is
 * applied. At most one change is in the log and not applied. The leader leaves a joint
 * configuration with {@code autoLeave} as soon as it has applied it.
 *
 * <p>Ongaro lets a change take effect as soon as it is in the log (thesis §4.1). This class follows
 * etcd instead, so that a configuration never has to be rolled back with a truncated entry. In
 * return, {@code Election} starts no campaign while a committed change is not applied.
 */
final class Reconfiguration {

    private final Replica replica;
    private final Replication replication;
    private final Lease lease;
    private final Transfer transfer;

    Reconfiguration(Replica replica, Replication replication, Lease lease, Transfer transfer) {
        this.replica = replica;
        this.replication = replication;
        this.lease = lease;
        this.transfer = transfer;
    }

    /**
     * Returns why the leader must reject this change at present; {@code ACCEPTED} if it need not.
     */
    Proposal check(ConfigChange change) {
        if (!replica.settings.switches().validateChanges()) {
            return Proposal.ACCEPTED;
        }
        boolean joint = replica.tracker.configuration().isJoint();
        // Before an entry of its own term is committed, a leader cannot know what a former leader
        // changed (Ongaro, raft-dev, 10 July 2015).
        if (replica.pendingConfigIndex > replica.log.applied() || !replica.hasCommittedInTerm()) {
            return Proposal.CHANGE_PENDING;
        }
        if (joint && !change.leavesJoint()) {
            return Proposal.IN_JOINT;
        }
        if (!joint && change.leavesJoint()) {
            return Proposal.NOT_IN_JOINT;
        }
        return Proposal.ACCEPTED;
    }

    /** Notes that a change is about to be appended at the end of the log. */
    void appending() {
        replica.pendingConfigIndex = replica.log.lastIndex() + 1;
    }

    /** Applies a committed change: from now on it is in force on this replica. */
    Configuration apply(ConfigChange change) {
        Configuration next = ConfigChanger.apply(replica.tracker.configuration(), change);
        if (replica.isLeader()) {
            replication.sendLastBatches(next);
        }
        replica.tracker.switchTo(next, replica.log.lastIndex());
        // The majority that granted the lease may not overlap with the majorities of later
        // configurations.
        lease.revoke();
        if (replica.isLeader()) {
            leaderChanged(next);
        }
        return next;
    }

    private void leaderChanged(Configuration next) {
        Progress self = replica.tracker.get(replica.id());
        if (self == null || self.learner) {
            // A removed leader has to continue until the change is committed. It is, since it is
            // applied.
            if (replica.settings.switches().stepDownOnRemoval()) {
                replica.becomeFollower(replica.term, Replica.NONE);
            }
            return;
        }
        if (next.voters().isEmpty()) {
            return;
        }
        // The new majority may already have entries that the old one lacked, and no further
        // acknowledgement may arrive to commit them.
        if (replication.tryCommit()) {
            replication.broadcastAppend();
        } else {
            replication.sendMissing();
        }
        transfer.configurationChanged();
    }

    /** Returns whether the leader should now propose to leave the joint configuration. */
    boolean shouldLeaveJoint() {
        return replica.isLeader()
                && replica.tracker.configuration().autoLeave()
                && replica.log.applied() >= replica.pendingConfigIndex;
    }
}
