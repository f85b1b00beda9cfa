package io.murmuration.micrometer;

import io.murmuration.consensus.internal.client.Timing;
import io.murmuration.management.internal.http.Metric;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads metrics again and again. One reading follows another, so a node that does not answer has
 * one request to answer. Thread-safe.
 */
final class Refresher {

    /** Between two readings. */
    static final Duration PAUSE = Duration.ofSeconds(2);

    private static final Logger LOG = LoggerFactory.getLogger(Refresher.class);

    private final Supplier<CompletionStage<List<Metric>>> source;
    private final Consumer<List<Metric>> to;
    private final Timing timing;
    private final AtomicBoolean reading = new AtomicBoolean();
    private volatile boolean closed;
    private volatile String problem = "";

    Refresher(Supplier<CompletionStage<List<Metric>>> source, Consumer<List<Metric>> to, Timing timing) {
        this.source = source;
        this.to = to;
        this.timing = timing;
    }

    /** Starts, unless it has started. Does not wait for anything. */
    void start() {
        if (!closed && reading.compareAndSet(false, true)) {
            read();
        }
    }

    private void read() {
        // A source that throws fails the stage, not who starts it.
        CompletableFuture.completedStage(source).thenCompose(Supplier::get).whenComplete((metrics, failure) -> {
            note(failure == null ? show(metrics) : failure);
            timing.after(PAUSE, this::next);
        });
    }

    private @Nullable Throwable show(List<Metric> metrics) {
        try {
            to.accept(metrics);
            return null;
        } catch (RuntimeException e) {
            return e;
        }
    }

    /** Logs a problem when it begins, and not again with each reading. */
    private void note(@Nullable Throwable failure) {
        String now = failure == null ? "" : failure.toString();
        if (!now.isEmpty() && !now.equals(problem) && !closed) {
            LOG.warn("metrics not updated: reason={}", now);
        }
        problem = now;
    }

    private void next() {
        if (!closed) {
            read();
        }
    }

    void close() {
        closed = true;
    }
}
