package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.CoordinatedShutdown;
import io.murmuration.consensus.CoordinationEvent;
import io.murmuration.consensus.ReplicatedGroup;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.consensus.internal.node.LocalTree;
import io.murmuration.consensus.log.MemoryDirectory;
import io.murmuration.membership.Membership;
import io.murmuration.membership.member.Address;
import io.murmuration.testkit.cluster.Platform.Instance;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Instances that never come back. */
@Tag("cluster")
@Tag("slow")
class TransientTest {

    private static final Duration A_WHILE = Duration.ofSeconds(20);

    @TempDir
    Path backups;

    private Platform withBackups(String more) {
        return new Platform("transient = on\nbackup.dir = \"" + backups + "\"\n" + more);
    }

    private static Instance newest(Platform platform) {
        return platform.running.get(platform.running.size() - 1);
    }

    private static long put(Platform platform, String value) {
        return platform.await(newest(platform).coordination.kv().put("key", value));
    }

    private static String read(Platform platform) {
        return platform.await(newest(platform).coordination.kv().get("key"))
                .map(found -> found.value().utf8())
                .orElse("nothing");
    }

    private List<Path> files(String end) throws IOException {
        try (Stream<Path> all = Files.list(backups)) {
            return all.filter(file -> file.toString().endsWith(end)).sorted().toList();
        }
    }

    @Test
    void theStoreOutlivesScalingToOneToThreeToZeroAndToOne() throws IOException {
        try (Platform platform = withBackups("expect = 1")) {
            platform.start(1);
            put(platform, "one");
            platform.start(2);
            platform.await("three vote", () -> platform.voters().size() == 3);
            long before = put(platform, "three");

            assertThat(platform.stop(platform.running)).isLessThan(Duration.ofSeconds(5));
            assertThat(files(".final")).hasSize(1);
            platform.start(1);

            assertThat(files(".final")).isEmpty();
            assertThat(read(platform)).isEqualTo("three");
            assertThat(put(platform, "again")).isGreaterThan(before);
        }
    }

    @Test
    void theLastBackupIsWrittenEvenIfTheOtherPhasesOfTheShutdownRunOutOfTime() {
        try (Platform platform = withBackups("")) {
            List<Instance> all = platform.start(3, """
                    akka.coordinated-shutdown.phases {
                      murmuration-workers-stop.timeout = 1 ms
                      before-cluster-shutdown.timeout = 1 ms
                      cluster-leave.timeout = 1 ms
                      cluster-shutdown.timeout = 1 ms
                      before-actor-system-terminate.timeout = 1 ms
                    }
                    """);
            platform.pass(A_WHILE);
            put(platform, "after the scheduled backup");
            platform.pass(Duration.ofSeconds(1));
            // The shutdown hook holds the process for this long.
            assertThat(CoordinatedShutdown.get(all.get(2).process.system())
                            .totalTimeout()
                            .toHours())
                    .isGreaterThan(24);

            // Without a majority, the steps before the backup take seconds.
            platform.crash(all.subList(0, 2));
            platform.stop(platform.running);
            platform.start(3);

            assertThat(read(platform)).isEqualTo("after the scheduled backup");
        }
    }

    @Test
    void aRestartedInstanceIsNotTakenForAClientThatIsReady() {
        try (Platform platform = new Platform("transient = on")) {
            List<Instance> all = platform.start(3);
            platform.crash(all.subList(0, 1));
            Instance again = platform.restart(all.get(0));

            platform.awaitExactly(again.joined::isDone);
            assertThat(again.waiting).contains("continues from its files");

            platform.await("it is ready", () -> again.waiting.isEmpty());
        }
    }

