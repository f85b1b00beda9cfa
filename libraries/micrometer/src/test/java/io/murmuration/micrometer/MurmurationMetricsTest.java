package io.murmuration.micrometer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.murmuration.management.internal.http.Metric;
import io.murmuration.management.internal.http.Metric.Kind;
import io.murmuration.management.internal.http.Metric.Sample;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Meters of a node that tells what a test says, in virtual time. */
class MurmurationMetricsTest {

    private final VirtualTiming timing = new VirtualTiming();
    private final List<Metric> told = new ArrayList<>();
    private final SimpleMeterRegistry simple = new SimpleMeterRegistry();
    private final PrometheusMeterRegistry prometheus = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private int readings;

    private final MurmurationMetrics metrics = new MurmurationMetrics(this::read, timing);

    private CompletionStage<List<Metric>> read() {
        readings++;
        return CompletableFuture.completedFuture(List.copyOf(told));
    }

    private void tell(Metric... next) {
        told.clear();
        told.addAll(List.of(next));
        timing.pass(Refresher.PAUSE);
    }

    /** Returns a gauge that is 7 for each worker. */
    private static Metric running(String... workers) {
        List<Sample> samples = new ArrayList<>();
        for (String worker : workers) {
            samples.add(new Sample(Map.of("worker", worker), 7));
        }
        return new Metric("murmuration_worker_running", Kind.GAUGE, "Runs", samples);
    }

    /** Returns durations of 1 s and 3 s in each group. */
    private static Metric syncs(String... groups) {
        List<Sample> samples = new ArrayList<>();
        for (String group : groups) {
            samples.add(new Sample("_bucket", Map.of("group", group, "le", "2"), 1));
            samples.add(new Sample("_bucket", Map.of("group", group, "le", "+Inf"), 2));
            samples.add(new Sample("_sum", Map.of("group", group), 4));
            samples.add(new Sample("_count", Map.of("group", group), 2));
        }
        return new Metric("murmuration_log_sync_seconds", Kind.HISTOGRAM, "Syncs", samples);
    }

    private static List<String> names(MeterRegistry registry) {
        return registry.getMeters().stream()
                .map(meter -> meter.getId().getName() + meter.getId().getTags())
                .sorted()
                .toList();
    }

    @Test
    void unitsAndKindsAreNoPartOfANameInMicrometer() {
        metrics.bindTo(simple);
        tell(
                Metric.counter("murmuration_lock_hold_seconds_total", "Held", 5),
                Metric.gauge("murmuration_store_live_bytes", "Size", 6),
                Metric.gauge("murmuration_view_version", "Version", 7));

        assertThat(simple.get("murmuration.lock.hold").functionCounter().count())
                .isEqualTo(5);
        assertThat(simple.get("murmuration.lock.hold").meter().getId().getBaseUnit())
                .isEqualTo("seconds");
        assertThat(simple.get("murmuration.store.live").gauge().value()).isEqualTo(6);
        assertThat(simple.get("murmuration.store.live").meter().getId().getBaseUnit())
                .isEqualTo("bytes");
        assertThat(simple.get("murmuration.view.version").gauge().value()).isEqualTo(7);
    }

    @Test
    void labelsComeAndGo() {
        metrics.bindTo(prometheus);
        tell(running("a", "b"), syncs("store", "own"));
        assertThat(prometheus.scrape())
                .contains(
                        "{worker=\"a\"} 7", "{worker=\"b\"} 7", "_count{group=\"store\"} 2", "_count{group=\"own\"} 2");

        tell(running("b", "c"), syncs("store"));

        assertThat(prometheus.scrape())
                .contains("{worker=\"b\"} 7", "{worker=\"c\"} 7", "_count{group=\"store\"} 2")
                .doesNotContain("\"a\"", "\"own\"");
    }

    @Test
    void aMetricThatIsNotToldHasNoValueAfterHalfAMinute() {
        metrics.bindTo(simple);
        tell(running("a"), Metric.counter("murmuration_probes_total", "Probes", 3));

        tell();
        assertThat(simple.get("murmuration.worker.running").gauge().value()).isEqualTo(7);
        timing.pass(Reading.OLD);

        assertThat(simple.get("murmuration.worker.running").gauge().value()).isNaN();
        assertThat(simple.get("murmuration.probes").functionCounter().count()).isEqualTo(3);
    }

