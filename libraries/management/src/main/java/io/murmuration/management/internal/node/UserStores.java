package io.murmuration.management.internal.node;

import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.internal.caller.Callers;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.management.internal.http.ClusterStore;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** The store with the rights of each user who has lately asked this node. */
final class UserStores {

    private static final long LEVEL_MILLIS = 2_000;
    private static final Duration ASK_AGAIN = Duration.ofSeconds(5);

    private final Coordination coordination;
    private final ClusterStore ofNode;
    private final Function<Coordination, ClusterStore> make;
    private final LongSupplier clock;
    private final Callers<ClusterStore> callers;
    private volatile boolean isNew;
    private volatile long askedNanos;
    private volatile boolean asked;

    /**
     * @param ofNode the store with the rights of this node
     * @param make returns the store for a user's access
     */
    UserStores(
            Coordination coordination,
            ClusterStore ofNode,
            Function<Coordination, ClusterStore> make,
            LongSupplier clock) {
        this.coordination = coordination;
        this.ofNode = ofNode;
        this.make = make;
        this.clock = clock;
        callers = new Callers<>(coordination, clock, Callers.MOST, ClusterStore::isInUse);
    }

    /**
     * Returns the store with the rights of a user.
     *
     * @throws CoordinationException if users cannot be served now
     */
    ClusterStore of(Caller caller) throws InterruptedException {
        if (!knowsUsers()) {
            if (caller.isTrusted()) {
                return ofNode;
            }
            throw CoordinationException.refused(
                    Reason.UNAVAILABLE,
                    "the rights of " + caller + " are not known: the store does not answer, or some of its nodes have "
                            + "an older release");
        }
        return callers.of(caller, make)
                .or(() -> caller.isTrusted() ? Optional.of(ofNode) : Optional.empty())
                .orElseThrow(() -> CoordinationException.refused(
                        Reason.OVERLOADED,
                        "too many users have streams or items open at this node (limit " + Callers.MOST
                                + "): ask another one"));
    }

    /** Returns whether all replicas of the store check the rights of users. */
    private boolean knowsUsers() throws InterruptedException {
        long now = clock.getAsLong();
        if (isNew || (asked && now - askedNanos < ASK_AGAIN.toNanos())) {
            return isNew;
        }
        try {
            int level = coordination
                    .admin()
                    .status()
                    .toCompletableFuture()
                    .get(LEVEL_MILLIS, TimeUnit.MILLISECONDS)
                    .level();
            isNew = level >= FeatureLevel.RIGHTS;
        } catch (ExecutionException | TimeoutException e) {
            isNew = false;
        }
        askedNanos = now;
        asked = true;
        return isNew;
    }
}
