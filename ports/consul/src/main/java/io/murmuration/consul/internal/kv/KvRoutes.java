package io.murmuration.consul.internal.kv;

import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.OpResult;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.api.TxnResult;
import io.murmuration.consensus.rights.Area;
import io.murmuration.consul.internal.call.Answer;
import io.murmuration.consul.internal.call.Json;
import io.murmuration.consul.internal.call.PortThread;
import io.murmuration.consul.internal.call.Refusal;
import io.murmuration.consul.internal.call.Request;
import io.murmuration.consul.internal.catalog.ConsulKeys;
import io.murmuration.consul.internal.catalog.Datacenters;
import io.murmuration.consul.internal.rights.Sender;
import io.murmuration.services.catalog.SiteKeys;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The requests below {@code /v1/kv/}. For the port's thread. */
public final class KvRoutes {
    private static final Answer TRUE = Answer.json(Json.of(true));
    private static final Answer FALSE = Answer.json(Json.of(false));

    private final Kv kv;
    private final PortThread thread;
    private final Datacenters datacenters;
    private final Reads reads;
    private final Queries queries;

    /** @param readBytes the most heap that the keys of one answer take */
    public KvRoutes(Kv kv, PortThread thread, Datacenters datacenters, long readBytes) {
        this.kv = kv;
        this.thread = thread;
        this.datacenters = datacenters;
        reads = new Reads(kv, thread, readBytes);
        queries = new Queries(kv, thread, reads);
    }

    /** Returns how many queries wait. */
    public int waiting() {
        return queries.waiting();
    }

    public CompletionStage<Answer> get(Request request, Sender sender, Bytes key) {
        boolean isPrefix = request.has("recurse") || request.has("keys");
        Refusal.require(isPrefix || !key.isEmpty(), "Missing key name");
        return datacenters.siteOf(request).thenCompose(site -> {
            Selection selection = new Selection(site.isEmpty() ? Bytes.EMPTY : SiteKeys.copies(site), key, isPrefix);
            return sender.mayRead(selection.ranges())
                    .thenCompose(allowed -> queries.query(selection, request))
                    .thenCompose(result -> datacenters.siteOf(request).thenApply(same -> result))
                    // The right may have been taken away while the query waited.
                    .thenCompose(result -> (request.index() == 0
                                    ? PortThread.done()
                                    : sender.mayRead(selection.ranges()))
                            .thenApply(allowed -> datacenters.withAge(
                                    request, answer(request, result.found()).at(result.index()))));
        });
    }

    private static Answer answer(Request request, Found found) {
        if (request.has("keys") && (found.selection.key().isEmpty() || !found.entries.isEmpty())) {
            return Answer.json(Json.of(found.keys(request.text(request.has("separator") ? "separator" : "seperator"))));
        } else if (found.entries.isEmpty()) {
            return Answer.text(404, "");
        }
        return request.has("raw") && !found.selection.isPrefix()
                ? Answer.text(200, found.entries.get(0).value().toArray())
                : Answer.json(found.json());
    }

    public CompletionStage<Answer> put(Request request, Sender sender, Bytes key) {
        if (request.has("acquire") || request.has("release")) {
            throw Refusal.unsupported("Consul's sessions", "use its own locks, or those of etcd's port");
        }
        Selection selection = written(key, false);
        Refusal.require(key.utf8().chars().noneMatch(Character::isISOControl), "the key has a control character");
        long flags = request.number("flags");
        List<Compare> guards = guardsOf(request, key);
        return admitted(request, sender, selection)
                .thenCompose(allowed -> reads.read(selection, false))
                .thenCompose(found -> {
                    KeyValue known = found.entries.isEmpty() ? null : found.entries.get(0);
                    if (known != null
                            && known.value().equals(request.body())
                            && found.flagsOf(known) == flags
                            && known.session() == 0) {
                        // As in Consul, an unchanged value keeps its index, and no query wakes.
                        return CompletableFuture.completedStage(
                                guards.isEmpty() || request.number("cas") == known.modRevision() ? TRUE : FALSE);
                    }
                    Op put = Op.put(key, request.body());
                    Bytes kept = ConsulKeys.FLAGS.concat(key);
                    Op ofFlags = flags == 0
                            ? new Op.Delete(KeyRange.single(kept), false)
                            : Op.put(kept, Found.encode(flags));
                    return done(
                            flags == 0 && found.flags.isEmpty()
                                    ? kv.commit(new Txn(guards, List.of(put), List.of()))
                                    : kv.commitConsul(new Txn(guards, List.of(put, ofFlags), List.of())),
                            () -> sender.did("put", Area.describe(KeyRange.single(key))));
                });
    }

    /** Flags of deleted keys count no more, and are swept up later. */
    public CompletionStage<Answer> delete(Request request, Sender sender, Bytes key) {
        boolean isPrefix = request.has("recurse");
        Refusal.require(!isPrefix || !request.has("cas"), "Conflicting flags: recurse and cas");
        Selection selection = written(key, isPrefix);
        List<Op> deletes = selection.ranges().stream()
                .<Op>map(range -> new Op.Delete(range, false))
                .toList();
        Txn txn = new Txn(guardsOf(request, key), deletes, List.of(Op.Range.of(key)));
        return admitted(request, sender, selection)
                .thenCompose(allowed -> thread.take(kv.commit(txn)))
                .thenApply(result -> {
                    if (result.succeeded()) {
                        sender.did("delete", Area.describe(isPrefix ? KeyRange.prefix(key) : KeyRange.single(key)));
                        return TRUE;
                    }
                    // Consul calls it a success if there is no such key.
                    return result.results().get(0) instanceof OpResult.Found left
                                    && left.entries().isEmpty()
                            ? TRUE
                            : FALSE;
                });
    }

    private static Selection written(Bytes key, boolean isPrefix) {
        Refusal.require(isPrefix || !key.isEmpty(), "Missing key name");
        Selection selection = new Selection(Bytes.EMPTY, key, isPrefix);
        Refusal.require(!selection.isHidden(), "keys that start with /_ or murmuration/ are reserved");
        return selection;
    }

    private static List<Compare> guardsOf(Request request, Bytes key) {
        return request.has("cas") ? List.of(Compare.unchangedSince(key, request.number("cas"))) : List.of();
    }

    private CompletionStage<Void> admitted(Request request, Sender sender, Selection selection) {
        return datacenters.siteOf(request).thenCompose(site -> {
            Refusal.require(site.isEmpty(), "the keys of " + site + " are a copy here: write them at that site");
            return sender.mayWrite(selection.ranges());
        });
    }

    private CompletionStage<Answer> done(CompletionStage<TxnResult> commit, Runnable succeeded) {
        return thread.take(commit).thenApply(result -> {
            if (result.succeeded()) {
                succeeded.run();
            }
            return result.succeeded() ? TRUE : FALSE;
        });
    }
}
