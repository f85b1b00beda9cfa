package io.murmuration.management.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** What the console keeps of the past. */
class ConsolePastTest {

    @Test
    void theSlotsOfOneMoveAreOneEvent() {
        AtomicLong millis = new AtomicLong();
        Timeline timeline = new Timeline(millis::get);
        timeline.leader("alpha", 2);
        for (int slot = 0; slot < 1_000; slot++) {
            timeline.slot("cart", slot % 2 == 0 ? "alpha" : "beta");
        }
        millis.set(60_000);
        timeline.slot("cart", "beta");

        assertThat(timeline.toJson().path("events"))
                .extracting(event ->
                        event.path("type").asText() + " " + event.path("count").asInt())
                .containsExactly("slots 1", "slots 500", "slots 500", "leader 0");
    }

    @Test
    void trendsHaveRatesAndMeansOfAQuarterOfAnHour() {
        Trends trends = new Trends();
        for (long i = 1; i <= 1_000; i++) {
            trends.add(new Trends.Sample(
                    5_000 * i, 50 * i, new Trends.Times(0, 0), new Trends.Times(10 * i, 20_000_000 * i), 7));
        }
        JsonNode json = trends.toJson();

        assertThat(json.path("at_ms")).hasSize(180);
        assertThat(json.path("writes_per_second")).allMatch(rate -> rate.asDouble() == 10);
        assertThat(json.path("sync_ms")).allMatch(mean -> mean.asDouble() == 2);
        assertThat(json.path("command_ms")).allMatch(JsonNode::isNull);
    }
}
