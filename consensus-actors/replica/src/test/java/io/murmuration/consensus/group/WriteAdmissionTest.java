package io.murmuration.consensus.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.raft.Entry;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** The size of the state is limited to the smallest heap among the voters. */
class WriteAdmissionTest {

    private static final long SESSION = 0xabc;

    /** The report of a replica of an older release. */
    private static final long SILENT = 0;

    /** Returns three voters whose heaps hold this much state. */
    private static Cluster cluster(GroupSettings.Limits limits, long... stateBytes) {
        Cluster cluster = new Cluster(stateBytes.length, stateBytes.length, limits);
        for (int i = 0; i < stateBytes.length; i++) {
            cluster.node(i + 1).restartWith(new GroupSettings.Heap(stateBytes[i], 100, 1 << 20));
        }
        return cluster;
    }

    private static Cluster cluster(long... stateBytes) {
        return cluster(GroupSettings.Limits.DEFAULT, stateBytes);
    }

    private static Node leaderThatHeardAll(Cluster cluster) {
        cluster.leader();
        cluster.ticks(10);
        return cluster.leader();
    }

    private static void assertFull(Response answer) {
        assertThat(answer).isInstanceOfSatisfying(Response.Failed.class, failed -> {
            assertThat(failed.reason()).isEqualTo(Reason.QUOTA);
            assertThat(failed.outcome()).isEqualTo(Outcome.NOT_DONE);
        });
    }

    @Test
    void aCommandThatExceedsTheSmallestHeapIsRejectedBeforeItIsLogged() {
        Cluster cluster = cluster(1_000_000, 1_000_000, 1_000_000);
        cluster.follower().restartWith(new GroupSettings.Heap(100_000, 100, 1 << 20));
        Node leader = leaderThatHeardAll(cluster);
        assertThat(Cluster.number(cluster.add(leader, 90_000))).isEqualTo(90_000);
        long last = leader.replica.raft().lastIndex();

        Response refused = cluster.add(leader, 10_000);

        assertFull(refused);
        assertThat(((Response.Failed) refused).message())
                .contains("90000 of the 100000 bytes", "node-", "subtract something, or start", "-Xmx");
        assertThat(leader.replica.raft().lastIndex()).isEqualTo(last);
        assertThat(Cluster.number(cluster.add(leader, -50_000)))
                .as("what makes room")
                .isEqualTo(40_000);
        assertThat(Cluster.number(cluster.add(leader, 10_000))).isEqualTo(50_000);
    }

    @Test
    void aQuotaBelowTheHeapIsNamedWithWhatMakesRoom() {
        Cluster cluster = cluster(100_000);
        Node only = leaderThatHeardAll(cluster);
        only.machine.footprint.quotaBytes = 10_000;

        Response refused = cluster.add(only, 10_000);

        assertFull(refused);
        assertThat(((Response.Failed) refused).message())
                .contains("of the 10000 bytes of its quota", "subtract something, or raise the quota");
    }

    @Test
    void pendingCommandsCountToo() {
        Cluster cluster = cluster(100_000);
        Node only = leaderThatHeardAll(cluster);
        Request.Command[] commands = new Request.Command[4];
        for (int i = 0; i < commands.length; i++) {
            commands[i] = cluster.command(0, 0, 30_000);
            only.ask(commands[i]);
        }
        cluster.settle();

        assertThat(only.machine.sum()).isEqualTo(90_000);
        assertFull(only.answer(commands[3].id()));
    }

    @Test
    void aReplicaAppliesWhatItsOwnHeapHardlyHolds() {
        Cluster cluster = cluster(1_000_000, 1_000_000, 1_000_000);
        Node leader = leaderThatHeardAll(cluster);
        cluster.add(leader, 500_000);
        cluster.ticks(3);
        Node small = cluster.follower();
        small.restartWith(new GroupSettings.Heap(100_000, 100, 1 << 20));
        leader = leaderThatHeardAll(cluster);

        assertFull(cluster.add(leader, 10));
        assertThat(leader.machine.footprint.isOverfull).isTrue();
        assertThat(Cluster.number(cluster.add(leader, -10))).isEqualTo(499_990);
        assertThat(Cluster.number(cluster.ask(leader, cluster.query(ReadMode.LINEARIZABLE))))
                .isEqualTo(499_990);
        cluster.ticks(3);
        assertThat(small.machine.sum()).isEqualTo(499_990);
        assertThat(small.stopReason).isNull();
    }

