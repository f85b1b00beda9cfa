package io.murmuration.etcd.internal.lock;

import com.google.protobuf.ByteString;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.OpResult;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.store.EtcdStep;
import io.murmuration.consensus.store.EtcdStepResult;
import io.murmuration.etcd.internal.call.EtcdCall;
import io.murmuration.etcd.internal.call.Keys;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The keys {@code name/<lease in hex>} in the order of their creation. The first holds the lock, or
 * leads.
 */
final class KeyQueue {

    /**
     * The place of a key at a revision.
     *
     * @param own without its value; null if it does not exist
     * @param before the last key that was created before it; null if there is none
     * @param isNew whether the key was created at this revision
     */
    record Place(
            long revision, @Nullable KeyValue own, @Nullable KeyValue before, boolean isNew) {}

    /** The first key at a revision, with its value; null if there is none. */
    record First(long revision, @Nullable KeyValue entry) {}

    final Kv kv;
    private final Bytes prefix;

    KeyQueue(Kv kv, ByteString name) {
        this.kv = kv;
        prefix = Keys.bytes(name).concat(Bytes.of("/"));
    }

    KeyRange range() {
        return KeyRange.prefix(prefix);
    }

    Bytes keyOf(long lease) {
        return prefix.concat(Bytes.of(Long.toString(lease, 16)));
    }

    /**
     * Adds the key of a lease, or writes it again: its mod revision then says that this call owns
     * it. Of a key that did exist, the result does not say what is before it.
     *
     * <p>The first write may reach the log long after its call has ended. So it keeps the value of
     * a key that exists, and a second write changes that.
     *
     * @param value null = empty, and a key that exists keeps its own
     */
    CompletionStage<Place> join(long lease, @Nullable Bytes value, EtcdCall call) {
        Bytes key = keyOf(lease);
        List<EtcdStep> put = List.of(put(key, value == null ? Bytes.EMPTY : value, lease));
        EtcdStep add = new EtcdStep.If(List.of(Compare.absent(key)), put, List.of(touch(key)));
        return kv.commitEtcdStep(all(last(0), add, own(key)))
                .thenComposeAsync(
                        result -> {
                            Place place = place(result, result.held().get(1));
                            if (place.isNew() || value == null || call.isClosed()) {
                                return CompletableFuture.completedFuture(place);
                            }
                            Compare same = Compare.unchangedSince(
                                    key, Objects.requireNonNull(place.own()).modRevision());
                            return kv.commitEtcdStep(
                                            all(last(0), new EtcdStep.If(List.of(same), put, List.of()), own(key)))
                                    .thenComposeAsync(
                                            second -> {
                                                if (second.held().get(1)) {
                                                    return CompletableFuture.completedFuture(place(second, false));
                                                }
                                                return call.isClosed()
                                                        ? CompletableFuture.completedFuture(place)
                                                        : join(lease, value, call);
                                            },
                                            call.link().executor());
                        },
                        call.link().executor());
    }

    /**
     * Deletes the key of a lock, and completes with a revision at which it is gone. The delete is
     * for the key as it was read while the call was open. If it reaches the log late, it leaves
     * alone what the client has won since.
     *
     * @param created the revision at which the key was created; 0 if it has not been read yet
     */
    static void unlock(EtcdCall call, Bytes key, long created, CompletableFuture<Long> gone) {
        Kv kv = call.writer();
        var _ = kv.findEtcdStep(own(key), ReadMode.LINEARIZABLE)
                .whenComplete((read, unread) -> call.execute(() -> {
                    KeyValue own = unread == null ? entry(read, 0) : null;
                    if (unread != null) {
                        gone.completeExceptionally(unread);
                    } else if (own == null || (created != 0 && own.createRevision() != created)) {
                        gone.complete(read.revision());
                    } else {
                        call.then(leave(call.writer(), own), result -> {
                            if (result.held().get(0)) {
                                gone.complete(result.revision());
                            } else {
                                unlock(call, key, own.createRevision(), gone);
                            }
                        });
                    }
                }));
    }

