package io.murmuration.consensus.autopilot;

import io.murmuration.consensus.autopilot.DecommissionPlan.Deed;
import io.murmuration.consensus.autopilot.DecommissionPlan.Leaver;
import io.murmuration.consensus.autopilot.DecommissionPlan.Silence;
import io.murmuration.consensus.autopilot.DecommissionPlan.Step;
import io.murmuration.consensus.bootstrap.Fleet;
import io.murmuration.consensus.bootstrap.NodeAdvertisement.Stage;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.exchange.GroupStatus.ReplicaStatus;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MemberState;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides how long a node that stops waits for its replica of one group to be relieved. The node
 * advertises that it leaves, and the leader's {@link Autopilot} makes the changes, so that nodes
 * that leave together take turns. A transient node makes them itself only if the leader does not.
 *
 * <p>Each step follows from the leader's latest status. {@link Deed#NOTHING} lets the replica stop,
 * and {@link Deed#ALONE} makes it the last voter of its group.
 */
public final class Departure {

    /** A learner stays until gossip has told the leader, which could promote it otherwise. */
    private static final long HEARD_NANOS = 600_000_000L;

    /** The node gives up when there has been no sign of a majority for this long. */
    private static final long LEADERLESS_NANOS = 5_000_000_000L;

    /** A node that is expected back loses nothing if it gives up sooner. */
    private static final long LEADERLESS_LASTING_NANOS = 1_000_000_000L;

    /** After its patience, a transient node has this long to remove its replica itself. */
    private static final long OWN_STEPS_NANOS = 2_000_000_000L;

    /**
     * Without backups, a node that gives up saves nothing. So it goes on for this long after a
     * change of the voters, whatever its patience. That lasts through a slow election.
     */
    private static final long PERSISTENCE_NANOS = 10_000_000_000L;

    /** A voter waits this long for gossip about a learner that it does not know. */
    private static final long STRANGER_NANOS = 3_000_000_000L;

    /** The last voter waits such a part of its patience for a member that may be starting. */
    private static final int PART_FOR_STARTS = 3;

    /** Gossip gets at most such a part of the patience to tell which voters leave. */
    private static final int PART_FOR_GOSSIP = 8;

    /** After that time, so many more changes of the leader show that gossip fails. */
    private static final int RESTLESS_CHANGES = 6;

    /** The same for a node whose patience has ended. */
    private static final int RESTLESS_CHANGES_IF_LATE = 2;

    private static final Step STOP = new Step(Deed.NOTHING, 0);

    private final long replica;
    private final boolean isTransient;
    private final boolean lacksBackups;
    private final long beganNanos;
    private final long patienceNanos;
    private final Silence silence = new Silence(Duration.ofSeconds(1));

    /** The nodes whose replicas were present and stayed, at some time since this one leaves. */
    private final TreeSet<String> stayers = new TreeSet<>();

    private long untilNanos;
    private long answeredNanos;

    /** When the voters have last changed, or the node has begun to leave. */
    private long changedNanos;

    /** The longest log of a learner that has not caught up. */
    private long heirIndex;

    /** The leader's last entry when it first seemed that the replica may stop; 0 = it may not. */
    private long settledIndex;

    private List<Long> lastVoters = List.of();
    private String why = "";
    private boolean removed;
    private boolean awaitsMember;
    private long term;
    private int leaderChanges;
    private boolean isRestless;
    private boolean hasHadLastChance;

    /** Since when gossip takes all heirs for dead, although one answers the leader; else null. */
    private @Nullable Long disownedNanos;

    /** The heir that keeps answering the leader while gossip takes it for dead; 0 = none. */
    private long disowned;

    /**
     * @param lacksBackups whether the replica is of a transient store without an arbiter
     * @param patienceNanos for how long it waits for other nodes
     */
    public Departure(long replica, boolean isTransient, boolean lacksBackups, long nowNanos, long patienceNanos) {
        this.replica = replica;
        this.isTransient = isTransient;
        this.lacksBackups = lacksBackups;
        beganNanos = nowNanos;
        answeredNanos = nowNanos;
        changedNanos = nowNanos;
        this.patienceNanos = patienceNanos;
        untilNanos = nowNanos + patienceNanos;
    }

    /** Returns what the node waits for, or why it gave up; empty after a handover. */
    public String why() {
        return why;
    }

    /** Returns whether the leader has confirmed that the replica is no longer in the group. */
    public boolean isRemoved() {
        return removed;
    }

    /** Returns whether the last step was to wait for a member that may never become an heir. */
    public boolean awaitsMember() {
        return awaitsMember;
    }

    /** Membership shows that most voters may answer, so the leader may only be slow. */
    public void majorityLives(long nowNanos) {
        answeredNanos = nowNanos;
    }

    /**
     * Restarts the time limit if all voters leave while this voter's heir receives the state. Only
     * a group without backups needs this. Returns whether it has restarted the limit.
     *
     * @param replicas of the leader's status
     */
    public boolean extendForHeir(List<ReplicaStatus> replicas, GroupView group, long nowNanos) {
        ReplicaInfo own = group.replica(replica);
        if (hasDisownedHeir(group)
                || own == null
                || !own.voter()
                || group.replicaInfos().stream().anyMatch(any -> any.voter() && any.stays())) {
            return false;
        }
        List<Long> behind = group.heirsOf(own).stream()
                .filter(heir -> !heir.caughtUp())
                .map(ReplicaInfo::replica)
                .toList();
        boolean advances = false;
        for (ReplicaStatus each : replicas) {
            if (each.active() && behind.contains(each.address().replica())) {
                advances |= each.state().equals("snapshot") || each.matchIndex() > heirIndex;
                heirIndex = Math.max(heirIndex, each.matchIndex());
            }
        }
        untilNanos = advances ? nowNanos + patienceNanos : untilNanos;
        return advances;
    }

    /**
     * Notes a change of the voters, and returns whether that may keep the node beyond its patience.
     * Voters leave one at a time, and those that give up early take the majority with them.
     */
    public boolean extendForChange(GroupView group, long nowNanos) {
        List<Long> voters = group.replicaInfos().stream()
                .filter(ReplicaInfo::voter)
                .map(ReplicaInfo::replica)
                .sorted()
                .toList();
        boolean hasChanged = !lastVoters.isEmpty() && !voters.equals(lastVoters);
        lastVoters = voters;
        if (hasChanged) {
            changedNanos = nowNanos;
            untilNanos = nowNanos - untilNanos > 0 ? nowNanos : untilNanos;
        }
        return hasChanged && untilNanos - nowNanos < PERSISTENCE_NANOS;
    }

    /** No leader has answered. Returns the next step. */
    public Step unanswered(long nowNanos) {
        why = "no leader answers";
        long most = isTransient ? LEADERLESS_NANOS : LEADERLESS_LASTING_NANOS;
        return nowNanos - answeredNanos >= most || isOver(nowNanos) ? STOP : new Step(Deed.WAIT, 0);
    }

    /**
     * Returns the next step.
     *
     * @param status of the leader, taken after a linearizable read
     * @param group that status, with the members as this node sees them
     * @param paused whether the autopilot is paused
     */
    public Step next(GroupStatus status, GroupView group, Fleet fleet, boolean paused, long nowNanos) {
        answeredNanos = nowNanos;
        why = "";
        awaitsMember = false;
        ReplicaInfo own = group.replica(replica);
        removed = own == null;
        long gossipNanos = Math.min(STRANGER_NANOS, patienceNanos / PART_FOR_GOSSIP);
        leaderChanges += status.term() != term && nowNanos - beganNanos >= gossipNanos ? 1 : 0;
        term = status.term();
        isRestless |= isTransient
                && leaderChanges >= (nowNanos - untilNanos < 0 ? RESTLESS_CHANGES : RESTLESS_CHANGES_IF_LATE);
        Step step;
        if (own == null) {
            step = STOP;
        } else if (isTransient) {
            lookForDisowned(status, group, nowNanos);
            boolean byItself = paused || isOld(status) || isRestless() || hasDisownedHeir(group);
            step = forGood(status, group, fleet, byItself, nowNanos);
        } else {
            step = paused || isOld(status) ? STOP : expectedBack(group, own, nowNanos);
        }
        if (own != null && own.voter() && !paused && (step.deed() == Deed.NOTHING || step.deed() == Deed.ALONE)) {
            step = afterStrangers(group, fleet, step, nowNanos);
        }
        if (step.deed() != Deed.NOTHING) {
            settledIndex = 0;
            if (step.deed() == Deed.ALONE && nowNanos - untilNanos > 0) {
                // The node still runs, so an heir may yet be promoted. That handover gets its time.
                untilNanos = nowNanos;
            }
            return step.deed() != Deed.ALONE && isOver(nowNanos) ? STOP : step;
        }
        // A joint configuration needs its former voters until the entry that ends it is applied.
        boolean settled = settledIndex != 0 && status.appliedIndex() >= settledIndex;
        settledIndex = settledIndex == 0 ? status.lastIndex() : settledIndex;
        return settled || isOver(nowNanos) ? STOP : waitFor("the group completes a change");
    }

    private void lookForDisowned(GroupStatus status, GroupView group, long nowNanos) {
        List<ReplicaInfo> answering = status.replicas().stream()
                .filter(each -> each.active() && GroupView.hasCaughtUp(each, status.commitIndex(), false))
                .flatMap(each -> Stream.ofNullable(group.replica(each.address().replica())))
                .filter(each -> each.stays() && each.mayVote())
                .toList();
        if (answering.isEmpty() || answering.stream().anyMatch(ReplicaInfo::caughtUp)) {
            disownedNanos = null;
        } else if (disownedNanos == null) {
            disownedNanos = nowNanos;
        } else if (nowNanos - disownedNanos >= STRANGER_NANOS) {
            // The leader counts a replica that has really died as heard for only a second.
            disowned = answering.get(0).replica();
        }
    }

    private boolean hasDisownedHeir(GroupView group) {
        ReplicaInfo heir = group.replica(disowned);
        return heir != null && heir.stays();
    }

    /**
     * Returns whether voters have passed the lead back and forth, as each thinks that the other one
     * stays. No replica can be removed meanwhile, so the autopilot must stop that.
     */
    public boolean isRestless() {
        return isRestless;
    }

    /**
     * Returns the step of a voter whose group has no backups. The only voter promotes a learner
     * that has caught up rather than end the group, also if membership takes that node for dead.
     */
    public Step withoutBackups(Step planned, GroupStatus status, GroupView group, long nowNanos) {
        ReplicaInfo own = group.replica(replica);
        boolean ends = planned.deed() == Deed.ALONE;
        // A leader that was just elected has not heard its learners, and refuses to promote them.
        boolean isEarly = persists(nowNanos);
        boolean isDue =
                ends ? !hasHadLastChance : planned.deed() == Deed.WAIT && nowNanos - beganNanos >= STRANGER_NANOS;
        if (!isDue
                || own == null
                || group.replicaInfos().stream().anyMatch(each -> each.voter() && !each.equals(own))) {
            return planned;
        }
        for (ReplicaStatus each : status.replicas()) {
            ReplicaInfo heir = group.replica(each.address().replica());
            if (heir != null
                    && group.heirsOf(own).contains(heir)
                    && (ends || !heir.caughtUp())
                    && each.active()
                    && GroupView.hasCaughtUp(each, status.commitIndex(), false)) {
                hasHadLastChance |= ends && !isEarly;
                return new Step(Deed.PROMOTE, heir.replica());
            }
        }
        return ends && isEarly && (!group.heirsOf(own).isEmpty() || group.coming() > 0)
                ? waitFor("another instance catches up, to take the place of this one")
                : planned;
    }

    private boolean isOver(long nowNanos) {
        return nowNanos - untilNanos >= (isTransient ? OWN_STEPS_NANOS : 0) && !persists(nowNanos);
    }

    private boolean persists(long nowNanos) {
        return lacksBackups && nowNanos - changedNanos < PERSISTENCE_NANOS;
    }

    /** Returns whether the leader runs a release that does not relieve nodes. */
    private static boolean isOld(GroupStatus status) {
        return status.replicas().stream()
                .map(ReplicaStatus::address)
                .anyMatch(each -> each.replica() == status.leader() && each.level() < FeatureLevel.HANDOVER);
    }

    private Step expectedBack(GroupView group, ReplicaInfo own, long nowNanos) {
        if (!own.voter()) {
            return nowNanos - beganNanos < HEARD_NANOS ? waitFor("the leader learns that this node leaves") : STOP;
        }
        if (group.isSurplus(own)) {
            return waitFor("this node becomes a learner");
        }
        List<ReplicaInfo> heirs = group.heirsOf(own);
        return heirs.isEmpty() ? STOP : waitFor(heirs.get(0).name() + " takes the place of this node");
    }

    private Step forGood(GroupStatus status, GroupView group, Fleet fleet, boolean byItself, long nowNanos) {
        boolean late = nowNanos - untilNanos >= 0;
        List<ReplicaInfo> voters =
                group.replicaInfos().stream().filter(ReplicaInfo::voter).toList();
        boolean only = voters.size() == 1 && voters.get(0).replica() == replica;
        List<ReplicaInfo> heirs = group.heirsOf(voters.get(0));
        group.replicaInfos().stream().filter(ReplicaInfo::stays).forEach(each -> stayers.add(each.node()));
        if (only && (late || (heirs.isEmpty() && group.coming() == 0))) {
            return late ? new Step(Deed.ALONE, 0) : afterOthers(fleet, status.clusterId(), nowNanos);
        }
        if (late || (byItself && !(only && heirs.isEmpty()))) {
            Step step = DecommissionPlan.next(
                    status, new Leaver(replica, true, new TreeSet<>()), silence.gone(status, nowNanos));
            why = "this node removes its replica";
            return switch (step.deed()) {
                case PROMOTE ->
                    heirs.isEmpty() ? step : new Step(Deed.PROMOTE, heirs.get(0).replica());
                case TRANSFER -> passLead(status, group, late);
                case REMOVE -> step;
                default -> new Step(Deed.WAIT, 0);
            };
        }
        if (!heirs.isEmpty() && !heirs.get(0).caughtUp()) {
            return waitFor(heirs.get(0).name() + " catches up, to take the place of this node");
        }
        return waitFor(
                heirs.isEmpty() && group.coming() > 0
                        ? "another instance gets a replica, to take the place of this one"
                        : "the leader removes the replica of this node");
    }

    /**
     * Voters that all leave would pass the lead back and forth. So the one with the lowest id keeps
     * it until the others have removed themselves. If it is late, it removes them, which unlike its
     * own removal costs no election.
     */
    private Step passLead(GroupStatus status, GroupView group, boolean late) {
        List<ReplicaInfo> others = status.replicas().stream()
                .filter(each -> each.active() && each.address().replica() != replica)
                .flatMap(each -> Stream.ofNullable(group.replica(each.address().replica())))
                .filter(ReplicaInfo::voter)
                .sorted(Comparator.comparingLong(ReplicaInfo::replica))
                .toList();
        long toRemove = others.stream()
                .filter(each -> each.tenure().leaves() && each.tenure().isTransient())
                .mapToLong(ReplicaInfo::replica)
                .findFirst()
                .orElse(replica);
        return others.stream()
                .filter(each -> each.stays() && !isRestless())
                .findFirst()
                .or(() ->
                        others.stream().filter(each -> each.replica() < replica).findFirst())
                .map(next -> new Step(Deed.TRANSFER, next.replica()))
                .orElseGet(() -> late || isRestless()
                        ? new Step(Deed.REMOVE, toRemove)
                        : waitFor("the other voters that leave remove their replicas"));
    }

    /** A learner may join the group before gossip has told this node whether it may vote. */
    private Step afterStrangers(GroupView group, Fleet fleet, Step step, long nowNanos) {
        if (nowNanos - beganNanos < STRANGER_NANOS && nowNanos - untilNanos < 0) {
            for (ReplicaInfo each : group.replicaInfos()) {
                if (!each.voter() && each.caughtUp() && !each.mayVote() && fleet.named(each.node()) == null) {
                    return waitFor("this node learns whether " + each.name() + " can take its place");
                }
            }
        }
        return step;
    }

    /** The last voter serves the instances that stop with it, until they have ended. */
    private Step afterOthers(Fleet fleet, long cluster, long nowNanos) {
        for (Member each : fleet.undeclared()) {
            if (nowNanos - beganNanos < patienceNanos / PART_FOR_STARTS
                    && !each.name().equals(fleet.self())) {
                awaitsMember = true;
                return waitFor(each.name() + " could take the place of this node, if it starts consensus");
            }
        }
        for (Fleet.Instance each : fleet.instances()) {
            if (each.member().state() == MemberState.DEAD
                    && each.stage() == Stage.STAYING
                    && stayers.contains(each.name())) {
                awaitsMember = true;
                return waitFor(each.name() + " could take the place of this node, and may only be paused");
            }
            if (each.member().isLive()
                    && each.advertisement().clusterId() == cluster
                    && (each.stage() == Stage.LEAVING || each.stage() == Stage.OUT)
                    && !each.name().equals(fleet.self())) {
                return waitFor("this node is the last voter, and serves " + each.name() + " until that has ended");
            }
        }
        return new Step(Deed.ALONE, 0);
    }

    private Step waitFor(String what) {
        why = what;
        return new Step(Deed.WAIT, 0);
    }
}
