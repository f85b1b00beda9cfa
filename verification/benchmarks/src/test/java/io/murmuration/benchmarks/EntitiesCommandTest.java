package io.murmuration.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.benchmarks.store.EntityRounds.Quantity;
import io.murmuration.benchmarks.store.EntityRounds.Results;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("lab")
class EntitiesCommandTest {

    @ParameterizedTest
    @CsvSource({
        "ENTITIES_1, 83, 82",
        "ENTITIES_256, 150, 149",
        "SINGLETON_1, 83, 82",
        "SINGLETON_256, 150, 149",
        "SAVES_1, 100, 99",
        "SAVES_256, 200, 199",
        "HEAP, 100, 101",
        "KILL, 25, 26"
    })
    void limitsAreSharesOfAkkasFigure(Quantity quantity, double holding, double missing) {
        Map<Quantity, List<Double>> akka = Map.of(quantity, List.of(100.0));

        assertThat(holds(new Results(Map.of(quantity, List.of(holding)), akka))).isTrue();
        assertThat(holds(new Results(Map.of(quantity, List.of(missing)), akka))).isFalse();
    }

    @Test
    void oneLostMessageInOneRoundMissesTheLimit() {
        assertThat(holds(new Results(Map.of(Quantity.ENTITIES_LOST, List.of(0.0, 0.0, 0.0)), Map.of())))
                .isTrue();
        assertThat(holds(new Results(Map.of(Quantity.ENTITIES_LOST, List.of(0.0, 1.0, 0.0)), Map.of())))
                .isFalse();
    }

    @Test
    void anUnknownMeasureIsRefused() {
        StringWriter errors = new StringWriter();

        int code = Benchmarks.commandLine().setErr(new PrintWriter(errors)).execute("entities", "--only", "heap,speed");

        assertThat(code).isEqualTo(2);
        assertThat(errors.toString()).contains("--only must be from heap, asks, kill, stop, saves: [heap, speed]");
    }

    private static boolean holds(Results results) {
        return EntitiesCommand.figures(results).stream().allMatch(Figure::holds);
    }
}
