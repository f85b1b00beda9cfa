package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.Candidacy;
import io.murmuration.consensus.Election;
import io.murmuration.consensus.ElectionListener;
import io.murmuration.consensus.Leadership;
import io.murmuration.testkit.junit.MurmurationTest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("cluster")
@MurmurationTest(nodes = 3)
class ProclaimTest implements ElectionListener {

    @Override
    public void started(Leadership leadership) {}

    @Override
    public void stopped(String why) {}

    @Test
    void theLastOfSeveralValuesStays(Cluster cluster) {
        Node node = cluster.node(1);
        Election boss = node.coordination().election("boss");
        node.coordination().election("opens the session").campaign("", this);
        cluster.time().advance(Duration.ofSeconds(1));
        cluster.faults().isolate(node);
        Candidacy candidacy = boss.campaign("0", this);
        cluster.time().advance(Duration.ofMillis(100));

        List<CompletionStage<Void>> calls =
                Stream.of("1", "2", "3").map(candidacy::proclaim).toList();
        cluster.time().advance(Duration.ofMillis(100));
        cluster.faults().heal();
        calls.forEach(cluster::await);

        assertThat(cluster.await(boss.candidates()))
                .extracting(each -> each.value().utf8())
                .containsExactly("3");
    }
}
