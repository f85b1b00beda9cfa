package io.murmuration.agent.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.agent.node.ConsensusOptions;
import io.murmuration.agent.node.NodeOptions;
import io.murmuration.agent.node.NodeProcess;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.MurmurationClient;
import io.murmuration.consensus.Session;
import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.LockSpace;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.management.internal.node.HostPort;
import io.murmuration.management.internal.node.RunDirectory;
import io.murmuration.security.LiveKeys;
import io.murmuration.security.issue.Authority;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes with keys and sockets lose their majority, and an admin recovers it at a client node. */
@Tag("real-time")
class RecoverCommandTest {

    private static final KeyRange LOCKS = KeyRange.prefix(LockSpace.LOCKS.prefix());
    private static final String WAITS = "waits for former holders: no lock for 3... s";
    private static final HostPort ANYWHERE = new HostPort("127.0.0.1", 0);
    private static final String GONE = "2 of its 3 voters are gone (alpha left, beta left)";

    private final Authority shop = Authority.create("shop", Instant.now());

    @TempDir
    private Path folder;

    private final Map<String, NodeProcess> running = new TreeMap<>();

    private record Result(int code, String text) {}

    @AfterEach
    void stopAll() {
        running.values().forEach(NodeProcess::leave);
        running.values().forEach(NodeProcess::awaitEnd);
    }

    @Test
    void itNeedsForceOrADirectoryButNotBoth() {
        assertThat(run("raft", "recover").code()).isEqualTo(ExitCode.USAGE);
        assertThat(run("raft", "recover").text()).contains("add --force to recover at a running node");
        assertThat(run("raft", "recover", "--force", "--data", folder.toString())
                        .text())
                .contains("--force is for a running node, --data for a stopped one");
    }

    @Test
    @Tag("faults")
    void everyoneIsToldWhoIsGoneAndFollowsTheRecovery() throws IOException, InterruptedException {
        for (String name : List.of("alpha", "beta", "gamma", "web")) {
            start(name);
        }
        Path admin = userKeys(Caller.ADMIN);
        Path ann = userKeys("ann");
        Coordination web = running.get("web").coordination().orElseThrow();
        NodeClient http = new NodeClient(URI.create(running.get("web").run().http()), LiveKeys.readOnce(admin));
        eventually(() -> await(web.kv().put("kept", "yes")));
        for (String line : List.of("role grant ops admin raft", "user grant olga ops")) {
            Result made = ask(admin, line.split(" "));
            assertThat(made.code()).as(made.text()).isZero();
        }
        AtomicInteger ticks = new AtomicInteger();
        web.every("report", Duration.ofSeconds(1), run -> ticks.incrementAndGet());
        String address = await(web.admin().status()).replicas().get(0).address().endpoint();
        try (MurmurationClient outside =
                MurmurationClient.connect(address, Map.of("murmuration.security.keys", admin.toString()))) {
            Session session = await(outside.openSession(Duration.ofHours(1)));
            await(outside.locks().in(session).lock("stock").acquireAsync());
            eventually(() -> assertThat(await(running.get("gamma")
                                    .coordination()
                                    .orElseThrow()
                                    .kv()
                                    .find(Op.Range.of(LOCKS), new ReadMode.Stale(Duration.ofDays(1))))
                            .entries())
                    .isNotEmpty());
            assertThat(ask(admin, "raft", "recover", "--force").text()).contains("there is nothing to recover");
            stop("alpha");
            stop("beta");

            eventually(() -> assertThat(ask(admin, "raft", "status").text()).contains(GONE, "gamma"));
            assertThatThrownBy(() -> http.get("/health/ready?agreement")).hasMessageContaining(GONE);
            for (var kv : List.of(web.kv(), outside.kv())) {
                eventually(() -> assertThatThrownBy(
                                () -> await(kv.within(Duration.ofMillis(200)).put("a", "1")))
                        .hasMessageContaining(GONE));
            }
            assertThat(ask(ann, "raft", "recover", "--force").text()).contains("ann may not");
            assertThatThrownBy(() -> http.ask("POST", "/raft/recover")).hasMessageContaining("add force=true");

            Result done = ask(userKeys("olga"), "raft", "recover", "--force");

            assertThat(done.code()).as(done.text()).isZero();
            assertThat(done.text()).contains("from the log of gamma", "in the new cluster: gamma;");
            assertThat(done.text())
                    .contains("`murmuration raft status --http "
                            + running.get("web").run().http() + "`");
            assertThat(folder.resolve("gamma/aside-1/groups/store")).isDirectory();
            assertThat(await(web.kv().get("kept"))).isPresent();
            eventually(() -> assertThat(await(outside.kv().get("kept"))).isPresent());
            assertThat(session.isValid()).isFalse();
            await(outside.kv().put("b", "2"));
            int before = ticks.get();
            eventually(() -> assertThat(ticks).hasValueGreaterThan(before + 1));
            endTheWaitForTheLock(http, admin, ann);
        }
    }

