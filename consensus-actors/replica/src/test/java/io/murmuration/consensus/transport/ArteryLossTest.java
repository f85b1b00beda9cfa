package io.murmuration.consensus.transport;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.transport.ArteryFrame.Kind;
import io.murmuration.consensus.transport.SocketSettings.Patience;
import io.murmuration.consensus.wire.Packet;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * How both sides learn that their requests to each other are lost; the test plays the other side.
 */
@Tag("real-time")
@Timeout(60)
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class ArteryLossTest {

    private static final long LIFE = 1;
    private static final int CALLS = 10;
    private static final int SERVES = 20;
    private static final Packet QUERY = new Packet.Ask(1, new Request.DescribeGroup(1));

    private final ArteryNode here = new ArteryNode("flock", "a", hasty());
    private final ArteryNode there = new ArteryNode("flock", "b");
    private final BlockingQueue<ArteryFrame> heard = new LinkedBlockingQueue<>();
    private final ActorRefResolver resolver = ActorRefResolver.get(there.system);
    private final ActorRef<ArteryMessage> far = there.system.systemActorOf(
            Behaviors.receive(ArteryMessage.class)
                    .onMessage(ArteryFrame.class, frame -> {
                        heard.add(frame);
                        return Behaviors.same();
                    })
                    .build(),
            "far",
            Props.empty());
    private final String endpoint = resolver.toSerializationFormat(far);

    @AfterEach
    void end() throws Exception {
        here.end();
        there.end();
    }

    @Test
    void aPeerIsPingedAfterAllRequestsAreAnswered() throws InterruptedException {
        here.run(transport -> transport.send(endpoint, QUERY));
        int served = next(Kind.PACKET).serves();
        say(LIFE, CALLS, SERVES);

        // A ping with another epoch was sent after the response had arrived.
        ArteryFrame ping = next(Kind.PING);
        while (ping.serves() == served) {
            ping = next(Kind.PING);
        }

        assertThat(here.troubles).isEmpty();
    }

    @Test
    void aRestartedReplicaIsReportedAsUnreachable() throws InterruptedException {
        here.run(transport -> transport.send(endpoint, QUERY));
        say(LIFE, CALLS, SERVES);

        say(LIFE + 1, CALLS, SERVES);

        assertThat(here.nextTrouble()).contains("restarted");
    }

    @Test
    void aReplicaThatHasClosedTheConnectionIsReportedAsUnreachable() throws InterruptedException {
        here.run(transport -> transport.send(endpoint, QUERY));
        say(LIFE, CALLS, SERVES);

        say(LIFE, CALLS, SERVES + 1);

        assertThat(here.nextTrouble()).contains("closed the connection");
    }

    @Test
    void lostRequestsAreClosedAtTheOtherSideWithTheNextFrame() throws InterruptedException {
        here.run(transport -> transport.send(endpoint, QUERY));
        int before = next(Kind.PACKET).calls();
        say(LIFE, CALLS, SERVES);
        say(LIFE + 1, CALLS, SERVES);
        here.nextTrouble();

        here.run(transport -> transport.send(endpoint, QUERY));

        assertThat(next(Kind.PACKET).calls()).isNotEqualTo(before);
    }

    @Test
    void newRequestsAfterALossCloseTheFormerConnection() throws InterruptedException {
        say(LIFE, CALLS, SERVES);

        say(LIFE, CALLS + 1, SERVES);

        assertThat(here.nextClosed()).isPositive();
    }

    @Test
    void aClientThatIsSilentIsClosed() throws InterruptedException {
        there.run(transport -> transport.send(here.endpoint, QUERY));
        here.next();

        assertThat(here.nextClosed()).isEqualTo(here.connection);
    }

    /** Returns the next frame of this kind that the far side has heard. */
    private ArteryFrame next(Kind kind) throws InterruptedException {
        ArteryFrame frame;
        do {
            frame = heard.poll(30, TimeUnit.SECONDS);
            assertThat(frame).as("a frame within 30 s").isNotNull();
        } while (frame.kind() != kind);
        return frame;
    }

    private void say(long life, int calls, int serves) {
        ActorRef<ArteryMessage> actor = resolver.resolveActorRef(here.endpoint);
        actor.tell(new ArteryFrame(
                Kind.PONG, endpoint, life, calls, serves, "flock", 0, System.nanoTime(), 0, 0, 0, new byte[0]));
    }

    /** Pings an idle endpoint every 200 ms, and closes a silent connection after 600 ms. */
    private static Patience hasty() {
        Duration any = Duration.ofSeconds(1);
        return new Patience(any, any, any, any, Duration.ofMillis(20), Duration.ofSeconds(60), any);
    }
}
