package io.murmuration.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CoordinationSettingsTest {

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "bind.host = 127.evil.example | bind.host = 127.evil.example: | set insecure = on",
                "bind { host = 0.0.0.0 }, insecure = on | bind.host = 0.0.0.0: | set advertise.host",
                "advertise.port = 70000 | advertise.port = 70000: | from 0 to 65535",
                "expect = 16 | expect must be | from 0 to 15",
                "expect = 0 | autopilot.voters must be the number | because expect = 0",
                "config.kept-versions = 0 | config.kept-versions must be | from 1 to 100, not 0",
                "backup.every = 1 hour | backup.dir is empty | name the folder",
                "backup { every = 10 ms, dir = b } | backup.every must be | from 1 s",
                "arbiter.url = /a | arbiter.url is only for | transient = on",
                "arbiter { url = /a, schema = s } | arbiter.schema is only for | arbiter.url = datasource",
                "arbiter.lease = 30 s | arbiter.lease needs | arbiter.url or backup.dir",
                "arbiter { url = /a, lease = 1 s } | arbiter.lease must be | at least 6 s",
                "expekt = 3 | expekt is not a setting | murmuration.consensus.expect?"
            })
    void aWrongSettingIsNamedWithWhatIsAllowed(String setting, String name, String allowed) {
        Config config = config(setting);

        assertThatThrownBy(() -> CoordinationSettings.from(config))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith("murmuration.consensus." + name)
                .hasMessageContaining(allowed);
    }

    @Test
    void addressesAreIgnoredWithArtery() {
        CoordinationSettings settings = CoordinationSettings.from(config("transport = artery, bind.host = 10.0.0.1"));

        assertThat(settings.network().artery()).isTrue();
    }

    /** Akka ends a phase after 5 s otherwise. */
    @Test
    void theTimeForRunningCodeIsThatOfItsPhaseOfTheShutdown() {
        Config config = OwnSystem.complete(
                ConfigFactory.parseString("murmuration.consensus { storage = memory, shutdown.timeout = 90 s }"));

        assertThat(CoordinationSettings.from(config).shutdown().timeout()).isEqualTo(Duration.ofSeconds(90));
        assertThat(config.getDuration("akka.coordinated-shutdown.phases.murmuration-workers-stop.timeout"))
                .isEqualTo(Duration.ofSeconds(90));
    }

    private static Config config(String settings) {
        return ConfigFactory.parseString("murmuration.consensus { storage = memory, " + settings + " }")
                .withFallback(ConfigFactory.defaultReferenceUnresolved())
                .resolve();
    }

    @ParameterizedTest
    @ValueSource(strings = {"shutdown.timeout = 24.9h", "locks.session-ttl = 24.9h", "autopilot.absence = 365.5d"})
    void aFractionBeyondALimitIsRefused(String setting) {
        Config config = ConfigFactory.parseString("murmuration.consensus { storage = memory, " + setting + " }");

        assertThatThrownBy(() -> CoordinationSettings.from(ConfigFactory.load(config)))
                .hasMessageContaining(setting.substring(0, setting.indexOf(' ')) + " must be from");
    }
}
