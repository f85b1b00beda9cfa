package io.murmuration.consensus.internal.backup;

import io.murmuration.consensus.Backup;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.group.FrozenGroup;
import io.murmuration.consensus.group.GroupImage;
import io.murmuration.consensus.group.Parking;
import io.murmuration.consensus.internal.backup.TransientFounding.Source;
import io.murmuration.consensus.machine.Applied;
import io.murmuration.consensus.machine.Chunks;
import io.murmuration.consensus.raft.Configuration;
import io.murmuration.consensus.raft.SnapshotMeta;
import io.murmuration.consensus.store.Store;
import io.murmuration.consensus.store.StoreCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The most advanced state of each group of an application, among the logs and backups that were
 * offered. It compares them as an election does, and each group by itself: a node that is ahead in
 * the store may be behind in a group. A state of a newer cluster comes first. Used by one thread at
 * a time.
 */
public final class FormerGroups {

    private static final Logger LOG = LoggerFactory.getLogger(FormerGroups.class);

    /**
     * A state of a group.
     *
     * @param cluster 0 for a state that a backup may have inherited from an earlier cluster
     * @param end its replica is 0 for the state in a backup
     * @param parts of a {@link GroupImage}
     * @param origin where it comes from, for people
     */
    public record Copy(long cluster, Backup.Group group, Parking.Log end, Spool parts, String origin) {

        private Copy in(long other) {
            return new Copy(other, group, end, parts, origin);
        }

        public String name() {
            return group.name();
        }

        public FrozenGroup frozen() {
            return new FrozenGroup(name(), group.index(), group.term(), group.version(), GroupImage.chunks(parts));
        }
    }

    private final Map<String, Copy> best = new TreeMap<>();

    private final List<Long> clusters;
    private final @Nullable Path folder;

    /** Compares the states of all clusters alike, and keeps them in the heap. */
    public FormerGroups() {
        this(List.of(), null);
    }

    /**
     * Keeps the states in files until {@link #clear}.
     *
     * @param clusters whose logs count, the newest first. Any other is older
     * @param folder as for a {@link Spool}
     */
    public FormerGroups(List<Long> clusters, @Nullable Path folder) {
        this.clusters = clusters;
        this.folder = folder;
    }

    public Spool newSpool() {
        return new Spool(folder);
    }

    public List<Long> clusters() {
        return clusters;
    }

    /** Orders states, the most advanced first. */
    public Comparator<Copy> order() {
        return Comparator.comparingInt((Copy each) ->
                        clusters.contains(each.cluster()) ? clusters.indexOf(each.cluster()) : clusters.size())
                .thenComparingLong(each -> -each.end().term())
                .thenComparingLong(each -> -each.end().index());
    }

    /** Returns whether this state would be kept. */
    public boolean lacks(Copy copy) {
        Copy known = best.get(copy.name());
        if (known != null && (known.cluster() == 0 || copy.cluster() == 0)) {
            return copy.end().isAheadOf(known.end());
        }
        return known == null || order().compare(copy, known) < 0;
    }

    /** Returns whether a state has more than a log of that cluster. */
    public boolean isAhead(Copy copy, long cluster, Parking.Log end) {
        return order().compare(copy, new Copy(cluster, copy.group(), end, copy.parts(), "")) < 0;
    }

    public void offer(Copy copy) {
        Copy dropped = lacks(copy) ? best.put(copy.name(), copy) : copy;
        if (dropped != null) {
            dropped.parts().clear();
        }
    }

    /** Reads a state, and offers it. */
    public void offer(FrozenGroup state, long cluster, long replica, String origin) {
        Backup.Group group = new Backup.Group(state.group(), state.index(), state.term(), state.version());
        offer(copy(group, state.content(), replica, origin).in(cluster));
    }

    private Copy copy(Backup.Group group, Chunks content, long replica, String origin) {
        Spool parts = Spool.of(content, folder);
        long last = group.index() + GroupImage.countEntries(GroupImage.chunks(parts));
        return new Copy(0, group, new Parking.Log(replica, group.term(), last, List.of()), parts, origin);
    }

    /** Offers some groups of a backup; none if it is damaged. */
    void offer(Source backup, Predicate<String> wanted) throws IOException {
        List<Copy> found = new ArrayList<>();
        Backup.Head head;
        try {
            head = backup.read((group, content) -> {
                        if (!group.name().equals(Coordination.STORE) && wanted.test(group.name())) {
                            found.add(copy(group, content, 0, "a backup"));
                        }
                    })
                    .head();
        } catch (IOException e) {
            found.forEach(each -> each.parts().clear());
            throw e;
        }
        found.forEach(each -> offer(head.missing().contains(each.name()) ? each : each.in(head.clusterId())));
    }

    public void removeIf(Predicate<Copy> unwanted) {
        for (Copy each : all()) {
            if (unwanted.test(each)) {
                best.remove(each.name());
                each.parts().clear();
            }
        }
    }

    /** Returns the store that a node has given beside its groups; null if none has. */
    public @Nullable Copy store() {
        return best.get(Coordination.STORE);
    }

    public void dropStore() {
        removeIf(each -> each.name().equals(Coordination.STORE));
    }

    public void clear() {
        removeIf(any -> true);
    }

    /** Returns the states, ordered by their groups. */
    public List<Copy> all() {
        return List.copyOf(best.values());
    }

    /** Returns a backup with these states, of groups that it misses. */
    public Backup addTo(Backup backup) {
        Backup all = backup;
        for (Copy each : best.values()) {
            all = all.withEarlier(each.frozen());
        }
        return all;
    }

    /** A store that is older than a group must learn of it, or a node would found it again. */
    public void registerIn(Store store, Applied at, long founder) {
        Bytes value = Bytes.of(Long.toHexString(founder));
        for (String group : best.keySet()) {
            for (String claim : List.of(StoreCodec.GROUP_FOUNDER, StoreCodec.GROUP_BEGUN)) {
                store.apply(at, ByteBuffer.wrap(StoreCodec.encodeClaim(Bytes.of(claim + group), value)));
            }
        }
    }

    /** Creates the log of each group, with this node as its only voter. It uses the parts up. */
    public void continueIn(NewCluster cluster, ReplicaAddress self) {
        for (Copy each : best.values()) {
            FrozenGroup state = each.frozen();
            SnapshotMeta meta = new SnapshotMeta(state.index(), state.term(), Configuration.EMPTY);
            cluster.takeGroup(each.name(), self, meta, state.content()).close();
            each.parts().clear();
            LOG.info(
                    "group continues: group={} index={} from={}",
                    each.name(),
                    each.end().index(),
                    each.origin());
        }
    }
}
