package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.consensus.Backup;
import io.murmuration.consensus.Backup.Summary;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.DurableTopic;
import io.murmuration.consensus.Held;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.ReplicatedGroup;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.bootstrap.Acceptance;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.internal.backup.TransientFounding;
import io.murmuration.consensus.log.LogRefusedException;
import io.murmuration.consensus.log.LogSettings;
import io.murmuration.consensus.log.MemoryDirectory;
import io.murmuration.consensus.log.NodeDirectory;
import io.murmuration.consensus.machine.QuietTimes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("cluster")
class BackupTest {

    private static byte[] save(Cluster cluster, Node node) throws IOException {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        Summary written = cluster.await(node.coordination().backup()).writeTo(file);
        assertThat(Backup.verify(new ByteArrayInputStream(file.toByteArray()))).isEqualTo(written);
        return file.toByteArray();
    }

    /**
     * Crashes all nodes, restores the backup on the first one, and starts the others with empty
     * disks.
     */
    private static void restore(Cluster cluster, byte[] file) throws IOException {
        cluster.nodes().forEach(cluster.faults()::crash);
        for (Node node : cluster.nodes()) {
            MemoryDirectory disk = new MemoryDirectory(node.name());
            if (node.number() == 1) {
                try (NodeDirectory directory = disk.open()) {
                    Backup.restore(new ByteArrayInputStream(file), directory);
                }
            }
            cluster.replaceDisk(node, disk);
        }
        cluster.faults().restart(cluster.node(1));
        cluster.faults().restart(cluster.node(2), cluster.node(3));
    }

    @Test
    void aRestoredClusterContinuesFromTheBackupWithHigherNumbers() throws IOException {
        try (Cluster cluster = Cluster.start(ClusterSettings.of(3))) {
            Coordination before = cluster.leader().coordination();
            cluster.await(before.kv().put("a", "saved"));
            cluster.await(before.config().publish("limits", "max=3"));
            byte[] file = save(cluster, cluster.follower());
            long revision = cluster.await(before.kv().put("a", "lost"));
            long version = cluster.await(before.config().publish("limits", "max=5"));
            Held held = cluster.await(before.locks().lock("nightly").acquireAsync());

            restore(cluster, file);

            Coordination restored = cluster.leader().coordination();
            KeyValue key = cluster.await(restored.kv().get("a")).orElseThrow();
            assertThat(key.value()).isEqualTo(Bytes.of("saved"));
            assertThat(key.modRevision()).isGreaterThan(revision);
            assertThat(cluster.await(restored.config().publish("limits", "max=7")))
                    .isGreaterThan(version);
            assertThat(cluster.await(restored.locks().lock("nightly").acquireAsync())
                            .token())
                    .isGreaterThan(held.token());
        }
    }

