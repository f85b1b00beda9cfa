package io.murmuration.testkit.cluster;

import static io.murmuration.testkit.cluster.ArbiterTest.put;
import static io.murmuration.testkit.cluster.ArbiterTest.read;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.consensus.CoordinationEvent;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.testkit.cluster.Platform.Instance;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Instances that start on an empty mount point found a store that must not harm the real one. */
@Tag("cluster")
@Tag("slow")
class LateMountTest {

    private static final Duration A_WHILE = Duration.ofSeconds(20);

    @TempDir
    private Path top;

    private Path folder;

    /** The instances reach the folder through this link, which a test can break. */
    private Path mount;

    @BeforeEach
    void mountFolder() throws IOException {
        folder = Files.createDirectory(top.resolve("folder"));
        mount = Files.createSymbolicLink(top.resolve("mount"), folder);
    }

    private Platform platform(boolean leased, String more) {
        return new Platform(
                "transient = on\n" + (leased ? "arbiter.url" : "backup.dir") + " = \"" + mount + "\"\n" + more);
    }

    private void mount(Path target) throws IOException {
        Files.delete(mount);
        Files.createSymbolicLink(mount, target);
    }

    private String elsewhere(boolean leased) {
        Path other = top.resolve("other");
        return "murmuration.consensus." + (leased ? "arbiter.url" : "backup.dir") + " = \"" + other + "\"";
    }

    private List<Path> backups() throws IOException {
        return backupsIn(folder);
    }

    private static List<Path> backupsIn(Path place) throws IOException {
        try (Stream<Path> all = Files.list(place)) {
            return all.filter(file -> file.toString().endsWith(".backup")).toList();
        }
    }

