package io.murmuration.management.internal.http;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.services.api.Health;
import io.murmuration.services.api.ServiceDefinition;
import io.murmuration.services.api.ServiceInstance;
import io.murmuration.services.api.ServiceView;
import io.murmuration.services.catalog.InstanceCodec;
import io.murmuration.services.catalog.Maintenance;
import io.murmuration.services.internal.CatalogCopy;
import io.murmuration.services.internal.ExternalInstances;
import io.murmuration.services.internal.UnknownMembers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The routes of the catalogue of services. Programs in any language register here, and report their
 * health themselves: none of these requests makes a node run a check.
 */
final class ServiceRoutes {

    private ServiceRoutes() {}

    /** Lists the instances of a service, or how many each service has. */
    static Listing list(ClusterStore store, Parameters query) throws InterruptedException {
        Optional<String> name = query.text("name");
        boolean health = query.flag("health");
        query.refuseOthers();
        store.requireRegistrations();
        if (name.isEmpty() && health) {
            Pages all = Pages.of(store, KeyRange.prefix(InstanceCodec.prefix("")));
            return new Listing(all, json -> write(tally(all, membersOfRead(store)), json));
        } else if (name.isEmpty()) {
            KeyRange all = KeyRange.prefix(InstanceCodec.prefix(""));
            Pages keys = Pages.of(store, new Op.Range(all, 0, 0, true, false, false));
            return new Listing(keys, json -> count(json, keys));
        }
        UnknownMembers members = membersOfRead(store);
        Pages pages = Pages.of(store, KeyRange.prefix(InstanceCodec.prefix(ServiceDefinition.checkedName(name.get()))));
        return new Listing(pages, json -> {
            json.writeStringField("name", name.get());
            json.writeArrayFieldStart("instances");
            List<ServiceInstance> next = new ArrayList<>();
            pages.forEach(entry -> {
                // The mark of an instance in maintenance follows it.
                if (!Maintenance.isMark(entry.key())) {
                    write(next, members, json);
                }
                CatalogCopy.decoded(entry).ifPresent(next::add);
            });
            write(next, members, json);
            json.writeEndArray();
        });
    }

    /**
     * The instances of a service: all, those in rotation, and those of these that pass their
     * checks.
     */
    record Tally(int instances, int inRotation, int passing) {

        Tally plus(Tally more) {
            return new Tally(instances + more.instances, inRotation + more.inRotation, passing + more.passing);
        }
    }

    static Map<String, Tally> tally(ClusterStore store) throws IOException, InterruptedException {
        Pages all = Pages.of(store, KeyRange.prefix(InstanceCodec.prefix("")));
        return all.count() == 0 ? Map.of() : tally(all, membersOfRead(store));
    }

    private static Map<String, Tally> tally(Pages all, UnknownMembers members)
            throws IOException, InterruptedException {
        Map<String, Tally> tallies = new TreeMap<>();
        List<ServiceInstance> next = new ArrayList<>();
        all.forEach(entry -> {
            if (!Maintenance.isMark(entry.key())) {
                add(next, members, tallies);
            }
            CatalogCopy.decoded(entry).ifPresent(next::add);
        });
        add(next, members, tallies);
        return tallies;
    }

    /** Counts an instance with its mark, and forgets them. */
    private static void add(List<ServiceInstance> next, UnknownMembers members, Map<String, Tally> tallies)
            throws InterruptedException {
        for (ServiceInstance each : Maintenance.joined(next)) {
            int used = each.isUsable() && isAlive(each, members) ? 1 : 0;
            tallies.merge(each.service(), new Tally(1, used, each.health() == Health.PASSING ? used : 0), Tally::plus);
        }
        next.clear();
    }

    static UnknownMembers membersOfRead(ClusterStore store) {
        return new UnknownMembers(store.services().members(), store.kv().timing());
    }

    /** Says whether the member of an instance lives, as soon as that is known. */
    static boolean isAlive(ServiceInstance instance, UnknownMembers members) throws InterruptedException {
        StoreRoutes.await(members.settle(instance));
        return members.isAlive(instance);
    }

    private static void write(Map<String, Tally> tallies, JsonGenerator json) throws IOException {
        json.writeArrayFieldStart("services");
        for (Map.Entry<String, Tally> each : tallies.entrySet()) {
            Tally tally = each.getValue();
            json.writeTree(object().put("name", each.getKey())
                    .put("instances", tally.instances())
                    .put("in_rotation", tally.inRotation())
                    .put("passing", tally.passing()));
        }
        json.writeEndArray();
    }

    /** Writes an instance with its mark, and forgets them. */
    private static void write(List<ServiceInstance> next, UnknownMembers members, JsonGenerator json)
            throws IOException, InterruptedException {
        for (ServiceInstance each : Maintenance.joined(next)) {
            json.writeTree(instance(each).put("in_rotation", each.isUsable() && isAlive(each, members)));
        }
        next.clear();
    }

