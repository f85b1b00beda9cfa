package io.murmuration.consul.internal.catalog;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consul.internal.call.Json;
import io.murmuration.services.api.Health;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;

/**
 * A node in an answer: a member, or the machine of an instance that belongs to none.
 *
 * @param maintenance why it is in maintenance; empty if it is not
 */
public record NodeEntry(String name, String address, String datacenter, String maintenance) {
    /** The id of the check that a node has while it is in maintenance. */
    public static final String MAINTENANCE = "_node_maintenance";

    /** Returns an id in the form of Consul's, by which Traefik tells nodes apart. */
    public String id() {
        return UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)).toString();
    }

    /** Returns a hash that is the same at every node. */
    long hash() {
        return Bytes.of(name + " " + address + " " + maintenance).fingerprint();
    }

    /** Returns the fields with which the entries of {@code catalog/service} begin, too. */
    ObjectNode head() {
        ObjectNode json = Json.object()
                .put("ID", id())
                .put("Node", name)
                .put("Address", address)
                .put("Datacenter", datacenter);
        json.putObject("TaggedAddresses").put("lan", address).put("wan", address);
        return json;
    }

    public ObjectNode json() {
        ObjectNode json = head();
        json.putObject("Meta");
        return json.put("CreateIndex", 1).put("ModifyIndex", 1);
    }

    /** Returns its own checks. Nodes that are declared dead are in no answer. */
    public List<CheckResult> checks() {
        CheckResult alive = new CheckResult(
                "serfHealth", "Serf Health Status", Health.PASSING, "", "Agent alive and reachable", "");
        return maintenance.isEmpty()
                ? List.of(alive)
                : List.of(
                        new CheckResult(
                                MAINTENANCE, "Node Maintenance Mode", Health.CRITICAL, maintenance, "", "maintenance"),
                        alive);
    }

    /** Returns one of its checks. */
    public ObjectNode json(CheckResult check) {
        ObjectNode json = Json.object().put("Node", name).setAll(check.json());
        json.put("ServiceID", "").put("ServiceName", "").putArray("ServiceTags");
        json.putObject("Definition");
        return json.put("CreateIndex", 1).put("ModifyIndex", 1);
    }
}
