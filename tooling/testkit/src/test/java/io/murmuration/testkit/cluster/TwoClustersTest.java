package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.consensus.Backup;
import io.murmuration.consensus.ClusterRecovery;
import io.murmuration.consensus.log.MemoryDirectory;
import io.murmuration.consensus.log.NodeDirectory;
import io.murmuration.testkit.cluster.Platform.Instance;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node founds, recovers or restores a cluster while nodes of another one exist. */
@Tag("cluster")
@Tag("slow")
class TwoClustersTest {

    private static final Duration A_WHILE = Duration.ofSeconds(20);
    private static final String ONE_FOUNDER = "expect = 1, initial-members = [node-1], autopilot.voters = 3";
    private static final String TRANSIENT = "transient = on, expect = 1";

    private static long put(Platform platform, Instance at) {
        return platform.await(at.coordination.kv().put("key", "value"));
    }

    private static boolean hasKey(Platform platform, Instance at) {
        return platform.await(at.coordination.kv().get("key")).isPresent();
    }

    private static List<Instance> grown(Platform platform) {
        List<Instance> all = platform.start(3);
        platform.await("all vote", () -> platform.voters().size() == 3);
        put(platform, all.get(0));
        return all;
    }

    /** Starts the first node with an empty disk. It reaches no other one for that time. */
    private static Instance emptied(Platform platform, List<Instance> all, Duration silence) {
        Instance first = all.get(0);
        platform.crash(List.of(first));
        platform.cutOff(List.of(first), true);
        Instance again = platform.restart(first, new MemoryDirectory(first.name()));
        platform.pass(silence);
        platform.cutOff(List.of(first), false);
        platform.pass(A_WHILE.multipliedBy(2));
        return again;
    }

    @Test
    void anEmptiedFounderJoinsIfItsSeedsAreSilentForSomeSeconds() {
        try (Platform platform = new Platform(ONE_FOUNDER)) {
            Instance again = emptied(platform, grown(platform), Duration.ofSeconds(5));

            assertThat(hasKey(platform, again)).isTrue();
        }
    }

    @Test
    void aSecondClusterOfAnEmptiedFounderStopsWhenItSeesTheFirst() {
        try (Platform platform = new Platform(ONE_FOUNDER)) {
            List<Instance> all = grown(platform);

            Instance again = emptied(platform, all, A_WHILE);

            assertThatThrownBy(() -> hasKey(platform, again)).hasMessageContaining("serves no more");
            assertThat(again.waiting).contains("raft reset");
            put(platform, all.get(1));
            platform.crash(List.of(again));
            assertThat(hasKey(platform, platform.restart(again, new MemoryDirectory(again.name()))))
                    .isTrue();
        }
    }

    @Test
    void aLeftoverWithoutMajorityDoesNotStopANewClusterOfItsFounder() {
        try (Platform platform = new Platform(ONE_FOUNDER)) {
            List<Instance> all = grown(platform);
            platform.crash(all);
            Instance again = platform.restart(all.get(0), new MemoryDirectory("node-1"));
            put(platform, again);

            platform.restart(all.get(2));
            platform.pass(A_WHILE);

            put(platform, again);
        }
    }

    @Test
    void separateClustersThatMeetBothGoOn() {
        try (Platform platform = new Platform(ONE_FOUNDER)) {
            List<Instance> all = grown(platform);
            platform.cutFromNext(all, 1);
            Instance other = platform.start(1, "murmuration.consensus.initial-members = [node-4]")
                    .get(0);

            platform.cutOff(List.of(other), false);
            platform.pass(A_WHILE.multipliedBy(2));

            assertThat(other.waiting).contains("never merged");
            assertThat(hasKey(platform, other)).isFalse();
            assertThat(hasKey(platform, all.get(0))).isTrue();
        }
    }

    @Test
    void aSecondClusterAlsoStopsIfTheFirstHasReplacedItsFounder() {
        try (Platform platform = new Platform(ONE_FOUNDER)) {
            List<Instance> all = grown(platform);
            platform.start(1);
            platform.crash(all.subList(0, 1));
            platform.pass(A_WHILE);
            long replica = platform.status().replicas().stream()
                    .filter(each -> each.address().node().equals("node-1"))
                    .mapToLong(each -> each.address().replica())
                    .sum();
            platform.await(all.get(1).coordination.admin().remove(replica));
            assertThat(platform.voters()).doesNotContain("node-1");

            Instance again = emptied(platform, all, A_WHILE);

            assertThat(again.waiting).contains("serves no more");
        }
    }

    private static MemoryDirectory restored(Platform platform, Instance from, String name) throws IOException {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        platform.await(from.coordination.backup()).writeTo(file);
        MemoryDirectory disk = new MemoryDirectory(name);
        try (NodeDirectory directory = disk.open()) {
            Backup.restore(new ByteArrayInputStream(file.toByteArray()), directory);
        }
        return disk;
    }

    @Test
    void aTrialRestoreWithTheSameSettingsDoesNotStopTheOriginal() throws IOException {
        try (Platform platform = new Platform(ONE_FOUNDER)) {
            Instance original = platform.start(1).get(0);
            put(platform, original);

            Instance trial = platform.launch(restored(platform, original, "node-2"));
            platform.pass(A_WHILE);

            put(platform, original);
            assertThat(hasKey(platform, trial)).isTrue();
        }
    }

    @Test
    void aTrialOnARecoveredCopyDoesNotStopTheOriginal() {
        try (Platform platform = new Platform(ONE_FOUNDER)) {
            Instance original = platform.start(1).get(0);
            put(platform, original);
            MemoryDirectory copy = original.disk.afterCrash();
            copy.adopt("node-2");
            try (NodeDirectory directory = copy.open()) {
                ClusterRecovery.recover(directory);
            }

            Instance trial = platform.launch(copy);
            platform.pass(A_WHILE);

            put(platform, original);
            assertThat(hasKey(platform, trial)).isTrue();
        }
    }

