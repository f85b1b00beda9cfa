package io.murmuration.agent.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import io.murmuration.agent.node.ConsensusOptions;
import io.murmuration.agent.node.NodeOptions;
import io.murmuration.agent.node.NodeProcess;
import io.murmuration.management.internal.node.HostPort;
import io.murmuration.management.internal.node.RunDirectory;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The commands of configuration against a real cluster of one node. */
@Tag("process")
@Tag("operation")
class ConfigCommandsTest {

    private static final HostPort ANYWHERE = new HostPort("127.0.0.1", 0);

    @TempDir
    private static Path folder;

    @TempDir
    private Path files;

    private static NodeProcess node;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @BeforeAll
    static void start() throws Exception {
        ConsensusOptions alone = new ConsensusOptions(null, true, 1, ANYWHERE, List.of());
        NodeOptions options = new NodeOptions(
                "alpha", "config", ANYWHERE, null, List.of(), Map.of("zone", "b"), "fast", null, false, null, alone);
        node = NodeProcess.start(options, new NodeProcess.Http(ANYWHERE, false), new RunDirectory(folder));
        node.coordination()
                .orElseThrow()
                .kv()
                .within(Duration.ofSeconds(60))
                .put("ready", "yes")
                .toCompletableFuture()
                .get(60, TimeUnit.SECONDS);
    }

    @AfterAll
    static void stop() {
        node.leave();
        node.awaitEnd();
    }

    private int run(String... arguments) {
        out.getBuffer().setLength(0);
        err.getBuffer().setLength(0);
        CommandLine line = Murmuration.commandLine(arguments);
        line.setOut(new PrintWriter(out, true));
        line.setErr(new PrintWriter(err, true));
        List<String> all = new ArrayList<>(List.of(arguments));
        int end = all.contains("--") ? all.indexOf("--") : all.size();
        all.addAll(end, List.of("--http", node.run().http()));
        return line.execute(all.toArray(String[]::new));
    }

    private String output(String... arguments) {
        int exitCode = run(arguments);
        assertThat(exitCode).as(err.toString()).isEqualTo(ExitCode.OK);
        return out.toString().stripTrailing();
    }

    private static void await(Callable<Boolean> condition) {
        Awaitility.await().atMost(Duration.ofSeconds(60)).until(condition);
    }

    private static String read(Path file) throws Exception {
        return Files.exists(file) ? Files.readString(file) : "";
    }

    @Test
    void aDocumentThatFailsItsSchemaIsRefusedWithThePath() {
        output("config", "set", "pool.schema.json", "{\"properties\": {\"size\": {\"type\": \"integer\"}}}");

        assertThat(run("config", "set", "pool", "{\"size\": \"many\"}")).isEqualTo(ExitCode.FAILED);

        assertThat(err.toString())
                .isEqualTo("murmuration: document 'pool' is not published: /size: string found, integer expected"
                        + System.lineSeparator());
        assertThat(run("config", "get", "pool")).isEqualTo(ExitCode.FAILED);
    }

    @Test
    void aDifferenceIsReadable() {
        output("config", "set", "limits", "{\"max\": 3}");
        output("config", "set", "limits", "{\"max\": 4}");
        output("config", "remove", "limits");

        assertThat(output("config", "diff", "limits", "1", "2")).isEqualTo("version 1 -> 2\n  /max: 3 -> 4");
        assertThat(output("config", "diff", "limits")).startsWith("version 2 -> 3\n");
        assertThat(output("config", "diff", "limits", "2", "2")).endsWith("no difference");
        assertThat(run("config", "diff", "limits", "1", "9")).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains("version 9 of document 'limits' is not kept: 1 to 3 are");
    }

    @Test
    void aRolloutIsStartedChangedAndPromoted() {
        assertThat(output("config", "rollout", "start", "colour", "blue", "size", "2", "--tag", "zone=b"))
                .isEqualTo("rollout colour of colour, size to zone=b: alpha");
        assertThat(run("config", "set", "size", "3")).isEqualTo(ExitCode.FAILED);
        assertThat(output("config", "rollout", "change", "colour", "--percent", "100"))
                .isEqualTo("rollout colour of colour, size to 100 %: alpha");
        assertThat(output("config", "rollout", "list").lines()).hasSize(2);
        assertThat(output("config", "rollout", "promote", "colour")).isEqualTo("colour version 1\nsize version 1");
        assertThat(output("config", "get", "colour")).isEqualTo("blue");

        assertThat(run("config", "rollout", "abort", "colour")).isEqualTo(ExitCode.FAILED);
        assertThat(run("config", "rollout", "start", "colour", "red", "--to", "nobody"))
                .isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains("reaches nobody: live members are alpha");
        assertThat(run("config", "rollout", "start", "colour", "red")).isEqualTo(ExitCode.USAGE);
        assertThat(run("config", "rollout", "start", "colour", "red", "--percent", "0"))
                .isEqualTo(ExitCode.USAGE);
    }

