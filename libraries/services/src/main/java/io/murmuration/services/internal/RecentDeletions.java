package io.murmuration.services.internal;

import io.murmuration.consensus.Kv;
import io.murmuration.consensus.WatchHandle;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.services.api.ServiceInstance;
import io.murmuration.services.catalog.InstanceCodec;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Finds the instances that were deleted in the last revisions, as far as the store has these. */
final class RecentDeletions {

    private static final int REVISIONS = 1_000;
    private static final KeyRange ALL = KeyRange.prefix(InstanceCodec.prefix(""));

    private RecentDeletions() {}

    /** Completed when those up to this revision are passed on. It does not fail. */
    static CompletionStage<Void> read(Kv kv, long last, Consumer<ServiceInstance> deleted) {
        return read(kv, Math.max(1, last - REVISIONS), last, deleted);
    }

    private static CompletionStage<Void> read(Kv kv, long first, long last, Consumer<ServiceInstance> deleted) {
        if (first > last) {
            return CompletableFuture.completedStage(null);
        }
        CompletableFuture<Long> next = new CompletableFuture<>();
        WatchHandle watch = kv.watch(new WatchSpec(ALL, Bytes.EMPTY, first, true, false, true, false), event -> {
            if (event instanceof WatchEvent.Changed changed) {
                for (WatchEvent.Change each : changed.changes()) {
                    KeyValue previous = each.previous();
                    if (previous != null) {
                        CatalogCopy.decoded(previous).ifPresent(deleted);
                    }
                }
                if (changed.revision() >= last) {
                    next.complete(last + 1);
                }
            } else if (event instanceof WatchEvent.Compacted compacted) {
                next.complete(Math.max(first + 1, compacted.oldest()));
            } else if (!(event instanceof WatchEvent.Progress progress) || progress.revision() >= last) {
                next.complete(last + 1);
            }
        });
        watch.requestProgress(last);
        return next.thenCompose(from -> {
            watch.close();
            return read(kv, from, last, deleted);
        });
    }
}
