package io.murmuration.membership;

import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import akka.actor.ExtendedActorSystem;
import akka.remote.RemoteActorRefProvider;
import akka.remote.artery.ArteryTransport;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import scala.concurrent.Promise;

@Tag("real-time")
@Tag("slow")
class StuckRemotingTest {

    @ParameterizedTest(name = "coordinated shutdown {0}")
    @ValueSource(strings = {"on", "off"})
    void anActorSystemEndsAlthoughAStreamOfArteryNeverDoes(String shutdown) {
        try (TestNode node =
                TestNode.start("a", "akka.coordinated-shutdown.run-by-actor-system-terminate = " + shutdown)) {
            ExtendedActorSystem system = (ExtendedActorSystem) node.kit.system().classicSystem();
            ArteryTransport artery = (ArteryTransport) ((RemoteActorRefProvider) system.provider()).transport();
            artery.updateStreamMatValues(
                    99,
                    new ArteryTransport.InboundStreamMatValues<>(
                            Done.getInstance(), Promise.<Done>apply().future()));

            system.terminate();

            assertThat(system.getWhenTerminated()).succeedsWithin(Duration.ofSeconds(60));
        }
    }
}
