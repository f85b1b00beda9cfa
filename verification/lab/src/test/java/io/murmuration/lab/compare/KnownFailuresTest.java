package io.murmuration.lab.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.lab.compare.Comparison.Cell;
import io.murmuration.lab.model.LockClient;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the papers and their critics say goes wrong does, and only then. */
@Tag("lab")
class KnownFailuresTest {

    private static Cell play(Algorithm algorithm, Scenario scenario) {
        return new Comparison(2, 1).play(algorithm, scenario);
    }

    /** Returns what the lines with this word say, without their times. */
    private static List<String> events(Cell cell, String word) {
        return cell.shown().trace().text().stream()
                .filter(line -> line.contains(word))
                .map(line -> line.replaceFirst("^ *\\d+ ms +", ""))
                .toList();
    }

    @ParameterizedTest
    @CsvSource({
        "RAFT, 18, 4", // as Multi-Paxos, and the news of the commit is acknowledged
        "PAXOS, 22, 6", // a request, five times four messages between five nodes, a reply
        "MULTI_PAXOS, 14, 4", // without phase 1
        "FAST_PAXOS, 30, 3", // five proposals, five times four votes, five replies
        "PBFT, 92, 5", // a request, 6 pre-prepares, 6 x 6 prepares, 7 x 6 commits, 7 replies
        "REDLOCK, 15, 2",
        "TWO_PHASE_COMMIT, 16, 3"
    })
    void aDecisionCostsWhatThePaperSays(Algorithm algorithm, int messages, int rounds) {
        Outcome outcome = play(algorithm, Scenario.CALM).cheapest();

        assertThat(outcome.messages()).isEqualTo(messages);
        assertThat(outcome.rounds()).isEqualTo(rounds);
    }

    @Test
    void bullyElectsTwoLeadersInAPartitionAndRaftDoesNot() {
        Cell bully = play(Algorithm.BULLY, Scenario.PARTITION);

        assertThat(bully.twoThings()).isEqualTo(Comparison.RUNS);
        assertThat(bully.shown().trace().text()).last().asString().endsWith("n2 and n4 lead at once");
        assertThat(play(Algorithm.RAFT_ELECTION, Scenario.PARTITION).twoThings())
                .isZero();
    }

    @Test
    void aLeaseMakesTwoLeadersIfClocksDifferButNotInAPartition() {
        assertThat(play(Algorithm.LEASE, Scenario.CLOCK_JUMP).text()).isEqualTo("TWO LEADERS");
        assertThat(play(Algorithm.LEASE, Scenario.PARTITION).twoThings()).isZero();
    }

    @Test
    void twoPhaseCommitBlocksWhenItsCoordinatorDiesAndRaftDecides() {
        Cell blocked = play(Algorithm.TWO_PHASE_COMMIT, Scenario.DEAD_LEADER);

        assertThat(events(blocked, "votes yes")).hasSize(5);
        assertThat(blocked.text()).isEqualTo("all block");
        assertThat(events(play(Algorithm.RAFT_COMMIT, Scenario.DEAD_LEADER), "commits"))
                .hasSize(4);
    }

    @Test
    void aPausedCoordinatorHoldsAllUpAndAPausedLeaderOfRaftDoesNot() {
        assertThat(play(Algorithm.TWO_PHASE_COMMIT, Scenario.PAUSE).runs())
                .allMatch(run -> run.outcome().millis() > 1_000);
        assertThat(play(Algorithm.RAFT_COMMIT, Scenario.PAUSE).runs())
                .allMatch(run -> run.outcome().millis() < 500);
    }

    @Test
    void duellingProposersChooseNothingUntilTheyBackOff() {
        Outcome duel = play(Algorithm.PAXOS, Scenario.DUEL).shown().outcome();

        assertThat(duel.millis()).isBetween(1_000L, 1_500L);
        assertThat(duel.messages()).as("they are busy all the time").isGreaterThan(1_000);
        assertThat(play(Algorithm.PAXOS, Scenario.TWO_CLIENTS).shown().outcome().millis())
                .isLessThan(100);
    }

    @Test
    void proposalsThatCollideCostFastPaxosTwoMoreRounds() {
        Cell collision = play(Algorithm.FAST_PAXOS, Scenario.TWO_CLIENTS);

        assertThat(events(collision, "Phase2a[round=2")).hasSize(4);
        assertThat(collision.shown().outcome().millis()).isBetween(25L, 27L);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void oneLiarTooManyMakesTwoHonestReplicasOfPbftDecideDifferently(int f) {
        Cell tooMany = new Comparison(f, 1).play(Algorithm.PBFT, Scenario.MORE_LIARS);
        Cell tolerated = new Comparison(f, 1).play(Algorithm.PBFT, Scenario.LIARS);

        assertThat(tooMany.twoThings()).isEqualTo(Comparison.RUNS);
        assertThat(tooMany.shown().trace().text())
                .last()
                .asString()
                .matches(".*AGREEMENT.*: n\\d decides . for slot 0, .*");
        assertThat(events(tooMany, " lies")).hasSize(f + 1);
        assertThat(events(tolerated, " lies")).hasSize(f);
        assertThat(tolerated.twoThings()).isZero();
        assertThat(tolerated.shown().outcome().millis())
                .as("clients are served")
                .isEqualTo(25);
    }

    @ParameterizedTest
    @EnumSource(names = {"RAFT", "PAXOS", "MULTI_PAXOS", "FAST_PAXOS"})
    void oneLiarIsEnoughAgainstTheOthers(Algorithm algorithm) {
        assertThat(new Comparison(1, 1).play(algorithm, Scenario.LIARS).text()).isEqualTo("TWO VALUES");
    }

    @ParameterizedTest
    @EnumSource(names = {"REDLOCK", "RAFT_LOCK"})
    void aClientThatPausesWhileItAsksDoesNotUseTheLateGrant(Algorithm algorithm) {
        Trial trial = new ScriptedRun(algorithm, Scenario.CALM, 2, 1).trial();
        LockClient client = (LockClient) trial.network.node(trial.n);
        trial.play(Scenario.CALM, () -> {});

        trial.network.pause(trial.n);
        trial.await(() -> false, LockClient.TTL);
        trial.network.resume(trial.n);

        assertThat(client.holds()).isFalse();
        assertThat(trial.await(client::holds, 1_000)).as("it asks again").isTrue();
    }

    @ParameterizedTest
    @EnumSource(names = {"PAUSE", "CLOCK_JUMP"})
    void redlockGetsTwoHoldersAndATokenStopsTheFirst(Scenario scenario) {
        Cell fenced = play(Algorithm.REDLOCK_FENCED, scenario);

        assertThat(play(Algorithm.REDLOCK, scenario).text()).startsWith("TWO HOLDERS");
        assertThat(fenced.twoThings()).isZero();
        assertThat(events(fenced, "storage")).containsExactly("c5 is refused by the storage: token 1 is below 2");
        assertThat(events(fenced, "writes")).containsExactly("c6 writes 1");
    }
}
