package io.murmuration.management.internal.node;

import io.murmuration.management.internal.http.Metric;
import io.murmuration.membership.LocalCache;
import io.murmuration.membership.Membership;
import io.murmuration.membership.SharedState;
import io.murmuration.membership.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The metrics of this node's topics, caches and shared state. */
final class GossipMetrics {

    private GossipMetrics() {}

    static List<Metric> of(Membership membership) {
        List<Metric> metrics = new ArrayList<>(ofTopics(membership));
        metrics.addAll(ofCaches(membership.cacheStats()));
        metrics.addAll(ofSharedState(membership.shared()));
        return metrics;
    }

    private static List<Metric> ofTopics(Membership membership) {
        Topic.Stats stats = membership.topicStats();
        long waiting = membership.topicBacklogs().values().stream()
                .mapToLong(Topic.Backlog::waiting)
                .sum();
        return List.of(
                Metric.counter("murmuration_topic_sent_total", "Messages that this node has published", stats.sent()),
                Metric.counter(
                        "murmuration_topic_refused_total",
                        "Messages refused, as the send queue was full",
                        stats.refused()),
                Metric.counter("murmuration_topic_received_total", "Messages that have arrived", stats.received()),
                Metric.counter("murmuration_topic_gaps_total", "Gaps in the messages of other members", stats.gaps()),
                Metric.counter(
                        "murmuration_topic_dropped_total",
                        "Messages for which a listener or this node was too slow",
                        stats.dropped()),
                Metric.gauge("murmuration_topic_waiting", "Messages that wait for listeners", waiting));
    }

    private static List<Metric> ofCaches(Map<String, LocalCache.Stats> caches) {
        return List.of(
                WorkMetrics.counter(
                        "murmuration_cache_kept_total",
                        "Values that the cache has kept, by cache",
                        "cache",
                        caches,
                        LocalCache.Stats::kept),
                WorkMetrics.counter(
                        "murmuration_cache_discarded_total",
                        "Values not kept, as they might have been stale, by cache",
                        "cache",
                        caches,
                        LocalCache.Stats::discarded),
                WorkMetrics.counter(
                        "murmuration_cache_invalidations_total",
                        "Invalidations from other members, by cache",
                        "cache",
                        caches,
                        LocalCache.Stats::invalidations),
                WorkMetrics.counter(
                        "murmuration_cache_clears_total",
                        "Times that all entries were dropped, by cache",
                        "cache",
                        caches,
                        LocalCache.Stats::clears),
                Metric.gauge(
                        "murmuration_caches_left_out",
                        "Caches without metrics, as there are more than " + WorkMetrics.MOST,
                        Math.max(0, caches.size() - WorkMetrics.MOST)));
    }

    private static List<Metric> ofSharedState(SharedState shared) {
        SharedState.Stats stats = shared.stats();
        return List.of(
                Metric.gauge(
                        "murmuration_shared_state_entries",
                        "Values, elements and shares of counters in this node's copy",
                        stats.entries()),
                Metric.gauge(
                        "murmuration_shared_state_limit_bytes",
                        "Size above which this node refuses to add to shared state",
                        SharedState.MAX_BYTES),
                Metric.gauge(
                        "murmuration_shared_state_awaits_copy",
                        "1 while this node takes part and has no copy yet, else 0",
                        shared.awaitsCopy() ? 1 : 0),
                Metric.counter(
                        "murmuration_shared_state_repairs_total",
                        "Times that this node has fetched missing writes",
                        stats.repairs()),
                Metric.counter(
                        "murmuration_shared_state_dropped_total",
                        "Messages and transfers that were given up",
                        stats.dropped()));
    }
}