    /** Returns the settings of a fixed list of seeds. */
    private static String seeds(int... numbers) {
        return IntStream.of(numbers)
                .mapToObj(number -> "\"" + Links.address(number) + "\"")
                .collect(Collectors.joining(
                        ", ", "murmuration.membership { discovery.method = config, seeds = [", "] }"));
    }

    /** Returns two crashed instances. The second has founded its cluster later, and has no key. */
    private static List<Instance> olderAndNewer(Platform platform) {
        Instance older = platform.start(1, seeds(1)).get(0);
        put(platform, older);
        platform.crash(List.of(older));
        Instance newer = platform.start(1, seeds(2)).get(0);
        platform.crash(List.of(newer));
        return List.of(older, newer);
    }

    /** Restarts an instance that lists the first two, and lets it serve without the other. */
    private static Instance presuming(Platform platform, Instance crashed) {
        Instance again = platform.restart(crashed, seeds(1, 2));
        platform.pass(A_WHILE);
        assertThat(again.waiting).isEmpty();
        return again;
    }

    @Test
    void anOlderInstanceThatServedBehindAPartitionJoinsTheCurrentCluster() {
        try (Platform platform = new Platform(TRANSIENT)) {
            List<Instance> both = olderAndNewer(platform);
            Instance current = platform.restart(both.get(1), seeds(2));
            platform.cutOff(List.of(current), true);
            Instance older = presuming(platform, both.get(0));

            platform.cutOff(List.of(current), false);
            platform.pass(A_WHILE.multipliedBy(2));

            assertThat(hasKey(platform, older)).isFalse();
            platform.crash(List.of(current));
            assertThat(hasKey(platform, presuming(platform, current))).isFalse();
        }
    }

    @Test
    void anOlderInstanceThatReturnsDoesNotStopOneThatServesWithSilentSeeds() {
        try (Platform platform = new Platform(TRANSIENT)) {
            List<Instance> both = olderAndNewer(platform);
            Instance current = presuming(platform, both.get(1));

            Instance older = platform.restart(both.get(0), seeds(1, 2));
            platform.pass(A_WHILE.multipliedBy(2));

            assertThat(hasKey(platform, current)).isFalse();
            assertThat(older.waiting).contains("Stop the instances of the older cluster");
        }
    }

    @Test
    void twoThatServedWithSilentSeedsKeepTheirFilesAndWaitUntilOneIsStopped() {
        try (Platform platform = new Platform(TRANSIENT)) {
            List<Instance> both = olderAndNewer(platform);
            Instance current = presuming(platform, both.get(1));
            platform.cutOff(List.of(current), true);
            Instance older = presuming(platform, both.get(0));

            platform.cutOff(List.of(current), false);
            platform.pass(A_WHILE.multipliedBy(2));

            for (Instance each : List.of(older, current)) {
                assertThatThrownBy(() -> put(platform, each)).hasMessageContaining("Stop the instances");
            }
            platform.crash(List.of(older));
            platform.await("it serves again", () -> current.waiting.isEmpty());
            assertThat(hasKey(platform, current)).isFalse();
        }
    }

    @Test
    void aClusterWithSilentSeedsTakesNewcomersAndOutlastsATrialRestore() throws IOException {
        try (Platform platform = new Platform(TRANSIENT)) {
            Instance original = presuming(platform, olderAndNewer(platform).get(1));
            Instance newcomer = platform.start(1, seeds(1, 2)).get(0);
            MemoryDirectory disk = restored(platform, original, "node-4");
            put(platform, newcomer);

            platform.listed.add(Links.address(4));
            Instance trial = platform.launch(disk);
            platform.pass(A_WHILE);

            assertThat(hasKey(platform, trial)).isFalse();
            assertThat(hasKey(platform, original)).isTrue();
        }
    }

    @Test
    void clientsThatOutliveARestoreAdviseARestartAndNoRecovery() throws IOException {
        try (Platform platform = new Platform("expect = 1")) {
            Instance server = platform.start(1).get(0);
            String client = "murmuration.consensus.role = client\n";
            Instance member = platform.launch(1, client).get(0);
            String address = platform.await(server.coordination.admin().status())
                    .replicas()
                    .get(0)
                    .address()
                    .endpoint();
            Instance outside = platform.launch(
                            1, client + "murmuration.consensus.client.addresses = [\"" + address + "\"]")
                    .get(0);
            put(platform, member);
            put(platform, outside);
            platform.pass(A_WHILE);
            MemoryDirectory disk = restored(platform, server, server.name());
            platform.crash(List.of(server));

            platform.restart(server, disk);
            platform.pass(A_WHILE);

            for (Instance each : List.of(member, outside)) {
                assertThatThrownBy(() -> put(platform, each))
                        .hasMessageContaining("restart this node")
                        .hasMessageNotContaining("recover --force");
            }
        }
    }

    @Test
    void theOnlyTransientInstanceOfAFixedListOfSeedsServesAgainAfterACrash() {
        try (Cluster cluster =
                Cluster.start(new ClusterSettings(3, 1, "murmuration.consensus { transient = on, expect = 1 }"))) {
            Node last = cluster.node(1);
            cluster.await(last.coordination().kv().put("key", "value"));
            cluster.faults().leave(cluster.node(3));
            cluster.faults().leave(cluster.node(2));
            cluster.faults().crash(last);

            cluster.faults().restart(last);
            cluster.time().advance(A_WHILE);

            assertThat(cluster.await(last.coordination().kv().get("key"))).isPresent();
        }
    }
}
