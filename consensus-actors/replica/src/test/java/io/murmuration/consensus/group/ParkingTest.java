package io.murmuration.consensus.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.group.Parking.Log;
import io.murmuration.consensus.raft.ReplicaSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ParkingTest {

    private static final Parking EMPTY = Parking.NONE.in(7);
    private static final ReplicaSet THREE = ReplicaSet.of(1, 2, 3);

    private static Log log(long replica, long term, long index, ReplicaSet... voters) {
        return new Log(replica, term, index, List.of(voters));
    }

    @Test
    void aGroupIsParkedWithAllCommittedEntriesWhenTheOthersHaveNoMajority() {
        for (int seed = 0; seed < 500; seed++) {
            Random random = new Random(seed);
            int count = 1 + random.nextInt(5);
            ReplicaSet voters = ReplicaSet.of(LongStream.rangeClosed(1, count).toArray());
            // A majority has the entry 50 of term 3. Others lag, or have a longer tail of term 2.
            List<Log> logs = new ArrayList<>();
            for (int id = 1; id <= count + 2; id++) {
                boolean isCurrent = id <= count / 2 + 1;
                logs.add(log(id, isCurrent ? 3 : 2, (isCurrent ? 50 : 30) + random.nextInt(40), voters));
            }
            Collections.shuffle(logs, random);

            Parking parking = EMPTY;
            for (Log each : logs) {
                parking = parking.lacks(each)
                        ? Parking.decode(parking.with(each, 1).encode())
                        : parking;
            }

            assertThat(parking.isParked()).as("seed " + seed).isTrue();
            assertThat(parking.best().term()).as("seed " + seed).isEqualTo(3);
            assertThat(parking.countGiven(voters)).as("seed " + seed).isEqualTo(count / 2 + 1);
        }
    }

    @Test
    void aMajorityThatHasStoppedLetsTheGroupContinueWhoeverGivesOrOffers() {
        for (int seed = 0; seed < 500; seed++) {
            Random random = new Random(seed);
            int count = 1 + random.nextInt(5);
            ReplicaSet voters = ReplicaSet.of(LongStream.rangeClosed(1, count).toArray());
            List<Log> logs = new ArrayList<>();
            for (int id = 1; id <= count; id++) {
                logs.add(log(id, 3, (id <= count / 2 + 1 ? 50 : 47) + random.nextInt(3), voters));
            }
            Collections.shuffle(logs, random);

            Parking parking = EMPTY;
            for (Log each : logs.subList(0, count / 2 + 1)) {
                parking = random.nextBoolean() ? parking.with(each, 1) : parking.with(new Parking.Offer("node", each));
            }

            List<Log> winners = parking.isParked()
                    ? List.of(parking.best())
                    : parking.electable().stream().map(Parking.Offer::log).toList();
            assertThat(winners).as("seed " + seed).isNotEmpty().allMatch(each -> each.index() >= 50);
        }
    }

    @Test
    void aChangeOfTheVotersNeedsAMajorityOfBothHalves() {
        Parking old = EMPTY.with(log(1, 1, 9, THREE), 1);
        Parking joint = old.with(log(2, 1, 10, ReplicaSet.of(2, 4, 5), THREE), 1);

        assertThat(joint.isParked()).isFalse();
        assertThat(joint.lacks(log(4, 0, 0))).as("a voter without entries").isTrue();
        assertThat(joint.lacks(log(6, 0, 0))).as("a newcomer").isFalse();
        assertThat(joint.with(log(4, 0, 0), 0).isParked()).isTrue();
    }

    @Test
    void aChangeThatOneOfTwoEqualLogsKnowsAsCommittedIsOver() {
        Parking unsure = EMPTY.with(log(2, 1, 9, THREE, ReplicaSet.of(1, 2)), 1);
        Log sure = log(3, 1, 9, THREE);

        assertThat(unsure.with(sure, 0).isParked()).isTrue();
        assertThat(unsure.with(new Parking.Offer("node:13", sure)).isParked()).isTrue();
        assertThat(unsure.with(log(3, 1, 8, THREE), 0).isParked())
                .as("a shorter log")
                .isFalse();
    }

    @Test
    void aLogThatWasTakenBackDoesNotCount() {
        Parking back = EMPTY.with(log(1, 1, 9, THREE), 1).without(1);

        assertThat(back.with(log(2, 1, 9, THREE), 1).isParked()).isFalse();
        assertThat(back.lacks(log(1, 1, 9, THREE))).isTrue();
    }

    @Test
    void onlyTheLogOfTheNodeThatHasTakenTheGroupCounts() {
        Parking parked = EMPTY.with(log(1, 4, 9, ReplicaSet.of(1)), 1);
        long term = parked.nextTerm();
        Parking taken = parked.takenBy(8);

        assertThat(parked.replaces(log(8, term, 99))).as("before it has won").isTrue();
        assertThat(taken.replaces(log(8, term, 99))).isFalse();
        assertThat(taken.replaces(log(9, term, 99))).as("a loser").isTrue();
        assertThat(taken.replaces(log(9, term + 1, 100))).as("a follower").isFalse();
        assertThat(taken.replaces(log(1, 4, 9))).as("the former voter").isTrue();
        assertThat(taken.in(6).replaces(log(9, term, 99))).as("after a restore").isFalse();
        assertThat(taken.in(6).replaces(log(1, 4, 9))).as("an older one then").isFalse();
    }

    @Test
    void anOfferedLogNeedsAMajorityThatHasNoMore() {
        Parking.Offer behind = new Parking.Offer("node:11", log(1, 1, 8, THREE));
        Parking.Offer ahead = new Parking.Offer("node:12", log(2, 1, 9, THREE));
        Parking both = Parking.decode(EMPTY.with(behind).with(ahead).encode());

        assertThat(both.electable()).containsExactly(ahead);
        assertThat(both.replaces(ahead.log())).as("the only copy").isFalse();
        assertThat(both.without(1).electable()).isEmpty();
        assertThat(both.in(6).electable()).as("after a restore").isEmpty();
        assertThat(both.with(behind.log(), 1).electable()).containsExactly(ahead);
        assertThat(both.with(ahead.log(), 1).electable())
                .as("behind a given one")
                .isEmpty();
        assertThat(both.with(new Parking.Offer("node:13", log(3, 1, 7, THREE))).electable())
                .containsExactly(behind, ahead);
    }

    @Test
    void aRecoveryTakesAnOutdatedLogButNoneThatMayBeIncomplete() {
        Parking parked = EMPTY.with(log(1, 4, 9, ReplicaSet.of(1)), 1);

        assertThat(parked.excludes(log(1, 4, 9))).isTrue();
        assertThat(parked.takenBy(8).excludes(log(1, 4, 9))).isFalse();
        assertThat(parked.takenBy(8).excludes(log(9, parked.nextTerm(), 99))).isTrue();
    }

    @Test
    void aRestoreKeepsAParkedGroupButNoSingleLogs() {
        Parking one = EMPTY.with(log(1, 1, 9, THREE), 1);

        assertThat(one.in(6).parts()).isZero();
        assertThat(one.with(log(2, 1, 9, THREE), 1).in(6).isParked()).isTrue();
    }
}
