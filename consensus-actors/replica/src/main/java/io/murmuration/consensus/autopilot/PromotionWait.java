package io.murmuration.consensus.autopilot;

import io.murmuration.consensus.autopilot.ReplicaInfo.Tenure;
import io.murmuration.consensus.autopilot.Step.HandOver;
import io.murmuration.consensus.autopilot.Step.Reseat;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.exchange.GroupStatus.ReplicaStatus;
import io.murmuration.membership.member.MembershipView;
import java.util.ArrayList;
import java.util.List;

/**
 * Decides whether a new learner waits for its vote before it is ready. It waits while the group
 * lacks voters that stay, and the steps of the {@link Autopilot} lead to its promotion once it has
 * caught up. It never waits for another learner to catch up.
 *
 * <p>Single-threaded.
 */
public final class PromotionWait {

    /** The result for the learner. */
    public enum Advice {
        /** It votes, or its vote is not needed. */
        READY,
        WAIT,
        /** Its vote seems needed, but neither it nor the group makes progress. */
        STALLED
    }

    /** The leader may see other members, or run another release. It takes a step every second. */
    private static final long PATIENCE_NANOS = 15_000_000_000L;

    private final AbsenceTracker absenceTracker = new AbsenceTracker();
    private List<Long> voters = List.of();
    private long leastLag = Long.MAX_VALUE;
    private long progressNanos;

    /**
     * Advises the node of a replica.
     *
     * @param status of the store's leader, whose autopilot is not paused
     * @param goal of that autopilot
     */
    public Advice advise(long replica, GroupStatus status, MembershipView view, Goal goal, long nowNanos) {
        List<Long> active = status.replicas().stream()
                .filter(ReplicaStatus::active)
                .map(PromotionWait::id)
                .toList();
        absenceTracker.observe(status.replicas().stream().map(PromotionWait::id).toList(), active::contains, nowNanos);
        ReplicaStatus own = status.replicas().stream()
                .filter(each -> id(each) == replica && !votes(each))
                .findFirst()
                .orElse(null);
        if (own == null) {
            return Advice.READY;
        }
        List<ReplicaStatus> replicas = new ArrayList<>(status.replicas());
        replicas.set(
                replicas.indexOf(own),
                new ReplicaStatus(own.address(), own.role(), status.commitIndex(), true, "replicate"));
        GroupView caughtUp = GroupView.of(status.with(replicas, status.level()), view, absenceTracker, goal, true);
        GroupView expected = withSilentVotersGone(caughtUp, active);
        if (!lacksVoters(expected, goal) || !isPromoted(replica, expected, goal)) {
            return Advice.READY;
        }
        noteProgress(status, status.commitIndex() - own.matchIndex(), nowNanos);
        return nowNanos - progressNanos < PATIENCE_NANOS ? Advice.WAIT : Advice.STALLED;
    }

    /**
     * A transient voter that the leader does not hear returns or is replaced within seconds. A new
     * node cannot tell which: it may never have known that member.
     */
    private static GroupView withSilentVotersGone(GroupView group, List<Long> active) {
        List<ReplicaInfo> replicas = new ArrayList<>();
        for (ReplicaInfo each : group.replicaInfos()) {
            Tenure tenure = each.tenure();
            if (each.voter()
                    && tenure.isTransient()
                    && each.replica() != group.leader()
                    && !active.contains(each.replica())) {
                Tenure gone = new Tenure(tenure.leaves(), true, true, tenure.named());
                replicas.add(new ReplicaInfo(
                        each.replica(), each.node(), each.zone(), true, each.mayVote(), false, 1, gone));
            } else {
                replicas.add(each);
            }
        }
        return new GroupView(group.leader(), replicas, group.coming(), group.wanted());
    }

    private void noteProgress(GroupStatus status, long lag, long nowNanos) {
        List<Long> now = status.replicas().stream()
                .filter(PromotionWait::votes)
                .map(PromotionWait::id)
                .toList();
        if (lag < leastLag || !now.equals(voters)) {
            leastLag = Math.min(lag, leastLag);
            voters = now;
            progressNanos = nowNanos;
        }
    }

    private static boolean lacksVoters(GroupView group, Goal goal) {
        long staying = group.replicaInfos().stream()
                .filter(each -> each.voter() && each.stays())
                .count();
        return staying < goal.voters();
    }

    /** Plays the steps of the autopilot, which come to an end while no replica joins or leaves. */
    private static boolean isPromoted(long replica, GroupView from, Goal goal) {
        GroupView group = from;
        for (int left = 4 * from.replicaInfos().size(); left > 0; left--) {
            Step step = Autopilot.decide(group, goal).step();
            if (step == null) {
                return false;
            } else if (step instanceof Reseat reseat && reseat.promote() == replica) {
                return true;
            }
            group = after(step, group);
        }
        return false;
    }

    private static GroupView after(Step step, GroupView group) {
        if (step instanceof HandOver handOver) {
            return new GroupView(handOver.to(), group.replicaInfos(), group.coming(), group.wanted());
        }
        Reseat reseat = (Reseat) step;
        List<ReplicaInfo> replicas = group.replicaInfos().stream()
                .filter(each -> each.replica() != reseat.remove())
                .map(each -> new ReplicaInfo(
                        each.replica(),
                        each.node(),
                        each.zone(),
                        each.replica() == reseat.promote() || (each.voter() && each.replica() != reseat.demote()),
                        each.mayVote(),
                        each.caughtUp(),
                        each.absentNanos(),
                        each.tenure()))
                .toList();
        return new GroupView(group.leader(), replicas, group.coming(), group.wanted());
    }

    private static long id(ReplicaStatus replica) {
        return replica.address().replica();
    }

    private static boolean votes(ReplicaStatus replica) {
        return !replica.role().equals("learner");
    }
}
