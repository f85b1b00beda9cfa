package io.murmuration.consensus.log;

import io.murmuration.consensus.raft.DiskSpace;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The segment files of a log: those in use, the next one, which is prepared in advance, and old
 * ones that are kept for reuse. Thread-safe; a thread that needs the next segment while it is being
 * prepared waits for it.
 */
final class SegmentPool {

    private static final long FIRST_BYTES = 2 << 20;
    private static final int DOUBLINGS = 10;

    /** A small disk makes segments smaller, down to this size. */
    private static final long LEAST_BYTES = 64 << 10;

    private final Disk disk;
    private final ReplicaIdentity identity;
    private final int segmentBytes;
    private final int sparesKept;
    private final IntUnaryOperator salts;
    private final Deque<Segment> inUse = new ArrayDeque<>();
    private final Deque<Segment> spares = new ArrayDeque<>();
    private volatile @Nullable Segment next;

    /**
     * Creates an empty pool.
     *
     * @param salts returns the salt of a file's next use, given that of its last one
     */
    SegmentPool(Disk disk, ReplicaIdentity identity, LogSettings settings, IntUnaryOperator salts) {
        this.disk = disk;
        this.identity = identity;
        segmentBytes = settings.segmentBytes();
        sparesKept = settings.sparesKept();
        this.salts = salts;
    }

    /**
     * Takes over the segments that were found at the opening, and opens for writing those that need
     * it.
     */
    synchronized void takeOver(List<Segment> found, Segment active) throws IOException {
        for (Segment segment : found) {
            if (segment.number() < active.number()) {
                inUse.add(segment);
            }
        }
        active.openForWriting(disk);
        inUse.add(active);
        for (Segment segment : found) {
            if (segment.number() == active.number() + 1) {
                segment.openForWriting(disk);
                next = segment;
            } else if (segment.number() > active.number()) {
                delete(segment); // prepared while a batch waited for space
            }
        }
    }

    /** Says whether the next segment is ready. Does not wait while it is prepared: writes ask. */
    boolean hasNext() {
        return next != null;
    }

    /**
     * Returns the next segment, which becomes the active one.
     *
     * @param reserve returns the free space that segments beyond their share must leave
     */
    synchronized Segment roll(ToLongFunction<DiskSpace> reserve) throws IOException {
        Segment ready = next == null ? prepare(inUse.getLast().number() + 1, reserve) : next;
        next = null;
        inUse.add(ready);
        return ready;
    }

    /** Frees the segments without entries after {@code baseIndex}, and keeps some for reuse. */
    void free(long baseIndex) throws IOException {
        synchronized (this) {
            while (inUse.size() > 1 && isDone(baseIndex)) {
                spares.add(inUse.removeFirst());
            }
        }
        deleteSpares(sparesKept + (next == null ? 1 : 0));
    }

    /** Deletes what the log can do without: spares, and a next segment that is too large. */
    void shrink(DiskSpace space) throws IOException {
        deleteSpares(0);
        synchronized (this) {
            Segment ready = next;
            if (ready != null && ready.file().sizeBytes() > 2 * sizeBytes(ready.number(), segmentBytes, space)) {
                next = null;
                delete(ready);
                disk.syncDirectory();
            }
        }
    }

    /** Deletes one file at a time, oldest first, so that a write waits for no more than that. */
    private void deleteSpares(int kept) throws IOException {
        while (true) {
            synchronized (this) {
                if (spares.size() <= kept) {
                    return;
                }
                delete(spares.removeFirst());
            }
        }
    }

    private void delete(Segment segment) throws IOException {
        segment.file().close();
        disk.delete(segment.file().name());
    }

    /** Prepares the next segment, as {@link #roll} would. */
    synchronized void prepareNext(ToLongFunction<DiskSpace> reserve) throws IOException {
        if (next == null) {
            next = prepare(inUse.getLast().number() + 1, reserve);
        }
    }

    synchronized int size() {
        return inUse.size();
    }

    synchronized void close() throws IOException {
        for (Segment segment : inUse) {
            segment.file().close();
        }
        for (Segment segment : spares) {
            segment.file().close();
        }
        if (next != null) {
            next.file().close();
        }
    }

    /** Creates the first segment of a new log. */
    synchronized void makeFirst() throws IOException {
        prepare(1, space -> 0).file().close();
    }

    /**
     * Returns whether the first segment is no longer needed: the second one starts at or before the
     * base.
     */
    private boolean isDone(long baseIndex) {
        Segment second = inUse.stream().skip(1).findFirst().orElseThrow();
        return second.baseIndex() != Segment.NO_BASE && second.baseIndex() <= baseIndex;
    }

    /**
     * Returns the size of a new segment. The first one is small, so that a new node is ready soon
     * and takes little disk space. Each of the next is twice as large as the one before.
     */
    static long sizeBytes(long number, int segmentBytes, DiskSpace space) {
        long usual = number > DOUBLINGS ? segmentBytes : Math.min(segmentBytes, FIRST_BYTES << (number - 1));
        return Math.min(usual, Math.max(LEAST_BYTES, Long.highestOneBit(space.segmentBytes())));
    }

    /**
     * Creates an empty segment. It gets its final name once its header is durable: so a file with
     * that name always has the header of its present use.
     */
    private Segment prepare(long number, ToLongFunction<DiskSpace> reserve) throws IOException {
        String temporary = SegmentHeader.temporaryName(number);
        DiskSpace space = disk.space();
        long size = sizeBytes(number, segmentBytes, space);
        int oldSalt = 0;
        Segment spare = spares.pollFirst();
        if (spare != null && spare.file().sizeBytes() == size) {
            oldSalt = spare.salt();
            spare.file().close();
            disk.rename(spare.file().name(), temporary);
            disk.syncDirectory();
        } else {
            if (spare != null) {
                delete(spare);
            }
            create(temporary, size, takenBytes() + size <= space.ofEntries() ? 0 : reserve.applyAsLong(space));
        }
        int salt = salts.applyAsInt(oldSalt);
        try (Disk.File file = disk.open(temporary, true)) {
            file.write(0, new SegmentHeader(identity, number, salt).encode());
            file.force();
        }
        String name = SegmentHeader.fileName(number);
        disk.rename(temporary, name);
        disk.syncDirectory();
        return new Segment(number, salt, disk.open(name, true));
    }

    private long takenBytes() throws IOException {
        long bytes = 0;
        for (Deque<Segment> segments : List.of(inUse, spares)) {
            for (Segment segment : segments) {
                bytes += segment.file().sizeBytes();
            }
        }
        return bytes;
    }

    private void create(String name, long size, long reservedBytes) throws IOException {
        long free = disk.freeBytes();
        long needed = size + reservedBytes;
        if (free < needed) {
            throw new IOException(
                    FileErrors.NO_SPACE + ": the log needs " + needed + " bytes, and " + free + " are free");
        }
        try {
            disk.create(name, size).close();
        } catch (IOException e) {
            IOException failure = FileErrors.isFull(e, disk) ? new IOException(FileErrors.NO_SPACE, e) : e;
            if (disk.list().contains(name)) {
                disk.delete(name);
            }
            throw failure;
        }
    }
}
