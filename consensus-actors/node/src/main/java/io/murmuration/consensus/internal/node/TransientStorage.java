package io.murmuration.consensus.internal.node;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.murmuration.consensus.Backup;
import io.murmuration.consensus.ClusterRecovery;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.CoordinationSettings;
import io.murmuration.consensus.bootstrap.Acceptance;
import io.murmuration.consensus.bootstrap.Acceptance.Origin;
import io.murmuration.consensus.bootstrap.Claim;
import io.murmuration.consensus.bootstrap.ClusterRecord;
import io.murmuration.consensus.bootstrap.GenerationNote;
import io.murmuration.consensus.bootstrap.Standing;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.group.FrozenGroup;
import io.murmuration.consensus.group.GroupReplay;
import io.murmuration.consensus.group.Parking;
import io.murmuration.consensus.group.ReplicaFacts;
import io.murmuration.consensus.internal.backup.AstrayBackup;
import io.murmuration.consensus.internal.backup.FormerGroups;
import io.murmuration.consensus.internal.backup.LatestBackup;
import io.murmuration.consensus.internal.backup.NewCluster;
import io.murmuration.consensus.internal.backup.ReadLogs;
import io.murmuration.consensus.internal.backup.Spool;
import io.murmuration.consensus.internal.backup.TransientBackups;
import io.murmuration.consensus.internal.backup.TransientBackups.Best;
import io.murmuration.consensus.internal.backup.TransientBackups.Written;
import io.murmuration.consensus.internal.backup.TransientFounding;
import io.murmuration.consensus.internal.backup.WatchedFiles;
import io.murmuration.consensus.internal.recovery.LogFetch;
import io.murmuration.consensus.life.NodeFiles.Built;
import io.murmuration.consensus.log.DamagedLogException;
import io.murmuration.consensus.log.FileErrors;
import io.murmuration.consensus.log.LogException;
import io.murmuration.consensus.log.LogSettings;
import io.murmuration.consensus.log.NodeDirectory;
import io.murmuration.consensus.log.ReplicaIdentity;
import io.murmuration.consensus.log.SegmentedLog;
import io.murmuration.consensus.machine.QuietTimes;
import io.murmuration.consensus.session.SessionTable;
import io.murmuration.consensus.store.Store;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a transient node does with its directory and its backups when a cluster begins and ends. All
 * calls block.
 */
final class TransientStorage {

    private static final Logger LOG = LoggerFactory.getLogger(TransientStorage.class);

    /** A claim fails at a read error of this node, until that has had as long as one of others. */
    private static final class ReadErrors {

        private static final long PATIENCE_NANOS = Duration.ofSeconds(30).toNanos();

        /** Any renewal of the record ends an outage. */
        private String recordVersion = "";

        private volatile boolean isClaiming;
        private long nowNanos;

        /** When each kind of file has first failed. Each has its own time. */
        private final Map<String, Long> firstNanos = new TreeMap<>();

        void claimAt(String version, long nanos) {
            if (!version.equals(recordVersion)) {
                firstNanos.clear();
            }
            recordVersion = version;
            nowNanos = nanos;
            isClaiming = true;
        }

        boolean isFatal(RuntimeException failure) {
            return !(failure instanceof DamagedLogException) && insistsOnLog();
        }

        boolean insistsOnLog() {
            return lastedNanos("log") < PATIENCE_NANOS;
        }

        /** A backup gets less time. The store is not saved, and the next claimant has less. */
        boolean insistsOnBackup() {
            return lastedNanos("backup") < PATIENCE_NANOS / 2;
        }

        void throwIfRecent(IOException ofBackup) throws IOException {
            if (insistsOnBackup()) {
                throw ofBackup;
            }
        }

        private long lastedNanos(String kind) {
            return nowNanos - firstNanos.computeIfAbsent(kind, any -> nowNanos);
        }
    }

    private final ReadErrors readErrors = new ReadErrors();
    private final WatchedFiles writer = new WatchedFiles(10);
    private final AstrayBackup ahead = new AstrayBackup();
    private final NodeDirectory directory;
    private final LogSettings log;
    private final long mostBytes;
    private final QuietTimes ofSettings;
    private final StartingPorts ports;
    private final @Nullable TransientBackups backups;

    /** Whether a backup of closed logs has left a group out. */
    private volatile boolean hasLeftOut;

    /** Whether it has failed to read a log. */
    private volatile boolean hasUnreadLog;

    /** What {@link #origin} has found. */
    private volatile Optional<Best> best = Optional.empty();

    /** The end of this node's log that was saved last for the next cluster. */
    private volatile Parking.Log left = Parking.Log.NONE;

