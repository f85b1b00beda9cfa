package io.murmuration.consensus;

import static io.murmuration.consensus.TestNode.await;
import static io.murmuration.consensus.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.internal.lock.DeadlockCheck;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CyclicBarrier;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Deadlocks as programs see them, on two nodes. */
@Tag("real-time")
class LockDeadlockTest {

    private static final Duration LONG = Duration.ofSeconds(60);
    private static final Duration BRIEF = Duration.ofMillis(300);
    private static final Logger LOG = (Logger) LoggerFactory.getLogger(DeadlockCheck.class);
    private static final List<String> LOGGED = new CopyOnWriteArrayList<>();

    private static final AppenderBase<ILoggingEvent> APPENDER = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            LOGGED.add(event.getFormattedMessage());
        }
    };

    private static List<TestNode> nodes;
    private static Coordination alpha;
    private static Coordination beta;

    @BeforeAll
    static void start() {
        APPENDER.start();
        LOG.addAppender(APPENDER);
        TestNode first = TestNode.joined("alpha", "murmuration.consensus.expect = 1", List.of());
        alpha = first.coordination;
        get(alpha.start());
        TestNode second = TestNode.joined("beta", "murmuration.consensus.expect = 1", List.of(first));
        beta = second.coordination;
        get(beta.start());
        nodes = List.of(second, first);
    }

    @AfterAll
    static void stop() {
        LOG.detachAppender(APPENDER);
        nodes.forEach(TestNode::close);
    }

    private static List<String> logged(String lock) {
        return await(
                () -> CompletableFuture.completedStage(LOGGED.stream()
                        .filter(line -> line.contains("'" + lock + "'"))
                        .toList()),
                lines -> !lines.isEmpty());
    }

    /** Returns when the request has joined the queue behind the holder. */
    private static CompletableFuture<Held> waiting(Locks owner, String name) {
        CompletableFuture<Held> request = owner.lock(name).acquireAsync().toCompletableFuture();
        await(() -> owner.list(name), queue -> queue.size() == 2);
        return request;
    }

    private static CoordinationException failure(CompletionStage<?> request) {
        return (CoordinationException)
                catchThrowableOfType(RuntimeException.class, () -> get(request)).getCause();
    }

    /** Repeats a request, since a busy node may not answer in its time, until it shows a circle. */
    private static CoordinationException lateInCircle(ThrowingCallable request) {
        CoordinationException late = catchThrowableOfType(CoordinationException.class, request);
        for (int i = 0; i < 100 && !late.getMessage().contains("deadlock"); i++) {
            late = catchThrowableOfType(CoordinationException.class, request);
        }
        return late;
    }

    @Test
    void aCircleIsLoggedOnceAndLastsUntilAnOwnerReleases() {
        Locks one = alpha.locks().as("one");
        Locks two = beta.locks().as("two");
        Held a = get(one.lock("log/a").acquireAsync());
        Held b = get(two.lock("log/b").acquireAsync());
        CompletableFuture<Held> first = waiting(one, "log/b");
        CompletableFuture<Held> second = waiting(two, "log/a");

        assertThat(logged("log/a"))
                .singleElement()
                .asString()
                .startsWith("deadlock: circle=beta (owner two) waits for 'log/a', held by alpha (owner one); "
                        + "alpha (owner one) waits for 'log/b', held by beta (owner two) advice=");
        assertThat(first).isNotDone();
        assertThat(second).isNotDone();
        a.close();
        get(second).close();
        b.close();
        get(first).close();
    }

    @Test
    void theErrorOfALateRequestShowsTheCircleAlsoBeyondItsOwnLocks() {
        List<Locks> owners = List.of(alpha.locks(), beta.locks(), alpha.locks());
        List<Held> held = List.of(
                get(owners.get(0).lock("late/0").acquireAsync()),
                get(owners.get(1).lock("late/1").acquireAsync()),
                get(owners.get(2).lock("late/2").acquireAsync()));
        List<CompletableFuture<Held>> others =
                List.of(waiting(owners.get(1), "late/2"), waiting(owners.get(2), "late/0"));

        assertThat(lateInCircle(() -> owners.get(0).lock("late/1").acquire(BRIEF)))
                .hasMessageStartingWith("lock 'late/1' was not acquired within 300 ms: deadlock: alpha (owner ")
                .hasMessageContainingAll("'late/1', held by beta", "'late/2', held by alpha", "'late/0', held by alpha")
                .returns(Reason.DEADLINE, CoordinationException::reason);
        held.forEach(Held::close);
        others.forEach(other -> get(other).close());
    }

    @Test
    void aThreadThatWaitsForItselfAsAnotherOwnerIsToldSo() throws InterruptedException {
        String thread = "alpha (thread " + Thread.currentThread().threadId() + ")";
        Held read = alpha.locks().readWrite("self").read().acquire(LONG);

        assertThat(lateInCircle(() -> alpha.locks().readWrite("self").write().acquire(BRIEF)))
                .hasMessageContaining(
                        thread + " waits for 'self', held by " + thread + "; the thread waits for itself");
        read.close();
    }

    @Test
    void requestsOfOneThreadThatDoNotBlockItAreNoCircle() throws InterruptedException {
        Held held = alpha.locks().lock("loop").acquire(LONG);
        assertThat(failure(alpha.locks().lock("loop").failOnDeadlock().acquireAsync(BRIEF)))
                .hasMessageNotContaining("deadlock");
        held.close();

        held = get(alpha.locks().lock("loop").acquireAsync());
        assertThatThrownBy(() -> alpha.locks().lock("loop").failOnDeadlock().acquire(BRIEF))
                .hasMessageNotContaining("deadlock");
        held.close();
    }

    @Test
    void anOwnerIsTheSameWhetherItBlocksOrNot() throws InterruptedException {
        Locks locks = alpha.locks();
        try (Held outer = locks.lock("same").acquire(LONG);
                Held inner = get(locks.lock("same").tryAcquire()).orElseThrow()) {
            assertThat(inner.token()).isEqualTo(outer.token());
        }
    }

    private static <T> CompletableFuture<T> onAnotherThread(Callable<T> code) {
        CompletableFuture<T> result = new CompletableFuture<>();
        new Thread(() -> {
                    try {
                        result.complete(code.call());
                    } catch (Exception failure) {
                        result.completeExceptionally(failure);
                    }
                })
                .start();
        return result;
    }

    /** Holds one lock with {@code locked}, and requests the other in its code. */
    private static String cross(Coordination node, String first, String second, CyclicBarrier both) throws Exception {
        try {
            node.locked(first, LONG, held -> {
                both.await();
                node.locks().lock(second).failOnDeadlock().acquire(LONG).close();
            });
            return "done";
        } catch (CoordinationException failed) {
            assertThat(failed.getMessage()).contains("deadlock: ", "'cross/a', held by alpha (thread ");
            return failed.reason().name();
        }
    }

    @Test
    void ofTwoThreadsThatCloseACircleAtOnceExactlyOneFails() {
        for (int round = 0; round < 10; round++) {
            CyclicBarrier both = new CyclicBarrier(2);
            CompletableFuture<String> one = onAnotherThread(() -> cross(alpha, "cross/a", "cross/b", both));
            CompletableFuture<String> two = onAnotherThread(() -> cross(beta, "cross/b", "cross/a", both));

            assertThat(List.of(get(one), get(two))).containsExactlyInAnyOrder("done", "DEADLOCK");
        }
        await(() -> alpha.locks().list("cross/"), List::isEmpty);
    }

    @Test
    void aCircleThatAGrantClosesFailsTheOtherRequestOfItsOwner() {
        Locks one = alpha.locks();
        Locks two = beta.locks();
        Held passing = get(alpha.locks().lock("grant/a").acquireAsync());
        Held b = get(two.lock("grant/b").acquireAsync());
        CompletionStage<Held> victim = one.lock("grant/b").failOnDeadlock().acquireAsync();
        CompletableFuture<Held> a = waiting(one, "grant/a");
        CompletionStage<Held> last = two.lock("grant/a").acquireAsync();
        await(() -> two.list("grant/"), requests -> requests.size() == 5);

        passing.close();

        assertThat(failure(victim)).hasMessageContaining("deadlock: ");
        get(a).close();
        get(last).close();
        b.close();
    }

    @Test
    void aCircleOfSubmittedRequestsIsLoggedAndListed() {
        long lease = get(alpha.leases().grant(LONG));
        for (String request : List.of("a one", "b two", "b one", "a two")) {
            String[] words = request.split(" ", -1);
            get(beta.locks().submit(Acquire.exclusive("lease/" + words[0], lease, Bytes.of(words[1]))));
        }

        assertThat(logged("lease/a")).singleElement().asString().contains("(owner two) waits for 'lease/a'");
        assertThat(get(alpha.locks().deadlocks()).deadlocks()).hasSize(1);
        get(alpha.leases().revoke(lease));
        assertThat(get(alpha.locks().deadlocks()).deadlocks()).isEmpty();
    }
}
