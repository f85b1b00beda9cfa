package io.murmuration.consensus.log;

import io.murmuration.consensus.log.LogRefusedException.Reason;
import io.murmuration.consensus.raft.Configuration;
import io.murmuration.consensus.raft.DiskSpace;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Creates and opens logs. All checks come before the first change: a refused directory stays
 * unchanged, except for a lock file.
 */
final class LogOpening {

    /** The free space that a new log asks for. */
    private static final long LEAST_BYTES = 16 << 20;
    /** The blocks of a log's folder and identity, and of its snapshot's header. */
    private static final long SMALL_FILES_BYTES = 64 << 10;

    final Disk disk;
    final LogSettings settings;
    final IdentityFile identity;
    final LogIndex index;
    final SnapshotFiles snapshots;
    final SegmentPool segmentPool;
    final Recovery recovery;
    final List<String> removed = new ArrayList<>();

    private LogOpening(
            Disk disk, LogSettings settings, IntUnaryOperator salts, IdentityFile identity, List<String> names) {
        this.disk = disk;
        this.settings = settings;
        this.identity = identity;
        index = new LogIndex(settings.cacheBytes());
        snapshots = new SnapshotFiles(disk, identity.identity().clusterId());
        segmentPool = new SegmentPool(disk, identity.identity(), settings, salts);
        recovery = new Recovery(disk, names, identity.identity(), index, snapshots);
    }

    /** Creates a log. It exists once the identity file is written, which comes last. */
    static void create(
            Disk disk, ReplicaIdentity identity, Configuration initial, LogSettings settings, IntUnaryOperator salts) {
        try {
            List<String> names = namesIn(disk);
            if (names.contains(FileNames.IDENTITY)) {
                throw refused(disk, Reason.NOT_EMPTY, "the directory already contains a log: open it");
            }
            refuseUnlessLeftover(disk, names);
            refuseUnlessRoom(disk, settings, 1, 0);
            lock(disk);
            for (String name : names) {
                if (!name.equals(FileNames.LOCK)) {
                    disk.delete(name);
                }
            }
            new SegmentPool(disk, identity, settings, salts).makeFirst();
            new IdentityFile(identity, initial).write(disk);
            disk.close();
        } catch (IOException e) {
            closeQuietly(disk);
            throw new LogException(
                    "creating a log in " + disk.place() + " failed: " + e.getMessage()
                            + ". The next attempt removes the incomplete files",
                    e);
        } catch (LogException e) {
            closeQuietly(disk);
            throw e;
        }
    }

    /** Opens an existing log. */
    static LogOpening open(Disk disk, ReplicaIdentity expected, LogSettings settings, IntUnaryOperator salts) {
        LogOpening opening = null;
        try {
            List<String> names = namesIn(disk);
            IdentityFile identity = identityIn(disk, names);
            refuseUnlessSame(disk, identity.identity(), expected);
            refuseUnlessUsable(disk, 0);
            lock(disk);
            opening = new LogOpening(disk, settings, salts, identity, namesIn(disk));
            opening.recover();
            opening.takeOver();
            return opening;
        } catch (IOException e) {
            giveUp(disk, opening);
            throw refused(disk, Reason.UNREADABLE, "cannot be read: " + e.getMessage(), e);
        } catch (LogException e) {
            giveUp(disk, opening);
            throw e;
        }
    }

    /** Returns the identity of the log in a directory. */
    static IdentityFile identityIn(Disk disk, List<String> names) throws IOException {
        if (names.contains(FileNames.IDENTITY)) {
            return IdentityFile.read(disk);
        }
        for (String name : names) {
            if (FileNames.isSnapshot(name) || FileNames.segmentNumber(name) > 1) {
                throw new DamagedLogException(
                        FileNames.IDENTITY,
                        -1,
                        0,
                        "the file is missing in " + disk.place() + ", although " + name + " exists");
            }
        }
        throw refused(disk, Reason.NO_LOG, "the directory contains no log: create one, or choose another directory");
    }

    /** Returns the names of the files in a directory, which must all belong to a log. */
    static List<String> namesIn(Disk disk) {
        List<String> names;
        try {
            names = disk.list();
        } catch (IOException e) {
            throw refused(disk, Reason.UNREADABLE, "cannot be listed: " + e.getMessage(), e);
        }
        String foreign = FileNames.foreignIn(names);
        if (!foreign.isEmpty()) {
            throw refused(
                    disk,
                    Reason.FOREIGN_FILE,
                    "\"" + foreign + "\" does not belong in a log directory: remove it, or choose another directory");
        }
        return names;
    }

