package io.murmuration.agent.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Asks the members, or answers for one of them. */
@Command(
        name = "query",
        description = "Asks all members and prints their answers, or answers queries with a command.",
        customSynopsis = {
            "murmuration query NAME [PAYLOAD] [--tag KEY=VALUE]... [OPTIONS]",
            "       murmuration query --answer NAME [OPTIONS] -- COMMAND..."
        },
        footer = {
            "",
            "COMMAND runs for one query at a time, with the payload as its standard input.",
            "Its standard output is the answer, up to 1,024 bytes, if its exit code is 0. It",
            "finds in its environment: MURMURATION_QUERY, the name; MURMURATION_SENDER;",
            "MURMURATION_LAMPORT_TIME. A node has one handler for each name. A member",
            "without one is shown as silent.",
            "",
            "Exit code 1 if no member has answered, or one has failed."
        })
final class QueryCommand extends TopicOptions {

    private static final Duration LONGEST = Duration.ofHours(1);

    /** The node notices within two heartbeats that a former command has ended. */
    private static final int ATTEMPTS = 7;

    private static final long PAUSE_MILLIS = 500;

    @Option(names = "--answer", description = "Answer the queries of this name for this node, until interrupted.")
    private boolean answer;

    @Option(
            names = "--timeout",
            paramLabel = "SPAN",
            converter = TimeSpan.class,
            description = "Longest wait for answers (default: 5s); with --answer, for COMMAND (default: 1h).")
    private @Nullable Duration timeout;

    @Option(names = "--all", description = "Exit with 1 also if a member is silent.")
    private boolean all;

    @Option(names = "--once", description = "With --answer: exit after the first query; with 1 if COMMAND fails.")
    private boolean once;

    private boolean failed;

    @Override
    void check() {
        if (timeout != null && (timeout.isZero() || timeout.compareTo(LONGEST) > 0)) {
            throw usage("--timeout must be 1ms to 1h");
        } else if (answer ? all : once) {
            throw usage("--once needs --answer, and --all excludes it");
        } else if (!answer) {
            checkSending();
        } else if (program().isEmpty()) {
            throw usage("give the command to run: murmuration query --answer NAME -- COMMAND");
        } else {
            checkReceiving("--answer");
        }
    }

    @Override
    int ask(NodeClient client) {
        if (!(answer ? serve(client) : query(client))) {
            throw closed();
        }
        return failed ? ExitCode.FAILED : ExitCode.OK;
    }

    private boolean query(NodeClient client) {
        RequestPath path = path("/queries").with("timeout_ms", timeout == null ? 0 : timeout.toMillis());
        return client.followUntil("POST", path.toString(), payload(), (type, result) -> {
            checkGoesOn(type, result);
            if (!type.equals("answers")) {
                return false;
            }
            print(result, QueryCommand::table);
            failed = result.path("answers").isEmpty()
                    || !result.path("errors").isEmpty()
                    || (all && !result.path("silent").isEmpty());
            return true;
        });
    }

    private static List<String> table(JsonNode result) {
        TextTable table = new TextTable("MEMBER", "RESULT", "ANSWER");
        for (JsonNode each : result.path("answers")) {
            String text = KvText.text(each, "payload");
            for (String line : text.lines().findAny().isEmpty()
                    ? List.of("")
                    : text.lines().toList()) {
                table.add(each.path("member").asText(), "answered", line);
            }
        }
        for (JsonNode each : result.path("errors")) {
            table.add(each.path("member").asText(), "failed", each.path("error").asText());
        }
        result.path("silent").forEach(member -> table.add(member.asText(), "silent", ""));
        List<String> lines = table.lines();
        return lines.size() > 1 ? lines : List.of("no live member has these tags");
    }

    private boolean serve(NodeClient client) {
        for (int attempt = 1; ; attempt++) {
            try {
                return client.followUntil(
                        "POST", path("/queries/serve").toString(), (type, event) -> onEvent(client, type, event));
            } catch (CommandFailure failure) {
                if (attempt == ATTEMPTS || !failure.reason().equals("held_otherwise")) {
                    throw failure;
                }
            }
            try {
                Thread.sleep(PAUSE_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new CommandFailure(ExitCode.FAILED, "interrupted", e);
            }
        }
    }

    private boolean onEvent(NodeClient client, String type, JsonNode event) {
        checkGoesOn(type, event);
        if (json()) {
            print(event, none -> List.of());
        } else if (type.equals("serving")) {
            note("answering " + name() + " at " + KvText.shown(event, "self"));
        }
        if (!type.equals("query")) {
            return false;
        }
        HandlerProgram program = new HandlerProgram(client, program());
        String problem = program.answer(event, timeout == null ? LONGEST : timeout);
        failed = !problem.isEmpty();
        if (failed) {
            note("query of " + KvText.shown(event, "sender") + ": " + problem);
        }
        RequestPath path =
                path("/queries/answer").with("id", event.path("id").asText()).with("failed", failed);
        try {
            client.send("POST", path.toString(), failed ? problem.getBytes(StandardCharsets.UTF_8) : program.output());
        } catch (CommandFailure failure) {
            if (!failure.reason().equals("not_kept")) {
                throw failure;
            }
            note("the answer came too late");
        }
        return once;
    }
}
