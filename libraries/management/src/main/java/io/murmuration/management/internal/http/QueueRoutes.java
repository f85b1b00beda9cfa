package io.murmuration.management.internal.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Delivery;
import io.murmuration.consensus.Queue;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.QueueCounts;
import io.murmuration.consensus.api.QueueItem;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.queue.ItemState;
import io.murmuration.consensus.queue.QueueKey;
import io.murmuration.consensus.queue.QueueValidation;
import io.murmuration.consensus.queue.QueuedItem;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * The routes of queues. A client takes an item through a node, and settles it through the same one
 * with the id that it got.
 */
final class QueueRoutes {

    /** Fewer than all requests to the store, which are answered while clients wait for items. */
    static final int MAX_TAKING = 6;

    private static final Duration LONGEST_WAIT = Duration.ofSeconds(10);
    private static final Duration LONGEST_CLAIM = Duration.ofDays(1);
    private static final Duration CLAIM = Duration.ofMinutes(5);
    private static final int DEAD = 100;

    /** Items that clients have taken, until they settle them or the claim ends. */
    private static final int MAX_TAKEN = 1_000;

    /**
     * An item that a client has taken through this node.
     *
     * @param by with the rights of which user
     * @param use ends when the item is settled
     */
    private record Taken(Coordination by, Delivery item, Runnable use) {}

    private final Semaphore taking = new Semaphore(MAX_TAKING);
    private final Semaphore free = new Semaphore(MAX_TAKEN);
    private final Map<String, Taken> taken = new ConcurrentHashMap<>();

    static Listing list(ClusterStore store, Request query) throws InterruptedException {
        Optional<String> name = query.text("name");
        query.refuseOthers();
        List<QueueCounts> found = name.isPresent()
                ? List.of(
                        StoreRoutes.await(store.coordination().queue(name.get()).counts()))
                : StoreRoutes.await(store.coordination().queues());
        return Listing.of("queues", found, QueueRoutes::json);
    }

    private static ObjectNode json(QueueCounts queue) {
        return object().put("name", queue.name())
                .put("ready", queue.ready())
                .put("delayed", queue.delayed())
                .put("claimed", queue.claimed())
                .put("dead", queue.dead())
                .put("consumers", queue.consumers());
    }

    static Answer put(ClusterStore store, Request query) throws IOException, InterruptedException {
        query.refuseOthers();
        Fields fields = new Fields("", WrittenJson.read("the body", query.body()));
        String name = fields.text("name");
        List<QueueItem> items = new ArrayList<>();
        for (JsonNode each : fields.array("items")) {
            items.add(item("items[" + items.size() + "]", each));
        }
        fields.refuseOthers();
        long first = StoreRoutes.await(store.coordination().queue(name).put(items.toArray(QueueItem[]::new)));
        return Answer.json(200, object().put("name", name).put("number", first).put("count", items.size()));
    }

    private static QueueItem item(String place, JsonNode json) {
        Fields fields = new Fields(place, json);
        QueueItem item = new QueueItem(
                fields.bytes("content"),
                Parameters.small("priority", fields.number("priority", 0)),
                Duration.ofMillis(fields.number("delay_ms", 0)));
        fields.refuseOthers();
        return item;
    }

    Answer take(ClusterStore store, Parameters query) throws InterruptedException {
        String name = query.required("name");
        Duration wait = atMost(LONGEST_WAIT, "wait_ms", query, Duration.ZERO);
        Duration claim = atMost(LONGEST_CLAIM, "claim_ms", query, CLAIM);
        query.refuseOthers();
        if (!taking.tryAcquire()) {
            throw CoordinationException.refused(
                    Reason.OVERLOADED,
                    "too many requests wait for items at this node (limit " + MAX_TAKING + "): try again later");
        }
        try {
            Optional<Delivery> next = next(store, name, wait, claim);
            ObjectNode json = object();
            next.ifPresentOrElse(item -> json.set("item", keep(store, item)), () -> json.putNull("item"));
            return Answer.json(200, json);
        } finally {
            taking.release();
        }
    }

    private static Duration atMost(Duration most, String name, Parameters query, Duration otherwise) {
        Duration given = query.millis(name).orElse(otherwise);
        if (given.compareTo(most) > 0) {
            throw new IllegalArgumentException(
                    name + " must be at most " + most.toMillis() + ", not " + given.toMillis());
        }
        return given;
    }

    private Optional<Delivery> next(ClusterStore store, String queue, Duration wait, Duration claim)
            throws InterruptedException {
        if (!free.tryAcquire()) {
            throw CoordinationException.refused(
                    Reason.OVERLOADED,
                    MAX_TAKEN + " items that were taken through this node are not settled: acknowledge or retry them");
        }
        Optional<Delivery> next = Optional.empty();
        try {
            next = store.coordination().queue(queue).withClaim(claim).poll(wait);
            return next;
        } finally {
            if (next.isEmpty()) {
                free.release();
            }
        }
    }

