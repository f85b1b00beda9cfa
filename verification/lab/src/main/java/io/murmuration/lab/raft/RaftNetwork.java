package io.murmuration.lab.raft;

import io.murmuration.consensus.raft.RaftMessage;
import io.murmuration.lab.simulation.FaultyNetwork;
import io.murmuration.lab.simulation.Simulation;
import io.murmuration.lab.simulation.Tally;
import java.util.List;
import java.util.SplittableRandom;

/**
 * The network between replicas. Messages can be lost, delayed, duplicated, reordered, or cut off in
 * one or both directions. There are no connections: a message to a process may arrive after its
 * restart.
 */
final class RaftNetwork extends FaultyNetwork {

    private static final long MAX_REORDERING_NANOS = 700_000_000;

    private final RaftCluster cluster;
    private final Simulation simulation;
    private final List<SimulatedReplica> replicas;
    private final SplittableRandom random;
    private final RaftPlan.Weather weather;

    RaftNetwork(RaftCluster cluster, SplittableRandom random) {
        super(random, cluster.capacity(), cluster.plan().network().loss());
        this.cluster = cluster;
        this.random = random;
        simulation = cluster.simulation();
        replicas = cluster.replicas();
        weather = cluster.plan().network();
    }

    void send(RaftMessage message) {
        cluster.tally().add(message.kind());
        int from = SimulatedReplica.indexOf(message.from());
        int to = SimulatedReplica.indexOf(message.to());
        long delay = cluster.observer().delayNanos(message);
        if (isCut(from, to) || delay < 0 || random.nextDouble() < loss()) {
            return;
        }
        transmit(message, delay);
        if (isDuplicated()) {
            transmit(message, delay);
        }
    }

    private void transmit(RaftMessage message, long delay) {
        int from = SimulatedReplica.indexOf(message.from());
        int to = SimulatedReplica.indexOf(message.to());
        long nanos = weather.minNanos() + latencyNanos(from, to, weather.moreNanos()) + delay;
        long due = simulation.nowNanos() + nanos + reorderingNanos(MAX_REORDERING_NANOS);
        simulation.at(due, (kind, value) -> arrive(message), 0, 0);
    }

    private void arrive(RaftMessage message) {
        simulation.trace().add(simulation.nowNanos());
        simulation
                .trace()
                .add(message.from() << 32
                        | message.to() << 16
                        | message.kind().name().length());
        simulation.trace().add(message.term());
        SimulatedReplica receiver = replicas.get(SimulatedReplica.indexOf(message.to()));
        cluster.message(() -> MessageText.of(message) + (receiver.isRunning() ? "" : " (receiver is down)"));
        cluster.tally().add(Tally.Common.NETWORK_EVENTS);
        if (receiver.isRunning()) {
            receiver.receive(message);
        } else if (random.nextInt(8) == 0) {
            replicas.get(SimulatedReplica.indexOf(message.from())).unreachable(message.to());
        }
    }
}