    @Test
    void syncWritesTheFileOnceAndRunsTheCommandOnlyAfterAChange() throws Exception {
        output("config", "set", "motd", "hello");
        Path file = files.resolve("motd");
        Path ran = files.resolve("ran");
        String[] sync = {
            "config",
            "sync",
            "motd",
            file.toString(),
            "--once",
            "--",
            "sh",
            "-c",
            "echo \"$MURMURATION_CONFIG_VERSION\" >> " + ran
        };

        assertThat(output(sync)).isEqualTo("wrote " + file + ", version 1");
        assertThat(output(sync)).isEmpty();

        assertThat(read(file)).isEqualTo("hello");
        assertThat(read(ran)).isEqualTo("1\n");
        assertThat(files.toFile().list()).containsExactlyInAnyOrder("motd", "ran");
        assertThat(run("config", "sync", "missing", file.toString(), "--once")).isEqualTo(ExitCode.FAILED);
        assertThat(run("config", "sync", "motd", files.resolve("no/folder").toString(), "--once"))
                .isEqualTo(ExitCode.USAGE);
    }

    @Test
    void syncRefusesWhatIsNoFileAndLeavesNothing() throws Exception {
        output("config", "set", "target", "new");
        Path inside = Files.createDirectory(files.resolve("etc"));

        assertThat(run("config", "sync", "target", "", "--once")).isEqualTo(ExitCode.USAGE);
        assertThat(err).hasToString("murmuration: cannot write the document: the name of the file is empty\n");
        assertThat(run("config", "sync", "target", inside.toString(), "--once")).isEqualTo(ExitCode.USAGE);
        assertThat(err).hasToString("murmuration: cannot write " + inside + ": this is a folder\n");
        String nowhere = files.resolve("nodir/x.json").toString();
        assertThat(run("config", "sync", "target", nowhere, "--once")).isEqualTo(ExitCode.USAGE);
        assertThat(err)
                .hasToString("murmuration: cannot write " + nowhere + ": " + files.resolve("nodir")
                        + ": no such file or directory\n");

        assertThat(files.toFile().list()).containsExactly("etc");
        assertThat(inside).isEmptyDirectory();
        assertThat(Path.of("").toAbsolutePath().getParent().toFile().list())
                .noneMatch(name -> name.endsWith(".changed"));
    }

    @Test
    void aFileThatCannotBeReplacedLeavesNothing() throws Exception {
        Path file = files.resolve("late");
        SyncedFile synced = new SyncedFile(file);
        Files.createDirectories(file.resolve("in the way"));

        assertThatThrownBy(() -> synced.write(new byte[] {1})).isInstanceOf(IOException.class);

        assertThat(files.toFile().list()).containsExactly("late");
    }

    @Test
    void missingDocumentsAreErrorsForProgramsToo() throws Exception {
        ObjectMapper mapper = new ObjectMapper();
        String file = files.resolve("x.json").toString();
        for (String[] command : new String[][] {
            {"config", "get", "nosuch", "--json"},
            {"config", "history", "nosuch", "--json"},
            {"config", "remove", "nosuch", "--json"},
            {"config", "sync", "nosuch", file, "--once", "--json"}
        }) {
            assertThat(run(command)).isEqualTo(ExitCode.FAILED);
            JsonNode error = mapper.readTree(out.toString());
            assertThat(error.path("error").asText()).startsWith("no document 'nosuch'");
            assertThat(error.path("exit_code").asInt()).isEqualTo(ExitCode.FAILED);
        }
        assertThat(run("config", "get", "nosuch", "--json")).isEqualTo(ExitCode.FAILED);
        assertThat(mapper.readTree(out.toString()).path("documents")).isEmpty();
    }

    @Test
    void syncKeepsModeAndLinkOfTheFile() throws Exception {
        output("config", "set", "secret", "new");
        Path file = Files.writeString(files.resolve("real"), "old");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
        Path link = Files.createSymbolicLink(files.resolve("link"), file);

        output("config", "sync", "secret", link.toString(), "--once");

        assertThat(link).isSymbolicLink().hasContent("new");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-r-----");
    }