    @Test
    void manyThatStartTogetherFoundOneClusterInWhichFiveHoldAReplica() {
        try (Platform platform = new Platform("transient = on")) {
            List<Instance> all = platform.start(9);
            platform.pass(A_WHILE);
            put(platform, "kept");

            assertThat(all)
                    .extracting(
                            each -> platform.await(each.coordination.start()).clusterId())
                    .containsOnly(platform.status().clusterId());
            assertThat(platform.voters()).hasSize(3);
            assertThat(platform.holders()).hasSize(5);

            platform.stop(platform.holders());

            assertThat(read(platform)).isEqualTo("kept");
            assertThat(platform.voters()).hasSize(3).allMatch(name -> platform.running.contains(platform.named(name)));
        }
    }

    @Test
    void instancesWithAPortForZooKeeperTakeAndKeepAReplica() {
        try (Platform platform = new Platform("transient = on")) {
            List<Instance> all = platform.start(8);
            platform.pass(A_WHILE);
            List<Instance> holders = platform.holders();
            assertThat(holders).hasSize(5);

            all.forEach(each -> LocalTree.get(each.process.system()).want());
            platform.await("all have one", () -> platform.holders().size() == 8);
            platform.pass(A_WHILE.multipliedBy(2));
            assertThat(platform.holders()).hasSize(8);
            assertThat(platform.voters()).hasSize(3);

            // Spring says so long before it closes the port.
            all.get(0).coordination.beginToLeave();
            platform.pass(A_WHILE);
            assertThat(all)
                    .allMatch(each ->
                            LocalTree.get(each.process.system()).whyNotServing().isEmpty());

            platform.stop(all.subList(0, 1));
            assertThat(platform.status().replicas()).hasSize(7);
        }
    }

    @Test
    void aHeapThatDoesNotHoldTheStoreIsTheReasonOfThePort() {
        outgrow("transient = on");
        outgrow("transient = off");
    }

    private static void outgrow(String kind) {
        try (Platform platform = new Platform(kind + "\nexpect = 1\nautopilot.voters = 1")) {
            Instance voter = platform.start(1).get(0);
            Instance small =
                    platform.launch(1, "murmuration.consensus.heap = 32 MiB").get(0);
            LocalTree tree = LocalTree.get(small.process.system());
            tree.want();
            platform.await("it serves", () -> tree.whyNotServing().isEmpty());

            for (int key = 0; key < 40; key++) {
                platform.await(voter.coordination.kv().put("key" + key, "x".repeat(400_000)));
            }
            platform.pass(A_WHILE);

            assertThat(tree.whyNotServing()).contains("the heap of this node holds", "murmuration.consensus.heap");
        }
    }

    @Test
    void anInstanceWhoseNameWasTakenWhileItWasPausedStopsAndStaysOut() {
        supersede("transient = on");
        supersede("transient = off");
    }

    private static void supersede(String kind) {
        try (Platform platform = new Platform(kind)) {
            List<Instance> first = platform.start(3);
            Instance former = first.get(0);
            List<CoordinationEvent> told = new CopyOnWriteArrayList<>();
            former.coordination.listen(told::add, Runnable::run);
            platform.pause(former, A_WHILE.multipliedBy(2), first.get(1));
            Instance twin = platform.start(1, "murmuration.membership.name = " + former.name())
                    .get(0);
            platform.pass(A_WHILE.multipliedBy(4));

            long index = platform.status().lastIndex();
            platform.pass(A_WHILE);

            assertThat(platform.status().lastIndex())
                    .as("no replica replaces another")
                    .isEqualTo(index);
            assertThat(platform.status().replicas())
                    .hasSize(3)
                    .extracting(each -> each.address().replica())
                    .contains(platform.await(twin.coordination.start()).replicaId());
            assertThat(told)
                    .filteredOn(CoordinationEvent.Stopped.class::isInstance)
                    .anyMatch(each -> each.toString().contains("a newer process uses this node's name"));
            assertThat(former.coordination.isStopping()).isTrue();
        }
    }

