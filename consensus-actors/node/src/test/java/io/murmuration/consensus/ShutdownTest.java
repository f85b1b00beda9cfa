package io.murmuration.consensus;

import static io.murmuration.consensus.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.javadsl.Adapter;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.consensus.internal.topic.TopicSubscriber;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** A node that is told to stop waits for the code that it runs. */
@Tag("real-time")
@Tag("slow")
class ShutdownTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static TestNode other;

    private TestNode node;
    private final BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    private final CountDownLatch mayEnd = new CountDownLatch(1);

    @BeforeAll
    static void start() {
        other = TestNode.joined("other", "murmuration.consensus.expect = 1", List.of());
        get(other.coordination.start());
    }

    @AfterAll
    static void stop() {
        other.close();
    }

    @BeforeEach
    void join() {
        node = client("");
    }

    @AfterEach
    void end() {
        mayEnd.countDown();
        node.close();
    }

    private static TestNode client(String settings) {
        TestNode client = TestNode.joined("node", "murmuration.consensus.role = client\n" + settings, List.of(other));
        get(client.coordination.start());
        return client;
    }

    private String next() throws InterruptedException {
        return String.valueOf(seen.poll(60, TimeUnit.SECONDS));
    }

    /** Says that it has begun, and uses the store of its node when the test lets it end. */
    private void work(String name) throws Exception {
        seen.add(name + " begins");
        try {
            mayEnd.await();
            node.coordination.kv().put(name, "done").toCompletableFuture().get();
            seen.add(name + " ends");
        } catch (InterruptedException cutOff) {
            seen.add(name + " is cut off");
            throw cutOff;
        }
    }

    /** Tells the node to stop, and waits until it starts no more work. */
    private CompletableFuture<Void> leave() {
        CompletableFuture<Done> waits = new CompletableFuture<>();
        // Work may still begin in the earlier phases, in which isStopping() is already true.
        CoordinatedShutdown.get(node.kit.system()).addTask(StopPhase.OWN, "test", () -> {
            waits.complete(Done.getInstance());
            return waits;
        });
        CompletableFuture<Void> leaving = CompletableFuture.runAsync(node::leave);
        get(waits);
        assertThat(node.coordination.isStopping()).isTrue();
        return leaving;
    }

    private static String stored(String name) {
        return get(other.coordination.kv().get(name)).orElseThrow().value().utf8();
    }

    @Test
    void codeUnderALockEndsAndKeepsItsLockUntilThen() throws Exception {
        CompletableFuture<Void> work = CompletableFuture.runAsync(() -> {
            try {
                node.coordination.locked("row", PATIENCE, held -> work("row"));
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        });
        assertThat(next()).isEqualTo("row begins");
        CompletableFuture<Void> leaving = leave();

        assertThatThrownBy(() -> other.coordination.locked("row", Duration.ofMillis(300), held -> {}))
                .hasMessageContaining("not acquired");
        mayEnd.countDown();

        assertThat(next()).isEqualTo("row ends");
        get(work);
        get(leaving);
        assertThat(stored("row")).isEqualTo("done");
    }

    @Test
    void aRunningJobEndsAndNoOtherTickBegins() throws Exception {
        Job often = Job.every("often", Duration.ofMillis(100));
        node.coordination.schedule(often, run -> work("often"));
        assertThat(next()).isEqualTo("often begins");
        try (Coordination.Leading next =
                other.coordination.schedule(often, run -> seen.add(run.isRepeated() ? "runs again" : "next tick"))) {
            CompletableFuture<Void> leaving = leave();
            mayEnd.countDown();

            assertThat(next()).isEqualTo("often ends");
            assertThat(next()).isEqualTo("next tick");
            get(leaving);
            assertThat(next).isNotNull();
        }
    }

    @Test
    void aTaskOfAQueueEndsAndIsAcknowledged() throws Exception {
        Queue orders = other.coordination.queue("orders");
        get(orders.put("first"));
        get(orders.put("second"));
        node.coordination.queue("orders").work(1, item -> work(item.text()));
        assertThat(next()).isEqualTo("first begins");
        CompletableFuture<Void> leaving = leave();
        mayEnd.countDown();

        assertThat(next()).isEqualTo("first ends");
        get(leaving);
        try (QueueConsumer rest =
                orders.work(1, item -> seen.add(item.text() + " for the " + item.deliveries() + "."))) {
            assertThat(next()).isEqualTo("second for the 1.");
            assertThat(rest.isClosed()).isFalse();
        }
        assertThat(seen).isEmpty();
    }

    @Test
    void consumersOfQueuesDoNotRegisterAgain() throws Exception {
        Queue quiet = node.coordination.queue("quiet");
        List<String> logged = linesWith("queue=quiet", QueueConsumer.class, () -> {
            QueueConsumer threads = quiet.work(1, item -> {});
            QueueConsumer listener = quiet.consume(item -> {});
            TestNode.await(quiet::counts, counts -> counts.consumers() == 2);

            get(leave());
            node.close();

            assertThat(threads.isClosed()).isTrue();
            assertThat(listener.isClosed()).isFalse();
            return null;
        });

        assertThat(logged).isEmpty();
    }

    /** The settings of test nodes are laid over resolved ones, as those of many applications. */
    @Test
    void aNodeThatHasLessTimeThanItsSettingSaysWarns() throws Exception {
        node.close();
        List<String> logged = linesWith(
                "not PT1M30S",
                Coordination.class,
                () -> node = client("murmuration.consensus.shutdown.timeout = 90 s"));

        assertThat(logged).singleElement().asString().contains("will wait PT30S", "murmuration-workers-stop.timeout");
    }

    /** Returns the lines of a class with this text, as other tests may run beside this one. */
    private static List<String> linesWith(String text, Class<?> source, Callable<?> code) throws Exception {
        List<String> logged = new CopyOnWriteArrayList<>();
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                if (event.getFormattedMessage().contains(text)) {
                    logged.add(event.getFormattedMessage());
                }
            }
        };
        Logger log = (Logger) LoggerFactory.getLogger(source);
        log.setLevel(Level.INFO);
        appender.start();
        log.addAppender(appender);
        try {
            code.call();
        } finally {
            log.detachAppender(appender);
            log.setLevel(null);
        }
        return logged;
    }

    @Test
    void codeOfALeaderIsInterruptedAtOnceAsItOftenHasNoEnd() throws Exception {
        node.coordination.lead("billing", leadership -> work("billing"));
        assertThat(next()).isEqualTo("billing begins");

        get(leave());

        assertThat(next()).isEqualTo("billing is cut off");
    }

    @Test
    void codeOfALeaderMayEndByItselfIfTheSettingsSaySo() throws Exception {
        node.close();
        node = client("murmuration.consensus.shutdown.interrupt-leaders = off");
        node.coordination.lead("report", leadership -> work("report"));
        assertThat(next()).isEqualTo("report begins");
        try (Coordination.Leading next = other.coordination.lead("report", leadership -> seen.add("other leads"))) {
            CompletableFuture<Void> leaving = leave();
            mayEnd.countDown();

            assertThat(next()).isEqualTo("report ends");
            assertThat(next()).isEqualTo("other leads");
            get(leaving);
            assertThat(next).isNotNull();
        }
    }

    @Test
    void codeThatTakesTooLongIsInterruptedAndSaysWhy() throws Exception {
        CompletableFuture<Throwable> failure = new CompletableFuture<>();
        CompletableFuture<Void> work = CompletableFuture.runAsync(() -> {
            try {
                node.coordination.locked("slow", PATIENCE, held -> work("slow"));
            } catch (Exception e) {
                failure.complete(e);
            }
        });
        assertThat(next()).isEqualTo("slow begins");

        get(node.coordination.stopWorkers(Duration.ofMillis(100)));

        assertThat(next()).isEqualTo("slow is cut off");
        get(work);
        assertThat(get(failure))
                .hasMessage("this node is shutting down: the code under lock 'slow' was interrupted")
                .isInstanceOfSatisfying(
                        CoordinationException.class,
                        stopped -> assertThat(stopped.reason()).isEqualTo(Reason.UNAVAILABLE));
    }

    @Test
    void theNodeWaitsInAPhaseOfItsOwnAndLeavesThatOfTheApplicationAlone() {
        CoordinatedShutdown shutdown = CoordinatedShutdown.get(Adapter.toClassic(node.kit.system()));

        assertThat(StopPhase.of(node.kit.system())).isEqualTo(new StopPhase(StopPhase.OWN, Duration.ofSeconds(30)));
        assertThat(shutdown.timeout("service-stop").toSeconds())
                .as("the default of Akka")
                .isEqualTo(5);
    }

    @Test
    void aSecondSubscriptionOfOneNameWarns() throws Exception {
        DurableTopic topic = node.coordination.topic("twice");
        List<String> logged = linesWith("topic=twice", TopicSubscriber.class, () -> {
            topic.subscribe("billing", DurableTopic.Start.now(), message -> {}).close();
            topic.subscribe("billing", DurableTopic.Start.now(), message -> {});
            return topic.subscribe("billing", DurableTopic.Start.now(), message -> {});
        });

        assertThat(logged).singleElement().asString().contains("subscriber=billing", "use consume");
    }

    @Test
    void aCallbackThatHoldsTheClientThreadIsLogged() throws Exception {
        CompletableFuture<Void> release = new CompletableFuture<>();
        Class<?> source = Class.forName("io.murmuration.consensus.internal.client.HeldThread");
        Logger log = (Logger) LoggerFactory.getLogger(source);
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                seen.add(event.getFormattedMessage());
            }
        };
        appender.start();
        log.addAppender(appender);
        try {
            node.coordination.kv().watch(WatchSpec.of(KeyRange.single(Bytes.of("held"))), event -> release.join());
            get(other.coordination.kv().put("held", "1"));

            assertThat(next()).contains("has held the client thread for a second");
        } finally {
            release.complete(null);
            log.detachAppender(appender);
        }
    }
}
