package io.murmuration.consensus.internal.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.Backup;
import io.murmuration.consensus.bootstrap.ClusterRecord;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.group.FrozenGroup;
import io.murmuration.consensus.group.GroupImage;
import io.murmuration.consensus.group.GroupReplica;
import io.murmuration.consensus.group.Parking;
import io.murmuration.consensus.internal.arbiter.Arbiter;
import io.murmuration.consensus.internal.arbiter.FolderArbiter;
import io.murmuration.consensus.machine.Chunks;
import io.murmuration.consensus.raft.Entry;
import io.murmuration.consensus.raft.EntryType;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Backups with the groups of applications. */
class GroupBackupsTest {

    private static final long CLUSTER = 0xc1;

    @TempDir
    private Path folder;

    private interface Place {
        void save(Backup backup) throws IOException;
    }

    /** The group has a snapshot at index 1, and so many entries after it. */
    private static Backup backup(int revision, int entries, String... missing) {
        GroupImage image = new GroupImage(GroupReplica.initialSnapshot(List.of(new ReplicaAddress(1, "a", "a:1"))));
        Iterator<Entry> later = IntStream.range(0, entries)
                .mapToObj(i -> new Entry(2, 2 + i, EntryType.NORMAL, new byte[i]))
                .iterator();
        return new Backup(
                new Backup.Head(CLUSTER, "a", Instant.ofEpochSecond(revision), true, List.of(missing)),
                List.of(
                        new FrozenGroup("store", revision, 2, revision, GroupReplica.initialSnapshot(List.of())),
                        new FrozenGroup("counter", 1, 2, 0, image.content(later))));
    }

