package io.murmuration.consensus.internal.arbiter;

import io.murmuration.consensus.log.FileErrors;
import io.murmuration.consensus.log.RealDisk;
import io.murmuration.security.PrivateFiles;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An arbiter in a folder that the nodes share. It needs no locks and no links, only atomic renames.
 *
 * <pre>
 *   NAME                       a file
 *   NAME@record/head.VERSION   an empty file that names the version of a record
 *   NAME@record/text.VERSION   the bytes of that version
 *   FAMILY.RANDOM.tmp          a file that is being written
 *   FAMILY.RANDOM@new/         a record that is being created
 * </pre>
 *
 * <p>A swap writes its text, and renames the head. Only one rename finds its source. The first swap
 * renames a prepared subfolder into place. VERSION is a count of swaps and a random part. FAMILY is
 * a name up to its first dot, so that clusters in one folder leave each other's work alone.
 */
public final class FolderArbiter implements Arbiter {

    private static final Logger LOG = LoggerFactory.getLogger(FolderArbiter.class);

    private static final String RECORD = "@record";
    private static final String TEMPORARY = ".tmp";
    private static final String PREPARED = "@new";
    private static final String HEAD = "head.";
    private static final String TEXT = "text.";
    private static final Pattern VERSION = Pattern.compile("[0-9]{1,18}-[0-9a-f-]{36}");
    private static final Pattern UNFINISHED = Pattern.compile("[^.]*\\.[0-9a-f-]{36}(\\.tmp|@new)");
    private static final int BUFFER_BYTES = 64 << 10;
    private static final int READ_ATTEMPTS = 100;

    /** Young prepared records that are kept. They are small, and all nodes may test at once. */
    private static final int PREPARED_KEPT = 256;

    private final Path folder;
    private final Space space;
    private volatile boolean warnedOfSync;

    /** Measures a file system. */
    public interface Space {
        long freeBytes(Path folder) throws IOException;
    }

    /** Creates the arbiter. The first call that adds or lists something creates the folder. */
    public FolderArbiter(Path folder) {
        this(folder, at -> Files.getFileStore(at).getUsableSpace());
    }

    public FolderArbiter(Path folder, Space space) {
        this.space = space;
        this.folder = folder;
    }

    @Override
    public Optional<Stored> read(String record) throws IOException {
        Path home = folder.resolve(Arbiters.checkName(record) + RECORD);
        try {
            for (int attempt = 0; attempt < READ_ATTEMPTS; attempt++) {
                // During a swap, a listing may have no head, or one whose text is gone by now.
                Optional<String> version = headOf(namesIn(home));
                byte[] bytes = version.isEmpty() ? null : textOf(home, version.get());
                if (bytes != null) {
                    return Optional.of(new Stored(version.get(), bytes));
                }
            }
        } catch (NoSuchFileException missing) {
            if (Files.isSymbolicLink(folder) && !Files.exists(folder)) {
                throw failure("read", missing);
            }
            return Optional.empty();
        } catch (IOException e) {
            throw failure("read", e);
        }
        throw new IOException("the record " + home + " is damaged: stop all instances, and delete that folder");
    }

    private static byte @Nullable [] textOf(Path home, String version) throws IOException {
        try (InputStream in = Files.newInputStream(home.resolve(TEXT + version))) {
            byte[] bytes = new byte[Arbiters.RECORD_BYTES + 1];
            int length = in.readNBytes(bytes, 0, bytes.length);
            return length > Arbiters.RECORD_BYTES ? null : Arrays.copyOf(bytes, length);
        } catch (NoSuchFileException replaced) {
            return null;
        }
    }

    @Override
    public Optional<String> swap(String record, @Nullable String expected, byte[] bytes) throws IOException {
        if (expected == null) {
            return create(record, bytes, () -> true);
        }
        Arbiters.checkRecord(record, bytes);
        try {
            return replace(folder.resolve(record + RECORD), expected, bytes);
        } catch (IOException e) {
            throw failure("written", e);
        }
    }

    /** Something that must be true of the folder. */
    public interface Condition {
        boolean holds() throws IOException;
    }

    /**
     * Creates a record if there is none, and the condition holds. That is asked once the record is
     * prepared, so a volume that is mounted later does not get it.
     */
    public Optional<String> create(String record, byte[] bytes, Condition condition) throws IOException {
        Arbiters.checkRecord(record, bytes);
        try {
            return putInPlace(record, bytes, condition);
        } catch (IOException e) {
            throw failure("written", e);
        }
    }

