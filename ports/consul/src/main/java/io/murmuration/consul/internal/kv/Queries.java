package io.murmuration.consul.internal.kv;

import io.murmuration.consensus.Kv;
import io.murmuration.consensus.WatchHandle;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.consul.internal.call.PortThread;
import io.murmuration.consul.internal.call.Refusal;
import io.murmuration.consul.internal.call.Request;
import io.murmuration.security.internal.BoundedMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Reads keys with an index, and waits until they differ from what an index stood for. An index is a
 * revision at which the keys were as they are. It stays the same while they do, since Spring Cloud
 * refreshes its application with each new one. For the port's thread.
 */
final class Queries {
    /** The index of so many selections is remembered. Another one gets a new index once. */
    private static final int REMEMBERED = 10_000;

    /** What a query has found, and its index. */
    record Result(Found found, long index) {}

    /** The keys are the same if their newest revision and their number are. */
    private record Seen(long newest, int count, long index) {}

    private final Kv kv;
    private final PortThread thread;
    private final Reads reads;
    private final Map<Selection, Seen> seen = BoundedMap.leastRecentlyUsed(REMEMBERED);
    private int waiting;

    Queries(Kv kv, PortThread thread, Reads reads) {
        this.kv = kv;
        this.thread = thread;
        this.reads = reads;
    }

    int waiting() {
        return waiting;
    }

    CompletionStage<Result> query(Selection selection, Request request) {
        Reads.Detail detail = request.has("keys") ? Reads.Detail.KEY : Reads.Detail.LOCK;
        long known = request.index();
        if (selection.isHidden()) {
            Result nothing = new Result(new Found(selection), 1);
            return known == 0
                    ? CompletableFuture.completedStage(nothing)
                    : change(selection, 0, request, known > 1).thenApply(never -> nothing);
        }
        return reads.read(selection, detail).thenCompose(found -> {
            if (found.revision == 0) {
                // No index is 0, so that of an empty store would be that of its first change.
                return thread.take(kv.begin()).thenCompose(first -> query(selection, request));
            }
            long index = indexOf(found, 0);
            if (known < index && known != 0 && known == found.newest()) {
                return afterNewest(found, request)
                        .thenCompose(changed -> reads.read(selection, detail))
                        .thenApply(now -> new Result(now, indexOf(now, 0)));
            } else if (known < index) {
                return CompletableFuture.completedStage(new Result(found, index));
            }
            // A higher index is from another node, or for a key that has been deleted and was
            // there.
            boolean isForeign = known > Math.max(1, found.revision);
            long since = known == index || isForeign ? found.revision : known;
            return change(selection, since, request, isForeign)
                    .thenCompose(changed -> reads.read(selection, detail)
                            .thenApply(now -> new Result(
                                    now,
                                    indexOf(
                                            now,
                                            changed != 0 ? Math.min(changed, now.revision) : isForeign ? 0 : known))));
        });
    }

    /**
     * Waits for a client that takes the newest {@code ModifyIndex} of a prefix as its index. Only
     * the history tells whether it has missed a deletion. Without that, its index is foreign.
     */
    private CompletionStage<Long> afterNewest(Found found, Request request) {
        return change(found.selection, found.newest(), request, false)
                .thenCompose(changed -> changed == Long.MAX_VALUE
                        ? change(found.selection, found.revision, request, true)
                        : CompletableFuture.completedStage(changed));
    }

    private long indexOf(Found found, long least) {
        if (!found.selection.isPrefix() && !found.entries.isEmpty()) {
            seen.remove(found.selection);
            return Math.max(least, found.newest());
        }
        Seen before = seen.get(found.selection);
        long newest = found.newest();
        boolean isSame = before != null && before.newest == newest && before.count == found.entries.size();
        long index = Math.max(least, before != null && isSame ? before.index : Math.max(1, found.revision));
        if (before == null || found.revision >= before.index || isSame) {
            seen.put(found.selection, new Seen(newest, found.entries.size(), index));
        }
        return index;
    }

    /**
     * Returns the revision of the first change after {@code since}; 0 if the query's time is over.
     */
    private CompletionStage<Long> change(Selection selection, long since, Request request, boolean isForeign) {
        CompletableFuture<Long> changed = new CompletableFuture<>();
        Runnable callOff = thread.after(request.patience(isForeign), () -> changed.complete(0L));
        var _ = request.gone().thenRun(() -> changed.complete(0L));
        List<WatchHandle> watches = selection.ranges().stream()
                .map(range -> kv.watch(
                        WatchSpec.of(range).from(since + 1).firstOnly(),
                        event -> thread.execute(() -> take(event, changed))))
                .toList();
        waiting++;
        return changed.whenComplete((revision, failure) -> {
            waiting--;
            callOff.run();
            watches.forEach(WatchHandle::close);
        });
    }

    private static void take(WatchEvent event, CompletableFuture<Long> changed) {
        if (event instanceof WatchEvent.Changed change) {
            changed.complete(change.revision());
        } else if (event instanceof WatchEvent.Compacted) {
            // Nobody knows any more, so the answer has the newest revision.
            changed.complete(Long.MAX_VALUE);
        } else if (event instanceof WatchEvent.Ended ended) {
            changed.completeExceptionally(new Refusal(500, ended.why()));
        }
    }
}