    @Test
    void replicasMoveToZonesThatComeLater() {
        try (Platform platform = new Platform("transient = on")) {
            List<Instance> a = platform.start(5, "murmuration.membership.tags.zone = a");
            List<Instance> b = platform.start(2, "murmuration.membership.tags.zone = b");
            List<Instance> c = platform.start(2, "murmuration.membership.tags.zone = c");
            platform.pass(Duration.ofSeconds(90));

            List<Instance> holders = platform.holders();
            assertThat(holders).hasSize(5);
            for (List<Instance> zone : List.of(a, b, c)) {
                assertThat(zone).filteredOn(holders::contains).hasSizeBetween(1, 2);
                assertThat(zone)
                        .filteredOn(each -> platform.voters().contains(each.name()))
                        .hasSize(1);
            }
        }
    }

    @Test
    void aWatchGoesOnWhenItsInstanceGivesItsReplicaUp() {
        try (Platform platform = new Platform("transient = on")) {
            List<Instance> first = platform.start(5, "murmuration.membership.tags.zone = a");
            platform.pass(A_WHILE);
            List<WatchEvent> events = new CopyOnWriteArrayList<>();
            first.forEach(
                    each -> each.coordination.kv().watch(WatchSpec.of(KeyRange.single(Bytes.of("key"))), events::add));
            platform.start(2, "murmuration.membership.tags.zone = b");
            platform.await("one has given up", () -> !platform.holders().containsAll(first));
            platform.pass(A_WHILE);

            put(platform, "seen");
            platform.pass(Duration.ofSeconds(1));

            assertThat(events).filteredOn(WatchEvent.Changed.class::isInstance).hasSize(5);
        }
    }

    @Test
    void aCrashNeverLowersTheNumberOfVotersButStopsDo() {
        try (Platform platform = new Platform("transient = on")) {
            platform.start(3);
            put(platform, "kept");
            platform.crash(platform.running.subList(0, 1));
            platform.pass(A_WHILE);
            assertThat(platform.voters()).containsExactly("node-1", "node-2", "node-3");

            platform.start(1);
            platform.pass(Duration.ofSeconds(3));
            assertThat(platform.voters()).containsExactly("node-2", "node-3", "node-4");

            platform.crash(platform.running.subList(0, 1));
            platform.pass(A_WHILE);
            platform.stop(platform.running.subList(0, 1));
            assertThat(platform.voters()).containsExactly("node-4");
            assertThat(read(platform)).isEqualTo("kept");
        }
    }

    /** The order of the replicas follows from their random ids. */
    @RepeatedTest(5)
    void instancesLeaveForGoodAlsoWhileTheAutopilotIsPaused() {
        try (Platform platform = new Platform("transient = on")) {
            platform.start(3);
            platform.await(newest(platform).coordination.admin().pauseAutopilot("disks"));
            put(platform, "kept");
            Instance next = platform.start(1).get(0);

            platform.stop(platform.running.subList(0, 3));

            assertThat(platform.voters()).containsExactly(next.name());
            assertThat(read(platform)).isEqualTo("kept");
        }
    }

    @Test
    void foundersWaitForEveryAddressOfTheSeedsAndNameIt() {
        try (Platform platform = new Platform("transient = on")) {
            Address silent = Links.address(99);
            platform.listed.add(silent);
            List<Instance> all = platform.launch(3, "");
            platform.pass(A_WHILE);
            assertThat(all).allMatch(each -> !each.joined.isDone() && each.waiting.contains(silent.toString()));

            platform.listed.remove(silent);
            platform.listed.remove(Links.address(1));
            platform.pass(A_WHILE);
            assertThat(all).noneMatch(each -> each.joined.isDone());
            assertThat(all.get(0).waiting).contains("the seeds do not list this node's address");

            platform.listed.add(Links.address(1));
            all.forEach(each -> platform.await(each.joined));
            assertThat(platform.voters()).hasSize(3);
        }
    }

