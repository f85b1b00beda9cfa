package io.murmuration.consensus.log;

import io.murmuration.consensus.raft.DiskSpace;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The file system as the log uses it: one directory without subdirectories. {@link RealDisk} is the
 * real one; tests and the simulator have others, which lose unsynced data in a crash.
 *
 * <p>All names are names of files in the directory. Thread-safe, with one writer at a time for each
 * file.
 */
public interface Disk extends AutoCloseable {

    /** Returns the location, for messages. */
    String place();

    /** Returns the names of all files, sorted, except those that the operating system creates. */
    List<String> list() throws IOException;

    /**
     * Creates a file of {@code sizeBytes} zeros, or replaces the existing one. The disk space is
     * allocated, so later writes within the file cannot fail for lack of it. The file is durable
     * after {@link File#force} and {@link #syncDirectory}.
     */
    File create(String name, long sizeBytes) throws IOException;

    /** Opens an existing file. */
    File open(String name, boolean forWriting) throws IOException;

    /** Renames a file atomically, replacing an existing one. */
    void rename(String from, String to) throws IOException;

    void delete(String name) throws IOException;

    /**
     * Makes the directory durable: no later crash undoes a creation, renaming or deletion before
     * this call.
     */
    void syncDirectory() throws IOException;

    /**
     * Locks the directory against other processes, and other owners in this one, until this disk is
     * closed.
     *
     * @return false if it is already locked
     */
    boolean lock(String name) throws IOException;

    /**
     * Notes the process that holds the lock, until this disk is closed. Returns the one that held
     * this very lock before and never closed it; 0 if there is none, or if that is not certain.
     */
    default long holdAs(long process) throws IOException {
        return 0;
    }

    /** Returns at once whether the lock was found to be lost, as when its file is deleted. */
    default boolean hasLostLock() {
        return false;
    }

    /** Returns at once a file that {@link #space} has found deleted or replaced; empty if none. */
    default String lostFile() {
        return "";
    }

    /** Returns the free disk space in bytes. */
    long freeBytes() throws IOException;

    /** Returns the free space, and the size of the directory's files. */
    default DiskSpace space() throws IOException {
        long free = freeBytes();
        if (free == Long.MAX_VALUE) {
            return DiskSpace.UNLIMITED;
        }
        long taken = 0;
        for (String name : list()) {
            // Closing the lock file would release the lock.
            taken += name.equals(FileNames.LOCK) ? 0 : sizeOf(name);
        }
        return new DiskSpace(free, taken);
    }

    private long sizeOf(String name) {
        try (File file = open(name, false)) {
            return file.sizeBytes();
        } catch (IOException renamedOrDeleted) {
            return 0;
        }
    }

    /** Returns whether files in the directory can be created and changed. */
    boolean isWritable();

    /**
     * Returns whether the files take heap and end with the process. A log then keeps as little as
     * possible.
     */
    default boolean isInHeap() {
        return false;
    }

    @Override
    void close() throws IOException;

    /** An open file. Reading and forcing are safe while one thread writes. */
    interface File extends AutoCloseable {

        String name();

        long sizeBytes() throws IOException;

        /**
         * Fills the remaining bytes of the buffer, as far as the file has them.
         *
         * @return the number of bytes read, which is lower than requested only at the end of the
         *     file
         */
        int read(long position, ByteBuffer into) throws IOException;

        /** Writes the buffer's remaining bytes; they are durable after {@link #force}. */
        void write(long position, ByteBuffer bytes) throws IOException;

        /**
         * Writes the buffer's remaining bytes and returns when they are durable. Only to be called
         * on a thread that is never interrupted.
         */
        void writeDurably(long position, ByteBuffer bytes) throws IOException;

        /** Removes all bytes from this position on; that is durable after {@link #force}. */
        default void truncate(long sizeBytes) throws IOException {
            throw new IOException(name() + " cannot be truncated");
        }

        /** Returns when everything written is durable. */
        void force() throws IOException;

        @Override
        void close() throws IOException;
    }
}