    private void recover() throws IOException {
        try {
            recovery.run();
        } catch (DamagedLogException e) {
            throw e.in(disk.place());
        } catch (LogRefusedException e) {
            throw refused(disk, e.reason(), String.valueOf(e.getMessage()), e);
        }
    }

    private void takeOver() throws IOException {
        for (String name : recovery.unneeded()) {
            disk.delete(name);
            removed.add(name);
        }
        if (!removed.isEmpty()) {
            disk.syncDirectory();
        }
        segmentPool.takeOver(recovery.segments(), recovery.active());
    }

    /**
     * Refuses a directory with other files than a crash during {@link #create} leaves: unfinished
     * ones, and a first segment without a batch.
     */
    private static void refuseUnlessLeftover(Disk disk, List<String> names) throws IOException {
        for (String name : names) {
            boolean leftover = name.equals(FileNames.LOCK) || FileNames.isTemporary(name);
            if (FileNames.segmentNumber(name) == 1) {
                try (Disk.File file = disk.open(name, false)) {
                    Segment segment = new Segment(1, SegmentHeader.read(file).salt(), file);
                    leftover =
                            new SegmentScan(segment, 0, new LogCounts()).run().sequence() == 0;
                }
            }
            if (!leftover) {
                throw refused(disk, Reason.NOT_EMPTY, "the directory contains \"" + name + "\": choose an empty one");
            }
        }
    }

    private static void refuseUnlessSame(Disk disk, ReplicaIdentity found, ReplicaIdentity expected) {
        if (found.clusterId() != expected.clusterId()) {
            throw refused(disk, Reason.OTHER_CLUSTER, "the log belongs to " + found + ", not to " + expected);
        }
        if (found.replicaId() != expected.replicaId()) {
            throw refused(disk, Reason.OTHER_REPLICA, "the log belongs to " + found + ", not to " + expected);
        }
    }

    static void refuseUnlessRoom(Disk disk, LogSettings settings, int logs, long stateBytes) throws IOException {
        // The last log must find its room beside the first segments of the others.
        long first = SegmentPool.sizeBytes(1, settings.segmentBytes(), new DiskSpace(disk.freeBytes(), 0));
        long others = (logs - 1) * (first + SMALL_FILES_BYTES);
        refuseUnlessUsable(disk, Math.min(LEAST_BYTES, 2L * settings.segmentBytes()) + others + stateBytes);
    }

    private static void refuseUnlessUsable(Disk disk, long neededBytes) throws IOException {
        if (!disk.isWritable()) {
            throw refused(disk, Reason.READ_ONLY, "not writable: change its permissions or its mount options");
        }
        if (disk.freeBytes() < neededBytes) {
            throw noSpace(disk, neededBytes);
        }
    }

    private static void lock(Disk disk) throws IOException {
        if (!disk.lock(FileNames.LOCK)) {
            throw refused(disk, Reason.LOCKED, "another node has it open: stop that node, or choose another directory");
        }
    }

    private static LogRefusedException noSpace(Disk disk, long neededBytes) throws IOException {
        return refused(
                disk,
                Reason.NO_SPACE,
                "the log needs " + neededBytes + " bytes, but only " + disk.freeBytes() + " are free: free disk space");
    }

    private static LogRefusedException refused(Disk disk, Reason reason, String why) {
        return new LogRefusedException(reason, disk.place() + ": " + why);
    }

    private static LogRefusedException refused(Disk disk, Reason reason, String why, Throwable cause) {
        return new LogRefusedException(reason, disk.place() + ": " + why, cause);
    }

    /** Closes all files. */
    void giveUp() {
        try {
            recovery.close();
        } catch (IOException e) {
            // the first failure is reported; this one adds nothing
        }
        closeQuietly(disk);
    }

    private static void giveUp(Disk disk, @Nullable LogOpening opening) {
        if (opening == null) {
            closeQuietly(disk);
        } else {
            opening.giveUp();
        }
    }

    private static void closeQuietly(Disk disk) {
        try {
            disk.close();
        } catch (IOException e) {
            // the first failure is reported; this one adds nothing
        }
    }
}
