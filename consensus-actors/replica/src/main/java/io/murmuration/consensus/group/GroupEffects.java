package io.murmuration.consensus.group;

import io.murmuration.consensus.exchange.Responder;
import io.murmuration.consensus.machine.Chunks;
import io.murmuration.consensus.raft.RaftMessage;
import io.murmuration.consensus.raft.RaftMessage.InstallSnapshot;
import io.murmuration.consensus.raft.Ready.StorageAppend;
import io.murmuration.consensus.raft.SnapshotMeta;

/** The effects that a replica requests. No method calls back into the replica before it returns. */
public interface GroupEffects extends Responder {

    /** Sends a message to {@link RaftMessage#to}. It may be lost. */
    void send(RaftMessage message);

    /**
     * Writes to the log durably, in the order of the calls, then calls {@link GroupReplica#stored}.
     * If the write contains a snapshot, its content has arrived before ({@link
     * GroupReplica#snapshotArrived}).
     */
    void store(StorageAppend append);

    /**
     * Sends the content of a snapshot to {@link InstallSnapshot#to}, then calls {@link
     * GroupReplica#snapshotSent}, whether or not that succeeded.
     */
    void sendSnapshot(InstallSnapshot install);

    /** Does the same with a snapshot that has no file. Returns false if it has not begun. */
    default boolean sendFromHeap(InstallSnapshot install, Chunks content) {
        return false;
    }

    /**
     * Writes a snapshot to disk on another thread, then calls {@link GroupReplica#snapshotWritten}.
     * One at a time.
     */
    void writeSnapshot(SnapshotMeta meta, Chunks content);

    /** Opens a snapshot on disk. */
    Chunks openSnapshot(SnapshotMeta meta);

    /** Returns the size of a snapshot on disk; 0 if it is unknown. */
    default long snapshotBytes(SnapshotMeta meta) {
        return 0;
    }

    /** Keeps the log from taking the disk space that a snapshot of this size needs. */
    default void keepRoom(long snapshotBytes) {}

    /** Deletes the log entries up to this index, which a snapshot contains. */
    void compact(long upTo);

    /** Reports an event to the node. */
    void publish(GroupEvent event);

    /** Stops this replica for good. It has published the reason. */
    void stop(String reason);
}
