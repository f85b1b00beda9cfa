package io.murmuration.consensus.internal.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.consensus.Backup;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.bootstrap.ClusterRecord;
import io.murmuration.consensus.group.FrozenGroup;
import io.murmuration.consensus.internal.arbiter.Arbiter;
import io.murmuration.consensus.internal.arbiter.Arbiters;
import io.murmuration.consensus.internal.arbiter.FolderArbiter;
import io.murmuration.consensus.internal.backup.TransientBackups.Best;
import io.murmuration.consensus.internal.backup.TransientBackups.Written;
import io.murmuration.consensus.machine.Chunks;
import io.murmuration.consensus.recovery.ClusterIdLineage;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TransientBackupsTest {

    private static final Instant NOON = Instant.parse("2026-01-02T12:00:00Z");

    @TempDir
    private Path folder;

    private TransientBackups shop(int kept) {
        return new TransientBackups(new FolderArbiter(folder), "shop", kept);
    }

    private static Backup backup(long revision, long index, long second, Chunks content) {
        Backup.Head head = new Backup.Head(revision, "n1", NOON.plusSeconds(second), true, List.of());
        return new Backup(head, List.of(new FrozenGroup(Coordination.STORE, index, 1, revision, content)));
    }

    /** Each revision is of another cluster id. */
    private static Backup backup(long revision, long second) {
        return backup(revision, 1, second, () -> null);
    }

    private static String name(Path file) {
        return String.valueOf(file.getFileName());
    }

    private List<String> files() throws IOException {
        try (Stream<Path> all = Files.list(folder)) {
            return all.map(TransientBackupsTest::name).sorted().toList();
        }
    }

    /** Saves a backup as a leader does whose record then names it. */
    private Path save(TransientBackups backups, Backup backup) throws IOException {
        Written written = backups.save(backup, bytes -> {});
        backups.deleteSurplus(written);
        return folder.resolve(written.saved().file());
    }

    private Path saveFinal(TransientBackups backups, Backup backup) throws IOException {
        Path file = save(backups, backup);
        backups.markFinal(name(file));
        return file;
    }

    @Test
    void everyByteThatIsWrittenOrReadBackCountsAsProgress() throws IOException {
        long[] moved = {0};

        Path file = folder.resolve(
                shop(2).save(backup(7, 0), bytes -> moved[0] += bytes).saved().file());

        assertThat(moved[0]).isEqualTo(2 * Files.size(file));
    }

    @Test
    void theHighestRevisionsOfSuccessiveClustersAreKeptWhateverTheClocksSay() throws IOException {
        saveFinal(shop(2), backup(9, 50));
        Path second = save(shop(2), backup(10, 40));
        Path best = save(shop(2), backup(100, 30));

        assertThat(files()).containsExactlyInAnyOrder(name(second), name(best));
        assertThat(name(best)).isEqualTo("murmuration-shop.20260102T120030000Z.r100.i1.backup");
        save(shop(1), backup(11, 60));
        assertThat(shop(1).best(null).orElseThrow())
                .extracting(Best::name, Best::isFinal, Best::taken)
                .containsExactly(name(best), false, NOON.plusSeconds(30));
        assertThat(shop(1).newest()).contains(NOON.plusSeconds(30));
    }

    @Test
    void aRecoveryLeavesOutAnEarlierBackupThatIsDamagedButNoneThatItFailsToRead() throws IOException {
        Path earlier = save(shop(9), backup(5, 7, 1, () -> null));
        Path newest = save(shop(9), backup(5, 8, 2, () -> null));
        Files.write(earlier, new byte[3]);
        assertThat(shop(9).insisting(() -> true).best(null)).map(Best::name).contains(name(newest));

        Arbiter files = new FolderArbiter(folder);
        Arbiter failing = (Arbiter) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Arbiter.class}, (proxy, method, arguments) -> {
                    Object answer = method.invoke(files, arguments);
                    if (answer instanceof InputStream file && arguments[0].equals(name(earlier))) {
                        file.close();
                    }
                    return answer;
                });
        TransientBackups backups = new TransientBackups(failing, "shop", 9);

        assertThatThrownBy(() -> backups.insisting(() -> true).best(null)).hasMessageContaining(name(earlier));
        assertThatThrownBy(() -> backups.insisting(() -> true).latest(5)).hasMessageContaining(name(earlier));
        assertThat(backups.insisting(() -> false).best(null)).map(Best::name).contains(name(newest));
    }

    @Test
    void atEqualRevisionsTheLaterEntryWinsAndThenTheFinalBackup() throws IOException {
        save(shop(9), backup(5, 7, 90, () -> null));
        Path later = save(shop(9), backup(5, 8, 80, () -> null));
        assertThat(shop(9).best(null)).map(Best::name).contains(name(later));

        Path last = saveFinal(shop(9), backup(5, 8, 70, () -> null));
        assertThat(shop(9).best(null)).map(Best::name).contains(name(last));
    }

    @Test
    void aClusterThatEndsAfterItsSuccessorBeganDoesNotEndThatOne() throws IOException {
        long former = 1L << 32;
        long present = 2L << 32;
        shop(1).clusters().began(former);
        shop(1).clusters().began(present);

        shop(1).clusters().ended(former);

        assertThat(shop(1).clusters().isOver(former)).isTrue();
        assertThat(shop(1).clusters().isOver(present)).isFalse();
        shop(1).clusters().ended(present);
        assertThat(shop(1).clusters().isOver(present)).isTrue();
    }

    @Test
    void aBackupIsFinalUntilAClusterIsFoundedFromIt() throws IOException {
        String name = name(saveFinal(shop(1), backup(5, 0)));
        assertThat(shop(1).best(null).orElseThrow())
                .extracting(Best::name, Best::isFinal, Best::taken)
                .containsExactly(name, true, NOON);

        shop(1).foundedFrom(name);
        shop(1).foundedFrom(name);

        assertThat(shop(1).best(null).orElseThrow())
                .extracting(Best::name, Best::isFinal, Best::taken)
                .containsExactly(name, false, NOON);
        try (InputStream in = shop(1).open(name)) {
            assertThat(Backup.verify(in).head().taken()).isEqualTo(NOON);
        }
    }

    @Test
    void namesThatShareAFolderNeitherSeeNorDeleteEachOthersFiles() throws IOException {
        List<String> clusters = List.of(
                "shop", "Shop", "shop.eu", "shop_2eeu", "../x", "", "1", "ü".repeat(300), "ü".repeat(300) + "x");
        BackupFolder others = new BackupFolder(folder, 1, 1);
        others.save(backup(1, 0));
        for (int i = 0; i < clusters.size(); i++) {
            TransientBackups backups = new TransientBackups(new FolderArbiter(folder), clusters.get(i), 1);
            assertThat(backups.best(null)).isEmpty();
            save(backups, backup(100 + i, 0));
        }
        others.save(backup(1, 1));

        assertThat(files()).hasSize(clusters.size() + 1).contains("murmuration-1-20260102T120001000Z.backup");
        for (int i = 0; i < clusters.size(); i++) {
            TransientBackups backups = new TransientBackups(new FolderArbiter(folder), clusters.get(i), 1);
            Best best = backups.best(null).orElseThrow();
            assertThat(best.saved().cluster()).isEqualTo(100 + i);
            backups.open(best.name()).close();
        }
    }

    @Test
    void theBackupsOfNodesWithVolumesReplaceThoseOfAClockThatWasAhead() throws IOException {
        BackupFolder backups = new BackupFolder(folder, 1, 2);
        backups.save(backup(1, 9_000));
        backups.save(backup(2, 9_001));

        Path third = Path.of(backups.save(backup(3, 0)));
        Path fourth = Path.of(backups.save(backup(4, 1)));

        assertThat(files()).containsExactly(name(third), name(fourth));
    }

    @Test
    void aDamagedBestBackupIsAnErrorAlthoughAnOlderOneIsWhole() throws IOException {
        save(shop(9), backup(5, 0));
        Path best = save(shop(9), backup(6, 1));
        Files.write(best, new byte[0]);

        assertThatIOException()
                .isThrownBy(() -> shop(9).best(null))
                .withMessageContainingAll(name(best), "truncated", "move it");
        Files.delete(best);
        assertThat(shop(9).best(null)).map(found -> found.saved().cluster()).contains(5L);
    }

    @Test
    void aFileOfAnOperatorCountsByItsRevisionAndIsNeverDeleted() throws IOException {
        Path imported = folder.resolve("murmuration-shop.import.backup");
        Files.move(save(shop(1), backup(7, 0)), imported);
        assertThat(shop(1).best(null).orElseThrow())
                .extracting(Best::name, Best::isFinal, Best::taken)
                .containsExactly(name(imported), false, NOON);
        shop(1).foundedFrom(name(imported));

        save(shop(1), backup(8, 1));

        assertThat(shop(1).best(null)).map(found -> found.saved().cluster()).contains(8L);
        Files.move(imported, folder.resolve("murmuration-shop.my copy.backup"));
        assertThatIOException().isThrownBy(() -> shop(1).best(null)).withMessageContaining("invalid name");
    }

    @Test
    void aNameFromAnotherNodeMustBeThatOfABackupOfThisCluster() throws IOException {
        String foreign = name(saveFinal(new TransientBackups(new FolderArbiter(folder), "other", 1), backup(5, 0)));
        for (String name : List.of(foreign, "", "murmuration-shop./../" + foreign, "murmuration-shop.a.tmp")) {
            assertThatIOException().isThrownBy(() -> shop(1).open(name)).withMessageContaining("is not the name");
            assertThatIOException().isThrownBy(() -> shop(1).foundedFrom(name));
        }
        assertThat(files()).hasSize(2);
        assertThatIOException()
                .isThrownBy(() -> shop(1).open("murmuration-shop.gone.backup"))
                .withMessageContaining("the same backup folder");
    }

    private static ClusterRecord record(long cluster, Path backup, long ofCluster) {
        String text = String.join(
                "\n",
                "murmuration-record 1",
                "generation 1",
                "cluster " + Long.toHexString(cluster),
                "backup " + name(backup) + " " + Long.toHexString(ofCluster) + " 1 1",
                "whole true",
                "former 6",
                "former 7",
                "end");
        return ClusterRecord.decode(text.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void aBackupAfterTheRecordedOneCountsOnlyIfTheRecordedClusterHasWrittenIt() throws IOException {
        Path older = save(shop(9), backup(4, 0));
        Path recorded = save(shop(9), backup(5, 1));
        Path ofSix = save(shop(9), backup(6, 2));
        save(shop(9), backup(7, 3));

        assertThat(shop(9).best(record(5, recorded, 5)).orElseThrow())
                .extracting(Best::name, Best::isFinal)
                .containsExactly(name(recorded), true);
        assertThat(shop(9).best(record(6, recorded, 5)).orElseThrow())
                .extracting(Best::name, Best::isFinal)
                .containsExactly(name(ofSix), false);
        Files.delete(recorded);
        assertThat(shop(9).best(record(5, recorded, 5)).orElseThrow())
                .extracting(Best::name, Best::isFinal)
                .containsExactly(name(older), false);
    }

    @Test
    void aBackupOfAFormerClusterCountsUntilTheOneThatContinuesItsReplicaHasItsOwn() throws IOException {
        long successor = ClusterIdLineage.successorOf(6, 1);
        Path recorded = save(shop(9), backup(5, 1));
        Path ofSix = save(shop(9), backup(6, 2));

        assertThat(shop(9).best(record(successor, recorded, 5)).orElseThrow())
                .extracting(Best::name, Best::isFinal)
                .containsExactly(name(ofSix), false);
        assertThat(shop(9).best(record(successor, recorded, successor)).map(Best::name))
                .contains(name(recorded));
        assertThat(shop(9).best(record(1L << 32, recorded, 5)).map(Best::name)).contains(name(recorded));
    }

    @Test
    void noBackupIsDeletedBeforeTheRecordNamesTheNewOne() throws IOException {
        Path first = save(shop(1), backup(1, 0));

        Written second = shop(1).save(backup(2, 1), bytes -> {});

        assertThat(first).exists();
        assertThat(second.surplus()).containsExactly(name(first));
    }

    @Test
    void theOldestBackupsMakeRoomInAFullFolderButNeverTheBest() throws IOException {
        long size = Files.size(save(shop(9), backup(1, 1)));
        Path second = save(shop(9), backup(2, 2));
        Path third = save(shop(9), backup(3, 3));

        Path fourth = save(withFree(size + Arbiters.RECORD_BYTES), backup(4, 4));
        assertThat(files()).containsExactly(name(second), name(third), name(fourth));

        Path fifth = save(withFree(0), backup(5, 5));
        Path sixth = save(withFree(0), backup(6, 6));
        assertThat(files()).containsExactly(name(fifth), name(sixth));
    }

    @Test
    void aRestoredBackupStaysInAFullFolderUntilItsClusterHasOneOfItsOwn() throws IOException {
        Path source = save(shop(9), backup(1, 1));
        save(shop(9), backup(2, 2));
        TransientBackups full = withFree(0);
        full.restoredFrom(NOON.plusSeconds(1).toEpochMilli(), _ -> true);

        full.failed(new IOException("No space left on device"));
        Path own = save(full, backup(4, 4));

        assertThat(files()).containsExactly(name(source), name(own));

        full.restoredFrom(NOON.plusSeconds(1).toEpochMilli(), cluster -> cluster < 4);
        full.failed(new IOException("No space left on device"));
        assertThat(files()).containsExactly(name(own));
    }

    @Test
    void aSwapThatFindsTheFolderFullMakesRoomButKeepsTheNewestBackup() throws IOException {
        save(shop(9), backup(1, 1));
        Path second = save(shop(9), backup(2, 2));

        shop(9).failed(new IOException("Permission denied"));
        assertThat(files()).hasSize(2);
        shop(9).failed(new IOException("No space left on device"));
        shop(9).failed(new IOException("No space left on device"));

        assertThat(files()).containsExactly(name(second));
    }

    @Test
    void aBackupIsRefusedWhereTheRecordOfAnotherClusterHasAppeared() throws IOException {
        Path real = save(shop(9), backup(5, 0));
        recordCluster5(folder);

        assertThatIOException().isThrownBy(() -> shop(9).save(backup(8, 1), 8, bytes -> {}));
        assertThat(files()).filteredOn(file -> file.endsWith(".backup")).containsExactly(name(real));
    }

    @Test
    void theFirstRecordOfAnEmptyStoreIsRefusedBesideBackups() throws IOException {
        String record = "murmuration-record 1\ngeneration 1\ncluster 800000000\n%send";
        byte[] empty = record.formatted("began-empty\n").getBytes(StandardCharsets.UTF_8);
        byte[] adopted = record.formatted("").getBytes(StandardCharsets.UTF_8);
        byte[] restored = record.formatted("began 1\n").getBytes(StandardCharsets.UTF_8);
        save(shop(9), backup(5, 0));

        assertThat(shop(9).swapRecord(null, empty)).isEmpty();
        assertThat(shop(9).swapRecord(null, adopted)).isEmpty();
        assertThat(shop(9).hasRecord()).isFalse();
        assertThat(shop(9).swapRecord(null, restored)).isPresent();
    }

    @Test
    void aClaimIsListedOnlyBesideItsRecord() throws IOException {
        assertThatIOException().isThrownBy(() -> shop(9).began(5, true));
        assertThat(shop(9).clusters().names(5)).isFalse();

        recordCluster5(folder);
        shop(9).began(5, true);
        assertThat(shop(9).clusters().names(5)).isTrue();
    }

    private void recordCluster5(Path in) throws IOException {
        String record = "murmuration-record 1\ngeneration 1\ncluster 5\nend";
        new FolderArbiter(in).swap(shop(9).prefix() + "record", null, record.getBytes(StandardCharsets.UTF_8));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aVolumeThatIsMountedDuringABackupDoesNotGetIt(boolean isWriting) throws IOException {
        Path volume = folder.resolve("volume");
        Path place = folder.resolve("mount-point");
        recordCluster5(volume);
        AtomicBoolean isMounted = new AtomicBoolean();
        Runnable mount = () -> {
            if (!isMounted.getAndSet(true)) {
                assertThat(place.toFile().renameTo(folder.resolve("hidden").toFile()))
                        .isTrue();
                assertThat(volume.toFile().renameTo(place.toFile())).isTrue();
            }
        };
        // The space is measured between the first look at the record and the write.
        FolderArbiter arbiter = new FolderArbiter(place, _ -> {
            if (!isWriting) {
                mount.run();
            }
            return Long.MAX_VALUE / 4;
        });
        Backup empty = backup(8, 1, 1, () -> {
            mount.run();
            return null;
        });

        assertThatIOException().isThrownBy(() -> new TransientBackups(arbiter, "shop", 9).save(empty, 8, _ -> {}));
        assertThat(isMounted).isTrue();
        assertThat(arbiter.list("")).isEmpty();
    }

    @Test
    void withoutARecordOnlyAClusterThatContinuesTheBackupsAddsToThem() throws IOException {
        long real = 5L << 32;
        long other = 8L << 32;
        TransientBackups backups = shop(9);
        assertThat(backups.areOfOthers(other)).isFalse();
        Written written = backups.save(backup(real, 0), bytes -> {});

        assertThat(backups.areOfOthers(real + 1)).isFalse();
        assertThatIOException()
                .isThrownBy(() -> backups.save(backup(other, 1), 0, bytes -> {}))
                .withMessageContaining("the backups of another store");
        backups.recordNames(written.saved());
        assertThat(backups.areOfOthers(other)).isFalse();
        backups.clusters().began(other);
        assertThat(shop(9).areOfOthers(other)).isFalse();
    }

    @Test
    void whatACrashHasLeftMakesRoomBeforeAnyBackupDoes() throws IOException {
        Path first = save(shop(9), backup(1, 1));
        Path second = save(shop(9), backup(2, 2));
        Path left = unfinished("murmuration-shop", -60);
        Path growing = unfinished("murmuration-shop", 3_600);
        Path ofOthers = unfinished("murmuration-other", -60);
        save(shop(9), backup(3, 3));
        assertThat(left).exists();

        save(withFree(Arbiters.RECORD_BYTES), backup(4, 4));

        assertThat(left).doesNotExist();
        assertThat(List.of(first, second, growing, ofOthers)).allMatch(Files::exists);
    }

    private Path unfinished(String family, long changedInSeconds) throws IOException {
        Path file = Files.write(folder.resolve(family + "." + UUID.randomUUID() + ".tmp"), new byte[100_000]);
        return Files.setLastModifiedTime(file, FileTime.from(Instant.now().plusSeconds(changedInSeconds)));
    }

    private TransientBackups withFree(long bytes) {
        return new TransientBackups(new FolderArbiter(folder, at -> bytes), "shop", 9);
    }

    @Test
    void aBackupThatHasFailedHalfwayIsNeverWrittenAgain() throws IOException {
        save(shop(9), backup(1, 1));
        Path second = save(shop(9), backup(2, 2));
        Backup spent = backup(3, 1, 3, () -> null);
        LongConsumer full = bytes -> {
            throw new UncheckedIOException(new IOException("No space left on device"));
        };

        assertThatThrownBy(() -> shop(9).save(spent, full)).hasMessageContaining("No space");

        assertThatThrownBy(() -> save(shop(9), spent)).hasMessageContaining("only once");
        assertThat(shop(9).best(null).orElseThrow().name()).isEqualTo(name(second));
    }

    @Test
    void aBackupOfMilestone4CountsIfItsClusterHasFollowedThatOfTheRecord() throws IOException {
        long recorded = 1L << 32;
        long later = 2L << 32;
        Path closed = save(shop(9), backup(recorded, 0));
        Path newer = saveFinal(shop(9), backup(later, 1));
        shop(9).clusters().began(recorded);
        ClusterRecord record = record(recorded, closed, recorded);
        assertThatIOException()
                .isThrownBy(() -> shop(9).best(record))
                .withMessageContaining("does not know its cluster");

        shop(9).clusters().ended(later);

        assertThat(shop(9).best(record).orElseThrow())
                .extracting(Best::name, Best::isFinal)
                .containsExactly(name(newer), true);
    }
}
