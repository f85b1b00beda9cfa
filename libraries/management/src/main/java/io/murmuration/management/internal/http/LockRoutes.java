package io.murmuration.management.internal.http;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Grant;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.LockSpace;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.Release;
import io.murmuration.consensus.lock.Deadlock;
import io.murmuration.consensus.lock.LockEntry;
import io.murmuration.consensus.lock.LockKey;
import io.murmuration.consensus.lock.LockWait;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The routes of locks. Clients that renew a lease over HTTP can acquire locks under it, and all
 * holders and waiters are listed.
 */
final class LockRoutes {

    /** Pairs in one response. Each reader that holds a lock blocks each writer that waits. */
    private static final int MAX_WAITS = 10_000;

    private LockRoutes() {}

    static Answer acquire(ClusterStore store, Parameters query) throws InterruptedException {
        Acquire request = request(query);
        query.refuseOthers();
        return Answer.json(
                200,
                granted(request, StoreRoutes.await(store.coordination().locks().submit(request)), "token"));
    }

    /** Returns the result of a request, with the key to watch while it is waiting. */
    static ObjectNode granted(Acquire request, Grant grant, String token) {
        ObjectNode json = object().put("revision", grant.revision())
                .put("ticket", grant.ticket())
                .put(token, grant.token())
                .put("log_time_ms", TimeUnit.NANOSECONDS.toMillis(grant.logNanos()));
        if (grant.ticket() != 0) {
            LockKey key = new LockKey(request.space(), request.names().get(0), request.priority(), grant.ticket());
            json.put("key", key.bytes().utf8());
        }
        return json;
    }

    static Answer release(ClusterStore store, Parameters query) throws InterruptedException {
        Release release = new Release(
                LockSpace.LOCKS,
                query.required("name"),
                Parameters.id("lease", query.required("lease")),
                Bytes.of(query.required("owner")),
                query.number("token"));
        query.refuseOthers();
        Grant left = StoreRoutes.await(store.coordination().locks().submit(release));
        return Answer.json(200, object().put("revision", left.revision()).put("count", left.count()));
    }

    private static Acquire request(Parameters query) {
        List<String> names = query.texts("name");
        Bytes owner = Bytes.of(query.required("owner"));
        long lease = Parameters.id("lease", query.required("lease"));
        String mode = query.text("mode").orElse("exclusive");
        int permits = query.small("permits");
        int limit = query.small("limit");
        Acquire request = switch (mode) {
            case "exclusive" -> Acquire.all(names, lease, owner);
            case "shared" -> Acquire.shared(query.required("name"), lease, owner);
            case "permits" -> Acquire.permits(query.required("name"), permits, limit, lease, owner);
            default ->
                throw new IllegalArgumentException("mode must be exclusive, shared or permits, not '" + mode + "'");
        };
        Acquire limited = request.from(query.text("holder").orElse(""))
                .heldFor(query.millis("hold_ms").orElse(Duration.ZERO).toNanos())
                .delayedBy(query.millis("delay_ms").orElse(Duration.ZERO).toNanos());
        return query.flag("wait") ? limited : limited.atOnce();
    }

    static Listing list(ClusterStore store, Parameters query) throws InterruptedException {
        String name = query.text("name").orElse("");
        query.refuseOthers();
        Bytes queue = LockKey.queue(LockSpace.LOCKS, name);
        KeyRange range = KeyRange.prefix(name.isEmpty() || name.endsWith("/") ? queue : queue.concat(Bytes.of("#")));
        Pages pages = Pages.of(store, range);
        return new Listing(
                pages,
                json -> Listing.array(
                        json, "locks", pages, found -> first(found, range).map(LockRoutes::entry)));
    }

    /**
     * Returns the request of a key. One for several locks is in the queue of each: it is returned
     * for the first of them in the range.
     */
    private static Optional<LockEntry> first(KeyValue found, KeyRange range) {
        if (LockKey.of(found.key()) == null) {
            return Optional.empty();
        }
        LockEntry entry = LockEntry.of(found);
        for (String name : entry.names().size() == 1 ? List.<String>of() : entry.names()) {
            Bytes other = new LockKey(entry.space(), name, entry.priority(), entry.ticket()).bytes();
            if (range.contains(other) && other.compareTo(found.key()) < 0) {
                return Optional.empty();
            }
        }
        return Optional.of(entry);
    }

