package io.murmuration.consensus;

import akka.annotation.InternalApi;
import io.murmuration.consensus.bootstrap.GenerationNote;
import io.murmuration.consensus.bootstrap.Standing;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.group.GroupReplay;
import io.murmuration.consensus.internal.backup.LatestBackup;
import io.murmuration.consensus.internal.backup.NewCluster;
import io.murmuration.consensus.internal.node.GroupLogs;
import io.murmuration.consensus.log.LogException;
import io.murmuration.consensus.log.LogRefusedException;
import io.murmuration.consensus.log.LogSettings;
import io.murmuration.consensus.log.NodeDirectory;
import io.murmuration.consensus.log.ReplicaIdentity;
import io.murmuration.consensus.log.SegmentedLog;
import io.murmuration.consensus.machine.Chunks;
import io.murmuration.consensus.machine.QuietTimes;
import io.murmuration.consensus.raft.Configuration;
import io.murmuration.consensus.raft.Entry;
import io.murmuration.consensus.raft.EntryType;
import io.murmuration.consensus.raft.Ready.StorageAppend;
import io.murmuration.consensus.raft.SnapshotMeta;
import io.murmuration.consensus.session.SessionTable;
import io.murmuration.consensus.store.Store;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Creates a new cluster of one node from the directory of a single node, after the majority was
 * lost permanently.
 *
 * <p>The new cluster has a new id, so that nodes of the former one cannot join it by mistake. All
 * entries of the log are used, committed or not. Revisions, tokens and ids continue at the wall
 * clock's microseconds since 1970, or 2^40 higher if they are ahead of it; see {@code
 * docs/operation/recovery.md}.
 */
public final class ClusterRecovery {

    private static final int PART_BYTES = 4 << 20;

    /**
     * The result of a recovery.
     *
     * @param formerNodes the nodes of the former cluster
     * @param term of the last entry
     * @param committed last entry that the node knew to be committed
     * @param newest when the newest entry was written, by the wall clock of the leader at that time
     * @param newestRevision of the store in the former cluster
     * @param revision with which the store continues
     * @param groups of applications that were recovered
     * @param keptIn the folder in the directory with the former files
     */
    public record Recovered(
            long formerClusterId,
            long clusterId,
            List<String> formerNodes,
            long term,
            long lastIndex,
            long committed,
            Instant newest,
            long newestRevision,
            long revision,
            List<String> groups,
            String keptIn) {}

    private final NodeDirectory directory;
    private final GroupLogs logs;
    private final NewCluster cluster;

    private final @Nullable LatestBackup backup;

    /** The groups of which the backup has more than the directory. */
    private final Set<String> ofBackup = new TreeSet<>();

    /**
     * The result of a recovery at a running node.
     *
     * @param ofBackup the groups that continue from the backup
     */
    @InternalApi
    public record Continued(Recovered recovered, List<String> ofBackup) {}

    private ClusterRecovery(NodeDirectory directory, NewCluster cluster, @Nullable LatestBackup backup) {
        this.backup = backup;
        this.directory = directory;
        this.cluster = cluster;
        logs = new GroupLogs(directory, LogSettings.DEFAULT);
    }

    /**
     * Recovers the directory of a stopped node. The former files are kept in it.
     *
     * @throws LogRefusedException if a process has the directory open, or it belongs to no cluster
     * @throws LogException if it is damaged, or could not be written
     */
    public static Recovered recover(Path directory) {
        try (NodeDirectory opened = NodeDirectory.open(directory)) {
            return recover(opened);
        }
    }

    /** Recovers an open directory. None of its logs may be open. */
    public static Recovered recover(NodeDirectory directory) {
        directory.nextNote(GenerationNote.restoredAt(System.currentTimeMillis() * 1_000));
        return new ClusterRecovery(directory, new NewCluster(directory::successorDisk), null)
                .recover(GroupReplay::address, QuietTimes.LEAST);
    }

    /**
     * Does the same for a node that runs at this address, as the cluster with this id. The log
     * need not name the node. The directory is not closed meanwhile. Each group comes from the
     * backup if that has more of it than its log.
     */
    @InternalApi
    public static Continued recover(
            NodeDirectory directory,
            long clusterId,
            ReplicaAddress node,
            QuietTimes quiet,
            @Nullable LatestBackup backup) {
        NewCluster next = new NewCluster(clusterId, directory::successorDisk, LogSettings.DEFAULT);
        return recover(directory, next, node, quiet, backup);
    }

    /** Does the same with the settings that {@code next} has for its logs. */
    @InternalApi
    public static Continued recover(
            NodeDirectory directory,
            NewCluster next,
            ReplicaAddress node,
            QuietTimes quiet,
            @Nullable LatestBackup backup) {
        return directory.whileOpen(() -> {
            ClusterRecovery recovery = new ClusterRecovery(directory, next, backup);
            Recovered done = recovery.recover(
                    (replay, replica) -> new ReplicaAddress(replica, node.node(), node.endpoint()), quiet);
            return new Continued(done, List.copyOf(recovery.ofBackup));
        });
    }

    /** Finds the address of a replica; null if it has none. */
    private interface Addresses {
        @Nullable
        ReplicaAddress of(GroupReplay replay, long replica);
    }