    @Test
    void aVoterThatDoesNotSayHowMuchItHoldsSetsNoLimit() {
        Cluster cluster = cluster(SILENT, SILENT, SILENT);
        Node leader = leaderThatHeardAll(cluster);

        assertThat(Cluster.number(cluster.add(leader, 1L << 40))).isEqualTo(1L << 40);
        assertThat(leader.machine.footprint.isSure).isTrue();
    }

    @Test
    void anAbsentVoterMayHaveASmallerHeap() {
        Cluster cluster = cluster(1_000_000, 1_000_000, 1_000_000);
        cluster.cutOff.add(cluster.follower().id);
        cluster.nodes.values().forEach(Node::restart);
        Node leader = leaderThatHeardAll(cluster);
        assertThat(leader.machine.footprint.heldBytes).isEqualTo(1_000_000);
        assertThat(leader.machine.footprint.isSure).isFalse();

        cluster.cutOff.clear();
        leader = leaderThatHeardAll(cluster);

        assertThat(leader.machine.footprint.isSure).isTrue();
    }

    @Test
    void sessionsAndLocksAreAcceptedWhenTheStoreIsFull() {
        Cluster cluster = cluster(100_000);
        Node only = leaderThatHeardAll(cluster);
        cluster.add(only, 93_000);
        assertFull(cluster.add(only, 1_000));

        assertThat(cluster.open(only, SESSION, 5_000)).isInstanceOf(Response.Done.class);
        assertThat(Cluster.number(cluster.add(only, SESSION, 1, CounterMachine.LOCK)))
                .isEqualTo(93_007);
    }

    @Test
    void aFloodOfLocksThatAreNotAppliedYetEndsWithTheirReserve() {
        Cluster cluster = cluster(1_000);
        Node only = leaderThatHeardAll(cluster);
        cluster.add(only, 500);
        cluster.add(only, 430);
        for (int i = 0; i < 100; i++) {
            only.ask(cluster.command(0, 0, CounterMachine.LOCK));
        }

        cluster.settle();

        assertThat(only.machine.sum()).isBetween(1_120L, 1_130L);
    }

    @Test
    void theLimitThatIsReportedIsTheOneAtWhichTheLeaderRefuses() {
        Cluster cluster = cluster(1_000_000, 1_000_000, 1_000_000);
        cluster.follower().restartWith(new GroupSettings.Heap(100_000, 100, 1 << 20));
        Node leader = leaderThatHeardAll(cluster);

        cluster.add(leader, 50_000);
        GroupUsage usage = leader.replica.usage();
        cluster.add(leader, usage.limitBytes() - usage.takenBytes());
        cluster.ticks(5);

        assertThat(leader.machine.sum()).isEqualTo(93_750);
        assertFull(cluster.add(leader, 1));
        assertThat(leader.events).containsOnlyOnce(new GroupEvent.StateFills(93_750, 93_750));
    }

    @Test
    void aRetryOfWhatWasDoneIsAnsweredThoughThereIsNoRoomForItAgain() {
        Cluster cluster = cluster(100_000);
        Node only = leaderThatHeardAll(cluster);
        cluster.open(only, SESSION, 5_000);
        assertThat(Cluster.number(cluster.add(only, SESSION, 1, 80_000))).isEqualTo(80_000);

        assertThat(Cluster.number(cluster.add(only, SESSION, 1, 80_000))).isEqualTo(80_000);
        assertFull(cluster.add(only, SESSION, 2, 80_000));
    }

