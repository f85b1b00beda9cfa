package io.murmuration.services.internal;

import akka.actor.typed.ActorSystem;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.internal.client.PagedRead;
import io.murmuration.consensus.internal.client.RangeFollower;
import io.murmuration.membership.Surroundings;
import io.murmuration.services.catalog.SiteKeys;
import io.murmuration.services.catalog.SiteScope;
import io.murmuration.services.catalog.SiteState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Follows which sites are linked, how old their copies are, and their instances. Thread-safe. */
public final class SiteCopies implements RangeFollower.Copy {

    /** @param callOff ends the timer for the moment at which the copy is too old */
    private record Linked(SiteState state, CatalogCopy instances, Runnable callOff) {}

    private static final Bytes COPIES = Bytes.of(SiteKeys.COPIES);

    private final Kv kv;
    private final OwnLinks links;
    private final LongSupplier wallMillis;
    private final Predicate<String> wanted;
    private final Function<String, CatalogCopy> copyOf;
    private final Runnable changed;
    private final RangeFollower follower;
    private final Map<String, Linked> sites = new ConcurrentSkipListMap<>();
    private final CompletableFuture<Void> ready = new CompletableFuture<>();
    private volatile boolean listed;
    private volatile boolean complete;

    /**
     * @param wanted says by its name whether a site is followed
     * @param copyOf makes the copy of the instances of a site, by its name
     * @param changed called when instances change, and when a copy becomes too old or fresh
     */
    public SiteCopies(
            ActorSystem<?> system,
            Kv kv,
            Predicate<String> wanted,
            Function<String, CatalogCopy> copyOf,
            Runnable changed) {
        this.kv = kv;
        links = OwnLinks.of(system);
        LongSupplier wallMicros = Surroundings.of(system).wallMicros();
        wallMillis = () -> wallMicros.getAsLong() / 1_000;
        this.wanted = wanted;
        this.copyOf = copyOf;
        this.changed = changed;
        follower = new RangeFollower(kv, SiteState.ALL, this);
    }

    /**
     * Fails if the copy of a site lacks what is wanted, so it comes before a read. A misspelt name,
     * or a link that has not worked yet, must not look like a site with little or no data.
     */
    public static CompletionStage<Void> requireCopied(Kv kv, String site, SiteScope.Wanted wanted, OwnLinks own) {
        return kv.find(Op.Range.of(SiteKeys.state(site)), ReadMode.LINEARIZABLE).thenAccept(read -> {
            SiteState state = read.first()
                    .map(SiteState::decode)
                    .orElseThrow(() -> CoordinationException.refused(
                            Reason.UNAVAILABLE, "no site '" + site + "' is linked: see murmuration.sites"));
            require(state, wanted, own);
        });
    }

    /** Does the same for a read of this store's keys that begins among the copies. */
    public static CompletionStage<Void> requireCopied(Kv kv, KeyRange range, ReadMode mode, OwnLinks own) {
        if (!range.from().startsWith(COPIES) || range.isEmpty()) {
            return CompletableFuture.completedStage(null);
        }
        return kv.find(Op.Range.of(SiteState.ALL), mode).thenAccept(read -> {
            Map<String, SiteState> states = new TreeMap<>();
            own.sites().forEach(site -> states.put(site, SiteState.begun(site, "", 0, Duration.ZERO)));
            read.entries().stream().map(SiteState::decode).forEach(state -> states.put(state.site(), state));
            states.forEach((site, state) -> {
                Bytes root = SiteKeys.copies(site);
                if (range.from().startsWith(root) || range.contains(root)) {
                    require(state, SiteScope.Wanted.copies(root, range), own);
                }
            });
        });
    }

    private static void require(SiteState state, SiteScope.Wanted wanted, OwnLinks own) {
        if (state.lacks(wanted, own.scopeOf(state.site()))) {
            throw CoordinationException.refused(
                    Reason.UNAVAILABLE,
                    (state.complete() ? "that part of site '" : "site '") + state.site() + "' has not been copied yet"
                            + (state.problem().isEmpty() ? "" : ": " + state.problem()));
        }
    }

