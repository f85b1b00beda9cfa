package io.murmuration.consensus.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.raft.Configuration;
import io.murmuration.consensus.raft.DiskSpace;
import io.murmuration.consensus.raft.SnapshotMeta;
import org.junit.jupiter.api.Test;

/** A replica stays within a disk or a heap that is small for its state. */
class GroupSpaceTest {

    private static Cluster cluster(int voters, long snapshotEntries, long keptEntries) {
        GroupSettings.Limits usual = Cluster.limits(snapshotEntries, 4_096);
        Cluster cluster = new Cluster(
                voters,
                voters,
                new GroupSettings.Limits(
                        usual.turnEffort(), snapshotEntries, 1 << 20, keptEntries, 4_096, 100, 100, 1_000, 64));
        cluster.nodes.values().forEach(node -> node.keepsLog = true);
        return cluster;
    }

    private static void add(Cluster cluster, int times) {
        for (int i = 0; i < times; i++) {
            cluster.add(cluster.leader(), 0);
        }
    }

    @Test
    void theKeptLogIsBoundedInBytes() {
        Cluster cluster = cluster(1, 100_000, 100_000);
        Node only = cluster.leader();

        add(cluster, 40_000);

        assertThat(only.snapshotsTaken).isGreaterThan(1);
        long kept = only.snapshotIndex() - only.compactedUpTo;
        long entryBytes = only.replica
                .raft()
                .entries(only.lastStored(), only.lastStored() + 1, 1)
                .get(0)
                .sizeBytes();
        assertThat(kept * entryBytes).isBetween(1_000_000L, 1_050_000L);
    }

    @Test
    void theOnlyVoterSaysThatItsDiskHangsAndGoesOnWhenThatAnswers() {
        Cluster cluster = cluster(1, 100, 0);
        Node only = cluster.leader();
        only.diskStalls = true;
        only.ask(cluster.command(0, 0, 1));

        cluster.ticks(590);
        assertThat(only.events).noneMatch(GroupEvent.DiskFull.class::isInstance);
        cluster.ticks(20);
        assertThat(cluster.add(only, 10).toString()).contains("its disk does not answer");

        only.diskStalls = false;
        cluster.ticks(2);
        assertThat(only.events).contains(new GroupEvent.DiskFreed());
        assertThat(Cluster.number(cluster.add(only, 100))).isEqualTo(101);
    }

    @Test
    void theTimeInWhichItRefusesKeepAlivesCountsTowardsNoTtl() {
        Cluster cluster = cluster(1, 100, 0);
        Node only = cluster.leader();
        assertThat(cluster.open(only, 5, 1_000)).isInstanceOf(Response.Done.class);
        only.diskStalls = true;
        only.ask(cluster.command(0, 0, 1));

        for (int i = 0; i < 200; i++) {
            cluster.ticks(5);
            only.ask(new Request.KeepAlive(cluster.nextId(), new long[] {5}));
        }
        only.diskStalls = false;
        cluster.ticks(2);

        assertThat(cluster.add(only, 5, 1, 1)).isInstanceOf(Response.Done.class);
    }

    @Test
    void aVoterWhoseDiskHangsNoLongerAnswersAsPartOfAMajority() {
        Cluster cluster = cluster(3, 100, 0);
        Node hanging = cluster.follower();
        hanging.diskStalls = true;
        add(cluster, 1);

        cluster.ticks(610);

        assertThat(cluster.ask(hanging, new Request.DescribeGroup(cluster.nextId()))
                        .toString())
                .contains("its disk does not answer");
    }

    @Test
    void aReplicaThatWaitsForItsFirstSnapshotIsNoVoter() {
        assertThat(cluster(1, 100, 0).newcomer(2).replica.status().role()).isEqualTo("learner");
    }

    @Test
    void aLargeStateWaitsUntilItsLogIsAsLarge() {
        Cluster cluster = cluster(1, 100, 0);
        Node only = cluster.leader();
        only.machine.sizeBytes = (1 << 20) + 100_000;

        add(cluster, 3_000);

        assertThat(only.snapshotsTaken).isBetween(2L, 4L);
    }

    @Test
    void theLeaderKeepsTheLogForAReplicaThatAnswersAndNoOther() {
        Cluster cluster = cluster(3, 10, 0);
        Node leader = cluster.leader();
        Node slow = cluster.follower();
        cluster.ticks(2);
        long has = slow.lastStored();
        slow.diskStalls = true;

        add(cluster, 50);
        assertThat(leader.snapshotsTaken).isGreaterThan(3);
        assertThat(leader.compactedUpTo).isLessThanOrEqualTo(has);

        cluster.cutOff.add(slow.id);
        cluster.ticks(30);
        assertThat(leader.compactedUpTo).isGreaterThan(40);
    }

