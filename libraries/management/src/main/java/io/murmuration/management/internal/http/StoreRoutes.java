package io.murmuration.management.internal.http;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.OpResult;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.api.TxnResult;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.consensus.exchange.Response.SessionState;
import io.murmuration.consensus.znode.ZnodeCodec;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The routes of keys and leases. */
final class StoreRoutes {

    /** Longer than the deadline of any request of a {@link ClusterStore}. */
    static final long STORE_SECONDS = 12;

    private static final Duration DEFAULT_AGE = Duration.ofSeconds(5);

    private StoreRoutes() {}

    static Answer get(ClusterStore store, Parameters query) throws InterruptedException {
        boolean descending = query.flag("descending");
        Op.Range range = new Op.Range(
                query.page(descending),
                query.number("revision"),
                query.limit("limit"),
                query.flag("keys_only"),
                query.flag("count_only"),
                descending);
        ReadMode mode = mode(query);
        query.refuseOthers();
        return Answer.json(200, StoreJson.reading(await(store.find(range, mode))));
    }

    private static ReadMode mode(Parameters query) {
        String mode = query.text("mode").orElse("linearizable");
        Optional<Duration> age = query.millis("max_age_ms");
        long revision = query.number("at_least");
        return switch (mode) {
            case "linearizable" -> ReadMode.LINEARIZABLE;
            case "lease" -> ReadMode.LEASE;
            case "at_least" -> new ReadMode.AtLeast(revision);
            case "stale" -> new ReadMode.Stale(age.orElse(DEFAULT_AGE));
            default ->
                throw new IllegalArgumentException(
                        "mode must be linearizable, lease, at_least or stale, not '" + mode + "'");
        };
    }

    static Answer put(ClusterStore store, Request query) throws IOException, InterruptedException {
        Bytes key = query.key();
        long lease = query.id("lease");
        boolean previous = query.flag("prev");
        boolean sequential = query.flag("sequential");
        Optional<String> revision = query.text("if_revision");
        query.refuseOthers();
        if (sequential && (previous || revision.isPresent())) {
            throw new IllegalArgumentException("sequential keys are always new: leave out prev and if_revision");
        }
        Bytes value = Bytes.wrap(query.body());
        Op step = sequential ? new Op.PutSequential(key, value, lease) : new Op.Put(key, value, lease, previous);
        Txn txn = revision.isEmpty()
                ? Txn.of(step)
                : new Txn(
                        List.of(Compare.unchangedSince(key, Parameters.number("if_revision", revision.get()))),
                        List.of(step),
                        List.of(Op.Range.of(key)));
        return Answer.json(200, putDone(await(store.commit(txn))));
    }

    private static ObjectNode putDone(TxnResult result) {
        ObjectNode json = object().put("revision", result.revision()).put("succeeded", result.succeeded());
        OpResult only = result.results().get(0);
        if (only instanceof OpResult.Put put) {
            StoreJson.put(json, "key", put.key());
            if (put.previous() != null) {
                json.set("previous", StoreJson.entry(put.previous()));
            }
        } else if (only instanceof OpResult.Found found && !found.entries().isEmpty()) {
            json.set("current", StoreJson.entry(found.entries().get(0)));
        }
        return json;
    }

    static Answer delete(ClusterStore store, Parameters query) throws InterruptedException {
        Op.Delete step = new Op.Delete(query.range(), query.flag("prev"));
        query.refuseOthers();
        TxnResult result = await(store.commit(Txn.of(step)));
        OpResult.Deleted deleted = (OpResult.Deleted) result.results().get(0);
        ObjectNode json = object().put("revision", result.revision()).put("deleted", deleted.count());
        if (step.wantPrevious()) {
            ArrayNode previous = json.putArray("previous");
            deleted.previous().forEach(entry -> previous.add(StoreJson.entry(entry)));
        }
        return Answer.json(200, json);
    }

    static Answer children(ClusterStore store, Parameters query) throws InterruptedException {
        String below = query.required("path");
        query.refuseOthers();
        await(store.requireCopied(
                KeyRange.prefix(Bytes.of(below.endsWith("/") ? below : below + "/")), ReadMode.LINEARIZABLE));
        return Answer.json(200, StoreJson.children(await(store.kv().children(below))));
    }

