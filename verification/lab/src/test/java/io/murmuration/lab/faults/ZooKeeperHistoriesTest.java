package io.murmuration.lab.faults;

import static io.murmuration.lab.faults.CaseRun.skipUnless;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.lab.build.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two clients with ZooKeeper's own and three with kazoo work and lose connections, while nodes are
 * killed and paused. Duration and seed are set as for {@link EtcdHistoriesTest}. The jars are those
 * that the conformance kit has fetched for {@code cli}.
 */
@Tag("zookeeper")
@Tag("process")
@ExtendWith(WholeMachine.class)
class ZooKeeperHistoriesTest {
    private static final long SECONDS = Long.getLong("murmuration.histories.seconds", 20);
    private static final long SEED = Long.getLong("murmuration.faults.seed", 1);
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Path PROGRAMS =
            Programs.top().resolve("verification/lab/src/test/resources/zookeeper-clients");
    private static final String CACHE =
            System.getenv().getOrDefault("XDG_CACHE_HOME", System.getProperty("user.home") + "/.cache");
    private static final Path JARS =
            Path.of(System.getenv().getOrDefault("ZK_CLIENTS_JARS", CACHE + "/zookeeper-clients"), "cli");
    private static final int CLIENTS = 5;

    private final SplittableRandom random = new SplittableRandom(SEED);
    private final ZooKeeperUser.Records records = new ZooKeeperUser.Records();
    private final List<EtcdClient> clients = new ArrayList<>();
    private final List<ZooKeeperUser> users = new ArrayList<>();
    private final ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    @AfterEach
    void end() {
        threads.shutdownNow();
        clients.forEach(EtcdClient::close);
    }

    @Test
    void writesAreLinearizableAndReadsInSessionOrderUnderKillsPausesAndLostConnections(TestReporter reporter)
            throws Exception {
        skipUnless(
                Files.exists(JARS.resolve("complete")),
                "no client of ZooKeeper in " + JARS
                        + " (verification/conformance/zookeeper-clients/fetch cli brings it)");
        skipUnless(EtcdClient.hasPython("kazoo"), "no python3-kazoo");
        String context = "seed " + SEED + ", logs in " + folder;
        try (ZooKeeperNodes nodes = new ZooKeeperNodes(3, folder)) {
            nodes.start();
            startClients(nodes.endpoints());
            AtomicBoolean over = new AtomicBoolean();
            List<Future<?>> working = new ArrayList<>();
            for (ZooKeeperUser user : users) {
                SplittableRandom own = random.split();
                working.add(threads.submit(() -> {
                    while (!over.get()) {
                        user.step(own);
                        LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
                    }
                    return null;
                }));
            }

            int faults = nodes.disturb(Duration.ofSeconds(SECONDS), random, records::answered, context);
            over.set(true);
            for (Future<?> work : working) {
                work.get();
            }
            for (ZooKeeperUser user : users) {
                for (String path : ZooKeeperUser.PATHS) {
                    Awaitility.await("a last read, " + context)
                            .pollDelay(Duration.ZERO)
                            .atMost(PATIENCE)
                            .until(() -> user.syncAndGet(path));
                }
            }

            reporter.publishEntry("history", records.check(context) + ", " + faults + " faults");
            assertThat(nodes.alive()).as("nodes that run").isEqualTo(3);
        }
    }

    private void startClients(List<String> endpoints) throws IOException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String source = PROGRAMS.resolve("JavaClient.java").toString();
        for (int number = 0; number < CLIENTS; number++) {
            boolean python = number % 2 == 0;
            List<String> command = new ArrayList<>(
                    python
                            ? List.of(
                                    EtcdClient.PYTHON,
                                    "-B",
                                    PROGRAMS.resolve("client.py").toString())
                            : List.of(java, "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", JARS + "/*", source));
            List<String> order = new ArrayList<>(endpoints);
            Collections.rotate(order, number);
            command.add(String.join(",", order));
            String name = (python ? "python-" : "java-") + number;
            clients.add(new EtcdClient(command, folder.resolve(name + ".log")));
            users.add(new ZooKeeperUser(name, clients.get(number), records));
        }
        for (String path : ZooKeeperUser.PATHS) {
            Awaitility.await("the znode " + path)
                    .atMost(PATIENCE)
                    .until(() -> clients.get(0).ask("create " + path).isPresent()
                            || clients.get(0).ask("get " + path).isPresent());
        }
        for (EtcdClient client : clients) {
            Awaitility.await("a first answer").atMost(PATIENCE).until(() -> client.ask("sync"), Optional::isPresent);
        }
    }
}
