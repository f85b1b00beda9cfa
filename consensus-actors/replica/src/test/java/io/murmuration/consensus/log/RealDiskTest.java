package io.murmuration.consensus.log;

import static io.murmuration.consensus.log.Logs.append;
import static io.murmuration.consensus.log.Logs.entries;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.consensus.raft.Entry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RealDiskTest {

    private static final LogSettings UNCACHED = Logs.SMALL.withCacheBytes(0);

    @TempDir
    Path folder;

    @Test
    void theSpaceThatIsTakenIsThatOfTheFilesOfTheLog() throws IOException {
        Files.write(folder.resolve("one"), new byte[100]);
        Files.write(folder.resolve("two"), new byte[20]);
        Files.write(folder.resolve(FileNames.LOCK), new byte[3]);
        Files.write(folder.resolve("core.7"), new byte[4_000]);
        Files.write(Files.createDirectory(folder.resolve("folder")).resolve("three"), new byte[50_000]);

        assertThat(new RealDisk(folder).space().takenBytes()).isEqualTo(120);
        assertThatThrownBy(new RealDisk(folder.resolve("one"))::space).isInstanceOf(IOException.class);
    }

    @Test
    void aLogSurvivesNewSegmentsCompactionsAndOpenings() throws IOException {
        Path directory = folder.resolve("a/b");
        SegmentedLog.create(RealDisk.create(directory), Logs.IDENTITY, Logs.INITIAL, UNCACHED, new Random(1))
                .close();
        for (int round = 0; round < 5; round++) {
            SegmentedLog log = open(directory, round);
            long first = round * 100L + 1;
            for (long index = first; index < first + 100; index += 10) {
                log.append(append(entries(1, index, index + 9)));
                log.sync();
            }
            Logs.snapshot(log, first + 49, 1, 100_000);
            log.compact(first + 49);
            log.prepareNext();
            log.close();
        }

        SegmentedLog log = open(directory, 9);

        assertThat(log.lastIndex()).isEqualTo(500);
        assertThat(log.entries(451, 501, Long.MAX_VALUE)).isEqualTo(entries(1, 451, 500));
        assertThat(log.recovery().wasTorn()).isFalse();
        log.close();
        assertThat(new RealDisk(directory).list()).hasSizeLessThan(12);
    }

    @Test
    void largeFilesAreSyncedInParts() throws IOException {
        int size = 3 * RealDisk.SYNC_BYTES + 5;
        try (RealDisk.RealFile file = (RealDisk.RealFile) new RealDisk(folder).create("large", size)) {
            assertThat(file.sizeBytes()).isEqualTo(size);
            assertThat(file.unsyncedBytes()).isEqualTo(5);

            for (long at = size; at < 2L * size; at += 1 << 16) {
                file.write(at, ByteBuffer.allocate(1 << 16));
                assertThat(file.unsyncedBytes()).isBetween(1L << 16, RealDisk.SYNC_BYTES + (1L << 16));
            }
        }
    }

    @Test
    void aSecondOwnerIsRefusedUntilTheFirstHasClosedTheLog() throws IOException {
        SegmentedLog log =
                SegmentedLog.create(RealDisk.create(folder), Logs.IDENTITY, Logs.INITIAL, UNCACHED, new Random(1));

        assertThatThrownBy(() -> open(folder, 2))
                .isInstanceOf(LogRefusedException.class)
                .hasMessageContaining("another node has it open")
                .hasMessageContaining(folder.toString());
        log.close();

        open(folder, 3).close();
    }

    @Test
    void anInterruptedReaderDoesNotCloseTheLog() throws IOException {
        SegmentedLog log =
                SegmentedLog.create(RealDisk.create(folder), Logs.IDENTITY, Logs.INITIAL, UNCACHED, new Random(1));
        log.append(append(entries(1, 1, 10)));
        log.sync();

        Thread.currentThread().interrupt();
        List<Entry> read = log.entries(1, 11, Long.MAX_VALUE);
        boolean interrupted = Thread.interrupted();

        assertThat(interrupted).isTrue();
        assertThat(read).isEqualTo(entries(1, 1, 10));
        log.append(append(entries(1, 11, 12)));
        log.sync();
        assertThat(log.lastIndex()).isEqualTo(12);
        log.close();
    }

    @Test
    void aMissingDirectoryIsRefused() {
        assertThatThrownBy(() -> open(folder.resolve("none"), 1))
                .isInstanceOf(LogRefusedException.class)
                .hasMessageContaining("none");
    }

    private static SegmentedLog open(Path directory, long seed) {
        return SegmentedLog.open(new RealDisk(directory), Logs.IDENTITY, UNCACHED, new Random(seed));
    }
}
