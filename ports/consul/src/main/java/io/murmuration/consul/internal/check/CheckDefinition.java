package io.murmuration.consul.internal.check;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.consensus.internal.client.Timing;
import io.murmuration.consul.internal.call.Fields;
import io.murmuration.consul.internal.call.Json;
import io.murmuration.consul.internal.call.Refusal;
import io.murmuration.consul.internal.catalog.CheckResult;
import io.murmuration.consul.internal.catalog.InstanceEntry;
import io.murmuration.consul.internal.catalog.NodeEntry;
import io.murmuration.services.api.Health;
import java.time.Duration;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A check as it was registered.
 *
 * @param interval between two runs, or the time within which a report must come
 * @param probe null for a TTL check, whose program reports by itself
 * @param first the health before its first result
 */
public record CheckDefinition(
        String id,
        String name,
        String notes,
        Duration interval,
        @Nullable Probe probe,
        Health first,
        Patience patience) {

    /** The most characters of an output. */
    public static final int TEXT = 4_096;

    /** The most characters of an id or a name. */
    public static final int NAME = 512;

    static final Duration SHORTEST_INTERVAL = Duration.ofSeconds(1);
    private static final Duration SHORTEST_REMOVAL = Duration.ofMinutes(1);

    /**
     * How long a check waits with its consequences.
     *
     * @param successes in a row, before it passes
     * @param warnings failures in a row, before it warns
     * @param failures in a row, before it is critical
     * @param removal how long it is critical before its instance is removed; zero = never
     */
    public record Patience(int successes, int warnings, int failures, Duration removal) {

        static Patience parse(Fields fields) {
            int failures = fields.number("FailuresBeforeCritical");
            int warnings = fields.has("FailuresBeforeWarning") ? fields.number("FailuresBeforeWarning") : failures;
            Refusal.require(
                    warnings <= failures,
                    "Invalid check: FailuresBeforeWarning can't be higher than FailuresBeforeCritical");
            Duration removal = fields.duration("DeregisterCriticalServiceAfter");
            return new Patience(
                    fields.number("SuccessBeforePassing"),
                    warnings,
                    failures,
                    removal.isNegative() || removal.isZero() ? Duration.ZERO : atLeast(SHORTEST_REMOVAL, removal));
        }
    }

    /** Reads a check in Consul's form. */
    public static CheckDefinition parse(Fields fields, String usualId, String usualName) {
        if (fields.has("Args", "ScriptArgs", "Script", "DockerContainerID")) {
            throw Refusal.unsupported(
                    "scripts as checks that come by a request", "name them in the settings of the node");
        } else if (fields.has("GRPC", "H2PING", "UDP", "OSService", "AliasService", "AliasNode", "TCPUseTLS")) {
            throw Refusal.unsupported("this kind of check", "use TTL, HTTP or TCP");
        }
        requireDefaultNamespace(fields);
        String id = fields.text("CheckID", NAME);
        id = id.isEmpty() ? fields.text("ID", NAME) : id;
        Refusal.require(
                !id.startsWith(InstanceEntry.MAINTENANCE)
                        && !id.equals(NodeEntry.MAINTENANCE)
                        && !id.equals("serfHealth"),
                "Invalid check: the id " + Refusal.quoted(id) + " is reserved");
        String name = fields.text("Name", NAME);
        String status = fields.text("Status");
        Health first = status.isEmpty()
                ? Health.CRITICAL
                : CheckResult.health(status)
                        .orElseThrow(() -> new Refusal(
                                400, "Invalid check: Status for checks must 'passing', 'warning', 'critical'"));
        Duration ttl = fields.duration("TTL");
        Duration interval = fields.duration("Interval");
        Probe probe = fields.has("HTTP", "TCP") ? Probe.parse(fields) : null;
        var unusedByTtl = fields.duration("Timeout");
        if (probe == null) {
            Refusal.require(ttl.compareTo(Duration.ZERO) > 0, "Invalid check: TTL must be > 0 for TTL checks");
        } else {
            Refusal.require(
                    interval.compareTo(Duration.ZERO) > 0,
                    "Invalid check: Interval must be > 0 for Script, HTTP, or TCP checks");
        }
        Refusal.require(
                ttl.compareTo(Duration.ZERO) <= 0 || interval.compareTo(Duration.ZERO) <= 0,
                "Invalid check: Interval and TTL cannot both be specified");
        CheckDefinition check = new CheckDefinition(
                id.isEmpty() ? usualId : id,
                name.isEmpty() ? usualName : name,
                fields.text("Notes"),
                probe == null ? Timing.bounded(ttl) : atLeast(SHORTEST_INTERVAL, interval),
                probe,
                first,
                Patience.parse(fields));
        fields.refuseUnread(
                "ID",
                "ServiceID",
                "Token",
                "Shell",
                "Method",
                "Header",
                "Body",
                "TLSSkipVerify",
                "TLSServerName",
                "DisableRedirects",
                "OutputMaxSize",
                "GRPCUseTLS",
                "H2PingUseTLS");
        return check;
    }

    /** Refuses a check or an instance that is in another namespace or partition than the usual. */
    public static void requireDefaultNamespace(Fields fields) {
        if (Stream.of("Namespace", "Partition")
                .map(fields::text)
                .anyMatch(name -> !name.isEmpty() && !name.equals("default"))) {
            throw Refusal.unsupported("namespaces and partitions", "");
        }
    }

    /** Returns whether a check has only what clients send for fields that they do not use. */
    public static boolean isUnused(JsonNode check) {
        Fields fields = new Fields(check);
        return Stream.of("TTL", "Interval", "Timeout", "DeregisterCriticalServiceAfter")
                        .allMatch(name -> fields.duration(name).isZero())
                && !fields.hasUnread();
    }

    private static Duration atLeast(Duration least, Duration wanted) {
        return wanted.compareTo(least) < 0 ? least : Timing.bounded(wanted);
    }

    /** Returns what {@link #parse} reads as this check, beginning with another health. */
    public ObjectNode json(Health health) {
        ObjectNode json = Json.object()
                .put("CheckID", id)
                .put("Name", name)
                .put("Notes", notes)
                .put("Status", CheckResult.word(health))
                .put(probe == null ? "TTL" : "Interval", interval.toNanos())
                .put("SuccessBeforePassing", patience.successes)
                .put("FailuresBeforeWarning", patience.warnings)
                .put("FailuresBeforeCritical", patience.failures)
                .put("DeregisterCriticalServiceAfter", patience.removal.toNanos());
        return probe == null ? json : json.setAll(probe.json());
    }

    /** Returns Consul's word for its kind. */
    public String type() {
        return probe == null ? "ttl" : probe.http() == null ? "tcp" : "http";
    }
}