    @Test
    void syncRunsACommandThatFailsAgain() throws Exception {
        output("config", "set", "flaky", "1");
        Path file = files.resolve("flaky");
        String secondTime = "test -e " + files + "/tried || { touch " + files + "/tried; exit 7; }";

        output("config", "sync", "flaky", file.toString(), "--once", "--", "sh", "-c", secondTime);
        assertThat(err.toString()).contains("sh ended with exit code 7; trying again");

        output("config", "set", "flaky", "2");
        assertThat(run(
                        "config",
                        "sync",
                        "flaky",
                        file.toString(),
                        "--once",
                        "--retries",
                        "0",
                        "--timeout",
                        "100ms",
                        "--",
                        "sleep",
                        "60"))
                .isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains("sleep was stopped after 100ms");
    }

    @Test
    void aChangeIsHandledAfterACrashBetweenTheFileAndTheCommand() throws Exception {
        SyncedFile file = new SyncedFile(files.resolve("limits"));
        assertThat(file.write(new byte[] {1})).isTrue();

        SyncedFile afterACrash = new SyncedFile(files.resolve("limits"));

        assertThat(afterACrash.write(new byte[] {1})).isTrue();
        afterACrash.handled();
        assertThat(afterACrash.write(new byte[] {1})).isFalse();
    }

    @Test
    void aLinkIsFollowedToAFileThatDoesNotExistYetAndWhenItChanges() throws Exception {
        Path link = Files.createSymbolicLink(files.resolve("link"), Path.of("first"));
        SyncedFile file = new SyncedFile(link);
        assertThat(file.write(new byte[] {'1'})).isTrue();
        assertThat(link).isSymbolicLink();
        assertThat(files.resolve("first")).hasContent("1");

        Files.delete(link);
        Files.createSymbolicLink(link, Path.of("second"));

        assertThat(file.write(new byte[] {'1'})).isTrue();
        assertThat(files.resolve("second")).hasContent("1");
        Files.createSymbolicLink(files.resolve("loop"), Path.of("loop"));
        assertThatThrownBy(() -> new SyncedFile(files.resolve("loop")))
                .hasMessageContaining("leads through more than 40 symbolic links");
    }

    /** Writes a file that is a mount point, as in a container. */
    static final class Mounted {

        private Mounted() {}

        public static void main(String[] arguments) throws Exception {
            new SyncedFile(Path.of(arguments[0])).write(arguments[1].getBytes(StandardCharsets.UTF_8));
        }
    }

    @Test
    void aFileThatIsMountedByItselfIsOverwritten() throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/unshare")) && exitCode("unshare", "-rm", "true") == 0);
        Path outside = Files.writeString(files.resolve("outside"), "a long old content");
        Path inside = Files.createFile(files.resolve("inside"));
        String mount = "mount --bind \"$0\" \"$1\" && shift && exec \"$@\"";
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String libraries = System.getProperty("java.class.path");

        assertThat(exitCode(
                        "unshare",
                        "-rm",
                        "sh",
                        "-c",
                        mount,
                        outside.toString(),
                        inside.toString(),
                        java,
                        "-cp",
                        libraries,
                        Mounted.class.getName(),
                        inside.toString(),
                        "new"))
                .isZero();

