package io.murmuration.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.murmuration.consensus.Murmuration;
import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.springframework.integration.leader.Candidate;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;

@Tag("real-time")
@Execution(ExecutionMode.CONCURRENT)
@Timeout(60)
@SuppressWarnings("LockNotBeforeTry") // that is what is tested
class MurmurationLockRegistryTest {

    private static Murmuration node;
    private static MurmurationLockRegistry registry;

    /** Another node, as far as locks are concerned. */
    private static MurmurationLockRegistry other;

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
        node.awaitCluster(Duration.ofSeconds(30));
        registry = new MurmurationLockRegistry(node.coordination());
        other = new MurmurationLockRegistry(node.coordination());
    }

    @AfterAll
    static void end() {
        node.close();
    }

    private static <T> T inThread(Callable<T> work) throws InterruptedException, ExecutionException {
        FutureTask<T> task = new FutureTask<>(work);
        new Thread(task).start();
        return task.get();
    }

    @Test
    void aThreadThatWaitsForItselfIsADeadlock() {
        FutureTask<Void> task = new FutureTask<>(() -> {
            registry.obtain("circle").lock();
            other.obtain("circle").lockInterruptibly();
            return null;
        });
        new Thread(task).start();

        Awaitility.await()
                .atMost(Duration.ofSeconds(50))
                .until(() -> node.coordination()
                        .locks()
                        .deadlocks()
                        .toCompletableFuture()
                        .join()
                        .toString()
                        .contains("spring/circle"));
        assertThat(task.cancel(true)).as("it still waited").isTrue();
    }

    @Test
    void aThreadMayAcquireALockSeveralTimesAndReleasesItAsOften() throws Exception {
        Lock lock = registry.obtain("again");
        lock.lock();
        assertThat(registry.obtain("again").tryLock()).isTrue();
        lock.lockInterruptibly();
        assertThat(lock.tryLock(1, TimeUnit.SECONDS)).isTrue();

        for (int i = 0; i < 3; i++) {
            lock.unlock();
            assertThat(inThread(() -> registry.obtain("again").tryLock())).isFalse();
            assertThat(inThread(() -> other.obtain("again").tryLock())).isFalse();
        }
        lock.unlock();
        assertThat(inThread(() -> other.obtain("again").tryLock())).isTrue();
    }

    @Test
    void onlyTheThreadThatHoldsALockMayReleaseIt() throws Exception {
        Lock lock = registry.obtain("mine");
        assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
        lock.lock();

        assertThat(inThread(() -> {
                    assertThatThrownBy(lock::unlock)
                            .isInstanceOf(IllegalMonitorStateException.class)
                            .hasMessageContaining("does not hold lock 'spring/mine'");
                    return lock.tryLock();
                }))
                .isFalse();
        lock.unlock();
        assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
    }

    /** Spring Integration 1863: the timeout counts also if another node holds the lock. */
    @Test
    void tryLockWaitsAsLongAsItIsTold() throws Exception {
        Lock held = other.obtain("timed");
        held.lock();
        Lock lock = registry.obtain("timed");

        long begun = System.nanoTime();
        assertThat(lock.tryLock(300, TimeUnit.MILLISECONDS)).isFalse();
        assertThat(Duration.ofNanos(System.nanoTime() - begun))
                .isBetween(Duration.ofMillis(300), Duration.ofSeconds(20));

        CompletableFuture<Void> asked = new CompletableFuture<>();
        FutureTask<Boolean> waiting = new FutureTask<>(() -> {
            asked.complete(null);
            return lock.tryLock(50, TimeUnit.SECONDS);
        });
        new Thread(waiting).start();
        asked.join();
        held.unlock();
        assertThat(waiting.get()).isTrue();
    }

    @Test
    void anInterruptEndsAWaitAndTheRequestIsWithdrawn() throws Exception {
        Lock held = other.obtain("interrupt");
        held.lock();
        FutureTask<Boolean> waiting = new FutureTask<>(() -> {
            assertThatThrownBy(() -> registry.obtain("interrupt").lockInterruptibly())
                    .isInstanceOf(InterruptedException.class);
            return true;
        });
        Thread thread = new Thread(waiting);
        thread.start();
        await().until(() -> waits("interrupt"));
        thread.interrupt();

        assertThat(waiting.get()).isTrue();
        held.unlock();
        assertThat(registry.obtain("interrupt").tryLock()).isTrue();
    }

    private static boolean waits(String key) {
        return node.coordination().locks().list().toCompletableFuture().join().stream()
                .anyMatch(entry -> !entry.isHeld() && entry.toString().contains("spring/" + key));
    }

    /** Spring Integration 11409: lock() goes on to wait, and the thread stays interrupted. */
    @Test
    void lockIgnoresAnInterruptAndRestoresIt() throws Exception {
        Lock held = other.obtain("stubborn");
        held.lock();
        FutureTask<Boolean> waiting = new FutureTask<>(() -> {
            registry.obtain("stubborn").lock();
            registry.obtain("stubborn").unlock();
            return Thread.currentThread().isInterrupted();
        });
        Thread thread = new Thread(waiting);
        thread.start();
        await().until(() -> waits("stubborn"));
        thread.interrupt();
        held.unlock();

        assertThat(waiting.get()).isTrue();
    }

    /** Spring Integration 9291: who loses a lock is told. */
    @Test
    void unlockSaysThatTheLockWasLost() throws Exception {
        try (Murmuration partner = partner()) {
            Lock lock = new MurmurationLockRegistry(partner.coordination()).obtain("lost");
            lock.lock();
            revokeSessionOf("lost");
            Lock next = registry.obtain("lost");
            next.lock();

            assertThatThrownBy(lock::unlock)
                    .isInstanceOf(ConcurrentModificationException.class)
                    .hasMessageContaining("lock 'spring/lost' was lost");
            assertThat(lock.tryLock()).as("held by the next").isFalse();
            next.unlock();
            assertThat(lock.tryLock()).isTrue();
        }
    }

    /** Spring Integration 2098: a leader whose lock is lost must hear of it, and stand again. */
    @Test
    void aLeaderInitiatorIsRevokedWhenItsLockIsLost() throws Exception {
        AtomicInteger granted = new AtomicInteger();
        AtomicInteger revoked = new AtomicInteger();
        Candidate candidate = new DefaultCandidate("one", "initiator") {
            @Override
            public void onGranted(Context context) {
                granted.incrementAndGet();
            }

            @Override
            public void onRevoked(Context context) {
                revoked.incrementAndGet();
            }
        };
        try (Murmuration partner = partner()) {
            LockRegistryLeaderInitiator initiator =
                    new LockRegistryLeaderInitiator(new MurmurationLockRegistry(partner.coordination()), candidate);
            initiator.start();
            await().until(() -> granted.get() == 1);

            revokeSessionOf("initiator");
            await().atMost(Duration.ofSeconds(50)).until(() -> revoked.get() == 1);
            await().atMost(Duration.ofSeconds(50)).until(() -> granted.get() == 2);

            initiator.stop();
            await().until(() -> revoked.get() == 2);
            assertThat(registry.obtain("initiator").tryLock(20, TimeUnit.SECONDS))
                    .isTrue();
        }
    }

    private static Murmuration partner() throws InterruptedException {
        String seed = String.valueOf(
                node.membership().view().member(node.name()).orElseThrow().address());
        Murmuration partner = Murmuration.start(Map.of(
                "murmuration.membership.bind.port",
                0,
                "murmuration.membership.seeds",
                seed,
                "murmuration.consensus.role",
                "client"));
        partner.awaitCluster(Duration.ofSeconds(30));
        return partner;
    }

    private static void revokeSessionOf(String key) {
        long session = node.coordination().locks().list().toCompletableFuture().join().stream()
                .filter(entry -> entry.toString().contains("spring/" + key))
                .findFirst()
                .orElseThrow()
                .session();
        node.coordination().leases().revoke(session).toCompletableFuture().join();
    }

    /** Spring Integration 3445: a release that fails leaves no lock behind in this process. */
    @Test
    void afterTheEndOfTheNodeLocksFailAndNothingHangs() throws Exception {
        Lock lock;
        try (Murmuration partner = partner()) {
            lock = new MurmurationLockRegistry(partner.coordination()).obtain("ended");
            lock.lock();
        }
        assertThatThrownBy(lock::unlock).isInstanceOf(ConcurrentModificationException.class);
        assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
        assertThatThrownBy(lock::lock).isInstanceOf(RuntimeException.class);
        assertThatThrownBy(lock::tryLock).isInstanceOf(RuntimeException.class);
        assertThat(registry.obtain("ended").tryLock(20, TimeUnit.SECONDS)).isTrue();
    }

    /** Spring Integration 11157: two keys are two locks, whatever their hash codes. */
    @Test
    void allKeysHaveLocksOfTheirOwn() throws Exception {
        assertThat("Aa".hashCode()).isEqualTo("BB".hashCode());
        for (String key : new String[] {"0", "641", "Aa", "BB", "", "a#b", "a\nb", "x".repeat(300), "x".repeat(301)}) {
            assertThat(inThread(() -> registry.obtain(key).tryLock())).as(key).isTrue();
        }
        assertThat(registry.obtain("0").tryLock()).isFalse();
        assertThatThrownBy(() -> registry.obtain(new Object())).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void threadsOfTwoNodesExcludeEachOther() throws Exception {
        AtomicInteger inside = new AtomicInteger();
        AtomicInteger most = new AtomicInteger();
        int[] count = new int[1];
        CountDownLatch done = new CountDownLatch(6);
        for (int i = 0; i < 6; i++) {
            Lock lock = (i % 2 == 0 ? registry : other).obtain("count");
            new Thread(() -> {
                        for (int round = 0; round < 20; round++) {
                            lock.lock();
                            most.accumulateAndGet(inside.incrementAndGet(), Math::max);
                            count[0]++;
                            inside.decrementAndGet();
                            lock.unlock();
                        }
                        done.countDown();
                    })
                    .start();
        }
        done.await();

        assertThat(most).hasValue(1);
        assertThat(count[0]).isEqualTo(120);
    }
}
