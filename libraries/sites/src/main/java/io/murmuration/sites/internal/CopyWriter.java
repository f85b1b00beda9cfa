package io.murmuration.sites.internal;

import io.murmuration.consensus.Kv;
import io.murmuration.consensus.Leadership;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Txn;
import io.murmuration.services.catalog.SiteKeys;
import io.murmuration.services.catalog.SiteState;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Writes a copy, one transaction at a time. Each also writes the state of the copy, and applies
 * only if this node leads and nobody else has written that since. So a transaction of an earlier
 * attempt that arrives late changes nothing.
 */
final class CopyWriter {

    /** A shorter state is filled up to this length, since a full store refuses one that grows. */
    private static final int STATE_BYTES = 256;

    /** Stands for a problem whose text a full store has no room for. */
    private static final String FULL = "at this site: the store is full";

    private final Kv kv;
    private final Leadership leadership;
    private volatile SiteState state;
    private volatile long revision;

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
     */
    static CompletionStage<CopyWriter> claim(
            Links.Home home, LinkSettings link, Leadership leadership, String problem) {
        return home.kv()
                .find(Op.Range.of(SiteKeys.state(link.site())), ReadMode.LINEARIZABLE)
                .thenCompose(read -> {
                    SiteState before = read.first()
                            .map(SiteState::decode)
                            .orElseGet(() -> new SiteState(
                                    link.site(),
                                    "",
                                    false,
                                    home.wallMillis().getAsLong(),
                                    link.maxAge(),
                                    0,
                                    0,
                                    0,
                                    0,
                                    ""));
                    Function<String, SiteState> claimed = text -> new SiteState(
                            link.site(),
                            home.node(),
                            before.complete(),
                            before.currentMillis(),
                            link.maxAge(),
                            before.cluster(),
                            before.revision(),
                            before.keys(),
                            before.leftOut(),
                            text);
                    long revision = read.first().map(KeyValue::modRevision).orElse(0L);
                    CopyWriter writer = new CopyWriter(home.kv(), leadership, before, revision);
                    return writer.write(List.of(), claimed.apply(problem.isEmpty() ? before.problem() : problem))
                            .exceptionallyCompose(failure -> SiteFailure.isFull(failure)
                                    ? writer.write(List.of(), claimed.apply(FULL))
                                    : CompletableFuture.failedStage(failure));
                });
    }

    SiteState state() {
        return state;
    }

    CompletionStage<CopyWriter> write(List<Op> batch, SiteState next) {
        Bytes key = SiteKeys.state(next.site());
        List<Op> ops = new ArrayList<>(batch);
        Bytes value = next.encode();
        ops.add(Op.put(key, value.concat(Bytes.of("\n" + " ".repeat(Math.max(0, STATE_BYTES - 1 - value.size()))))));
        List<Compare> guards = List.of(leadership.guard(), Compare.unchangedSince(key, revision));
        return kv.commitSite(new Txn(guards, ops, List.of())).thenApply(done -> {
            if (!done.succeeded()) {
                throw new IllegalStateException("another node has taken the copy over");
            }
            state = next;
            revision = done.revision();
            return this;
        });
    }
}
