package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Replicated;
import io.murmuration.consensus.ReplicatedGroup;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.internal.backup.LatestBackup;
import io.murmuration.consensus.internal.node.GroupBootstrap;
import io.murmuration.consensus.log.MemoryDirectory;
import io.murmuration.consensus.log.MemoryDisk;
import io.murmuration.testkit.cluster.Platform.Instance;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** The next cluster takes each group of an application from the log that has most of it. */
@Tag("cluster")
@Tag("slow")
class RecoveredGroupsTest {

    private static final Duration A_WHILE = Duration.ofSeconds(10);
    private static final Duration RECOVERY = Duration.ofSeconds(90);

    @TempDir
    private Path folder;

    private Platform withLease() {
        return new Platform("transient = on\nexpect = 1\nbackup.every = 1 hour\n"
                + "arbiter { wait-for-voters = 5 s, url = \"" + folder + "\" }");
    }

    private static List<Instance> threeVoters(Platform platform) {
        platform.start(1);
        platform.start(2);
        platform.await("three vote", () -> platform.voters().size() == 3);
        return List.copyOf(platform.running);
    }

    private static void write(Platform platform, Instance at, String text) {
        platform.await(at.coordination.run(Memo.REPLICATED).apply(text));
    }

    private static String read(Platform platform, Instance at) {
        return platform.await(at.coordination.run(Memo.REPLICATED).ask("", ReadMode.LINEARIZABLE));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSurvivorThatIsBehindInTheStoreGivesItsGroup(boolean byPerson) {
        try (Platform platform = byPerson ? new Platform("transient = on\nexpect = 1") : withLease()) {
            List<Instance> voters = threeVoters(platform);
            Instance spare = platform.start(1).get(0);
            String large = "x".repeat(700_000);
            write(platform, spare, large);
            platform.pass(A_WHILE);
            write(platform, spare, large + "later");
            platform.cutOff(List.of(spare), true);
            platform.await(voters.get(0).coordination.kv().put("only", "on voters"));
            platform.pass(Duration.ofSeconds(1));
            platform.crash(voters.subList(0, 2));
            platform.cutOff(List.of(spare), false);
            Instance survivor = voters.get(2);

            platform.pass(RECOVERY);
            if (byPerson) {
                platform.await(survivor.coordination.recovery().recover());
            }

            assertThat(read(platform, survivor)).isEqualTo(large + "later");
            assertThat(platform.await(survivor.coordination.kv().get("only"))).isPresent();
            write(platform, spare, "next");
            assertThat(read(platform, survivor)).isEqualTo("next");
        }
    }

    @Test
    void aRecoveryByAPersonWaitsForAMemberThatRestarts() {
        try (Platform platform = new Platform("transient = on\nexpect = 1")) {
            List<Instance> voters = threeVoters(platform);
            Instance spare = platform.start(1).get(0);
            write(platform, spare, "kept");
            platform.crash(List.of(voters.get(0), voters.get(1), spare));
            platform.startsConsensus = false;
            Instance slow = platform.restart(spare);
            platform.pass(RECOVERY);

            var recovered = voters.get(2).coordination.recovery().recover();
            platform.pass(Duration.ofSeconds(10));
            slow.coordination.start();
            platform.await(recovered);

            assertThat(read(platform, voters.get(2))).isEqualTo("kept");
        }
    }

    @Test
    void aClaimantWithoutRoomLeavesItsStoreToAReplicaThatHasLess() {
        try (Platform platform = withLease()) {
            List<Instance> voters = threeVoters(platform);
            Instance spare = platform.start(1).get(0);
            write(platform, spare, "kept");
            platform.pass(A_WHILE);
            platform.cutOff(List.of(spare), true);
            platform.await(voters.get(0).coordination.kv().put("only", "on voters"));
            platform.pass(Duration.ofSeconds(1));
            platform.crash(voters.subList(0, 2));
            platform.cutOff(List.of(spare), false);

            voters.get(2).disk.fill();
            platform.pass(RECOVERY);

            assertThat(platform.await(spare.coordination.kv().get("only"))).isPresent();
            assertThat(read(platform, spare)).isEqualTo("kept");
        }
    }

    @Test
    void aGroupThatTheStoreHasNoRoomForReturnsToTheNodeThatRunsIt() {
        try (Platform platform = new Platform("transient = on\nexpect = 1\nstore.quota = 1 MiB")) {
            List<Instance> voters = threeVoters(platform);
            Instance spare = platform.start(1).get(0);
            write(platform, spare, "x".repeat(900_000));
            platform.await(spare.coordination.kv().put("large", "x".repeat(500_000)));
            platform.pass(A_WHILE);
            platform.crash(voters.subList(0, 2));
            platform.pass(A_WHILE);

            platform.await(spare.coordination.recovery().recover());
            platform.pass(RECOVERY);

            assertThat(read(platform, spare)).hasSize(900_000);
            write(platform, spare, "next");
            assertThat(read(platform, voters.get(2))).isEqualTo("next");
        }
    }

    @Test
    void aSecondRecoveryTakesTheLogThatTheFirstHasSetAside() {
        try (Platform platform = new Platform("transient = on\nexpect = 1\nstore.quota = 1 MiB")) {
            List<Instance> voters = threeVoters(platform);
            Instance spare = platform.start(1).get(0);
            // The store has no room to park the group.
            write(platform, spare, "x".repeat(900_000));
            platform.await(spare.coordination.kv().put("large", "x".repeat(500_000)));
            platform.pass(A_WHILE);
            platform.crash(voters.subList(0, 2));
            platform.pass(A_WHILE);
            platform.await(spare.coordination.recovery().recover());
            platform.pass(A_WHILE);
            platform.crash(voters.subList(2, 3));
            platform.pass(A_WHILE);

            platform.await(spare.coordination.recovery().recover());

            assertThat(read(platform, spare)).hasSize(900_000);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5})
    void aGroupOutlivesAClaimantThatIsLostBeforeItsFirstBackup(int seconds) {
        try (Platform platform = withLease()) {
            List<Instance> voters = threeVoters(platform);
            Instance spare = platform.start(1).get(0);
            platform.pass(A_WHILE);
            write(platform, spare, "kept");
            platform.cutOff(List.of(spare), true);
            platform.await(voters.get(0).coordination.kv().put("only", "on voters"));
            platform.pass(Duration.ofSeconds(1));
            platform.crash(voters.subList(0, 2));
            platform.cutOff(List.of(spare), false);
            platform.await(
                    "it has claimed",
                    () -> !ArbiterTest.status(voters.get(2)).loss().isEmpty());

            platform.pass(Duration.ofSeconds(seconds));
            platform.crash(voters.subList(2, 3));
            platform.pass(RECOVERY);

            assertThat(read(platform, spare)).isEqualTo("kept");
        }
    }

    /** A copy takes no time, so its line in the log gives the moment. */
    @Test
    void aRecoveryIsRefusedIfTheBestLogOfAGroupDoesNotArrive() {
        Logger logger = (Logger) LoggerFactory.getLogger("io.murmuration.consensus.internal.recovery.LogFetch");
        Replicated<String, String> copied = Replicated.of("copied", Memo::new, Memo.REPLICATED.codec());
        try (Platform platform = new Platform("transient = on\nexpect = 1")) {
            List<Instance> voters = threeVoters(platform);
            Instance spare = platform.start(1).get(0);
            platform.await(spare.coordination.run(copied).apply("kept"));
            platform.pass(A_WHILE);
            platform.crash(voters.subList(0, 2));
            platform.pass(A_WHILE);
            ListAppender<ILoggingEvent> cut = new ListAppender<>() {
                @Override
                protected void append(ILoggingEvent line) {
                    if (line.getFormattedMessage().startsWith("copying a log: group=copied")) {
                        logger.detachAppender(this);
                        platform.cutOff(List.of(spare), true);
                    }
                }
            };
            cut.start();
            logger.addAppender(cut);
            logger.setLevel(Level.INFO);
            Coordination survivor = voters.get(2).coordination;

            assertThatThrownBy(() -> platform.await(survivor.recovery().recover()))
                    .hasMessageContaining("group 'copied' needs the log of " + spare.name());
            platform.cutOff(List.of(spare), false);
            platform.pass(RECOVERY);
            platform.await(survivor.recovery().recover());

            assertThat(platform.await(survivor.run(copied).ask("", ReadMode.LINEARIZABLE)))
                    .isEqualTo("kept");
        } finally {
            logger.setLevel(null);
        }
    }

    @Test
    void aGroupGoesOnAfterARecoveryThatHasFailed() {
        try (Platform platform = new Platform("transient = on\nexpect = 1")) {
            List<Instance> voters = threeVoters(platform);
            Instance spare = platform.start(1).get(0);
            ReplicatedGroup<String, String> group = spare.coordination.run(Memo.REPLICATED);
            platform.await(group.apply("kept"));
            platform.pass(A_WHILE);
            platform.crash(voters.subList(0, 2));
            platform.pass(A_WHILE);
            Instance survivor = voters.get(2);
            survivor.disk.fill();

            assertThatThrownBy(() ->
                            platform.await(survivor.coordination.recovery().recover()))
                    .hasMessageContaining("could not recover its log");
            assertThat(platform.await(spare.coordination.stats()).replicas()).hasSize(1);
            survivor.disk.free();
            voters.subList(0, 2).forEach(platform::restart);
            platform.pass(RECOVERY);

            assertThat(platform.await(group.ask("", ReadMode.LINEARIZABLE))).isEqualTo("kept");
        }
    }

    @Test
    void aGroupStartsWhenAReadThatHasHungReleasesItsLog() throws Exception {
        try (Platform platform = withLease()) {
            Instance first = platform.start(1).get(0);
            write(platform, first, "kept");
            platform.crash(List.of(first));
            Instance again = platform.restart(first);
            try (MemoryDisk log = ReadErrors.logOf(again.disk, "memo")) {
                assertThat(log.lock("lock")).isTrue();
                again.coordination.run(Memo.REPLICATED);
                platform.await("it says why it waits", () -> {
                    // In memory, a refused opening releases the lock of any holder.
                    log.lock("lock");
                    return again.waiting.contains("an earlier read has not ended");
                });
            }

            assertThat(platform.await(again.coordination.ask(Memo.REPLICATED).ask("", ReadMode.LINEARIZABLE)))
                    .isEqualTo("kept");
            platform.await("it is ready", () -> again.waiting.isEmpty());
        }
    }

    @Test
    void anEmptyInstanceGivesASurvivorTimeToReadItsStore() throws Exception {
        try (Platform platform = withLease()) {
            List<Instance> voters = threeVoters(platform);
            Instance survivor = voters.get(2);
            platform.pass(A_WHILE);
            platform.await(survivor.coordination.kv().put("only", "on voters"));
            platform.pass(A_WHILE);
            Runnable repair = ReadErrors.in(survivor.disk, Coordination.STORE);
            platform.crash(voters.subList(0, 2));
            platform.pass(RECOVERY);
            Instance empty = platform.launch(1, "").get(0);
            // It first waits for the lease of 30 s.
            platform.pass(Duration.ofSeconds(45));

            repair.run();
            platform.pass(RECOVERY);

            assertThat(platform.await(empty.coordination.kv().get("only"))).isPresent();
        }
    }

    @Test
    void aNewcomerWaitsForAReplicaThatIsClosedForItsClaim() throws Exception {
        try (Platform platform =
                new Platform("transient = on\nexpect = 1\narbiter { lease = 6 s, wait-for-voters = 3 s, url = \""
                        + folder + "\" }")) {
            List<Instance> voters = threeVoters(platform);
            Instance spare = platform.start(1).get(0);
            write(platform, spare, "kept");
            platform.pass(A_WHILE);
            ReadErrors.in(spare.disk, "memo");
            platform.crash(voters.subList(0, 2));
            platform.await("it claims", () -> voters.get(2).waiting.contains("this node founds a cluster"));
            // The claim waits 30 s for a node that has answered before.
            platform.pass(Duration.ofSeconds(3));
            platform.crash(List.of(spare));

            Instance empty = platform.launch(1, "").get(0);

            platform.await("it waits", () -> empty.waiting.contains("waits for a more advanced replica"));
        }
    }

    @Test
    void aClaimReadsABackupAgainThatHasTheOnlyStateOfAGroup() throws IOException {
        try (Platform platform =
                new Platform("transient = on\nexpect = 1\nbackup.every = 10 s\narbiter.url = \"" + folder + "\"")) {
            List<Instance> voters = threeVoters(platform);
            write(platform, voters.get(0), "kept");
            platform.pass(RECOVERY);
            platform.crash(voters.subList(0, 2));
            Map<Path, byte[]> backups = new TreeMap<>();
            try (Stream<Path> files = Files.list(folder)) {
                for (Path each : files.filter(file -> file.toString().endsWith(".backup"))
                        .toList()) {
                    backups.put(each, Files.readAllBytes(each));
                    Files.write(each, new byte[0]);
                }
            }
            platform.pass(Duration.ofSeconds(38));

            for (Map.Entry<Path, byte[]> each : backups.entrySet()) {
                Files.write(each.getKey(), each.getValue());
            }
            platform.pass(RECOVERY);

            assertThat(read(platform, voters.get(2))).isEqualTo("kept");
        }
    }

    /** No backup knows of the group, so the second instance would found it again. */
    @Test
    void aDamagedLogOfTheStoreCostsNoGroup() {
        try (Platform platform = withLease()) {
            Instance first = platform.start(1).get(0);
            platform.pass(A_WHILE);
            write(platform, first, "kept");
            platform.crash(List.of(first));
            MemoryDirectory disk = first.disk.afterCrash();
            disk.damage(Coordination.STORE);

            platform.restart(first, disk);
            platform.pass(RECOVERY);
            Instance second = platform.start(1).get(0);
            assertThat(platform.await(GroupBootstrap.founded(second.coordination.kv())))
                    .containsExactly("memo");
            second.coordination.run(Memo.REPLICATED);
            platform.pass(RECOVERY);

            assertThat(read(platform, second)).isEqualTo("kept");
        }
    }

    @Test
    void aGroupThatIsCutOffWhileItsStoreEndsContinuesFromItsLog() {
        try (Platform platform = withLease()) {
            List<Instance> voters = threeVoters(platform);
            Instance spare = platform.start(1).get(0);
            write(platform, spare, "kept");
            platform.cutOff(List.of(spare), true);
            platform.pass(A_WHILE.multipliedBy(2));

            platform.stop(voters);
            platform.pass(RECOVERY);

            assertThat(read(platform, spare)).isEqualTo("kept");
        }
    }

    @Test
    void theLastBackupOfAFollowerHasWhatItHadNotApplied() throws IOException {
        try (Platform platform = withLease()) {
            List<Instance> voters = threeVoters(platform);
            Instance leader = voters.get(0);
            platform.await(leader.coordination.kv().put("first", "write"));
            platform.pass(A_WHILE);

            // To the followers, this looks like a write whose commit they have not heard of.
            platform.deafen(leader);
            leader.coordination.kv().put("last", "write");
            platform.pass(Duration.ofMillis(100));
            voters.forEach(each -> platform.cutOff(List.of(each), true));
            platform.crash(List.of(leader));
            platform.stop(voters.subList(1, 3));
            try (Stream<Path> files = Files.list(folder)) {
                Path last = files.filter(each -> each.toString().endsWith(".backup"))
                        .max(Path::compareTo)
                        .orElseThrow();
                long shown = LatestBackup.describe(() -> Files.newInputStream(last))
                        .groups()
                        .get(0)
                        .index();
                assertThat(shown).isGreaterThan(Long.parseLong(last.toString().replaceAll(".*[.]i|[.]backup", "")));
            }

            Instance next = platform.start(1).get(0);
            assertThat(platform.await(next.coordination.kv().get("last"))).isPresent();
        }
    }
}