    /** The groups of applications whose running replicas were saved with it. */
    private volatile List<String> leftGroups = List.of();

    TransientStorage(
            CoordinationSettings settings,
            NodeDirectory directory,
            @Nullable TransientBackups backups,
            StartingPorts ports) {
        this.directory = directory;
        this.backups = backups;
        log = directory.isInHeap() ? settings.log().inHeap() : settings.log();
        mostBytes = settings.heap().ofReplica(true, directory.isInHeap()).mostBytes();
        ofSettings = settings.quietTimes();
        this.ports = ports;
    }

    /** Returns where the directory is, for messages. */
    String place() {
        return directory.place();
    }

    /** Makes this an empty node. A replica may have more than any backup, so it is not deleted. */
    void setAside(String why) {
        setAside(why, false);
    }

    private void setAside(String why, boolean isForClaim) {
        GenerationNote note = directory.note();
        if (note != null && note.isUnclaimed()) {
            LOG.warn("a cluster that never served is given up: reason={}", why);
        } else if (directory.standing() instanceof Standing.Initialised) {
            directory.setAside(why, isForClaim);
            LOG.warn("log set aside: reason={}", directory.setAsideBecause());
            deleteOldAside();
        }
        directory.discard();
    }

    void takeBack(long cluster) {
        if (directory.takeBack(former -> former == cluster)) {
            LOG.info(
                    "this node returns to its former logs, as their cluster runs again: cluster={}",
                    Long.toHexString(cluster));
        }
    }

    private void deleteOldAside() {
        try {
            for (String folder : directory.deleteOldAside()) {
                LOG.warn("the files of a former cluster are deleted, as two later ones are kept: folder={}", folder);
            }
        } catch (IOException e) {
            LOG.warn("the files of former clusters were not deleted: reason={}", FileErrors.text(e));
        }
    }

    /**
     * Returns what a cluster without a record would begin with.
     *
     * @throws IOException if the folder or its best backup cannot be used
     */
    Origin origin(long wallMicros) throws IOException {
        best = usable(null);
        return best.map(found -> new Origin(wallMicros, found.name(), found.isFinal()))
                .orElse(new Origin(wallMicros, "", false));
    }

    /** A node that cannot load the backup must know that before it ends the former cluster. */
    private Optional<Best> usable(@Nullable ClusterRecord record) throws IOException {
        TransientBackups all = backups == null ? null : toContinueFrom();
        Optional<Best> found = all == null ? Optional.empty() : all.best(record);
        if (all != null && found.isPresent()) {
            Best backup = found.get();
            // The logs of groups take no heap if they go to a disk.
            if (backup.bytes() > mostBytes && (!backup.hasGroups() || directory.isInHeap())) {
                throw new IOException("the backup " + all.locate(backup.name()) + " has " + backup.bytes()
                        + " bytes, and the heap of this process holds " + mostBytes
                        + " at most: start the instances with a heap as large as that of the former ones");
            }
            int groups = TransientFounding.tryOut(() -> all.open(backup.name()), mostBytes);
            // Logs that a crash has left had their room, and take it now.
            if (directory.groups().isEmpty()) {
                directory.refuseUnlessRoom(log, 1 + groups, backup.bytes());
            }
        }
        return found;
    }

    /** Stores an acceptance in the place of an earlier one. */
    void accept(Acceptance acceptance) {
        if (!directory.standing().equals(new Standing.Accepted(acceptance))) {
            directory.discard();
            directory.storeAcceptance(acceptance);
        }
    }

    /** Creates the logs of a founder without a record. The proposer also restores other groups. */
    void found(Acceptance acceptance, String node) throws IOException {
        whileOpen(() -> {
            accept(acceptance);
            Origin origin = Objects.requireNonNull(acceptance.origin());
            began(acceptance.clusterId(), origin.backup(), false);
            QuietTimes quiet = origin.backup().isEmpty() ? QuietTimes.NONE : ofSettings.max(ports.quietTimes());
            createLogs(
                    acceptance,
                    node,
                    quiet,
                    acceptance.proposer().equals(node) ? new FormerGroups(List.of(), directory.folder()) : null);
            return logOrigin(origin, best, true);
        });
    }

    /** Tells nodes of milestone 4 that a cluster has begun. */
    void began(long cluster, String backup, boolean isRecorded) throws IOException {
        if (backups != null) {
            if (!backup.isEmpty()) {
                backups.foundedFrom(backup);
            }
            backups.began(cluster, isRecorded);
        }
    }

