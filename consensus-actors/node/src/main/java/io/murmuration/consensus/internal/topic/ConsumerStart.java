package io.murmuration.consensus.internal.topic;

import io.murmuration.consensus.DurableTopic.Start;
import io.murmuration.consensus.internal.topic.TopicStore.Newest;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds where a consumer without a stored position begins. Its start refers to the topic as it was
 * at the call of {@code consume}, since a recovery may lose the stored position. Thread-safe.
 */
public final class ConsumerStart {

    private final TopicStore store;
    private final Start ifNew;
    private volatile @Nullable Newest atCall;

    public ConsumerStart(TopicStore store, Start ifNew) {
        this.store = store;
        this.ifNew = ifNew;
    }

    /** Reads the newest position, until that succeeds or the consumer has ended. */
    void note(BooleanSupplier ended) {
        if (ifNew instanceof Start.Oldest || ended.getAsBoolean()) {
            return;
        }
        store.newest().whenComplete((newest, failure) -> {
            atCall = newest;
            if (failure != null) {
                store.kv().timing().again(TopicReader.RETRY, () -> note(ended));
            }
        });
    }

    /** Returns the start in the topic as it is now. */
    public CompletionStage<Start> find() {
        Newest then = atCall;
        if (then == null || (ifNew instanceof Start.After early && early.position() > then.position())) {
            return CompletableFuture.completedStage(ifNew);
        }
        long after = ifNew instanceof Start.After given ? given.position() : then.position();
        return store.last()
                .thenCompose(last -> store.newestUpTo(after, then.seen()).thenApply(kept -> {
                    if (last == 0 || kept == TopicStore.USED_AGAIN) {
                        return Start.after(0);
                    } else if (kept > 0) {
                        return Start.after(kept);
                    }
                    return ifNew instanceof Start.Now ? Start.oldest() : ifNew;
                }));
    }
}
