package io.murmuration.consensus.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.transport.SocketSettings.Patience;
import io.murmuration.consensus.wire.Packet;
import io.murmuration.membership.internal.variant.Variant;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Tag("real-time")
@Timeout(60)
@Execution(ExecutionMode.CONCURRENT)
class ArteryTransportTest {

    private final ArteryNode here = new ArteryNode("flock", "a");
    private final ArteryNode there = new ArteryNode("flock", "b");

    @AfterEach
    void end() throws Exception {
        here.end();
        there.end();
    }

    @Test
    void aRequestIsAnsweredByTheConnectionItCameBy() throws InterruptedException {
        here.run(transport -> transport.send(there.endpoint, command(1, 10)));

        Packet request = there.next();
        there.run(transport -> transport.answer(there.connection, done(1)));

        assertThat(request).usingRecursiveComparison().isEqualTo(command(1, 10));
        assertThat(here.next()).usingRecursiveComparison().isEqualTo(done(1));
    }

    @Test
    void packetsLongerThanArterysFramesArriveWholeAndInTheirOrder() throws InterruptedException {
        int[] sizes = {ArteryTransport.PIECE_BYTES - 1, ArteryTransport.PIECE_BYTES, 1_000_000, 5, 4_000_000};
        here.run(transport -> {
            for (int size : sizes) {
                transport.send(there.endpoint, command(size, size));
            }
        });

        for (int size : sizes) {
            assertThat(bytes(there.next())).isEqualTo(bytes(command(size, size)));
        }
    }

    @Test
    void nodesOfAnotherClusterAreRefusedWithBothNames() throws Exception {
        Duration any = Duration.ofSeconds(1);
        // On a busy machine the refusal may come later than the usual limit of silence.
        Patience patience = new Patience(any, any, any, any, any, Duration.ofSeconds(60), any);
        ArteryNode stranger = new ArteryNode("swarm", "c", patience);
        try {
            stranger.run(transport -> transport.send(there.endpoint, command(1, 1)));

            assertThat(stranger.nextTrouble()).contains("'swarm'", "'flock'");
        } finally {
            stranger.end();
        }
    }

    @Test
    void anUnansweredRequestIsReportedToTheSender() throws InterruptedException {
        String nobody = there.endpoint.replaceAll("agreement-.*", "nobody");

        here.run(transport -> transport.send(nobody, command(1, 1)));

        assertThat(here.nextTrouble()).contains("silent");
    }

    @Test
    void anInvalidEndpointIsReported() throws InterruptedException {
        here.run(transport -> transport.send("127.0.0.1:4711", command(1, 1)));

        assertThat(here.nextTrouble()).contains("127.0.0.1:4711");
    }

    @Test
    void anEndpointOfTheOtherVariantIsReportedWithThatReason() throws InterruptedException {
        String other = there.endpoint.replaceFirst("[a-z]+", Variant.NAME.equals("akka") ? "pekko" : "akka");

        here.run(transport -> transport.send(other, command(1, 1)));

        assertThat(here.nextTrouble()).contains("on Akka and on Pekko cannot exchange messages", other);
    }

    @Test
    void withoutRemotingItSaysWhatToInclude() throws Exception {
        ActorSystem<Void> local = ActorSystem.create(Behaviors.empty(), "local");
        try {
            assertThatThrownBy(() -> ArteryTransport.open(local, "flock", "a", Runnable::run, here))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("murmuration-consensus-artery.conf");
        } finally {
            local.terminate();
            local.getWhenTerminated().toCompletableFuture().get(30, TimeUnit.SECONDS);
        }
    }

    private static Packet command(long id, int size) {
        byte[] bytes = new byte[size];
        for (int i = 0; i < size; i++) {
            bytes[i] = (byte) (i + size);
        }
        return new Packet.Ask(1, new Request.Command(id, 2, 3, 4, bytes));
    }

    private static byte[] bytes(Packet packet) {
        return ((Request.Command) ((Packet.Ask) packet).request()).command();
    }

    private static Packet done(long id) {
        return new Packet.Answer(1, new Response.Done(id, 1, 0, new byte[1]));
    }
}