    @Test
    void aDiskThatIsShortOfSpaceGetsASnapshotAndKeepsNoEntriesBeforeIt() {
        Cluster cluster = cluster(1, 100_000, 100_000);
        Node only = cluster.leader();
        add(cluster, 500);
        assertThat(only.compactedUpTo).isZero();

        only.replica.diskHas(new DiskSpace(1_000, 100_000));
        cluster.ticks(2);

        assertThat(only.compactedUpTo).isGreaterThan(500);
    }

    @Test
    void theLeaderRefusesGrowthThatTheDisksOfAMajorityDoNotHold() {
        Cluster cluster = cluster(3, 100_000, 0);
        Node leader = cluster.leader();
        Node second = cluster.follower();
        leader.replica.diskHas(new DiskSpace(300_000, 0));
        cluster.ticks(4);
        assertThat(Cluster.number(cluster.add(leader, 200_000))).isEqualTo(200_000);

        second.replica.diskHas(new DiskSpace(600_000, 0));
        cluster.ticks(4);
        assertThat(cluster.add(leader, 1)).isInstanceOfSatisfying(Response.Failed.class, failed -> {
            assertThat(failed.reason()).isEqualTo(Reason.QUOTA);
            assertThat(failed.message()).contains("the disk of node node-" + second.id);
        });

        assertThat(Cluster.number(cluster.add(leader, -100_000))).isEqualTo(100_000);
        assertThat(Cluster.number(cluster.add(leader, 1))).isEqualTo(100_001);
    }

    @Test
    void aStateMustFitWhatIsFreeWhileItsLogTakesMostOfTheDisk() {
        Cluster cluster = cluster(1, 100_000, 0);
        Node only = cluster.leader();
        only.replica.diskHas(new DiskSpace(100_000, 900_000));
        cluster.ticks(40);
        assertThat(cluster.add(only, 100_000)).isInstanceOf(Response.Failed.class);

        only.replica.diskHas(new DiskSpace(900_000, 100_000));
        cluster.ticks(2);

        assertThat(Cluster.number(cluster.add(only, 100_000))).isEqualTo(100_000);
    }

    @Test
    void aReplicaRefusesASnapshotThatItsHeapDoesNotHold() {
        Cluster cluster = cluster(1, 100_000, 0);
        Node learner = cluster.newcomer(2);
        learner.restartWith(new GroupSettings.Heap(1_000, 100, 1 << 20).withMostBytes(2_000));
        SnapshotMeta asLearner = new SnapshotMeta(9, 2, Configuration.of(1));

        assertThat(learner.replica.snapshotOffered(new SnapshotMeta(9, 2, Configuration.of(1, 2)), 1_800))
                .isTrue();
        assertThat(learner.replica.snapshotOffered(asLearner, 1_400)).isTrue();
        assertThat(learner.replica.snapshotOffered(asLearner, 1_800)).isFalse();
        cluster.settle();

        assertThat(learner.events).contains(new GroupEvent.HeapTooSmall(1_800, false));
        assertThat(learner.stopReason).contains("its heap does not hold");
    }

    @Test
    void aLearnerStopsBeforeItsVoteWouldFillTheStore() {
        Cluster cluster = new Cluster(1);
        Node leader = cluster.leader();
        Node learner = cluster.newcomer(2);
        learner.restartWith(new GroupSettings.Heap(1_000, 100, 1 << 20));
        cluster.ask(leader, new Request.AddReplica(cluster.nextId(), learner.self()));
        cluster.add(leader, 1_000);
        cluster.ticks(20);
        assertThat(learner.stopReason).isNull();

        cluster.add(leader, 200);
        cluster.ticks(4);

        assertThat(learner.events).contains(new GroupEvent.HeapTooSmall(1_200, false));
    }

    @Test
    void aVoterSaysBeforeItLoadsItsSnapshotThatItsHeapIsTooSmall() {
        Node only = cluster(1, 100_000, 0).leader();
        only.snapshotBytes = 3_000;
        only.events.clear();

        assertThatThrownBy(() -> only.restartWith(new GroupSettings.Heap(1_000, 100, 1 << 20).withMostBytes(2_000)))
                .hasMessageContaining("3000 bytes");

        assertThat(only.events)
                .singleElement()
                .isInstanceOfSatisfying(
                        GroupEvent.HeapTooSmall.class,
                        small -> assertThat(small.stateBytes())
                                .as("with the entries after the snapshot")
                                .isBetween(3_001L, 4_000L));
    }
}
