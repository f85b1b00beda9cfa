package io.murmuration.consensus.group;

import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.machine.Audit;
import io.murmuration.consensus.raft.Configuration;
import io.murmuration.consensus.raft.Role;
import java.util.List;

/** An event that a replica reports to its node. */
public sealed interface GroupEvent {

    /**
     * The role of this replica or the leader has changed.
     *
     * @param leader 0 = unknown
     * @param ready whether this replica is the leader and has applied all entries of earlier terms
     */
    record LeaderChanged(Role role, long leader, long term, boolean ready) implements GroupEvent {}

    /** No majority has responded for the stated time, so nothing can be committed. */
    record QuorumLost(long silentNanos) implements GroupEvent {}

    /** A leader with a majority responds again. */
    record QuorumRegained(long lostNanos) implements GroupEvent {}

    /**
     * A working majority has been ahead of this replica for ten seconds, or that has ended. A new
     * replica reports nothing before it has caught up once.
     *
     * @param missesWrites stays true when no majority works any more, until it has caught up
     */
    record Lag(boolean isBehind, boolean missesWrites) implements GroupEvent {}

    /** Reported by a leader: the state has reached most of the size at which it refuses data. */
    record StateFills(long takenBytes, long limitBytes) implements GroupEvent {}

    /** The configuration or an address has changed. */
    record Reconfigured(Configuration configuration, List<ReplicaAddress> addresses) implements GroupEvent {}

    /** This replica has been removed from the group. */
    record Removed() implements GroupEvent {}

    /**
     * This replica's hash differs from the leader's, and the replica stops. This is the outcome for
     * the store, where a difference means a bug or damage, and in a group whose feature level is
     * too low for a comparison. Other groups repair the state, and report {@link StatesDiffer}.
     */
    record Diverged(long index, long here, long agreed) implements GroupEvent {}

    /**
     * Replicas of an application's state machine have different states. Unlike after
     * {@link Diverged}, this replica keeps running: the replicas compare their hashes, and those
     * that are outvoted install a snapshot of the leader.
     *
     * @param index at which they were compared
     * @param what the consequence for this replica, for display
     */
    record StatesDiffer(long index, String what) implements GroupEvent {}

    /**
     * Reported by a leader: a replica that is not in the group starts elections. It was removed
     * while it was unreachable, or was never added.
     */
    record Stranger(long replica) implements GroupEvent {}

    /**
     * This replica takes part in the group: no other process uses its replica id, and its log is
     * complete.
     */
    record Active() implements GroupEvent {}

    /**
     * This leader ends a session before its TTL.
     *
     * @param proven whether a new process holds the directory of its owner; else its port refuses
     */
    record OwnerEnded(long session, boolean proven) implements GroupEvent {}

    /**
     * This replica has acknowledged more than its log holds, so its data directory is an old copy.
     * It does not take part in the group.
     *
     * @param why for display
     */
    record Outdated(String why) implements GroupEvent {}

    /** Reported by a leader: a user has changed something, or was refused. */
    record Audited(Caller caller, Audit audit) implements GroupEvent {}

    /**
     * A client asks this node to remove its replicas from all groups.
     *
     * @param origin the connection that expects an answer to request {@code id}
     */
    record DecommissionRequested(long origin, long id) implements GroupEvent {}

    /**
     * The log waits for space, or for a write that hangs. The replica refuses requests until
     * {@link DiskFreed}.
     */
    record DiskFull(String why) implements GroupEvent {

        /** Part of each refusal for lack of space. */
        public static final String WORDS = "its disk is full";

        /** Part of each other one. */
        public static final String HANGS = "its disk does not answer";
    }

    /** The log is written again. */
    record DiskFreed() implements GroupEvent {}

    /**
     * The heap does not hold the state, and the replica stops.
     *
     * @param stateBytes about what the state takes
     * @param votes whether the replica is a voter, as far as it knows
     */
    record HeapTooSmall(long stateBytes, boolean votes) implements GroupEvent {}

    /** The log or the state machine has failed, and the replica stops. */
    record Failed(String what) implements GroupEvent {}
}
