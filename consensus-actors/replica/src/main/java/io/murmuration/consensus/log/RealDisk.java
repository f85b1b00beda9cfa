package io.murmuration.consensus.log;

import io.murmuration.consensus.raft.DiskSpace;
import io.murmuration.security.PrivateFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A directory of the file system.
 *
 * <p>Reads and plain writes use {@link RandomAccessFile}: unlike a channel, it is not closed by an
 * interrupt, so any thread may read. Durable writes use a channel opened with DSYNC, which writes
 * and syncs in one system call. The file is filled with zeros before, so that its metadata does not
 * change.
 */
public final class RealDisk implements Disk {

    /**
     * A large file is synced in parts of this size. Durable writes of the log wait for the sync of
     * any file on their disk: some 90 ms for 64 MiB at once, and 2 ms for such a part.
     */
    static final int SYNC_BYTES = 1 << 20;

    /**
     * Linux caches a file in pieces as large as the writes that have filled it, and each synced
     * write handles a whole piece.
     */
    private static final int FILL_BYTES = 32 << 10;

    /**
     * Names that file systems and the macOS Finder create by themselves, and those that a crashed
     * JVM leaves in its working directory: it must be able to start again.
     */
    private static final Pattern OF_THE_SYSTEM = Pattern.compile("lost\\+found|\\.snapshot|\\.nfs[0-9a-f]+|\\.DS_Store"
            + "|(hs_err|replay)_pid\\d+\\.log|java_pid\\d+\\.hprof|core(\\.\\d+)?");

    private static final Object ANY_KEY = new Object();

    private final Path directory;
    private volatile @Nullable LockFile lock;

    /**
     * The segments and snapshots that this disk has found or made. One that is being written has
     * its key, as only there a copy in its place does harm. Keys of closed files may change.
     */
    private final Map<String, Object> used = new ConcurrentHashMap<>();

    private volatile String lostFile = "";

    /** Uses an existing directory. */
    public RealDisk(Path directory) {
        this.directory = directory;
    }

    /** Creates the directory durably if it is missing. Then other users cannot read its files. */
    public static RealDisk create(Path directory) throws IOException {
        Path absolute = directory.toAbsolutePath().normalize();
        Path missing = absolute;
        while (missing != null && !Files.exists(missing)) {
            missing = missing.getParent();
        }
        PrivateFiles.createFolder(absolute);
        for (Path made = absolute; made != null && !made.equals(missing); made = made.getParent()) {
            sync(made.getParent());
        }
        return new RealDisk(absolute);
    }

    @Override
    public String place() {
        return directory.toString();
    }

    @Override
    public List<String> list() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .filter(name -> !OF_THE_SYSTEM.matcher(name).matches())
                    .sorted()
                    .toList();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    @Override
    public File create(String name, long sizeBytes) throws IOException {
        Path path = directory.resolve(name);
        requireHeld();
        used.remove(name);
        Files.deleteIfExists(path);
        RealFile file = new RealFile(path, new RandomAccessFile(path.toFile(), "rw"));
        note(name);
        try {
            byte[] zeros = new byte[(int) Math.min(sizeBytes, FILL_BYTES)];
            for (long at = 0; at < sizeBytes; at += zeros.length) {
                file.write(at, zeros, 0, (int) Math.min(sizeBytes - at, zeros.length));
            }
            return file;
        } catch (IOException e) {
            file.close();
            throw e;
        }
    }

    @Override
    public File open(String name, boolean forWriting) throws IOException {
        Path path = directory.resolve(name);
        if (!Files.isRegularFile(path)) {
            throw new IOException(path + " is not a regular file");
        }
        return new RealFile(path, new RandomAccessFile(path.toFile(), forWriting ? "rw" : "r"));
    }

    @Override
    public void rename(String from, String to) throws IOException {
        requireHeld();
        used.remove(from);
        used.remove(to);
        Files.move(directory.resolve(from), directory.resolve(to), StandardCopyOption.ATOMIC_MOVE);
        note(to);
        // Callers sync the directory, once for several changes.
    }

    @Override
    public void delete(String name) throws IOException {
        requireHeld();
        used.remove(name);
        Files.delete(directory.resolve(name));
    }

    @Override
    public void syncDirectory() throws IOException {
        sync(directory);
    }

    @Override
    public synchronized boolean lock(String name) throws IOException {
        LockFile taken = LockFile.take(directory, name);
        if (taken != null) {
            lock = taken;
            list().forEach(this::note);
        }
        return taken != null;
    }

    @Override
    public synchronized long holdAs(long process) throws IOException {
        return lock == null ? 0 : lock.holdAs(process);
    }

    @Override
    public long freeBytes() throws IOException {
        // The second way reads the table of mounts, but tells an error from a full disk.
        long free = directory.toFile().getUsableSpace();
        return free > 0 ? free : Files.getFileStore(directory).getUsableSpace();
    }

