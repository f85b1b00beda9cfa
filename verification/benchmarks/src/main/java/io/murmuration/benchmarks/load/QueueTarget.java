package io.murmuration.benchmarks.load;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A queue of three servers under the load of a store: a write is an item that was put, delivered to
 * a consumer in the same process, which then removes it. There are no reads.
 */
public abstract class QueueTarget implements LoadTarget {

    private final AtomicLong numbers = new AtomicLong();
    private final Map<Long, CompletableFuture<Void>> items = new ConcurrentHashMap<>();

    /** Puts an item. {@link #sent} and {@link #consumed} follow. */
    protected abstract void put(byte[] item);

    @Override
    public final CompletionStage<?> write(int key, byte[] value) {
        byte[] item = value.clone();
        long number = numbers.incrementAndGet();
        ByteBuffer.wrap(item).putLong(number);
        CompletableFuture<Void> done = new CompletableFuture<>();
        items.put(number, done);
        put(item);
        return done;
    }

    /** Notes that an item could not be put. */
    protected final void sent(byte[] item, @Nullable Throwable failure) {
        if (failure != null) {
            consumed(item, failure);
        }
    }

    /** Notes that a consumer has finished an item. */
    protected final void consumed(byte[] item, @Nullable Throwable failure) {
        CompletableFuture<Void> done = items.remove(ByteBuffer.wrap(item).getLong());
        if (done != null && failure == null) {
            done.complete(null);
        } else if (done != null && failure != null) {
            done.completeExceptionally(failure);
        }
    }

    @Override
    public final CompletionStage<Integer> read(int key) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("a queue has no reads"));
    }
}
