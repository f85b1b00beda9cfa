package io.murmuration.consensus.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.exchange.GroupStatus.ReplicaStatus;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.raft.Configuration;
import io.murmuration.consensus.raft.ReplicaSet;
import io.murmuration.consensus.raft.SnapshotSender;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class GroupMembershipTest {

    @Test
    void aLeaderThatCanWriteNoSnapshotSendsOneFromItsHeapAndRepeatsItOnlyAfterAPause() {
        Cluster cluster = new Cluster(1);
        Node leader = cluster.leader();
        cluster.add(leader, 5);
        leader.snapshotsFail = true;
        Node learner = cluster.newcomer(2);
        List<Long> arrivals = new ArrayList<>();
        learner.refusesSnapshots = 1;
        learner.atSnapshot = () -> arrivals.add(cluster.now);

        add(cluster, leader, Node.address(2));
        cluster.ticksUntil(() -> !arrivals.isEmpty());
        Node next = cluster.newcomer(3);
        add(cluster, leader, Node.address(3));
        cluster.ticksUntil(() -> next.machine.sum() == 5);
        cluster.ticks(1_200);
        cluster.add(leader, 2);
        cluster.ticks(5);

        assertThat(learner.machine.sum()).isEqualTo(7);
        assertThat(arrivals).hasSize(2);
        assertThat(arrivals.get(1) - arrivals.get(0))
                .as("the receiver has dropped the parts of the first copy")
                .isGreaterThan(SnapshotSender.Pace.DEFAULT.patienceTicks() * Cluster.TICK_NANOS);
    }

    @Test
    void aLearnerThatKeepsUpWithBatchesIsPromotedUnderLoad() {
        Cluster cluster = new Cluster(3);
        Node leader = cluster.leader();
        for (long id = 4; id <= 40; id++) {
            cluster.newcomer(id);
            add(cluster, leader, Node.address(id));
        }
        cluster.ticks(60);
        for (int i = 0; i < 300; i++) {
            cluster.add(leader, 1);
        }

        ReplicaStatus seen = leader.replica.status().replicas().get(39);
        assertThat(seen.state()).isEqualTo("batched");
        assertThat(seen.matchIndex()).isLessThan(leader.replica.raft().commitIndex() - 256);
        assertThat(change(cluster, leader, new Request.PromoteReplica(cluster.nextId(), 40)))
                .isInstanceOf(Response.Done.class);
        assertThat(cluster.node(40).machine.sum()).isEqualTo(300);
    }

    @Test
    void aNewcomerLearnsAndIsPromotedWhereAVoterIsMissing() {
        Cluster cluster = new Cluster(2, 3, Cluster.limits(5, 4));
        Node leader = cluster.leader();
        for (int i = 0; i < 20; i++) {
            cluster.add(leader, 1);
        }
        Node newcomer = cluster.newcomer(3);

        assertThat(add(cluster, leader, Node.address(3))).isInstanceOf(Response.Done.class);
        cluster.ticks(40);

        assertThat(newcomer.machine.sum()).isEqualTo(20);
        assertThat(leader.replica.raft().configuration()).isEqualTo(Configuration.of(1, 2, 3));
        assertThat(newcomer.replica.addressOf(leader.id)).isEqualTo(Node.address(leader.id));
        assertThat(newcomer.replica.status().replicas()).hasSize(3);
    }

    @Test
    void aNewcomerStaysALearnerWhereThereAreVotersEnough() {
        Cluster cluster = new Cluster(3);
        Node leader = cluster.leader();
        cluster.newcomer(4);
        add(cluster, leader, Node.address(4));
        cluster.ticks(40);
        assertThat(leader.replica.raft().configuration())
                .isEqualTo(Configuration.of(ReplicaSet.of(1, 2, 3), ReplicaSet.of(4)));

        assertThat(change(cluster, leader, new Request.PromoteReplica(cluster.nextId(), 4)))
                .isInstanceOf(Response.Done.class);
        assertThat(leader.replica.raft().configuration()).isEqualTo(Configuration.of(1, 2, 3, 4));
    }

    @Test
    void theNewReplicaOfANodeTakesThePlaceOfItsFormerOne() {
        Cluster cluster = new Cluster(3);
        Node leader = cluster.leader();
        Node wiped = cluster.follower();
        cluster.nodes.remove(wiped.id);
        cluster.newcomer(9);

        add(cluster, leader, new ReplicaAddress(9, "node-" + wiped.id, "elsewhere:1"));
        cluster.ticks(60);

        ReplicaSet voters = leader.replica.raft().configuration().voters();
        assertThat(voters).isEqualTo(ReplicaSet.of(1, 2, 3).without(wiped.id).with(9));
        assertThat(leader.replica.raft().configuration().isJoint()).isFalse();
        assertThat(leader.replica.addressOf(wiped.id)).isNull();
    }

    @Test
    void aChangeThatWouldLeaveNoLiveMajorityIsRefused() {
        Cluster cluster = new Cluster(3);
        Node leader = cluster.leader();
        Node dead = cluster.follower();
        cluster.cutOff.add(dead.id);
        cluster.ticks(25);
        Node alive = cluster.follower();

        assertThat(remove(cluster, leader, alive.id)).isInstanceOfSatisfying(Response.Failed.class, failed -> {
            assertThat(failed.reason()).isEqualTo(Reason.CHANGE_REFUSED);
            assertThat(failed.message()).contains("no majority of the voters");
        });
        assertThat(remove(cluster, leader, dead.id)).isInstanceOf(Response.Done.class);
    }

    @Test
    void soIsOneThatCountsOnAVoterThatHasJustDied() {
        Cluster cluster = new Cluster(3);
        Node leader = cluster.leader();
        cluster.ticks(5);
        cluster.cutOff.add(cluster.follower().id);

        assertThat(remove(cluster, leader, cluster.follower().id)).isInstanceOf(Response.Failed.class);
        assertThat(leader.replica.raft().configuration()).isEqualTo(Configuration.of(1, 2, 3));
    }

    @Test
    void noChangeIsProposedThatAVoterWhichHasJustDiedWouldHaveToCommit() {
        Cluster cluster = twoVotersAndALearner();
        Node leader = cluster.leader();
        long other = leader.id == 1 ? 2 : 1;
        cluster.cutOff.add(other);

        leader.ask(new Request.PromoteReplica(cluster.nextId(), 3));
        cluster.ticks(60);

        assertThat(leader.replica.raft().configurationsAhead()).noneMatch(each -> each.isVoter(3));
    }

    @Test
    void aLearnerThatHasJustDiedDoesNotTakeAFreeSeat() {
        Cluster cluster = twoVotersAndALearner();
        Node leader = cluster.leader();
        long other = leader.id == 1 ? 2 : 1;
        cluster.cutOff.add(3L);

        assertThat(remove(cluster, leader, other)).isInstanceOf(Response.Done.class);
        cluster.ticks(60);

        assertThat(leader.replica.raft().configuration().voters()).isEqualTo(ReplicaSet.of(leader.id));
        assertThat(cluster.add(leader, 1)).isInstanceOf(Response.Done.class);
    }

    @Test
    void aReplicaThatRespondsIsActiveRightAfterTheQuorumCheck() {
        Cluster cluster = new Cluster(3);
        Node leader = cluster.leader();

        for (int i = 0; i < 40; i++) {
            cluster.now += Cluster.TICK_NANOS;
            leader.replica.tick(cluster.now);
            assertThat(leader.replica.status().replicas()).allMatch(ReplicaStatus::active);
            cluster.settle();
        }
    }

    @Test
    void aRemovedReplicaIsInformedAndOneThatMissesItIsReported() {
        Cluster cluster = new Cluster(3);
        Node leader = cluster.leader();
        Node removed = cluster.follower();
        cluster.cutOff.add(removed.id);
        assertThat(remove(cluster, leader, removed.id)).isInstanceOf(Response.Done.class);
        cluster.ticks(10);
        cluster.cutOff.clear();
        cluster.ticks(60);

        assertThat(leader.events).contains(new GroupEvent.Stranger(removed.id));
        assertThat(cluster.leader()).isSameAs(leader);
    }

    @Test
    void aReplicaMayMove() {
        Cluster cluster = new Cluster(3);
        Node leader = cluster.leader();
        Node moved = cluster.follower();
        ReplicaAddress there = new ReplicaAddress(moved.id, "node-" + moved.id, "elsewhere:1");

        assertThat(add(cluster, leader, there)).isInstanceOf(Response.Done.class);
        cluster.ticks(3);

        assertThat(cluster.nodes.values())
                .allSatisfy(node -> assertThat(node.replica.addressOf(moved.id)).isEqualTo(there));
        assertThat(moved.events)
                .anySatisfy(event -> assertThat(event)
                        .isInstanceOfSatisfying(
                                GroupEvent.Reconfigured.class,
                                changed -> assertThat(changed.addresses()).contains(there)));
    }

    @Test
    void leadershipIsTransferredOnRequest() {
        Cluster cluster = new Cluster(3);
        Node leader = cluster.leader();
        Node target = cluster.follower();

        Request.TransferLeader request = new Request.TransferLeader(cluster.nextId(), target.id);
        leader.ask(request);
        cluster.settle();
        cluster.ticks(2);

        assertThat(leader.answer(request.id())).isInstanceOf(Response.Done.class);
        assertThat(cluster.leader()).isSameAs(target);
    }

    @Test
    void leadershipIsTransferredJustAfterACheckOfTheQuorum() {
        Cluster cluster = new Cluster(3);
        Node leader = cluster.leader();
        Node target = cluster.follower();
        cluster.ticksUntil(
                () -> !Objects.requireNonNull(leader.replica.raft().tracker().get(target.id))
                        .recentActive());

        Request.TransferLeader request = new Request.TransferLeader(cluster.nextId(), target.id);
        leader.ask(request);
        cluster.settle();
        cluster.ticks(2);

        assertThat(leader.answer(request.id())).isInstanceOf(Response.Done.class);
        assertThat(cluster.leader()).isSameAs(target);
    }

    @Test
    void aRetiringLeaderTransfersLeadershipAndRedirectsClients() {
        Cluster cluster = new Cluster(3);
        Node leader = cluster.leader();

        leader.replica.retire(cluster.now);
        cluster.settle();
        cluster.ticks(2);
        Response answer = cluster.add(leader, 5);

        Node next = cluster.leader();
        assertThat(next).isNotSameAs(leader);
        assertThat(answer).isEqualTo(new Response.NotLeader(answer.id(), next.id, "host-" + next.id + ":1"));
    }

    @Test
    void commandsWaitDuringALeadershipTransferAndAreThenRedirected() {
        Cluster cluster = new Cluster(3);
        Node leader = cluster.leader();
        Node target = cluster.follower();
        leader.ask(new Request.TransferLeader(cluster.nextId(), target.id));
        Request.Command first = cluster.command(0, 0, 5);
        leader.ask(first);
        cluster.settle();
        cluster.ticks(2);

        Response answer = leader.answer(first.id());
        if (answer instanceof Response.Done) {
            assertThat(cluster.leader().machine.sum()).isEqualTo(5);
        } else {
            assertThat(answer).isInstanceOf(Response.NotLeader.class);
            assertThat(cluster.leader().machine.sum()).isZero();
        }
    }

    @Test
    void seatsChangeInOneChange() {
        Cluster cluster = new Cluster(3);
        Node leader = cluster.leader();
        Node leaving = cluster.follower();
        cluster.newcomer(4);
        add(cluster, leader, Node.address(4));
        cluster.ticks(40);

        assertThat(reseat(cluster, leader, 4, leaving.id, 0)).isInstanceOf(Response.Done.class);
        cluster.ticks(10);

        ReplicaSet voters = ReplicaSet.of(1, 2, 3).without(leaving.id).with(4);
        assertThat(leader.replica.raft().configuration())
                .isEqualTo(Configuration.of(voters, ReplicaSet.of(leaving.id)));
        assertThat(leader.replica.addressOf(leaving.id)).isEqualTo(Node.address(leaving.id));
        assertThat(reseat(cluster, leader, 4, leaving.id, 0)).isInstanceOf(Response.Done.class);
    }

    @Test
    void seatsChangeOnlyWhereLiveMajoritiesAreBeforeAndAfter() {
        Cluster cluster = new Cluster(3);
        Node leader = cluster.leader();
        Node dead = cluster.follower();
        cluster.newcomer(4);
        add(cluster, leader, Node.address(4));
        cluster.cutOff.add(dead.id);
        cluster.ticks(40);
        Node alive = cluster.follower();

        assertThat(reseat(cluster, leader, 0, alive.id, 0)).satisfies(refused("no majority of the voters"));
        assertThat(reseat(cluster, leader, 4, leader.id, 0))
                .satisfies(refused("is the leader: transfer leadership first"));
        assertThat(reseat(cluster, leader, 5, 0, dead.id)).satisfies(refused("is not a learner that has caught up"));
        assertThat(leader.replica.raft().configuration().voters()).isEqualTo(ReplicaSet.of(1, 2, 3));
        assertThat(reseat(cluster, leader, 4, 0, dead.id)).isInstanceOf(Response.Done.class);
        cluster.ticks(10);
        assertThat(leader.replica.raft().configuration())
                .isEqualTo(
                        Configuration.of(ReplicaSet.of(1, 2, 3).without(dead.id).with(4), ReplicaSet.EMPTY));
    }

    @Test
    void aTransferDoesNotCancelAChangeThatWaitsForReplies() {
        Cluster cluster = twoVotersAndALearner();
        Node leader = cluster.leader();
        long other = 3 - leader.id;
        Request removal = new Request.RemoveReplica(cluster.nextId(), other);
        Request transfer = new Request.TransferLeader(cluster.nextId(), other);

        leader.ask(removal);
        leader.ask(transfer);
        cluster.settle();
        cluster.ticksUntil(() -> leader.answer(removal.id()) != null);

        assertThat(leader.answer(transfer.id())).satisfies(refused("a change of the voters is in progress"));
        assertThat(leader.answer(removal.id())).isInstanceOf(Response.Done.class);
    }

    private static Consumer<Response> refused(String why) {
        return response -> assertThat(response).isInstanceOfSatisfying(Response.Failed.class, failed -> {
            assertThat(failed.reason()).isEqualTo(Reason.CHANGE_REFUSED);
            assertThat(failed.message()).contains(why);
        });
    }

    private static Cluster twoVotersAndALearner() {
        Cluster cluster = new Cluster(2, 2, GroupSettings.Limits.DEFAULT);
        Node leader = cluster.leader();
        cluster.newcomer(3);
        add(cluster, leader, Node.address(3));
        cluster.ticks(40);
        return cluster;
    }

    /** A change of the voters waits for their next replies. */
    private static Response change(Cluster cluster, Node leader, Request request) {
        leader.ask(request);
        cluster.settle();
        cluster.ticksUntil(() -> leader.answer(request.id()) != null);
        return leader.answer(request.id());
    }

    private static Response reseat(Cluster cluster, Node leader, long promote, long demote, long remove) {
        return change(cluster, leader, new Request.Reseat(cluster.nextId(), promote, demote, remove));
    }

    private static Response add(Cluster cluster, Node leader, ReplicaAddress address) {
        return cluster.ask(leader, new Request.AddReplica(cluster.nextId(), address));
    }

    private static Response remove(Cluster cluster, Node leader, long replica) {
        return change(cluster, leader, new Request.RemoveReplica(cluster.nextId(), replica));
    }
}