    /** Writes a key again as it is, if it is still this one, and returns its place as the first. */
    CompletionStage<Place> takeOver(KeyValue own) {
        Compare same =
                Compare.number(own.key(), Compare.Target.CREATE_REVISION, Compare.Relation.EQUAL, own.createRevision());
        return kv.commitEtcdStep(
                        all(new EtcdStep.If(List.of(same), List.of(touch(own.key())), List.of()), own(own.key())))
                .thenApply(result -> new Place(
                        result.revision(), entry(result, result.results().size() - 1), null, false));
    }

    /** Deletes a key, unless another call has written it since. */
    static CompletionStage<EtcdStepResult> leave(Kv kv, KeyValue own) {
        Compare same = Compare.unchangedSince(own.key(), own.modRevision());
        return kv.commitEtcdStep(new EtcdStep.If(List.of(same), List.of(delete(own.key())), List.of()));
    }

    private static EtcdStep touch(Bytes key) {
        return new EtcdStep.Put(new Op.Put(key, Bytes.EMPTY, 0, false), true, true);
    }

    /** Reads the place of a key that was created at this revision. */
    CompletionStage<Place> find(Bytes key, long created) {
        // Nothing is before revision 1, and a filter takes 0 for no bound.
        EtcdStep before =
                created > 1 ? last(created - 1) : EtcdStep.Select.of(new Op.Range(range(), 0, 0, true, true, false));
        return kv.findEtcdStep(all(before, own(key)), ReadMode.LINEARIZABLE).thenApply(result -> place(result, false));
    }

    CompletionStage<First> first() {
        Op.Range one = Op.Range.of(range()).withLimit(1);
        return kv.findEtcdStep(
                        new EtcdStep.Select(one, EtcdStep.Order.CREATE_REVISION, EtcdStep.Filter.NONE),
                        ReadMode.LINEARIZABLE)
                .thenApply(result -> new First(result.revision(), entry(result, 0)));
    }

    /** Runs a step if the key is the one that was created at this revision. */
    static CompletionStage<EtcdStepResult> ifCreatedAt(Kv kv, Bytes key, long created, EtcdStep step) {
        Compare same = Compare.number(key, Compare.Target.CREATE_REVISION, Compare.Relation.EQUAL, created);
        return kv.commitEtcdStep(new EtcdStep.If(List.of(same), List.of(step), List.of()));
    }

    /** @param lease 0 = the key exists, and keeps its own */
    static EtcdStep put(Bytes key, Bytes value, long lease) {
        return new EtcdStep.Put(new Op.Put(key, value, lease, false), false, lease == 0);
    }

    static EtcdStep delete(Bytes key) {
        return new EtcdStep.Delete(new Op.Delete(KeyRange.single(key), false));
    }

    private static EtcdStep all(EtcdStep... steps) {
        return new EtcdStep.If(List.of(), List.of(steps), List.of());
    }

    private static EtcdStep own(Bytes key) {
        return EtcdStep.Select.of(new Op.Range(KeyRange.single(key), 0, 1, true, false, false));
    }

    /** Selects the last key that was created up to this revision; 0 = any. */
    private EtcdStep last(long created) {
        return new EtcdStep.Select(
                new Op.Range(range(), 0, 1, true, false, true),
                EtcdStep.Order.CREATE_REVISION,
                new EtcdStep.Filter(0, created, 0, 0));
    }

    private static Place place(EtcdStepResult result, boolean isNew) {
        return new Place(result.revision(), entry(result, result.results().size() - 1), entry(result, 0), isNew);
    }

    private static @Nullable KeyValue entry(EtcdStepResult result, int index) {
        List<KeyValue> entries = ((OpResult.Found) result.results().get(index)).entries();
        return entries.isEmpty() ? null : entries.get(0);
    }
}
