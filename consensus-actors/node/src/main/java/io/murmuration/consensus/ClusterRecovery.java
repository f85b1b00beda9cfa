package io.murmuration.consensus;

import akka.annotation.InternalApi;
import io.murmuration.consensus.bootstrap.GenerationNote;
import io.murmuration.consensus.bootstrap.Standing;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.group.GroupReplay;
import io.murmuration.consensus.internal.backup.FormerGroups;
import io.murmuration.consensus.internal.backup.LatestBackup;
import io.murmuration.consensus.internal.backup.NewCluster;
import io.murmuration.consensus.internal.node.FormerLogs;
import io.murmuration.consensus.internal.node.GroupLogs;
import io.murmuration.consensus.log.LogException;
import io.murmuration.consensus.log.LogRefusedException;
import io.murmuration.consensus.log.NodeDirectory;
import io.murmuration.consensus.log.ReplicaIdentity;
import io.murmuration.consensus.log.SegmentedLog;
import io.murmuration.consensus.machine.QuietTimes;
import io.murmuration.consensus.session.SessionTable;
import io.murmuration.consensus.store.Store;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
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

    private final Sources sources;

    /** The groups of which the backup has more than any log. */
    private final Set<String> ofBackup = new TreeSet<>();

    /**
     * The result of a recovery at a running node.
     *
     * @param ofBackup the groups that continue from the backup
     */
    @InternalApi
    public record Continued(Recovered recovered, List<String> ofBackup) {}

    /**
     * The sources of a recovery, apart from the node's directory.
     *
     * @param groups the logs of other nodes
     * @param isClaim whether the node recovers by itself. It then takes the store from its log
     * @param isFatal whether a failure to read this node's log of a group ends the recovery
     */
    @InternalApi
    public record Sources(
            @Nullable LatestBackup backup, FormerGroups groups, boolean isClaim, Predicate<RuntimeException> isFatal) {}

    private ClusterRecovery(NodeDirectory directory, NewCluster cluster, Sources sources) {
        this.sources = sources;
        this.directory = directory;
        this.cluster = cluster;
        logs = new GroupLogs(directory, cluster.settings());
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
        boolean hadArbiter = directory.note() != null && !GenerationNote.isRestored(directory.note());
        directory.nextNote(GenerationNote.restoredAt(System.currentTimeMillis() * 1_000, 0));
        Sources none = new Sources(null, new FormerGroups(List.of(), directory.folder()), false, any -> true);
        return new ClusterRecovery(directory, new NewCluster(directory::successorDisk), none)
                .recover(hadArbiter ? ClusterRecovery::addressOrAny : GroupReplay::address, QuietTimes.LEAST);
    }

    /**
     * An instance that has left may have kept its files, and its heirs may be lost. The node gives
     * its replica the true address when it starts.
     */
    private static ReplicaAddress addressOrAny(GroupReplay replay, long replica) {
        ReplicaAddress listed = replay.address(replica);
        return listed != null ? listed : new ReplicaAddress(replica, "localhost:1", "localhost:1");
    }

    /**
     * Does the same for a node that runs at this address. The log need not name the node. The
     * directory is not closed meanwhile. Each group comes from the source that has most of it.
     */
    @InternalApi
    public static Continued recover(
            NodeDirectory directory, NewCluster next, ReplicaAddress node, QuietTimes quiet, Sources sources) {
        return directory.whileOpen(() -> {
            ClusterRecovery recovery = new ClusterRecovery(directory, next, sources);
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
            } catch (LogException | OutOfMemoryError e) {
                directory.giveUpSuccessor();
                throw e;
            } catch (IllegalArgumentException unreadable) {
                directory.giveUpSuccessor();
                throw new LogRefusedException(
                        LogRefusedException.Reason.NEWER_FORMAT, directory.place() + ": " + unreadable.getMessage());
            } finally {
                sources.groups().clear();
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
        FormerGroups groups = chooseGroups(store, former.clusterId());
        groups.registerIn(store, replay.end(), self.replica());
        long revision = cluster.takeStore(replay, store, self, term, quiet);
        groups.continueIn(cluster, self);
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
                groups.all().stream().map(FormerGroups.Copy::name).toList(),
                directory.replace(cluster.id(), self.replica()));
    }

    /** Returns the term of the backup if the store comes from there, and else 0. */
    private long readStore(SegmentedLog log, GroupReplay replay) {
        LatestBackup backup = sources.backup();
        if (backup == null || sources.isClaim() || !backup.isAhead(log.term(log.lastIndex()), log.lastIndex())) {
            replay.read(log, meta -> log.snapshots().open(meta).chunks());
            return 0;
        }
        ofBackup.add(Coordination.STORE);
        backup.readStore(replay);
        return backup.end().term();
    }

    private FormerGroups chooseGroups(Store store, long former) {
        FormerGroups groups = sources.groups();
        for (long each : groups.clusters().isEmpty() ? List.of(former) : groups.clusters()) {
            new FormerLogs(logs, each).offerTo(groups, sources.isFatal());
        }
        groups.removeIf(log -> GroupLogs.isReplaced(log, store, former));
        LatestBackup backup = sources.backup();
        if (backup != null) {
            backup.offerTo(groups);
        }
        groups.all().stream().filter(each -> each.end().replica() == 0).forEach(each -> ofBackup.add(each.name()));
        GroupLogs.logLost(groups, store, former);
        return groups;
    }
}