    /** Returns the clusters whose logs of groups may have more than a claim has without them. */
    List<Long> clustersWithLogs(Claim claim) {
        ClusterRecord former = claim.former();
        // A person has chosen what a restored cluster has.
        return former == null || GenerationNote.isRestored(directory.note()) || lacksNothing(former)
                ? List.of()
                : former.clustersWithLogs();
    }

    /** Returns how much a claim has of the former cluster's store, without other nodes. */
    static Parking.Log storeOf(Claim claim) {
        ReplicaFacts own = claim.replica();
        ClusterRecord former = claim.former();
        Parking.Log replica =
                own == null ? Parking.Log.NONE : new Parking.Log(0, own.lastTerm(), own.lastIndex(), List.of());
        Parking.Log backup = former == null ? Parking.Log.NONE : endOf(former.backup(), former);
        return backup.isAheadOf(replica) ? backup : replica;
    }

    private boolean lacksNothing(ClusterRecord former) {
        ClusterRecord.Saved last = former.backup();
        try {
            return former.isWhole()
                    && (last == null || watched().headOf(last.file()).missing().isEmpty());
        } catch (IOException reportedByTheBuild) {
            return false;
        }
    }

    GroupLogs logs() {
        return new GroupLogs(directory, log);
    }

    /**
     * Replaces the files by those of a cluster whose only voter is this node. Logs are closed.
     *
     * @param fetched the logs of other nodes
     */
    Built build(Claim claim, ReplicaAddress self, LogFetch.Result fetched, long wallMicros, long nowNanos)
            throws IOException {
        readErrors.claimAt(claim.note().version(), nowNanos);
        FormerGroups groups = fetched.groups();
        try {
            String lacking = fetched.isReachable() ? fetched.lacking() : "";
            if (lacking.isEmpty() && !claim.fromReplica()) {
                addOwnStore(groups, claim.former());
            }
            if (lacking.isEmpty() && !needsCopiedStore(claim, groups, self.node())) {
                lacking = whyNotFound(claim, groups.store(), fetched.storeIndex());
                groups.dropStore();
            }
            if (!lacking.isEmpty()) {
                leaveStore(claim, self.node());
                throw new IOException(lacking);
            }
            return whileOpen(() -> replaceFiles(claim, self, groups, wallMicros));
        } catch (LogException | IllegalStateException | OutOfMemoryError e) {
            groups.clear();
            leaveStore(claim, self.node());
            throw new IOException(e instanceof RuntimeException ? e.getMessage() : "this process needs more heap", e);
        } finally {
            readErrors.isClaiming = false;
            groups.clear();
        }
    }

    /** A node without a replica may have set the best log of the store aside. */
    private void addOwnStore(FormerGroups groups, @Nullable ClusterRecord record) throws IOException {
        for (long cluster : groups.clusters()) {
            ReadLogs own = new ReadLogs();
            String unreadable = new FormerLogs(logs(), cluster).addStoreTo(own, false, true, record);
            own.all().forEach(groups::offer);
            if (!unreadable.isEmpty() && readErrors.insistsOnLog()) {
                throw new IOException(unreadable);
            }
        }
    }

    /**
     * Returns whether only a copy has the most advanced store. It first tries to write the backup
     * that the other node has not written, for the next claimant.
     */
    private boolean needsCopiedStore(Claim claim, FormerGroups groups, String node) throws IOException {
        FormerGroups.Copy copy = groups.store();
        ClusterRecord former = claim.former();
        // A sealed replica lacks nothing.
        if (copy == null || former == null || (claim.fromReplica() && claim.replica() == null)) {
            return false;
        }
        boolean isOfFormer = copy.cluster() == former.cluster();
        if (isOfFormer ? !copy.end().isAheadOf(storeOf(claim)) : storeOf(claim).index() > 0) {
            return false;
        }
        Best best = bestIfReadable(former).orElse(null);
        if (best != null) {
            ClusterRecord.Saved saved = best.saved();
            Parking.Log end = new Parking.Log(0, saved.term(), saved.index(), List.of());
            boolean isChosen = followsLogs(best, former)
                    || (!isOfFormer && (best.isFinal() || watched().isImported(best.name())));
            if (!groups.isAhead(copy, saved.cluster(), end) || (isChosen && !claim.fromReplica())) {
                return false;
            }
            // An old disk image that has elected itself has a later term, but not these writes.
            if (copy.cluster() == saved.cluster() && storeIn(copy.frozen()).revision() < best.revision()) {
                return false;
            }
        }
        // No claimant looks for a new backup of an earlier cluster.
        return !isOfFormer
                || !saveFromHeap(() -> saveBesideRecord(
                        new Backup(headOf(storeIn(copy.frozen()), copy.cluster(), node), List.of(copy.frozen()))));
    }

