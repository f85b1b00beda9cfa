package io.murmuration.consul.internal.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consul.internal.call.Json;
import io.murmuration.services.api.Health;
import io.murmuration.services.api.ServiceInstance;
import io.murmuration.services.catalog.InstanceCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * What Consul says about an instance, and the catalogue does not. It is stored as JSON behind the
 * instance.
 *
 * @param id unique among the instances of a node
 * @param address as it was registered; empty stands for that of the node
 * @param more the fields {@code Weights}, {@code TaggedAddresses} and {@code EnableTagOverride}, as
 *     far as they were registered
 */
public record Details(String id, String address, JsonNode more, List<CheckResult> checks) {
    /** Leaves the outputs out of encoded details. Their length then does not depend on a health. */
    public static final UnaryOperator<Bytes> SHORTEN = encoded -> {
        JsonNode json = Json.read(encoded.toArray());
        int padding = 0;
        for (JsonNode check : json.path("Checks")) {
            ((ObjectNode) check).remove("Output");
            padding += CheckResult.word(Health.CRITICAL).length()
                    - check.path("Status").asText().length();
        }
        return Bytes.wrap(Json.write(json)).concat(Bytes.of(" ".repeat(padding)));
    };

    /** Returns the details of an instance, also of one that was not registered at Consul's port. */
    static Details of(InstanceCodec.Stored stored) {
        ServiceInstance instance = stored.instance();
        if (stored.details().isEmpty()) {
            // The ids of the catalogue are unique only within a service.
            String id = instance.service() + ":" + instance.id();
            CheckResult health = new CheckResult(
                    "service:" + id,
                    "Service '" + instance.service() + "' check",
                    instance.health(),
                    "",
                    instance.reason(),
                    "");
            return new Details(id, instance.address(), MissingNode.getInstance(), List.of(health));
        }
        JsonNode json = Json.read(stored.details().toArray());
        List<CheckResult> checks = new ArrayList<>();
        json.path("Checks").forEach(check -> checks.add(CheckResult.of(check)));
        return new Details(json.path("ID").asText(), json.path("Address").asText(), json.path("More"), checks);
    }

    public Bytes encode() {
        ObjectNode json = Json.object().put("ID", id).put("Address", address);
        if (!more.isEmpty()) {
            json.set("More", more);
        }
        ArrayNode results = json.putArray("Checks");
        checks.forEach(check -> results.add(check.json()));
        return Bytes.wrap(Json.write(json));
    }
}
