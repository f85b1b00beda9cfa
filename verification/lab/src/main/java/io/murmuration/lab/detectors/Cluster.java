package io.murmuration.lab.detectors;

import io.murmuration.lab.simulation.Simulation;
import io.murmuration.lab.swim.VirtualNetwork;

/** Numbered nodes that run one detector, and report what they conclude to {@link Verdicts}. */
interface Cluster {

    /** Nodes join through the first so many. These never crash. */
    int SEEDS = 3;

    /** What a cluster runs in. */
    record Site(Simulation simulation, VirtualNetwork network, Verdicts verdicts, int nodes) {

        static Site of(long seed, int nodes, double loss) {
            Simulation simulation = new Simulation(seed);
            VirtualNetwork network = new VirtualNetwork(simulation, nodes, VirtualNetwork.Conditions.lan(loss));
            return new Site(simulation, network, new Verdicts(simulation, nodes), nodes);
        }
    }

    /** Starts a new process on a node that has none. */
    void start(int node);

    /** Ends the process of a node. Nothing answers at its address, not even with a refusal. */
    void crash(int node);

    /** Pauses the process of a node, if it has one. */
    void pause(int node, long nanos);

    /** Returns how many packets all nodes have sent. */
    long packets();

    /** Returns their bytes, with the headers of IP and UDP or TCP. */
    long bytes();
}
