package io.murmuration.consensus.autopilot;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.autopilot.DecommissionPlan.Deed;
import io.murmuration.consensus.autopilot.DecommissionPlan.Step;
import io.murmuration.consensus.autopilot.ReplicaInfo.Tenure;
import io.murmuration.consensus.bootstrap.Fleet;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.exchange.GroupStatus.ReplicaStatus;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.machine.FeatureLevel;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Replicas 1 and 2 vote, 1 leaves, and 3 is a learner that is behind. */
class DepartureTest {

    private static final long SECOND = 1_000_000_000L;
    private static final Tenure LEAVES = new Tenure(true, true, false, false);
    private static final Tenure STAYS = new Tenure(false, true, false, false);

    /** Returns the second in which replica 1 gives up; the learner is so for 100 seconds. */
    private static int givesUpAt(Tenure otherVoter, String state, boolean active, long entriesPerSecond) {
        GroupView group = new GroupView(
                1,
                List.of(
                        new ReplicaInfo(1, "n1", "", true, true, true, 0, LEAVES),
                        new ReplicaInfo(2, "n2", "", true, true, true, 0, otherVoter),
                        new ReplicaInfo(3, "n3", "", false, true, false, 0, STAYS)),
                0,
                3);
        Departure departure = new Departure(1, true, true, 0, 24 * SECOND);
        for (int second = 0; second < 1_000; second++) {
            ReplicaStatus learner = new ReplicaStatus(
                    new ReplicaAddress(3, "n3", "h:3"),
                    "learner",
                    entriesPerSecond * second,
                    active && second <= 100,
                    state);
            departure.extendForHeir(List.of(learner), group, second * SECOND);
            departure.majorityLives(second * SECOND);
            if (departure.unanswered(second * SECOND).deed() == Deed.NOTHING) {
                return second;
            }
        }
        return -1;
    }

    @Test
    void theLastVotersWaitForAsLongAsTheirHeirGetsTheState() {
        assertThat(givesUpAt(LEAVES, "snapshot", true, 0)).isEqualTo(126);
        assertThat(givesUpAt(LEAVES, "replicate", true, 10)).isEqualTo(126);
    }

    @Test
    void theyDoNotWaitLongerForAnHeirThatStandsStillOrWhileAVoterStays() {
        assertThat(givesUpAt(LEAVES, "probe", true, 0)).isEqualTo(26);
        assertThat(givesUpAt(LEAVES, "snapshot", false, 0)).isEqualTo(26);
        assertThat(givesUpAt(STAYS, "snapshot", true, 0)).isEqualTo(26);
    }

    /** Returns the step of a transient leader that leaves while the autopilot is paused. */
    private static Step stepOf(long leader, Tenure otherVoter, int second) {
        List<ReplicaStatus> replicas = Stream.of(1L, 2L)
                .map(id -> new ReplicaStatus(
                        new ReplicaAddress(id, "n" + id, "h:" + id, FeatureLevel.HANDOVER),
                        id == leader ? "leader" : "follower",
                        9,
                        true,
                        "replicate"))
                .toList();
        List<ReplicaInfo> voters = Stream.of(1L, 2L)
                .map(id -> new ReplicaInfo(id, "n" + id, "", true, true, true, 0, id == leader ? LEAVES : otherVoter))
                .toList();
        GroupStatus status = new GroupStatus("store", 1, leader, "leader", leader, 1, 9, 9, 1, 9, 0, true, replicas, 0);
        return new Departure(leader, true, true, 0, 24 * SECOND)
                .next(status, new GroupView(leader, voters, 0, 3), new Fleet("n", List.of()), true, second * SECOND);
    }

    @Test
    void theOnlyVoterWithoutBackupsPromotesALearnerThatGossipTakesForDead() {
        List<ReplicaStatus> replicas = List.of(
                new ReplicaStatus(new ReplicaAddress(1, "n1", "h:1"), "leader", 9, true, "replicate"),
                new ReplicaStatus(new ReplicaAddress(3, "n3", "h:3"), "learner", 9, true, "replicate"));
        GroupStatus status = new GroupStatus("store", 1, 1, "leader", 1, 1, 9, 9, 1, 9, 0, true, replicas, 0);
        GroupView group = new GroupView(
                1,
                List.of(
                        new ReplicaInfo(1, "n1", "", true, true, true, 0, LEAVES),
                        new ReplicaInfo(3, "n3", "", false, true, false, 0, STAYS)),
                0,
                3);
        Departure departure = new Departure(1, true, true, 0, 24 * SECOND);
        Step promotion = new Step(Deed.PROMOTE, 3);
        Step alone = new Step(Deed.ALONE, 0);

        assertThat(departure.withoutBackups(new Step(Deed.WAIT, 0), status, group, 3 * SECOND))
                .isEqualTo(promotion);
        assertThat(departure.withoutBackups(alone, status, group, 24 * SECOND)).isEqualTo(promotion);
        assertThat(departure.withoutBackups(alone, status, group, 25 * SECOND)).isEqualTo(alone);
    }

