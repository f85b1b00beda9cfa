package io.murmuration.consensus.internal.backup;

import io.murmuration.consensus.Backup;
import io.murmuration.consensus.log.FileErrors;
import io.murmuration.consensus.log.RealDisk;
import io.murmuration.security.PrivateFiles;
import java.io.BufferedInputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The backups of all transient clusters of one name, in a folder that their nodes share. {@link
 * BackupNames} has the names of the files. Any number of nodes and threads may use the folder at
 * once. It needs no locks and no links, only a rename after which a file is whole. All calls block.
 *
 * <p>A backup is final while its mark exists. The last voter makes it before its process ends,
 * and founders wait for that end, so it never appears after a cluster was founded from the backup.
 */
public final class TransientBackups implements BackupPlace {

    /**
     * The backup from which the next cluster continues.
     *
     * @param name of its file, for {@link #open} and {@link #foundedFrom}; ASCII, up to 240 bytes
     * @param isFinal whether its cluster acknowledged nothing after it, and none was founded from
     *     it
     * @param taken by the wall clock of the node that wrote it
     */
    public record Best(String name, long revision, boolean isFinal, Instant taken) {}

    /** Stands for the end of the cluster before it, in the list of clusters. */
    private static final long ENDED = 0;

    private static final int CLUSTERS_KEPT = 1_000;
    private static final Logger LOG = LoggerFactory.getLogger(TransientBackups.class);

    /** A temporary file that has not changed for this long has no writer. */
    private static final Duration ABANDONED = Duration.ofHours(1);

    /** Younger leftovers that are kept: fewer nodes than this write backups at once. */
    private static final int LEFTOVERS = 4;

    private final Path folder;
    private final BackupNames names;
    private final int kept;
    private final LongSupplier freeBytes;
    private volatile boolean warnedOfSync;

    /**
     * Creates the folder's representation without reading it.
     *
     * @param cluster the name of the cluster; any text
     * @param kept how many backups are kept, at least 1
     */
    public TransientBackups(Path folder, String cluster, int kept) {
        this(folder, cluster, kept, () -> freeBytesIn(folder));
    }

    TransientBackups(Path folder, String cluster, int kept, LongSupplier freeBytes) {
        if (kept < 1) {
            throw new IllegalArgumentException("at least one backup must be kept, not " + kept);
        }
        this.folder = folder;
        this.names = new BackupNames(cluster);
        this.kept = kept;
        this.freeBytes = freeBytes;
    }

    /** A mounted bucket may report no size at all. */
    private static long freeBytesIn(Path folder) {
        File there = folder.toFile();
        return there.getTotalSpace() == 0 ? Long.MAX_VALUE : there.getUsableSpace();
    }

