package io.murmuration.membership;

import akka.actor.typed.ActorSystem;
import io.murmuration.membership.internal.actor.OwnDispatcher;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns once if membership is in use, and the application does not join. Thread-safe. */
final class JoinReminder {

    /** An application may subscribe first, and join when the rest of it has started. */
    static final Duration PATIENCE = Duration.ofSeconds(5);

    private static final Logger LOG = LoggerFactory.getLogger(JoinReminder.class);

    private final ActorSystem<?> system;
    private final PublishedView published;
    private final boolean hasSeeds;
    private final AtomicBoolean planned = new AtomicBoolean();

    JoinReminder(ActorSystem<?> system, PublishedView published, boolean hasSeeds) {
        this.system = system;
        this.published = published;
        this.hasSeeds = hasSeeds;
    }

    /** Notes that {@code user}, such as "a subscriber", needs members. */
    void usedBy(String user) {
        if (isOutside() && !planned.getAndSet(true)) {
            try {
                system.scheduler().scheduleOnce(PATIENCE, () -> remind(user), OwnDispatcher.of(system));
            } catch (IllegalStateException terminating) {
                // An actor system that terminates has no timers, and will not join.
            }
        }
    }

    /** A node is in its own view from the moment at which a join has bound its port. */
    private boolean isOutside() {
        return published.view().byName().isEmpty();
    }

    private void remind(String user) {
        if (isOutside() && !published.isJoinPlanned()) {
            LOG.warn(
                    "this node has not joined a cluster, and sees no members: waiting={} advice={}",
                    user,
                    hasSeeds
                            ? "call Membership.join(), since seeds alone do not make a node join"
                            : "set murmuration.membership.seeds, and call Membership.join()");
        }
    }
}
