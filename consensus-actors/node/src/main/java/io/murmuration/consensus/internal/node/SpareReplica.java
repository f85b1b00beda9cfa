package io.murmuration.consensus.internal.node;

import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.StoreStatus;
import io.murmuration.consensus.autopilot.OwnReplica;
import io.murmuration.consensus.autopilot.SpareCore;
import io.murmuration.consensus.bootstrap.Fleet;
import java.time.Duration;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a {@link SpareCore} in the node's actor. Only that actor uses it. */
final class SpareReplica implements SpareCore.Node {

    /** The node. {@link #execute} runs work in its actor, and may be called on any thread. */
    interface Node extends Executor {

        void takeReplica(long cluster);

        /** Has the leader remove the replica, and waits for that for at most this long. */
        void giveUpReplica(Duration patience);

        /** Sets why the node is not ready; empty if it is. */
        void waiting(String why);

        /** Asks for another call of {@link SpareReplica#look}. */
        void changed();
    }

    private static final Logger LOG = LoggerFactory.getLogger(SpareReplica.class);

    private final Node node;
    private final ReplicaHost hosts;
    private final LocalTree tree;
    private final SpareCore core;

    SpareReplica(Node node, ReplicaHost hosts, long cluster, int voters) {
        this.node = node;
        this.hosts = hosts;
        tree = hosts.tree();
        tree.whenWanted(() -> node.execute(node::changed));
        core = new SpareCore(this, cluster, voters);
        core.start(hosts.isRestarted());
    }

    /** Returns whether the heap is too small. */
    boolean isUnfit() {
        return core.isUnfit();
    }

    /** Does what is due. Returns whether to call again soon, even if the members stay the same. */
    boolean look(Fleet fleet, long nowNanos) {
        return core.look(fleet, nowNanos);
    }

    @Override
    public boolean hasBegun() {
        return hosts.replicaId() != 0;
    }

    @Override
    public @Nullable OwnReplica store() {
        HostedReplica store = hosts.hosted(Coordination.STORE);
        return store == null ? null : store.own();
    }

    /** A node with a port for clients of ZooKeeper always has a replica. */
    @Override
    public boolean wantsReplica() {
        return tree.isWanted();
    }

    @Override
    public void askWhetherStoreFits() {
        new Kv(hosts.calls(Coordination.STORE))
                .status()
                .whenComplete((status, failure) -> node.execute(() -> answered(status)));
    }

    private void answered(@Nullable StoreStatus status) {
        core.answered(status == null || !hosts.isRunning() ? null : hosts.whyNotHeld(status), hosts.nowNanos());
    }

    @Override
    public void takeReplica(long cluster) {
        node.takeReplica(cluster);
    }

    @Override
    public void giveUpReplica(Duration patience) {
        LOG.info("this node gives its replica up: enough other instances have one");
        node.giveUpReplica(patience);
    }

    @Override
    public void waiting(String why) {
        node.waiting(why);
    }

    @Override
    public void unfit(String why) {
        LOG.error("this node is not ready: reason={}", why);
    }

    @Override
    public void changed() {
        node.changed();
    }
}
