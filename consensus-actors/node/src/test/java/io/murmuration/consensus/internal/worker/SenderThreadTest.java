package io.murmuration.consensus.internal.worker;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The dispatcher of proxies. */
@Tag("real-time")
class SenderThreadTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final ActorTestKit kit = ActorTestKit.create(ConfigFactory.load());
    private final TestProbe<Thread> threads = kit.createTestProbe();
    private final ActorRef<Runnable> actor = kit.spawn(
            Behaviors.<Runnable>receiveMessage(work -> {
                work.run();
                threads.getRef().tell(Thread.currentThread());
                return Behaviors.same();
            }),
            SingletonProxyActor.DISPATCHER);

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    /** Sends work until it finds the actor idle. */
    private void runHere(Runnable work) {
        Thread sender = Thread.currentThread();
        do {
            actor.tell(() -> {
                if (Thread.currentThread().equals(sender)) {
                    work.run();
                }
            });
        } while (!threads.receiveMessage(PATIENCE).equals(sender));
    }

    @Test
    void aSenderHandlesOneBatchAndAPoolTheRest() {
        runHere(() -> {
            for (int i = 0; i < 1_000; i++) {
                actor.tell(() -> {});
            }
        });

        List<Thread> rest = threads.receiveSeveralMessages(1_000, PATIENCE);
        assertThat(rest).filteredOn(Thread.currentThread()::equals).hasSizeLessThan(64);
    }

    @Test
    void aSenderKeepsItsInterrupt() {
        Thread sender = Thread.currentThread();
        runHere(() -> {});

        actor.tell(sender::interrupt);

        assertThat(Thread.interrupted()).isTrue();
        actor.tell(() -> {});
        assertThat(threads.receiveSeveralMessages(2, PATIENCE)).hasSize(2);
    }
}