    @Test
    void aNewInstanceOnAFullDiskBeginsWhenThereIsSpace() {
        try (Platform platform = new Platform("transient = on\nexpect = 1")) {
            platform.listed.add(Links.address(99));
            Instance first = platform.launch(1, "").get(0);
            platform.pass(Duration.ofSeconds(1));
            first.disk.fill();
            platform.listed.remove(Links.address(99));
            platform.pass(A_WHILE);
            assertThat(first.joined).isCompletedExceptionally();

            first.disk.free();
            platform.pass(A_WHILE);

            put(platform, "written");
        }
    }

    @Test
    void seedsThatListNobodyFoundNothing() {
        try (Platform platform = new Platform("transient = on\nexpect = 1")) {
            Instance alone = platform.launch(1, "").get(0);
            platform.listed.clear();
            platform.pass(A_WHILE);
            assertThat(alone.joined).isNotDone();

            platform.listed.add(Links.address(1));
            platform.await(alone.joined);
        }
    }

    @Test
    void clientsThatHaveKnownAClusterFoundNoOther() {
        try (Platform platform = new Platform("transient = on")) {
            platform.start(8);
            platform.pass(A_WHILE);
            String cluster = Long.toHexString(platform.status().clusterId());

            platform.crash(platform.holders());
            List<Instance> clients = List.copyOf(platform.running);
            platform.pass(A_WHILE);
            List<Instance> next = platform.launch(3, "");
            platform.pass(A_WHILE);
            assertThat(next).allMatch(each -> !each.joined.isDone() && each.waiting.contains(cluster));

            platform.stop(clients);
            next.forEach(each -> platform.await(each.joined));
            assertThat(read(platform)).isEqualTo("nothing");
        }
    }

    @Test
    void aClientFollowsIntoTheNextClusterAfterTheLastVoterHasEndedItsOwn() {
        try (Platform platform = withBackups("expect = 1")) {
            List<Instance> voter = platform.start(1);
            Instance client =
                    platform.start(1, "murmuration.membership.tags.voter = no").get(0);
            put(platform, "kept");

            platform.stop(voter);
            platform.start(1);

            assertThat(platform.await(client.coordination.kv().get("key"))).isPresent();
        }
    }

    @Test
    void aDamagedBackupStopsTheFoundingUntilItIsRepaired() throws IOException {
        try (Platform platform = withBackups("expect = 1")) {
            platform.start(1);
            put(platform, "kept");
            platform.stop(platform.running);
            Path last = Path.of(files(".final").get(0).toString().replace(".final", ".backup"));
            byte[] whole = Files.readAllBytes(last);
            Files.write(last, new byte[whole.length]);

            Instance next = platform.launch(1, "").get(0);
            platform.pass(A_WHILE);
            assertThat(next.joined).isNotDone();
            assertThat(next.waiting)
                    .contains("no cluster is founded", last.getFileName().toString());

            Files.write(last, whole);
            assertThat(read(platform)).isEqualTo("kept");
        }
    }

    @Test
    void backupsThatAreMissingStopTheFoundingUntilTheyAreBack(@TempDir Path away) throws IOException {
        try (Platform platform = withBackups("expect = 1")) {
            platform.start(1);
            put(platform, "kept");
            platform.stop(platform.running);
            List<Path> backups = files(".backup");
            for (Path each : backups) {
                Files.move(each, away.resolve(each.getFileName()));
            }

            Instance next = platform.launch(1, "").get(0);
            platform.pass(A_WHILE);
            assertThat(next.joined).isNotDone();
            assertThat(next.waiting).contains("is missing, and there is no other");

            for (Path each : backups) {
                Files.move(away.resolve(each.getFileName()), each);
            }
            assertThat(read(platform)).isEqualTo("kept");
        }
    }

    @Test
    void afterACrashOfAllTheBackupOfTheLastMinuteCounts() {
        try (Platform platform = withBackups("")) {
            platform.start(3);
            put(platform, "saved");
            platform.pass(Duration.ofSeconds(65));
            long lost = put(platform, "lost");

            platform.crash(platform.running);
            platform.start(3);

            assertThat(read(platform)).isEqualTo("saved");
            assertThat(put(platform, "next")).isGreaterThan(lost);
        }
    }

