package io.murmuration.consensus.transport;

import static io.murmuration.consensus.transport.SocketTransportTest.query;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.transport.SocketSettings.Bounds;
import io.murmuration.consensus.transport.TestTransport.Closed;
import io.murmuration.consensus.transport.TestTransport.Received;
import io.murmuration.consensus.transport.TestTransport.Unreachable;
import io.murmuration.consensus.wire.Handshake;
import io.murmuration.consensus.wire.Packet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("real-time")
@Timeout(60)
class OwnPortTest {

    private static final int LIMIT_BYTES = 1 << 20;

    private final SocketSettings settings =
            SocketSettings.loopback("flock", "a").within(new Bounds(LIMIT_BYTES, LIMIT_BYTES, 16));
    private final OwnPort own = new OwnPort();
    private final TestTransport port = new TestTransport(settings, own, true);
    private final TestTransport client = new TestTransport(settings, own, false);

    @AfterEach
    void end() {
        client.close();
        port.close();
    }

    @Test
    void requestsAndResponsesKeepTheirOrderAndOpenNoSocket() throws InterruptedException {
        for (int i = 0; i < 5_000; i++) {
            client.send(port, query(i));
        }
        for (int i = 0; i < 5_000; i++) {
            Received request = port.next(Received.class);
            assertThat(request.packet()).isEqualTo(query(i));
            port.answer(request.connection(), done(i, new byte[1]));
        }

        for (int i = 0; i < 5_000; i++) {
            assertThat(response().id()).isEqualTo(i);
        }
        assertThat(port.stats().connectionsOpened()).isZero();
    }

    @Test
    void aCallerCannotChangeTheBytesOfTheReplica() throws InterruptedException {
        byte[] kept = {1};
        port.answer(connect(), done(1, kept));

        assertThat(response().body()).isEqualTo(kept).isNotSameAs(kept);
    }

    @Test
    void responsesBeyondTheLimitEndTheConnectionForBothSides() throws InterruptedException {
        long first = connect();
        port.ask(() -> {
            for (int i = 0; i < 3; i++) {
                port.answerHere(first, done(i, new byte[LIMIT_BYTES / 2]));
            }
            return true;
        });

        assertThat(client.next(Unreachable.class).why()).contains("reads too slowly");
        assertThat(port.next(Closed.class).connection()).isEqualTo(first);
        long second = connect();
        port.answer(first, done(7, new byte[0]));
        port.answer(second, done(8, new byte[0]));
        assertThat(response().id()).isEqualTo(8);
    }

    @Test
    void requestsBeyondTheLimitEndTheConnectionForBothSides() throws InterruptedException {
        long first = connect();
        client.ask(() -> {
            for (int i = 0; i < LIMIT_BYTES / 8; i++) {
                client.sendHere(port.endpoint(), query(i));
            }
            return true;
        });

        assertThat(client.next(Unreachable.class).why()).contains("bytes are queued");
        assertThat(port.next(Closed.class).connection()).isEqualTo(first);
        assertThat(connect()).isNotEqualTo(first);
    }

    @Test
    void aPortThatHasMovedToAnotherClusterServesItsClientOnceThatHasFollowed() throws InterruptedException {
        port.identify(1);
        client.identify(1);
        long first = connect();

        port.identify(2);
        assertThat(port.next(Closed.class).connection()).isEqualTo(first);
        client.next(Unreachable.class);
        client.send(port, query(2));
        assertThat(client.next(Unreachable.class).why()).matches(Handshake::isOfWrongCluster);
        assertThat(port.heardNothing()).isTrue();

        client.identify(2);
        assertThat(connect()).isNotEqualTo(first);
    }

    @Test
    void aClosedPortIsReportedAndThenRefuses() throws InterruptedException {
        connect();
        port.close();
        // The JDK closes a channel only once its selector has let go of it.
        assertThat(port.loop().awaitTermination(1, TimeUnit.MINUTES)).isTrue();

        assertThat(client.next(Unreachable.class).refused()).isFalse();
        client.send(port, query(2));
        assertThat(client.next(Unreachable.class).refused()).isTrue();
    }

    @Test
    void aClosedClientIsReported() throws InterruptedException {
        long connection = connect();
        client.close();

        assertThat(port.next(Closed.class).connection()).isEqualTo(connection);
    }

    private long connect() throws InterruptedException {
        client.send(port, query(1));
        return port.next(Received.class).connection();
    }

    private Response.Done response() throws InterruptedException {
        return (Response.Done) ((Packet.Answer) client.next(Received.class).packet()).response();
    }

    private static Packet done(long id, byte[] body) {
        return new Packet.Answer(7, new Response.Done(id, 1, 0, body));
    }
}