    private void endTheWaitForTheLock(NodeClient http, Path admin, Path ann) throws IOException {
        eventually(() -> assertThat(ask(admin, "raft", "status").text()).containsPattern(WAITS));
        eventually(() -> assertThat(ask(admin, "lock", "other", "--timeout", "0s", "--", "true")
                        .text())
                .containsPattern(WAITS));
        NodeClient leader = new NodeClient(URI.create(running.get("gamma").run().http()), LiveKeys.readOnce(admin));
        eventually(() -> {
            try (InputStream metrics = leader.stream("/metrics")) {
                assertThat(new String(metrics.readAllBytes(), StandardCharsets.UTF_8))
                        .containsPattern("murmuration_quiet_seconds.*kind=.locks.*} 3[0-9]{3}");
            }
        });
        assertThat(ask(ann, "raft", "end-quiet").text()).contains("ann may not");

        assertThat(ask(userKeys("olga"), "raft", "end-quiet").text()).containsPattern("has ended 3... s early");

        assertThat(http.ask("GET", "/raft/quiet").path("text").asText()).isEmpty();
        assertThat(ask(admin, "raft", "end-quiet").text()).contains("waits for no former holder");
        Coordination web = running.get("web").coordination().orElseThrow();
        assertThat(await(web.locks().lock("stock").tryAcquire())).isPresent();
    }

    private static void eventually(ThrowingRunnable check) {
        Awaitility.await().atMost(Duration.ofSeconds(60)).ignoreExceptions().untilAsserted(check);
    }

    private static <T> T await(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(60, TimeUnit.SECONDS).join();
    }

    private void start(String name) throws IOException {
        boolean client = name.equals("web");
        Path keys = folder.resolve(name + ".keys");
        SecretFile.write(keys, shop.node(name, "", Duration.ofDays(1), Instant.now()));
        NodeOptions options = new NodeOptions(
                name,
                "shop",
                ANYWHERE,
                null,
                running.values().stream().map(node -> node.run().gossip()).toList(),
                Map.of(),
                "fast",
                null,
                false,
                null,
                keys,
                new ConsensusOptions(
                        client ? null : folder.resolve(name), false, client ? null : 3, null, List.of(), client));
        running.put(name, NodeProcess.start(options, new NodeProcess.Http(ANYWHERE, false), new RunDirectory(folder)));
    }

    private void stop(String name) {
        NodeProcess node = running.remove(name);
        node.leave();
        node.awaitEnd();
    }

    private Path userKeys(String user) throws IOException {
        Path file = folder.resolve(user + ".keys");
        SecretFile.write(file, shop.user(user, Duration.ofDays(1), Instant.now()));
        return file;
    }

    private Result ask(Path keys, String... command) {
        List<String> all = new ArrayList<>(List.of(command));
        int options = all.contains("--") ? all.indexOf("--") : all.size();
        all.addAll(options, List.of("--http", running.get("web").run().http(), "--keys", keys.toString()));
        return run(all.toArray(String[]::new));
    }

    private static Result run(String... arguments) {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text, true);
        int code = Murmuration.commandLine().setOut(out).setErr(out).execute(arguments);
        return new Result(code, text.toString());
    }
}
