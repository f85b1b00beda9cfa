package io.murmuration.lab.space;

import io.murmuration.consensus.log.DiskFullException;
import io.murmuration.consensus.log.SegmentedLog;
import io.murmuration.consensus.raft.DiskSpace;
import io.murmuration.consensus.raft.Ready.StorageAppend;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/** Writes a {@link SegmentedLog} in virtual time, as the threads of {@code WriteAheadLog} do. */
final class LogWriter {

    private final Replica replica;
    private final SegmentedLog log;
    private final int batchBytes;
    private final ArrayDeque<StorageAppend> queue = new ArrayDeque<>();
    private final List<StorageAppend> batch = new ArrayList<>();
    private DiskSpace space = DiskSpace.UNLIMITED;
    private boolean writing;
    private boolean preparing;
    private boolean waits;

    LogWriter(Replica replica, SegmentedLog log, int batchBytes) {
        this.replica = replica;
        this.log = log;
        this.batchBytes = batchBytes;
    }

    DiskSpace space() {
        return space;
    }

    boolean waits() {
        return waits;
    }

    void offer(StorageAppend append) {
        queue.add(append);
        if (!waits) {
            wake();
        }
    }

    private void wake() {
        if (!writing) {
            writing = true;
            replica.afterDisk(this::write);
        }
    }

    private void write() {
        writing = false;
        boolean mustSync = waits;
        while (!waits && !queue.isEmpty() && (batch.isEmpty() || log.pendingBytes() < batchBytes)) {
            batch.add(queue.element());
            mustSync |= log.append(queue.remove());
        }
        try {
            if (mustSync) {
                log.sync();
            }
        } catch (DiskFullException full) {
            if (!waits) {
                waits = true;
                replica.count(Count.LOG_WAITS);
                replica.input((core, now) -> core.logWaits(String.valueOf(full.getMessage())));
            }
            return;
        }
        waits = false;
        batch.forEach(append -> replica.input((core, now) -> core.stored(append, now)));
        batch.clear();
        if (log.wantsNext()) {
            look();
        }
        if (!queue.isEmpty()) {
            wake();
        }
    }

    /** Frees and prepares segments, measures the space, and tries a waiting batch again. */
    void look() {
        if (!preparing) {
            preparing = true;
            replica.afterDisk(() -> {
                preparing = false;
                space = log.prepareNext();
                if (waits) {
                    wake();
                }
            });
        }
    }
}
