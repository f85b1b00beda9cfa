package io.murmuration.consensus;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.internal.queue.ClaimedItem;
import io.murmuration.consensus.queue.QueueCommand;
import io.murmuration.consensus.queue.QueueCommand.Action;
import io.murmuration.consensus.queue.QueueCommand.Settlement;
import io.murmuration.consensus.queue.QueueValidation;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * An item of a queue that this process has claimed. Until it is acknowledged, no other consumer
 * gets it, unless the time of the claim ends or the session of this process is lost. Thread-safe.
 *
 * <p>An item is delivered at least once: again if its consumer dies or is too slow. To do what the
 * item says only while this process has it, add {@link #guard} to the transaction; other resources
 * can compare the {@link #token}.
 */
public final class Delivery {

    private final String queue;
    private final ClaimedItem claimed;

    Delivery(String queue, ClaimedItem claimed) {
        this.queue = queue;
        this.claimed = claimed;
    }

    /** Returns what the producer has put. */
    public Bytes content() {
        return claimed.read();
    }

    /** Returns what the producer has put, decoded as UTF-8. */
    public String text() {
        return content().utf8();
    }

    /** Returns the number of the item, which stays the same for all deliveries. */
    public long number() {
        return claimed.claim().item();
    }

    /** Returns the priority that the producer gave it. */
    public int priority() {
        return claimed.item().priority();
    }

    /** Returns how often the item was delivered, including this time. */
    public int deliveries() {
        return claimed.item().deliveries();
    }

    /** Returns the fencing token. Each later delivery of the item has a higher one. */
    public long token() {
        return claimed.claim().token();
    }

    /** Returns a condition for transactions that should only run while this claim lasts. */
    public Compare guard() {
        return Compare.present(claimed.key());
    }

    /**
     * Deletes the item, because the work is done.
     *
     * @return fails with {@link Reason#NOT_HOLDER} if the claim had ended before; then another
     *     consumer gets the item
     */
    public CompletionStage<Void> acknowledge() {
        return settle(Action.ACKNOWLEDGE, Duration.ZERO);
    }

    /**
     * Makes the item ready again after a delay. If it was delivered too often, it becomes dead.
     *
     * @param delay 0 to 366 days
     * @return fails as {@link #acknowledge} does
     */
    public CompletionStage<Void> retryAfter(Duration delay) {
        return settle(Action.RETRY, delay);
    }

    /**
     * Extends the claim.
     *
     * @param time from now on, 100 ms to 366 days
     * @return fails as {@link #acknowledge} does
     */
    public CompletionStage<Void> extend(Duration time) {
        return settle(Action.EXTEND, time);
    }

    private CompletionStage<Void> settle(Action action, Duration time) {
        long nanos = time.compareTo(QueueValidation.LONGEST) > 0 ? Long.MAX_VALUE : time.toNanos();
        Settlement settlement = new Settlement(claimed.claim(), action, nanos);
        try {
            QueueValidation.check(new QueueCommand.Settle(queue, 0, 0, List.of(settlement)));
        } catch (CoordinationException refused) {
            return CompletableFuture.failedFuture(refused);
        }
        return claimed.settle(settlement).thenApply(held -> {
            if (!held) {
                throw CoordinationException.refused(
                        Reason.NOT_HOLDER,
                        "item " + number() + " of queue '" + queue
                                + "' is no longer claimed by this consumer: it was settled before, the time of the"
                                + " claim is over, or the session is lost");
            }
            return null;
        });
    }

    /** Returns whether the claim has ended without being settled, as far as this process knows. */
    public boolean isLost() {
        return claimed.isLost();
    }

    /**
     * Calls {@code listener} if the claim ends before it is settled, or at once if it has ended.
     * The call is made on this node's client thread and must not block there.
     */
    public void onLost(Runnable listener) {
        claimed.onLost(listener);
    }

    /** Calls {@code listener} when the claim has ended in any way. */
    void onEnd(Runnable listener) {
        claimed.onEnd(listener);
    }
}
