package io.murmuration.lab.swim;

import io.murmuration.lab.simulation.Simulation;
import java.time.Duration;
import java.util.SplittableRandom;

/**
 * Pauses one node now and then. The times depend only on the seed and the node's name, whether the
 * node runs or not, so that another failure detector can be tried with the same pauses.
 */
final class Pauses implements Simulation.Target {

    private final SwimCluster cluster;
    private final int node;
    private final PauseModel model;
    private final SplittableRandom random;

    Pauses(SwimCluster cluster, int node, PauseModel model) {
        this.cluster = cluster;
        this.node = node;
        this.model = model;
        random = cluster.simulation().random("pauses/" + SwimCluster.name(node));
    }

    void start() {
        scheduleNext(0);
    }

    private void scheduleNext(long afterNanos) {
        Simulation simulation = cluster.simulation();
        simulation.at(simulation.nowNanos() + afterNanos + model.sampleGapNanos(random), this, 0, 0);
    }

    @Override
    public void fire(int kind, int value) {
        if (!cluster.pausesEnded()) {
            long nanos = model.sampleLengthNanos(random);
            cluster.pause(node, Duration.ofNanos(nanos));
            scheduleNext(nanos);
        }
    }
}
