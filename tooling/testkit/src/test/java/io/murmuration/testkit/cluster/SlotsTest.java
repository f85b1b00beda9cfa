package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.murmuration.consensus.ShardedWorker;
import io.murmuration.consensus.Shards;
import io.murmuration.testkit.junit.MurmurationTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Messages to the slots of sharded workers. */
@Tag("cluster")
@MurmurationTest(nodes = 3)
class SlotsTest {

    private static final int SLOTS = 3;

    private final List<String> received = new ArrayList<>();

    private Shards<String> run(Node node, String worker) {
        return node.coordination()
                .sharded(ShardedWorker.of(worker, String.class, SLOTS, (slot, token) -> behavior(worker + "/" + slot)));
    }

    private Behavior<String> behavior(String slot) {
        return Behaviors.receive(String.class)
                .onAnyMessage(wanted -> {
                    received.add(wanted + " at " + slot);
                    return Behaviors.same();
                })
                .build();
    }

    @Test
    void workersWithACommonNamePrefixGetTheirOwnMessages(Cluster cluster) {
        List<String> workers = List.of("rooms", "rooms/small");
        for (String worker : workers) {
            cluster.nodes().forEach(node -> run(node, worker));
            cluster.time().advance(Duration.ofSeconds(30));
        }

        List<String> sent = new ArrayList<>();
        for (Node node : cluster.nodes()) {
            for (String worker : workers) {
                for (int slot = 0; slot < SLOTS; slot++) {
                    String wanted = worker + "/" + slot;
                    run(node, worker).slot(slot).tell(wanted);
                    sent.add(wanted + " at " + wanted);
                }
            }
        }
        cluster.time().advance(Duration.ofSeconds(5));

        assertThat(received).containsExactlyInAnyOrderElementsOf(sent);
    }
}
