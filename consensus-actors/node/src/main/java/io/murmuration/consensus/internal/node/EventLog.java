package io.murmuration.consensus.internal.node;

import io.murmuration.consensus.CoordinationEvent;
import io.murmuration.consensus.CoordinationSettings;
import io.murmuration.consensus.exchange.ReplicaAddress;
import org.slf4j.Logger;

/** Logs what happens to the store. Belongs to the thread of its actor. */
final class EventLog {

    /** Reasons for waiting that end sooner are not logged: every start has some. */
    private static final long LOGGED_AFTER_NANOS = 1_000_000_000L;

    private final Logger log;
    /** The leader that was logged last, and its term. Empty: none was known then. */
    private String leader = "";

    private long term;
    private long replica;

    /** Whether the replica knows its group, which a new one learns with its first state. */
    private boolean hasState;

    private String stoppedBecause = "";
    private String waitingFor = "";
    private long waitingSinceNanos;
    private String loggedReason = "";

    EventLog(Logger log) {
        this.log = log;
    }

    /** Warns of a setting that has no effect on this node. */
    void warnOfUnused(CoordinationSettings settings) {
        boolean observable = settings.role() == CoordinationSettings.Role.VOTER
                && !settings.network().artery();
        if (settings.client().core().endsSessionsOnCrash() && !observable) {
            log.warn("client.end-sessions-on-crash has no effect: it needs role = voter and transport = sockets");
        }
    }

    void add(CoordinationEvent event) {
        if (event instanceof CoordinationEvent.Stopped stopped) {
            if (!stopped.why().equals(stoppedBecause)) {
                log.error("consensus stopped on this node: reason={}", stopped.why());
            }
            stoppedBecause = stopped.why();
        } else if (event instanceof CoordinationEvent.Joined joined) {
            stoppedBecause = "";
            hasState &= joined.replicaId() == replica;
            replica = joined.replicaId();
        } else if (event instanceof CoordinationEvent.QuorumLost && !hasState && !leader.isEmpty()) {
            log.info("this replica waits for the store from the leader; other nodes answer its calls meanwhile");
        } else if (event instanceof CoordinationEvent.QuorumLost lost && stoppedBecause.isEmpty()) {
            log.warn(
                    "no quorum, this node can write nothing: silence={} advice=\"a majority of the voters must run"
                            + " and reach each other\"",
                    lost.since());
        } else if (event instanceof CoordinationEvent.QuorumRegained regained) {
            log.info("quorum regained: after={}", regained.after());
        } else if (event instanceof CoordinationEvent.MembersChanged members) {
            hasState = true;
            log.info(
                    "replicas changed: nodes={} configuration={}",
                    members.replicas().stream()
                            .map(ReplicaAddress::node)
                            .sorted()
                            .toList(),
                    members.configuration());
        } else if (event instanceof CoordinationEvent.LeaderChanged changed) {
            leader(changed);
        }
    }

    private void leader(CoordinationEvent.LeaderChanged changed) {
        if (changed.leader().isEmpty()) {
            if (!leader.isEmpty()) {
                log.info("leader lost: node={} term={}", leader, term);
            }
        } else if (!changed.leader().equals(leader) || changed.term() != term) {
            log.info("leader elected: node={} term={}", changed.leader(), changed.term());
        }
        leader = changed.leader();
        term = changed.term();
    }

    /** The node waits for this; empty if for nothing. */
    void waiting(String why, long nowNanos) {
        waitingFor = why;
        waitingSinceNanos = nowNanos;
    }

    /** The node has joined, which ends the wait that was logged, and still waits for this. */
    void joined(String why) {
        waitingFor = why;
        loggedReason = "";
    }

    /** Logs a reason for waiting that has lasted. */
    void tick(long nowNanos) {
        if (!isSettled() && nowNanos - waitingSinceNanos >= LOGGED_AFTER_NANOS) {
            loggedReason = waitingFor;
            if (waitingFor.isEmpty()) {
                log.info("no longer waiting");
            } else {
                log.info("waiting: reason={}", waitingFor);
            }
        }
    }

    /** Returns whether ticks log nothing until the next call of another method. */
    boolean isSettled() {
        return waitingFor.equals(loggedReason);
    }
}
