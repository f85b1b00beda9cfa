package io.murmuration.consensus.internal.node;

import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.group.FrozenGroup;
import io.murmuration.consensus.group.GroupImage;
import io.murmuration.consensus.group.Parking;
import io.murmuration.consensus.internal.backup.Spool;
import io.murmuration.consensus.store.Store;
import io.murmuration.consensus.store.StoreCodec;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The keys in which the store keeps the {@link Parking} of a group, and the parts of its best log.
 * Each change fails if the key of the group has changed since it was read.
 *
 * @param revision of that key; 0 if there is none
 */
record ParkedGroup(String name, long revision, Parking parking) {

    private static final int DELETIONS = 64;

    static Bytes key(String name) {
        return StoreCodec.GROUP_KEYS.concat(Bytes.of(name));
    }

    static CompletionStage<ParkedGroup> read(Kv kv, String name, long cluster) {
        return kv.get(key(name).utf8())
                .thenApply(found -> found.map(entry -> new ParkedGroup(name, entry.modRevision(), of(entry, cluster)))
                        .orElse(new ParkedGroup(name, 0, Parking.NONE.in(cluster))));
    }

    /** Reads it from the state of a replica. */
    static Parking in(Store store, String name, long cluster) {
        return find(store, KeyRange.single(key(name))).stream()
                .map(entry -> of(entry, cluster))
                .findAny()
                .orElse(Parking.NONE);
    }

    static List<KeyValue> find(Store store, KeyRange range) {
        return StoreCodec.decodeRange(store.query(ByteBuffer.wrap(StoreCodec.encode(Op.Range.of(range)))))
                .entries();
    }

    private static Parking of(KeyValue entry, long cluster) {
        return Parking.decode(entry.value().toArray()).in(cluster);
    }

    private Bytes partKey(Parking.Log log, int part) {
        return key(name)
                .concat(Bytes.of(
                        "#" + Long.toHexString(log.replica()) + "/" + log.term() + "/" + log.index() + "/" + part));
    }

    private static Bytes replicaPrefix(String name) {
        return key(name).concat(Bytes.of("@"));
    }

    private static Bytes replicaKey(String name, long replica) {
        return replicaPrefix(name).concat(Bytes.of(Long.toHexString(replica)));
    }

    /** Returns the revisions of the keys for {@link LeftOffers}, by their replicas. */
    static CompletionStage<Map<Long, Long>> replicaKeys(Kv kv, String name) {
        Bytes prefix = replicaPrefix(name);
        return kv.find(Op.Range.of(KeyRange.prefix(prefix)), ReadMode.LINEARIZABLE)
                .thenApply(found -> found.entries().stream()
                        .collect(Collectors.toMap(
                                each -> Long.parseUnsignedLong(each.key().utf8().substring(prefix.size()), 16),
                                KeyValue::modRevision)));
    }

    /** Writes the key of a replica, and returns its new revision. */
    static CompletionStage<Long> putReplicaKey(Kv kv, String name, long replica) {
        return change(kv, List.of(), List.of(new Op.Put(replicaKey(name, replica), Bytes.of(""), 0, false)));
    }

    /** Deletes the keys that still have these revisions, or else none. */
    static CompletionStage<Long> deleteReplicaKeys(Kv kv, String name, Map<Long, Long> revisions) {
        List<Compare> guards = new ArrayList<>();
        List<Op> deletions = new ArrayList<>();
        revisions.entrySet().stream().limit(DELETIONS).forEach(each -> {
            Bytes key = replicaKey(name, each.getKey());
            guards.add(Compare.unchangedSince(key, each.getValue()));
            deletions.add(new Op.Delete(KeyRange.single(key), false));
        });
        return change(kv, guards, deletions);
    }

    /** Returns whether the key of a replica has that revision. */
    static CompletionStage<Boolean> hasReplicaKey(Kv kv, String name, long replica, long revision) {
        return kv.get(replicaKey(name, replica).utf8())
                .thenApply(found -> found.isPresent() && found.get().modRevision() == revision);
    }

    /** Adds a needed offer if the key of its replica has that revision. Returns whether it has. */
    CompletionStage<Boolean> offerIfUnchanged(Kv kv, Parking.Offer offer, long ofReplica) {
        Parking.Log log = offer.log();
        if (!parking.lacks(log) || parking.isStopped(log.replica())) {
            return CompletableFuture.completedStage(false);
        }
        Bytes own = replicaKey(name, log.replica());
        List<Compare> guards =
                List.of(Compare.unchangedSince(key(name), revision), Compare.unchangedSince(own, ofReplica));
        Op put = new Op.Put(key(name), Bytes.wrap(parking.with(offer).encode()), 0, false);
        return hasReplicaKey(kv, name, log.replica(), ofReplica)
                .thenCompose(isUnchanged -> isUnchanged
                        ? change(kv, guards, List.of(put)).thenApply(at -> true)
                        : CompletableFuture.completedStage(false));
    }

