package io.murmuration.zookeeper.internal.port;

import io.murmuration.consensus.Kv;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.internal.node.LocalTree;
import io.murmuration.zookeeper.internal.server.Server;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Starts a node that nothing else starts, with a request to the store: at the first connection, or
 * else after a pause, as other nodes may need this one for their majority. It tries until the store
 * has answered. For the thread of the replica.
 */
final class NodeStart {

    /** An application may set its parts up first, and start the node itself. */
    private static final long PAUSE_TICKS = Duration.ofSeconds(5).dividedBy(Server.TICK);

    private final Kv kv;
    private final LocalTree replica;

    /** Whether a request is under way, or has been answered. */
    private final AtomicBoolean isAsked = new AtomicBoolean();

    private long ticks;

    NodeStart(Kv kv, LocalTree replica) {
        this.kv = kv;
        this.replica = replica;
    }

    void tick() {
        if (++ticks % PAUSE_TICKS == 0) {
            needed();
        }
    }

    void needed() {
        if (isAsked.compareAndSet(false, true)) {
            kv.status().whenComplete((status, failure) -> {
                if (failure != null) {
                    replica.notStarted(
                            String.valueOf(GroupClient.causeOf(failure).getMessage()));
                    isAsked.set(false);
                }
            });
        }
    }
}
