package io.murmuration.consul.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.consul.ConsulSession;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class SessionRequestTest {

    @Test
    void aRecoveredStoreWaitsForTwiceTheTtl() {
        ConsulSession session =
                SessionRequest.read(Bytes.of("{\"TTL\":\"24h\"}")).at("n1", "");

        assertThat(session.ttlMillis()).isEqualTo(Duration.ofDays(2).toMillis());
    }
}
