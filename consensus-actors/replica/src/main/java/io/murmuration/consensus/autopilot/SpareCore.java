package io.murmuration.consensus.autopilot;

import io.murmuration.consensus.autopilot.Spares.Advice;
import io.murmuration.consensus.bootstrap.Fleet;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Has a transient node take a replica and give it up, as {@link Spares} says, provided that its
 * heap holds the store. There is one for each time that the node enters a cluster. Single-threaded.
 */
public final class SpareCore {

    /** The transient node. */
    public interface Node {

        /** Returns whether a replica of the store has started, even if it has ended since. */
        boolean hasBegun();

        /** Returns the replica of the store; null if none runs. */
        @Nullable
        OwnReplica store();

        /** Returns whether the node wants a replica, however many others have one. */
        boolean wantsReplica();

        /** Returns whether gossip does not reach the node, and no backup would keep the store. */
        boolean isIsolated();

        /** Returns the nodes of the replicas as the group has named them; none without a leader. */
        List<String> surveyHolders();

        /** Asks the leader for the size of the store, then calls {@link SpareCore#answered}. */
        void askWhetherStoreFits();

        /** Creates and starts an empty replica. */
        void takeReplica(long cluster);

        /** Has the leader remove the replica, and waits for that for at most this long. */
        void giveUpReplica(Duration patience);

        /** Sets why the node is not ready; empty if it is. */
        void waiting(String why);

        /** Tells the operator that the heap has turned out too small. */
        void unfit(String why);

        /** Asks for another call of {@link SpareCore#look}. */
        void changed();
    }

    /** How long the size of the store counts as known: if it fits, and if it does not. */
    private static final long FITS_NANOS = 1_000_000_000L;

    private static final long UNFIT_NANOS = 5_000_000_000L;
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final Node node;
    private final long cluster;
    private final Spares spares;
    private boolean ready;
    private boolean asking;
    private boolean known;
    private long knownUntilNanos;
    private String unfit = "";

    public SpareCore(Node node, long cluster, int voters) {
        this.node = node;
        this.cluster = cluster;
        spares = new Spares(cluster, voters);
    }

    /**
     * Says why the node is not ready yet.
     *
     * @param restarted whether an earlier process has created its replica
     */
    public void start(boolean restarted) {
        if (!node.hasBegun()) {
            node.waiting("this node asks the leader whether its heap holds the store");
        } else if (restarted) {
            // Until its replica is advertised, the node looks like a client, which would be ready.
            node.waiting("this node continues from its files, and has not heard from a leader yet");
        }
    }

    /** Returns whether the heap is too small. */
    public boolean isUnfit() {
        return !unfit.isEmpty();
    }

    /** Returns whether the cluster has ever answered. Until then, the node is not ready. */
    public boolean isAnswered() {
        return known;
    }

    /** Does what is due. Returns whether to call again soon, even if the members stay the same. */
    public boolean look(Fleet fleet, long nowNanos) {
        if (node.hasBegun()) {
            return withReplica(fleet, nowNanos);
        }
        Advice advice = node.wantsReplica() ? Advice.TAKE : withoutReplica(fleet, nowNanos);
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

    private Advice withoutReplica(Fleet fleet, long nowNanos) {
        List<String> holders = node.isIsolated() ? node.surveyHolders() : List.of();
        return holders.isEmpty()
                ? spares.withoutReplica(fleet, nowNanos)
                : spares.whileIsolated(fleet, holders, nowNanos);
    }

    private boolean withReplica(Fleet fleet, long nowNanos) {
        // A founder may have restored more than its heap holds, so it asks, too.
        if (!known || (isUnfit() && nowNanos - knownUntilNanos >= 0)) {
            ask();
            return true;
        }
        Fleet.Instance self = fleet.named(fleet.self());
        if (self != null && self.holds(cluster) && !isUnfit()) {
            // Readiness now depends on the replica that is advertised.
            becomeReady();
        }
        OwnReplica store = node.store();
        Advice advice = store == null || node.wantsReplica() || node.isIsolated()
                ? Advice.STAY
                : spares.withReplica(fleet, store.learners(), nowNanos);
        if (advice == Advice.GIVE_UP) {
            node.giveUpReplica(PATIENCE);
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
            node.askWhetherStoreFits();
        }
    }

    /**
     * Takes the result of {@link Node#askWhetherStoreFits}.
     *
     * @param why the heap does not hold the store; empty if it does, and null without an answer
     */
    public void answered(@Nullable String why, long nowNanos) {
        asking = false;
        if (why == null) {
            return;
        }
        if (!why.isEmpty()) {
            if (unfit.isEmpty()) {
                node.unfit(why);
            }
            ready = false;
            node.waiting(why);
        }
        unfit = why;
        known = true;
        knownUntilNanos = nowNanos + (why.isEmpty() ? FITS_NANOS : UNFIT_NANOS);
        node.changed();
    }
}
