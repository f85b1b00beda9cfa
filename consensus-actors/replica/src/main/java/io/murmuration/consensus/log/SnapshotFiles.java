package io.murmuration.consensus.log;

import io.murmuration.consensus.machine.Chunks;
import io.murmuration.consensus.raft.SnapshotMeta;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The snapshots in a log's directory (Raft §7): the newest and, on disk, the one before it. A
 * new one is written under a temporary name, made durable and renamed; only then the oldest is
 * deleted.
 *
 * <p>Any finished snapshot can be used, whichever replica took it: its content is committed.
 * Thread-safe.
 */
public final class SnapshotFiles {

    private final Disk disk;
    private final long clusterId;
    private final int kept;
    private final List<SnapshotMeta> finished = new ArrayList<>();
    private final Map<String, Disk.File> underWay = new TreeMap<>();
    private @Nullable Deferred deferred;
    private @Nullable SnapshotMeta lastFinished;

    /** A snapshot without a file. */
    private record Deferred(SnapshotMeta meta, Chunks content) {}

    SnapshotFiles(Disk disk, long clusterId) {
        this.disk = disk;
        this.clusterId = clusterId;
        kept = disk.isInHeap() ? 1 : 2;
    }

    /**
     * Starts a snapshot.
     *
     * @throws IllegalStateException if this one is already being written
     * @throws LogException if no file could be created
     */
    public synchronized SnapshotWriter begin(SnapshotMeta meta) {
        if (meta.index() < 1 || meta.term() < 1) {
            throw new IllegalArgumentException("a snapshot needs an index and a term of at least 1: " + meta);
        }
        String name = FileNames.snapshot(meta.index(), meta.term(), false);
        if (underWay.containsKey(name)) {
            throw new IllegalStateException("the snapshot at index " + meta.index() + " is already being written");
        }
        Disk.File file = null;
        try {
            file = disk.create(name, 0);
            underWay.put(name, file);
            ByteBuffer header = SnapshotFormat.header(clusterId, meta);
            return new SnapshotWriter(this, meta, file, header);
        } catch (IOException e) {
            if (file != null) {
                giveUp(meta, file);
            }
            throw new LogException("creating a snapshot in " + place() + " failed: " + e.getMessage(), e);
        }
    }

    /**
     * Adds a finished snapshot whose file is written when it is first read. Until then its content
     * takes no more heap than the former state that it refers to. For a log in memory.
     */
    public synchronized void defer(SnapshotMeta meta, Chunks content) {
        try {
            add(meta);
        } catch (IOException e) {
            throw new LogException("deleting a snapshot in " + place() + " failed: " + e.getMessage(), e);
        }
        deferred = new Deferred(meta, content);
    }

    private synchronized void writeDeferred(SnapshotMeta meta) {
        Deferred next = deferred;
        if (next == null || !next.meta.equals(meta)) {
            return;
        }
        deferred = null;
        try (SnapshotWriter writer = begin(meta)) {
            next.content.writeTo(writer::write);
            writer.finish();
        }
    }

    /** Returns the newest finished snapshot, null if there is none. */
    public synchronized @Nullable SnapshotMeta newest() {
        return finished.isEmpty() ? null : finished.get(finished.size() - 1);
    }

    /**
     * Returns the second newest snapshot, null if there is none: the log may be needed from there.
     */
    public synchronized @Nullable SnapshotMeta previous() {
        return finished.size() < 2 ? null : finished.get(finished.size() - 2);
    }

    /** Returns whether there is a finished snapshot up to this entry. */
    public synchronized boolean has(long index, long term) {
        return finished.stream().anyMatch(meta -> meta.index() == index && meta.term() == term);
    }

    /**
     * Opens a snapshot for reading.
     *
     * @throws LogException if it no longer exists, or is damaged
     */
    public SnapshotReader open(SnapshotMeta meta) {
        writeDeferred(meta);
        String name = FileNames.snapshot(meta.index(), meta.term(), true);
        try {
            return open(name);
        } catch (IOException e) {
            throw new LogException("reading " + name + " in " + place() + " failed: " + e.getMessage(), e);
        }
    }

    String place() {
        return disk.place();
    }

    /**
     * Reads and verifies snapshots, without changing them. Returns the intact ones, the newest
     * first.
     *
     * @param all whether to verify the content of those that a newer intact one makes needless
     * @param damage receives the damage of the others
     */
    synchronized List<SnapshotMeta> scan(List<String> names, boolean all, List<DamagedLogException> damage)
            throws IOException {
        finished.clear();
        for (String name : names.stream().sorted(Comparator.reverseOrder()).toList()) {
            if (!FileNames.isSnapshot(name)) {
                continue;
            }
            try (SnapshotReader reader = open(name)) {
                if (all
                        || finished.stream()
                                .noneMatch(
                                        newer -> newer.index() > reader.meta().index())) {
                    reader.verify();
                }
                finished.add(reader.meta());
            } catch (DamagedLogException e) {
                damage.add(e);
            }
        }
        finished.sort(Comparator.comparingLong(SnapshotMeta::index).thenComparingLong(SnapshotMeta::term));
        List<SnapshotMeta> newestFirst = new ArrayList<>(finished);
        Collections.reverse(newestFirst);
        return newestFirst;
    }

    synchronized void adopt(SnapshotMeta meta) throws IOException {
        String temporary = FileNames.snapshot(meta.index(), meta.term(), false);
        disk.rename(temporary, FileNames.snapshot(meta.index(), meta.term(), true));
        disk.syncDirectory();
        underWay.remove(temporary);
        lastFinished = meta;
        add(meta);
    }

    private void add(SnapshotMeta meta) throws IOException {
        finished.removeIf(other -> other.index() == meta.index() && other.term() == meta.term());
        finished.add(meta);
        finished.sort(Comparator.comparingLong(SnapshotMeta::index).thenComparingLong(SnapshotMeta::term));
        keepNewest(kept);
    }

    /**
     * Deletes all finished snapshots but the newest. One that came after it is kept until the log
     * starts beyond it: a new leader may have sent an older one than its predecessor.
     */
    synchronized void dropPrevious(long baseIndex) throws IOException {
        SnapshotMeta last = lastFinished;
        if (last == null || !last.equals(previous()) || last.index() < baseIndex) {
            keepNewest(1);
        }
    }

    /** Returns the size of the snapshots that are being written. */
    synchronized long unfinishedBytes() {
        long bytes = 0;
        for (Disk.File file : underWay.values()) {
            try {
                bytes += file.sizeBytes();
            } catch (IOException closed) {
                // It is about to be renamed.
            }
        }
        return bytes;
    }

    private void keepNewest(int count) throws IOException {
        while (finished.size() > count) {
            SnapshotMeta oldest = finished.remove(0);
            if (deferred != null && deferred.meta.equals(oldest)) {
                deferred = null;
            } else {
                disk.delete(FileNames.snapshot(oldest.index(), oldest.term(), true));
            }
        }
    }

    synchronized void giveUp(SnapshotMeta meta, Disk.File file) {
        String name = FileNames.snapshot(meta.index(), meta.term(), false);
        underWay.remove(name);
        try {
            file.close();
            disk.delete(name);
        } catch (IOException e) {
            // It is removed at the next opening.
        }
    }

    private SnapshotReader open(String name) throws IOException {
        Disk.File file = disk.open(name, false);
        try {
            return new SnapshotReader(file, clusterId);
        } catch (IOException | LogException e) {
            file.close();
            throw e;
        }
    }
}
