package io.murmuration.agent.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import picocli.CommandLine.Command;

/** Shows the copies of linked sites. */
@Command(
        name = "sites",
        description = "Shows the linked sites, and how old the copy of each is.",
        footer = {"", "Exit code 1 if a site has not been copied yet, or its copy is too old."})
final class SitesCommand extends NodeCommandOptions {

    @Override
    int ask(NodeClient client) {
        JsonNode answer = client.ask("GET", "/sites");
        print(answer, SitesCommand::table);
        boolean allFresh = true;
        for (JsonNode site : answer.path("sites")) {
            allFresh &= site.path("state").asText().equals("fresh");
            if (site.path("left_out").asLong() > 0) {
                note("keys of " + site.path("name").asText() + " that are too large for a copy: "
                        + site.path("left_out"));
            }
        }
        return allFresh ? ExitCode.OK : ExitCode.FAILED;
    }

    private static List<String> table(JsonNode answer) {
        TextTable table = new TextTable("SITE", "COPY", "AGE>", "KEYS>", "NODE", "PROBLEM");
        for (JsonNode site : answer.path("sites")) {
            table.add(
                    site.path("name").asText(),
                    site.path("state").asText(),
                    site.path("age_ms").asLong() / 1_000 + " s",
                    site.path("keys").asText(),
                    site.path("node").asText(),
                    site.path("problem").asText());
        }
        return table.lines();
    }
}