    /**
     * Creates, renames and deletes a file, as a backup does.
     *
     * @throws IOException if that fails; the message says what to do
     */
    public void checkWritable() throws IOException {
        Path first = folder.resolve(names.probe());
        Path second = folder.resolve(names.probe());
        try {
            PrivateFiles.createFolder(folder);
            try {
                Files.write(first, new byte[1], StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
                Files.move(first, second, StandardCopyOption.ATOMIC_MOVE);
                // The folder is not synced: the file is deleted at once.
            } finally {
                Files.deleteIfExists(first);
                Files.deleteIfExists(second);
            }
        } catch (IOException e) {
            throw new IOException(
                    "the backup folder " + folder + " cannot be written (" + FileErrors.text(e)
                            + "): let this process create, rename and delete files there, or choose another folder",
                    e);
        }
    }

    /**
     * Returns the backup with the highest revision, after reading and checking all of it. Creates
     * the folder if it is missing.
     *
     * @return empty if the folder has no backup of this name
     * @throws IOException if the folder cannot be read, or that backup is damaged; the message says
     *     what to do
     */
    public Optional<Best> best() throws IOException {
        Set<String> there = list();
        List<BackupNames.Entry> all = written(there);
        for (String name : there) {
            if (names.isImported(name)) {
                if (!names.isBackup(name)) {
                    throw new IOException("the backup '" + BackupNames.printable(name) + "' in " + folder
                            + " has an invalid name: use up to 240 letters, digits, dots, hyphens and underscores");
                }
                all.add(BackupNames.Entry.of(name, verify(name)));
            }
        }
        if (all.isEmpty()) {
            return Optional.empty();
        }
        String name = all.stream().max(order(there)).orElseThrow().name();
        Backup.Summary summary = verify(name);
        // The listing of a network file system may be out of date.
        boolean isFinal =
                there.contains(BackupNames.mark(name)) && Files.exists(folder.resolve(BackupNames.mark(name)));
        return Optional.of(new Best(
                name,
                BackupReader.storeOf(summary).version(),
                isFinal,
                summary.head().taken()));
    }

    /**
     * Checks that a process could load a backup, which would otherwise exhaust its heap.
     *
     * @param mostBytes of state that the heap holds
     * @throws IOException if the backup is larger; the message says what to do
     */
    public void checkFits(Best best, long mostBytes) throws IOException {
        Path file = folder.resolve(best.name());
        long bytes = Files.size(file);
        if (bytes > mostBytes) {
            throw new IOException("the backup " + file + " has " + bytes + " bytes, and the heap of this process holds "
                    + mostBytes + " at most: start the instances with a heap as large as that of the former ones");
        }
    }

    /** Returns the size of a backup that can be opened. */
    public long sizeOf(String name) throws IOException {
        open(name).close();
        return Files.size(folder.resolve(name));
    }

    private Backup.Summary verify(String name) throws IOException {
        try (InputStream in = stream(name)) {
            Backup.Summary summary = Backup.verify(in);
            BackupReader.storeOf(summary);
            return summary;
        } catch (IOException e) {
            throw new IOException(
                    "the backup " + folder.resolve(name) + " cannot be used (" + FileErrors.text(e)
                            + "): repair it, or move it out of the folder to continue from the backup before it,"
                            + " without the writes since then",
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
                    "the backup " + folder.resolve(name) + " cannot be opened (" + FileErrors.text(e)
                            + "): give all instances the same backup folder, and let them read it",
                    e);
        }
    }

    private InputStream stream(String name) throws IOException {
        return new BufferedInputStream(Files.newInputStream(folder.resolve(name)), 1 << 16);
    }

    /**
     * Records that a backup is no longer final. It is durable when this returns, and may be
     * repeated.
     *
     * @throws IOException also if the name is not that of a backup of this cluster name
     */
    public void foundedFrom(String name) throws IOException {
        check(name);
        try {
            Files.deleteIfExists(folder.resolve(BackupNames.mark(name)));
        } catch (IOException e) {
            throw new IOException(
                    "the backup " + folder.resolve(name) + " is still marked as final (" + FileErrors.text(e)
                            + "): let this process delete files in its folder",
                    e);
        }
        syncFolder();
    }

    private void check(String name) throws IOException {
        if (!names.isBackup(name)) {
            throw new IOException("'" + BackupNames.printable(name) + "' is not the name of a backup of this cluster:"
                    + " give all instances the same cluster name");
        }
    }

    @Override
    public Optional<Instant> newest() throws IOException {
        Set<String> there = list();
        return written(there).stream().max(order(there)).map(BackupNames.Entry::taken);
    }

    /**
     * Writes a backup to a temporary file, reads it back, renames it, and deletes those with the
     * lowest revisions beyond the number to keep. If space is short, it keeps fewer.
     *
     * @return its file
     */
    @Override
    public Path save(Backup backup) throws IOException {
        return save(backup, bytes -> {});
    }

    /** Does the same, and reports the numbers of bytes that it writes and reads back. */
    public Path save(Backup backup, LongConsumer progress) throws IOException {
        PrivateFiles.createFolder(folder);
        deleteLeftovers();
        makeRoom(false);
        Path temporary = folder.resolve(names.temporary());
        String name;
        try {
            name = names.of(BackupFolder.writeChecked(backup, temporary, progress));
            Files.move(temporary, folder.resolve(name), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            if (FileErrors.isFull(e) || String.valueOf(e.getMessage()).contains("quota exceeded")) {
                makeRoom(true);
            }
            throw e;
        } finally {
            Files.deleteIfExists(temporary);
        }
        syncFolder();
        deleteSurplus(name);
        return folder.resolve(name);
    }

    /** Records that the cluster has acknowledged nothing that this backup lacks, and never will. */
    public void markFinal(Path saved) throws IOException {
        Path mark = folder.resolve(BackupNames.mark(String.valueOf(saved.getFileName())));
        try (FileChannel channel = FileChannel.open(mark, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            channel.force(true);
        }
        syncFolder();
    }

    /** Records that a cluster began, unless that is known. Those before it are over. */
    public void began(long cluster) throws IOException {
        List<String> ids = clusters();
        if (!ids.contains(familyOf(cluster))) {
            ids.add(familyOf(cluster));
            store(ids);
        }
    }

    /** Returns the cluster that began last, even if it has ended. It is empty if none has begun. */
    public String latest() throws IOException {
        List<String> ids = clusters();
        ids.removeIf(familyOf(ENDED)::equals);
        return ids.isEmpty() ? "" : ids.get(ids.size() - 1);
    }

    /** Returns whether only that cluster can have begun since {@link #latest} returned this. */
    public boolean isNext(long cluster, String latest) throws IOException {
        String now = latest();
        return now.equals(latest) || now.equals(familyOf(cluster));
    }

    /** Records that a cluster is over. If another is the present one, it stays that. */
    public void ended(long cluster) throws IOException {
        List<String> ids = clusters();
        if (!ids.contains(familyOf(cluster))) {
            ids.add(ids.size() - (hasPresent(ids) ? 1 : 0), familyOf(cluster));
        } else if (ids.indexOf(familyOf(cluster)) < ids.size() - 1) {
            return;
        }
        if (ids.get(ids.size() - 1).equals(familyOf(cluster))) {
            ids.add(familyOf(ENDED));
        }
        store(ids);
    }

    private void store(List<String> ids) throws IOException {
        Path temporary = folder.resolve(names.temporary());
        try {
            List<String> latest = ids.subList(Math.max(0, ids.size() - CLUSTERS_KEPT), ids.size());
            Files.write(
                    temporary,
                    latest,
                    StandardOpenOption.CREATE_NEW,
                    StandardOpenOption.WRITE,
                    StandardOpenOption.SYNC);
            Files.move(temporary, folder.resolve(names.clusters()), StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(temporary);
        }
        syncFolder();
    }

    /** Records a cluster that no founder has recorded, unless another is the present one. */
    public void adopt(long cluster) throws IOException {
        if (!hasPresent(clusters())) {
            began(cluster);
        }
    }

    private static boolean hasPresent(List<String> ids) {
        return !ids.isEmpty() && !ids.get(ids.size() - 1).equals(familyOf(ENDED));
    }

    /** Returns whether that cluster has ended, or another one was founded after it. */
    public boolean isOver(long cluster) throws IOException {
        List<String> ids = clusters();
        int place = ids.indexOf(familyOf(cluster));
        return place >= 0 && place < ids.size() - 1;
    }

    /** Returns whether another cluster was founded after that one. */
    public boolean hasSuccessor(long cluster) throws IOException {
        List<String> ids = clusters();
        ids.removeIf(familyOf(ENDED)::equals);
        int place = ids.indexOf(familyOf(cluster));
        return place >= 0 && place < ids.size() - 1;
    }

    private List<String> clusters() throws IOException {
        try (InputStream in = Files.newInputStream(folder.resolve(names.clusters()))) {
            // The stream of Java 21 seeks in readNBytes without a buffer, which a pipe refuses.
            byte[] bytes = new byte[16 * CLUSTERS_KEPT];
            String text = new String(bytes, 0, in.readNBytes(bytes, 0, bytes.length), StandardCharsets.US_ASCII);
            return new ArrayList<>(
                    text.lines().filter(line -> line.matches("[0-9a-f]{1,8}")).toList());
        } catch (NoSuchFileException none) {
            return new ArrayList<>();
        }
    }

    /** A recovery at running nodes keeps the high half of the id. */
    private static String familyOf(long cluster) {
        return Long.toHexString(cluster >>> Integer.SIZE);
    }

    private void deleteSurplus(String saved) {
        try {
            Set<String> there = list();
            there.add(saved);
            List<BackupNames.Entry> all = written(there);
            all.sort(order(there));
            BackupNames.Entry best = all.get(all.size() - 1);
            if (all.stream().anyMatch(each -> each.name().equals(saved) && each.revision() < best.revision())) {
                LOG.warn(
                        "another backup has a higher revision, so the next cluster would continue from it:"
                                + " folder={} written={} other={}",
                        folder,
                        saved,
                        best.name());
            }
            for (BackupNames.Entry old : all.subList(0, Math.max(0, all.size() - kept))) {
                if (!old.name().equals(saved)) {
                    delete(old);
                }
            }
        } catch (IOException e) {
            LOG.warn("old backups were not deleted: folder={} reason={}", folder, FileErrors.text(e));
        }
    }

    /**
     * Deletes the oldest backups, but never the best, until one of twice its size fits. A final
     * backup can be tried only once, and the store ends with it.
     *
     * @param failed whether a backup did not fit: then one is deleted in any case
     */
    private void makeRoom(boolean failed) {
        try {
            Set<String> there = list();
            List<BackupNames.Entry> all = written(there);
            if (all.size() < 2) {
                return;
            }
            all.sort(order(there));
            long wanted = 2 * Files.size(folder.resolve(all.get(all.size() - 1).name()));
            // Some file systems show freed space only later.
            long missing = Math.max(failed ? 1 : 0, wanted - freeBytes.getAsLong());
            int deleted = 0;
            for (; missing > 0 && deleted < all.size() - 1; deleted++) {
                missing -= Files.size(folder.resolve(all.get(deleted).name()));
                delete(all.get(deleted));
            }
            if (deleted > 0) {
                LOG.warn(
                        "the backup folder is nearly full, so fewer backups are kept: folder={} deleted={} left={}"
                                + " advice=\"give it more space, or lower backup.keep\"",
                        folder,
                        deleted,
                        all.size() - deleted);
            }
        } catch (IOException e) {
            LOG.warn("old backups were not deleted: folder={} reason={}", folder, FileErrors.text(e));
        }
    }

    private void delete(BackupNames.Entry old) throws IOException {
        Files.deleteIfExists(folder.resolve(BackupNames.mark(old.name())));
        Files.deleteIfExists(folder.resolve(old.name()));
    }

    private record Leftover(String name, Instant changed) {}

    /** Deletes what crashed writers left. Those that still write have the newest files. */
    private void deleteLeftovers() {
        try {
            Set<String> there = list();
            List<Leftover> left = new ArrayList<>();
            for (String name : there) {
                if (names.isLeftover(name, there)) {
                    try {
                        left.add(new Leftover(
                                name,
                                Files.getLastModifiedTime(folder.resolve(name)).toInstant()));
                    } catch (NoSuchFileException renamed) {
                        // Its writer has finished.
                    }
                }
            }
            left.sort(Comparator.comparing(Leftover::changed).reversed());
            Instant abandoned = Instant.ofEpochMilli(System.currentTimeMillis()).minus(ABANDONED);
            int young = 0;
            for (Leftover each : left) {
                if (each.changed().isBefore(abandoned) || (names.isTemporary(each.name()) && ++young > LEFTOVERS)) {
                    Files.deleteIfExists(folder.resolve(each.name()));
                }
            }
        } catch (IOException e) {
            LOG.warn("unfinished backups were not deleted: folder={} reason={}", folder, FileErrors.text(e));
        }
    }

    /** Some network file systems refuse this. Their server has stored a change when it answers. */
    private void syncFolder() {
        try {
            new RealDisk(folder).syncDirectory();
        } catch (IOException e) {
            if (!warnedOfSync) {
                warnedOfSync = true;
                LOG.warn("the backup folder cannot be synced: folder={} reason={}", folder, FileErrors.text(e));
            }
        }
    }

    /** The clocks of nodes differ, so the time decides only between equal states of the store. */
    private static Comparator<BackupNames.Entry> order(Set<String> there) {
        return Comparator.comparingLong(BackupNames.Entry::revision)
                .thenComparingLong(BackupNames.Entry::index)
                .thenComparing(each -> there.contains(BackupNames.mark(each.name())))
                .thenComparing(BackupNames.Entry::taken)
                .thenComparing(BackupNames.Entry::name);
    }

    private List<BackupNames.Entry> written(Set<String> there) {
        List<BackupNames.Entry> all = new ArrayList<>();
        there.forEach(name -> names.parse(name).ifPresent(all::add));
        return all;
    }

    /** Returns the files of this cluster name. */
    private Set<String> list() throws IOException {
        Set<String> there = new TreeSet<>();
        try {
            PrivateFiles.createFolder(folder);
            try (DirectoryStream<Path> files = Files.newDirectoryStream(folder)) {
                files.forEach(file -> there.add(String.valueOf(file.getFileName())));
            } catch (DirectoryIteratorException e) {
                throw e.getCause();
            }
        } catch (IOException e) {
            throw new IOException(
                    "the backup folder " + folder + " cannot be created or read (" + FileErrors.text(e)
                            + "): mount it, and let this process read and write it",
                    e);
        }
        there.removeIf(name -> !names.isOurs(name));
        return there;
    }
}
