package io.murmuration.agent.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.agent.node.ConsensusOptions;
import io.murmuration.agent.node.NodeOptions;
import io.murmuration.agent.node.NodeProcess;
import io.murmuration.management.internal.node.HostPort;
import io.murmuration.management.internal.node.RunDirectory;
import io.murmuration.security.LiveKeys;
import io.murmuration.security.issue.Authority;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Events, queries and round trips with keys: alpha has the store, beta only gossips. */
@Tag("real-time")
@Tag("operation")
class TopicCommandsTest {

    private static final HostPort ANYWHERE = new HostPort("127.0.0.1", 0);

    @TempDir
    private static Path folder;

    private static NodeProcess alpha;
    private static NodeProcess beta;

    /** A command on a thread of its own. */
    private record Run(CompletableFuture<Integer> exit, StringWriter printed, StringWriter noted) {

        int code() {
            return exit.orTimeout(60, TimeUnit.SECONDS).join();
        }

        String out() {
            code();
            return printed.toString().strip();
        }

        String err() {
            code();
            return noted.toString().strip();
        }

        /** Waits until it receives. */
        Run begun() {
            Awaitility.await()
                    .pollInterval(Duration.ofMillis(10))
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> !(printed.toString() + noted).isEmpty());
            return this;
        }
    }

    @BeforeAll
    static void start() throws IOException {
        Authority shop = Authority.create("shop", Instant.now());
        for (String name : List.of("alpha", "beta")) {
            writeKeys(name, shop.node(name, "", Duration.ofDays(1), Instant.now()));
        }
        for (String name : List.of("admin", "ann")) {
            writeKeys(name, shop.user(name, Duration.ofDays(1), Instant.now()));
        }
        alpha = node("alpha", List.of(), new ConsensusOptions(null, true, 1, null, List.of(), false));
        beta = node("beta", List.of(alpha.run().gossip()), ConsensusOptions.NONE);
        alpha.coordination()
                .orElseThrow()
                .kv()
                .put("ready", "yes")
                .toCompletableFuture()
                .orTimeout(60, TimeUnit.SECONDS)
                .join();
        Awaitility.await().until(() -> alpha.view().live().size() == 2);
        // A member that has used a topic says at once that it has no answer.
        assertThat(at("alpha", "event first").code()).isZero();
        assertThat(at("beta", "event first").code()).isZero();
    }

    private static void writeKeys(String name, String keys) throws IOException {
        Path file = Files.writeString(folder.resolve(name + ".keys"), keys);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    }

    private static NodeProcess node(String name, List<String> seeds, ConsensusOptions store) throws IOException {
        Path keys = folder.resolve(name + ".keys");
        Map<String, String> tags = Map.of("role", name);
        return NodeProcess.start(
                new NodeOptions(null, null, ANYWHERE, null, seeds, tags, "fast", null, false, null, keys, store),
                new NodeProcess.Http(ANYWHERE, false),
                new RunDirectory(folder));
    }

    @AfterAll
    static void stop() {
        for (NodeProcess node : List.of(beta, alpha)) {
            node.leave();
            node.awaitEnd();
        }
    }

    private static Run run(List<String> words) {
        Run run = new Run(new CompletableFuture<>(), new StringWriter(), new StringWriter());
        String[] arguments = words.toArray(String[]::new);
        CommandLine line = Murmuration.commandLine(arguments);
        line.setOut(new PrintWriter(run.printed, true));
        line.setErr(new PrintWriter(run.noted, true));
        new Thread(() -> run.exit.complete(line.execute(arguments))).start();
        return run;
    }

    /** @param last arguments that may have spaces, after {@code --} */
    private static Run at(String node, String command, String... last) {
        List<String> all = new ArrayList<>(List.of(command.split(" ", -1)));
        all.addAll(List.of("--node", node, "--run-dir", folder.toString(), "--"));
        all.addAll(List.of(last));
        return run(all);
    }

    private static NodeClient client() {
        return new NodeClient(URI.create(alpha.run().http()), LiveKeys.readOnce(folder.resolve("admin.keys")));
    }

    @Test
    void anEventReachesTheMembersWithItsTagsAndIsPrintedAsText() {
        Run atAlpha = at("alpha", "event --follow deploy --once --json").begun();
        Run atBeta = at("beta", "event --follow deploy --once").begun();

        assertThat(at("alpha", "event deploy --tag role=beta", "v1\n\u001b[2J").out())
                .isEqualTo("event deploy sent");
        assertThat(atBeta.out()).isEqualTo("alpha: v1\\n\\u001b[2J");
        client().send("POST", "/events?name=deploy", new byte[] {-1});

        assertThat(atAlpha.out().lines())
                .satisfiesExactly(
                        first -> assertThat(first).contains("\"following\""),
                        second -> assertThat(second).contains("\"sender\":\"alpha\"", "\"payload_base64\":\"/w==\""));
    }

    @Test
    void aProgramGetsThePayloadAsItsInputAndNoShellSeesIt() throws IOException {
        Path file = folder.resolve("handled");
        String script = "{ echo $MURMURATION_EVENT $MURMURATION_SENDER $#; cat; } > \"$0\"; exit 3";
        Run handler = at("beta", "event --follow build --once", "sh", "-c", script, file.toString())
                .begun();

        at("alpha", "event build", "$(echo no); 'ä'");

        assertThat(handler.err()).endsWith("event of alpha: the program ended with exit code 3");
        assertThat(handler.code()).isEqualTo(ExitCode.FAILED);
        assertThat(Files.readString(file)).isEqualTo("build alpha 0\n$(echo no); 'ä'");
    }

    @Test
    void aQuerySaysWhoAnsweredWhatAndWhoWasSilent() {
        at("beta", "query --answer upper --once", "tr", "a-z", "A-Z").begun();
        Run some = at("alpha", "query upper --timeout 50s", "one\ntwo\n");
        assertThat(some.out().lines())
                .containsExactly(
                        "MEMBER  RESULT    ANSWER", "beta    answered  ONE", "beta    answered  TWO", "alpha   silent");
        assertThat(some.code()).isZero();

        at("beta", "query --answer name --once", "printenv", "MURMURATION_QUERY")
                .begun();
        Run all = at("alpha", "query name --all --json --timeout 50s");
        assertThat(all.out())
                .endsWith("\"answers\":[{\"member\":\"beta\",\"payload\":\"name\\n\"}],\"errors\":[],"
                        + "\"silent\":[\"alpha\"]}");
        assertThat(all.code()).isEqualTo(ExitCode.FAILED);

        Run nobody = at("alpha", "query name --tag role=none");
        assertThat(nobody.out()).isEqualTo("no live member has these tags");
        assertThat(nobody.code()).isEqualTo(ExitCode.FAILED);
        assertThat(at("alpha", "event name x --tag role=none").code()).isEqualTo(ExitCode.FAILED);
    }

    @Test
    void aProgramThatFailsPrintsWithoutEndOrHangsIsAnError() {
        Map<String, String> expected = Map.of(
                "false", "ended with exit code 1", "yes", "printed more than 1024", "sleep", "killed after 100ms");
        expected.forEach((program, error) -> {
            String timeout = program.equals("sleep") ? "100ms" : "50s";
            at("beta", "query --once --answer " + program + " --timeout " + timeout, program, "600")
                    .begun();
            Run query = at("alpha", "query --timeout 50s " + program);

            assertThat(query.out()).contains("beta    failed", error);
            assertThat(query.code()).isEqualTo(ExitCode.FAILED);
        });
    }

    @Test
    void aNameHasOneHandlerAndAQueryFailsWhenThatDisconnects() {
        List<Run> asked = new ArrayList<>();
        client().followUntil("POST", "/queries/serve?name=once", (type, event) -> {
            if (type.equals("serving")) {
                client().followUntil("POST", "/queries/serve?name=once", (failed, why) -> {
                    assertThat(why.path("error").asText()).contains("has a handler on this node already");
                    return true;
                });
                asked.add(at("beta", "query once --timeout 50s"));
                return false;
            }
            assertThatThrownBy(() -> client().ask("POST", "/queries/answer?name=once&id=0"))
                    .hasMessageContaining("no query of this name and id waits");
            return true;
        });
        Run next = at("alpha", "query --answer once --once", "true");

        assertThat(asked.get(0).out()).contains("the client that answers has disconnected");
        next.begun();
        assertThat(at("beta", "query once --timeout 50s").out()).contains("alpha   answered");
    }

    @Test
    void aUserNeedsRightsAndItsStreamEndsWithThem() {
        String ann = " --keys " + folder.resolve("ann.keys");
        assertThat(at("alpha", "event news" + ann).err()).contains("`murmuration role grant ROLE event news`");
        assertThat(at("alpha", "event --follow news" + ann).err()).contains("may not read event news");
        assertThat(at("beta", "event news" + ann).err()).contains("no store of users");
        assertThat(at("alpha", "role grant press event news --read").code()).isZero();
        assertThat(at("alpha", "role grant press event alarm --write").code()).isZero();
        assertThat(at("alpha", "user grant ann press").code()).isZero();

        assertThat(at("alpha", "event alarm" + ann).code()).isZero();
        assertThat(at("alpha", "query alarm" + ann).err()).startsWith("murmuration: user ann may not read event alarm");
        assertThat(at("alpha", "query --answer alarm" + ann, "true").err()).contains("may not read");
        assertThat(at("alpha", "event news" + ann).err()).contains("may not write event news");
        assertThat(at("alpha", "query news" + ann).err()).contains("may not write");
        assertThat(at("alpha", "query --answer news" + ann, "true").err()).contains("may not write");
        Run follower = at("alpha", "event --follow news" + ann).begun();
        assertThat(at("alpha", "user revoke ann press").code()).isZero();
        assertThat(follower.err()).contains("following news", "the stream has ended", "may not read event news");
    }

    @Test
    void roundTripsAreMeasuredToAllMembersAndBetweenTwo() {
        assertThat(at("alpha", "rtt").out()).matches("MEMBER +RTT +SKEW\\Rbeta +[0-9.]+ ms +[+-][0-9.]+ ms");
        assertThat(at("alpha", "rtt beta").out()).matches("alpha to beta and back: [0-9.]+ ms");
        assertThat(at("alpha", "rtt beta alpha").out()).matches("beta to alpha and back: [0-9.]+ ms");

        Run unknown = at("alpha", "rtt gamma");
        assertThat(unknown.err()).contains("gamma");
        assertThat(unknown.code()).isEqualTo(ExitCode.FAILED);
        assertThatThrownBy(() -> client().get("/rtt?from=beta")).hasMessageContaining("needs 'to'");
    }

    @Test
    void badInputIsRefusedByTheCommandAndByTheNode() {
        for (String command : List.of(
                "event ä",
                "event a b c",
                "event a " + "x".repeat(1_025),
                "event a --tag role",
                "event a --tag a=1 --tag a=2",
                "event a --once",
                "event a b --stdin",
                "event --follow a --tag a=1",
                "event --follow a /no/such/program",
                "query a --timeout 0",
                "query a --timeout 2h",
                "query --answer a")) {
            assertThat(at("nobody", command).code()).as(command).isEqualTo(ExitCode.USAGE);
        }
        Map<String, String> refusals = Map.of(
                "/events", "'name' is missing",
                "/events?name=a&name=b", "given twice",
                "/events?name=a%20b", "visible ASCII",
                "/events?name=a&tag=b", "KEY=VALUE",
                "/events?name=a&colour=b", "no parameter 'colour'",
                "/queries?name=a&timeout_ms=0", "1 to 3600000",
                "/queries/serve?name=", "visible ASCII",
                "/queries/answer?name=a&id=x", "hexadecimal");
        refusals.forEach((path, why) ->
                assertThatThrownBy(() -> client().ask("POST", path)).hasMessageContaining(why));
        assertThatThrownBy(() -> client().send("POST", "/events?name=a", new byte[1_025]))
                .hasMessageContaining("more than 1024 bytes");
    }
}
