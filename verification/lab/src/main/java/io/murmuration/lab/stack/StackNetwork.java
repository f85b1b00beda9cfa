package io.murmuration.lab.stack;

import io.murmuration.consensus.wire.Packet;
import io.murmuration.lab.simulation.FaultyNetwork;
import io.murmuration.lab.simulation.Simulation;
import io.murmuration.lab.simulation.Tally;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The network. All packets are encoded. Messages between replicas have no guarantees: they may even
 * arrive after the receiver's restart. Clients use connections: packets arrive in order, and the
 * client learns after a while that a connection broke.
 */
final class StackNetwork extends FaultyNetwork {

    private static final long MILLI = 1_000_000;
    private static final long MIN_NANOS = 50_000;
    private static final long REFUSED_NANOS = 200_000;
    private static final long CONNECT_TIMEOUT_NANOS = 1_000 * MILLI;
    private static final long SILENCE_NANOS = 2_000 * MILLI;

    private static final int LOSSES_PER_BREAK = 8;

    private final Simulation simulation;
    private final Tally tally;
    private final PacketBytes bytes = new PacketBytes();
    private final SplittableRandom random;
    private final long maxNanos;
    private final TreeMap<Long, Connection> connections = new TreeMap<>();
    private long made;

    StackNetwork(StackCluster cluster, SplittableRandom random) {
        super(random, cluster.capacity(), 0);
        this.random = random;
        simulation = cluster.simulation();
        tally = cluster.tally();
        maxNanos = cluster.plan().messageNanos();
    }

    /** Sends a message between replicas. */
    void sendToPeer(SimulatedProcess from, SimulatedProcess to, Packet packet) {
        if (isCut(from, to) || isLost()) {
            return;
        }
        byte[] frame = bytes.encode(packet);
        transmitToPeer(to, frame, from);
        if (isDuplicated()) {
            transmitToPeer(to, frame, from);
        }
    }

    private void transmitToPeer(SimulatedProcess to, byte[] frame, SimulatedProcess from) {
        at(latencyNanos(from, to) + reorderingNanos(500 * MILLI), () -> {
            if (to.isRunning()) {
                arrive(to, 0, frame);
            }
        });
    }

    /** Sends a request from a client to a node. Opens a connection if necessary. */
    void sendToNode(SimulatedProcess client, SimulatedProcess node, Packet packet) {
        Connection connection = connectionOf(client, node);
        if (connection == null) {
            connection = connect(client, node);
        }
        Connection by = connection;
        if (isBroken(by, client, node)) {
            return;
        }
        byte[] frame = bytes.encode(packet);
        long due = Math.max(by.lastToNode, simulation.nowNanos() + latencyNanos(client, node));
        by.lastToNode = due;
        at(due - simulation.nowNanos(), () -> {
            if (by.open && by.isCurrent()) {
                arrive(node, by.number, frame);
            }
        });
    }

    /** If the node does not respond, requests wait for the connection and are lost with it. */
    private Connection connect(SimulatedProcess client, SimulatedProcess node) {
        Connection connection = new Connection(++made, client, node);
        connections.put(connection.number, connection);
        if (!node.isRunning()) {
            connection.refused = true;
            drop(connection, REFUSED_NANOS);
        } else if (isCut(client, node) || isCut(node, client)) {
            connection.refused = true;
            drop(connection, CONNECT_TIMEOUT_NANOS);
        }
        return connection;
    }

    /** Sends a node's response over the connection of the request. */
    @SuppressWarnings("ReferenceEquality") // Only the same object counts.
    void answer(SimulatedProcess node, long number, Packet packet) {
        Connection by = connections.get(number);
        if (by == null || by.node != node || isBroken(by, node, by.client)) {
            return;
        }
        byte[] frame = bytes.encode(packet);
        long due = Math.max(by.lastToClient, simulation.nowNanos() + latencyNanos(node, by.client));
        by.lastToClient = due;
        at(due - simulation.nowNanos(), () -> {
            if (by.open && by.isCurrent()) {
                arrive(by.client, by.node.place(), frame);
            }
        });
    }

    private void arrive(SimulatedProcess to, long connection, byte[] frame) {
        tally.add(Tally.Common.NETWORK_EVENTS);
        simulation.trace().add(simulation.nowNanos());
        simulation.trace().add(Arrays.hashCode(frame) * 31L + to.place());
        to.arrives(connection, bytes.decode(frame));
    }

    @SuppressWarnings("ReferenceEquality") // Only the same object counts.
    private @Nullable Connection connectionOf(SimulatedProcess client, SimulatedProcess node) {
        for (Connection each : connections.values()) {
            if (each.client == client && each.node == node && each.clientLife == client.life()) {
                return each;
            }
        }
        return null;
    }

    /**
     * Closes the connections of a process that has ended. The other side notices it at once, or
     * late.
     */
    @SuppressWarnings("ReferenceEquality") // Only the same object counts.
    void ended(SimulatedProcess simulatedProcess, boolean atOnce) {
        for (Connection each : List.copyOf(connections.values())) {
            if (each.open && (each.client == simulatedProcess || each.node == simulatedProcess)) {
                drop(each, atOnce ? REFUSED_NANOS + (long) (random.nextDouble() * MILLI) : lateNanos());
            }
        }
    }

    /** Breaks half of the connections. */
    void breakSome(SplittableRandom chance) {
        for (Connection each : List.copyOf(connections.values())) {
            if (each.open && chance.nextBoolean()) {
                drop(each, (long) (random.nextDouble() * 5 * MILLI));
            }
        }
    }

    private long lateNanos() {
        return SILENCE_NANOS / 4 + (long) (random.nextDouble() * SILENCE_NANOS);
    }

    private void drop(Connection connection, long nanos) {
        connection.open = false;
        tally.add(Count.CONNECTIONS_LOST);
        at(nanos, () -> {
            connections.remove(connection.number);
            if (connection.client.isRunning() && connection.client.life() == connection.clientLife) {
                connection.client.lost(connection.node, connection.refused);
            }
            if (!connection.refused && connection.node.isRunning() && connection.node.life() == connection.nodeLife) {
                connection.node.closed(connection.number);
            }
        });
    }

    private void at(long nanos, Runnable action) {
        simulation.at(simulation.nowNanos() + nanos, (kind, value) -> action.run(), 0, 0);
    }

    private long latencyNanos(SimulatedProcess from, SimulatedProcess to) {
        return MIN_NANOS + latencyNanos(from.place(), to.place(), maxNanos);
    }

    private boolean isLost() {
        return loss() > 0 && random.nextDouble() < loss();
    }

    /**
     * A connection loses no single packet: it breaks. Everything sent after that is lost too, until
     * the client notices the silence.
     */
    private boolean isBroken(Connection connection, SimulatedProcess from, SimulatedProcess to) {
        boolean breaks = isCut(from, to) || (isLost() && random.nextInt(LOSSES_PER_BREAK) == 0);
        if (connection.open && (breaks || !connection.isCurrent())) {
            drop(connection, lateNanos());
        }
        return !connection.open;
    }

    boolean isCut(SimulatedProcess from, SimulatedProcess to) {
        return isCut(from.place(), to.place());
    }
}
