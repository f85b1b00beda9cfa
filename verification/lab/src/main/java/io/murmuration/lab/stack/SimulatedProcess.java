package io.murmuration.lab.stack;

import io.murmuration.consensus.wire.Packet;

/** A process as the network sees it: a node or a client. */
interface SimulatedProcess {

    /** Returns its index in the network's tables. */
    int place();

    /** Returns the number of the process's start, which distinguishes it from earlier ones. */
    int life();

    boolean isRunning();

    /** Handles a packet. {@code connection} is needed for the response. */
    void arrives(long connection, Packet packet);

    /**
     * Called when a connection that this process opened was closed, or could not be established.
     *
     * @param refused whether certainly nothing that was sent has arrived
     */
    void lost(SimulatedProcess other, boolean refused);

    /** Called when a connection opened by another process was closed. */
    void closed(long connection);
}
