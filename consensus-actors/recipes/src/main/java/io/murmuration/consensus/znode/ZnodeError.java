package io.murmuration.consensus.znode;

/** The errors of ZooKeeper that a client can get, with their codes. */
public enum ZnodeError {
    /** Of the parts of a transaction behind the one that has failed. */
    RUNTIME_INCONSISTENCY(-2),
    MARSHALLING(-5),
    UNIMPLEMENTED(-6),
    BAD_ARGUMENTS(-8),
    NO_NODE(-101),
    NO_AUTH(-102),
    BAD_VERSION(-103),
    NO_CHILDREN_FOR_EPHEMERALS(-108),
    NODE_EXISTS(-110),
    NOT_EMPTY(-111),
    SESSION_EXPIRED(-112),
    INVALID_ACL(-114),
    AUTH_FAILED(-115),
    SESSION_MOVED(-118),
    NO_WATCHER(-121),
    RECONFIG_DISABLED(-123),
    /**
     * The store is full, or a limit of the port is reached. Clients call it {@code SystemError}.
     * {@code QuotaExceeded} came with ZooKeeper 3.7, and ends the thread of a kazoo before 2.10.
     */
    NO_ROOM(-1);

    private final int code;

    ZnodeError(int code) {
        this.code = code;
    }

    public int code() {
        return code;
    }

    /** Returns an exception without a stack trace: errors are ordinary answers here. */
    public Thrown exception() {
        return new Thrown(this);
    }

    /** Ends an operation with an error. */
    public static final class Thrown extends RuntimeException {

        private static final long serialVersionUID = 1;

        private final ZnodeError error;

        private Thrown(ZnodeError error) {
            super(error.name(), null, false, false);
            this.error = error;
        }

        public ZnodeError error() {
            return error;
        }
    }
}
