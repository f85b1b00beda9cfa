package io.murmuration.consensus.internal.node;

import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.StoreStatus;
import io.murmuration.consensus.autopilot.Spares;
import io.murmuration.consensus.autopilot.Spares.Advice;
import io.murmuration.consensus.bootstrap.Fleet;
import java.time.Duration;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has a transient node take a replica and give it up, as {@link Spares} says, provided that its
 * heap holds the store. A node with a port for clients of ZooKeeper always has one. There is one
 * for each time that the node enters a cluster. Only the node's actor uses it.
 */
final class SpareReplica {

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

    /** How long the size of the store counts as known: if it fits, and if it does not. */
    private static final long FITS_NANOS = 1_000_000_000L;

    private static final long UNFIT_NANOS = 5_000_000_000L;
    private static final String ASKING = "this node asks the leader whether its heap holds the store";

    private final Node node;
    private final ReplicaHost hosts;
    private final long cluster;
    private final Spares spares;
    private final LocalTree tree;
    private boolean ready;
    private boolean asking;
    private boolean known;
    private long knownUntilNanos;
    private String unfit = "";

    SpareReplica(Node node, ReplicaHost hosts, long cluster, int voters) {
        this.node = node;
        this.hosts = hosts;
        this.cluster = cluster;
        spares = new Spares(cluster, voters);
        tree = hosts.tree();
        tree.whenWanted(() -> node.execute(node::changed));
        // A founder may have restored more than its heap holds, so it asks, too.
        if (hosts.replicaId() == 0) {
            node.waiting(ASKING);
        } else if (hosts.isRestarted()) {
            // Until its replica is advertised, the node looks like a client, which would be ready.
            node.waiting("this node continues from its files, and has not heard from a leader yet");
        }
    }

    /** Returns whether the heap is too small. */
    boolean isUnfit() {
        return !unfit.isEmpty();
    }

    /** Does what is due. Returns whether to call again soon, even if the members stay the same. */
    boolean look(Fleet fleet, long nowNanos) {
        if (hosts.replicaId() != 0) {
            return withReplica(fleet, nowNanos);
        }
        Advice advice = tree.isWanted() ? Advice.TAKE : spares.withoutReplica(fleet, nowNanos);
        boolean needed = !ready || isUnfit() || advice == Advice.TAKE;
        if (needed && (!known || nowNanos - knownUntilNanos >= 0)) {
            ask();
        } else if (!isUnfit() && advice == Advice.TAKE) {
            node.takeReplica(cluster);
        } else if (!isUnfit()) {
            becomeReady();
        }
        return needed || advice == Advice.WAIT;
    }

    private boolean withReplica(Fleet fleet, long nowNanos) {
        if (!known || (isUnfit() && nowNanos - knownUntilNanos >= 0)) {
            ask();
            return true;
        }
        Fleet.Instance self = fleet.named(fleet.self());
        if (self != null && self.holds(cluster) && !isUnfit()) {
            // Readiness now depends on the replica that is advertised.
            becomeReady();
        }
        HostedReplica store = hosts.hosted(Coordination.STORE);
        Advice advice = store == null || tree.isWanted()
                ? Advice.STAY
                : spares.withReplica(fleet, store.own().learners(), nowNanos);
        if (advice == Advice.GIVE_UP) {
            LOG.info("this node gives its replica up: enough other instances have one");
            node.giveUpReplica(Duration.ofSeconds(30));
        }
        return advice == Advice.WAIT || isUnfit();
    }

    private void becomeReady() {
        if (!ready) {
            ready = true;
            node.waiting("");
        }
    }

    private void ask() {
        if (!asking) {
            asking = true;
            new Kv(hosts.calls(Coordination.STORE))
                    .status()
                    .whenComplete((status, failure) -> node.execute(() -> answered(status)));
        }
    }

    private void answered(@Nullable StoreStatus status) {
        asking = false;
        if (status == null || !hosts.isRunning()) {
            return;
        }
        String why = hosts.whyNotHeld(status);
        if (!why.isEmpty()) {
            if (unfit.isEmpty()) {
                LOG.error("this node is not ready: reason={}", why);
            }
            ready = false;
            node.waiting(why);
        }
        unfit = why;
        known = true;
        knownUntilNanos = hosts.nowNanos() + (why.isEmpty() ? FITS_NANOS : UNFIT_NANOS);
        node.changed();
    }
}
