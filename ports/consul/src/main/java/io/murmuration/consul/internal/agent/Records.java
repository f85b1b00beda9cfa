package io.murmuration.consul.internal.agent;

import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reading;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.internal.client.PagedRead;
import io.murmuration.consul.internal.call.PortThread;
import io.murmuration.consul.internal.call.Refusal;
import io.murmuration.consul.internal.catalog.ConsulKeys;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The registrations of this node in the store. Changes of one id are made one after the other. For
 * the port's thread.
 */
final class Records {

    private static final Logger LOG = LoggerFactory.getLogger(Records.class);

    /** So many changes of one id may wait. */
    private static final int WAITING = 16;

    /** So many records are written at a time without a request. */
    private static final int BATCH = 32;

    private static final Duration SOON = Duration.ofMillis(200);
    private static final Duration RETRY = Duration.ofSeconds(5);

    /** How often a node notes that it runs, while it has TTL checks that have not failed. */
    static final Duration BEAT = Duration.ofMinutes(1);

    private final Kv kv;
    private final LongSupplier wallMillis;
    private final PortThread thread;
    private final String node;
    private final Function<String, @Nullable Kept> current;
    private final Map<String, Queue<Runnable>> turns = new HashMap<>();

    /** The ids whose record may differ from what this node has. */
    private final Set<String> outdated = new LinkedHashSet<>();

    private boolean isUpdating;
    private boolean hasFailed;

    /** @param current returns what this node has for an id; null if nothing */
    Records(Kv kv, PortThread thread, String node, Function<String, @Nullable Kept> current, LongSupplier wallMillis) {
        this.wallMillis = wallMillis;
        this.kv = kv;
        this.thread = thread;
        this.node = node;
        this.current = current;
    }

    /** Returns the records. A TTL check has failed if this node has been down for longer. */
    CompletionStage<List<Kept>> read() {
        return kv.find(Op.Range.of(ConsulKeys.running(node)), ReadMode.LINEARIZABLE)
                .thenCompose(running -> thread.take(
                                PagedRead.read(kv, KeyRange.prefix(ConsulKeys.registration(node, ""))))
                        .thenApply(read -> decoded(read.entries(), downtime(running))));
    }

    /** Returns for how long this node has been down at least. */
    private Duration downtime(Reading running) {
        return running.first()
                .map(entry -> Duration.ofMillis(wallMillis.getAsLong()
                                - Long.parseLong(entry.value().utf8()))
                        .minus(BEAT))
                .orElse(Duration.ZERO);
    }

    private List<Kept> decoded(List<KeyValue> entries, Duration downtime) {
        List<Kept> all = new ArrayList<>();
        for (KeyValue entry : entries) {
            try {
                Kept stored = Kept.decode(entry.value());
                Kept now = stored.after(downtime);
                all.add(now);
                if (!now.equals(stored)) {
                    update(now.description().id());
                }
            } catch (Refusal | IllegalArgumentException | IndexOutOfBoundsException e) {
                LOG.error("registration at Consul's port not restored: key={} reason={}", entry.key(), e.getMessage());
            }
        }
        return all;
    }

    /** Notes that this node runs. If that fails, its checks expire earlier after a restart. */
    void beat() {
        var _ = kv.commitConsul(Txn.of(running()));
    }

    private Op running() {
        return Op.put(ConsulKeys.running(node), Bytes.of(Long.toString(wallMillis.getAsLong())));
    }

    /** Runs a change of an id when the earlier ones have ended. */
    CompletionStage<Void> inTurn(String id, Supplier<CompletionStage<Void>> change) {
        Queue<Runnable> waiting = turns.computeIfAbsent(id, first -> new ArrayDeque<>());
        if (waiting.size() >= WAITING) {
            return CompletableFuture.failedStage(
                    new Refusal(429, WAITING + " changes of " + Refusal.quoted(id) + " wait for the store already"));
        }
        CompletableFuture<Void> turn = new CompletableFuture<>();
        waiting.add(() -> turn.complete(null));
        CompletionStage<Void> ended = turn.thenCompose(begun -> change.get()).whenComplete((done, failure) -> {
            waiting.remove();
            if (waiting.isEmpty()) {
                turns.remove(id);
            } else {
                thread.execute(waiting.element());
            }
        });
        if (waiting.size() == 1) {
            turn.complete(null);
        }
        return ended;
    }

    /** Writes a record, or for null deletes it. It must be the turn of the caller. */
    CompletionStage<Void> write(String id, @Nullable Kept kept) {
        Bytes key = ConsulKeys.registration(node, id);
        Txn txn = kept == null
                ? Txn.of(new Op.Delete(KeyRange.single(key), false))
                : Txn.of(Op.put(key, kept.encode()), running());
        boolean wasOutdated = outdated.remove(id);
        return thread.take(kv.commitConsul(txn)).<Void>thenApply(done -> null).whenComplete((done, failure) -> {
            boolean isRefused = failure != null
                    && GroupClient.causeOf(failure) instanceof CoordinationException known
                    && known.outcome() == Outcome.NOT_DONE;
            if (failure != null && (wasOutdated || !isRefused)) {
                update(id);
            }
        });
    }

    /** Returns whether the record of an id may differ from what this node has. Ask in its turn. */
    boolean isOutdated(String id) {
        return outdated.contains(id);
    }

    /** Completed when the record of an id says what this node has now. */
    CompletionStage<Void> save(String id) {
        return inTurn(id, () -> isOutdated(id) ? write(id, current.apply(id)) : PortThread.done());
    }

    /** Makes the record of an id say what this node has, soon. */
    void update(String id) {
        outdated.add(id);
        if (!isUpdating) {
            isUpdating = true;
            thread.after(SOON, this::updateSome);
        }
    }

    private void updateSome() {
        List<String> ids = outdated.stream().limit(BATCH).toList();
        isUpdating = !ids.isEmpty();
        if (ids.isEmpty()) {
            return;
        }
        CompletableFuture<?>[] writes =
                ids.stream().map(id -> save(id).toCompletableFuture()).toArray(CompletableFuture<?>[]::new);
        var _ = CompletableFuture.allOf(writes).whenComplete((done, failure) -> {
            if (failure != null && !hasFailed) {
                LOG.warn(
                        "registrations at Consul's port not saved yet: {}",
                        GroupClient.causeOf(failure).getMessage());
            }
            hasFailed = failure != null;
            if (hasFailed) {
                thread.after(RETRY, this::updateSome);
            } else {
                thread.execute(this::updateSome);
            }
        });
    }
}
