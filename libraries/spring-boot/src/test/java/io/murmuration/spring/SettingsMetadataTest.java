package io.murmuration.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class SettingsMetadataTest {

    private final List<? extends Config> properties;

    SettingsMetadataTest() throws IOException {
        Path project = Path.of(System.getProperty("murmuration.root", "../.."));
        properties = ConfigFactory.parseString(SettingsMetadata.json(project)).getConfigList("properties");
    }

    private Config named(String name) {
        return properties.stream()
                .filter(property -> property.getString("name").equals(name))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void editorsKnowTypesDefaultsAndComments() {
        Config port = named("murmuration.membership.bind.port");
        assertThat(port.getString("type")).isEqualTo("java.lang.Long");
        assertThat(port.getInt("defaultValue")).isEqualTo(7100);
        assertThat(port.getString("description")).startsWith("The UDP port, 0 to 65535.");

        assertThat(named("murmuration.consensus.client.first-backoff").getString("defaultValue"))
                .isEqualTo("5ms");
        assertThat(named("murmuration.consensus.autopilot.absence").getString("defaultValue"))
                .isEqualTo("10m");
        assertThat(named("murmuration.membership.probe.interval").getString("type"))
                .isEqualTo("java.time.Duration");
        assertThat(named("murmuration.membership.crash-port").getString("defaultValue"))
                .isEqualTo("auto");
        assertThat(named("murmuration.membership.shared-state.ready-timeout").getString("defaultValue"))
                .isEqualTo("30s");
        assertThat(named("murmuration.management.enabled").getBoolean("defaultValue"))
                .isFalse();
        assertThat(named("murmuration.zookeeper.enabled").getString("type")).isEqualTo("java.lang.Boolean");
        assertThat(named("murmuration.membership.seeds").getString("type"))
                .isEqualTo("java.util.List<java.lang.String>");
    }

    @Test
    void editorsKnowAllPortsAndTheLinks() {
        assertThat(named("murmuration.consul.bind.port").getInt("defaultValue")).isEqualTo(8500);
        assertThat(named("murmuration.etcd.progress-interval").getString("type"))
                .isEqualTo("java.time.Duration");
        assertThat(named("murmuration.sites").getString("description")).contains("max-age");
    }
}
