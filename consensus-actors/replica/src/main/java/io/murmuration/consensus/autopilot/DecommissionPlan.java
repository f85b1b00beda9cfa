package io.murmuration.consensus.autopilot;

import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.exchange.GroupStatus.ReplicaStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Plans how a replica leaves its group for good while the remaining voters keep a majority. A node
 * that is decommissioned removes its replica before it stops. Each step follows from the leader's
 * latest status.
 */
public final class DecommissionPlan {

    private DecommissionPlan() {}

    /** The kind of the next step. */
    public enum Deed {
        /** The replica has been removed. */
        NOTHING,
        /** The group has no other replica that could take over. */
        ALONE,
        /**
         * Ask the leader: a follower knows only of itself and the leader whether they are present.
         */
        ASK,
        /** Wait until it is known which replicas stay. */
        WAIT,
        PROMOTE,
        TRANSFER,
        REMOVE
    }

    /**
     * One step.
     *
     * @param replica to which it applies; 0 = none
     */
    public record Step(Deed deed, long replica) {}

    /**
     * The replica that leaves.
     *
     * @param forgetful whether absent replicas can never return, because nothing is stored on disk
     * @param live replicas that run and belong to the group, or are about to be added; 0 stands for
     *     any that has no id yet
     * @param nodesOfStore those with a replica of the store; none if they are not known
     */
    public record Leaver(long replica, boolean forgetful, Set<Long> live, List<String> nodesOfStore) {

        public Leaver(long replica, boolean forgetful, Set<Long> live) {
            this(replica, forgetful, live, List.of());
        }

        /** A node outside the store keeps its votes in other groups until they hinder. */
        private boolean mayRemove(ReplicaStatus absent) {
            return forgetful
                    || (!nodesOfStore.isEmpty()
                            && !nodesOfStore.contains(absent.address().node()));
        }
    }

    /** Whether a replica that is {@link Deed#ALONE} may leave, and so end its group. */
    public enum Ending {
        REFUSED,
        /** A replica that is away would return to a group without its voter. */
        IF_NONE_IS_AWAY,
        ALLOWED;

        public boolean allows(GroupStatus status) {
            return this == ALLOWED
                    || (this == IF_NONE_IS_AWAY && status.replicas().size() == 1);
        }
    }

    /**
     * Tracks for how long the leader has not heard from each replica. Starts again with each new
     * leader.
     */
    public static final class Silence {

        private final long enoughNanos;
        private final Map<Long, Long> sinceNanos = new TreeMap<>();
        private long leader;

        /** A replica counts as gone after a silence of {@code enough}. */
        public Silence(Duration enough) {
            enoughNanos = enough.toNanos();
        }

        /** Updates the times from the leader's status. Returns the replicas that are gone. */
        public Set<Long> gone(GroupStatus status, long nowNanos) {
            if (status.leader() != leader) {
                leader = status.leader();
                sinceNanos.clear();
            }
            Set<Long> gone = new TreeSet<>();
            for (ReplicaStatus each : status.replicas()) {
                long id = each.address().replica();
                if (each.active()) {
                    sinceNanos.remove(id);
                } else if (nowNanos - sinceNanos.computeIfAbsent(id, any -> nowNanos) >= enoughNanos) {
                    gone.add(id);
                }
            }
            return gone;
        }
    }

    /**
     * Returns the next step.
     *
     * @param gone replicas that have been silent for long enough
     */
    public static Step next(GroupStatus status, Leaver leaver, Set<Long> gone) {
        if (status.replica() != status.leader()) {
            return new Step(Deed.ASK, status.leader());
        }
        List<Long> away = new ArrayList<>();
        List<Long> removable = new ArrayList<>();
        List<Long> heirs = new ArrayList<>();
        List<Long> learners = new ArrayList<>();
        boolean belongs = false;
        boolean leads = false;
        boolean votes = false;
        for (ReplicaStatus each : status.replicas()) {
            long id = each.address().replica();
            boolean learns = each.role().equals("learner");
            if (id == leaver.replica()) {
                belongs = true;
                votes = !learns;
                leads = each.role().equals("leader");
            } else if (!each.active()) {
                if (!learns) {
                    away.add(id);
                    if (leaver.mayRemove(each)) {
                        removable.add(id);
                    }
                }
            } else {
                (learns ? learners : heirs).add(id);
            }
        }
        if (!belongs) {
            return new Step(Deed.NOTHING, 0);
        }
        if (heirs.isEmpty() && learners.isEmpty()) {
            return new Step(isAlone(status, leaver, gone) ? Deed.ALONE : Deed.WAIT, 0);
        }
        if (votes && heirs.size() <= away.size()) {
            // Without this voter the others would have no majority.
            if (!learners.isEmpty()) {
                return new Step(Deed.PROMOTE, learners.get(0));
            }
            if (!removable.isEmpty()) {
                long first = removable.get(0);
                return gone.contains(first) ? new Step(Deed.REMOVE, first) : new Step(Deed.WAIT, 0);
            }
        }
        return leads ? new Step(Deed.TRANSFER, heirs.get(0)) : new Step(Deed.REMOVE, leaver.replica());
    }

    /**
     * Returns the voters that the group needs after this step. A leader counts a dead replica as
     * present for about a second, so a majority of these must first {@linkplain #isSafe answer}.
     */
    public static List<ReplicaStatus> votersAfter(GroupStatus status, Leaver leaver, Step step) {
        return status.replicas().stream()
                .filter(each -> {
                    long id = each.address().replica();
                    boolean votes = !each.role().equals("learner");
                    return step.deed() == Deed.PROMOTE
                            ? votes || id == step.replica()
                            : votes && id != (step.deed() == Deed.REMOVE ? step.replica() : leaver.replica());
                })
                .toList();
    }

    /** Returns whether those that have answered are a majority of these voters. */
    public static boolean isSafe(List<ReplicaStatus> voters, Set<Long> answered) {
        long present = voters.stream()
                .filter(each -> answered.contains(each.address().replica()))
                .count();
        return present > voters.size() / 2;
    }

    /** A learner that was just added is as silent as one that has crashed. */
    private static boolean isAlone(GroupStatus status, Leaver leaver, Set<Long> gone) {
        List<Long> listed =
                status.replicas().stream().map(each -> each.address().replica()).toList();
        return listed.containsAll(leaver.live())
                && listed.stream().allMatch(each -> each == leaver.replica() || gone.contains(each));
    }
}
