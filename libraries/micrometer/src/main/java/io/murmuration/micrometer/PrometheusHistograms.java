package io.murmuration.micrometer;

import io.micrometer.core.instrument.Measurement;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.config.NamingConvention;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.murmuration.management.internal.http.Metric;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Histograms with their buckets, which Prometheus collects here: a meter of Micrometer cannot take
 * them over. Each has a meter without values beside it, so that the registry's filters and common
 * tags apply.
 */
final class PrometheusHistograms implements Export, MultiCollector {

    /** The empty measurements of all meters of this object, which tell them from other meters. */
    private final List<Measurement> nothing = new ArrayList<>();

    private final PrometheusMeterRegistry registry;
    private final Meters meters;
    private volatile MetricSnapshots newest = new MetricSnapshots();

    private PrometheusHistograms(PrometheusMeterRegistry registry, Function<Figure, Reading> readings) {
        this.registry = registry;
        meters = new Meters(registry, this::register, readings);
    }

    /** Adds histograms to a registry, which has to be one for Prometheus. */
    static Export in(Object registry, Function<Figure, Reading> readings) {
        PrometheusMeterRegistry prometheus = (PrometheusMeterRegistry) registry;
        PrometheusHistograms histograms = new PrometheusHistograms(prometheus, readings);
        prometheus.getPrometheusRegistry().register(histograms);
        return histograms;
    }

    private Meter register(Figure first, Reading reading) {
        return Meter.builder(first.name(), Meter.Type.OTHER, nothing)
                .tags(first.tags())
                .baseUnit(first.unit())
                .description(first.metric().help())
                .register(registry);
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // Only the same object counts.
    public void update(List<Metric> metrics) {
        meters.update(metrics);
        NamingConvention convention = registry.config().namingConvention();
        Map<String, HistogramSnapshot.Builder> histograms = new TreeMap<>();
        Set<Meter> shown = new HashSet<>();
        for (Meters.Entry entry : meters.entries()) {
            Meter meter = entry.meter();
            // Others are refused by a filter, or belong to another node.
            if (meter != null && meter.measure() == nothing && shown.add(meter)) {
                Figure figure = entry.reading().figure();
                // Prometheus names histograms of durations like timers.
                String name = convention.name(meter.getId().getName(), Meter.Type.TIMER, figure.unit());
                histograms
                        .computeIfAbsent(
                                name,
                                first -> HistogramSnapshot.builder()
                                        .name(first)
                                        .help(figure.metric().help()))
                        .dataPoint(point(figure, meter.getId().getConventionTags(convention)));
            }
        }
        MetricSnapshots.Builder all = MetricSnapshots.builder();
        histograms.values().forEach(histogram -> all.metricSnapshot(histogram.build()));
        newest = all.build();
    }

    private static HistogramDataPointSnapshot point(Figure figure, List<Tag> tags) {
        ClassicHistogramBuckets.Builder buckets = ClassicHistogramBuckets.builder();
        figure.buckets().forEach(bucket -> buckets.bucket(bucket.most(), bucket.count()));
        return HistogramDataPointSnapshot.builder()
                .classicHistogramBuckets(buckets.build())
                .sum(figure.value())
                .labels(Labels.of(
                        tags.stream().map(Tag::getKey).toList(),
                        tags.stream().map(Tag::getValue).toList()))
                .build();
    }

    @Override
    public MetricSnapshots collect() {
        return newest;
    }

    @Override
    public void close() {
        registry.getPrometheusRegistry().unregister(this);
        meters.close();
    }
}
