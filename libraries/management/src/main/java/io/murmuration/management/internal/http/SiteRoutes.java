package io.murmuration.management.internal.http;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.consensus.internal.client.PagedRead;
import io.murmuration.services.catalog.SiteState;
import java.util.List;

/** The route of linked sites. */
final class SiteRoutes {

    private SiteRoutes() {}

    /** Lists how the copy of each site stands. */
    static Answer list(ClusterStore store, Parameters query) throws InterruptedException {
        query.refuseOthers();
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        ArrayNode sites = json.putArray("sites");
        for (SiteState state : states(store)) {
            long now = System.currentTimeMillis();
            sites.addObject()
                    .put("name", state.site())
                    .put("state", !state.isWhole() ? "not copied" : state.isFresh(now) ? "fresh" : "too old")
                    .put("age_ms", state.age(now).toMillis())
                    .put("max_age_ms", state.maxAge().toMillis())
                    .put("node", state.node())
                    .put("cluster", state.cluster() == 0 ? "" : StoreJson.hex(state.cluster()))
                    .put("revision", state.revision())
                    .put("keys", state.keys())
                    .put("left_out", state.leftOut())
                    .put("problem", state.explanation());
        }
        return Answer.json(200, json);
    }

    static List<SiteState> states(ClusterStore store) throws InterruptedException {
        return StoreRoutes.await(PagedRead.read(store.kv(), SiteState.ALL)).entries().stream()
                .map(SiteState::decode)
                .toList();
    }
}
