package io.murmuration.agent.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows where the slots of entities and sharded workers run. */
@Command(
        name = "entities",
        description = "Shows where the slots of entities and sharded workers run, and the entities of a node.",
        footer = {
            "",
            "UNPLACED counts the slots that no node holds. A node that has died holds its",
            "slots until its session expires. STARTED and DROPPED count since the node",
            "started.",
            "",
            "Exit code 1 if no type of entities and no sharded worker has that name."
        })
final class EntitiesCommand extends NodeCommandOptions {

    @Parameters(arity = "0..1", paramLabel = "NAME", description = "Only this type of entities, or sharded worker.")
    private @Nullable String name;

    @Option(names = "--id", paramLabel = "ID", description = "Show the slot and the node of this id or key instead.")
    private @Nullable String id;

    @Override
    void check() {
        if ("".equals(id)) {
            throw usage("--id is empty");
        }
    }

    @Override
    int ask(NodeClient client) {
        JsonNode answer = client.ask(
                "GET",
                new RequestPath("/entities").with("name", name).with("id", id).toString());
        if (name != null
                && answer.path("types").isEmpty()
                && answer.path("here").isEmpty()) {
            print(answer, nothing -> List.of());
            note("no type of entities and no sharded worker is named '" + name + "'");
            return ExitCode.FAILED;
        }
        print(answer, id == null ? EntitiesCommand::tables : EntitiesCommand::places);
        for (JsonNode type : answer.path("types")) {
            for (JsonNode place : type.path("outlived")) {
                note(SingletonCommand.outlived(
                        "a slot of '" + type.path("name").asText() + "'",
                        place.path("node").asText(),
                        place.path("lease").asText()));
            }
        }
        for (JsonNode type : answer.path("here")) {
            if (!type.path("refusal").asText().isEmpty()) {
                note(answer.path("self").asText() + " is refused: "
                        + type.path("refusal").asText());
            }
        }
        return ExitCode.OK;
    }

    private static List<String> tables(JsonNode answer) {
        TextTable table = new TextTable("NAME", "KIND", "SLOTS>", "UNPLACED>", "NODES");
        for (JsonNode type : answer.path("types")) {
            table.add(
                    type.path("name").asText(),
                    type.path("kind").asText(),
                    type.path("slots").asText(),
                    type.path("unplaced").asText(),
                    type.path("in_use").asBoolean() ? shares(type) : "(not in use)");
        }
        List<String> lines = new ArrayList<>(table.lines());
        if (!answer.path("here").isEmpty()) {
            lines.add("");
            lines.add("Entities on " + answer.path("self").asText() + ":");
            lines.addAll(
                    TextTable.of(answer.path("here"), "NAME", "SLOTS>", "ACTIVE>", "STARTED>", "WAITING>", "DROPPED>"));
        }
        return lines;
    }

    private static String shares(JsonNode type) {
        StringJoiner shares = new StringJoiner(", ");
        type.path("nodes").forEach(each -> shares.add(String.join(": ", TextTable.cells(each, "node", "slots"))));
        return shares.toString();
    }

    private static List<String> places(JsonNode answer) {
        TextTable table = new TextTable("NAME", "ID", "SLOT>", "NODE");
        for (JsonNode type : answer.path("types")) {
            JsonNode place = type.path("place");
            String node = place.path("node").asText();
            table.add(
                    type.path("name").asText(),
                    place.path("id").asText(),
                    place.path("slot").asText(),
                    node.isEmpty() ? "(runs nowhere)" : node);
        }
        return table.lines();
    }
}
