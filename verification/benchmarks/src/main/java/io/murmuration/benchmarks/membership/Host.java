package io.murmuration.benchmarks.membership;

import java.io.IOException;

/**
 * Runs nodes, which write to the {@link Reports} of their cluster. The methods return before their
 * work is done; {@link #awaitDone} waits for it.
 */
interface Host {

    /** Prepares a node. The first node of a cluster is its own seed. */
    void create(int node, int seed) throws IOException, InterruptedException;

    void join(int node) throws IOException, InterruptedException;

    /** Makes a node fetch the members that it has missed while many joined, if it needs that. */
    default void catchUp(int node) throws IOException, InterruptedException {}

    void leave(int node) throws IOException, InterruptedException;

    /** Lets the nodes of this host go on without a node that has ended. */
    default void forget(int node) throws IOException {}

    void awaitDone() throws IOException, InterruptedException;

    /** Returns the process in which a node runs. */
    Process process(int node);
}
