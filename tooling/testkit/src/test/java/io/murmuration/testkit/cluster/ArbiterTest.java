package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.consensus.ClusterRecovery;
import io.murmuration.consensus.CoordinationStats;
import io.murmuration.consensus.Held;
import io.murmuration.consensus.Session;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.internal.backup.FormerGroups;
import io.murmuration.consensus.internal.backup.NewCluster;
import io.murmuration.consensus.internal.node.ArbiterWatch;
import io.murmuration.consensus.log.LogSettings;
import io.murmuration.consensus.log.MemoryDirectory;
import io.murmuration.consensus.log.NodeDirectory;
import io.murmuration.consensus.machine.QuietTimes;
import io.murmuration.testkit.cluster.Platform.Instance;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One record decides which cluster of transient instances is current, with a lease and without. */
@Tag("cluster")
@Tag("slow")
class ArbiterTest {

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

    /** Returns the setting of instances that still reach the folder when the link is broken. */
    private String direct(boolean leased) {
        return "murmuration.consensus." + (leased ? "arbiter.url" : "backup.dir") + " = \"" + folder + "\"";
    }

    private void mount(Path target) throws IOException {
        Files.delete(mount);
        Files.createSymbolicLink(mount, target);
    }

    private void breakMount() throws IOException {
        mount(Files.createTempFile(top, "no", "folder"));
    }

    private static Instance newest(Platform platform) {
        return platform.running.get(platform.running.size() - 1);
    }

    private static boolean writes(Platform platform, Instance at, String value) {
        return platform.await(at.coordination.kv().put("key", value).handle((revision, failure) -> failure == null));
    }

    static void put(Platform platform, String value) {
        platform.await(newest(platform).coordination.kv().put("key", value));
    }

    static String read(Platform platform, Instance at) {
        return platform.await(at.coordination.kv().get("key"))
                .map(found -> found.value().utf8())
                .orElse("nothing");
    }

    static ArbiterWatch.Status status(Instance instance) {
        return ArbiterWatch.get(instance.process.system()).status().orElseThrow();
    }

