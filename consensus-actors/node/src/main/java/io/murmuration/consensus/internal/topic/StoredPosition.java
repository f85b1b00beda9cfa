package io.murmuration.consensus.internal.topic;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.internal.client.GroupClient;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Writes the position of a named subscriber to the store, one write at a time. Thread-safe. */
final class StoredPosition {

    /** Time between two writes. */
    private static final Duration PAUSE = Duration.ofMillis(100);

    private final TopicStore store;
    private final Bytes key;
    private final Supplier<TopicStore.Seen> seen;
    private final Consumer<CoordinationException> onFailure;
    private long reached;
    private long stored;
    private boolean busy;
    private boolean closed;

    /**
     * @param stored the position that the store has
     * @param seen returns a state in which all messages that were reached had been published
     */
    StoredPosition(
            TopicStore store,
            Bytes key,
            long stored,
            Supplier<TopicStore.Seen> seen,
            Consumer<CoordinationException> onFailure) {
        this.store = store;
        this.key = key;
        this.seen = seen;
        this.reached = stored;
        this.stored = stored;
        this.onFailure = onFailure;
    }

    void reach(long position) {
        synchronized (this) {
            reached = position;
            if (busy) {
                return;
            }
            busy = true;
        }
        writeWhileBehind();
    }

    private void writeWhileBehind() {
        synchronized (this) {
            busy = !closed && reached > stored;
            if (!busy) {
                return;
            }
        }
        write().whenComplete((done, failure) -> {
            if (failure != null) {
                onFailure.accept(GroupClient.reasonOf(failure));
            }
            store.kv().timing().after(failure == null ? PAUSE : TopicReader.RETRY, this::writeWhileBehind);
        });
    }

    private CompletionStage<Void> write() {
        long position;
        synchronized (this) {
            if (reached <= stored) {
                return CompletableFuture.completedStage(null);
            }
            position = reached;
        }
        return store.advanceUnlessLost(key, position, seen.get()).thenRun(() -> written(position));
    }

    private synchronized void written(long position) {
        stored = Math.max(stored, position);
    }

    /** Writes the position for the last time. */
    CompletionStage<Void> close() {
        synchronized (this) {
            closed = true;
        }
        return write();
    }
}
