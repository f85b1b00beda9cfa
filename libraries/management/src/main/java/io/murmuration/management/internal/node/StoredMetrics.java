package io.murmuration.management.internal.node;

import io.murmuration.consensus.DurableTopic.Report;
import io.murmuration.consensus.DurableTopic.SubscriberReport;
import io.murmuration.consensus.GroupAdmin;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.command.NamedKeys;
import io.murmuration.consensus.internal.topic.TopicList;
import io.murmuration.consensus.machine.QuietTimes;
import io.murmuration.consensus.number.NumberCommand;
import io.murmuration.management.internal.http.Metric;
import io.murmuration.management.internal.http.StuckSubscribers;
import io.murmuration.services.catalog.SiteState;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The metrics of durable topics, counters, rate limits, linked sites and quiet times. */
final class StoredMetrics {

    /** So many topics are looked at for subscribers that lag. */
    private static final int TOPICS = 1_000;

    static final List<Metric> NONE = WorkMetrics.concat(
            WorkMetrics.concat(new StoredMetrics().ofTopics(List.of(), 0), ofNumbers(List.of(), 0, 0)),
            WorkMetrics.concat(ofSites(List.of(), 0), ofQuiet(null)));

    private record Subscriber(String topic, SubscriberReport report, boolean isStuck) {
        Map<String, String> labels() {
            return Map.of("topic", topic, "subscriber", report.name());
        }
    }

    private final StuckSubscribers stalls = new StuckSubscribers();

    CompletionStage<List<Metric>> read(Kv kv, GroupAdmin admin, ReadMode mode) {
        Op.Range counters = new Op.Range(all(NamedKeys.COUNTER), 0, WorkMetrics.MOST, false, false, false);
        Op.Range limits = new Op.Range(all(NamedKeys.LIMIT), 0, 0, false, true, false);
        CompletionStage<List<Metric>> numbers = kv.find(counters, mode)
                .thenCombine(
                        kv.find(limits, mode),
                        (found, inUse) -> ofNumbers(found.entries(), found.count(), inUse.count()));
        return new TopicList(kv, mode)
                .after("", TOPICS)
                .thenApply(topics -> ofTopics(topics, System.nanoTime()))
                .thenCombine(numbers, WorkMetrics::concat)
                .thenCombine(
                        kv.find(Op.Range.of(SiteState.ALL).withLimit(WorkMetrics.MOST), mode),
                        (others, sites) ->
                                WorkMetrics.concat(others, ofSites(sites.entries(), System.currentTimeMillis())))
                .thenCombine(admin.quietTimes(mode).handle((left, failure) -> ofQuiet(left)), WorkMetrics::concat);
    }

    /** @param left null if it is not known */
    private static List<Metric> ofQuiet(@Nullable QuietTimes left) {
        return List.of(WorkMetrics.gauge(
                "murmuration_quiet_seconds",
                "For how long a restored or recovered store still grants nothing, by kind",
                left == null ? List.of() : List.of(QuietTimes.Kind.values()),
                (QuietTimes.Kind kind) -> Map.of("kind", kind.name().toLowerCase(Locale.ROOT)),
                kind -> left == null ? 0 : left.millis(kind) / 1e3));
    }

    private static List<Metric> ofSites(List<KeyValue> entries, long nowMillis) {
        List<SiteState> sites = entries.stream().map(SiteState::decode).toList();
        Function<SiteState, Map<String, String>> label = each -> Map.of("site", each.site());
        return List.of(
                WorkMetrics.gauge(
                        "murmuration_site_age_seconds",
                        "For how long at most the copy of the linked site has missed changes, by site",
                        sites,
                        label,
                        each -> each.age(nowMillis).toMillis() / 1e3),
                WorkMetrics.gauge(
                        "murmuration_site_max_age_seconds",
                        "The age beyond which the instances of the copy leave the failover, by site",
                        sites,
                        label,
                        each -> each.maxAge().toMillis() / 1e3),
                WorkMetrics.gauge(
                        "murmuration_site_keys_left_out",
                        "Keys of the linked site that are too large for a copy, by site",
                        sites,
                        label,
                        SiteState::leftOut));
    }

    private static KeyRange all(NamedKeys keys) {
        return KeyRange.prefix(Bytes.of(keys.prefix()));
    }

    /** Of too many subscribers, those that are stuck or lag most have metrics. */
    List<Metric> ofTopics(List<Report> topics, long nowNanos) {
        List<Subscriber> all = topics.stream()
                .flatMap(topic -> topic.subscribers().stream()
                        .map(each -> new Subscriber(
                                topic.name(),
                                each,
                                !stalls.why(topic, each, nowNanos).isEmpty())))
                .sorted(Comparator.comparing(Subscriber::isStuck)
                        .thenComparingLong(each -> each.report().lag())
                        .reversed())
                .toList();
        List<Subscriber> shown = all.stream().limit(WorkMetrics.MOST).toList();
        return List.of(
                WorkMetrics.gauge(
                        "murmuration_durable_topic_messages",
                        "Messages that the topic keeps, by topic",
                        topics.stream().limit(WorkMetrics.MOST).toList(),
                        each -> Map.of("topic", each.name()),
                        Report::messages),
                WorkMetrics.gauge(
                        "murmuration_subscriber_lag",
                        "Messages that the subscriber has not handled, by topic and subscriber",
                        shown,
                        Subscriber::labels,
                        each -> each.report().lag()),
                WorkMetrics.gauge(
                        "murmuration_subscriber_stuck",
                        "1 if it keeps failing, has missed messages or has stalled for 30 s, by topic and subscriber",
                        shown,
                        Subscriber::labels,
                        each -> each.isStuck() ? 1 : 0),
                Metric.gauge(
                        "murmuration_subscribers_left_out",
                        "Subscribers without metrics, as there are more than " + WorkMetrics.MOST,
                        all.size() - shown.size()));
    }

    private static List<Metric> ofNumbers(List<KeyValue> counters, long all, long limits) {
        return List.of(
                WorkMetrics.gauge(
                        "murmuration_counter_value",
                        "The number of a counter of the store, by name",
                        counters,
                        each -> Map.of(
                                "name",
                                each.key()
                                        .utf8()
                                        .substring(NamedKeys.COUNTER.prefix().length())),
                        NumberCommand::numberOf),
                Metric.gauge(
                        "murmuration_counters_left_out",
                        "Counters without metrics, as there are more than " + WorkMetrics.MOST,
                        all - counters.size()),
                Metric.gauge("murmuration_rate_limits_in_use", "Rate limits whose buckets are not full", limits));
    }
}
