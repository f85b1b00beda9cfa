package io.murmuration.consul.internal.catalog;

import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consul.internal.call.Answer;
import io.murmuration.consul.internal.call.PortThread;
import io.murmuration.consul.internal.call.Refusal;
import io.murmuration.consul.internal.call.Request;
import io.murmuration.services.catalog.SiteKeys;
import io.murmuration.services.catalog.SiteScope;
import io.murmuration.services.catalog.SiteState;
import io.murmuration.services.internal.OwnLinks;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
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
    private final OwnLinks ownLinks;
    private final LongSupplier wallMillis;

    /** By the name of the site. */
    private final Map<String, SiteState> states = new HashMap<>();

    /** The views of the linked sites that clients have asked for. */
    private final Map<String, CatalogView> linked = new HashMap<>();

    public Datacenters(Kv kv, PortThread thread, OwnLinks ownLinks, CatalogView own, LongSupplier wallMillis) {
        this.wallMillis = wallMillis;
        this.ownLinks = ownLinks;
        this.kv = kv;
        this.thread = thread;
        name = own.datacenter();
        this.own = own;
        links = new RangeCopy(kv, STATES, thread, (keys, revision) -> keys.forEach(this::changed));
    }

    public void start() {
        links.start();
    }

    private void changed(Bytes key) {
        String site = ConsulKeys.after(STATES, key).utf8();
        KeyValue entry = links.get(key);
        if (entry != null) {
            states.put(site, SiteState.decode(entry));
            return;
        }
        states.remove(site);
        CatalogView view = linked.remove(site);
        if (view != null) {
            view.close();
        }
    }

    private static String asked(Request request) {
        return request.text("dc").toLowerCase(Locale.ROOT);
    }

    /** Says whether a request asks for this site. */
    public boolean isHere(Request request) {
        String site = asked(request);
        return site.isEmpty() || site.equals(name);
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

    /** Returns the linked site that a request asks for, of which it reads nothing. */
    public CompletionStage<String> siteOf(Request request) {
        return isHere(request)
                ? CompletableFuture.completedStage("")
                : stateOf(request, (named, copied) -> false).thenApply(SiteState::site);
    }

    /**
     * Returns the linked site that a request asks for; empty for this site. It fails while the copy
     * lacks what is wanted, as clients would take that for deleted. It also fails if the copy is
     * older than the request allows. Ask again after a wait.
     */
    public CompletionStage<String> siteOf(Request request, SiteScope.Wanted wanted) {
        if (isHere(request)) {
            return CompletableFuture.completedStage("");
        }
        return stateOf(request, wanted).thenApply(state -> {
            Refusal.require(
                    !request.has("consistent"),
                    state.site() + " is a copy here, which may lag: leave out ?consistent, or ask that site");
            long now = wallMillis.getAsLong();
            if (!state.isFresh(now) && (!request.has("stale") || request.has("max_stale"))) {
                throw new Refusal(
                        500,
                        "No path to datacenter: the copy of " + state.site() + " is "
                                + state.age(now).toSeconds()
                                + " s old: see `murmuration sites`, or allow that with ?stale");
            }
            return state.site();
        });
    }

    private CompletionStage<SiteState> stateOf(Request request, SiteScope.Wanted wanted) {
        String site = asked(request);
        return links.ready().thenApply(read -> {
            SiteState state = states.get(site);
            if (state == null) {
                throw new Refusal(
                        500,
                        "No path to datacenter: " + Refusal.quoted(site) + " is neither this site, " + name
                                + ", nor linked to it");
            } else if (state.lacks(wanted, ownLinks.scopeOf(site))) {
                throw new Refusal(
                        500,
                        "No path to datacenter: the copy of " + site + " is not complete: see `murmuration sites`");
            }
            return state;
        });
    }

    /** Adds the headers that tell a client if its answer is from a copy beyond its maximum age. */
    public Answer withAge(Request request, Answer answer) {
        SiteState state = isHere(request) ? null : states.get(asked(request));
        long now = wallMillis.getAsLong();
        return state == null || state.isFresh(now)
                ? answer
                : answer.with("X-Consul-KnownLeader", "false")
                        .with(
                                "X-Consul-LastContact",
                                Long.toString(state.age(now).toMillis()));
    }

    /** Returns the complete view of the site that a request asks for. */
    public CompletionStage<CatalogView> viewOf(Request request, SiteScope.Wanted wanted) {
        return siteOf(request, wanted).thenCompose(site -> {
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
