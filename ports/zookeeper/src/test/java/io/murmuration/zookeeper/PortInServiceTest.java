package io.murmuration.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorSystem;
import com.typesafe.config.ConfigFactory;
import io.murmuration.consensus.Murmuration;
import io.murmuration.consensus.internal.node.LocalTree;
import io.murmuration.consensus.internal.node.PortFigures;
import io.murmuration.consensus.internal.node.StartingPorts;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.function.Predicate;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The port in an actor system whose application never uses the node. */
@Tag("real-time")
@Tag("slow")
class PortInServiceTest {

    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private ActorSystem<Void> system;

    private void create(String more) {
        system = Murmuration.createSystem(ConfigFactory.parseString("""
                murmuration.membership { name = alpha, bind.port = 0, profile = fast }
                murmuration.consensus { storage = memory, expect = 1, bind.port = 0 }
                murmuration.zookeeper { enabled = on, bind.port = 0 }
                """ + more));
    }

    @AfterEach
    void stop() {
        if (system != null) {
            system.terminate();
            system.getWhenTerminated().toCompletableFuture().join();
        }
    }

    private InetSocketAddress address() {
        return ZooKeeperPort.get(system).start().toCompletableFuture().join();
    }

    private void await(Predicate<PortFigures> condition) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .untilAsserted(() ->
                        assertThat(LocalTree.get(system).figures().orElse(null)).matches(condition));
    }

    @Test
    void aStartThatHasFailedIsShownAndTriedAgainWithoutAClient() throws IOException {
        try (DatagramSocket taken = new DatagramSocket(0, LOOPBACK)) {
            create("murmuration.membership.bind.port = " + taken.getLocalPort());
            new Socket(LOOPBACK, address().getPort()).close();
            await(port -> port.notServing().contains(":" + taken.getLocalPort()));
            assertThat(StartingPorts.get(system).notServing().orElseThrow())
                    .contains("ZooKeeper", ":" + taken.getLocalPort());
        }

        await(PortFigures::serves);
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(() -> StartingPorts.get(system).notServing().isEmpty());
        await(port -> port.closed().get("done") == 1);
    }

    @Test
    void anAddressInUseIsTheReasonForNotServing() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, LOOPBACK)) {
            create("murmuration.zookeeper.bind.port = " + taken.getLocalPort());

            assertThatThrownBy(this::address).hasMessageContaining("murmuration.zookeeper.bind.");
            await(port -> port.notServing().contains("127.0.0.1:" + taken.getLocalPort()));
        }
    }

    @Test
    void aClientIsRefusedAtTheStart() {
        assertThatThrownBy(() -> create("murmuration.consensus.role = client"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("murmuration.zookeeper.enabled", "role = client");
    }

    @Test
    void aClientCannotOpenThePortLater() {
        create("murmuration { consensus.role = client, zookeeper.enabled = off }");

        assertThatThrownBy(this::address).hasMessageContaining("the port needs a replica of the store");
    }
}
