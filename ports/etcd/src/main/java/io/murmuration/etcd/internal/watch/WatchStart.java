package io.murmuration.etcd.internal.watch;

import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Reason;
import io.murmuration.etcd.internal.proto.WatchCreateRequest;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * What is read before a watch is created.
 *
 * @param kv with the rights of the sender, who may read the selected range
 * @param revision of the store
 * @param oldestKept the revision to which the store is compacted, if the watch starts there or
 *     before; otherwise 0
 */
record WatchStart(Selection selection, Kv kv, long revision, long oldestKept) {

    /** Fails if the sender may not read the range. */
    static CompletionStage<WatchStart> read(WatchCreateRequest request, Coordination sender, LeaderCheck leader) {
        Selection selection = Selection.of(request, sender.caller().orElse(null));
        KeyRange first = KeyRange.single(selection.range().from());
        Kv kv = sender.kv();
        CompletionStage<Long> oldest = request.getStartRevision() == 0
                ? CompletableFuture.completedFuture(0L)
                : leader.revision(kv, count(first).atRevision(Math.max(2, request.getStartRevision()) - 1))
                        .handle((kept, failure) -> oldestKept(failure));
        return leader.revision(kv, count(selection.range().isEmpty() ? first : selection.range()))
                .thenCombine(oldest, (revision, kept) -> new WatchStart(selection, kv, revision, kept));
    }

    private static Op.Range count(KeyRange range) {
        return new Op.Range(range, 0, 0, false, true, false);
    }

    private static long oldestKept(@Nullable Throwable failure) {
        return failure != null
                        && failure.getCause() instanceof CoordinationException refused
                        && refused.reason() == Reason.COMPACTED
                ? refused.detail()
                : 0;
    }
}
