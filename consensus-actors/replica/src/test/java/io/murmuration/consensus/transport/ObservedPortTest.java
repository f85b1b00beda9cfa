package io.murmuration.consensus.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.transport.SocketSettings.Encryption;
import io.murmuration.consensus.transport.TestTransport.Broken;
import io.murmuration.membership.internal.crash.ObservedPort;
import io.murmuration.membership.member.NodeId;
import io.murmuration.security.LiveKeys;
import io.murmuration.security.issue.Authority;
import io.murmuration.security.key.Keys;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("real-time")
@Timeout(60)
class ObservedPortTest {

    private static final NodeId B = new NodeId("b", 7);
    private static final NodeId WITNESS = new NodeId("witness", 9);
    private static final InetSocketAddress PORT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 7_000);
    private static final long MILLI = 1_000_000;

    private final List<Boolean> reports = new ArrayList<>();
    private final ObservedPort port = new ObservedPort(B, (process, refuses) -> reports.add(refuses), 0);

    private boolean welcome(long uid) {
        return port.welcomed(uid, ObservedPort.text(PORT), PORT);
    }

    private static TestTransport start(NodeId id, Authority authority) {
        SocketSettings settings = SocketSettings.loopback("flock", id.name());
        if (authority != null) {
            Keys keys = Keys.parse(authority.node(id.name(), "", Duration.ofDays(1), Instant.now()));
            settings = settings.encryptedBy(new Encryption(LiveKeys.of(keys), false));
        }
        TestTransport started = new TestTransport(settings);
        started.runsAs(id);
        return started;
    }

    static void await(BooleanSupplier condition) {
        while (!condition.getAsBoolean() && !Thread.currentThread().isInterrupted()) {
            Thread.onSpinWait();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCrashIsReportedButNoGoodbyeNoOtherProcessAndNothingBehindAProxy(boolean tls) throws InterruptedException {
        Authority authority = tls ? Authority.create("flock", Instant.now()) : null;
        NodeId proxied = new NodeId("proxied", 3);
        try (TestTransport observer = start(new NodeId("a", 1), authority);
                TestTransport witness = start(WITNESS, authority)) {
            TestTransport leaving = start(B, authority);
            TestTransport newer = start(new NodeId("c", 2), authority);
            TestTransport behind = start(proxied, authority);
            Proxy proxy = new Proxy(Integer.parseInt(behind.endpoint().replaceFirst(".*:", "")));
            observer.observe(Map.of(
                    WITNESS,
                    witness.endpoint(),
                    B,
                    leaving.endpoint(),
                    new NodeId("c", 1),
                    newer.endpoint(),
                    proxied,
                    proxy.endpoint()));
            await(() -> observer.stats().outgoing() >= 2
                    && newer.stats().connectionsOpened() > 0
                    && behind.stats().connectionsOpened() > 0);

            leaving.close();
            newer.crash();
            proxy.close();
            behind.crash();
            await(() -> observer.stats().outgoing() == 1);
            witness.crash();

            assertThat(observer.next(Broken.class)).isEqualTo(new Broken(WITNESS, false));
            assertThat(observer.next(Broken.class)).isEqualTo(new Broken(WITNESS, true));
        }
    }

    @Test
    void theSecondRefusalCountsAndAConnectionThatIsAcceptedAndClosedDoesNot() {
        welcome(B.uid());
        port.lost(0);
        port.failed(false, MILLI);
        port.failed(false, 2 * MILLI);
        port.failed(true, 3 * MILLI);
        assertThat(reports).containsExactly(false);

        port.failed(true, 4 * MILLI);
        port.failed(true, 5 * MILLI);
        assertThat(reports).containsExactly(false, true);
    }

    @Test
    void refusalsAfterATimeOutOrWithoutAGreetingProveNothing() {
        port.failed(true, 0);
        port.failed(true, MILLI);
        welcome(B.uid());
        port.lost(0);
        port.failed(false, 1_000 * MILLI);
        port.failed(true, 1_001 * MILLI);
        port.failed(true, 1_002 * MILLI);

        assertThat(reports).containsExactly(false);
    }

    @Test
    void anOlderReleaseIsNotDialledAgainAndAnotherProcessIs() {
        assertThat(welcome(B.uid() + 1)).isFalse();
        assertThat(port.dials(0)).isTrue();
        assertThat(port.dials(999 * MILLI)).isFalse();

        assertThat(port.welcomed(0, "", PORT)).isFalse();
        assertThat(port.dials(3_600_000 * MILLI)).isFalse();
    }
}
