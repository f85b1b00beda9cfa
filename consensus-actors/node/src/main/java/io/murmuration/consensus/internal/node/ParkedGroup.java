package io.murmuration.consensus.internal.node;

import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.group.FrozenGroup;
import io.murmuration.consensus.group.GroupImage;
import io.murmuration.consensus.store.StoreCodec;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.LongStream;

/**
 * What the store has of an application's group. The only voter of a group <i>parks</i> its state
 * there if it does not run the group any more. The next node that runs it takes the state, creates
 * a log, and deletes the state before its replica starts. Parking and taking both raise the term,
 * which stays in the store, so no earlier log of the group is used again.
 *
 * <p>Each change fails if the key of the group has changed since it was read.
 *
 * @param revision of that key; 0 if there is none
 * @param term below which a log of the group is outdated
 * @param index of the snapshot in the state
 * @param parts the number of keys that have the state; 0 if the group is not parked
 * @param taker the replica of the store on the node that creates a log; 0 for none
 */
record ParkedGroup(String name, long revision, long term, long index, long parts, long taker) {

    static final String KEYS = StoreCodec.GROUP_KEYS.utf8();

    private static final int PART_BYTES = 256 << 10;

    /** More than the terms that a log may have beyond the last entry that was applied. */
    private static final long TERMS = 1_000;

    static CompletionStage<ParkedGroup> read(Kv kv, String name) {
        return kv.get(KEYS + name)
                .thenApply(found -> found.map(ParkedGroup::of).orElse(new ParkedGroup(name, 0, 0, 0, 0, 0)));
    }

    static ParkedGroup of(KeyValue entry) {
        ByteBuffer value = ByteBuffer.wrap(entry.value().toArray());
        String name = entry.key().utf8().substring(KEYS.length());
        return new ParkedGroup(
                name, entry.modRevision(), value.getLong(), value.getLong(), value.getLong(), value.getLong());
    }

    boolean isParked() {
        return parts > 0;
    }

    /** Returns whether the group has gone on without a log whose last entry has this term. */
    boolean outdates(long lastTerm) {
        return isParked() || lastTerm < term;
    }

    /** Writes the state, which counts only once {@link #park} has succeeded. */
    CompletionStage<ParkedGroup> write(Kv kv, FrozenGroup state) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        state.content().writeTo((part, length) -> out.write(part, 0, length));
        byte[] all = out.toByteArray();
        int count = (all.length + PART_BYTES - 1) / PART_BYTES;
        CompletionStage<Long> done = CompletableFuture.completedStage(0L);
        for (int part = 0; part < count; part++) {
            int from = part * PART_BYTES;
            Bytes key = Bytes.of(prefix() + part);
            done = done.thenCompose(before -> {
                byte[] value = Arrays.copyOfRange(all, from, Math.min(all.length, from + PART_BYTES));
                return change(kv, new Op.Put(key, Bytes.wrap(value), 0, false));
            });
        }
        return done.thenApply(last -> new ParkedGroup(name, revision, state.term() + TERMS, state.index(), count, 0));
    }

    /** Stores what {@link #write} has returned. */
    CompletionStage<Long> park(Kv kv) {
        return change(kv, put());
    }

    CompletionStage<ParkedGroup> take(Kv kv, long self) {
        return change(kv, new ParkedGroup(name, revision, term + TERMS, index, parts, self).put())
                .thenApply(at -> new ParkedGroup(name, at, term + TERMS, index, parts, self));
    }

    CompletionStage<FrozenGroup> state(Kv kv) {
        List<byte[]> all = new ArrayList<>();
        CompletionStage<Boolean> done = CompletableFuture.completedStage(true);
        for (String key : LongStream.range(0, parts).mapToObj(n -> prefix() + n).toList()) {
            done = done.thenCompose(before -> kv.get(key))
                    .thenApply(found -> all.add(found.orElseThrow(() -> new IllegalStateException(key + " is gone"))
                            .value()
                            .toArray()));
        }
        return done.thenApply(last -> new FrozenGroup(name, index, term, 0, GroupImage.chunks(all)));
    }

    /** Deletes the state. An attempt to park the group that is still under way then fails. */
    CompletionStage<Long> clear(Kv kv) {
        Op delete = new Op.Delete(KeyRange.prefix(Bytes.of(prefix())), false);
        return change(kv, delete, new ParkedGroup(name, revision, term, 0, 0, 0).put());
    }

    private String prefix() {
        return KEYS + name + "#";
    }

    /** The value has a fixed length, so that a full store lets a node take the group. */
    private Op put() {
        ByteBuffer value = ByteBuffer.allocate(4 * Long.BYTES)
                .putLong(term)
                .putLong(index)
                .putLong(parts)
                .putLong(taker);
        return new Op.Put(Bytes.of(KEYS + name), Bytes.wrap(value.array()), 0, false);
    }

    private CompletionStage<Long> change(Kv kv, Op... operations) {
        Txn txn = Txn.onlyIf(Compare.unchangedSince(Bytes.of(KEYS + name), revision), operations);
        return kv.client()
                .command(() -> StoreCodec.encodePark(txn), StoreCodec::decodeTxnResult)
                .thenApply(result -> {
                    if (!result.succeeded()) {
                        throw new IllegalStateException("another node has parked or taken the group meanwhile");
                    }
                    return result.revision();
                });
    }
}
