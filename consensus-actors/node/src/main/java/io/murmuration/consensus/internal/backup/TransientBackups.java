package io.murmuration.consensus.internal.backup;

import io.murmuration.consensus.Backup;
import io.murmuration.consensus.bootstrap.Arbitration;
import io.murmuration.consensus.bootstrap.ClusterRecord;
import io.murmuration.consensus.bootstrap.ClusterRecord.Saved;
import io.murmuration.consensus.bootstrap.GenerationNote;
import io.murmuration.consensus.group.Parking;
import io.murmuration.consensus.internal.arbiter.Arbiter;
import io.murmuration.consensus.internal.arbiter.Arbiters;
import io.murmuration.consensus.internal.arbiter.FolderArbiter;
import io.murmuration.consensus.internal.backup.BackupNames.Entry;
import io.murmuration.consensus.internal.backup.TransientFounding.Source;
import io.murmuration.consensus.log.FileErrors;
import io.murmuration.consensus.recovery.ClusterIdLineage;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The backups of all transient clusters of one name, in their arbiter. {@link BackupNames} has the
 * names of the files. Any number of nodes and threads may use it at once. All calls block.
 */
public final class TransientBackups {

    /**
     * The backup from which the next cluster continues.
     *
     * @param isFinal whether the store has acknowledged nothing after it
     * @param missing the groups of applications that may have gone on after it
     */
    public record Best(
            Saved saved,
            long revision,
            boolean isFinal,
            Instant taken,
            long bytes,
            boolean hasGroups,
            List<String> missing) {

        public String name() {
            return saved.file();
        }
    }

    /**
     * A backup that was just stored.
     *
     * @param surplus the backups that are no longer kept once the record names this one. They were
     *     listed before that swap, so they are in the place that has the record
     * @param isAstray whether the record of its cluster is missing there, as under a mount point
     */
    public record Written(Saved saved, List<String> surplus, boolean isAstray) {

        /** Returns this with a backup that goes, so that the newest of the surplus can stay. */
        public Written replacing(Saved former) {
            if (former.file().equals(saved.file())) {
                return this;
            }
            List<String> going = new ArrayList<>(surplus.subList(0, Math.max(0, surplus.size() - 1)));
            going.add(former.file());
            return new Written(saved, going, isAstray);
        }
    }

    private static final Logger LOG = LoggerFactory.getLogger(TransientBackups.class);
    private static final int BUFFER_BYTES = 1 << 16;
    private static final int SILENT_SECONDS = 15;

    private final Arbiter arbiter;
    private final BackupNames names;
    private final int kept;
    private final WatchedFiles watched;

    /** Null outside a recovery. */
    private final @Nullable BooleanSupplier insists;

    /** The backup that the record of this node's cluster has named last; null for none. */
    private volatile @Nullable Saved named;

    private volatile boolean expectsRecord;

    /** When the backup was taken that alone has the state of a restored cluster; 0 for none. */
    private volatile long sourceMillis;

    /** Says which clusters that restore has replaced. */
    private volatile LongPredicate isReplaced = _ -> false;

    /**
     * Creates the representation of the backups without reading them.
     *
     * @param cluster the name of the cluster; any text
     * @param kept how many backups are kept, at least 1
     */
    public TransientBackups(Arbiter arbiter, String cluster, int kept) {
        this(arbiter, new BackupNames(cluster), kept, new WatchedFiles(SILENT_SECONDS), null);
    }

    private TransientBackups(
            Arbiter arbiter, BackupNames names, int kept, WatchedFiles watched, @Nullable BooleanSupplier insists) {
        if (kept < 1) {
            throw new IllegalArgumentException("at least one backup must be kept, not " + kept);
        }
        this.arbiter = arbiter;
        this.names = names;
        this.kept = kept;
        this.watched = watched;
        this.insists = insists;
    }

    /**
     * Returns these backups for a recovery. A read error may pass, unlike damage. So while this
     * condition holds, it leaves no backup out, and throws an {@link IllegalStateException}. A read
     * that hangs is an error too, as other nodes wait for this one.
     */
    public TransientBackups insisting(BooleanSupplier condition) {
        TransientBackups view = new TransientBackups(arbiter, names, kept, watched, condition);
        view.named = named;
        view.expectsRecord = expectsRecord;
        view.restoredFrom(sourceMillis, isReplaced);
        return view;
    }

