package io.murmuration.consensus.group;

import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.raft.RaftSettings;
import io.murmuration.consensus.session.SessionTable;

/**
 * The settings of a replica.
 *
 * @param group name of the group
 * @param self its address, and the highest feature level that it supports
 * @param expectedVoters the leader promotes learners that have caught up while there are fewer
 *     voters
 * @param raft settings of the Raft core; its id is that of {@code self}
 * @param tickNanos length of one tick
 * @param limits of the work in one turn, and of what is kept
 * @param heap limits of this replica's heap
 */
public record GroupSettings(
        String group,
        long clusterId,
        ReplicaAddress self,
        int expectedVoters,
        RaftSettings raft,
        long tickNanos,
        Limits limits,
        Heap heap) {

    /** The name of the store's group. */
    public static final String STORE = "store";

    /** A replica without limits for its heap. */
    public GroupSettings(
            String group,
            long clusterId,
            ReplicaAddress self,
            int expectedVoters,
            RaftSettings raft,
            long tickNanos,
            Limits limits) {
        this(group, clusterId, self, expectedVoters, raft, tickNanos, limits, Heap.UNLIMITED);
    }

    /**
     * Limits of this replica's heap usage.
     *
     * @param stateBytes size of the state, which is reported to the leader; 0 = unlimited
     * @param frozenBytes size of former state that is kept for the snapshot being written. Above
     *     it, no entries are applied until the snapshot is written
     * @param queuedBytes size of the commands that wait to be proposed
     * @param logBytes size of a log in memory after which a snapshot is taken. While that is being
     *     written, as much may be added; then no entries are applied until it is written
     * @param mostBytes size of state and history beyond which the replica stops, before the heap is
     *     exhausted
     */
    public record Heap(long stateBytes, long frozenBytes, long queuedBytes, long logBytes, long mostBytes) {

        public static final Heap UNLIMITED = new Heap(0, Long.MAX_VALUE, 64L << 20);

        public Heap {
            if (stateBytes < 0 || frozenBytes < 0 || queuedBytes < 0 || logBytes < 1) {
                throw new IllegalArgumentException("heap shares must not be negative: " + stateBytes + ", "
                        + frozenBytes + ", " + queuedBytes + ", " + logBytes);
            }
        }

        /** The log is on disk. */
        public Heap(long stateBytes, long frozenBytes, long queuedBytes) {
            this(stateBytes, frozenBytes, queuedBytes, Long.MAX_VALUE, Long.MAX_VALUE);
        }

        /** Returns whether the log is in memory. */
        public boolean hasLog() {
            return logBytes < Long.MAX_VALUE;
        }

        /**
         * Returns whether snapshots stay references to the state until a replica needs one. The
         * state machines of applications return a copy anyway.
         */
        public boolean defersSnapshots() {
            return hasLog() && stateBytes > 0;
        }

        /** Returns these limits for a log in memory. */
        public Heap withLogBytes(long bytes) {
            return new Heap(stateBytes, frozenBytes, queuedBytes, bytes, mostBytes);
        }

        public Heap withMostBytes(long bytes) {
            return new Heap(stateBytes, frozenBytes, queuedBytes, logBytes, bytes);
        }

        /** Returns {@link #mostBytes} of a learner, which need not exceed its share by much. */
        long ofLearner() {
            return stateBytes == 0 ? mostBytes : Math.min(mostBytes, stateBytes + stateBytes / 2);
        }
    }

    /**
     * Limits of a replica.
     *
     * @param turnEffort work in one turn for applying entries, for queries, and for installing a
     *     snapshot, in units of {@link io.murmuration.consensus.machine.WorkBudget}. Heartbeats
     *     wait for that long, and for the call that exceeds it
     * @param snapshotEntries number of entries after which a snapshot is taken
     * @param snapshotBytes size of the log after which a snapshot is taken
     * @param keptEntries number of entries kept before a snapshot, for replicas that lag
     * @param hashEvery number of entries after which the states of the replicas are compared
     * @param maxSessions maximum number of open sessions
     * @param minTtlMillis minimum TTL of a session
     * @param maxTtlMillis maximum TTL of a session
     * @param sessionWindow maximum number of answers kept for one session
     */
    public record Limits(
            long turnEffort,
            long snapshotEntries,
            long snapshotBytes,
            long keptEntries,
            long hashEvery,
            int maxSessions,
            long minTtlMillis,
            long maxTtlMillis,
            int sessionWindow) {

        public static final Limits DEFAULT =
                new Limits(32_768, 100_000, 64 << 20, 10_000, 4_096, 100_000, 100, 86_400_000, 4_096);

        public Limits {
            require(turnEffort > 0, "the effort of a turn must be positive");
            require(
                    snapshotEntries > 0 && snapshotBytes > 0 && keptEntries >= 0,
                    "snapshot entries and bytes must be positive, kept entries must not be negative");
            require(hashEvery > 1, "hash-every must be at least 2: each comparison is itself an entry");
            require(maxSessions > 0 && sessionWindow > 0, "max-sessions and session-window must be positive");
            require(minTtlMillis > 0 && minTtlMillis <= maxTtlMillis, "min-ttl must be from 1 ms to max-ttl");
        }

        private static void require(boolean holds, String message) {
            if (!holds) {
                throw new IllegalArgumentException("group settings: " + message);
            }
        }

        /** Returns these limits with a snapshot after that size at the latest. */
        public Limits withLogOfAtMost(long bytes) {
            return new Limits(
                    turnEffort,
                    snapshotEntries,
                    Math.min(snapshotBytes, bytes),
                    keptEntries,
                    hashEvery,
                    maxSessions,
                    minTtlMillis,
                    maxTtlMillis,
                    sessionWindow);
        }

        /** Returns the session limits that a new group starts with, and keeps. */
        SessionTable.Limits ofSessions() {
            SessionTable.Limits usual = SessionTable.Limits.DEFAULT;
            return new SessionTable.Limits(
                    maxSessions, sessionWindow, usual.sessionBytes(), usual.answerBytes(), usual.ended());
        }
    }
}
