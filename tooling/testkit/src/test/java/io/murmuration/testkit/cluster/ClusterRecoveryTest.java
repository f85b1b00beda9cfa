package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.murmuration.consensus.ClusterRecovery;
import io.murmuration.consensus.ClusterRecovery.Recovered;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Held;
import io.murmuration.consensus.Lock;
import io.murmuration.consensus.Session;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.ConfigVersion;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.internal.node.QuietLog;
import io.murmuration.consensus.log.LogRefusedException;
import io.murmuration.consensus.log.MemoryDirectory;
import io.murmuration.consensus.log.NodeDirectory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Two of three nodes are lost, and the third has all data. */
@Tag("cluster")
class ClusterRecoveryTest {

    private static final String GROUP = "memo";

    /**
     * Crashes all nodes, recovers the data of the last one, and starts the others with empty disks.
     */
    private static Recovered recover(Cluster cluster) {
        Node last = cluster.node(3);
        cluster.nodes().forEach(cluster.faults()::crash);
        MemoryDirectory disk = cluster.imageOf(last);
        Recovered recovered;
        try (NodeDirectory directory = disk.open()) {
            recovered = ClusterRecovery.recover(directory);
        }
        cluster.replaceDisk(last, disk);
        for (Node lost : List.of(cluster.node(1), cluster.node(2))) {
            cluster.replaceDisk(lost, new MemoryDirectory(lost.name()));
        }
        cluster.faults().restart(last);
        cluster.faults().restart(cluster.node(1), cluster.node(2));
        return recovered;
    }

    private static KeyValue get(Cluster cluster, Coordination node, String key) {
        return cluster.await(node.kv().get(key)).orElseThrow();
    }

    @Test
    void theClusterContinuesWithAllDataOfTheNode() {
        try (Cluster cluster = Cluster.start(ClusterSettings.of(3))) {
            Coordination before = cluster.leader().coordination();
            cluster.await(before.kv().put("customer/1", "ann"));
            cluster.await(before.kv().put("customer/2", "bob"));
            cluster.time().advance(Duration.ofSeconds(1));

            Recovered recovered = recover(cluster);

            Coordination recoveredNode = cluster.leader().coordination();
            assertThat(get(cluster, recoveredNode, "customer/2").value()).isEqualTo(Bytes.of("bob"));
            assertThat(recovered.formerNodes()).containsExactly("node-1", "node-2", "node-3");
            assertThat(recovered.newestRevision()).isGreaterThanOrEqualTo(2);
            assertThat(recovered.clusterId()).isNotEqualTo(recovered.formerClusterId());
            cluster.await(
                    "all three vote",
                    () -> cluster.await(recoveredNode.admin().status()).replicas().stream()
                                    .filter(each -> !each.role().equals("learner"))
                                    .count()
                            == 3);
        }
    }

    @Test
    void numbersThatClientsHaveSeenAreNotUsedAgain() {
        try (Cluster cluster = Cluster.start(ClusterSettings.of(3))) {
            Coordination before = cluster.leader().coordination();
            long revision = cluster.await(before.kv().put("a", "1"));
            KeyValue key = get(cluster, before, "a");
            Bytes numbered = cluster.await(before.kv().putSequential(Bytes.of("job/"), Bytes.of("x")));
            cluster.await(before.config().publish("limits", "max=3"));
            long version = cluster.await(before.config().publish("limits", "max=5"));
            cluster.await(before.config().publish("gone", "1"));
            long removal = cluster.await(before.config().remove("gone"));
            Held held = cluster.await(before.locks().lock("nightly").acquireAsync());
            cluster.time().advance(Duration.ofSeconds(1));

            recover(cluster);

            Coordination recoveredNode = cluster.leader().coordination();
            KeyValue same = get(cluster, recoveredNode, "a");
            assertThat(same.modRevision()).isGreaterThan(revision);
            assertThat(same.createRevision()).isGreaterThan(revision);
            assertThat(same.version()).isGreaterThan(key.version());
            assertThat(cluster.await(recoveredNode.kv().put("a", "2"))).isGreaterThan(same.modRevision());
            assertThat(cluster.await(recoveredNode.kv().putSequential(Bytes.of("job/"), Bytes.of("x"))))
                    .isGreaterThan(numbered);
            assertThat(cluster.await(recoveredNode.config().history("limits")))
                    .extracting(ConfigVersion::version)
                    .hasSize(2)
                    .allMatch(each -> each > version);
            assertThat(cluster.await(recoveredNode.config().publish("limits", "max=7")))
                    .isGreaterThan(version);
            assertThat(cluster.await(recoveredNode.config().publish("gone", "2")))
                    .isGreaterThan(removal);
            Held next = cluster.await(recoveredNode.locks().lock("nightly").acquireAsync());
            assertThat(next.token()).isGreaterThan(held.token());
        }
    }

