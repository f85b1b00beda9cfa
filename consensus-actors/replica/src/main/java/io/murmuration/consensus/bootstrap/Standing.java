package io.murmuration.consensus.bootstrap;

/** What the data directory of a node records about its cluster. */
public sealed interface Standing {

    /**
     * The directory records no cluster.
     *
     * @param mayFound false if the directory was reset or replaced: then the node can only join a
     *     cluster
     */
    record Empty(boolean mayFound) implements Standing {

        /** Completes the sentence "it says ...". */
        @Override
        public String toString() {
            return mayFound ? "nothing yet" : "that it only joins a cluster";
        }
    }

    /**
     * The node has accepted to bootstrap a cluster, which had not started here when the node
     * stopped.
     */
    record Accepted(Acceptance acceptance) implements Standing {

        @Override
        public String toString() {
            return "that it has accepted to bootstrap a cluster";
        }
    }

    /** The node belongs to a cluster. */
    record Initialised(long clusterId, long replicaId) implements Standing {

        @Override
        public String toString() {
            return "that it belongs to cluster " + Long.toHexString(clusterId) + " as replica "
                    + Long.toHexString(replicaId);
        }
    }
}