    /** Returns how the names of all files and records of this cluster name begin. */
    public String prefix() {
        return names.prefix();
    }

    public String locate(String name) {
        return arbiter.locate(name);
    }

    /**
     * Returns the backup that has most of the store, after reading and checking all of it. One that
     * is newer than the record's counts only if the record's cluster has written it, one whose
     * replica that continues, or a later one of milestone 4. None from before a restore counts.
     *
     * @param record null if there is none
     * @return empty if there is no backup
     * @throws IOException if the arbiter cannot be read, or that backup is damaged; the message
     *     says what to do
     */
    public Optional<Best> best(@Nullable ClusterRecord record) throws IOException {
        Set<String> there = list();
        Saved recorded = record == null ? null : record.backup();
        long recordedRevision = recorded == null
                ? -1
                : names.parse(recorded.file()).map(Entry::revision).orElse(-1L);
        List<Entry> all = written(there);
        all.addAll(imported(there));
        all.removeIf(each -> record != null && isGivenUp(each, record));
        all.sort(order(there).reversed());
        for (Entry each : all) {
            boolean counts = record == null || names.isImported(each.name()) || each.revision() <= recordedRevision;
            Backup.Summary summary =
                    counts ? verify(each.name()) : ofCluster(each.name(), Objects.requireNonNull(record));
            if (summary != null) {
                Backup.Group store = BackupReader.storeOf(summary);
                Saved saved = new Saved(each.name(), summary.head().clusterId(), store.term(), store.index());
                boolean isFinal = (record == null || clusters().follows(saved.cluster(), record.cluster()))
                        ? there.contains(BackupNames.mark(each.name()))
                        : record.isWhole() && saved.equals(recorded);
                LatestBackup found = checked(each.name(), summary);
                Map.Entry<String, LatestBackup> best =
                        isFinal ? Map.entry(each.name(), found) : mostAdvanced(each.name(), found, there);
                return Optional.of(describe(best.getKey(), best.getValue(), isFinal));
            }
        }
        return Optional.empty();
    }

    /** Only as an import is the restored backup taken alone, without the others of its cluster. */
    private boolean isGivenUp(Entry backup, ClusterRecord record) {
        Saved recorded = record.backup();
        if (record.sourceMillis() == 0 || (recorded != null && recorded.file().equals(backup.name()))) {
            return false;
        }
        boolean isSource = names.isImported(backup.name()) && backup.isTakenAt(record.sourceMillis());
        return !isSource && !isOf(other -> !record.isGivenUp(other), backup);
    }

    private boolean isOf(LongPredicate clusters, Entry backup) {
        try {
            return clusters.test(headOf(backup.name()).clusterId());
        } catch (IOException e) {
            LOG.warn("a backup that the record does not name is left out: reason={}", e.getMessage());
            return false;
        }
    }

    /** The last in this order never makes room. A restored backup follows what it has replaced. */
    private Comparator<Entry> orderToKeep(Set<String> there) {
        long source = sourceMillis;
        LongPredicate isLater = isReplaced.negate();
        Map<Entry, Integer> ranks = new HashMap<>();
        for (Entry each : source == 0 ? List.<Entry>of() : written(there)) {
            ranks.put(each, each.isTakenAt(source) ? 1 : isOf(isLater, each) ? 2 : 0);
        }
        return Comparator.comparing((Entry each) -> ranks.getOrDefault(each, 0)).thenComparing(order(there));
    }

    /**
     * Returns the backup from which the next one takes the groups that it misses. It is of its own
     * cluster, or that from which this has begun: any other may have what a person has given up.
     */
    private Optional<String> previous(Backup next, List<Entry> older, Set<String> there) {
        Optional<String> recorded = Optional.ofNullable(named).map(Saved::file);
        long own = next.head().clusterId();
        return older.stream()
                .sorted(order(there).reversed())
                .filter(each -> (recorded.isEmpty() && sourceMillis == 0)
                        || recorded.equals(Optional.of(each.name()))
                        || each.isTakenAt(sourceMillis)
                        || isOf(other -> ClusterIdLineage.areRelated(own, other), each))
                .map(Entry::name)
                .findFirst()
                .or(() -> recorded.filter(there::contains));
    }

