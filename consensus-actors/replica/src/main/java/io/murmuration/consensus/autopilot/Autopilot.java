package io.murmuration.consensus.autopilot;

import io.murmuration.consensus.autopilot.Step.HandOver;
import io.murmuration.consensus.autopilot.Step.Reseat;
import io.murmuration.consensus.bootstrap.ArbiterMark;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides the next step. The same {@link GroupView} and {@link Goal} always give the same decision.
 *
 * <p>A step is proposed only if the voters before and after it both have a majority that responds
 * and has caught up. The conditions are checked in this order:
 *
 * <ol>
 *   <li>The node of a voter leaves: a learner that has caught up replaces it. A transient voter is
 *       removed, also if no other can take its place. A leader transfers its leadership first.
 *   <li>The leader cannot use the arbiter, and another replica can: that becomes a voter, and
 *       leads if the leader has never found the record. Only absent ones are replaced meanwhile.
 *   <li>There are more voters than configured: one becomes a learner, or is removed if it has been
 *       absent for too long.
 *   <li>A voter has left, is gone or was absent for too long: a learner replaces it in the same
 *       change, so that the number of voters neither drops nor becomes even.
 *   <li>The node of a voter may no longer vote: a learner replaces it, and it becomes a learner. A
 *       leader transfers its leadership first.
 *   <li>There are fewer voters than configured: a learner is promoted, once enough learners have
 *       caught up that the number of voters does not stay even.
 *   <li>Only two transient members can vote: they are the two voters if they share an arbiter, and
 *       one becomes a learner if their arbiters differ or only one has any.
 *   <li>The loss of one zone would leave no majority: a learner in another zone replaces a voter in
 *       that zone.
 *   <li>A learner has been absent for too long, or is transient and leaves: it is removed.
 * </ol>
 *
 * <p>If fewer members may vote than voters are configured, only transient voters grow in number.
 * While no replica joins or leaves, the steps come to an end.
 */
public final class Autopilot {

    private static final Comparator<ReplicaInfo> LONGEST_AWAY =
            Comparator.comparingLong(ReplicaInfo::absentNanos).reversed();

    private final GroupView groupView;
    private final Goal goal;
    private final boolean onlyReplaces;
    private final List<ReplicaInfo> voters = new ArrayList<>();
    private final List<ReplicaInfo> learners = new ArrayList<>();
    private final List<ReplicaInfo> spares = new ArrayList<>();
    private final Zones zones;
    private final List<String> notes = new ArrayList<>();
    private String reason = "";

    private Autopilot(GroupView groupView, Goal goal, boolean onlyReplaces) {
        this.groupView = groupView;
        this.goal = goal;
        this.onlyReplaces = onlyReplaces;
        for (ReplicaInfo replicaInfo : groupView.replicaInfos()) {
            (replicaInfo.voter() ? voters : learners).add(replicaInfo);
        }
        for (ReplicaInfo learner : learners) {
            // The leader replaces a node's former replica by its new one without the autopilot.
            boolean voted = voters.stream().anyMatch(each -> each.node().equals(learner.node()));
            if (learner.mayVote() && learner.caughtUp() && learner.stays() && !voted) {
                spares.add(learner);
            }
        }
        zones = new Zones(voters, groupView.replicaInfos());
    }

    /** Returns the next step. */
    public static Decision decide(GroupView groupView, Goal goal) {
        return new Autopilot(groupView, goal, false).decide();
    }

    /**
     * Returns the next step for a group whose voters others choose: it only replaces or removes
     * replicas that have been absent for too long.
     */
    static Decision replace(GroupView groupView, Goal goal) {
        return new Autopilot(groupView, goal, true).decide();
    }

    private Decision decide() {
        int healthy = 0;
        for (ReplicaInfo voter : voters) {
            healthy += voter.caughtUp() ? 1 : 0;
        }
        int spareVoters = healthy - voters.size() / 2 - 1;
        Step step = null;
        if (spareVoters < 0) {
            notes.add("only " + healthy + " of " + voters.size()
                    + " voters respond and have caught up: no change is made without a majority");
        } else if (groupView.isPair()) {
            notes.add("2 voters and an arbiter, 1 may fail");
            step = step();
        } else {
            notes.add(voters.size() + (voters.size() == 1 ? " voter, " : " voters, ")
                    + (spareVoters == 0 ? "none" : spareVoters) + " may fail");
            step = step();
        }
        String said = step == null ? String.join("; ", new LinkedHashSet<>(notes)) : reason;
        return new Decision(
                step,
                said,
                onlyReplaces || groupView.isAnyLeaving()
                        ? List.of()
                        : new HealthWarnings(groupView, goal, zones).list(step != null));
    }

