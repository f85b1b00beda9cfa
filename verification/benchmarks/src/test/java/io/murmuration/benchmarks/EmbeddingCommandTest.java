package io.murmuration.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.benchmarks.store.EmbeddingRounds.Cost;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("lab")
class EmbeddingCommandTest {

    @Test
    void contendersStandTogetherUnderEachMeasureThatTheyHave() {
        Map<String, Map<Cost, List<Double>>> costs = new LinkedHashMap<>();
        costs.put("client", Map.of(Cost.RESIDENT, List.of(70.0, 90.0, 80.0), Cost.THREADS, List.of(12.0)));
        costs.put("its server", Map.of(Cost.RESIDENT, List.of(60.0)));

        List<Figure> figures = EmbeddingCommand.figures(costs);

        assertThat(figures).extracting(Figure::subject).containsExactly("client", "client", "its server");
        assertThat(figures).extracting(Figure::measure).containsExactly("threads", "resident, MiB", "resident, MiB");
        assertThat(figures.get(1).spread().median()).isEqualTo(80);
    }

    @Test
    void anotherReleaseSetsTheLimitsForTheStartAndForIdling() {
        Map<String, Map<Cost, List<Double>>> costs = new LinkedHashMap<>();
        costs.put("Murmuration, 1 node", Map.of(Cost.FIRST_WRITE, List.of(1900.0), Cost.IDLE_CPU, List.of(1.0)));
        costs.put(
                "Other release, 1 node",
                Map.of(Cost.FIRST_WRITE, List.of(1700.0, 1800.0, 2500.0), Cost.IDLE_CPU, List.of(2.0)));

        assertThat(EmbeddingCommand.figures(costs))
                .extracting(Figure::bound)
                .containsExactly(Figure.Bound.atMost(1800), null, Figure.Bound.atMost(2), null);
    }
}