    private static Store storeIn(FrozenGroup state) {
        SessionTable sessions = new SessionTable();
        Store store = new Store(sessions);
        new GroupReplay(store, sessions).read(state.content(), state.index(), state.term());
        return store;
    }

    /**
     * A shared folder may show the file of another machine late. A store that has arrived need not
     * be the best one, as it may come from an old disk image.
     */
    private String whyNotFound(Claim claim, FormerGroups.@Nullable Copy copy, long given) throws IOException {
        ClusterRecord former = claim.former();
        if (former == null || given <= storeOf(claim).index()) {
            return "";
        }
        if (copy != null && copy.cluster() == former.cluster() && copy.end().index() >= given) {
            return "";
        }
        Best best = watched().best(former).orElse(null);
        boolean isFound = best != null
                && (watched().isImported(best.name())
                        || endOf(best.saved(), former).index() >= given
                        || (best.saved().cluster() == former.cluster()
                                && watched().hasSiblingUpTo(best.name(), given)));
        return isFound
                ? ""
                : "another node has more of the store, and its backup is not in the arbiter of this node: give both"
                        + " the same arbiter, or stop that node to give its store up";
    }

    private static Parking.Log endOf(ClusterRecord.@Nullable Saved backup, ClusterRecord in) {
        return backup == null || backup.cluster() != in.cluster()
                ? Parking.Log.NONE
                : new Parking.Log(0, backup.term(), backup.index(), List.of());
    }

    private static Backup.Head headOf(Store store, long cluster, String node) {
        Instant now = Instant.ofEpochMilli(System.currentTimeMillis());
        return new Backup.Head(cluster, node, now, false, GroupLogs.foundedIn(store));
    }

    private Built replaceFiles(Claim claim, ReplicaAddress self, FormerGroups groups, long wallMicros)
            throws IOException {
        boolean mayReturn =
                directory.standing() instanceof Standing.Initialised && !GenerationNote.isRestored(directory.note());
        if (mayReturn) {
            directory.noteClaim();
        }
        try {
            return claim.fromReplica() && groups.store() == null && !hasBetterBackup(claim)
                    ? fromReplica(claim, self, groups, wallMicros)
                    : fromBackup(claim, self, groups, wallMicros);
        } finally {
            if (mayReturn && !(directory.standing() instanceof Standing.Initialised)) {
                directory.takeBack(any -> true);
            }
        }
    }

    /** Returns the backups for work that may leave some out, but must not hang. */
    private TransientBackups watched() {
        return Objects.requireNonNull(backups).insisting(() -> false);
    }

    private TransientBackups toContinueFrom() {
        TransientBackups all = Objects.requireNonNull(backups);
        return readErrors.isClaiming ? all.insisting(readErrors::insistsOnBackup) : all;
    }

    /**
     * Saves the closed log of the store for the next claimant. That may have less, or have set its
     * replica aside for a cluster that this node has won and then taken with it.
     */
    void leaveStore(Claim claim, String node) {
        ClusterRecord former = claim.former();
        if (claim.replica() != null && former != null) {
            leaveLogs(former.cluster(), node, false);
        }
    }

    /**
     * Saves the logs of groups that did not run before a claim, as after a restart without a
     * majority. A node that stops during its claim writes no last backup.
     */
    void leaveIdleGroups(Claim claim, String node) {
        ClusterRecord former = claim.former();
        GenerationNote note = directory.note();
        if (former != null
                && note != null
                && note.isRecorded()
                && hasIdleGroups()
                && isBackupReadable(former.cluster())) {
            leaveLogs(former.cluster(), node, true);
        }
    }

    private boolean hasIdleGroups() {
        try {
            return directory.groups().stream()
                    .anyMatch(each -> !each.equals(Coordination.STORE) && !leftGroups.contains(each));
        } catch (LogException reportedByTheBuild) {
            return false;
        }
    }

    /**
     * Saves the state of the running store, whose log ends there, and of these running groups.
     *
     * @param isAhead whether to write it also where the record is missing, and no claimant looks
     */
    boolean saveRunning(Backup all, Parking.Log end, List<String> groups, boolean isAhead) {
        boolean isSaved = saveFromHeap(() -> isAhead ? saveAhead(all) : saveBesideRecord(all));
        left = isSaved ? end : left;
        leftGroups = isSaved ? groups : List.of();
        return isSaved;
    }

    /** A backup inherits the groups that it misses, unless the one before it is unreadable. */
    boolean wouldHideBackup(Backup next) {
        return next.head().missing().stream().anyMatch(each -> next.group(each) == null)
                && !isBackupReadable(next.head().clusterId());
    }