    private Optional<String> putInPlace(String record, byte[] bytes, Condition condition) throws IOException {
        PrivateFiles.createFolder(folder);
        delete(Leftover.abandoned(leftovers(PREPARED), record, PREPARED_KEPT), record, PREPARED);
        String version = versionAfter(0);
        Path home = folder.resolve(record + RECORD);
        Path prepared = Files.createDirectory(unfinished(record, PREPARED));
        try {
            writeText(prepared, version, bytes);
            Files.createFile(prepared.resolve(HEAD + version));
            sync(prepared);
            if (!condition.holds()) {
                return Optional.empty();
            }
            try {
                Files.move(prepared, home, StandardCopyOption.ATOMIC_MOVE);
            } catch (IOException e) {
                // The JDK has no class for the error of a target that is not empty.
                if (Files.isDirectory(home)) {
                    return Optional.empty();
                }
                throw e;
            }
        } finally {
            discard(prepared);
        }
        sync(folder);
        return Optional.of(version);
    }

    private Optional<String> replace(Path home, String expected, byte[] bytes) throws IOException {
        if (!VERSION.matcher(expected).matches() || Files.notExists(home.resolve(HEAD + expected))) {
            // Java also says that of a path below a file.
            if (Files.isRegularFile(folder)) {
                throw new NotDirectoryException(folder.toString());
            }
            return Optional.empty();
        }
        String version = versionAfter(countOf(expected));
        try {
            writeText(home, version, bytes);
        } catch (NoSuchFileException refused) {
            // A faster swap has deleted the text.
            return Optional.empty();
        }
        sync(home);
        boolean done = true;
        try {
            Files.move(home.resolve(HEAD + expected), home.resolve(HEAD + version), StandardCopyOption.ATOMIC_MOVE);
        } catch (NoSuchFileException refused) {
            // A network file system also says so when it has repeated a rename that was done.
            done = false;
        }
        sync(home);
        deleteFormerTexts(home);
        return done ? Optional.of(version) : Optional.empty();
    }