    /** The first node has the only log of the group after the restore. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aBackupContainsTheGroupsOfApplications(int runsFirst) throws IOException {
        try (Cluster cluster = Cluster.start(ClusterSettings.of(3))) {
            cluster.nodes().forEach(node -> node.coordination().run(Memo.REPLICATED));
            cluster.await(cluster.node(1).coordination().ask(Memo.REPLICATED).apply("kept"));
            cluster.time().advance(Duration.ofSeconds(5));
            byte[] file = save(cluster, cluster.node(2));

            restore(cluster, file);

            Kv kv = cluster.node(3).coordination().kv();
            cluster.time().advance(Duration.ofSeconds(70));
            assertThat(cluster.await(kv.get("/_groups/memo")))
                    .as("the key of a group that no node runs")
                    .isEmpty();

            cluster.node(runsFirst).coordination().run(Memo.REPLICATED);
            cluster.time().advance(Duration.ofSeconds(35));

            ReplicatedGroup<String, String> group =
                    cluster.node(3).coordination().ask(Memo.REPLICATED);
            assertThat(cluster.await(group.ask("", ReadMode.LINEARIZABLE))).isEqualTo("kept");
            cluster.await(group.apply("later"));
            cluster.nodes().forEach(node -> node.coordination().run(Memo.REPLICATED));
            cluster.await("all vote", () -> OwnGroupsTest.voters(cluster, group).size() == 3);
            cluster.faults().crash(cluster.node(2));
            assertThat(cluster.await(group.ask("", ReadMode.LINEARIZABLE))).isEqualTo("later");
        }
    }

    @Test
    void threeFoundersContinueFromOneBackupWithItsGroups() throws IOException {
        try (Cluster cluster = Cluster.start(ClusterSettings.of(3))) {
            Coordination before = cluster.leader().coordination();
            cluster.nodes().forEach(node -> node.coordination().run(Memo.REPLICATED));
            cluster.await(before.ask(Memo.REPLICATED).apply("kept"));
            cluster.await(before.kv().put("a", "saved"));
            cluster.time().advance(Duration.ofSeconds(5));
            byte[] file = save(cluster, cluster.leader());
            List<ReplicaAddress> founders = cluster.await(before.admin().status()).replicas().stream()
                    .map(each -> each.address())
                    .map(each -> new ReplicaAddress(each.replica() ^ 1, each.node(), each.endpoint()))
                    .toList();
            long micros = 1_798_286_400_000_000L;
            TransientFounding founding = new TransientFounding(
                    77, founders, micros, () -> new ByteArrayInputStream(file), true, QuietTimes.NONE);
            Acceptance acceptance = new Acceptance(cluster.node(1).name(), 77, founders);

            cluster.nodes().forEach(cluster.faults()::crash);
            for (Node node : cluster.nodes()) {
                MemoryDirectory disk = new MemoryDirectory(node.name());
                try (NodeDirectory directory = disk.open()) {
                    directory.storeAcceptance(acceptance);
                    founding.found(
                            directory, LogSettings.DEFAULT, acceptance.replicaOf(node.name()), node.number() == 2);
                }
                cluster.replaceDisk(node, disk);
            }
            cluster.faults().restart(cluster.node(1), cluster.node(2), cluster.node(3));

            cluster.nodes().forEach(node -> node.coordination().run(Memo.REPLICATED));
            Coordination after = cluster.node(3).coordination();
            assertThat(cluster.await(after.kv().get("a")).orElseThrow().value()).isEqualTo(Bytes.of("saved"));
            assertThat(cluster.await(after.idGenerator("new").next())).isEqualTo(micros + 1);
            assertThat(cluster.await(after.ask(Memo.REPLICATED).ask("", ReadMode.LINEARIZABLE)))
                    .isEqualTo("kept");
        }
    }

    @Test
    void aBackupWithoutAMajorityIsMarkedAsPossiblyOutdated() {
        try (Cluster cluster = Cluster.start(ClusterSettings.of(3))) {
            Node last = cluster.node(3);
            assertThat(cluster.await(last.coordination().backup()).head().current())
                    .isTrue();
            cluster.faults().crash(cluster.node(1));
            cluster.faults().crash(cluster.node(2));

            assertThat(cluster.await(last.coordination().backup()).head().current())
                    .isFalse();
        }
    }

    @Test
    void aDamagedOrTruncatedBackupIsRefused() throws IOException {
        byte[] file;
        try (Cluster cluster = Cluster.start(ClusterSettings.of(1))) {
            file = save(cluster, cluster.node(1));
        }
        for (int at = 0; at < file.length; at += 7) {
            byte[] damaged = file.clone();
            damaged[at] ^= 1;
            assertThatThrownBy(() -> Backup.verify(new ByteArrayInputStream(damaged)))
                    .as("byte %s", at)
                    .isInstanceOf(IOException.class);
            byte[] cut = Arrays.copyOf(file, at);
            assertThatThrownBy(() -> Backup.verify(new ByteArrayInputStream(cut)))
                    .hasMessage("the backup is damaged: it is truncated");
        }
        try (NodeDirectory used = new MemoryDirectory("used").open()) {
            Backup.restore(new ByteArrayInputStream(file), used);
            assertThatThrownBy(() -> Backup.restore(new ByteArrayInputStream(file), used))
                    .isInstanceOf(LogRefusedException.class)
                    .hasMessageContaining("choose an empty or a new directory");
        }
    }

    @Test
    void aNamedSubscriberGoesOnAfterARestoreAndIsTold() throws IOException {
        try (Cluster cluster = Cluster.start(ClusterSettings.of(3))) {
            DurableTopic before = cluster.leader().coordination().topic("orders");
            cluster.await(before.publish("saved"));
            cluster.await(before.subscribe("billing", DurableTopic.Start.now(), message -> {})
                    .started());
            restore(cluster, save(cluster, cluster.leader()));
            DurableTopic after = cluster.leader().coordination().topic("orders").withExecutor(Runnable::run);
            List<String> calls = new CopyOnWriteArrayList<>();

            after.subscribe("billing", DurableTopic.Start.now(), new DurableTopic.Listener() {
                @Override
                public void onMessage(DurableTopic.Message message) {
                    calls.add(message.text());
                }

                @Override
                public void onRestored(long position, long next) {
                    calls.add("restored after " + position);
                }
            });
            cluster.await(after.publish("new"));
            cluster.time().advance(Duration.ofSeconds(2));

            assertThat(calls).containsExactly("restored after 1", "new");
            assertThat(cluster.await(after.report()).subscribers().get(0).lag()).isZero();
        }
    }
}