    /** A cluster without a backup has also begun with the groups beside the recorded one. */
    private void offerOrigin(Backup.Head next, Set<String> there, FormerGroups groups) {
        Saved origin = named;
        if (origin != null && origin.cluster() != next.clusterId() && there.contains(origin.file())) {
            try {
                offerSiblings(origin.file(), headOf(origin.file()), next.missing()::contains, there, groups);
            } catch (IOException e) {
                LOG.warn("an earlier backup is left out: file={} reason={}", origin.file(), FileErrors.text(e));
            }
        }
    }

    private static Best describe(String name, LatestBackup backup, boolean isFinal) throws IOException {
        Backup.Head head = backup.summary().head();
        Saved saved = new Saved(
                name, head.clusterId(), backup.end().term(), backup.end().index());
        return new Best(
                saved,
                BackupReader.storeOf(backup.summary()).version(),
                isFinal,
                head.taken(),
                backup.summary().bytes(),
                backup.summary().groups().size() > 1,
                head.missing());
    }

    private LatestBackup checked(String name, Backup.Summary summary) throws IOException {
        Source source = () -> open(name);
        return new LatestBackup(locate(name), source, summary, LatestBackup.endOf(source, summary), groups -> {});
    }

    /** The name of a voter's last backup says what it had applied, and its log may go further. */
    private Map.Entry<String, LatestBackup> mostAdvanced(String name, LatestBackup newest, Set<String> there) {
        AtomicReference<Map.Entry<String, LatestBackup>> best = new AtomicReference<>(Map.entry(name, newest));
        long revision = names.parse(name).map(Entry::revision).orElse(0L);
        forEachSibling(name, newest.summary().head(), there, (other, head) -> {
            if (!head.current() && other.revision() <= revision) {
                LatestBackup found = checked(other.name(), verify(other.name()));
                if (!lacksWrites(found, newest)
                        && found.end()
                                .isAheadOf(Objects.requireNonNull(best.get())
                                        .getValue()
                                        .end())) {
                    best.set(Map.entry(other.name(), found));
                }
            }
        });
        return Objects.requireNonNull(best.get());
    }

    /** An old disk image that has elected itself ends in a later term all the same. */
    private static boolean lacksWrites(LatestBackup backup, LatestBackup other) throws IOException {
        Backup.Group own = BackupReader.storeOf(backup.summary());
        Backup.Group applied = BackupReader.storeOf(other.summary());
        long end = backup.end().index();
        return end < applied.index() || (end == own.index() && own.version() < applied.version());
    }

    /** Returns whether another backup of the same cluster has a log of the store that long. */
    public boolean hasSiblingUpTo(String name, long index) throws IOException {
        List<Long> ends = new ArrayList<>();
        forEachSibling(
                name,
                headOf(name),
                list(),
                (other, head) -> ends.add(
                        checked(other.name(), verify(other.name())).end().index()));
        return ends.stream().anyMatch(end -> end >= index);
    }

    private interface Sibling {
        void read(Entry backup, Backup.Head head) throws IOException;
    }

    /** Passes the other backups of the same cluster. One that an operator has brought has none. */
    private void forEachSibling(String name, Backup.Head head, Set<String> there, Sibling action) {
        for (Entry other : names.isImported(name) ? List.<Entry>of() : written(there)) {
            try {
                Backup.Head found = other.name().equals(name) ? null : headOf(other.name());
                if (found != null && found.clusterId() == head.clusterId()) {
                    action.read(other, found);
                }
            } catch (IOException e) {
                LOG.warn("an earlier backup is left out: file={} reason={}", other.name(), FileErrors.text(e));
            }
        }
    }

    /** Reads only the beginning of a backup, which no checksum has confirmed then. */
    public Backup.Head headOf(String name) throws IOException {
        try (InputStream in = open(name)) {
            return new BackupReader(in).head();
        }
    }