    @Test
    void aGroupOfTheApplicationMovesWithTheStore() {
        try (Platform platform = withBackups("")) {
            platform.atStart = each -> each.coordination.run(Memo.REPLICATED);
            platform.start(3);
            platform.await(memo(platform).apply("kept"));

            platform.start(3);
            platform.stop(platform.running.subList(0, 3));
            for (int crash = 0; crash < 3; crash++) {
                platform.pass(A_WHILE);
                platform.crash(platform.running.subList(0, 1));
                platform.start(1);
            }
            platform.pass(A_WHILE);
            assertThat(platform.stop(platform.running)).isLessThan(Duration.ofSeconds(5));
            platform.start(3);

            assertThat(platform.await(memo(platform).ask("", ReadMode.LINEARIZABLE)))
                    .isEqualTo("kept");
        }
    }

    @Test
    void aCrashedInstanceDoesNotBringAFormerClusterBack() {
        try (Platform platform = withBackups("")) {
            Instance crashed = platform.start(3).get(0);
            platform.crash(List.of(crashed));
            put(platform, "after the crash");
            platform.pass(Duration.ofMillis(100));
            platform.stop(platform.running);

            Instance again = platform.restart(crashed);
            platform.start(2);

            assertThat(platform.await(again.coordination.kv().get("key"))).isPresent();
            assertThat(read(platform)).isEqualTo("after the crash");
        }
    }

    @Test
    void anOnlyVoterThatReturnsBesideItsSuccessorJoinsIt() {
        try (Platform platform = withBackups("expect = 1")) {
            Instance crashed = platform.start(1).get(0);
            platform.crash(List.of(crashed));
            platform.start(1);
            long cluster = platform.status().clusterId();

            Instance again = platform.restart(crashed);

            assertThat(platform.await(again.coordination.start()).clusterId()).isEqualTo(cluster);
        }
    }

    private static boolean writes(Platform platform, Instance at) {
        return platform.await(at.coordination.kv().put("key", "old").handle((revision, failure) -> failure == null));
    }

    @ParameterizedTest
    @CsvSource({"1", "3"})
    void withoutAnArbiterInstancesThatReturnNeverServeBesideTheirSuccessors(int expect) {
        try (Platform platform = new Platform("transient = on\nexpect = " + expect)) {
            List<Instance> crashed = platform.start(expect);
            platform.crash(crashed);
            List<Instance> next = platform.start(expect);
            long token = put(platform, "new");

            platform.cutOff(next, true);
            List<Instance> again = crashed.stream().map(platform::restart).toList();
            platform.pass(A_WHILE);
            assertThat(writes(platform, again.get(0))).isFalse();
            assertThat(again.get(0).waiting).contains("no newer cluster", "where no instance has answered");

            platform.cutOff(next, false);
            platform.await("they have joined", () -> again.stream().allMatch(each -> each.waiting.isEmpty()));
            assertThat(read(platform)).isEqualTo("new");
            assertThat(put(platform, "next")).isGreaterThan(token);
        }
    }

    @Test
    void withoutAnArbiterAnOnlyVoterThatReturnsServesWhenAllListedInstancesHaveJoinedIt() {
        try (Platform platform = new Platform("transient = on\nexpect = 1")) {
            Instance crashed = platform.start(1).get(0);
            put(platform, "kept");
            platform.crash(platform.running);
            platform.listed.add(Links.address(99));
            Instance again = platform.restart(crashed);
            platform.launch(1, "");
            platform.pass(A_WHILE);
            assertThat(writes(platform, again)).as("a newcomer proves nothing").isFalse();

            platform.listed.remove(Links.address(99));

            platform.await("it is ready", () -> again.waiting.isEmpty());
            assertThat(read(platform)).isEqualTo("kept");
        }
    }

