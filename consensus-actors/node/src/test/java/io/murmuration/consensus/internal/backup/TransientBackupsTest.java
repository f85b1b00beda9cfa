package io.murmuration.consensus.internal.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.consensus.Backup;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.group.FrozenGroup;
import io.murmuration.consensus.internal.backup.TransientBackups.Best;
import io.murmuration.consensus.machine.Chunks;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TransientBackupsTest {

    private static final Instant NOON = Instant.parse("2026-01-02T12:00:00Z");

    @TempDir
    private Path folder;

    private TransientBackups shop(int kept) {
        return new TransientBackups(folder, "shop", kept);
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

    private static Path saveFinal(TransientBackups backups, Backup backup) throws IOException {
        Path file = backups.save(backup);
        backups.markFinal(file);
        return file;
    }

    @Test
    void aBackupThatIsLargerThanTheHeapIsRefused() throws IOException {
        long bytes = Files.size(shop(2).save(backup(7, 0)));
        Best best = shop(2).best().orElseThrow();

        shop(2).checkFits(best, bytes);
        assertThatThrownBy(() -> shop(2).checkFits(best, bytes - 1))
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll(best.name(), "heap");
    }

    @Test
    void everyByteThatIsWrittenOrReadBackCountsAsProgress() throws IOException {
        long[] moved = {0};

        Path file = shop(2).save(backup(7, 0), bytes -> moved[0] += bytes);

        assertThat(moved[0]).isEqualTo(2 * Files.size(file));
    }

    @Test
    void theHighestRevisionsOfSuccessiveClustersAreKeptWhateverTheClocksSay() throws IOException {
        saveFinal(shop(2), backup(9, 50));
        Path second = shop(2).save(backup(10, 40));
        Path best = shop(2).save(backup(100, 30));

        assertThat(files()).containsExactlyInAnyOrder(name(second), name(best));
        assertThat(name(best)).isEqualTo("murmuration-shop.20260102T120030000Z.r100.i1.backup");
        shop(1).save(backup(11, 60));
        assertThat(shop(1).best()).contains(new Best(name(best), 100, false, NOON.plusSeconds(30)));
        assertThat(shop(1).newest()).contains(NOON.plusSeconds(30));
    }

    @Test
    void atEqualRevisionsTheLaterEntryWinsAndThenTheFinalBackup() throws IOException {
        shop(9).save(backup(5, 7, 90, () -> null));
        Path later = shop(9).save(backup(5, 8, 80, () -> null));
        assertThat(shop(9).best()).map(Best::name).contains(name(later));

        Path last = saveFinal(shop(9), backup(5, 8, 70, () -> null));
        assertThat(shop(9).best()).map(Best::name).contains(name(last));
    }

    @Test
    void aClusterThatEndsAfterItsSuccessorBeganDoesNotEndThatOne() throws IOException {
        long former = 1L << 32;
        long present = 2L << 32;
        shop(1).began(former);
        shop(1).began(present);

        shop(1).ended(former);

        assertThat(shop(1).isOver(former)).isTrue();
        assertThat(shop(1).isOver(present)).isFalse();
        shop(1).ended(present);
        assertThat(shop(1).isOver(present)).isTrue();
    }

    /** A cluster that was restored, or came from volumes, has no founder that records it. */
    @Test
    void anUnrecordedClusterNeverBecomesTheSuccessorOfThePresentOne() throws IOException {
        long unrecorded = 1L << 32;
        long present = 2L << 32;
        shop(1).began(present);

        shop(1).adopt(unrecorded);
        shop(1).ended(unrecorded);

        assertThat(shop(1).isOver(present)).isFalse();
        assertThat(shop(1).isOver(unrecorded)).isTrue();
    }

    @Test
    void theOldestBackupsMakeRoomInAFullFolderButNeverTheBest() throws IOException {
        long size = Files.size(shop(9).save(backup(1, 1)));
        Path second = shop(9).save(backup(2, 2));
        Path third = shop(9).save(backup(3, 3));

        Path fourth = new TransientBackups(folder, "shop", 9, () -> size).save(backup(4, 4));
        assertThat(files()).containsExactly(name(second), name(third), name(fourth));

        Path fifth = new TransientBackups(folder, "shop", 9, () -> 0).save(backup(5, 5));
        Path sixth = new TransientBackups(folder, "shop", 9, () -> 0).save(backup(6, 6));
        assertThat(files()).containsExactly(name(fifth), name(sixth));
    }

    @Test
    void aBackupIsFinalUntilAClusterIsFoundedFromIt() throws IOException {
        String name = name(saveFinal(shop(1), backup(5, 0)));
        assertThat(shop(1).best()).contains(new Best(name, 5, true, NOON));

        shop(1).foundedFrom(name);
        shop(1).foundedFrom(name);

        assertThat(shop(1).best()).contains(new Best(name, 5, false, NOON));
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
            TransientBackups backups = new TransientBackups(folder, clusters.get(i), 1);
            assertThat(backups.best()).isEmpty();
            backups.save(backup(100 + i, 0));
        }
        others.save(backup(1, 1));

        assertThat(files()).hasSize(clusters.size() + 1).contains("murmuration-1-20260102T120001000Z.backup");
        for (int i = 0; i < clusters.size(); i++) {
            TransientBackups backups = new TransientBackups(folder, clusters.get(i), 1);
            Best best = backups.best().orElseThrow();
            assertThat(best.revision()).isEqualTo(100 + i);
            backups.open(best.name()).close();
        }
    }

    @Test
    void aDamagedBestBackupIsAnErrorAlthoughAnOlderOneIsWhole() throws IOException {
        shop(9).save(backup(5, 0));
        Path best = shop(9).save(backup(6, 1));
        Files.write(best, new byte[0]);

        assertThatIOException().isThrownBy(shop(9)::best).withMessageContainingAll(name(best), "truncated", "move it");
        Files.delete(best);
        assertThat(shop(9).best()).map(Best::revision).contains(5L);
    }

    @Test
    void aMissingFolderIsEmptyOnlyIfItCanBeCreated() throws IOException {
        assertThat(new TransientBackups(folder.resolve("a/b"), "shop", 1).best())
                .isEmpty();
        shop(1).checkWritable();
        assertThat(files()).containsExactly("a");

        Path file = Files.createFile(folder.resolve("file"));
        for (Path impossible : List.of(file, file.resolve("below"))) {
            TransientBackups backups = new TransientBackups(impossible, "shop", 1);
            assertThatIOException().isThrownBy(backups::best).withMessageContaining("cannot be created or read");
            assertThatIOException().isThrownBy(backups::checkWritable).withMessageContaining("cannot be written");
        }
    }

    @Test
    void aFileOfAnOperatorCountsByItsRevisionAndIsNeverDeleted() throws IOException {
        Path imported = folder.resolve("murmuration-shop.import.backup");
        BackupFolder.writeChecked(backup(7, 0), imported, bytes -> {});
        assertThat(shop(1).best()).contains(new Best(name(imported), 7, false, NOON));
        shop(1).foundedFrom(name(imported));

        shop(1).save(backup(8, 1));

        assertThat(shop(1).best()).map(Best::revision).contains(8L);
        Files.move(imported, folder.resolve("murmuration-shop.my copy.backup"));
        assertThatIOException().isThrownBy(shop(1)::best).withMessageContaining("invalid name");
    }

    @Test
    void aNameFromAnotherNodeMustBeThatOfABackupOfThisCluster() throws IOException {
        String foreign = name(saveFinal(new TransientBackups(folder, "other", 1), backup(5, 0)));
        for (String name : List.of(foreign, "", "murmuration-shop./../" + foreign, "murmuration-shop.a.tmp")) {
            assertThatIOException().isThrownBy(() -> shop(1).open(name)).withMessageContaining("is not the name");
            assertThatIOException().isThrownBy(() -> shop(1).foundedFrom(name));
        }
        assertThat(files()).hasSize(2);
        assertThatIOException()
                .isThrownBy(() -> shop(1).open("murmuration-shop.gone.backup"))
                .withMessageContaining("the same backup folder");
    }

    @Test
    void leftoversAreBoundedButTheFileOfAnotherWriterStays() throws IOException {
        Instant now = Files.getLastModifiedTime(folder).toInstant();
        for (int i = 1; i <= 20; i++) {
            Path left = Files.createFile(folder.resolve("murmuration-shop.left" + i + ".tmp"));
            Files.setLastModifiedTime(left, FileTime.from(now.minusSeconds(60L * i)));
        }
        for (String old : List.of("murmuration-shop.old.probe", "murmuration-shop.old.final")) {
            Files.setLastModifiedTime(Files.createFile(folder.resolve(old)), FileTime.fromMillis(0));
        }
        Chunks slow = () -> {
            try {
                shop(9).save(backup(6, 1));
                return null;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        };

        shop(9).save(backup(5, 1, 0, slow));

        assertThat(files()).filteredOn(name -> name.endsWith(".backup")).hasSize(2);
        assertThat(files())
                .filteredOn(name -> !name.endsWith(".backup"))
                .containsExactly(
                        "murmuration-shop.left1.tmp", "murmuration-shop.left2.tmp", "murmuration-shop.left3.tmp");
    }
}
