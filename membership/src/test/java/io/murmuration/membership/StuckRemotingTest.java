package io.murmuration.membership;

import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import akka.actor.ExtendedActorSystem;
import akka.remote.RemoteActorRefProvider;
import akka.remote.artery.ArteryTransport;
import java.time.Duration;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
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
            assertEndsWithStuckStream(node);
        }
    }

    @Test
    void soDoesOneWhoseApplicationBlocksTheCommonPool() {
        Semaphore end = new Semaphore(0);
        int threads = ForkJoinPool.getCommonPoolParallelism();
        try (TestNode node = TestNode.start("a", "")) {
            for (int i = 0; i < threads; i++) {
                ForkJoinPool.commonPool().execute(end::acquireUninterruptibly);
            }
            assertEndsWithStuckStream(node);
        } finally {
            end.release(threads);
        }
    }

    private static void assertEndsWithStuckStream(TestNode node) {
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
