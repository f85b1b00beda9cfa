package io.murmuration.lease.internal;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.Address;
import akka.cluster.UniqueAddress;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.consensus.Session;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.membership.member.NodeId;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.Node;
import io.murmuration.testkit.junit.MurmurationTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Formation on a real store in virtual time, with a model of Akka's cluster. */
@Tag("cluster")
@MurmurationTest(nodes = 3)
@Tag("slow")
class FormationTest {

    private static final String PREFIX = "murmuration/cluster-formation/";

    private final List<ModelNode> processes = new ArrayList<>();
    private final List<ModelNode> founders = new ArrayList<>();
    private Cluster cluster;

    /** A node of the model. The members of one cluster share one set. */
    private final class ModelNode implements ClusterNode {

        final Node node;
        final Object system;
        final UniqueAddress self;
        final Formation formation;
        Set<UniqueAddress> members = Set.of();
        List<Address> seeds = List.of();
        boolean reachable = true;
        boolean stuck;
        boolean downed;

        ModelNode(int number, String name, int port, boolean recordOnly) {
            node = cluster.node(number);
            system = node.system();
            self = new UniqueAddress(new Address("tcp", name, "[::1]", port), -1L - processes.size());
            processes.add(this);
            formation =
                    new Formation(node.system(), new FormationSettings(true, recordOnly, Duration.ofSeconds(10)), this);
            formation.start();
        }

        @SuppressWarnings("ReferenceEquality") // Only the same object counts.
        boolean answers() {
            return reachable && !downed && node.state() == Node.State.RUNNING && node.system() == system;
        }

        @Override
        public UniqueAddress self() {
            return self;
        }

        @Override
        public Set<UniqueAddress> members() {
            for (ModelNode other : processes) {
                boolean admits = other.answers() && !other.members.isEmpty();
                if (members.isEmpty() && admits && seeds.contains(other.self.address())) {
                    members = other.members;
                    members.add(self);
                }
            }
            return Set.copyOf(members);
        }

        @Override
        public boolean hasEnded() {
            return downed;
        }

        @Override
        public void join(List<Address> others) {
            assertThat(others).doesNotContain(self.address());
            seeds = others;
        }

        @Override
        public void found() {
            if (!stuck && members.isEmpty()) {
                members = new HashSet<>(Set.of(self));
                founders.add(this);
            }
        }

        @Override
        public void down() {
            downed = true;
            members.remove(self);
        }
    }

    @BeforeEach
    void keep(Cluster started) {
        cluster = started;
    }

    private ModelNode start(int number) {
        return new ModelNode(number, "shop", number, false);
    }

    private ModelNode founder(int number) {
        ModelNode founder = start(number);
        pass(2);
        assertThat(founders).containsExactly(founder);
        return founder;
    }

    private void pass(int seconds) {
        cluster.time().advance(Duration.ofSeconds(seconds));
    }

    private List<String> keys() {
        Op.Range all = Op.Range.of(KeyRange.prefix(Bytes.of(PREFIX)));
        return cluster.await(cluster.node(3).coordination().kv().find(all, ReadMode.LINEARIZABLE)).entries().stream()
                .map(entry -> entry.key().utf8().replaceAll(".*:|#-\\d+", ""))
                .toList();
    }

    @SuppressWarnings("ReferenceEquality") // Only the same object counts.
    private void formOneCluster(ModelNode... all) {
        cluster.await(
                "one cluster",
                () -> List.of(all).stream()
                        .allMatch(each -> each.members == all[0].members
                                && each.formation.waitsFor().isEmpty()));
    }

    @Test
    void oneOfTheNodesThatStartAtOnceFounds() {
        formOneCluster(start(1), start(2), start(3));

        assertThat(founders).hasSize(1);
        assertThat(keys()).containsExactly("1/kept", "1/live", "2/kept", "2/live", "3/kept", "3/live");
    }

    private MemberRecords records(int port) {
        return new MemberRecords(
                cluster.node(1).coordination().kv(), new UniqueAddress(new Address("tcp", "shop", "host", port), -1L));
    }

