package io.murmuration.consensus;

import static io.murmuration.consensus.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Callbacks that fail, interrupt or block do not harm the node. */
@Tag("real-time")
class CallbackTest {

    private TestNode node;
    private Kv kv;

    @BeforeEach
    void start() {
        node = TestNode.joined("only", "murmuration.consensus.expect = 1", List.of());
        get(node.coordination.start());
        kv = node.coordination.kv();
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private static void interrupt() {
        Thread.currentThread().interrupt();
    }

    /** Throws a checked exception that the compiler does not see, as Kotlin and Scala can. */
    @SuppressWarnings("unchecked") // which is the point: the type says nothing
    private static <E extends Throwable> void hide(Throwable thrown) throws E {
        throw (E) thrown;
    }

    static Stream<Runnable> mistakes() {
        return Stream.of(
                CallbackTest::interrupt,
                () -> CallbackTest.<RuntimeException>hide(new IOException("no space for the report")),
                () -> CallbackTest.<RuntimeException>hide(new InterruptedException("stop")),
                () -> {
                    throw new StackOverflowError("played");
                },
                () -> {
                    throw new NoClassDefFoundError("missing/Library");
                });
    }

    @ParameterizedTest
    @MethodSource("mistakes")
    void theClientGoesOnAfterAMistakeInACallback(Runnable mistake) {
        CompletableFuture<Void> told = new CompletableFuture<>();
        Consumer<WatchEvent> watcher = event -> {
            told.complete(null);
            mistake.run();
        };
        kv.watch(WatchSpec.of(KeyRange.single(Bytes.of("key"))), watcher);
        CompletionStage<Void> chained = kv.get("key").thenRun(mistake);
        get(chained.handle((done, failure) -> true));

        get(kv.put("key", "1"));
        get(told);

        assertThat(get(kv.get("key"))).isPresent();
        assertThat(get(node.coordination.openSession(Duration.ofSeconds(10))).isValid())
                .isTrue();
    }

    static Stream<Consumer<Coordination>> waits() {
        return Stream.of(
                coordination ->
                        coordination.kv().get("key").toCompletableFuture().join(),
                coordination -> coordination
                        .kv()
                        .get("key")
                        .thenApply(found -> found)
                        .toCompletableFuture()
                        .join(),
                coordination -> coordination
                        .locks()
                        .lock("lock")
                        .acquireAsync()
                        .toCompletableFuture()
                        .join(),
                coordination -> {
                    try {
                        coordination.locked("lock", Duration.ofSeconds(5), held -> {});
                    } catch (InterruptedException e) {
                        throw new AssertionError(e);
                    }
                });
    }

    @ParameterizedTest
    @MethodSource("waits")
    void aCallbackThatWaitsForAResultFailsAtOnce(Consumer<Coordination> wait) {
        CompletionStage<Void> chained = kv.get("key").thenRun(() -> wait.accept(node.coordination));

        assertThatThrownBy(() -> get(chained)).hasStackTraceContaining("use thenCompose or thenAccept");
        assertThat(get(kv.put("key", "1"))).isPositive();
    }

    @Test
    void everyCallEndsAfterTheActorSystemHasEnded() throws Exception {
        CompletionStage<?> waiting = kv.awaitChange(KeyRange.ALL, 1_000_000, Duration.ofHours(1));
        node.kit.system().terminate();
        node.kit.system().getWhenTerminated().toCompletableFuture().get(30, TimeUnit.SECONDS);

        Coordination coordination = node.coordination;
        List<CompletionStage<?>> calls = List.of(
                waiting,
                kv.get("key"),
                kv.put("key", "2"),
                kv.awaitChange(KeyRange.ALL, 1, Duration.ofMinutes(1)),
                coordination.openSession(Duration.ofSeconds(1)),
                coordination.locks().lock("lock").acquireAsync(),
                coordination.locks().lock("lock").acquireAsync(Duration.ofMinutes(1)),
                coordination.config().get("limits"),
                coordination.admin().status(),
                coordination.decommission(Duration.ofMinutes(1)));

        for (CompletionStage<?> call : calls) {
            assertThatThrownBy(() -> call.toCompletableFuture().get(10, TimeUnit.SECONDS))
                    .cause()
                    .isInstanceOfAny(CoordinationException.class, IllegalStateException.class);
        }
        assertThatThrownBy(() -> get(kv.get("key")))
                .cause()
                .isInstanceOfSatisfying(
                        CoordinationException.class,
                        refused -> assertThat(refused.reason()).isEqualTo(Reason.UNAVAILABLE));
    }

    @Test
    void blockingCallsReturnResultsAndThrowTheReasonItself() throws InterruptedException {
        kv.blocking().put("key", "1");

        assertThat(kv.blocking().get("key").orElseThrow().value().utf8()).isEqualTo("1");
        assertThat(node.coordination.counter("visits").blocking().add(3)).isEqualTo(3);
        assertThat(node.coordination.idGenerator("orders").blocking().next()).isEqualTo(1);
        assertThatThrownBy(() -> kv.blocking().put("", "no key"))
                .isInstanceOf(CoordinationException.class)
                .hasStackTraceContaining("blockingCallsReturnResults");
    }

    @Test
    void aBlockingCallInACallbackFailsAtOnceAndSendsNothing() {
        CompletableFuture<Throwable> thrown = new CompletableFuture<>();
        kv.watch(
                WatchSpec.of(KeyRange.single(Bytes.of("key"))),
                event -> thrown.complete(catchThrowable(() -> kv.blocking().put("inner", "1"))));
        get(kv.put("key", "1"));

        assertThat(get(thrown)).hasMessageContaining("a callback of this node makes a blocking call");
        assertThat(get(kv.get("inner"))).isEmpty();
    }
}
