package io.murmuration.consensus.log;

import static io.murmuration.consensus.log.Logs.append;
import static io.murmuration.consensus.log.Logs.commit;
import static io.murmuration.consensus.log.Logs.entries;
import static io.murmuration.consensus.log.Logs.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.consensus.raft.Ready.StorageAppend;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real-time")
class WriteAheadLogTest {

    private static final LogSettings FEW = new LogSettings(1 << 16, 1 << 20, 4096, 8192, 1);

    private final BlockingQueue<StorageAppend> durable = new LinkedBlockingQueue<>();
    private final BlockingQueue<LogException> failed = new LinkedBlockingQueue<>();
    private final CrashDisk disk = new CrashDisk();
    private final AtomicLong nanos = new AtomicLong();

    @Test
    void waitingAppendsShareOneSync() throws InterruptedException {
        CountDownLatch writing = new CountDownLatch(1);
        CountDownLatch goOn = new CountDownLatch(1);
        try (WriteAheadLog log = start()) {
            disk.listener = () -> {
                if (Thread.currentThread().getName().equals("murmuration-log-a")) {
                    writing.countDown();
                    awaitQuietly(goOn);
                }
            };
            log.offer(append(entry(1, 1)));
            writing.await();
            boolean wasWriting = log.isWriting();
            for (int index = 2; index <= 11; index++) {
                log.offer(append(entry(1, index)));
            }
            goOn.countDown();
            for (int index = 1; index <= 11; index++) {
                assertThat(next()).isEqualTo(append(entry(1, index)));
            }

            assertThat(wasWriting).isTrue();
            LogStats stats = log.stats();
            assertThat(stats.batches()).isEqualTo(2);
            assertThat(stats.batchSizes().max()).isEqualTo(10);
            assertThat(stats.appends()).isEqualTo(11);
            assertThat(stats.entries()).isEqualTo(11);
            assertThat(stats.queuedBytes()).isZero();
            assertThat(log.lastIndex()).isEqualTo(11);
        }
    }

    @Test
    void aFullQueueRejectsAppendsUntilItHasRoom() throws InterruptedException {
        CountDownLatch goOn = new CountDownLatch(1);
        try (WriteAheadLog log = start()) {
            disk.listener = () -> awaitQuietly(goOn);
            long index = 1;
            while (log.offer(append(entry(1, index, 1000)))) {
                index++;
            }
            assertThat(log.stats().turnedAway()).isEqualTo(1);
            assertThat(log.stats().queuedBytes()).isLessThanOrEqualTo(8192);
            goOn.countDown();
            for (long i = 1; i < index; i++) {
                next();
            }

            assertThat(log.offer(append(entry(1, index, 1000)))).isTrue();
            next();
        }
    }

    @Test
    void anAdvanceOfTheCommitIndexAloneTakesNoSync() throws InterruptedException {
        try (WriteAheadLog log = start()) {
            int before = disk.operations;
            log.offer(commit(1, 0, 0));
            next();

            assertThat(log.stats().batches()).isZero();
            assertThat(disk.operations - before).isLessThan(10);
        }
    }

    @Test
    void aSegmentThatIsBeingPreparedCountsAsAWrite() throws InterruptedException {
        CountDownLatch preparing = new CountDownLatch(1);
        CountDownLatch goOn = new CountDownLatch(1);
        SegmentedLog files = SegmentedLog.create(disk, Logs.IDENTITY, Logs.INITIAL, FEW, new Random(1));
        disk.listener = () -> {
            preparing.countDown();
            awaitQuietly(goOn);
        };
        try (WriteAheadLog log = new WriteAheadLog(files, FEW, listener())) {
            boolean wasWriting = preparing.await(60, TimeUnit.SECONDS) && log.isWriting();
            goOn.countDown();

            assertThat(wasWriting).isTrue();
        }
    }

    @Test
    void closingDrains() {
        WriteAheadLog log = start();
        for (int index = 1; index <= 50; index++) {
            log.offer(append(entry(1, index)));
        }
        log.close();

        assertThat(durable).hasSize(50);
        assertThat(Logs.all(Logs.open(disk))).isEqualTo(entries(1, 1, 50));
        assertThatThrownBy(() -> log.offer(append(entry(1, 51)))).isInstanceOf(LogException.class);
    }

    @Test
    void anInterruptDoesNotReachTheLog() throws InterruptedException {
        try (WriteAheadLog log = start()) {
            Thread.getAllStackTraces().keySet().stream()
                    .filter(thread -> thread.getName().startsWith("murmuration-log"))
                    .forEach(Thread::interrupt);
            log.offer(append(entry(1, 1)));

            assertThat(next()).isEqualTo(append(entry(1, 1)));
            assertThat(failed).isEmpty();
        }
    }

    @Test
    void aFailureIsReportedOnceAndIsFinal() throws InterruptedException {
        WriteAheadLog log = start();
        disk.failure = new IOException("bad block");
        log.offer(append(entry(1, 1)));

        LogException reason = failed.poll(60, TimeUnit.SECONDS);

        assertThat(reason).isInstanceOf(LogFailedException.class).hasMessageContaining("bad block");
        disk.failure = null;
        assertThatThrownBy(() -> log.offer(append(entry(1, 1)))).isSameAs(reason);
        log.close();
        assertThat(durable).isEmpty();
        assertThat(failed).isEmpty();
    }

