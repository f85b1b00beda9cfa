package io.murmuration.consul.internal.session;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.consul.ConsulSession;
import io.murmuration.consul.internal.call.Fields;
import io.murmuration.consul.internal.call.GoDuration;
import io.murmuration.consul.internal.call.Json;
import io.murmuration.consul.internal.call.Refusal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/**
 * The body of {@code session/create}, with Consul's defaults. Its refusals have Consul's status and
 * first words, by which Patroni knows them.
 *
 * @param node empty for the node that answers
 * @param ttl zero if it has none
 * @param checks the ids of all its checks
 * @param json what clients see of it
 */
record SessionRequest(
        String node, Duration ttl, Duration delay, boolean deletes, List<String> checks, ObjectNode json) {

    /** The check that passes while a node lives. */
    static final String OF_NODE = "serfHealth";

    /** Consul keeps a session for twice its TTL. Patroni counts on that, and asks for half. */
    private static final int TTLS = 2;

    private static final Duration LEAST_TTL = Duration.ofSeconds(10);
    private static final Duration LONGEST_TTL = Duration.ofHours(24);
    private static final Duration USUAL_DELAY = Duration.ofSeconds(15);
    private static final Duration LONGEST_DELAY = Duration.ofSeconds(60);

    /** Without a TTL, a client learns of an outage by its requests, which fail within this time. */
    private static final Duration WITHOUT_TTL = Duration.ofSeconds(30);

    /** Consul takes a delay of fewer nanoseconds for as many seconds. */
    private static final long SECONDS_BELOW = 1_000;

    private static final int MOST_CHECKS = 64;

    static SessionRequest read(Bytes body) {
        JsonNode given = Json.read(body.toArray());
        JsonNode object = given.isMissingNode() || given.isNull() ? Json.object() : given;
        Fields fields = new Fields(object);
        String behavior = fields.text("Behavior").isEmpty() ? "release" : fields.text("Behavior");
        if (!behavior.equals("release") && !behavior.equals("delete")) {
            throw new Refusal(500, "Invalid Behavior setting " + Refusal.quoted(behavior));
        }
        Duration delay = fields.isGiven("LockDelay") ? fields.duration("LockDelay") : USUAL_DELAY;
        delay = delay.isNegative() ? Duration.ZERO : delay;
        delay = delay.toNanos() < SECONDS_BELOW ? Duration.ofSeconds(delay.toNanos()) : delay;
        // As in Consul, either list takes the check of the node away if it is empty.
        List<String> named = fields.texts("Checks");
        List<String> plain = named.equals(List.of(OF_NODE)) ? List.of() : named;
        List<String> ofNode =
                new ArrayList<>(fields.isNamed("NodeChecks") ? fields.texts("NodeChecks") : List.of(OF_NODE));
        if (fields.isNamed("Checks") && named.isEmpty()) {
            ofNode.removeIf(OF_NODE::equalsIgnoreCase);
        }
        List<String> ofServices = new ArrayList<>();
        fields.array("ServiceChecks").forEach(check -> ofServices.add(new Fields(check).text("ID")));
        Refusal.require(
                plain.size() + ofNode.size() + ofServices.size() <= MOST_CHECKS,
                "a session has at most " + MOST_CHECKS + " checks");

        ObjectNode json = Json.object()
                .put("Name", fields.text("Name", 1_024))
                .put("Node", "")
                .put("LockDelay", delay.toNanos())
                .put("Behavior", behavior)
                .put("TTL", fields.text("TTL"));
        json.set("NodeChecks", Json.of(ofNode));
        ArrayNode services = Json.array();
        ofServices.forEach(id -> services.addObject().put("ID", id).put("Namespace", ""));
        json.set("ServiceChecks", services.isEmpty() ? null : services);
        if (!plain.isEmpty()) {
            json.set("Checks", Json.of(plain));
        }
        List<String> checks = Stream.of(plain, ofNode, ofServices)
                .flatMap(List::stream)
                .distinct()
                .toList();
        return new SessionRequest(
                fields.text("Node", 1_024),
                ttlOf(fields.text("TTL")),
                Collections.min(List.of(delay, LONGEST_DELAY)),
                behavior.equals("delete"),
                checks,
                json);
    }

    private static Duration ttlOf(String text) {
        Duration ttl = text.isEmpty()
                ? Duration.ZERO
                : GoDuration.parse(text)
                        .orElseThrow(() -> new Refusal(500, "Session TTL " + Refusal.quoted(text) + " invalid"));
        if (!ttl.isZero() && (ttl.compareTo(LEAST_TTL) < 0 || ttl.compareTo(LONGEST_TTL) > 0)) {
            throw new Refusal(500, "Invalid Session TTL '" + ttl.toNanos() + "', must be between [10s=24h0m0s]");
        }
        return ttl;
    }

    /** Returns for how long it lasts after a renewal; zero if it has no TTL. */
    Duration lifetime() {
        return ttl.multipliedBy(TTLS);
    }

    /** Returns its checks, without the one that the lease of its node stands for. */
    List<String> serviceChecks() {
        return checks.stream().filter(id -> !id.equalsIgnoreCase(OF_NODE)).toList();
    }

    ConsulSession at(String itsNode, String user) {
        return new ConsulSession(
                itsNode,
                deletes,
                delay.plusNanos(999_999).toMillis(),
                (ttl.isZero() ? WITHOUT_TTL : lifetime()).toMillis(),
                user,
                Bytes.wrap(Json.write(json.deepCopy().put("Node", itsNode))));
    }
}
