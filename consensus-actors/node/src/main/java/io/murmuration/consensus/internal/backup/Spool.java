package io.murmuration.consensus.internal.backup;

import io.murmuration.consensus.log.FileErrors;
import io.murmuration.consensus.machine.Chunks;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The parts of a copy of a log, which may be larger than the heap. All but the first few are in a
 * file while the disk has room. The file ends with {@link #clear}, or with the process. Used by one
 * thread at a time.
 */
public final class Spool extends AbstractList<byte[]> {

    public static final int PART_BYTES = 256 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(Spool.class);
    private static final int PARTS_IN_HEAP = 2;

    private final List<Supplier<byte[]>> parts = new ArrayList<>();
    private @Nullable Path folder;
    private @Nullable FileChannel file;
    private long fileBytes;
    private long heapBytes;

    /** Takes the folder for the file. With null, all parts stay in the heap. */
    public Spool(@Nullable Path folder) {
        this.folder = folder;
    }

    /** Reads a content into parts of equal size. It does not copy parts that have this size. */
    public static Spool of(Chunks content, @Nullable Path folder) {
        Spool spool = new Spool(folder);
        ByteArrayOutputStream last = new ByteArrayOutputStream();
        try {
            for (byte[] bytes = content.next(); bytes != null; bytes = content.next()) {
                spool.divide(bytes, last);
            }
        } catch (RuntimeException | OutOfMemoryError e) {
            spool.clear();
            throw e;
        }
        if (last.size() > 0) {
            spool.add(last.toByteArray());
        }
        return spool;
    }

    private void divide(byte[] bytes, ByteArrayOutputStream last) {
        if (last.size() == 0 && bytes.length == PART_BYTES) {
            add(bytes);
            return;
        }
        for (int from = 0; from < bytes.length; ) {
            int count = Math.min(bytes.length - from, PART_BYTES - last.size());
            last.write(bytes, from, count);
            from += count;
            if (last.size() == PART_BYTES) {
                add(last.toByteArray());
                last.reset();
            }
        }
    }

    @Override
    public boolean add(byte[] part) {
        if (parts.size() >= PARTS_IN_HEAP && write(ByteBuffer.wrap(part))) {
            long position = fileBytes;
            int length = part.length;
            parts.add(() -> read(position, length));
            fileBytes += length;
        } else {
            parts.add(() -> part);
            heapBytes += part.length;
        }
        return true;
    }

    private boolean write(ByteBuffer part) {
        Path place = folder;
        // The log that is made of this copy needs as much again.
        if (place == null || place.toFile().getUsableSpace() < fileBytes + 2L * part.limit()) {
            return false;
        }
        try {
            if (file == null) {
                file = FileChannel.open(
                        place.resolve(".copy-" + UUID.randomUUID()),
                        Set.of(
                                StandardOpenOption.CREATE_NEW,
                                StandardOpenOption.READ,
                                StandardOpenOption.WRITE,
                                StandardOpenOption.DELETE_ON_CLOSE),
                        onlyForOwner(place));
            }
            while (part.hasRemaining()) {
                file.write(part, fileBytes + part.position());
            }
            return true;
        } catch (IOException e) {
            LOG.warn("the copy of a log stays in the heap: folder={} reason={}", place, FileErrors.text(e));
            folder = null;
            return false;
        }
    }

    private static FileAttribute<?>[] onlyForOwner(Path place) {
        return place.getFileSystem().supportedFileAttributeViews().contains("posix")
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))
                }
                : new FileAttribute<?>[0];
    }

    @Override
    public byte[] get(int index) {
        return parts.get(index).get();
    }

    private byte[] read(long position, int length) {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        try {
            while (bytes.hasRemaining()) {
                if (file == null || file.read(bytes, position + bytes.position()) < 0) {
                    throw new EOFException("the copy of a log is truncated");
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.array();
    }

    @Override
    public int size() {
        return parts.size();
    }

    public long bytes() {
        return heapBytes + fileBytes;
    }

    public long heapBytes() {
        return heapBytes;
    }

    @Override
    public void clear() {
        try {
            if (file != null) {
                file.close();
            }
        } catch (IOException e) {
            LOG.warn("the copy of a log was not closed: reason={}", FileErrors.text(e));
        }
        parts.clear();
        file = null;
        fileBytes = 0;
        heapBytes = 0;
    }
}
