package io.murmuration.management.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.bootstrap.NodeAdvertisement;
import io.murmuration.membership.Membership;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node whose advertised address for consensus refuses connections, as any does that stops. */
@Tag("real-time")
class ConsensusObserverTest {

    @SuppressWarnings("InlineFormatString") // It is too long for its call.
    private static final String SETTINGS = """
            murmuration.membership { name = alpha, bind.port = 0, profile = fast }
            murmuration.consensus {
              storage = memory, expect = 3, bind.port = 0, advertise { host = "127.0.0.1", port = %d }
            }
            """;

    private final List<String> blamed = new ArrayList<>();

    private static void get(CompletionStage<?> stage) {
        stage.toCompletableFuture().orTimeout(60, TimeUnit.SECONDS).join();
    }

    /** It leaves at {@code POST /leave} while its service goes on, or with its actor system. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theAddressIsNotBlamedWhenTheNodeStops(boolean serviceGoesOn) throws Exception {
        try (Socket refusing = new Socket()) {
            refusing.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            ActorSystem<Void> system = ActorSystem.create(
                    Behaviors.empty(),
                    "service",
                    ConfigFactory.parseString(SETTINGS.formatted(refusing.getLocalPort()))
                            .withFallback(ConfigFactory.load()));
            Membership membership = Membership.get(system);
            Coordination coordination = Coordination.get(system);
            try (ConsensusObserver observer = new ConsensusObserver(coordination, membership, system)) {
                Reachability reachability = observer.reachability(why -> {}, blamed::add);
                get(membership.join());
                coordination.start();
                Awaitility.await("the advertised address")
                        .atMost(60, TimeUnit.SECONDS)
                        .until(() -> membership
                                .view()
                                .member("alpha")
                                .flatMap(NodeAdvertisement::of)
                                .isPresent());
                reachability.check();
                reachability.check();
                assertThat(blamed).as("while the node runs").hasSize(1);

                if (serviceGoesOn) {
                    get(coordination.stop());
                    get(membership.leave());
                } else {
                    system.terminate();
                }
                reachability.check();

                assertThat(blamed).hasSize(1);
            } finally {
                system.terminate();
                get(system.getWhenTerminated());
            }
        }
    }
}
