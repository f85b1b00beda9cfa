package io.murmuration.consensus;

import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.barrier.BarrierValidation;
import io.murmuration.consensus.internal.barrier.ArrivalCall;
import io.murmuration.consensus.internal.client.BlockingCall;
import io.murmuration.consensus.internal.lock.RecipeClient;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A barrier: parties wait for one another, then all go on. It can be used again at once.
 * Thread-safe.
 *
 * <p>Each call is a party, also several in one process. A party that gives up does not disturb the
 * others. If the session of a party ends while it waits, the barrier is broken for all that wait
 * with it: they fail with {@link Reason#BROKEN}, and can call again.
 */
public final class Barrier {

    private final RecipeClient client;
    private final String name;
    private final int parties;

    Barrier(RecipeClient client, String name, int parties) {
        BarrierValidation.checkName(name, "barrier");
        BarrierValidation.checkParties(parties);
        this.client = client;
        this.name = name;
        this.parties = parties;
    }

    /**
     * Waits until as many parties have called this as the barrier has.
     *
     * @throws CoordinationException with {@link Reason#DEADLINE} if they have not within {@code
     *     patience}, or {@link Reason#BROKEN}
     * @throws InterruptedException if this thread is interrupted; the party has given up then
     */
    public void await(Duration patience) throws InterruptedException {
        get(arrive(patience));
    }

    /**
     * Does what {@link #await} does, without blocking. Cancelling the future gives up, as does
     * {@code orTimeout}; the party may count until the cluster has heard of it.
     *
     * @return completed when all parties have arrived
     */
    public CompletionStage<Void> arrive(Duration patience) {
        return cancelling(
                ArrivalCall.arrive(client, new ArrivalCall.Place(name, false, parties, false), patience), call -> null);
    }

    /** Returns a stage with another value, whose failure or cancellation cancels {@code all}. */
    static <T extends @Nullable Object> CompletableFuture<T> cancelling(
            CompletableFuture<ArrivalCall> all, Function<ArrivalCall, T> value) {
        CompletableFuture<T> done = all.thenApply(value);
        CompletionStage<T> stage = done;
        stage.whenComplete((result, failure) -> {
            if (failure != null) {
                all.cancel(false);
            }
        });
        return done;
    }

    /** Waits for a future, and cancels it if this thread is interrupted. */
    static <T> T get(CompletionStage<T> stage) throws InterruptedException {
        CompletableFuture<T> future = stage.toCompletableFuture();
        try {
            return future.get();
        } catch (ExecutionException failed) {
            throw BlockingCall.reasonOf(failed);
        } catch (InterruptedException interrupted) {
            future.cancel(false);
            throw interrupted;
        }
    }
}
