package io.murmuration.agent.cli;

import io.murmuration.security.internal.Daemons;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Limits the wait for a node's response to the user's time-out. */
final class RequestTimeout {

    /** The shortest wait for a response, so that a busy node can grant a free lock. */
    static final Duration LEAST = Duration.ofSeconds(1);

    /** How long to wait for a response if the time-out is 0. */
    static final Duration FOR_ANSWER = Duration.ofSeconds(3);

    private RequestTimeout() {}

    /** Returns how long to wait for a response if the user waits {@code timeout} for a lock. */
    static Duration of(Duration timeout) {
        return timeout.isZero() ? FOR_ANSWER : timeout.compareTo(LEAST) < 0 ? LEAST : timeout;
    }

    /**
     * Runs the work and returns its result.
     *
     * @param most the longest wait; the work is not interrupted then; null = no limit
     * @param late the error message after that time
     * @throws CommandFailure with {@link ExitCode#UNDETERMINED} after that time
     */
    static <T> T await(@Nullable Duration most, String late, Supplier<T> work) {
        if (most == null) {
            return work.get();
        }
        CompletableFuture<T> done = new CompletableFuture<>();
        Daemons.start("answer", () -> {
            try {
                done.complete(work.get());
            } catch (RuntimeException failure) {
                done.completeExceptionally(failure);
            }
        });
        try {
            return done.get(most.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            throw new CommandFailure(ExitCode.UNDETERMINED, late, e);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof CommandFailure failure ? failure : new CompletionException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandFailure(ExitCode.FAILED, "interrupted", e);
        }
    }
}
