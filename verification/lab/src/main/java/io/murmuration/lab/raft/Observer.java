package io.murmuration.lab.raft;

import io.murmuration.consensus.raft.Entry;
import io.murmuration.consensus.raft.RaftMessage;
import io.murmuration.lab.raft.ScriptedGroup.Step;

/** Observes a group: its clients, or a script that also injects faults. */
interface Observer {

    /** A replica has applied a command. */
    void applied(SimulatedReplica replica, Entry entry);

    /** A replica takes a step with a message, an entry, its role or its disk. */
    default void at(SimulatedReplica replica, Step step, Object what) {}

    /** Returns how much later a message arrives; negative if it is lost. */
    default long delayNanos(RaftMessage message) {
        return 0;
    }
}
