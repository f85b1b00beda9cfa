package io.murmuration.sites.internal;

import akka.actor.typed.ActorSystem;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.command.Limits;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.membership.Membership;
import io.murmuration.membership.internal.actor.OwnDispatcher;
import io.murmuration.services.catalog.SiteKeys;
import io.murmuration.services.catalog.SiteState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the copies of sites that no node names any more. The nodes that name a site may only be
 * down, and its link may be cut when they are back. So a copy goes soon only if the node that has
 * copied it last runs again without the setting. Its looks follow each other.
 */
public final class Unlinking {

    private static final Logger LOG = LoggerFactory.getLogger(Unlinking.class);

    /** Before the first look, and between looks while a copy is about to go. */
    private static final Duration SOON = Duration.ofSeconds(10);

    private static final Duration SELDOM = Duration.ofMinutes(5);

    /** For how long other nodes must have seen a site without a candidate. */
    private static final Duration ABANDONED = Duration.ofHours(1);

    private final ActorSystem<?> system;

    /** Since when each site has had no candidate. */
    private final Map<String, Long> since = new ConcurrentHashMap<>();

    private volatile Duration pause = SOON;

    private Unlinking(ActorSystem<?> system) {
        this.system = system;
    }

    /** Sets a timer, and does nothing else until then. It never starts a node. */
    public static void start(ActorSystem<?> system) {
        new Unlinking(system).later();
    }

    private void later() {
        try {
            system.scheduler().scheduleOnce(pause, this::look, OwnDispatcher.of(system));
        } catch (IllegalStateException ended) {
            LOG.debug("no further look at linked sites: the actor system has ended");
        }
    }

    private void look() {
        Coordination coordination = Coordination.joined(system).orElse(null);
        if (coordination == null) {
            later();
        } else if (Links.isMember(coordination)) {
            pause = SELDOM;
            coordination
                    .kv()
                    .find(Op.Range.of(SiteState.ALL), new ReadMode.Stale(SOON))
                    .thenCompose(read -> judge(coordination, read.entries()))
                    .whenComplete((done, failure) -> {
                        if (failure != null) {
                            LOG.debug(
                                    "linked sites not checked: {}",
                                    GroupClient.causeOf(failure).getMessage());
                            since.clear();
                        }
                        later();
                    });
        }
    }

    private CompletionStage<?> judge(Coordination coordination, List<KeyValue> states) {
        since.keySet()
                .retainAll(states.stream()
                        .map(each -> SiteState.decode(each).site())
                        .toList());
        CompletionStage<?> all = CompletableFuture.completedStage(null);
        for (KeyValue entry : states) {
            SiteState state = SiteState.decode(entry);
            all = all.thenCompose(
                            done -> Links.election(coordination, state.site()).candidates())
                    .thenCompose(candidates -> isOver(
                                    state,
                                    candidates.isEmpty(),
                                    coordination.kv().timing().nowNanos())
                            ? withdraw(coordination.kv(), state, entry.modRevision())
                            : CompletableFuture.completedStage(null));
        }
        return all;
    }

    private boolean isOver(SiteState state, boolean isUnnamed, long now) {
        if (!isUnnamed) {
            since.remove(state.site());
            return false;
        }
        boolean wasMine = state.node().equals(Membership.get(system).view().self());
        if (wasMine) {
            pause = SOON;
        }
        return now - since.computeIfAbsent(state.site(), first -> now) >= (wasMine ? SOON : ABANDONED).toNanos();
    }

    /** Marks a copy as incomplete, so that readers refuse it, and then removes it. */
    private static CompletionStage<Void> withdraw(Kv kv, SiteState state, long revision) {
        Bytes key = SiteKeys.state(state.site());
        SiteState going = SiteState.begun(state.site(), state.node(), state.currentMillis(), state.maxAge());
        return kv.commitSite(Txn.onlyIf(Compare.unchangedSince(key, revision), Op.put(key, going.encode())))
                .thenCompose(done -> done.succeeded()
                        ? remove(kv, state.site(), done.revision())
                        : CompletableFuture.completedStage(null));
    }

    /** Deletes the keys, and then their state. It stops if a node takes the copy over meanwhile. */
    private static CompletionStage<Void> remove(Kv kv, String site, long revision) {
        Bytes state = SiteKeys.state(site);
        Op.Range some = new Op.Range(KeyRange.prefix(SiteKeys.copies(site)), 0, Limits.OPS, true, false, false);
        return kv.find(some, ReadMode.LINEARIZABLE).thenCompose(read -> {
            boolean isLast = read.entries().isEmpty();
            Op[] deletes = (isLast ? Stream.of(state) : read.entries().stream().map(KeyValue::key))
                    .map(key -> new Op.Delete(KeyRange.single(key), false))
                    .toArray(Op[]::new);
            return kv.commitSite(Txn.onlyIf(Compare.unchangedSince(state, revision), deletes))
                    .thenCompose(done -> {
                        if (done.succeeded() && isLast) {
                            LOG.info("the copy of a site is removed, as no node names it: site={}", site);
                        }
                        return done.succeeded() && !isLast
                                ? remove(kv, site, revision)
                                : CompletableFuture.completedStage(null);
                    });
        });
    }
}
