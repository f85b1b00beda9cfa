package io.murmuration.consensus.internal.node;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import io.murmuration.consensus.bootstrap.Rollbacks;
import java.time.Instant;
import java.util.Optional;

/** What a node has last learned from its arbiter. Thread-safe. */
public final class ArbiterWatch implements Extension {

    /**
     * The state of the arbiter as one node sees it.
     *
     * @param place without any password
     * @param generation of the record; 0 if it is missing or unknown
     * @param leaseMillis in the record; 0 for none
     * @param problem what an operator has to mend; empty if the arbiter works
     * @param loss where the cluster comes from, if it may lack acknowledged writes; else empty
     * @param isUnproven whether this process has yet to show that it can use the arbiter
     * @param backup when the backup was taken that the record names; the epoch if there is none
     */
    public record Status(
            String place,
            long generation,
            long leaseMillis,
            String problem,
            String loss,
            boolean isUnproven,
            Instant backup) {}

    private static final ExtensionId<ArbiterWatch> ID = new ExtensionId<>() {
        @Override
        public ArbiterWatch createExtension(ActorSystem<?> system) {
            return new ArbiterWatch();
        }
    };

    private volatile Optional<Status> status = Optional.empty();

    private volatile Rollbacks rollbacks = Rollbacks.NONE;
    private volatile long lastingRevision = Long.MAX_VALUE;

    private ArbiterWatch() {}

    public static ArbiterWatch get(ActorSystem<?> system) {
        return ID.apply(system);
    }

    /** Returns nothing for a node without an arbiter. */
    public Optional<Status> status() {
        return status;
    }

    /** Returns the revision of the newest backup in a crash loop, and else the highest one. */
    public long lastingRevision() {
        return lastingRevision;
    }

    public Rollbacks rollbacks() {
        return rollbacks;
    }

    void publish(Status now, Rollbacks recorded, long lasting) {
        rollbacks = recorded;
        status = Optional.of(now);
        lastingRevision = lasting;
    }
}
