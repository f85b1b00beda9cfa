package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.murmuration.consensus.Backup;
import io.murmuration.consensus.Replicated;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.bootstrap.GenerationNote;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.log.MemoryDirectory;
import io.murmuration.consensus.log.NodeDirectory;
import io.murmuration.testkit.cluster.Platform.Instance;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** The group of an application outlives instances that do not run it. */
@Tag("cluster")
@Tag("slow")
class TransientGroupsTest {

    private static final Duration A_WHILE = Duration.ofSeconds(5);

    @TempDir
    private Path folder;

    private Platform platform() {
        return new Platform("transient = on\nexpect = 1\nbackup.every = 3 s\narbiter.url = \"" + folder + "\"");
    }

    private static Instance startAndWrite(Platform platform) {
        Instance first = platform.start(1).get(0);
        write(platform, first, "kept");
        return first;
    }

    private static void write(Platform platform, Instance at, String text) {
        platform.await(at.coordination.run(Memo.REPLICATED).apply(text));
    }

    private static String read(Platform platform, Instance at) {
        return platform.await(at.coordination.run(Memo.REPLICATED).ask("", ReadMode.LINEARIZABLE));
    }

    private static Instance afterStopOfAll(Platform platform) {
        platform.stop(platform.running);
        return platform.start(1).get(0);
    }

    private static Instance replace(Platform platform, Instance old) {
        Instance next = platform.start(1).get(0);
        platform.stop(List.of(old));
        return next;
    }

    @Test
    void theLastInstanceKeepsAGroupThatItHasNotRun() {
        try (Platform platform = platform()) {
            startAndWrite(platform);
            afterStopOfAll(platform);

            assertThat(read(platform, afterStopOfAll(platform))).isEqualTo("kept");
        }
    }

    @Test
    void theLastInstanceKeepsTheEntriesThatACrashHasLeft() {
        try (Platform platform = platform()) {
            Instance crashed = startAndWrite(platform);
            platform.crash(platform.running);
            platform.await(platform.restart(crashed).joined);
            platform.pass(A_WHILE);

            assertThat(read(platform, afterStopOfAll(platform))).isEqualTo("kept");
        }
    }

    @Test
    void aGroupWithASmallStateAndMuchHistoryFitsASmallStore() {
        try (Platform platform = new Platform("transient = on\nexpect = 1\nstore.quota = 8 MiB")) {
            Instance crashed = startAndWrite(platform);
            for (int i = 0; i < 100; i++) {
                write(platform, crashed, "x".repeat(100_000));
            }
            platform.crash(platform.running);
            platform.await(platform.restart(crashed).joined);

            assertThat(read(platform, replace(platform, platform.running.get(0))))
                    .hasSize(100_000);
        }
    }