    /** Returns null for a backup that a later cluster outdates, or one that was never read back. */
    private Backup.@Nullable Summary ofCluster(String name, ClusterRecord record) throws IOException {
        Backup.Summary summary;
        try {
            summary = verify(name);
        } catch (IOException e) {
            LOG.warn("a backup that the record does not name is left out: reason={}", e.getMessage());
            return null;
        }
        long cluster = summary.head().clusterId();
        if (cluster != record.cluster() && record.isOver(cluster)) {
            // The replica may have had more than the backup whose name its claim has kept.
            Saved recorded = record.backup();
            boolean isOutdated = recorded != null && ClusterIdLineage.continues(recorded.cluster(), cluster);
            if (ClusterIdLineage.continues(record.cluster(), cluster) && !isOutdated) {
                return summary;
            }
            LOG.warn("a backup is left out, as a later cluster has begun without it: file={}", name);
            return null;
        }
        // The first record of a cluster of milestone 4 names no backup, and no former cluster.
        boolean isOrigin =
                record.backup() == null && !record.hasBegunEmpty() && clusters().follows(record.cluster(), cluster);
        if (cluster != record.cluster() && !isOrigin && !clusters().follows(cluster, record.cluster())) {
            if (recorded(record.cluster()) != record.cluster()) {
                throw new IOException("another node has founded a cluster meanwhile");
            }
            throw new IOException("the backup " + locate(name) + " is newer than the record, which does not know its"
                    + " cluster: move it away if it is of another store, or delete the record to continue from it");
        }
        return summary;
    }

    private List<Entry> imported(Set<String> there) throws IOException {
        List<Entry> all = new ArrayList<>();
        for (String name : there) {
            if (names.isImported(name)) {
                if (!names.isBackup(name)) {
                    throw new IOException("the backup '" + BackupNames.printable(name) + "' in " + arbiter
                            + " has an invalid name: use up to 240 letters, digits, dots, hyphens and underscores");
                }
                all.add(Entry.of(name, verify(name)));
            }
        }
        return all;
    }

    private Backup.Summary verify(String name) throws IOException {
        try (InputStream in = stream(name)) {
            Backup.Summary summary = Backup.verify(in);
            BackupReader.storeOf(summary);
            return summary;
        } catch (IOException e) {
            throw new IOException(
                    "the backup " + locate(name) + " cannot be used (" + FileErrors.text(e)
                            + "): repair it, or move it away to continue from the backup before it, without the writes"
                            + " since then",
                    e);
        }
    }

    /**
     * Opens a backup by the name that {@link #best} returned, on any node.
     *
     * @throws IOException also if the name is not that of a backup of this cluster name
     */
    public InputStream open(String name) throws IOException {
        check(name);
        try {
            return stream(name);
        } catch (IOException e) {
            throw new IOException(
                    "the backup " + locate(name) + " cannot be opened (" + FileErrors.text(e)
                            + "): give all instances the same backup folder, and let them read it",
                    e);
        }
    }

    /** Returns whether an operator has put this backup there, to get just its state. */
    public boolean isImported(String name) {
        return names.isImported(name);
    }

    /**
     * Offers the groups of the other backups of the same cluster. Voters that stop in an outage
     * write theirs at once, so none inherits from another.
     *
     * @param onlyMissing whether to offer only the groups that this backup misses
     */
    public void offerSiblings(String name, boolean onlyMissing, FormerGroups groups) throws IOException {
        Backup.Head head = headOf(name);
        if (!onlyMissing || !head.missing().isEmpty()) {
            offerSiblings(name, head, group -> !onlyMissing || head.missing().contains(group), list(), groups);
        }
    }

    private void offerSiblings(
            String name, Backup.Head head, Predicate<String> isWanted, Set<String> there, FormerGroups groups) {
        forEachSibling(name, head, there, (other, found) -> {
            if (!head.missing().isEmpty() || !head.current() || !found.current()) {
                groups.offer(() -> stream(other.name()), isWanted);
            }
        });
    }

    private InputStream stream(String name) throws IOException {
        try {
            InputStream file = new FilterInputStream(get(name)) {
                @Override
                public int read(byte[] bytes, int from, int length) throws IOException {
                    try {
                        return in.read(bytes, from, length);
                    } catch (IOException e) {
                        throw readError(name, e);
                    }
                }
            };
            return new BufferedInputStream(file, BUFFER_BYTES);
        } catch (IOException e) {
            throw readError(name, e);
        }
    }

    private InputStream get(String name) throws IOException {
        return insists == null ? arbiter.get(name) : watched.open(() -> arbiter.get(name));
    }

    private IOException readError(String name, IOException cause) {
        if (!(cause instanceof NoSuchFileException) && insists != null && insists.getAsBoolean()) {
            throw new IllegalStateException(
                    "the backup " + locate(name) + " may have later writes, and cannot be read ("
                            + FileErrors.text(cause) + "): move it away to recover without it",
                    cause);
        }
        return cause;
    }

    private void check(String name) throws IOException {
        if (!names.isBackup(name)) {
            throw new IOException("'" + BackupNames.printable(name) + "' is not the name of a backup of this cluster:"
                    + " give all instances the same cluster name");
        }
    }

