package io.murmuration.agent.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Prints round trips between members. */
@Command(
        name = "rtt",
        description = "Measures the round trip between two members, or from a node to all others.",
        footer = {
            "",
            "Without A, it lists the members that answer, nearest first. SKEW is how far the",
            "clock of a member is ahead, give or take half of the round trip.",
            "",
            "Exit code 1 if A or B is no live member, 4 if it does not answer."
        })
final class RttCommand extends NodeCommandOptions {

    @Parameters(index = "0", arity = "0..1", paramLabel = "A", description = "A member.")
    private @Nullable String one;

    @Parameters(index = "1", arity = "0..1", paramLabel = "B", description = "Another one (default: the node).")
    private @Nullable String other;

    @Override
    int ask(NodeClient client) {
        RequestPath path = other == null
                ? new RequestPath("/rtt").with("to", one)
                : new RequestPath("/rtt").with("from", one).with("to", other);
        print(client.ask("GET", path.toString()), one == null ? RttCommand::table : RttCommand::pair);
        return ExitCode.OK;
    }

    private static List<String> pair(JsonNode answer) {
        return List.of(KvText.shown(answer, "from") + " to " + KvText.shown(answer, "to") + " and back: "
                + millis("%.3f", answer.path("rtt_ms")));
    }

    private static List<String> table(JsonNode answer) {
        if (answer.path("members").isEmpty()) {
            return List.of("no other member answers " + KvText.shown(answer, "from"));
        }
        TextTable table = new TextTable("MEMBER", "RTT>", "SKEW>");
        for (JsonNode member : answer.path("members")) {
            table.add(
                    member.path("name").asText(),
                    millis("%.3f", member.path("rtt_ms")),
                    millis("%+.3f", member.path("skew_ms")));
        }
        return table.lines();
    }

    private static String millis(String format, JsonNode number) {
        return String.format(Locale.ROOT, format, number.asDouble()) + " ms";
    }
}
