package io.murmuration.consensus.autopilot;

import static io.murmuration.consensus.autopilot.PromotionWait.Advice.READY;
import static io.murmuration.consensus.autopilot.PromotionWait.Advice.STALLED;
import static io.murmuration.consensus.autopilot.PromotionWait.Advice.WAIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.autopilot.PromotionWait.Advice;
import io.murmuration.consensus.bootstrap.NodeAdvertisement;
import io.murmuration.consensus.bootstrap.NodeAdvertisement.Kind;
import io.murmuration.consensus.bootstrap.NodeAdvertisement.Stage;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.exchange.GroupStatus.ReplicaStatus;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.membership.member.Address;
import io.murmuration.membership.member.Attributes;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MemberState;
import io.murmuration.membership.member.MembershipView;
import io.murmuration.membership.member.NodeId;
import io.murmuration.membership.member.Tags;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Nodes are transient, and a letter is name and replica id. The leader is a. */
class PromotionWaitTest {

    private static final long SECOND = 1_000_000_000L;
    private static final long COMMIT = 10_000;

    private final SortedMap<Character, ReplicaStatus> replicas = new TreeMap<>();
    private final SortedMap<String, Member> members = new TreeMap<>();
    private final PromotionWait wait = new PromotionWait();
    private Goal goal = new Goal(3, 600 * SECOND, true, List.of());

    private void group(String voters, String learners) {
        for (char node : (voters + learners).toCharArray()) {
            replica(node, learners.indexOf(node) < 0 ? "voter" : "learner", COMMIT, true);
            member(node, MemberState.ALIVE, Stage.STAYING, Tags.none());
        }
    }

    private void replica(char node, String role, long match, boolean active) {
        ReplicaAddress address = new ReplicaAddress(node, String.valueOf(node), node + ":1");
        replicas.put(node, new ReplicaStatus(address, role, match, active, "replicate"));
    }

    private void member(char node, MemberState state, Stage stage, Tags tags) {
        String said = new NodeAdvertisement(
                        node + ":1", 7, node, true, 3, NodeAdvertisement.State.INITIALISED, FeatureLevel.NEWEST)
                .as(Kind.TRANSIENT)
                .at(stage)
                .text();
        Attributes attributes =
                new Attributes(1, new Address("127.0.0.1", 7100), Map.of(NodeAdvertisement.ENDPOINT, said), tags, 1, 1);
        String name = String.valueOf(node);
        members.put(name, new Member(new NodeId(name, 1), 0, state, attributes));
    }

    private Advice advice(char node, long seconds) {
        List<ReplicaStatus> all = List.copyOf(replicas.values());
        GroupStatus status =
                new GroupStatus("store", 7, 'a', "leader", 'a', 1, COMMIT, COMMIT, 1, COMMIT, 0, true, all, 1);
        MembershipView view = new MembershipView(1, 1, String.valueOf(node), members, false);
        return wait.advise(node, status, view, goal, seconds * SECOND);
    }

    /** Returns the nodes that wait. */
    private String waiting() {
        StringBuilder waiting = new StringBuilder();
        replicas.keySet().stream().filter(node -> advice(node, 0) == WAIT).forEach(waiting::append);
        return waiting.toString();
    }

    @Test
    void theThirdInstanceWaitsUntilItVotesAlsoWhileItIsBehind() {
        group("ab", "c");
        assertThat(waiting()).isEqualTo("c");

        replica('c', "learner", 5, true);
        assertThat(waiting()).isEqualTo("c");

        replica('c', "voter", COMMIT, true);
        assertThat(waiting()).isEmpty();
    }

    @Test
    void ofASurgeOnlyThoseWaitThatArePromoted() {
        group("a", "bcdefg");
        assertThat(waiting()).isEqualTo("bc");

        group("abc", "defg");
        assertThat(waiting()).isEmpty();
    }

    @Test
    void votersThatLeaveCountAsGoneTheLeaderToo() {
        group("abc", "def");
        member('a', MemberState.ALIVE, Stage.LEAVING, Tags.none());
        assertThat(waiting()).isEqualTo("d");

        member('b', MemberState.ALIVE, Stage.LEAVING, Tags.none());
        assertThat(waiting()).isEqualTo("de");
    }

    @Test
    void theSuccessorOfADeadVoterWaits() {
        group("abc", "d");
        replica('c', "voter", COMMIT, false);
        member('c', MemberState.DEAD, Stage.STAYING, Tags.none());

        assertThat(waiting()).isEqualTo("d");
    }

    @Test
    void theSuccessorOfAVoterThatItNeverKnewWaitsUntilThatOneReturns() {
        group("abc", "d");
        replica('c', "voter", COMMIT, false);
        members.remove("c");
        assertThat(waiting()).isEqualTo("d");

        replica('c', "voter", COMMIT, true);
        assertThat(waiting()).isEmpty();
    }

    @Test
    void nobodyWaitsToMakeTheVotersEvenOrForAnotherLearner() {
        goal = new Goal(5, 600 * SECOND, true, List.of());
        group("abc", "d");
        assertThat(waiting()).isEmpty();

        group("abc", "de");
        replica('e', "learner", 5, true);
        assertThat(waiting()).isEqualTo("e");
    }

    @Test
    void anInstanceThatMayNotVoteDoesNotWait() {
        group("ab", "cd");
        member('c', MemberState.ALIVE, Stage.STAYING, Tags.none().with("voter", "no"));

        assertThat(waiting()).isEqualTo("d");
    }

    @Test
    void zonesChooseWhoWaitsAndABetterSpreadAloneIsNoReason() {
        group("ab", "cd");
        for (char node : "abcd".toCharArray()) {
            member(node, MemberState.ALIVE, Stage.STAYING, Tags.none().with("zone", node == 'd' ? "west" : "east"));
        }
        assertThat(waiting()).isEqualTo("d");

        replica('c', "voter", COMMIT, true);
        assertThat(waiting()).isEmpty();
    }

    @Test
    void theWaitEndsAfterFifteenSecondsWithoutProgress() {
        goal = new Goal(5, 600 * SECOND, true, List.of());
        group("abc", "de");
        replica('e', "learner", 5, true);
        assertThat(advice('e', 0)).isEqualTo(WAIT);

        replica('e', "learner", 6, true);
        assertThat(advice('e', 20)).isEqualTo(WAIT);
        replica('d', "voter", COMMIT, true);
        assertThat(advice('e', 40)).isEqualTo(WAIT);
        assertThat(advice('e', 54)).isEqualTo(WAIT);
        assertThat(advice('e', 55)).isEqualTo(STALLED);
        assertThat(advice('d', 55)).isEqualTo(READY);
    }
}