    @Test
    void aRolloutGoesOn() {
        try (Cluster cluster = Cluster.start(ClusterSettings.of(3))) {
            Coordination before = cluster.leader().coordination();
            long version = cluster.await(before.config().publish("limits", "max=3"));
            Bytes key = Bytes.of("/_rollouts/limits");
            cluster.await(before.kv().commitRecipe(Txn.of(Op.put(key, rollout(version)))));
            cluster.time().advance(Duration.ofSeconds(1));

            recover(cluster);

            Coordination recoveredNode = cluster.leader().coordination();
            long moved = cluster.await(recoveredNode.config().get("limits"))
                    .orElseThrow()
                    .version();
            assertThat(moved).isGreaterThan(version);
            assertThat(get(cluster, recoveredNode, key.utf8()).value()).isEqualTo(rollout(moved));
        }
    }

    /** The bytes of {@code RolloutCodec}: "max=5" after this version, for 10 % of the nodes. */
    private static Bytes rollout(long version) {
        byte[] name = "limits".getBytes(StandardCharsets.UTF_8);
        byte[] content = "max=5".getBytes(StandardCharsets.UTF_8);
        ByteBuffer out = ByteBuffer.allocate(58);
        out.put((byte) 1).putInt(name.length).put(name);
        out.put((byte) 1).put((byte) 10);
        out.putInt(0).putLong(5).putInt(1);
        out.putInt(name.length)
                .put(name)
                .putLong(version)
                .putInt(content.length)
                .put(content);
        return Bytes.wrap(Arrays.copyOf(out.array(), out.position()));
    }

    @Test
    void noLockIsGrantedUntilItsHolderMustKnowAlsoAfterARestart() {
        Logger logger = (Logger) LoggerFactory.getLogger(QuietLog.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(lines);
        try (Cluster cluster = Cluster.start(ClusterSettings.of(3))) {
            Coordination before = cluster.leader().coordination();
            Session session = cluster.await(before.openSession(Duration.ofSeconds(40)));
            cluster.await(before.locks().in(session).lock("nightly").acquireAsync());
            cluster.time().advance(Duration.ofSeconds(1));
            recover(cluster);
            Lock other = cluster.leader().coordination().locks().lock("other");

            assertThatThrownBy(() -> cluster.await(other.acquireAsync(Duration.ofSeconds(20))))
                    .hasMessageMatching("(?s).*waits for former holders: no lock for (19|2.) s\\. .*raft end-quiet`");
            assertThat(lines.list)
                    .singleElement()
                    .matches(line -> line.getFormattedMessage().contains("`murmuration raft end-quiet`"));

            cluster.nodes().forEach(cluster.faults()::crash);
            cluster.nodes().forEach(cluster.faults()::restart);
            Coordination node = cluster.leader().coordination();
            cluster.time().advance(Duration.ofSeconds(15));
            assertThat(cluster.await(node.locks().lock("other").tryAcquire())).isEmpty();
            cluster.await(node.locks().lock("nightly").acquireAsync(Duration.ofSeconds(10)));
        } finally {
            logger.detachAppender(lines);
            logger.setLevel(null);
        }
    }

    @Test
    void aLockThatTheLogLacksIsAwaitedForTheUsualTtl() {
        try (Cluster cluster = Cluster.start(ClusterSettings.of(3))) {
            cluster.await(cluster.leader().coordination().kv().put("a", "1"));
            recover(cluster);
            Lock lock = cluster.leader().coordination().locks().lock("nightly");

            cluster.time().advance(Duration.ofSeconds(8));
            assertThat(cluster.await(lock.tryAcquire())).isEmpty();
            cluster.await(lock.acquireAsync(Duration.ofSeconds(3)));
        }
    }

    @Test
    void groupsOfApplicationsAreRecovered() {
        try (Cluster cluster = Cluster.start(ClusterSettings.of(3))) {
            for (Node node : cluster.nodes()) {
                node.coordination().run(Memo.REPLICATED);
            }
            cluster.await(cluster.node(1).coordination().ask(Memo.REPLICATED).apply("kept"));
            cluster.time().advance(Duration.ofSeconds(5));

            assertThat(recover(cluster).groups()).containsExactly(GROUP);

            cluster.node(3).coordination().run(Memo.REPLICATED);
            assertThat(cluster.await(
                            cluster.node(1).coordination().ask(Memo.REPLICATED).ask("", ReadMode.LINEARIZABLE)))
                    .isEqualTo("kept");
        }
    }

    @Test
    void anEmptyDirectoryIsRefused() {
        try (NodeDirectory empty = new MemoryDirectory("empty").open()) {
            assertThatThrownBy(() -> ClusterRecovery.recover(empty))
                    .isInstanceOf(LogRefusedException.class)
                    .hasMessageContaining("there is nothing to recover");
        }
    }
}