    @Test
    void aWriteFailsIfTheRecordsHaveChangedSinceTheyWereRead() {
        Session session = cluster.await(cluster.node(1).coordination().openSession(Duration.ofSeconds(10)));
        NodeId node = cluster.node(1).membership().self();
        MemberRecords.Listing none = cluster.await(records(1).read());

        assertThat(cluster.await(records(1).replaceAll(none, node, session))).isTrue();
        assertThat(cluster.await(records(2).replaceAll(none, node, session))).isFalse();

        MemberRecords.Listing first = cluster.await(records(2).read());
        assertThat(cluster.await(records(2).replaceAll(first, node, session))).isTrue();
        assertThat(cluster.await(records(3).addBeside(first.entries().get(0), node, session)))
                .isFalse();
        assertThat(keys()).containsExactly("2/kept", "2/live");
    }

    @Test
    void aFounderThatDiesBeforeItIsAMemberIsReplaced() {
        start(1).stuck = true;
        pass(2);
        ModelNode second = start(2);
        ModelNode third = start(3);
        pass(15);
        assertThat(founders).isEmpty();
        assertThat(second.formation.waitsFor()).contains("recorded members", "[::1]:1");

        cluster.faults().crash(cluster.node(1));

        formOneCluster(second, third);
        assertThat(founders).hasSize(1);
        assertThat(keys()).containsExactly("2/kept", "2/live", "3/kept", "3/live");
    }

    @Test
    void theClusterOutlivesItsFounderWhoseRecordIsRemoved() {
        ModelNode first = founder(1);
        ModelNode second = start(2);
        formOneCluster(first, second);

        cluster.faults().crash(first.node);
        first.down();

        formOneCluster(second, start(3));
        cluster.await("the record is removed", () -> !keys().contains("1/kept"));
        assertThat(founders).containsExactly(first);
    }

    @Test
    void nodesThatRestartAtTheirAddressesDoNotWaitForTheirOldSessions() {
        formOneCluster(start(1), start(2), start(3));
        cluster.nodes().forEach(cluster.faults()::crash);
        cluster.faults().restart(cluster.nodes().toArray(Node[]::new));
        Duration restarted = cluster.time().elapsed();

        formOneCluster(start(1), start(2), start(3));

        assertThat(founders).hasSize(2);
        assertThat(cluster.time().elapsed().minus(restarted)).isLessThan(Duration.ofSeconds(9));
    }

    @Test
    void aNodeJoinsMembersWhoseSessionsHaveAllExpired() {
        ModelNode first = founder(1);
        cluster.faults().isolate(first.node);
        cluster.await("the session expires", () -> keys().equals(List.of("1/kept")));

        formOneCluster(start(2));

        assertThat(founders).containsExactly(first);
        pass(2); // its last read ends with its deadline, about when its session does
        assertThat(first.formation.waitsFor()).startsWith("the store");
    }

    @Test
    void timeWithoutAMajorityDoesNotCountTowardsFounding() {
        ModelNode first = founder(1);
        first.reachable = false;
        cluster.faults().isolate(first.node);
        cluster.await("the session expires", () -> keys().equals(List.of("1/kept")));
        ModelNode second = start(2);
        cluster.await(
                "only the delay is left", () -> second.formation.waitsFor().startsWith("former members"));

        cluster.faults().isolate(second.node);
        pass(40);
        assertThat(second.formation.waitsFor()).startsWith("the store");
        cluster.faults().heal();
        pass(30);

        assertThat(founders).containsExactly(first);
        assertThat(keys()).containsExactly("1/kept", "1/live");
    }

    @Test
    void aFounderThatWasPausedForTooLongDownsItself() {
        ModelNode first = founder(1);
        cluster.faults().pause(first.node);
        ModelNode second = start(2);
        formOneCluster(second);

        cluster.faults().resume(first.node);

        cluster.await("the first is down", () -> first.downed);
        assertThat(second.downed).isFalse();
        assertThat(keys()).containsExactly("2/kept", "2/live");
    }

    @Test
    void aFounderThatWasPausedBeforeItWasAMemberJoinsItsSuccessor() {
        ModelNode first = start(1);
        first.stuck = true;
        pass(2);
        cluster.faults().pause(first.node);
        first.stuck = false;
        ModelNode second = start(2);
        formOneCluster(second);

        cluster.faults().resume(first.node);

        formOneCluster(second, first);
        assertThat(founders).containsExactly(second);
    }

    @Test
    void aMemberThatWasRemovedDuringItsPauseDownsItself() {
        ModelNode first = founder(1);
        downsItselfAfterItsPause(first, start(2));
    }

