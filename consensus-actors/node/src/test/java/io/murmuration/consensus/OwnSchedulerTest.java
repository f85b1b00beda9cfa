package io.murmuration.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import akka.actor.Cancellable;
import akka.actor.Scheduler;
import akka.actor.SchedulerException;
import akka.event.NoLogging;
import com.typesafe.config.ConfigFactory;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import scala.Function1;
import scala.concurrent.ExecutionContext;
import scala.runtime.BoxedUnit;

@Tag("real-time")
@Timeout(120)
class OwnSchedulerTest {

    private static final Duration HOUR = Duration.ofHours(1);
    private static final Duration SHORT = Duration.ofMillis(5);
    private static final ExecutionContext HERE = ExecutionContext.fromExecutor(Runnable::run);

    private final List<Throwable> errors = Collections.synchronizedList(new ArrayList<>());
    private final OwnScheduler scheduler = other(this::thread);

    private Thread thread(Runnable work) {
        Thread thread = new Thread(work);
        thread.setDaemon(false);
        thread.setUncaughtExceptionHandler((ended, error) -> errors.add(error));
        return thread;
    }

    @AfterEach
    void close() {
        scheduler.close();
    }

    @Test
    void timersEndInTheirOrderAndCancelledOnesDoNot() throws InterruptedException {
        List<String> ended = Collections.synchronizedList(new ArrayList<>());
        CountDownLatch all = new CountDownLatch(2);
        Cancellable cancelled = scheduler.scheduleOnce(Duration.ofMillis(30), () -> ended.add("cancelled"), HERE);
        scheduler.scheduleOnce(
                Duration.ofMillis(60),
                () -> {
                    ended.add("later");
                    all.countDown();
                },
                HERE);
        scheduler.scheduleOnce(
                SHORT,
                () -> {
                    ended.add("soon");
                    all.countDown();
                },
                HERE);

        assertThat(cancelled.cancel()).isTrue();
        assertThat(cancelled.isCancelled()).isTrue();
        assertThat(cancelled.cancel()).isFalse();
        assertThat(all.await(1, TimeUnit.MINUTES)).isTrue();

        assertThat(ended).containsExactly("soon", "later");
    }

    @Test
    void aRepeatedTimerRunsUntilItIsCancelled() throws Exception {
        for (boolean fixedRate : new boolean[] {true, false}) {
            AtomicInteger runs = new AtomicInteger();
            CyclicBarrier third = new CyclicBarrier(2);
            Runnable work = () -> {
                if (runs.incrementAndGet() == 3) {
                    await(third);
                    await(third);
                }
            };
            Cancellable timer = fixedRate
                    ? scheduler.scheduleAtFixedRate(SHORT, SHORT, work, HERE)
                    : scheduler.scheduleWithFixedDelay(SHORT, SHORT, work, HERE);

            await(third);
            assertThat(timer.cancel()).isTrue();
            await(third);
            awaitTimer();

            assertThat(runs).as("at a fixed rate: %s", fixedRate).hasValue(3);
        }
    }

