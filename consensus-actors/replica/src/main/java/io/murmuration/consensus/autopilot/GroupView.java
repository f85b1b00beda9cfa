package io.murmuration.consensus.autopilot;

import io.murmuration.consensus.autopilot.ReplicaInfo.Tenure;
import io.murmuration.consensus.bootstrap.Fleet;
import io.murmuration.consensus.bootstrap.NodeAdvertisement;
import io.murmuration.consensus.bootstrap.NodeAdvertisement.Kind;
import io.murmuration.consensus.bootstrap.NodeAdvertisement.Stage;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.exchange.GroupStatus.ReplicaStatus;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MemberState;
import io.murmuration.membership.member.MembershipView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The replicas of a group as seen by its leader.
 *
 * @param leader its replica id
 * @param replicaInfos sorted by node, then replica id
 * @param coming transient nodes that stay and may vote, but have no replica in the group yet
 * @param wanted the number of voters
 */
public record GroupView(long leader, List<ReplicaInfo> replicaInfos, int coming, int wanted) {

    /** A replica has caught up if it is at most this many entries behind the commit index. */
    private static final long CAUGHT_UP_ENTRIES = 256;

    /** A shorter silence is not an absence: between two heartbeats a leader hears nothing. */
    private static final long RECENT_NANOS = 2_500_000_000L;

    /** After this absence a transient replica is gone, if no member says that it has it. */
    private static final long UNCLAIMED_NANOS = 10_000_000_000L;

    private static final Comparator<ReplicaInfo> ORDER =
            Comparator.comparing(ReplicaInfo::node).thenComparing(ReplicaInfo::replica, Long::compareUnsigned);

    public GroupView {
        List<ReplicaInfo> sorted = new ArrayList<>(replicaInfos);
        sorted.sort(ORDER);
        replicaInfos = List.copyOf(sorted);
    }

    /**
     * Combines the leader's status with what the members publish, which include members that have
     * left. Only the leader decides which replicas are present.
     *
     * @param isStore false for an application's group, which a node leaves after that of the store
     */
    public static GroupView of(
            GroupStatus status, MembershipView view, AbsenceTracker absenceTracker, Goal goal, boolean isStore) {
        List<ReplicaInfo> replicaInfos = new ArrayList<>();
        for (ReplicaStatus replica : status.replicas()) {
            long id = replica.address().replica();
            Member member = view.member(replica.address().node()).orElse(null);
            boolean leads = id == status.leader();
            long unheard = leads ? 0 : absenceTracker.absentNanos(id);
            boolean ended = member != null && !member.isLive();
            boolean left = member != null && member.state() == MemberState.LEFT;
            boolean absent = !leads && (unheard > RECENT_NANOS || left || (ended && !replica.active()));
            boolean voter = !replica.role().equals("learner");
            // The leader counts a dead voter as heard for a second, and removals take less.
            boolean fit = voter ? !(ended && goal.isTransient()) : replica.active() && !ended;
            replicaInfos.add(new ReplicaInfo(
                    id,
                    replica.address().node(),
                    member == null ? "" : Fleet.zoneOf(member),
                    voter,
                    member == null ? voter : Fleet.mayVote(member),
                    !absent && (leads || (fit && hasCaughtUp(replica, status.commitIndex(), voter))),
                    absent ? Math.max(1, unheard) : 0,
                    tenure(replica, member, absent ? Math.max(1, unheard) : 0, goal, isStore)));
        }
        Set<String> present = new TreeSet<>();
        replicaInfos.stream().filter(info -> !info.isAbsent()).forEach(info -> present.add(info.node()));
        long coming = Fleet.of(view).instances().stream()
                .filter(each -> each.isEligible() && each.isFor(status.clusterId()))
                .filter(each -> !present.contains(each.name()))
                .count();
        return new GroupView(status.leader(), replicaInfos, (int) coming, goal.voters());
    }

    private static Tenure tenure(
            ReplicaStatus replica, @Nullable Member member, long absentNanos, Goal goal, boolean isStore) {
        NodeAdvertisement said =
                member == null ? null : NodeAdvertisement.of(member).orElse(null);
        if (member == null || said == null) {
            return new Tenure(false, goal.isTransient(), goal.isTransient() && absentNanos > UNCLAIMED_NANOS, false);
        }
        boolean leaves = member.state() == MemberState.LEFT
                || said.stage() == Stage.OUT
                || said.stage() == Stage.ENDED
                || (isStore && said.stage() == Stage.LEAVING);
        boolean unclaimed = said.replicaId() != replica.address().replica() && absentNanos > UNCLAIMED_NANOS;
        return new Tenure(
                leaves,
                said.isTransient(),
                said.isTransient() && absentNanos > 0 && (!member.isLive() || unclaimed || said.stage() == Stage.UNFIT),
                said.kind() == Kind.NAMED || goal.named().contains(member.name()),
                said.isTransient() ? said.arbiterMark() : 0);
    }

    static boolean hasCaughtUp(ReplicaStatus replica, long commitIndex, boolean voter) {
        boolean near = replica.matchIndex() + CAUGHT_UP_ENTRIES >= commitIndex;
        return replica.state().equals("batched")
                || (near && (voter || replica.state().equals("replicate")));
    }

    /**
     * Lets only these nodes vote, if each has a replica that can. An application's group whose
     * voters are those of the store loses its majority only with the store, which recovers it.
     */
    GroupView following(List<String> nodes) {
        boolean allCan = nodes.stream()
                .allMatch(node -> replicaInfos.stream()
                        .anyMatch(
                                each -> each.node().equals(node) && each.mayVote() && each.caughtUp() && each.stays()));
        if (nodes.size() < 3 || !allCan) {
            return this;
        }
        List<ReplicaInfo> limited = replicaInfos.stream()
                .map(each -> nodes.contains(each.node()) ? each : each.withoutVote())
                .toList();
        return new GroupView(leader, limited, 0, wanted);
    }

    /** Returns whether a replica that is present waits to be relieved. */
    public boolean isAnyLeaving() {
        return replicaInfos.stream().anyMatch(each -> each.tenure().leaves() && !each.isAbsent());
    }

    @Nullable
    ReplicaInfo replica(long id) {
        return replicaInfos.stream()
                .filter(each -> each.replica() == id)
                .findFirst()
                .orElse(null);
    }

    /** Returns whether there are two voters, either of which can go on alone. */
    boolean isPair() {
        List<ReplicaInfo> voters =
                replicaInfos.stream().filter(ReplicaInfo::voter).toList();
        return voters.size() == 2 && voters.get(0).sharesArbiter(voters.get(1));
    }

    /** Returns the learners that may take the place of a voter that leaves, the best first. */
    List<ReplicaInfo> heirsOf(ReplicaInfo voter) {
        return replicaInfos.stream()
                .filter(each -> !each.voter() && each.mayVote() && each.stays() && each.mayRelieve(voter))
                .sorted(Comparator.comparing(each -> !each.caughtUp()))
                .toList();
    }

    /**
     * Returns whether a voter that leaves needs no heir: there are too many voters, or it was the
     * only one and its heir votes already.
     */
    boolean isSurplus(ReplicaInfo voter) {
        List<ReplicaInfo> others = replicaInfos.stream()
                .filter(each -> each.voter() && each.replica() != voter.replica())
                .toList();
        boolean relieved = others.stream().anyMatch(each -> each.stays() && each.caughtUp() && each.mayRelieve(voter));
        return relieved && (others.size() >= wanted || (others.size() == 1 && wanted > 2));
    }
}
