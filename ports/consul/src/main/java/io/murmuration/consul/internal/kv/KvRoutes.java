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
import io.murmuration.consensus.consul.Beside;
import io.murmuration.consensus.consul.ConsulResult.Cause;
import io.murmuration.consensus.consul.ConsulStep;
import io.murmuration.consensus.consul.ConsulStep.Verb;
import io.murmuration.consensus.rights.Area;
import io.murmuration.consul.internal.call.Answer;
import io.murmuration.consul.internal.call.Json;
import io.murmuration.consul.internal.call.PortThread;
import io.murmuration.consul.internal.call.Refusal;
import io.murmuration.consul.internal.call.Request;
import io.murmuration.consul.internal.catalog.Datacenters;
import io.murmuration.consul.internal.rights.Sender;
import io.murmuration.services.catalog.SiteKeys;
import io.murmuration.services.catalog.SiteScope;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;

/** The requests below {@code /v1/kv/}. For the port's thread. */
public final class KvRoutes {
    private static final Answer TRUE = Answer.json(Json.of(true));
    private static final Answer FALSE = Answer.json(Json.of(false));

    private final Kv kv;
    private final PortThread thread;
    private final Datacenters datacenters;
    private final Reads reads;
    private final Queries queries;
    private final Transactions transactions;

    /** @param readBytes the most heap that the keys of one answer take */
    public KvRoutes(Kv kv, PortThread thread, Datacenters datacenters, long readBytes) {
        this.kv = kv;
        this.thread = thread;
        this.datacenters = datacenters;
        reads = new Reads(kv, thread, readBytes);
        queries = new Queries(kv, thread, reads);
        transactions = new Transactions(kv, thread, datacenters);
    }

    /** Returns how many queries wait. */
    public int waiting() {
        return queries.waiting();
    }

    public CompletionStage<Answer> get(Request request, Sender sender, Bytes key) {
        boolean isPrefix = request.has("recurse") || request.has("keys");
        Refusal.require(isPrefix || !key.isEmpty(), "Missing key name");
        SiteScope.Wanted wanted = SiteScope.Wanted.keys(key, isPrefix);
        return datacenters.siteOf(request, wanted).thenCompose(site -> {
            Selection selection = new Selection(site.isEmpty() ? Bytes.EMPTY : SiteKeys.copies(site), key, isPrefix);
            return sender.mayRead(selection.ranges())
                    .thenCompose(allowed -> queries.query(selection, request))
                    .thenCompose(result -> datacenters.siteOf(request, wanted).thenApply(same -> result))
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
        Refusal.require(
                Stream.of("cas", "acquire", "release").filter(request::has).count() <= 1,
                "Conflicting flags: only one of cas, acquire and release is allowed");
        Selection selection = written(key, false);
        Transactions.checkSettable(key);
        long flags = request.number("flags");
        if (request.has("acquire") || request.has("release")) {
            return admitted(request, sender, selection).thenCompose(allowed -> lock(request, sender, key, flags));
        }
        if (request.has("cas") && flags == ConsulStep.SEMAPHORE_FLAGS) {
            // As a step, the list of a semaphore's holders has room in a full store.
            List<ConsulStep> step =
                    List.of(new ConsulStep(Verb.CAS, key, List.of(), request.body(), flags, request.number("cas"), ""));
            return admitted(request, sender, selection)
                    .thenCompose(allowed -> transactions.run(step, request, sender))
                    .thenApply(result -> result.failures().isEmpty() ? TRUE : FALSE);
        }
        List<Compare> guards = guardsOf(request, key);
        return admitted(request, sender, selection)
                .thenCompose(allowed -> reads.read(selection, Reads.Detail.VALUE_AND_FLAGS))
                .thenCompose(found -> {
                    KeyValue known = found.entries.isEmpty() ? null : found.entries.get(0);
                    if (known != null
                            && known.value().equals(request.body())
                            && found.whole(known).flags() == flags
                            && known.session() == 0) {
                        // As in Consul, an unchanged value keeps its index, and no query wakes.
                        return CompletableFuture.completedStage(
                                guards.isEmpty() || request.number("cas") == known.modRevision() ? TRUE : FALSE);
                    }
                    Op put = Op.put(key, request.body());
                    Bytes kept = Beside.FLAGS.of(key);
                    Op ofFlags = flags == 0
                            ? new Op.Delete(KeyRange.single(kept), false)
                            : Op.put(kept, Beside.encodeFlags(flags));
                    return done(
                            flags == 0 && found.beside.isEmpty()
                                    ? kv.commit(new Txn(guards, List.of(put), List.of()))
                                    : kv.commitConsul(new Txn(guards, List.of(put, ofFlags), List.of())),
                            () -> sender.did("put", Area.describe(KeyRange.single(key))));
                });
    }

    private CompletionStage<Answer> lock(Request request, Sender sender, Bytes key, long flags) {
        boolean acquires = request.has("acquire");
        String session = Transactions.sessionId(request.text(acquires ? "acquire" : "release"));
        if (session.isEmpty()) {
            throw new Refusal(500, "missing session");
        }
        List<ConsulStep> step = List.of(
                new ConsulStep(acquires ? Verb.LOCK : Verb.UNLOCK, key, List.of(), request.body(), flags, 0, session));
        return transactions.run(step, request, sender).thenApply(result -> {
            if (result.failures().isEmpty()) {
                return TRUE;
            } else if (result.failures().get(0).cause() == Cause.NO_SESSION) {
                throw new Refusal(
                        500, Transactions.explain(step.get(0), result.failures().get(0)));
            }
            return FALSE;
        });
    }

    /** Answers {@code /v1/txn}. */
    public CompletionStage<Answer> txn(Request request, Sender sender) {
        return transactions.answer(request, sender);
    }

    /**
     * Answers a query that may wait for keys of the toolkit.
     *
     * @param root before the key
     * @param part which of the answers the request wants
     * @param answers is called once for all requests that share a read, and is the same for a root
     */
    public CompletionStage<Answer> query(
            Request request,
            Bytes root,
            Bytes key,
            String part,
            Function<List<KeyValue>, Function<String, Answer>> answers) {
        return queries.query(new Selection(root, key, key.isEmpty()), request)
                .thenApply(result -> result.found().answers(answers).apply(part).at(result.index()));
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
