package io.murmuration.consensus.worker;

import io.murmuration.consensus.lock.LockEntry;
import java.util.Collection;

/**
 * Determines from the queue of a worker's election which other node runs the worker. It does not
 * report this node: it may be the leader before its worker runs or after it ended, and messages
 * sent to it would be returned immediately, again and again. Its own start reports this node.
 *
 * <p>Pure and single-threaded.
 */
public final class WorkerLocation {

    /** Receives changes of the location. */
    public interface Listener {

        /** The worker is at the node of this entry, whose token is higher than all before. */
        void at(LockEntry holder);

        /** The leader with this token, or a lower one, is no longer the leader. */
        void nowhere(long token);
    }

    /** The priority of a candidate that runs nothing, and only keeps the others waiting. */
    public static final int STAND_IN = 255;

    private final String node;
    private final Listener listener;
    private long reported;
    private long ended;

    /** @param node name of this node in queues */
    public WorkerLocation(String node, Listener listener) {
        this.node = node;
        this.listener = listener;
    }

    /** Evaluates the current queue. */
    public void look(Collection<LockEntry> queue) {
        boolean held = false;
        for (LockEntry entry : queue) {
            if (entry.isHeld()) {
                held = true;
                if (entry.token() > reported) {
                    reported = entry.token();
                    if (entry.priority() == STAND_IN) {
                        listener.nowhere(reported);
                    } else if (entry.node().equals(node)) {
                        listener.nowhere(reported - 1);
                    } else {
                        listener.at(entry);
                    }
                }
            }
        }
        if (!held && reported != ended) {
            ended = reported;
            listener.nowhere(reported);
        }
    }
}