    @Test
    void withoutAnArbiterAVoterThatReturnsToARunningClusterWaitsForNoSilentAddress() {
        try (Platform platform = new Platform("transient = on")) {
            List<Instance> all = platform.start(3);
            platform.listed.add(Links.address(99));
            platform.crash(all.subList(0, 1));

            Instance again = platform.restart(all.get(0));
            platform.await(again.joined);

            platform.await("it is ready", () -> again.waiting.isEmpty());
        }
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void aClientThatTheSeedsListHoldsUpNoFounding(boolean hasArbiter) {
        try (Platform platform = hasArbiter ? withBackups("") : new Platform("transient = on")) {
            Instance client =
                    platform.launch(1, "murmuration.consensus.role = client").get(0);

            platform.start(3);

            assertThat(writes(platform, client)).isTrue();
        }
    }

    @Test
    void aClientIsToldWhenTheQuorumIsLostAndRegained() {
        try (Platform platform = new Platform("transient = on")) {
            List<Instance> voters = platform.start(3);
            Instance client =
                    platform.start(1, "murmuration.consensus.role = client").get(0);
            List<CoordinationEvent> events = new CopyOnWriteArrayList<>();
            client.coordination.listen(events::add, Runnable::run);
            platform.crash(voters.subList(0, 1));
            platform.pass(A_WHILE);
            assertThat(events).noneMatch(CoordinationEvent.QuorumLost.class::isInstance);

            platform.crash(voters.subList(1, 2));
            platform.pass(A_WHILE);
            List<CoordinationEvent> late = new CopyOnWriteArrayList<>();
            client.coordination.listen(late::add, Runnable::run);
            platform.restart(voters.get(1));
            platform.pass(A_WHILE);

            for (List<CoordinationEvent> told : List.of(events, late)) {
                assertThat(told)
                        .filteredOn(each -> each.toString().startsWith("Quorum"))
                        .hasExactlyElementsOfTypes(
                                CoordinationEvent.QuorumLost.class, CoordinationEvent.QuorumRegained.class);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"on, true", "off, false"})
    void aClientWithAddressesFollowsOnlyTransientInstancesIntoTheNextCluster(String kind, boolean follows) {
        try (Platform platform = new Platform("expect = 1\ntransient = " + kind)) {
            Instance voter = platform.start(1).get(0);
            String address = platform.status().replicas().get(0).address().endpoint();
            Instance client = platform.launch(
                            1, "murmuration.consensus { role = client, client.addresses = \"" + address + "\" }")
                    .get(0);
            platform.listed.remove(Links.address(client.number));
            platform.await(client.coordination.start());

            platform.crash(List.of(voter));
            platform.restart(voter, new MemoryDirectory(voter.name()));
            platform.pass(A_WHILE);

            assertThat(writes(platform, client)).isEqualTo(follows);
        }
    }

    @Test
    void aMemberWhoseConsensusHasStoppedPublishesThatUntilItGoesOn() {
        try (Platform platform = new Platform("transient = on\nexpect = 1")) {
            Instance first = platform.start(1).get(0);
            Instance full = platform.launch(1, "").get(0);
            full.disk.fill();
            BooleanSupplier isShown = () -> Membership.get(first.process.system())
                    .view()
                    .member(full.name())
                    .flatMap(member -> member.endpoint("store"))
                    .equals(Optional.of("stopped"));
            platform.await("the other sees it", isShown);

            full.disk.free();
            platform.pass(A_WHILE);

            assertThat(isShown.getAsBoolean()).isFalse();
        }
    }

    @ParameterizedTest
    @CsvSource({"on", "off"})
    void aRecoveryContinuesFromABackupThatHasMoreThanTheReplica(String kind) {
        try (Platform platform =
                new Platform("transient = " + kind + "\nbackup { every = 1 minute, dir = \"" + backups + "\" }")) {
            platform.atStart = each -> each.coordination.run(Memo.REPLICATED);
            List<Instance> all = platform.start(3);
            platform.await(memo(platform).apply("old"));
            platform.pass(A_WHILE);
            Instance last = all.get(2);
            platform.cutOff(List.of(last), true);
            platform.pass(A_WHILE);
            platform.await(all.get(0).coordination.kv().put("key", "only in a backup"));
            platform.await(all.get(0).coordination.ask(Memo.REPLICATED).apply("new"));
            platform.pass(Duration.ofSeconds(70));
            platform.crash(all.subList(0, 2));
            platform.pass(A_WHILE);

            var done = platform.await(last.coordination.recovery().recover());
            platform.pass(A_WHILE);

            assertThat(read(platform)).isEqualTo("only in a backup");
            assertThat(platform.await(memo(platform).ask("", ReadMode.LINEARIZABLE)))
                    .isEqualTo("new");
            assertThat(done.toString()).contains(".backup");
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 2, 0", "1, 2, 3", "3, 3, 0"})
    void instancesThatStopWaitForOneThatIsPaused(int expect, int instances, int secondsBefore) {
        try (Platform platform = new Platform("transient = on\nexpect = " + expect)) {
            List<Instance> stopping = platform.start(instances - 1 + expect / 3).subList(0, instances - 1);
            Instance stays = expect == 1 ? platform.start(1).get(0) : newest(platform);
            put(platform, "kept");
            platform.pass(Duration.ofSeconds(2));
            Instance client =
                    platform.start(1, "murmuration.consensus.role = client").get(0);

            platform.pause(stays, Duration.ofSeconds(13), client);
            platform.pass(Duration.ofSeconds(secondsBefore));
            platform.stop(stopping);

            assertThat(platform.voters()).containsExactly(stays.name());
            assertThat(read(platform)).isEqualTo("kept");
        }
    }

    @Test
    void foundersThatStopAfterTheirAcceptanceLeaveNoClusterWithoutAMajority() {
        try (Platform platform = new Platform("transient = on")) {
            List<Instance> all = platform.launch(4, "");
            List<Instance> accepting = all.subList(1, 3);
            Instance witness = all.get(3);
            platform.awaitExactly(() -> all.stream().skip(1).allMatch(each -> each.waiting.contains("the proposal")));
            witness.process.pause();
            platform.awaitExactly(() -> accepting.stream().allMatch(each -> each.waiting.contains("has accepted")));
            platform.pause(all.get(0), Duration.ofMillis(500), witness);
            witness.process.resume();
            platform.pass(Duration.ofMillis(10));

            platform.stop(accepting);
            platform.start(1);

            platform.await("three vote", () -> platform.voters().size() == 3);
        }
    }

    @Test
    void aMemberThatIsOnlyAClientFollowsIntoTheNextCluster() {
        try (Platform platform = withBackups("expect = 1")) {
            List<Instance> voter = platform.start(1);
            put(platform, "kept");
            Instance client =
                    platform.start(1, "murmuration.consensus.role = client").get(0);
            platform.listed.remove(Links.address(client.number));

            platform.stop(voter);
            platform.start(1);

            platform.pass(Duration.ofSeconds(45));
            assertThat(platform.await(client.coordination.kv().get("key"))).isPresent();
        }
    }

    @Test
    void aLateListenerLearnsThatAnInstanceWhichHasJoinedStillWaits() {
        try (Platform platform = new Platform("transient = on")) {
            platform.crash(platform.start(3).subList(0, 2));
            Instance next = platform.launch(1, "").get(0);
            platform.await(next.joined);

            List<CoordinationEvent> events = new CopyOnWriteArrayList<>();
            next.coordination.listen(events::add, Runnable::run);
            platform.pass(Duration.ZERO);

            assertThat(events)
                    .hasExactlyElementsOfTypes(CoordinationEvent.Joined.class, CoordinationEvent.Waiting.class);
        }
    }

    private static ReplicatedGroup<String, String> memo(Platform platform) {
        return newest(platform).coordination.ask(Memo.REPLICATED);
    }
}
