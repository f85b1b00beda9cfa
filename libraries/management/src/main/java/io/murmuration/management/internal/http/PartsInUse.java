package io.murmuration.management.internal.http;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.job.JobHistory;
import io.murmuration.consensus.rights.Area;
import io.murmuration.membership.Membership;

/** Finds which views of the console have something to show, and how much. It visits no keys. */
final class PartsInUse {

    private final ClusterStore store;
    private final ObjectNode json = JsonNodeFactory.instance.objectNode();

    private PartsInUse(ClusterStore store) {
        this.store = store;
    }

    /** Returns {@code used} and {@code count} for each view; the count is 0 where none is shown. */
    static ObjectNode of(ClusterStore store, int entityTypes, int services) throws InterruptedException {
        PartsInUse parts = new PartsInUse(store);
        Membership membership = store.membership();
        parts.add("locks", parts.count(Area.LOCK), false);
        parts.add("elections", 0, parts.count(Area.ELECTION) > 0);
        parts.add("entities", entityTypes, !store.coordination().workerStats().isEmpty());
        parts.add("jobs", 0, parts.count(JobHistory.ALL) + parts.count(Area.QUEUE) > 0);
        parts.add(
                "topics",
                0,
                parts.count(Area.TOPIC) > 0 || !membership.topicBacklogs().isEmpty());
        parts.add(
                "shared",
                0,
                !membership.cacheStats().isEmpty() || membership.shared().takesPart());
        parts.add(
                "numbers",
                parts.count(Area.COUNTER),
                !store.coordination().rateLimitStats().isEmpty());
        parts.add("services", services, !SiteRoutes.states(store).isEmpty());
        parts.add("config", parts.count(Area.CONFIG), false);
        return parts.json;
    }

    private void add(String view, long count, boolean hasMore) {
        json.putObject(view).put("count", count).put("used", count > 0 || hasMore);
    }

    private long count(Area area) throws InterruptedException {
        return count(area.ranges("").get(0).from());
    }

    private long count(Bytes prefix) throws InterruptedException {
        Op.Range all = new Op.Range(KeyRange.prefix(prefix), 0, 0, true, true, false);
        return StoreRoutes.await(store.find(all, ReadMode.LINEARIZABLE)).count();
    }
}