    @Test
    void aNewcomerGetsItsTimeAfterAnHeirThatGossipTookForDeadHasGone() {
        ReplicaInfo own = new ReplicaInfo(1, "n1", "", true, true, true, 0, LEAVES);
        List<ReplicaStatus> replicas = List.of(
                new ReplicaStatus(
                        new ReplicaAddress(1, "n1", "h:1", FeatureLevel.HANDOVER), "leader", 9, true, "replicate"),
                new ReplicaStatus(new ReplicaAddress(3, "n3", "h:3"), "learner", 9, true, "replicate"));
        GroupStatus status = new GroupStatus("store", 1, 1, "leader", 1, 1, 9, 9, 1, 9, 0, true, replicas, 0);
        GroupView before =
                new GroupView(1, List.of(own, new ReplicaInfo(3, "n3", "", false, true, false, 0, STAYS)), 0, 3);
        GroupView after =
                new GroupView(1, List.of(own, new ReplicaInfo(4, "n4", "", false, true, false, 0, STAYS)), 0, 3);
        ReplicaStatus newcomer = new ReplicaStatus(new ReplicaAddress(4, "n4", "h:4"), "learner", 0, true, "snapshot");
        Departure departure = new Departure(1, true, true, 0, 24 * SECOND);
        Fleet fleet = new Fleet("n1", List.of());

        assertThat(departure.next(status, before, fleet, false, 0).deed()).isEqualTo(Deed.WAIT);
        assertThat(departure.next(status, before, fleet, false, 3 * SECOND)).isEqualTo(new Step(Deed.PROMOTE, 3));
        assertThat(departure.extendForHeir(List.of(newcomer), after, 5 * SECOND))
                .isTrue();
    }

    /** Returns what replica 2 does in that second, as one of so many voters that leave. */
    private static Deed deedAmong(int voters, Departure departure, int second) {
        List<ReplicaStatus> replicas = LongStream.rangeClosed(1, voters)
                .mapToObj(id -> new ReplicaStatus(
                        new ReplicaAddress(id, "n" + id, "h:" + id), id == 1 ? "leader" : "voter", 9, true, ""))
                .toList();
        List<ReplicaInfo> infos = LongStream.rangeClosed(1, voters)
                .mapToObj(id -> new ReplicaInfo(id, "n" + id, "", true, true, true, 0, LEAVES))
                .toList();
        GroupStatus status = new GroupStatus("store", 1, 1, "leader", 1, 1, 9, 9, 1, 9, 0, true, replicas, 0);
        GroupView group = new GroupView(1, infos, 0, 3);
        departure.extendForChange(group, second * SECOND);
        return departure
                .next(status, group, new Fleet("n2", List.of()), false, second * SECOND)
                .deed();
    }

    @Test
    void aLateVoterDoesNotGiveUpWhileOthersAreRemoved() {
        Departure departure = new Departure(2, true, false, 0, 4 * SECOND);

        assertThat(deedAmong(5, departure, 4)).isEqualTo(Deed.REMOVE);
        assertThat(deedAmong(4, departure, 6)).isEqualTo(Deed.REMOVE);
        assertThat(deedAmong(3, departure, 8)).isEqualTo(Deed.REMOVE);
        assertThat(deedAmong(3, departure, 10)).isEqualTo(Deed.NOTHING);
    }

    @Test
    void votersThatAllLeavePassTheLeadOnlyOneWay() {
        assertThat(stepOf(2, LEAVES, 1)).isEqualTo(new Step(Deed.TRANSFER, 1));
        assertThat(stepOf(1, LEAVES, 1).deed()).isEqualTo(Deed.WAIT);
        assertThat(stepOf(1, STAYS, 1)).isEqualTo(new Step(Deed.TRANSFER, 2));
        assertThat(stepOf(1, LEAVES, 24)).isEqualTo(new Step(Deed.REMOVE, 2));
    }
}
