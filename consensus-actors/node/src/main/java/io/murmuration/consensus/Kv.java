package io.murmuration.consensus;

import akka.annotation.InternalApi;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Children;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.OpResult;
import io.murmuration.consensus.api.RangeResult;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reading;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.StoreStatus;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.api.TxnResult;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.consensus.command.StoreFormat;
import io.murmuration.consensus.consul.ConsulCodec;
import io.murmuration.consensus.consul.ConsulRequest;
import io.murmuration.consensus.consul.ConsulResult;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.internal.client.ClientActor;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.internal.client.Timing;
import io.murmuration.consensus.store.EtcdStep;
import io.murmuration.consensus.store.EtcdStepCodec;
import io.murmuration.consensus.store.EtcdStepResult;
import io.murmuration.consensus.store.KeysHash;
import io.murmuration.consensus.store.StoreCodec;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The replicated key-value store: an ordered map with a history of revisions. Thread-safe.
 *
 * <p>Every write is a transaction with one revision. It runs exactly once while this node's session
 * lives, even if it has to be sent several times. A future fails with {@link
 * CoordinationException}; its outcome says whether the request may have had an effect. Futures are
 * completed on this node's client thread: use their {@code Async} methods for code that may block.
 */
public final class Kv {

    /** How replicas of older releases refuse a query that they do not know. */
    private static final Set<Reason> NOT_KNOWN = Set.of(Reason.UNSUPPORTED, Reason.MALFORMED, Reason.PERMISSION_DENIED);

    private final GroupClient groupClient;

    @InternalApi
    public Kv(GroupClient groupClient) {
        this.groupClient = groupClient;
    }

    /** Returns this store with another deadline for each request. */
    public Kv within(Duration deadline) {
        return new Kv(groupClient.within(deadline));
    }

    /**
     * Returns this store with an order of its own: its calls take effect and complete in the order
     * in which they were made, also if the caller does not wait for them. Its reads are
     * linearizable. Watches are not part of the order.
     *
     * <p>After a write has failed without an answer of the store, by its deadline for example, all
     * later writes of this object fail. Call this method again to go on. Writes fail with {@link
     * Reason#UNSUPPORTED} or {@link Reason#MALFORMED} while the cluster has nodes of a release
     * without this method.
     */
    public Kv inOrder() {
        return new Kv(groupClient.inOrder());
    }

    /** Returns the calls that wait for their results. */
    public BlockingKv blocking() {
        return new BlockingKv(this);
    }

    @InternalApi
    public GroupClient client() {
        return groupClient;
    }

    @InternalApi
    public Timing timing() {
        return groupClient.timing();
    }

    /** Runs all operations of one branch of a transaction, at one revision. */
    public CompletionStage<TxnResult> commit(Txn txn) {
        return groupClient.command(() -> StoreCodec.encode(txn), StoreCodec::decodeTxnResult);
    }

    /** Runs a transaction that writes keys of services, jobs or rollouts. */
    @InternalApi
    public CompletionStage<TxnResult> commitRecipe(Txn txn) {
        return groupClient.command(() -> StoreCodec.encodeRecipe(txn), StoreCodec::decodeTxnResult);
    }

    /**
     * Runs a transaction that writes the state and the history of jobs. Fails with {@link
     * Reason#UNSUPPORTED} if the group has replicas of a release without the history.
     */
    @InternalApi
    public CompletionStage<TxnResult> commitJob(Txn txn) {
        return groupClient.command(() -> StoreCodec.encodeJob(txn), StoreCodec::decodeTxnResult);
    }

    /** Runs a transaction that writes the copies of linked sites. */
    @InternalApi
    public CompletionStage<TxnResult> commitSite(Txn txn) {
        return groupClient.command(() -> StoreCodec.encodeSite(txn), StoreCodec::decodeTxnResult);
    }

    /** Runs a transaction that writes the keys of Consul's port, and single other ones. */
    @InternalApi
    public CompletionStage<TxnResult> commitConsul(Txn txn) {
        return groupClient.command(() -> StoreCodec.encodeConsul(txn), StoreCodec::decodeTxnResult);
    }

    /** Changes the sessions of Consul's port, or runs one of its transactions. */
    @InternalApi
    public CompletionStage<ConsulResult> askConsul(ConsulRequest request) {
        return request.writes()
                ? groupClient.command(() -> ConsulCodec.encode(request), ConsulCodec::decode)
                : groupClient.query(ReadMode.LINEARIZABLE, () -> ConsulCodec.encode(request), ConsulCodec::decode);
    }

    /** Runs a transaction of etcd's API through the log. */
    @InternalApi
    public CompletionStage<EtcdStepResult> commitEtcdStep(EtcdStep step) {
        return groupClient.command(() -> EtcdStepCodec.encode(step), EtcdStepCodec::decode);
    }

