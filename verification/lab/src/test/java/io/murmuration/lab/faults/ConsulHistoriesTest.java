package io.murmuration.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.lab.faults.ConsulLockUser.Hold;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Clients compete for Consul's locks and give requests up, while nodes are killed and paused.
 * Duration and seed are set as for {@link EtcdHistoriesTest}.
 */
@Tag("consul")
@Tag("process")
@ExtendWith(WholeMachine.class)
class ConsulHistoriesTest {

    private static final long SECONDS = Long.getLong("murmuration.histories.seconds", 60);
    private static final long SEED = Long.getLong("murmuration.faults.seed", 1);
    private static final int CLIENTS = 9;
    private static final int KEYS = 3;

    private final SplittableRandom random = new SplittableRandom(SEED);
    private final AtomicInteger answered = new AtomicInteger();
    private final ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    @AfterEach
    void end() {
        threads.shutdownNow();
    }

    @Test
    void noLockHasTwoHoldersUnderKillsPausesAndRequestsThatAreGivenUp(TestReporter reporter) throws Exception {
        String context = "seed " + SEED + ", logs in " + folder;
        try (ConsulNodes nodes = new ConsulNodes(3, folder)) {
            nodes.start();
            AtomicBoolean over = new AtomicBoolean();
            List<ConsulLockUser> users = new ArrayList<>();
            List<Future<?>> working = new ArrayList<>();
            for (int number = 0; number < CLIENTS; number++) {
                ConsulLockUser user = new ConsulLockUser("lock-" + number % KEYS, nodes, random.split(), answered);
                users.add(user);
                working.add(threads.submit(() -> {
                    while (!over.get()) {
                        user.takeTurn();
                    }
                }));
            }

            int faults = nodes.disturb(Duration.ofSeconds(SECONDS), random, answered::get, context);
            over.set(true);
            for (Future<?> work : working) {
                work.get();
            }

            List<Hold> holds =
                    users.stream().flatMap(user -> user.holds().stream()).toList();
            int givenUp = users.stream().mapToInt(ConsulLockUser::givenUp).sum();
            assertThat(Hold.overlaps(holds)).as(context).isEmpty();
            assertThat(holds).as(context).hasSizeGreaterThan(50);
            assertThat(givenUp).as(context).isPositive();
            assertThat(nodes.alive()).as("nodes that run").isEqualTo(3);
            reporter.publishEntry("history", holds.size() + " holds, " + givenUp + " given up, " + faults + " faults");
        }
    }

    @Test
    void aPlantedSecondHolderIsFound() throws Exception {
        try (ConsulNodes nodes = new ConsulNodes(1, folder)) {
            nodes.start();
            ConsulLockUser first = new ConsulLockUser("lock", nodes, random.split(), answered);
            ConsulLockUser second = new ConsulLockUser("lock", nodes, random.split(), answered);

            first.hold(() -> {
                // As in Consul, the lock goes with its key, and its holder is not asked.
                second.deleteKey();
                second.hold(() -> {});
            });

            List<Hold> holds = new ArrayList<>(first.holds());
            holds.addAll(second.holds());
            assertThat(Hold.overlaps(holds)).singleElement().asString().contains("two holders");
        }
    }
}
