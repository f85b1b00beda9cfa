package io.murmuration.consensus.group;

import io.murmuration.consensus.machine.QuietTimes;

/**
 * What the record in the arbiter lets the replicas of one node do. They ask on their own thread,
 * each time anew, and no method blocks.
 */
public interface Permit {

    /** The permit of a node without an arbiter. */
    Permit ALWAYS = new Permit() {
        @Override
        public boolean hasArbiter() {
            return false;
        }
    };

    /** Returns whether one of two voters may take its group over. */
    default boolean hasArbiter() {
        return true;
    }

    /**
     * Returns why a leader on this node must not serve now; empty if it may. It goes on leading,
     * but acknowledges nothing to clients, confirms no read, and neither renews nor expires a
     * session.
     */
    default String whyNotServe(long nowNanos) {
        return "";
    }

    /**
     * Returns why a group takes no command of a client; empty if it does. The store of a new
     * cluster takes none yet, and no group takes one while the last voter waits for its arbiter.
     */
    default String whyNoCommands(boolean isStore) {
        return "";
    }

    /**
     * Returns whether the leader of the store may propose a command on whose result its caller may
     * rely for so long. If not, the record is being changed, and the leader asks again.
     */
    default boolean mayGrant(QuietTimes reliance, long nowNanos) {
        return true;
    }
}
