package io.murmuration.lab.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.murmuration.agent.cli.ExitCode;
import io.murmuration.lab.LabMain;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

@Tag("real-time")
class MurmurationTest {

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int run(String... arguments) {
        CommandLine line = LabMain.commandLine(arguments);
        line.setOut(new PrintWriter(out, true));
        line.setErr(new PrintWriter(err, true));
        return line.execute(arguments);
    }

    @Test
    void helpListsCommandsAndExitCodes() {
        assertThat(run("--help")).isEqualTo(ExitCode.OK);

        assertThat(out.toString())
                .contains(
                        "node",
                        "members",
                        "simulate",
                        "kv",
                        "lease",
                        "config",
                        "raft",
                        "chat",
                        "demo",
                        "completion",
                        "help")
                .contains("Exit codes:", "3  no node was found")
                .doesNotContain("warm-up");
    }

    @Test
    void helpExplainsACommand() {
        assertThat(run("help", "simulate")).isEqualTo(ExitCode.OK);

        assertThat(out.toString()).contains("--split-minutes");
    }

    @Test
    void helpShowsWhatACommandNeeds() {
        assertThat(run("config", "rollout", "start", "--help")).isEqualTo(ExitCode.OK);
        assertThat(run("latch", "down", "--help")).isEqualTo(ExitCode.OK);
        assertThat(run("lock", "--help")).isEqualTo(ExitCode.OK);

        assertThat(out.toString())
                .contains("NAME CONTENT...", " --count=N")
                .contains("murmuration lock [OPTIONS] NAME -- COMMAND...", "murmuration lock (list | waits) [OPTIONS]")
                .doesNotContain("NAME CONTENT NAME CONTENT", "[--count=N]");
    }

    @Test
    void theVersionIsOneLine() {
        assertThat(run("--version")).isEqualTo(ExitCode.OK);

        assertThat(out.toString().lines()).hasSize(1).allMatch(line -> line.startsWith("murmuration "));
    }

    @Test
    void anUnknownCommandIsNamedWithTheKnownOnes() {
        assertThat(run("kv", "gte", "x")).isEqualTo(ExitCode.USAGE);

        assertThat(err.toString())
                .contains("`murmuration kv` has no command 'gte'; it has ", "get", "put", "did you mean get?");

        run("kv", "pt", "x");
        assertThat(err.toString()).contains("did you mean put?");
        run("version");
        assertThat(err.toString()).contains("did you mean --version?").doesNotContain("singleton or");
    }

    @Test
    void aTypedNameStaysInItsLine() {
        assertThat(run("kv", "a\u001b[2J\nb\u202e")).isEqualTo(ExitCode.USAGE);

        assertThat(err.toString()).startsWith("murmuration: `murmuration kv` has no command 'a\\u001b[2J\\nb\\u202e'");
    }

    @Test
    void theCompletionScriptSaysOnlyWhatIsTrue() {
        assertThat(run("completion")).isEqualTo(ExitCode.OK);

        assertThat(out.toString())
                .startsWith("#!/usr/bin/env bash\n# Completion for bash and zsh:  source <(murmuration completion)\n")
                .contains("complete ")
                .doesNotContain("YOUR_APP_HOME");
    }