    @Test
    void eachMemberOfACompositeGetsHistogramsOfItsKind() {
        CompositeMeterRegistry all = new CompositeMeterRegistry();
        metrics.bindTo(all);
        tell(running("a"), syncs("store"));
        all.add(prometheus);
        all.add(simple);
        tell(running("a"), syncs("store"));

        assertThat(prometheus.scrape())
                .contains(
                        "murmuration_worker_running{worker=\"a\"} 7",
                        "murmuration_log_sync_seconds_bucket{group=\"store\",le=\"2.0\"} 1",
                        "murmuration_log_sync_seconds_bucket{group=\"store\",le=\"+Inf\"} 2",
                        "murmuration_log_sync_seconds_sum{group=\"store\"} 4");
        FunctionTimer timer =
                simple.get("murmuration.log.sync").tag("group", "store").functionTimer();
        assertThat(timer.count()).isEqualTo(2);
        assertThat(timer.totalTime(TimeUnit.SECONDS)).isEqualTo(4);

        all.remove(simple);
        tell(running("a"), syncs("store"));
        assertThat(names(simple)).doesNotContain("murmuration.log.sync[tag(group=store)]");

        metrics.close();
        assertThat(names(prometheus)).isEmpty();
        assertThat(prometheus.scrape()).isEmpty();
    }

    @Test
    void filtersOfARegistryApplyToHistogramsToo() {
        prometheus
                .config()
                .commonTags("region", "north")
                .meterFilter(MeterFilter.denyNameStartsWith("murmuration.lock"));
        metrics.bindTo(prometheus);
        Metric locks = new Metric(
                "murmuration_lock_acquire_seconds",
                Kind.HISTOGRAM,
                "Waits",
                syncs("").samples());
        tell(running("a"), syncs("store"), locks);

        assertThat(prometheus.scrape())
                .contains(
                        "murmuration_worker_running{region=\"north\",worker=\"a\"} 7",
                        "murmuration_log_sync_seconds_count{group=\"store\",region=\"north\"} 2")
                .doesNotContain("murmuration_lock_acquire_seconds");
    }

    @Test
    void aLabelThatARegistryIgnoresLeavesOneMeterForAll() {
        prometheus.config().meterFilter(MeterFilter.ignoreTags("worker", "group"));
        metrics.bindTo(prometheus);
        tell(running("a", "b"), syncs("store", "own"));
        tell(running("b"), syncs("own"));

        assertThat(prometheus.scrape())
                .contains("murmuration_worker_running 7", "murmuration_log_sync_seconds_count 2");
    }

    @Test
    void aMeterThatTheRegistryRefusesDoesNotKeepOthersOut() {
        simple.counter("murmuration.worker.running", "worker", "a");
        metrics.bindTo(simple);
        tell(running("a", "b"));

        assertThat(simple.get("murmuration.worker.running")
                        .tag("worker", "b")
                        .gauge()
                        .value())
                .isEqualTo(7);
        metrics.close();
        assertThat(names(simple)).containsExactly("murmuration.worker.running[tag(worker=a)]");
    }

    @Test
    void aRegistryTakesOneNode() {
        metrics.bindTo(prometheus);
        metrics.bindTo(prometheus);
        try (MurmurationMetrics other = new MurmurationMetrics(this::read, timing)) {
            assertThatThrownBy(() -> other.bindTo(prometheus))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("another node");
            CompositeMeterRegistry around = new CompositeMeterRegistry();
            around.add(prometheus);
            other.bindTo(around);
            tell(syncs("store"));
            assertThat(prometheus.scrape()).containsOnlyOnce("murmuration_log_sync_seconds_count{group=\"store\"} 2");

            metrics.close();
            other.bindTo(prometheus);
        }
    }

    @Test
    void aLookNeverWaitsForTheNode() {
        CompletableFuture<List<Metric>> answer = new CompletableFuture<>();
        try (MurmurationMetrics slow = new MurmurationMetrics(() -> answer, timing)) {
            slow.bindTo(prometheus);
            assertThat(prometheus.scrape()).isEmpty();

            answer.complete(List.of(running("a")));
            assertThat(prometheus.scrape()).contains("{worker=\"a\"} 7");
        }
    }

    @Test
    void aNodeThatCannotBeAskedIsAskedAgain() {
        List<CompletionStage<List<Metric>>> answers = new ArrayList<>();
        try (MurmurationMetrics broken = new MurmurationMetrics(() -> answers.remove(0), timing)) {
            broken.bindTo(prometheus);
            assertThat(prometheus.scrape()).isEmpty();

            answers.add(CompletableFuture.completedFuture(List.of(running("a"))));
            timing.pass(Refresher.PAUSE);
            assertThat(prometheus.scrape()).contains("{worker=\"a\"} 7");
        }
    }

    @Test
    void theFirstScrapeAfterAnHourHasThePresentValues() {
        metrics.bindTo(prometheus);
        tell(running("a"));
        readings = 0;
        prometheus.scrape();
        prometheus.scrape();
        timing.pass(Duration.ofSeconds(20));
        assertThat(readings).isEqualTo(10);

        timing.pass(Duration.ofHours(1));
        tell(running("b"), syncs("store"));
        assertThat(prometheus.scrape()).contains("{worker=\"b\"} 7", "{group=\"store\"} 2");

        readings = 0;
        metrics.close();
        prometheus.scrape();
        timing.pass(Duration.ofMinutes(1));
        assertThat(readings).isZero();
    }
}
