package io.murmuration.management.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.EntityStats;
import io.murmuration.management.internal.http.Metric;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The metrics of entities. */
class EntityMetricsTest {

    @Test
    void eachFigureHasItsMetricForTheFirstHundredTypes() {
        List<Metric> metrics = EntityMetrics.of(IntStream.range(0, 130)
                .mapToObj(i ->
                        new EntityStats("t" + i, 256, 2, 3, 4, 5, 6, 7, "differs", 8, 9, Duration.ofMillis(10_500)))
                .toList());

        assertThat(metrics)
                .extracting(each -> each.name() + " " + each.samples().size() + " of "
                        + (int) each.samples().get(0).value())
                .containsExactly(
                        "murmuration_entity_slots_here 100 of 2",
                        "murmuration_entity_slots_unplaced 100 of 3",
                        "murmuration_entities_active 100 of 4",
                        "murmuration_entities_started_total 100 of 5",
                        "murmuration_entity_messages_waiting 100 of 6",
                        "murmuration_entity_messages_dropped_total 100 of 7",
                        "murmuration_entity_messages_unknown_total 100 of 8",
                        "murmuration_entity_stored_late_seconds 100 of 10",
                        "murmuration_entity_stored_set_aside_total 100 of 9",
                        "murmuration_entity_type_refused 100 of 1",
                        "murmuration_entity_types_left_out 1 of 30");
    }
}
