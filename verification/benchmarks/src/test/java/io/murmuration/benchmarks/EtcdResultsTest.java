package io.murmuration.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.benchmarks.load.Window;
import io.murmuration.benchmarks.store.Contenders;
import io.murmuration.benchmarks.store.KubernetesRounds;
import io.murmuration.benchmarks.store.KubernetesRounds.Result;
import io.murmuration.benchmarks.store.Measured;
import io.murmuration.benchmarks.store.Plan;
import io.murmuration.benchmarks.store.Plan.Part;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("lab")
class EtcdResultsTest {

    private static Measured writes(String name, int inFlight, long perSecond) {
        Measured.Cell cell = new Measured.Cell(true, inFlight, new Window(perSecond, 0, 1_000_000_000, 1, 1));
        return new Measured(name, 1, List.of(cell), OptionalDouble.empty(), OptionalDouble.empty(), List.of(), 0);
    }

    @ParameterizedTest
    @CsvSource({
        "16, 3000, 9000, true",
        "16, 2000, 2500, true",
        "16, 2900, 3700, false",
        "1, 1000, 9000, true",
        "1, 999, 1000, false"
    })
    void threeTimesEtcdOrMostOfTheCeilingHoldsAndAloneAsMuchAsEtcd(
            int inFlight, long ours, long ceiling, boolean holds) {
        Plan plan = new Plan(1, Duration.ofSeconds(1), Duration.ZERO, List.of(inFlight), EnumSet.of(Part.WRITES), 1);
        List<Measured> measured = List.of(
                writes(Contenders.CEILING, inFlight, ceiling),
                writes(Contenders.OURS, inFlight, ours),
                writes("etcd", inFlight, 1000));
        StoreResults store = new StoreResults(
                plan,
                Contenders.OURS,
                measured.stream().map(Measured::contender).toList(),
                measured);

        assertThat(new EtcdResults(store, 0, List.of()).figures())
                .filteredOn(figure -> figure.bound() != null)
                .extracting(Figure::holds)
                .containsExactly(holds);
    }

    @Test
    void kubernetesIsComparedWithinRoundsThatBothHaveFinished() {
        List<Result> results = List.of(
                new Result(Contenders.OURS, 1, Map.of(KubernetesRounds.ALL, 30.0)),
                new Result("etcd", 1, Map.of(KubernetesRounds.ALL, 20.0)),
                new Result(Contenders.OURS, 2, Map.of(KubernetesRounds.ALL, 1.0)));

        assertThat(KubernetesCommand.figures(results))
                .filteredOn(figure -> !figure.holds())
                .extracting(figure -> figure.spread().median())
                .containsExactly(1.5);
    }
}