    /** Opens no file, since an idle node does this every second. */
    @Override
    public DiskSpace space() throws IOException {
        long free = freeBytes();
        java.io.File[] files = directory.toFile().listFiles();
        if (files == null || free == Long.MAX_VALUE) {
            return Disk.super.space(); // which throws the reason why they cannot be listed
        }
        // Writes to a deleted or replaced file still succeed.
        used.keySet().stream().filter(this::isGone).findAny().ifPresent(name -> lostFile = name);
        long taken = 0;
        for (java.io.File file : files) {
            String name = file.getName();
            if (!name.equals(FileNames.LOCK) && !OF_THE_SYSTEM.matcher(name).matches() && file.isFile()) {
                taken += file.length();
            }
        }
        return new DiskSpace(free, taken);
    }

    private void note(String name) {
        if (FileNames.segmentNumber(name) > 0 || FileNames.isSnapshot(name)) {
            used.put(name, ANY_KEY);
        }
    }

    private Object keyOf(String name) throws IOException {
        Object key = Files.readAttributes(directory.resolve(name), BasicFileAttributes.class)
                .fileKey();
        return key == null ? ANY_KEY : key;
    }

    /** Another thread may delete or replace the file meanwhile, but forgets its key first. */
    @SuppressWarnings("ReferenceEquality") // ANY_KEY is a marker.
    private boolean isGone(String name) {
        Object known = used.get(name);
        try {
            Object key = keyOf(name);
            return known != null && known != ANY_KEY && !known.equals(key) && used.get(name) == known;
        } catch (NoSuchFileException deleted) {
            return known != null && used.containsKey(name) && Files.notExists(directory.resolve(name));
        } catch (IOException unknown) {
            return false; // the next write reports a disk that fails
        }
    }

    @Override
    public String lostFile() {
        return lostFile;
    }

    @Override
    public boolean isWritable() {
        return Files.isWritable(directory);
    }

    @Override
    public synchronized void close() throws IOException {
        LockFile held = lock;
        lock = null;
        if (held != null) {
            held.close();
        }
    }

    private static void sync(@Nullable Path directory) throws IOException {
        if (directory == null) {
            return;
        }
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    @Override
    public boolean hasLostLock() {
        LockFile held = lock;
        return held != null && held.isLost();
    }

    private void requireHeld() throws IOException {
        LockFile held = lock;
        if (held != null) {
            held.requireHeld();
        }
    }

    final class RealFile implements File {

        private final Path path;
        private final RandomAccessFile file;
        private @Nullable FileChannel durable;
        private long unsyncedBytes;

        RealFile(Path path, RandomAccessFile file) {
            this.path = path;
            this.file = file;
        }

        @Override
        public String name() {
            return String.valueOf(path.getFileName());
        }

        @Override
        public long sizeBytes() throws IOException {
            return file.length();
        }

        @Override
        public int read(long position, ByteBuffer into) throws IOException {
            byte[] array = into.hasArray() ? into.array() : new byte[into.remaining()];
            int offset = into.hasArray() ? into.arrayOffset() + into.position() : 0;
            int done = 0;
            int wanted = into.remaining();
            synchronized (file) {
                file.seek(position);
                while (done < wanted) {
                    int read = file.read(array, offset + done, wanted - done);
                    if (read < 0) {
                        break;
                    }
                    done += read;
                }
            }
            if (into.hasArray()) {
                into.position(into.position() + done);
            } else {
                into.put(array, 0, done);
            }
            return done;
        }

        @Override
        public void write(long position, ByteBuffer bytes) throws IOException {
            int length = bytes.remaining();
            if (bytes.hasArray()) {
                write(position, bytes.array(), bytes.arrayOffset() + bytes.position(), length);
                bytes.position(bytes.limit());
            } else {
                byte[] array = new byte[length];
                bytes.get(array);
                write(position, array, 0, length);
            }
        }

        private void write(long position, byte[] array, int offset, int length) throws IOException {
            requireHeld();
            if (unsyncedBytes >= SYNC_BYTES) {
                force();
            }
            synchronized (file) {
                file.seek(position);
                file.write(array, offset, length);
            }
            unsyncedBytes += length;
        }

        /** Returns how much the next sync has to write. */
        long unsyncedBytes() {
            return unsyncedBytes;
        }

        @Override
        public void writeDurably(long position, ByteBuffer bytes) throws IOException {
            requireHeld();
            FileChannel channel = durable;
            if (channel == null) {
                channel = FileChannel.open(path, StandardOpenOption.WRITE, StandardOpenOption.DSYNC);
                durable = channel;
                used.replace(name(), keyOf(name()));
            }
            long at = position;
            while (bytes.hasRemaining()) {
                at += channel.write(bytes, at);
            }
        }

        @Override
        public void truncate(long sizeBytes) throws IOException {
            requireHeld();
            synchronized (file) {
                file.setLength(sizeBytes);
            }
        }

        @Override
        public void force() throws IOException {
            file.getFD().sync();
            unsyncedBytes = 0;
        }

        @Override
        public void close() throws IOException {
            try {
                if (durable != null) {
                    used.replace(name(), ANY_KEY);
                    durable.close();
                }
            } finally {
                file.close();
            }
        }
    }
}
