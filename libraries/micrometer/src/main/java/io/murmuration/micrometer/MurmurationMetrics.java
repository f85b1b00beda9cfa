package io.murmuration.micrometer;

import akka.actor.typed.ActorSystem;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.murmuration.consensus.internal.client.Timing;
import io.murmuration.management.internal.http.Metric;
import io.murmuration.management.internal.node.MetricSource;
import io.murmuration.membership.internal.actor.OwnDispatcher;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The metrics of a node: those that its management endpoint, which need not run, shows under {@code
 * GET /metrics}. In a {@code PrometheusMeterRegistry} they have the same names, types and labels,
 * so that the same alerts and dashboards fit. In other registries, histograms are timers with the
 * number and the sum of their values.
 *
 * <p>Reading a meter never waits for the node. The values are read in the background every 2 s.
 * A gauge that could not be read for 30 s is NaN.
 *
 * <p>The meters are removed by {@link #close} or when the actor system ends. Thread-safe.
 */
public final class MurmurationMetrics implements MeterBinder, AutoCloseable {

    private static final Set<MeterRegistry> TAKEN =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private final Refresher refresher;
    private final Timing timing;
    private final Map<MeterRegistry, Export> bound = new HashMap<>();

    /** By registry: those that are bound, or the members of those. */
    private final Map<MeterRegistry, Export> histograms = new HashMap<>();

    private boolean closed;

    /**
     * Creates a binder for the node of {@code system}, which it does not start.
     *
     * @throws IllegalArgumentException if a setting of the membership is invalid
     */
    public MurmurationMetrics(ActorSystem<?> system) {
        this(reading(system), Timing.of(system).forCallbacks());
        system.getWhenTerminated().thenRun(this::close);
    }

    MurmurationMetrics(Supplier<CompletionStage<List<Metric>>> source, Timing timing) {
        this.timing = timing;
        refresher = new Refresher(source, this::update, timing);
    }

    /** Meters are registered by threads for any work, not by those of the membership. */
    private static Supplier<CompletionStage<List<Metric>>> reading(ActorSystem<?> system) {
        MetricSource source = MetricSource.of(system);
        return () -> source.read().thenApplyAsync(Function.identity(), OwnDispatcher.callbacks(system));
    }

    /**
     * Adds the meters to a registry, as soon as the node has answered.
     *
     * @throws IllegalStateException if the registry has the metrics of another node
     */
    @Override
    public void bindTo(MeterRegistry registry) {
        synchronized (this) {
            if (closed || bound.containsKey(registry)) {
                return;
            }
            if (!TAKEN.add(registry)) {
                throw new IllegalStateException("this registry has the metrics of another node of this process:"
                        + " use a registry for each node, or close the other MurmurationMetrics");
            }
            bound.put(registry, new Meters(registry, Meters.in(registry), this::reading));
        }
        refresher.start();
    }

    private synchronized void update(List<Metric> metrics) {
        if (closed) {
            return;
        }
        List<Metric> values = metrics.stream()
                .filter(metric -> metric.kind() != Metric.Kind.HISTOGRAM)
                .toList();
        bound.values().forEach(export -> export.update(values));
        updateHistograms(metrics.stream()
                .filter(metric -> metric.kind() == Metric.Kind.HISTOGRAM)
                .toList());
    }

    /** A composite registry has members of different kinds, which come and go. */
    private void updateHistograms(List<Metric> metrics) {
        Set<MeterRegistry> members = new HashSet<>();
        bound.keySet().forEach(registry -> addMembers(registry, members));
        histograms.entrySet().removeIf(entry -> {
            boolean gone = !members.contains(entry.getKey());
            if (gone) {
                entry.getValue().close();
            }
            return gone;
        });
        for (MeterRegistry registry : members) {
            histograms.computeIfAbsent(registry, this::histogramsOf).update(metrics);
        }
    }

    private static void addMembers(MeterRegistry registry, Set<MeterRegistry> to) {
        if (registry instanceof CompositeMeterRegistry composite) {
            composite.getRegistries().forEach(member -> addMembers(member, to));
        } else {
            to.add(registry);
        }
    }

    private Export histogramsOf(MeterRegistry registry) {
        return isPrometheus(registry.getClass())
                ? PrometheusHistograms.in(registry, this::reading)
                : new Meters(registry, Meters.in(registry), this::reading);
    }

    private Reading reading(Figure first) {
        return new Reading(first, timing);
    }

    /** Does not load the class, which the application need not have. */
    private static boolean isPrometheus(Class<?> registry) {
        for (Class<?> type = registry; type != null; type = type.getSuperclass()) {
            if (type.getName().equals("io.micrometer.prometheusmetrics.PrometheusMeterRegistry")) {
                return true;
            }
        }
        return false;
    }

    /** Removes the meters from all registries. */
    @Override
    public synchronized void close() {
        closed = true;
        refresher.close();
        bound.values().forEach(Export::close);
        histograms.values().forEach(Export::close);
        TAKEN.removeAll(bound.keySet());
        bound.clear();
        histograms.clear();
    }
}
