package io.murmuration.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.Kv;
import io.murmuration.consensus.MurmurationClient;
import io.murmuration.lab.faults.SecuredNodes.Result;
import io.murmuration.lab.upgrade.EarlierRelease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A cluster of milestone 1 goes over to this build and to keys, node by node. */
@Tag("process")
@Tag("mixed-clusters")
@ExtendWith(WholeMachine.class)
class KeysUpgradeTest {

    private static final List<String> NODES = List.of("alpha", "beta", "gamma");
    private static final int WRITERS = 16;
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    private Path folder;

    private final Map<String, JavaProcess> running = new ConcurrentHashMap<>();
    private final Map<String, Long> acknowledged = new ConcurrentHashMap<>();
    private final ConcurrentLinkedQueue<Throwable> failures = new ConcurrentLinkedQueue<>();
    private final AtomicLong writes = new AtomicLong();
    private List<Integer> ports = List.of();
    private volatile boolean over;

    @Test
    void noWriteIsLostOrFails() throws Exception {
        Program old = EarlierRelease.MILESTONE_1.program();
        Program current = Program.ofThisProcess("new");
        ports = SecuredNodes.ports(2 * NODES.size());
        String addresses =
                ports.subList(3, 6).stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
        List<String> keys = new ArrayList<>(List.of("keys", "shop", "--out", folder.toString()));
        for (int i = 0; i < NODES.size(); i++) {
            keys.add(NODES.get(i) + "=127.0.0.1:" + ports.get(i));
        }
        Result made = SecuredNodes.run(keys.toArray(String[]::new));
        assertThat(made.code()).as(made.err()).isZero();
        Path both = Files.writeString(folder.resolve("both.conf"), "murmuration.security.accept-open = on\n");

        for (String node : NODES) {
            start(node, old, List.of());
        }
        Map<String, Object> settings = Map.of(
                "murmuration.security.keys", folder.resolve("admin.keys").toString(),
                "murmuration.security.accept-open", "on",
                "murmuration.consensus.client.deadline", "30 s");
        try (MurmurationClient client = MurmurationClient.open(addresses, settings)) {
            List<CompletableFuture<?>> writers = new ArrayList<>();
            for (int i = 0; i < WRITERS; i++) {
                writers.add(write(client.kv(), "writer/" + i, 1).toCompletableFuture());
            }
            awaitProgress();
            for (List<String> further : List.of(List.of("--config", both.toString()), List.<String>of())) {
                for (String node : NODES) {
                    assertThat(running.get(node).terminate(PATIENCE.toMillis())).isTrue();
                    List<String> options = new ArrayList<>(further);
                    options.addAll(
                            List.of("--keys", folder.resolve(node + ".keys").toString()));
                    start(node, current, options);
                    awaitProgress();
                }
            }
            over = true;
            for (CompletableFuture<?> writer : writers) {
                writer.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
            }
            assertThat(failures).isEmpty();
            assertNothingIsLost(client.kv());
            assertThat(writes.get()).isGreaterThan(1_000);
        } finally {
            over = true;
            for (JavaProcess process : running.values()) {
                process.kill();
            }
        }
    }

    private void assertNothingIsLost(Kv kv) throws Exception {
        for (Map.Entry<String, Long> last : acknowledged.entrySet()) {
            assertThat(kv.get(last.getKey())
                            .toCompletableFuture()
                            .get(PATIENCE.toSeconds(), TimeUnit.SECONDS)
                            .orElseThrow()
                            .value()
                            .utf8())
                    .isEqualTo(Long.toString(last.getValue()));
        }
    }

    private void start(String name, Program program, List<String> further) throws IOException {
        int number = NODES.indexOf(name);
        Path own = Files.createDirectories(folder.resolve(name));
        List<String> arguments = new ArrayList<>(List.of("io.murmuration.agent.AgentMain", "node", "--name", name));
        arguments.addAll(
                List.of("--cluster", "shop", "--data", own.resolve("data").toString()));
        arguments.addAll(List.of("--bind", "127.0.0.1:" + ports.get(number), "--http", "127.0.0.1:0"));
        arguments.addAll(List.of("--raft", "127.0.0.1:" + ports.get(3 + number), "--expect", "3"));
        arguments.addAll(List.of("--run-dir", folder.resolve("run").toString()));
        for (int port : ports.subList(0, 3)) {
            arguments.addAll(List.of("--seed", "127.0.0.1:" + port));
        }
        JavaProcess process = new JavaProcess(name, own, arguments);
        Files.deleteIfExists(process.log());
        running.put(name, process);
        process.start(program, further);
        Awaitility.await()
                .atMost(PATIENCE)
                .untilAsserted(() -> assertThat(Files.readString(process.log())).contains(" is up: "));
    }

    private CompletionStage<?> write(Kv kv, String key, long number) {
        if (over || !failures.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        return kv.put(key, Long.toString(number))
                .handle((revision, failure) -> {
                    if (failure == null) {
                        writes.incrementAndGet();
                        acknowledged.put(key, number);
                    } else {
                        failures.add(failure);
                    }
                    return key;
                })
                .thenCompose(next -> write(kv, next, number + 1));
    }

    /** Waits until the cluster has taken writes with the node that has started. */
    private void awaitProgress() {
        long before = writes.get();
        Awaitility.await().atMost(PATIENCE).until(() -> writes.get() > before + WRITERS || !failures.isEmpty());
        assertThat(failures).isEmpty();
    }
}
