package io.murmuration.consensus.log;

import io.murmuration.consensus.api.Histogram;
import io.murmuration.consensus.raft.Configuration;
import io.murmuration.consensus.raft.DiskSpace;
import io.murmuration.consensus.raft.Entry;
import io.murmuration.consensus.raft.HardState;
import io.murmuration.consensus.raft.LogStore;
import io.murmuration.consensus.raft.Ready.StorageAppend;
import io.murmuration.consensus.raft.SnapshotMeta;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A {@link SegmentedLog} with its own thread. Appends that wait while a sync runs are written
 * together by the next one (group commit). A second thread prepares segments in advance. If nothing
 * waits, the core's thread writes by itself ({@link #writeHere}), since waking another thread takes
 * about as long as the write.
 *
 * <p>{@link #offer}, {@link #writeHere}, {@link #compact} and the methods of {@link LogStore} are
 * for one thread, the core's; {@link #stats} is thread-safe. The listener is called on the log's
 * thread, or within {@link #writeHere}, in the order of the appends.
 */
public final class WriteAheadLog implements LogStore, AutoCloseable {

    /** Receives the results of appends. Its methods must return at once and must not throw. */
    public interface Listener {

        /** This append, and all before it, are durable. */
        void durable(StorageAppend append);

        /**
         * The log has failed. Appends that were not reported as durable may be durable or not.
         * Called once.
         *
         * @param reason says what happened and what to do
         */
        void failed(LogException reason);

        /** The disk is full. Appends wait until a {@link #look} finds space for them. */
        default void waits(DiskFullException reason) {}

        /** A {@link #writeHere} has taken many seconds, which its thread cannot report. */
        default void blocks() {}
    }

    /** If writes take longer than this, they are left to the log's thread. */
    private static final long QUICK_NANOS = 1_000_000;

    /** The number of writes that the usual duration is averaged over. */
    private static final long AVERAGED = 8;

    /** Larger writes are left to the log's thread, so that the caller can continue. */
    private static final long HERE_BYTES_MAX = 32 << 10;

    /** The same while the caller serves reads, each of which would wait for the write. */
    private static final long HERE_BYTES_MAX_BESIDE_READS = 4 << 10;

    private static final long BLOCKED_MILLIS = 10_000;
    private static final long PREPARER_MILLIS = 200;

    private record Queued(StorageAppend append, long bytes, long takenNanos) {}

    private final SegmentedLog log;
    private final LogSettings settings;
    private final Listener listener;
    private final LongSupplier clock;
    private final LogThread writer;
    private final LogThread preparer;

    private final Object monitor = new Object();
    private final Deque<Queued> queue = new ArrayDeque<>();
    private long queuedBytes;
    private long queuedBytesMax;
    private long turnedAway;
    private boolean closing;
    private boolean writing;
    private @Nullable LogException failure;

    /** Appends that the log has accepted, and for which the disk had no space. */
    private final List<Queued> unsynced = new ArrayList<>();

    /** When the present {@link #writeHere} began; 0 if there is none, or it was reported. */
    private volatile long hereNanos;

    private boolean retrying;
    private volatile DiskSpace space = DiskSpace.UNLIMITED;

    /** Wakes the thread that prepares segments. An append must not, so it is not the monitor. */
    private final Semaphore preparations = new Semaphore(1);

    private final ReentrantLock preparing = new ReentrantLock();
    private boolean hasAwaitedPreparer;

    private final Object statsMonitor = new Object();
    private final Histogram.Counter appendToSync = new Histogram.Counter();
    private final Histogram.Counter batchSizes = new Histogram.Counter();
    private long entries;
    private volatile long usualWriteNanos;

    /** Starts the threads. From now on this is the only owner of {@code log}. */
    public WriteAheadLog(SegmentedLog log, LogSettings settings, Listener listener) {
        this(log, settings, listener, System::nanoTime);
    }

    WriteAheadLog(SegmentedLog log, LogSettings settings, Listener listener, LongSupplier clock) {
        this.log = log;
        this.settings = settings;
        this.listener = listener;
        this.clock = clock;
        String replica = Long.toHexString(log.recovery().identity().replicaId());
        writer = new LogThread(this::write, "murmuration-log-" + replica);
        preparer = new LogThread(this::prepare, "murmuration-log-segments-" + replica);
        writer.start();
        preparer.start();
    }

    /**
     * Queues an append, which becomes durable after all earlier ones.
     *
     * @return false if the queue is full: the append was not accepted and can be offered again
     *     after the next completion
     * @throws LogException if the log has failed or is closed
     */
    public boolean offer(StorageAppend append) {
        long bytes = SegmentedLog.bytesOf(append);
        synchronized (monitor) {
            if (failure != null) {
                throw failure;
            }
            if (closing) {
                throw new LogException("the log is closed and takes no more appends", null);
            }
            if (!queue.isEmpty() && queuedBytes + bytes > settings.queueBytes()) {
                turnedAway++;
                return false;
            }
            queue.add(new Queued(append, bytes, clock.getAsLong()));
            queuedBytes += bytes;
            queuedBytesMax = Math.max(queuedBytesMax, queuedBytes);
            monitor.notifyAll();
        }
        return true;
    }

    /**
     * Returns whether a write on the caller's thread is faster than a queued one: nothing is
     * waiting or being written, and recent writes were fast.
     */
    public boolean isQuiet() {
        synchronized (monitor) {
            return queue.isEmpty()
                    && unsynced.isEmpty()
                    && !writing
                    && !closing
                    && failure == null
                    && usualWriteNanos <= QUICK_NANOS;
        }
    }

    /**
     * Makes appends durable on the caller's thread, which saves waking the log's thread and then
     * the caller's. Calls the listener before it returns.
     *
     * @return false if that would not be faster: nothing was accepted, and the appends can be
     *     offered
     */
    public boolean writeHere(List<StorageAppend> appends, boolean besideReads) {
        long bytes = 0;
        for (int i = 0; i < appends.size(); i++) {
            bytes += SegmentedLog.bytesOf(appends.get(i));
        }
        if (bytes > (besideReads ? HERE_BYTES_MAX_BESIDE_READS : HERE_BYTES_MAX) || !isQuiet() || log.wantsNext()) {
            return false;
        }
        // An interrupt would close the channel, and with it the log: it is deferred.
        boolean interrupted = Thread.interrupted();
        try {
            long takenNanos = clock.getAsLong();
            hereNanos = takenNanos | 1;
            List<Queued> batch = new ArrayList<>(appends.size());
            for (int i = 0; i < appends.size(); i++) {
                batch.add(new Queued(appends.get(i), 0, takenNanos));
            }
            write(batch);
        } catch (LogException e) {
            fail(e);
        } catch (RuntimeException | OutOfMemoryError e) {
            fail(bug(e));
        } finally {
            hereNanos = 0;
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
        return true;
    }

    /**
     * Removes the entries up to this index; their segments are freed in the background.
     *
     * @throws IllegalArgumentException if no finished snapshot covers them
     */
    public void compact(long upTo) {
        log.compact(upTo);
        wakePreparer();
    }

    /**
     * Has the space on the disk measured, in the background, and appends that wait for space tried
     * again.
     */
    public void look() {
        wakePreparer();
    }

    /** Returns the space at the last {@link #look}, new segment or compaction. */
    public DiskSpace space() {
        return space;
    }

    /** See {@link SegmentedLog#keepRoom}. */
    public void keepRoom(long forSnapshotBytes) {
        log.keepRoom(forSnapshotBytes);
    }

    public SnapshotFiles snapshots() {
        return log.snapshots();
    }

    public RecoveryReport recovery() {
        return log.recovery();
    }

    /** Returns the counters since the start. */
    public LogStats stats() {
        long waiting;
        long most;
        long refused;
        synchronized (monitor) {
            waiting = queuedBytes;
            most = queuedBytesMax;
            refused = turnedAway;
        }
        synchronized (statsMonitor) {
            LogStats.Spread latencies = LogStats.spread(appendToSync.toHistogram());
            LogStats.Spread sizes = LogStats.spread(batchSizes.toHistogram());
            return new LogStats(latencies.count(), entries, sizes.count(), refused, waiting, most, latencies, sizes);
        }
    }

    /** Returns how many nanoseconds passed from accepting each append until it was durable. */
    public Histogram syncTimes() {
        synchronized (statsMonitor) {
            return appendToSync.toHistogram();
        }
    }

    /** Returns whether {@link #close} would wait for the disk. Only the owner calls it. */
    public boolean isWriting() {
        synchronized (monitor) {
            if (failure == null && (writing || (!queue.isEmpty() && unsynced.isEmpty()))) {
                return true;
            }
        }
        // Virtual time does not stand still for that thread, so a usual pass is awaited here.
        long millis = hasAwaitedPreparer ? 0 : PREPARER_MILLIS;
        hasAwaitedPreparer = true;
        try {
            if (preparing.tryLock(millis, TimeUnit.MILLISECONDS)) {
                preparing.unlock();
                return false;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return true;
    }

    /** Makes all queued appends durable, calls the listener, and closes the directory. */
    @Override
    public void close() {
        synchronized (monitor) {
            closing = true;
            monitor.notifyAll();
        }
        wakePreparer();
        writer.await();
        preparer.await();
        log.close();
    }

    @Override
    public HardState hardState() {
        return log.hardState();
    }

    @Override
    public Configuration configuration() {
        return log.configuration();
    }

    @Override
    public long firstIndex() {
        return log.firstIndex();
    }

    @Override
    public long lastIndex() {
        return log.lastIndex();
    }

    @Override
    public long term(long index) {
        return log.term(index);
    }

    @Override
    public List<Entry> entries(long from, long to, long maxBytes) {
        return log.entries(from, to, maxBytes);
    }

    @Override
    public @Nullable SnapshotMeta snapshot() {
        return log.snapshot();
    }

    private void write() {
        List<Queued> batch = new ArrayList<>();
        try {
            while (take(batch)) {
                if (takeUnsynced(batch)) {
                    sync(batch, true, true);
                } else {
                    write(batch);
                }
                batch.clear();
            }
        } catch (LogException e) {
            fail(e);
        } catch (RuntimeException | OutOfMemoryError e) {
            fail(bug(e));
        }
    }

    private static LogException bug(Throwable e) {
        return new LogException("internal error, the log has stopped; stop this process: " + e, e);
    }

    private void write(List<Queued> batch) {
        boolean mustSync = false;
        for (Queued queued : batch) {
            mustSync |= log.append(queued.append());
        }
        sync(batch, mustSync, false);
    }

    /** @param again whether the disk had no space for the batch before */
    private void sync(List<Queued> batch, boolean mustSync, boolean again) {
        if (mustSync) {
            long begunNanos = clock.getAsLong();
            try {
                log.sync();
            } catch (DiskFullException full) {
                synchronized (monitor) {
                    unsynced.addAll(batch);
                }
                if (!again) {
                    listener.waits(full);
                }
                return;
            }
            long usual = usualWriteNanos; // written by one thread at a time
            usualWriteNanos = usual + (clock.getAsLong() - begunNanos - usual) / AVERAGED;
        }
        count(batch, mustSync);
        for (Queued queued : batch) {
            listener.durable(queued.append());
        }
        if (log.wantsNext()) {
            wakePreparer();
        }
    }

    /**
     * Moves queued appends into the batch, up to its limit; false if the log is closed or has
     * failed.
     */
    private boolean take(List<Queued> batch) {
        synchronized (monitor) {
            writing = false;
            awaitUnless(() -> unsynced.isEmpty() ? !queue.isEmpty() : retrying);
            retrying = false;
            if (!unsynced.isEmpty()) {
                writing = !closing && failure == null;
                return writing;
            }
            long bytes = 0;
            while (failure == null && !queue.isEmpty()) {
                long next = queue.element().bytes();
                if (!batch.isEmpty() && bytes + next > settings.batchBytes()) {
                    break;
                }
                bytes += next;
                batch.add(queue.remove());
            }
            queuedBytes -= bytes;
            writing = !batch.isEmpty();
            return writing;
        }
    }

    private boolean takeUnsynced(List<Queued> batch) {
        synchronized (monitor) {
            boolean any = batch.addAll(unsynced);
            unsynced.clear();
            return any;
        }
    }

    private void prepare() {
        try {
            while (awaitPreparation()) {
                preparing.lock();
                try {
                    space = log.prepareNext();
                } finally {
                    preparing.unlock();
                }
                synchronized (monitor) {
                    retrying = true;
                    if (!unsynced.isEmpty()) {
                        monitor.notifyAll();
                    }
                }
            }
        } catch (LogException e) {
            fail(e);
        } catch (RuntimeException | OutOfMemoryError e) {
            fail(new LogException("internal error while preparing log segments; stop this process: " + e, e));
        }
    }

    private boolean awaitPreparation() {
        preparations.acquireUninterruptibly();
        preparations.drainPermits();
        synchronized (monitor) {
            return !closing && failure == null;
        }
    }

    private void wakePreparer() {
        if (preparations.availablePermits() == 0) {
            preparations.release();
        }
    }

    /** Waits until there is work, or the log is closed or has failed. */
    private void awaitUnless(BooleanSupplier work) {
        synchronized (monitor) {
            while (!work.getAsBoolean() && !closing && failure == null) {
                try {
                    long begunNanos = hereNanos;
                    monitor.wait(BLOCKED_MILLIS);
                    if (begunNanos != 0
                            && begunNanos == hereNanos
                            && clock.getAsLong() - begunNanos >= BLOCKED_MILLIS * 1_000_000) {
                        hereNanos = 0;
                        listener.blocks();
                    }
                } catch (InterruptedException e) {
                    // cannot happen, since these threads ignore interrupts; the loop checks again
                }
            }
        }
    }

    private void fail(LogException reason) {
        synchronized (monitor) {
            if (failure != null) {
                return;
            }
            failure = reason;
            queue.clear();
            queuedBytes = 0;
            monitor.notifyAll();
        }
        wakePreparer();
        listener.failed(reason);
    }

    private void count(List<Queued> batch, boolean synced) {
        long nowNanos = clock.getAsLong();
        synchronized (statsMonitor) {
            for (Queued queued : batch) {
                appendToSync.add(nowNanos - queued.takenNanos());
                entries += queued.append().entries().size();
            }
            if (synced) {
                batchSizes.add(batch.size());
            }
        }
    }
}
