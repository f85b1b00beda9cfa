package io.murmuration.lab.stack;

import io.murmuration.lab.raft.VirtualDisk;
import io.murmuration.lab.simulation.Fault;
import io.murmuration.lab.simulation.Simulation;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** Starts and ends the faults of a plan. A fault that has no effect is not counted. */
final class StackFaults implements Simulation.Target {

    private static final int BEGIN = 0;
    private static final int END = 1;
    private static final long HOUR_MILLIS = 3_600_000;
    private static final long HINT_NANOS = 3_000_000;

    private final StackCluster cluster;
    private final SplittableRandom random;
    private final List<Fault<StackFault>> faults;
    private final List<Active> active = new ArrayList<>();
    private boolean stopped;

    private record Active(Fault<StackFault> fault, SimulatedProcess victim) {}

    StackFaults(StackCluster cluster) {
        this.cluster = cluster;
        random = cluster.simulation().random("faults");
        faults = cluster.plan().faults();
    }

    /** Schedules all faults, counted from now. */
    void start() {
        for (int i = 0; i < faults.size(); i++) {
            long due = cluster.nowNanos() + faults.get(i).atNanos();
            cluster.simulation().at(due, this, BEGIN, i);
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
        Fault<StackFault> fault = faults.get(place);
        if (kind == END) {
            end(fault);
            return;
        }
        SimulatedProcess victim = victim(fault);
        if (victim != null && affects(fault, victim)) {
            cluster.note("fault", fault + " affects " + victim);
            cluster.tally().add(fault.kind());
            active.add(new Active(fault, victim));
            updateNetwork();
            cluster.simulation().at(cluster.nowNanos() + fault.lengthNanos(), this, END, place);
        }
    }

    /** Chooses the affected process: the leader in half of the cases. */
    private @Nullable SimulatedProcess victim(Fault<StackFault> fault) {
        boolean ofClient = List.of(StackFault.CLIENT_PAUSE, StackFault.CLIENT_KILL, StackFault.FIREWALL)
                .contains(fault.kind());
        int choice = (int) (fault.choice() >>> 33);
        if (ofClient || (fault.kind() == StackFault.CLOCK && choice % 2 == 0)) {
            return cluster.client(choice % cluster.plan().clients());
        }
        StackNode leader = cluster.leader();
        return fault.isOfLeader() && leader != null
                ? leader
                : cluster.nodeAt(choice % cluster.plan().nodes());
    }

    private boolean affects(Fault<StackFault> fault, SimulatedProcess victim) {
        long end = cluster.nowNanos() + fault.lengthNanos();
        if (victim instanceof StackClient client) {
            switch (fault.kind()) {
                case CLIENT_PAUSE -> client.pause(end);
                case CLIENT_KILL -> {
                    cluster.network().ended(client, true);
                    client.start();
                }
                case FIREWALL -> {
                    cluster.network().ended(client, true);
                    client.takenForCrashed();
                    for (StackNode node : cluster.nodes()) {
                        if (node.isRunning()) {
                            node.crashed(client.process());
                        }
                    }
                }
                default -> client.pace(cluster.drawPace(random));
            }
            return true;
        }
        StackNode node = (StackNode) victim;
        if (!node.isRunning()) {
            return false;
        }
        switch (fault.kind()) {
            case KILL -> crash(node, VirtualDisk.Loss.NOTHING);
            case POWER_LOSS -> crash(node, VirtualDisk.Loss.UNSYNCED);
            case TORN_WRITE -> crash(node, VirtualDisk.Loss.TORN);
            case PAUSE -> node.pause(end);
            case CLOCK -> node.pace(cluster.drawPace(random));
            case WALL_JUMP -> node.jumpWallClock((long) ((2 * fault.strength() - 1) * HOUR_MILLIS));
            case DISK_STALL -> node.disk().stall(end);
            case CONNECTIONS_BREAK -> cluster.network().breakSome(random);
            default -> {}
        }
        return true;
    }

    private void crash(StackNode node, VirtualDisk.Loss loss) {
        cluster.tally().add(Count.CRASHES);
        node.crash(loss);
        boolean process = loss == VirtualDisk.Loss.NOTHING;
        cluster.network().ended(node, process);
        int life = node.life();
        for (StackNode other : cluster.nodes()) {
            if (other != node && other.isRunning() && random.nextInt(5) > 0) {
                int otherLife = other.life();
                long due = cluster.nowNanos() + 1 + random.nextLong(process ? HINT_NANOS : 100 * HINT_NANOS);
                boolean refused = process && cluster.plan().has(StackPlan.Feature.HINTS);
                cluster.simulation()
                        .at(
                                due,
                                (kind, value) -> {
                                    if (other.life() == otherLife && node.life() == life) {
                                        other.lost(node, refused);
                                    }
                                },
                                0,
                                0);
            }
        }
    }

    private void end(Fault<StackFault> fault) {
        for (Active each : List.copyOf(active)) {
            if (each.fault.number() == fault.number()) {
                active.remove(each);
                if (each.victim instanceof StackNode node && !node.isRunning()) {
                    node.start();
                }
            }
        }
        updateNetwork();
    }

    /** Applies the combined effect of all active faults to the network. */
    private void updateNetwork() {
        StackNetwork network = cluster.network();
        network.heal();
        for (Active each : active) {
            Fault<StackFault> fault = each.fault;
            switch (fault.kind()) {
                case LOSS -> network.lose(0.3 * fault.strength());
                case DELAY -> network.slow(each.victim.place(), (long) (fault.strength() * 400 * StackPlan.MILLI));
                case DUPLICATION -> network.duplicate(0.5 * fault.strength());
                case REORDERING -> network.reorder(0.5 * fault.strength());
                case ONE_WAY_CUT -> cutOneWay(fault, each.victim.place());
                case PARTITION -> cutSides(fault, each.victim.place());
                default -> {}
            }
        }
    }

    private void cutOneWay(Fault<StackFault> fault, int from) {
        for (int to = 0; to < cluster.capacity(); to++) {
            if (to != from && fault.side(to)) {
                cluster.network().cut(from, to);
            }
        }
    }

    private void cutSides(Fault<StackFault> fault, int victim) {
        for (int a = 0; a < cluster.capacity(); a++) {
            for (int b = 0; b < cluster.capacity(); b++) {
                boolean sideA = a == victim || fault.side(a);
                boolean sideB = b == victim || fault.side(b);
                if (sideA != sideB) {
                    cluster.network().cut(a, b);
                }
            }
        }
    }
}
