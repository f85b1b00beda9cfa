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
}
