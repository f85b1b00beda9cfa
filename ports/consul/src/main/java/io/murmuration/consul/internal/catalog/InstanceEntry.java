package io.murmuration.consul.internal.catalog;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consul.internal.call.Json;
import io.murmuration.services.api.Health;
import io.murmuration.services.api.ServiceInstance;
import io.murmuration.services.catalog.InstanceCodec;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An instance in an answer. It keeps its JSON, so that many answers share the bytes. */
public final class InstanceEntry {
    /** Begins the id of the check that an instance has while it is in maintenance. */
    public static final String MAINTENANCE = "_service_maintenance:";

    private final ServiceInstance instance;
    private final Details details;
    private final NodeEntry node;
    private final KeyValue stored;
    private final List<CheckResult> checks;
    private final Health health;
    private byte @Nullable [] forHealth;
    private byte @Nullable [] forCatalog;
    private @Nullable List<byte[]> forChecks;

    /** @param instance whose maintenance is its own, not that of its node */
    InstanceEntry(ServiceInstance instance, Details details, NodeEntry node, KeyValue stored) {
        this.instance = instance;
        this.details = details;
        this.node = node;
        this.stored = stored;
        List<CheckResult> all = new ArrayList<>(details.checks());
        if (!instance.maintenance().isEmpty()) {
            all.add(
                    0,
                    new CheckResult(
                            MAINTENANCE + details.id(),
                            "Service Maintenance Mode",
                            Health.CRITICAL,
                            instance.maintenance(),
                            "",
                            "maintenance"));
        }
        checks = List.copyOf(all);
        health = node.maintenance().isEmpty() ? CheckResult.worst(checks) : Health.CRITICAL;
    }

    /**
     * Returns about the most heap that an entry takes with all its JSON, in which each check
     * repeats the tags.
     *
     * @param bytes of its stored form
     */
    public static long heapBytes(int bytes, List<String> tags, int metadata, int checks) {
        long ofTags = tags.stream().mapToLong(tag -> Bytes.of(tag).size() + 3L).sum();
        return 1_000 + 4L * bytes + 48L * (tags.size() + 2L * metadata) + (2 + 2L * checks) * (ofTags + 250);
    }

    long heapBytes() {
        return heapBytes(
                stored.value().size(), instance.tags(), instance.metadata().size(), checks.size());
    }

    /** Returns this entry with newer results of its checks. */
    public InstanceEntry with(Details newer) {
        return new InstanceEntry(instance, newer, node, stored);
    }

    public ServiceInstance instance() {
        return instance;
    }

    /** Returns the id that Consul's clients know. */
    public String id() {
        return details.id();
    }

    /** Returns whether it was registered at Consul's port. */
    public boolean isFromPort() {
        return !InstanceCodec.stored(InstanceCodec.key(instance.service(), instance.id()), stored.value())
                .details()
                .isEmpty();
    }

    private String name() {
        return ServiceNames.forClients(instance.service());
    }

    public NodeEntry node() {
        return node;
    }

    /** Returns its own checks, without those of its node. */
    public List<CheckResult> checks() {
        return checks;
    }

    /** Returns the worst result of its checks and those of its node. */
    public Health health() {
        return health;
    }

    /** Returns whether it is in maintenance, or its node is. */
    public boolean isInMaintenance() {
        return !instance.maintenance().isEmpty() || !node.maintenance().isEmpty();
    }

    /** Returns whether it has all of these tags, whatever their case. */
    public boolean hasTags(List<String> tags) {
        for (String tag : tags) {
            if (instance.tags().stream().noneMatch(tag::equalsIgnoreCase)) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether clients would see no difference, apart from indexes. */
    boolean looksLike(InstanceEntry other) {
        return instance.equals(other.instance) && details.equals(other.details) && node.equals(other.node);
    }

    /** Returns whether they differ at most in their checks and nodes. */
    boolean isDefinedLike(InstanceEntry other) {
        return instance.tags().equals(other.instance.tags())
                && instance.metadata().equals(other.instance.metadata())
                && instance.address().equals(other.instance.address())
                && instance.port() == other.instance.port()
                && details.more().equals(other.details.more());
    }

    /** Returns a hash of what {@link #isDefinedLike} compares, which is the same at every node. */
    long definitionHash() {
        return hash(instance.tags(), instance.metadata(), instance.address(), instance.port(), details.more());
    }

    /** Returns such a hash of what {@link #looksLike} compares. */
    long hash() {
        return hash(stored.value().fingerprint(), instance.maintenance(), node.hash());
    }

    private long hash(Object... parts) {
        return Bytes.of(instance.service() + "/" + instance.id() + List.of(parts))
                .fingerprint();
    }

    public ObjectNode service() {
        ObjectNode json = Json.object().put("ID", details.id()).put("Service", name());
        json.set("Tags", Json.of(instance.tags()));
        json.put("Address", details.address()).set("Meta", Json.of(instance.metadata()));
        json.put("Port", instance.port()).putObject("Weights").put("Passing", 1).put("Warning", 1);
        json.put("EnableTagOverride", false);
        if (details.more() instanceof ObjectNode more) {
            json.setAll(more);
        }
        return withIndexes(json);
    }

    private ObjectNode withIndexes(ObjectNode json) {
        return json.put("CreateIndex", stored.createRevision()).put("ModifyIndex", stored.modRevision());
    }

    /** Returns one of its checks. */
    public ObjectNode json(CheckResult check) {
        ObjectNode json = node.json(check).put("ServiceID", details.id()).put("ServiceName", name());
        json.set("ServiceTags", Json.of(instance.tags()));
        return withIndexes(json);
    }

    /** Returns its element of {@code health/service}. */
    public byte[] forHealth() {
        if (forHealth == null) {
            ObjectNode json = Json.object().set("Node", node.json());
            json.set("Service", service());
            ArrayNode all = json.putArray("Checks");
            node.checks().forEach(check -> all.add(node.json(check)));
            checks.forEach(check -> all.add(json(check)));
            forHealth = Json.write(json);
        }
        return forHealth;
    }

    /** Returns its element of {@code catalog/service}. */
    public byte[] forCatalog() {
        if (forCatalog == null) {
            ObjectNode json = node.head().put("ServiceKind", "").put("ServiceName", name());
            json.putObject("NodeMeta");
            ObjectNode service = service().remove(List.of("Service", "CreateIndex", "ModifyIndex"));
            service.fieldNames().forEachRemaining(name -> json.set("Service" + name, service.get(name)));
            forCatalog = Json.write(withIndexes(json));
        }
        return forCatalog;
    }

    /** Returns each of {@link #checks} as JSON. */
    public List<byte[]> forChecks() {
        if (forChecks == null) {
            forChecks = checks.stream().map(check -> Json.write(json(check))).toList();
        }
        return forChecks;
    }
}