    /** Returns whether a stored backup has the state of this one, and is still whole. */
    public boolean isSame(Saved stored, Backup backup) {
        if (stored.cluster() != backup.head().clusterId()
                || stored.index() != backup.store().index()) {
            return false;
        }
        try {
            return Set.copyOf(verify(stored.file()).groups()).equals(Set.copyOf(backup.positions()));
        } catch (IOException e) {
            LOG.warn(
                    "the newest backup cannot be read, so it is written again: file={} reason={}",
                    locate(stored.file()),
                    e.getCause() instanceof IOException cause ? FileErrors.text(cause) : e.getMessage());
            return false;
        }
    }

    /** Returns when a backup was taken, by its name; the epoch if that does not say. */
    public Instant timeOf(@Nullable Saved backup) {
        return backup == null
                ? Instant.EPOCH
                : names.parse(backup.file()).map(Entry::taken).orElse(Instant.EPOCH);
    }

    /** Returns the revision of the store in a backup; 0 if its name does not tell. */
    public long revisionOf(@Nullable Saved backup) {
        return backup == null
                ? 0
                : names.parse(backup.file()).map(Entry::revision).orElse(0L);
    }

    /** Returns the backup that has most of the store, if that cluster has written it. */
    public Optional<LatestBackup> latest(long cluster) throws IOException {
        Set<String> there = list();
        String name = written(there).stream().max(order(there)).map(Entry::name).orElse(null);
        if (name == null) {
            return Optional.empty();
        }
        return LatestBackup.of(cluster, locate(name), () -> open(name)).map(newest -> {
            Map.Entry<String, LatestBackup> best = mostAdvanced(name, newest, there);
            Backup.Head head = best.getValue().summary().head();
            return best.getValue().with(groups -> offerSiblings(best.getKey(), head, _ -> true, there, groups));
        });
    }

    /** Does the same for the cluster of a recorded backup. An import stands alone. */
    public Optional<LatestBackup> latest(Saved recorded) throws IOException {
        String name = recorded.file();
        if (!names.isImported(name)) {
            return latest(recorded.cluster());
        }
        return list().contains(name)
                ? LatestBackup.of(recorded.cluster(), locate(name), () -> open(name))
                : Optional.empty();
    }

    /** See {@link BackupPlace#find}. A backup that cannot be read keeps no other from being. */
    public List<FormerGroups.Copy> find(List<BackupPlace.Wanted> logs, @Nullable Path folder) throws IOException {
        Set<String> there = watched.await(this::list);
        logs.forEach(log -> log.searched().retainAll(there));
        List<Entry> all = written(there);
        all.sort(order(there).reversed());
        List<FormerGroups.Copy> found = new ArrayList<>();
        for (Entry each : all) {
            Map<String, BackupPlace.Wanted> missing = new TreeMap<>();
            logs.stream()
                    .filter(log -> !log.searched().contains(each.name()))
                    .forEach(log -> missing.put(log.group(), log));
            found.forEach(copy -> missing.remove(copy.name()));
            FormerGroups copies = new FormerGroups(List.of(), folder);
            try {
                if (!missing.isEmpty()
                        && headOf(each.name()).clusterId() == logs.get(0).cluster()) {
                    copies.offer(() -> stream(each.name()), missing::containsKey);
                }
            } catch (IOException e) {
                LOG.warn(
                        "a backup that may have the log of a group cannot be read: file={} reason={}",
                        each.name(),
                        FileErrors.text(e));
                continue;
            }
            copies.removeIf(copy -> {
                // A log with a later entry of the same term has all earlier ones (Log Matching).
                Parking.Log end =
                        Objects.requireNonNull(missing.get(copy.name())).end();
                return copy.end().term() != end.term() || end.isAheadOf(copy.end());
            });
            found.addAll(copies.all());
            found.forEach(copy -> missing.remove(copy.name()));
            missing.values().forEach(log -> log.searched().add(each.name()));
        }
        return found;
    }

    /** Returns the time of the backup with the highest revision. */
    public Optional<Instant> newest() throws IOException {
        Set<String> there = list();
        // Those under a mount point must not put the next one off.
        return expectsRecord && !hasRecord()
                ? Optional.empty()
                : written(there).stream().max(order(there)).map(Entry::taken);
    }

