package io.murmuration.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.agent.AgentMain;
import io.murmuration.agent.cli.Murmuration;
import io.murmuration.agent.demo.FreePorts;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import picocli.CommandLine;

/** A cluster of processes with keys, and the command line that a user has for it. */
final class SecuredNodes {

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /** A new JVM shares the processors with those of other tests. */
    private static final Duration START = Duration.ofMinutes(3);

    private static final Pattern UP =
            Pattern.compile("is up: gossip ([^ ,]+)(?:, agreement ([^ ,]+))?, management ([^ ,]+),", Pattern.MULTILINE);

    /** What a command has printed, and its exit code. */
    record Result(int code, String out, String err) {}

    /** Where a node listens. */
    record Ports(int gossip, int raft, String http) {}

    private final Path folder;
    private final Map<String, JavaProcess> running = new LinkedHashMap<>();

    SecuredNodes(Path folder) {
        this.folder = folder;
    }

    Path folder() {
        return folder;
    }

    static List<Integer> ports(int count) throws IOException {
        return FreePorts.find(count, new SplittableRandom(System.nanoTime()));
    }

    /** Runs a command of a user in this process. */
    static Result run(String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        CommandLine line = Murmuration.commandLine();
        line.setOut(new PrintWriter(out, true));
        line.setErr(new PrintWriter(err, true));
        int code = line.execute(arguments);
        return new Result(code, out.toString().strip(), err.toString().strip());
    }

    /** Runs a command at a node with the keys of a file. */
    Result ask(String node, String keys, String... command) {
        List<String> all = new ArrayList<>(List.of(command));
        int options = all.indexOf("--") < 0 ? all.size() : all.indexOf("--");
        all.addAll(
                options,
                List.of(
                        "--http",
                        ports(node).http(),
                        "--keys",
                        folder.resolve(keys).toString()));
        return run(all.toArray(String[]::new));
    }

    /** Starts a node, and waits until it is up. */
    void start(String name, String... options) throws IOException {
        begin(name, options);
        ports(name);
    }

    /** Starts a node with another heap than that of tests, and waits until it is up. */
    void startWithHeap(String name, String heap, String... options) throws IOException {
        Program usual = Program.ofThisProcess("this");
        begin(name, new Program(usual.name(), usual.classPath(), List.of("-Xmx" + heap), usual.lockClient()), options);
        ports(name);
    }

    /** Starts a node without waiting. */
    void begin(String name, String... options) throws IOException {
        begin(name, Program.ofThisProcess("this"), options);
    }

    void begin(String name, Program program, String... options) throws IOException {
        Path own = Files.createDirectories(folder.resolve("node-" + name));
        List<String> arguments = new ArrayList<>(List.of(AgentMain.class.getName(), "node"));
        arguments.addAll(List.of(options));
        arguments.addAll(List.of("--run-dir", folder.resolve("run").toString(), "--http", "127.0.0.1:0"));
        JavaProcess process = new JavaProcess(name, own, arguments);
        Files.deleteIfExists(process.log());
        running.put(name, process);
        process.start(program, List.of());
    }

    JavaProcess process(String name) {
        JavaProcess process = running.get(name);
        if (process == null) {
            throw new IllegalArgumentException("no node " + name);
        }
        return process;
    }

    /** Waits until a node has ended by itself, and returns what it has printed. */
    String awaitEnd(String name) throws IOException {
        Awaitility.await("node " + name + " ends")
                .atMost(PATIENCE)
                .until(() -> !process(name).isAlive());
        return log(name);
    }

    String log(String name) throws IOException {
        Path log = process(name).log();
        return Files.exists(log) ? Files.readString(log, StandardCharsets.UTF_8) : "";
    }

    void awaitLog(String name, String text) {
        Awaitility.await()
                .atMost(PATIENCE)
                .untilAsserted(() -> assertThat(log(name)).contains(text));
    }

    /** Waits until a node is up, and returns where it listens. */
    Ports ports(String name) {
        String log = Awaitility.await("node " + name + " is up").atMost(START).until(() -> log(name), UP.asPredicate());
        MatchResult up = UP.matcher(log).results().findFirst().orElseThrow();
        return new Ports(port(up.group(1)), up.group(2) == null ? 0 : port(up.group(2)), up.group(3));
    }

    private static int port(String address) {
        return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    }

    /** Returns a figure that a node counts. */
    long figure(String node, String name) {
        return figures(node).path(name).asLong();
    }

    JsonNode figures(String node) {
        try {
            return new ObjectMapper().readTree(http(node).get("/stats")).path("figures");
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns plain access to the endpoint of a node, as user admin. */
    PlainHttps http(String node) {
        return new PlainHttps(ports(node).http(), folder.resolve("admin.keys"));
    }

    void stop(String name) throws InterruptedException {
        JavaProcess process = running.remove(name);
        if (process != null && !process.terminate(PATIENCE.toMillis())) {
            process.kill();
        }
    }

    void close() throws InterruptedException {
        for (JavaProcess process : running.values()) {
            process.kill();
        }
    }
}
