package io.murmuration.agent.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.murmuration.consensus.barrier.BarrierValidation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Waits at a barrier, or runs a command inside a double barrier. */
@Command(
        name = "barrier",
        description = {
            "Waits at a barrier of the cluster until all parties have arrived.",
            "With a command, it is a double barrier: the command begins when all have arrived, and",
            "this one ends when the commands of all have ended."
        },
        footer = {
            "",
            "If this process is killed while it waits, it stops counting as a party after",
            "some seconds. If it is killed while its command runs, the other parties fail.",
            "",
            "Exit code: that of the command, if there is one. 1 if the others have not arrived or",
            "ended in time, or one of them has failed; 4 if no majority of the cluster answered in",
            "time."
        })
final class BarrierCommand extends NodeCommandOptions {

    @Parameters(index = "0", paramLabel = "NAME", description = "The barrier.")
    private String name = "";

    @Parameters(index = "1..*", paramLabel = "COMMAND", description = "The command to run, after --.")
    private List<String> command = new ArrayList<>();

    @Option(
            names = "--parties",
            paramLabel = "N",
            required = true,
            description = "Number of parties, 1 to 1000; the same for all of them.")
    private int parties;

    @Option(
            names = "--timeout",
            paramLabel = "SPAN",
            converter = TimeSpan.class,
            description = "Longest wait for the others to arrive (default: no limit).")
    private @Nullable Duration timeout;

    @Option(
            names = "--end-timeout",
            paramLabel = "SPAN",
            converter = TimeSpan.class,
            description = "Longest wait for the commands of the others to end (default: no limit).")
    private @Nullable Duration endTimeout;

    @Override
    void check() {
        if (parties < 1 || parties > 1_000) {
            throw usage("--parties must be from 1 to 1000, not " + parties);
        } else if (endTimeout != null && command.isEmpty()) {
            throw usage("--end-timeout needs a command: murmuration barrier NAME --parties N -- COMMAND");
        }
        allow(() -> BarrierValidation.checkName(name, "barrier"));
        ProgramFile.check(command, ExitCode.USAGE);
    }

    @Override
    int ask(NodeClient client) {
        if (!command.isEmpty()) {
            return runInside(client);
        }
        RequestPath path = new RequestPath("/barriers/wait").with("name", name).with("parties", parties);
        print(
                new AwaitedEvent("POST", path, timeout).await(client, "barrier '" + name + "' is complete"),
                event -> List.of("barrier '" + name + "' is complete: " + parties + " parties"));
        return ExitCode.OK;
    }

    private int runInside(NodeClient client) {
        String what = "barrier '" + name + "'";
        RequestPath path = new RequestPath("/barriers/enter").with("name", name).with("parties", parties);
        BarrierParty stay = new BarrierParty(client, AwaitedEvent.limited(path, timeout), what);
        JsonNode inside = stay.awaitAll(timeout);
        if (json()) {
            out().println(JsonNodeFactory.instance
                    .objectNode()
                    .put("name", name)
                    .put("parties", parties));
            out().flush();
        } else {
            note(what + " is complete: " + parties + " parties");
        }
        int exitCode = PlainProgram.run(client, command, () -> {}, () -> {});
        try {
            stay.leave(inside.path("id").asText(), endTimeout);
        } catch (CommandFailure failure) {
            if (exitCode == ExitCode.OK) {
                throw failure;
            }
            note(String.valueOf(failure.getMessage()));
        }
        return exitCode;
    }
}
