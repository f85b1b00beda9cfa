package io.murmuration.consensus.autopilot;

import java.util.ArrayList;
import java.util.List;

/**
 * Problems that no step of the autopilot can solve. The texts contain no figures that change by
 * themselves, so that a lasting problem is reported once.
 */
final class HealthWarnings {

    private final GroupView groupView;
    private final Goal goal;
    private final Zones zones;
    private final List<ReplicaInfo> voters = new ArrayList<>();
    private final List<String> list = new ArrayList<>();

    HealthWarnings(GroupView groupView, Goal goal, Zones zones) {
        this.groupView = groupView;
        this.goal = goal;
        this.zones = zones;
        for (ReplicaInfo replicaInfo : groupView.replicaInfos()) {
            if (replicaInfo.voter()) {
                voters.add(replicaInfo);
            }
        }
    }

    /**
     * Returns the number of members that can have a voter: those that may vote and are present, or
     * were present until recently.
     */
    static int holders(GroupView groupView, Goal goal) {
        int holders = 0;
        for (ReplicaInfo replicaInfo : groupView.replicaInfos()) {
            boolean there =
                    replicaInfo.voter() ? replicaInfo.absentNanos() <= goal.absenceNanos() : !replicaInfo.isAbsent();
            holders += replicaInfo.mayVote() && there && !replicaInfo.tenure().gone() ? 1 : 0;
        }
        return holders;
    }

    /** @param stepping whether a step is being taken, which may solve the problem */
    List<String> list(boolean stepping) {
        int holders = holders(groupView, goal);
        boolean isPair = groupView.isPair();
        if (holders < goal.voters() && !(isPair && holders == 2)) {
            list.add(goal.voters() + " voters are wanted, and only " + holders
                    + (holders == 1 ? " member" : " members") + " may vote: the number of voters stays " + voters.size()
                    + "; start more members, or want fewer voters");
        } else if (!stepping) {
            absentees();
        }
        if (!stepping && !isPair) {
            oddity();
            heavyZone();
        }
        return list;
    }

    private void absentees() {
        for (ReplicaInfo voter : voters) {
            if (voter.absentNanos() > goal.absenceNanos()) {
                list.add(voter.name() + " has been away for too long and still votes: no learner that may vote has"
                        + " caught up to take its place");
            }
        }
    }

    private void oddity() {
        int count = voters.size();
        if (count % 2 == 0 && count > 0) {
            int tolerated = Zones.tolerated(count);
            list.add(count + " voters survive the loss of " + (tolerated == 0 ? "none" : tolerated) + ", as "
                    + (count - 1) + " would: an even number costs a voter and gains nothing");
        }
    }

    private void heavyZone() {
        String heavy = zones.tooHeavy();
        if (heavy != null) {
            list.add(Zones.shown(heavy) + " holds " + zones.in(heavy) + " of " + voters.size()
                    + " voters: without it there is no majority; start members that may vote in other zones");
        }
    }
}
