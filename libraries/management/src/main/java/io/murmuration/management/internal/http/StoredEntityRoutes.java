package io.murmuration.management.internal.http;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.durable.EntityCodec;
import io.murmuration.consensus.durable.EntityCommand;
import io.murmuration.consensus.durable.EntityKeys;
import io.murmuration.consensus.durable.EntityQuery;
import io.murmuration.consensus.durable.Pending;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.internal.worker.WorkerNames;
import java.util.Optional;

/** The routes of what entities have stored: their states, and the messages that were set aside. */
final class StoredEntityRoutes {

    private static final int USUAL_LIMIT = 100;

    private StoredEntityRoutes() {}

    /** Lists ids in their order, after the figures of the type. */
    static Listing states(ClusterStore store, Parameters query) throws InterruptedException {
        EntityKeys keys = keysOf(query);
        Bytes from = keys.state(query.text("prefix").orElse(""));
        int limit = limitOf(query);
        query.refuseOthers();
        byte[] count = EntityCodec.encode(new EntityQuery.Count(keys.type()));
        EntityQuery.Usage usage =
                StoreRoutes.await(clientOf(store).query(ReadMode.LINEARIZABLE, () -> count, EntityCodec::decodeUsage));
        Pages pages = Pages.of(store, new Op.Range(KeyRange.prefix(from), 0, limit, true, false, false));
        return new Listing(pages, json -> {
            json.writeNumberField("states", usage.states());
            json.writeNumberField("pending", usage.pending());
            json.writeNumberField("dead", usage.dead());
            json.writeNumberField("bytes", usage.bytes());
            json.writeNumberField("count", pages.count());
            Listing.array(
                    json,
                    "entities",
                    pages,
                    entry -> Optional.of(
                            object().put("id", keys.idOfState(entry.key())).put("revision", entry.modRevision())));
        });
    }

    /** Returns the JSON of a state as text, so that no digit of a number changes. */
    static Answer state(ClusterStore store, Parameters query) throws InterruptedException {
        EntityKeys keys = keysOf(query);
        String id = idOf(query);
        query.refuseOthers();
        Optional<KeyValue> found = StoreRoutes.await(store.find(Op.Range.of(keys.state(id)), ReadMode.LINEARIZABLE))
                .first();
        return Answer.json(
                200,
                object().put("id", id)
                        .put("revision", found.map(KeyValue::modRevision).orElse(0L))
                        .put("state", found.map(entry -> entry.value().utf8()).orElse(null)));
    }

    static Answer delete(ClusterStore store, Parameters query) throws InterruptedException {
        EntityCommand command = new EntityCommand.Delete(keysOf(query).type(), idOf(query));
        query.refuseOthers();
        return Answer.json(200, object().put("deleted", run(store, command) > 0));
    }

    static Answer skip(ClusterStore store, Parameters query) throws InterruptedException {
        EntityCommand command = new EntityCommand.Skip(keysOf(query).type(), idOf(query));
        query.refuseOthers();
        return Answer.json(200, object().put("skipped", run(store, command) > 0));
    }

    /** Lists the oldest messages that were set aside. */
    static Listing dead(ClusterStore store, Parameters query) throws InterruptedException {
        EntityKeys keys = keysOf(query);
        int limit = limitOf(query);
        query.refuseOthers();
        Pages pages = Pages.of(store, new Op.Range(KeyRange.prefix(keys.dead()), 0, limit, false, false, false));
        return new Listing(pages, json -> {
            json.writeNumberField("count", pages.count());
            Listing.array(json, "messages", pages, entry -> Optional.of(dead(keys, entry)));
        });
    }

    private static ObjectNode dead(EntityKeys keys, KeyValue entry) {
        Pending message = Pending.decode(entry.value());
        ObjectNode json = object().put("number", keys.numberOfDead(entry.key()))
                .put("id", keys.idOfDead(entry.key()))
                .put("type", message.message().manifest())
                .put("error", message.error());
        StoreJson.put(json, "content", message.message().bytes());
        return json;
    }

    static Answer retryDead(ClusterStore store, Parameters query) throws InterruptedException {
        return Answer.json(200, object().put("retried", moveDead(store, query, true)));
    }

    static Answer deleteDead(ClusterStore store, Parameters query) throws InterruptedException {
        return Answer.json(200, object().put("deleted", moveDead(store, query, false)));
    }

    private static int moveDead(ClusterStore store, Parameters query, boolean retries) throws InterruptedException {
        String type = keysOf(query).type();
        boolean isOne = query.text("number").isPresent();
        long number = query.number("number");
        query.refuseOthers();
        return isOne && number == 0 ? 0 : run(store, new EntityCommand.MoveDead(type, number, retries));
    }

    private static int run(ClusterStore store, EntityCommand command) throws InterruptedException {
        return StoreRoutes.await(clientOf(store).command(() -> EntityCodec.encode(command), EntityCodec::decodeResult))
                .count();
    }

    private static GroupClient clientOf(ClusterStore store) {
        return store.kv().client();
    }

    private static EntityKeys keysOf(Parameters query) {
        return new EntityKeys(WorkerNames.check(query.required("name")));
    }

    private static String idOf(Parameters query) {
        String id = query.required("id");
        int bytes = Bytes.of(id).size();
        if (bytes == 0 || bytes > EntityKeys.ID_BYTES) {
            throw new IllegalArgumentException("an id has 1 to " + EntityKeys.ID_BYTES + " bytes, not " + bytes);
        }
        return id;
    }

    private static int limitOf(Parameters query) {
        return query.text("limit").isPresent() ? query.limit("limit") : USUAL_LIMIT;
    }

    private static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }
}
