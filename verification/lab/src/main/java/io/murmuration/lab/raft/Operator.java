package io.murmuration.lab.raft;

import io.murmuration.consensus.raft.ConfigChange;
import io.murmuration.consensus.raft.ConfigChange.Change;
import io.murmuration.consensus.raft.ConfigChange.ChangeType;
import io.murmuration.consensus.raft.ConfigChange.Transition;
import io.murmuration.consensus.raft.ConfigChangeException;
import io.murmuration.consensus.raft.ConfigChanger;
import io.murmuration.consensus.raft.Configuration;
import io.murmuration.consensus.raft.Proposal;
import io.murmuration.consensus.raft.ReplicaSet;
import io.murmuration.lab.simulation.Simulation;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Acts as the group's operator: adds, promotes, demotes, removes and replaces replicas, one or
 * several at once, transfers leadership, and gives hints that may be wrong. Never makes the group
 * smaller than is safe.
 */
final class Operator implements Simulation.Target {

    private static final int ACT = 0;
    private static final int HINT = 1;
    private static final int MIN_VOTERS = 2;
    private static final int MAX_VOTERS = 7;
    private static final long SPACING_NANOS = 150_000_000;
    private static final long HINT_NANOS = 12_000_000;
    private static final int REPLICAS = 64;

    private final RaftCluster cluster;
    private final SplittableRandom random;
    private final SurvivableFaults survivableFaults;
    private boolean stopped;

    Operator(RaftCluster cluster, SurvivableFaults survivableFaults) {
        this.cluster = cluster;
        this.survivableFaults = survivableFaults;
        random = cluster.simulation().random("operator");
    }

    void start() {
        schedule(ACT, SPACING_NANOS, 0);
    }

    /** Makes no further changes, except leaving a joint configuration. */
    void stop() {
        stopped = true;
    }

    /** For some time, gives repeated hints that this leader is dead, whether it is or not. */
    void hintFor(long leader, long nanos) {
        if (cluster.plan().has(RaftPlan.Feature.HINTS)) {
            schedule(HINT, HINT_NANOS, (int) leader + REPLICAS * (int) (random.nextDouble() * nanos / HINT_NANOS));
        }
    }

    private void schedule(int kind, long mostNanos, int value) {
        long nanos = 1_000_000 + (long) (2 * random.nextDouble() * mostNanos);
        cluster.simulation().at(cluster.simulation().nowNanos() + nanos, this, kind, value);
    }

    @Override
    public void fire(int kind, int value) {
        if (kind == HINT) {
            if (!stopped) {
                hint(value % REPLICAS);
                if (value > REPLICAS) {
                    schedule(HINT, HINT_NANOS, value - REPLICAS);
                }
            }
            return;
        }
        schedule(ACT, SPACING_NANOS, 0);
        SimulatedReplica leader = cluster.leader();
        if (leader == null || !leader.isAwake()) {
            return;
        }
        if (stopped || (leader.core().configuration().isJoint() && random.nextInt(3) == 0)) {
            leaveJoint(leader);
        } else if (!replaceLost(leader)) {
            act(leader);
        }
    }

    private void act(SimulatedReplica leader) {
        RaftPlan plan = cluster.plan();
        switch (random.nextInt(8)) {
            case 0, 1 -> {
                if (plan.has(RaftPlan.Feature.TRANSFERS)) {
                    transfer(leader);
                }
            }
            case 2 -> hintFor(leader.id(), 100_000_000);
            default -> {
                if (plan.has(RaftPlan.Feature.CONFIG_CHANGES)) {
                    change(leader);
                    // Sometimes proposes another change before the first is complete.
                    if (random.nextInt(4) == 0 && leader.leads()) {
                        change(leader);
                    }
                }
            }
        }
    }

    private void hint(long leader) {
        cluster.tally().add(Count.HINTS);
        for (SimulatedReplica replica : cluster.replicas()) {
            if (replica.isAwake() && random.nextInt(4) > 0) {
                replica.hint(leader);
            }
        }
    }

    private void transfer(SimulatedReplica leader) {
        ReplicaSet voters = leader.core().configuration().voters();
        if (voters.isEmpty()) {
            return;
        }
        cluster.tally().add(Count.TRANSFERS);
        long target = voters.at(random.nextInt(voters.size()));
        SimulatedReplica asked = random.nextInt(4) == 0 ? cluster.anyAwake(random) : leader;
        if (asked != null) {
            cluster.note("operator", asked + " is asked to transfer leadership to r" + target);
            asked.transferTo(target);
        }
    }

    private void leaveJoint(SimulatedReplica leader) {
        Configuration current = leader.core().configuration();
        if (current.isJoint() && !current.autoLeave()) {
            propose(leader, ConfigChange.LEAVE_JOINT);
        }
    }

