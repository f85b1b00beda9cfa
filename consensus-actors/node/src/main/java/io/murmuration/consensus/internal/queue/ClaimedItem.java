package io.murmuration.consensus.internal.queue;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.internal.client.ListenerCalls;
import io.murmuration.consensus.queue.QueueCommand.Claim;
import io.murmuration.consensus.queue.QueueCommand.Settlement;
import io.murmuration.consensus.queue.QueuedItem;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** An item that a consumer of this node has claimed. Thread-safe. */
public final class ClaimedItem {

    private final ConsumerCall consumer;
    private final Claim claim;
    private final QueuedItem item;
    private final Bytes key;
    private final List<Runnable> listeners = new ArrayList<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private boolean lost;

    /** The number of its latest read among those of the consumer; 0 = never read. */
    private volatile long lastRead;

    ClaimedItem(ConsumerCall consumer, Claim claim, QueuedItem item, Bytes key) {
        this.consumer = consumer;
        this.claim = claim;
        this.item = item;
        this.key = key;
    }

    public Claim claim() {
        return claim;
    }

    public QueuedItem item() {
        return item;
    }

    /** Returns the content, and notes that work on the item has begun. */
    public Bytes read() {
        lastRead = consumer.nextRead();
        return item.content();
    }

    long lastRead() {
        return lastRead;
    }

    /** Returns the key that exists in the store while the claim lasts. */
    public Bytes key() {
        return key;
    }

    /** Settles it; returns whether the consumer had the claim. */
    public CompletableFuture<Boolean> settle(Settlement settlement) {
        return consumer.settle(settlement);
    }

    public synchronized boolean isLost() {
        return lost;
    }

    /** Calls {@code listener} when the claim ends without a settlement, or at once if it has. */
    public void onLost(Runnable listener) {
        boolean late;
        synchronized (this) {
            late = lost;
            if (!late) {
                listeners.add(listener);
            }
        }
        if (late) {
            ListenerCalls.run(listener, "lost item");
        }
    }

    /** Calls {@code listener} when the claim has ended, with or without a settlement. */
    public void onEnd(Runnable listener) {
        CompletionStage<Void> end = ended;
        end.thenRun(listener);
    }

    void settled() {
        ended.complete(null);
    }

    void lost() {
        List<Runnable> told;
        synchronized (this) {
            lost = true;
            told = List.copyOf(listeners);
        }
        told.forEach(listener -> ListenerCalls.run(listener, "lost item"));
        ended.complete(null);
    }
}
