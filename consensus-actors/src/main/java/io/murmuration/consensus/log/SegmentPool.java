package io.murmuration.consensus.log;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The segment files of a log: those in use, the next one, which is prepared in advance, and old
 * ones that are kept for reuse. Thread-safe; a thread that needs the next segment while it is being
 * prepared waits for it.
 */
final class SegmentPool {

    private static final long FIRST_BYTES = 2 << 20;
    private static final int DOUBLINGS = 10;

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
            }
        }
    }

    /** Says whether the next segment is ready. Does not wait while it is prepared: writes ask. */
    boolean hasNext() {
        return next != null;
    }

    /** Returns the next segment, which becomes the active one. */
    synchronized Segment roll() throws IOException {
        Segment ready = next == null ? prepare(inUse.getLast().number() + 1) : next;
        next = null;
        inUse.add(ready);
        return ready;
    }

    /** Frees the segments without entries after {@code baseIndex}, and prepares the next one. */
    synchronized void tidy(long baseIndex) throws IOException {
        while (inUse.size() > 1 && isDone(baseIndex)) {
            spares.add(inUse.removeFirst());
        }
        if (next == null) {
            next = prepare(inUse.getLast().number() + 1);
        }
        while (spares.size() > sparesKept) {
            Segment oldest = spares.removeFirst();
            oldest.file().close();
            disk.delete(oldest.file().name());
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
        prepare(1).file().close();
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
    private long sizeBytes(long number) {
        return number > DOUBLINGS ? segmentBytes : Math.min(segmentBytes, FIRST_BYTES << (number - 1));
    }

    /**
     * Creates an empty segment. It gets its final name once its header is durable: so a file with
     * that name always has the header of its present use.
     */
    private Segment prepare(long number) throws IOException {
        String temporary = SegmentHeader.temporaryName(number);
        long size = sizeBytes(number);
        int oldSalt = 0;
        Segment spare = spares.pollFirst();
        if (spare != null && spare.file().sizeBytes() == size) {
            oldSalt = spare.salt();
            spare.file().close();
            disk.rename(spare.file().name(), temporary);
            disk.syncDirectory();
        } else {
            if (spare != null) {
                spare.file().close();
                disk.delete(spare.file().name());
            }
            disk.create(temporary, size).close();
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
}
