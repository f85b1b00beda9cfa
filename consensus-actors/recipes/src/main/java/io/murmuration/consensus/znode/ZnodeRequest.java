package io.murmuration.consensus.znode;

import io.murmuration.consensus.api.Bytes;
import java.util.List;

/**
 * What the port asks of the tree for one connection. The result goes to the {@link ZnodeListener}
 * of each replica, and not into the response.
 */
public sealed interface ZnodeRequest {

    long session();

    /** Returns the number of the connection, which no other one in the cluster has. */
    long connection();

    /**
     * Makes the connection the one of its session. Writes of former connections are refused from
     * then on.
     *
     * @param session an open lease
     * @param isNew whether the lease was just created, so that it has no password yet
     * @param passwordHash neither the log nor the store has the password itself
     */
    record Attach(long session, long connection, boolean isNew, Bytes passwordHash) implements ZnodeRequest {}

    /**
     * Applies all operations at one revision, or none. Without any, it only shows that the replica
     * has reached this place in the log.
     */
    record Write(long session, long connection, List<Identity> shown, List<ZnodeOp> ops) implements ZnodeRequest {}

    /** Tells the tree the longest time-out that a port gives. The listener is not told of it. */
    record Allow(int timeoutMillis) implements ZnodeRequest {

        @Override
        public long session() {
            return 0;
        }

        @Override
        public long connection() {
            return 0;
        }
    }

    /**
     * A step of an import, which comes from the command line and has no session. Its result is in
     * the response.
     *
     * @param connection the number of the import, not 0
     */
    record Import(long connection, ImportStep step) implements ZnodeRequest {

        @Override
        public long session() {
            return 0;
        }
    }
}
