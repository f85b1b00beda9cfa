package io.murmuration.consensus;

import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.RateLimit;
import io.murmuration.consensus.internal.client.ClientFuture;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.internal.client.PermitCounts;
import io.murmuration.consensus.limit.PermitBatch;
import io.murmuration.consensus.limit.PermitBatch.Decision;
import io.murmuration.consensus.limit.PermitBatch.Local;
import io.murmuration.consensus.limit.Take;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * A token bucket that all processes share. Thread-safe. It needs no closing.
 *
 * <p>An instance that is called often takes permits in advance, for 100 ms at most, and knows when
 * the bucket is empty: most calls then return without a request. So keep the instance of a busy
 * limit. The other calls wait for the store, and fail with {@link CoordinationException} if it does
 * not answer by the deadline ({@link #within}).
 */
public final class RateLimiter {

    /** How many calls of the limiters of one name on this node got their permits, and did not. */
    public record Stats(long granted, long refused) {}

    private static final Duration LONGEST = Duration.ofNanos(Take.PATIENCE_NANOS);

    private final GroupClient client;
    private final String name;
    private final RateLimit limit;
    private final PermitCounts.OfLimit calls;
    private final Consumer<CompletableFuture<?>> untilStopped;
    private final PermitBatch<CompletableFuture<Boolean>> batch;

    /** @param untilStopped fails a future when the node stops, whose timers then end */
    RateLimiter(
            GroupClient client,
            String name,
            RateLimit limit,
            Consumer<CompletableFuture<?>> untilStopped,
            PermitCounts.OfLimit calls) {
        this.calls = calls;
        this.client = client;
        this.name = name;
        this.limit = limit;
        this.untilStopped = untilStopped;
        batch = new PermitBatch<>(name, limit);
    }

    /** Returns a new instance for this bucket, with another deadline for each request. */
    public RateLimiter within(Duration deadline) {
        return new RateLimiter(client.within(deadline), name, limit, untilStopped, calls);
    }

    /** Takes a permit if the bucket has one; returns whether it had. */
    public boolean tryAcquire() throws InterruptedException {
        return tryAcquire(1, Duration.ZERO);
    }

    /**
     * Takes all of these permits or none; returns whether it took them. If the bucket gains them
     * within {@code patience}, they are reserved, in the order of the calls, and this waits until
     * then. Else it returns false without waiting.
     *
     * @param permits 1 to the burst
     * @param patience more than a day counts as a day, less than nothing as nothing
     * @throws InterruptedException the permits may be used up then
     */
    public boolean tryAcquire(long permits, Duration patience) throws InterruptedException {
        Take.Ask ask = ask(permits, patience);
        Local local = locally(ask);
        return local == Local.UNKNOWN ? Barrier.get(fromStore(ask)) : calls.count(local == Local.GRANTED);
    }

    /** Does what {@link #tryAcquire(long, Duration)} does, without blocking. */
    public CompletionStage<Boolean> tryAcquireAsync(long permits, Duration patience) {
        try {
            Take.Ask ask = ask(permits, patience);
            Local local = locally(ask);
            return local == Local.UNKNOWN
                    ? fromStore(ask)
                    : CompletableFuture.completedFuture(calls.count(local == Local.GRANTED));
        } catch (CoordinationException refused) {
            return CompletableFuture.failedFuture(refused);
        }
    }

    /**
     * Returns how long it takes at least until the bucket has these permits, by the last response
     * that this instance got: the {@code Retry-After} of a call that was refused.
     */
    public Duration retryAfter(long permits) {
        synchronized (batch) {
            return Duration.ofNanos(batch.nanosUntil(permits, client.timing().nowNanos()));
        }
    }

    private Take.Ask ask(long permits, Duration patience) {
        long nanos = patience.isNegative() ? 0 : (patience.compareTo(LONGEST) < 0 ? patience : LONGEST).toNanos();
        Take.Ask ask = new Take.Ask(permits, nanos);
        ask.check(limit);
        return ask;
    }

    private Local locally(Take.Ask ask) {
        synchronized (batch) {
            return batch.take(ask, client.timing().nowNanos());
        }
    }

    private CompletionStage<Boolean> fromStore(Take.Ask ask) {
        CompletableFuture<Boolean> caller = new ClientFuture<>();
        synchronized (batch) {
            batch.await(caller, ask);
        }
        send();
        return caller;
    }

    private void send() {
        Take take;
        synchronized (batch) {
            take = batch.next(client.timing().nowNanos());
        }
        if (take != null) {
            client.command(take::encode, Take.Taken::decode).whenComplete((taken, failure) -> {
                if (failure == null) {
                    tell(taken);
                } else {
                    fail(GroupClient.causeOf(failure));
                }
            });
        }
    }

    private void tell(Take.Taken taken) {
        List<Decision<CompletableFuture<Boolean>>> decisions;
        synchronized (batch) {
            decisions = batch.taken(taken, client.timing().nowNanos());
        }
        send();
        for (Decision<CompletableFuture<Boolean>> each : decisions) {
            if (calls.count(each.granted()) && each.waitNanos() > 0) {
                untilStopped.accept(each.caller());
                client.timing()
                        .forCallbacks()
                        .after(
                                Duration.ofNanos(each.waitNanos()),
                                () -> each.caller().complete(true));
            } else {
                each.caller().complete(each.granted());
            }
        }
    }

    private void fail(Throwable why) {
        List<CompletableFuture<Boolean>> callers;
        synchronized (batch) {
            callers = batch.failed();
        }
        callers.forEach(caller -> caller.completeExceptionally(why));
    }
}
