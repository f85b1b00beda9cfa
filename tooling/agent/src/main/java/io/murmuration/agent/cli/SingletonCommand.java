package io.murmuration.agent.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Shows workers and their nodes, and moves them. */
@Command(
        name = "singleton",
        description = "Shows singleton workers and the slots of sharded ones, and moves them to other nodes.",
        mixinStandardHelpOptions = true)
@Subcommands({SingletonCommand.Show.class, SingletonCommand.Move.class})
final class SingletonCommand implements Runnable {

    private static final String SINGLETON = "_singleton/";
    private static final String SLOT = "_slot/";

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(), "no subcommand given: `murmuration singleton --help` lists them");
    }

    /** Says that a place is kept for an actor of a node that has stopped, and how to free it. */
    static String outlived(String place, String node, String lease) {
        return place + " is held by an actor that outlived node " + node
                + ": end that process, or let a successor run beside the actor with `murmuration lease revoke "
                + lease + "`";
    }

    /** Moves a worker. */
    @Command(
            name = "move",
            description = "Moves a worker from the node that is asked to the next node.",
            footer = {
                "",
                "The worker stops first, and then starts on the next node. If no other node is",
                "waiting, it starts on the same node again.",
                "",
                "Exit code 1 if it does not run on that node."
            })
    static final class Move extends NodeCommandOptions {

        @Parameters(paramLabel = "NAME", description = "The worker.")
        private String name = "";

        @Override
        int ask(NodeClient client) {
            String path =
                    new RequestPath("/singletons/hand-over").with("name", name).toString();
            print(client.ask("POST", path), answer -> List.of("worker '" + name + "' moves to the next node"));
            return ExitCode.OK;
        }
    }

    /** Lists all workers. */
    @Command(name = "list", description = "Lists workers: the node where each runs, then the nodes that are next.")
    static final class Show extends NodeCommandOptions {

        @Option(names = "--all", description = "Include the slots of entities.")
        private boolean all;

        @Override
        int ask(NodeClient client) {
            JsonNode elections = client.ask("GET", "/elections");
            Set<String> hidden = all || json() ? Set.of() : typesOfEntities(client);
            print(elections, answer -> table(answer, hidden));
            for (JsonNode entry : elections.path("elections")) {
                if (entry.path("outlived").asBoolean()) {
                    String name = worker(entry.path("name").asText(), Set.of());
                    note(outlived(
                            "'" + name + "'",
                            entry.path("node").asText(),
                            entry.path("session").asText()));
                }
            }
            if (!hidden.isEmpty()) {
                note("the slots of entities are left out: see `murmuration entities`, or add --all");
            }
            return ExitCode.OK;
        }

        private static Set<String> typesOfEntities(NodeClient client) {
            Set<String> names = new TreeSet<>();
            try {
                for (JsonNode type : client.ask("GET", "/entities").path("types")) {
                    if (type.path("kind").asText().equals("entities")
                            && type.path("in_use").asBoolean()) {
                        names.add(type.path("name").asText());
                    }
                }
            } catch (CommandFailure olderNode) {
                // It has no such route, so that all slots are listed.
            }
            return names;
        }

        /** @param hidden workers whose slots are left out */
        private static List<String> table(JsonNode answer, Set<String> hidden) {
            TextTable table = new TextTable("WORKER", "STATE", "TOKEN>", "NODE");
            for (JsonNode entry : answer.path("elections")) {
                String name = worker(entry.path("name").asText(), hidden);
                boolean runs = entry.path("epoch").asLong() != 0;
                if (!name.isEmpty()) {
                    table.add(
                            name,
                            runs ? "runs" : "waits",
                            runs ? entry.path("epoch").asText() : "",
                            entry.path("node").asText());
                }
            }
            return new ArrayList<>(table.lines());
        }

        private static String worker(String election, Set<String> hidden) {
            if (election.startsWith(SINGLETON)) {
                return election.substring(SINGLETON.length());
            }
            String slot = election.startsWith(SLOT) ? election.substring(SLOT.length()) : "";
            return hidden.contains(slot.substring(0, Math.max(0, slot.lastIndexOf('/')))) ? "" : slot;
        }
    }
}
