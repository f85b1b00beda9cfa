package io.murmuration.consensus.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.exchange.GroupStatus.LogAccount;
import io.murmuration.consensus.exchange.GroupStatus.ReplicaStatus;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.life.GoneVoters;
import io.murmuration.consensus.life.GoneVoters.Help;
import io.murmuration.consensus.recovery.Survey.Answer;
import io.murmuration.consensus.wire.Handshake;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RecoveryRulesTest {

    /** Its count of recoveries is about to overflow. */
    private static final long FIRST = 0x8123_4567_ff00_0001L;

    private static final long SECOND = ClusterIdLineage.successorOf(FIRST, -7);
    private static final long RIVAL = ClusterIdLineage.successorOf(FIRST, 8);
    private static final long THIRD = ClusterIdLineage.successorOf(SECOND, 9);

    /** Replicas 1 to 3 vote, 4 and 5 do not. None knows a leader. */
    private static Answer answer(long replica, long lastTerm, long lastIndex, boolean active) {
        List<ReplicaStatus> replicas = LongStream.rangeClosed(1, 5)
                .mapToObj(id -> new ReplicaStatus(new ReplicaAddress(id, "n" + id, "h:" + id), role(id), -1, false, ""))
                .toList();
        GroupStatus status = new GroupStatus(
                "store", FIRST, replica, role(replica), 0, 9, 1, 1, 1, lastIndex, 0, false, replicas, 1);
        return new Answer("h:" + replica, status.with(new LogAccount(active, lastTerm, List.of())));
    }

    private static String role(long replica) {
        return replica > 3 ? "learner" : "voter";
    }

    private static Survey survey(Answer... answers) {
        return new Survey(List.of(answers));
    }

    @Test
    void anIdShowsWhichClusterItContinues() {
        assertThat(ClusterIdLineage.continues(SECOND, FIRST)).isTrue();
        assertThat(ClusterIdLineage.continues(THIRD, FIRST)).isTrue();
        assertThat(ClusterIdLineage.continues(FIRST, SECOND)).isFalse();
        assertThat(ClusterIdLineage.continues(RIVAL, SECOND)).isFalse();
        assertThat(ClusterIdLineage.continues(SECOND + (1L << 32), FIRST)).isFalse();
        assertThat(ClusterIdLineage.newestAfter(FIRST, List.of(FIRST, THIRD, SECOND)))
                .isEqualTo(THIRD);
        assertThat(ClusterIdLineage.newestAfter(FIRST, List.of(SECOND, RIVAL))).isZero();
    }

    @Test
    void aRefusalNamesTheRecoveredClusterToBothSides() {
        Handshake handshake = new Handshake("shop", "n1");
        for (long[] pair : new long[][] {{FIRST, SECOND}, {SECOND, FIRST}}) {
            handshake.identify(pair[0]);
            String why = String.valueOf(handshake.foreign(pair[1]));

            assertThat(Handshake.isOfWrongCluster(why)).isTrue();
            assertThat(Handshake.clustersIn("refused: " + why)).containsExactly(SECOND);
        }
    }

    @Test
    void onlyVotersThatTakePartMakeAMajority() {
        Answer voter = answer(1, 2, 5, true);

        assertThat(survey(voter, answer(2, 2, 5, true)).hasMajority()).isTrue();
        assertThat(survey(voter, answer(2, 2, 5, false)).hasMajority()).isFalse();
        assertThat(survey(voter, voter, answer(4, 2, 5, true)).hasMajority()).isFalse();
        assertThat(survey().hasMajority()).isFalse();
    }

    /** Replica 3 leaves the voters. */
    private static Answer joint(long replica) {
        GroupStatus status = answer(replica, 2, 5, true).status();
        List<ReplicaStatus> replicas = status.replicas().stream()
                .map(each -> each.address().replica() == 3
                        ? new ReplicaStatus(each.address(), each.role(), -1, false, "outgoing")
                        : each)
                .toList();
        return new Answer("h:" + replica, status.with(replicas, status.level()));
    }

    @Test
    void aJointConfigurationNeedsAMajorityOfBothHalves() {
        Survey withoutSecond = survey(joint(1), joint(3));
        GoneVoters voters = new GoneVoters(FIRST);

        voters.surveyed(List.of("h:1", "h:2", "h:3"), List.of("h:2"), withoutSecond);

        assertThat(survey(joint(1), joint(2)).hasMajority()).isTrue();
        assertThat(withoutSecond.hasMajority()).isFalse();
        assertThat(voters.text(Help.NONE)).contains("lost its majority", "(n2 does not run)");
    }

    @Test
    void aLearnerThatHasHeardOfTheEndOfAChangeElectsNobody() {
        Answer learner = answer(4, 2, 5, true);

        assertThat(survey(learner, joint(1), joint(3)).bestInformed()).contains(learner.status());
        assertThat(survey(learner, joint(1), joint(3)).hasMajority()).isFalse();
    }

    @Test
    void votersThatAreOnlySilentAreGoneAfterFiveSurveys() {
        GoneVoters voters = new GoneVoters(FIRST);
        List<String> asked = List.of("h:1", "h:2", "h:3");
        for (int i = 0; i < 4; i++) {
            voters.surveyed(asked, List.of(), survey(answer(1, 2, 5, true)));
            assertThat(voters.text(Help.NONE)).isEmpty();
        }

        voters.surveyed(asked, List.of(), survey(answer(1, 2, 5, true)));

        assertThat(voters.text(Help.NONE)).contains("(n2 does not answer, n3 does not answer)", "this node is cut off");

        voters.surveyed(asked, List.of("h:2", "h:3"), survey(answer(1, 2, 5, true)));
        assertThat(voters.text(Help.NONE)).contains("lost its majority").doesNotContain("cut off");
        assertThat(voters.text(Help.ARBITER)).contains(GoneVoters.COMMAND);
        assertThat(voters.text(Help.LEASE)).contains("continues by itself").doesNotContain(GoneVoters.COMMAND);
    }

    @Test
    void aNodeThatHasNeverSeenAVoterDoesNotSayThatItDied() {
        GoneVoters voters = new GoneVoters(FIRST);

        voters.surveyed(List.of("h:1", "h:2", "h:3"), List.of("h:2", "h:3"), survey(answer(1, 2, 5, true)));

        assertThat(voters.text(Help.NONE)).contains("(n2 does not run, n3 does not run)");
    }

    @Test
    void theHighestTermWinsThenTheLongestLogThenAVoter() {
        Answer newer = answer(4, 3, 6, true);
        Answer longer = answer(5, 2, 90, true);
        Answer voter = answer(1, 3, 6, true);

        assertThat(survey(longer, newer).mostAdvanced()).contains(newer);
        assertThat(survey(answer(1, 2, 89, true), longer).mostAdvanced()).contains(longer);
        assertThat(survey(newer, voter).mostAdvanced()).contains(voter);
        assertThat(survey(answer(4, 0, 0, true)).mostAdvanced()).isEmpty();
    }

    @Test
    void aNodeTakesPartInOneRecoveryAtATime() {
        Participation follower = new Participation();
        Participation chosen = new Participation();

        assertThat(chosen.choose(SECOND, 0)).isEqualTo(SECOND);
        assertThat(chosen.choose(RIVAL, 1)).isEqualTo(SECOND);
        assertThat(follower.hold(SECOND, 0)).isTrue();
        assertThat(follower.hold(RIVAL, 1)).isFalse();
        assertThat(follower.choose(RIVAL, 1)).isZero();
        assertThat(follower.mayFound(SECOND, 1)).isFalse();
        assertThat(chosen.mayFound(SECOND, 1)).isTrue();
        assertThat(chosen.mayFound(SECOND, 1 + Participation.HOLD_NANOS)).isFalse();
        assertThat(follower.hold(RIVAL, Participation.HOLD_NANOS)).isTrue();
    }

    @Test
    void aLogIsGivenUpOnlyForTheClusterThatARecoveryHasNamed() {
        Participation node = new Participation();
        long later = Participation.HOLD_NANOS;
        assertThat(node.follows(SECOND, true)).isFalse();
        assertThat(node.follows(SECOND, false)).isTrue();

        node.hold(SECOND, 0);
        assertThat(node.follows(RIVAL, true)).isFalse();
        assertThat(node.follows(SECOND, true)).isTrue();

        node.leaderFound(later);
        assertThat(node.follows(SECOND, true)).isFalse();
    }
}
