package io.murmuration.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Real nodes of Akka Cluster that have no seed nodes. */
@Tag("real-time")
class ClusterFormationTest {

    private static final String FORMING = """
            akka {
              loglevel = WARNING
              remote.artery.canonical.port = 0
              cluster {
                seed-nodes = []
                jmx.enabled = off
                gossip-interval = 200 ms
                leader-actions-interval = 200 ms
              }
            }
            murmuration.cluster-formation.enabled = on
            """;

    private final AkkaNode.Links links = new AkkaNode.Links();
    private final List<AkkaNode> nodes = new ArrayList<>();

    @AfterEach
    void stop() {
        nodes.forEach(AkkaNode::close);
        until(() -> nodes.stream().allMatch(AkkaNode::isTerminated));
    }

    private static void until(Callable<Boolean> condition) {
        await().atMost(Duration.ofMinutes(1)).ignoreExceptions().until(condition);
    }

    private long keys() {
        Op.Range all = Op.Range.of(KeyRange.prefix(Bytes.of("murmuration/cluster-formation/")));
        return Coordination.get(nodes.get(1).system)
                .kv()
                .find(all, ReadMode.LINEARIZABLE)
                .toCompletableFuture()
                .join()
                .count();
    }

    @Test
    @Tag("faults")
    void nodesFormOneClusterAndOneThatLeavesTakesItsRecordAlong() {
        for (int number = 1; number <= 3; number++) {
            nodes.add(new AkkaNode(links, number, FORMING));
        }
        until(() -> nodes.stream().allMatch(node -> node.members().size() == 3) && keys() == 6);

        nodes.get(0).close();
        until(nodes.get(0)::isTerminated);
        assertThat(keys()).isEqualTo(4);

        nodes.add(new AkkaNode(links, 4, FORMING));
        until(() -> nodes.get(3).members().size() == 3 && keys() == 6);
    }

    /** Akka's first seed node founds a cluster at each start, unless another seed answers. */
    @Test
    void theManualNamesAllThreeNodesAsSeeds() {
        assertThat(AkkaNode.manual().resolve().getStringList("akka.cluster.seed-nodes"))
                .hasSize(3);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            akka.remote.artery.untrusted-mode = on             | do not include murmuration-artery.conf
            akka.actor.provider = local                        | provider = cluster
            murmuration.cluster-formation.founding-delay = 1 s | 5 s to 365 d
            murmuration.cluster-formation.enable = on          | cluster-formation.enable
            """)
    void aNodeThatCouldNeverJoinDoesNotStart(String setting, String advice) {
        assertThatThrownBy(() -> nodes.add(new AkkaNode(links, 1, FORMING + setting)))
                .hasStackTraceContaining(advice);
    }
}