    /** Removes a replica that is lost for good, and adds a new one. */
    private boolean replaceLost(SimulatedReplica leader) {
        ReplicaSet all = leader.core().configuration().replicas();
        for (int i = 0; i < all.size(); i++) {
            SimulatedReplica replica = cluster.replicas().get(SimulatedReplica.indexOf(all.at(i)));
            if (replica.status() == SimulatedReplica.Status.GONE) {
                SimulatedReplica added = cluster.newReplica();
                Change removal = new Change(ChangeType.REMOVE, replica.id());
                ConfigChange change = added == null
                        ? ConfigChange.of(ChangeType.REMOVE, replica.id())
                        : ConfigChange.of(transition(), removal, new Change(typeOfNew(), added.id()));
                cluster.tally().add(Count.REPLACED);
                propose(leader, change);
                return true;
            }
        }
        return false;
    }

    private ChangeType typeOfNew() {
        return random.nextBoolean() ? ChangeType.ADD_VOTER : ChangeType.ADD_LEARNER;
    }

    private Transition transition() {
        Transition[] all = Transition.values();
        return all[random.nextInt(all.length)];
    }

    private void change(SimulatedReplica leader) {
        if (random.nextInt(5) == 0) {
            exchange(leader);
            return;
        }
        int count = random.nextInt(3) > 0 ? 1 : 2 + random.nextInt(2);
        List<Change> changes = new ArrayList<>(count);
        Configuration current = leader.core().configuration();
        for (int i = 0; i < count; i++) {
            Change drawn = draw(current);
            if (drawn != null && changes.stream().noneMatch(other -> other.replica() == drawn.replica())) {
                changes.add(drawn);
            }
        }
        if (!changes.isEmpty()) {
            Transition transition = changes.size() == 1 && random.nextInt(3) > 0 ? Transition.AUTO : transition();
            propose(leader, new ConfigChange(transition, changes, new byte[0]));
        }
    }

    /**
     * Replaces most voters, or all, at once, so that the old and the new voters have few or none in
     * common.
     */
    private void exchange(SimulatedReplica leader) {
        ReplicaSet voters = leader.core().configuration().voters();
        List<Change> changes = new ArrayList<>();
        for (int i = 0; i < voters.size(); i++) {
            SimulatedReplica outsider = outsider(leader.core().configuration(), changes);
            if (outsider != null && random.nextInt(4) > 0) {
                changes.add(new Change(ChangeType.REMOVE, voters.at(i)));
                changes.add(new Change(ChangeType.ADD_VOTER, outsider.id()));
            }
        }
        if (!changes.isEmpty()) {
            propose(leader, new ConfigChange(transition(), changes, new byte[0]));
        }
    }

    private @Nullable SimulatedReplica outsider(Configuration current, List<Change> taken) {
        for (SimulatedReplica replica : cluster.replicas()) {
            boolean free = !current.isVoter(replica.id())
                    && taken.stream().noneMatch(change -> change.replica() == replica.id());
            if (free && replica.isRunning() && !replica.isDoomed()) {
                return replica;
            }
        }
        return random.nextInt(3) == 0 ? cluster.newReplica() : null;
    }

    private @Nullable Change draw(Configuration current) {
        ReplicaSet voters = current.voters();
        ReplicaSet learners = current.learners();
        return switch (random.nextInt(6)) {
            case 0 -> {
                SimulatedReplica added = cluster.newReplica();
                yield added == null ? null : new Change(typeOfNew(), added.id());
            }
            case 1, 2 -> learners.isEmpty() ? null : new Change(ChangeType.ADD_VOTER, any(learners));
            case 3 -> new Change(ChangeType.ADD_LEARNER, any(voters));
            case 4 -> new Change(ChangeType.REMOVE, any(current.replicas()));
            default ->
                // A replica that was removed and still has its log, or was never a member.
                new Change(typeOfNew(), 1 + random.nextInt(cluster.replicas().size()));
        };
    }

    private long any(ReplicaSet replicas) {
        return replicas.at(random.nextInt(replicas.size()));
    }

    private void propose(SimulatedReplica leader, ConfigChange change) {
        Configuration result;
        try {
            result = ConfigChanger.apply(leader.core().configuration(), change);
        } catch (ConfigChangeException impossible) {
            return;
        }
        int voters = result.voters().size();
        if (voters < MIN_VOTERS
                || voters > MAX_VOTERS
                || !survivableFaults.hasQuorum(result)
                || addsLostReplica(change)) {
            return;
        }
        cluster.proposals().proposed(change);
        Proposal verdict = leader.propose(change);
        cluster.note("operator", "proposes " + change + " to " + leader + ": " + verdict);
        if (verdict == Proposal.ACCEPTED) {
            survivableFaults.proposed(leader.mirror().last(), result);
            cluster.tally().add(Count.CONFIG_CHANGES);
            if (result.isJoint()) {
                cluster.tally().add(Count.JOINT_CONFIGS);
                cluster.faults().scheduleSplit(result.outgoing());
            }
        }
    }

    private boolean addsLostReplica(ConfigChange change) {
        return change.changes().stream()
                .filter(each -> each.type() != ChangeType.REMOVE)
                .map(each -> cluster.replicas().get(SimulatedReplica.indexOf(each.replica())))
                .anyMatch(SimulatedReplica::isDoomed);
    }
}