    void start() {
        follower.start();
    }

    CompletionStage<Void> ready() {
        return ready;
    }

    @Override
    public CompletionStage<Long> read() {
        return PagedRead.read(kv, SiteState.ALL).thenApply(whole -> {
            List<SiteState> states =
                    whole.entries().stream().map(SiteState::decode).toList();
            states.forEach(this::take);
            sites.keySet().stream()
                    .filter(site ->
                            states.stream().noneMatch(state -> state.site().equals(site)))
                    .forEach(this::drop);
            listed = true;
            checkComplete();
            changed.run();
            return whole.revision();
        });
    }

    @Override
    public boolean goesOnAfter(Throwable failure) {
        ready.completeExceptionally(failure);
        return true;
    }

    @Override
    public void changed(WatchEvent.Changed change) {
        for (WatchEvent.Change each : change.changes()) {
            SiteState state = SiteState.decode(each.entry());
            if (each.isDelete() ? drop(state.site()) : take(state)) {
                changed.run();
            }
        }
    }

    /** Returns whether the site has entered or left the failover. */
    private synchronized boolean take(SiteState state) {
        if (follower.isClosed() || !wanted.test(state.site())) {
            return false;
        }
        long now = wallMillis.getAsLong();
        Linked before = sites.get(state.site());
        CatalogCopy instances = before == null ? copyOf.apply(state.site()) : before.instances();
        // A timer may fire a little before the wall clock has moved as far.
        Duration left = state.maxAge().plusMillis(state.currentMillis() - now + 100);
        Runnable callOff = state.isFresh(now) ? kv.timing().after(left, changed) : () -> {};
        sites.put(state.site(), new Linked(state, instances, callOff));
        if (before == null) {
            instances.ready().whenComplete((read, failure) -> {
                if (failure != null) {
                    ready.completeExceptionally(failure);
                }
                checkComplete();
            });
            instances.start();
            return true;
        }
        before.callOff().run();
        return before.state().isFresh(now) != state.isFresh(now);
    }

    private synchronized boolean drop(String site) {
        Linked gone = sites.remove(site);
        if (gone != null) {
            gone.callOff().run();
            gone.instances().close();
        }
        return gone != null;
    }

    private void checkComplete() {
        if (isComplete()) {
            ready.complete(null);
        }
    }

    /** Returns whether the sites and their instances have been read once. */
    public boolean isComplete() {
        if (!complete
                && listed
                && sites.values().stream().allMatch(each -> each.instances().isComplete())) {
            complete = true;
        }
        return complete;
    }

    /** Returns the instances of a site, however old they are; empty if it is not linked. */
    public Optional<CatalogCopy> of(String site) {
        return Optional.ofNullable(sites.get(site)).map(Linked::instances);
    }

    /** Says whether this node has a link to a site, even if the store does not know of it yet. */
    public boolean isNamed(String site) {
        return !links.scopeOf(site).equals(SiteScope.NOTHING);
    }

    /** Says whether the first copy of a site is complete. */
    public boolean isCopied(String site) {
        Linked linked = sites.get(site);
        return linked != null && linked.state().complete();
    }

    /** Says whether the link to a site names a service, and has not copied it yet. */
    public boolean awaits(String site, String service) {
        Linked linked = sites.get(site);
        return linked == null
                ? links.scopeOf(site).hasService(service)
                : linked.state().awaits(SiteScope.Wanted.service(service), links.scopeOf(site));
    }

    /** Returns the instances of a site, unless they are too old for a failover. */
    Optional<CatalogCopy> fresh(String site) {
        return Optional.ofNullable(sites.get(site))
                .filter(linked -> linked.state().isFresh(wallMillis.getAsLong()))
                .map(Linked::instances);
    }

    Stream<CatalogCopy> all() {
        return sites.values().stream().map(Linked::instances);
    }

    synchronized void close() {
        follower.close();
        for (Linked each : sites.values()) {
            each.callOff().run();
            each.instances().close();
        }
    }
}
