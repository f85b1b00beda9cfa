package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Reason;
import io.murmuration.membership.Groups;
import io.murmuration.membership.member.MemberState;
import io.murmuration.testkit.junit.MurmurationTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("cluster")
@MurmurationTest
class FaultsTest {

    @Test
    void aCrashedLeaderIsReplacedAndKeepsItsData(Cluster cluster) {
        Node first = cluster.leader();
        cluster.await(first.coordination().kv().put("kept", "yes"));

        cluster.faults().crash(first);
        Node second = cluster.leader();
        cluster.await(second.coordination().kv().put("new", "too"));
        cluster.faults().restart(first);

        assertThat(second).isNotSameAs(first);
        assertThat(cluster.await(first.coordination().kv().get("kept")))
                .map(KeyValue::value)
                .contains(Bytes.of("yes"));
        assertThat(cluster.await(first.coordination().kv().get("new")))
                .map(KeyValue::value)
                .contains(Bytes.of("too"));
    }

    @Test
    void allNodesKeepTheirDataAfterACrash(Cluster cluster) {
        cluster.await(cluster.leader().coordination().kv().put("kept", "yes"));

        cluster.nodes().forEach(cluster.faults()::crash);
        cluster.faults().restart(cluster.node(1), cluster.node(2), cluster.node(3));

        assertThat(cluster.await(cluster.node(2).coordination().kv().get("kept")))
                .map(KeyValue::value)
                .contains(Bytes.of("yes"));
    }

    @Test
    void anIsolatedNodeCannotWriteUntilItsLinksAreRestored(Cluster cluster) {
        Node alone = cluster.leader();
        cluster.faults().isolate(alone);

        assertThatThrownBy(() -> cluster.await(alone.coordination().kv().put("who", "alone")))
                .isInstanceOfSatisfying(
                        CoordinationException.class,
                        why -> assertThat(why.reason()).isEqualTo(Reason.NO_QUORUM));
        Node other = cluster.leader();
        assertThat(other).isNotSameAs(alone);
        assertThat(cluster.describe()).contains(alone.name() + " (running)", "link cut to");

        cluster.faults().heal();
        cluster.await(alone.coordination().kv().put("who", "all"));
    }

    @Test
    void aCrashedNodeIsDeadAndAStoppedOneHasLeft(Cluster cluster) {
        cluster.faults().crash(cluster.node(3));
        cluster.await("node-3 is dead", () -> state(cluster, "node-3") == MemberState.DEAD);

        cluster.faults().leave(cluster.node(2));
        cluster.await("node-2 has left", () -> state(cluster, "node-2") == MemberState.LEFT);

        cluster.faults().restart(cluster.node(2));
        assertThat(state(cluster, "node-2")).isEqualTo(MemberState.ALIVE);
    }

    private static MemberState state(Cluster cluster, String name) {
        return cluster.node(1).membership().view().member(name).orElseThrow().state();
    }

    @Test
    void actorsReachEachOtherUntilTheLinkIsCut(Cluster cluster) {
        List<String> received = new ArrayList<>();
        Groups.Key<String> key = Groups.Key.of("listeners", String.class);
        Behavior<String> keep = Behaviors.receive(String.class)
                .onAnyMessage(text -> {
                    received.add(text);
                    return Behaviors.same();
                })
                .build();
        Node here = cluster.node(1);
        Node there = cluster.node(2);
        here.membership().groups().join(key, here.spawn(keep, "listener"));
        cluster.time().advance(Duration.ofSeconds(1));

        ActorRef<String> found =
                cluster.await(there.membership().groups().find(key)).get(0);
        found.tell("one");
        cluster.time().advance(Duration.ZERO);
        cluster.faults().cutOneWay(there, here);
        found.tell("two");
        cluster.time().advance(Duration.ZERO);
        cluster.faults().heal();
        found.tell("three");
        cluster.time().advance(Duration.ZERO);

        assertThat(received).containsExactly("one", "three");
    }

    @Test
    void invalidFaultsAreRefused(Cluster cluster) {
        Node node = cluster.node(1);

        assertThatThrownBy(() -> cluster.node(4)).hasMessageContaining("numbered from 1 to 3");
        assertThatThrownBy(() -> cluster.faults().restart(node)).hasMessageContaining("CRASHED");
        assertThatThrownBy(() -> cluster.faults().cut(node, node)).hasMessageContaining("from itself");
        assertThatThrownBy(() -> cluster.time().advance(Duration.ofSeconds(-1))).hasMessageContaining("cannot go back");
    }
}
