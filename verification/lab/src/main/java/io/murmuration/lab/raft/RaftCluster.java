package io.murmuration.lab.raft;

import io.murmuration.consensus.raft.Configuration;
import io.murmuration.consensus.raft.ReplicaSet;
import io.murmuration.consensus.raft.SnapshotMeta;
import io.murmuration.lab.simulation.PlannedCluster;
import io.murmuration.lab.simulation.Simulation;
import io.murmuration.lab.simulation.Tally;
import io.murmuration.lab.simulation.Timeline;
import io.murmuration.lab.simulation.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A Raft group in virtual time with its clients, its operator and its faults. First the faults of
 * the plan occur, and safety is checked at every step. Then all faults end, and the group must
 * recover: one leader, new commands committed, all replicas equal, no joint configuration.
 */
final class RaftCluster extends PlannedCluster<RaftPlan> {

    /** How long the group may take to recover after the faults. */
    static final long RECOVERY_LIMIT_NANOS = 30_000_000_000L;

    private static final int SPARE = 8;
    private static final long RECOVERY_STEP_NANOS = 25_000_000;
    private static final int MIN_COMMITTED = 120;

    private final RaftPlan plan = plan();
    private final Tally tally = tally();
    private final Simulation simulation = simulation();
    private final int capacity;
    private final List<SimulatedReplica> replicas = new ArrayList<>();
    private final RaftNetwork network;
    private final Proposals proposals;
    private final Oracle oracle;
    private final Workload workload;
    private final SurvivableFaults survivableFaults;
    private final Operator operator;
    private final FaultInjector faults;
    private final SplittableRandom random;
    private Observer observer;
    private long contexts;

    RaftCluster(RaftPlan plan, Timeline timeline) {
        super(plan, timeline);
        random = simulation.random("cluster");
        capacity = plan.voters() + plan.learners() + SPARE;
        proposals = new Proposals(plan.template().switches().forwardProposals());
        SnapshotMeta start = start();
        oracle = new Oracle(replicas, capacity, start, proposals, tally);
        network = new RaftNetwork(this, simulation.random("network"));
        workload = new Workload(this, proposals);
        observer = workload;
        survivableFaults = new SurvivableFaults(this);
        operator = new Operator(this, survivableFaults);
        faults = new FaultInjector(this, survivableFaults, operator);
        for (int i = 0; i < plan.voters() + plan.learners(); i++) {
            SimulatedReplica replica = new SimulatedReplica(this, i);
            replica.bootstrap(start);
            replicas.add(replica);
        }
    }

    private SnapshotMeta start() {
        ReplicaSet voters = ReplicaSet.EMPTY;
        ReplicaSet learners = ReplicaSet.EMPTY;
        for (int i = 0; i < plan.voters() + plan.learners(); i++) {
            if (i < plan.voters()) {
                voters = voters.with(i + 1L);
            } else {
                learners = learners.with(i + 1L);
            }
        }
        return new SnapshotMeta(1, 1, Configuration.of(voters, learners));
    }

    @Override
    protected void run() {
        try {
            List.copyOf(replicas).forEach(SimulatedReplica::start);
            workload.start();
            operator.start();
            playFaults(faults::start, plan.lengthNanos());
            endFaults();
            awaitRecovery();
        } finally {
            tally.add(Tally.Common.EVENTS, simulation.events());
            for (SimulatedReplica replica : replicas) {
                if (replica.isRunning()) {
                    tally.add(Count.STALLS, replica.core().counters().stalls());
                }
                tally.add(Count.WRITES_LOST, replica.disk().lost());
                tally.add(Count.TORN_WRITES, replica.disk().torn());
            }
        }
    }

    private void endFaults() {
        note("fault", "all faults end");
        faults.stop();
        operator.stop();
        for (SimulatedReplica replica : replicas) {
            replica.disk().endStall();
            replica.pace(drawPace(random));
            replica.endPause();
            if (replica.status() == SimulatedReplica.Status.CRASHED) {
                replica.start();
            }
        }
        workload.finish(Math.max(10, MIN_COMMITTED - tally.get(Tally.Common.COMMITTED)));
        stopRemovedReplicas();
    }

    /**
     * Stops removed replicas that do not know of their removal: without check-quorum they would
     * disrupt elections.
     */
    private void stopRemovedReplicas() {
        boolean checkQuorum = plan.template().switches().checkQuorum();
        for (SimulatedReplica replica : replicas) {
            if (!checkQuorum
                    && replica.isRunning()
                    && !oracle.mayBelong(replica)
                    && !survivableFaults.mayJoin(replica)) {
                replica.crash(VirtualDisk.Loss.NOTHING);
            }
        }
    }

