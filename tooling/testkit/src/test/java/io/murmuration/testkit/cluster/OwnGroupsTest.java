package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.consensus.Backup;
import io.murmuration.consensus.ClusterRecovery;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.Replicated;
import io.murmuration.consensus.ReplicatedGroup;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.exchange.GroupStatus.ReplicaStatus;
import io.murmuration.consensus.log.MemoryDirectory;
import io.murmuration.consensus.log.NodeDirectory;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Groups of applications after the loss of a replica, in backups, and with a full store. */
@Tag("cluster")
class OwnGroupsTest {

    private static final String THREE_VOTE = "murmuration.consensus { autopilot.absence = 10 s,"
            + " expect = 3, initial-members = [node-1, node-2, node-3] }";

    static List<String> voters(Cluster cluster, ReplicatedGroup<?, ?> group) {
        GroupStatus status = cluster.await(group.admin().status());
        return status.replicas().stream()
                .filter(each -> !each.role().equals("learner") && each.active())
                .map(each -> each.address().node())
                .sorted()
                .toList();
    }

    private static long replicaOf(Cluster cluster, ReplicatedGroup<?, ?> group, Node node) {
        return cluster.await(group.admin().status()).replicas().stream()
                .map(ReplicaStatus::address)
                .filter(address -> address.node().equals(node.name()))
                .findFirst()
                .orElseThrow()
                .replica();
    }

    @Test
    void aReplicaWithADamagedLogIsReplaced() {
        try (Cluster cluster = Cluster.start(ClusterSettings.of(3))) {
            for (Node node : cluster.nodes()) {
                node.coordination().run(Memo.REPLICATED);
            }
            List<String> all = List.of("node-1", "node-2", "node-3");
            ReplicatedGroup<String, String> group =
                    cluster.node(1).coordination().ask(Memo.REPLICATED);
            cluster.await("all vote", () -> voters(cluster, group).equals(all));
            cluster.await(group.apply("kept"));

            for (Node damaged : List.of(cluster.node(2), cluster.node(3))) {
                long before = replicaOf(cluster, group, damaged);
                cluster.faults().crash(damaged);
                cluster.faults().damageLog(damaged, "memo");
                cluster.faults().restart(damaged);
                ReplicatedGroup<String, String> own = damaged.coordination().run(Memo.REPLICATED);

                cluster.await(
                        "another replica votes",
                        () -> voters(cluster, group).equals(all) && replicaOf(cluster, group, damaged) != before);
                assertThat(cluster.await(own.ask("", new ReadMode.Stale(Duration.ofSeconds(10)))))
                        .isEqualTo("kept");
            }
        }
    }

