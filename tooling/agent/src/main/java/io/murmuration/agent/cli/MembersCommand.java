package io.murmuration.agent.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Shows the members of the cluster. */
@Command(
        name = "members",
        description = "Shows the members of the cluster as a running node sees them.",
        mixinStandardHelpOptions = true)
final class MembersCommand implements Callable<Integer> {

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private final NodeAddress address = new NodeAddress();

    @Option(names = "--json", description = "Print one JSON array; with --watch, one JSON object per line and event.")
    private boolean json;

    @Option(
            names = {"-w", "--watch"},
            description = "Then print each change, until interrupted.")
    private boolean watch;

    @Option(names = "--once", description = "With --watch: exit after the first change.")
    private boolean once;

    @Mixin
    private final TimeOfDay time = new TimeOfDay();

    @Option(
            names = "--remove",
            paramLabel = "NAME",
            description = "Remove a dead member: all nodes see it as left, and stop trying to reach it.")
    private @Nullable String removed;

    @Override
    public Integer call() {
        if (removed != null && watch) {
            throw new ParameterException(spec.commandLine(), "--remove and --watch exclude each other");
        }
        if (!watch && (once || time.isShown())) {
            throw new ParameterException(spec.commandLine(), "--once and --time need --watch");
        }
        NodeClient client = address.connect(System.getenv());
        PrintWriter out = spec.commandLine().getOut();
        if (removed != null) {
            JsonNode gone = client.send(
                    "DELETE", new RequestPath("/members").with("name", removed).toString(), new byte[0]);
            if (gone.has("warning")) {
                spec.commandLine()
                        .getErr()
                        .println("warning: " + gone.get("warning").asText());
            }
        }
        if (!watch) {
            show(client.get("/members"), out);
            return ExitCode.OK;
        }
        boolean changed = client.followUntil("/members/events", (type, event) -> {
            boolean snapshot = type.equals("snapshot");
            if (json) {
                out.println(time.in(event));
            } else if (snapshot) {
                show(event, out);
            } else {
                Ansi ansi = spec.commandLine().getColorScheme().ansi();
                out.println(time.before() + MembersText.event(type, event, ansi));
            }
            out.flush();
            return once && !snapshot;
        });
        if (changed) {
            return ExitCode.OK;
        }
        throw new CommandFailure(
                ExitCode.UNREACHABLE, "the node closed the stream: it left, it was stopped, or your keys were revoked");
    }

    private void show(JsonNode view, PrintWriter out) {
        if (json) {
            out.println(MembersText.json(view).toPrettyString());
        } else {
            Ansi ansi = spec.commandLine().getColorScheme().ansi();
            MembersText.table(view, ansi).forEach(out::println);
        }
        out.flush();
    }
}
