package io.murmuration.consensus.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.Backup;
import io.murmuration.consensus.ClusterRecovery;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.group.FrozenGroup;
import io.murmuration.consensus.group.GroupImage;
import io.murmuration.consensus.group.GroupReplica;
import io.murmuration.consensus.group.Parking;
import io.murmuration.consensus.internal.backup.BackupFolder;
import io.murmuration.consensus.internal.backup.NewCluster;
import io.murmuration.consensus.internal.backup.Spool;
import io.murmuration.consensus.internal.backup.TransientFounding;
import io.murmuration.consensus.log.LogSettings;
import io.murmuration.consensus.log.NodeDirectory;
import io.murmuration.consensus.log.SegmentedLog;
import io.murmuration.consensus.machine.Chunks;
import io.murmuration.consensus.machine.QuietTimes;
import io.murmuration.consensus.raft.Configuration;
import io.murmuration.consensus.raft.Entry;
import io.murmuration.consensus.raft.EntryType;
import io.murmuration.consensus.raft.SnapshotMeta;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The log of an application's group may be larger than the heap. */
@Tag("slow")
class LargeLogsTest {

    private static final int MEGABYTES = 100;
    private static final ReplicaAddress SELF = new ReplicaAddress(1, "a", "a:1");

    @TempDir
    private Path folder;

    static final class Recovery {
        private Recovery() {}

        public static void main(String[] arguments) throws IOException {
            ClusterRecovery.recover(Path.of(arguments[0]));
            try (NodeDirectory directory = NodeDirectory.open(Path.of(arguments[0]))) {
                FrozenGroup memo = new GroupLogs(directory, LogSettings.DEFAULT.withCacheBytes(0))
                        .readOrSetAside("memo")
                        .frozen();
                BackupFolder backups = new BackupFolder(Path.of(arguments[1]), 7, 1);
                backups.save(withoutGroup().withEarlier(memo));
                backups.save(withoutGroup());
            }
        }

        private static Backup withoutGroup() {
            return new Backup(
                    new Backup.Head(7, "a", Instant.EPOCH, true, List.of("memo")),
                    List.of(new FrozenGroup("store", 1, 1, 1, GroupReplica.initialSnapshot(List.of()))));
        }
    }

    static final class Copy {
        private Copy() {}

        public static void main(String[] arguments) throws IOException {
            Path result = Path.of(arguments[0], "result");
            Spool parts = Spool.of(GroupReplica.initialSnapshot(List.of(SELF)), Path.of(arguments[0]));
            // The section of the state machine: each part has its length, and a 0 ends it.
            for (int part = 0; part < Integer.parseInt(arguments[1]); part++) {
                parts.add(ByteBuffer.allocate(4 + (1 << 20)).putInt(1 << 20).array());
            }
            parts.add(new byte[4]);
            try (NodeDirectory directory = NodeDirectory.open(Path.of(arguments[0], "node"))) {
                new GroupLogs(directory, LogSettings.DEFAULT)
                        .copy("memo", new Parking.Log(2, 2, 9, List.of()), parts, 7, SELF);
                Files.writeString(result, "copied " + directory.copies());
            } catch (IllegalStateException refused) {
                Files.writeString(result, refused.getMessage());
            }
        }
    }

    private void runInSmallHeap(Class<?> program, String argument) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx64m",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-cp",
                        System.getProperty("java.class.path"),
                        program.getName(),
                        folder.toString(),
                        argument)
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }

    private String copy(int megabytes) throws IOException, InterruptedException {
        runInSmallHeap(Copy.class, String.valueOf(megabytes));
        return Files.readString(folder.resolve("result"));
    }

    @Test
    void aNodeCopiesOnlyAStateThatItsHeapCanRun() throws IOException, InterruptedException {
        assertThat(copy(MEGABYTES)).contains("its state needs a heap of");
        assertThat(copy(18)).contains("its state needs a heap of");
        assertThat(copy(4)).contains("copied [memo]");
    }

    private static Entry entry(int number) {
        return new Entry(
                2,
                2 + number,
                EntryType.NORMAL,
                ByteBuffer.allocate(1 << 20).putInt(number).array());
    }

    @Test
    void aLogThatIsLargerThanTheHeapIsRecoveredAndBackedUpAndInherited(@TempDir Path backups)
            throws IOException, InterruptedException {
        try (NodeDirectory directory = NodeDirectory.open(folder)) {
            new TransientFounding(7, List.of(SELF), 1_798_286_400_000_000L, null, false, QuietTimes.NONE)
                    .found(directory, LogSettings.DEFAULT, SELF.replica(), true);
            Chunks content = new GroupImage(GroupReplica.initialSnapshot(List.of(SELF)))
                    .content(IntStream.range(0, MEGABYTES)
                            .mapToObj(LargeLogsTest::entry)
                            .iterator());
            new NewCluster(7, directory::logDisk, LogSettings.DEFAULT)
                    .takeGroup("memo", SELF, new SnapshotMeta(1, 2, Configuration.EMPTY), content)
                    .close();
        }

        runInSmallHeap(Recovery.class, backups.toString());

        assertThat(new BackupFolder(backups, 7, 1)
                        .latest()
                        .orElseThrow()
                        .summary()
                        .bytes())
                .isGreaterThan((long) MEGABYTES << 20);
        try (NodeDirectory directory = NodeDirectory.open(folder);
                SegmentedLog log = new GroupLogs(directory, LogSettings.DEFAULT)
                        .open("memo", SegmentedLog.identity(directory.logDisk("memo")))) {
            assertThat(log.recovery().identity().clusterId()).isNotEqualTo(7);
            Iterator<Entry> entries = GroupImage.entriesAfter(1, log);
            for (int number = 0; number < MEGABYTES; number++) {
                assertThat(ByteBuffer.wrap(entries.next().payload()))
                        .isEqualTo(ByteBuffer.wrap(entry(number).payload()));
            }
            assertThat(entries).isExhausted();
        }
    }

    @Test
    void aCopyIsInAFileIfItCanBeAndElseInTheHeap() {
        List<byte[]> parts =
                IntStream.range(0, 3).mapToObj(each -> entry(each).payload()).toList();

        Spool inFile = Spool.of(GroupImage.chunks(parts), folder);
        Spool inHeap = Spool.of(GroupImage.chunks(parts), folder.resolve("missing"));

        assertThat(inFile.heapBytes()).isLessThan(1 << 20);
        assertThat(inHeap.heapBytes()).isEqualTo(3 << 20);
        assertThat(inFile).containsExactlyElementsOf(inHeap);
        inFile.clear();
        assertThat(folder).isEmptyDirectory();
    }
}
