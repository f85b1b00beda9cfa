package io.murmuration.management;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("real-time")
class ManagementSettingsTest {

    private static ManagementSettings read(String settings) {
        return ManagementSettings.from(ConfigFactory.parseString("murmuration.management { " + settings + " }")
                .withFallback(ConfigFactory.load()));
    }

    @Test
    void theEndpointIsOffByDefaultAndListensOnLoopback() {
        assertThat(read("")).isEqualTo(new ManagementSettings(false, "127.0.0.1", 7180, true, false, ""));
    }

    @Test
    void eachSettingIsRead() {
        String all = "enabled = on, bind { host = \"0.0.0.0\", port = 0 }, any-port = off, insecure = on"
                + ", run-dir = r, console = off, origins = [\"https://ops.example\"]";

        assertThat(read(all))
                .isEqualTo(new ManagementSettings(
                        true, "0.0.0.0", 0, false, true, "r", "off", List.of("https://ops.example")));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "enable = on | management.enable is not a setting | management.enabled",
                "enabled = maybe | management.enabled = \"maybe\" | on or off",
                "bind.port = 65536 | management.bind.port = 65536 | from 0 to 65535",
                "bind.port = http | management.bind.port = \"http\" | a whole number",
                "bind.host = \"a b\" | management.bind.host = 'a b' | without a port",
                "bind.host = \"10.0.0.1\" | management.bind.host = '10.0.0.1' | insecure = on",
                "console = readonly | management.console = \"readonly\" | off, read or write",
                "origins = [\"ops.example/shop\"] | management.origins: 'ops.example/shop' | https://ops.example",
                "bind = 7180 | management.bind = 7180 | a block"
            })
    void anInvalidSettingIsNamedWithWhatIsAllowed(String settings, String problem, String allowed) {
        assertThatThrownBy(() -> read(settings))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith("murmuration.")
                .hasMessageContaining(problem)
                .hasMessageContaining(allowed);
    }

    @Test
    void anActorSystemWithAnInvalidSettingDoesNotStartAndNamesIt() {
        assertThatThrownBy(() -> ActorSystem.create(
                        Behaviors.empty(),
                        "wrong",
                        ConfigFactory.parseString("murmuration.management.enable = on")
                                .withFallback(ConfigFactory.load())))
                .hasMessageContaining("did you mean murmuration.management.enabled");
    }
}
