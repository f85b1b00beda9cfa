package io.murmuration.consensus.znode;

import io.murmuration.consensus.api.Bytes;
import org.jspecify.annotations.Nullable;

/** A write of a client, or one part of its transaction. A version of -1 stands for any. */
public sealed interface ZnodeOp {

    /** Returns the path as the client has sent it; empty for an invalid part. */
    String path();

    /** How long a znode lives. The ordinals are in the log. */
    enum Kind {
        PERSISTENT,
        /** Until its session ends. */
        EPHEMERAL,
        /** Until a minute after its last child has gone. */
        CONTAINER
    }

    /** Creates a znode. The path of a sequential one gets ten digits appended. */
    record Create(String path, @Nullable Bytes data, AccessList acl, Kind kind, boolean isSequential)
            implements ZnodeOp {}

    record Delete(String path, int version) implements ZnodeOp {}

    record SetData(String path, @Nullable Bytes data, int version) implements ZnodeOp {}

    record SetAcl(String path, AccessList acl, int version) implements ZnodeOp {}

    record Check(String path, int version) implements ZnodeOp {}

    /**
     * A part that is wrong whatever the tree contains. A transaction ends with this error only if
     * the parts before it have none.
     */
    record Invalid(ZnodeError error) implements ZnodeOp {

        @Override
        public String path() {
            return "";
        }
    }
}
