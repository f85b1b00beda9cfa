package io.murmuration.consensus.log;

import io.murmuration.consensus.raft.Configuration;
import io.murmuration.consensus.raft.DiskSpace;
import io.murmuration.consensus.raft.Entry;
import io.murmuration.consensus.raft.HardState;
import io.murmuration.consensus.raft.LogStore;
import io.murmuration.consensus.raft.Ready.StorageAppend;
import io.murmuration.consensus.raft.SnapshotMeta;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The log of one replica in one directory: write-ahead segments and snapshots.
 *
 * <p>{@link #append} accepts a write. {@link #sync} makes all accepted writes durable in one batch,
 * and visible to readers. After a crash, a batch is there completely or not at all, and only with
 * all batches before it. After a {@link DiskFullException} the call may be repeated. Any other
 * failed write or sync is final: every later call throws the same {@link LogFailedException}.
 *
 * <p>Has no thread and no clock. One owner writes; the reading methods of {@link LogStore} and
 * {@link #compact} may be called by one other thread, {@link #prepareNext} by a third.
 */
public final class SegmentedLog implements LogStore, AutoCloseable {

    private static final long BATCH_BYTES_MAX = 1 << 30;

    private final Disk disk;
    private final Configuration initial;
    private final LogIndex index;
    private final SnapshotFiles snapshots;
    private final SegmentPool segmentPool;
    private final EntryReader reader;
    private final BatchEncoder encoder;
    private final RecoveryReport recovery;

    private final List<StorageAppend> pending = new ArrayList<>();
    private long pendingBytes;
    private long pendingLast;
    private volatile HardState hardState;
    private Segment active;
    private long activeBytes;
    private long position;
    private long sequence;
    private volatile @Nullable LogFailedException failure;
    private volatile long snapshotBytes;

    /** Whether the active segment may have a part of a batch after {@link #position}. */
    private boolean torn;

    /** The last entry in the segments. */
    private record End(long index, long term) {}

    /** Set while readers see a reset that waits for space. */
    private @Nullable End endBeforeReset;

    private SegmentedLog(LogOpening opening) throws IOException {
        disk = opening.disk;
        initial = opening.identity.initial();
        index = opening.index;
        snapshots = opening.snapshots;
        segmentPool = opening.segmentPool;
        reader = new EntryReader(index);
        encoder = new BatchEncoder(opening.settings.batchBytes());
        Recovery found = opening.recovery;
        hardState = found.hardState();
        active = found.active();
        activeBytes = active.file().sizeBytes();
        position = found.activeEnd();
        sequence = Math.max(found.sequence(), 0);
        pendingLast = index.lastIndex();
        SnapshotMeta resetTo = found.resetTo();
        if (resetTo != null) {
            append(new StorageAppend(hardState, List.of(), resetTo, List.of(), true));
            syncReset(resetTo);
        }
        recovery = found.report(opening.removed);
    }

    /** A log opens on a full disk, too. The snapshot counts without its record (L-9). */
    private void syncReset(SnapshotMeta to) {
        try {
            sync();
        } catch (DiskFullException full) {
            endBeforeReset = new End(index.lastIndex(), index.term(index.lastIndex()));
            index.reset(to.index(), to.term());
        }
    }

    /**
     * Creates an empty log for a new replica, durably, and opens it. The directory must exist and
     * be empty, except for what a crash during an earlier call left.
     *
     * @param initial the configuration that the replica starts with
     * @param random for the salts; must differ from start to start
     * @throws LogRefusedException if the directory cannot be used for it
     * @throws LogException if it could not be written
     */
    public static SegmentedLog create(
            Disk disk, ReplicaIdentity identity, Configuration initial, LogSettings settings, RandomGenerator random) {
        LogOpening.create(disk, identity, initial, settings, salts(random));
        return open(disk, identity, settings, random);
    }

    /**
     * Creates the log of an initial replica of a group. It starts after a snapshot that all initial
     * replicas share (L-11). If an earlier call was interrupted by a crash, it is completed. A log
     * of this identity that has entries or a snapshot is opened unchanged.
     *
     * @param random for the salts; must differ from start to start
     * @throws LogRefusedException if the directory cannot be used for it
     * @throws LogException if it could not be written
     */
    public static SegmentedLog found(
            Disk disk,
            ReplicaIdentity identity,
            InitialSnapshot initialSnapshot,
            LogSettings settings,
            RandomGenerator random) {
        SnapshotMeta meta = initialSnapshot.meta();
        boolean isThere = LogOpening.namesIn(disk).contains(FileNames.IDENTITY);
        SegmentedLog log = isThere
                ? open(disk, identity, settings, random)
                : create(disk, identity, meta.configuration(), settings, random);
        if (log.lastIndex() > 0 || log.snapshot() != null) {
            return log;
        }
        try (SnapshotWriter writer = log.snapshots.begin(meta)) {
            initialSnapshot.content().writeTo(writer::write);
            writer.finish();
            HardState state = new HardState(meta.term(), 0, meta.index());
            log.append(new StorageAppend(state, List.of(), meta, List.of(), true));
            log.sync();
            return log;
        } catch (RuntimeException e) {
            try {
                log.close();
            } catch (LogException closing) {
                e.addSuppressed(closing);
            }
            throw e;
        }
    }

    /**
     * Opens the log of a replica. Drops a batch that a crash cut off, and removes unfinished files;
     * {@link #recovery} reports it.
     *
     * @param random for the salts; must differ from start to start
     * @throws DamagedLogException if durable data is damaged or missing
     * @throws LogRefusedException if the directory cannot be opened as it is
     */
    public static SegmentedLog open(Disk disk, ReplicaIdentity identity, LogSettings settings, RandomGenerator random) {
        return open(disk, identity, settings, salts(random));
    }

    /** Opens a log with given salts, for tests. */
    static SegmentedLog open(Disk disk, ReplicaIdentity identity, LogSettings settings, IntUnaryOperator salts) {
        LogOpening opening = LogOpening.open(disk, identity, settings, salts);
        try {
            return new SegmentedLog(opening);
        } catch (IOException | LogException e) {
            opening.giveUp();
            throw new LogException("opening the log in " + disk.place() + " failed: " + e.getMessage(), e);
        }
    }

    private static IntUnaryOperator salts(RandomGenerator random) {
        return old -> {
            int salt = random.nextInt();
            return salt == old ? salt + 1 : salt;
        };
    }

    /** Returns why this log no longer has its directory; empty while it has its lock and files. */
    public String whyNotHeld() {
        if (disk.hasLostLock()) {
            return "another process has taken " + disk.place()
                    + ", or its file lock was deleted: make sure that no other node uses it, and start again";
        }
        String file = disk.lostFile();
        return file.isEmpty()
                ? ""
                : "the file " + file + " in " + disk.place() + " was deleted or replaced: keep other"
                        + " programs away from the data directory, save the state of this node with `murmuration backup"
                        + " save` unless other voters work, and then start it again";
    }

    /**
     * Returns the identity of the log in a directory, without changing or locking it.
     *
     * @throws LogRefusedException if there is none, with {@link LogRefusedException.Reason#NO_LOG}
     * @throws DamagedLogException if the identity is damaged
     */
    public static ReplicaIdentity identity(Disk disk) {
        try {
            return LogOpening.identityIn(disk, LogOpening.namesIn(disk)).identity();
        } catch (IOException e) {
            throw new LogRefusedException(
                    LogRefusedException.Reason.UNREADABLE,
                    disk.place() + ": the identity cannot be read: " + e.getMessage(),
                    e);
        }
    }

    /** Returns what the opening found. */
    public RecoveryReport recovery() {
        return recovery;
    }

    public SnapshotFiles snapshots() {
        return snapshots;
    }

    /**
     * Accepts a write, which is durable after the next {@link #sync}.
     *
     * @return whether it needs that sync; an advance of the commit index alone does not
     * @throws IllegalArgumentException if its entries do not follow the stored ones, or its
     *     snapshot is not among the {@link #snapshots}
     */
    public boolean append(StorageAppend append) {
        failIfFailed();
        long last = check(append);
        boolean mustSync = append.mustSync()
                || append.snapshot() != null
                || !append.entries().isEmpty();
        long bytes = bytesOf(append);
        if (pendingBytes + bytes > BATCH_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "batch of " + (pendingBytes + bytes) + " bytes exceeds the limit of " + BATCH_BYTES_MAX);
        }
        if (!mustSync && append.hardState() == null) {
            return false; // nothing to write: it only waits for those before it
        }
        if (!mustSync && !pending.isEmpty() && isMereCommit(pending.get(pending.size() - 1))) {
            pending.set(pending.size() - 1, append); // of the same size
        } else {
            pending.add(append);
            pendingBytes += bytes;
        }
        pendingLast = last;
        return mustSync;
    }

    /** Returns approximately how many bytes the next {@link #sync} writes. */
    public long pendingBytes() {
        return pendingBytes;
    }

    /**
     * Makes everything that was appended durable, in one batch, and visible.
     *
     * @throws DiskFullException if there is no space; the next call tries again
     * @throws LogFailedException if the disk failed; the log must not be used any more
     */
    public void sync() {
        failIfFailed();
        if (pending.isEmpty()) {
            return;
        }
        try {
            discardTorn();
            writeBatch();
        } catch (IOException e) {
            throw failOrWait("writing the batch after index " + index.lastIndex() + " failed", e);
        }
        pending.clear();
        pendingBytes = 0;
    }

    /**
     * Removes the entries up to this index, which a snapshot covers. {@link #prepareNext} frees
     * their disk space. After a restart some of them may be there again.
     *
     * @throws IllegalArgumentException if no finished snapshot covers them
     */
    public void compact(long upTo) {
        failIfFailed();
        SnapshotMeta newest = snapshots.newest();
        if (newest == null || upTo > newest.index() || upTo > index.lastIndex()) {
            throw new IllegalArgumentException("cannot compact up to index " + upTo + ": the newest snapshot is "
                    + newest + ", the last index " + index.lastIndex());
        }
        index.compact(upTo);
    }

    /**
     * Frees segments that are no longer needed, and prepares the next one. Without a segment to
     * reuse it writes a whole segment of zeros, so it should run where nothing waits for it. If it
     * was not called in time, {@link #sync} does it.
     *
     * <p>If space is short, it first deletes what the log can do without. If there is none for the
     * next segment, the next call tries again.
     *
     * @return the space on the disk afterwards
     * @throws LogFailedException if the disk failed
     */
    public DiskSpace prepareNext() {
        failIfFailed();
        try {
            segmentPool.free(index.baseIndex());
            DiskSpace space = disk.space();
            if (space.isShort(snapshotBytes)) {
                snapshots.dropPrevious(index.baseIndex());
                segmentPool.shrink(space);
            } else if (segmentPool.hasNext()) {
                return space; // nothing changes it, and an idle log is here every second
            }
            prepareIfThereIsSpace();
            return disk.space();
        } catch (IOException e) {
            throw fail("preparing the next segment failed", e);
        }
    }

    private void prepareIfThereIsSpace() throws IOException {
        try {
            segmentPool.prepareNext(this::reservedBytes);
        } catch (IOException e) {
            if (!FileErrors.isFull(e, disk)) {
                throw e;
            }
        }
    }

    /**
     * Keeps new segments from taking the space of the next snapshot. With 0, a write that needs a
     * segment gets it. Thread-safe.
     */
    public void keepRoom(long forSnapshotBytes) {
        snapshotBytes = forSnapshotBytes;
    }

    private long reservedBytes(DiskSpace space) {
        return Math.max(0, space.roomFor(snapshotBytes) - snapshots.unfinishedBytes());
    }

    /** Returns whether the next segment is not prepared yet. */
    public boolean wantsNext() {
        return !segmentPool.hasNext();
    }

    /** Returns how many segments hold entries. */
    public int segments() {
        return segmentPool.size();
    }

    @Override
    public HardState hardState() {
        return hardState;
    }

    @Override
    public Configuration configuration() {
        SnapshotMeta newest = snapshots.newest();
        return newest == null ? initial : newest.configuration();
    }

    @Override
    public long firstIndex() {
        return index.baseIndex() + 1;
    }

    @Override
    public long lastIndex() {
        return index.lastIndex();
    }

    @Override
    public long term(long at) {
        return index.term(at);
    }

    @Override
    public List<Entry> entries(long from, long to, long maxBytes) {
        return reader.read(from, Math.min(to, index.lastIndex() + 1), maxBytes);
    }

    @Override
    public @Nullable SnapshotMeta snapshot() {
        return snapshots.newest();
    }

    /** Makes durable what was appended, and closes the directory. */
    @Override
    public void close() {
        try {
            if (failure == null) {
                sync();
            }
        } catch (DiskFullException full) {
            // Nobody was told that the waiting writes are durable.
        } finally {
            try {
                segmentPool.close();
                disk.close();
            } catch (IOException e) {
                fail("closing the log failed", e);
            }
        }
    }

    /** Cuts off what a failed write has left, so that its batch begins a new segment (L-10). */
    private void discardTorn() throws IOException {
        if (torn) {
            active.file().truncate(position);
            active.file().force();
            activeBytes = position;
            torn = false;
        }
    }

    private void writeBatch() throws IOException {
        boolean first = position == RecordFormat.PAGE_BYTES;
        long bytes = batchBytes(first);
        if (!first && position + bytes > activeBytes) {
            active = segmentPool.roll(space -> snapshotBytes == 0 ? 0 : reservedBytes(space));
            activeBytes = active.file().sizeBytes();
            position = RecordFormat.PAGE_BYTES;
            first = true;
            bytes = batchBytes(true);
        }
        encoder.begin(active.salt(), Math.toIntExact(bytes));
        End before =
                endBeforeReset == null ? new End(index.lastIndex(), index.term(index.lastIndex())) : endBeforeReset;
        if (first) {
            encoder.mark(RecordFormat.BASE, before.index, Math.max(before.term, 0));
            encoder.hardState(hardState);
        }
        long[] offsets = new long[entryCount()];
        int entries = 0;
        for (StorageAppend append : pending) {
            SnapshotMeta snapshot = append.snapshot();
            if (snapshot != null) {
                encoder.mark(RecordFormat.SNAPSHOT, snapshot.index(), snapshot.term());
            }
            HardState state = append.hardState();
            if (state != null) {
                encoder.hardState(state);
            }
            for (Entry entry : append.entries()) {
                offsets[entries++] = position + encoder.entry(entry);
            }
        }
        ByteBuffer batch = encoder.commit(sequence + 1);
        if (batch.remaining() != bytes) {
            throw new IllegalStateException("batch measured as " + bytes + " bytes has " + batch.remaining());
        }
        torn = true;
        active.file().writeDurably(position, batch);
        torn = false;
        endBeforeReset = null;
        sequence++;
        position += bytes;
        if (first) {
            active.startAfter(before.index);
        }
        publish(offsets);
    }

    private void publish(long[] offsets) {
        int entries = 0;
        for (StorageAppend append : pending) {
            SnapshotMeta snapshot = append.snapshot();
            if (snapshot != null) {
                index.reset(snapshot.index(), snapshot.term());
            }
            HardState state = append.hardState();
            if (state != null) {
                hardState = state;
            }
            for (Entry entry : append.entries()) {
                index.put(entry.index(), entry.term(), active, offsets[entries++], entry);
            }
        }
    }

    private long batchBytes(boolean first) {
        long start = first ? RecordFormat.MARK_BYTES + RecordFormat.HARD_STATE_BYTES : 0;
        return start + pendingBytes + RecordFormat.COMMIT_BYTES;
    }

    private int entryCount() {
        int count = 0;
        for (StorageAppend append : pending) {
            count += append.entries().size();
        }
        return count;
    }

    /** Returns the size of an append in a segment. */
    static long bytesOf(StorageAppend append) {
        long bytes = append.snapshot() == null ? 0 : RecordFormat.MARK_BYTES;
        bytes += append.hardState() == null ? 0 : RecordFormat.HARD_STATE_BYTES;
        for (Entry entry : append.entries()) {
            bytes += RecordFormat.sizeBytes(entry.payload().length);
        }
        return bytes;
    }

    private static boolean isMereCommit(StorageAppend append) {
        return append.entries().isEmpty() && append.snapshot() == null && !append.mustSync();
    }

    /** Returns the last index of the log after this append. */
    private long check(StorageAppend append) {
        long last = pendingLast;
        long base = index.baseIndex();
        SnapshotMeta snapshot = append.snapshot();
        if (snapshot != null) {
            if (!snapshots.has(snapshot.index(), snapshot.term())) {
                throw new IllegalArgumentException("the content of " + snapshot + " is missing: finish it first");
            }
            last = snapshot.index();
            base = last;
        }
        long next = append.entries().isEmpty() ? 0 : append.entries().get(0).index();
        if (next > last + 1 || (next != 0 && next <= base)) {
            throw new IllegalArgumentException("entry " + next + " cannot be stored after entry " + last
                    + " of a log that starts at " + (base + 1));
        }
        for (Entry entry : append.entries()) {
            if (entry.index() != next++) {
                throw new IllegalArgumentException(
                        "found entry " + entry.index() + " where entry " + (next - 1) + " was expected");
            }
            last = entry.index();
        }
        return last;
    }

    private LogException failOrWait(String what, IOException cause) {
        return FileErrors.isFull(cause, disk)
                ? new DiskFullException(disk.place() + ": " + cause.getMessage(), cause)
                : fail(what, cause);
    }

    private LogFailedException fail(String what, IOException cause) {
        LogFailedException failed = new LogFailedException(
                disk.place() + ": " + what + ": " + cause.getMessage()
                        + ". The log takes no more writes, since it is unknown what the disk stored: stop this process,"
                        + " check the disk, and start again",
                cause);
        failure = failed;
        return failed;
    }

    private void failIfFailed() {
        LogFailedException failed = failure;
        if (failed != null) {
            throw failed;
        }
    }
}
