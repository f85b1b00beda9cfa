package io.murmuration.consensus.internal.node;

import io.murmuration.consensus.internal.backup.Spool;
import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the parts of logs go over one line. A node that stops has little time, so the log
 * with the least left goes first. No more is under way than the line carries promptly, as an offer
 * waits behind it. Any thread may use it.
 */
final class PartTurns {

    /** The window begins with this many bytes. A part that exceeds it is sent alone. */
    static final int FIRST_WINDOW = 64 << 10;

    /** A part that takes no longer widens the window, and another one halves it. */
    static final Duration PROMPT = Duration.ofMillis(500);

    private record Waiting(long bytesLeft, CompletableFuture<Long> turn) {

        long bytes() {
            return Math.max(1, Math.min(bytesLeft, Spool.PART_BYTES));
        }
    }

    private final LongSupplier nanos;
    private final Queue<Waiting> waiting = new PriorityQueue<>(Comparator.comparingLong(Waiting::bytesLeft));
    private long window = FIRST_WINDOW;
    private long underWay;
    private int offers;

    PartTurns(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /** Sends the next part of a log that has so many bytes left, when it is its turn. */
    <T> CompletionStage<T> send(long bytesLeft, Supplier<CompletionStage<T>> sending) {
        Waiting part = new Waiting(bytesLeft, new CompletableFuture<>());
        CompletableFuture<T> sent = new CompletableFuture<>();
        var _ = part.turn().thenCompose(began -> sending.get()).whenComplete((result, failure) -> {
            boolean isPrompt =
                    failure == null && nanos.getAsLong() - part.turn().join() <= PROMPT.toNanos();
            // The next part of this log queues up first, or two logs would take turns.
            if (failure == null) {
                sent.complete(result);
            } else {
                sent.completeExceptionally(failure);
            }
            change(() -> {
                underWay -= part.bytes();
                boolean isIdle = underWay == 0 && waiting.isEmpty();
                window = isIdle ? FIRST_WINDOW : isPrompt ? window + growth(part) : Math.max(FIRST_WINDOW, window / 2);
            });
        });
        change(() -> waiting.add(part));
        return sent;
    }

    /** Only a log that waits for room needs a wider window. */
    private long growth(Waiting part) {
        return waiting.size() > 1 ? part.bytes() : 0;
    }

    /** Starts no part until {@code offer} is done. */
    <T> CompletionStage<T> waitFor(CompletionStage<T> offer) {
        change(() -> offers++);
        return offer.whenComplete((result, failure) -> change(() -> offers--));
    }

    private void change(Runnable change) {
        synchronized (this) {
            change.run();
        }
        for (Waiting next = next(); next != null; next = next()) {
            next.turn().complete(nanos.getAsLong());
        }
    }

    private synchronized @Nullable Waiting next() {
        Waiting next = waiting.peek();
        if (next == null || offers > 0 || (underWay > 0 && underWay + next.bytes() > window)) {
            return null;
        }
        underWay += next.bytes();
        return waiting.remove();
    }
}
