package io.murmuration.services.internal;

import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Reading;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.internal.client.PagedRead;
import io.murmuration.consensus.internal.client.RangeFollower;
import io.murmuration.services.api.ServiceInstance;
import io.murmuration.services.catalog.InstanceCodec;
import io.murmuration.services.catalog.Maintenance;
import io.murmuration.services.catalog.SiteKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A copy of the instances of one service, or of all, which follows the catalogue and the members.
 * It keeps what it has while the cluster does not answer. Thread-safe; reads do not block.
 */
public final class CatalogCopy implements CatalogView, RangeFollower.Copy {

    private static final Logger LOG = LoggerFactory.getLogger(CatalogCopy.class);

    private final Kv kv;
    private final String site;
    private final KeyRange range;
    private final Members members;
    private final Runnable changed;
    private final CompletableFuture<CatalogCopy> ready = new CompletableFuture<>();
    private volatile NavigableMap<Bytes, ServiceInstance> instances = new ConcurrentSkipListMap<>();
    private final UnknownMembers unknown;
    private final Runnable membersMoved = this::tell;
    private volatile boolean isRead;
    private volatile boolean complete;

    /** The names with capitals, each behind its small letters and a slash. */
    private volatile NavigableSet<String> capitals = new ConcurrentSkipListSet<>();

    private final AtomicLong changes = new AtomicLong();
    private final RangeFollower follower;

    /**
     * Makes a copy that is empty until {@link #start}.
     *
     * @param service empty = all services
     * @param changed called after each change, on the thread that brought it; must return quickly
     */
    public CatalogCopy(Kv kv, String service, Members members, Runnable changed) {
        this(kv, "", service, members, changed);
    }

    /** Does the same for the instances of a linked site; for an empty name, of this one. */
    public CatalogCopy(Kv kv, String site, String service, Members members, Runnable changed) {
        this.kv = kv;
        this.site = site;
        this.members = members;
        this.changed = changed;
        unknown = new UnknownMembers(members, kv.timing());
        range = KeyRange.prefix(
                (site.isEmpty() ? Bytes.EMPTY : SiteKeys.copies(site)).concat(InstanceCodec.prefix(service)));
        follower = new RangeFollower(kv, range, this);
    }

    @Override
    public void start() {
        members.add(membersMoved);
        follower.start();
    }

    @Override
    public CompletionStage<CatalogCopy> ready() {
        return ready;
    }

    @Override
    public CompletionStage<Long> read() {
        return PagedRead.read(kv, range).thenApply(whole -> {
            take(whole);
            return whole.revision();
        });
    }

    @Override
    public boolean goesOnAfter(Throwable failure) {
        ready.completeExceptionally(failure);
        return true;
    }

    private void take(Reading whole) {
        NavigableMap<Bytes, ServiceInstance> read = new ConcurrentSkipListMap<>();
        NavigableSet<String> names = new ConcurrentSkipListSet<>();
        for (KeyValue entry : whole.entries()) {
            decoded(site, entry).ifPresent(instance -> {
                read.put(original(site, entry), instance);
                indexed(instance.service()).ifPresent(names::add);
            });
        }
        if (!follower.isClosed()) {
            instances = read;
            capitals = names;
            if (site.isEmpty()) {
                noteMissed();
            }
            if (!isRead && site.isEmpty()) {
                unknown.find(read.values().stream(), this::tell);
            }
            isRead = true;
            tell();
        }
    }

    private void tell() {
        if (isRead && !unknown.areAwaited()) {
            complete = true;
        }
        changed.run();
        if (complete) {
            ready.complete(this);
        }
    }

    @Override
    public void changed(WatchEvent.Changed change) {
        for (WatchEvent.Change each : change.changes()) {
            Optional<ServiceInstance> now = each.isDelete() ? Optional.empty() : decoded(site, each.entry());
            Bytes key = original(site, each.entry());
            if (now.isPresent()) {
                instances.put(key, now.get());
                indexed(now.get().service()).ifPresent(capitals::add);
            } else {
                ServiceInstance gone = instances.remove(key);
                if (gone != null && site.isEmpty()) {
                    members.missed(gone);
                }
                if (gone != null && !has(gone.service())) {
                    indexed(gone.service()).ifPresent(capitals::remove);
                }
            }
        }
        changes.incrementAndGet();
        changed.run();
    }

    private static Bytes original(String site, KeyValue entry) {
        return site.isEmpty() ? entry.key() : SiteKeys.original(site, entry.key());
    }

    private static Optional<String> indexed(String service) {
        String small = service.toLowerCase(Locale.ROOT);
        return small.equals(service) ? Optional.empty() : Optional.of(small + "/" + service);
    }

    /** Returns the services whose names are these small letters, whatever their case. */
    public List<String> spellings(String small) {
        List<String> names = new ArrayList<>(has(small) ? List.of(small) : List.of());
        capitals.subSet(small + "/", small + "0").forEach(each -> names.add(each.substring(small.length() + 1)));
        return names;
    }

    /**
     * Decodes an entry of the copy of a site; for an empty name, of this site. Both may have a
     * member {@code alpha}, so the other one is named {@code alpha at west}. The name of a member
     * has no space.
     */
    public static Optional<ServiceInstance> decoded(String site, KeyValue entry) {
        if (site.isEmpty()) {
            return decoded(entry);
        }
        return decoded(new KeyValue(original(site, entry), entry.value(), 0, 0, 0, 0))
                .map(far -> new ServiceInstance(
                        far.service(),
                        far.id(),
                        far.address(),
                        far.port(),
                        far.metadata(),
                        (far.node() + " at " + site).strip(),
                        far.uid(),
                        far.health(),
                        far.reason(),
                        far.maintenance(),
                        far.tags()));
    }

    /** Decodes an entry. Those of a newer release are left out. */
    public static Optional<ServiceInstance> decoded(KeyValue entry) {
        try {
            return Optional.of(InstanceCodec.decode(entry.key(), entry.value()));
        } catch (IllegalArgumentException e) {
            LOG.warn("instance left out: {}", e.getMessage());
            return Optional.empty();
        }
    }

    @Override
    public boolean isComplete() {
        return complete;
    }

    /** Returns how many changes of the catalogue it has followed. */
    public long changes() {
        return changes.get();
    }

    @Override
    public int size() {
        return instances.size();
    }

    /** Notes the instances that have gone with their node, for {@link Members#awaited}. */
    public void noteMissed() {
        instances.values().forEach(members::missed);
    }

    /** Returns whether the service has an instance, in rotation or not. */
    public boolean has(String service) {
        Bytes prefix = InstanceCodec.prefix(service);
        @Nullable Bytes first = instances.ceilingKey(prefix);
        return first != null && first.startsWith(prefix);
    }

    @Override
    public List<ServiceInstance> inRotation(String service) {
        KeyRange wanted = KeyRange.prefix(InstanceCodec.prefix(service));
        List<ServiceInstance> found = new ArrayList<>();
        for (var entry : instances.tailMap(wanted.from()).entrySet()) {
            if (!wanted.contains(entry.getKey())) {
                break;
            }
            found.add(entry.getValue());
        }
        List<ServiceInstance> joined = Maintenance.joined(found);
        joined.removeIf(instance -> !instance.isUsable() || !unknown.isAlive(instance));
        return joined;
    }

    @Override
    public void close() {
        follower.close();
        members.remove(membersMoved);
    }
}
