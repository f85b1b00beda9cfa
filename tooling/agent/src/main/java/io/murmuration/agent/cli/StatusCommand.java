package io.murmuration.agent.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;

/** Prints the first sentence of the console. */
@Command(
        name = "status",
        description = "Says whether all is well with the cluster, and what to do if not.",
        footer = {"", "Exit code 0 only if all is well."})
final class StatusCommand extends NodeCommandOptions {

    @Override
    int ask(NodeClient client) {
        JsonNode status = read(client);
        printAdvice(status, StatusCommand::lines);
        return status.path("state").asText().equals("ok") ? ExitCode.OK : ExitCode.FAILED;
    }

    /** A node of an earlier release has only the route of its console, without the figures. */
    private static JsonNode read(NodeClient client) {
        try {
            return client.get("/status");
        } catch (CommandFailure failure) {
            if (!String.valueOf(failure.getMessage()).contains("/status answered 404")) {
                throw failure;
            }
            return client.get("/console/now");
        }
    }

    static List<String> lines(JsonNode status) {
        List<String> lines =
                new ArrayList<>(List.of(status.path("text").asText().strip()));
        status.path("advice").forEach(advice -> lines.add("  " + advice.asText()));
        lines.add("");
        add(lines, "asked", status.path("node").asText());
        add(lines, "cluster", status.path("cluster").asText());
        JsonNode store = status.path("store");
        add(lines, "leader", store.path("leader").asText());
        List<String> voters = new ArrayList<>();
        store.path("voters").forEach(voter -> voters.add(voter.asText()));
        add(lines, "voters", String.join(", ", voters));
        if (store.has("used_bytes")) {
            double share = 100
                    * store.path("used_bytes").asDouble()
                    / store.path("limit_bytes").asDouble();
            add(lines, "store", String.format(Locale.ROOT, "%.0f %% full", share));
        }
        if (store.has("backup_age_ms")) {
            long seconds =
                    Duration.ofMillis(store.path("backup_age_ms").asLong()).toSeconds();
            add(lines, "backup", (seconds < 120 ? seconds + " s" : seconds / 60 + " min") + " old");
        }
        add(lines, "arbiter", store.path("arbiter").path("place").asText());
        return lines;
    }

    private static void add(List<String> lines, String name, String value) {
        if (!value.isEmpty()) {
            lines.add(String.format(Locale.ROOT, "%-9s%s", name + ":", value));
        }
    }
}
