package io.murmuration.consensus.queue;

import java.time.Duration;

/**
 * Decides how many items a consumer has at once whose threads work on them. First it has one for
 * each thread, so that each is begun when it arrives. While tasks are short, others wait behind
 * them in its process, and no thread is idle until the cluster has committed.
 */
final class Pace {

    /** Number of short tasks in a row until items may wait; fewer if fewer items may wait. */
    private static final int SHORT_IN_A_ROW = 16;

    /** Number of settlements after which the cluster is told again: it may have forgotten. */
    private static final int TOLD_AGAIN = 100;

    private static final long SHORT_NANOS = Duration.ofMillis(100).toNanos();
    private static final long PATIENCE_NANOS = Duration.ofSeconds(1).toNanos();

    /** An item waits for at most about this part of its claim. */
    private static final int PART_OF_CLAIM = 20;

    private final int threads;
    private final int prefetch;
    private final long shortNanos;

    /** Time without the end of a task after which items that wait are given to others. */
    final long patienceNanos;

    private int shortInARow;
    private int settlements;
    private boolean ahead;
    private boolean untold = true;
    private boolean understood = true;

    /** @param request has the number of items that it may have at once while tasks are short */
    Pace(int threads, QueueCommand.Subscribe request) {
        this.threads = threads;
        // If an item must not be delivered twice, the cluster has to know that it is begun.
        prefetch = request.deliveriesMax() == 1 ? threads : Math.max(threads, request.prefetch());
        shortNanos = Math.min(SHORT_NANOS, request.claimNanos() / PART_OF_CLAIM / prefetch * threads);
        patienceNanos = Math.min(PATIENCE_NANOS, request.claimNanos() / PART_OF_CLAIM);
    }

    int threads() {
        return threads;
    }

    /** Returns the number of items that the consumer may have now. */
    int size() {
        return ahead ? prefetch : threads;
    }

    /** A task has ended, whose item is settled. */
    void ended(long tookNanos) {
        shortInARow = tookNanos <= shortNanos ? shortInARow + 1 : 0;
        if (!ahead && understood && shortInARow >= Math.min(SHORT_IN_A_ROW, prefetch) && prefetch > threads) {
            ahead = true;
            untold = true;
        }
        settlements++;
        if (settlements % TOLD_AGAIN == 0) {
            untold = true;
        }
    }

    /** No task has ended for a while, and items wait. */
    void slowDown() {
        ahead = false;
        shortInARow = 0;
        untold = true;
    }

    /** The cluster has to be told again, as when a thread is free whose item was lost. */
    void changed() {
        untold = true;
    }

    /** Returns whether the cluster has to be told of the size. */
    boolean isUntold() {
        return untold;
    }

    void told() {
        untold = false;
    }

    void answered() {
        understood = true;
    }

    /** The cluster does not understand yet: not all of its nodes run this release. */
    void refused() {
        understood = false;
        ahead = false;
        untold = false;
    }

    boolean isUnderstood() {
        return understood;
    }
}
