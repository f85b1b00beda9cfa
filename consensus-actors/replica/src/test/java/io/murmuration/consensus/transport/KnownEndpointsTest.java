package io.murmuration.consensus.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.transport.SocketSettings.Patience;
import io.murmuration.consensus.transport.TestTransport.Received;
import io.murmuration.consensus.transport.TestTransport.Unreachable;
import io.murmuration.consensus.wire.Packet;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("real-time")
@Timeout(60)
class KnownEndpointsTest {

    private static final Packet QUERY = new Packet.Ask(1, new Request.DescribeGroup(1));

    private final Set<String> busy = new LinkedHashSet<>();
    private final KnownEndpoints<String> known = new KnownEndpoints<>(each -> !busy.contains(each));

    @Test
    void theLeastRecentlyUsedEndpointIsReplaced() {
        fill();
        known.use("0");

        assertThat(known.add("new", "new")).isTrue();

        assertThat(known.use("0")).isEqualTo("0");
        assertThat(known.use("1")).isNull();
        assertThat(known.all()).hasSize(KnownEndpoints.MOST);
    }

    @Test
    void endpointsInUseAreKept() {
        fill();
        busy.add("0");
        assertThat(known.add("new", "new")).isTrue();
        busy.addAll(known.all());

        assertThat(known.add("newer", "newer")).isFalse();

        assertThat(known.use("0")).isEqualTo("0");
        assertThat(known.use("newer")).isNull();
    }

    @Test
    void aNewEndpointIsReachedHoweverManyHaveGone() throws InterruptedException {
        try (TestTransport here = new TestTransport(SocketSettings.loopback("flock", "a"));
                TestTransport there = new TestTransport(SocketSettings.loopback("flock", "b"))) {
            here.ask(() -> {
                for (int i = 0; i <= KnownEndpoints.MOST; i++) {
                    here.sendHere("gone-" + i, QUERY);
                }
                return true;
            });
            Unreachable last = here.next(Unreachable.class, word -> word.why().equals(KnownEndpoints.FULL));

            here.send(there, QUERY);

            there.next(Received.class);
            assertThat(last.endpoint()).isEqualTo("gone-" + KnownEndpoints.MOST);
        }
    }

    @Test
    void aNewEndpointIsReachedOverArteryToo() throws Exception {
        Duration any = Duration.ofSeconds(1);
        Duration soon = Duration.ofMillis(100);
        ArteryNode here = new ArteryNode("flock", "a", new Patience(any, any, any, any, soon, soon, any));
        ArteryNode there = new ArteryNode("flock", "b");
        try {
            here.run(transport -> {
                for (int i = 0; i <= KnownEndpoints.MOST; i++) {
                    transport.send(here.endpoint.replaceAll("agreement-.*", "gone-" + i), QUERY);
                }
            });
            assertThat(here.nextTrouble()).contains(KnownEndpoints.FULL);
            assertThat(here.nextTrouble()).contains("silent");

            here.run(transport -> transport.send(there.endpoint, QUERY));

            there.next();
        } finally {
            here.end();
            there.end();
        }
    }

    private void fill() {
        for (int i = 0; i < KnownEndpoints.MOST; i++) {
            known.add(String.valueOf(i), String.valueOf(i));
        }
    }
}