        assertThat(outside).hasContent("new");
    }

    private static int exitCode(String... command) throws Exception {
        return new ProcessBuilder(command).inheritIO().start().waitFor();
    }

    @Test
    void syncWritesAFileLaterThatCannotBeWrittenNow() throws Exception {
        output("config", "set", "later", "old");
        Path file = files.resolve("later");
        Thread sync = new Thread(() -> run("config", "sync", "later", file.toString()));
        sync.start();
        try {
            await(() -> read(file).equals("old"));
            Files.delete(file);
            Path obstacle = Files.createDirectories(file.resolve("obstacle"));
            new ConfigCommandsTest().output("config", "set", "later", "new");
            await(() -> err.toString().contains("cannot write " + file));
            Files.delete(obstacle);
            Files.delete(file);
            await(() -> Files.isRegularFile(file) && read(file).equals("new"));
        } finally {
            sync.interrupt();
            sync.join();
        }
    }

    @Test
    void syncRestoresAFileThatSomebodyElseHasChangedOrRemoved() throws Exception {
        output("config", "set", "kept", "right");
        Path file = files.resolve("kept");
        Thread sync = new Thread(() -> run("config", "sync", "kept", file.toString()));
        sync.start();
        try {
            await(() -> read(file).equals("right"));
            Files.delete(file);
            await(() -> Files.exists(file) && read(file).equals("right"));
            Files.writeString(file, "wrong");
            await(() -> read(file).equals("right"));
        } finally {
            sync.interrupt();
            sync.join();
        }
    }

    @Test
    void syncNeverGoesBackToAnEarlierVersionThatANodeHasStored() throws Exception {
        Path log = files.resolve("log");
        List<String> events = List.of(
                "\"version\": 5, \"revision\": 9, \"content\": \"five \"",
                "\"version\": 4, \"revision\": 8, \"content\": \"four \", \"from_disk\": true, \"age_ms\": 7",
                "\"version\": 6, \"revision\": 10, \"content\": \"six \"");
        StringWriter notes = new StringWriter();
        List<Callable<Boolean>> before = List.of(
                () -> true,
                () -> read(log).equals("five "),
                () -> notes.toString().contains("no majority answers"));
        AtomicInteger requests = new AtomicInteger();
        HttpServer mock = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 5);
        mock.createContext("/config/watch", exchange -> {
            int request = requests.getAndIncrement();
            if (request < events.size()) {
                await(before.get(request));
                exchange.sendResponseHeaders(200, 0);
                String event = "event: current\ndata: {\"documents\": [{" + events.get(request) + "}]}\n\n";
                exchange.getResponseBody().write(event.getBytes(StandardCharsets.UTF_8));
            } else {
                exchange.sendResponseHeaders(503, -1);
            }
            exchange.close();
        });
        mock.start();
        CommandLine line = Murmuration.commandLine();
        line.setErr(new PrintWriter(notes, true));
        String url = "http://127.0.0.1:" + mock.getAddress().getPort();
        String file = files.resolve("limits").toString();
        Thread sync = new Thread(() -> line.execute(
                "config", "sync", "limits", file, "--http", url, "--", "sh", "-c", "cat " + file + " >>" + log));
        sync.start();
        try {
            await(() -> read(log).endsWith("six "));
            assertThat(read(log)).isEqualTo("five six ");
        } finally {
            sync.interrupt();
            sync.join();
            mock.stop(0);
        }
    }

    @Test
    void aCommandThatFailedRunsAgainForANewerVersionWithTheSameContent() throws Exception {
        output("config", "set", "same", "1");
        String[] sync = {
            "config",
            "sync",
            "same",
            files.resolve("same").toString(),
            "--retries",
            "1000000",
            "--",
            "sh",
            "-c",
            "test -e " + files + "/repaired && touch " + files + "/done"
        };
        Thread thread = new Thread(() -> run(sync));
        thread.start();
        try {
            await(() -> err.toString().contains("exit code 1; trying again"));
            new ConfigCommandsTest().output("config", "set", "same", "1");
            await(() -> err.toString().contains("exit code 1" + System.lineSeparator()));
            Files.createFile(files.resolve("repaired"));
            await(() -> Files.exists(files.resolve("done")));
        } finally {
            thread.interrupt();
            thread.join();
        }
    }

    @Test
    void aCommandThatTakesTooLongIsStoppedWithItsChildren() throws Exception {
        output("config", "set", "slow", "1");
        Path started = Files.createFile(files.resolve("started"));
        String command = "sleep 3600 & echo $! >> " + started + "; wait";
        String file = files.resolve("slow").toString();

        run("config", "sync", "slow", file, "--once", "--timeout", "1s", "--retries", "1", "--", "sh", "-c", command);

        for (String child : Files.readAllLines(started)) {
            await(() -> ProcessHandle.of(Long.parseLong(child))
                    .filter(ProcessHandle::isAlive)
                    .isEmpty());
        }
    }

    @Test
    void syncFollowsEachChangeAndRollouts() throws Exception {
        output("config", "set", "colour-of-file", "red");
        Path file = files.resolve("colour");
        Thread sync = new Thread(() -> run("config", "sync", "colour-of-file", file.toString()));
        sync.start();
        try {
            await(() -> read(file).equals("red"));
            ConfigCommandsTest other = new ConfigCommandsTest();
            other.output("config", "rollout", "start", "colour-of-file", "blue", "--to", "alpha");
            await(() -> read(file).equals("blue"));
            other.output("config", "rollout", "abort", "colour-of-file");
            await(() -> read(file).equals("red"));
        } finally {
            sync.interrupt();
            sync.join();
        }
    }
}
