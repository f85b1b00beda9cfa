package io.murmuration.management.internal.http;

import io.murmuration.consensus.api.Histogram;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A metric in the sense of Prometheus.
 *
 * @param name such as {@code murmuration_probes_total}
 * @param kind its type
 * @param help one sentence without a full stop. It names the labels, as in {@code Commands, by
 *     group and outcome}, since {@code ReferenceTest} makes the manual of it.
 * @param samples one value for each set of labels
 */
public record Metric(String name, Kind kind, String help, List<Sample> samples) {

    /** The bounds of buckets are powers of two: from 33 microseconds to 17 seconds. */
    private static final int FIRST_BITS = 15;

    private static final int LAST_BITS = 34;

    /** The type of a metric: a counter only grows. */
    public enum Kind {
        COUNTER,
        GAUGE,
        /** Its samples are buckets, each with what is at most as large as its label {@code le}. */
        HISTOGRAM
    }

    /**
     * A value with its labels.
     *
     * @param suffix of the metric's name; empty unless the metric is a histogram
     */
    public record Sample(String suffix, Map<String, String> labels, double value) {

        public Sample {
            labels = Collections.unmodifiableMap(new TreeMap<>(labels));
        }

        public Sample(Map<String, String> labels, double value) {
            this("", labels, value);
        }
    }

    public Metric {
        if (!name.matches("[a-z][a-z0-9_]*")) {
            throw new IllegalArgumentException("metric names are lower case with underscores: '" + name + "'");
        }
        samples = List.copyOf(samples);
    }

    /** Returns a counter without labels. */
    public static Metric counter(String name, String help, long value) {
        return new Metric(name, Kind.COUNTER, help, List.of(new Sample(Map.of(), (double) value)));
    }

    /** Returns a gauge without labels. */
    public static Metric gauge(String name, String help, long value) {
        return new Metric(name, Kind.GAUGE, help, List.of(new Sample(Map.of(), (double) value)));
    }

    /**
     * Returns durations in seconds.
     *
     * @param nanos the durations in nanoseconds, by the label {@code label}; that of a metric
     *     without labels is empty
     */
    public static Metric durations(String name, String help, String label, Map<String, Histogram> nanos) {
        List<Sample> samples = new ArrayList<>();
        nanos.forEach((value, histogram) -> {
            Map<String, String> labels = new TreeMap<>();
            if (!label.isEmpty()) {
                labels.put(label, value);
            }
            for (int bits = FIRST_BITS; bits <= LAST_BITS; bits++) {
                BigDecimal seconds = BigDecimal.valueOf(1L << bits, 9).stripTrailingZeros();
                samples.add(bucket(labels, seconds.toPlainString(), histogram.countBelow(bits)));
            }
            samples.add(bucket(labels, "+Inf", histogram.count()));
            samples.add(new Sample("_sum", labels, histogram.sum() / 1e9));
            samples.add(new Sample("_count", labels, (double) histogram.count()));
        });
        return new Metric(name, Kind.HISTOGRAM, help, samples);
    }

    private static Sample bucket(Map<String, String> labels, String most, long count) {
        Map<String, String> all = new TreeMap<>(labels);
        all.put("le", most);
        return new Sample("_bucket", all, (double) count);
    }
}