    /** Gives a log, whose content is a {@link GroupImage}. */
    CompletionStage<ParkedGroup> give(Kv kv, GroupLogs.State state, PartTurns turns) {
        if (revision == 0) {
            // Parts that fill the store can then be deleted without a further key.
            return set(kv, parking).thenCompose(created -> created.give(kv, state, turns));
        }
        Parking.Log log = state.log();
        Spool content = state.parts();
        int parts = log.isAheadOf(parking.best()) ? content.size() : 0;
        long bytes = content.bytes();
        CompletionStage<Long> written = parts > 1 ? room(kv, bytes) : CompletableFuture.completedStage(0L);
        for (int part = 0; part < parts; part++) {
            int number = part;
            written = written.thenCompose(before -> turns.send(
                    bytes - (long) number * Spool.PART_BYTES,
                    () -> change(
                            kv,
                            Stream.of(new Op.Put(partKey(log, number), Bytes.wrap(content.get(number)), 0, false)))));
        }
        return written.thenCompose(last -> set(kv, parking.with(log, parts)));
    }

    /** A node that stops must not wait for a long download before it saves its logs. */
    private static void goOnIf(boolean isNeeded) {
        if (!isNeeded) {
            throw new IllegalStateException("this node stops");
        }
    }

    /** Each attempt with a log that does not fit would fill the store for all its users. */
    private static CompletionStage<Long> room(Kv kv, long bytes) {
        return kv.status(new ReadMode.Stale(Duration.ofSeconds(1))).thenApply(store -> {
            long room = store.quotaBytes() - store.liveBytes();
            if (room < bytes) {
                throw CoordinationException.refused(
                        Reason.QUOTA, "the log has " + bytes + " bytes, and the store has room for " + room);
            }
            return room;
        });
    }

    List<Bytes> partKeys() {
        return IntStream.range(0, parking.parts())
                .mapToObj(part -> partKey(parking.best(), part))
                .toList();
    }

    /** Returns the best log, at the position at which the group continues. */
    CompletionStage<FrozenGroup> state(Kv kv, BooleanSupplier isNeeded) {
        List<byte[]> all = new ArrayList<>();
        CompletionStage<Boolean> done = CompletableFuture.completedStage(true);
        for (Bytes key : partKeys()) {
            done = done.thenRun(() -> goOnIf(isNeeded.getAsBoolean()))
                    .thenCompose(before -> kv.get(key.utf8()))
                    .thenApply(found -> all.add(
                            found.orElseThrow(ParkedGroup::changed).value().toArray()));
        }
        return done.thenApply(
                last -> new FrozenGroup(name, parking.nextIndex(), parking.nextTerm(), 0, GroupImage.chunks(all)));
    }

    CompletionStage<ParkedGroup> set(Kv kv, Parking next) {
        return set(kv, next, List.of());
    }

    private CompletionStage<ParkedGroup> set(Kv kv, Parking next, List<Bytes> deleted) {
        Op put = new Op.Put(key(name), Bytes.wrap(next.encode()), 0, false);
        Stream<Op> deletions = deleted.stream().map(key -> new Op.Delete(KeyRange.single(key), false));
        return change(kv, Stream.concat(deletions, Stream.of(put))).thenApply(at -> new ParkedGroup(name, at, next));
    }

    /** Deletes all parts but those of the best log. A node that writes some then begins again. */
    CompletionStage<ParkedGroup> tidy(Kv kv) {
        KeyRange parts = KeyRange.prefix(key(name).concat(Bytes.of("#")));
        Op.Range some = new Op.Range(parts, 0, parking.parts() + DELETIONS, true, false, false);
        return kv.find(some, ReadMode.LINEARIZABLE).thenCompose(found -> {
            List<Bytes> needed = partKeys();
            List<Bytes> spare = found.entries().stream()
                    .map(KeyValue::key)
                    .filter(key -> !needed.contains(key))
                    .toList();
            return spare.isEmpty()
                    ? CompletableFuture.completedStage(this)
                    : set(kv, parking, spare).thenCompose(next -> next.tidy(kv));
        });
    }

    private CompletionStage<Long> change(Kv kv, Stream<Op> operations) {
        return change(kv, List.of(Compare.unchangedSince(key(name), revision)), operations.toList());
    }

    /** Uses no session, which a store that pauses would not open. The guards stop a late copy. */
    private static CompletionStage<Long> change(Kv kv, List<Compare> guards, List<Op> operations) {
        Txn txn = new Txn(guards, operations, List.of());
        return kv.client()
                .send(
                        () -> StoreCodec.encodePark(txn),
                        (core, command, deadline, now) -> core.command(0, command, deadline, now),
                        done -> StoreCodec.decodeTxnResult(done.body()))
                .thenApply(result -> {
                    if (!result.succeeded()) {
                        throw changed();
                    }
                    return result.revision();
                });
    }

    private static IllegalStateException changed() {
        return new IllegalStateException("another node has changed the group in the store meanwhile");
    }
}