    /** Runs a read-only transaction of etcd's API, without the log. */
    @InternalApi
    public CompletionStage<EtcdStepResult> findEtcdStep(EtcdStep step, ReadMode mode) {
        return groupClient.query(mode, () -> EtcdStepCodec.encode(step), EtcdStepCodec::decode);
    }

    /** Takes revision 1 if the store is at revision 0; returns the newest revision. */
    @InternalApi
    public CompletionStage<Long> begin() {
        return groupClient.command(StoreCodec::encodeBegin, StoreCodec::decodeRevision);
    }

    /**
     * As {@link #compact}, but fails with {@link Reason#COMPACTED} if that history is gone already.
     */
    @InternalApi
    public CompletionStage<Long> compactOnce(long revision) {
        return groupClient.command(() -> StoreCodec.encodeCompactOnce(revision), StoreCodec::decodeRevision);
    }

    /**
     * Hashes the keys that are not reserved, as the nearest replica has them at a revision.
     *
     * @param revision 0 = the newest
     */
    @InternalApi
    public CompletionStage<KeysHash> hash(long revision) {
        return find(Op.Range.of(Bytes.EMPTY), ReadMode.LINEARIZABLE)
                .thenCompose(now -> hash(
                        new KeysHash(now.revision(), 0, 0, Bytes.EMPTY), revision == 0 ? now.revision() : revision));
    }

    private CompletionStage<KeysHash> hash(KeysHash before, long revision) {
        return groupClient
                .query(new ReadMode.AtLeast(before.revision()), () -> before.encodeNext(revision), KeysHash::decode)
                .thenCompose(
                        part -> part.next().isEmpty() ? CompletableFuture.completedFuture(part) : hash(part, revision));
    }

    /** Sets a key; returns the revision. */
    public CompletionStage<Long> put(String key, String value) {
        return put(Bytes.of(key), Bytes.of(value));
    }

    /** Sets a key; returns the revision. */
    public CompletionStage<Long> put(Bytes key, Bytes value) {
        return put(new Op.Put(key, value, 0, false));
    }

    /** Sets a key that is deleted when the session ends; returns the revision. */
    public CompletionStage<Long> put(Bytes key, Bytes value, Session session) {
        return put(new Op.Put(key, value, session.id(), false));
    }

    private CompletionStage<Long> put(Op.Put put) {
        return groupClient.command(
                () -> StoreCodec.encode(Txn.of(put)), answer -> StoreFormat.revisionOf(answer, true));
    }

    /**
     * Sets a new key, made of {@code prefix} and the next number for that prefix; returns the key.
     */
    public CompletionStage<Bytes> putSequential(Bytes prefix, Bytes value) {
        return commit(Txn.of(new Op.PutSequential(prefix, value, 0)))
                .thenApply(result -> ((OpResult.Put) result.results().get(0)).key());
    }

    /**
     * Sets a key if it was last changed at {@code modRevision}; 0 stands for a key that does not
     * exist. Returns whether it was set.
     */
    public CompletionStage<Boolean> compareAndSet(Bytes key, long modRevision, Bytes value) {
        return commit(new Txn(
                        List.of(Compare.unchangedSince(key, modRevision)),
                        List.of(new Op.Put(key, value, 0, false)),
                        List.of()))
                .thenApply(TxnResult::succeeded);
    }

    /** Deletes a key; returns whether it existed. */
    public CompletionStage<Boolean> delete(String key) {
        return delete(KeyRange.single(Bytes.of(key))).thenApply(count -> count > 0);
    }

    /** Deletes all keys of a range; returns how many there were. */
    public CompletionStage<Long> delete(KeyRange range) {
        return commit(Txn.of(new Op.Delete(range, false)))
                .thenApply(result -> ((OpResult.Deleted) result.results().get(0)).count());
    }

    /**
     * Deletes the counters of sequential keys with {@code prefix}, and with all prefixes that start
     * with it; returns how many. Their numbers begin anew, so keys that were deleted may come
     * again. A counter stays while keys exist that have a digit after its prefix.
     *
     * <p>Runs one command for each 50,000 counters. Fails with {@link Reason#UNSUPPORTED} while the
     * group has replicas of a release that cannot delete counters.
     */
    public CompletionStage<Long> deleteCounters(Bytes prefix) {
        return deleteCounters(prefix, prefix, 0);
    }

    private CompletionStage<Long> deleteCounters(Bytes prefix, Bytes from, long before) {
        return groupClient
                .command(() -> StoreCodec.encodeDeleteCounters(prefix, from), StoreCodec::decodeDeletedCounters)
                .thenCompose(part -> part.next().isEmpty()
                        ? CompletableFuture.completedFuture(before + part.count())
                        : deleteCounters(prefix, part.next(), before + part.count()));
    }

