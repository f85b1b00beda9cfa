package io.murmuration.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.eventstream.EventStream;
import akka.actor.typed.javadsl.Behaviors;
import akka.remote.artery.GracefulShutdownQuarantinedEvent;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-time")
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

    /** Lets a node join and stop in order; returns the port of its remoting. */
    private static int quarantinedPort(TestNode stays) {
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
        return port;
    }

    @Test
    @Tag("slow")
    void aNodeIsReachedAtTheAddressOfOneThatStoppedInOrder() {
        try (TestNode stays = TestNode.start("a", "").joined();
                TestNode second = TestNode.start("c", "akka.remote.artery.canonical.port = " + quarantinedPort(stays))
                        .joined(stays)) {
            reaches(stays, second);
        }
    }

    @Test
    @Tag("slow")
    void aHandshakeThatGetsNoAnswerIsBegunAgain() throws IOException {
        try (TestNode stays = TestNode.start("a", "akka.remote.artery.advanced.stop-quarantined-after-idle = 400 ms")
                        .joined();
                ServerSocket mute = new ServerSocket(quarantinedPort(stays), 50, InetAddress.getLoopbackAddress());
                TestNode second = TestNode.start(
                        "c", "akka.remote.artery { bind.port = 0, canonical.port = " + mute.getLocalPort() + " }")) {
            second.joined(stays);
            mute.setSoTimeout(20_000);
            int givenUp = 0;
            // One attempt opens two connections at most.
            while (givenUp < 5) {
                try (Socket attempt = mute.accept()) {
                    attempt.setSoTimeout(20_000);
                    attempt.getInputStream().transferTo(OutputStream.nullOutputStream());
                } catch (SocketException reset) {
                    assertThat(reset).hasMessageContaining("reset");
                }
                givenUp++;
            }
        }
    }
}
