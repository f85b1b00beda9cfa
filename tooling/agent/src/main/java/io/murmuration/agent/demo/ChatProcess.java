package io.murmuration.agent.demo;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.security.internal.Daemons;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One chat node in its own process, controlled through its standard input and output. */
final class ChatProcess {

    private static final String MAIN = "io.murmuration.agent.AgentMain";
    private static final String EVENT = "@event ";
    private static final List<String> PASSED_ON =
            List.of("-XX:SharedArchiveFile", "-Xshare", "-Xlog:disable", "--sun-misc-unsafe", "--enable-native");

    private static final ObjectMapper JSON = new ObjectMapper();

    private final String name;
    private final int run;
    private final Process process;
    private final Writer typed;
    private final Thread reader;
    private int sent;
    private boolean typing = true;

    private ChatProcess(String name, int run, Process process, Timeline timeline) {
        this.name = name;
        this.run = run;
        this.process = process;
        this.typed = new OutputStreamWriter(process.getOutputStream(), StandardCharsets.UTF_8);
        this.reader = Daemons.create("reader-" + name + "-" + run, () -> read(timeline));
    }

    /**
     * Starts a node with the Java and the class path of this process.
     *
     * @param run number of this process of the node, from 1
     * @param arguments arguments of {@code murmuration chat}
     * @param folder working directory, which also gets the log
     */
    static ChatProcess start(String name, int run, List<String> arguments, Path folder, Timeline timeline)
            throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx128m"));
        for (String option : ManagementFactory.getRuntimeMXBean().getInputArguments()) {
            if (PASSED_ON.stream().anyMatch(option::startsWith)) {
                command.add(option);
            }
        }
        command.addAll(List.of("-cp", absolute(System.getProperty("java.class.path")), MAIN, "chat"));
        command.addAll(arguments);
        Path log = folder.resolve(name + ".log");
        // Until the JVM runs and has something to say, this is all that there is to read.
        Files.writeString(
                log,
                Instant.now() + " starting: " + String.join(" ", command) + "\n",
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
        Process process = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
        ChatProcess started = new ChatProcess(name, run, process, timeline);
        started.reader.start();
        return started;
    }

    private static String absolute(String classPath) {
        List<String> entries = new ArrayList<>();
        for (String entry : classPath.split(File.pathSeparator, -1)) {
            entries.add(Path.of(entry).toAbsolutePath().toString());
        }
        return String.join(File.pathSeparator, entries);
    }

    private void read(Timeline timeline) {
        try (BufferedReader lines =
                new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            @Nullable String line;
            while ((line = lines.readLine()) != null) {
                if (line.startsWith(EVENT)) {
                    JsonNode fields = JSON.readTree(line.substring(EVENT.length()));
                    timeline.report(this, fields, ReportWords.of(name, fields));
                } else if (line.startsWith("! ")) {
                    timeline.tell(name, line);
                }
            }
        } catch (JsonProcessingException e) {
            timeline.tell(name, "! printed an event that is not JSON: " + e.getOriginalMessage());
        } catch (IOException e) {
            timeline.tell(name, "! its output failed: " + e.getMessage());
        } finally {
            timeline.wake();
        }
    }

    String name() {
        return name;
    }

    int run() {
        return run;
    }

    long pid() {
        return process.pid();
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /** Returns how many messages were typed. */
    int sent() {
        return sent;
    }

    /** Returns whether the process still takes input: it has got no signal. */
    boolean isTyping() {
        return typing;
    }

    /** Types one line. */
    void type(String line) throws IOException {
        sent += line.startsWith("/") ? 0 : 1;
        typed.write(line + "\n");
        typed.flush();
    }

    /** Sends SIGTERM. The pipes stay open, so the process ends because of the signal only. */
    void terminate() {
        typing = false;
        process.toHandle().destroy();
    }

    /** Sends SIGKILL. */
    void kill() {
        typing = false;
        process.toHandle().destroyForcibly();
    }

    /** Waits for the end of the process; returns whether it has ended within {@code millis}. */
    boolean awaitEnd(long millis) throws InterruptedException {
        return process.waitFor(Math.max(0, millis), TimeUnit.MILLISECONDS);
    }

    /** Returns the exit code of a process that has ended. */
    int exitCode() {
        return process.exitValue();
    }
}