    private Recovered recover(Addresses addresses, QuietTimes quiet) {
        if (directory.standing() instanceof Standing.Initialised former) {
            try {
                return recover(former, addresses, quiet);
            } catch (LogException e) {
                directory.giveUpSuccessor();
                throw e;
            } catch (IllegalArgumentException unreadable) {
                directory.giveUpSuccessor();
                throw new LogRefusedException(
                        LogRefusedException.Reason.NEWER_FORMAT, directory.place() + ": " + unreadable.getMessage());
            }
        }
        throw new LogRefusedException(
                LogRefusedException.Reason.NO_LOG,
                directory.place() + " belongs to no cluster (" + directory.standing()
                        + "): there is nothing to recover");
    }

    private Recovered recover(Standing.Initialised former, Addresses addresses, QuietTimes quiet) {
        SessionTable sessions = new SessionTable();
        Store store = new Store(sessions);
        GroupReplay replay = new GroupReplay(store, sessions);
        ReplicaIdentity identity = new ReplicaIdentity(former.clusterId(), former.replicaId());
        long term;
        long lastTerm;
        long lastIndex;
        long committed;
        try (SegmentedLog log = logs.open(Coordination.STORE, identity)) {
            lastIndex = log.lastIndex();
            lastTerm = log.term(lastIndex);
            committed = log.hardState().commit();
            term = Math.max(log.hardState().term(), readStore(log, replay));
        }
        ReplicaAddress self = addresses.of(replay, former.replicaId());
        if (self == null) {
            throw new LogRefusedException(
                    LogRefusedException.Reason.NO_LOG,
                    directory.place() + ": its replica was removed from the cluster, or never joined it: recover the"
                            + " directory of another node");
        }
        List<String> nodes =
                replay.addresses().stream().map(ReplicaAddress::node).sorted().toList();
        long newestRevision = store.revision();
        List<String> replaced = logs.replacedIn(store, former.clusterId());
        long revision = cluster.takeStore(replay, store, self, term, quiet);
        List<String> groups = takeGroups(former.clusterId(), self, replaced);
        return new Recovered(
                former.clusterId(),
                cluster.id(),
                nodes,
                lastTerm,
                lastIndex,
                committed,
                Instant.ofEpochMilli(replay.wallMillis()),
                newestRevision,
                revision,
                groups,
                directory.replace(cluster.id(), self.replica()));
    }

    private boolean prefersBackup(String group, SegmentedLog log) {
        return backup != null && backup.isAhead(group, log.term(log.lastIndex()), log.lastIndex());
    }

    /** Returns the term of the backup if the store comes from there, and else 0. */
    private long readStore(SegmentedLog log, GroupReplay replay) {
        if (backup == null || !prefersBackup(Coordination.STORE, log)) {
            replay.read(log, meta -> log.snapshots().open(meta).chunks());
            return 0;
        }
        ofBackup.add(Coordination.STORE);
        backup.read((group, content) -> {
            if (group.name().equals(Coordination.STORE)) {
                replay.read(content, group.index(), group.term());
            }
        });
        return backup.store().term();
    }

    /**
     * Creates the logs of the groups of applications, and returns their names.
     *
     * @param replaced those that have gone on without the log of this node
     */
    private List<String> takeGroups(long formerCluster, ReplicaAddress self, List<String> replaced) {
        List<String> groups = new ArrayList<>();
        for (String group : directory.groups()) {
            if (!group.equals(Coordination.STORE)
                    && !replaced.contains(group)
                    && logs.exists(group)
                    && copyGroup(group, formerCluster, self)) {
                groups.add(group);
            }
        }
        if (backup != null) {
            backup.read((group, content) -> {
                if (!group.name().equals(Coordination.STORE) && !groups.contains(group.name())) {
                    SnapshotMeta meta = new SnapshotMeta(group.index(), group.term(), Configuration.EMPTY);
                    cluster.takeGroup(group.name(), self, meta, content).close();
                    groups.add(group.name());
                    ofBackup.add(group.name());
                }
            });
        }
        return groups;
    }

    /**
     * Copies the log of an application's group. Only the application can apply its entries, so they
     * are copied as they are.
     */
    private boolean copyGroup(String group, long formerCluster, ReplicaAddress node) {
        long replica = SegmentedLog.identity(directory.logDisk(group)).replicaId();
        ReplicaAddress self = new ReplicaAddress(replica, node.node(), node.endpoint(), node.level());
        try (SegmentedLog former = logs.open(group, new ReplicaIdentity(formerCluster, replica))) {
            SnapshotMeta snapshot = former.snapshot();
            if (snapshot == null || prefersBackup(group, former)) {
                return false;
            }
            Chunks content = former.snapshots().open(snapshot).chunks();
            try (SegmentedLog next = cluster.takeGroup(group, self, snapshot, content)) {
                copy(former, next);
            }
            return true;
        }
    }

    private static void copy(SegmentedLog from, SegmentedLog to) {
        while (to.lastIndex() < from.lastIndex()) {
            List<Entry> entries = from.entries(to.lastIndex() + 1, from.lastIndex() + 1, PART_BYTES).stream()
                    .map(entry ->
                            entry.type() == EntryType.CONFIGURATION ? Entry.empty(entry.term(), entry.index()) : entry)
                    .toList();
            to.append(new StorageAppend(null, entries, null, List.of(), true));
            to.sync();
        }
    }
}
