package io.murmuration.consensus.log;

import io.murmuration.security.internal.Daemons;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HexFormat;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The lock of a directory, which this process holds.
 *
 * <p>A process loses its POSIX lock when it closes any descriptor of the file, as a service does
 * that archives its own folder. The holder therefore takes the lock again and again, and notes its
 * pid in the file. The next process is refused while that one has this very file open, which Linux
 * shows in {@code /proc}. If it cannot see that process, as from another container, it first gives
 * it the time to take the lock again. A holder that was paused for longer finds the note of its
 * successor, and {@link #requireHeld} fails from then on. It also fails once the file is deleted or
 * replaced, since the next process would lock another file.
 *
 * <p>The JDK takes no lock that it believes to have. So the holder goes back and forth between two
 * bytes, and releases one only when it has the other. The next process needs both.
 *
 * <p>The file has the note of {@link #holdAs}, if there is one, a line with the pid, and a line
 * that says where the pid counts. Earlier releases wrote only the first, or the first two.
 */
final class LockFile implements AutoCloseable {

    /**
     * A system property for each directory that this process has locked, which all its class
     * loaders see. A second attempt must fail before it opens the lock file, since closing that
     * file would release the first lock.
     */
    private static final String LOCKED = "murmuration.locked.";

    private static final Path PROCESSES = Path.of("/proc");
    private static final Path BOOT_ID = PROCESSES.resolve("sys/kernel/random/boot_id");
    private static final Pattern PID = Pattern.compile("\npid (\\d{1,18})\n(?:in (.*)\n)?");
    private static final int MAX_NOTE_BYTES = 256;

    private static final long RENEWAL_MILLIS = 250;
    private static final long DOUBT_MILLIS = 4 * RENEWAL_MILLIS;

    /** A write relies on a look at the file for this long. No other node starts that quickly. */
    private static final long TRUST_NANOS = 10_000_000;

    /** The boot and the namespace in which the pid of this process counts; empty = unknown. */
    private static final String PID_SPACE = pidSpace();

    private final Path path;
    private final String property;

    /** Unlike a channel, it is not closed by an interrupt. */
    private final RandomAccessFile file;

    /** What the file contains after {@link #close}; null if this process has not changed it. */
    private @Nullable String left;

    /** The content of the file after the last write of this process. */
    private String written = "";

    /** What identifies the locked file; null if the file system does not tell. */
    private @Nullable Object fileKey;

    private @Nullable FileLock held;
    private boolean isClosed;
    private volatile boolean isLost;
    private volatile long lookedNanos = System.nanoTime();

    private LockFile(Path path, String property) throws IOException {
        this.path = path;
        this.property = property;
        file = new RandomAccessFile(path.toFile(), "rw");
    }

    /** Takes the lock; returns null if it has another holder, in this process or in another. */
    static @Nullable LockFile take(Path directory, String name) throws IOException {
        Path real = directory.toRealPath();
        String property = LOCKED + real;
        if (System.getProperties().putIfAbsent(property, "") != null) {
            return null;
        }
        LockFile lock = null;
        boolean taken = false;
        try {
            lock = new LockFile(directory.resolve(name), property);
            taken = lock.tryLock(isBelowLocked(real));
            return taken ? lock : null;
        } finally {
            if (lock == null) {
                System.getProperties().remove(property);
            } else if (!taken) {
                lock.close();
            }
        }
    }

    private static String pidSpace() {
        try {
            return Files.readAllLines(BOOT_ID).get(0) + " " + Files.readSymbolicLink(PROCESSES.resolve("self/ns/pid"));
        } catch (IOException notLinux) {
            return "";
        }
    }

    private static boolean isBelowLocked(Path directory) {
        Path parent = directory.getParent();
        return parent != null && (System.getProperty(LOCKED + parent) != null || isBelowLocked(parent));
    }

    /** @param hasWaited whether the lock of a directory above has given the former holder time */
    private synchronized boolean tryLock(boolean hasWaited) throws IOException {
        if (!takeBothBytes()) {
            return false;
        }
        String found = read();
        Former former = former(found);
        if (former == Former.UNSEEN && !hasWaited) {
            Objects.requireNonNull(held).release();
            pause(DOUBT_MILLIS);
            return tryLock(true);
        } else if (former == Former.RUNNING) {
            return false;
        }
        fileKey = keyAtPath();
        left = firstLine(found);
        write(left + pidLine());
        Daemons.start("murmuration-directory-lock", this::keep);
        return true;
    }

    /** Keeps the first byte if both are free. */
    private boolean takeBothBytes() throws IOException {
        try {
            held = file.getChannel().tryLock(0, 1, false);
            try (FileLock second = held == null ? null : file.getChannel().tryLock(1, 1, false)) {
                return second != null;
            }
        } catch (OverlappingFileLockException e) {
            return false; // other code in this process has locked the file
        }
    }

    /** Waits for that time, or until the file is closed. An interrupt does not shorten it. */
    private synchronized void pause(long millis) {
        boolean interrupted = false;
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        while (!isClosed && end - System.nanoTime() > 0) {
            try {
                TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void keep() {
        for (pause(RENEWAL_MILLIS); !isClosed && !isLost; pause(RENEWAL_MILLIS)) {
            try {
                renew();
            } catch (IOException | OverlappingFileLockException e) {
                // The next round tries again, and the log reports a disk that fails.
            }
        }
    }

    private @Nullable Object keyAtPath() throws IOException {
        return Files.readAttributes(path, BasicFileAttributes.class).fileKey();
    }

    private boolean isAtPath() throws IOException {
        try {
            return Objects.equals(fileKey, keyAtPath());
        } catch (NoSuchFileException deleted) {
            return false;
        }
    }

    private void renew() throws IOException {
        FileLock former = Objects.requireNonNull(held);
        FileLock other = file.getChannel().tryLock(1 - former.position(), 1, false);
        if (other != null) {
            held = other;
            former.release();
        }
        look();
    }

    private synchronized void look() throws IOException {
        if (!isClosed && !isLost) {
            long now = System.nanoTime();
            String found = read();
            isLost = (!found.equals(written) && PID.matcher(found).find()) || !isAtPath();
            lookedNanos = now;
        }
    }

    boolean isLost() {
        return isLost;
    }

    /** Throws if another process has taken the directory, or is free to. */
    void requireHeld() throws IOException {
        if (System.nanoTime() - lookedNanos > TRUST_NANOS) {
            look();
        }
        if (isLost) {
            throw new IOException("another process has taken " + path
                    + ", or the file was deleted: make sure that no other node uses the directory, and start again");
        }
    }

    /** What is known of the process that the file names. */
    private enum Former {
        RUNNING,
        GONE,
        /** If it runs, it takes the lock again. */
        UNSEEN
    }

    private Former former(String note) {
        Matcher line = PID.matcher(note);
        if (!line.find()) {
            return Former.GONE;
        }
        long pid = Long.parseLong(line.group(1));
        String space = line.group(2);
        Former ifHidden = space == null ? Former.GONE : Former.UNSEEN;
        Former ifNotFound = PID_SPACE.equals(space) && !PID_SPACE.isEmpty() ? Former.GONE : ifHidden;
        if (pid == ProcessHandle.current().pid()) {
            return ifNotFound; // a container gives its process the same pid at each start
        }
        try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(PROCESSES.resolve(pid + "/fd"))) {
            for (Path descriptor : descriptors) {
                if (isThisFile(descriptor)) {
                    return Former.RUNNING;
                }
            }
            return ifNotFound;
        } catch (NoSuchFileException e) {
            return ifNotFound;
        } catch (IOException | DirectoryIteratorException e) {
            return ifHidden; // the process is of another user
        }
    }

    private boolean isThisFile(Path descriptor) {
        try {
            // The name comes first: other files may be on a file system that does not respond.
            return Files.readSymbolicLink(descriptor).endsWith(String.valueOf(path.getFileName()))
                    && Files.isSameFile(descriptor, path);
        } catch (IOException e) {
            return false; // it was closed meanwhile
        }
    }

    /**
     * See {@link Disk#holdAs}. The note names its holder, the file and the boot of its machine. So
     * it is void in a copy, whose original may still be locked. Only Linux names its boots.
     */
    synchronized long holdAs(long process) throws IOException {
        if (!Files.isReadable(BOOT_ID)) {
            return 0;
        }
        String place = " " + fileKey + " " + Files.readAllLines(BOOT_ID).get(0);
        String note = firstLine(read());
        left = "";
        write(HexFormat.of().toHexDigits(process) + place + pidLine());
        boolean same = fileKey != null && note.matches("[0-9a-f]{16}" + Pattern.quote(place));
        return same ? HexFormat.fromHexDigitsToLong(note, 0, 16) : 0;
    }

    /** Returns the first line, cut so that the line with the pid can be read behind it. */
    private static String firstLine(String text) {
        int end = text.indexOf('\n');
        return text.substring(
                0,
                Math.min(
                        end < 0 ? text.length() : end,
                        MAX_NOTE_BYTES - pidLine().length()));
    }

    private static String pidLine() {
        return "\npid " + ProcessHandle.current().pid() + "\nin " + PID_SPACE + "\n";
    }

    private String read() throws IOException {
        byte[] bytes = new byte[MAX_NOTE_BYTES];
        file.seek(0);
        return new String(bytes, 0, Math.max(0, file.read(bytes)), StandardCharsets.ISO_8859_1);
    }

    /** Overwrites in place, which needs no new space once the file has a note. */
    private void write(String text) throws IOException {
        try {
            file.seek(0);
            file.write(text.getBytes(StandardCharsets.ISO_8859_1));
            file.setLength(text.length());
        } catch (IOException e) {
            // A node must start on a full disk, to free it. The POSIX lock holds without the note,
            // and the log reports a disk that fails.
        }
        written = read();
    }

    @Override
    public synchronized void close() throws IOException {
        isClosed = true;
        notifyAll();
        try (file) {
            if (left != null && !isLost) {
                write(left);
            }
        } finally {
            System.getProperties().remove(property);
        }
    }
}
