package io.murmuration.management.internal.node;

import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.CoordinationStats;
import io.murmuration.consensus.CoordinationStats.Replica;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.QueueCounts;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.management.internal.http.Metric;
import io.murmuration.management.internal.http.Metric.Kind;
import io.murmuration.management.internal.http.Metric.Sample;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/**
 * The metrics of queues, jobs, durable topics and counters, which the leader of the store has. They
 * are read from its own replica, so they need no majority, at most every {@link #EACH}.
 * Thread-safe.
 */
final class WorkMetrics {

    /** At most so many queues, and as many jobs, have metrics. */
    static final int MOST = 100;

    private static final Duration EACH = Duration.ofSeconds(5);
    private static final Duration DEADLINE = Duration.ofSeconds(2);
    private static final ReadMode OF_THIS_NODE = new ReadMode.Stale(Duration.ofDays(36_500));

    private static final List<Metric> NONE =
            concat(concat(metrics(List.of(), 0), JobMetrics.metrics(List.of(), 0, Instant.EPOCH)), StoredMetrics.NONE);

    /** @param oldestSeconds age of the oldest item that is ready; 0 if there is none */
    record Queued(QueueCounts counts, double oldestSeconds) {

        Map<String, String> label() {
            return Map.of("queue", counts.name());
        }
    }

    private final Coordination coordination;
    private final StoredMetrics stored = new StoredMetrics();
    private final RevisionTimes times = new RevisionTimes();
    private CompletableFuture<List<Metric>> last = CompletableFuture.completedFuture(NONE);
    private boolean asked;
    private long askedNanos;

    WorkMetrics(Coordination coordination) {
        this.coordination = coordination;
    }

    /** Returns the metrics; without values if this node does not lead the store. */
    synchronized CompletionStage<List<Metric>> read(CoordinationStats stats) {
        long now = System.nanoTime();
        boolean hasStore = stats.replicas().stream().anyMatch(WorkMetrics::isOfStore);
        if (hasStore && last.isDone() && (!asked || now - askedNanos >= EACH.toNanos())) {
            boolean leads = stats.replicas().stream().anyMatch(each -> isOfStore(each) && each.isLeader());
            asked = true;
            askedNanos = now;
            last = ask(leads).toCompletableFuture();
        }
        // A failed read counts as none, and is repeated.
        return last.copy()
                .completeOnTimeout(NONE, DEADLINE.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(failure -> NONE);
    }

    private static boolean isOfStore(Replica replica) {
        return replica.usage().quotaBytes() > 0;
    }

    private CompletionStage<List<Metric>> ask(boolean leads) {
        Kv kv = coordination.kv().within(DEADLINE);
        Op.Range nothing = new Op.Range(KeyRange.ALL, 0, 0, false, true, false);
        return kv.find(nothing, OF_THIS_NODE).thenCompose(found -> {
            // Followers note it too, for when they lead.
            saw(found.revision());
            return leads
                    ? queues(kv)
                            .thenCombine(JobMetrics.read(kv, OF_THIS_NODE), WorkMetrics::concat)
                            .thenCombine(
                                    stored.read(kv, coordination.admin().within(DEADLINE), OF_THIS_NODE),
                                    WorkMetrics::concat)
                    : CompletableFuture.completedStage(NONE);
        });
    }

    private CompletionStage<List<Metric>> queues(Kv kv) {
        return coordination.queues(OF_THIS_NODE).thenCompose(all -> {
            List<CompletableFuture<Queued>> queued = new ArrayList<>();
            all.stream()
                    .sorted(Comparator.comparing(QueueCounts::name))
                    .limit(MOST)
                    .forEach(each -> queued.add(QueueMetrics.oldest(kv, OF_THIS_NODE, each)
                            .thenApply(revision -> new Queued(each, age(revision)))
                            .toCompletableFuture()));
            return CompletableFuture.allOf(queued.toArray(CompletableFuture[]::new))
                    .thenApply(done ->
                            metrics(queued.stream().map(CompletableFuture::join).toList(), all.size() - queued.size()));
        });
    }

    static List<Metric> concat(List<Metric> first, List<Metric> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }

    private synchronized void saw(long revision) {
        times.saw(revision, System.nanoTime());
    }

    private synchronized double age(long revision) {
        return revision == 0 ? 0 : times.age(revision, System.nanoTime()) / 1e9;
    }

    /** @param cut number of queues that are left out */
    static List<Metric> metrics(List<Queued> queues, int cut) {
        return List.of(
                gauge(
                        "murmuration_queue_ready",
                        "Items that wait for a consumer, by queue",
                        queues,
                        Queued::label,
                        each -> each.counts().ready()),
                gauge(
                        "murmuration_queue_dead",
                        "Items that failed too often, by queue",
                        queues,
                        Queued::label,
                        each -> each.counts().dead()),
                gauge(
                        "murmuration_queue_oldest_seconds",
                        "For how long the oldest item has been ready, by queue; at most since this node started",
                        queues,
                        Queued::label,
                        Queued::oldestSeconds),
                Metric.gauge(
                        "murmuration_queues_left_out", "Queues without metrics, as there are more than " + MOST, cut));
    }

    /** Returns a counter with a value for each of the first {@link #MOST} names. */
    static <T> Metric counter(String name, String help, String label, Map<String, T> all, ToDoubleFunction<T> value) {
        List<Sample> samples = all.entrySet().stream()
                .limit(MOST)
                .map(each -> new Sample(Map.of(label, each.getKey()), value.applyAsDouble(each.getValue())))
                .toList();
        return new Metric(name, Kind.COUNTER, help, samples);
    }

    /** Returns a gauge with a value for each of {@code all}. */
    static <T> Metric gauge(
            String name, String help, List<T> all, Function<T, Map<String, String>> label, ToDoubleFunction<T> value) {
        List<Sample> samples = all.stream()
                .map(each -> new Sample(label.apply(each), value.applyAsDouble(each)))
                .toList();
        return new Metric(name, Kind.GAUGE, help, samples);
    }
}
