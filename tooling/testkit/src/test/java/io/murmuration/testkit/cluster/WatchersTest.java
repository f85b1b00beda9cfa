package io.murmuration.testkit.cluster;

import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.consensus.watch.WatchLimits;
import io.murmuration.testkit.junit.MurmurationTest;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("cluster")
@MurmurationTest(nodes = 1)
class WatchersTest {

    /** As many events as a replica sends before it needs an acknowledgement. */
    private static final int MANY = WatchLimits.DEFAULT.credit();

    @Test
    void aWatchContinuesAfterCatchingUp(Cluster cluster) {
        Kv store = cluster.node(1).coordination().kv();
        cluster.await(CompletableFuture.allOf(Stream.generate(() -> store.put("watched", "old"))
                .limit(MANY)
                .map(put -> put.toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new)));
        cluster.await(store.put("other", "value"));
        AtomicInteger changes = new AtomicInteger();
        store.watch(
                WatchSpec.of(KeyRange.single(Bytes.of("watched"))).from(1),
                event -> changes.addAndGet(event instanceof WatchEvent.Changed ? 1 : 0));
        cluster.await("past changes are reported", () -> changes.get() == MANY);

        cluster.await(store.put("watched", "new"));

        cluster.await("the new change is reported", () -> changes.get() == MANY + 1);
    }
}
