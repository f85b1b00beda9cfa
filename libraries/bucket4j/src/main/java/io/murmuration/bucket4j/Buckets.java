package io.murmuration.bucket4j;

import akka.actor.typed.ActorSystem;
import io.github.bucket4j.BucketExceptions;
import io.github.bucket4j.TimeMeter;
import io.github.bucket4j.distributed.ExpirationAfterWriteStrategy;
import io.github.bucket4j.distributed.proxy.ClientSideConfig;
import io.github.bucket4j.distributed.remote.CommandResult;
import io.github.bucket4j.distributed.remote.MutableBucketEntry;
import io.github.bucket4j.distributed.remote.RemoteBucketState;
import io.github.bucket4j.distributed.remote.RemoteCommand;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.internal.client.ClientFuture;
import io.murmuration.consensus.internal.client.GroupClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The buckets of one manager: the calls that wait for them, and what their writers share. Thread-
 * safe.
 */
final class Buckets {

    static final int MAX_CALLS = 65_536;

    private static final long PATIENCE_NANOS = Duration.ofMillis(250).toNanos();

    /** A value, and the lease that it is to be bound to; 0 for none. */
    record Stored(Bytes value, CompletionStage<Long> lease) {}

    private final ClientSideConfig config;
    private final Executor executor;
    private final Kv kv;
    private final SharedLeases leases;
    private final Sweeper sweeper;
    private final String instance = Long.toHexString(ThreadLocalRandom.current().nextLong());

    /** 0 if calls have no time-out of their own. */
    private final long timeoutNanos;

    /** For each bucket that has a writer, the calls that it has not taken yet. */
    private final Map<Bytes, List<BucketCall<?>>> arrived = new HashMap<>();

    private int waiting;

    Buckets(ClientSideConfig config, ActorSystem<?> system, KeyRange all) {
        this.config = config;
        executor = system.executionContext();
        Coordination coordination = Coordination.get(system);
        timeoutNanos = config.getRequestTimeoutNanos().orElse(0L);
        Duration timeout = Duration.ofNanos(timeoutNanos);
        kv = timeoutNanos == 0 ? coordination.kv() : coordination.kv().within(timeout);
        leases = new SharedLeases(
                timeoutNanos == 0
                        ? coordination.leases()
                        : coordination.leases().within(timeout),
                kv.timing());
        sweeper = new Sweeper(coordination.kv(), all);
    }

    /** The future is completed on the client thread. */
    <T> CompletableFuture<CommandResult<T>> run(Bytes key, RemoteCommand<T> command, boolean missesBucket) {
        BucketCall<T> call = new BucketCall<>(command, missesBucket);
        boolean first;
        synchronized (this) {
            if (waiting >= MAX_CALLS) {
                return CompletableFuture.failedFuture(shown(CoordinationException.refused(
                        Reason.OVERLOADED, MAX_CALLS + " calls wait for buckets: try again later")));
            }
            waiting++;
            first = !arrived.containsKey(key);
            arrived.computeIfAbsent(key, absent -> new ArrayList<>()).add(call);
        }
        if (timeoutNanos > 0) {
            Runnable cancel = kv.timing()
                    .after(Duration.ofNanos(timeoutNanos), () -> call.future.completeExceptionally(timedOut()));
            var _ = call.future.whenComplete((result, failure) -> cancel.run());
        }
        if (first) {
            new BucketWriter(this, key).next();
        }
        return call.future;
    }

    CompletableFuture<Void> remove(Bytes key) {
        CompletableFuture<Void> removed = new ClientFuture<>();
        kv.commit(Txn.of(new Op.Delete(KeyRange.single(key), false), new Op.Delete(BucketKeys.tickets(key), false)))
                .whenComplete((result, failure) -> {
                    if (failure == null) {
                        removed.complete(null);
                    } else {
                        removed.completeExceptionally(shown(failure));
                    }
                });
        return removed;
    }

    /** Adds the new calls of a bucket to those of its writer. If it has none then, it has ended. */
    synchronized boolean take(Bytes key, List<BucketCall<?>> calls) {
        calls.addAll(arrived.getOrDefault(key, List.of()));
        if (calls.isEmpty()) {
            arrived.remove(key);
            return false;
        }
        arrived.put(key, new ArrayList<>());
        return true;
    }

    synchronized void ended(int calls) {
        waiting -= calls;
    }

    /** @param isMissed whether a caller takes a missing bucket for a loss */
    @SuppressWarnings("ReferenceEquality") // An application's equal strategy always holds.
    Stored stored(RemoteBucketState state, long wallNanos, boolean isMissed) {
        byte[] bytes = new MutableBucketEntry(state).getStateBytes(config.getBackwardCompatibilityVersion());
        ExpirationAfterWriteStrategy expiry =
                config.getExpirationAfterWriteStrategy().orElse(ExpirationAfterWriteStrategy.none());
        boolean stays = expiry == DefaultExpiry.WHEN_FULL && (isMissed || !DefaultExpiry.isReplaceable(state));
        long ttlMillis = stays ? 0 : expiry.calculateTimeToLiveMillis(state, wallNanos);
        long wallMillis = wallNanos / 1_000_000;
        if (ttlMillis <= 0 || ttlMillis >= BucketValue.NEVER - wallMillis) {
            return new Stored(BucketValue.of(BucketValue.NEVER, bytes), CompletableFuture.completedFuture(0L));
        }
        Bytes value = BucketValue.of(wallMillis + ttlMillis, bytes);
        if (ttlMillis <= SharedLeases.LONGEST_MILLIS) {
            return new Stored(value, leases.lasting(ttlMillis));
        }
        sweeper.sweepIfDue(wallMillis);
        return new Stored(value, CompletableFuture.completedFuture(0L));
    }

    /** A call must outlast the ticket of a dead instance. */
    Turn newTurn(Bytes key) {
        return new Turn(
                key, instance, timeoutNanos == 0 ? PATIENCE_NANOS : Math.min(PATIENCE_NANOS, timeoutNanos / 4 + 1));
    }

    /** Returns a failure as users of Bucket4j expect it. */
    RuntimeException shown(Throwable failure) {
        Reason reason = GroupClient.reasonOf(failure).reason();
        if (timeoutNanos > 0 && (reason == Reason.DEADLINE || reason == Reason.NO_QUORUM)) {
            RuntimeException timedOut = timedOut();
            timedOut.addSuppressed(GroupClient.causeOf(failure));
            return timedOut;
        }
        return BucketExceptions.from(GroupClient.causeOf(failure));
    }

    private RuntimeException timedOut() {
        return BucketExceptions.timeoutReached(timeoutNanos, timeoutNanos);
    }

    long wallNanos() {
        return config.getClientSideClock().orElse(TimeMeter.SYSTEM_MILLISECONDS).currentTimeNanos();
    }

    Kv kv() {
        return kv;
    }

    SharedLeases leases() {
        return leases;
    }

    Executor executor() {
        return executor;
    }
}