    private boolean isBackupReadable(long cluster) {
        try {
            watched().latest(cluster);
            return true;
        } catch (IOException awaitedByTheClaim) {
            return false;
        }
    }

    /** Returns whether the disk takes a write, and hangs if that does. */
    boolean takesWrite() {
        Path folder = directory.folder();
        if (folder == null) {
            return true;
        }
        Path name = folder.resolve(".probe-" + UUID.randomUUID());
        try (FileChannel file = FileChannel.open(name, CREATE_NEW, WRITE, DELETE_ON_CLOSE)) {
            file.write(ByteBuffer.allocate(1));
            file.force(true);
            return true;
        } catch (IOException e) {
            LOG.error("the disk takes no write, so this node claims nothing: reason={}", FileErrors.text(e));
            return false;
        }
    }

    private boolean leaveLogs(long cluster, String node, boolean withGroups) {
        try {
            return directory.whileOpen(() -> directory.standing() instanceof Standing.Initialised own
                    && own.clusterId() == cluster
                    && saveLog(own, node, withGroups));
        } catch (RuntimeException | OutOfMemoryError e) {
            LOG.error("the store of this node cannot be saved for another claimant: reason={}", e.getMessage());
            return false;
        }
    }

    private boolean saveLog(Standing.Initialised own, String node, boolean withGroups) {
        ReplicaIdentity identity = new ReplicaIdentity(own.clusterId(), own.replicaId());
        try (SegmentedLog files = logs().open(Coordination.STORE, identity)) {
            Parking.Log end =
                    new Parking.Log(own.replicaId(), files.term(files.lastIndex()), files.lastIndex(), List.of());
            if (withGroups || !end.equals(left)) {
                SessionTable sessions = new SessionTable();
                Store store = new Store(sessions);
                FrozenGroup state = new GroupReplay(store, sessions)
                        .freeze(files, meta -> files.snapshots().open(meta).chunks());
                Supplier<Backup.Head> head = () -> headOf(store, own.clusterId(), node);
                if (withGroups) {
                    return saveWithGroups(head, state, store);
                }
                left = saveForNext(new Backup(head.get(), List.of(state))) ? end : left;
            }
            return end.equals(left);
        }
    }

    /** Leaves out the largest group until the others fit. */
    private boolean saveWithGroups(Supplier<Backup.Head> head, FrozenGroup state, Store store) {
        long cluster = head.get().clusterId();
        FormerGroups groups = new FormerGroups(List.of(cluster), directory.folder());
        Spool parts = Spool.of(state.content(), directory.folder());
        try {
            new FormerLogs(logs(), cluster).offerTo(groups, any -> {
                hasUnreadLog = true;
                return false;
            });
            groups.removeIf(each -> GroupLogs.isReplaced(each, store, cluster));
            for (GroupLogs.State given :
                    BackupCollector.givenLogs(store, cluster).values()) {
                groups.offer(Objects.requireNonNull(given.frozen()), cluster, 0, "the store");
            }
            while (!groups.all().isEmpty()) {
                if (saveForNext(groups.addTo(new Backup(head.get(), List.of(state.with(parts)))))) {
                    return true;
                }
                String largest = Collections.max(
                                groups.all(),
                                Comparator.comparingLong(each -> each.parts().bytes()))
                        .name();
                hasLeftOut = true;
                LOG.error("the backup leaves a group out, whose log stays in {}: group={}", place(), largest);
                groups.removeIf(each -> each.name().equals(largest));
            }
            return false;
        } finally {
            parts.clear();
            groups.clear();
        }
    }

    /** The claim itself needs no such backup, so it goes on if the write hangs. */
    private boolean saveForNext(Backup store) {
        return await(() -> saveOnce(store));
    }

