package io.murmuration.agent.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.gossip.topic.Note;
import io.murmuration.security.internal.Daemons;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * One run of a program for an event or a query. What the sender has chosen reaches it only as
 * standard input and in the environment, never as an argument.
 */
final class HandlerProgram {

    /** How long the output is awaited after the program's end: a child may keep it open. */
    private static final long OUTPUT_MILLIS = 1_000;

    private final NodeClient client;
    private final List<String> program;
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();

    HandlerProgram(NodeClient client, List<String> program) {
        this.client = client;
        this.program = program;
    }

    /** Runs it with the output of this process. Returns why it has failed; empty if it has not. */
    String handle(JsonNode event) {
        return run(event, "MURMURATION_EVENT", Redirect.INHERIT, Duration.ofMillis(Long.MAX_VALUE));
    }

    /** Does the same within a time, and keeps its {@link #output}. */
    String answer(JsonNode query, Duration timeout) {
        return run(query, "MURMURATION_QUERY", Redirect.PIPE, timeout);
    }

    byte[] output() {
        return output.toByteArray();
    }

    private String run(JsonNode message, String variable, Redirect out, Duration timeout) {
        ProcessBuilder builder = new ProcessBuilder(program).redirectOutput(out).redirectError(Redirect.INHERIT);
        Map<String, String> environment = builder.environment();
        ProgramLease.restoreLocale(environment);
        client.tell(environment);
        environment.put(variable, message.path("name").asText());
        environment.put("MURMURATION_SENDER", KvText.shown(message, "sender"));
        environment.put("MURMURATION_LAMPORT_TIME", message.path("lamport_time").asText());
        try (Watchdog watchdog = Watchdog.start()) {
            Process process = watchdog.run(builder);
            Thread hook = new Thread(() -> PlainProgram.stop(process));
            Runtime.getRuntime().addShutdownHook(hook);
            try {
                return await(process, KvText.bytes(message, "payload"), timeout);
            } finally {
                kill(process);
                forget(hook);
            }
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.FAILED, "cannot run " + program.get(0) + ": " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandFailure(ExitCode.FAILED, "interrupted", e);
        }
    }

    private String await(Process process, byte[] payload, Duration timeout) throws InterruptedException {
        try (OutputStream in = process.getOutputStream()) {
            in.write(payload); // fits a pipe
        } catch (IOException unread) {
            // The program has ended, or does not want its input.
        }
        Thread reader = Daemons.create("handler-output", () -> read(process));
        reader.start();
        if (!process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
            return "the program was killed after " + TimeSpan.show(timeout.toMillis());
        }
        reader.join(OUTPUT_MILLIS);
        if (output.size() > Note.MAX_BYTES) {
            return "the program printed more than " + Note.MAX_BYTES + " bytes, the limit of an answer";
        }
        return process.exitValue() == 0 ? "" : "the program ended with exit code " + process.exitValue();
    }

    private void read(Process process) {
        try (InputStream in = process.getInputStream()) {
            for (int next = in.read(); next >= 0; next = in.read()) {
                output.write(next);
                if (output.size() > Note.MAX_BYTES) {
                    kill(process);
                    return;
                }
            }
        } catch (IOException killed) {
            // The reason for that is the result.
        }
    }

    private static void kill(Process process) {
        if (process.isAlive()) {
            List<ProcessHandle> children = process.descendants().toList();
            process.toHandle().destroyForcibly();
            children.forEach(ProcessHandle::destroyForcibly);
        }
    }

    private static void forget(Thread hook) {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException ending) {
            // The hook runs.
        }
    }
}
