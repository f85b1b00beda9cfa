package io.murmuration.consul.internal.catalog;

import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consul.internal.call.Answer;
import io.murmuration.consul.internal.call.PortThread;
import io.murmuration.consul.internal.call.Refusal;
import io.murmuration.consul.internal.call.Request;
import io.murmuration.services.catalog.SiteKeys;
import io.murmuration.services.catalog.SiteState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** This site, and the sites that it has copies of. For the port's thread. */
public final class Datacenters implements AutoCloseable {
    private static final Bytes STATES = Bytes.of(SiteKeys.STATES);

    private final Kv kv;
    private final PortThread thread;
    private final String name;
    private final CatalogView own;
    private final RangeCopy links;
    private final LongSupplier wallMillis;

    /** The views of the linked sites that clients have asked for. */
    private final Map<String, CatalogView> linked = new HashMap<>();

    public Datacenters(Kv kv, PortThread thread, String name, CatalogView own, LongSupplier wallMillis) {
        this.wallMillis = wallMillis;
        this.kv = kv;
        this.thread = thread;
        this.name = name;
        this.own = own;
        links = new RangeCopy(kv, STATES, thread, (keys, revision) -> closeUnlinked());
    }

    public void start() {
        links.start();
    }

    private void closeUnlinked() {
        for (String site : List.copyOf(linked.keySet())) {
            if (!isLinked(site)) {
                Objects.requireNonNull(linked.remove(site)).close();
            }
        }
    }

    private boolean isLinked(String site) {
        return links.get(STATES.concat(Bytes.of(site))) != null;
    }

    /** Returns the name of this site, and then those of the others. */
    public CompletionStage<List<String>> names() {
        return links.ready()
                .thenApply(read -> Stream.concat(
                                Stream.of(name),
                                links.keys().stream()
                                        .map(key ->
                                                ConsulKeys.after(STATES, key).utf8()))
                        .distinct()
                        .toList());
    }

    /**
     * Returns the linked site that a request asks for; empty for this site. It fails unless the
     * copy is complete, as clients would take what it lacks for deleted. Ask again after a wait.
     */
    public CompletionStage<String> siteOf(Request request) {
        String site = request.text("dc");
        if (site.isEmpty() || site.equals(name)) {
            return CompletableFuture.completedStage("");
        }
        return links.ready().thenApply(read -> {
            KeyValue state = links.get(SiteKeys.state(site));
            if (state == null) {
                throw new Refusal(
                        500,
                        "No path to datacenter: " + Refusal.quoted(site) + " is neither this site, " + name
                                + ", nor linked to it");
            } else if (!SiteState.decode(state).complete()) {
                throw new Refusal(
                        500,
                        "No path to datacenter: the copy of " + site + " is not complete: see `murmuration sites`");
            }
            return site;
        });
    }

    /** Adds the headers that tell a client if its answer is from a copy beyond its maximum age. */
    public Answer withAge(Request request, Answer answer) {
        String site = request.text("dc");
        KeyValue entry = site.isEmpty() || site.equals(name) ? null : links.get(SiteKeys.state(site));
        SiteState state = entry == null ? null : SiteState.decode(entry);
        long now = wallMillis.getAsLong();
        return state == null || state.isFresh(now)
                ? answer
                : answer.with("X-Consul-KnownLeader", "false")
                        .with(
                                "X-Consul-LastContact",
                                Long.toString(state.age(now).toMillis()));
    }

    /** Returns the complete view of the site that a request asks for. */
    public CompletionStage<CatalogView> viewOf(Request request) {
        return siteOf(request).thenCompose(site -> {
            CatalogView view = site.isEmpty() ? own : linked.computeIfAbsent(site, this::follow);
            return view.ready().thenApply(read -> view);
        });
    }

    private CatalogView follow(String site) {
        CatalogView view = new CatalogView(kv, thread, site);
        view.start(() -> {});
        return view;
    }

    /** Returns how many queries wait. */
    public int waiting() {
        return own.indexes().waiting()
                + linked.values().stream()
                        .mapToInt(view -> view.indexes().waiting())
                        .sum();
    }

    @Override
    public void close() {
        links.close();
        linked.values().forEach(CatalogView::close);
    }
}