    private static void count(JsonGenerator json, Pages keys) throws IOException, InterruptedException {
        Map<String, Integer> counts = new TreeMap<>();
        keys.forEach(entry -> {
            String path = entry.key().utf8().substring(InstanceCodec.ROOT.length());
            counts.merge(path.substring(0, path.indexOf('/')), Maintenance.isMark(entry.key()) ? 0 : 1, Integer::sum);
        });
        json.writeArrayFieldStart("services");
        for (Map.Entry<String, Integer> each : counts.entrySet()) {
            json.writeTree(object().put("name", each.getKey()).put("instances", each.getValue()));
        }
        json.writeEndArray();
    }

    static Answer register(ClusterStore store, Request query) throws InterruptedException {
        Map<String, String> metadata = new TreeMap<>();
        for (String entry : query.texts("meta")) {
            int equals = entry.indexOf('=');
            if (equals < 1) {
                throw new IllegalArgumentException("meta must be key=value, not '" + entry + "'");
            }
            metadata.put(entry.substring(0, equals), entry.substring(equals + 1));
        }
        query.required("port");
        ServiceDefinition definition = new ServiceDefinition(
                query.required("name"),
                query.text("id").orElse(""),
                query.text("address").orElse(""),
                query.small("port"),
                metadata,
                List.of(),
                query.texts("tag"));
        Health health = health(query.text("health").orElse("passing"));
        long lease = query.id("lease");
        boolean ifAbsent = query.flag("if_absent");
        String id = query.text("instance").orElse("");
        query.refuseOthers();
        ExternalInstances external = store.services().external();
        if (!ifAbsent) {
            return changed(store, query, instance(StoreRoutes.await(external.register(definition, health, lease, id))));
        }
        ExternalInstances.Entry entry = StoreRoutes.await(external.registerIfAbsent(definition, health, lease, id));
        return changed(
                store,
                query,
                instance(entry.instance())
                        .put("succeeded", entry.isNew())
                        .put("lease", entry.lease() == 0 ? "" : StoreJson.hex(entry.lease())));
    }

    /** Sets the health of an instance. */
    static Answer report(ClusterStore store, Request query) throws InterruptedException {
        String name = query.required("name");
        String id = query.required("id");
        Health health = health(query.required("health"));
        String reason = query.text("reason").orElse("");
        query.refuseOthers();
        boolean found = StoreRoutes.await(store.services().report(name, id, health, reason));
        return found ? changed(store, query, name, id) : missing(name, id);
    }

    static Answer deregister(ClusterStore store, Request query) throws InterruptedException {
        String name = query.required("name");
        String id = query.required("id");
        query.refuseOthers();
        boolean found = StoreRoutes.await(store.services().deregister(name, id));
        return found ? changed(store, query, name, id) : missing(name, id);
    }

    static Answer beginMaintenance(ClusterStore store, Request query) throws InterruptedException {
        String name = query.required("name");
        String id = query.required("id");
        String reason = query.text("reason").orElse("");
        query.refuseOthers();
        boolean found = StoreRoutes.await(store.services().beginMaintenance(name, id, reason));
        return found ? changed(store, query, name, id) : missing(name, id);
    }

    static Answer endMaintenance(ClusterStore store, Request query) throws InterruptedException {
        String name = query.required("name");
        String id = query.required("id");
        query.refuseOthers();
        boolean found = StoreRoutes.await(store.services().endMaintenance(name, id));
        return found
                ? changed(store, query, name, id)
                : notDone("'" + id + "' of service '" + name + "' is not in maintenance", "no_maintenance");
    }

    private static Answer changed(ClusterStore store, Request request, String name, String id) {
        return changed(store, request, object().put("name", name).put("id", id));
    }

    /** Notes a change in the audit log, as this node has made it itself. */
    private static Answer changed(ClusterStore store, Request request, ObjectNode json) {
        store.changed(
                request.method() + " " + request.path(),
                Rights.SERVICE.checked().apply(request));
        return Answer.json(200, json);
    }

    private static Answer missing(String name, String id) {
        return notDone("service '" + name + "' has no instance '" + id + "'", "no_instance");
    }

    private static Answer notDone(String error, String reason) {
        return Answer.json(
                404, object().put("error", error).put("outcome", "not_done").put("reason", reason));
    }

    private static Health health(String text) {
        for (Health each : Health.values()) {
            if (name(each).equals(text)) {
                return each;
            }
        }
        throw new IllegalArgumentException("health must be passing, warning or critical, not '" + text + "'");
    }

    static String name(Health health) {
        return health.name().toLowerCase(Locale.ROOT);
    }

    /** Writes the data of an event of a watch. */
    static void write(ServiceView view, JsonGenerator json) throws IOException {
        json.writeStartObject();
        json.writeStringField("name", view.service());
        json.writeArrayFieldStart("instances");
        for (ServiceInstance each : view.instances()) {
            json.writeTree(instance(each));
        }
        json.writeEndArray();
        json.writeEndObject();
    }

    private static ObjectNode instance(ServiceInstance instance) {
        ObjectNode json = object().put("id", instance.id())
                .put("address", instance.address())
                .put("port", instance.port())
                .put("health", name(instance.health()))
                .put("reason", instance.reason())
                .put("maintenance", instance.maintenance())
                .put("node", instance.node());
        ObjectNode metadata = json.putObject("metadata");
        instance.metadata().forEach(metadata::put);
        instance.tags().forEach(json.putArray("tags")::add);
        return json;
    }

    private static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }
}
