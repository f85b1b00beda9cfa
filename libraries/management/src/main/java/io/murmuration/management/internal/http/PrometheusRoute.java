package io.murmuration.management.internal.http;

import com.fasterxml.jackson.core.JsonGenerator;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.services.api.ServiceDefinition;
import io.murmuration.services.api.ServiceInstance;
import io.murmuration.services.catalog.InstanceCodec;
import io.murmuration.services.catalog.Maintenance;
import io.murmuration.services.internal.CatalogCopy;
import io.murmuration.services.internal.UnknownMembers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Lists instances as targets for Prometheus' {@code http_sd_configs}. Critical instances stay in
 * the list, as their metrics are needed most.
 */
final class PrometheusRoute implements Pages.Reader {

    /** The most services that a request names. Each is a read of its own. */
    static final int NAMES = 100;

    private static final String LABEL = "__meta_murmuration_";
    private static final Pattern NOT_IN_LABELS = Pattern.compile("[^a-zA-Z0-9_]");

    private final Set<String> tags;
    private final UnknownMembers members;
    private final JsonGenerator json;

    /** The instance that was read last, and the marks of maintenance behind it. */
    private final List<ServiceInstance> next = new ArrayList<>();

    private PrometheusRoute(Set<String> tags, UnknownMembers members, JsonGenerator json) {
        this.tags = tags;
        this.members = members;
        this.json = json;
    }

    /** Returns the keys of the services that a request names; of all if it names none. */
    static List<KeyRange> ranges(Parameters query) {
        Set<String> names = new TreeSet<>(query.texts("name"));
        if (names.size() > NAMES) {
            throw new IllegalArgumentException("a request names at most " + NAMES + " services, not " + names.size()
                    + ": choose them by a tag, or leave out all names");
        }
        names.forEach(ServiceDefinition::checkedName);
        return (names.isEmpty() ? Set.of("") : names)
                .stream()
                        .map(name -> KeyRange.prefix(InstanceCodec.prefix(name)))
                        .toList();
    }

    static Listing targets(ClusterStore store, Parameters query) throws InterruptedException {
        List<KeyRange> ranges = ranges(query);
        Set<String> tags = new TreeSet<>(query.texts("tag"));
        query.refuseOthers();
        store.requireRegistrations();
        Pages pages = Pages.of(store, ranges.get(0));
        UnknownMembers members = ServiceRoutes.membersOfRead(store);
        Listing.Content content = json -> {
            PrometheusRoute targets = new PrometheusRoute(tags, members, json);
            pages.forEach(targets);
            for (KeyRange further : ranges.subList(1, ranges.size())) {
                pages.forEach(further, targets);
            }
            targets.writeNext();
        };
        return new Listing(pages, content, true);
    }

    @Override
    public void read(KeyValue entry) throws IOException, InterruptedException {
        boolean isMark = Maintenance.isMark(entry.key());
        if (!isMark) {
            writeNext();
        }
        // Only the first mark behind an instance can be its own.
        if (!isMark || next.size() == 1) {
            CatalogCopy.decoded(entry).ifPresent(next::add);
        }
    }

    private void writeNext() throws IOException, InterruptedException {
        if (next.isEmpty()) {
            return;
        }
        ServiceInstance instance = Maintenance.joined(next).get(0);
        next.clear();
        if (instance.port() != 0 && instance.tags().containsAll(tags) && ServiceRoutes.isAlive(instance, members)) {
            String host = instance.address().contains(":") ? "[" + instance.address() + "]" : instance.address();
            json.writeStartObject();
            json.writeArrayFieldStart("targets");
            json.writeString(host + ":" + instance.port());
            json.writeEndArray();
            json.writeObjectFieldStart("labels");
            for (Map.Entry<String, String> label : labels(instance).entrySet()) {
                json.writeStringField(LABEL + label.getKey(), label.getValue());
            }
            json.writeEndObject();
            json.writeEndObject();
        }
    }

    private static Map<String, String> labels(ServiceInstance instance) {
        Map<String, String> labels = new TreeMap<>();
        labels.put("service", instance.service());
        labels.put("id", instance.id());
        labels.put("node", instance.node());
        labels.put("health", ServiceRoutes.name(instance.health()));
        labels.put("maintenance", String.valueOf(!instance.maintenance().isEmpty()));
        // With a comma at each end, one pattern finds a tag at any place.
        labels.put("tags", instance.tags().isEmpty() ? "" : "," + String.join(",", instance.tags()) + ",");
        instance.metadata().forEach((key, value) -> {
            String name = NOT_IN_LABELS.matcher(key).replaceAll("_");
            if (name.equals(key) || !instance.metadata().containsKey(name)) {
                labels.putIfAbsent("metadata_" + name, value);
            }
        });
        return labels;
    }
}