    private @Nullable Step step() {
        Step step = onlyReplaces ? null : relieve();
        ReplicaInfo better = onlyReplaces ? null : betterLeader();
        if (onlyReplaces || better != null) {
            step = step == null && better != null ? raise(better) : step;
            step = step == null ? replaceAbsent() : step;
            return step == null ? forget() : step;
        }
        step = step == null ? shrink() : step;
        step = step == null ? replaceAbsent() : step;
        step = step == null ? replaceUnwanted() : step;
        step = step == null ? grow() : step;
        step = step == null ? pair() : step;
        step = step == null ? spread() : step;
        return step == null ? forget() : step;
    }

    /** The leader is last, so that its successor can be one of the new voters. */
    private @Nullable Step relieve() {
        List<ReplicaInfo> leaving = new ArrayList<>(voters);
        leaving.removeIf(voter -> !voter.tenure().leaves() || voter.isAbsent());
        leaving.sort(Comparator.comparing(voter -> voter.replica() == groupView.leader()));
        // A voter that leaves still answers, so one that does not has the first claim to a spare.
        Step step = leaving.isEmpty() ? null : replaceAbsent();
        for (int i = 0; i < leaving.size() && step == null; i++) {
            step = relieve(leaving.get(i));
        }
        return step;
    }

    private @Nullable Step relieve(ReplicaInfo voter) {
        boolean leads = voter.replica() == groupView.leader();
        ReplicaInfo spare = groupView.isSurplus(voter) && voters.size() > goal.voters() ? null : heir(voter);
        if (spare != null && !leads && isSafe(leave(spare.replica(), voter))) {
            return because(
                    leave(spare.replica(), voter),
                    spare.name() + " takes the place of " + voter.name() + ", which leaves");
        }
        boolean forGood = voter.tenure().isTransient()
                && groupView.coming() == 0
                && groupView.heirsOf(voter).isEmpty();
        if (spare == null && !forGood && !groupView.isSurplus(voter)) {
            notes.add(voter.name() + " leaves, and no learner can take its place yet");
            return null;
        }
        ReplicaInfo successor = successor();
        if (leads && successor != null) {
            return because(
                    new HandOver(successor.replica()),
                    successor.name() + " becomes the leader: " + voter.name() + " leaves");
        } else if (leads && spare != null && isSafe(new Reseat(spare.replica(), 0, 0))) {
            return because(
                    new Reseat(spare.replica(), 0, 0), spare.name() + " becomes a voter: " + voter.name() + " leaves");
        } else if (!leads && isSafe(leave(0, voter))) {
            String verb = voter.tenure().isTransient() ? " is removed" : " becomes a learner";
            return because(leave(0, voter), voter.name() + verb + ": it leaves");
        }
        return forGood ? removeGone(voter) : null;
    }

    /** The voters that stay would have no majority beside one that is gone. */
    private @Nullable Step removeGone(ReplicaInfo leaving) {
        for (ReplicaInfo voter : voters) {
            if (isGone(voter) && isSafe(leave(0, voter))) {
                return because(
                        leave(0, voter), voter.name() + " is removed: it is gone, and " + leaving.name() + " leaves");
            }
        }
        return null;
    }

    /** Returns a replica that uses the arbiter, if the leader does not. Voters come first. */
    private @Nullable ReplicaInfo betterLeader() {
        ReplicaInfo leader = groupView.replica(groupView.leader());
        if (leader == null || !leader.tenure().isTransient() || !leader.stays() || leader.usesArbiter()) {
            return null;
        }
        List<ReplicaInfo> fit = Stream.concat(voters.stream(), spares.stream())
                .filter(each -> each.caughtUp() && each.mayVote() && each.stays())
                .toList();
        // In a move from an arbiter that is away, only a leader at the new one can serve.
        Stream<ReplicaInfo> moved = leader.tenure().findsRecord() ? fit.stream() : Stream.empty();
        return Stream.concat(
                        fit.stream().filter(ReplicaInfo::usesArbiter),
                        moved.filter(each -> each.tenure().arbiterMark() == ArbiterMark.FREE))
                .findFirst()
                .orElse(null);
    }

    private @Nullable Step raise(ReplicaInfo better) {
        ReplicaInfo leader = Objects.requireNonNull(groupView.replica(groupView.leader()));
        String why = ": it uses the arbiter, and " + leader.name() + " does not";
        if (better.voter()) {
            // A leader with a permit uses that up first, as the outage may be one for all.
            return leader.tenure().findsRecord()
                    ? null
                    : because(new HandOver(better.replica()), better.name() + " becomes the leader" + why);
        }
        Reseat step = voters.stream()
                .filter(each -> !each.equals(leader))
                .min(Comparator.comparing(ReplicaInfo::caughtUp))
                .map(each -> leave(better.replica(), each))
                .orElse(new Reseat(better.replica(), 0, 0));
        return isSafe(step) ? because(step, better.name() + " becomes a voter" + why) : null;
    }

