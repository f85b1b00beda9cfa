package io.murmuration.lab.faults;

/** Kinds of faults. */
public enum FaultKind {
    /** One process, or all at once, are killed and restarted. */
    KILL,
    /** A process is suspended and resumed. */
    PAUSE,
    /** Connections hang, break, or are slow. */
    CUT,
    /** A majority is killed at once and restarted. */
    MOST,
    /** A byte in the log of a killed node is changed before the restart. */
    DAMAGE,
    /** A copy of a node's directory is used: by another node, or later by the node itself. */
    COPY,
    /** A node's disk is full until the node is restarted. */
    FULL;

    /** Returns whether it is a disk fault. Those come one at a time, while all nodes are well. */
    boolean isOfDisk() {
        return this == DAMAGE || this == COPY || this == FULL;
    }
}
