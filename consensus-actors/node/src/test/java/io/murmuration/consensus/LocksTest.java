package io.murmuration.consensus;

import static io.murmuration.consensus.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.type;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.pattern.StatusReply;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.murmuration.consensus.CoordinationCommand.AcquireLock;
import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.internal.lock.RecipeClient;
import io.murmuration.consensus.lock.LockWait;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** The public API of locks, on a cluster of one node. */
@Tag("real-time")
class LocksTest {

    private static final Duration LONG = Duration.ofSeconds(60);

    private static TestNode node;
    private static Coordination coordination;

    @BeforeAll
    static void start() {
        node = TestNode.joined(
                "only", "murmuration.consensus { expect = 1, locks.warn-held-longer-than = 50 ms }", List.of());
        coordination = node.coordination;
        get(coordination.start());
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static void assertFails(CompletionStage<?> call, Reason reason) {
        assertThatThrownBy(() -> get(call))
                .cause()
                .asInstanceOf(type(CoordinationException.class))
                .returns(reason, CoordinationException::reason);
    }

    @Test
    void aLockIsHeldByOneOwnerAtATimeWithGrowingTokens() throws Exception {
        CompletionStage<Held> next;
        long first;
        try (Held held = coordination.locks().lock("one").acquire(LONG)) {
            first = held.token();
            assertThat(held.isValid()).isTrue();
            next = coordination.locks().lock("one").acquireAsync();
            assertThat(get(coordination.locks().lock("one").tryAcquire())).isEmpty();
        }
        Held second = get(next);

        assertThat(second.token()).isGreaterThan(first);
        get(second.release());
        assertThat(second.isValid()).isFalse();
    }

    @Test
    void theSameLocksAcquireItTwiceAndReleaseItTwice() {
        Locks locks = coordination.locks();
        Held outer = get(locks.lock("twice").acquireAsync());
        Held inner = get(locks.lock("twice").acquireAsync(LONG));
        assertThat(inner.token()).isEqualTo(outer.token());

        get(inner.release());
        assertThat(get(coordination.locks().lock("twice").tryAcquire())).isEmpty();
        get(outer.release());
        assertThat(get(coordination.locks().lock("twice").tryAcquire())).isPresent();
    }

    @Test
    void threadsThatShareALocksExcludeEachOtherUnlessTheOwnerHasAName() {
        Locks field = coordination.locks();
        Held mine = get(field.lock("field").acquireAsync());
        assertThat(onAnotherThread(() -> field.lock("field").tryAcquire())).isEmpty();

        Locks job = field.as("job");
        Held first = get(job.lock("named").acquireAsync());
        assertThat(onAnotherThread(() -> job.lock("named").tryAcquire())).get().returns(first.token(), Held::token);
        get(mine.release());
        assertThat(onAnotherThread(() -> field.lock("field").tryAcquire())).isPresent();
    }

    private static <T> T onAnotherThread(Supplier<CompletionStage<T>> call) {
        return get(CompletableFuture.supplyAsync(call, work -> new Thread(work).start())
                .thenCompose(answer -> answer));
    }

    @Test
    void aCallbackOnTheFutureOfALockHasTheSameOwner() {
        Locks locks = coordination.locks();
        Held other = get(coordination.locks().lock("chain").acquireAsync());
        CompletionStage<Held> inner = locks.lock("chain")
                .acquireAsync()
                .thenCompose(outer -> locks.lock("chain").acquireAsync(LONG));
        get(other.release());

        assertThat(get(inner).isValid()).isTrue();
    }

    @Test
    void aRequestThatTimesOutOrIsCancelledLeavesTheQueue() {
        Held held = get(coordination.locks().lock("queue").acquireAsync());
        assertFails(coordination.locks().lock("queue").acquireAsync(Duration.ofMillis(20)), Reason.DEADLINE);
        CompletableFuture<Held> cancelled =
                coordination.locks().lock("queue").acquireAsync().toCompletableFuture();
        CompletionStage<Held> patient = coordination.locks().lock("queue").acquireAsync();
        cancelled.cancel(false);

        get(held.release());

        assertThat(get(patient).isValid()).isTrue();
    }

    /** An error comes on time and without the holder if a busy machine delays the search for it. */
    private static void onceTheHolderIsFound(Runnable check) {
        Awaitility.await().atMost(LONG).pollInSameThread().untilAsserted(check::run);
    }

    @Test
    void theErrorOfALateRequestNamesTheHolder() {
        Held held = get(coordination.locks().lock("taken").acquireAsync());
        String holder = "'taken' is held by only (token " + held.token() + ")";

        onceTheHolderIsFound(() -> assertThat(coordination.locks().lock("taken").acquireAsync(Duration.ofMillis(20)))
                .failsWithin(LONG)
                .withThrowableThat()
                .withMessageContaining("lock 'taken' was not acquired within 20 ms: " + holder));
        onceTheHolderIsFound(
                () -> assertThat(coordination.locks().all("free", "taken").acquireAsync(Duration.ZERO))
                        .failsWithin(LONG)
                        .withThrowableThat()
                        .withMessageContaining("is not free: " + holder));
        get(held.release());
    }

    @Test
    void theErrorSaysIfTheHolderHasTheSameSession() {
        Locks shared = coordination.locks();
        Held held = get(shared.lock("ours").acquireAsync());
        for (Duration timeout : List.of(Duration.ZERO, Duration.ofMillis(20))) {
            onceTheHolderIsFound(() -> assertThatThrownBy(
                            () -> onAnotherThread(() -> shared.lock("ours").acquireAsync(timeout)))
                    .hasMessageContainingAll("another owner in this same session", "Locks.as(name)"));
        }
        get(held.release());
    }

    @Test
    void theErrorGivesNoAdviceThatCannotHelp() {
        long lease = get(coordination.leases().grant(LONG));
        get(coordination.locks().submit(Acquire.exclusive("theirs", lease, Bytes.of("other"))));
        Lock permit = coordination.locks().semaphore("single", 1).permits(1);
        Held held = get(permit.acquireAsync());

        for (Lock lock : List.of(coordination.locks().lock("theirs"), permit)) {
            assertThatThrownBy(() -> get(lock.acquireAsync(Duration.ZERO)))
                    .hasMessageContaining("is held by")
                    .hasMessageNotContaining("Locks.as");
        }
        get(held.release());
    }

    @Test
    void patienceMayBeForever() throws Exception {
        Duration forever = ChronoUnit.FOREVER.getDuration();
        coordination.locks().lock("forever").acquire(forever).release();
        coordination.locked(
                "forever", forever, held -> assertThat(held.isValid()).isTrue());
        assertThat(get(coordination.kv().within(forever).get("none"))).isEmpty();
    }

    @Test
    void sharersShareAndWriterWaits() {
        Held one = get(coordination.locks().readWrite("table").read().acquireAsync());
        Held other = get(coordination.locks().readWrite("table").read().acquireAsync());
        CompletionStage<Held> writer =
                coordination.locks().readWrite("table").write().acquireAsync();

        get(one.release());
        get(other.release());

        assertThat(get(writer).isValid()).isTrue();
    }

    @Test
    void permitsAreCountedForEachAcquisition() {
        Semaphore pool = coordination.locks().semaphore("pool", 3);
        Held two = get(pool.permits(2).acquireAsync());
        get(pool.permits(1).acquireAsync());
        assertThat(get(pool.permits(1).tryAcquire())).isEmpty();

        get(two.release());

        assertThat(get(pool.permits(2).tryAcquire())).isPresent();
        assertFails(coordination.locks().semaphore("pool", 4).permits(1).acquireAsync(), Reason.MALFORMED);
    }

    @Test
    void expiredPermitsAreLostBeforeAnotherHasThem() {
        Semaphore pool = coordination.locks().semaphore("brief", 1);
        CompletableFuture<Void> lost = new CompletableFuture<>();
        Held held = get(pool.permits(1, Duration.ofMillis(600)).acquireAsync());
        held.onLost(() -> lost.complete(null));
        CompletionStage<Held> next = pool.permits(1).acquireAsync();
        CompletionStage<Boolean> both = next.thenApply(other -> held.isValid());

        assertThat(get(both)).as("both had it").isFalse();
        get(lost);
        assertThat(get(next).token()).isGreaterThan(held.token());
        assertFails(held.release(), Reason.NOT_HOLDER);
    }

    @Test
    void aHoldLimitCountsFromTheGrantHoweverLongItWasWaitedFor() {
        Semaphore pool = coordination.locks().semaphore("patient", 1);
        Held first = get(pool.permits(1, Duration.ofMillis(300)).acquireAsync());
        CompletionStage<Held> next = pool.permits(1, LONG).acquireAsync();
        CompletableFuture<Void> lost = new CompletableFuture<>();
        first.onLost(() -> lost.complete(null));
        get(lost);

        Held held = get(next);

        assertThat(held.isValid()).isTrue();
        assertThat(get(pool.permits(1).tryAcquire())).isEmpty();
        get(held.release());
        assertThat(get(coordination.locks().list()).stream()
                        .filter(entry -> entry.names().contains("patient")))
                .isEmpty();
    }

    @Test
    void severalLocksAreOneLock() {
        Held both = get(coordination.locks().all("y", "x").acquireAsync());

        assertThat(both.names()).containsExactly("x", "y");
        assertThat(get(coordination.locks().lock("x").tryAcquire())).isEmpty();
        get(both.release());
        assertThat(get(coordination.locks().lock("y").tryAcquire())).isPresent();
    }

    @Test
    void aLockGoesWithItsSession() {
        Session session = get(coordination.openSession(LONG));
        CompletableFuture<Boolean> lost = new CompletableFuture<>();
        Held held = get(coordination.locks().in(session).lock("session").acquireAsync());
        held.onLost(() -> lost.complete(held.isValid()));

        get(session.end());

        assertThat(get(lost)).as("still valid when told").isFalse();
        assertThat(get(coordination.locks().lock("session").acquireAsync()).isValid())
                .isTrue();
        assertFails(coordination.locks().in(session).lock("session").acquireAsync(), Reason.UNKNOWN_SESSION);
    }

    @Test
    void aTransactionGuardedByALostLockChangesNothing() {
        Held held = get(coordination.locks().lock("account").acquireAsync());
        Txn write = new Txn(
                List.of(held.guard()), List.of(new Op.Put(Bytes.of("balance"), Bytes.of("800"), 0, false)), List.of());
        assertThat(get(coordination.kv().commit(write)).succeeded()).isTrue();

        get(held.release());

        assertThat(get(coordination.kv().commit(write)).succeeded()).isFalse();
    }

    @Test
    void theGuardOfAReleasedPermitFailsThoughAnotherPermitHasItsToken() {
        Semaphore pool = coordination.locks().semaphore("guarded", 2);
        Held both = get(pool.permits(2).acquireAsync());
        CompletionStage<Held> one = pool.permits(1).acquireAsync();
        CompletionStage<Held> other = pool.permits(1).acquireAsync();
        // Its answer comes after those of the requests before it.
        get(pool.permits(1).tryAcquire());
        get(both.release());
        assertThat(get(one).token()).isEqualTo(get(other).token());

        get(get(one).release());

        assertThat(isDone(get(one).guard())).isFalse();
        assertThat(isDone(get(other).guard())).isTrue();
        get(get(other).release());
    }

    private static boolean isDone(Compare guard) {
        return get(coordination.kv().commit(new Txn(List.of(guard), List.of(), List.of())))
                .succeeded();
    }

    @Test
    void waitsNamesTheHolderAndTheWaiter() {
        Held held = get(coordination.locks().lock("seen").acquireAsync());
        CompletableFuture<Held> waiting =
                coordination.locks().lock("seen").acquireAsync().toCompletableFuture();
        CompletableFuture<Held> last =
                coordination.locks().lock("seen").acquireAsync().toCompletableFuture();
        // Its answer comes after those of the requests before it.
        get(coordination.locks().lock("seen").tryAcquire());

        List<LockWait> waits = get(coordination.locks().waits()).stream()
                .filter(wait -> wait.name().equals("seen"))
                .toList();

        assertThat(waits).hasSize(2).allSatisfy(wait -> {
            assertThat(wait.blocker().token()).isEqualTo(held.token());
            assertThat(wait.blocker().node()).isEqualTo("only");
        });
        assertThat(waiting.cancel(false)).isTrue();
        assertThat(last.cancel(false)).isTrue();
        held.close();
    }

    @Test
    void aLockThatIsHeldForLongIsLogged() {
        CompletableFuture<String> warning = new CompletableFuture<>();
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                if (event.getFormattedMessage().contains("[slow]")) {
                    warning.complete(event.getFormattedMessage());
                }
            }
        };
        Logger log = (Logger) LoggerFactory.getLogger(RecipeClient.class);
        appender.start();
        log.addAppender(appender);

