package io.murmuration.lab.stack;

/** A client's connection to a node. Packets arrive in order until it breaks. */
final class Connection {

    final long number;
    final SimulatedProcess client;
    final SimulatedProcess node;
    final int clientLife;
    final int nodeLife;
    boolean open = true;

    /** Whether the connection was never established, so that nothing sent has arrived. */
    boolean refused;

    long lastToNode;
    long lastToClient;

    Connection(long number, SimulatedProcess client, SimulatedProcess node) {
        this.number = number;
        this.client = client;
        this.node = node;
        clientLife = client.life();
        nodeLife = node.life();
    }

    boolean isCurrent() {
        return client.life() == clientLife && node.life() == nodeLife && client.isRunning() && node.isRunning();
    }
}
