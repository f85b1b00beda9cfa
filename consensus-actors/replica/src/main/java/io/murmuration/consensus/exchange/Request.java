package io.murmuration.consensus.exchange;

import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.consensus.session.SessionOwner;
import org.jspecify.annotations.Nullable;

/**
 * A request of a client to a replica. The client chooses the id, and the response carries the same
 * one. A request with an id that was used before on the same connection is a retry.
 */
@SuppressWarnings("ArrayRecordComponent") // encoded once at the edge and passed on, never compared
public sealed interface Request {

    long id();

    /**
     * A request with the rights of a user. Only nodes may send it: a node that has checked a user's
     * certificate or token says whose request it is.
     */
    record AsUser(Caller caller, Request request) implements Request {

        public AsUser {
            if (request instanceof AsUser) {
                throw new IllegalArgumentException("a request has two users");
            }
        }

        @Override
        public long id() {
            return request.id();
        }
    }

    /**
     * Applies a command, at most once while the session is open.
     *
     * @param session 0 = none: then a retry may apply the command twice
     * @param sequence of the request within the session, from 1; the same in every retry
     * @param ackedBelow the client has received all answers to smaller sequences, so they may be
     *     discarded
     * @param command for the group's state machine
     * @param inOrder whether it is applied only after all sequences from {@code ackedBelow} on
     *     before it. Known from feature level 14 on
     */
    record Command(long id, long session, long sequence, long ackedBelow, byte[] command, boolean inOrder)
            implements Request {

        public Command(long id, long session, long sequence, long ackedBelow, byte[] command) {
            this(id, session, sequence, ackedBelow, command, false);
        }
    }

    /**
     * Opens a session, or a lease, which is a session without sequences.
     *
     * @param session its id, drawn by the client; a retry with the same id gets the same answer
     * @param owner null if only the TTL ends it
     * @param creation 0, or a random number of a request for a lease whose id must not be in use.
     *     If it is, the answer has a body. Known from feature level 10 on
     */
    record OpenSession(
            long id,
            long session,
            long ttlMillis,
            boolean lease,
            @Nullable SessionOwner owner,
            long creation) implements Request {

        public OpenSession(long id, long session, long ttlMillis, boolean lease, @Nullable SessionOwner owner) {
            this(id, session, ttlMillis, lease, owner, 0);
        }

        public OpenSession(long id, long session, long ttlMillis, boolean lease) {
            this(id, session, ttlMillis, lease, null);
        }

        public OpenSession ownedBy(@Nullable SessionOwner other) {
            return new OpenSession(id, session, ttlMillis, lease, other, creation);
        }
    }

    /** Closes a session. Everything bound to it is deleted. */
    record CloseSession(long id, long session) implements Request {}

    /**
     * Renews these sessions.
     *
     * @param onlyLeases whether only leases are renewed, which {@link Response.Sessions} then
     *     describes. Older releases ignore it
     */
    record KeepAlive(long id, long[] sessions, boolean onlyLeases) implements Request {

        public KeepAlive(long id, long[] sessions) {
            this(id, sessions, false);
        }
    }

    /**
     * Queries the state machine. If {@code mode} needs the leader, other replicas answer {@link
     * Response.NotLeader}.
     *
     * @param caller whose rights count; null = a node. Only set within a replica
     */
    record Query(
            long id,
            ReadMode mode,
            byte[] question,
            @Nullable Caller caller) implements Request {

        /** A query of a node. */
        public Query(long id, ReadMode mode, byte[] question) {
            this(id, mode, question, null);
        }
    }

    /** Reads the granted and the remaining time to live of a session. Linearizable. */
    record DescribeSession(long id, long session) implements Request {}

    /** Lists all sessions. Linearizable. */
    record ListSessions(long id) implements Request {}

    /**
     * Opens a watch at any replica; answered by {@link Response.Watched} for each batch of changes.
     *
     * @param caller whose rights count; null = a node. Only set within a replica
     * @param sharesProgress whether the client reads {@link Response.Watched#others}. Older
     *     releases ignore it
     */
    record OpenWatch(long id, WatchSpec spec, @Nullable Caller caller, boolean sharesProgress) implements Request {

        /** A watch of a node, whose responses concern no other. */
        public OpenWatch(long id, WatchSpec spec) {
            this(id, spec, null, false);
        }

        public OpenWatch(long id, WatchSpec spec, @Nullable Caller caller) {
            this(id, spec, caller, false);
        }

        public OpenWatch of(Caller user) {
            return new OpenWatch(id, spec, user, sharesProgress);
        }
    }

    /**
     * Acknowledges the events of watch {@code id} up to this revision, so that more may be sent.
     *
     * @param awaited the client is to be told as soon as the watch has passed this revision; 0 =
     *     none. Replicas of older releases tell it with their periodic progress
     */
    record AckWatch(long id, long revision, long awaited) implements Request {

        public AckWatch(long id, long revision) {
            this(id, revision, 0);
        }
    }

    /** Closes a watch. */
    record CancelWatch(long id) implements Request {}

    /** Reads the group's status as seen by the replica that answers. */
    record DescribeGroup(long id) implements Request {}

    /**
     * Reads a part of the state of an application's group, for a backup. Linearizable. The body of
     * the answer has the term, the version and the size of the state, and then the part. Known to
     * replicas of feature level 16 and later. Sent to the store, it asks a node for the logs of
     * such groups, for a recovery: see {@code LogOffer}. For a group that does not run on the node,
     * see {@code OfferedLog}.
     *
     * @param index 0 for the first part, and then that of its answer
     * @param offset the number of bytes that were read
     */
    record CopyState(long id, long index, long offset) implements Request {}

    /** Transfers leadership to {@code replica}. */
    record TransferLeader(long id, long replica) implements Request {}

    /**
     * Adds a replica as a learner, or changes its address if the group has it. The leader promotes
     * it later while there are fewer voters than expected.
     */
    record AddReplica(long id, ReplicaAddress replica) implements Request {}

    /** Promotes a learner to a voter. */
    record PromoteReplica(long id, long replica) implements Request {}

    /** Removes a replica from the group. */
    record RemoveReplica(long id, long replica) implements Request {}

    /** Reads the report of the leader's autopilot. */
    record DescribeAutopilot(long id) implements Request {}

    /**
     * Promotes, demotes and removes replicas in one configuration change; 0 = none.
     *
     * @param promote a learner that has caught up and becomes a voter
     * @param demote a voter, not the leader, that becomes a learner
     * @param remove a replica that leaves the group
     */
    record Reseat(long id, long promote, long demote, long remove) implements Request {}

    /**
     * Makes the node that gets it remove its replicas from all groups permanently. Answered when
     * they are removed, or with what prevents it. Known from feature level {@link
     * io.murmuration.consensus.machine.FeatureLevel#DECOMMISSION} on.
     */
    record Decommission(long id) implements Request {}

    /**
     * A step of a recovery, for the node that gets it, not for its replica. Only nodes may send it.
     * The body of the answer is the id of the new cluster. Older releases do not answer.
     *
     * @param cluster the id of the new cluster; for {@code CHOOSE} any that continues the former
     */
    record Recover(long id, Step step, long cluster) implements Request {

        /** The ordinals are on the wire. */
        public enum Step {
            /** The node's log is to continue: it holds its replica, and names the new cluster. */
            CHOOSE,
            /** The node holds its replica, and follows the new cluster when it sees it. */
            HOLD,
            /** The chosen node makes the new cluster. */
            FOUND
        }
    }
}
