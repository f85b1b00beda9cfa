package io.murmuration.management.internal.node;

import io.murmuration.consensus.EntityStats;
import io.murmuration.management.internal.http.Metric;
import io.murmuration.management.internal.http.Metric.Kind;
import io.murmuration.management.internal.http.Metric.Sample;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** The metrics of the types of entities that this node has described. */
final class EntityMetrics {

    private final List<EntityStats> types;

    private EntityMetrics(List<EntityStats> types) {
        this.types = types;
    }

    /** The first {@link WorkMetrics#MOST} types have metrics. */
    static List<Metric> of(List<EntityStats> all) {
        EntityMetrics first =
                new EntityMetrics(all.stream().limit(WorkMetrics.MOST).toList());
        return List.of(
                first.gauge(
                        "murmuration_entity_slots_here",
                        "Slots that run on this node, by type",
                        EntityStats::slotsHere),
                first.gauge(
                        "murmuration_entity_slots_unplaced",
                        "Slots of the cluster that run nowhere, stop, or run on a node that does not answer, by type",
                        EntityStats::slotsUnplaced),
                first.gauge(
                        "murmuration_entities_active", "Entities that run on this node, by type", EntityStats::active),
                first.counter(
                        "murmuration_entities_started_total",
                        "Entities that this node started, by type",
                        EntityStats::started),
                first.gauge(
                        "murmuration_entity_messages_waiting",
                        "Messages that wait for a slot, another node or their entity, by type",
                        EntityStats::waiting),
                first.counter(
                        "murmuration_entity_messages_dropped_total",
                        "Messages of this node that were dropped, by type",
                        EntityStats::dropped),
                first.counter(
                        "murmuration_entity_messages_unknown_total",
                        "Messages of this node that may have been handled or not, by type",
                        EntityStats::unknown),
                first.gauge(
                        "murmuration_entity_stored_late_seconds",
                        "For how long the oldest reminder or durable message of the slots here has been due, by type",
                        each -> each.late().toMillis() / 1e3),
                first.counter(
                        "murmuration_entity_stored_set_aside_total",
                        "Reminders and durable messages that have failed too often on this node, by type",
                        EntityStats::setAside),
                first.gauge(
                        "murmuration_entity_type_refused",
                        "1 if the store has another description of the type than this node, else 0, by type",
                        each -> each.refusal().isEmpty() ? 0 : 1),
                Metric.gauge(
                        "murmuration_entity_types_left_out",
                        "Types of entities without metrics, as there are more than " + WorkMetrics.MOST,
                        all.size() - first.types.size()));
    }

    private Metric gauge(String name, String help, ToDoubleFunction<EntityStats> value) {
        return new Metric(name, Kind.GAUGE, help, samples(value));
    }

    private Metric counter(String name, String help, ToDoubleFunction<EntityStats> value) {
        return new Metric(name, Kind.COUNTER, help, samples(value));
    }

    private List<Sample> samples(ToDoubleFunction<EntityStats> value) {
        return types.stream()
                .map(each -> new Sample(Map.of("type", each.name()), value.applyAsDouble(each)))
                .toList();
    }
}
