package io.murmuration.lab.raft;

import io.murmuration.consensus.raft.ReplicaSet;
import io.murmuration.lab.simulation.Fault;
import io.murmuration.lab.simulation.Simulation;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** Starts and ends the faults of a plan. A fault that has no effect is not counted. */
final class FaultInjector implements Simulation.Target {

    private static final int BEGIN = 0;
    private static final int RESTARTS = 3;

    private final RaftCluster cluster;
    private final SurvivableFaults survivableFaults;
    private final Operator operator;
    private final SplittableRandom random;
    private final List<Fault<RaftFault>> faults;
    private final List<Active> active = new ArrayList<>();
    private boolean stopped;

    private record Active(Fault<RaftFault> fault, SimulatedReplica victim) {}

    FaultInjector(RaftCluster cluster, SurvivableFaults survivableFaults, Operator operator) {
        this.cluster = cluster;
        this.survivableFaults = survivableFaults;
        this.operator = operator;
        random = cluster.simulation().random("faults");
        faults = cluster.plan().faults();
    }

    /** Schedules all faults, counted from now. */
    void start() {
        for (int i = 0; i < faults.size(); i++) {
            cluster.simulation()
                    .at(cluster.simulation().nowNanos() + faults.get(i).atNanos(), this, BEGIN, i);
        }
    }

    /** Ends all faults now. */
    void stop() {
        stopped = true;
        active.clear();
        cluster.network().heal();
    }

    @Override
    public void fire(int kind, int place) {
        if (stopped) {
            return;
        }
        Fault<RaftFault> fault = faults.get(place);
        if (kind != BEGIN) {
            end(fault);
            return;
        }
        SimulatedReplica victim = victim(fault);
        if (victim != null && affects(fault, victim)) {
            cluster.note("fault", fault + " affects " + victim);
            cluster.tally().add(fault.kind());
            active.add(new Active(fault, victim));
            updateNetwork();
            long end = cluster.simulation().nowNanos() + fault.lengthNanos();
            cluster.simulation().at(end, this, BEGIN + 1, place);
            hintAbout(fault, victim);
            if (fault.kind() == RaftFault.LINK_CUT && cluster.plan().has(RaftPlan.Feature.LEASES)) {
                restartFollowers(fault, victim);
            }
        }
    }

    /** Restarts replicas that still reach the leader and may have granted it a lease. */
    private void restartFollowers(Fault<RaftFault> fault, SimulatedReplica victim) {
        for (SimulatedReplica replica : cluster.replicas()) {
            if (replica != victim && fault.side(replica.index()) && random.nextBoolean()) {
                for (int i = 0; i < RESTARTS; i++) {
                    long due = cluster.simulation().nowNanos() + random.nextLong(fault.lengthNanos());
                    cluster.simulation().at(due, (kind, value) -> restart(replica), 0, 0);
                }
            }
        }
    }

    /**
     * Called when a joint configuration is about to take effect. In half of the cases, and only if
     * the plan has faults, cuts its outgoing voters off from all others at that moment.
     */
    void scheduleSplit(ReplicaSet half) {
        if (stopped || faults.isEmpty() || random.nextBoolean()) {
            return;
        }
        long choice = 0;
        for (int i = 0; i < half.size(); i++) {
            choice |= 1L << (Fault.SIDES_FROM_BIT + SimulatedReplica.indexOf(half.at(i)));
        }
        long sides = choice;
        long nanos = 100_000_000 + random.nextLong(900_000_000);
        long due = cluster.simulation().nowNanos() + random.nextLong(20_000_000);
        cluster.simulation().at(due, (kind, value) -> split(sides, nanos), 0, 0);
    }

    private void split(long sides, long nanos) {
        SimulatedReplica leader = cluster.leader();
        if (stopped || leader == null) {
            return;
        }
        long now = cluster.simulation().nowNanos();
        Fault<RaftFault> fault = new Fault<>(-1, RaftFault.PARTITION, now, nanos, sides, 1);
        Active split = new Active(fault, leader);
        cluster.note("fault", fault + " separates the voters of the joint configuration");
        cluster.tally().add(fault.kind());
        active.add(split);
        updateNetwork();
        cluster.simulation().at(now + nanos, (kind, value) -> heal(split), 0, 0);
    }

    private void heal(Active split) {
        active.remove(split);
        if (!stopped) {
            updateNetwork();
        }
    }

    private void restart(SimulatedReplica replica) {
        if (!stopped && replica.isRunning()) {
            cluster.tally().add(Count.CRASHES);
            replica.crash(VirtualDisk.Loss.NOTHING);
            replica.start();
        }
    }

    /** Chooses the affected replica: the leader in half of the cases. */
    private @Nullable SimulatedReplica victim(Fault<RaftFault> fault) {
        SimulatedReplica leader = cluster.leader();
        if (fault.isOfLeader() && leader != null) {
            return leader;
        }
        List<SimulatedReplica> running =
                cluster.replicas().stream().filter(SimulatedReplica::isRunning).toList();
        return running.isEmpty() ? null : running.get((int) Math.floorMod(fault.choice() >> 1, (long) running.size()));
    }

