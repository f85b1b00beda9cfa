package io.murmuration.consensus.internal.node;

import static io.murmuration.consensus.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigUtil;
import io.murmuration.consensus.FaultyMachine;
import io.murmuration.consensus.GroupAdmin;
import io.murmuration.consensus.TestNode;
import io.murmuration.consensus.autopilot.DecommissionPlan;
import io.murmuration.consensus.autopilot.DecommissionPlan.Deed;
import io.murmuration.consensus.autopilot.DecommissionPlan.Ending;
import io.murmuration.consensus.autopilot.DecommissionPlan.Leaver;
import io.murmuration.consensus.autopilot.DecommissionPlan.Silence;
import io.murmuration.consensus.autopilot.DecommissionPlan.Step;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.exchange.GroupStatus.ReplicaStatus;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.machine.FeatureLevel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A removed replica leaves a group that still has a majority. */
@Tag("real-time")
@Timeout(120)
class DecommissionTest {

    private static final Duration PATIENCE = Duration.ofSeconds(30);

    /** All replicas that have been absent for long enough. */
    private static final Set<Long> GONE = Set.of(2L, 3L);

    private final List<TestNode> nodes = new ArrayList<>();

    @AfterEach
    void stop() {
        nodes.forEach(TestNode::close);
    }

    /** Describes replicas by their roles from 1 on, with a minus before those that are away. */
    private static GroupStatus group(String... roles) {
        return groupSeenBy(1, roles);
    }

    private static GroupStatus groupSeenBy(long replica, String... roles) {
        List<ReplicaStatus> replicas = new ArrayList<>();
        for (String role : roles) {
            long id = replicas.size() + 1L;
            replicas.add(new ReplicaStatus(
                    new ReplicaAddress(id, "n" + id, "n" + id + ":1"),
                    role.replace("-", ""),
                    0,
                    !role.startsWith("-"),
                    ""));
        }
        return new GroupStatus("store", 1, replica, "", 1, 1, 0, 0, 0, 0, 0, true, replicas, 1);
    }

    private static Step next(long replica, String... roles) {
        return DecommissionPlan.next(group(roles), new Leaver(replica, false, Set.of()), GONE);
    }

    @Test
    void leadershipAndANeededVoteMoveBeforeAReplicaIsRemoved() {
        assertThat(next(2, "leader", "voter", "voter")).isEqualTo(new Step(Deed.REMOVE, 2));
        assertThat(next(1, "leader", "voter", "voter")).isEqualTo(new Step(Deed.TRANSFER, 2));
        assertThat(next(1, "leader", "learner")).isEqualTo(new Step(Deed.PROMOTE, 2));
        assertThat(next(2, "leader", "voter", "-voter", "learner")).isEqualTo(new Step(Deed.PROMOTE, 4));
        assertThat(next(2, "leader", "learner")).isEqualTo(new Step(Deed.REMOVE, 2));
    }

    @Test
    void aRemovedOrLoneReplicaHasNothingToDo() {
        assertThat(next(3, "leader", "voter")).isEqualTo(new Step(Deed.NOTHING, 0));
        assertThat(next(1, "leader")).isEqualTo(new Step(Deed.ALONE, 0));
        assertThat(next(1, "leader", "-voter", "-voter")).isEqualTo(new Step(Deed.ALONE, 0));
    }

    @Test
    void theOnlyVoterStaysForALearnerThatIsAway() {
        GroupStatus withLearner = group("leader", "-learner");

        assertThat(Ending.IF_NONE_IS_AWAY.allows(withLearner)).isFalse();
        assertThat(Ending.IF_NONE_IS_AWAY.allows(group("leader"))).isTrue();
        assertThat(Ending.ALLOWED.allows(withLearner)).isTrue();
        assertThat(Ending.REFUSED.allows(group("leader"))).isFalse();
    }

    @Test
    void anAbsentVoterIsRemovedFirstOnlyIfTheLeavingNodeCannotReturn() {
        GroupStatus group = group("leader", "voter", "-voter");

        assertThat(DecommissionPlan.next(group, new Leaver(2, true, Set.of()), GONE))
                .isEqualTo(new Step(Deed.REMOVE, 3));
        assertThat(DecommissionPlan.next(group, new Leaver(2, false, Set.of()), GONE))
                .isEqualTo(new Step(Deed.REMOVE, 2));
    }

