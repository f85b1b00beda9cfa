package io.murmuration.micrometer;

import io.murmuration.consensus.internal.client.Timing;
import java.time.Duration;

/** The newest value that a meter shows. Threads of the registry read it. */
final class Reading {

    /** The age at which a gauge has no value any more. */
    static final Duration OLD = Duration.ofSeconds(30);

    private final Timing timing;
    private volatile Figure figure;
    private volatile long nanos;

    Reading(Figure first, Timing timing) {
        this.timing = timing;
        this.figure = first;
        this.nanos = timing.nowNanos();
    }

    void update(Figure next) {
        figure = next;
        nanos = timing.nowNanos();
    }

    Figure figure() {
        return figure;
    }

    /** Returns the value of a gauge; NaN if it is old. */
    double current() {
        return timing.nowNanos() - nanos > OLD.toNanos() ? Double.NaN : figure.value();
    }

    /** Returns the value of a counter, or the sum of a histogram, neither of which ever falls. */
    double total() {
        return figure.value();
    }

    /** Returns the number of values in a histogram. */
    long count() {
        return figure.count();
    }
}