    private ObjectNode keep(ClusterStore store, Delivery item) {
        // Nobody else knows it.
        String id = UUID.randomUUID().toString();
        taken.put(id, new Taken(store.coordination(), item, store.use(List.of(), why -> {})));
        item.onLost(() -> forget(id));
        ObjectNode json = object().put("id", id)
                .put("number", item.number())
                .put("priority", item.priority())
                .put("deliveries", item.deliveries())
                .put("token", item.token());
        StoreJson.put(json, "content", item.content());
        return json;
    }

    private void forget(String id) {
        Taken known = taken.remove(id);
        if (known != null) {
            known.use().run();
            free.release();
        }
    }

    Answer acknowledge(ClusterStore store, Parameters query) throws InterruptedException {
        String id = query.required("id");
        query.refuseOthers();
        return settle(store, id, true, Delivery::acknowledge);
    }

    Answer retry(ClusterStore store, Parameters query) throws InterruptedException {
        String id = query.required("id");
        Duration delay = query.millis("delay_ms").orElse(Duration.ZERO);
        query.refuseOthers();
        return settle(store, id, true, item -> item.retryAfter(delay));
    }

    Answer extend(ClusterStore store, Parameters query) throws InterruptedException {
        String id = query.required("id");
        Duration claim = atMost(LONGEST_CLAIM, "claim_ms", query, CLAIM);
        query.refuseOthers();
        return settle(store, id, false, item -> item.extend(claim));
    }

    /** @param last whether the claim ends if this succeeds */
    private Answer settle(ClusterStore store, String id, boolean last, Function<Delivery, CompletionStage<Void>> how)
            throws InterruptedException {
        Coordination by = store.coordination();
        Taken known = taken.get(id);
        if (known == null || known.by() != by) {
            throw CoordinationException.refused(
                    Reason.NOT_HOLDER,
                    "no item is claimed through this node under the id '" + id
                            + "': it was settled before, its claim has ended, or another node has it");
        }
        StoreRoutes.await(how.apply(known.item()).whenComplete((done, failure) -> {
            if (failure == null ? last : isNotHolder(failure)) {
                forget(id);
            }
        }));
        return Answer.json(200, object().put("id", id));
    }

    private static boolean isNotHolder(Throwable failure) {
        return GroupClient.causeOf(failure) instanceof CoordinationException known
                && known.reason() == Reason.NOT_HOLDER;
    }

    /** Makes one dead item ready again, or all of them. */
    static Answer retryDead(ClusterStore store, Parameters query) throws InterruptedException {
        return Answer.json(200, object().put("retried", each(store, query, Queue::retryDead, Queue::retryDead)));
    }

    static Answer deleteDead(ClusterStore store, Parameters query) throws InterruptedException {
        return Answer.json(200, object().put("deleted", each(store, query, Queue::deleteDead, Queue::deleteDead)));
    }

    /** Returns how many dead items were changed: that with the number of the request, or all. */
    private static long each(
            ClusterStore store,
            Parameters query,
            BiFunction<Queue, Long, CompletionStage<Boolean>> one,
            Function<Queue, CompletionStage<Long>> all)
            throws InterruptedException {
        String name = query.required("name");
        boolean single = query.text("number").isPresent();
        long number = query.number("number");
        query.refuseOthers();
        Queue queue = store.coordination().queue(name);
        if (single) {
            return StoreRoutes.await(one.apply(queue, number)) ? 1 : 0;
        }
        return StoreRoutes.await(all.apply(queue));
    }

    /** Lists the oldest dead items. */
    static Listing dead(ClusterStore store, Parameters query) throws InterruptedException {
        String name = query.required("name");
        int limit = query.text("limit").isPresent() ? query.limit("limit") : DEAD;
        query.refuseOthers();
        QueueValidation.checkName(name);
        KeyRange range = QueueKey.items(name, ItemState.DEAD);
        Pages pages = Pages.of(store, new Op.Range(range, 0, limit, false, false, false));
        return new Listing(pages, json -> Listing.array(json, "items", pages, QueueRoutes::dead));
    }

    private static Optional<ObjectNode> dead(KeyValue entry) {
        QueuedItem item = QueuedItem.of(entry);
        ObjectNode json = object().put("number", item.number())
                .put("priority", item.priority())
                .put("deliveries", item.deliveries());
        StoreJson.put(json, "content", item.content());
        return Optional.of(json);
    }

    private static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }
}
