package io.murmuration.consensus.autopilot;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.autopilot.ReplicaInfo.Tenure;
import io.murmuration.consensus.autopilot.Step.HandOver;
import io.murmuration.consensus.autopilot.Step.Reseat;
import io.murmuration.consensus.bootstrap.ArbiterMark;
import java.util.List;
import org.junit.jupiter.api.Test;

class AutopilotPairTest {

    private static final long MARK = 5;
    private static final long AWAY = MARK | ArbiterMark.AWAY;

    @Test
    void twoInstancesBecomeTwoVotersOnlyWithTheSameMark() {
        assertThat(decide(3, voter(1, MARK), learner(2, MARK)).step()).isEqualTo(new Reseat(2, 0, 0));
        assertThat(decide(5, voter(1, MARK), learner(2, MARK)).step()).isEqualTo(new Reseat(2, 0, 0));
        assertThat(decide(3, voter(1, MARK), learner(2, MARK + 1)).step()).isNull();
        assertThat(decide(3, voter(1, 0), learner(2, 0)).step()).isNull();
        assertThat(decide(1, voter(1, MARK), learner(2, MARK)).step()).isNull();
    }

    @Test
    void aPairStaysWithoutAWarning() {
        for (int wanted : new int[] {2, 3}) {
            assertThat(decide(wanted, voter(1, MARK), voter(2, MARK)))
                    .isEqualTo(new Decision(null, "2 voters and an arbiter, 1 may fail", List.of()));
        }
    }

    @Test
    void twoVotersWhoseMarksDifferBecomeOne() {
        assertThat(decide(3, voter(1, MARK), voter(2, 0)).step()).isEqualTo(new Reseat(0, 2, 0));
        assertThat(decide(3, voter(1, MARK), voter(2, MARK + 1)).step()).isEqualTo(new Reseat(0, 2, 0));
    }

    @Test
    void aLeaderThatFindsNoRecordGivesWayToAReplicaThatUsesTheArbiter() {
        assertThat(decide(3, voter(1, 0), voter(2, MARK)).step()).isEqualTo(new HandOver(2));
        assertThat(decide(1, voter(1, 0), learner(2, MARK)).step()).isEqualTo(new Reseat(2, 0, 0));
        assertThat(decide(3, voter(1, 0), voter(2, 0), voter(3, 0), learner(4, MARK))
                        .step())
                .isEqualTo(new Reseat(4, 2, 0));
        assertThat(decide(3, voter(1, 0), learner(2, AWAY)).step()).isNull();
    }

    @Test
    void onlyALeaderWhoseArbiterIsAwayGivesAVoteToAReplicaAtANewOne() {
        ReplicaInfo moved = learner(2, ArbiterMark.FREE);

        assertThat(decide(3, voter(1, AWAY), moved).step()).isEqualTo(new Reseat(2, 0, 0));
        assertThat(decide(3, voter(1, AWAY), moved, learner(3, MARK)).step()).isEqualTo(new Reseat(3, 0, 0));
        assertThat(decide(3, voter(1, MARK), moved).step()).isNull();
    }

    @Test
    void anOutageLeavesAPairAndItsLeaderAsTheyAre() {
        assertThat(decide(3, voter(1, AWAY), voter(2, MARK)).step()).isNull();
        assertThat(decide(3, voter(1, MARK), voter(2, AWAY)).step()).isNull();
        assertThat(decide(3, voter(1, AWAY), voter(2, AWAY)).step()).isNull();
    }

    @Test
    void twoVotersWithoutAnArbiterStay() {
        assertThat(decide(3, voter(1, 0), voter(2, 0)).step()).isNull();
    }

    @Test
    void aThirdInstanceBecomesAVoterAndAFourthDoesNot() {
        assertThat(decide(3, voter(1, MARK), voter(2, MARK), learner(3, 0)).step())
                .isEqualTo(new Reseat(3, 0, 0));
        assertThat(decide(5, voter(1, MARK), voter(2, MARK), voter(3, MARK), learner(4, MARK))
                        .step())
                .isNull();
    }

    @Test
    void aDeadThirdVoterIsRemovedOnlyBesideAPair() {
        ReplicaInfo dead = new ReplicaInfo(3, "n3", "", true, true, false, 1, new Tenure(false, true, true, false));

        assertThat(decide(3, voter(1, MARK), voter(2, MARK), dead).step()).isEqualTo(new Reseat(0, 0, 3));
        assertThat(decide(3, voter(1, 0), voter(2, 0), dead).step()).isNull();
    }

    @Test
    void aVoterThatLeavesIsRemoved() {
        assertThat(decide(3, voter(1, MARK), voter(2, MARK), leaving(3)).step()).isEqualTo(new Reseat(0, 0, 3));
        assertThat(decide(3, voter(1, MARK), leaving(2)).step()).isEqualTo(new Reseat(0, 0, 2));
        assertThat(decide(3, leaving(1), voter(2, MARK)).step()).isEqualTo(new HandOver(2));
        assertThat(decide(3, leaving(1), leaving(2)).step()).isEqualTo(new Reseat(0, 0, 2));
    }

    private static Decision decide(int wanted, ReplicaInfo... replicas) {
        return Autopilot.decide(
                new GroupView(1, List.of(replicas), 0, wanted), new Goal(wanted, Flock.ABSENCE, true, List.of()));
    }

    private static ReplicaInfo voter(long id, long mark) {
        return present(id, true, false, mark);
    }

    private static ReplicaInfo learner(long id, long mark) {
        return present(id, false, false, mark);
    }

    private static ReplicaInfo leaving(long id) {
        return present(id, true, true, MARK);
    }

    private static ReplicaInfo present(long id, boolean votes, boolean leaves, long mark) {
        return new ReplicaInfo(id, "n" + id, "", votes, true, true, 0, new Tenure(leaves, true, false, false, mark));
    }
}
