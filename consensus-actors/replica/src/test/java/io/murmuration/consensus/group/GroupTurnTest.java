package io.murmuration.consensus.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Long work is divided over several turns, and messages of other replicas are handled in between.
 */
class GroupTurnTest {

    private static final int READS = 20;

    @Test
    @SuppressWarnings("ReferenceEquality") // Only the same object counts.
    void readsThatTakeLongAreAnsweredOneInATurn() {
        Cluster cluster = new Cluster(3);
        Node leader = cluster.leader();
        Node follower = cluster.follower();
        cluster.add(leader, 5);
        cluster.ticks(3);
        for (ReadMode mode : List.of(ReadMode.LINEARIZABLE, new ReadMode.AtLeast(1), stale())) {
            Node asked = mode == ReadMode.LINEARIZABLE ? leader : follower;
            asked.machine.callEffort = GroupSettings.Limits.DEFAULT.turnEffort();
            asked.mostAnswersInTurn = 0;

            List<Request> reads = ask(cluster, asked, mode);
            cluster.settle();

            assertThat(reads)
                    .allSatisfy(read -> assertThat(asked.answer(read.id()))
                            .as("%s", mode)
                            .isInstanceOfSatisfying(
                                    Response.Done.class,
                                    done -> assertThat(CounterMachine.number(done.body()))
                                            .isEqualTo(5)));
            assertThat(asked.mostAnswersInTurn).as("%s", mode).isEqualTo(1);
        }
    }

    @Test
    void commandsThatTakeLongAreAppliedOneInATurn() {
        Cluster cluster = new Cluster(3);
        Node leader = cluster.leader();
        leader.machine.callEffort = GroupSettings.Limits.DEFAULT.turnEffort();
        leader.mostAnswersInTurn = 0;
        for (int i = 0; i < 20; i++) {
            leader.ask(cluster.command(0, 0, 1));
        }
        cluster.settle();

        assertThat(leader.machine.sum()).isEqualTo(20);
        assertThat(leader.mostAnswersInTurn).isEqualTo(1);
    }

    @Test
    void aStaleReadThatAgesInTheQueueProbesTheLeader() {
        Cluster cluster = new Cluster(3);
        cluster.leader();
        Node follower = cluster.follower();
        cluster.ticks(10);
        cluster.ask(follower, cluster.query(new ReadMode.Stale(Duration.ZERO)));
        follower.machine.callEffort = GroupSettings.Limits.DEFAULT.turnEffort();
        List<Request> reads = ask(cluster, follower, new ReadMode.Stale(Duration.ofMillis(100)));
        follower.work();
        assertThat(follower.answer(reads.get(1).id())).isNull();

        cluster.now += Duration.ofMillis(200).toNanos();
        cluster.settle();

        assertThat(reads)
                .allSatisfy(read -> assertThat(follower.answer(read.id()))
                        .isInstanceOfSatisfying(
                                Response.Done.class,
                                done -> assertThat(done.ageNanos())
                                        .isLessThanOrEqualTo(
                                                Duration.ofMillis(100).toNanos())));
    }

    private static ReadMode stale() {
        return new ReadMode.Stale(Duration.ofMinutes(1));
    }

    private static List<Request> ask(Cluster cluster, Node node, ReadMode mode) {
        List<Request> reads = new ArrayList<>();
        for (int i = 0; i < READS; i++) {
            Request read = cluster.query(mode);
            node.ask(read);
            reads.add(read);
        }
        return reads;
    }

    @Test
    void readsThatWaitForTheirTurnAreRefusedWhenTheReplicaStops() {
        Cluster cluster = new Cluster(3);
        Node leader = cluster.leader();
        leader.machine.callEffort = GroupSettings.Limits.DEFAULT.turnEffort();
        List<Request> reads = ask(cluster, leader, ReadMode.LINEARIZABLE);
        cluster.settleUntil(() -> leader.answer(reads.get(1).id()) != null);

        leader.replica.logFailed("no disk");
        cluster.settle();

        assertThat(reads)
                .allSatisfy(read -> assertThat(leader.answer(read.id())).isNotNull());
        assertThat(leader.answer(reads.get(READS - 1).id())).isInstanceOf(Response.Failed.class);
    }

    @Test
    void aReplicaThatTakesUpASnapshotHelpsToCommitMeanwhile() {
        Cluster cluster = new Cluster(3, 3, Cluster.limits(5, 4));
        Node leader = cluster.leader();
        Node lagging = takingUpASnapshot(cluster);
        for (Node node : cluster.nodes.values()) {
            if (node != leader && node != lagging) {
                cluster.cutOff.add(node.id);
            }
        }

        Request.Command command = cluster.command(0, 0, 1);
        leader.ask(command);
        cluster.settleUntil(() -> leader.answer(command.id()) != null);

        assertThat(leader.answer(command.id())).isInstanceOf(Response.Done.class);
        assertThat(lagging.machine.sum()).as("what it was before").isEqualTo(1);
        cluster.settle();
        assertThat(lagging.machine.sum()).isEqualTo(32);
        assertThat(lagging.stopReason).isNull();
    }

    @Test
    void aSnapshotIsTakenUpToItsEndThoughNothingElseHappens() {
        Cluster cluster = new Cluster(3, 3, Cluster.limits(1, 4_096));
        Node lagging = takingUpASnapshot(cluster);

        cluster.settle();

        assertThat(lagging.machine.sum()).isEqualTo(31);
    }

    @Test
    void ticksDelayedByABusyProcessStartNoElection() {
        Cluster cluster = new Cluster(3);
        Node leader = cluster.leader();
        cluster.ticks(10);
        long term = leader.replica.raft().term();
        for (int pause = 0; pause < 10; pause++) {
            cluster.now += 30 * Cluster.TICK_NANOS;
            for (int i = 0; i < 30; i++) {
                cluster.nodes.values().forEach(node -> node.replica.tick(cluster.now));
            }
            cluster.settle();
            cluster.ticks(3);
        }

        assertThat(cluster.leader()).isSameAs(leader);
        assertThat(leader.replica.raft().term()).isEqualTo(term);
        assertThat(cluster.nodes.values())
                .allSatisfy(node -> assertThat(node.replica.raft().counters().preCampaigns())
                        .isLessThanOrEqualTo(1));
    }

    /** Returns a replica that has the leader's snapshot on disk, but not in its state machine. */
    private static Node takingUpASnapshot(Cluster cluster) {
        Node leader = cluster.leader();
        Node lagging = cluster.follower();
        cluster.add(leader, 1);
        cluster.ticks(3);
        cluster.cutOff.add(lagging.id);
        for (int i = 0; i < 30; i++) {
            cluster.add(leader, 1);
        }
        lagging.machine.restoringSteps = 500;
        cluster.cutOff.clear();
        long held = leader.lastStored();
        while (lagging.lastStored() < held) {
            cluster.now += Cluster.TICK_NANOS;
            cluster.nodes.values().forEach(node -> node.replica.tick(cluster.now));
            cluster.settleUntil(() -> lagging.lastStored() >= held);
        }
        return lagging;
    }
}