    private boolean await(Callable<Boolean> saving) {
        try {
            return writer.await(saving);
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    private boolean saveOnce(Backup store) {
        try {
            save(watched(), store, false, store.head().clusterId(), bytes -> writer.progress());
            return true;
        } catch (IOException e) {
            notSaved(false, FileErrors.text(e));
            return false;
        }
    }

    void notSaved(boolean isFinal, String reason) {
        LOG.error(
                "{}backup failed, so the store stays in {}: reason={}",
                isFinal ? "final " : "",
                directory.place(),
                reason);
    }

    /** Returns whether a claimant finds it. None looks into a folder that has no record. */
    private boolean saveBesideRecord(Backup all) throws IOException {
        return watched().hasRecord() && saveOnce(all);
    }

    /** An arbiter that was emptied looks like a missing mount, and must get the last writes. */
    private boolean saveAhead(Backup all) throws IOException {
        TransientBackups place = watched();
        try {
            Written written =
                    ahead.saveScheduled(place, () -> place.save(all, all.head().clusterId(), _ -> writer.progress()));
            logWritten(place, written, all);
        } catch (IOException e) {
            LOG.warn("this node stops, and has no backup beside the record yet: reason={}", FileErrors.text(e));
            return false;
        }
        return place.hasRecord();
    }

    private boolean saveFromHeap(Callable<Boolean> saving) {
        try {
            return await(saving);
        } catch (RuntimeException | OutOfMemoryError e) {
            LOG.error("the store of this node cannot be saved for the next cluster: reason={}", e.getMessage());
            return false;
        }
    }

    private boolean hasBetterBackup(Claim claim) throws IOException {
        ReplicaFacts own = claim.replica();
        ClusterRecord former = claim.former();
        Best best = own == null ? null : bestIfReadable(former).orElse(null);
        if (own == null || former == null || best == null) {
            return false;
        }
        // The log may come from an old disk image that has elected itself.
        return claim.prefers(best.saved())
                || (best.saved().cluster() == former.cluster()
                        && own.version() < best.revision()
                        && (own.appliedIndex() == own.lastIndex() || lastRevision(own, former) < best.revision()));
    }

    /** Returns the revision of the store after all entries of the closed log. */
    private long lastRevision(ReplicaFacts own, ClusterRecord in) {
        try (SegmentedLog files = logs().open(Coordination.STORE, new ReplicaIdentity(in.cluster(), own.replica()))) {
            return FormerLogs.revisionAt(files, files.lastIndex());
        }
    }

    /** A claim that has a log of the store needs no backup. */
    private Optional<Best> bestIfReadable(@Nullable ClusterRecord former) throws IOException {
        try {
            return toContinueFrom().best(former);
        } catch (IOException e) {
            readErrors.throwIfRecent(e);
            LOG.warn("the replica continues, as no backup can be compared with it: reason={}", e.getMessage());
            return Optional.empty();
        }
    }

    private Built fromReplica(Claim claim, ReplicaAddress self, FormerGroups groups, long wallMicros)
            throws IOException {
        GenerationNote before = directory.note();
        leaveStore(claim, self.node());
        LatestBackup backup = groupsOfBackup(claim);
        ClusterRecovery.Recovered done =
                recover(claim, self, new ClusterRecovery.Sources(backup, groups, true, readErrors::isFatal));
        GenerationNote.Kind kind = before == null ? GenerationNote.Kind.RECORDED : before.kind();
        if (kind == GenerationNote.Kind.SEALED) {
            // The replica was sealed after the final backup, which alone says what is current.
            List<String> outdated =
                    backup == null ? done.groups() : backup.summary().head().missing();
            return new Built(null, true, lossOfGroups("the replica of " + self.node(), outdated), wallMicros);
        }
        String loss = kind == GenerationNote.Kind.RESTORED
                ? "what an admin has restored or recovered on " + self.node()
                : "the replica of " + self.node()
                        + (done.newest().equals(Instant.EPOCH)
                                ? ""
                                : ", whose last entry was written at " + done.newest());
        LOG.warn("a cluster is built that may lack the newest writes: from={} files={}", loss, done.keptIn());
        return new Built(null, true, loss, wallMicros);
    }

    private ClusterRecovery.Recovered recover(Claim claim, ReplicaAddress self, ClusterRecovery.Sources sources) {
        GenerationNote note = claim.note();
        directory.nextNote(note);
        try {
            NewCluster next = new NewCluster(note.cluster(), directory::successorDisk, log);
            ClusterRecovery.Recovered done = ClusterRecovery.recover(
                            directory, next, self, ofSettings.max(claim.quiet()), sources)
                    .recovered();
            deleteOldAside();
            return done;
        } finally {
            directory.nextNote(GenerationNote.RESTORED);
        }
    }

    /** This node may lack a group of an application, or have an old log of it. */
    private @Nullable LatestBackup groupsOfBackup(Claim claim) throws IOException {
        if (backups == null || !(directory.standing() instanceof Standing.Initialised own)) {
            return null;
        }
        ClusterRecord former = claim.former();
        ClusterRecord.Saved named = former == null || claim.replica() == null ? null : former.backup();
        try {
            Optional<LatestBackup> found = toContinueFrom().latest(own.clusterId());
            // A young cluster has only the backup of an earlier one.
            return (found.isPresent() || named == null
                            ? found
                            : toContinueFrom().latest(named))
                    .orElse(null);
        } catch (IOException e) {
            readErrors.throwIfRecent(e);
            LOG.warn("groups continue only from their logs, as no backup can be read: reason={}", e.getMessage());
            return null;
        }
    }

    /** With a copy of another node's store, the backup gives only groups of applications. */
    private Built fromBackup(Claim claim, ReplicaAddress self, FormerGroups groups, long wallMicros)
            throws IOException {
        ClusterRecord former = claim.former();
        FormerGroups.Copy copy = groups.store();
        Optional<Best> found = copy == null ? usable(former) : bestIfReadable(former);
        if (copy == null && found.isEmpty() && former != null && !former.hasBegunEmpty()) {
            // The backups may still be on their way, and those of an empty store would replace
            // them.
            throw new IOException(whyNoBackup(former) + ", or delete the record to "
                    + (former.sourceMillis() == 0 ? "begin with an empty store" : "continue from the newest backup"));
        }
        Best ofStore = copy == null ? found.orElse(null) : null;
        Origin origin = new Origin(wallMicros, found.map(Best::name).orElse(""), ofStore != null && ofStore.isFinal());
        boolean isFirst = copy == null && found.isEmpty() && claim.mayBeginEmpty();
        if (former != null) {
            addOwnLogs(groups, former, ofStore);
        }
        Acceptance alone = new Acceptance(self.node(), claim.note().cluster(), List.of(self), origin);
        setAside(
                "This node has no more of the store than " + (copy == null ? "the newest backup" : copy.origin())
                        + ", from which it continues",
                true);
        accept(alone);
        directory.note(claim.note());
        createLogs(alone, self.node(), isFirst ? QuietTimes.NONE : ofSettings.max(claim.quiet()), groups);
        if (copy != null) {
            LOG.warn("a cluster is built that may lack the newest writes: from={}", copy.origin());
            return new Built(null, true, copy.origin(), wallMicros);
        }
        return new Built(found.map(Best::saved).orElse(null), false, logOrigin(origin, found, isFirst), wallMicros);
    }

    private String whyNoBackup(ClusterRecord former) {
        TransientBackups all = Objects.requireNonNull(backups);
        ClusterRecord.Saved named = former.backup();
        if (named != null) {
            return "the backup " + all.locate(named.file()) + " is missing, and there is no other: put it back";
        }
        String advice = ", and has left no backup: start one of its instances with its files, ";
        String place = all.locate(all.prefix() + "import.backup");
        return former.sourceMillis() == 0
                ? "the last cluster has brought its store from elsewhere" + advice + "copy a backup to " + place
                : "the last cluster was restored from the backup of " + Instant.ofEpochMilli(former.sourceMillis())
                        + ", which has replaced all others" + advice + "repeat the restore, copy that backup to "
                        + place;
    }

    /** Also removes the logs that do not count beside this backup. */
    private void addOwnLogs(FormerGroups groups, ClusterRecord former, @Nullable Best backup) {
        for (long cluster : groups.clusters()) {
            new FormerLogs(logs(), cluster).offerTo(groups, readErrors::isFatal);
        }
        if (backup != null) {
            boolean followsLogs = followsLogs(backup, former);
            groups.removeIf(each ->
                    followsLogs || (backup.isFinal() && !backup.missing().contains(each.name())));
        }
    }

    /** An operator has brought or chosen such a backup, or nodes of milestone 4 have written it. */
    private boolean followsLogs(Best backup, ClusterRecord former) {
        long writer = backup.saved().cluster();
        return !backup.saved().equals(former.backup())
                && (former.state() == ClusterRecord.State.CLOSED
                        || Objects.requireNonNull(backups).isImported(backup.name())
                        || (writer != former.cluster() && !former.isOver(writer)));
    }

    private <T> T whileOpen(Callable<T> work) throws IOException {
        try {
            return directory.whileOpen(() -> {
                try {
                    return work.call();
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                } catch (RuntimeException e) {
                    throw e;
                } catch (Exception e) {
                    throw new IllegalStateException(e);
                }
            });
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /** Deletes the files of the node. Waits for a founding that is under way. */
    void discard() {
        directory.whileOpen(() -> {
            directory.discard();
            return true;
        });
    }

    private void createLogs(Acceptance acceptance, String node, QuietTimes quiet, @Nullable FormerGroups groups)
            throws IOException {
        Origin origin = Objects.requireNonNull(acceptance.origin());
        TransientBackups folder = origin.backup().isEmpty() ? null : backups;
        if (folder == null && !origin.backup().isEmpty()) {
            throw new IOException("the cluster continues from " + origin.backup() + ", but backup.dir is empty");
        }
        if (folder != null && groups != null) {
            // Several founders must come to one store, which then cannot learn of a further group.
            toContinueFrom()
                    .offerSiblings(
                            origin.backup(),
                            origin.isFinal() || acceptance.replicas().size() > 1,
                            groups);
        }
        new TransientFounding(
                        acceptance.clusterId(),
                        acceptance.replicas(),
                        origin.startMicros(),
                        folder == null ? null : () -> folder.open(origin.backup()),
                        origin.isFinal(),
                        quiet)
                .found(directory, log, acceptance.replicaOf(node), groups, mostBytes);
    }

    /** Returns where the cluster comes from, if it may lack acknowledged writes; else empty. */
    private String logOrigin(Origin origin, Optional<Best> found, boolean isFirst) {
        Optional<Best> used = found.filter(each -> each.name().equals(origin.backup()));
        List<String> outdated = used.map(Best::missing).orElse(List.of());
        if (!outdated.isEmpty()) {
            LOG.warn("the backup may lack writes of groups: groups={}", outdated);
        }
        if (origin.backup().isEmpty() && isFirst) {
            LOG.info("cluster founded with an empty store: backups={}", backups == null ? "off" : "none found");
            return "";
        } else if (origin.backup().isEmpty()) {
            LOG.warn("cluster founded with an empty store, so earlier writes are lost: backups=none found");
            return "an empty store, as the former cluster has left no backup";
        } else if (origin.isFinal()) {
            LOG.info("cluster founded from a final backup: file={}", origin.backup());
            return lossOfGroups("the backup " + origin.backup(), outdated);
        }
        Instant now = Instant.ofEpochMilli(origin.startMicros() / 1_000);
        LOG.warn(
                "cluster founded from a backup that is not final, so later writes are lost: file={} age={}",
                origin.backup(),
                used.map(each -> Duration.between(each.taken(), now).toSeconds() + " s")
                        .orElse("unknown"));
        return "the backup " + origin.backup();
    }

    private static String lossOfGroups(String origin, List<String> outdated) {
        return outdated.isEmpty()
                ? ""
                : origin + ", which has all of the store, but may lack writes of the groups "
                        + String.join(", ", outdated);
    }

    /** Stores the last backup of this node. */
    Written save(Backup last, boolean isFinal, long recorded, LongConsumer progress) throws IOException {
        TransientBackups all = Objects.requireNonNull(backups);
        Written written = save(all, last, isFinal, recorded, progress);
        ahead.giveWayTo(written, all);
        return written;
    }

    private static Written save(
            TransientBackups all, Backup last, boolean isFinal, long recorded, LongConsumer progress)
            throws IOException {
        Written written = all.save(last, recorded, progress);
        if (!isFinal) {
            logWritten(all, written, last);
        }
        return written;
    }

    private static void logWritten(TransientBackups all, Written written, Backup backup) {
        LOG.info(
                "backup written: file={} revision={}",
                all.locate(written.saved().file()),
                backup.revision());
    }

    /**
     * Saves the closed logs of the store and the groups. Returns whether the backup has all that
     * can be read, and others find it: a folder without a record may be an empty mount point.
     */
    boolean saveGroups(long cluster, String node) throws IOException {
        hasLeftOut = false;
        hasUnreadLog = false;
        boolean hasAll = leaveLogs(cluster, node, true) && !hasLeftOut;
        if (hasAll && !writer.await(() -> watched().hasRecord())) {
            LOG.error("the arbiter has no record, so other nodes may not find the logs of groups in its backup");
            return false;
        }
        return hasAll;
    }

    /** Returns whether that backup lacks a log that could not be read, whose files must stay. */
    boolean hasUnreadLog() {
        return hasUnreadLog;
    }

    /** The arbiter may have room for a part of that. The store comes first, as time is short. */
    boolean saveWhatFits(Backup failed) {
        Backup.Head head = failed.head();
        return failed.positions().size() > 1
                && leaveLogs(head.clusterId(), head.node(), false)
                && leaveLogs(head.clusterId(), head.node(), true);
    }

    /** Ends the cluster. Its backup is marked as final once the directory cannot serve. */
    void end(Written last, boolean isRecorded) {
        TransientBackups folder = Objects.requireNonNull(backups);
        directory.discard();
        try {
            if (!isRecorded) {
                folder.clusters().ended(last.saved().cluster());
            }
            folder.markFinal(last.saved().file());
        } catch (IOException e) {
            LOG.warn(
                    "the last backup is whole, but not marked as final: file={} reason={}",
                    last.saved().file(),
                    FileErrors.text(e));
        }
    }
}
