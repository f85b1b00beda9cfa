package io.murmuration.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.benchmarks.store.ConsulRun;
import io.murmuration.benchmarks.store.ConsulRun.Kind;
import io.murmuration.benchmarks.store.ConsulRun.Sample;
import io.murmuration.benchmarks.store.Contenders;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("lab")
class ConsulCommandTest {

    @ParameterizedTest
    @CsvSource({
        "RATE, 1000, true",
        "RATE, 999, false",
        "TIME, 1000, true",
        "TIME, 1001, false",
        "THREADS, 10, true",
        "THREADS, 11, false",
        "WOKEN, 0, true",
        "WOKEN, 1, false"
    })
    void eachKindHasOneLimit(Kind kind, double ours, boolean holds) {
        List<Sample> samples = List.of(
                new Sample(kind, "it", Contenders.OURS, 0, ours), new Sample(kind, "it", ConsulRun.PEER, 0, 1000));

        assertThat(ConsulCommand.figures(samples))
                .filteredOn(figure -> figure.bound() != null)
                .extracting(Figure::holds)
                .containsExactly(holds);
    }
}