        Held held = get(coordination.locks().lock("slow").acquireAsync());

        assertThat(get(warning))
                .startsWith("lock held for long: names=[slow] holder=only token=" + held.token() + " held=PT0.");
        log.detachAppender(appender);
        held.close();
    }

    @Test
    void invalidRequestsAreRejected() {
        assertFails(coordination.locks().lock("a#b").acquireAsync(), Reason.MALFORMED);
        assertFails(coordination.locks().lock("x".repeat(300)).acquireAsync(), Reason.TOO_LARGE);
        assertFails(coordination.locks().semaphore("s", 2).permits(-1).acquireAsync(), Reason.MALFORMED);
    }

    @Test
    void anActorAcquiresByMessageWhatTheseLocksMake() {
        TestProbe<StatusReply<Held>> probe = node.kit.createTestProbe();
        ActorRef<CoordinationCommand> manager = coordination.manager();

        manager.tell(new AcquireLock(coordination.locks().all("actor", "play"), LONG, probe.ref()));
        Held both = probe.receiveMessage(LONG).getValue();
        manager.tell(new AcquireLock(coordination.locks().readWrite("play").read(), Duration.ZERO, probe.ref()));

        assertThat(both.isValid()).isTrue();
        assertThat(probe.receiveMessage(LONG).getError())
                .hasMessageContaining("lock 'play' is not free: 'play' is held by only (token ");
        get(both.release());
        manager.tell(new AcquireLock(coordination.locks().readWrite("play").read(), Duration.ZERO, probe.ref()));
        probe.receiveMessage(LONG).getValue().close();
        assertThat(coordination.locks().stats().granted()).isPositive();
    }
}