    @Test
    void answersThatSessionsKeepAreBounded() {
        Cluster cluster = cluster(100_000);
        Node only = leaderThatHeardAll(cluster);
        cluster.open(only, SESSION, 5_000);
        cluster.add(only, 90_000);
        only.machine.footprint.answerBytes = 40_000;

        assertThat(cluster.add(only, SESSION, 1, -1))
                .isInstanceOfSatisfying(
                        Response.Failed.class,
                        failed -> assertThat(failed.reason()).isEqualTo(Reason.OVERLOADED));
        assertThat(Cluster.number(cluster.add(only, -1)))
                .as("no session keeps this answer")
                .isEqualTo(89_999);
        only.machine.footprint.answerBytes = 29_000;
        assertThat(Cluster.number(cluster.add(only, SESSION, 1, -1))).isEqualTo(89_998);
    }

    @Test
    void memoryHeldByASnapshotIsBounded() {
        Cluster cluster = cluster(Cluster.limits(10, 1_000), 100_000);
        Node only = leaderThatHeardAll(cluster);
        only.snapshotsStall = true;
        for (int i = 0; i < 12; i++) {
            cluster.add(only, 1);
        }
        long sum = only.machine.sum();
        only.machine.footprint.frozenBytes = 101;

        Request.Command waits = cluster.command(0, 0, 1);
        only.ask(waits);
        cluster.ticks(5);

        assertThat(only.answer(waits.id())).isNull();
        assertThat(only.machine.sum()).isEqualTo(sum);
        only.endStalledSnapshot();
        cluster.settle();
        assertThat(only.answer(waits.id())).isInstanceOf(Response.Done.class);
    }

    @Test
    void aLogInMemoryIsBoundedWhateverTheSettingsOfSnapshots() {
        Cluster cluster = new Cluster(3);
        GroupSettings.Heap heap = new GroupSettings.Heap(1_000_000, 1_000_000, 1 << 20).withLogBytes(10_000);
        cluster.nodes.values().forEach(node -> node.restartWith(heap));
        Node leader = leaderThatHeardAll(cluster);
        for (int i = 0; i < 2_000; i++) {
            cluster.add(leader, 1);
        }
        cluster.ticks(3);

        for (Node node : cluster.nodes.values()) {
            long bytes = node.replica.raft().entries(node.firstIndex(), node.lastStored() + 1, Long.MAX_VALUE).stream()
                    .mapToLong(Entry::sizeBytes)
                    .sum();
            assertThat(bytes).as("node %d", node.id).isLessThan(20_000);
        }
    }

    @Test
    void formerStateThatOnlyTheLastSnapshotRefersToIsBounded() {
        Cluster cluster = new Cluster(1);
        cluster.node(1).restartWith(new GroupSettings.Heap(1_000_000, 1_000, 1 << 20).withLogBytes(1 << 20));
        Node only = leaderThatHeardAll(cluster);
        cluster.add(only, 1);
        long before = only.firstIndex();
        only.machine.footprint.frozenBytes = 1_001;

        cluster.add(only, 1);
        cluster.ticks(3);

        assertThat(only.firstIndex()).as("there is a new snapshot").isGreaterThan(before);
    }

    @Test
    void aLargeStateIsDiscardedBeforeAnotherReplacesIt() {
        Cluster cluster = cluster(Cluster.limits(5, 4), 1_000, 1_000, 1_000);
        Node leader = leaderThatHeardAll(cluster);
        cluster.add(leader, 500);
        cluster.ticks(3);
        Node lagging = cluster.follower();
        cluster.cutOff.add(lagging.id);
        for (int i = 0; i < 30; i++) {
            cluster.add(leader, 1);
        }
        assertThat(leader.firstIndex()).isGreaterThan(lagging.lastStored() + 1);

        lagging.machine.restoringSteps = 50;
        cluster.cutOff.clear();
        Request.Query read = cluster.query(new ReadMode.AtLeast(0));
        cluster.ticksUntil(() -> lagging.machine.footprint.isDiscarded);
        lagging.ask(read);
        int[] rounds = {0};
        cluster.settleUntil(() -> ++rounds[0] > 10);
        assertThat(lagging.answer(read.id())).as("nothing is read from it").isNull();

        cluster.ticks(3);
        assertThat(lagging.machine.sum()).isEqualTo(530);
        assertThat(Cluster.number(Objects.requireNonNull(lagging.answer(read.id()))))
                .as("what the snapshot brought, and not nothing")
                .isGreaterThan(500);
    }
}