    /**
     * Stores a backup, unless the arbiter has become that of another store, as by a late mount.
     *
     * @param recorded the cluster in the record as last read; 0 for none
     */
    public Written save(Backup backup, long recorded, LongConsumer progress) throws IOException {
        AtomicBoolean hasRecord = new AtomicBoolean();
        Written written =
                save(backup, () -> hasRecord.set(findsOwnRecord(backup.head().clusterId(), recorded)), progress);
        return new Written(written.saved(), written.surplus(), expectsRecord && !hasRecord.get());
    }

    /**
     * Stores a backup, and reads it back. If the arbiter is short of space, it keeps fewer.
     *
     * @param progress receives the numbers of bytes that it writes and reads
     */
    public Written save(Backup backup, LongConsumer progress) throws IOException {
        return save(backup, () -> {}, progress);
    }

    private interface Check {
        void run() throws IOException;
    }

    private Written save(Backup backup, Check place, LongConsumer progress) throws IOException {
        Set<String> there = list();
        place.run();
        String name = names.of(backup);
        List<Entry> older = written(there);
        older.removeIf(
                each -> each.revision() > backup.revision() || each.name().equals(name));
        older.sort(orderToKeep(there));
        FormerGroups inherited = Rotation.copies();
        List<String> missing = backup.head().missing();
        if (!missing.isEmpty()) {
            // A node that has left the store saves its groups beside an earlier revision.
            forEachSibling(name, backup.head(), there, (other, head) -> {
                if (!head.current() && !head.node().equals(backup.head().node())) {
                    inherited.offer(() -> stream(other.name()), missing::contains);
                }
            });
            offerOrigin(backup.head(), there, inherited);
        }
        Backup whole = (missing.isEmpty() ? Optional.<String>empty() : previous(backup, older, there))
                .map(last -> Rotation.inheriting(backup, () -> stream(last), inherited))
                .orElse(backup);
        List<Entry> spared = backup.head().current() ? List.of() : lastOfOthers(older, name, backup);
        // The newest stays in the list, as it never makes room.
        older.subList(0, Math.max(0, older.size() - 1)).removeAll(spared);
        makeRoom(older, false);
        try {
            put(name, whole, older, place, progress);
        } catch (IOException e) {
            if (isFull(e)) {
                makeRoom(older, true);
            }
            throw e;
        } finally {
            inherited.clear();
        }
        Backup.Group store = backup.store();
        List<String> beyond = older.subList(0, Math.max(0, older.size() + 1 - kept)).stream()
                .filter(each -> !spared.contains(each))
                .map(Entry::name)
                .toList();
        return new Written(
                new Saved(name, backup.head().clusterId(), store.term(), store.index()),
                Rotation.surplus(beyond, backup, each -> () -> stream(each)),
                false);
    }

    /**
     * Returns the last backups of other voters, unless the store has gone beyond them. Their logs
     * may have writes that neither their names nor this backup show.
     */
    private List<Entry> lastOfOthers(List<Entry> older, String name, Backup next) {
        List<Entry> found = new ArrayList<>();
        Parking.Log applied =
                new Parking.Log(0, next.store().term(), next.store().index(), List.of());
        Set<String> candidates = new TreeSet<>(older.stream().map(Entry::name).toList());
        forEachSibling(name, next.head(), candidates, (other, head) -> {
            if (!head.current()
                    && !head.node().equals(next.head().node())
                    && !applied.isAheadOf(
                            checked(other.name(), verify(other.name())).end())) {
                found.add(other);
            }
        });
        return found;
    }

    /** Proves that this node may write backups. A full arbiter is so for all nodes, and passes. */
    public void testFile() throws IOException {
        try {
            Arbiters.testFile(arbiter, names.testPrefix());
        } catch (IOException e) {
            if (!isFull(e)) {
                throw e;
            }
        }
    }

    /** Returns whether a write has failed for lack of space. */
    public static boolean isFull(IOException failure) {
        return FileErrors.isFull(failure)
                || String.valueOf(failure.getMessage()).contains("quota exceeded");
    }

    /** Throws beside another store, as the next claim would not know what to do with the backup. */
    private boolean findsOwnRecord(long cluster, long recorded) throws IOException {
        long now = recorded(0);
        if (now == 0 && areOfOthers(cluster)) {
            throw new IOException(arbiter + " has no record, and the backups of another store");
        } else if (now != 0 && now != cluster && now != recorded) {
            throw new IOException("the record in " + arbiter + " names another cluster now");
        }
        return now != 0;
    }

