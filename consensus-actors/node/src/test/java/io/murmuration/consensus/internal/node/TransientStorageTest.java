package io.murmuration.consensus.internal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.consensus.Backup;
import io.murmuration.consensus.CoordinationSettings;
import io.murmuration.consensus.bootstrap.Claim;
import io.murmuration.consensus.bootstrap.ClusterRecord;
import io.murmuration.consensus.bootstrap.GenerationNote;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.group.FrozenGroup;
import io.murmuration.consensus.group.GroupImage;
import io.murmuration.consensus.group.GroupReplica;
import io.murmuration.consensus.group.ReplicaFacts;
import io.murmuration.consensus.internal.arbiter.Arbiter;
import io.murmuration.consensus.internal.arbiter.FolderArbiter;
import io.murmuration.consensus.internal.backup.FormerGroups;
import io.murmuration.consensus.internal.backup.NewCluster;
import io.murmuration.consensus.internal.backup.TransientBackups;
import io.murmuration.consensus.internal.backup.TransientFounding;
import io.murmuration.consensus.internal.recovery.LogFetch;
import io.murmuration.consensus.life.NodeFiles.Built;
import io.murmuration.consensus.log.LogSettings;
import io.murmuration.consensus.log.NodeDirectory;
import io.murmuration.consensus.machine.Chunks;
import io.murmuration.consensus.machine.QuietTimes;
import io.murmuration.consensus.raft.Configuration;
import io.murmuration.consensus.raft.Entry;
import io.murmuration.consensus.raft.EntryType;
import io.murmuration.consensus.raft.SnapshotMeta;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TransientStorageTest {

    private static final ReplicaAddress SELF = new ReplicaAddress(1, "a", "a:1");
    private static final int ROOM = 50_000;
    private static final long NOW_MICROS = 1_798_286_400_000_000L;
    private static final byte[] RECORD =
            "murmuration-record 1\ngeneration 1\ncluster 7\nend".getBytes(StandardCharsets.UTF_8);

    @TempDir
    private Path folder;

    private static boolean saveWhatFits(TransientBackups backups) throws IOException {
        Backup failed = new Backup(
                new Backup.Head(7, "a", Instant.EPOCH, true, List.of()),
                Stream.of("store", "large", "small")
                        .map(name -> new FrozenGroup(name, 1, 1, 1, () -> null))
                        .toList());
        return withClosedLogs(backups, storage -> storage.saveWhatFits(failed));
    }

    private interface Saving {
        boolean by(TransientStorage storage) throws IOException;
    }

    private static boolean withClosedLogs(TransientBackups backups, Saving saving) throws IOException {
        LogSettings log = LogSettings.DEFAULT.inHeap();
        try (NodeDirectory directory = NodeDirectory.inMemory("a")) {
            new TransientFounding(7, List.of(SELF), NOW_MICROS, null, false, QuietTimes.NONE)
                    .found(directory, log, SELF.replica(), true);
            Map.of("large", 2 * ROOM, "small", 1).forEach((group, bytes) -> {
                Chunks content = new GroupImage(GroupReplica.initialSnapshot(List.of(SELF)))
                        .content(List.of(new Entry(2, 2, EntryType.NORMAL, new byte[bytes]))
                                .iterator());
                new NewCluster(7, directory::logDisk, log)
                        .takeGroup(group, SELF, new SnapshotMeta(1, 2, Configuration.EMPTY), content)
                        .close();
            });
            return saving.by(new TransientStorage(CoordinationSettings.defaults(), directory, backups, null));
        }
    }

    private Arbiter withLittleRoom() {
        FolderArbiter real = new FolderArbiter(folder);
        return (Arbiter) Proxy.newProxyInstance(
                Arbiter.class.getClassLoader(), new Class<?>[] {Arbiter.class}, (proxy, method, arguments) -> {
                    Object result = method.invoke(real, arguments);
                    if (method.getName().equals("put") && real.sizeOf((String) arguments[0]) > ROOM) {
                        real.delete((String) arguments[0]);
                        throw new IOException("No space left on device");
                    }
                    return result;
                });
    }

    @Test
    void theLogsOfGroupsCountAsSavedOnlyWhereTheRecordIs() throws IOException {
        TransientBackups backups = new TransientBackups(new FolderArbiter(folder), "shop", 2);

        assertThat(withClosedLogs(backups, storage -> storage.saveGroups(7, "a")))
                .as("in an empty mount point")
                .isFalse();

        new FolderArbiter(folder).swap("murmuration-shop.record", null, RECORD);
        assertThat(withClosedLogs(backups, storage -> storage.saveGroups(7, "a")))
                .isTrue();
    }

    @Test
    void aLastBackupLeavesOutOnlyTheGroupForWhichTheArbiterHasNoRoom() throws IOException {
        TransientBackups backups = new TransientBackups(withLittleRoom(), "shop", 2);

        assertThat(saveWhatFits(backups)).isTrue();

        TransientBackups.Best best = backups.best(null).orElseThrow();
        assertThat(best.isFinal()).isFalse();
        try (InputStream in = backups.open(best.name())) {
            assertThat(Backup.verify(in).groups())
                    .extracting(Backup.Group::name)
                    .containsExactly("store", "small");
        }
    }

    @Test
    void aDiskThatRefusesAWriteDoesNotCountAsWorking() throws IOException {
        Path data = folder.resolve("data");
        try (NodeDirectory directory = NodeDirectory.open(data)) {
            TransientStorage storage = new TransientStorage(CoordinationSettings.defaults(), directory, null, null);
            assertThat(storage.takesWrite()).isTrue();

            Files.move(data, folder.resolve("gone"));

            assertThat(storage.takesWrite()).isFalse();
        }
    }

    private static Claim claimWithLog(long term, long lastIndex) throws IOException {
        GenerationNote note = new GenerationNote(GenerationNote.Kind.UNCLAIMED, 1, 1, 2, 8, "");
        ReplicaFacts own = new ReplicaFacts(
                "store",
                1,
                term,
                term,
                lastIndex,
                1,
                0,
                Collections.emptyNavigableMap(),
                false,
                false,
                false,
                false,
                List.of(SELF),
                0,
                QuietTimes.NONE);
        return new Claim(note, ClusterRecord.decode(RECORD), true, own, QuietTimes.NONE);
    }

    /** The log of an old disk image ends in a later term, and its last entries are not applied. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aLogLosesToABackupOnlyIfAllItsEntriesLeadToALowerRevision(int laterWrites) throws IOException {
        TransientBackups backups = new TransientBackups(new FolderArbiter(folder), "shop", 2);
        try (NodeDirectory directory = NodeDirectory.inMemory("a")) {
            TransientStorage storage = new TransientStorage(CoordinationSettings.defaults(), directory, backups, null);
            new TransientFounding(7, List.of(SELF), NOW_MICROS, null, false, QuietTimes.NONE)
                    .found(directory, storage.logs().settings(), SELF.replica(), true);
            FrozenGroup store =
                    storage.logs().read("store", new AtomicLong(ROOM)).frozen();
            backups.save(
                    new Backup(
                            new Backup.Head(7, "b", Instant.EPOCH, true, List.of()),
                            List.of(new FrozenGroup("store", 1, 1, NOW_MICROS + laterWrites, store.content()))),
                    bytes -> {});
            LogFetch.Result nothing = new LogFetch.Result(new FormerGroups(List.of(7L), null), "", false, 0);

            Built built = storage.build(claimWithLog(4, 2), SELF, nothing, NOW_MICROS, 0);

            assertThat(built.isFromReplica()).isEqualTo(laterWrites == 0);
        }
    }

    /** Claims with a log that ends in that term. Another node has given a store of term 5. */
    private Built claimBeside(long term, boolean isCopied) throws IOException {
        Claim claim = claimWithLog(term, 1);
        Arbiter full = (Arbiter) Proxy.newProxyInstance(
                Arbiter.class.getClassLoader(), new Class<?>[] {Arbiter.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("put")) {
                        throw new IOException("No space left on device");
                    }
                    return method.invoke(new FolderArbiter(folder), arguments);
                });
        TransientBackups backups = new TransientBackups(full, "shop", 2);
        full.swap(backups.prefix() + "record", null, RECORD);
        try (NodeDirectory directory = NodeDirectory.inMemory("a")) {
            TransientStorage storage = new TransientStorage(CoordinationSettings.defaults(), directory, backups, null);
            new TransientFounding(7, List.of(SELF), NOW_MICROS, null, false, QuietTimes.NONE)
                    .found(directory, storage.logs().settings(), SELF.replica(), true);
            FrozenGroup store =
                    storage.logs().read("store", new AtomicLong(ROOM)).frozen();
            FormerGroups groups = new FormerGroups(List.of(7L), null);
            if (isCopied) {
                groups.offer(new FrozenGroup("store", store.index(), 5, store.version(), store.content()), 7, 0, "b");
            }
            LogFetch.Result fetched = new LogFetch.Result(groups, "", false, isCopied ? 1 : 9);
            return storage.build(claim, SELF, fetched, NOW_MICROS, 0);
        }
    }

    @Test
    void besideAFullArbiterAClaimContinuesACopyOnlyIfThatHasMoreOfTheStore() throws IOException {
        assertThat(claimBeside(4, true)).isEqualTo(new Built(null, true, "b", NOW_MICROS));
        assertThat(claimBeside(6, true).loss()).startsWith("the replica of a");
    }

    @Test
    void aClaimDoesNotGoOnWithoutTheBackupThatAnotherNodeHasWritten() {
        assertThatThrownBy(() -> claimBeside(4, false))
                .hasMessageContaining("its backup is not in the arbiter of this node");
    }

    @Test
    @Tag("slow")
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aBackupForTheNextClaimantIsGivenUpIfItHangs() throws IOException {
        CompletableFuture<Long> answer = new CompletableFuture<>();
        FolderArbiter arbiter = new FolderArbiter(folder, at -> answer.join());
        try {
            assertThat(saveWhatFits(new TransientBackups(arbiter, "shop", 2))).isFalse();
            assertThat(answer.getNumberOfDependents()).as("calls that hang").isOne();
        } finally {
            answer.cancel(false);
        }
    }
}