    @Test
    void soIsOneWhoseNodeIsNoLongerInTheStore() {
        GroupStatus group = group("leader", "voter", "-voter");

        assertThat(DecommissionPlan.next(group, new Leaver(2, false, Set.of(), List.of("n1", "n2")), GONE))
                .isEqualTo(new Step(Deed.REMOVE, 3));
        assertThat(DecommissionPlan.next(group, new Leaver(2, false, Set.of(), List.of("n1", "n2", "n3")), GONE))
                .isEqualTo(new Step(Deed.REMOVE, 2));
    }

    @Test
    void theLastNodeWaitsForOneThatIsJoining() {
        GroupStatus alone = group("leader", "-voter");

        assertThat(DecommissionPlan.next(alone, new Leaver(1, true, Set.of(1L, 2L)), GONE))
                .isEqualTo(new Step(Deed.ALONE, 0));
        assertThat(DecommissionPlan.next(alone, new Leaver(1, true, Set.of(1L, 3L)), GONE))
                .isEqualTo(new Step(Deed.WAIT, 0));
    }

    @Test
    void alsoForALearnerThatTheLeaderHasNotHeardYet() {
        GroupStatus justAdded = group("leader", "-learner");
        Leaver leaver = new Leaver(1, true, Set.of(1L, 2L));

        assertThat(DecommissionPlan.next(justAdded, leaver, Set.of())).isEqualTo(new Step(Deed.WAIT, 0));
        assertThat(DecommissionPlan.next(justAdded, leaver, GONE)).isEqualTo(new Step(Deed.ALONE, 0));
    }

    /** A transfer creates a new leader, which is then asked right after its election. */
    @Test
    void aNewLeadersViewOfAbsentReplicasIsNotTrustedAtFirst() {
        GroupStatus justElected = groupSeenBy(1, "leader", "voter", "-voter");
        Silence silence = new Silence(Duration.ofNanos(100));

        Set<Long> atFirst = silence.gone(justElected, 1_000);
        assertThat(DecommissionPlan.next(justElected, new Leaver(2, true, Set.of()), atFirst))
                .isEqualTo(new Step(Deed.WAIT, 0));
        assertThat(DecommissionPlan.next(group("leader", "-voter"), new Leaver(1, true, Set.of()), atFirst))
                .isEqualTo(new Step(Deed.WAIT, 0));
        assertThat(silence.gone(justElected, 1_099)).isEmpty();
        assertThat(silence.gone(justElected, 1_100)).containsExactly(3L);

        silence.gone(group("leader", "voter", "voter"), 1_101);
        assertThat(silence.gone(justElected, 1_102)).isEmpty();
    }

    @Test
    void onlyTheLeaderKnowsWhoIsAway() {
        GroupStatus seenByAFollower = groupSeenBy(2, "leader", "voter", "-voter");

        assertThat(DecommissionPlan.next(seenByAFollower, new Leaver(2, true, Set.of()), GONE))
                .isEqualTo(new Step(Deed.ASK, 1));
    }

    @Test
    void theLastOfSeveralGoesOnAlone() {
        for (String name : List.of("a", "b", "c")) {
            TestNode node = TestNode.joined(
                    name, "murmuration.consensus { expect = 1, autopilot.voters = 3 }", List.copyOf(nodes));
            nodes.add(node);
            get(node.coordination.start());
        }

        for (int gone = 0; gone < 2; gone++) {
            TestNode leaving = nodes.remove(0);
            get(leaving.coordination.decommission(PATIENCE));
            leaving.leave();
            leaving.close();
        }

        TestNode last = nodes.get(0);
        get(last.coordination.kv().put("alone", "yes"));
        assertThat(get(last.coordination.admin().status()).replicas())
                .extracting(replica -> replica.address().node())
                .containsExactly("c");
        get(last.coordination.decommission(PATIENCE));
    }