    /** Takes over what the node knows of the record and of a restore. */
    public void follow(Arbitration known) {
        ClusterRecord record = known.record();
        expectsRecord = known.expectsRecord();
        if (record != null && !known.isUnrecorded()) {
            recordNames(record.backup());
        }
        GenerationNote note = known.note();
        boolean isRestoring = note != null && note.sourceMillis() != 0;
        restoredFrom(known.sourceMillis(), isRestoring || record == null ? _ -> true : record::isGivenUp);
    }

    /** Notes which backup belongs to this node's store, in case the record gets lost. */
    public void recordNames(@Nullable Saved backup) {
        named = backup;
    }

    /** Notes when the backup was taken that a person has restored; 0 once there is a later one. */
    public void restoredFrom(long takenMillis, LongPredicate replaced) {
        isReplaced = replaced;
        sourceMillis = takenMillis;
    }

    /**
     * Returns whether there are backups, and nothing shows that a cluster continues them. Its own
     * would outrank and replace them. Where there is a record, that decides.
     */
    public boolean areOfOthers(long cluster) throws IOException {
        Set<String> there = list();
        String newest =
                written(there).stream().max(order(there)).map(Entry::name).orElse(null);
        Saved own = named;
        if (newest == null) {
            return there.stream().anyMatch(names::isImported)
                    && (own == null || !there.contains(own.file()))
                    && !clusters().names(cluster);
        } else if ((own != null && own.file().equals(newest)) || clusters().names(cluster)) {
            return false;
        }
        try (InputStream in = stream(newest)) {
            long writer = new BackupReader(in).head().clusterId();
            return !ClusterList.familyOf(writer).equals(ClusterList.familyOf(cluster));
        } catch (IOException e) {
            throw new IOException("the backup " + locate(newest) + " cannot be read: " + FileErrors.text(e), e);
        }
    }

    /** Swaps the record. The first is refused in a folder whose backups it would only replace. */
    public Optional<String> swapRecord(@Nullable String version, byte[] bytes) throws IOException {
        if (version == null && arbiter instanceof FolderArbiter folder) {
            ClusterRecord first = ClusterRecord.decode(bytes);
            return folder.create(
                    prefix() + "record", bytes, () -> !first.continuesNothing() || !areOfOthers(first.cluster()));
        }
        return arbiter.swap(prefix() + "record", version, bytes);
    }

    public boolean hasRecord() throws IOException {
        return recorded(0) != 0;
    }

    private long recorded(long ifMissing) throws IOException {
        return arbiter.read(prefix() + "record")
                .map(stored -> ClusterRecord.decode(stored.bytes()).cluster())
                .orElse(ifMissing);
    }

    /** A write to the arbiter has failed. If that is full, the next one finds more room. */
    public void failed(IOException failure) {
        if (isFull(failure)) {
            try {
                Set<String> there = list();
                List<Entry> all = written(there);
                all.sort(orderToKeep(there));
                String best = all.isEmpty() || all.getLast().isTakenAt(sourceMillis)
                        ? ""
                        : withLongestLog(all.getLast().name(), there);
                all.sort(Comparator.comparing(each -> each.name().equals(best)));
                makeRoom(all, true);
            } catch (IOException e) {
                failure.addSuppressed(e);
            }
        }
    }

    private String withLongestLog(String newest, Set<String> there) {
        try {
            return mostAdvanced(newest, checked(newest, verify(newest)), there).getKey();
        } catch (IOException roomIsStillNeeded) {
            return newest;
        }
    }

    /**
     * Deletes the leftovers of a folder and then its oldest backups, but never the newest, until
     * one of twice its size fits beside the record. A final backup that does not fit is not tried
     * again, and the store ends with it.
     *
     * @param failed whether a backup did not fit: then one is deleted in any case
     */
    private void makeRoom(List<Entry> older, boolean failed) {
        if (!(arbiter instanceof FolderArbiter folder)) {
            return;
        }
        try {
            long newest = older.isEmpty()
                    ? 0
                    : folder.sizeOf(older.get(older.size() - 1).name());
            // Some file systems show freed space only later.
            long missing = Math.max(failed ? 1 : 0, 2 * newest + Arbiters.RECORD_BYTES - folder.freeBytes());
            if (missing > 0 || older.isEmpty()) {
                missing -= folder.deleteStalled(names.prefix());
            }
            int before = older.size();
            while (missing > 0 && older.size() > 1) {
                missing -= folder.sizeOf(older.get(0).name());
                delete(older.remove(0).name());
            }
            if (older.size() < before) {
                LOG.warn(
                        "the backup folder is nearly full, so fewer backups are kept: folder={} deleted={} left={}"
                                + " advice=\"give it more space, or lower backup.keep\"",
                        arbiter,
                        before - older.size(),
                        older.size());
            }
        } catch (IOException e) {
            LOG.warn("old backups were not deleted: folder={} reason={}", arbiter, FileErrors.text(e));
        }
    }

