package io.murmuration.consensus.internal.node;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Decides when the parts of logs go to the store. They share one line, and a node that stops has
 * little time. So smaller logs go first, and few bytes are under way, as an offer waits behind
 * them. Any thread may use it.
 */
final class PartTurns {

    /** The parts of a larger log go alone. */
    static final int MOST_BYTES = 64 << 10;

    private record Waiting(long logBytes, long bytes, CompletableFuture<Boolean> turn) {}

    private final Queue<Waiting> waiting = new PriorityQueue<>(Comparator.comparingLong(Waiting::logBytes));
    private long underWay;

    /** Sends a part of a log with {@code logBytes} when it is its turn. */
    <T> CompletionStage<T> send(long logBytes, Supplier<CompletionStage<T>> sending) {
        long bytes = Math.min(logBytes, MOST_BYTES);
        CompletableFuture<Boolean> turn = new CompletableFuture<>();
        CompletableFuture<T> sent = new CompletableFuture<>();
        var unused = turn.thenCompose(now -> sending.get()).whenComplete((result, failure) -> {
            // The next part of this log queues up first, or two logs would take turns.
            if (failure == null) {
                sent.complete(result);
            } else {
                sent.completeExceptionally(failure);
            }
            count(-bytes);
        });
        synchronized (this) {
            waiting.add(new Waiting(logBytes, bytes, turn));
        }
        count(0);
        return sent;
    }

    /** Starts no part until {@code urgent} is done. */
    <T> CompletionStage<T> waitFor(CompletionStage<T> urgent) {
        count(MOST_BYTES);
        return urgent.whenComplete((result, failure) -> count(-MOST_BYTES));
    }

    private void count(long change) {
        for (long more = change; ; more = 0) {
            Waiting next;
            synchronized (this) {
                underWay += more;
                next = waiting.peek();
                if (next == null || underWay + next.bytes() > MOST_BYTES) {
                    return;
                }
                waiting.remove();
                underWay += next.bytes();
            }
            next.turn().complete(true);
        }
    }
}
