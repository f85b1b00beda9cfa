package io.murmuration.consul.internal.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.consul.internal.call.Json;
import io.murmuration.services.api.Health;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A check as clients see it.
 *
 * @param type {@code ttl}, {@code http}, {@code tcp}, {@code maintenance}, or empty
 */
public record CheckResult(String id, String name, Health health, String notes, String output, String type) {
    /** Returns Consul's word for a health. */
    public static String word(Health health) {
        return health.name().toLowerCase(Locale.ROOT);
    }

    /** Returns the health for Consul's word; empty if it is none. */
    public static Optional<Health> health(String word) {
        return Stream.of(Health.values())
                .filter(health -> word(health).equals(word))
                .findFirst();
    }

    public static Health worst(List<CheckResult> checks) {
        return checks.stream()
                .map(CheckResult::health)
                .max(Comparator.naturalOrder())
                .orElse(Health.PASSING);
    }

    static CheckResult of(JsonNode json) {
        return new CheckResult(
                json.path("CheckID").asText(),
                json.path("Name").asText(),
                health(json.path("Status").asText()).orElse(Health.CRITICAL),
                json.path("Notes").asText(),
                json.path("Output").asText(),
                json.path("Type").asText());
    }

    ObjectNode json() {
        return Json.object()
                .put("CheckID", id)
                .put("Name", name)
                .put("Status", word(health))
                .put("Notes", notes)
                .put("Output", output)
                .put("Type", type);
    }
}
