package io.murmuration.sites;

import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.internal.client.ListenerCalls;
import io.murmuration.consensus.internal.client.PagedRead;
import io.murmuration.consensus.internal.client.RangeFollower;
import io.murmuration.services.catalog.InstanceCodec;
import io.murmuration.services.catalog.SiteKeys;
import io.murmuration.services.catalog.SiteScope;
import io.murmuration.services.internal.OwnLinks;
import io.murmuration.services.internal.SiteCopies;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;

/**
 * The keys of a linked site, as this cluster's copy has them, however old that is. Keys and values
 * are those of the site. Revisions and versions are those of the copy, and no key has a session.
 * Thread-safe; fails as {@link Kv} does, and completes futures on the same thread.
 */
public final class SiteKv {

    private final Kv kv;
    private final String site;
    private final OwnLinks links;

    SiteKv(Kv kv, String site, OwnLinks links) {
        this.links = links;
        this.kv = kv;
        this.site = site;
    }

    /**
     * Reads a key. Fails with {@code UNAVAILABLE} if the site is not linked, or the key has not
     * been copied yet.
     */
    public CompletionStage<Optional<KeyValue>> get(String key) {
        return read(KeyRange.single(copied(key)), SiteScope.Wanted.keys(Bytes.of(key), false))
                .thenApply(found -> found.stream().findFirst());
    }

    /** Reads all keys with a prefix, in their order. Fails as {@link #get} does. */
    public CompletionStage<List<KeyValue>> list(String prefix) {
        return read(KeyRange.prefix(copied(prefix)), SiteScope.Wanted.keys(Bytes.of(prefix), true));
    }

    /**
     * Calls {@code watcher} with each key that has this prefix, and then with each change, until
     * the result is closed. Of changes that follow each other quickly, only the last may arrive. It
     * is called on this node's client thread, and must not block there.
     */
    public Coordination.Listening watch(String prefix, Consumer<WatchEvent.Change> watcher) {
        KeyRange range = KeyRange.prefix(copied(prefix));
        RangeFollower follower = new Following(range, watcher).follower;
        follower.start();
        return follower;
    }

    private Bytes copied(String key) {
        return SiteKeys.copies(site).concat(Bytes.of(key));
    }

    private CompletionStage<List<KeyValue>> read(KeyRange range, SiteScope.Wanted wanted) {
        return SiteCopies.requireCopied(kv, site, wanted, links)
                .thenCompose(copied -> PagedRead.read(kv, range))
                .thenApply(read -> read.entries().stream()
                        .flatMap(entry -> original(entry).stream())
                        .toList());
    }

    /** Returns an entry under the key that it has at its site; empty for an instance. */
    private Optional<KeyValue> original(KeyValue entry) {
        Bytes key = SiteKeys.original(site, entry.key());
        return key.startsWith(InstanceCodec.prefix(""))
                ? Optional.empty()
                : Optional.of(new KeyValue(
                        key, entry.value(), entry.createRevision(), entry.modRevision(), entry.version(), 0));
    }

    /** Tells a watcher of changes, also of those that were compacted before they arrived. */
    private final class Following implements RangeFollower.Copy {

        private final KeyRange range;
        private final Consumer<WatchEvent.Change> watcher;
        private final RangeFollower follower;

        /** The revision of each key that the watcher knows. */
        private final Map<Bytes, Long> told = new ConcurrentSkipListMap<>();

        Following(KeyRange range, Consumer<WatchEvent.Change> watcher) {
            this.range = range;
            this.watcher = watcher;
            follower = new RangeFollower(kv, range, this);
        }

        @Override
        public CompletionStage<Long> read() {
            return PagedRead.read(kv, range).thenApply(whole -> {
                Map<Bytes, Long> before = new TreeMap<>(told);
                for (KeyValue entry : whole.entries()) {
                    Long known = before.remove(entry.key());
                    if (known == null || known != entry.modRevision()) {
                        tell(entry);
                    }
                }
                before.keySet().forEach(gone -> tell(new KeyValue(gone, Bytes.EMPTY, 0, whole.revision(), 0, 0)));
                return whole.revision();
            });
        }

        @Override
        public void changed(WatchEvent.Changed changed) {
            changed.changes().forEach(change -> tell(change.entry()));
        }

        private void tell(KeyValue entry) {
            if (entry.version() == 0) {
                told.remove(entry.key());
            } else {
                told.put(entry.key(), entry.modRevision());
            }
            if (!follower.isClosed()) {
                original(entry).ifPresent(known -> ListenerCalls.tell(watcher, new WatchEvent.Change(known, null)));
            }
        }
    }
}