    private static void await(CyclicBarrier barrier) {
        try {
            barrier.await(1, TimeUnit.MINUTES);
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void aTimerOfCenturiesDoesNotEndNow() throws InterruptedException {
        Duration longest = Duration.ofNanos(Long.MAX_VALUE);
        List<String> ended = Collections.synchronizedList(new ArrayList<>());
        scheduler.scheduleOnce(longest, () -> ended.add("once"), HERE);
        scheduler.scheduleAtFixedRate(longest, longest, () -> ended.add("repeated"), HERE);

        awaitTimer();

        assertThat(ended).isEmpty();
    }

    /** Akka throws this exception after a message to such an actor. */
    @Test
    void aRepeatedTimerOfAnActorThatHasEndedEndsWithoutAnError() throws InterruptedException {
        List<Throwable> failures = Collections.synchronizedList(new ArrayList<>());
        AtomicInteger runs = new AtomicInteger();
        Runnable work = () -> {
            runs.incrementAndGet();
            throw new SchedulerException("timer active for terminated actor");
        };
        scheduler.scheduleAtFixedRate(
                Duration.ZERO, SHORT, work, ExecutionContext.fromExecutor(Runnable::run, reporter(failures)));

        awaitTimer();

        assertThat(runs).hasValue(1);
        assertThat(failures).isEmpty();
    }

    @Test
    void anErrorReachesTheHandlerOfTheThreadAndLaterTimersEnd() throws InterruptedException {
        Error planted = new OutOfMemoryError("planted");
        scheduler.scheduleOnce(
                SHORT,
                () -> {
                    throw planted;
                },
                HERE);

        awaitTimer();

        assertThat(errors).containsExactly(planted);
    }

    /** Thirty nodes in a process then wake it as often as one. */
    @Test
    void allUseOneThreadUntilTheLastEnds() throws InterruptedException {
        List<Thread> used = Collections.synchronizedList(new ArrayList<>());
        CountDownLatch both = new CountDownLatch(2);
        Runnable work = () -> {
            used.add(Thread.currentThread());
            both.countDown();
        };
        OwnScheduler other = other(this::thread);
        other.scheduleOnce(SHORT, work, HERE);
        scheduler.scheduleOnce(SHORT, work, HERE);
        assertThat(both.await(1, TimeUnit.MINUTES)).isTrue();
        other.scheduleOnce(SHORT, () -> used.add(null), HERE);
        other.close();
        other.close();
        awaitTimer();

        assertThat(used).hasSize(2).containsOnly(used.get(0));
        scheduler.close();
        used.get(0).join();
    }

    /** A client, whose threads are daemons, does not keep a process running after its node ends. */
    @Test
    void aDaemonDoesNotUseTheThreadOfOthers() throws Exception {
        OwnScheduler client = other(work -> {
            Thread thread = thread(work);
            thread.setDaemon(true);
            return thread;
        });

        assertThat(threadOf(scheduler).isDaemon()).isFalse();
        assertThat(threadOf(client).isDaemon()).isTrue();

        Thread keepsRunning = threadOf(scheduler);
        scheduler.close();
        keepsRunning.join();
        client.close();
    }

    /** Akka does not close the scheduler of an actor system that it fails to create. */
    @Test
    void aSchedulerWithoutTimersDoesNotKeepTheThread() throws Exception {
        other(this::thread);
        Thread used = threadOf(scheduler);

        scheduler.close();

        used.join();
    }

    @Test
    void theThreadDoesNotReferToAnActorSystemThatHasEnded() throws Exception {
        OwnScheduler first = other(this::thread);
        Thread used = threadOf(first);
        assertThat(threadOf(scheduler)).isSameAs(used);
        first.close();

        // The handler that Akka sets is a part of the actor system.
        assertThat(used.getUncaughtExceptionHandler()).isSameAs(used.getThreadGroup());
    }

    /** One that is not cancelled keeps the actor system in memory until it is due. */
    @Test
    void timersThatBeginWhileTheirActorSystemEndsAreCancelled() throws Exception {
        threadOf(scheduler);
        List<WeakReference<OwnScheduler>> ended = new ArrayList<>();
        for (int i = 0; i < 500; i++) {
            ended.add(new WeakReference<>(endWhileTimersBegin()));
        }

        while (ended.stream().anyMatch(each -> each.get() != null)) {
            System.gc();
            awaitTimer();
        }
    }

    private OwnScheduler endWhileTimersBegin() throws InterruptedException {
        OwnScheduler ending = other(this::thread);
        CountDownLatch begun = new CountDownLatch(1);
        CompletableFuture<Void> refused = CompletableFuture.runAsync(() -> {
            while (true) {
                ending.scheduleOnce(HOUR, () -> {}, HERE);
                begun.countDown();
            }
        });
        begun.await();
        ending.close();
        assertThat(refused).failsWithin(Duration.ofMinutes(1));
        return ending;
    }

    private static OwnScheduler other(ThreadFactory threads) {
        return new OwnScheduler(
                ConfigFactory.parseString("akka.scheduler.tick-duration = 10 ms"), NoLogging.getInstance(), threads);
    }

    private static Thread threadOf(OwnScheduler scheduler) throws Exception {
        CompletableFuture<Thread> thread = new CompletableFuture<>();
        scheduler.scheduleOnce(SHORT, () -> thread.complete(Thread.currentThread()), HERE);
        return thread.get(1, TimeUnit.MINUTES);
    }

    /** An interrupt would close the files and sockets that the task uses. */
    @Test
    void theEndInterruptsNoTask() throws Exception {
        CountDownLatch begun = new CountDownLatch(1);
        CountDownLatch closed = new CountDownLatch(1);
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        scheduler.scheduleOnce(
                SHORT,
                () -> {
                    begun.countDown();
                    try {
                        ended.complete(closed.await(1, TimeUnit.MINUTES));
                    } catch (InterruptedException interrupted) {
                        ended.completeExceptionally(interrupted);
                    }
                },
                HERE);
        assertThat(begun.await(1, TimeUnit.MINUTES)).isTrue();

        scheduler.close();
        closed.countDown();

        assertThat(ended.get(1, TimeUnit.MINUTES)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "-1 s", "1 us"})
    void aTickBelowAMillisecondIsRefused(String tick) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new OwnScheduler(
                        ConfigFactory.parseMap(Map.of("akka.scheduler.tick-duration", tick)),
                        NoLogging.getInstance(),
                        Thread::new))
                .withMessageContaining("akka.scheduler.tick-duration");
    }

    /** Waits until a timer has ended that is due after those which the test has started. */
    private void awaitTimer() throws InterruptedException {
        CountDownLatch later = new CountDownLatch(1);
        scheduler.scheduleOnce(Duration.ofMillis(50), later::countDown, HERE);
        assertThat(later.await(1, TimeUnit.MINUTES)).isTrue();
    }

    private static Function1<Throwable, BoxedUnit> reporter(List<Throwable> failures) {
        return failure -> {
            failures.add(failure);
            return BoxedUnit.UNIT;
        };
    }

    /** Akka's dispatchers end their threads with such a task. */
    @Test
    void theEndRunsWhatHasToRunAndNothingElse() {
        List<String> ran = new ArrayList<>();
        Scheduler.TaskRunOnClose last = () -> ran.add("last");
        scheduler.scheduleOnce(HOUR, last, HERE);
        scheduler.scheduleOnce(HOUR, () -> ran.add("other"), HERE);
        Scheduler.TaskRunOnClose cancelled = () -> ran.add("cancelled");
        scheduler.scheduleOnce(HOUR, cancelled, HERE).cancel();

        scheduler.close();

        assertThat(ran).containsExactly("last");
        assertThatIllegalStateException()
                .isThrownBy(() -> scheduler.scheduleOnce(HOUR, () -> ran.add("late"), HERE))
                .withMessageContaining("the actor system has ended");
    }
}
