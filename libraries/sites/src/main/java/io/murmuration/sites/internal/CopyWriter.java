package io.murmuration.sites.internal;

import io.murmuration.consensus.Kv;
import io.murmuration.consensus.Leadership;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Txn;
import io.murmuration.services.catalog.InstanceCodec;
import io.murmuration.services.catalog.SiteKeys;
import io.murmuration.services.catalog.SiteScope;
import io.murmuration.services.catalog.SiteState;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Writes a copy, one transaction at a time. Each also writes the state of the copy, and applies
 * only if this node leads and nobody else has written that since. So a transaction of an earlier
 * attempt that arrives late changes nothing.
 */
final class CopyWriter {

    /** A shorter state is filled up to this length, since a full store refuses one that grows. */
    private static final int STATE_BYTES = 256;

    /** So much of that is for its scopes. Longer ones add to the length. */
    private static final int SCOPE_BYTES = 48;

    /** Stands for a problem whose text a full store has no room for. */
    private static final String FULL = "at this site: the store is full";

    private final Kv kv;
    private final Leadership leadership;
    private volatile SiteState state;
    private volatile long revision;

    /** The puts of the last batch, if the store had no room for them. */
    private volatile List<Op> refused = List.of();

    private CopyWriter(Kv kv, Leadership leadership, SiteState state, long revision) {
        this.kv = kv;
        this.leadership = leadership;
        this.state = state;
        this.revision = revision;
    }

    /**
     * Takes a copy over. From then on nobody else changes it.
     *
     * @param problem why the last attempt has ended; empty = the one stays that the state names
     * @param former the writer of the last attempt
     */
    static CompletionStage<CopyWriter> claim(
            Links.Home home, LinkSettings link, Leadership leadership, String problem, @Nullable CopyWriter former) {
        return home.kv()
                .find(Op.Range.of(SiteKeys.state(link.site())), ReadMode.LINEARIZABLE)
                .thenCompose(read -> {
                    SiteState before = read.first()
                            .map(SiteState::decode)
                            .orElseGet(() -> SiteState.begun(
                                    link.site(), "", home.wallMillis().getAsLong(), link.maxAge()));
                    long revision = read.first().map(KeyValue::modRevision).orElse(0L);
                    CopyWriter writer = new CopyWriter(home.kv(), leadership, before, revision);
                    if (former != null && former.revision == revision) {
                        writer.refused = former.refused;
                    }
                    return copiedOf(home.kv(), before, link.scope())
                            .thenCompose(copied -> writer.takeOver(home.node(), link, copied, problem));
                });
    }

    private CompletionStage<CopyWriter> takeOver(String node, LinkSettings link, SiteScope copied, String problem) {
        SiteState before = state;
        Function<String, SiteState> claimed = text -> new SiteState(
                link.site(),
                node,
                before.complete(),
                before.currentMillis(),
                link.maxAge(),
                before.cluster(),
                before.revision(),
                before.keys(),
                before.leftOut(),
                text,
                copied,
                link.scope().without(copied));
        return write(List.of(), claimed.apply(problem.isEmpty() ? before.problem() : problem))
                .exceptionallyCompose(failure -> unlessFull(failure, claimed.apply(FULL)))
                // No room for the names of what is awaited: all reads fail until it is copied.
                .exceptionallyCompose(failure ->
                        unlessFull(failure, SiteState.begun(link.site(), node, before.currentMillis(), link.maxAge())));
    }

    private CompletionStage<CopyWriter> unlessFull(Throwable failure, SiteState shorter) {
        return SiteFailure.isFull(failure) ? write(List.of(), shorter) : CompletableFuture.failedStage(failure);
    }

    /** Earlier releases do not say what they have copied. Of their copies, what has keys counts. */
    private static CompletionStage<SiteScope> copiedOf(Kv kv, SiteState state, SiteScope named) {
        SiteScope copied = state.copied();
        if (copied != null || !state.complete()) {
            return CompletableFuture.completedStage(Objects.requireNonNullElse(copied, SiteScope.NOTHING));
        }
        Bytes root = SiteKeys.copies(state.site());
        return withKeys(kv, named.services(), name -> root.concat(InstanceCodec.prefix(name.equals("*") ? "" : name)))
                .thenCombine(withKeys(kv, named.prefixes(), prefix -> root.concat(Bytes.of(prefix))), SiteScope::new);
    }

    private static CompletionStage<Set<String>> withKeys(Kv kv, Set<String> names, Function<String, Bytes> prefixOf) {
        CompletionStage<Set<String>> all = CompletableFuture.completedStage(new TreeSet<>());
        for (String name : names) {
            Op.Range some = new Op.Range(KeyRange.prefix(prefixOf.apply(name)), 0, 1, true, false, false);
            all = all.thenCompose(found -> kv.find(some, ReadMode.LINEARIZABLE).thenApply(read -> {
                read.first().ifPresent(key -> found.add(name));
                return found;
            }));
        }
        return all;
    }

    SiteState state() {
        return state;
    }

    /** Returns whether the store still refuses, for lack of room, what it has refused last. */
    CompletionStage<Boolean> isStillFull() {
        return write(refused, state).handle((written, failure) -> failure != null && SiteFailure.isFull(failure));
    }

    boolean wasFull() {
        return !refused.isEmpty();
    }

    CompletionStage<CopyWriter> write(List<Op> batch, SiteState next) {
        Bytes key = SiteKeys.state(next.site());
        List<Op> ops = new ArrayList<>(batch);
        Bytes value = next.encode();
        int length = STATE_BYTES + Math.max(0, next.scopeLines().length() - SCOPE_BYTES);
        int padding = Math.max(0, length - 1 - value.size());
        ops.add(Op.put(key, value.concat(Bytes.of("\n" + " ".repeat(padding)))));
        List<Compare> guards = List.of(leadership.guard(), Compare.unchangedSince(key, revision));
        return kv.commitSite(new Txn(guards, ops, List.of()))
                .whenComplete((done, failure) -> {
                    if (!batch.isEmpty()) {
                        boolean isFull = failure != null && SiteFailure.isFull(failure);
                        refused = isFull
                                ? batch.stream()
                                        .filter(Op.Put.class::isInstance)
                                        .toList()
                                : List.of();
                    }
                })
                .thenApply(done -> {
                    if (!done.succeeded()) {
                        throw new IllegalStateException("another node has taken the copy over");
                    }
                    state = next;
                    revision = done.revision();
                    return this;
                });
    }
}
