package io.murmuration.membership.transport;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.remote.RemoteActorRefProvider;
import akka.remote.UniqueAddress;
import akka.remote.artery.ArteryTransport;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * If the first contact with a node runs into its timeout while a message of that node arrives, Akka
 * quarantines the node: it gets no more messages.
 */
@Tag("real-time")
class FirstContactTest {

    private static final Duration STEP = Duration.ofMillis(20);
    private static final int CONTROL_STREAM = 1;
    private static final int LENGTH_OF_PREFIX = "AKKA".length();

    private final CountDownLatch busy = new CountDownLatch(1);
    private final ActorTestKit near = ActorTestKit.create(
            "nodes",
            ManualTime.config().withFallback(ConfigFactory.parseString("""
                            akka.remote.artery.advanced.use-dispatcher = one-thread
                            one-thread { executor = thread-pool-executor, thread-pool-executor.fixed-pool-size = 1 }
                            """)).withFallback(recommended(0)));
    private final ManualTime time = ManualTime.get(near.system());

    private static Config recommended(int port) {
        return ConfigFactory.parseString("akka.remote.artery.canonical.port = " + port)
                .withFallback(ConfigFactory.parseResources("murmuration-artery.conf"))
                .withFallback(ConfigFactory.load());
    }

    @AfterEach
    void stop() {
        busy.countDown();
        near.system().terminate();
        await("the node ends", () -> {
            time.timePasses(Duration.ofSeconds(1));
            return near.system().whenTerminated().isCompleted();
        });
    }

    @Test
    void nodesThatNeedTenSecondsForTheirFirstContactExchangeMessages() throws IOException {
        ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        int port = silent.getLocalPort();
        ActorRef<String> nobody = ActorRefResolver.get(near.system())
                .resolveActorRef("akka://nodes@127.0.0.1:%d/user/nobody".formatted(port));
        nobody.tell("first");
        Socket firstContact = controlStream(silent);
        silent.close();
        near.system()
                .dispatchers()
                .lookup(DispatcherSelector.fromConfig("one-thread"))
                .execute(this::waitWhileBusy);
        time.timePasses(Duration.ofSeconds(10));

        ActorTestKit far = ActorTestKit.create("nodes", recommended(port));
        try (firstContact) {
            AtomicReference<String> latest = new AtomicReference<>();
            ActorRef<String> recipient = far.spawn(Behaviors.receiveMessage(message -> {
                latest.set(message);
                return Behaviors.same();
            }));
            UniqueAddress peer = remoting(far).localAddress();
            remoting(near).association(peer.address()).associationState().completeUniqueRemoteAddress(peer);

            busy.countDown();

            ActorRef<String> fromNear = ActorRefResolver.get(near.system())
                    .resolveActorRef(ActorRefResolver.get(far.system()).toSerializationFormat(recipient));
            for (int i = 0; i < 5; i++) {
                String message = "message " + i;
                await(message, () -> {
                    fromNear.tell(message);
                    return message.equals(latest.get());
                });
            }
        } finally {
            far.shutdownTestKit();
        }
    }

    /** The connection on which the node begins its first contact. */
    private static Socket controlStream(ServerSocket server) throws IOException {
        while (true) {
            Socket connection = server.accept();
            connection.getInputStream().skipNBytes(LENGTH_OF_PREFIX);
            if (connection.getInputStream().read() == CONTROL_STREAM) {
                return connection;
            }
            connection.close();
        }
    }

    private void waitWhileBusy() {
        try {
            busy.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static ArteryTransport remoting(ActorTestKit node) {
        return (ArteryTransport)
                ((RemoteActorRefProvider) Adapter.toClassic(node.system()).provider()).transport();
    }

    private void await(String what, BooleanSupplier condition) {
        Awaitility.await(what)
                .atMost(TransportTest.PATIENCE)
                .pollInterval(Duration.ofMillis(10))
                .until(() -> {
                    time.timePasses(STEP);
                    return condition.getAsBoolean();
                });
    }
}
