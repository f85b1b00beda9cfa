package io.murmuration.agent.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.consensus.config.ConfigValidation;
import io.murmuration.consensus.log.FileErrors;
import io.murmuration.security.internal.Daemons;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Keeps a file equal to a document, and runs a command after each change. */
@Command(
        name = "sync",
        description = "Keeps a file equal to a document, and runs a command after each change, until interrupted.",
        footer = {
            "",
            "The file has the content that the node uses, rollouts included. The command gets",
            "MURMURATION_CONFIG_FILE and MURMURATION_CONFIG_VERSION. While it runs, newer",
            "versions wait; only the newest follows.",
            "",
            "The file is replaced as a whole, or overwritten where that is not possible. If",
            "another program changes it, it is written again. If the document is removed, the",
            "file stays. Without a majority, it gets the last version that the node knows. A",
            "crash after the write makes the command run at the next start.",
            "",
            "Exit code with --once: 1 if the document does not exist or the command failed."
        })
final class ConfigSync extends NodeCommandOptions {

    private static final Duration FIRST_PAUSE = Duration.ofMillis(200);
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(10);

    /** After which a file that could not be written is tried again. */
    private static final Duration WRITE_PAUSE = Duration.ofSeconds(1);

    /** Time between two looks whether somebody else has changed or removed the file. */
    private static final Duration LOOK_PAUSE = Duration.ofSeconds(5);

    /** How long a command may take to end after SIGTERM. */
    private static final long STOP_SECONDS = 10;

    @Parameters(index = "0", paramLabel = "NAME", description = "The document.")
    private String name = "";

    @Parameters(index = "1", paramLabel = "FILE", description = "The file. Its mode is kept.")
    private Path file = Path.of("");

    @Parameters(index = "2..*", paramLabel = "COMMAND", description = "The command to run, after --.")
    private List<String> command = new ArrayList<>();

    @Option(names = "--once", description = "Write the file once, run the command if it has changed, and exit.")
    private boolean once;

    @Option(
            names = "--retries",
            paramLabel = "N",
            description = "How often a command that fails is run again, with growing pauses (default: 3).")
    private int retries = 3;

    @Option(
            names = "--timeout",
            paramLabel = "SPAN",
            converter = TimeSpan.class,
            description = "Longest time for the command, which then gets a SIGTERM (default: 1m).")
    private Duration timeout = Duration.ofMinutes(1);

    /** The newest document that has not been written yet. */
    private final ArrayBlockingQueue<JsonNode> newest = new ArrayBlockingQueue<>(1);

    private final CountDownLatch ended = new CountDownLatch(1);

    /** Why the last document could not be written; empty if it was. */
    private String obstacle = "";

    @Override
    void check() {
        if (retries < 0 || timeout.isZero()) {
            throw usage("--retries must not be negative, and --timeout must be longer than 0s");
        }
        allow(() -> ConfigValidation.checkName(name));
        ProgramFile.check(command, ExitCode.USAGE);
    }

