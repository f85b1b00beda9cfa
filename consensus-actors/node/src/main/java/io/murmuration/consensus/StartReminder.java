package io.murmuration.consensus;

import akka.actor.typed.ActorSystem;
import io.murmuration.consensus.internal.node.ServingNode;
import io.murmuration.membership.internal.actor.OwnDispatcher;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns once if something waits for consensus, and nothing starts it. Thread-safe. */
final class StartReminder {

    /** An application may register its parts first, and start when all are there. */
    static final Duration PATIENCE = Duration.ofSeconds(5);

    private static final Logger LOG = LoggerFactory.getLogger(StartReminder.class);

    private final ActorSystem<?> system;
    private final AtomicBoolean planned = new AtomicBoolean();
    private volatile boolean starting;

    StartReminder(ActorSystem<?> system) {
        this.system = system;
    }

    /** Notes that a request or the application starts the node. */
    void starting() {
        starting = true;
    }

    /** Notes that {@code user}, such as "a listener", needs a node that has started. */
    void usedBy(String user) {
        if (!starting && !planned.getAndSet(true)) {
            try {
                system.scheduler().scheduleOnce(PATIENCE, () -> remind(user), OwnDispatcher.of(system));
            } catch (IllegalStateException terminating) {
                // An actor system that terminates has no timers, and will not start.
            }
        }
    }

    private void remind(String user) {
        if (!starting && !ServingNode.get(system).hasPort()) {
            LOG.warn("consensus has not started on this node: waiting={} advice=call Coordination.start()", user);
        }
    }
}
