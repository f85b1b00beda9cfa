package io.murmuration.management.internal.http;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.consensus.EntityStats;
import io.murmuration.consensus.Shards;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.internal.worker.WorkerNames;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** The route of entities and sharded workers: the slots of the cluster, and this node's figures. */
final class EntityRoutes {

    private final ManagedNode node;

    EntityRoutes(ManagedNode node) {
        this.node = node;
    }

    Listing list(ClusterStore store, Parameters query) throws IOException, InterruptedException {
        String name = query.text("name").map(WorkerNames::check).orElse("");
        Optional<String> id = query.text("id");
        query.refuseOthers();
        if (id.filter(String::isEmpty).isPresent()) {
            throw new IllegalArgumentException("parameter 'id' is empty");
        }
        List<SlotPlaces> types = SlotPlaces.read(store, node.store().orElseThrow(), name);
        List<EntityStats> here = named(name, store.coordination().entityStats());
        List<EntityStats> workers = named(name, store.coordination().workerStats());
        return new Listing(null, json -> {
            json.writeStringField("self", node.view().self());
            Listing.of("types", types, each -> json(each, id)).content().write(json);
            Listing.of("here", here, EntityRoutes::json).content().write(json);
            Listing.of("workers", workers, EntityRoutes::json).content().write(json);
        });
    }

    private static List<EntityStats> named(String name, List<EntityStats> all) {
        return all.stream()
                .filter(each -> name.isEmpty() || each.name().equals(name))
                .toList();
    }

    private static ObjectNode json(SlotPlaces type, Optional<String> id) {
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put("name", type.name())
                .put("kind", type.hasEntities() ? "entities" : "worker")
                .put("in_use", type.isInUse())
                .put("slots", type.slots())
                .put("unplaced", type.unplaced().cardinality());
        ArrayNode nodes = json.putArray("nodes");
        type.shares()
                .forEach((name, slots) -> nodes.addObject().put("node", name).put("slots", slots));
        if (!type.outlived().isEmpty()) {
            ArrayNode outlived = json.putArray("outlived");
            type.outlived()
                    .forEach((place, slots) -> outlived.addObject()
                            .put("node", place.node())
                            .put("slots", slots)
                            .put("lease", StoreJson.hex(place.lease())));
        }
        id.ifPresent(sought -> {
            int slot = Shards.slotOf(Bytes.of(sought), type.slots());
            json.putObject("place").put("id", sought).put("slot", slot).put("node", type.nodeOf(slot));
        });
        return json;
    }

    private static ObjectNode json(EntityStats stats) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("name", stats.name())
                .put("slots", stats.slotsHere())
                .put("unplaced", stats.slotsUnplaced())
                .put("active", stats.active())
                .put("started", stats.started())
                .put("waiting", stats.waiting())
                .put("dropped", stats.dropped())
                .put("refusal", stats.refusal())
                .put("unknown", stats.unknown())
                .put("set_aside", stats.setAside())
                .put("late_ms", stats.late().toMillis());
    }
}