    /** Does not need a node at first: it may start after this command. */
    @Override
    int run() {
        SyncedFile target;
        try {
            target = new SyncedFile(file);
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.USAGE, cannotWrite(e), e);
        }
        if (once) {
            follow(connect());
            if (newest.isEmpty()) {
                throw new CommandFailure(
                        ExitCode.UNREACHABLE, "the node closed the stream before it sent the document");
            }
            return written(target, take());
        }
        Daemons.start("config-sync", this::followAlways);
        try {
            JsonNode next = take();
            while (true) {
                written(target, next);
                next = takeOr(next);
            }
        } finally {
            ended.countDown();
        }
    }

    @Override
    int ask(NodeClient client) {
        throw new IllegalStateException("run() connects itself");
    }

    private JsonNode take() {
        try {
            JsonNode event = newest.take();
            announce(event);
            return event;
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    /** Returns a newer document, or after a pause the last one, as the file may need it again. */
    private JsonNode takeOr(JsonNode last) {
        Duration pause = obstacle.isEmpty() ? LOOK_PAUSE : WRITE_PAUSE;
        try {
            JsonNode newer = newest.poll(pause.toMillis(), TimeUnit.MILLISECONDS);
            if (newer == null) {
                return last;
            } else if (isOutdated(newer, last)) {
                note("no majority answers, and the node has stored an earlier version: " + file + " keeps version "
                        + document(last).path("version").asText());
                return last;
            }
            announce(newer);
            return newer;
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    /** A node that starts without a majority may have stored an earlier version than the last. */
    private static boolean isOutdated(JsonNode event, JsonNode last) {
        JsonNode document = document(event);
        return document.path("from_disk").asBoolean()
                && document.path("revision").asLong()
                        < document(last).path("revision").asLong();
    }

    private static CommandFailure interrupted(InterruptedException e) {
        Thread.currentThread().interrupt();
        return new CommandFailure(ExitCode.FAILED, "interrupted", e);
    }

    /** Replaces what has not been taken yet. Called by one thread. */
    private void offer(JsonNode event) {
        newest.clear();
        newest.add(event);
    }

    /** Follows the document, through another connection after each failure. */
    private void followAlways() {
        Duration pause = FIRST_PAUSE;
        String last = "";
        do {
            try {
                follow(connect());
                last = "";
                pause = FIRST_PAUSE;
            } catch (CommandFailure failure) {
                String problem = String.valueOf(failure.getMessage());
                if (!problem.equals(last)) {
                    note(problem + "; trying again");
                }
                last = problem;
                pause = longer(pause);
            }
        } while (pause(pause));
    }

    private static Duration longer(Duration pause) {
        Duration twice = pause.multipliedBy(2);
        return twice.compareTo(LONGEST_PAUSE) < 0 ? twice : LONGEST_PAUSE;
    }

    /** Waits. Returns false if this command ends meanwhile. */
    private boolean pause(Duration pause) {
        try {
            return !ended.await(pause.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private void follow(NodeClient client) {
        String path = new RequestPath("/config/watch")
                .with("name", name)
                .with("active", true)
                .toString();
        client.followUntil(path, (type, event) -> {
            offer(event);
            return once;
        });
    }

    private static JsonNode document(JsonNode event) {
        return event.path(event.has("documents") ? "documents" : "published").path(0);
    }

    /** Says what is special about a document that has arrived. */
    private void announce(JsonNode event) {
        JsonNode document = document(event);
        if (document.isMissingNode()) {
            failed("no document '" + name + "': " + file + " stays as it is");
        } else if (document.path("from_disk").asBoolean()) {
            note("no majority answers: this is version "
                    + document.path("version").asText() + " of '" + name
                    + "', which the node stored "
                    + TimeSpan.show(document.path("age_ms").asLong()) + " ago");
        }
    }

    /**
     * Writes a document if the file differs, and runs the command then. Returns the exit code.
     */
    private int written(SyncedFile target, JsonNode event) {
        JsonNode document = document(event);
        if (document.isMissingNode()) {
            return ExitCode.FAILED;
        }
        try {
            boolean changed = target.write(KvText.bytes(document, "content"));
            obstacle = "";
            if (!changed) {
                return ExitCode.OK;
            }
            ObjectNode done = JsonNodeFactory.instance
                    .objectNode()
                    .put("name", name)
                    .put("version", document.path("version").asLong())
                    .put("file", file.toString());
            print(done, json -> List.of("wrote " + file + ", version " + json.path("version")));
            @Nullable
            String problem = command.isEmpty()
                    ? null
                    : lastProblem(document.path("version").asText());
            if (problem == null || newest.isEmpty()) {
                target.handled();
            }
            return problem == null ? ExitCode.OK : failed(problem);
        } catch (IOException e) {
            String problem = cannotWrite(e);
            boolean known = obstacle.equals(problem);
            obstacle = problem;
            return known ? ExitCode.FAILED : failed(problem + (once ? "" : "; trying again"));
        }
    }

    private String cannotWrite(IOException e) {
        return "cannot write " + (file.toString().isEmpty() ? "the document" : file) + ": " + FileErrors.text(e);
    }

    /** Ends the command with {@code --once}; else the next version may do better. */
    private int failed(String why) {
        if (once) {
            throw new CommandFailure(ExitCode.FAILED, why);
        }
        note(why);
        return ExitCode.FAILED;
    }

    /**
     * Runs the command until it succeeds, a newer document waits, or all retries are used. Returns
     * why the last run has failed.
     */
    private @Nullable String lastProblem(String version) {
        Duration pause = FIRST_PAUSE;
        for (int left = retries; ; left--) {
            @Nullable String failure = failure(version);
            if (failure == null) {
                return null;
            }
            String problem = command.get(0) + " " + failure;
            if (left == 0 || !newest.isEmpty()) {
                return problem;
            }
            note(problem + "; trying again");
            if (!pause(pause)) {
                return problem;
            }
            pause = longer(pause);
        }
    }

    /** Runs the command once. Its output goes where that of this command goes. */
    private @Nullable String failure(String version) {
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectOutput(ProcessBuilder.Redirect.INHERIT)
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        ProgramLease.restoreLocale(builder.environment());
        builder.environment().put("MURMURATION_CONFIG_FILE", file.toString());
        builder.environment().put("MURMURATION_CONFIG_VERSION", version);
        try {
            Process process = builder.start();
            process.getOutputStream().close();
            if (process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                return process.exitValue() == 0 ? null : "ended with exit code " + process.exitValue();
            }
            // A shell does not pass on the signal.
            process.descendants().forEach(ProcessHandle::destroy);
            process.destroy();
            if (!process.waitFor(STOP_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly();
            }
            return "was stopped after " + TimeSpan.show(timeout.toMillis());
        } catch (IOException e) {
            return "cannot be run: " + e.getMessage();
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }
}
