package io.murmuration.consensus.internal.worker;

import io.murmuration.consensus.Session;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.LockSpace;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.OpResult;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.api.TxnResult;
import io.murmuration.consensus.durable.EntityKeys;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.internal.client.SharedSession;
import io.murmuration.consensus.internal.election.LeaderElector;
import io.murmuration.consensus.lock.LockKey;
import io.murmuration.consensus.session.SessionState;
import io.murmuration.consensus.store.StoreCodec;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the description of one worker in the store, under each session of this node: its kind,
 * slots and type of messages. The store takes another description when no session has the former
 * one. A candidate gets a session only after that, so a node that has lost its session cannot
 * return with an old description. Thread-safe.
 */
final class WorkerDescription {

    private static final Logger LOG = LoggerFactory.getLogger(WorkerDescription.class);
    private static final Duration RETRY = Duration.ofMillis(200);
    private static final Duration REFUSED = Duration.ofSeconds(1);

    private final LeaderElector.Context node;
    private final String name;
    private final String description;
    private final BooleanSupplier stopping;
    private final SharedSession accepted;
    private Consumer<String> listener = conflict -> {};
    private @Nullable String told;
    private volatile String entry = "";

    /** @param stopping whether this node stops, and needs no more sessions */
    WorkerDescription(LeaderElector.Context node, String name, String description, BooleanSupplier stopping) {
        this.node = node;
        this.name = name;
        this.description = description;
        this.stopping = stopping;
        accepted = new SharedSession(ttl -> register(), node.sessions().ttl());
    }

    /** Returns the context for the worker's candidates. */
    LeaderElector.Context context() {
        return new LeaderElector.Context(node.store(), accepted);
    }

    /**
     * @param heard gets each change: the conflict with the store's description, or empty if there
     * is none
     */
    void start(Consumer<String> heard) {
        synchronized (this) {
            listener = heard;
        }
        accepted.get();
    }

    private CompletionStage<Session> register() {
        CompletableFuture<Session> registered = new CompletableFuture<>();
        attempt(registered, null);
        // A node that only sends messages has no candidate that would ask for the next session.
        return registered.thenApply(session -> {
            session.listen(state -> renew(state));
            renew(session.state());
            return session;
        });
    }

    private void renew(SessionState state) {
        if (state == SessionState.LOST) {
            node.store().timing().again(RETRY, accepted::get);
        }
    }

    /** @param logged why the attempt before has failed */
    private void attempt(CompletableFuture<Session> registered, @Nullable Reason logged) {
        if (stopping.getAsBoolean()) {
            return;
        }
        node.sessions()
                .get()
                .thenCompose(session -> describe(session.id()).thenAccept(stored -> {
                    tell(conflict(name, description, stored));
                    if (stored.equals(description)) {
                        registered.complete(session);
                    } else {
                        node.store().timing().after(REFUSED, () -> attempt(registered, null));
                    }
                }))
                .exceptionally(failure -> {
                    Reason why = GroupClient.reasonOf(failure).reason();
                    if (why != logged && !stopping.getAsBoolean()) {
                        LOG.warn(
                                "worker not started yet, will retry: worker={} reason={}",
                                name,
                                String.valueOf(failure));
                    }
                    node.store().timing().again(RETRY, () -> attempt(registered, why));
                    return null;
                });
    }

    private synchronized void tell(String conflict) {
        if (!conflict.equals(told)) {
            if (told != null && conflict.isEmpty()) {
                LOG.info("worker accepted, as no node has another description any more: worker={}", name);
            }
            told = conflict;
            listener.accept(conflict);
        }
    }

    /** Returns the description that the store has afterwards. */
    private CompletionStage<String> describe(long session) {
        Bytes claim = Bytes.of("worker/" + name);
        Bytes key = StoreCodec.claimKey(claim);
        Bytes text = Bytes.of(description);
        Bytes holders = entries(name);
        Op hold = entry(session);
        // Nodes of milestone 3 show only as candidates.
        List<Compare> unused = Stream.of(
                        KeyRange.prefix(holders),
                        LockKey.requests(LockSpace.ELECTIONS, WorkerNames.singleton(name)),
                        LockKey.requests(LockSpace.ELECTIONS, WorkerNames.members(name)))
                .map(range -> new Compare(range, Compare.Target.VERSION, Compare.Relation.EQUAL, 0, Bytes.EMPTY))
                .toList();
        Txn replace = new Txn(unused, List.of(new Op.Put(key, text, 0, false), hold), List.of());
        Txn join = new Txn(List.of(Compare.valueIs(key, text)), List.of(hold), List.of(Op.Range.of(key)));
        return commit(replace)
                .thenCompose(first -> first.succeeded() ? CompletableFuture.completedStage(first) : commit(join))
                .exceptionallyCompose(failure -> {
                    // Below its feature level, and when it is full, the store keeps the first
                    // description. A leader of an older release takes the command for malformed.
                    Reason why = GroupClient.reasonOf(failure).reason();
                    return why == Reason.UNSUPPORTED || why == Reason.MALFORMED || why == Reason.QUOTA
                            ? node.store()
                                    .command(() -> StoreCodec.encodeClaim(claim, text), StoreCodec::decodeTxnResult)
                            : CompletableFuture.failedStage(failure);
                })
                .thenApply(result -> result.succeeded() ? description : found(result));
    }

    /** Returns how the keys begin that the sessions with this description have. */
    static Bytes entries(String name) {
        return StoreCodec.claimKey(Bytes.of("worker/" + name + "#"));
    }

    private Op entry(long session) {
        Bytes key = entries(name).concat(Bytes.of(Long.toHexString(session)));
        return new Op.Put(key, Bytes.of(entry), session, false);
    }

    /** Sets the value of this node's key from the next write on. */
    void prepare(String value) {
        entry = value;
    }

    /** Writes that value for a session that has such a key. */
    CompletionStage<?> publish(long session) {
        return commit(new Txn(List.of(), List.of(entry(session)), List.of()));
    }

    private CompletionStage<TxnResult> commit(Txn txn) {
        return node.store().command(() -> StoreCodec.encodeDescription(txn), StoreCodec::decodeTxnResult);
    }

    /** Without a description, only messages that were stored for other slots keep one out. */
    private static String found(TxnResult result) {
        List<KeyValue> stored = ((OpResult.Found) result.results().get(0)).entries();
        return stored.isEmpty()
                ? "entities with another number of slots, for which messages are stored"
                : stored.get(0).value().utf8();
    }

    /** Returns how a description conflicts with an earlier one; empty if they are equal. */
    static String conflict(String name, String wanted, String agreed) {
        int slots = EntityKeys.slotsOf(agreed);
        return wanted.equals(agreed)
                ? ""
                : "worker '" + name + "' is described as " + wanted + " here, and was described before as " + agreed
                        + ": rename one of them, or make both descriptions the same"
                        + (slots == 0 || slots == EntityKeys.slotsOf(wanted)
                                ? ""
                                : "; the number of slots also stays while reminders or messages are stored");
    }
}