    static Answer compact(ClusterStore store, Parameters query) throws InterruptedException {
        long before = Parameters.number("revision", query.required("revision"));
        query.refuseOthers();
        return Answer.json(200, object().put("revision", await(store.kv().compact(before))));
    }

    static Answer deleteCounters(ClusterStore store, Parameters query) throws InterruptedException {
        Bytes prefix = query.key("prefix");
        query.refuseOthers();
        return Answer.json(200, object().put("deleted", await(store.kv().deleteCounters(prefix))));
    }

    /** Ignores parameters. */
    static Answer status(ClusterStore store, Parameters query) throws InterruptedException {
        return Answer.json(200, StoreJson.status(await(store.status())));
    }

    static Answer commit(ClusterStore store, Request request) throws IOException, InterruptedException {
        request.refuseConditions();
        Txn txn = TxnJson.read(WrittenJson.read("the transaction", request.body()));
        return Answer.json(200, StoreJson.txn(await(store.commit(txn))));
    }

    /** Passes on one step of {@code zookeeper import}, which is a command of the store already. */
    static Answer importZnodes(ClusterStore store, Request request) throws IOException, InterruptedException {
        request.refuseOthers();
        byte[] step = request.body();
        ZnodeCodec.checkImport(step);
        boolean areLeft = await(store.kv().client().command(() -> step, ZnodeCodec::decodeImport));
        return Answer.json(200, object().put("left", areLeft));
    }

    /** Reads the parameters of {@code /kv/watch}. */
    static WatchSpec watch(Parameters query) {
        WatchSpec spec = new WatchSpec(
                query.range(),
                query.bytes("glob").orElse(Bytes.EMPTY),
                query.number("revision"),
                query.flag("prev"),
                !query.flag("no_puts"),
                !query.flag("no_deletes"),
                query.flag("once"));
        query.refuseOthers();
        return spec;
    }

    static Answer grant(ClusterStore store, Parameters query) throws InterruptedException {
        Duration ttl = Duration.ofMillis(Parameters.number("ttl_ms", query.required("ttl_ms")));
        long id = query.id("id");
        query.refuseOthers();
        long granted = await(store.coordination().leases().grant(id, ttl));
        return Answer.json(200, object().put("id", StoreJson.hex(granted)).put("ttl_ms", ttl.toMillis()));
    }

    static Answer leases(ClusterStore store, Parameters query) throws InterruptedException {
        if (query.text("id").isPresent()) {
            return described(store, lease(query));
        }
        query.refuseOthers();
        ObjectNode json = object();
        ArrayNode leases = json.putArray("leases");
        for (SessionState lease : await(store.coordination().leases().list())) {
            leases.add(StoreJson.lease(lease));
        }
        return Answer.json(200, json);
    }

    static Answer revoke(ClusterStore store, Parameters query) throws InterruptedException {
        await(store.coordination().leases().revoke(lease(query)));
        return Answer.json(200, object().put("revoked", query.required("id")));
    }

    static Answer keepAlive(ClusterStore store, Parameters query) throws InterruptedException {
        long id = lease(query);
        await(store.coordination().leases().keepAlive(id));
        return described(store, id);
    }

    private static Answer described(ClusterStore store, long id) throws InterruptedException {
        return Answer.json(
                200, StoreJson.lease(await(store.coordination().leases().describe(id))));
    }

    private static long lease(Parameters query) {
        long id = Parameters.id("id", query.required("id"));
        query.refuseOthers();
        return id;
    }

    /**
     * Waits for a result of the store.
     *
     * @throws CoordinationException if it fails, or does not come in time
     */
    static <T> T await(CompletionStage<T> stage) throws InterruptedException {
        try {
            return stage.toCompletableFuture().get(STORE_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            throw new CoordinationException(
                    Outcome.UNKNOWN, Reason.DEADLINE, "no answer within " + STORE_SECONDS + " s", 0);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof CoordinationException known) {
                throw known;
            }
            throw new CompletionException(e.getCause());
        }
    }

    private static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }
}
