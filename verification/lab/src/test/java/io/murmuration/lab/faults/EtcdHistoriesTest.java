package io.murmuration.lab.faults;

import static io.murmuration.lab.faults.CaseRun.skipUnless;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.lab.build.Programs;
import io.murmuration.testkit.history.RevisionOrder;
import io.murmuration.testkit.history.Verdict;
import io.murmuration.testkit.history.WatchValidator;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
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
 * Two clients with jetcd and three with python3-etcd3 work while nodes are killed and paused. The
 * properties {@code murmuration.histories.seconds} and {@code murmuration.faults.seed} set duration
 * and seed. {@code JETCD_CLASSPATH} names the jars of jetcd.
 */
@Tag("etcd")
@Tag("process")
@ExtendWith(WholeMachine.class)
class EtcdHistoriesTest {

    private static final long SECONDS = Long.getLong("murmuration.histories.seconds", 30);
    private static final long SEED = Long.getLong("murmuration.faults.seed", 1);
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Duration BETWEEN_OPERATIONS = Duration.ofMillis(20);
    private static final Path PROGRAMS = Programs.top().resolve("verification/lab/src/test/resources/etcd-clients");
    private static final String JETCD = System.getenv().getOrDefault("JETCD_CLASSPATH", "");
    private static final int CLIENTS = 5;

    private final SplittableRandom random = new SplittableRandom(SEED);
    private final Recorder recorder = new Recorder();
    private final List<EtcdClient> clients = new ArrayList<>();
    private final List<EtcdUser> users = new ArrayList<>();
    private final ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    @AfterEach
    void end() {
        threads.shutdownNow();
        clients.forEach(EtcdClient::close);
    }

    @Test
    void operationsAreLinearizableAndWatchesCompleteUnderKillsAndPauses(TestReporter reporter) throws Exception {
        skipUnless(
                !JETCD.isEmpty(), "JETCD_CLASSPATH is not set to what verification/conformance/classpath jetcd prints");
        skipUnless(EtcdClient.hasPython("etcd3"), "no python3-etcd3");
        try (EtcdNodes nodes = new EtcdNodes(3, folder)) {
            nodes.start();
            startClients(nodes.endpoints());
            AtomicBoolean over = new AtomicBoolean();
            List<Future<?>> working = new ArrayList<>();
            for (EtcdUser user : users) {
                SplittableRandom own = random.split();
                user.watch();
                working.add(threads.submit(() -> {
                    while (!over.get()) {
                        user.step(own);
                        LockSupport.parkNanos(BETWEEN_OPERATIONS.toNanos());
                    }
                    return null;
                }));
            }

            int faults = nodes.disturb(Duration.ofSeconds(SECONDS), random, recorder::answered, context());
            over.set(true);
            for (Future<?> work : working) {
                work.get();
            }

            check();
            assertThat(nodes.alive()).as("nodes that run").isEqualTo(3);
            reporter.publishEntry(
                    "history", recorder.answered() + " of " + recorder.asked() + " answered, " + faults + " faults");
        }
    }

    private void startClients(List<String> endpoints) throws IOException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String source = PROGRAMS.resolve("JetcdClient.java").toString();
        List<String> names = new ArrayList<>();
        for (int number = 0; number < CLIENTS; number++) {
            boolean python = number % 2 == 0;
            List<String> command = new ArrayList<>(
                    python
                            ? List.of(
                                    EtcdClient.PYTHON,
                                    "-B",
                                    PROGRAMS.resolve("client.py").toString())
                            : List.of(java, "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", JETCD, source));
            List<String> order = new ArrayList<>(endpoints);
            Collections.rotate(order, number);
            command.addAll(order);
            names.add((python ? "python-" : "java-") + number);
            clients.add(new EtcdClient(command, folder.resolve(names.get(number) + ".log")));
        }
        for (EtcdClient client : clients) {
            Awaitility.await("a first read").atMost(PATIENCE).until(() -> client.ask("get ready"), Optional::isPresent);
        }
        long base = Long.parseLong(Awaitility.await("a first write")
                .atMost(PATIENCE)
                .until(() -> clients.get(0).ask("put ready yes"), Optional::isPresent)
                .orElseThrow()
                .get(0));
        for (int number = 0; number < CLIENTS; number++) {
            users.add(new EtcdUser(names.get(number), clients.get(number), recorder, base));
        }
    }

    private String context() {
        return "seed " + SEED + ", logs in " + folder;
    }

    private void check() {
        String context = context();
        long newest = Awaitility.await("a last write")
                .atMost(PATIENCE)
                .until(() -> users.get(0).put(EtcdUser.PREFIX + "last"), Optional::isPresent)
                .orElseThrow()
                .revision();
        Map<Long, Integer> tags = new TreeMap<>();
        for (EtcdUser user : users) {
            Awaitility.await(context)
                    .atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(user.received()).isGreaterThanOrEqualTo(newest));
            tags.putAll(user.tags());
        }
        Recorder.Story story = recorder.story(tags, Map.of(), Map.of());

        assertThat(RevisionOrder.check(story.history(), story.unheard()))
                .as(context)
                .isInstanceOf(Verdict.Linearizable.class);
        WatchValidator validator = WatchValidator.of(RevisionOrder.changes(story.history(), story.unheard()));
        for (EtcdUser user : users) {
            assertThat(validator.checkComplete(user.endWatch(), newest))
                    .as(context)
                    .isEmpty();
        }
    }
}