    private void hintAbout(Fault<RaftFault> fault, SimulatedReplica victim) {
        if (victim == cluster.leader() || random.nextInt(4) == 0) {
            operator.hintFor(victim.id(), 2 * fault.lengthNanos());
        }
    }

    /**
     * Applies the momentary effect of a fault to a replica. {@link #updateNetwork} applies lasting
     * ones.
     */
    private boolean affects(Fault<RaftFault> fault, SimulatedReplica victim) {
        long end = cluster.simulation().nowNanos() + fault.lengthNanos();
        switch (fault.kind()) {
            case PAUSE -> victim.pause(end);
            case CLOCK -> victim.pace(pace(fault));
            case KILL -> victim.crash(VirtualDisk.Loss.NOTHING);
            case POWER_LOSS -> victim.crash(VirtualDisk.Loss.UNSYNCED);
            case TORN_WRITE -> victim.crash(VirtualDisk.Loss.TORN);
            case DISK_STALL -> victim.disk().stall(end);
            case DISK_FAILURE -> {
                if (victim.isDoomed() || !survivableFaults.mayLose(victim)) {
                    return false;
                }
                victim.disk().fail();
            }
            case BIT_FLIP -> {
                if (victim.isDoomed()
                        || !survivableFaults.mayLose(victim)
                        || !victim.disk().flip()) {
                    return false;
                }
                victim.crash(VirtualDisk.Loss.UNSYNCED);
            }
            default -> {
                return true;
            }
        }
        if (!victim.isRunning()) {
            cluster.tally().add(Count.CRASHES);
        }
        return true;
    }

    private double pace(Fault<RaftFault> fault) {
        if (cluster.plan().has(RaftPlan.Feature.LEASES)) {
            return cluster.drawPace(random);
        }
        return fault.strength() < 0.5 ? 0.4 + fault.strength() : 1 + 3 * (fault.strength() - 0.5);
    }

    private void end(Fault<RaftFault> fault) {
        for (Active each : List.copyOf(active)) {
            if (each.fault.number() == fault.number()) {
                active.remove(each);
                cluster.note("fault", "#" + fault.number() + " " + fault.kind() + " ended");
                if (each.victim.status() == SimulatedReplica.Status.CRASHED) {
                    each.victim.start();
                } else if (fault.kind() == RaftFault.CLOCK) {
                    each.victim.pace(cluster.drawPace(random));
                }
            }
        }
        updateNetwork();
    }

    /** Applies the combined effect of all active faults to the network. */
    private void updateNetwork() {
        RaftNetwork network = cluster.network();
        network.heal();
        for (Active each : active) {
            Fault<RaftFault> fault = each.fault;
            int victim = each.victim.index();
            switch (fault.kind()) {
                case LOSS -> network.lose(0.5 * fault.strength());
                case DELAY -> network.slow(victim, (long) (fault.strength() * 250_000_000));
                case DUPLICATION -> network.duplicate(0.5 * fault.strength());
                case REORDERING -> network.reorder(0.5 * fault.strength());
                case ONE_WAY_CUT -> cutOneWay(fault, victim);
                case LINK_CUT -> cutLinks(fault, victim);
                case PARTITION -> partition(fault, victim);
                default -> {}
            }
        }
    }

    private void cutOneWay(Fault<RaftFault> fault, int victim) {
        for (int other = 0; other < cluster.capacity(); other++) {
            boolean hit = fault.strength() < 0.5 || !fault.side(other);
            if (other != victim && hit && (fault.choice() & 2) == 0) {
                cluster.network().cut(victim, other);
            } else if (other != victim && hit) {
                cluster.network().cut(other, victim);
            }
        }
    }

    private void cutLinks(Fault<RaftFault> fault, int victim) {
        for (int other = 0; other < cluster.capacity(); other++) {
            if (other != victim && !fault.side(other)) {
                cluster.network().cut(victim, other);
                cluster.network().cut(other, victim);
            }
        }
    }

    /**
     * Isolates one replica; or two, so that a leader has entries that only a minority has; or a
     * random part.
     */
    private void partition(Fault<RaftFault> fault, int victim) {
        int companion = fault.strength() < 0.3 ? victim : companion(fault, victim);
        boolean small = fault.strength() < 0.6;
        for (int from = 0; from < cluster.capacity(); from++) {
            for (int to = 0; to < cluster.capacity(); to++) {
                boolean apart = small
                        ? (from == victim || from == companion) != (to == victim || to == companion)
                        : fault.side(from) != fault.side(to);
                if (apart) {
                    cluster.network().cut(from, to);
                }
            }
        }
    }

    private int companion(Fault<RaftFault> fault, int victim) {
        int others = cluster.replicas().size() - 1;
        int step = others == 0 ? 0 : 1 + (int) Math.floorMod(fault.choice() >> 8, (long) others);
        return (victim + step) % cluster.replicas().size();
    }
}