    @Test
    void aNodeRemovesItsReplicasWhenAnotherOneAsks() {
        for (String name : List.of("a", "b", "c")) {
            TestNode node = TestNode.joined(
                    name, "murmuration.consensus { expect = 1, autopilot.voters = 3 }", List.copyOf(nodes));
            nodes.add(node);
            get(node.coordination.start());
        }
        GroupAdmin admin = nodes.get(2).coordination.admin().within(PATIENCE);
        List<ReplicaAddress> addresses = await().until(() -> addresses(admin), all -> all.size() == 3);

        ReplicaAddress former = new ReplicaAddress(7, "gone", addresses.get(1).endpoint());
        assertThat(admin.decommission(former).toCompletableFuture())
                .failsWithin(PATIENCE)
                .withThrowableThat()
                .withMessageContaining("another node than 'gone' runs at");
        get(admin.decommission(addresses.get(0)));
        get(admin.decommission(addresses.get(0)));
        get(admin.decommission(addresses.get(1)));

        get(nodes.get(0).coordination.kv().put("written by", "a client"));
        assertThat(get(admin.status()).replicas())
                .extracting(replica -> replica.address().node())
                .containsExactly("c");
    }

    @Test
    void aGroupInMemoryWaitsForANodeThatIsAboutToRunIt() {
        for (String name : List.of("a", "b")) {
            TestNode node = TestNode.joined(name, "murmuration.consensus.expect = 1", List.copyOf(nodes));
            nodes.add(node);
            get(node.coordination.start());
        }
        TestNode leaving = nodes.getFirst();
        get(leaving.coordination.run(FaultyMachine.REPLICATED).apply("kept"));
        GroupAdmin store = nodes.getLast().coordination.admin().within(PATIENCE);
        await().atMost(PATIENCE).until(() -> addresses(store).size() == 2);

        CompletionStage<Void> done = leaving.coordination.decommission(PATIENCE);
        await().atMost(PATIENCE).until(() -> addresses(store).size() == 1);
        var group = nodes.getLast().coordination.run(FaultyMachine.REPLICATED);
        get(done);

        assertThat(addresses(group.admin())).extracting(ReplicaAddress::node).containsExactly("b");
    }

    @Test
    void aReplicaThatHasNotStartedIsRemovedToo(@TempDir Path folder) {
        TestNode voter = TestNode.joined("a", "murmuration.consensus.expect = 1", List.of());
        nodes.add(voter);
        get(voter.coordination.start());
        GroupAdmin admin = voter.coordination.admin().within(PATIENCE);
        String onDisk = "murmuration.consensus { expect = 0, autopilot.voters = 1, storage = disk, data-dir = "
                + ConfigUtil.quoteString(folder.toString()) + " }";
        try (TestNode before = TestNode.joined("b", onDisk, List.of(voter))) {
            get(before.coordination.start());
            await().atMost(PATIENCE).until(() -> addresses(admin).size() == 2);
            before.leave();
        }

        try (TestNode again = TestNode.joined("b", onDisk, List.of(voter))) {
            get(again.coordination.decommission(PATIENCE));

            assertThat(addresses(admin)).extracting(ReplicaAddress::node).containsExactly("a");
            again.leave();
        }
    }

    private static List<ReplicaAddress> addresses(GroupAdmin admin) {
        return get(admin.status()).replicas().stream()
                .map(ReplicaStatus::address)
                .sorted(Comparator.comparing(ReplicaAddress::node))
                .toList();
    }

    @Test
    void theLastNodeAndOneOfAnOlderReleaseRefuse() {
        TestNode node = TestNode.joined("a", "murmuration.consensus.expect = 1", List.of());
        nodes.add(node);
        get(node.coordination.start());
        GroupAdmin admin = node.coordination.admin();
        assertThat(admin.decommission(addresses(admin).get(0)).toCompletableFuture())
                .failsWithin(PATIENCE)
                .withThrowableThat()
                .withMessageContaining("no other replica of group 'store' is alive");
        ReplicaAddress older = new ReplicaAddress(7, "b", "127.0.0.1:1", FeatureLevel.DECOMMISSION - 1);

        assertThat(admin.decommission(older).toCompletableFuture())
                .failsWithin(PATIENCE)
                .withThrowableThat()
                .withMessageContaining("node 'b' runs a release that cannot be decommissioned by request");
    }
}
