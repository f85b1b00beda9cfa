package io.murmuration.benchmarks.peers.etcd;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchEvent;
import io.etcd.jetcd.watch.WatchResponse;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** Watchers of one prefix, each with its own stream, as jetcd opens them. Thread-safe. */
final class EtcdWatchers {

    private final int count;
    private final Map<Long, Awaited> byRevision = new ConcurrentHashMap<>();
    private final Awaited created;

    /** Completes after a number of arrivals. */
    private record Awaited(AtomicInteger missing, CompletableFuture<Void> complete) {

        Awaited(int arrivals) {
            this(new AtomicInteger(arrivals), new CompletableFuture<>());
        }

        void arrive() {
            if (missing.decrementAndGet() == 0) {
                complete.complete(null);
            }
        }
    }

    /** Opens the watches. They end with the client. */
    EtcdWatchers(Client client, String prefix, int count) {
        this.count = count;
        created = new Awaited(count);
        WatchOption option =
                WatchOption.builder().isPrefix(true).withCreateNotify(true).build();
        for (int i = 0; i < count; i++) {
            client.getWatchClient()
                    .watch(
                            ByteSequence.from(prefix, StandardCharsets.US_ASCII),
                            option,
                            Watch.listener(this::received, this::failed));
        }
    }

    /** Completes when the servers have confirmed all watches. */
    CompletionStage<?> opened() {
        return created.complete();
    }

    /** Completes when every watcher has received this revision. */
    CompletionStage<?> seen(long revision) {
        return of(revision).complete().thenRun(() -> byRevision.remove(revision));
    }

    private Awaited of(long revision) {
        return byRevision.computeIfAbsent(revision, any -> new Awaited(count));
    }

    private void received(WatchResponse response) {
        if (response.isCreatedNotify()) {
            created.arrive();
        }
        for (WatchEvent event : response.getEvents()) {
            of(event.getKeyValue().getModRevision()).arrive();
        }
    }

    private void failed(Throwable why) {
        created.complete().completeExceptionally(why);
        byRevision.values().forEach(awaited -> awaited.complete().completeExceptionally(why));
    }
}
