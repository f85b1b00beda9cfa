package io.murmuration.consul.internal.catalog;

import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Reading;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.internal.client.PagedRead;
import io.murmuration.consensus.internal.client.RangeFollower;
import io.murmuration.consul.internal.call.PortThread;
import io.murmuration.consul.internal.call.Refusal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** A copy of the keys with a prefix, which follows the store. For the port's thread. */
public final class RangeCopy implements AutoCloseable {
    /** A request waits so long for the copy. */
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    /** Learns of changes. */
    @FunctionalInterface
    public interface Listener {
        /**
         * These keys were set or deleted up to this revision. After the first read, all are new.
         */
        void changed(Collection<Bytes> keys, long revision);
    }

    private final Kv kv;
    private final PortThread thread;
    private final Listener listener;
    private final RangeFollower follower;
    private final Set<Runnable> waiting = new LinkedHashSet<>();
    private final Set<KeyRange> reading = new HashSet<>();
    private final Map<KeyRange, CompletableFuture<CompletionStage<Void>>> nextReads = new HashMap<>();
    private NavigableMap<Bytes, KeyValue> entries = new TreeMap<>();
    private long revision;
    private boolean isComplete;
    private String problem = "the store has not answered yet";

    public RangeCopy(Kv kv, Bytes prefix, PortThread thread, Listener listener) {
        this.kv = kv;
        this.thread = thread;
        this.listener = listener;
        KeyRange range = KeyRange.prefix(prefix);
        follower = new RangeFollower(kv, range, new RangeFollower.Copy() {
            @Override
            public CompletionStage<Long> read() {
                return thread.take(PagedRead.read(kv, range)).thenApply(RangeCopy.this::replace);
            }

            @Override
            public void changed(WatchEvent.Changed change) {
                thread.execute(() -> apply(change));
            }

            @Override
            public boolean goesOnAfter(Throwable failure) {
                thread.execute(() ->
                        problem = String.valueOf(GroupClient.causeOf(failure).getMessage()));
                return true;
            }
        });
    }

    public void start() {
        follower.start();
    }

    private long replace(Reading whole) {
        NavigableMap<Bytes, KeyValue> before = entries;
        entries = new TreeMap<>();
        List<Bytes> keys = new ArrayList<>();
        for (KeyValue entry : whole.entries()) {
            entries.put(entry.key(), entry);
            if (!entry.equals(before.remove(entry.key()))) {
                keys.add(entry.key());
            }
        }
        keys.addAll(before.keySet());
        isComplete = true;
        tell(keys, whole.revision());
        return whole.revision();
    }

    private void apply(WatchEvent.Changed change) {
        List<Bytes> keys = new ArrayList<>();
        for (WatchEvent.Change each : change.changes()) {
            keys.add(each.entry().key());
            if (each.isDelete()) {
                entries.remove(each.entry().key());
            } else {
                entries.put(each.entry().key(), each.entry());
            }
        }
        tell(keys, change.revision());
    }

    private void tell(List<Bytes> keys, long at) {
        revision = at;
        listener.changed(keys, at);
        List.copyOf(waiting).forEach(Runnable::run);
    }

    public boolean isComplete() {
        return isComplete;
    }

    public @Nullable KeyValue get(Bytes key) {
        return entries.get(key);
    }

    public Set<Bytes> keys() {
        return entries.keySet();
    }

    /** Completed when the keys have been read. */
    public CompletionStage<Void> ready() {
        return until(() -> isComplete);
    }

    /** Completed when the copy has all changes of this range that were made before the call. */
    public CompletionStage<Void> caughtUp(KeyRange range) {
        if (reading.add(range)) {
            return catchUp(range);
        }
        return nextReads
                .computeIfAbsent(range, first -> new CompletableFuture<>())
                .thenCompose(next -> next);
    }

    /** The callers that come during a read share the next one: a range may be large. */
    private CompletionStage<Void> catchUp(KeyRange range) {
        return thread.take(PagedRead.read(kv, range))
                .whenComplete((read, failure) -> {
                    CompletableFuture<CompletionStage<Void>> next = nextReads.remove(range);
                    if (next != null && failure == null) {
                        next.complete(catchUp(range));
                        return;
                    }
                    reading.remove(range);
                    if (next != null) {
                        next.completeExceptionally(failure);
                    }
                })
                .thenCompose(read -> until(() -> isComplete && (revision >= read.revision() || has(range, read))));
    }

    private boolean has(KeyRange range, Reading read) {
        Bytes to = range.to();
        Map<Bytes, KeyValue> own = to == null ? entries.tailMap(range.from()) : entries.subMap(range.from(), to);
        return List.copyOf(own.values()).equals(read.entries());
    }

    private CompletionStage<Void> until(BooleanSupplier holds) {
        if (holds.getAsBoolean()) {
            return PortThread.done();
        }
        CompletableFuture<Void> held = new CompletableFuture<>();
        Runnable look = () -> {
            if (holds.getAsBoolean()) {
                held.complete(null);
            }
        };
        waiting.add(look);
        return thread.within(PATIENCE, held).thenAccept(inTime -> {
            waiting.remove(look);
            if (!inTime) {
                throw new Refusal(
                        500, "No cluster leader: " + (isComplete ? "this node lags behind the store" : problem));
            }
        });
    }

    @Override
    public void close() {
        follower.close();
    }
}