    @Test
    void theCallerWritesWhereNothingWaits() {
        try (WriteAheadLog log = start()) {
            List<StorageAppend> both = List.of(append(entry(1, 1)), commit(1, 0, 1));

            assertThat(log.writeHere(both, false)).isTrue();

            assertThat(durable).containsExactlyElementsOf(both);
            assertThat(log.lastIndex()).isEqualTo(1);
            assertThat(log.stats().batches()).isEqualTo(1);
        }
        assertThat(Logs.all(Logs.open(disk))).isEqualTo(entries(1, 1, 1));
    }

    @Test
    void aSmallWriteIsLeftToTheThreadThatIsWriting() throws InterruptedException {
        CountDownLatch writing = new CountDownLatch(1);
        CountDownLatch goOn = new CountDownLatch(1);
        try (WriteAheadLog log = start()) {
            disk.listener = () -> {
                if (Thread.currentThread().getName().equals("murmuration-log-a")) {
                    writing.countDown();
                    awaitQuietly(goOn);
                }
            };
            log.offer(append(entry(1, 1)));
            writing.await();

            boolean written = log.writeHere(List.of(append(entry(1, 2))), false);
            goOn.countDown();

            assertThat(written).isFalse();
            assertThat(next()).isEqualTo(append(entry(1, 1)));
            assertThat(durable).isEmpty();
        }
    }

    @Test
    void writesGoOnWhileTheNextSegmentIsPrepared() throws InterruptedException {
        CountDownLatch preparing = new CountDownLatch(1);
        CountDownLatch goOn = new CountDownLatch(1);
        SegmentedLog segments = SegmentedLog.create(disk, Logs.IDENTITY, Logs.INITIAL, FEW, new Random(1));
        disk.listener = () -> {
            if (Thread.currentThread().getName().equals("murmuration-log-segments-a")) {
                preparing.countDown();
                awaitQuietly(goOn);
            }
        };
        try (WriteAheadLog log = new WriteAheadLog(segments, FEW, listener(), nanos::get)) {
            try {
                preparing.await();
                for (int index = 1; index <= 3; index++) {
                    log.offer(append(entry(1, index)));
                    assertThat(next()).isEqualTo(append(entry(1, index)));
                }
                assertThat(log.writeHere(List.of(append(entry(1, 4))), false)).isFalse();
            } finally {
                goOn.countDown();
            }
        }
    }

    @Test
    void largeWritesAreLeftToTheLogsThread() {
        try (WriteAheadLog log = start()) {
            assertThat(log.writeHere(List.of(append(entry(1, 1, 33_000))), false))
                    .isFalse();
            assertThat(log.writeHere(List.of(append(entry(1, 1, 5_000))), true)).isFalse();
            assertThat(log.lastIndex()).isZero();
        }
    }

    @Test
    void aSlowDiskIsLeftToTheLogsThreadUntilItIsQuickAgain() throws InterruptedException {
        try (WriteAheadLog log = start()) {
            disk.listener = () -> nanos.addAndGet(9_000_000);
            log.writeHere(List.of(append(entry(1, 1))), false);
            assertThat(log.writeHere(List.of(append(entry(1, 2))), false)).isFalse();

            disk.listener = () -> {};
            int index = 2;
            while (!log.isQuiet() && index < 100) {
                log.offer(append(entry(1, index++)));
                next();
            }
            assertThat(index).isBetween(3, 99);
        }
    }

    @Test
    void anInterruptOfTheCallerIsKeptFromTheLogAndForTheCaller(@TempDir Path directory) {
        try (WriteAheadLog log = start(new RealDisk(directory))) {
            Thread.currentThread().interrupt();
            log.writeHere(List.of(append(entry(1, 1))), false);

            assertThat(Thread.interrupted()).isTrue();
            assertThat(durable).hasSize(1);
            assertThat(failed).isEmpty();
        }
    }

    @Test
    void aFailureOfTheCallersWriteIsFinalToo() {
        WriteAheadLog log = start();
        disk.failure = new IOException("bad block");

        assertThat(log.writeHere(List.of(append(entry(1, 1))), false)).isTrue();

        assertThat(failed).hasSize(1);
        assertThat(durable).isEmpty();
        assertThat(log.isQuiet()).isFalse();
        log.close();
    }

    private WriteAheadLog start() {
        return start(disk);
    }

    private WriteAheadLog start(Disk disk) {
        SegmentedLog log = SegmentedLog.create(disk, Logs.IDENTITY, Logs.INITIAL, FEW, new Random(1));
        log.prepareNext();
        return new WriteAheadLog(log, FEW, listener(), nanos::get);
    }

    private WriteAheadLog.Listener listener() {
        return new WriteAheadLog.Listener() {
            @Override
            public void durable(StorageAppend append) {
                durable.add(append);
            }

            @Override
            public void failed(LogException reason) {
                failed.add(reason);
            }
        };
    }

    private @Nullable StorageAppend next() throws InterruptedException {
        return durable.poll(60, TimeUnit.SECONDS);
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
