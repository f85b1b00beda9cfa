package io.murmuration.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Murmuration;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Without an application context: Quarkus and Micronaut have ShedLock, too. */
@Tag("real-time")
@Execution(ExecutionMode.CONCURRENT)
class MurmurationLockProviderTest {

    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static Murmuration node;
    private static LockProvider provider;

    @BeforeAll
    static void start() throws InterruptedException {
        node = Murmuration.start(Map.of(
                "murmuration.membership.bind.port",
                0,
                "murmuration.consensus.expect",
                1,
                "murmuration.consensus.storage",
                "memory",
                "murmuration.consensus.raft.segment-size",
                "1 MiB"));
        node.awaitCluster(PATIENCE);
        provider = new MurmurationLockProvider(node.coordination());
    }

    @AfterAll
    static void end() {
        node.close();
    }

    private static LockConfiguration lock(String name, Duration atMost, Duration atLeast) {
        return new LockConfiguration(Instant.now(), name, atMost, atLeast);
    }

    private static Optional<SimpleLock> acquire(String name, Duration atMost, Duration atLeast) {
        return provider.lock(lock(name, atMost, atLeast));
    }

    @Test
    void oneHolderAtATime() {
        SimpleLock held = acquire("one", PATIENCE, Duration.ZERO).orElseThrow();

        assertThat(acquire("one", PATIENCE, Duration.ZERO)).isEmpty();
        assertThat(acquire("other", PATIENCE, Duration.ZERO)).isPresent();

        held.unlock();
        assertThat(acquire("one", PATIENCE, Duration.ZERO)).isPresent();
        assertThatThrownBy(held::unlock).isInstanceOf(IllegalStateException.class);
    }

    /** ShedLock 2031: the shortest task must not run again within lockAtLeastFor. */
    @Test
    void aShortTaskKeepsTheLockForLockAtLeastForInAllAndNoLonger() {
        Duration least = Duration.ofMillis(1_500);
        long begun = System.nanoTime();
        acquire("least", PATIENCE, least).orElseThrow().unlock();

        assertThat(acquire("least", PATIENCE, Duration.ZERO)).isEmpty();
        await().atMost(PATIENCE)
                .until(() -> acquire("least", PATIENCE, Duration.ZERO).isPresent());

        assertThat(Duration.ofNanos(System.nanoTime() - begun)).isGreaterThanOrEqualTo(least);
    }

    @Test
    void aHolderThatNeverReleasesLosesTheLockAfterLockAtMostFor() {
        SimpleLock lost = acquire("most", Duration.ofMillis(800), Duration.ZERO).orElseThrow();
        await().atMost(PATIENCE)
                .until(() -> acquire("most", PATIENCE, Duration.ZERO).isPresent());

        lost.unlock();
        assertThat(acquire("most", PATIENCE, Duration.ZERO))
                .as("a late release does not end the lock of the next holder")
                .isEmpty();
    }

    @Test
    void aLockCanBeExtendedWhileItIsHeld() {
        SimpleLock held =
                acquire("longer", Duration.ofMillis(800), Duration.ZERO).orElseThrow();
        SimpleLock extended = held.extend(PATIENCE, Duration.ZERO).orElseThrow();
        Coordination coordination = node.coordination();
        await().during(Duration.ofMillis(1_200))
                .atMost(PATIENCE)
                .until(() -> coordination
                        .kv()
                        .get("shedlock/longer")
                        .toCompletableFuture()
                        .join()
                        .isPresent());

        extended.unlock();
        assertThat(acquire("longer", PATIENCE, Duration.ZERO)).isPresent();
    }

    @Test
    void anExpiredLockCannotBeExtended() {
        SimpleLock held = acquire("late", Duration.ofMillis(300), Duration.ZERO).orElseThrow();
        await().atMost(PATIENCE)
                .until(() -> acquire("late", PATIENCE, Duration.ZERO).isPresent());

        assertThat(held.extend(PATIENCE, Duration.ZERO)).isEmpty();
    }

    @Test
    void tasksRunUnderIt() throws Throwable {
        DefaultLockingTaskExecutor executor = new DefaultLockingTaskExecutor(provider);
        LockConfiguration wanted = lock("task", PATIENCE, Duration.ZERO);

        assertThat(executor.executeWithLock(() -> "done", wanted).getResult()).isEqualTo("done");
        assertThat(executor.executeWithLock(
                                () -> acquire("task", PATIENCE, Duration.ZERO).isPresent(), wanted)
                        .getResult())
                .isFalse();
    }

    @Test
    void aLockForLongerThanADayIsRefused() {
        assertThatThrownBy(() -> acquire("day", Duration.ofHours(25), Duration.ZERO))
                .isInstanceOf(LockException.class)
                .hasMessageContaining("lockAtMostFor must be 24 h or less, not PT25H");
    }
}
