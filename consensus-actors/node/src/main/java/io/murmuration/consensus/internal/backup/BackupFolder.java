package io.murmuration.consensus.internal.backup;

import io.murmuration.consensus.Backup;
import io.murmuration.consensus.Backup.Summary;
import io.murmuration.consensus.log.RealDisk;
import io.murmuration.security.PrivateFiles;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/**
 * The newest backups of one cluster, in files {@code murmuration-CLUSTER-TIME.backup}. Other files
 * in the folder are ignored.
 */
public final class BackupFolder implements BackupPlace {

    private static final String END = ".backup";
    private static final String TEMPORARY = ".tmp";
    static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmssSSS'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    private final Path folder;
    private final long clusterId;
    private final String begin;
    private final int kept;

    /**
     * Creates the folder's representation without reading it.
     *
     * @param kept how many files are kept, at least 1
     */
    public BackupFolder(Path folder, long clusterId, int kept) {
        this.folder = folder;
        this.clusterId = clusterId;
        begin = "murmuration-" + Long.toHexString(clusterId) + "-";
        this.kept = kept;
    }

    @Override
    public Optional<Instant> newest() throws IOException {
        List<Path> files = files(END);
        return files.isEmpty() ? Optional.empty() : Optional.of(taken(files.get(files.size() - 1), END));
    }

    /** Returns the backup that was taken last. */
    public Optional<LatestBackup> latest() throws IOException {
        List<Path> files = files(END);
        if (files.isEmpty()) {
            return Optional.empty();
        }
        Path file = files.get(files.size() - 1);
        return LatestBackup.of(
                clusterId, file.toString(), () -> new BufferedInputStream(Files.newInputStream(file), 1 << 16));
    }

    /**
     * Writes a backup to a temporary file, reads it back, renames it, and deletes the oldest
     * backups beyond those to keep. Its name is the last in order, also if a clock was ahead
     * before.
     *
     * @return its file
     */
    @Override
    public String save(Backup backup) throws IOException {
        PrivateFiles.createFolder(folder);
        for (Path left : files(TEMPORARY)) {
            Files.delete(left);
        }
        Instant taken = backup.head().taken();
        String name = begin
                + TIME.format(newest().map(last -> last.plusMillis(1))
                        .filter(taken::isBefore)
                        .orElse(taken));
        Path temporary = folder.resolve(name + TEMPORARY);
        FormerGroups inherited = Rotation.copies();
        try {
            List<Path> before = files(END);
            writeChecked(
                    before.isEmpty()
                            ? backup
                            : Rotation.inheriting(
                                    backup, () -> Files.newInputStream(before.get(before.size() - 1)), inherited),
                    temporary,
                    bytes -> {});
            Path file = folder.resolve(name + END);
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
            new RealDisk(folder).syncDirectory();
            List<Path> all = files(END);
            List<Path> beyond = all.subList(0, Math.max(0, all.size() - kept));
            for (Path old : Rotation.surplus(beyond, backup, each -> () -> Files.newInputStream(each))) {
                Files.delete(old);
            }
            return file.toString();
        } finally {
            inherited.clear();
            Files.deleteIfExists(temporary);
        }
    }

    /** Writes a new file, and reads it back. Reports the numbers of bytes of both. */
    private static Summary writeChecked(Backup backup, Path file, LongConsumer progress) throws IOException {
        Summary written = write(backup, file, progress);
        try (InputStream in = new BufferedInputStream(reporting(Files.newInputStream(file), progress), 1 << 16)) {
            if (!Backup.verify(in).equals(written)) {
                throw new IOException(file + " reads back differently than it was written: check the disk");
            }
        }
        return written;
    }

    private static Summary write(Backup backup, Path file, LongConsumer progress) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            OutputStream out =
                    new BufferedOutputStream(reporting(Channels.newOutputStream(channel), progress), 1 << 16);
            Summary written = backup.writeTo(out);
            channel.force(true);
            return written;
        }
    }

    static InputStream reporting(InputStream file, LongConsumer progress) {
        return new FilterInputStream(file) {
            @Override
            public int read(byte[] bytes, int from, int length) throws IOException {
                int count = in.read(bytes, from, length);
                progress.accept(Math.max(0, count));
                return count;
            }
        };
    }

    static OutputStream reporting(OutputStream file, LongConsumer progress) {
        return new FilterOutputStream(file) {
            @Override
            public void write(byte[] bytes, int from, int length) throws IOException {
                out.write(bytes, from, length);
                progress.accept(length);
            }
        };
    }

    /** Returns this cluster's files, oldest first. */
    private List<Path> files(String end) throws IOException {
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        try (Stream<Path> there = Files.list(folder)) {
            return there.filter(file -> !taken(file, end).equals(Instant.MIN))
                    .sorted()
                    .toList();
        }
    }

    /** Returns the time in a file name; {@link Instant#MIN} if the file is not one of these. */
    private Instant taken(Path file, String end) {
        String name = String.valueOf(file.getFileName());
        if (!name.startsWith(begin) || !name.endsWith(end)) {
            return Instant.MIN;
        }
        try {
            return TIME.parse(name.substring(begin.length(), name.length() - end.length()), Instant::from);
        } catch (DateTimeParseException other) {
            return Instant.MIN;
        }
    }
}