    /** The image lacks entries of the store and of the group, or only of the group. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aReplicaOnAnOldImageIsReplaced(boolean storeIsOldToo) {
        try (Cluster cluster = Cluster.start(ClusterSettings.of(3))) {
            cluster.nodes().forEach(node -> node.coordination().run(Memo.REPLICATED));
            Node old = cluster.follower();
            ReplicatedGroup<String, String> group =
                    cluster.leader().coordination().ask(Memo.REPLICATED);
            List<String> all = List.of("node-1", "node-2", "node-3");
            cluster.await("all vote", () -> voters(cluster, group).equals(all));
            cluster.time().advance(Duration.ofSeconds(5));
            long before = replicaOf(cluster, group, old);
            MemoryDirectory image = cluster.imageOf(old);
            cluster.await(group.apply("kept"));
            if (storeIsOldToo) {
                cluster.await(cluster.leader().coordination().kv().put("a", "1"));
            }
            cluster.time().advance(Duration.ofMillis(500));

            cluster.faults().crash(old);
            cluster.replaceDisk(old, image);
            cluster.faults().restart(old);
            ReplicatedGroup<String, String> own = old.coordination().run(Memo.REPLICATED);

            cluster.await(
                    "another replica votes",
                    () -> voters(cluster, group).equals(all) && replicaOf(cluster, group, old) != before);
            assertThat(cluster.await(own.ask("", ReadMode.LINEARIZABLE))).isEqualTo("kept");
        }
    }

    private static ReplicatedGroup<String, String> runOnAll(Cluster cluster) {
        cluster.nodes().forEach(node -> node.coordination().run(Memo.REPLICATED));
        ReplicatedGroup<String, String> group = cluster.node(1).coordination().ask(Memo.REPLICATED);
        cluster.await("three vote", () -> voters(cluster, group).size() == 3);
        cluster.await(group.apply("kept"));
        cluster.time().advance(Duration.ofSeconds(5));
        return group;
    }

    @Test
    void aVoterThatStaysAwayIsReplacedSoThatAnotherOneMayFail() {
        try (Cluster cluster = Cluster.start(new ClusterSettings(5, 1, THREE_VOTE))) {
            ReplicatedGroup<String, String> group = runOnAll(cluster);
            List<String> first = voters(cluster, group);

            for (Node lost : cluster.nodes().subList(1, 5).stream()
                    .filter(node -> first.contains(node.name()))
                    .limit(2)
                    .toList()) {
                cluster.faults().crash(lost);
                cluster.time().advance(Duration.ofSeconds(40));
            }

            assertThat(cluster.await(group.ask("", ReadMode.LINEARIZABLE))).isEqualTo("kept");
            assertThat(voters(cluster, group)).hasSize(3);
        }
    }

    @Test
    void aGroupGoesOnAfterMostOfItsVotersHaveReturnedWithoutRunningIt() {
        try (Cluster cluster = Cluster.start(ClusterSettings.of(3))) {
            ReplicatedGroup<String, String> group = runOnAll(cluster);
            cluster.faults().crash(cluster.node(2));
            cluster.faults().restart(cluster.node(2));
            cluster.await(group.apply("of two"));
            cluster.faults().crash(cluster.node(3));
            cluster.faults().restart(cluster.node(3));

            cluster.time().advance(Duration.ofSeconds(70));

            assertThat(cluster.await(group.ask("", ReadMode.LINEARIZABLE))).isEqualTo("of two");
            Op.Range parts = Op.Range.of(KeyRange.prefix(Bytes.of("/_groups/memo#")));
            assertThat(cluster.await(cluster.node(1).coordination().kv().find(parts, ReadMode.LINEARIZABLE))
                            .count())
                    .isZero();
        }
    }

    @Test
    void aVoterWhoseLogIsGoneGivesNoMajorityToOneThatLags() throws IOException {
        try (Cluster cluster = Cluster.start(ClusterSettings.of(3))) {
            cluster.await(cluster.node(1).coordination().run(Memo.REPLICATED).apply("first"));
            ReplicatedGroup<String, String> group = runOnAll(cluster);
            cluster.faults().crash(cluster.node(2));
            cluster.await(group.apply("of two"));
            cluster.faults().crash(cluster.node(1));
            cluster.faults().crash(cluster.node(3));
            MemoryDirectory image = cluster.imageOf(cluster.node(3));
            try (NodeDirectory directory = image.open()) {
                for (String file : directory.logDisk("memo").list()) {
                    directory.logDisk("memo").delete(file);
                }
            }
            cluster.replaceDisk(cluster.node(3), image);

            cluster.faults().restart(cluster.node(2), cluster.node(3));
            cluster.node(2).coordination().run(Memo.REPLICATED);
            group = cluster.node(3).coordination().run(Memo.REPLICATED);
            cluster.time().advance(Duration.ofSeconds(20));
            cluster.faults().restart(cluster.node(1));
            cluster.node(1).coordination().run(Memo.REPLICATED);
            cluster.time().advance(Duration.ofSeconds(10));

            assertThat(cluster.await(group.ask("", ReadMode.LINEARIZABLE))).isEqualTo("of two");
        }
    }

    @Test
    void aNodeThatIsDecommissionedLeavesTheOnlyLogOfAGroupThatItDoesNotRun() {
        try (Cluster cluster = Cluster.start(ClusterSettings.of(3))) {
            Node leaving = cluster.node(3);
            cluster.await(leaving.coordination().run(Memo.REPLICATED).apply("kept"));
            cluster.faults().crash(leaving);
            cluster.faults().restart(leaving);

            cluster.await(leaving.coordination().decommission(Duration.ofSeconds(10)));
            leaving.coordination().run(Memo.REPLICATED);
            cluster.time().advance(Duration.ofSeconds(5));
            cluster.faults().crash(leaving);

            assertThat(cluster.await(
                            cluster.node(1).coordination().run(Memo.REPLICATED).ask("", ReadMode.LINEARIZABLE)))
                    .isEqualTo("kept");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theOnlyNodeThatRunsAGroupIsNotDecommissioned(boolean othersAreAway) {
        try (Cluster cluster = Cluster.start(ClusterSettings.of(3))) {
            Coordination only = cluster.node(3).coordination();
            cluster.await(only.run(Memo.REPLICATED).apply("kept"));
            List<Node> away = othersAreAway ? cluster.nodes().subList(0, 2) : List.of();
            away.forEach(cluster.faults()::leave);
            cluster.time().advance(Duration.ofSeconds(5));

            CompletionStage<Void> done = only.decommission(Duration.ofSeconds(20));
            cluster.time().advance(Duration.ofSeconds(1));
            cluster.faults().restart(away.toArray(Node[]::new));

            assertThatThrownBy(() -> cluster.await(done)).hasMessageContaining("run the group on another node first");
        }
    }

    @Test
    void norIsTheOnlyVoterOfTheStoreWhileItsLearnerIsAway() {
        String oneVotes = "murmuration.consensus { expect = 1, initial-members = [node-1], autopilot.voters = 1 }";
        try (Cluster cluster = Cluster.start(new ClusterSettings(2, 1, oneVotes))) {
            Coordination voter = cluster.node(1).coordination();
            cluster.await(
                    "it has a learner",
                    () -> cluster.await(voter.admin().status()).replicas().size() == 2);
            cluster.faults().leave(cluster.node(2));
            cluster.time().advance(Duration.ofSeconds(5));

            assertThatThrownBy(() -> cluster.await(voter.decommission(Duration.ofSeconds(10))))
                    .hasMessageContaining("start another node first");
        }
    }

    @Test
    void aLearnerThatHasJustCrashedIsNotPromoted() {
        String oneVotes = "murmuration.consensus { expect = 1, initial-members = [node-1], autopilot.voters = 1 }";
        try (Cluster cluster = Cluster.start(new ClusterSettings(2, 1, oneVotes))) {
            Coordination voter = cluster.node(1).coordination();
            cluster.time().advance(Duration.ofSeconds(5));
            cluster.faults().crash(cluster.node(2));

            assertThatThrownBy(() -> cluster.await(voter.decommission(Duration.ofSeconds(10))))
                    .hasMessageContaining("start another node first");
            cluster.await(voter.kv().put("a", "1"));
        }
    }

    @Test
    void aDecommissionThatAGroupRefusesNamesItAndLeavesTheStoreAlone() {
        try (Cluster cluster = Cluster.start(ClusterSettings.of(3))) {
            ReplicatedGroup<String, String> group =
                    cluster.node(1).coordination().run(Memo.REPLICATED);
            cluster.node(2).coordination().run(Memo.REPLICATED);
            cluster.await("two vote", () -> voters(cluster, group).size() == 2);
            Coordination leaver = cluster.node(1).coordination();
            cluster.faults().crash(cluster.node(2));
            cluster.faults().restart(cluster.node(2));

            assertThatThrownBy(() -> cluster.await(leaver.decommission(Duration.ofSeconds(1))))
                    .hasMessageContaining("group 'memo'");
            assertThat(cluster.await(leaver.admin().status()).replicas())
                    .extracting(ReplicaStatus::role)
                    .containsExactlyInAnyOrder("leader", "voter", "voter");
        }
    }

    @Test
    void manyIdleGroupsAreGivenAtOnce() {
        try (Cluster cluster = Cluster.start(ClusterSettings.of(3))) {
            Node leaving = cluster.node(3);
            for (int i = 0; i < 20; i++) {
                cluster.await(
                        leaving.coordination().run(Memo.named("memo-" + i)).apply("kept"));
            }
            cluster.faults().crash(leaving);
            cluster.faults().restart(leaving);

            CompletionStage<Void> done = leaving.coordination().decommission(Duration.ofSeconds(5));
            cluster.time().advance(Duration.ofSeconds(5));

            assertThat(done).isCompleted();
        }
    }

    @Test
    void anIdleLogIsOfferedToAStoreWithoutAMajorityOnlyForThePatience() {
        try (Cluster cluster = Cluster.start(ClusterSettings.of(3))) {
            Node leaving = cluster.node(3);
            cluster.await(leaving.coordination().run(Memo.REPLICATED).apply("kept"));
            cluster.faults().crash(leaving);
            cluster.faults().restart(leaving);
            cluster.nodes().subList(0, 2).forEach(cluster.faults()::crash);

            CompletionStage<Void> done = leaving.coordination().decommission(Duration.ofSeconds(2));
            cluster.time().advance(Duration.ofSeconds(8));

            assertThat(done).isCompletedExceptionally();
            assertThatThrownBy(() -> cluster.await(done))
                    .hasMessageContaining("[memo]")
                    .hasMessageNotContaining("make room");
        }
    }

    @Test
    void aNodeThatIsDecommissionedWhileItWaitsForItsClusterKeepsNoVote() {
        try (Platform platform = new Platform("expect = 3\ninitial-members = [node-1, node-2, node-3]")) {
            Platform.Instance waiting = platform.launch(1, "").get(0);
            platform.pass(Duration.ofSeconds(5));
            platform.await(waiting.coordination.decommission(ChronoUnit.FOREVER.getDuration()));

            platform.start(2);
            platform.pass(Duration.ofSeconds(20));

            assertThat(platform.voters()).containsExactly("node-2", "node-3");
        }
    }

    @Test
    void aVoterThatTheStoreHasReplacedStillGivesItsGroupAMajority() {
        try (Cluster cluster = Cluster.start(new ClusterSettings(4, 1, THREE_VOTE))) {
            cluster.nodes().subList(0, 3).forEach(node -> node.coordination().run(Memo.REPLICATED));
            ReplicatedGroup<String, String> group =
                    cluster.node(1).coordination().ask(Memo.REPLICATED);
            cluster.await("three vote", () -> voters(cluster, group).size() == 3);
            cluster.await(group.apply("kept"));
            cluster.faults().crash(cluster.node(3));
            cluster.time().advance(Duration.ofSeconds(40));

            cluster.faults().crash(cluster.node(2));
            cluster.faults().restart(cluster.node(3));
            cluster.node(3).coordination().run(Memo.REPLICATED);
            cluster.time().advance(Duration.ofSeconds(10));

            assertThat(cluster.await(group.ask("", ReadMode.LINEARIZABLE))).isEqualTo("kept");
        }
    }

    @Test
    void aNodeThatIsDecommissionedGivesUpItsVoteInAGroupThatItDoesNotRun() {
        try (Cluster cluster = Cluster.start(ClusterSettings.of(3))) {
            ReplicatedGroup<String, String> group = runOnAll(cluster);
            cluster.faults().crash(cluster.node(3));
            cluster.faults().restart(cluster.node(3));
            cluster.time().advance(Duration.ofSeconds(3));

            cluster.await(cluster.node(3).coordination().decommission(Duration.ofSeconds(10)));

            assertThat(cluster.await(group.admin().status()).replicas())
                    .extracting(each -> each.address().node())
                    .containsExactlyInAnyOrder("node-1", "node-2");
        }
    }

    @Test
    void aDecommissionGivesAllOfALogAlsoAtItsSecondTry() {
        try (Cluster cluster = Cluster.start(ClusterSettings.of(3))) {
            Node leaving = cluster.node(3);
            cluster.await(leaving.coordination().run(Memo.REPLICATED).apply("kept"));
            cluster.faults().crash(leaving);
            cluster.faults().restart(leaving);
            cluster.time().advance(Duration.ofSeconds(5));

            cluster.faults().isolate(leaving);
            var done = leaving.coordination().decommission(Duration.ofMinutes(1));
            cluster.time().advance(Duration.ofSeconds(20));
            cluster.faults().heal();
            cluster.await(done);
            cluster.faults().crash(leaving);

            assertThat(cluster.await(
                            cluster.node(1).coordination().run(Memo.REPLICATED).ask("", ReadMode.LINEARIZABLE)))
                    .isEqualTo("kept");
        }
    }

    @Test
    void anIdleLogIsGivenAlthoughACallOfTheApplicationWaitsForTheGroup() {
        try (Cluster cluster = Cluster.start(ClusterSettings.of(3))) {
            Node idle = cluster.node(3);
            cluster.await(idle.coordination().run(Memo.REPLICATED).apply("kept"));
            cluster.faults().crash(idle);
            var answer = cluster.node(1)
                    .coordination()
                    .run(Memo.REPLICATED)
                    .within(Duration.ofMinutes(5))
                    .ask("", ReadMode.LINEARIZABLE);
            cluster.time().advance(Duration.ofSeconds(5));

            cluster.faults().restart(idle);
            cluster.time().advance(Duration.ofSeconds(40));

            assertThat(answer).isCompletedWithValue("kept");
        }
    }

    @Test
    void twoSuchNodesAreDecommissionedAtOnce() {
        try (Cluster cluster = Cluster.start(ClusterSettings.of(3))) {
            ReplicatedGroup<String, String> group = runOnAll(cluster);
            List<Node> leaving = cluster.nodes().subList(1, 3);
            leaving.forEach(cluster.faults()::crash);
            cluster.faults().restart(leaving.toArray(Node[]::new));
            cluster.time().advance(Duration.ofSeconds(5));

            leaving.stream()
                    .map(node -> node.coordination().decommission(Duration.ofSeconds(10)))
                    .toList()
                    .forEach(cluster::await);

            assertThat(cluster.await(group.ask("", ReadMode.LINEARIZABLE))).isEqualTo("kept");
        }
    }

    @Test
    void aRecoveryFallsBackOnALogWithoutWhichItsGroupHadGoneOn() {
        try (Cluster cluster = Cluster.start(ClusterSettings.of(3))) {
            Node idle = cluster.node(3);
            cluster.await(idle.coordination().run(Memo.REPLICATED).apply("old"));
            cluster.faults().crash(idle);
            cluster.faults().restart(idle);
            ReplicatedGroup<String, String> group =
                    cluster.node(1).coordination().run(Memo.REPLICATED);
            cluster.time().advance(Duration.ofSeconds(40));
            cluster.await(group.apply("new"));
            cluster.faults().crash(idle);

            try (NodeDirectory directory = cluster.imageOf(idle).open()) {
                assertThat(directory.groups()).contains("memo");
                assertThat(ClusterRecovery.recover(directory).groups()).containsExactly("memo");
            }
        }
    }

    @Test
    void votersThatAPersonHasChosenStay() {
        try (Cluster cluster = Cluster.start(new ClusterSettings(4, 1, THREE_VOTE))) {
            ReplicatedGroup<String, String> group = runOnAll(cluster);
            List<String> first = voters(cluster, group);
            Node fourth = cluster.nodes().stream()
                    .filter(node -> !first.contains(node.name()))
                    .findFirst()
                    .orElseThrow();

            cluster.await(group.admin().promote(replicaOf(cluster, group, fourth)));
            cluster.time().advance(Duration.ofSeconds(40));

            assertThat(voters(cluster, group)).hasSize(4);
        }
    }

    @Test
    void theAdminOfAGroupPausesTheAutopilotAndLeavesTheStateAlone() {
        try (Cluster cluster = Cluster.start(ClusterSettings.of(3))) {
            ReplicatedGroup<String, String> group = runOnAll(cluster);

            cluster.await(group.admin().pauseAutopilot("disks"));

            cluster.await(
                    "it pauses", () -> cluster.await(group.admin().autopilot()).paused());
            assertThat(cluster.await(group.ask("", ReadMode.LINEARIZABLE))).isEqualTo("kept");
        }
    }

    @Test
    void aBackupDoesNotTrustAReplicaThatLags() {
        try (Cluster cluster = Cluster.start(ClusterSettings.of(3))) {
            Node lagging = cluster.leader();
            Node founder = cluster.follower();
            ReplicatedGroup<String, String> group = founder.coordination().run(Memo.REPLICATED);
            cluster.await(group.apply("first"));
            runOnAll(cluster);

            cluster.faults().cut(founder, lagging);
            cluster.await(group.apply("unheard"));
            Backup backup = cluster.await(lagging.coordination().backup());

            assertThat(backup.head().missing()).containsExactly("memo");
            assertThat(backup.head().current()).isFalse();
        }
    }

    @Test
    void backupsAtOnceHaveALargeGroupThatRunsOnlyElsewhere() throws IOException {
        try (Cluster cluster = Cluster.start(ClusterSettings.of(3))) {
            Replicated<String, String> large = Replicated.of("memo", Padded::new, Memo.REPLICATED.codec());
            ReplicatedGroup<String, String> group =
                    cluster.node(3).coordination().run(large);
            cluster.await(group.apply("kept"));
            List<CompletionStage<Backup>> all = new ArrayList<>();
            for (int i = 0; i < 5; i++) {
                all.add(cluster.node(1 + i % 2).coordination().backup());
                cluster.await(group.apply("more"));
            }

            for (CompletionStage<Backup> taken : all) {
                ByteArrayOutputStream file = new ByteArrayOutputStream();
                cluster.await(taken).writeTo(file);
                Backup.Summary backup = Backup.verify(new ByteArrayInputStream(file.toByteArray()));

                assertThat(backup.head().missing()).isEmpty();
                assertThat(backup.head().current()).isTrue();
                assertThat(backup.groups().get(1).version()).isGreaterThan(all.indexOf(taken));
                assertThat(backup.bytes()).isGreaterThan(Padded.BYTES);
            }
        }
    }

    private static final class Padded implements Replicated.Machine<String, String> {

        static final int BYTES = 9 << 20;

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
            return new byte[BYTES];
        }

        @Override
        public void restore(byte[] snapshot) {
            assertThat(snapshot).hasSize(BYTES);
        }
    }

    @Test
    void startingAGroupIsRetriedSlowlyWhileTheStoreIsFull() {
        String small = "murmuration.consensus.store.quota = 1 MiB";
        try (Cluster cluster = Cluster.start(new ClusterSettings(1, 1, small))) {
            Node only = cluster.node(1);
            fill(cluster, only.coordination().kv(), "");
            fill(cluster, only.coordination().kv(), "shedlock/"); // uses up the reserve of names
            ReplicatedGroup<String, String> group = only.coordination().run(Memo.REPLICATED);
            long before = lastIndex(cluster, only);

            cluster.time().advance(Duration.ofSeconds(10));

            assertThat(lastIndex(cluster, only) - before).isLessThanOrEqualTo(50L);
            cluster.await(only.coordination().kv().delete("shedlock/102400/0"));
            cluster.await("the group is started", () -> !voters(cluster, group).isEmpty());
            assertThat(cluster.await(group.apply("at last"))).isEqualTo("at last");
        }
    }

    private static long lastIndex(Cluster cluster, Node node) {
        return cluster.await(node.coordination().admin().status()).lastIndex();
    }

    private static void fill(Cluster cluster, Kv kv, String prefix) {
        for (int size : new int[] {102_400, 10_240, 1_024, 100, 0}) {
            boolean full = false;
            for (int number = 0; !full; number++) {
                try {
                    cluster.await(kv.put(Bytes.of(prefix + size + "/" + number), Bytes.copyOf(new byte[size])));
                } catch (CoordinationException refused) {
                    assertThat(refused.reason()).isEqualTo(Reason.QUOTA);
                    full = true;
                }
            }
        }
    }
}