    private @Nullable Step shrink() {
        if (voters.size() <= goal.voters()) {
            return null;
        }
        Comparator<ReplicaInfo> leastMissed = Comparator.comparing((ReplicaInfo replicaInfo) -> replicaInfo.mayVote()
                        && !isGone(replicaInfo)
                        && !replicaInfo.tenure().leaves())
                .thenComparing(LONGEST_AWAY)
                .thenComparing(ReplicaInfo::caughtUp)
                .thenComparingInt(replicaInfo -> -zones.in(replicaInfo.zone()));
        List<ReplicaInfo> order = new ArrayList<>(voters);
        order.sort(leastMissed);
        for (ReplicaInfo voter : order) {
            Reseat step = leave(0, voter);
            if (voter.replica() != groupView.leader() && isSafe(step)) {
                String verb = isGone(voter)
                        ? " is removed: away for " + Durations.text(voter.absentNanos())
                        : " becomes a learner";
                return because(
                        step, voter.name() + verb + "; " + voters.size() + " voters are more than " + goal.voters());
            }
        }
        return null;
    }

    private @Nullable Step replaceAbsent() {
        List<ReplicaInfo> away = new ArrayList<>(voters);
        away.removeIf(voter -> !voter.isAbsent());
        away.sort(LONGEST_AWAY);
        for (ReplicaInfo voter : away) {
            String since = voter.name() + " has been away for " + Durations.text(voter.absentNanos());
            ReplicaInfo spare = bestSpare(voter);
            ReplicaInfo heir = voter.tenure().leaves() && !onlyReplaces ? heir(voter) : null;
            if (heir != null && isSafe(leave(heir.replica(), voter))) {
                return because(
                        leave(heir.replica(), voter),
                        heir.name() + " takes the place of " + voter.name() + ", which has left");
            } else if (!isGone(voter)) {
                notes.add(since + ", and is replaced after " + Durations.text(goal.absenceNanos()));
            } else if (spare == null) {
                notes.add(since + ", and no learner can take its place yet");
            } else if (isSafe(leave(spare.replica(), voter))) {
                return because(
                        leave(spare.replica(), voter),
                        spare.name() + " takes the place of " + voter.name()
                                + (voter.tenure().gone()
                                        ? ", which is dead"
                                        : ", which has been away for " + Durations.text(voter.absentNanos())));
            }
        }
        return null;
    }

    private @Nullable Step replaceUnwanted() {
        for (ReplicaInfo voter : voters) {
            ReplicaInfo spare = voter.mayVote() || voter.isAbsent() ? null : bestSpare(voter);
            if (spare == null) {
                continue;
            }
            if (voter.replica() == groupView.leader()) {
                ReplicaInfo successor = successor();
                if (successor != null) {
                    return because(
                            new HandOver(successor.replica()),
                            successor.name() + " becomes the leader: " + voter.name() + " may no longer vote");
                }
            } else if (isSafe(leave(spare.replica(), voter))) {
                return because(
                        leave(spare.replica(), voter),
                        spare.name() + " takes the place of " + voter.name() + ", which may no longer vote");
            }
        }
        return null;
    }

    private @Nullable ReplicaInfo successor() {
        for (ReplicaInfo voter : voters) {
            if (voter.replica() != groupView.leader() && voter.caughtUp() && voter.mayVote() && voter.stays()) {
                return voter;
            }
        }
        return null;
    }

    private @Nullable Step grow() {
        int next = voters.size() + 1;
        int holders = HealthWarnings.holders(groupView, goal);
        int possible = holders >= goal.voters() ? goal.voters() : goal.isTransient() ? (holders - 1) | 1 : 0;
        if (next > possible) {
            return null;
        }
        boolean staysOdd = next % 2 == 1 || next == goal.voters() || spares.size() > 1;
        ReplicaInfo spare = bestSpare(null);
        if (spare == null || !staysOdd) {
            notes.add(goal.voters() + " are wanted: waiting for learners to catch up");
            return null;
        }
        Reseat step = new Reseat(spare.replica(), 0, 0);
        return isSafe(step)
                ? because(
                        step,
                        spare.name() + " becomes a voter; " + voters.size() + " voters are fewer than " + goal.voters())
                : null;
    }

