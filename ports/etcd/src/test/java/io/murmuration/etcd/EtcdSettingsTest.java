package io.murmuration.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.consensus.internal.port.PortAddress;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EtcdSettingsTest {

    private static EtcdSettings with(String clientUrl) {
        PortAddress address = new PortAddress(EtcdSettings.ROOT, true, "127.0.0.1", 2379, false);
        return new EtcdSettings(address, clientUrl, Duration.ofSeconds(5));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "http://localhost:12379", "https://etcd-1.example.com:2379", "http://[::1]:65535"})
    void aClientUrlIsTaken(String url) {
        assertThat(with(url).clientUrl()).isEqualTo(url);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "host:2379",
                "http://host",
                "http://host:0",
                "http://host:99999",
                "http://0.0.0.0:1",
                "http://[::]:1"
            })
    void oneThatNoClientCanReachIsRefused(String url) {
        assertThatThrownBy(() -> with(url)).hasMessageContaining("client-url");
    }
}
