package io.murmuration.membership.internal.actor;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-time")
class FairPoolTest {

    @Test
    void tasksFromOutsideRunWhileActorsKeepAllThreadsBusy() throws InterruptedException {
        ActorSystem<Void> system = ActorSystem.create(
                Behaviors.empty(),
                "test",
                ConfigFactory.parseString("""
                        akka.actor.provider = local
                        akka.actor.default-dispatcher.fork-join-executor { parallelism-min = 1, parallelism-max = 1 }
                        """)
                        .withFallback(ConfigFactory.parseResources("murmuration-artery.conf"))
                        .withFallback(ConfigFactory.load()));
        AtomicBoolean goesOn = new AtomicBoolean(true);
        CountDownLatch busy = new CountDownLatch(1_000);
        CountDownLatch others = new CountDownLatch(1_000);
        try {
            system.systemActorOf(
                            Behaviors.<String>receive((context, step) -> {
                                busy.countDown();
                                if (goesOn.get()) {
                                    context.getSelf().tell(step);
                                }
                                return Behaviors.same();
                            }),
                            "busy",
                            Props.empty())
                    .tell("step");
            assertThat(busy.await(30, TimeUnit.SECONDS)).isTrue();

            for (int count = 0; count < 1_000; count++) {
                system.executionContext().execute(others::countDown);
            }

            assertThat(others.await(20, TimeUnit.SECONDS)).isTrue();
        } finally {
            goesOn.set(false);
            system.terminate();
        }
    }
}
