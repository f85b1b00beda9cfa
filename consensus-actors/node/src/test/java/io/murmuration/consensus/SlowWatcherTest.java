package io.murmuration.consensus;

import static io.murmuration.consensus.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.Behaviors;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.ConfigEvent;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Watches of an actor that does not handle its messages for a while. */
@Tag("real-time")
class SlowWatcherTest {

    private static final Duration LONG = Duration.ofSeconds(60);
    private static final int LARGE = 1_000_000;

    private static TestNode node;

    private final CompletableFuture<Void> goesOn = new CompletableFuture<>();
    private final TestProbe<Object> handled = node.kit.createTestProbe();

    @BeforeAll
    static void start() {
        node = TestNode.joined("only", "murmuration.consensus { expect = 1 }", List.of());
        get(node.coordination.start());
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @AfterEach
    void release() {
        goesOn.complete(null);
    }

    /** Starts an actor that watches through a message adapter, and hangs in its first message. */
    private <T> void spawn(Class<T> events, Function<ActorRef<T>, CoordinationCommand> watch) {
        node.kit.spawn(
                Behaviors.<Object>setup(context -> {
                    node.coordination.manager().tell(watch.apply(context.messageAdapter(events, event -> event)));
                    return Behaviors.receiveMessage(event -> {
                        if (!(event instanceof WatchEvent.Progress)) {
                            handled.ref().tell(event);
                        }
                        goesOn.join();
                        return Behaviors.same();
                    });
                }),
                DispatcherSelector.blocking());
    }

    private List<Long> putWhileItHangs(String name, int count) {
        Bytes key = Bytes.of(name);
        long first = get(node.coordination.kv().put(key, Bytes.EMPTY));
        WatchSpec spec = WatchSpec.of(KeyRange.single(key)).from(first);
        spawn(WatchEvent.class, watcher -> new CoordinationCommand.Watch(spec, watcher));
        handled.receiveMessage(LONG);
        List<Long> revisions = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            revisions.add(get(node.coordination.kv().put(key, Bytes.wrap(new byte[LARGE]))));
        }
        goesOn.complete(null);
        return revisions;
    }

    @Test
    void aWatchGoesOnWhereItHasPaused() {
        for (long revision : putWhileItHangs("behind", 24)) {
            assertThat(handled.expectMessageClass(WatchEvent.Changed.class, LONG)
                            .revision())
                    .isEqualTo(revision);
        }
    }

    @Test
    void theMailboxStaysBoundedAndTheActorIsToldWhatWasCompacted() {
        List<Long> revisions = putWhileItHangs("far behind", 44);

        int count = 0;
        Object event = handled.receiveMessage(LONG);
        for (; event instanceof WatchEvent.Changed changed; event = handled.receiveMessage(LONG)) {
            assertThat(changed.revision()).isEqualTo(revisions.get(count));
            assertThat(++count).isLessThan(20);
        }
        assertThat(event).isInstanceOf(WatchEvent.Compacted.class);
    }

    @Test
    void aWatchOfDocumentsPausesTooAndEndsAtTheNewestVersion() {
        spawn(ConfigEvent.class, watcher -> new CoordinationCommand.WatchConfig("large", watcher));
        handled.receiveMessage(LONG);
        for (int i = 0; i < 44; i++) {
            get(node.coordination.config().keeping(1).publish("large", "x".repeat(LARGE)));
        }
        goesOn.complete(null);

        int count = 0;
        while (handled.expectMessageClass(ConfigEvent.Changed.class, LONG)
                        .published()
                        .get(0)
                        .version()
                < 44) {
            assertThat(++count).isLessThan(20);
        }
    }
}
