package io.murmuration.lab.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.MurmurationClient;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles and runs the first projects of {@code docs/start}, as they are printed there. */
@Tag("process")
class QuickStartTest {

    private static final Pattern START =
            Pattern.compile("(?m)^NODE=(\\w+) PORT=(\\d+) java -cp 'target/classes:target/dependency/\\*' Main$");
    private static final Pattern COUNTED = Pattern.compile("\\w+ counted to \\d+|ann has \\d+ items");
    private static final Pattern WORKS = Pattern.compile("\\w+ works on the report|the till serves ann");

    /** Three JVMs start while other tests of the suite run Maven. */
    private static final long PATIENCE_SECONDS = 180;

    private final Documents documents = Documents.ofProject();
    private final List<Node> nodes = new ArrayList<>();

    @TempDir
    private Path folder;

    private String page = "";

    /** A process and the lines that it has printed. */
    private record Node(Process process, BlockingQueue<String> lines) {

        /** Returns the number in the next line that has a count. */
        long awaitCount() throws InterruptedException {
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
            List<String> before = new ArrayList<>();
            String line = lines.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
            while (line != null && !COUNTED.matcher(line).matches()) {
                before.add(line);
                line = lines.poll(end - System.nanoTime(), TimeUnit.NANOSECONDS);
            }
            assertThat(line).as("the node counts after " + before).isNotNull();
            return Long.parseLong(line.replaceAll("\\D", ""));
        }

        void kill() throws InterruptedException {
            process.destroyForcibly();
            assertThat(process.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS)).isTrue();
        }
    }

    @AfterEach
    void killAll() throws InterruptedException {
        for (Node node : nodes) {
            node.kill();
        }
    }

    /** Starts the three nodes of a page, and waits until each has counted. */
    private void startAll(String name) throws Exception {
        page = documents.read(name);
        List<MatchResult> starts = START.matcher(page).results().toList();
        assertThat(starts).extracting(start -> start.group(1)).containsExactly("alpha", "beta", "gamma");
        useFreePorts(starts);
        compile();

        for (MatchResult start : START.matcher(page).results().toList()) {
            nodes.add(start(start.group(1), start.group(2)));
        }
        for (Node node : nodes) {
            node.awaitCount();
        }
    }

    @Test
    @Tag("release")
    void theTillMovesAndTheCartKeepsItsItemsWhenANodeIsKilled() throws Exception {
        startAll("docs/start/first-actors.md");
        Node till = worker(nodes);
        long before = till.awaitCount();

        till.kill();

        List<Node> others = nodes.stream().filter(node -> !node.equals(till)).toList();
        others.forEach(node -> node.lines().clear());
        assertThat(worker(others).awaitCount()).isGreaterThan(before);
    }

    @Test
    @Tag("release")
    void threeNodesCountAndTheJobMovesWhenItsNodeIsKilled() throws Exception {
        startAll("docs/start/first-cluster.md");

        String address = "127.0.0.1:"
                + START.matcher(page).results().findFirst().orElseThrow().group(2);
        try (MurmurationClient client = MurmurationClient.connect(address)) {
            assertThat(client.kv().get("count").toCompletableFuture().get(PATIENCE_SECONDS, TimeUnit.SECONDS))
                    .isPresent();
        }

        Node worker = worker(nodes);
        worker.kill();
        List<Node> others = new ArrayList<>(nodes);
        others.remove(worker);
        others.forEach(node -> node.lines().clear());
        assertThat(others).contains(worker(others));
        for (Node node : others) {
            node.awaitCount();
        }
    }

    /** Returns the node that works on the report, or has the till. */
    private static Node worker(List<Node> among) throws InterruptedException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
        while (System.nanoTime() - end < 0) {
            for (Node node : among) {
                String line = node.lines().poll(100, TimeUnit.MILLISECONDS);
                if (line != null && WORKS.matcher(line).matches()) {
                    return node;
                }
            }
        }
        throw new AssertionError("no node works on the report");
    }

    /** Replaces the ports that the page prints, in the settings and in the commands. */
    private void useFreePorts(List<MatchResult> starts) throws IOException {
        List<Closeable> taken = new ArrayList<>();
        for (MatchResult start : starts) {
            int port = freePort(taken);
            assertThat(page).contains("127.0.0.1:" + start.group(2));
            page = page.replace(start.group(2), Integer.toString(port));
        }
        for (Closeable socket : taken) {
            socket.close();
        }
    }

    /** Returns a port that is free for UDP and for TCP. */
    private static int freePort(List<Closeable> taken) throws IOException {
        while (true) {
            ServerSocket stream = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
            taken.add(stream);
            try {
                taken.add(new DatagramSocket(stream.getLocalPort(), InetAddress.getLoopbackAddress()));
                return stream.getLocalPort();
            } catch (BindException takenForUdp) {
                // The next port is another one.
            }
        }
    }

    private void compile() throws IOException {
        Map<String, String> files = Documents.files(page);
        Path classes = Files.createDirectories(folder.resolve("target/classes"));
        Files.writeString(classes.resolve("application.conf"), files.get("src/main/resources/application.conf"));
        Path main = Files.writeString(folder.resolve("Main.java"), files.get("src/main/java/Main.java"));
        int failed = ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, "-proc:none", "-cp", classPath(), "-d", classes.toString(), main.toString());
        assertThat(failed).as("javac, whose messages are above").isZero();
    }

    private Node start(String name, String port) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx128m"));
        command.add("-Dmurmuration.consensus.raft.segment-size=1MiB");
        command.addAll(List.of("-cp", folder.resolve("target/classes") + File.pathSeparator + classPath(), "Main"));
        ProcessBuilder starting =
                new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true);
        starting.environment().put("NODE", name);
        starting.environment().put("PORT", port);
        starting.environment().remove("SEEDS");
        Process process = starting.start();
        BlockingQueue<String> lines = new LinkedBlockingQueue<>();
        BufferedReader output = process.inputReader();
        Thread reader = new Thread(() -> output.lines().forEach(lines::add), "output of a node");
        reader.setDaemon(true);
        reader.start();
        return new Node(process, lines);
    }

    private static String classPath() {
        List<String> entries = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            entries.add(Path.of(entry).toAbsolutePath().toString());
        }
        return String.join(File.pathSeparator, entries);
    }
}
