package io.murmuration.lab.swim;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.murmuration.consensus.SingletonWorker;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.Node;
import io.murmuration.testkit.junit.MurmurationTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The test that the README shows: between the tags it says what is shown there, to the letter. */
@Tag("cluster")
// tag::user-test
@MurmurationTest(nodes = 3)
class BillingTest {

    record Billed(Node where, long token) {}

    private final List<Billed> bills = new ArrayList<>();

    private ActorRef<String> billing(Node node) {
        return node.coordination().singleton(SingletonWorker.of("billing", String.class, token -> worker(node, token)));
    }

    private Behavior<String> worker(Node node, long token) {
        return Behaviors.receive(String.class)
                .onAnyMessage(bill -> {
                    bills.add(new Billed(node, token));
                    return Behaviors.same();
                })
                .build();
    }

    @Test
    void billingGoesOnWhenItsNodeCrashes(Cluster cluster) {
        cluster.nodes().forEach(this::billing);
        billing(cluster.node(1)).tell("first");
        cluster.await("the first is billed", () -> bills.size() == 1);
        Billed first = bills.get(0);

        cluster.faults().crash(first.where());
        cluster.time().advance(Duration.ofSeconds(10));
        billing(cluster.follower()).tell("second");
        cluster.await("the second is billed", () -> bills.size() == 2);

        assertThat(bills.get(1).where()).isNotSameAs(first.where());
        assertThat(bills.get(1).token()).isGreaterThan(first.token());
    }
}
// end::user-test