    private void awaitRecovery() {
        long end = simulation.nowNanos() + RECOVERY_LIMIT_NANOS;
        while (simulation.nowNanos() < end) {
            simulation.runUntil(simulation.nowNanos() + RECOVERY_STEP_NANOS);
            if (workload.isDone() && pendingRecovery() == null) {
                return;
            }
        }
        String pendingRecovery = pendingRecovery();
        SimulatedReplica leader = leader();
        boolean joint = leader != null && leader.core().configuration().isJoint();
        throw new Violation(
                joint ? Invariant.JOINT_LEFT : Invariant.PROGRESS,
                "30 s after the last fault: "
                        + (pendingRecovery == null ? "too few commands were acknowledged" : pendingRecovery));
    }

    /** Returns why the group has not recovered, or null if it has. */
    private @Nullable String pendingRecovery() {
        SimulatedReplica leader = leader();
        if (leader == null) {
            return "there is no leader; " + this;
        }
        Configuration now = leader.core().configuration();
        if (now.isJoint()) {
            return leader + " is in the joint configuration " + now + "; " + this;
        }
        long last = leader.core().lastIndex();
        for (int i = 0; i < now.replicas().size(); i++) {
            SimulatedReplica replica =
                    replicas.get(SimulatedReplica.indexOf(now.replicas().at(i)));
            boolean equal = replica.isRunning()
                    && replica.machine().index() == last
                    && replica.core().leader() == leader.id();
            if (!equal && !replica.isDoomed()) {
                return replica + " has not applied all up to " + last + "; " + this;
            }
        }
        return null;
    }

    /** Returns the leader of the newest term, or null. */
    @Nullable
    SimulatedReplica leader() {
        SimulatedReplica newest = null;
        for (int i = 0; i < replicas.size(); i++) {
            SimulatedReplica replica = replicas.get(i);
            if (replica.leads()
                    && (newest == null || replica.core().term() > newest.core().term())) {
                newest = replica;
            }
        }
        return newest;
    }

    /** Returns a random replica that considers itself leader, possibly an outdated one. */
    @Nullable
    SimulatedReplica anyLeader(SplittableRandom source) {
        return any(source, replica -> replica.leads() && replica.isAwake());
    }

    @Nullable
    SimulatedReplica anyAwake(SplittableRandom source) {
        return any(source, SimulatedReplica::isAwake);
    }

    private @Nullable SimulatedReplica any(SplittableRandom source, Predicate<SimulatedReplica> condition) {
        int start = source.nextInt(replicas.size());
        for (int i = 0; i < replicas.size(); i++) {
            SimulatedReplica replica = replicas.get((start + i) % replicas.size());
            if (condition.test(replica)) {
                return replica;
            }
        }
        return null;
    }

    /** Adds a replica with an empty disk; returns null if the maximum is reached. */
    @Nullable
    SimulatedReplica newReplica() {
        if (replicas.size() == capacity) {
            return null;
        }
        SimulatedReplica added = new SimulatedReplica(this, replicas.size());
        replicas.add(added);
        added.start();
        return added;
    }

    long nextContext() {
        return ++contexts;
    }

    RaftNetwork network() {
        return network;
    }

    Oracle oracle() {
        return oracle;
    }

    Observer observer() {
        return observer;
    }

    /** Replaces the clients by a script. */
    void observe(Observer script) {
        observer = script;
    }

    FaultInjector faults() {
        return faults;
    }

    Proposals proposals() {
        return proposals;
    }

    List<SimulatedReplica> replicas() {
        return replicas;
    }

    int capacity() {
        return capacity;
    }

    /** Describes the state of every replica in one line. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        for (SimulatedReplica replica : replicas) {
            text.append(replica).append(' ').append(replica.status());
            if (replica.isRunning()) {
                text.append(' ')
                        .append(replica.core().role())
                        .append(" term ")
                        .append(replica.core().term());
                text.append(" log ").append(replica.core().lastIndex());
                text.append(" commit ").append(replica.core().commitIndex());
                text.append(" applied ").append(replica.machine().index());
                text.append(' ').append(replica.core().configuration());
            }
            text.append("; ");
        }
        return text.toString();
    }
}
