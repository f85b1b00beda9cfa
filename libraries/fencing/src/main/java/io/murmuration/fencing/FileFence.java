package io.murmuration.fencing;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Refuses work of a former lock holder on files. The highest token of each lock is in a folder,
 * which all processes that change the files share.
 *
 * <pre>{@code
 * try (FileFence.Permit permit = fence.enter(held.name(), held.token())) {
 *     Files.writeString(report, text);
 * }
 * }</pre>
 *
 * <p>While a permit is open, others with the same token may work, too. One with a higher token
 * waits, also for a process that is paused: its writes could not be stopped otherwise. The end of a
 * process closes its permits. The file system must support locks between all processes that share
 * the folder. Thread-safe.
 */
public final class FileFence {

    private static final Duration POLL = Duration.ofMillis(10);

    /** By the lock file: a process can lock a file only once. */
    private static final Map<Path, Gate> GATES = new ConcurrentHashMap<>();

    /** A system property for each locked file, which all class loaders of this process see. */
    private static final String LOCKED = "murmuration.locked.";

    private final Path folder;
    private final Duration patience;

    private FileFence(Path folder, Duration patience) {
        this.folder = folder;
        this.patience = patience;
    }

    /**
     * Returns a guard that keeps the tokens in {@code folder}, which is created if it is missing.
     *
     * @param patience how long to wait for holders with a lower token
     */
    public static FileFence in(Path folder, Duration patience) throws IOException {
        Files.createDirectories(folder);
        return new FileFence(folder.toRealPath(), patience);
    }

    /** Allows work under a token until it is closed. */
    @FunctionalInterface
    public interface Permit extends AutoCloseable {

        @Override
        void close() throws IOException;
    }

    /**
     * Begins to work under a token.
     *
     * @param name of the lock or election
     * @throws StaleTokenException if somebody with a higher token has worked since
     * @throws IOException if the tokens cannot be read or written, or if one with a lower token
     *     still works when the patience is over
     */
    public Permit enter(String name, long token) throws IOException, InterruptedException {
        String file = fileOf(name);
        Path lockFile = folder.resolve(file + ".lock");
        Gate gate = GATES.compute(lockFile, (lock, known) -> {
            Gate used = known == null ? new Gate(lock, folder.resolve(file)) : known;
            used.users++;
            return used;
        });
        try {
            gate.enter(name, token, System.nanoTime() + patience.toNanos());
        } catch (IOException | InterruptedException | RuntimeException e) {
            gate.forget();
            throw e;
        }
        return new OnePermit(gate);
    }

    /** Names that are not plain become a hash, so that no name leaves the folder. */
    private static String fileOf(String name) {
        if (name.matches("[a-z0-9][a-z0-9_-]{0,99}")) {
            return name;
        }
        try {
            MessageDigest hash = MessageDigest.getInstance("SHA-256");
            return "~" + HexFormat.of().formatHex(hash.digest(name.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private static final class OnePermit implements Permit {

        private @Nullable Gate gate;

        OnePermit(Gate gate) {
            this.gate = gate;
        }

        @Override
        public synchronized void close() throws IOException {
            Gate open = gate;
            gate = null;
            if (open != null) {
                open.leave();
                open.forget();
            }
        }
    }

    /** The work of this process under one lock. */
    private static final class Gate {

        private final Path lockFile;
        private final Path tokenFile;
        /** Threads that work or wait. Changed by {@link #GATES} only. */
        private int users;

        private int working;
        private long token;
        private @Nullable FileChannel channel;

        Gate(Path lockFile, Path tokenFile) {
            this.lockFile = lockFile;
            this.tokenFile = tokenFile;
        }

        /** Ends one use; the last one removes the gate. */
        void forget() {
            GATES.computeIfPresent(lockFile, (lock, known) -> --known.users == 0 ? null : known);
        }

        synchronized void enter(String name, long wanted, long endNanos) throws IOException, InterruptedException {
            while (!tryEnter(name, wanted)) {
                if (System.nanoTime() - endNanos >= 0) {
                    throw new IOException("a former holder of '" + name + "' still works, and holds " + lockFile
                            + ": wait for it, or end its process");
                }
                wait(POLL.toMillis());
            }
        }

        /** Returns false if a former holder still works, in this process or another. */
        private boolean tryEnter(String name, long wanted) throws IOException {
            if (working > 0) {
                if (wanted > token) {
                    return false;
                }
                admit(name, wanted, token);
            } else if (!lock()) {
                return false;
            } else {
                try {
                    long newest = read();
                    admit(name, wanted, newest);
                    if (wanted > newest) {
                        write(wanted);
                    }
                } catch (IOException | RuntimeException e) {
                    unlock();
                    throw e;
                }
                token = wanted;
            }
            working++;
            return true;
        }

        private static void admit(String name, long wanted, long newest) {
            if (wanted < newest) {
                throw new StaleTokenException(name, wanted, newest);
            }
        }

        /**
         * Locks the file. If another class loader of this process has locked it, the file is not
         * even opened: closing it again would end the lock of the whole process.
         */
        private boolean lock() throws IOException {
            if (System.getProperties().putIfAbsent(LOCKED + lockFile, "") != null) {
                return false;
            }
            boolean locked = false;
            FileChannel open = null;
            try {
                open = FileChannel.open(lockFile, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                locked = open.tryLock() != null;
            } finally {
                if (!locked) {
                    if (open != null) {
                        open.close();
                    }
                    System.getProperties().remove(LOCKED + lockFile);
                }
            }
            channel = locked ? open : null;
            return locked;
        }

        private long read() throws IOException {
            try {
                // An operator may have written it, with a byte-order mark.
                byte[] saved = Files.readAllBytes(tokenFile);
                boolean utf16 = saved.length > 0 && (saved[0] & 0xfe) == 0xfe;
                String text = new String(saved, utf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8);
                return Long.parseLong(text.replace("\ufeff", "").strip());
            } catch (NoSuchFileException none) {
                return 0;
            } catch (NumberFormatException damaged) {
                throw new IOException(
                        tokenFile + " is not a token: write the highest token of this lock into it", damaged);
            }
        }

        private void write(long newest) throws IOException {
            Path next = tokenFile.resolveSibling(tokenFile.getFileName() + ".new");
            try (FileChannel out = FileChannel.open(
                    next, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
                ByteBuffer bytes = ByteBuffer.wrap((newest + "\n").getBytes(StandardCharsets.US_ASCII));
                while (bytes.hasRemaining()) {
                    out.write(bytes);
                }
                out.force(true);
            }
            try {
                Files.move(next, tokenFile, StandardCopyOption.ATOMIC_MOVE);
            } catch (AtomicMoveNotSupportedException e) {
                Files.move(next, tokenFile, StandardCopyOption.REPLACE_EXISTING);
            }
            syncFolder();
        }

        /** Else the former token may be back after a power failure. */
        private void syncFolder() throws IOException {
            FileChannel open;
            try {
                open = FileChannel.open(tokenFile.resolveSibling(""), StandardOpenOption.READ);
            } catch (IOException impossible) {
                return; // Windows opens no folders, and needs no such sync.
            }
            try (open) {
                open.force(true);
            }
        }

        synchronized void leave() throws IOException {
            working--;
            if (working == 0) {
                unlock();
            }
            notifyAll();
        }

        private void unlock() throws IOException {
            FileChannel open = channel;
            channel = null;
            if (open != null) {
                open.close();
                System.getProperties().remove(LOCKED + lockFile);
            }
        }
    }
}
