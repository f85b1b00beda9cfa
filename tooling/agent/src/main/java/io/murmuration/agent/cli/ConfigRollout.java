package io.murmuration.agent.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.consensus.config.ConfigValidation;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The commands for staged rollouts. */
@Command(
        name = "rollout",
        description = "Gives new contents of documents to some nodes first.",
        footer = {"", "A rollout has the name of its first document."},
        mixinStandardHelpOptions = true)
@Subcommands({
    ConfigRollout.Start.class,
    ConfigRollout.Change.class,
    ConfigRollout.Running.class,
    ConfigRollout.Promote.class,
    ConfigRollout.Abort.class
})
final class ConfigRollout implements Runnable {

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(), "no subcommand given: `murmuration config rollout --help` lists them");
    }

    /** The nodes that a rollout reaches. */
    static final class Choice {

        @Option(names = "--percent", paramLabel = "N", description = "This share of the nodes, 1 to 100.")
        private @Nullable Integer percent;

        @Option(names = "--tag", paramLabel = "KEY=VALUE", description = "The nodes with this tag.")
        private @Nullable String tag;

        @Option(names = "--to", paramLabel = "NODE", description = "The node of this name. Repeatable.")
        private @Nullable List<String> nodes;

        ObjectNode json() {
            ObjectNode json = JsonNodeFactory.instance.objectNode();
            if (percent != null) {
                json.put("percent", percent);
            } else if (tag != null) {
                int equals = tag.indexOf('=');
                json.putObject("tag").put(tag.substring(0, equals), tag.substring(equals + 1));
            } else if (nodes != null) {
                ArrayNode names = json.putArray("nodes");
                nodes.forEach(names::add);
            }
            return json;
        }

        /** Returns what is wrong with it; empty if nothing is. */
        String problem() {
            if (percent != null && (percent < 1 || percent > 100)) {
                return "--percent must be from 1 to 100, not " + percent;
            } else if (tag != null && tag.indexOf('=') <= 0) {
                return "--tag must be KEY=VALUE, not '" + tag + "'";
            }
            return nodes != null && nodes.contains("") ? "the name of a node is empty" : "";
        }
    }

    private static byte[] bytes(ObjectNode json) {
        return json.toString().getBytes(StandardCharsets.UTF_8);
    }

    private static List<String> described(JsonNode rollout) {
        List<String> documents = new ArrayList<>();
        rollout.path("documents").forEach(each -> documents.add(KvText.shown(each, "name")));
        return List.of("rollout " + KvText.shown(rollout, "name") + " of " + String.join(", ", documents) + " to "
                + target(rollout.path("target")) + ": " + nodes(rollout));
    }

    private static String nodes(JsonNode rollout) {
        List<String> nodes = new ArrayList<>();
        rollout.path("nodes").forEach(each -> nodes.add(each.asText()));
        return nodes.isEmpty() ? "none now" : String.join(", ", nodes);
    }

    private static String target(JsonNode target) {
        if (target.has("percent")) {
            return target.path("percent").asText() + " %";
        }
        List<String> parts = new ArrayList<>();
        target.path("tag")
                .properties()
                .forEach(tag -> parts.add(tag.getKey() + "=" + tag.getValue().asText()));
        target.path("nodes").forEach(name -> parts.add(name.asText()));
        return String.join(", ", parts);
    }

    /** A command with a target. */
    abstract static class Targeting extends NodeCommandOptions {

        @ArgGroup(multiplicity = "1")
        private Choice choice = new Choice();

        final ObjectNode target() {
            return choice.json();
        }

        @Override
        void check() {
            String problem = choice.problem();
            if (!problem.isEmpty()) {
                throw usage(problem);
            }
        }
    }

    /** Starts a rollout. */
    @Command(
            name = "start",
            description = "Gives new contents to some nodes, and prints which.",
            footer = {"", "Exit code 1 if the rollout reaches nobody, or a document is in another one."})
    static final class Start extends Targeting {

        @Parameters(
                paramLabel = "NAME CONTENT",
                arity = "1..*",
                description = "The document and its new content; - reads the standard input.")
        private List<String> pairs = List.of();

        @Option(names = "--who", paramLabel = "NAME", description = "Name of the publisher (default: the user's name).")
        private String who = System.getProperty("user.name", "");

        @Override
        void check() {
            if (pairs.size() % 2 != 0) {
                throw usage("'" + pairs.get(pairs.size() - 1) + "' has no content: give a content for each name");
            }
            for (int i = 0; i < pairs.size(); i += 2) {
                String name = pairs.get(i);
                allow(() -> ConfigValidation.checkName(name));
            }
            super.check();
        }

        @Override
        int ask(NodeClient client) {
            ObjectNode body = JsonNodeFactory.instance.objectNode().put("who", who);
            body.set("target", target());
            ArrayNode edits = body.putArray("edits");
            ConfigWrite.edits(pairs, null).forEach(edits::add);
            print(client.send("POST", "/config/rollouts", bytes(body)), ConfigRollout::described);
            return ExitCode.OK;
        }
    }

    /** Changes the nodes of a rollout. */
    @Command(
            name = "change",
            description = "Changes which nodes a rollout reaches. A higher percentage only adds nodes.",
            footer = {"", "Exit code 1 if there is no such rollout, or it would reach nobody."})
    static final class Change extends Targeting {

        @Parameters(paramLabel = "NAME", description = "The rollout.")
        private String name = "";

        @Override
        void check() {
            allow(() -> ConfigValidation.checkName(name));
            super.check();
        }

        @Override
        int ask(NodeClient client) {
            ObjectNode body = JsonNodeFactory.instance.objectNode().put("name", name);
            body.set("target", target());
            print(client.send("PUT", "/config/rollouts", bytes(body)), ConfigRollout::described);
            return ExitCode.OK;
        }
    }

    /** Lists the rollouts. */
    @Command(name = "list", description = "Lists the running rollouts and the nodes they reach.")
    static final class Running extends NodeCommandOptions {

        @Override
        int ask(NodeClient client) {
            print(client.ask("GET", "/config/rollouts"), Running::table);
            return ExitCode.OK;
        }

        private static List<String> table(JsonNode answer) {
            TextTable table = new TextTable("ROLLOUT", "DOCUMENTS>", "TO", "STARTED", "WHO", "NODES");
            for (JsonNode each : answer.path("rollouts")) {
                table.add(
                        KvText.text(each, "name"),
                        Integer.toString(each.path("documents").size()),
                        target(each.path("target")),
                        each.path("when").asText(),
                        KvText.text(each, "who"),
                        nodes(each));
            }
            return new ArrayList<>(table.lines());
        }
    }

    /** Publishes the contents of a rollout. */
    @Command(
            name = "promote",
            description = "Publishes the contents of a rollout: all nodes use them from one moment on.",
            footer = {"", "Exit code 1 if there is no such rollout."})
    static final class Promote extends NodeCommandOptions {

        @Parameters(paramLabel = "NAME", description = "The rollout.")
        private String name = "";

        @Option(names = "--who", paramLabel = "NAME", description = "Name of the publisher (default: the user's name).")
        private String who = System.getProperty("user.name", "");

        @Override
        void check() {
            allow(() -> ConfigValidation.checkName(name));
        }

        @Override
        int ask(NodeClient client) {
            RequestPath path = new RequestPath("/config/rollouts/promote")
                    .with("name", name)
                    .with("who", who);
            print(client.ask("POST", path.toString()), ConfigText::published);
            return ExitCode.OK;
        }
    }

    /** Drops a rollout. */
    @Command(
            name = "abort",
            description = "Drops a rollout: all nodes use the published versions again.",
            footer = {"", "Exit code 1 if there is no such rollout."})
    static final class Abort extends NodeCommandOptions {

        @Parameters(paramLabel = "NAME", description = "The rollout.")
        private String name = "";

        @Override
        void check() {
            allow(() -> ConfigValidation.checkName(name));
        }

        @Override
        int ask(NodeClient client) {
            String path = new RequestPath("/config/rollouts").with("name", name).toString();
            print(client.ask("DELETE", path), answer -> List.of("aborted " + KvText.shown(answer, "name")));
            return ExitCode.OK;
        }
    }
}