    private static boolean hasBackup(Path place) {
        try {
            return !backupsIn(place).isEmpty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void aFolderThatIsMountedLateKeepsItsBackupsAndPausesTheEmptyCluster() throws IOException {
        try (Platform platform = platform(false, "expect = 1\nbackup { every = 1 s, keep = 2 }")) {
            platform.start(1);
            put(platform, "real");
            platform.stop(platform.running);
            List<Path> real = backups();
            mount(Files.createDirectory(top.resolve("covered")));
            Instance empty = platform.start(1).get(0);
            List<CoordinationEvent> told = new CopyOnWriteArrayList<>();
            empty.coordination.listen(told::add, Runnable::run);

            mount(folder);
            platform.pass(A_WHILE);

            assertThat(backups()).containsAll(real);
            assertThat(told).anyMatch(each -> each.toString().contains("the record of another store"));
            platform.stop(platform.running);
            assertThat(read(platform, platform.start(1).get(0))).isEqualTo("real");
        }
    }

    @Test
    void aFolderWithOnlyAnImportThatIsMountedLateGetsNoBackupOfTheEmptyStore() throws IOException {
        try (Platform platform = platform(false, "expect = 1\nbackup.every = 1 s")) {
            platform.start(1);
            put(platform, "real");
            platform.stop(platform.running);
            Path last = backups().stream().max(Path::compareTo).orElseThrow();
            String prefix = String.valueOf(last.getFileName()).split("\\.", 2)[0];
            Path volume = Files.createDirectory(top.resolve("volume"));
            Files.copy(last, volume.resolve(prefix + ".import.backup"));
            mount(Files.createDirectory(top.resolve("covered")));
            List<CoordinationEvent> told = new CopyOnWriteArrayList<>();
            platform.start(1).get(0).coordination.listen(told::add, Runnable::run);
            put(platform, "empty");

            mount(volume);
            platform.pass(A_WHILE);
            assertThat(told).anyMatch(each -> each.toString().contains("the backups of another store"));
            platform.stop(platform.running);

            assertThat(read(platform, platform.start(1).get(0))).isEqualTo("real");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anInstanceThatFindsTheRecordOfAnotherStoreAddsNoBackupToIt(boolean leased) throws IOException {
        try (Platform platform = platform(leased, "expect = 1\nbackup.every = 1 s")) {
            platform.start(1);
            put(platform, "real");
            platform.stop(platform.running);
            List<Path> real = backups();
            List<Instance> misled = platform.start(1, elsewhere(leased));
            platform.launch(1, "");
            platform.pass(A_WHILE);

            platform.stop(misled);
            platform.pass(A_WHILE);
            platform.stop(platform.running);

            assertThat(backups()).containsExactlyInAnyOrderElementsOf(real);
            assertThat(read(platform, platform.start(1).get(0))).isEqualTo("real");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aReplicaWithoutALeaderBesideAnotherStoreKeepsNoNewInstanceFromThat(boolean leased) {
        try (Platform platform = platform(leased, "expect = 1")) {
            platform.start(1);
            put(platform, "real");
            platform.stop(platform.running);
            List<Instance> misled = platform.start(1, elsewhere(leased));
            platform.launch(1, "");
            platform.pass(A_WHILE);

            platform.crash(misled);
            Instance next = platform.launch(1, "").get(0);
            platform.pass(A_WHILE.multipliedBy(6));

            assertThat(read(platform, next)).isEqualTo("real");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anHeirOfAnEmptyStoreServesNothingBesideTheRealOne(boolean leased) {
        try (Platform platform = platform(leased, "expect = 1")) {
            platform.start(1);
            put(platform, "real");
            platform.stop(platform.running);
            List<Instance> misled = platform.start(1, elsewhere(leased));
            Instance heir = platform.launch(1, "").get(0);
            platform.pass(A_WHILE);

            platform.stop(misled);

            assertThatThrownBy(() -> put(platform, "empty")).hasCauseInstanceOf(CoordinationException.class);
            assertThat(heir.waiting).contains("If this cluster has begun on a missing mount");
        }
    }

    /** Returns the folder under the mount point, in which an empty store has run. */
    private Path leaveEmptyStore(Platform platform) throws IOException {
        Path covered = Files.createDirectory(top.resolve("covered"));
        mount(covered);
        platform.stop(platform.start(1));
        mount(folder);
        return covered;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aStorePausesWhileItsVolumeUncoversAnEmptyOne(boolean leased) throws IOException {
        try (Platform platform = platform(leased, "expect = 1")) {
            Path covered = leaveEmptyStore(platform);
            List<Instance> real = platform.start(2);
            put(platform, "real");

            mount(covered);
            platform.pass(A_WHILE.multipliedBy(3));
            assertThatThrownBy(() -> put(platform, "real")).hasCauseInstanceOf(CoordinationException.class);
            mount(folder);
            platform.pass(A_WHILE);

            real.forEach(each -> assertThat(read(platform, each)).isEqualTo("real"));
            put(platform, "later");
            platform.stop(platform.running);
            assertThat(read(platform, platform.start(1).get(0))).isEqualTo("later");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aVoterWhoseVolumeUncoversAnEmptyStoreHandsOver(boolean leased) throws IOException {
        try (Platform platform = platform(leased, "expect = 1\nbackup.every = 1 h")) {
            Path covered = leaveEmptyStore(platform);
            List<Instance> old = platform.start(1);
            platform.pass(A_WHILE);
            put(platform, "real");
            mount(covered);
            platform.pass(A_WHILE);

            String direct =
                    "murmuration.consensus." + (leased ? "arbiter.url" : "backup.dir") + " = \"" + folder + "\"";
            Instance next = platform.launch(1, direct).get(0);
            platform.pass(A_WHILE);
            platform.stop(old);
            platform.pass(A_WHILE);

            assertThat(read(platform, next)).isEqualTo("real");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theLastVoterWaitsForAVolumeThatIsAway(boolean leased) throws IOException {
        try (Platform platform = platform(leased, "expect = 1\nbackup.every = 1 h")) {
            Instance last = platform.start(1).get(0);
            platform.pass(A_WHILE);
            put(platform, "real");
            mount(Files.createDirectory(top.resolve("covered")));
            platform.pass(Duration.ofSeconds(6));

            var _ = last.process.leave();
            platform.pass(Duration.ofSeconds(3));
            mount(folder);
            platform.stop(platform.running);

            assertThat(read(platform, platform.start(1).get(0))).isEqualTo("real");
        }
    }

    @Test
    void soDoesAVoterThatStopsWithoutAMajority() throws IOException {
        try (Platform platform = platform(true, "expect = 3\nbackup.every = 1 h")) {
            List<Instance> voters = platform.start(3);
            platform.pass(A_WHILE);
            put(platform, "real");
            platform.pass(Duration.ofSeconds(1));
            Path covered = Files.createDirectory(top.resolve("covered"));
            mount(covered);
            platform.crash(voters.subList(1, 3));
            platform.pass(Duration.ofSeconds(6));

            var _ = voters.getFirst().process.leave();
            platform.await("its backup lies under the mount point", () -> hasBackup(covered));
            platform.pass(Duration.ofSeconds(1));
            mount(folder);
            platform.stop(platform.running);

            assertThat(read(platform, platform.start(3).getFirst())).isEqualTo("real");
        }
    }

    @Test
    void aNewcomerThatFindsTheEmptyStoreTooTakesTheHandover() throws IOException {
        try (Platform platform = platform(true, "expect = 1\nbackup.every = 1 h")) {
            Path covered = leaveEmptyStore(platform);
            List<Instance> old = platform.start(1);
            platform.pass(A_WHILE);
            put(platform, "real");
            mount(covered);
            Instance next = platform.launch(1, "").get(0);
            platform.pass(A_WHILE);

            platform.stop(old);
            mount(folder);
            platform.pass(A_WHILE);

            assertThat(read(platform, next)).isEqualTo("real");
        }
    }

    @Test
    void anHeirThatRestartsInAnOutageCreatesNoRecordUnderTheMountPoint() throws IOException {
        try (Platform platform = platform(true, "expect = 1\nbackup.every = 1 h")) {
            List<Instance> old = platform.start(1);
            platform.pass(A_WHILE);
            put(platform, "real");
            Path covered = Files.createDirectory(top.resolve("covered"));
            mount(covered);
            Instance heir = platform.launch(1, "").get(0);
            platform.pass(A_WHILE);
            platform.stop(old);

            platform.crash(List.of(heir));
            Instance again = platform.restart(heir);
            platform.pass(A_WHILE.multipliedBy(2));

            assertThat(covered).isDirectoryNotContaining("glob:**.record@record");
            mount(folder);
            platform.pass(A_WHILE);
            assertThat(read(platform, again)).isEqualTo("real");
        }
    }

    private Path copyOfFolder() throws IOException {
        return copyOfFolder("covered");
    }

    private Path copyOfFolder(String name) throws IOException {
        Path covered = top.resolve(name);
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.toList()) {
                Files.copy(file, covered.resolve(folder.relativize(file)));
            }
        }
        return covered;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aNodeThatRestartsBesideACopyThatHasRunKeepsItsStore(boolean leased) throws IOException {
        try (Platform platform = platform(leased, "expect = 1\nbackup.every = 1 h")) {
            platform.stop(platform.start(1));
            Path covered = copyOfFolder();
            mount(covered);
            platform.stop(platform.start(1));
            mount(folder);
            Instance real = platform.start(1).get(0);
            put(platform, "real");

            platform.crash(List.of(real));
            mount(covered);
            Instance early = platform.restart(real);
            platform.pass(A_WHILE);
            platform.crash(List.of(early));
            mount(folder);

            assertThat(read(platform, platform.restart(early))).isEqualTo("real");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCopyThatHasRunMoreOftenDoesNotReplaceTheRealStore(boolean restarts) throws IOException {
        try (Platform platform = platform(true, "expect = 1")) {
            platform.stop(platform.start(1));
            Path covered = copyOfFolder();
            platform.start(1);
            put(platform, "real");
            platform.stop(platform.running);
            mount(covered);
            platform.stop(platform.start(1));
            Instance misled = platform.start(1).get(0);

            mount(folder);
            if (restarts) {
                platform.crash(List.of(misled));
                platform.restart(misled);
            }
            platform.pass(A_WHILE);
            platform.stop(platform.running);

            assertThat(read(platform, platform.start(1).get(0))).isEqualTo("real");
        }
    }

    /** Returns a copy that names the running cluster, which has then stored "real" and crashed. */
    private Path crashAfterCopy(Platform platform, Instance real) throws IOException {
        platform.pass(A_WHILE);
        Path covered = copyOfFolder();
        put(platform, "real");
        platform.pass(A_WHILE.multipliedBy(4));
        platform.crash(List.of(real));
        mount(covered);
        return covered;
    }

    @ParameterizedTest
    @CsvSource({"true, 1, false", "false, 1, false", "true, 2, false", "true, 1, true"})
    void aClaimOnACopyThatNamesTheRealClusterDoesNotReplaceThat(boolean leased, int runs, boolean restarts)
            throws IOException {
        try (Platform platform = platform(leased, "expect = 1\nbackup.every = 1 min")) {
            crashAfterCopy(platform, platform.start(1).get(0));
            for (int run = 1; run < runs; run++) {
                platform.stop(platform.start(1));
            }
            Instance misled = platform.start(1).get(0);

            mount(folder);
            if (restarts) {
                platform.crash(List.of(misled));
                platform.restart(misled);
            }
            platform.pass(A_WHILE);
            platform.stop(platform.running);

            assertThat(read(platform, platform.start(1).get(0))).isEqualTo("real");
        }
    }

    @Test
    void aClusterDoesNotFollowAClaimThatWasMadeOnACopyOfItsRecord() throws IOException {
        try (Platform platform = platform(true, "expect = 1\nbackup.every = 1 h")) {
            Instance first = platform.start(1).get(0);
            Path covered = crashAfterCopy(platform, first);
            platform.stop(platform.start(1));
            mount(folder);
            Instance real = platform.restart(first);
            platform.pass(A_WHILE);

            mount(covered);
            platform.pass(A_WHILE.multipliedBy(3));
            assertThat(real.waiting).contains("if the volume is away, mount it");
            mount(folder);
            platform.pass(A_WHILE);

            assertThat(read(platform, real)).isEqualTo("real");
        }
    }

    @Test
    void aClaimOnACopyIsSeenAlsoIfTheStoreWasIdleSince() throws IOException {
        try (Platform platform = platform(true, "expect = 1\nbackup.every = 1 h")) {
            platform.start(1);
            platform.pass(A_WHILE);
            Path covered = copyOfFolder();
            // Only a Raft group of the application may take writes meanwhile.
            platform.pass(A_WHILE);
            platform.crash(platform.running);
            mount(covered);
            Instance misled = platform.start(1).get(0);

            mount(folder);
            platform.pass(A_WHILE);

            assertThat(misled.waiting).contains("the record of another store");
        }
    }

    @Test
    void aNewcomerThatReadsSuchAClaimFoundsNoClusterBesideTheRealOne() throws IOException {
        try (Platform platform = platform(true, "expect = 1\nbackup.every = 1 h")) {
            Instance first = platform.start(1).get(0);
            Path covered = crashAfterCopy(platform, first);
            platform.stop(platform.start(1));
            mount(folder);
            Instance real = platform.restart(first);
            platform.pass(A_WHILE);
            Path other = Files.createSymbolicLink(top.resolve("other"), covered);

            Instance next = platform.launch(1, elsewhere(true)).get(0);
            platform.pass(A_WHILE.multipliedBy(3));
            platform.crash(List.of(real));
            platform.pass(A_WHILE);
            assertThat(next.waiting).contains("this node may read a copy");
            platform.restart(real);
            Files.delete(other);
            Files.createSymbolicLink(other, folder);
            platform.pass(A_WHILE);

            assertThat(read(platform, next)).isEqualTo("real");
        }
    }

    @Test
    void aClusterEntersItselfInACopyThatNamesTheClusterWhichItHasClaimed() throws IOException {
        try (Platform platform = platform(true, "expect = 1\nbackup.every = 1 h")) {
            platform.start(1);
            platform.pass(A_WHILE);
            put(platform, "old");
            platform.pass(A_WHILE);
            platform.crash(platform.running);
            Path copy = copyOfFolder();
            Instance next = platform.start(1).get(0);

            mount(copy);
            platform.pass(A_WHILE);
            put(platform, "real");

            assertThat(read(platform, next)).isEqualTo("real");
        }
    }

    @Test
    void aNodeThatRestartsWithTheSettingOfAForkKeepsItsStore() throws IOException {
        try (Platform platform = platform(true, "expect = 1\nbackup.every = 1 h")) {
            platform.stop(platform.start(1));
            copyOfFolder("other");
            platform.stop(platform.start(1, elsewhere(true)));
            Instance real = platform.start(1).get(0);
            put(platform, "real");

            platform.crash(List.of(real));
            Instance misled = platform.restart(real, elsewhere(true));
            platform.pass(A_WHILE);
            platform.crash(List.of(misled));

            assertThat(read(platform, platform.restart(misled, ""))).isEqualTo("real");
        }
    }

    @Test
    void aStoreEntersItselfInOneOldCopyAfterTheOther() throws IOException {
        try (Platform platform = platform(true, "expect = 1")) {
            platform.stop(platform.start(1));
            Path first = copyOfFolder("first");
            platform.stop(platform.start(1));
            Path second = copyOfFolder("second");
            Instance real = platform.start(1).get(0);

            for (Path copy : List.of(first, second)) {
                mount(copy);
                platform.pass(A_WHILE);
            }
            put(platform, "real");

            assertThat(read(platform, real)).isEqualTo("real");
        }
    }

    @Test
    void oneOfTwoVotersDoesNotGoOnAloneInAnOldCopy() throws IOException {
        try (Platform platform = platform(true, "expect = 2")) {
            platform.stop(platform.start(2));
            Path copy = copyOfFolder();
            List<Instance> voters = platform.start(2);
            put(platform, "real");
            platform.pass(A_WHILE);

            platform.crash(voters.subList(0, 1));
            mount(copy);
            platform.pass(A_WHILE.multipliedBy(4));
            assertThat(voters.get(1).waiting).contains("has gone back", "raft recover --data");
            mount(folder);
            platform.pass(A_WHILE.multipliedBy(2));

            assertThat(read(platform, voters.get(1))).isEqualTo("real");
        }
    }

    @Test
    void backupsGoOnInAFolderThatWasEmptied() throws IOException {
        try (Platform platform = platform(false, "expect = 1\nbackup.every = 5 s")) {
            platform.start(1);
            folder = Files.createDirectory(top.resolve("emptied"));
            mount(folder);
            platform.pass(A_WHILE);
            put(platform, "real");
            platform.pass(A_WHILE);
            assertThat(backups()).hasSize(1);

            platform.crash(platform.running);

            assertThat(read(platform, platform.start(1).get(0))).isEqualTo("real");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStorePausesForACopyThatHasRunAndEntersItselfInAnOlderOne(boolean hasCopyRun) throws IOException {
        try (Platform platform = platform(true, "expect = 1")) {
            platform.stop(platform.start(1));
            Path covered = copyOfFolder();
            if (hasCopyRun) {
                mount(covered);
                platform.stop(platform.start(1));
                mount(folder);
            }
            Instance real = platform.start(1).get(0);
            platform.pass(A_WHILE);
            put(platform, "real");

            mount(covered);
            platform.pass(A_WHILE.multipliedBy(3));
            if (hasCopyRun) {
                assertThat(real.waiting).contains("if the volume is away, mount it");
                mount(folder);
                platform.pass(A_WHILE);
            }

            platform.stop(platform.running);
            assertThat(read(platform, platform.start(1).get(0))).isEqualTo("real");
        }
    }

    @ParameterizedTest
    @CsvSource({"true, false", "false, false", "false, true"})
    void aBackupUnderTheMountPointIsRepeatedOnTheVolume(boolean leased, boolean restarts) throws IOException {
        try (Platform platform = platform(leased, "expect = 1\nbackup.every = 4 min")) {
            Instance first = platform.start(1).get(0);
            platform.pass(A_WHILE);
            put(platform, "real");
            Path covered = Files.createDirectory(top.resolve("covered"));
            mount(covered);
            platform.pass(Duration.ofMinutes(6));
            assertThat(backupsIn(covered)).hasSize(1);
            if (restarts) {
                platform.crash(List.of(first));
                platform.restart(first);
                platform.pass(A_WHILE);
            }

            mount(folder);
            platform.pass(A_WHILE.multipliedBy(4));
            platform.crash(platform.running);

            assertThat(read(platform, platform.start(1).get(0))).isEqualTo("real");
        }
    }

    @Test
    void aStopWithoutTheRecordLeavesOneBackup() throws IOException {
        try (Platform platform = platform(true, "expect = 1\nbackup.every = 1 h")) {
            platform.start(1);
            platform.pass(A_WHILE);
            folder = Files.createDirectory(top.resolve("emptied"));
            mount(folder);
            platform.pass(Duration.ofSeconds(6));

            platform.stop(platform.running);

            assertThat(backups()).hasSize(1);
        }
    }

    @Test
    void anotherStoreThatRunsStopsThisOne() throws IOException {
        try (Platform platform = platform(false, "expect = 1")) {
            Instance early = platform.start(1).get(0);
            List<CoordinationEvent> told = new CopyOnWriteArrayList<>();
            early.coordination.listen(told::add, Runnable::run);
            platform.cutFromNext(List.of(early), 1);
            platform.listed.clear();
            platform.start(1, elsewhere(false));

            mount(top.resolve("other"));
            platform.pass(A_WHILE);

            assertThat(told).anyMatch(each -> each.toString().contains("has stopped at this node"));
        }
    }
}
