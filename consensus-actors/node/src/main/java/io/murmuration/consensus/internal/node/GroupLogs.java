package io.murmuration.consensus.internal.node;

import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.group.FrozenGroup;
import io.murmuration.consensus.group.GroupImage;
import io.murmuration.consensus.group.GroupReplica;
import io.murmuration.consensus.group.Parking;
import io.murmuration.consensus.internal.backup.FormerGroups;
import io.murmuration.consensus.internal.backup.NewCluster;
import io.murmuration.consensus.internal.backup.Spool;
import io.murmuration.consensus.log.DamagedLogException;
import io.murmuration.consensus.log.Disk;
import io.murmuration.consensus.log.InitialSnapshot;
import io.murmuration.consensus.log.LogException;
import io.murmuration.consensus.log.LogRefusedException;
import io.murmuration.consensus.log.LogSettings;
import io.murmuration.consensus.log.NodeDirectory;
import io.murmuration.consensus.log.ReplicaIdentity;
import io.murmuration.consensus.log.SegmentedLog;
import io.murmuration.consensus.machine.Chunks;
import io.murmuration.consensus.raft.ConfigChange;
import io.murmuration.consensus.raft.ConfigChangeException;
import io.murmuration.consensus.raft.ConfigChanger;
import io.murmuration.consensus.raft.Configuration;
import io.murmuration.consensus.raft.Entry;
import io.murmuration.consensus.raft.EntryType;
import io.murmuration.consensus.raft.ReplicaSet;
import io.murmuration.consensus.raft.SnapshotMeta;
import io.murmuration.consensus.store.Store;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens and creates the logs of one node's groups. */
public record GroupLogs(NodeDirectory directory, LogSettings settings) {

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaHost.class);

    /**
     * What a node has of an application's group.
     *
     * @param frozen null if it has no state
     * @param parts its content, which can be read here more than once
     * @param isCurrent whether it is certain that the group has acknowledged nothing beyond it
     */
    record State(String group, @Nullable FrozenGroup frozen, Spool parts, Parking.Log log, boolean isCurrent) {

        /** Reads the content. The folder is that of a {@link Spool}. */
        static State of(FrozenGroup frozen, @Nullable Path folder, Parking.Log log, boolean isCurrent) {
            Spool parts = Spool.of(frozen.content(), folder);
            return new State(frozen.group(), frozen.with(parts), parts, log, isCurrent);
        }

        static State none(String group) {
            return new State(group, null, new Spool(null), Parking.Log.NONE, true);
        }

        /**
         * Returns this state of a heap if the files have lost some of it. It lacks what the replica
         * has acknowledged but not applied, so it stands for no voter beside others.
         */
        State orAtLeast(State ofFiles) {
            if (log.index() <= ofFiles.log().index()) {
                return ofFiles;
            }
            boolean isAlone = log.voters().equals(List.of(ReplicaSet.of(log.replica())));
            return isAlone
                    ? this
                    : new State(group, frozen, parts, new Parking.Log(0, log.term(), log.index(), log.voters()), false);
        }
    }

    /** Creates the log of a founder. It begins with a snapshot that all founders share. */
    SegmentedLog found(String group, ReplicaIdentity identity, long[] founders, List<ReplicaAddress> addresses) {
        SnapshotMeta start = new SnapshotMeta(1, 1, Configuration.of(founders));
        InitialSnapshot beginning = new InitialSnapshot(start, GroupReplica.initialSnapshot(addresses));
        return SegmentedLog.found(directory.logDisk(group), identity, beginning, settings, new SecureRandom());
    }

    /** Creates an empty log for a replica that joins the group. If the log exists, it is opened. */
    SegmentedLog make(String group, ReplicaIdentity identity) {
        return exists(group)
                ? open(group, identity)
                : SegmentedLog.create(
                        directory.logDisk(group), identity, Configuration.EMPTY, settings, new SecureRandom());
    }

    /**
     * Opens an existing log.
     *
     * @throws DamagedLogException if it is damaged or missing
     */
    public SegmentedLog open(String group, ReplicaIdentity identity) {
        if (!exists(group)) {
            throw DamagedLogException.gone(group, directory.place());
        }
        return SegmentedLog.open(directory.logDisk(group), identity, settings, new SecureRandom());
    }

    /**
     * Opens the log of the store. Damage there sets all files aside, but a group may have no other
     * log than that of this node. So those return with the next replica of the store.
     */
    SegmentedLog openStore(ReplicaIdentity identity) {
        soundLogs(identity.clusterId()).forEach(group -> directory.takeBackSound(identity.clusterId(), group));
        try {
            return open(Coordination.STORE, identity);
        } catch (DamagedLogException damaged) {
            directory.noteDamage(Coordination.STORE);
            throw damaged;
        }
    }

    /** Returns their groups. One that an error hides is looked for again before it starts here. */
    List<String> soundLogs(long cluster) {
        List<String> found = new ArrayList<>();
        try {
            directory.forEachLogAside((group, disk) -> {
                if (!directory.asideWithSound(cluster, group).isEmpty()) {
                    found.add(group);
                }
            });
        } catch (LogException e) {
            LOG.error(
                    "logs of groups may stay in a folder aside-N until this node runs them or starts again: reason={}",
                    e.getMessage());
        }
        return found;
    }

    /**
     * Opens the log of an application's group, or creates it.
     *
     * @param self the node's own replica; the group uses its id, unless a log under that id was
     *     lost
     * @throws DamagedLogException if the log is damaged or missing
     */
    SegmentedLog host(String group, long cluster, ReplicaAddress self, GroupBootstrap founding) {
        SegmentedLog log = openOrCreate(group, cluster, self, founding);
        try {
            directory.noteLog(group, self.replica());
        } catch (LogException full) {
            LOG.warn(
                    "the loss of this log would go unnoticed until the next start: group={} reason={}",
                    group,
                    String.valueOf(full.getCause()));
        }
        return log;
    }

    private SegmentedLog openOrCreate(String group, long cluster, ReplicaAddress self, GroupBootstrap founding) {
        if (exists(group)) {
            long replica = SegmentedLog.identity(directory.logDisk(group)).replicaId();
            return open(group, new ReplicaIdentity(cluster, replica));
        }
        ReplicaIdentity identity = new ReplicaIdentity(cluster, self.replica());
        if (directory.hasHadLog(group, self.replica()) && !directory.hasSetAside(group)) {
            throw DamagedLogException.gone(group, directory.place());
        }
        if (founding.founder() != self.replica()) {
            // After a crash, a log that was set aside may have no replacement yet.
            return directory.hasSetAside(group) ? makeAnother(group, cluster) : make(group, identity);
        }
        if (founding.begun()) {
            throw DamagedLogException.gone(group, directory.place());
        }
        return found(group, identity, new long[] {self.replica()}, List.of(self));
    }

    /**
     * Sets a damaged or outdated log aside. Its replica must never vote again, because the log may
     * lack entries that it has acknowledged. Returns a message for operators.
     */
    String setAside(String group, String reason) {
        String kept = directory.groups().contains(group) ? " (kept in " + directory.setGroupAside(group) + ")" : "";
        return "this node cannot use its log of group '" + group + "'" + kept + ": it joins the group again as a new"
                + " replica, which needs a majority of the group's voters. " + reason;
    }

    /** Creates the log of a new replica that replaces one whose log was lost. */
    SegmentedLog makeAnother(String group, long cluster) {
        SecureRandom random = new SecureRandom();
        return make(group, new ReplicaIdentity(cluster, random.nextLong(1, Long.MAX_VALUE)));
    }

    /**
     * Reads the closed log of an application's group. Every entry counts as committed.
     *
     * @param room the bytes of heap that are left for logs. It takes its own from them. With null,
     *     it uses a file, which stays until the caller clears the parts or the process ends
     */
    State read(String group, @Nullable AtomicLong room) {
        if (!exists(group)) {
            return State.none(group);
        }
        Disk disk = directory.logDisk(group);
        ReplicaIdentity identity = SegmentedLog.identity(disk);
        try (SegmentedLog log = SegmentedLog.open(disk, identity, settings, new SecureRandom())) {
            SnapshotMeta snapshot = log.snapshot();
            if (snapshot == null) {
                return new State(group, null, new Spool(null), endOf(log, List.of()), true);
            }
            Configuration last = snapshot.configuration();
            Configuration committed = last;
            long bytes = 0;
            for (Iterator<Entry> all = GroupImage.entriesAfter(snapshot.index(), log); all.hasNext(); ) {
                Entry entry = all.next();
                bytes += entry.payload().length;
                // A leader proposes a change only when the one before it is committed.
                committed = entry.type() == EntryType.CONFIGURATION ? last : committed;
                last = after(last, entry);
                committed = entry.index() <= log.hardState().commit() ? last : committed;
            }
            if (room != null && room.addAndGet(-bytes) < 0) {
                room.addAndGet(bytes);
                throw new IllegalStateException("the heap has no room for its " + bytes
                        + " bytes: run the group on this node, or give it more heap");
            }
            List<ReplicaSet> voters = Stream.of(
                            last.voters(), last.outgoing(), committed.voters(), committed.outgoing())
                    .filter(each -> !each.isEmpty())
                    .distinct()
                    .toList();
            return State.of(
                    freeze(group, log, snapshot),
                    room == null ? directory.folder() : null,
                    endOf(log, voters),
                    voters.equals(List.of(ReplicaSet.of(identity.replicaId()))));
        }
    }

    /** The content can be read only while the log is open. */
    static FrozenGroup freeze(String group, SegmentedLog log, SnapshotMeta snapshot) {
        GroupImage image = new GroupImage(log.snapshots().open(snapshot).chunks());
        Chunks content = image.content(GroupImage.entriesAfter(snapshot.index(), log));
        return new FrozenGroup(group, snapshot.index(), log.term(log.lastIndex()), image.version(), content);
    }

    /** Reads a log of any size, and sets it aside if that fails. */
    State readOrSetAside(String group) {
        try {
            return read(group, null);
        } catch (RuntimeException | OutOfMemoryError e) {
            throw new IllegalStateException("its files are kept in " + directory.setGroupAside(group), e);
        }
    }

    /** No repair brings a damaged log back. Any other failure is thrown. */
    State readUnlessDamaged(String group) {
        try {
            return read(group, null);
        } catch (DamagedLogException damaged) {
            LOG.error("a log cannot be read: group={}", group, damaged);
            return State.none(group);
        }
    }

    static Parking.Log endOf(SegmentedLog log, List<ReplicaSet> voters) {
        long index = log.lastIndex();
        return new Parking.Log(log.recovery().identity().replicaId(), index == 0 ? 0 : log.term(index), index, voters);
    }

    private static Configuration after(Configuration before, Entry entry) {
        try {
            return entry.type() == EntryType.CONFIGURATION
                    ? ConfigChanger.apply(before, ConfigChange.decode(entry.payload()))
                    : before;
        } catch (ConfigChangeException skipped) {
            return before;
        }
    }

    /** Returns whether a group has gone on without the closed log of this node. */
    boolean isReplaced(String group, Parking parking) {
        if ((parking.term() == 0 && parking.parts() == 0) || !exists(group)) {
            return false;
        }
        try (SegmentedLog log = open(group, SegmentedLog.identity(directory.logDisk(group)))) {
            return parking.replaces(endOf(log, List.of()));
        }
    }

    /** Names the groups of a store of which only an outdated state is left, or none. */
    public static void logLost(FormerGroups groups, Store store, long cluster) {
        for (FormerGroups.Copy each : groups.all()) {
            Parking parking = ParkedGroup.in(store, each.name(), cluster);
            if (!parking.isParked() && parking.founder() != 0 && each.end().term() < parking.term()) {
                LOG.error(
                        "a group had moved to a node that was not reached, and lacks all writes since then: group={}",
                        each.name());
            }
        }
        List<String> lost = new ArrayList<>(foundedIn(store));
        groups.all().forEach(each -> lost.remove(each.name()));
        lost.removeIf(group -> ParkedGroup.in(store, group, cluster).isParked());
        if (!lost.isEmpty()) {
            LOG.error("groups are lost, as no log or backup of them was reached: groups={}", lost);
        }
    }

    static List<String> foundedIn(Store store) {
        return ParkedGroup.find(store, KeyRange.prefix(GroupBootstrap.founders())).stream()
                .map(entry -> GroupBootstrap.groupOf(entry.key()))
                .toList();
    }

    /** Returns whether a recovery leaves a log out, as the store of its cluster says. */
    public static boolean isReplaced(FormerGroups.Copy log, Store store, long cluster) {
        return ParkedGroup.in(store, log.name(), cluster).excludes(log.end());
    }

    /** Returns the replica whose log of a group this node has; 0 if it has none that works. */
    long replicaOf(String group) {
        return directory.groups().contains(group) ? replicaOf(directory.logDisk(group)) : 0;
    }

    private static long replicaOf(Disk disk) {
        try {
            return hasLog(disk) ? SegmentedLog.identity(disk).replicaId() : 0;
        } catch (DamagedLogException setAsideAtItsOpening) {
            return 0;
        }
    }

    /** Replaces the log of a group by that of its only voter. Returns the id of that replica. */
    long continueFrom(FrozenGroup state, long cluster, ReplicaAddress node) {
        String group = state.group();
        if (directory.groups().contains(group)) {
            directory.setGroupAside(group);
        }
        NewCluster logs = new NewCluster(cluster, directory::logDisk, settings);
        ReplicaAddress self = directory.hasSetAside(group) || directory.hasHadLog(group, node.replica())
                ? new ReplicaAddress(logs.drawId(), node.node(), node.endpoint(), node.level())
                : node;
        SnapshotMeta start = new SnapshotMeta(state.index(), state.term(), Configuration.EMPTY);
        logs.takeGroup(group, self, start, state.content()).close();
        return self.replica();
    }

    /** Creates such a log of an offered one, apart from the others until {@link #settleCopy}. */
    long copy(String group, Parking.Log end, Spool parts, long cluster, ReplicaAddress node) {
        // A replica holds the state and two copies at once, beside the rest of the node. It must
        // not take the group from the others, and then fail.
        long needed = 4 * GroupImage.snapshotBytes(GroupImage.chunks(parts));
        if (needed > Runtime.getRuntime().maxMemory()) {
            throw new IllegalStateException("its state needs a heap of more than " + needed + " bytes");
        }
        long snapshotIndex = end.index() - GroupImage.countEntries(GroupImage.chunks(parts));
        FrozenGroup state = new FrozenGroup(
                group, snapshotIndex + Parking.ENTRIES, end.term() + Parking.TERMS, 0, GroupImage.chunks(parts));
        NewCluster copies = new NewCluster(cluster, directory::copyDisk, settings);
        ReplicaAddress self = new ReplicaAddress(copies.drawId(), node.node(), node.endpoint(), node.level());
        SnapshotMeta start = new SnapshotMeta(state.index(), state.term(), Configuration.EMPTY);
        try {
            copies.takeGroup(state.group(), self, start, state.content()).close();
            return self.replica();
        } catch (RuntimeException | OutOfMemoryError e) {
            directory.deleteCopy(state.group());
            throw e;
        }
    }

    /** Returns a copy at the position of the offered log, as its group may have gone on there. */
    static FrozenGroup asOffered(FrozenGroup copy) {
        return new FrozenGroup(
                copy.group(),
                copy.index() - Parking.ENTRIES,
                copy.term() - Parking.TERMS,
                copy.version(),
                copy.content());
    }

    /** Uses the copy if its replica has taken the group, and returns whether it has. */
    boolean settleCopy(String group, Parking parking) {
        if (!directory.copies().contains(group)) {
            return false;
        }
        boolean hasTaken = parking.founder() != 0 && parking.founder() == replicaOf(directory.copyDisk(group));
        if (hasTaken) {
            directory.useCopy(group);
            LOG.info("group continues from the log that a node has offered: group={}", group);
        } else {
            directory.deleteCopy(group);
        }
        return hasTaken;
    }

    /** Returns whether the log exists. A crash can leave its folder without a log. */
    public boolean exists(String group) {
        return directory.groups().contains(group) && hasLog(directory.logDisk(group));
    }

    /** Returns whether a failure has changed nothing, and may end with a repair of the disk. */
    static boolean isReadError(Throwable failure) {
        return failure instanceof LogRefusedException refused
                && refused.reason() == LogRefusedException.Reason.UNREADABLE;
    }

    /** The node has the lock of its directory, so only a {@link WatchedRead} can hold a log. */
    static boolean isStillRead(Throwable failure) {
        return failure instanceof LogRefusedException refused && refused.reason() == LogRefusedException.Reason.LOCKED;
    }

    static boolean hasLog(Disk disk) {
        try {
            SegmentedLog.identity(disk);
            return true;
        } catch (LogRefusedException e) {
            if (e.reason() == LogRefusedException.Reason.NO_LOG) {
                return false;
            }
            throw e;
        }
    }
}
