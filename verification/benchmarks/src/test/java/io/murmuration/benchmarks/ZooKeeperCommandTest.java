package io.murmuration.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.benchmarks.store.Contenders;
import io.murmuration.benchmarks.store.ZooKeeperApi;
import io.murmuration.benchmarks.store.ZooKeeperRun.Kind;
import io.murmuration.benchmarks.store.ZooKeeperRun.Sample;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("lab")
class ZooKeeperCommandTest {

    @ParameterizedTest
    @CsvSource({
        "MANY_WRITES, 2000, 9000, true",
        "MANY_WRITES, 1600, 2000, true",
        "MANY_WRITES, 1999, 2500, false",
        "RATE, 1000, 9000, true",
        "RATE, 999, 1000, false",
        "TIME, 1000, 1, true",
        "TIME, 1001, 1, false",
        "HEAP, 2000, 1, true",
        "HEAP, 2001, 1, false"
    })
    void eachKindHasOneLimit(Kind kind, double ours, double ceiling, boolean holds) {
        List<Sample> samples = List.of(
                new Sample(kind, "it", Contenders.CEILING, 0, ceiling),
                new Sample(kind, "it", Contenders.OURS, 0, ours),
                new Sample(kind, "it", ZooKeeperApi.PEER, 0, 1000));

        assertThat(ZooKeeperCommand.figures(samples))
                .filteredOn(figure -> figure.bound() != null)
                .extracting(Figure::holds)
                .containsExactly(holds);
    }
}
