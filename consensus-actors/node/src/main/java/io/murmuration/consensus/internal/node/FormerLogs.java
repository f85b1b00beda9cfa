package io.murmuration.consensus.internal.node;

import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.bootstrap.ClusterRecord;
import io.murmuration.consensus.bootstrap.Standing;
import io.murmuration.consensus.group.FrozenGroup;
import io.murmuration.consensus.group.GroupReplay;
import io.murmuration.consensus.group.Parking;
import io.murmuration.consensus.internal.backup.FormerGroups;
import io.murmuration.consensus.internal.backup.ReadLogs;
import io.murmuration.consensus.internal.backup.ReadLogs.StoreEnd;
import io.murmuration.consensus.log.DamagedLogException;
import io.murmuration.consensus.log.Disk;
import io.murmuration.consensus.log.LogException;
import io.murmuration.consensus.log.NodeDirectory;
import io.murmuration.consensus.log.ReplicaIdentity;
import io.murmuration.consensus.log.SegmentedLog;
import io.murmuration.consensus.raft.SnapshotMeta;
import io.murmuration.consensus.session.SessionTable;
import io.murmuration.consensus.store.Store;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the closed logs that a node has of the groups of a cluster, also those that it has set
 * aside. One that cannot be read costs no other. All methods block.
 */
