package io.murmuration.management.internal.http;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Grant;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.LockSpace;
import io.murmuration.consensus.api.Proclaim;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.lock.LockEntry;
import io.murmuration.consensus.lock.LockKey;
import java.util.Locale;
import java.util.Optional;

/**
 * The routes of elections, including those of workers. Clients that renew a lease over HTTP can
 * take part in an election. A leader or a worker of this node can be made to resign.
 */
final class ElectionRoutes {

    private ElectionRoutes() {}

    /** Makes the leader resign, if it is a participant of this node. */
    static Answer resign(ClusterStore store, Parameters query) throws InterruptedException {
        String name = query.required("name");
        query.refuseOthers();
        return resigned(
                name,
                StoreRoutes.await(store.coordination().election(name).resign()),
                "no participant of this node leads '" + name
                        + "': ask the leader's node, or end the program of `elect campaign`");
    }

    /** Moves a worker of this node to another one. */
    static Answer handOver(ClusterStore store, Parameters query) throws InterruptedException {
        String name = query.required("name");
        query.refuseOthers();
        return resigned(
                name,
                StoreRoutes.await(store.coordination().handOver(name)),
                "worker '" + name + "' does not run on this node: ask the node that runs it");
    }

    private static Answer resigned(String name, boolean done, String refusal) {
        if (!done) {
            throw CoordinationException.refused(Reason.NOT_HOLDER, refusal);
        }
        return Answer.json(200, object().put("name", name).put("resigned", true));
    }

    static Answer campaign(ClusterStore store, Parameters query) throws InterruptedException {
        Acquire request = Acquire.candidate(
                        query.required("name"),
                        query.limit("priority"),
                        query.bytes("value").orElse(Bytes.EMPTY),
                        Parameters.id("lease", query.required("lease")),
                        Bytes.of(query.required("owner")))
                .from(query.text("holder").orElse(""));
        query.refuseOthers();
        return Answer.json(
                200,
                LockRoutes.granted(
                        request, StoreRoutes.await(store.coordination().locks().submit(request)), "epoch"));
    }

    static Answer proclaim(ClusterStore store, Parameters query) throws InterruptedException {
        Proclaim request = new Proclaim(
                query.required("name"),
                Parameters.id("lease", query.required("lease")),
                Bytes.of(query.required("owner")),
                query.number("epoch"),
                query.bytes("value").orElse(Bytes.EMPTY));
        query.refuseOthers();
        Grant grant = StoreRoutes.await(store.coordination().locks().submit(request));
        return Answer.json(200, object().put("revision", grant.revision()).put("epoch", grant.token()));
    }

    static Listing list(ClusterStore store, Parameters query) throws InterruptedException {
        String name = query.text("name").orElse("");
        boolean withoutSlots = query.flag("without_slots");
        query.refuseOthers();
        KeyRange range = KeyRange.prefix(
                name.isEmpty()
                        ? LockSpace.ELECTIONS.prefix()
                        : LockKey.queue(LockSpace.ELECTIONS, name).concat(Bytes.of("#")));
        Pages pages = Pages.of(store, range);
        return new Listing(pages, json -> {
            json.writeNumberField("revision", pages.revision());
            Listing.array(
                    json,
                    "elections",
                    pages,
                    found -> Optional.ofNullable(LockKey.of(found.key()))
                            .filter(key -> !(withoutSlots && key.name().startsWith(SlotPlaces.ELECTIONS)))
                            .map(key -> entry(LockEntry.of(found))));
            json.writeBooleanField("more", false);
        });
    }

    private static ObjectNode entry(LockEntry entry) {
        return object().put("name", entry.names().get(0))
                .put("state", entry.state().name().toLowerCase(Locale.ROOT))
                .put("ticket", entry.ticket())
                .put("epoch", entry.token())
                .put("priority", entry.priority())
                .put("node", entry.node())
                .put("session", StoreJson.hex(entry.session()))
                .put("since_ms", entry.sinceWallMillis())
                .put("value", entry.value().utf8())
                .put("outlived", OutlivedPlace.of(entry).isPresent());
    }

    private static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }
}
