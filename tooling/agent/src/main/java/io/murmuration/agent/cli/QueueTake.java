package io.murmuration.agent.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.murmuration.consensus.queue.QueueValidation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Takes an item from a queue and runs a command that works on it. */
@Command(
        name = "take",
        description = "Takes the next item from a queue and runs a command with the item as its standard input.",
        footer = {
            "",
            "The item is acknowledged if the command ends with exit code 0. Otherwise it is",
            "delivered again, and is dead after 5 deliveries. The command finds in its",
            "environment: MURMURATION_ITEM, the item's number; MURMURATION_ITEM_TOKEN, the",
            "fencing token; MURMURATION_ITEM_DELIVERIES, 1 for the first delivery.",
            "An item may be processed twice.",
            "",
            "Exit code: that of the command; 1 if there was no item in time, or the item was",
            "lost while the command ran, which is then killed; 4 if no majority of the",
            "cluster answered in time."
        })
final class QueueTake extends NodeCommandOptions {

    /** Longest wait that a node accepts. */
    private static final Duration LONGEST = Duration.ofSeconds(10);

    /** Longest claim that a node accepts. */
    private static final Duration LONGEST_TTL = Duration.ofDays(1);

    private static final Duration PAUSE = Duration.ofMillis(500);

    @Parameters(index = "0", paramLabel = "NAME", description = "The queue.")
    private String name = "";

    @Parameters(index = "1..*", paramLabel = "COMMAND", description = "The command to run, after --.")
    private List<String> command = new ArrayList<>();

    @Option(
            names = "--wait",
            paramLabel = "SPAN",
            converter = TimeSpan.class,
            description = "Longest wait for an item; less than 1s counts as 1s (default: no limit).")
    private @Nullable Duration wait;

    @Option(
            names = "--retry-after",
            paramLabel = "SPAN",
            converter = TimeSpan.class,
            description = "Time before an item whose command failed is delivered again (default: 1s).")
    private Duration retryAfter = Duration.ofSeconds(1);

    @Option(
            names = "--ttl",
            paramLabel = "SPAN",
            converter = TimeSpan.class,
            description = "Time until the item goes to another consumer if this command is killed (default: 10s).")
    private Duration ttl = Duration.ofSeconds(10);

    @Override
    void check() {
        if (command.isEmpty()) {
            throw usage("give the command to run: murmuration queue take NAME -- COMMAND");
        } else if (ttl.toMillis() < 1_000) {
            throw usage("--ttl must be 1s or more, not " + TimeSpan.show(ttl.toMillis()));
        }
        if (ttl.compareTo(LONGEST_TTL) > 0 || retryAfter.compareTo(QueueValidation.LONGEST) > 0) {
            throw usage("--ttl must be at most 1d, and --retry-after 366d");
        }
        allow(() -> QueueValidation.checkName(name));
        ProgramFile.check(command, ExitCode.USAGE);
    }

    /** @param askedNanos when it was requested */
    private record Item(JsonNode json, long askedNanos) {

        String text(String field) {
            return json.path(field).asText();
        }
    }

    @Override
    int ask(NodeClient client) {
        Item item = take(client);
        String what = "item " + item.text("number") + " of queue '" + name + "'";
        String id = item.text("id");
        try (ProgramLease claim = ProgramLease.claim(client, id, ttl, item.askedNanos())) {
            if (!claim.confirm()) {
                throw new CommandFailure(ExitCode.FAILED, what + " was lost before the command was started");
            }
            report(item, what);
            int exitCode = claim.run(
                    command,
                    what,
                    Map.of(
                            "MURMURATION_ITEM",
                            item.text("number"),
                            "MURMURATION_ITEM_TOKEN",
                            item.text("token"),
                            "MURMURATION_ITEM_DELIVERIES",
                            item.text("deliveries")),
                    KvText.bytes(item.json(), "content"));
            settle(claim, id, what, exitCode == 0);
            return exitCode;
        }
    }

    private Item take(NodeClient client) {
        long begun = System.nanoTime();
        String last = "";
        while (true) {
            long asked = System.nanoTime();
            Duration left = wait == null ? Duration.ofDays(1) : wait.minusNanos(asked - begun);
            boolean isLast = left.compareTo(LONGEST) <= 0;
            Duration now = !isLast ? LONGEST : left.compareTo(RequestTimeout.LEAST) < 0 ? RequestTimeout.LEAST : left;
            String path = new RequestPath("/queues/take")
                    .with("name", name)
                    .with("wait_ms", now.toMillis())
                    .with("claim_ms", ttl.toMillis())
                    .toString();
            try {
                JsonNode item = client.ask("POST", path).path("item");
                if (item.isObject()) {
                    return new Item(item, asked);
                }
                last = "";
            } catch (CommandFailure failure) {
                String problem = String.valueOf(failure.getMessage());
                if (failure.exitCode() != ExitCode.UNDETERMINED || failure.isLasting() || isLast) {
                    throw failure;
                } else if (!problem.equals(last)) {
                    note(problem + "; trying again");
                }
                last = problem;
                pause();
                continue;
            }
            if (isLast) {
                throw new CommandFailure(ExitCode.FAILED, "queue '" + name + "' had no item that was ready in time");
            }
        }
    }

    private void pause() {
        try {
            Thread.sleep(PAUSE.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandFailure(ExitCode.FAILED, "interrupted", e);
        }
    }

    private void report(Item item, String what) {
        if (json()) {
            out().println(JsonNodeFactory.instance
                    .objectNode()
                    .put("name", name)
                    .put("number", item.json().path("number").asLong())
                    .put("priority", item.json().path("priority").asInt())
                    .put("deliveries", item.json().path("deliveries").asInt())
                    .put("token", item.json().path("token").asLong()));
            out().flush();
        } else {
            note(what + " taken, delivery " + item.text("deliveries"));
        }
    }

    private void settle(ProgramLease claim, String id, String what, boolean done) {
        RequestPath path = new RequestPath(done ? "/queues/acknowledge" : "/queues/retry").with("id", id);
        try {
            claim.endBy("POST", done ? path : path.with("delay_ms", retryAfter.toMillis()));
        } catch (CommandFailure failure) {
            if (done) {
                throw new CommandFailure(
                        failure.exitCode(),
                        what + " may run again, as it was not acknowledged: " + failure.getMessage(),
                        failure);
            }
            note(what + " is delivered again later: " + failure.getMessage());
        }
    }
}
