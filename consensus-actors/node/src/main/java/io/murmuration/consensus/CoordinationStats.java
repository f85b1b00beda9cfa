package io.murmuration.consensus;

import io.murmuration.consensus.api.Histogram;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.exchange.GroupStatus.ReplicaStatus;
import io.murmuration.consensus.group.GroupUsage;
import java.time.Instant;
import java.util.List;
import java.util.OptionalInt;

/**
 * How consensus stands on this node, and what the node has counted since it started. All durations
 * of histograms are in nanoseconds.
 *
 * @param replicas of this node; empty on a client
 * @param commands that this node has sent, by group
 * @param workers that this node runs or sends messages to
 * @param lockWaits how long this node waited for each lock that it was granted
 * @param sessionsLost sessions of this node that expired while it used them
 * @param connectionsLost between this node and others
 * @param backups that this node has written on schedule
 * @param clients at the port of this node
 */
public record CoordinationStats(
        List<Replica> replicas,
        List<Commands> commands,
        List<Worker> workers,
        Histogram lockWaits,
        long sessionsLost,
        long connectionsLost,
        Backups backups,
        Clients clients) {

    /** Creates the figures of a node without clients. */
    public CoordinationStats(
            List<Replica> replicas,
            List<Commands> commands,
            List<Worker> workers,
            Histogram lockWaits,
            long sessionsLost,
            long connectionsLost,
            Backups backups) {
        this(replicas, commands, workers, lockWaits, sessionsLost, connectionsLost, backups, new Clients(0, 0, 0));
    }

    public CoordinationStats {
        replicas = List.copyOf(replicas);
        commands = List.copyOf(commands);
        workers = List.copyOf(workers);
    }

    /**
     * The clients that are not members.
     *
     * @param limit how many the heap and the open files allow now; 0 if the node has no port
     * @param refused connections for which there was no room
     */
    public record Clients(int connected, int limit, long refused) {}

    /**
     * A replica of this node.
     *
     * @param status of the group as seen by this replica
     * @param leaderChanges that this replica has seen
     * @param log of this replica
     * @param usage how much the group holds
     */
    public record Replica(GroupStatus status, long leaderChanges, Log log, GroupUsage usage) {

        /** Returns whether the group has a leader that a majority follows. */
        public boolean hasLeader() {
            return status.leader() != 0 && status.quorum();
        }

        /** Returns whether this replica is the leader. */
        public boolean isLeader() {
            return status.role().equals("leader");
        }

        /**
         * Returns how many of the voters that run now may still fail without stopping the group.
         * Only the leader knows.
         */
        public OptionalInt failuresTolerated() {
            if (!isLeader()) {
                return OptionalInt.empty();
            }
            int voters = 0;
            int active = 0;
            for (ReplicaStatus replica : status.replicas()) {
                if (!replica.role().equals("learner")) {
                    voters++;
                    active += replica.active() ? 1 : 0;
                }
            }
            return OptionalInt.of(Math.max(0, active - (voters / 2 + 1)));
        }

        /**
         * Returns how many committed entries are missing: at the leader, from the log of the
         * replica that is furthest behind; elsewhere, from the state of this replica.
         */
        public long lag() {
            long least = status.appliedIndex();
            for (ReplicaStatus replica : status.replicas()) {
                least = replica.matchIndex() < 0 ? least : Math.min(least, replica.matchIndex());
            }
            return Math.max(0, status.commitIndex() - least);
        }
    }

    /**
     * The log of a replica.
     *
     * @param syncs how long it took until each append was durable
     * @param queuedBytes that wait to be written
     * @param snapshot when the last snapshot was written or received; the epoch if there was none
     *     since the node started
     */
    public record Log(Histogram syncs, long queuedBytes, Instant snapshot) {}

    /**
     * The commands that this node has sent to a group: writes, and requests for locks and sessions.
     *
     * @param group its name
     * @param done that took effect
     * @param notDone that had no effect
     * @param unknown that may have had an effect
     * @param times from the call to its result
     */
    public record Commands(String group, long done, long notDone, long unknown, Histogram times) {}

    /**
     * A worker.
     *
     * @param running 1 if it runs on this node; for a worker with slots, the number of those that
     *     do
     * @param restarts after its code had ended by itself
     * @param waiting messages: for a slot, for another node, or for the worker
     * @param dropped messages of this node since it started
     * @param unknown messages of this node since it started, which may have been handled or not
     */
    public record Worker(String name, int running, long restarts, int waiting, long dropped, long unknown) {

        /** Makes figures without messages. */
        public Worker(String name, int running, long restarts) {
            this(name, running, restarts, 0, 0, 0);
        }
    }

    /**
     * The scheduled backups of this node.
     *
     * @param failed that could not be written
     * @param newest when the newest one was written, or last found to have everything; the epoch if
     *     there was none since the node started
     */
    public record Backups(long written, long failed, Instant newest) {

        /** No backup was due yet. */
        public static final Backups NONE = new Backups(0, 0, Instant.EPOCH);
    }
}
