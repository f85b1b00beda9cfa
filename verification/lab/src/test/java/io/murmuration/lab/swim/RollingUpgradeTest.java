package io.murmuration.lab.swim;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.membership.member.Address;
import io.murmuration.membership.swim.Packet;
import io.murmuration.membership.swim.SwimSettings;
import io.murmuration.membership.wire.PacketCodec;
import io.murmuration.membership.wire.VersionTwo;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Clusters in which some nodes understand version 1 of the gossip protocol only, and others version
 * 2 as well. No member may be suspected because of that or get a packet that it cannot read.
 */
@Tag("lab")
class RollingUpgradeTest {

    private static final int NODES = 7;
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final PacketCodec old = new PacketCodec();
    private final PacketCodec recent = VersionTwo.besideOne();
    private final List<String> unreadable = new ArrayList<>();
    private final Set<Integer> written = new TreeSet<>();

    private SwimCluster cluster(long seed, double loss) {
        SwimCluster cluster = SwimCluster.of(seed, NODES, SwimSettings.lan(), VirtualNetwork.Conditions.lan(loss));
        cluster.listen(new SwimCluster.Listener() {
            @Override
            public void sent(int node, Address to, Packet packet) {
                written.add(packet.header().version());
                for (int receiver = 0; receiver < NODES; receiver++) {
                    if (cluster.address(receiver).equals(to)) {
                        check(cluster, node, receiver, packet);
                    }
                }
            }
        });
        return cluster;
    }

    /**
     * Records a packet that its receiver cannot read. Packets for a former life at the address do
     * not count, nor do those of a sender without a common version.
     */
    private void check(SwimCluster cluster, int node, int receiver, Packet packet) {
        Packet.Header header = packet.header();
        PacketCodec codec = cluster.codec(receiver);
        boolean meant = header.targetUid() == 0
                || header.targetUid() == cluster.id(receiver).uid();
        if (meant && header.version() > codec.newestVersion() && header.oldestVersion() <= codec.newestVersion()) {
            unreadable.add(packet.message().getClass().getSimpleName() + " in version " + header.version() + " from "
                    + SwimCluster.name(node) + " to " + SwimCluster.name(receiver) + " at "
                    + Duration.ofNanos(cluster.simulation().nowNanos()));
        }
    }

    private void form(SwimCluster cluster, PacketCodec release) {
        for (int node = 0; node < NODES; node++) {
            cluster.install(node, release);
        }
        cluster.startAll(NODES, Duration.ofSeconds(1));
        settle(cluster, NODES);
    }

    private void settle(SwimCluster cluster, int running) {
        boolean settled = cluster.simulation()
                .runUntil(
                        () -> cluster.runningNodes() == running && cluster.allKnowAll() && cluster.digestsEqual(),
                        MINUTE);
        assertThat(settled)
                .as("all know all: seed %d, not understood: %s", seed(cluster), first(unreadable))
                .isTrue();
    }

    private static List<String> first(List<String> all) {
        return all.subList(0, Math.min(3, all.size()));
    }

    private static long seed(SwimCluster cluster) {
        return cluster.simulation().seed();
    }

    /** Stops a node, by a goodbye or without, and starts it again at once as another release. */
    private void replace(SwimCluster cluster, int node, PacketCodec release) {
        if (node % 2 == 0) {
            cluster.leave(node);
            assertThat(cluster.simulation().runUntil(() -> !cluster.runs(node), MINUTE))
                    .isTrue();
        } else {
            cluster.crash(node);
        }
        cluster.install(node, release);
        cluster.restart(node, SwimCluster.Memory.LOST);
        settle(cluster, NODES);
    }

    private void assertWritten(SwimCluster cluster, int version) {
        written.clear();
        cluster.simulation().run(Duration.ofSeconds(5));
        assertThat(written).as("versions written: seed %d", seed(cluster)).containsExactly(version);
    }

    private void assertNoneSuspected(SwimCluster cluster) {
        assertThat(first(unreadable))
                .as("not understood: seed %d", seed(cluster))
                .isEmpty();
        assertThat(cluster.falseAlarms().deaths())
                .as("deaths: seed %d", seed(cluster))
                .isZero();
        assertThat(cluster.falseAlarms().suspicions())
                .as("suspicions: seed %d", seed(cluster))
                .isZero();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void aClusterIsUpgradedAndDowngradedNodeByNode(long seed) {
        SwimCluster cluster = cluster(seed, 0);
        form(cluster, old);

        for (int node = 0; node < NODES; node++) {
            assertWritten(cluster, 1);
            replace(cluster, node, recent);
        }
        assertWritten(cluster, 2);

        for (int node = 0; node < NODES; node++) {
            replace(cluster, node, old);
            assertWritten(cluster, 1);
        }
        assertNoneSuspected(cluster);
    }

    @ParameterizedTest
    @ValueSource(longs = {11, 12, 13, 14})
    void aSplitHealsBetweenSidesThatWriteDifferentVersions(long seed) {
        SwimCluster cluster = cluster(seed, 0);
        form(cluster, recent);
        replace(cluster, 1, old);
        assertWritten(cluster, 1);

        new Fault.Partition(List.of(0, 1, 2)).happen(cluster);
        cluster.simulation().run(MINUTE);
        assertWrittenBy(cluster, 0, 1);
        assertWrittenBy(cluster, 5, 2);
        new Fault.Heal().happen(cluster);
        settle(cluster, NODES);

        assertWritten(cluster, 1);
        assertThat(first(unreadable)).as("not understood: seed %d", seed).isEmpty();
        assertThat(cluster.falseAlarms().ownSideFailures()).as("seed %d", seed).isZero();
    }

    private static void assertWrittenBy(SwimCluster cluster, int node, int version) {
        assertThat(cluster.core(node).writtenVersion())
                .as("written by node %d: seed %d", node, seed(cluster))
                .isEqualTo(version);
    }

    @ParameterizedTest
    @ValueSource(longs = {21, 22, 23, 24})
    void noMemberIsHeldDeadUnderLossAndPauses(long seed) {
        SwimCluster cluster = cluster(seed, 0.05);
        form(cluster, recent);

        for (int node = 0; node < NODES; node++) {
            replace(cluster, node, node % 3 == 0 ? recent : old);
            cluster.pause((node + 3) % NODES, Duration.ofMillis(700));
            cluster.simulation().run(Duration.ofSeconds(5));
        }

        assertThat(first(unreadable)).as("not understood: seed %d", seed).isEmpty();
        assertThat(cluster.falseAlarms().deaths()).as("deaths: seed %d", seed).isZero();
        settle(cluster, NODES);
        assertWritten(cluster, 1);
    }

    @ParameterizedTest
    @ValueSource(longs = {31, 32})
    void aReleaseThatSharesNoVersionWithAMemberIsRefusedAndTheClusterStays(long seed) {
        SwimCluster cluster = cluster(seed, 0);
        form(cluster, recent);
        replace(cluster, 1, old);
        cluster.leave(6);
        cluster.simulation().run(Duration.ofSeconds(5));

        cluster.install(6, VersionTwo.alone());
        cluster.restart(6, SwimCluster.Memory.KEPT);
        cluster.simulation().run(MINUTE);

        assertThat(cluster.status(6)).as("seed %d", seed).isEqualTo(SwimCluster.Status.REFUSED);
        settle(cluster, NODES - 1);
        assertNoneSuspected(cluster);
    }
}
