package io.murmuration.consensus.internal.node;

import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.bootstrap.Standing;
import io.murmuration.consensus.group.FrozenGroup;
import io.murmuration.consensus.internal.backup.FormerGroups;
import io.murmuration.consensus.internal.backup.ReadLogs;
import io.murmuration.consensus.log.DamagedLogException;
import io.murmuration.consensus.log.Disk;
import io.murmuration.consensus.log.LogException;
import io.murmuration.consensus.log.NodeDirectory;
import io.murmuration.consensus.log.ReplicaIdentity;
import io.murmuration.consensus.log.SegmentedLog;
import io.murmuration.consensus.raft.SnapshotMeta;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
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
        for (Found each : find()) {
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
        String unreadable = "";
        for (Found each : find()) {
            try {
                read(each, read::has).forEach(read::add);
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

    private List<Found> find() {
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
        found.removeIf(each -> each.group().equals(Coordination.STORE));
        return found;
    }

    private static Found unlisted(LogException failure) {
        return new Found("", Place.GROUPS, () -> {
            throw failure;
        });
    }

    /** Returns the copy under a key of its log, or nothing. */
    private Map<String, FormerGroups.Copy> read(Found found, Predicate<String> isRead) {
        WatchedRead watched = new WatchedRead("group " + found.group(), patienceSeconds);
        try {
            return watched.await(
                    found.disk(),
                    disk -> read(found, disk, isRead),
                    late -> late.values().forEach(each -> each.parts().clear()));
        } finally {
            patienceSeconds = watched.isGivenUp() ? AFTER_HANG_SECONDS : patienceSeconds;
        }
    }

    private Map<String, FormerGroups.Copy> read(Found found, Disk disk, Predicate<String> isRead) {
        if (!GroupLogs.hasLog(disk)) {
            return Map.of();
        }
        ReplicaIdentity identity = SegmentedLog.identity(disk);
        String key = disk.place() + " " + identity;
        if (identity.clusterId() != cluster || isRead.test(key)) {
            return Map.of();
        }
        try (SegmentedLog log = SegmentedLog.open(disk, identity, logs.settings(), new SecureRandom())) {
            SnapshotMeta snapshot = log.snapshot();
            if (snapshot != null) {
                FormerGroups one = new FormerGroups(List.of(), logs.directory().folder());
                FrozenGroup state = GroupLogs.freeze(found.group(), log, snapshot);
                one.offer(
                        found.place() == Place.COPIES ? GroupLogs.asOffered(state) : state,
                        cluster,
                        identity.replicaId(),
                        "the log of this node");
                return Map.of(key, one.all().get(0));
            }
            return Map.of();
        } catch (LogException e) {
            throw GroupLogs.isStillRead(e)
                    ? new IllegalStateException(disk.place() + ": an earlier read has not ended", e)
                    : e;
        }
    }
}