    private static void writeText(Path home, String version, byte[] bytes) throws IOException {
        Path text = home.resolve(TEXT + version);
        try {
            Files.write(text, bytes, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
            force(text);
        } catch (IOException e) {
            discard(text);
            throw e;
        }
    }

    /** Deletes the texts that no head can name again. One with a higher count may still win. */
    private static void deleteFormerTexts(Path home) throws IOException {
        List<String> names = namesIn(home);
        headOf(names).ifPresent(head -> {
            for (String version : versionsOf(names, TEXT)) {
                if (countOf(version) <= countOf(head) && !version.equals(head)) {
                    discard(home.resolve(TEXT + version));
                }
            }
        });
    }

    private static Optional<String> headOf(List<String> names) {
        return versionsOf(names, HEAD).stream().max(Comparator.comparingLong(FolderArbiter::countOf));
    }

    private static List<String> versionsOf(List<String> names, String kind) {
        return names.stream()
                .filter(name -> name.startsWith(kind))
                .map(name -> name.substring(kind.length()))
                .filter(VERSION.asMatchPredicate())
                .toList();
    }

    private static String versionAfter(long count) {
        return (count + 1) + "-" + UUID.randomUUID();
    }

    private static long countOf(String version) {
        return Long.parseLong(version.substring(0, version.indexOf('-')));
    }

    @Override
    public void put(String file, Content content) throws IOException {
        Path temporary = unfinished(Arbiters.checkName(file), TEMPORARY);
        try {
            PrivateFiles.createFolder(folder);
            delete(Leftover.abandoned(leftovers(TEMPORARY), file, Leftover.FILES_KEPT), file, TEMPORARY);
            try (OutputStream out = new BufferedOutputStream(
                    Files.newOutputStream(temporary, StandardOpenOption.CREATE_NEW), BUFFER_BYTES)) {
                content.writeTo(out);
            }
            force(temporary);
            Files.move(temporary, folder.resolve(file), StandardCopyOption.ATOMIC_MOVE);
            sync(folder);
        } catch (IOException e) {
            throw failure("written", e);
        } finally {
            discard(temporary);
        }
    }

    /**
     * Deletes the unfinished files of a name's family that have stopped growing, and returns their
     * size. A writer that has only stalled then fails, so this is for a folder that lacks room.
     */
    public long deleteStalled(String name) throws IOException {
        List<Path> stalled = Leftover.stalled(leftovers(TEMPORARY), name);
        long bytes = stalled.stream().mapToLong(each -> each.toFile().length()).sum();
        delete(stalled, name, TEMPORARY);
        return bytes;
    }

    public long sizeOf(String file) throws IOException {
        return Files.size(folder.resolve(Arbiters.checkName(file)));
    }

    public long freeBytes() throws IOException {
        return space.freeBytes(folder);
    }

    @Override
    public InputStream get(String file) throws IOException {
        try {
            return new BufferedInputStream(
                    Files.newInputStream(folder.resolve(Arbiters.checkName(file))), BUFFER_BYTES);
        } catch (NoSuchFileException missing) {
            throw missing;
        } catch (IOException e) {
            throw failure("read", e);
        }
    }

    @Override
    public void delete(String file) throws IOException {
        try {
            if (Files.deleteIfExists(folder.resolve(Arbiters.checkName(file)))) {
                sync(folder);
            }
        } catch (IOException e) {
            throw failure("written", e);
        }
    }

    @Override
    public List<String> list(String prefix) throws IOException {
        try {
            PrivateFiles.createFolder(folder);
            return namesIn(folder).stream()
                    .filter(name -> name.startsWith(prefix) && !name.endsWith(RECORD))
                    .filter(UNFINISHED.asMatchPredicate().negate())
                    .toList();
        } catch (IOException e) {
            throw failure("created or read", e);
        }
    }

    @Override
    public String locate(String file) {
        return folder.resolve(file).toString();
    }

    @Override
    public void close() {
        // No file stays open between calls.
    }

    @Override
    public String toString() {
        return folder.toString();
    }

    private Path unfinished(String name, String kind) {
        return folder.resolve(Leftover.familyOf(name) + "." + UUID.randomUUID() + kind);
    }

    private List<Leftover<Path>> leftovers(String kind) throws IOException {
        List<Leftover<Path>> all = new ArrayList<>();
        for (String each : namesIn(folder)) {
            if (each.endsWith(kind) && UNFINISHED.matcher(each).matches()) {
                Path path = folder.resolve(each);
                all.add(new Leftover<>(path, each, path.toFile().lastModified()));
            }
        }
        return all;
    }

    private void delete(List<Path> leftovers, String name, String kind) {
        for (Path abandoned : leftovers) {
            // After this rename, a stalled writer cannot put a half deleted record in place.
            Path taken = unfinished(name, kind);
            if (abandoned.toFile().renameTo(taken.toFile())) {
                discard(taken);
            }
        }
    }

    /** Deletes a file or a prepared record, if it exists. A later call deletes what stays. */
    private static void discard(Path path) {
        try {
            if (Files.isDirectory(path)) {
                for (String name : namesIn(path)) {
                    Files.deleteIfExists(path.resolve(name));
                }
            }
            if (Files.exists(path)) {
                Files.delete(path);
            }
        } catch (NoSuchFileException gone) {
            // Another node was faster.
        } catch (IOException e) {
            LOG.warn("a file that is no longer needed was not deleted: reason={}", FileErrors.text(e));
        }
    }

    private static List<String> namesIn(Path directory) throws IOException {
        List<String> names = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            files.forEach(file -> names.add(String.valueOf(file.getFileName())));
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
        names.sort(Comparator.naturalOrder());
        return names;
    }

    private static void force(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.force(true);
        }
    }

    /** Some network file systems refuse this. Their server has stored a change when it answers. */
    private void sync(Path directory) throws IOException {
        try {
            new RealDisk(directory).syncDirectory();
        } catch (IOException e) {
            if (e instanceof ClosedByInterruptException || FileErrors.isFull(e)) {
                throw e;
            }
            if (!warnedOfSync) {
                warnedOfSync = true;
                LOG.warn("the backup folder cannot be synced: folder={} reason={}", folder, FileErrors.text(e));
            }
        }
    }

    private IOException failure(String verb, IOException cause) {
        String advice = FileErrors.isFull(cause)
                ? "give it more space"
                : "mount it, and let this process read, create, rename and delete files there";
        return new IOException(
                "the backup folder " + folder + " cannot be " + verb + " (" + FileErrors.text(cause) + "): " + advice,
                cause);
    }
}
