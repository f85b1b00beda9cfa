package io.murmuration.lab.deploy;

import io.murmuration.consensus.autopilot.OwnReplica;
import io.murmuration.consensus.autopilot.SpareCore;
import io.murmuration.consensus.store.StoreCodec;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Carries out the effects of a {@link SpareCore}. Every simulated heap holds the store. */
final class Spare implements SpareCore.Node {

    final SpareCore core;

    /** Why the node is not ready; empty if it is. */
    String waitsFor = "";

    private final Node node;

    Spare(Node node, long cluster) {
        this.node = node;
        core = new SpareCore(this, cluster, node.world.plan().goal().voters());
    }

    @Override
    public boolean hasBegun() {
        return node.replicaId != 0;
    }

    @Override
    public @Nullable OwnReplica store() {
        return node.replica == null ? null : node.replica.own();
    }

    @Override
    public boolean wantsReplica() {
        return false;
    }

    @Override
    public void askWhetherStoreFits() {
        node.calls.read(
                StoreCodec.encodeStatus(),
                5 * DeployPlan.SECOND,
                response -> core.answered(response == null ? null : "", node.now()));
    }

    @Override
    public void takeReplica(long cluster) {
        node.takeReplica(cluster);
    }

    @Override
    public void giveUpReplica(Duration patience) {
        node.giveUpReplica(patience);
    }

    @Override
    public void waiting(String why) {
        waitsFor = why;
    }

    @Override
    public void unfit(String why) {
        throw new IllegalStateException("no heap is too small in this simulation: " + why);
    }

    @Override
    public void changed() {
        node.changed();
    }
}
