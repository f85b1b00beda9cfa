package io.murmuration.consensus.internal.arbiter;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A place outside the cluster that holds small records, which change only by compare-and-set, and
 * files, which never change. Any number of processes and threads may use it at once.
 *
 * <p>Creating one contacts nothing. All calls block, and a slow file delays no call for a record.
 * Names have 1 to 240 ASCII letters, digits, dots, hyphens and underscores. The message of each
 * exception says where and what to do. Neither that nor {@code toString} shows a password.
 */
public interface Arbiter extends AutoCloseable {

    /** A record of at most 64 KiB. Its version changes with each swap of other bytes. */
    @SuppressWarnings("ArrayRecordComponent") // never changed
    record Stored(String version, byte[] bytes) {}

    /** A file that is being stored. */
    @FunctionalInterface
    interface Content {

        /** Writes the file. It is called at most once. */
        void writeTo(OutputStream out) throws IOException;

        /** Notes that an arbiter has sent more of what it has buffered; on any thread. */
        default void sent() {}

        /**
         * Deletes a file that matters less than this one, and returns whether there was one. An
         * arbiter calls it if it is full, and can go on where it has stopped.
         */
        default boolean makeRoom() throws IOException {
            return false;
        }
    }

    /** Returns a record as of some moment during the call; empty only if it does not exist. */
    Optional<Stored> read(String record) throws IOException;

    /**
     * Replaces a record, durably, if it has this version.
     *
     * @param expected null to create a record that does not exist
     * @return the new version; empty if the swap was refused. A client that repeats requests may
     *     report a swap as refused that it has done
     * @throws IOException if the outcome is unknown: the swap may still land later
     */
    Optional<String> swap(String record, @Nullable String expected, byte[] bytes) throws IOException;

    /** Stores a file durably. Nobody sees it before it is whole. The heap need not hold it. */
    void put(String file, Content content) throws IOException;

    /**
     * Opens a file.
     *
     * @throws java.nio.file.NoSuchFileException if there is no such file
     */
    InputStream get(String file) throws IOException;

    /** Deletes a file, if it exists. */
    void delete(String file) throws IOException;

    /** Returns the names of the files that begin with this prefix. */
    List<String> list(String prefix) throws IOException;

    /** Returns where a file is, for messages. */
    String locate(String file);

    /** Notes that the node stops, so that a prompt answer matters more than the load it causes. */
    default void hurry() {}

    @Override
    void close();
}
