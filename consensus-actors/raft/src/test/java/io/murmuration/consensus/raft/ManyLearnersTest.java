package io.murmuration.consensus.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Replica 1 leads, 2 and 3 vote, and all others are learners. */
class ManyLearnersTest {

    private static Group group(int replicas) {
        ReplicaSet learners = ReplicaSet.of(LongStream.rangeClosed(4, replicas).toArray());
        Group group = new Group(Configuration.of(ReplicaSet.of(1, 2, 3), learners), settings -> settings);
        group.elect(1);
        group.ticks(4);
        return group;
    }

    private static void write(Group group) {
        assertThat(group.get(1).propose(new byte[100])).isEqualTo(Proposal.ACCEPTED);
        group.settle();
    }

    private static List<Long> lagging(Group group) {
        return group.nodes.keySet().stream()
                .filter(id -> group.get(id).appliedIndex() < group.leader().lastIndex())
                .toList();
    }

    private static long messagesOfTenTicks(int replicas, int writesInEach) {
        Group group = group(replicas);
        long before = group.get(1).counters().messages();
        for (int tick = 0; tick < 10; tick++) {
            for (int write = 0; write < writesInEach; write++) {
                write(group);
            }
            group.ticks(1);
        }
        assertThat(lagging(group)).isEmpty();
        return group.get(1).counters().messages() - before;
    }

    @Test
    void furtherWritesCostNoMessageForManyLearners() {
        assertThat(messagesOfTenTicks(250, 4) - messagesOfTenTicks(250, 1))
                .isEqualTo(messagesOfTenTicks(3, 4) - messagesOfTenTicks(3, 1))
                .isPositive();
    }

    @Test
    void idleLearnersGetFewHeartbeatsButAlwaysHearTheLeader() {
        assertThat(messagesOfTenTicks(250, 0)).isLessThan(messagesOfTenTicks(250, 1) / 2);
        Group group = group(40);
        for (int tick = 0; tick < 40; tick++) {
            group.ticks(1);
            assertThat(group.get(9).hearsLeader()).isTrue();
            assertThat(Objects.requireNonNull(group.leader().tracker().get(9)).isHeard())
                    .isTrue();
        }
    }

    @Test
    void fewLearnersGetEachWriteAtOnce() {
        Group group = group(3 + Tracker.FEW_LEARNERS);
        write(group);

        assertThat(lagging(group)).isEmpty();
    }

    @Test
    void votersAndALearnerThatReadsDoNotWaitForTheBatch() {
        Group group = group(40);
        write(group);
        group.get(9).read(1, false, 0);
        group.settle();

        assertThat(lagging(group)).hasSize(36).doesNotContain(1L, 2L, 3L, 9L);
    }

    @Test
    void aRemovedLearnerLearnsOfIt() {
        Group group = group(40);
        group.get(1).propose(ConfigChange.of(ConfigChange.ChangeType.REMOVE, 9));
        group.settle();

        assertThat(group.get(9).configuration().contains(9)).isFalse();
    }

    @Test
    void aLostBatchIsSentAgainWithoutFurtherWrites() {
        Group group = group(40);
        write(group);
        group.isolate(9);
        group.ticks(4);
        Progress cut = Objects.requireNonNull(group.leader().tracker().get(9));
        assertThat(lagging(group)).containsExactly(9L);
        assertThat(cut.keepsUpWithBatches()).isFalse();

        group.heal();
        group.ticks(4);

        assertThat(lagging(group)).isEmpty();
        assertThat(cut.keepsUpWithBatches()).isTrue();
    }
}
