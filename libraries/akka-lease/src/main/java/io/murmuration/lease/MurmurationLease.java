package io.murmuration.lease;

import akka.actor.Cancellable;
import akka.actor.ExtendedActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.coordination.lease.LeaseException;
import akka.coordination.lease.LeaseSettings;
import akka.coordination.lease.LeaseTimeoutException;
import akka.coordination.lease.javadsl.Lease;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.CoordinationSettings;
import io.murmuration.consensus.Held;
import io.murmuration.consensus.Lock;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.membership.Surroundings;
import io.murmuration.membership.internal.actor.OwnDispatcher;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A lease of Akka that is a lock in Murmuration's store. Akka creates it where its configuration
 * names {@code murmuration.lease}, see {@code docs/guides/akka.md}. Thread-safe.
 *
 * <p>{@link #checkLease} returns false, and the callback is called, before another owner can
 * acquire the lease. A node that reaches no majority of the store acquires nothing: the future
 * fails after {@code lease-operation-timeout}. Futures are completed and callbacks are called on
 * this node's client thread, which must not block.
 */
public final class MurmurationLease extends Lease {

    private static final Logger LOG = LoggerFactory.getLogger(MurmurationLease.class);

    /** Time between two attempts to reach the store after the start. */
    private static final Duration RETRY = Duration.ofSeconds(1);

    /**
     * The loss of a lease is reported so long after its acquisition at the earliest. Akka passes
     * both on over several threads, and its cluster singleton ignores a loss that overtakes the
     * acquisition.
     */
    private static final Duration SETTLING = Duration.ofMillis(100);

    private final LeaseSettings settings;
    private final ExtendedActorSystem system;
    private final LeaseNames names;
    private final Duration delay;

    private Consumer<Optional<Throwable>> lossListener = loss -> {};
    private @Nullable Attempt attempt;
    private volatile @Nullable Held held;
    private @Nullable Held releasing;

    /** A request for the lock whose result is not known yet. */
    private static final class Attempt {

        final CompletableFuture<Boolean> result = new CompletableFuture<>();
        final CompletionStage<Optional<Held>> request;

        Attempt(CompletionStage<Optional<Held>> request) {
            this.request = request;
        }
    }

    /**
     * Creates the lease, and starts {@link Coordination} on this node: in a partition it would be
     * too late.
     *
     * @throws IllegalArgumentException if {@code heartbeat-timeout} is shorter than the TTL of the
     *     session that holds the locks of a node
     */
    public MurmurationLease(LeaseSettings settings, ExtendedActorSystem system) {
        this.settings = settings;
        this.system = system;
        names = LeaseNames.of(settings.leaseName(), settings.ownerName());
        Duration ttl =
                CoordinationSettings.from(system.settings().config()).locks().sessionTtl();
        delay = settings.timeoutSettings().getHeartbeatTimeout().minus(ttl);
        if (delay.isNegative()) {
            throw new IllegalArgumentException("heartbeat-timeout of the lease must be at least"
                    + " murmuration.consensus.locks.session-ttl, " + ttl.toMillis() + " ms, not "
                    + settings.timeoutSettings().getHeartbeatTimeout().toMillis() + " ms");
        }
        OwnDispatcher.callbacks(Adapter.toTyped(system)).execute(this::connect);
    }

    private void connect() {
        CompletionStage<?> answer;
        try {
            answer = coordination().kv().get(names.lock());
        } catch (IllegalStateException systemIsStarting) {
            answer = CompletableFuture.failedStage(systemIsStarting);
        }
        answer.whenComplete((found, failure) -> {
            if (failure != null) {
                LOG.debug("store not reached yet: lease={} reason={}", settings.leaseName(), failure.getMessage());
                after(RETRY, this::connect);
            }
        });
    }

    private Coordination coordination() {
        return Coordination.get(Adapter.toTyped(system));
    }

    private Cancellable after(Duration time, Runnable work) {
        return system.scheduler().scheduleOnce(time, work, OwnDispatcher.callbacks(Adapter.toTyped(system)));
    }

    @Override
    public LeaseSettings getSettings() {
        return settings;
    }

    @Override
    public CompletionStage<Boolean> acquire() {
        return acquire(loss -> {});
    }

    /**
     * Acquires the lease if it is free, without waiting for its holder. Returns true at once if
     * this owner has it. The callback replaces that of earlier calls.
     *
     * @return false if another owner has the lease, or if it is released meanwhile; fails with
     *     {@link LeaseException} if that is not known
     */
    @Override
    public CompletionStage<Boolean> acquire(Consumer<Optional<Throwable>> leaseLostCallback) {
        Attempt begun;
        synchronized (this) {
            lossListener = leaseLostCallback;
            if (checkLease()) {
                return CompletableFuture.completedFuture(true);
            }
            if (attempt != null) {
                return attempt.result;
            }
            begun = new Attempt(request());
            attempt = begun;
        }
        Cancellable limit = after(
                settings.timeoutSettings().getOperationTimeout(),
                () -> abandon(begun, () -> begun.result.completeExceptionally(late("acquired"))));
        begun.request.whenComplete((granted, failure) -> {
            limit.cancel();
            if (failure != null) {
                abandon(begun, () -> begun.result.completeExceptionally(failed(failure)));
            } else if (granted.isEmpty()) {
                abandon(begun, () -> begun.result.complete(false));
            } else {
                granted(begun, granted.get());
            }
        });
        return begun.result;
    }

    private CompletionStage<Optional<Held>> request() {
        try {
            Lock lock = coordination().locks().as(names.owner()).lock(names.lock());
            return lock.withDelay(delay).tryAcquire();
        } catch (IllegalStateException systemIsStarting) {
            return CompletableFuture.failedStage(systemIsStarting);
        }
    }

    private LeaseTimeoutException late(String what) {
        return new LeaseTimeoutException("lease '" + settings.leaseName() + "' was not " + what + " within "
                + settings.timeoutSettings().getOperationTimeout().toMillis()
                + " ms: is a majority of Murmuration's voters reachable?");
    }

    private LeaseException failed(Throwable failure) {
        Throwable reason = GroupClient.causeOf(failure);
        return new LeaseException("lease '" + settings.leaseName() + "' was not acquired: " + reason.getMessage());
    }

    /** Ends an attempt without the lease. A lock that is granted later is released at once. */
    private void abandon(Attempt begun, Runnable outcome) {
        if (end(begun, null)) {
            outcome.run();
        }
    }

    private void granted(Attempt begun, Held lock) {
        if (!end(begun, lock)) {
            lock.release();
            return;
        }
        begun.result.complete(true);
        long acquiredNanos = nowNanos();
        lock.onLost(() -> {
            long left = SETTLING.toNanos() - (nowNanos() - acquiredNanos);
            if (left <= 0) {
                lost(lock);
            } else {
                after(Duration.ofNanos(left), () -> lost(lock));
            }
        });
    }

    /** Returns false if the attempt has ended before. */
    private synchronized boolean end(Attempt begun, @Nullable Held lock) {
        if (attempt != begun) {
            return false;
        }
        attempt = null;
        held = lock;
        return true;
    }

    private long nowNanos() {
        return Surroundings.of(Adapter.toTyped(system)).nowNanos();
    }

    private void lost(Held lock) {
        Consumer<Optional<Throwable>> listener;
        synchronized (this) {
            if (held != lock) {
                return;
            }
            held = null;
            listener = lossListener;
        }
        LOG.warn("lease lost: name={} owner={}", settings.leaseName(), settings.ownerName());
        String why = "its session has ended, or was not renewed by a majority of Murmuration's voters";
        listener.accept(Optional.of(new LeaseException("lease '" + settings.leaseName() + "' is lost: " + why)));
    }

    /**
     * Releases the lease, and withdraws a request for it. From the call on, {@link #checkLease}
     * returns false.
     *
     * @return true once this owner no longer has the lease; fails with {@link
     *     LeaseTimeoutException} if that is not confirmed in time, and goes on trying
     */
    @Override
    public CompletionStage<Boolean> release() {
        Attempt begun;
        Held lock;
        synchronized (this) {
            begun = attempt;
            if (held != null) {
                releasing = held;
                held = null;
            }
            lock = releasing;
        }
        if (begun != null) {
            abandon(begun, () -> begun.result.complete(false));
        }
        if (lock == null) {
            return CompletableFuture.completedFuture(true);
        }
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        Cancellable limit = after(
                settings.timeoutSettings().getOperationTimeout(), () -> result.completeExceptionally(late("released")));
        // A release fails only if the lock was lost before.
        lock.release().whenComplete((released, lostBefore) -> {
            limit.cancel();
            forget(lock);
            result.complete(true);
        });
        return result;
    }

    private synchronized void forget(Held released) {
        if (releasing == released) {
            releasing = null;
        }
    }

    @Override
    public boolean checkLease() {
        Held lock = held;
        return lock != null && lock.isValid();
    }
}