    @Test
    void soDoesOneThatOnlyRecordsItself() {
        ModelNode first = founder(1);
        ModelNode second = new ModelNode(2, "shop", 2, true);
        second.join(List.of(first.self.address()));
        downsItselfAfterItsPause(first, second);
    }

    private void downsItselfAfterItsPause(ModelNode first, ModelNode second) {
        formOneCluster(first, second);
        pass(35);
        cluster.faults().pause(second.node);
        pass(15);
        second.members = new HashSet<>(second.members);
        first.members.remove(second.self);
        pass(2);
        assertThat(keys()).containsExactly("1/kept", "1/live");

        cluster.faults().resume(second.node);
        pass(5);

        assertThat(second.downed).isTrue();
        assertThat(first.downed).isFalse();
        assertThat(keys()).containsExactly("1/kept", "1/live");
    }

    @Test
    void aMemberThatLostOnlyItsSessionOrOnlyItsRecordStays() {
        ModelNode first = founder(1);
        ModelNode second = start(2);
        formOneCluster(first, second);
        cluster.faults().pause(second.node);
        pass(15);
        cluster.faults().resume(second.node);
        pass(5);

        cluster.await(first.node.coordination().kv().delete(KeyRange.prefix(Bytes.of(PREFIX + "tcp/shop/[::1]:2#"))));
        assertThat(keys()).hasSize(2);
        pass(35);

        assertThat(second.downed).isFalse();
        assertThat(keys()).containsExactly("1/kept", "1/live", "2/kept", "2/live");
    }

    @Test
    void aDownedNodeRemovesItsRecordAndFoundsNothing() {
        ModelNode first = founder(1);

        first.down();
        pass(15);

        assertThat(keys()).isEmpty();
        assertThat(founders).containsExactly(first);
    }

    @Test
    void aNodeThatOnlyRecordsWaitsUntilSomethingElseMakesItAMember() {
        ModelNode first = new ModelNode(1, "shop", 1, true);
        pass(15);
        assertThat(keys()).isEmpty();
        assertThat(first.formation.waitsFor()).startsWith("seed nodes");

        first.found();
        formOneCluster(first);

        formOneCluster(first, start(2));
    }

    @Test
    void aNodeWithSeedNodesOnlyRecords() {
        Config enabled = ConfigFactory.load(ConfigFactory.parseString("murmuration.cluster-formation.enabled = on"));
        Config seeds = ConfigFactory.parseString("akka.cluster.seed-nodes = [\"akka://shop@127.0.0.1:1\"]");

        assertThat(FormationSettings.from(enabled).recordOnly()).isFalse();
        assertThat(FormationSettings.from(seeds.withFallback(enabled)).recordOnly())
                .isTrue();
    }

    @Test
    void aNodeWhoseResolverUsesTheLeaseRecordsItselfWithoutASetting() {
        Config resolver = ConfigFactory.parseString("""
                akka.actor.provider = cluster
                akka.cluster.downing-provider-class = "akka.cluster.sbr.SplitBrainResolverProvider"
                akka.cluster.split-brain-resolver.active-strategy = lease-majority
                akka.cluster.split-brain-resolver.lease-majority.lease-implementation = murmuration.lease
                """);

        assertThat(FormationSettings.from(ConfigFactory.load()).enabled()).isFalse();
        assertThat(FormationSettings.from(ConfigFactory.load(resolver)))
                .isEqualTo(new FormationSettings(true, true, Duration.ofSeconds(30)));
    }

    @Test
    void actorSystemsOfDifferentNamesFormDifferentClusters() {
        ModelNode shop = founder(1);
        ModelNode other = new ModelNode(2, "shop-2", 2, false);

        formOneCluster(other);

        assertThat(founders).containsExactly(shop, other);
        assertThat(keys()).hasSize(4);
    }

    @Test
    void aSecondNodeWithTheAddressOfALiveMemberWaits() {
        ModelNode first = founder(1);

        ModelNode second = new ModelNode(2, "shop", 1, false);
        pass(15);

        assertThat(founders).containsExactly(first);
        assertThat(second.formation.waitsFor()).contains("[::1]:1");
    }

    @Test
    void aKeyThatIsNoRecordIsNamed() {
        cluster.await(cluster.node(1).coordination().kv().put(PREFIX + "tcp/shop/note", "x"));

        ModelNode first = start(1);
        pass(2);

        assertThat(first.formation.waitsFor()).contains("tcp/shop/note is no record");
        assertThat(founders).isEmpty();
    }
}
