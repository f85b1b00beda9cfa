package io.murmuration.lab.swim;

import io.murmuration.membership.member.MemberState;
import io.murmuration.membership.member.MembershipEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Counts running members that were suspected or declared dead. A member that several nodes consider
 * dead counts once, until none of them does any more.
 *
 * <p>During a scripted cut, each side rightly declares the other dead. Such failures are counted
 * separately while the cut lasts and for {@link #GRACE} after it. Failures of members of the
 * observer's own side are still false.
 */
public final class FalseAlarms {

    /** How long after the end of a cut the other side may still be declared dead because of it. */
    public static final Duration GRACE = Duration.ofMinutes(1);

    private static final int MAX_KEPT = 200;

    /**
     * A running member was declared dead.
     *
     * @param subjectPaused whether it had just paused for seconds
     */
    public record FalseDeath(
            long atNanos,
            String observer,
            String subject,
            boolean subjectPaused,
            MembershipEvent.MemberFailed verdict) {}

    private final SwimCluster cluster;
    private final VirtualNetwork network;
    private final boolean[] consideredDead;
    private final boolean[] suspected;
    private final int[] lastSide;
    private final boolean[] cutOneWay;
    private final Map<Integer, int[]> sidesAtLeave = new HashMap<>();
    private final List<FalseDeath> kept = new ArrayList<>();
    private long excusedUntilNanos = -1;
    private long deaths;
    private long holders;
    private long suspicions;
    private long ownSideFailures;
    private long otherSideFailures;
    private long failedAfterGoodbye;

    FalseAlarms(SwimCluster cluster, VirtualNetwork network, int capacity) {
        this.cluster = cluster;
        this.network = network;
        consideredDead = new boolean[capacity];
        suspected = new boolean[capacity];
        lastSide = new int[capacity];
        cutOneWay = new boolean[capacity];
    }

    /** Records that a scripted partition began. The network knows the sides. */
    void partitioned() {
        excusedUntilNanos = Long.MAX_VALUE;
        for (int i = 0; i < lastSide.length; i++) {
            lastSide[i] = network.sideOf(i);
        }
    }

    /** Records a scripted one-way cut from or to {@code node}. */
    void cutOneWay(int node) {
        excusedUntilNanos = Long.MAX_VALUE;
        cutOneWay[node] = true;
    }

    /** Records that all scripted cuts have ended. */
    void healed(long nowNanos) {
        excusedUntilNanos = nowNanos + GRACE.toNanos();
    }

    /**
     * Records that {@code node} has left. Nodes that are cut off from it now may not learn of it.
     */
    void left(int node) {
        sidesAtLeave.put(node, lastSide.clone());
    }

    private boolean couldLearnOfLeave(int observer, int subject) {
        int[] sides = sidesAtLeave.get(subject);
        boolean oneSide = sides == null || sides[observer] == sides[subject];
        return cluster.goodbyesHeard(subject) > 0 && oneSide && !cutOneWay[observer] && !cutOneWay[subject];
    }

    void restarted(int node) {
        consideredDead[node] = false;
        suspected[node] = false;
    }

    void changed(int observer, int subject, MembershipEvent.MemberChanged event) {
        if (event.member().id().uid() != cluster.currentUid(subject)) {
            return;
        }
        if (event instanceof MembershipEvent.MemberFailed failed) {
            failed(observer, subject, failed);
        } else if (event instanceof MembershipEvent.MemberSuspected) {
            if (isRunning(subject) && !isExcused(observer, subject) && !suspected[subject]) {
                suspected[subject] = true;
                suspicions++;
            }
        } else if (event.member().state() == MemberState.ALIVE) {
            consideredDead[subject] &= cluster.count(subject, MemberState.DEAD) > 0;
            suspected[subject] &= cluster.count(subject, MemberState.SUSPECT) > 0;
        }
    }

    private void failed(int observer, int subject, MembershipEvent.MemberFailed verdict) {
        if (cluster.status(subject) == SwimCluster.Status.LEFT && couldLearnOfLeave(observer, subject)) {
            failedAfterGoodbye++;
        }
        if (!isRunning(subject)) {
            return;
        }
        if (isExcused(observer, subject)) {
            otherSideFailures++;
            return;
        }
        holders++;
        if (inCut() && !cluster.pausedLately(subject)) {
            ownSideFailures++;
        }
        if (!consideredDead[subject]) {
            consideredDead[subject] = true;
            deaths++;
        }
        if (kept.size() < MAX_KEPT) {
            kept.add(new FalseDeath(
                    cluster.simulation().nowNanos(),
                    SwimCluster.name(observer),
                    SwimCluster.name(subject),
                    cluster.pausedLately(subject),
                    verdict));
        }
    }

    private boolean isRunning(int subject) {
        return cluster.runs(subject) && cluster.status(subject) != SwimCluster.Status.LEAVING;
    }

    private boolean inCut() {
        return cluster.simulation().nowNanos() < excusedUntilNanos;
    }

    private boolean isExcused(int observer, int subject) {
        return inCut() && (lastSide[observer] != lastSide[subject] || cutOneWay[subject] || cutOneWay[observer]);
    }

    /** Returns how often a running member was declared dead by any node. */
    public long deaths() {
        return deaths;
    }

    /** Returns how often a running member was declared dead, each observer counted. */
    public long holders() {
        return holders;
    }

    /** Returns how often a running member was suspected by any node. */
    public long suspicions() {
        return suspicions;
    }

    /**
     * Returns how many failures of members of the observer's own side were published during and
     * after cuts, except those of members that had just paused for seconds.
     */
    public long ownSideFailures() {
        return ownSideFailures;
    }

    /** Returns how many failures of members of the other side were published. Those are correct. */
    public long otherSideFailures() {
        return otherSideFailures;
    }

    /**
     * Returns how often a member was reported as failed after other nodes had acknowledged that it
     * left. Reports of nodes that a cut kept from learning it do not count.
     */
    public long failedAfterGoodbye() {
        return failedAfterGoodbye;
    }

    /** Returns the first failures counted by {@link #holders}, for analysis. */
    public List<FalseDeath> kept() {
        return Collections.unmodifiableList(kept);
    }
}