    @Test
    void noCommandIsAUsageError() {
        assertThat(run()).isEqualTo(ExitCode.USAGE);

        assertThat(err.toString()).contains("murmuration help");

        assertThat(run("kv")).isEqualTo(ExitCode.USAGE);
        assertThat(err.toString().lines().filter(line -> line.contains("kv --help`")))
                .hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "nodes",
                "node --bind nowhere",
                "node --bind 127.0.0.1:65536",
                "node --seed 127.0.0.1:0",
                "node --log xml",
                "node --tag role",
                "node --http [::1",
                "members --node a --http b:1",
                "simulate --nodes 1",
                "simulate --nodes many",
                "simulate --loss 1",
                "simulate --minutes 0",
                "simulate --pauses long",
                "simulate --split-minutes -1",
                "simulate raft --seeds 5..1",
                "simulate raft --seeds many",
                "simulate raft --minutes -1",
                "demo --fast",
                "kv",
                "kv get",
                "kv get a --all",
                "kv get a --prefix --range-end b",
                "kv get a --max-age 5s",
                "kv get a --mode fresh",
                "kv get a --at-least 5 --mode lease",
                "kv put a",
                "kv put a b --if-absent --sequential",
                "kv del",
                "kv watch a --revision -1",
                "lease grant soon",
                "config",
                "config get",
                "config get a --prefix --at 2",
                "config set a",
                "config set a 1 b",
                "config set a 1 b 2 --if-version 3",
                "config rollback a b",
                "config watch",
                "lease revoke",
                "raft",
                "raft autopilot",
                "raft transfer",
                "node --memory --data d"
            })
    void anInvalidCommandLineIsAUsageErrorWithAMessage(String line) {
        assertThat(run(line.split(" ", -1))).isEqualTo(ExitCode.USAGE);

        assertThat(err.toString()).startsWith("murmuration: ").doesNotContain("\tat ");
        assertThat(out.toString()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "queue",
                "queue put",
                "queue put a b --priority 256",
                "queue put a - -",
                "queue put  c",
                "queue put a b --delay 367d",
                "queue take a -- ./nosuch",
                "queue dead ",
                "queue take a",
                "queue take a --ttl 10ms -- true",
                "queue dead a --retry --delete",
                "queue dead a --retry --limit 3",
                "queue dead a --item 3",
                "barrier a --parties 3 --end-timeout 5s",
                "barrier a",
                "barrier a --parties 0",
                "barrier  --parties 2",
                "barrier a --parties 2 -- ./nosuch",
                "latch wait ",
                "latch reset a#b",
                "config sync  file",
                "config sync a file -- ./nosuch",
                "config diff a#b",
                "config rollout start a --percent 5",
                "config rollout start a b --percent 0",
                "config rollout start a#b c --percent 5",
                "config rollout change a --tag b",
                "config rollout promote a#b",
                "config rollout abort a#b",
                "barrier a --parties 2 --timeout soon",
                "latch",
                "counter",
                "value",
                "id",
                "limit",
                "latch down a",
                "latch down a --count 0",
                "latch down a --count 3 --by 0",
                "latch left a",
                "latch wait",
                "job"
            })
    void commandsOfQueuesBarriersAndJobsAreCheckedToo(String line) {
        anInvalidCommandLineIsAUsageErrorWithAMessage(line);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "backup",
                "backup save",
                "backup save .",
                "backup verify no/such/file",
                "backup restore no/such/file --data d",
                "raft adopt --name n4",
                "raft adopt --data . --name a\tb",
                "raft recover",
                "raft recover --data no/such/folder",
                "zookeeper",
                "zookeeper import",
                "zookeeper import --from a:b",
                "zookeeper import --from a:1/b/",
                "zookeeper import --from a:1 --digest secret",
                "zookeeper import --from a:1 --digest-file no/such/file",
                "raft reset",
                "raft reset --data no/such/folder"
            })
    void missingFilesAndDirectoriesAreUsageErrors(String line) {
        anInvalidCommandLineIsAUsageErrorWithAMessage(line);
    }

    @Test
    void aMissingNodeIsReportedInOneLine(@TempDir Path empty) {
        assertThat(run("members", "--run-dir", empty.toString())).isEqualTo(ExitCode.UNREACHABLE);

        assertThat(err.toString().lines()).hasSize(1).allMatch(line -> line.contains("murmuration node"));
    }

    /** Bound, but not listening: it refuses connections. */
    private static Socket refusing() throws IOException {
        Socket refusing = new Socket();
        refusing.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        return refusing;
    }

    @Test
    void anUnreachableNodeIsReportedInOneLine() throws IOException {
        try (Socket refusing = refusing()) {
            String at = "127.0.0.1:" + refusing.getLocalPort();

            assertThat(run("members", "--http", at)).isEqualTo(ExitCode.UNREACHABLE);

            assertThat(err.toString().lines()).hasSize(1).allMatch(line -> line.contains("http://" + at));
        }
    }

    /** The node sends no response before the commands have timed out. */
    @ParameterizedTest
    @ValueSource(strings = {"lock a --timeout 1s", "lock a --timeout 0s", "elect campaign a --timeout 100ms"})
    @Tag("slow")
    void aTimeOutAppliesIfTheNodeDoesNotRespond(String line) throws IOException {
        CountDownLatch timedOut = new CountDownLatch(1);
        HttpServer silent = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        silent.createContext("/", exchange -> {
            try {
                timedOut.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            exchange.close();
        });
        silent.start();
        try {
            String at = " --http 127.0.0.1:" + silent.getAddress().getPort() + " -- true";

            assertThat(run((line + at).split(" ", -1))).isEqualTo(ExitCode.UNDETERMINED);

            assertThat(err.toString()).contains("no majority answered in time whether 'a' is free");
        } finally {
            timedOut.countDown();
            silent.stop(0);
        }
    }

    @Test
    void aStackTraceIsPrintedOnlyWithDebug() throws IOException {
        try (Socket refusing = refusing()) {
            String at = "127.0.0.1:" + refusing.getLocalPort();

            assertThat(run("members", "--http", at, "--debug")).isEqualTo(ExitCode.UNREACHABLE);
        }

        assertThat(err.toString()).contains("\tat ");
    }

    @Test
    void theSumsOverRaftSeedsAreOneJsonObject() {
        assertThat(run("simulate", "raft", "--seeds", "1..2", "--json")).isEqualTo(ExitCode.OK);

        assertThat(out.toString().lines()).hasSize(1).allMatch(line -> line.startsWith("{\"first_seed\":1,"));
        assertThat(out.toString()).contains("\"seeds\":2,", "\"violations\":0,", "\"elections\":", "\"committed\":");
    }

    @Test
    void theCompletionScriptHasTheOptions() {
        assertThat(run("completion")).isEqualTo(ExitCode.OK);

        assertThat(out.toString()).startsWith("#!").contains("--split-minutes", "complete ");
    }
}
