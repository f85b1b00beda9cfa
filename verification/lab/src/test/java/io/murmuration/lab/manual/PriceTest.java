package io.murmuration.lab.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.Candidacy;
import io.murmuration.consensus.Config;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.ElectionListener;
import io.murmuration.consensus.Held;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.Leadership;
import io.murmuration.consensus.Lock;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.membership.member.Tags;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.Node;
import io.murmuration.testkit.junit.MurmurationTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The costs in docs/start/which-api.md of each API, in log entries. Each entry is a round trip
 * and a sync on a majority.
 */
@Tag("cluster")
@MurmurationTest
class PriceTest {

    private static long entries(Cluster cluster) {
        return cluster.await(cluster.leader().coordination().admin().status()).commitIndex();
    }

    private static void assertCosts(Cluster cluster, int entries, Runnable action) {
        long before = entries(cluster);
        action.run();
        assertThat(entries(cluster) - before).isEqualTo(entries);
    }

    @Test
    void staleReadsAndGossipCostNoEntryAndAChangeCostsOne(Cluster cluster) {
        Node node = cluster.follower();
        Kv kv = node.coordination().kv();
        Config config = node.coordination().config();
        long revision = cluster.await(kv.put("key", "0"));
        cluster.await(config.publish("limits", "0"));
        cluster.time().advance(Duration.ofMinutes(1));

        assertCosts(cluster, 1, () -> cluster.await(kv.put("key", "1")));
        assertCosts(cluster, 1, () -> cluster.await(kv.compareAndSet(Bytes.of("key"), revision, Bytes.of("2"))));
        assertCosts(cluster, 1, () -> cluster.await(config.publish("limits", "1")));
        assertCosts(cluster, 0, () -> {
            ReadMode stale = new ReadMode.Stale(Duration.ofSeconds(5));
            cluster.await(kv.find(Op.Range.of(Bytes.of("key")), stale));
            cluster.await(kv.get("key"));
            cluster.await(node.membership().updateTags(Tags.none().with("load", "low")));
            cluster.time().advance(Duration.ofMinutes(1));
        });
    }

    @Test
    void aLockCostsOneEntryToAcquireAndOneToReleaseAndNoneToHold(Cluster cluster) {
        Coordination coordination = cluster.follower().coordination();
        Lock lock = coordination.locks().lock("one");
        cluster.await(cluster.await(lock.acquireAsync()).release());
        cluster.await(campaign(cluster, coordination).withdraw());
        cluster.time().advance(Duration.ofMinutes(1));

        List<Held> held = new ArrayList<>();
        assertCosts(cluster, 1, () -> held.add(cluster.await(lock.acquireAsync())));
        assertCosts(cluster, 0, () -> cluster.time().advance(Duration.ofMinutes(1)));
        assertCosts(cluster, 1, () -> cluster.await(held.get(0).release()));

        List<Candidacy> candidacies = new ArrayList<>();
        assertCosts(cluster, 1, () -> candidacies.add(campaign(cluster, coordination)));
        assertCosts(cluster, 0, () -> cluster.time().advance(Duration.ofMinutes(1)));
        assertCosts(cluster, 1, () -> cluster.await(candidacies.get(0).withdraw()));
    }

    /** Takes part in an election without competitors, and returns when it leads. */
    private static Candidacy campaign(Cluster cluster, Coordination coordination) {
        List<Leadership> terms = new ArrayList<>();
        Candidacy candidacy = coordination.election("scheduler").campaign("here", new ElectionListener() {
            @Override
            public void started(Leadership leadership) {
                terms.add(leadership);
            }

            @Override
            public void stopped(String why) {
                // Nothing to stop.
            }
        });
        cluster.await("it leads", () -> !terms.isEmpty());
        return candidacy;
    }
}
