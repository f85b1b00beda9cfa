package io.murmuration.lab.raft;

import io.murmuration.consensus.raft.Raft;
import io.murmuration.consensus.raft.RaftMessage;
import io.murmuration.consensus.raft.RaftMessage.Heartbeat;

/**
 * The leases that one replica has acknowledged, across all its restarts. Until a lease ends, the
 * replica votes for no candidate (thesis §6.4.1). Only time ends it, not a restart, a hint or a
 * leadership transfer.
 */
final class LeasePromise {

    private final String name;
    private boolean acknowledged;
    private long untilNanos;
    private long term;
    private long vote;

    LeasePromise(String name) {
        this.name = name;
    }

    /** Called before the core processes an input. */
    void before(Raft core) {
        term = core.term();
        vote = core.vote();
    }

    /** Called after the core has processed an input, with the time of its clock. */
    void after(Raft core, long nowNanos) {
        boolean votes = core.vote() != 0 && (core.vote() != vote || core.term() != term);
        Invariant.PROMISE_KEPT.require(
                !votes || !acknowledged || nowNanos - untilNanos >= 0,
                () -> name + " votes for r" + core.vote() + " in term " + core.term() + ", "
                        + (untilNanos - nowNanos) / 1_000 + " us before its lease ends");
    }

    /** Called after the core has processed a message, with the time of its clock. */
    void received(RaftMessage message, Raft core, long nowNanos) {
        if (message instanceof Heartbeat heartbeat
                && heartbeat.leaseNanos() > 0
                && heartbeat.term() == core.term()
                && heartbeat.from() == core.leader()) {
            long until = nowNanos + heartbeat.leaseNanos();
            untilNanos = acknowledged && untilNanos - until > 0 ? untilNanos : until;
            acknowledged = true;
        }
    }
}
