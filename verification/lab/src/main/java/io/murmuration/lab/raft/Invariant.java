package io.murmuration.lab.raft;

import io.murmuration.lab.simulation.Guarantee;

/**
 * The guarantees of a simulated Raft group: those that hold at every step, and those it must reach
 * in the end.
 */
public enum Invariant implements Guarantee {
    ELECTION_SAFETY("at most one leader in a term (Raft §5.2)"),
    ELECTED_BY_MAJORITY("a leader has the votes of a majority, of both in a joint configuration (Raft §5.2)"),
    LEADER_IS_HEEDED("a follower that hears its leader takes part in no other election (thesis §4.2.3)"),
    LEADER_HAS_QUORUM("a leader that does not hear from a majority steps down (thesis §6.2)"),
    STALLED_IS_SILENT("a leader whose disk has stalled sends no heartbeats"),
    LEADER_APPEND_ONLY("a leader never overwrites its own log (Raft §5.3)"),
    LOG_AS_WRITTEN("a core's log equals what it has written, synced or not"),
    LOG_MATCHING("logs with an entry of equal index and term are equal up to it (Raft §5.3)"),
    LEADER_COMPLETENESS("committed entries are in the log of every later leader (Raft §5.4)"),
    STATE_MACHINE_SAFETY("all replicas apply the same entry at an index (Raft §5.4.3)"),
    COMMITTED_FOR_GOOD("a committed index keeps its value"),
    COMMITTED_KEPT("no leader of the term that committed an entry, or of a later one, makes a replica delete it"),
    COMMITTED_ON_MAJORITY("committed entries are on the disks of a majority, of both in a joint configuration"),
    COMMITTED_AS_VERIFIED("a follower commits only entries that its leader has verified (Raft §5.3)"),
    TRUE_PROGRESS("entries that a leader considers replicated are on the follower's disk"),
    ONE_CHANGE("a leader appends one configuration change at a time (Raft §6)"),
    VOTES_IN_FORCE("a candidate has applied every configuration change that it knows to be committed"),
    COMMITTED_BY_OWN_TERM("a leader counts replicas only for entries of its own term (Raft §5.4.2)"),
    ONLY_PROPOSED("committed entries were proposed, and are committed once"),
    MONOTONE_TERM("terms only grow"),
    MONOTONE_COMMIT("the commit index only grows and stays within the log"),
    SINGLE_VOTE("one vote in a term (Raft §5.2)"),
    DURABLE_CLAIMS("votes and acknowledgements are sent only after they are synced"),
    SNAPSHOT_FITS("a snapshot contains what was committed up to its index"),
    PROMISE_KEPT("a replica that has acknowledged a lease does not vote before it ends (thesis §6.4.1)"),
    LEASES_APART("while a lease is valid, no other replica becomes leader or commits"),
    FRESH_READS("a read returns everything acknowledged before it started"),
    JOINT_LEFT("the group leaves a joint configuration"),
    PROGRESS("once faults end, the group commits again and all replicas become equal"),
    CORE_SOUND("the core throws no exception");

    private final String rule;

    Invariant(String rule) {
        this.rule = rule;
    }

    @Override
    public String rule() {
        return rule;
    }
}
