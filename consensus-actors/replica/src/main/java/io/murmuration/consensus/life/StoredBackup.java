package io.murmuration.consensus.life;

import io.murmuration.consensus.bootstrap.ClusterRecord.Saved;

/** A backup that a node has just stored in its arbiter. */
public interface StoredBackup {

    Saved saved();

    /** Returns whether it lies where the record is missing, as under a mount point. */
    default boolean isAstray() {
        return false;
    }

    /** Deletes the older backups that are no longer kept. */
    void deleteSurplus();

    /**
     * Ends the cluster with this backup: deletes the node's files and the surplus.
     *
     * @param isRecorded whether a closed record says so
     * @param then runs later, on the thread of the {@link NodeLife}
     */
    void endCluster(boolean isRecorded, Runnable then);

    /** Tells the operator why the store also stays in the directory. */
    void notFinal(String why);
}