    private List<Long> kept() throws IOException {
        List<Long> revisions = new ArrayList<>();
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file : files.filter(each -> each.toString().endsWith(".backup"))
                    .sorted()
                    .toList()) {
                revisions.add(LatestBackup.of(CLUSTER, "", () -> Files.newInputStream(file))
                        .orElseThrow()
                        .summary()
                        .groups()
                        .get(0)
                        .version());
            }
        }
        return revisions;
    }

    private void keepsTheLastBackupOfEachGroup(Place place) throws IOException {
        place.save(backup(1, 0));
        place.save(backup(2, 0));
        place.save(backup(3, 0, "memo"));
        for (int revision = 4; revision <= 8; revision++) {
            place.save(backup(revision, 0, "counter", "memo"));
        }
        assertThat(kept()).containsExactly(2L, 3L, 7L, 8L);

        place.save(backup(9, 0));
        assertThat(kept()).containsExactly(8L, 9L);
    }

    @Test
    void aFolderKeepsTheLastBackupOfEachGroup() throws IOException {
        keepsTheLastBackupOfEachGroup(new BackupFolder(folder, CLUSTER, 2)::save);
    }

    @Test
    void anArbiterKeepsTheLastBackupOfEachGroup() throws IOException {
        TransientBackups backups = new TransientBackups(new FolderArbiter(folder), "shop", 2);

        keepsTheLastBackupOfEachGroup(backup -> backups.deleteSurplus(backups.save(backup, bytes -> {})));
    }

    @Test
    void aGroupContinuesFromTheVoterThatHadMostOfItAlthoughItsStoreWasBehind() throws IOException {
        TransientBackups backups = new TransientBackups(new FolderArbiter(folder), "shop", 9);
        String newest =
                backups.save(backup(9, 1, "counter"), bytes -> {}).saved().file();
        backups.save(backup(8, 2, "counter"), bytes -> {});
        backups.save(backup(7, 5, "counter"), bytes -> {});
        String damaged =
                backups.save(backup(6, 7, "counter"), bytes -> {}).saved().file();
        Files.writeString(folder.resolve(damaged), "!", StandardOpenOption.APPEND);
        FormerGroups groups = new FormerGroups();

        backups.offerSiblings(newest, true, groups);

        assertThat(groups.all()).extracting(each -> each.end().index()).containsExactly(6L);
        LatestBackup latest = backups.latest(CLUSTER).orElseThrow();
        assertThat(latest.end().index()).isEqualTo(9);
        assertThat(endOfGroup(latest).index()).isEqualTo(6);
    }

    private static Backup ofCluster(long cluster, Backup state) {
        Backup.Head head = state.head();
        return new Backup(
                new Backup.Head(cluster, head.node(), head.taken(), true, head.missing()),
                Stream.of("store", "counter").map(state::group).toList());
    }

    @Test
    void aVoterThatLagsInheritsFromTheRecordedBackupAndNotFromAReplacedOne() throws IOException {
        TransientBackups backups = new TransientBackups(new FolderArbiter(folder), "shop", 9);
        backups.save(ofCluster(CLUSTER + (1L << 40), backup(2, 9)), bytes -> {});
        backups.recordNames(backups.save(backup(8, 3), bytes -> {}).saved());

        Path last = folder.resolve(
                backups.save(backup(7, 0, "counter"), bytes -> {}).saved().file());

        LatestBackup written =
                LatestBackup.of(CLUSTER, "", () -> Files.newInputStream(last)).orElseThrow();
        assertThat(endOfGroup(written).index()).isEqualTo(4);
    }

    @Test
    void theFirstBackupOfAClusterInheritsWhatItsClaimHasTakenBesideTheRecordedOne() throws IOException {
        TransientBackups backups = new TransientBackups(new FolderArbiter(folder), "shop", 9);
        backups.recordNames(backups.save(backup(5, 1, "counter"), bytes -> {}).saved());
        backups.save(backup(4, 3), bytes -> {});
        long next = CLUSTER + (1L << 40);

        Path first = folder.resolve(backups.save(ofCluster(next, backup(9, 0, "counter")), bytes -> {})
                .saved()
                .file());

        LatestBackup written =
                LatestBackup.of(next, "", () -> Files.newInputStream(first)).orElseThrow();
        assertThat(endOfGroup(written).index()).isEqualTo(4);
    }

    @Test
    void aRecordedImportGivesItsOwnGroupsAndNotTheLaterOnesOfItsCluster() throws IOException {
        TransientBackups backups = new TransientBackups(new FolderArbiter(folder), "shop", 9);
        String name = "murmuration-shop.import.backup";
        Files.move(
                folder.resolve(backups.save(backup(2, 3), bytes -> {}).saved().file()), folder.resolve(name));
        backups.save(backup(5, 9), bytes -> {});

        LatestBackup found =
                backups.latest(new ClusterRecord.Saved(name, CLUSTER, 2, 2)).orElseThrow();

        assertThat(endOfGroup(found).index()).isEqualTo(4);
    }

    @Test
    void theLastBackupOfAVoterStaysUntilTheStoreHasGoneBeyondIt() throws IOException {
        TransientBackups backups = new TransientBackups(new FolderArbiter(folder), "shop", 1);
        Place place = backup -> backups.deleteSurplus(backups.save(backup, bytes -> {}));

        place.save(notCurrent("a", 5, 10));
        place.save(notCurrent("b", 6, 1));

        assertThat(backups.best(null).orElseThrow().saved().index()).isEqualTo(15);
        place.save(notCurrent("c", 16, 0));
        assertThat(kept()).containsExactly(16L);
    }

    @Test
    void anOutdatedBackupMakesRoomForTheLastOneOfASecondVoter() throws IOException {
        Arbiter files = new FolderArbiter(folder);
        InvocationHandler roomForTwo = (proxy, method, arguments) -> {
            if (method.getName().equals("put") && kept().size() == 2 && !((Arbiter.Content) arguments[1]).makeRoom()) {
                throw new IOException("No space left on device");
            }
            return method.invoke(files, arguments);
        };
        Arbiter small = (Arbiter)
                Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {Arbiter.class}, roomForTwo);
        TransientBackups backups = new TransientBackups(small, "shop", 9);

        for (Backup each : List.of(backup(1, 0), notCurrent("a", 5, 10), notCurrent("b", 6, 1))) {
            backups.save(each, bytes -> {});
        }

        assertThat(kept()).containsExactly(5L, 6L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRecordThatNeedsRoomLeavesTheRestoredBackupOrElseThatWithTheLongestLog(boolean isRestored) throws IOException {
        TransientBackups backups = new TransientBackups(new FolderArbiter(folder), "shop", 9);
        backups.save(notCurrent("a", 5, 10), bytes -> {});
        Backup shorter = notCurrent("b", 6, 1);
        backups.save(shorter, bytes -> {});
        backups.restoredFrom(isRestored ? shorter.head().taken().toEpochMilli() : 0, _ -> isRestored);

        backups.failed(new IOException("No space left on device"));

        assertThat(kept()).containsExactly(isRestored ? 6L : 5L);
    }

    private static Backup notCurrent(String node, int applied, int entries) {
        Chunks content = Objects.requireNonNull(backup(applied, entries).group("counter"))
                .content();
        return new Backup(
                new Backup.Head(CLUSTER, node, Instant.ofEpochSecond(applied), false, List.of()),
                List.of(new FrozenGroup("store", applied, 2, applied, content)));
    }

    private static Parking.Log endOfGroup(LatestBackup backup) {
        FormerGroups groups = new FormerGroups();
        backup.offerTo(groups);
        return groups.all().get(0).end();
    }

    @Test
    void theEntriesAfterItsSnapshotPutABackupAheadOfAShorterLog() throws IOException {
        BackupFolder backups = new BackupFolder(folder, CLUSTER, 2);
        for (int entries : new int[] {0, 5}) {
            backups.save(backup(1, entries));

            LatestBackup latest = backups.latest().orElseThrow();

            assertThat(endOfGroup(latest)).isEqualTo(new Parking.Log(0, 2, entries + 1, List.of()));
        }
    }
}
