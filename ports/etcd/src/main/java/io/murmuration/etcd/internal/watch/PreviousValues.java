package io.murmuration.etcd.internal.watch;

import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.WatchEvent.Change;
import io.murmuration.consensus.api.WatchEvent.Changed;
import io.murmuration.consensus.internal.client.GroupClient;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Reads the previous values that a replica has left out of a large revision. */
final class PreviousValues {

    private final Kv kv;
    private final long revision;
    private final List<Change> changes;

    /** The places of the changes that lack one, by their keys. */
    private final TreeMap<Bytes, Integer> lacking = new TreeMap<>();

    private long bytesLeft;

    private PreviousValues(Kv kv, Changed changed, long mostBytes) {
        this.kv = kv;
        revision = changed.revision();
        changes = new ArrayList<>(changed.changes());
        bytesLeft = mostBytes;
        for (int place = 0; place < changes.size(); place++) {
            if (lacks(changes.get(place))) {
                lacking.put(changes.get(place).entry().key(), place);
            }
        }
    }

    static boolean areLacking(Changed changed) {
        for (Change change : changed.changes()) {
            if (lacks(change)) {
                return true;
            }
        }
        return false;
    }

    private static boolean lacks(Change change) {
        return change.previous() == null && change.entry().version() != 1;
    }

    /**
     * Adds them, unless they are compacted or take more than about {@code mostBytes}. Fails if the
     * store does not answer.
     */
    static CompletionStage<Changed> add(Kv kv, Changed changed, long mostBytes) {
        PreviousValues values = new PreviousValues(kv, changed, mostBytes);
        return values.read()
                .exceptionallyCompose(failure -> GroupClient.reasonOf(failure).reason() == Reason.COMPACTED
                        ? CompletableFuture.completedFuture(null)
                        : CompletableFuture.failedFuture(failure))
                .thenApply(done -> new Changed(values.revision, values.changes));
    }

    private CompletionStage<Void> read() {
        if (lacking.isEmpty() || bytesLeft <= 0) {
            return CompletableFuture.completedFuture(null);
        }
        KeyRange rest = new KeyRange(
                lacking.firstKey(), KeyRange.single(lacking.lastKey()).to());
        return kv.find(Op.Range.of(rest).atRevision(revision - 1), new ReadMode.AtLeast(revision))
                .thenCompose(page -> {
                    page.entries().forEach(this::found);
                    if (page.more()) {
                        lacking.headMap(page.entries()
                                        .get(page.entries().size() - 1)
                                        .key())
                                .clear();
                    } else {
                        lacking.clear();
                    }
                    return read();
                });
    }

    private void found(KeyValue previous) {
        Integer place = lacking.remove(previous.key());
        if (place != null) {
            changes.set(place, new Change(changes.get(place).entry(), previous));
            bytesLeft -= previous.value().size();
        }
    }
}
