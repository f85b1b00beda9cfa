package io.murmuration.consul.internal.agent;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consul.internal.call.Fields;
import io.murmuration.consul.internal.call.Json;
import io.murmuration.consul.internal.check.CheckDefinition;
import io.murmuration.consul.internal.check.Network;
import io.murmuration.services.api.Health;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * What the store keeps of a registration, so that it survives a restart of its node.
 *
 * @param description whose own checks do not count
 */
record Kept(Description description, List<Check> checks) {

    /**
     * A check, and who has registered it.
     *
     * @param health with which it begins
     */
    record Check(CheckDefinition definition, InetAddress client, Health health) {}

    /** A health is stored as its place here: a full store takes a change that keeps the size. */
    private static final List<Health> HEALTH = List.of(Health.PASSING, Health.WARNING, Health.CRITICAL);

    /** Reads what {@link #encode} has written. Fields of later releases are left out. */
    static Kept decode(Bytes value) {
        JsonNode json = Json.read(value.toArray());
        List<Check> checks = new ArrayList<>();
        for (JsonNode check : json.path("Checks")) {
            CheckDefinition definition = CheckDefinition.parse(
                    new Fields(check.path("Check")),
                    check.path("ID").asText(),
                    check.path("Name").asText());
            checks.add(new Check(
                    definition,
                    Network.parse(check.path("Client").asText()).address(),
                    HEALTH.get(check.path("Health").asInt(HEALTH.indexOf(Health.CRITICAL)))));
        }
        return new Kept(Description.parse(new Fields(json.path("Service"))), checks);
    }

    Bytes encode() {
        ObjectNode json = Json.object().set("Service", description.json());
        ArrayNode all = json.putArray("Checks");
        for (Check check : checks) {
            // An id that was made of the instance's may be longer than one that a client can give.
            // HTTP and TCP checks have no health to keep: they run as soon as the node starts.
            all.addObject()
                    .put("Health", HEALTH.indexOf(check.definition.probe() == null ? check.health : Health.CRITICAL))
                    .put("ID", check.definition.id())
                    .put("Name", check.definition.name())
                    .put("Client", NetUtil.toAddressString(check.client))
                    .set(
                            "Check",
                            check.definition.json(check.definition.first()).remove(List.of("CheckID", "Name")));
        }
        return Bytes.wrap(Json.write(json));
    }

    List<String> checkIds() {
        return checks.stream().map(check -> check.definition.id()).toList();
    }

    /** Returns whether a program must report in time, or else a check will fail. */
    boolean awaitsReports() {
        return checks.stream().anyMatch(check -> check.definition.probe() == null && check.health != Health.CRITICAL);
    }

    /** Returns this registration after a time without reports. */
    Kept after(Duration silence) {
        return new Kept(
                description,
                checks.stream()
                        .map(check -> silence.compareTo(check.definition.interval()) > 0
                                ? new Check(check.definition, check.client, Health.CRITICAL)
                                : check)
                        .toList());
    }

    /** Returns this registration with these checks, too. They replace those with their ids. */
    Kept with(List<CheckDefinition> more, InetAddress client) {
        Map<String, Check> all = new LinkedHashMap<>();
        checks.forEach(check -> all.put(check.definition.id(), check));
        for (CheckDefinition check : more) {
            Check before = all.get(check.id());
            all.put(check.id(), new Check(check, client, before == null ? check.first() : before.health));
        }
        Description.requireFew(all.size());
        return new Kept(description, List.copyOf(all.values()));
    }

    /** Returns this registration with the checks whose ids pass a test. */
    Kept only(Predicate<String> stays) {
        return new Kept(
                description,
                checks.stream()
                        .filter(check -> stays.test(check.definition.id()))
                        .toList());
    }
}
