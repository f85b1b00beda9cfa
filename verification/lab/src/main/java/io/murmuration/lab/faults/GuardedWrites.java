package io.murmuration.lab.faults;

import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Txn;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Writes that succeed only while their fencing token is valid. Key and value contain queue and
 * token, so a watcher can reconstruct the guard.
 */
record GuardedWrites(Kv kv, LockEventLog notes) {

    private static final String PREFIX = "guarded/";

    private static Txn txn(String queue, long token) {
        Compare guard = Compare.number(Bytes.of(queue), Compare.Target.HOLDS, Compare.Relation.EQUAL, token);
        Op put = new Op.Put(Bytes.of(PREFIX + queue), Bytes.of(Long.toString(token)), 0, false);
        return new Txn(List.of(guard), List.of(put), List.of());
    }

    /** Writes, and logs the result; also completes normally after a failure. */
    CompletionStage<?> write(String queue, long session, long token) {
        return kv.commit(txn(queue, token)).handle((result, failure) -> {
            if (failure == null) {
                LockEvent.What what = result.succeeded() ? LockEvent.What.WROTE : LockEvent.What.REFUSED;
                notes.note(what, queue, session, token, result.revision());
            }
            return failure;
        });
    }

    /** Returns the transaction that wrote this entry; null if it was no guarded write. */
    static @Nullable Txn of(KeyValue entry) {
        String key = entry.key().utf8();
        return key.startsWith(PREFIX)
                ? txn(
                        key.substring(PREFIX.length()),
                        Long.parseLong(entry.value().utf8()))
                : null;
    }
}