    /** The others cannot be removed beside an absent voter, so they give their logs. */
    @Test
    void instancesThatStopWithAVoterThatHasNotRunTheGroupKeepItsLastWrite() {
        try (Platform platform = platform()) {
            List<Instance> three = threeVoters(platform);
            platform.crash(three);
            List<Instance> returned = three.stream().map(platform::restart).toList();
            returned.forEach(each -> platform.await(each.joined));
            GroupStatus store = platform.status();
            String leader = store.replicas().stream()
                    .map(each -> each.address())
                    .filter(each -> each.replica() == store.leader())
                    .findAny()
                    .orElseThrow()
                    .node();
            List<Instance> others = returned.stream()
                    .filter(each -> !each.name().equals(leader))
                    .toList();
            others.forEach(each -> each.coordination.run(Memo.REPLICATED));
            write(platform, others.get(0), "of two");

            assertThat(read(platform, afterStopOfAll(platform))).isEqualTo("of two");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aMachineThatGivesNoSnapshotCostsNoBackup(boolean crashes) {
        try (Platform platform = platform()) {
            startAndWrite(platform);
            Instance next = afterStopOfAll(platform);
            platform.await(next.coordination
                    .run(Replicated.of("memo", Mute::new, Memo.REPLICATED.codec()))
                    .apply("later"));
            platform.await(next.coordination.kv().put("key", "value"));
            platform.pass(A_WHILE.multipliedBy(2));

            if (crashes) {
                platform.crash(platform.running);
            }
            Instance last = afterStopOfAll(platform);

            assertThat(platform.await(last.coordination.kv().get("key"))).isPresent();
            assertThat(read(platform, last)).isEqualTo(crashes ? "kept" : "later");
        }
    }

    @Test
    void aScheduledBackupHasAGroupThatTheLeaderHasNotRun() {
        try (Platform platform = platform()) {
            startAndWrite(platform);
            afterStopOfAll(platform);
            platform.pass(A_WHILE.multipliedBy(2));
            platform.crash(platform.running);

            assertThat(read(platform, platform.start(1).get(0))).isEqualTo("kept");
        }
    }

    @Test
    void successorsThatRunTheGroupLaterContinueItOnce() {
        try (Platform platform = platform()) {
            startAndWrite(platform);
            Instance next = replace(platform, afterStopOfAll(platform));
            platform.start(2);
            platform.pass(A_WHILE);

            platform.running.forEach(each -> each.coordination.run(Memo.REPLICATED));

            assertThat(read(platform, next)).isEqualTo("kept");
            write(platform, next, "later");
            platform.pass(A_WHILE);
            assertThat(platform.running).allMatch(each -> read(platform, each).equals("later"));
            assertThat(read(platform, afterStopOfAll(platform))).isEqualTo("later");
        }
    }

    @Test
    void aRunningGroupOutlivesASuccessorThatNeverRunsIt() {
        try (Platform platform = platform()) {
            Instance next = replace(platform, startAndWrite(platform));
            assertThat(platform.await(next.coordination.backup()).head().missing())
                    .isEmpty();

            Instance third = afterStopOfAll(platform);
            assertThat(read(platform, third)).isEqualTo("kept");
            write(platform, third, "later");

            assertThat(read(platform, replace(platform, third))).isEqualTo("later");
        }
    }

    @Test
    void anInstanceThatRunsTheGroupGetsItFromOneThatDoesNot() {
        try (Platform platform = platform()) {
            startAndWrite(platform);
            Instance idle = afterStopOfAll(platform);
            Instance other = platform.start(1).get(0);
            other.coordination.run(Memo.REPLICATED);
            platform.pass(Duration.ofSeconds(35));

            assertThat(read(platform, other)).isEqualTo("kept");
            write(platform, other, "later");
            assertThat(read(platform, idle)).isEqualTo("later");
            platform.pass(A_WHILE);
            platform.stop(List.of(other));
            assertThat(read(platform, idle)).isEqualTo("later");
        }
    }

    @Test
    void instancesThatStopBeforeTheirClusterTakesCommandsKeepTheGroup() {
        try (Platform platform = platform()) {
            startAndWrite(platform);
            platform.stop(platform.running);
            List<Instance> next = platform.launch(3, "murmuration.consensus.expect = 3");
            platform.awaitExactly(() -> next.get(0).joined.isDone());
            platform.crash(next.subList(2, 3));
            platform.pass(A_WHILE.multipliedBy(2));
            platform.stop(next.subList(0, 1));
            platform.pass(A_WHILE.multipliedBy(2));

            assertThat(read(platform, afterStopOfAll(platform))).isEqualTo("kept");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 300, 5_000})
    void instancesThatStopTogetherWithoutRunningTheGroupKeepIt(int afterMillis) {
        try (Platform platform = platform()) {
            startAndWrite(platform);
            platform.stop(platform.running);
            List<Instance> next = platform.launch(3, "murmuration.consensus.expect = 3");
            platform.awaitExactly(() -> next.stream().allMatch(each -> each.joined.isDone()));
            platform.pass(Duration.ofMillis(afterMillis));

            assertThat(read(platform, afterStopOfAll(platform))).isEqualTo("kept");
        }
    }

    private static List<String> votersOfGroup(Platform platform, Instance at) {
        return platform.await(at.coordination.stats()).replicas().stream()
                .map(replica -> replica.status())
                .filter(status -> status.group().equals("memo"))
                .flatMap(status -> status.replicas().stream())
                .filter(each -> !each.role().equals("learner"))
                .map(each -> each.address().node())
                .sorted()
                .toList();
    }

    private static List<Instance> threeVoters(Platform platform) {
        startAndWrite(platform);
        platform.start(2).forEach(each -> each.coordination.run(Memo.REPLICATED));
        List<Instance> three = List.copyOf(platform.running);
        platform.await("three vote", () -> votersOfGroup(platform, three.get(0)).size() == 3);
        write(platform, three.get(1), "of three");
        platform.pass(A_WHILE);
        return three;
    }

    private static long partsInStore(Platform platform, Instance at) {
        Op.Range parts = Op.Range.of(KeyRange.prefix(Bytes.of("/_groups/memo#")));
        return platform.await(at.coordination.kv().find(parts, ReadMode.LINEARIZABLE))
                .count();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aRolloutKeepsAGroupThatMostOfItsVotersHaveNotRunSinceACrash(int running) {
        try (Platform platform = platform()) {
            List<Instance> three = threeVoters(platform);
            platform.crash(three);
            List<Instance> returned = three.stream().map(platform::restart).toList();
            returned.forEach(each -> platform.await(each.joined));
            Instance next = platform.start(1).get(0);
            next.coordination.run(Memo.REPLICATED);
            returned.subList(0, running).forEach(each -> each.coordination.run(Memo.REPLICATED));

            returned.subList(running, running == 0 ? 3 : 2).forEach(each -> platform.stop(List.of(each)));
            platform.pass(A_WHILE.multipliedBy(3));

            assertThat(read(platform, next)).isEqualTo("of three");
            platform.pass(A_WHILE);
            assertThat(partsInStore(platform, next)).isZero();
        }
    }

    @Test
    void aVoterThatWasCutOffWhileItsGroupWasParkedFollowsTheNextLeader() {
        try (Platform platform = platform()) {
            List<Instance> three = threeVoters(platform);
            Instance next = platform.start(2).get(0);
            platform.cutOff(three.subList(0, 1), true);
            platform.pass(A_WHILE.multipliedBy(4));
            write(platform, three.get(1), "of two");
            platform.crash(three.subList(1, 3));
            three.subList(1, 3).forEach(platform::restart);
            platform.pass(Duration.ofSeconds(60));
            assertThat(read(platform, next)).isEqualTo("of two");
            write(platform, next, "later");

            platform.cutOff(three.subList(0, 1), false);
            platform.pass(Duration.ofSeconds(60));
            platform.stop(List.of(next));

            assertThat(read(platform, three.get(0))).isEqualTo("later");
        }
    }

    @Test
    void aFinalBackupHasALogThatWasGivenAndIsAheadOfThatOfTheLastInstance() {
        try (Platform platform = platform()) {
            List<Instance> three = threeVoters(platform);
            platform.crash(three.subList(2, 3));
            write(platform, three.get(0), "of two");
            platform.crash(three.subList(0, 2));
            Instance ahead = platform.restart(three.get(0));
            platform.await(platform.restart(three.get(2)).joined);
            platform.pass(A_WHILE);

            platform.stop(List.of(ahead));

            Instance next = afterStopOfAll(platform);
            assertThat(read(platform, next)).isEqualTo("of two");
            assertThat(ArbiterTest.status(next).loss()).isEmpty();
        }
    }

    /** The last instance stores its final backup, cannot close the record, and returns. */
    static Instance afterStopWithoutRecord(Platform platform, Path folder, Instance last) throws IOException {
        platform.stop(
                platform.running.stream().filter(each -> !each.equals(last)).toList());
        platform.pass(A_WHILE);
        Path record;
        try (Stream<Path> files = Files.list(folder)) {
            record = files.filter(each -> each.toString().endsWith("record@record"))
                    .findAny()
                    .orElseThrow();
        }
        Path away = Files.move(record, folder.resolve("away"));
        platform.stop(List.of(last));
        Files.move(away, record);
        MemoryDirectory disk = last.disk.afterCrash();
        try (NodeDirectory directory = disk.open()) {
            // The instance seals its replica itself only if it has not missed the record yet.
            GenerationNote note = directory.note();
            directory.note(new GenerationNote(
                    GenerationNote.Kind.SEALED, note.place(), note.store(), note.generation(), note.cluster(), ""));
        }
        Instance next = platform.restart(last, disk);
        platform.await(next.joined);
        platform.pass(A_WHILE.multipliedBy(10));
        return next;
    }

    @Test
    void aSealedReplicaThatHasAllOfItsGroupReportsNoLoss() throws IOException {
        try (Platform platform = platform()) {
            Instance next = afterStopWithoutRecord(platform, folder, startAndWrite(platform));

            assertThat(read(platform, next)).isEqualTo("kept");
            assertThat(ArbiterTest.status(next).loss()).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theNextClusterReportsALossIfVotersOfAGroupHaveVanished(boolean isClosed) throws IOException {
        try (Platform platform = platform()) {
            Instance first = startAndWrite(platform);
            platform.start(2);
            platform.await("three vote", () -> platform.voters().size() == 3);
            List<Instance> spares = platform.start(2);
            spares.forEach(each -> each.coordination.run(Memo.REPLICATED));
            platform.await(
                    "three vote in the group",
                    () -> votersOfGroup(platform, first).size() == 3);
            platform.pass(A_WHILE);
            platform.crash(spares);
            platform.pass(A_WHILE.multipliedBy(6));

            Instance next = isClosed ? afterStopOfAll(platform) : afterStopWithoutRecord(platform, folder, first);

            assertThat(ArbiterTest.status(next).loss())
                    .contains(isClosed ? "the backup" : "the replica", "groups memo");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void soDoesItIfNoBackupHasTheGroup(boolean isClosed) throws IOException {
        try (Platform platform = new Platform("transient = on\nexpect = 1\narbiter.url = \"" + folder + "\"")) {
            Instance first = platform.start(1).get(0);
            Instance lost = platform.start(1).get(0);
            platform.pass(A_WHILE);
            write(platform, lost, "gone");
            platform.crash(List.of(lost));
            platform.pass(A_WHILE.multipliedBy(6));

            Instance next = isClosed ? afterStopOfAll(platform) : afterStopWithoutRecord(platform, folder, first);

            assertThat(ArbiterTest.status(next).loss()).contains("groups memo");
        }
    }

    @Test
    void aParkedGroupReturnsFromTheBackupBeforeIfTheInstanceThatTookItIsLost() {
        try (Platform platform = platform()) {
            Instance idle = replace(platform, startAndWrite(platform));
            platform.start(2);
            platform.pass(A_WHILE.multipliedBy(2));
            Instance taker = platform.running.get(2);
            taker.coordination.run(Memo.REPLICATED);
            platform.await(
                    "it has taken the group",
                    () -> votersOfGroup(platform, taker).size() == 1);
            platform.crash(List.of(taker));
            platform.await(idle.coordination.kv().put("later", "yes"));
            platform.pass(A_WHILE.multipliedBy(6));

            Instance next = afterStopOfAll(platform);

            assertThat(read(platform, next)).isEqualTo("kept");
            assertThat(ArbiterTest.status(next).loss()).contains("groups memo");
        }
    }

    @Test
    void theSurvivorOfAPairTakesItsLogBack() {
        try (Platform platform = platform()) {
            Instance first = startAndWrite(platform);
            platform.start(1).get(0).coordination.run(Memo.REPLICATED);
            platform.await("two vote", () -> votersOfGroup(platform, first).size() == 2);
            platform.pass(A_WHILE);
            platform.crash(platform.running);

            Instance survivor = platform.restart(first);
            platform.pass(Duration.ofSeconds(45));

            assertThat(partsInStore(platform, survivor)).isPositive();
            assertThat(read(platform, survivor)).isEqualTo("kept");
        }
    }

    @Test
    void anIdleGroupRemembersItsVotersAfterACrash() {
        try (Platform platform = platform()) {
            Instance first = startAndWrite(platform);
            for (int voters = 2; voters <= 3; voters++) {
                int wanted = voters;
                platform.start(1).get(0).coordination.run(Memo.REPLICATED);
                platform.await("it votes", () -> votersOfGroup(platform, first).size() == wanted);
                platform.pass(A_WHILE);
            }
            List<Instance> three = List.copyOf(platform.running);
            platform.crash(three);

            platform.restart(three.get(2)).coordination.run(Memo.REPLICATED);
            Instance returned = platform.restart(first);
            returned.coordination.run(Memo.REPLICATED);
            platform.pass(A_WHILE.multipliedBy(2));

            assertThat(read(platform, returned)).isEqualTo("kept");
        }
    }

    /** No time passes between a build and its swap, so the log of the build gives the moment. */
    private void restartInClaim(Platform platform, Instance claimant, Path mount) throws IOException {
        Path away = folder.resolve("away");
        Logger logger = (Logger) LoggerFactory.getLogger("io.murmuration.consensus.internal.node.TransientStorage");
        ListAppender<ILoggingEvent> unmount = new ListAppender<>() {
            @Override
            protected void append(ILoggingEvent line) {
                if (line.getMessage().startsWith("cluster founded from a backup")
                        && Files.exists(mount.resolve(line.getArgumentArray()[0].toString()))) {
                    assertThat(mount.toFile().renameTo(away.toFile())).isTrue();
                }
            }
        };
        unmount.start();
        logger.addAppender(unmount);
        try {
            platform.await("the cluster is built", () -> Files.exists(away));
        } finally {
            logger.detachAppender(unmount);
        }
        platform.crash(List.of(claimant));
        if (Files.exists(mount)) {
            Files.move(mount, folder.resolve("mount point"));
        }
        Files.move(away, mount);
        platform.restart(claimant);
    }

    /** The record names only a scheduled backup. */
    @ParameterizedTest
    @CsvSource({"3 s, false", "3 s, true", "1 hour, false"})
    void aReplicaWhoseStoreIsBehindTheBackupKeepsAGroupThatIsAheadOfIt(String every, boolean restartsInClaim)
            throws IOException {
        Path mount = Files.createDirectory(folder.resolve("mount"));
        String arbiter = "\narbiter.url = \"" + mount + "\"";
        try (Platform platform = new Platform("transient = on\nexpect = 1\nbackup.every = " + every + arbiter)) {
            Instance first = platform.start(1).get(0);
            List<Instance> others = platform.start(2);
            platform.await("three vote", () -> platform.voters().size() == 3);
            Instance survivor = platform.start(1).get(0);
            write(platform, survivor, "early");
            platform.pass(A_WHILE.multipliedBy(2));
            platform.cutOff(List.of(survivor), true);
            write(platform, survivor, "kept");
            platform.await(first.coordination.kv().put("only", "in a backup"));
            platform.pass(A_WHILE.multipliedBy(3));

            platform.crash(others);
            platform.stop(List.of(first));
            if (restartsInClaim) {
                restartInClaim(platform, survivor, mount);
            }
            platform.pass(Duration.ofSeconds(80));

            assertThat(read(platform, platform.running.get(0))).isEqualTo("kept");
            Instance next = afterStopOfAll(platform);
            assertThat(read(platform, next)).isEqualTo("kept");
            assertThat(platform.await(next.coordination.kv().get("only"))).isPresent();
        }
    }

    @Test
    void aReplicaThatContinuesTheStoreTakesTheGroupsThatItLacksFromTheBackup() {
        String arbiter = "arbiter { lease = 10 s, wait-for-voters = 5 s, url = \"" + folder + "\" }";
        try (Platform platform = new Platform("transient = on\nexpect = 1\nbackup.every = 3 s\n" + arbiter)) {
            Instance first = startAndWrite(platform);
            List<Instance> others = platform.start(2);
            platform.await("three vote", () -> platform.voters().size() == 3);
            platform.pass(A_WHILE.multipliedBy(2));
            platform.await(first.coordination.kv().put("after", "the backup"));

            platform.crash(List.of(first, others.get(0)));
            platform.pass(Duration.ofSeconds(60));

            assertThat(read(platform, others.get(1))).isEqualTo("kept");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theStoreAndAGroupMoveToANewInstanceWhileTheyPauseForTheArbiter(boolean runsGroupAtOnce) throws IOException {
        Path mount = Files.createDirectory(folder.resolve("mount"));
        String arbiter = "arbiter { lease = 10 s, url = \"" + mount + "\" }";
        try (Platform platform = new Platform("transient = on\nexpect = 1\n" + arbiter)) {
            Instance first = startAndWrite(platform);
            Path away = Files.move(mount, folder.resolve("away"));
            Files.createFile(mount);
            String afterLastBackup = "x".repeat(600_000);
            write(platform, first, afterLastBackup);
            platform.pass(A_WHILE.multipliedBy(3));

            Instance next = platform.launch(1, "").get(0);
            if (runsGroupAtOnce) {
                next.coordination.run(Memo.REPLICATED);
            }
            platform.pass(Duration.ofSeconds(1));
            platform.stop(List.of(first));
            Files.delete(mount);
            Files.move(away, mount);

            assertThat(read(platform, next)).hasSameSizeAs(afterLastBackup);
        }
    }

    @Test
    void theVotersOfAGroupBecomeThoseOfTheStore() {
        try (Platform platform = platform()) {
            platform.start(1);
            platform.start(2);
            platform.await("three vote", () -> platform.voters().size() == 3);
            List<Instance> spares = platform.start(2);
            write(platform, spares.get(0), "kept");
            spares.get(1).coordination.run(Memo.REPLICATED);
            Instance first = platform.running.get(0);
            first.coordination.run(Memo.REPLICATED);
            platform.await(
                    "three vote in the group",
                    () -> votersOfGroup(platform, first).size() == 3);

            platform.running.forEach(each -> each.coordination.run(Memo.REPLICATED));
            platform.pass(A_WHILE.multipliedBy(6));
            platform.crash(spares);

            assertThat(read(platform, first)).isEqualTo("kept");
        }
    }

    @Test
    void anInstanceThatCannotParkItsGroupKeepsItsFiles() {
        try (Platform platform = platform()) {
            String small = "murmuration.consensus.store.quota = 1 MiB";
            Instance first = platform.start(1, small).get(0);
            write(platform, first, "x".repeat(900_000));
            platform.await(first.coordination.kv().put("large", "x".repeat(500_000)));
            Instance next = platform.start(1, small).get(0);

            platform.stop(List.of(first));
            assertThat(partsInStore(platform, next)).isZero();
            platform.await(platform.restart(first, small).joined);
            platform.await(next.coordination.kv().delete("large"));
            platform.pass(Duration.ofSeconds(40));

            assertThat(read(platform, platform.running.get(1))).hasSize(900_000);
        }
    }

    /** The leader promotes the successor, and its node stops in the midst of that change. */
    @Test
    void aSuccessorThatRunsTheGroupJustAsItsVoterGivesUpKeepsIt() {
        try (Platform platform = platform()) {
            Instance old = startAndWrite(platform);
            for (int millis = 13_700; millis < 15_700; millis += 130) {
                Instance next = platform.start(1).get(0);
                write(platform, old, "before " + millis);
                ActorSystem<?> system = next.process.system();
                system.scheduler()
                        .scheduleOnce(
                                Duration.ofMillis(millis),
                                () -> next.coordination.run(Memo.REPLICATED),
                                system.executionContext());
                platform.stop(List.of(old));
                platform.pass(A_WHILE.multipliedBy(2));

                assertThat(read(platform, next)).isEqualTo("before " + millis);
                old = next;
            }
        }
    }

    @Test
    void aScheduledBackupHasAGroupThatRunsOnlyElsewhere() {
        try (Platform platform = platform()) {
            platform.start(1);
            write(platform, platform.start(1).get(0), "kept");
            platform.pass(A_WHILE.multipliedBy(2));
            platform.stop(platform.start(1));
            platform.crash(platform.running);

            assertThat(read(platform, platform.start(1).get(0))).isEqualTo("kept");
        }
    }

    @Test
    void votersThatGiveTheirLogsAtOnceGetThroughAStoreWithRoomForOne() {
        try (Platform platform = new Platform("transient = on\nexpect = 1\nstore.quota = 1 MiB")) {
            List<Instance> three = threeVoters(platform);
            write(platform, three.get(0), "x".repeat(800_000));
            platform.pass(A_WHILE);
            platform.crash(three);
            three.forEach(platform::restart);
            platform.pass(Duration.ofSeconds(90));

            assertThat(read(platform, platform.start(1).get(0))).hasSize(800_000);
        }
    }

    @Test
    void aBackupNamesAGroupThatHasGoneOnWithoutItsNodeAndHasNoLeader() {
        try (Platform platform = platform()) {
            Instance first = startAndWrite(platform);
            List<Instance> others = platform.start(2);
            others.forEach(each -> each.coordination.run(Memo.REPLICATED));
            platform.await("three vote", () -> platform.voters().size() == 3);
            platform.pass(A_WHILE.multipliedBy(4));
            platform.crash(List.of(first));
            Instance returned = platform.restart(first);
            platform.await(returned.joined);
            write(platform, others.get(0), "later");
            assertThat(platform.await(returned.coordination.backup()).head().current())
                    .isTrue();
            platform.crash(others.subList(0, 1));

            Backup backup = platform.await(returned.coordination.backup());

            assertThat(backup.head().current()).isFalse();
            assertThat(backup.positions()).extracting(Backup.Group::name).contains("memo");
            assertThat(backup.head().missing()).containsExactly("memo");
        }
    }

    @Test
    void anInstanceThatStopsWhileItCreatesAGroupLeavesOneThatWorks() {
        try (Platform platform = platform()) {
            platform.start(1).get(0).coordination.run(Memo.REPLICATED);

            assertThat(read(platform, afterStopOfAll(platform))).isEmpty();
        }
    }

    @Test
    void aVersionThatCannotRestoreTheGroupDoesNotLoseIt() {
        try (Platform platform = platform()) {
            startAndWrite(platform);
            Replicated<String, String> broken = Replicated.of("memo", Forgetful::new, Memo.REPLICATED.codec());
            afterStopOfAll(platform).coordination.run(broken);
            platform.pass(A_WHILE);

            assertThat(read(platform, afterStopOfAll(platform))).isEqualTo("kept");
        }
    }

    @Test
    void anInstanceSaysWhyAGroupWhoseOnlyReplicaIsGoneDoesNotAnswer() {
        Logger logger = (Logger) LoggerFactory.getLogger("io.murmuration.consensus.internal.node.ReplicaHost");
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.list = new CopyOnWriteArrayList<>();
        lines.start();
        logger.addAppender(lines);
        try (Platform platform = platform()) {
            Instance crashed = startAndWrite(platform);
            Instance other = platform.start(2).get(0);
            platform.await("three vote", () -> platform.voters().size() == 3);
            platform.crash(List.of(crashed));

            other.coordination.run(Memo.REPLICATED);

            platform.await("it says why", () -> lines.list.toString().contains("has no leader: group=memo"));
        } finally {
            logger.detachAppender(lines);
        }
    }

    private static final class Mute implements Replicated.Machine<String, String> {

        @Override
        public String apply(String command) {
            return command;
        }

        @Override
        public String answer(String question) {
            return question;
        }

        @Override
        public byte[] snapshot() {
            throw new IllegalStateException("not now");
        }

        @Override
        public void restore(byte[] snapshot) {}
    }

    private static final class Forgetful implements Replicated.Machine<String, String> {

        @Override
        public String apply(String command) {
            return command;
        }

        @Override
        public String answer(String question) {
            return question;
        }

        @Override
        public byte[] snapshot() {
            return new byte[0];
        }

        @Override
        public void restore(byte[] snapshot) {
            throw new IllegalArgumentException("unknown format");
        }
    }
}
