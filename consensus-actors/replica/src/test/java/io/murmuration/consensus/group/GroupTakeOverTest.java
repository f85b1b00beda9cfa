package io.murmuration.consensus.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.raft.Configuration;
import io.murmuration.consensus.raft.RaftMessage.Heartbeat;
import io.murmuration.consensus.raft.ReplicaSet;
import java.util.List;
import org.junit.jupiter.api.Test;

class GroupTakeOverTest {

    private static final long SESSION = 0xabc;

    @Test
    void theSurvivorKeepsWritesAndSessionsAndTheOtherReturnsAsALearner() {
        Cluster cluster = new Cluster(2, 0, GroupSettings.Limits.DEFAULT);
        Node former = cluster.leader();
        Node survivor = cluster.follower();
        cluster.open(former, SESSION, 10_000);
        cluster.add(former, SESSION, 1, 5);
        cluster.cutOff.add(former.id);
        former.ask(cluster.command(SESSION, 2, 100));

        takeOver(cluster, survivor);

        ReplicaFacts facts = survivor.replica.facts(cluster.now);
        assertThat(facts.leads()).isTrue();
        assertThat(facts.voters()).containsExactly(survivor.self());
        assertThat(Cluster.number(cluster.add(survivor, SESSION, 2, 1))).isEqualTo(6);
        cluster.cutOff.clear();
        cluster.ticksUntil(() -> former.machine.sum() == 6);
        assertThat(former.replica.raft().configuration())
                .isEqualTo(Configuration.of(ReplicaSet.of(survivor.id), ReplicaSet.of(former.id)));
    }

    @Test
    void aReplicaIsNotSealedAmongThreeVotersOrBelowTheLevelOfTheArbiter() {
        List<ReplicaAddress> older = List.of(Node.address(1).atLevel(FeatureLevel.ARBITER - 1), Node.address(2));
        for (Cluster cluster : List.of(new Cluster(3), new Cluster(0, GroupSettings.Limits.DEFAULT, 1, older))) {
            Node alone = cluster.follower();
            cluster.cutOff.add(alone.id);

            takeOver(cluster, alone);

            assertThat(alone.leads()).isFalse();
            assertThat(alone.replica.facts(cluster.now).isSealed()).isFalse();
        }
    }

    @Test
    void aNewSecondVoterIsOneOfTwoOnlyWithTheWritesThatTheFirstCommittedAlone() {
        Cluster cluster = new Cluster(1, 0, GroupSettings.Limits.DEFAULT);
        Node first = cluster.leader();
        first.obey(new Permit() {});
        Node second = cluster.newcomer(2);
        cluster.ask(first, new Request.AddReplica(cluster.nextId(), second.self()));
        cluster.ticks(10);
        first.ask(new Request.PromoteReplica(cluster.nextId(), second.id));
        // The change is proposed at the tick after the learner's next reply.
        cluster.add(first, 0);
        cluster.now += Cluster.TICK_NANOS;
        first.replica.tick(cluster.now);
        first.diskStalls = true;
        first.work();
        Request write = cluster.command(0, 0, 5);
        first.ask(write);
        first.work();
        long change = first.replica.raft().lastIndex() - 1;
        first.outbox.removeIf(Heartbeat.class::isInstance);
        second.replica.receive(first.outbox.remove(), cluster.now);
        first.outbox.clear();
        first.diskStalls = false;
        first.work();
        assertThat(first.answer(write.id())).isInstanceOf(Response.Done.class);

        // Of all that follows, the second voter learns only that the change is committed.
        cluster.cutOff.add(first.id);
        long term = first.replica.raft().term();
        second.replica.receive(new Heartbeat(first.id, second.id, term, change, 0, 0), cluster.now);
        cluster.settle();
        assertThat(second.replica.facts(cluster.now).voters()).hasSize(2);
        assertThat(second.replica.facts(cluster.now).isOneOfTwo()).isFalse();

        cluster.cutOff.clear();
        cluster.ticksUntil(() -> second.replica.facts(cluster.now).isOneOfTwo());
        assertThat(second.machine.sum()).isEqualTo(5);
    }

    private static void takeOver(Cluster cluster, Node node) {
        cluster.ticksUntil(() -> !node.replica.facts(cluster.now).hearsLeader());
        node.replica.seal(cluster.now);
        cluster.settle();
        node.replica.takeOver(node.replica.facts(cluster.now).term(), cluster.now);
        cluster.settle();
    }
}
