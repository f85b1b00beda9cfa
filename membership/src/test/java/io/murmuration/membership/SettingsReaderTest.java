package io.murmuration.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SettingsReaderTest {

    private static SettingsReader with(String value) {
        return new SettingsReader("root", ConfigFactory.parseString("key = " + value));
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.000", "65.536", "2379.5", "2.9", "3000000000"})
    void aWholeNumberIsNotCut(String value) {
        assertThatThrownBy(() -> with(value).wholeNumber("key"))
                .hasMessageStartingWith("root.key = " + value + ": must be a whole number");
    }

    @ParameterizedTest
    @ValueSource(strings = {"1000", "1000.0", "1e3", "\"1000 \""})
    void aWholeNumberMayBeWrittenInOtherWays(String value) {
        assertThat(with(value).wholeNumber("key")).isEqualTo(1_000);
    }

    @Test
    void aDotBetweenThousandsOfSmallUnitsIsRefused() {
        assertThatThrownBy(() -> with("2.000 ms").duration("key")).hasMessageContaining("between thousands");
        assertThatThrownBy(() -> with("65.536").bytes("key")).hasMessageContaining("between thousands");
        assertThatThrownBy(() -> with("1.000.000").bytes("key")).hasMessageContaining("between thousands");
    }

    @ParameterizedTest
    @ValueSource(strings = {"90 s", "90000", "1.5 minutes", "1m30s", "1 min 30 sec", "90S", "PT1M30S", "90.000 s"})
    void durationsHaveTheUsualForms(String value) {
        assertThat(with(value).duration("key")).isEqualTo(Duration.ofSeconds(90));
    }

    @ParameterizedTest
    @ValueSource(strings = {"1M", "P1M", "1m30", "soon", "999999999999 d 1 s"})
    void unclearDurationsAreRefused(String value) {
        assertThatThrownBy(() -> with(value).duration("key")).hasMessageContaining("must be a duration");
    }

    @ParameterizedTest
    @CsvSource({"64mb, 64000000", "64 MiB, 67108864", "64mib, 67108864", "64m, 67108864", "2KB, 2000", "1.5 Ki, 1536"})
    void theCaseOfAUnitOfBytesDoesNotMatter(String value, long bytes) {
        assertThat(with(value).bytes("key")).isEqualTo(bytes);
    }

    @ParameterizedTest
    @CsvSource({"On, true", "True, true", "yes, true", "OFF, false", "false, false"})
    void theCaseOfASwitchDoesNotMatter(String value, boolean on) {
        assertThat(with(value).onOff("key")).isEqualTo(on);
    }

    @Test
    void textsStayAsTheyAreWritten() {
        assertThat(with("{ version = 1.10, zone = 01, gone = null }").textsByKey("key"))
                .isEqualTo(Map.of("version", "1.10", "zone", "01"));
        assertThat(with("[\"a, b\", c]").texts("key")).containsExactly("a, b", "c");
        assertThat(with("\"a b, c\"").texts("key")).containsExactly("a b", "c");
    }
}
