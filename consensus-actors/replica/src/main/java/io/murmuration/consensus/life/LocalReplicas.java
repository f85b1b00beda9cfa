package io.murmuration.consensus.life;

import io.murmuration.consensus.autopilot.HandoverCore;
import io.murmuration.consensus.bootstrap.Acceptance;
import io.murmuration.consensus.group.ReplicaFacts;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The replicas that a node has in one cluster. Callbacks run on the thread of the {@link NodeLife};
 * only those of {@link #abandon} and {@link #retire} may run before their call returns.
 */
public interface LocalReplicas extends HandoverCore.Replicas {

    /** The state of all groups at one moment. */
    interface Frozen {

        /** Stores it in the arbiter. Passes null if that fails. */
        void save(boolean isFinal, LongConsumer progress, Consumer<@Nullable StoredBackup> then);

        /** Returns about how many bytes all tries have written and read. Any progress raises it. */
        default long moved() {
            return 0;
        }

        /**
         * Returns whether the last try has failed for a reason that may pass, as in a failover.
         *
         * @param isEarly whether more than half of the time for tries is left
         */
        default boolean mayRepeat(boolean isEarly) {
            return true;
        }

        /** Returns whether a second try may get past one that is silent. */
        default boolean mayOverlap() {
            return true;
        }

        /** Stores as much of the closed logs as fits, after the last try has failed. */
        default void saveWhatFits(Runnable then) {
            then.run();
        }
    }

    /** Creates the log of a founder that is not transient, durably. */
    void found(Acceptance acceptance, long replica);

    /** Creates an empty log of the store, durably. */
    void join(long cluster, long replica);

    /** Notes that this process has created the log of the store in another way. */
    void founded();

    /** Starts the replicas. Returns how the log of the store is damaged; empty if it is whole. */
    String begin(long cluster, long replica);

    /** Returns whether the replica of the store takes part: no other process has its id. */
    boolean isActive();

    /** Returns whether an earlier process has created the replica of the store. */
    boolean isRestarted();

    /** Returns whether the replica of the store has stopped after an error, or is being removed. */
    boolean isOutOfOrder();

    /** Returns whether the node has given its replica of the store up, for lack of heap. */
    boolean isOutgrown();

    /** Returns why this node cannot remain the replica that its directory names; else empty. */
    String outdated();

    /** Returns whether the node wants a replica, however many others have one. */
    boolean isWanted();

    /** Passes why the heap does not hold the store: empty if it does, null without an answer. */
    void askWhetherStoreFits(Consumer<@Nullable String> then);

    /** Sets whether the replicas are being handed over, and ask no group to add them. */
    void setLeaving(boolean leaves);

    /** Passes the facts of the replicas that take part. */
    void inspect(Consumer<List<ReplicaFacts>> then);

    /** Has the replica of a group vote for itself in a new term. */
    void seal(String group);

    void takeOver(String group, long term);

    /** The permit may allow more than before. */
    void permitted();

    /**
     * Takes all that the groups have. They acknowledge nothing after that.
     *
     * @param isLast whether the node is the last voter
     */
    void freeze(boolean isLast, Consumer<Frozen> then, Consumer<String> refused);

    /** Offers the logs that only a backup has taken. Returns whether all can continue from it. */
    default boolean offerSavedGroups() {
        return false;
    }

    /**
     * Leaves the offers of their logs at the arbiter, and passes false if that fails. The replicas
     * must have stopped for good.
     */
    default void leaveOffers(Consumer<Boolean> then) {
        then.accept(true);
    }

    /** Returns whether a claim may close them. Otherwise they begin to save their state. */
    default boolean mayClose(ReplicaFacts store) {
        return true;
    }

    /** Returns whether the arbiter has their state. Otherwise they save it, or will try again. */
    default boolean hasSaved(ReplicaFacts store) {
        return true;
    }

    /** Saves their state also where the record is missing, unless a try is under way. */
    default void saveAhead(ReplicaFacts store) {}

    /** Returns whether such a try is under way. It also goes on after their release. */
    default boolean isSaving() {
        return false;
    }

    /** Stops all replicas at once. */
    void abandon(Runnable then);

    /** Transfers leadership to other nodes, and then stops all replicas. */
    void retire(Runnable then);
}