    /** Lists the deadlocks, and who waits for whom, one lock after the other. */
    static Listing waits(ClusterStore store, Parameters query) throws InterruptedException {
        query.refuseOthers();
        KeyRange all = KeyRange.prefix(LockSpace.LOCKS.prefix());
        Pages pages = Pages.of(store, all);
        Deadlock.Found found = deadlocks(store);
        return new Listing(pages, json -> {
            json.writeArrayFieldStart("deadlocks");
            for (Deadlock deadlock : found.deadlocks()) {
                json.writeTree(deadlock(deadlock));
            }
            json.writeEndArray();
            if (found.more()) {
                json.writeBooleanField("more_deadlocks", true);
            }
            json.writeArrayFieldStart("waits");
            WaitWriter writer = new WaitWriter(json);
            pages.forEach(writer::add);
            writer.end();
            writer.write(inTrees(pages, all, writer.waitersInTrees));
            json.writeEndArray();
            if (writer.left == 0 || writer.waitersInTrees.size() == MAX_WAITS) {
                json.writeBooleanField("more", true);
            }
        });
    }

    /** Reads the keys once more, and keeps of the holders only those that somebody waits for. */
    private static Stream<LockWait> inTrees(Pages pages, KeyRange all, List<LockEntry> waiters)
            throws IOException, InterruptedException {
        if (waiters.isEmpty()) {
            return Stream.empty();
        }
        Predicate<LockEntry> blocks = LockWait.blocksAnyOf(waiters);
        List<LockEntry> requests = new ArrayList<>(waiters);
        pages.forEach(all, found -> {
            if (requests.size() < waiters.size() + MAX_WAITS && LockKey.of(found.key()) != null) {
                Optional.of(LockEntry.of(found)).filter(blocks).ifPresent(requests::add);
            }
        });
        return LockWait.inTrees(requests);
    }

    /** A replica of an older release does not search, so there may be any. */
    private static Deadlock.Found deadlocks(ClusterStore store) throws InterruptedException {
        try {
            return StoreRoutes.await(store.coordination().locks().deadlocks());
        } catch (CoordinationException refused) {
            if (refused.reason() != Reason.UNSUPPORTED) {
                throw refused;
            }
            return new Deadlock.Found(List.of(), true);
        }
    }

    private static ObjectNode deadlock(Deadlock deadlock) {
        ObjectNode json = object().put("text", deadlock.describe()).put("length", deadlock.length());
        ArrayNode steps = json.putArray("steps");
        for (Deadlock.Step step : deadlock.steps()) {
            steps.addObject()
                    .put("name", step.name())
                    .put("waiter", step.waiter())
                    .put("ticket", step.ticket())
                    .put("blocker", step.blocker())
                    .put("token", step.token());
        }
        return json;
    }

    /** Writes the waits of each lock when all its requests have been read. Trees come last. */
    private static final class WaitWriter {

        private final JsonGenerator json;
        private final List<LockEntry> queue = new ArrayList<>();
        private final List<LockEntry> waitersInTrees = new ArrayList<>();
        private String name = "";
        private int left = MAX_WAITS;

        WaitWriter(JsonGenerator json) {
            this.json = json;
        }

        void add(KeyValue found) throws IOException {
            LockKey key = LockKey.of(found.key());
            if (key == null || left == 0) {
                return;
            }
            if (key.space() == LockSpace.TREES) {
                LockEntry entry = LockEntry.of(found);
                if (!entry.isHeld() && waitersInTrees.size() < MAX_WAITS) {
                    waitersInTrees.add(entry);
                }
                return;
            }
            if (!key.name().equals(name)) {
                end();
                name = key.name();
            }
            if (queue.size() < MAX_WAITS) {
                queue.add(LockEntry.of(found));
            }
        }

        void end() throws IOException {
            write(LockWait.within(name, queue));
            queue.clear();
        }

        void write(Stream<LockWait> pairs) throws IOException {
            Iterator<LockWait> waits = pairs.iterator();
            for (; left > 0 && waits.hasNext(); left--) {
                LockWait wait = waits.next();
                ObjectNode each = object().put("name", wait.name());
                each.set("waiter", entry(wait.waiter()));
                each.set("blocker", entry(wait.blocker()));
                json.writeTree(each);
            }
        }
    }

    private static ObjectNode entry(LockEntry entry) {
        ObjectNode json = object();
        ArrayNode names = json.putArray("names");
        entry.names().forEach(name -> names.add(entry.space().listed(name)));
        String mode = entry.mode().name().toLowerCase(Locale.ROOT);
        json.put("state", entry.state().name().toLowerCase(Locale.ROOT))
                .put("mode", entry.space() == LockSpace.TREES ? "tree-" + mode : mode)
                .put("holder", entry.node())
                .put("session", StoreJson.hex(entry.session()))
                .put("ticket", entry.ticket())
                .put("token", entry.token())
                .put("count", entry.count())
                .put("since_log_time_ms", TimeUnit.NANOSECONDS.toMillis(entry.sinceLogNanos()))
                .put("since_ms", entry.sinceWallMillis())
                .put("for_ms", Math.max(0, System.currentTimeMillis() - entry.sinceWallMillis()));
        if (entry.limit() > 0) {
            json.put("permits", entry.permits()).put("limit", entry.limit());
        }
        return json;
    }

    private static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }
}
