package io.murmuration.consensus.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.raft.ConfigChange.Change;
import io.murmuration.consensus.raft.ConfigChange.ChangeType;
import io.murmuration.consensus.raft.ConfigChange.Transition;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class RaftTakeOverTest {

    private static final int TIMEOUT = RaftSettings.of(1).elections().electionTicks();
    private static final Configuration ALONE = Configuration.of(ReplicaSet.of(2), ReplicaSet.of(1));

    private final Group group = new Group(2, settings -> settings);
    private final Raft former = group.elect(1);

    @Test
    void aReplicaThatHearsALeaderIsNotSealed() {
        group.ticks(3 * TIMEOUT);

        seal(1);
        seal(2);

        assertThat(former.term()).isEqualTo(1);
        assertThat(group.get(2).term()).isEqualTo(1);
    }

    @Test
    void aSealCountsOnceItIsDurableAndOutlastsPreVotes() {
        cut();
        group.diskWorks = id -> false;
        seal(2);
        takeOver(2);
        assertThat(group.get(2).isSealed()).isFalse();
        assertThat(group.get(2).role()).isEqualTo(Role.FOLLOWER);

        group.diskWorks = id -> true;
        group.ticks(5 * TIMEOUT);
        seal(2);

        assertThat(group.get(2).role()).isEqualTo(Role.PRE_CANDIDATE);
        assertThat(group.get(2).isSealed()).isTrue();
        assertThat(group.node(2).log.hardState()).isEqualTo(new HardState(2, 2, 1));
    }

    @Test
    void theFirstEntryMakesTheSurvivorTheOnlyVoterWhenItsSlowDiskHasIt() {
        cut();
        seal(2);
        group.diskWorks = id -> false;
        takeOver(2);
        group.ticks(30 * TIMEOUT);
        assertThat(group.get(2).commitIndex()).isEqualTo(1);

        group.diskWorks = id -> true;
        group.settle();

        assertThat(group.terms(2)).containsExactly(1L, 2L);
        assertThat(group.get(2).configuration()).isEqualTo(ALONE);
        assertThat(group.get(2).role()).isEqualTo(Role.LEADER);
    }

    @Test
    void anOrdinaryElectionEndsTheSeal() {
        cut();
        seal(2);
        group.heal();
        group.ticks(5 * TIMEOUT);
        long last = group.leader().lastIndex();

        takeOver(2);

        assertThat(group.get(2).isSealed()).isFalse();
        assertThat(group.leader().lastIndex()).isEqualTo(last);
    }

    @Test
    void theSealOfTheOtherVoterEndsWhenTheSurvivorLeadsTheSameTerm() {
        cut();
        seal(1);
        seal(2);
        assertThat(former.isSealed()).isTrue();

        group.heal();
        takeOver(2);

        assertThat(former.term()).isEqualTo(2);
        assertThat(former.isSealed()).isFalse();
    }

    @Test
    void aLeaderThatCrashedBeforeItStoredAnEntryDoesNotLeadItsTermAgain() {
        cut();
        seal(2);
        group.heal();
        group.diskWorks = id -> id == 1;
        takeOver(2);
        assertThat(group.terms(1)).containsExactly(1L, 2L);
        group.restart(2);
        group.diskWorks = id -> true;
        cut();

        takeOver(2);
        assertThat(group.terms(2)).containsExactly(1L);

        seal(2);
        takeOver(3);
        assertThat(group.get(2).configuration()).isEqualTo(ALONE);
        assertThat(former.changeOfSurvivor()).isNull();
    }

    @Test
    void theOtherVoterCatchesUpFromAHigherTermAndALongerLog() {
        group.isolate(1);
        former.propose(new byte[1]);
        former.propose(new byte[1]);
        cut();
        for (int i = 0; i < 3; i++) {
            group.restart(1);
            seal(1);
        }
        assertThat(group.get(1).term()).isEqualTo(4);
        seal(2);
        takeOver(2);

        group.heal();
        group.ticks(5 * TIMEOUT);

        assertThat(group.terms(1)).containsExactly(1L, 2L, 5L);
        assertThat(group.get(1).configuration()).isEqualTo(ALONE);
    }

    @Test
    void aChangeInTheLogThatDoesNotNeedThisReplicaPreventsATakeOver() {
        group.passes = message -> message.to() == 2;
        former.propose(ConfigChange.of(ChangeType.ADD_LEARNER, 2));
        group.settle();

        assertThat(group.get(2).changeOfSurvivor()).isNull();
        assertThat(former.changeOfSurvivor()).isEqualTo(ConfigChange.of(ChangeType.UPDATE, 1));
    }

    @Test
    void aJointConfigurationInTheLogPreventsATakeOver() {
        group.isolate(1);
        former.propose(ConfigChange.of(
                Transition.AUTO, new Change(ChangeType.ADD_VOTER, 3), new Change(ChangeType.REMOVE, 2)));

        assertThat(former.changeOfSurvivor()).isNull();
    }

    @Test
    void aLeaseThatItHasGrantedDelaysTheSeal() {
        Group leased =
                new Group(2, settings -> settings.withReads(settings.reads().withLeases(true)));
        leased.nowNanos += 60_000_000_000L;
        leased.elect(1);
        Raft restarted = leased.restart(2);

        restarted.seal(leased.nowNanos);
        assertThat(restarted.term()).isEqualTo(1);

        restarted.seal(leased.nowNanos + 60_000_000_000L);
        assertThat(restarted.term()).isEqualTo(2);
    }

    private void cut() {
        group.isolate(1);
        group.ticks(3 * TIMEOUT);
    }

    private void seal(long id) {
        group.get(id).seal(group.nowNanos);
        group.settle();
    }

    private void takeOver(long term) {
        Raft survivor = group.get(2);
        survivor.takeOver(term, Objects.requireNonNull(survivor.changeOfSurvivor()), group.nowNanos);
        group.settle();
    }
}
