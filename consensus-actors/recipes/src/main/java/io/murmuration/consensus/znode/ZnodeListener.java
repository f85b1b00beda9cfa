package io.murmuration.consensus.znode;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Learns what happens in the tree of one replica, while the entry of the log is applied. So it
 * hears of a change before anybody can read it, and before the result of the write that has made
 * it. Its methods neither read the tree nor throw.
 */
public interface ZnodeListener {

    /** Of a replica whose node has no port for ZooKeeper's clients. */
    ZnodeListener NONE = new ZnodeListener() {};

    /** What has happened to a znode. */
    enum Change {
        CREATED,
        DELETED,
        DATA,
        CHILDREN
    }

    /**
     * The result of an operation.
     *
     * @param path with the number of a sequential znode
     * @param znode after this operation; before it, for a deletion
     */
    record Result(String path, Znode znode) {}

    /**
     * The outcome of a request.
     *
     * @param zxid of the tree after it
     * @param results of the operations; with an error, of those before the one that has failed,
     *     which are undone
     */
    record Outcome(
            long zxid, List<Result> results, @Nullable ZnodeError error) {}

    /** A znode has changed. Only those whom its access list lets read may learn of it. */
    default void changed(Change change, String path, AccessList acl, long zxid) {}

    /** A request of a connection, at whichever node, is applied. */
    default void applied(ZnodeRequest request, Outcome outcome) {}

    /** A session has ended, and its ephemeral znodes are gone. */
    default void sessionEnded(long session, long zxid) {}

    /** A snapshot has replaced the tree: changes were left out. */
    default void replaced() {}
}