    /** Deletes the oldest of these backups, unless it is the only one. */
    private boolean deleteOldest(List<Entry> older) throws IOException {
        if (older.size() < 2) {
            return false;
        }
        delete(older.remove(0).name());
        LOG.warn(
                "the arbiter is full, so fewer backups are kept: arbiter={} left={}"
                        + " advice=\"give it more space, or lower backup.keep\"",
                arbiter,
                older.size());
        return true;
    }

    private void put(String name, Backup backup, List<Entry> older, Check place, LongConsumer progress)
            throws IOException {
        List<Backup.Summary> written = new ArrayList<>();
        arbiter.put(name, new Arbiter.Content() {
            @Override
            public void writeTo(OutputStream file) throws IOException {
                if (arbiter instanceof FolderArbiter) {
                    // The unfinished file exists by now. A later mount hides it from its rename, so
                    // the backup can appear only in the folder that this check sees.
                    place.run();
                }
                OutputStream out = new BufferedOutputStream(BackupFolder.reporting(file, progress), BUFFER_BYTES);
                written.add(0, backup.writeTo(out));
                out.flush();
            }

            @Override
            public void sent() {
                progress.accept(0);
            }

            @Override
            public boolean makeRoom() throws IOException {
                progress.accept(0);
                return deleteOldest(older);
            }
        });
        try (InputStream in = new BufferedInputStream(BackupFolder.reporting(get(name), progress), BUFFER_BYTES)) {
            if (!Backup.verify(in).equals(written.get(0))) {
                throw new IOException(locate(name) + " reads back differently than it was written: check the disk");
            }
        } catch (IOException e) {
            arbiter.delete(name);
            throw e;
        }
    }

    /** Deletes the backups that are no longer kept. */
    public void deleteSurplus(Written written) {
        try {
            for (String name : written.surplus()) {
                delete(name);
            }
        } catch (IOException e) {
            LOG.warn("old backups were not deleted: arbiter={} reason={}", arbiter, FileErrors.text(e));
        }
    }

    private void delete(String name) throws IOException {
        arbiter.delete(BackupNames.mark(name));
        arbiter.delete(name);
    }

    /** Marks the last backup of a cluster. The mark counts only where there is no record. */
    public void markFinal(String name) throws IOException {
        arbiter.put(BackupNames.mark(name), out -> {});
    }

    /**
     * Deletes that mark, as a cluster continues from the backup.
     *
     * @throws IOException also if the name is not that of a backup of this cluster name
     */
    public void foundedFrom(String name) throws IOException {
        check(name);
        arbiter.delete(BackupNames.mark(name));
    }

    public OfferFiles offers() {
        return new OfferFiles(arbiter, names.prefix(), watched);
    }

    /** Lists a new cluster. One that has a record is listed only in the folder of that. */
    public void began(long cluster, boolean isRecorded) throws IOException {
        clusters().began(cluster, () -> !isRecorded || recorded(0) == cluster);
    }

    public ClusterList clusters() {
        return new ClusterList(arbiter, names.clusters());
    }

    /** The clocks of nodes differ, so the time decides only between equal states of the store. */
    private static Comparator<Entry> order(Set<String> there) {
        return Comparator.comparingLong(Entry::revision)
                .thenComparingLong(Entry::index)
                .thenComparing(each -> there.contains(BackupNames.mark(each.name())))
                .thenComparing(Entry::taken)
                .thenComparing(Entry::name);
    }

    private List<Entry> written(Set<String> there) {
        List<Entry> all = new ArrayList<>();
        there.forEach(name -> names.parse(name).ifPresent(all::add));
        return all;
    }

    private Set<String> list() throws IOException {
        return new TreeSet<>(arbiter.list(names.prefix()));
    }
}