    /** Reads a key, linearizably. */
    public CompletionStage<Optional<KeyValue>> get(String key) {
        return find(Op.Range.of(Bytes.of(key)), ReadMode.LINEARIZABLE).thenApply(Reading::first);
    }

    /** Reads a range. */
    public CompletionStage<Reading> find(Op.Range range, ReadMode mode) {
        return groupClient.read(mode, () -> StoreCodec.encode(range), Kv::reading);
    }

    private static Reading reading(Response.Done done) {
        RangeResult found = StoreCodec.decodeRange(done.body());
        return new Reading(
                found.revision(), Duration.ofNanos(done.ageNanos()), found.entries(), found.count(), found.more());
    }

    /** Reads the direct children of a path, with keys as paths that are separated by slashes. */
    public CompletionStage<Children> children(String path) {
        return query(() -> StoreCodec.encodeChildren(Bytes.of(path), 0), StoreCodec::decodeChildren);
    }

    /** Reads the keys that are bound to a session or lease. */
    public CompletionStage<List<Bytes>> keysOf(long session) {
        return query(() -> StoreCodec.encodeSessionKeys(session), StoreCodec::decodeSessionKeys);
    }

    /** Reads the next of them, as a response has 10,000 at most. Older releases refuse it. */
    public CompletionStage<List<Bytes>> keysOf(long session, Bytes after) {
        return query(() -> StoreCodec.encodeSessionKeys(session, after), StoreCodec::decodeSessionKeys);
    }

    /** Reads how full the store is. */
    public CompletionStage<StoreStatus> status() {
        return query(StoreCodec::encodeFullStatus, StoreCodec::decodeStatus)
                .exceptionallyCompose(failure ->
                        NOT_KNOWN.contains(GroupClient.reasonOf(failure).reason())
                                ? query(StoreCodec::encodeStatus, StoreCodec::decodeStatus)
                                : CompletableFuture.failedFuture(GroupClient.causeOf(failure)));
    }

    /** Does the same with another consistency, and without the counters. */
    public CompletionStage<StoreStatus> status(ReadMode mode) {
        return groupClient.query(mode, StoreCodec::encodeStatus, StoreCodec::decodeStatus);
    }

    private <T> CompletionStage<T> query(Supplier<byte[]> encode, Function<byte[], T> decode) {
        return groupClient.query(ReadMode.LINEARIZABLE, encode, decode);
    }

    /** Compacts the history before {@code revision}; returns the newest revision. */
    public CompletionStage<Long> compact(long revision) {
        return groupClient.command(() -> StoreCodec.encodeCompact(revision), StoreCodec::decodeRevision);
    }

    /**
     * Sends changes to {@code watcher}, in order, each revision complete and once, until the watch
     * is closed or ends. Lost connections do not interrupt it. The watcher is called on this node's
     * client thread and must not block there.
     */
    public WatchHandle watch(WatchSpec spec, Consumer<WatchEvent> watcher) {
        WatchHandle handle = new WatchHandle(groupClient.group(), groupClient.client(), watcher);
        groupClient.client().accept(new ClientActor.Watch(groupClient.group(), spec, handle, false));
        return handle;
    }

    /**
     * Returns a copy of all keys with this prefix in this process, which follows their changes.
     * Completed when it is complete; fails if the keys cannot be read by the deadline.
     */
    public CompletionStage<KvCache> cached(String prefix) {
        return KvCache.of(this, KeyRange.prefix(Bytes.of(prefix)));
    }

    /**
     * Reads a range once it has changed after {@code revision}, or when {@code wait} is over: a
     * blocking read. Other changes do not end the wait.
     */
    public CompletionStage<Reading> awaitChange(KeyRange range, long revision, Duration wait) {
        CompletableFuture<Long> changed = new CompletableFuture<>();
        WatchHandle handle = watch(WatchSpec.of(range).from(revision + 1).firstOnly(), event -> {
            if (event instanceof WatchEvent.Changed change) {
                changed.complete(change.revision());
            } else if (event instanceof WatchEvent.Compacted compacted) {
                changed.complete(compacted.oldest() - 1);
            } else if (event instanceof WatchEvent.Ended ended && !changed.isDone()) {
                changed.completeExceptionally(CoordinationException.refused(Reason.UNAVAILABLE, ended.why()));
            }
        });
        Runnable callOff = groupClient.timing().forCallbacks().after(wait, () -> changed.complete(revision));
        return changed.whenComplete((seen, failure) -> {
                    callOff.run();
                    handle.close();
                })
                .thenCompose(seen -> find(Op.Range.of(range), ReadMode.LINEARIZABLE));
    }
}