public final class FormerLogs {

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaHost.class);

    /** Other nodes wait for two minutes, which several logs that hang must not use up. */
    private static final int AFTER_HANG_SECONDS = 3;

    private final GroupLogs logs;
    private final long cluster;
    private int patienceSeconds;

    /** @param patienceSeconds after which a disk that answers no call has failed */
    FormerLogs(GroupLogs logs, long cluster, int patienceSeconds) {
        this.logs = logs;
        this.cluster = cluster;
        this.patienceSeconds = patienceSeconds;
    }

    public FormerLogs(GroupLogs logs, long cluster) {
        this(logs, cluster, 30);
    }

    /** A log, or a folder that may have some and cannot be listed. Opening that one throws. */
    private record Found(String group, Place place, Supplier<Disk> disk) {}

    private enum Place {
        GROUPS,
        ASIDE,
        COPIES
    }

    /**
     * Reads them for this node.
     *
     * @param isFatal whether to throw a failure. Damage in a log that was set aside never is
     */
    public void offerTo(FormerGroups groups, Predicate<RuntimeException> isFatal) {
        for (Found each : find(false)) {
            try {
                read(each, any -> false).values().forEach(groups::offer);
            } catch (RuntimeException e) {
                if (!(each.place() != Place.GROUPS && e instanceof DamagedLogException) && isFatal.test(e)) {
                    throw e;
                }
                log(e);
            }
        }
    }

    /** Adds those that are missing. Returns a failure that a repair may end; empty if none. */
    String addTo(ReadLogs read) {
        return tryAll(find(false), each -> read(each, read::has).forEach(read::add));
    }

    /**
     * Notes the end of a log of the store that has more than is noted. Returns like {@link #addTo}.
     *
     * @param withOwn whether no replica opens the node's present log meanwhile
     * @param isAsked whether to add a copy of that log
     * @param record as last read; null if there is none
     */
    String addStoreTo(ReadLogs read, boolean withOwn, boolean isAsked, @Nullable ClusterRecord record) {
        boolean takesOwn = withOwn && read.store().equals(StoreEnd.NONE);
        return tryAll(
                find(true).stream()
                        .filter(each -> takesOwn || each.place() == Place.ASIDE)
                        .toList(),
                each -> {
                    StoreEnd before = read.store();
                    try {
                        // The copying is not watched, as it takes long without calling the disk.
                        watch(each, disk -> readStore(disk, read, isAsked, record), late -> {})
                                .forEach((key, state) -> read.add(key, copyOf(state, 0)));
                    } catch (RuntimeException e) {
                        read.store(before);
                        throw e;
                    }
                });
    }

    private Map<String, FrozenGroup> readStore(
            Disk disk, ReadLogs read, boolean isAsked, @Nullable ClusterRecord record) {
        return withLog(disk, any -> false, (key, log) -> {
            long last = record == null ? log.lastIndex() : endForClaim(log, record);
            Parking.Log end = new Parking.Log(
                    log.recovery().identity().replicaId(), last == 0 ? 0 : log.term(last), last, List.of());
            if (!end.isAheadOf(read.store().log())) {
                return null;
            }
            read.store(new StoreEnd(end, Math.min(end.index(), log.hardState().commit())));
            SessionTable sessions = new SessionTable();
            return isAsked && !read.has(key)
                    ? new GroupReplay(new Store(sessions), sessions)
                            .freeze(log, meta -> log.snapshots().open(meta).chunks(), last)
                    : null;
        });
    }

    /** Without a lease, an old disk image may have served. Those writes still count. */
    private long endForClaim(SegmentedLog log, ClusterRecord record) {
        SnapshotMeta snapshot = log.snapshot();
        long end = record.endForClaim(cluster, snapshot == null ? 0 : snapshot.index(), log.lastIndex(), log::term);
        return end == log.lastIndex() || revisionAt(log, end) == revisionAt(log, log.lastIndex())
                ? end
                : log.lastIndex();
    }

    /** Returns the revision that a log of the store has after the entry with that index. */
    static long revisionAt(SegmentedLog log, long index) {
        SessionTable sessions = new SessionTable();
        Store store = new Store(sessions);
        new GroupReplay(store, sessions)
                .read(log, meta -> log.snapshots().open(meta).chunks(), index);
        return store.revision();
    }

    private static String tryAll(List<Found> all, Consumer<Found> reading) {
        String unreadable = "";
        for (Found each : all) {
            try {
                reading.accept(each);
            } catch (RuntimeException e) {
                log(e);
                unreadable = e instanceof DamagedLogException ? unreadable : String.valueOf(e.getMessage());
            }
        }
        return unreadable;
    }

    private static void log(RuntimeException failure) {
        LOG.error("a log cannot be read for the next cluster: reason={}", failure.getMessage());
    }

    private List<Found> find(boolean ofStore) {
        NodeDirectory directory = logs.directory();
        List<Found> found = new ArrayList<>();
        try {
            if (directory.standing() instanceof Standing.Initialised own && own.clusterId() == cluster) {
                directory
                        .groups()
                        .forEach(group -> found.add(new Found(group, Place.GROUPS, () -> directory.logDisk(group))));
                directory
                        .copies()
                        .forEach(group -> found.add(new Found(group, Place.COPIES, () -> directory.copyDisk(group))));
            }
        } catch (LogException e) {
            found.add(unlisted(e));
        }
        try {
            directory.forEachLogAside((group, disk) -> found.add(new Found(group, Place.ASIDE, disk)));
        } catch (LogException e) {
            found.add(unlisted(e));
        }
        found.removeIf(each -> each.group().equals(Coordination.STORE) != ofStore);
        return found;
    }

    private static Found unlisted(LogException failure) {
        return new Found("", Place.GROUPS, () -> {
            throw failure;
        });
    }

    /** Returns the copy under a key of its log, or nothing. */
    private Map<String, FormerGroups.Copy> read(Found found, Predicate<String> isRead) {
        return watch(
                found,
                disk -> withLog(disk, isRead, (key, log) -> copyOf(found, log)),
                late -> late.values().forEach(each -> each.parts().clear()));
    }

    private FormerGroups.@Nullable Copy copyOf(Found found, SegmentedLog log) {
        SnapshotMeta snapshot = log.snapshot();
        if (snapshot == null) {
            return null;
        }
        FrozenGroup state = GroupLogs.freeze(found.group(), log, snapshot);
        return copyOf(
                found.place() == Place.COPIES ? GroupLogs.asOffered(state) : state,
                log.recovery().identity().replicaId());
    }

    private FormerGroups.Copy copyOf(FrozenGroup state, long replica) {
        FormerGroups one = new FormerGroups(List.of(), logs.directory().folder());
        one.offer(state, cluster, replica, "the log of this node");
        return one.all().get(0);
    }

    private <T> T watch(Found found, Function<Disk, T> reading, Consumer<T> discard) {
        WatchedRead watched = new WatchedRead("group " + found.group(), patienceSeconds);
        try {
            return watched.await(found.disk(), reading, discard);
        } finally {
            patienceSeconds = watched.isGivenUp() ? AFTER_HANG_SECONDS : patienceSeconds;
        }
    }

    /** Opens a log of the cluster, and returns what is read of it under its key. */
    private <T> Map<String, T> withLog(
            Disk disk, Predicate<String> isRead, BiFunction<String, SegmentedLog, @Nullable T> reading) {
        if (!GroupLogs.hasLog(disk)) {
            return Map.of();
        }
        ReplicaIdentity identity = SegmentedLog.identity(disk);
        String key = disk.place() + " " + identity;
        if (identity.clusterId() != cluster || isRead.test(key)) {
            return Map.of();
        }
        try (SegmentedLog log = SegmentedLog.open(disk, identity, logs.settings(), new SecureRandom())) {
            T read = reading.apply(key, log);
            return read == null ? Map.of() : Map.of(key, read);
        } catch (LogException e) {
            throw GroupLogs.isStillRead(e)
                    ? new IllegalStateException(disk.place() + ": an earlier read has not ended", e)
                    : e;
        }
    }
}