    /** Two voters survive the loss of one only with an arbiter. */
    private @Nullable Step pair() {
        if (!goal.isTransient() || goal.voters() < 3 || HealthWarnings.holders(groupView, goal) != 2) {
            return null;
        }
        ReplicaInfo leader = groupView.replica(groupView.leader());
        ReplicaInfo other = voters.size() == 1 ? bestSpare(null) : successor();
        if (leader == null || other == null || !leader.stays() || !leader.mayVote()) {
            return null;
        }
        boolean shares = leader.sharesArbiter(other);
        if (shares && !other.voter()) {
            return because(
                    new Reseat(other.replica(), 0, 0),
                    other.name() + " becomes a voter: it shares an arbiter with " + leader.name());
        }
        if (voters.size() == 2
                && !shares
                && (leader.tenure().findsRecord() || other.tenure().findsRecord())) {
            return because(
                    leave(0, other), other.name() + " becomes a learner: it shares no arbiter with " + leader.name());
        }
        for (ReplicaInfo voter : voters) {
            if (shares && isGone(voter) && isSafe(leave(0, voter))) {
                return because(
                        leave(0, voter), voter.name() + " is removed: it is gone, and two voters share an arbiter");
            }
        }
        return null;
    }

    private @Nullable Step spread() {
        String heavy = zones.tooHeavy();
        if (heavy == null) {
            return null;
        }
        List<ReplicaInfo> movable = new ArrayList<>(voters);
        movable.removeIf(
                voter -> !voter.zone().equals(heavy) || voter.replica() == groupView.leader() || voter.isAbsent());
        movable.sort(Comparator.comparing(ReplicaInfo::caughtUp));
        for (ReplicaInfo voter : movable) {
            ReplicaInfo spare = bestSpare(voter);
            if (spare != null && zones.hasRoom(spare.zone()) && isSafe(leave(spare.replica(), voter))) {
                return because(
                        leave(spare.replica(), voter),
                        spare.name() + " in " + Zones.shown(spare.zone()) + " takes the place of " + voter.name()
                                + ": " + Zones.shown(heavy) + " holds " + zones.in(heavy) + " of " + voters.size()
                                + " voters");
            }
        }
        return null;
    }

    private @Nullable Step forget() {
        for (ReplicaInfo learner : learners) {
            if (learner.tenure().isTransient() && learner.tenure().leaves()) {
                return because(
                        new Reseat(0, 0, learner.replica()), learner.name() + ", a learner, is removed: it leaves");
            } else if (isGone(learner)) {
                return because(
                        new Reseat(0, 0, learner.replica()),
                        learner.name() + ", a learner, is removed: away for " + Durations.text(learner.absentNanos()));
            }
        }
        return null;
    }

    /**
     * Returns the learner that should replace {@code leaving}: one in the zone with the fewest
     * voters after the change. Null if none has caught up.
     */
    private @Nullable ReplicaInfo bestSpare(@Nullable ReplicaInfo leaving) {
        return best(spares, leaving);
    }

    /** Returns the same for a voter whose node stops in order. */
    private @Nullable ReplicaInfo heir(ReplicaInfo leaving) {
        return best(spares.stream().filter(spare -> spare.mayRelieve(leaving)).toList(), leaving);
    }

    private @Nullable ReplicaInfo best(List<ReplicaInfo> among, @Nullable ReplicaInfo leaving) {
        ReplicaInfo best = null;
        int least = Integer.MAX_VALUE;
        for (ReplicaInfo spare : among) {
            boolean same = leaving != null && leaving.zone().equals(spare.zone());
            int there = zones.in(spare.zone()) - (same ? 1 : 0);
            if (there < least) {
                best = spare;
                least = there;
            }
        }
        return best;
    }

    private boolean isGone(ReplicaInfo replicaInfo) {
        return replicaInfo.tenure().gone() || replicaInfo.absentNanos() > goal.absenceNanos();
    }

    /**
     * Replaces a voter. It is removed if it is gone or leaves for good, otherwise it becomes a
     * learner.
     */
    private Reseat leave(long promoted, ReplicaInfo voter) {
        boolean forGood =
                isGone(voter) || (voter.tenure().isTransient() && voter.tenure().leaves());
        return forGood ? new Reseat(promoted, 0, voter.replica()) : new Reseat(promoted, voter.replica(), 0);
    }

    private boolean isSafe(Reseat step) {
        int count = 0;
        int healthy = 0;
        for (ReplicaInfo replicaInfo : groupView.replicaInfos()) {
            long id = replicaInfo.replica();
            boolean after = (replicaInfo.voter() && id != step.demote() && id != step.remove()) || id == step.promote();
            count += after ? 1 : 0;
            healthy += after && replicaInfo.caughtUp() ? 1 : 0;
        }
        return healthy > count / 2;
    }

    private Step because(Step step, String why) {
        reason = why;
        return step;
    }
}
