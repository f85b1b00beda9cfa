package io.murmuration.membership;

import static org.awaitility.Awaitility.await;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.eventstream.EventStream;
import akka.actor.typed.javadsl.Behaviors;
import akka.remote.artery.GracefulShutdownQuarantinedEvent;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class RestartedPeersTest {

    /** The receiver never sends anything itself. */
    private static void reaches(TestNode sender, TestNode receiver) {
        AtomicBoolean heard = new AtomicBoolean();
        ActorRef<String> local = receiver.kit.spawn(Behaviors.receiveMessage(any -> {
            heard.set(true);
            return Behaviors.same();
        }));
        ActorRef<String> remote = ActorRefResolver.get(sender.kit.system())
                .resolveActorRef(ActorRefResolver.get(receiver.kit.system()).toSerializationFormat(local));

        await().atMost(Duration.ofSeconds(60)).until(() -> {
            remote.tell("hello");
            return heard.get();
        });
    }

    @Test
    void aNodeIsReachedAtTheAddressOfOneThatStoppedInOrder() {
        try (TestNode stays = TestNode.start("a", "").joined()) {
            var quarantines = stays.kit.createTestProbe(GracefulShutdownQuarantinedEvent.class);
            stays.kit
                    .system()
                    .eventStream()
                    .tell(new EventStream.Subscribe<>(GracefulShutdownQuarantinedEvent.class, quarantines.getRef()));
            int port;
            try (TestNode first = TestNode.start("b", "").joined(stays)) {
                port = first.kit.system().address().getPort().orElseThrow();
                stays.awaitLive("a", "b");
                reaches(stays, first);
                TestNode.get(first.membership.leave());
            }

            quarantines.receiveMessage(Duration.ofSeconds(60));

            try (TestNode second = TestNode.start("c", "akka.remote.artery.canonical.port = " + port)
                    .joined(stays)) {
                reaches(stays, second);
            }
        }
    }
}