    private static void awaitVoters(Platform platform, int count) {
        platform.await(count + " vote", () -> platform.voters().size() == count);
        platform.pass(Duration.ofSeconds(1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theSurvivorOfTwoKeepsEachWriteItsLockAndItsWatchTenTimesInTurn(boolean leased) {
        try (Platform platform = platform(leased, "expect = 1")) {
            platform.start(2);
            long cluster = platform.status().clusterId();
            for (int round = 0; round < 10; round++) {
                awaitVoters(platform, 2);
                Instance lost = platform.running.get(round % 2);
                Instance survivor = platform.running.get(1 - round % 2);
                List<WatchEvent> events = new CopyOnWriteArrayList<>();
                survivor.coordination.kv().watch(WatchSpec.of(KeyRange.single(Bytes.of("key"))), events::add);
                Held lock = platform.await(
                        survivor.coordination.locks().lock("stock" + round).acquireAsync());
                platform.await(lost.coordination.kv().put("key", "round " + round));

                Duration before = platform.elapsed();
                platform.crash(List.of(lost));

                assertThat(read(platform, survivor)).isEqualTo("round " + round);
                assertThat(platform.elapsed().minus(before)).isLessThan(Duration.ofSeconds(8));
                put(platform, "after");
                platform.pass(A_WHILE);
                assertThat(lock.isValid()).isTrue();
                assertThat(events)
                        .filteredOn(WatchEvent.Changed.class::isInstance)
                        .hasSize(2);
                if (round % 3 == 0) {
                    platform.restart(lost);
                } else {
                    platform.start(1);
                }
            }
            assertThat(platform.status().clusterId()).isEqualTo(cluster);
            assertThat(status(newest(platform)).loss()).isEmpty();
        }
    }

    @Test
    void theGroupOfTheApplicationServesWhicheverNodeLeadsTheStore() {
        try (Platform platform = platform(true, "")) {
            platform.atStart = each -> each.coordination.run(Memo.REPLICATED);
            Instance one = platform.start(3).get(0);
            platform.pass(A_WHILE);

            for (var voter : platform.status().replicas()) {
                platform.await(one.coordination.admin().transfer(voter.address().replica()));
                platform.pass(A_WHILE.multipliedBy(2));

                platform.await(one.coordination.ask(Memo.REPLICATED).apply("again"));
                assertThat(writes(platform, one, "again")).isTrue();
            }
        }
    }

    @Test
    void theSurvivorOfTwoKeepsTheGroupOfTheApplication() {
        try (Platform platform = platform(true, "expect = 1")) {
            platform.atStart = each -> each.coordination.run(Memo.REPLICATED);
            List<Instance> both = platform.start(2);
            platform.pass(A_WHILE);
            platform.await(both.get(0).coordination.ask(Memo.REPLICATED).apply("kept"));

            platform.crash(both.subList(0, 1));
            platform.pass(A_WHILE);

            assertThat(platform.await(
                            both.get(1).coordination.ask(Memo.REPLICATED).ask("", ReadMode.LINEARIZABLE)))
                    .isEqualTo("kept");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void ofTwoVotersThatAreCutApartOneGoesOnAndTheOtherFollows(boolean leased) {
        try (Platform platform = platform(leased, "expect = 2")) {
            List<Instance> both = platform.start(2);
            awaitVoters(platform, 2);

            platform.cutOff(both.subList(0, 1), true);
            platform.pass(A_WHILE.multipliedBy(10));

            List<Instance> serving = both.stream()
                    .filter(each -> writes(platform, each, each.name()))
                    .toList();
            assertThat(serving).hasSize(1);
            platform.cutOff(both.subList(0, 1), false);
            platform.pass(A_WHILE.multipliedBy(3));
            assertThat(both)
                    .allMatch(each -> read(platform, each).equals(serving.get(0).name()));
            assertThat(platform.voters()).hasSize(2);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anOnlyInstanceThatWakesBesideItsSuccessorAcknowledgesNothing(boolean leased) {
        try (Platform platform = platform(leased, "expect = 1")) {
            List<Instance> first = platform.start(1);
            platform.pass(A_WHILE);
            first.get(0).process.pause();
            platform.cutFromNext(first, 1);
            platform.listed.clear();
            Instance next = platform.start(1).get(0);
            var write = first.get(0).coordination.kv().put("key", "late").handle((done, failure) -> failure == null);

            first.get(0).process.resume();

            assertThat(platform.await(write)).isFalse();
            assertThat(writes(platform, next, "next")).isTrue();
            assertThat(status(next).loss()).contains("the backup");
        }
    }

    @Test
    void aLockIsNotGrantedBeforeTheHolderInALostClusterHasLostIt() {
        try (Platform platform = platform(false, "expect = 1")) {
            Instance first = platform.start(1).get(0);
            platform.pass(Duration.ofSeconds(2));
            Session session = platform.await(first.coordination.openSession(Duration.ofSeconds(60)));
            platform.await(first.coordination.locks().in(session).lock("stock").acquireAsync());
            Duration granted = platform.elapsed();

            platform.crash(platform.running);
            Instance next = platform.start(1).get(0);
            var again = next.coordination.locks().lock("stock").acquireAsync().toCompletableFuture();
            platform.pass(A_WHILE.multipliedBy(2));
            platform.await(again);

            assertThat(platform.elapsed().minus(granted)).isGreaterThan(Duration.ofSeconds(60));
        }
    }

    @Test
    void withoutALeaseAnOutageStopsNoClusterNoRestartAndNoJoin() throws IOException {
        try (Platform platform = platform(false, "")) {
            platform.start(3);
            breakMount();

            for (int rolled = 0; rolled < 3; rolled++) {
                platform.start(1);
                platform.stop(platform.running.subList(0, 1));
                put(platform, "rolled");
            }
            List<Instance> all = List.copyOf(platform.running);
            platform.crash(all);
            all.forEach(platform::restart);
            platform.pass(A_WHILE);

            assertThat(read(platform, newest(platform))).isEqualTo("rolled");
            assertThat(status(newest(platform)).problem()).isNotEmpty();
        }
    }

    @Test
    void withALeaseTheStorePausesInALongOutageAndGoesOnAsTheSameCluster() throws IOException {
        try (Platform platform = platform(true, "")) {
            List<Instance> all = platform.start(3);
            platform.pass(A_WHILE);
            long cluster = platform.status().clusterId();
            breakMount();
            platform.pass(Duration.ofSeconds(10));
            assertThat(writes(platform, all.get(0), "within the lease")).isTrue();

            platform.pass(A_WHILE.multipliedBy(10));
            Throwable refusal =
                    platform.await(all.get(0).coordination.kv().get("key").handle((found, failure) -> failure));
            assertThat(refusal).hasMessageContaining("the store pauses");
            assertThat(all).allMatch(each -> each.waiting.contains("the store pauses"));
            mount(folder);
            platform.pass(A_WHILE);

            assertThat(read(platform, all.get(0))).isEqualTo("within the lease");
            assertThat(platform.status().clusterId()).isEqualTo(cluster);
            assertThat(all).allMatch(each -> each.waiting.isEmpty());
        }
    }

    @Test
    void aLeaderThatAloneCannotReachTheArbiterLetsAnotherLeadBeforeTheLeaseEnds() throws IOException {
        try (Platform platform = platform(true, "expect = 1")) {
            platform.start(1);
            Instance other = platform.start(2, direct(true)).get(0);
            awaitVoters(platform, 3);
            platform.pass(A_WHILE);

            breakMount();

            for (int write = 0; write < 30; write++) {
                platform.pass(Duration.ofSeconds(3));
                assertThat(writes(platform, other, "again")).isTrue();
            }
        }
    }

    @Test
    void whileTheStorePausesAnInstanceStillHandsItsVoteOver() throws IOException {
        try (Platform platform = platform(true, "")) {
            platform.start(4);
            awaitVoters(platform, 3);
            put(platform, "kept");
            Instance voter = platform.named(platform.voters().get(0));
            breakMount();
            platform.pass(A_WHILE.multipliedBy(2));

            assertThat(platform.stop(List.of(voter))).isLessThan(Duration.ofSeconds(15));

            assertThat(platform.voters()).hasSize(3).doesNotContain(voter.name());
            mount(folder);
            assertThat(read(platform, newest(platform))).isEqualTo("kept");
        }
    }

    @Test
    void withALeaseNewcomersThatFindAnEmptyMountPointCreateNoSecondRecord() throws IOException {
        try (Platform platform = platform(true, "")) {
            platform.start(3);
            Path covered = Files.createDirectory(top.resolve("covered"));
            mount(covered);
            platform.pass(Duration.ofSeconds(10));

            for (int rolled = 0; rolled < 6; rolled++) {
                platform.launch(1, "");
                platform.pass(A_WHILE.multipliedBy(2));
                platform.stop(platform.running.subList(0, 1));
            }

            assertThat(covered).isDirectoryNotContaining("glob:**.record@record");
            assertThat(platform.running)
                    .allSatisfy(each -> assertThat(each.waiting).contains("its record is missing"));
            mount(folder);
            platform.pass(A_WHILE);
            assertThat(writes(platform, newest(platform), "again")).isTrue();
            assertThat(status(newest(platform)).generation()).isOne();
        }
    }

    @Test
    void instancesThatKeepTheirFilesMoveToAnotherArbiter() throws IOException {
        try (Platform platform = platform(false, "")) {
            platform.start(3);
            put(platform, "kept");
            Path other = Files.createDirectory(top.resolve("other"));

            for (Instance each : List.copyOf(platform.running)) {
                platform.crash(List.of(each));
                platform.restart(each, "murmuration.consensus.arbiter.url = \"" + other + "\"");
                platform.pass(A_WHILE);
            }
            platform.pass(A_WHILE.multipliedBy(3));

            assertThat(read(platform, newest(platform))).isEqualTo("kept");
            assertThat(other).isDirectoryContaining("glob:**.record@record");
            assertThat(platform.running).allMatch(each -> status(each).problem().isEmpty());
        }
    }

    @Test
    void theFilesOfAnotherStoreDoNotTakeAClosedRecordOver() throws IOException {
        try (Platform platform = platform(true, "expect = 1")) {
            platform.start(1);
            put(platform, "real");
            platform.stop(platform.running);
            Path other = Files.createDirectory(top.resolve("other"));
            Instance trial = platform.start(1, "murmuration.consensus.arbiter.url = \"" + other + "\"")
                    .get(0);
            put(platform, "trial");
            platform.crash(platform.running);

            Instance again = platform.restart(trial);
            platform.pass(A_WHILE);

            assertThat(again.joined).isCompletedExceptionally();
            platform.stop(platform.running);
            assertThat(read(platform, platform.start(1).get(0))).isEqualTo("real");
        }
    }

    @Test
    void theFilesOfAnotherStoreDoNotTakeBackupsOverThatHaveNoRecord() throws IOException {
        try (Platform platform = platform(true, "expect = 1\nbackup { every = 1 s, keep = 2 }")) {
            platform.start(1);
            put(platform, "real");
            platform.stop(platform.running);
            Files.move(recordIn(folder), top.resolve("lost"));
            List<Path> real = backups();
            Instance trial = platform.start(1, elsewhere(true)).get(0);
            platform.crash(platform.running);

            Instance again = platform.restart(trial);
            platform.pass(A_WHILE);

            assertThatThrownBy(() -> platform.await(again.joined)).hasMessageContaining("the backups of another store");
            platform.stop(platform.running);
            assertThat(backups()).containsExactlyInAnyOrderElementsOf(real);
            assertThat(read(platform, platform.start(1).get(0))).isEqualTo("real");
        }
    }

    private static Path recordIn(Path arbiter) throws IOException {
        try (Stream<Path> all = Files.list(arbiter)) {
            return all.filter(file -> file.toString().endsWith(".record@record"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    /** Returns the setting of instances with another arbiter. */
    private String elsewhere(boolean leased) {
        Path other = top.resolve("other");
        return "murmuration.consensus." + (leased ? "arbiter.url" : "backup.dir") + " = \"" + other + "\"";
    }

    @ParameterizedTest
    @ValueSource(ints = {8, 25})
    void aMoveToAnArbiterThatWasTriedOnceGivesNoSecondClusterThatServesBesideTheFirst(int silentSeconds) {
        try (Platform platform = platform(true, "expect = 1")) {
            platform.stop(platform.start(1));
            List<Instance> real = platform.start(1, elsewhere(true));
            put(platform, "real");
            platform.cutFromNext(real, 1);

            Instance moved = platform.launch(1, "").get(0);
            platform.pass(Duration.ofSeconds(silentSeconds));
            platform.cutOff(real, false);
            platform.pass(A_WHILE.multipliedBy(3));

            if (silentSeconds < 15) {
                assertThat(moved.waiting).contains("its record names cluster");
                assertThat(read(platform, moved)).isEqualTo("real");
            } else {
                assertThat(moved.waiting).contains("was silent");
                assertThat(writes(platform, moved, "beside")).isFalse();
            }
            assertThat(read(platform, real.get(0))).isEqualTo("real");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRolloutOntoTheArbiterOfAnotherStoreStopsAtItsFirstInstance(boolean leased) throws IOException {
        try (Platform platform = platform(leased, "expect = 1")) {
            platform.start(1);
            put(platform, "former");
            platform.stop(platform.running);
            platform.start(1, elsewhere(leased));
            put(platform, "real");

            Instance moved = platform.launch(1, "").get(0);
            platform.pass(A_WHILE);
            assertThat(moved.waiting).contains("its record names cluster");

            platform.stop(platform.running.subList(0, 1));
            platform.pass(A_WHILE.multipliedBy(3));
            assertThat(moved.waiting).contains("its record names cluster");
            assertThat(writes(platform, moved, "beside")).isFalse();

            mount(Files.createDirectory(top.resolve("emptied")));
            platform.pass(A_WHILE);
            assertThat(read(platform, moved)).isEqualTo("real");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void anOldImageOfTheOnlyVoterGivesWayToTheBackupThatTheRecordNames(int restarts) {
        try (Platform platform = platform(true, "expect = 1")) {
            Instance voter = platform.start(1).get(0);
            put(platform, "old");
            MemoryDirectory image = voter.disk.afterCrash();
            for (int restart = 0; restart < restarts; restart++) {
                platform.crash(platform.running);
                voter = platform.restart(voter);
                platform.pass(A_WHILE);
            }
            for (int write = 0; write < 5; write++) {
                put(platform, "new");
            }
            platform.pass(A_WHILE.multipliedBy(4));
            platform.crash(platform.running);

            Instance outdated = platform.restart(voter, image);
            platform.pass(Duration.ofSeconds(5));
            assertThat(writes(platform, outdated, "beside")).isFalse();
            platform.pass(A_WHILE.multipliedBy(4));

            assertThat(read(platform, outdated)).isEqualTo("new");
        }
    }

    /** Its elections add entries in later terms, which another instance may get too. */
    @ParameterizedTest
    @CsvSource({"1, 0, false", "1, 0, true", "1, 2, false", "1, 1, true", "20, 0, true", "20, 2, true"})
    void anOldImageThatHasLedWhileTheArbiterWasAwayLosesToTheBackup(int writes, int crashes, boolean isJoined)
            throws IOException {
        try (Platform platform = platform(true, "expect = 1")) {
            Instance voter = platform.start(1).get(0);
            put(platform, "old");
            MemoryDirectory image = voter.disk.afterCrash();
            for (int write = 0; write < writes; write++) {
                put(platform, "new");
            }
            platform.pass(A_WHILE.multipliedBy(4));
            platform.crash(platform.running);

            breakMount();
            Instance outdated = platform.restart(voter, image);
            for (int crash = 0; crash < crashes; crash++) {
                platform.pass(A_WHILE);
                platform.crash(platform.running);
                outdated = platform.restart(outdated);
            }
            platform.launch(isJoined ? 1 : 0, "");
            platform.pass(A_WHILE);
            mount(folder);
            platform.pass(A_WHILE.multipliedBy(10));

            assertThat(read(platform, outdated)).isEqualTo("new");
        }
    }

    @Test
    void anOldImageThatHasMoreThanTheBackupGivesThatToTheNextCluster() {
        try (Platform platform = platform(true, "expect = 1\nbackup.every = 1 hour")) {
            Instance voter = platform.start(1).get(0);
            platform.pass(A_WHILE);
            put(platform, "in the image");
            MemoryDirectory image = voter.disk.afterCrash();
            put(platform, "lost");
            platform.pass(A_WHILE);
            platform.crash(platform.running);

            Instance outdated = platform.restart(voter, image);
            platform.pass(A_WHILE.multipliedBy(4));

            assertThat(read(platform, outdated)).isEqualTo("in the image");
            assertThat(status(outdated).loss()).isNotEmpty();
        }
    }

    @Test
    void anImageThatIsAsNewAsTheLastBackupGrantsNoLockThatTheOriginalHasGrantedSince() {
        try (Platform platform = platform(true, "expect = 1\nbackup.every = 1 hour")) {
            Instance voter = platform.start(1).get(0);
            platform.pass(A_WHILE);
            MemoryDirectory image = voter.disk.afterCrash();
            Session session = platform.await(voter.coordination.openSession(Duration.ofMinutes(2)));
            platform.await(voter.coordination.locks().in(session).lock("stock").acquireAsync());
            platform.crash(platform.running);

            Instance outdated = platform.restart(voter, image);
            platform.pass(A_WHILE.multipliedBy(2));
            var again =
                    outdated.coordination.locks().lock("stock").acquireAsync().toCompletableFuture();
            platform.pass(A_WHILE.multipliedBy(4));

            assertThat(again).isNotDone();
            assertThat(status(outdated).loss()).contains("the backup");
            platform.pass(A_WHILE.multipliedBy(2));
            assertThat(platform.await(again).isValid()).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void anImageThatStopsInOrderDoesNotCloseTheRecordOfTheOriginal(int restarts) {
        try (Platform platform = platform(true, "expect = 1")) {
            Instance original = platform.start(1).get(0);
            MemoryDirectory image = original.disk.afterCrash();
            for (int restart = 0; restart < restarts; restart++) {
                platform.crash(platform.running);
                original = platform.restart(original);
                platform.pass(A_WHILE);
            }
            put(platform, "new");
            platform.pass(A_WHILE);
            platform.cutFromNext(List.of(original), 1);
            Instance copy = platform.launch(image);
            platform.pass(Duration.ofSeconds(5));

            platform.stop(List.of(copy));
            platform.pass(A_WHILE.multipliedBy(3));

            assertThat(read(platform, original)).isEqualTo("new");
            assertThat(status(original).generation()).isOne();
        }
    }

    @Test
    void aRestoredNodeThatFindsItsPredecessorRunningStopsForGood() {
        try (Platform platform = platform(true, "expect = 1")) {
            Instance serving = platform.start(1).get(0);
            MemoryDirectory restored = serving.disk.afterCrash();
            try (NodeDirectory directory = restored.open()) {
                ClusterRecovery.recover(
                        directory,
                        new NewCluster(77, directory::successorDisk, LogSettings.DEFAULT),
                        new ReplicaAddress(1, serving.name(), "node-1:1"),
                        QuietTimes.LEAST,
                        new ClusterRecovery.Sources(null, new FormerGroups(), false, any -> true));
            }
            Instance late = platform.launch(restored);
            platform.pass(A_WHILE);
            assertThat(writes(platform, serving, "later")).isTrue();
            platform.crash(List.of(late));
            platform.stop(List.of(serving));

            Instance again = platform.restart(late);

            assertThatThrownBy(() -> platform.await(again.joined)).hasMessageContaining("restore again");
            platform.stop(platform.running);
            assertThat(read(platform, platform.start(1).get(0))).isEqualTo("later");
        }
    }

    @Test
    void ofTwoCopiesOfTheOnlyVoterThatDoNotSeeEachOtherOneServes() {
        try (Platform platform = platform(true, "expect = 1")) {
            Instance voter = platform.start(1).get(0);
            platform.crash(platform.running);
            MemoryDirectory image = voter.disk.afterCrash();
            Instance original = platform.restart(voter);
            platform.pass(Duration.ofSeconds(10));
            platform.cutFromNext(List.of(original), 1);

            Instance copy = platform.launch(image);

            platform.pass(Duration.ofSeconds(10));
            assertThat(writes(platform, copy, "copy")).isFalse();
            platform.pass(A_WHILE.multipliedBy(4));
            assertThat(copy.waiting).contains("which may still run");
            assertThat(writes(platform, original, "original")).isTrue();
        }
    }

    @Test
    void aRestoredNodeThatAnotherClaimHasOutrunStopsAndUndoesNothing() {
        try (Platform platform = platform(true, "expect = 1")) {
            Instance first = platform.start(1).get(0);
            platform.crash(platform.running);
            MemoryDirectory restored = first.disk.afterCrash();
            try (NodeDirectory directory = restored.open()) {
                ClusterRecovery.recover(
                        directory,
                        new NewCluster(77, directory::successorDisk, LogSettings.DEFAULT),
                        new ReplicaAddress(1, first.name(), "node-1:1"),
                        QuietTimes.LEAST,
                        new ClusterRecovery.Sources(null, new FormerGroups(), false, any -> true));
            }
            Instance empty = platform.launch(1, "").get(0);
            platform.pass(Duration.ofSeconds(20));

            // At the address of the former voter, the empty node would wait for it.
            Instance late = platform.launch(restored);
            platform.await(empty.joined);
            platform.pass(A_WHILE);

            assertThatThrownBy(() -> platform.await(late.joined)).hasMessageContaining("restore again");
            assertThat(writes(platform, empty, "on")).isTrue();
        }
    }

    @Test
    void aReplicaThatLagsContinuesFromABackupThatTheRecordDoesNotName() {
        try (Platform platform = platform(true, "backup.every = 1 hour")) {
            List<Instance> all = platform.start(3);
            platform.pass(A_WHILE);
            Instance last = all.get(2);
            platform.cutOff(List.of(last), true);
            platform.await(all.get(0).coordination.kv().put("key", "only in a backup"));
            platform.crash(all.subList(1, 2));

            platform.stop(all.subList(0, 1));
            platform.pass(A_WHILE.multipliedBy(4));

            assertThat(read(platform, last)).isEqualTo("only in a backup");
            assertThat(status(last).loss()).contains("the backup");
        }
    }

    @Test
    void withALeaseAClusterThatIsCutOffFromEverythingStopsBeforeItsSuccessorServes() throws IOException {
        try (Platform platform = platform(true, "")) {
            List<Instance> former = platform.start(3);
            put(platform, "saved");
            platform.pass(Duration.ofSeconds(65));
            breakMount();
            platform.cutFromNext(former, 3);
            platform.listed.clear();

            Instance next = platform.start(3, direct(true)).get(0);

            assertThat(former).noneMatch(each -> writes(platform, each, "former"));
            assertThat(read(platform, next)).isEqualTo("saved");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSecondDeploymentOfTheSameNameWaitsAndChangesNothing(boolean leased) {
        try (Platform platform = platform(leased, "expect = 1")) {
            List<Instance> first = platform.start(1);
            platform.cutFromNext(first, 1);
            platform.listed.clear();

            Instance second = platform.launch(1, "").get(0);
            platform.pass(A_WHILE.multipliedBy(10));

            assertThat(second.joined).isNotDone();
            assertThat(second.waiting).contains("which may still run");
            assertThat(writes(platform, first.get(0), "first")).isTrue();
        }
    }

    @Test
    void withALeaseTheLastReplicaWaitsForTheVotersAndThenContinues() {
        try (Platform platform = platform(true, "")) {
            List<Instance> all = platform.start(3);
            platform.pass(A_WHILE);
            put(platform, "after the backup");
            platform.pass(Duration.ofSeconds(1));
            platform.crash(all.subList(0, 2));
            all.subList(0, 2).forEach(each -> platform.listed.add(Links.address(each.number)));
            Instance last = all.get(2);

            platform.pass(Duration.ofSeconds(100));
            assertThat(last.waiting).contains("waits for the voter at");
            platform.pass(Duration.ofSeconds(40));

            assertThat(read(platform, last)).isEqualTo("after the backup");
            assertThat(status(last).loss()).contains("the replica of " + last.name());
            Instance again = platform.restart(all.get(0));
            assertThat(platform.await(again.coordination.start()).clusterId())
                    .isEqualTo(platform.status().clusterId());
        }
    }

    @Test
    void withoutALeaseALostMajorityWaitsForAPersonWhoseRecoveryEndsTheFormerVoters() {
        try (Platform platform = platform(false, "")) {
            List<Instance> all = platform.start(3);
            put(platform, "before");
            platform.pass(Duration.ofSeconds(1));
            platform.crash(all.subList(0, 2));
            Instance last = all.get(2);
            platform.pass(A_WHILE.multipliedBy(10));
            assertThat(writes(platform, last, "alone")).isFalse();

            long recovered =
                    platform.await(last.coordination.recovery().recover()).clusterId();
            assertThat(writes(platform, last, "recovered")).isTrue();
            List<Instance> former =
                    all.subList(0, 2).stream().map(platform::restart).toList();
            platform.pass(A_WHILE);

            assertThat(former).allMatch(each -> read(platform, each).equals("recovered"));
            assertThat(platform.status().clusterId()).isEqualTo(recovered);
        }
    }

    @Test
    void aRecoveryIsRefusedWhileVotersThatSeemDeadRenewTheRecordAndWhileTheArbiterIsAway() throws IOException {
        try (Platform platform = platform(false, "")) {
            Instance alone = platform.start(3).get(2);
            platform.cutOff(List.of(alone), true);
            platform.pass(A_WHILE.multipliedBy(3));
            Supplier<Throwable> refusal =
                    () -> platform.await(alone.coordination.recovery().recover().handle((done, failure) -> failure));

            assertThat(refusal.get()).hasMessageContaining("a leader has renewed the record");
            breakMount();
            platform.pass(A_WHILE);
            assertThat(refusal.get()).hasMessageContaining("a recovery needs the arbiter");
        }
    }

    @Test
    void aFounderNamesTheFolderThatItCannotUseAndGoesOnWhenThatIsMended() throws IOException {
        try (Platform platform = platform(false, "expect = 1")) {
            breakMount();
            Instance first = platform.launch(1, "").get(0);
            platform.pass(A_WHILE);
            assertThat(first.waiting).contains("waits for the arbiter", mount.toString());

            mount(folder);

            platform.await(first.joined);
            assertThat(writes(platform, first, "first")).isTrue();
        }
    }

    @Test
    void onlyAChangeOrALostBackupIsWrittenAndTheNewestStillCountsAsNew() throws IOException {
        Duration minutes = Duration.ofSeconds(130);
        try (Platform platform = platform(true, "expect = 1")) {
            platform.atStart = each -> each.coordination.run(Memo.REPLICATED);
            Instance only = platform.start(1).get(0);
            put(platform, "first");
            platform.pass(minutes);
            List<Path> idle = backups();
            CoordinationStats.Backups before =
                    platform.await(only.coordination.stats()).backups();

            platform.pass(minutes);
            CoordinationStats.Backups after =
                    platform.await(only.coordination.stats()).backups();
            assertThat(backups()).hasSameElementsAs(idle);
            assertThat(after.written()).isEqualTo(before.written());
            assertThat(after.newest()).isAfter(before.newest());

            platform.await(only.coordination.ask(Memo.REPLICATED).apply("only the group changes"));
            platform.pass(minutes);
            assertThat(backups()).hasSize(idle.size() + 1);

            Files.writeString(Collections.max(backups()), "damaged");
            platform.pass(minutes);
            assertThat(backups()).hasSize(idle.size() + 2);

            for (Path each : backups()) {
                Files.delete(each);
            }
            platform.pass(minutes);
            assertThat(backups()).hasSize(1);

            put(platform, "second");
            platform.pass(minutes);
            platform.crash(platform.running);
            assertThat(read(platform, platform.start(1).get(0))).isEqualTo("second");
        }
    }

    /** The link stands for {@code datasource}, whose text does not say where it leads. */
    @Test
    void anArbiterMovesBehindItsNameByWayOfItsOwnAddress() throws IOException {
        try (Platform platform = platform(true, "expect = 1")) {
            platform.start(2);
            put(platform, "kept");
            folder = Files.createDirectory(top.resolve("other"));
            mount(folder);
            platform.pass(A_WHILE.multipliedBy(2));
            assertThat(status(newest(platform)).problem()).contains("its JDBC URL");

            for (String setting : List.of(direct(true), "")) {
                for (Instance each : List.copyOf(platform.running)) {
                    platform.launch(1, setting);
                    platform.pass(A_WHILE);
                    platform.stop(List.of(each));
                    platform.pass(A_WHILE);
                }
            }

            assertThat(read(platform, newest(platform))).isEqualTo("kept");
            assertThat(platform.running).allMatch(each -> status(each).problem().isEmpty());
        }
    }

    private List<Path> backups() throws IOException {
        try (Stream<Path> all = Files.list(folder)) {
            return all.filter(file -> file.toString().endsWith(".backup")).toList();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"disk", "heap"})
    void anotherInstanceFoundsTheClusterIfTheOneWithTheLowestNameCannot(String lacks) {
        try (Platform platform = platform(false, "expect = 1")) {
            Instance first = platform.start(1).get(0);
            for (int key = 0; key < 40; key++) {
                platform.await(first.coordination.kv().put("key" + key, "x".repeat(400_000)));
            }
            put(platform, "kept");
            platform.stop(platform.running);

            Instance lowest = platform.launch(1, lacks.equals("heap") ? "murmuration.consensus.heap = 32 MiB" : "")
                    .get(0);
            if (lacks.equals("disk")) {
                lowest.disk.fill();
            }
            Instance next = platform.start(1).get(0);

            assertThat(read(platform, next)).isEqualTo("kept");
            assertThat(status(next).loss()).isEmpty();
        }
    }

    @Test
    void aClaimantThatIsLostBeforeItsClusterHasItsVotersIsReplacedWithoutALoss() {
        try (Platform platform = platform(false, "")) {
            platform.start(3);
            put(platform, "kept");
            platform.stop(platform.running);
            List<Instance> next = platform.launch(4, "");
            platform.awaitExactly(() -> next.get(1).joined.isDone());

            platform.crash(next.subList(0, 1));
            platform.pass(A_WHILE.multipliedBy(3));

            assertThat(read(platform, next.get(1))).isEqualTo("kept");
            assertThat(status(next.get(1)).loss()).isEmpty();
        }
    }
}
